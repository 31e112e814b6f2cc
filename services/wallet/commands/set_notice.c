/* wallet/commands/set_notice.c -- `set-notice`: say until when cancelling is
 * free.
 */
#include "wallet/wallet.h"
#include "wallet/values.h"

static const struct setting own[] = {
	{"port", "NAME", "name of the port", NULL, true},
	{"notice", "DURATION",
		"notice period, like 2h, up to 30d: cancelling is free until "
		"this long before the start",
		NULL, true},
	{0},
};

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	int64_t notice = wallet_duration(wallet, "notice");

	if (notice > INT64_C(30) * 24 * 60 * 60 * 1000)
		wallet_refuse(wallet, "--notice",
			"the notice period is 30 days at most; give a shorter "
			"duration");
	if (perch_tx_set_notice(tx, wallet_text(wallet, "port"), notice) !=
		PERCH_OK)
		wallet_refuse_values(wallet, "--port");
	return EXIT_GRANTED;
}

const struct command command_set_notice = {
	.name = "set-notice",
	.group = GROUP_CONTROL,
	.summary = "set the notice period for free cancellation",
	.doc = "Set a port's notice period. An operator that cancels, moves or "
	       "shortens a reservation pays for the part of its window that "
	       "has already passed, or that falls within the notice period "
	       "from the time of the change. The default is 0. Existing "
	       "reservations keep their old notice period. The port's "
	       "controller or the authority must sign this.",
	.examples = "  perch-wallet set-notice --port haneda --notice 2h "
		    "--config haneda.conf",
	.settings = own,
	.granted = N_("the notice period is set"),
	.write_tx = write_tx,
};
