/* contract/ops/set_time.c -- `set_time`: correct the ledger's time after a
 * jump.
 *
 * The next block's time may then be earlier than that of this one (outage.c).
 */
#include "contract/booking/outage.h"

#include "gen/operations.h"

enum refusal op_set_time_apply(
	struct op_context *context, const struct op_set_time *op)
{
	if (!outage_take_back(context->state, (time_ms)op->now))
		return REFUSAL_NO_JUMP;
	return REFUSAL_GRANTED;
}
