/* wallet/commands/release_pad.c -- `release-pad`: end the staff's stop of a
 * pad, with a `report_unusable` that has no reason.
 */
#include "wallet/wallet.h"
#include "wallet/values.h"

/* A release that arrives late could end a later stop. */
enum { VALID_MS = 30000 };

static const struct setting own[] = {
	{"port", "NAME", "name of the port", NULL, true},
	{"pad", "NAME", "name of the pad", NULL, true},
	{0},
};

static int run_command(struct wallet *wallet)
{
	struct perch_tx tx;
	uint64_t request;

	perch_tx_start(&tx, PERCH_ALL);
	if (perch_tx_report_unusable(&tx, wallet_text(wallet, "port"),
		    wallet_text(wallet, "pad"), NULL) != PERCH_OK)
		wallet_refuse_values(wallet, "--port --pad");

	/* This may wait for a passphrase. */
	wallet_open(wallet, NEED_NODES | NEED_KEY);
	tx.valid_until = perch_now() + VALID_MS;
	struct result result = wallet_send(wallet, &tx, &request);
	return wallet_finish(wallet, &tx, request, &result);
}

const struct command command_release_pad = {
	.name = "release-pad",
	.group = GROUP_CONTROL,
	.summary = "end the stop of a pad",
	.doc = "Release a pad after `stop-pad` or `revoke`. Look at the pad "
	       "first: an aircraft that waits can land or start at once. This "
	       "ends neither a closure nor a fault of the pad's device. The "
	       "port's key or any of its devices can sign this. The release "
	       "expires unless it is in a block within 30 s. If the pad has "
	       "had no stop for a minute, this frees a slot that is kept for a "
	       "diverted aircraft.",
	.examples = "  perch-wallet release-pad --port haneda --pad A --config "
		    "haneda.conf",
	.settings = own,
	.granted = N_("the pad is released; stay clear: an aircraft that waits "
		      "can now land or start"),
	.run = run_command,
};
