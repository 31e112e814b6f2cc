/* wallet/commands/placed.c -- `placed`: the port's staff report an aircraft
 * that they put on a pad.
 */
#include "wallet/values.h"

static const struct setting own[] = {
	{"port", "NAME", "port of the pad"},
	{"pad", "NAME", "pad on which the aircraft stands"},
	{0},
};

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	/* A pad from a config file is not one that somebody has looked at. */
	if (!options_was_given(&wallet->options, "pad"))
		wallet_refuse(wallet, "--port --pad", "give a port and a pad");

	if (perch_tx_placed(tx, wallet_text(wallet, "port"),
		    wallet_text(wallet, "pad"), wallet->options.args[0],
		    true) != PERCH_OK)
		wallet_refuse_values(wallet, "AIRCRAFT --port --pad");
	return EXIT_GRANTED;
}

const struct command command_placed = {
	.name = "placed",
	.group = GROUP_CONTROL,
	.summary = "report an aircraft that was put on a pad",
	.doc = "Report that an aircraft stands on a pad on which it has not "
	       "landed, for example because it was carried there. No landing "
	       "is cleared there until the aircraft has taken off, or "
	       "`vacated` reports the pad empty. Use this command before you "
	       "put an aircraft on a pad whose device may not detect it. "
	       "AIRCRAFT is the aircraft's id. The port's controller must sign "
	       "this.",
	.words = "AIRCRAFT",
	.examples = "  perch-wallet placed JA01 --port haneda --pad B --config "
		    "haneda.conf",
	.settings = own,
	.granted = N_("reported"),
	.write_tx = write_tx,
};
