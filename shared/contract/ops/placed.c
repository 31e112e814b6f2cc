/* contract/ops/placed.c -- `placed`: an aircraft stands on a pad to which it
 * has not flown.
 *
 * That is how a day's first flight begins, so the report is no incursion, and
 * does not block the pad for flights that will arrive later.
 */
#include "contract/booking/fact.h"
#include "contract/state/standing.h"
#include "gen/operations.h"

enum refusal op_placed_apply(
	struct op_context *context, const struct op_placed *op)
{
	struct state *state = context->state;
	struct fact fact;

	RETURN_IF_REFUSED(fact_find_pad(context, op->port, op->pad, &fact));
	standing_set(state, &fact.where, op->aircraft, state->time,
		op->by_person != 0);
	return REFUSAL_GRANTED;
}
