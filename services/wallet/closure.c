/* wallet/closure.c -- see closure.h. */
#include "closure.h"

#include <stdio.h>

#include "base/check.h"
#include "gen/export.h"
#include "policy.h"

bool closure_is_granted(const struct result *result)
{
	return result->exit_code == EXIT_GRANTED && result->tx_status != NULL &&
	       result->tx_status->op_count == 1 &&
	       result->tx_status->ops[0].has_closure;
}

/* `left` also counts what must stay, such as a landing in the air. */
static bool needs_repeat(const struct perch_outcome *outcome)
{
	return outcome->left > 0 && outcome->ended + outcome->diverted > 0;
}

/* Replace a closure by the operation that handles its further reservations. */
static void write_repeat(struct perch_tx *tx, unsigned number)
{
	struct op op = {
		tx->ops[0].kind, view_of(tx->ops[0].body, tx->ops[0].size)};
	struct perch_op first = {0};

	op_expand(&first, &op);
	perch_tx_start(tx, PERCH_ALL);
	CHECK(perch_tx_close_pad(tx, &(struct perch_close_pad){first.port,
					     first.pad, .number = number}) ==
		PERCH_OK);
}

/* One transaction handles only some reservations of busy pads. So the closure's
 * number is sent for as long as that helps, which needs no new approvals. The
 * result has the sums. */
struct result closure_send(struct wallet *wallet, struct perch_tx *tx)
{
	static struct perch_tx_status shown;
	static char text[400];

	struct result result = proposal_send(wallet, tx);
	if (!closure_is_granted(&result) || wallet->is_dry_run)
		return result;

	struct perch_outcome sum = result.tx_status->ops[0];
	while (needs_repeat(result.tx_status->ops)) {
		write_repeat(tx, sum.closure.number);
		result = wallet_send(wallet, tx);
		if (!closure_is_granted(&result)) {
			snprintf(text, sizeof(text),
				wallet_localize(wallet,
					"the closure is in force, but %u "
					"reservations still overlap it; repeat "
					"`close-pad` with --number %u"),
				sum.left, sum.closure.number);
			result.text = text;
			return result;
		}
		sum.ended += result.tx_status->ops[0].ended;
		sum.diverted += result.tx_status->ops[0].diverted;
		sum.left = result.tx_status->ops[0].left;
	}

	shown = *result.tx_status;
	shown.ops[0] = sum;
	result.tx_status = &shown;
	return result;
}

int closure_submit(struct wallet *wallet, struct perch_tx *tx)
{
	struct result result = closure_send(wallet, tx);

	return wallet_finish(wallet, tx, &result);
}
