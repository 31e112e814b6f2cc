/* contract/ops/end_doubts.c -- `end_doubts`: a device has refuted the doubts of
 * a pad.
 *
 * A device's `vacated` ends no doubt. Without a sensor, "empty" only means that
 * the controller has read no sign of an aircraft, and it may not have read the
 * newest doubt. So this report names the doubts that it ends.
 */
#include "contract/booking/fact.h"
#include "contract/state/doubt.h"
#include "gen/operations.h"

enum refusal op_end_doubts_apply(
	struct op_context *context, const struct op_end_doubts *op)
{
	struct fact fact;

	RETURN_IF_REFUSED(fact_find_pad(context, op->port, op->pad, &fact));
	doubts_end(context->state, &fact.where, (time_ms)op->time);
	return REFUSAL_GRANTED;
}
