/* wallet/commands/end_flight.c -- `end-flight`: give up the landing place of an
 * aircraft that has landed elsewhere.
 */
#include "wallet/wallet.h"

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);

	return perch_tx_end_flight(tx, &id) == PERCH_OK ? EXIT_GRANTED
							: EXIT_USAGE;
}

const struct command command_end_flight = {
	.name = "end-flight",
	.group = GROUP_FLY,
	.summary = "end a flight that has landed in a field",
	.doc = "End a flight whose aircraft is on the ground, but not on the "
	       "pad of its landing. The aircraft loses its landing place, so "
	       "never use this while it flies. It costs the same as `cancel`. "
	       "ID is the id of the landing. If the take-off is still cleared, "
	       "`abort` it first.",
	.words = "ID",
	.examples = "  perch-wallet end-flight 5f0c... --config alice.conf",
	.granted = N_("the flight has ended"),
	.write_tx = write_tx,
};
