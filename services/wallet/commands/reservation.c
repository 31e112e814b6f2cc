/* wallet/commands/reservation.c -- `reservation`: reserve a port's first free
 * pad, as soon as the port's lead time allows.
 *
 * The ledger chooses the pad and uses the port's default duration. This command
 * stays for users of the first prototypes.
 */
#include "wallet/quote.h"

static const struct setting own[] = {
	{"port", "NAME", "name of the port, instead of PORT"},
	SETTINGS_PRICE,
	{0},
};

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	const char *port = wallet_text(wallet, "port");

	if (wallet->options.arg_count == 1)
		port = wallet->options.args[0];
	if (port == NULL ||
		perch_tx_reservation(tx, port, 0, 0, NULL, 0) != PERCH_OK)
		wallet_refuse(wallet, "--port",
			"give a port; `perch-wallet inquire` lists them");
	return EXIT_GRANTED;
}

const struct command command_reservation = {
	.name = "reservation",
	.group = GROUP_RESERVE,
	.summary = "reserve the first free pad of a port, as soon as possible",
	.doc = "Reserve the first free pad of a port, as soon as the port's "
	       "lead time allows, for the port's default duration.",
	.words = "[PORT]",
	.examples = "  perch-wallet reservation haneda",
	.settings = own,
	.granted = N_("reserved"),
	.has_price = true,
	.write_tx = write_tx,
};
