/* contract/ops/set_weight.c -- `set_weight`: set how much a voter's vote
 * counts.
 */
#include "contract/governance/weight.h"

#include "gen/operations.h"

enum refusal op_set_weight_apply(
	struct op_context *context, const struct op_set_weight *op)
{
	struct state *state = context->state;
	uint32_t weight = (uint32_t)op->weight, place;

	if (!votes_have_weights(state))
		return REFUSAL_ONE_VOTE;
	if (!voter_find(state, &op->node, &place))
		return REFUSAL_UNKNOWN_NODE;
	if (!*context->member_free)
		return REFUSAL_MEMBERSHIP;
	if (!weight_is_tolerable(state, place, weight))
		return REFUSAL_UNBALANCED;
	weight_set(state, place, weight);
	*context->member_free = false;
	return REFUSAL_GRANTED;
}
