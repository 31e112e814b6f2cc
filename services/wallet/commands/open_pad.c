/* wallet/commands/open_pad.c -- `open-pad`: end a pad's closure, or cancel a
 * planned one.
 */
#include "wallet/wallet.h"
#include "wallet/values.h"

static const struct setting own[] = {
	{"port", "NAME", "name of the port", NULL, true},
	{"pad", "NAME", "name of the pad", NULL, true},
	{"planned", NULL, "end the planned closure, not the immediate one"},
	{0},
};

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	if (perch_tx_open_pad(tx, wallet_text(wallet, "port"),
		    wallet_text(wallet, "pad"),
		    options_flag(&wallet->options, "planned")) != PERCH_OK)
		wallet_refuse_values(wallet, "--port --pad");
	return EXIT_GRANTED;
}

const struct command command_open_pad = {
	.name = "open-pad",
	.group = GROUP_CONTROL,
	.summary = "open a closed pad",
	.doc = "End your own closure of a pad, or your planned one. The port's "
	       "controller or the authority must sign this. Neither can end a "
	       "closure of the other, so the pad may stay closed.",
	.examples = "  perch-wallet open-pad --port haneda --pad A --config "
		    "authority.conf",
	.settings = own,
	.granted = N_("your closure is ended"),
	.write_tx = write_tx,
};
