/* contract/ops/set_notice.c -- `set_notice`: say until when giving a window
 * back is free. Reservations that exist keep the notice of their terms.
 */
#include "contract/policy/clauses.h"
#include "contract/state/former.h"
#include "contract/state/port.h"
#include "gen/operations.h"

enum refusal op_set_notice_apply(
	struct op_context *context, const struct op_set_notice *op)
{
	struct state *state = context->state;
	struct window where = {.pad = 0};

	if (!port_find(state, op->port, &where.port))
		return REFUSAL_UNKNOWN_PAD;
	RETURN_IF_REFUSED(window_check_signer(context, &where));
	if ((time_ms)op->notice > HORIZON_MS)
		return REFUSAL_MALFORMED;

	struct policy *policy = policy_edit(state, where.port);
	if (policy->notice != 0)
		FORMER(context, op_set_notice, op->port,
			(uint64_t)policy->notice);
	arena_touch(state->arena, &policy->notice, sizeof(policy->notice));
	policy->notice = (time_ms)op->notice;
	return REFUSAL_GRANTED;
}
