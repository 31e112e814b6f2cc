/* wallet/commands/set_notice.c -- `set-notice`: say until when cancelling is
 * free.
 */
#include "wallet/wallet.h"

static const struct setting own[] = {
	{"port", "NAME", "name of the port", NULL, true},
	{"notice", "DURATION",
		"time that is given back is free from so far ahead", NULL,
		true},
	{0},
};

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	int64_t notice = wallet_duration(wallet, "notice");

	if (notice > INT64_C(30) * 24 * 60 * 60 * 1000)
		wallet_refuse(wallet, "--notice", "it is 30 days at most");
	if (perch_tx_set_notice(tx, wallet_text(wallet, "port"), notice) !=
		PERCH_OK)
		wallet_refuse(wallet, "--port", "not a name of a port");
	return EXIT_GRANTED;
}

const struct command command_set_notice = {
	.name = "set-notice",
	.group = GROUP_CONTROL,
	.summary = "set until when cancelling is free",
	.doc = "Set a port's notice. An operator that cancels, moves or "
	       "shortens "
	       "a reservation pays for the part of its window that lies less "
	       "than this far ahead, or in the past. The notice is 0 at first. "
	       "Reservations that exist keep the old one. The port's "
	       "controller or the authority must sign this.",
	.examples = "  perch-wallet set-notice --port haneda --notice 2h",
	.settings = own,
	.granted = N_("the notice is set"),
	.write_tx = write_tx,
};
