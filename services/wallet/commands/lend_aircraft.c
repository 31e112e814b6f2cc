/* wallet/commands/lend_aircraft.c -- `lend-aircraft`: let another operator fly
 * an aircraft.
 */
#include "wallet/wallet.h"

static const struct setting own[] = {
	{"party", "KEY", "public key of the operator that hires the aircraft"},
	{"end", NULL, "take the aircraft back"},
	{0},
};

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	const char *aircraft = wallet_aircraft(wallet, wallet->options.args[0]);
	bool ends = options_flag(&wallet->options, "end");
	struct perch_key hirer = {{0}};

	if (ends == (wallet_text(wallet, "party") != NULL))
		wallet_refuse(wallet, "--end --party",
			"give only one of these two options");
	if (!ends)
		hirer = wallet_key(wallet, "party");

	return perch_tx_lend_aircraft(tx, aircraft, ends ? NULL : &hirer) ==
			       PERCH_OK
		       ? EXIT_GRANTED
		       : EXIT_USAGE;
}

const struct command command_lend_aircraft = {
	.name = "lend-aircraft",
	.group = GROUP_RESERVE,
	.summary = "let another operator fly your aircraft",
	.doc = "Lend an aircraft that you have registered to another operator. "
	       "Both of you can then make reservations for it, but not for the "
	       "same time. An aircraft has one hirer at a time. When you take "
	       "the aircraft back or lend it to somebody else, the hirer's "
	       "reservations for it are cancelled, except while it is in the "
	       "air or on a pad.",
	.words = "SERIAL",
	.examples = "  perch-wallet lend-aircraft 1581F4BND223Q00A --party "
		    "b1c4...\n"
		    "  perch-wallet lend-aircraft 1581F4BND223Q00A --end",
	.settings = own,
	.granted = N_("done"),
	.write_tx = write_tx,
};
