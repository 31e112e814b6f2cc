/* wallet/commands/split.c -- `split`: make a flight two single reservations. */
#include "wallet/wallet.h"

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);

	return perch_tx_split(tx, &id) == PERCH_OK ? EXIT_GRANTED : EXIT_USAGE;
}

const struct command command_split = {
	.name = "split",
	.group = GROUP_RESERVE,
	.summary = "split a flight into two separate reservations",
	.doc = "Undo `join` or `pair` before the take-off is cleared. You can "
	       "then cancel the take-off or the landing, and join the "
	       "remaining reservation with a new one. Give the id of either "
	       "reservation.",
	.words = "ID",
	.examples = "  perch-wallet split 5f0c...",
	.granted = N_("split"),
	.write_tx = write_tx,
};
