/* contract/ops/set_approvals.c -- `set_approvals`: set how many keys must sign.
 *
 * Each operation that the authority signs then needs that many of its keys.
 * A number above that of the existing keys is refused, because nothing could be
 * changed after that.
 */
#include "contract/governance/approvals.h"

#include "gen/operations.h"

enum refusal op_set_approvals_apply(
	struct op_context *context, const struct op_set_approvals *op)
{
	struct state *state = context->state;

	if (op->needed == 0)
		return REFUSAL_MALFORMED;
	if (op->needed > authority_key_count(state))
		return REFUSAL_TOO_FEW_KEYS;
	set_u32(state, &state->approvals_needed, (uint32_t)op->needed);
	if (op->needed == 1) /* one key is enough: nothing stays pending */
		set_u32(state, &state->approval_count, 0);
	return REFUSAL_GRANTED;
}
