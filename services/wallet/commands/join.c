/* wallet/commands/join.c -- `join`: make two reservations a flight. */
#include "wallet/wallet.h"

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_id first = wallet_id(wallet, wallet->options.args[0]);
	struct perch_id second = wallet_id(wallet, wallet->options.args[1]);

	return perch_tx_join(tx, &first, &second) == PERCH_OK ? EXIT_GRANTED
							      : EXIT_USAGE;
}

const struct command command_join = {
	.name = "join",
	.group = GROUP_RESERVE,
	.summary = "link a take-off and a landing into one flight",
	.doc = "Link two confirmed reservations of one aircraft into a flight, "
	       "as if `pair` had made them: if either reservation ends before "
	       "the take-off, the other ends, too. The earlier reservation is "
	       "the take-off. Give the two ids in either order.",
	.words = "ID ID",
	.examples = "  perch-wallet join 5f0c... 91be...",
	.granted = N_("joined"),
	.write_tx = write_tx,
};
