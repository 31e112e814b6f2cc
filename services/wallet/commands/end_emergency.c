/* wallet/commands/end_emergency.c -- `end-emergency`: the port or the authority
 * ends an emergency whose aircraft does not come.
 */
#include "wallet/lookup.h"

#include "base/check.h"

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);
	struct perch_reservation landing;

	wallet_open(wallet, NEED_NODES | NEED_KEY | NEED_EVALUATOR);
	int code = lookup_reservation(wallet, &id, &landing, NULL);
	if (code != EXIT_GRANTED)
		return code;

	/* With the nonce, a late transaction ends no later emergency. */
	CHECK(perch_tx_end_emergency(tx, &id, landing.nonce) == PERCH_OK);
	return EXIT_GRANTED;
}

const struct command command_end_emergency = {
	.name = "end-emergency",
	.group = GROUP_CONTROL,
	.summary = "end an emergency whose aircraft is not coming",
	.doc = "End an emergency, together with its request to land, its "
	       "clearance and its window. Ask the operator first whether the "
	       "aircraft is coming. The flight keeps its landing, and its "
	       "pilot can ask to land, or declare an emergency again. A lock "
	       "on the pad stays until a report of the port releases it. This "
	       "command does not stop the pad; use `stop-pad` for that. ID is "
	       "the id of the landing. The port's controller or the authority "
	       "must sign this.",
	.words = "ID",
	.examples = "  perch-wallet end-emergency 5f0c... --config haneda.conf",
	.granted = N_("the emergency has ended; the flight keeps its landing"),
	.write_tx = write_tx,
};
