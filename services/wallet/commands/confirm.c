/* wallet/commands/confirm.c -- `confirm`: confirm a held reservation before it
 * expires. If it is half of a pair (take-off and landing), both are confirmed.
 */
#include "wallet/lookup.h"

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_reservation held;
	int code;
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);

	wallet_open(wallet, NEED_NODES | NEED_KEY | NEED_EVALUATOR);
	code = lookup_reservation(wallet, &id, &held, NULL);
	if (code != EXIT_GRANTED)
		return code;
	return perch_tx_confirm(tx, &id, held.version) == PERCH_OK
		       ? EXIT_GRANTED
		       : EXIT_USAGE;
}

const struct command command_confirm = {
	.name = "confirm",
	.group = GROUP_RESERVE,
	.summary = "confirm a held reservation before it expires",
	.doc = "Confirm a held reservation, and the other half of its flight. "
	       "At a port with a hold time, a new reservation expires unless "
	       "you confirm it within that time. ID is the id of the "
	       "reservation.",
	.words = "ID",
	.examples = "  perch-wallet confirm 5f0c...",
	.granted = N_("reserved"),
	.write_tx = write_tx,
};
