/* contract/ops/know_rules.c -- `know_rules`: a node reports its supported
 * rules.
 *
 * The node signs with its own key. It need not be registered as a party.
 */
#include "contract/booking/window.h"

#include "gen/operations.h"

enum refusal op_know_rules_apply(
	struct op_context *context, const struct op_know_rules *op)
{
	struct state *state = context->state;
	const struct key *wallet = &context->tx->body.wallet;

	if (op->version == 0)
		return REFUSAL_MALFORMED;
	struct contract_node *node =
		&state->nodes[state_node_place(state, wallet)];
	arena_touch(state->arena, &node->rules, sizeof(node->rules));
	node->rules = (uint8_t)op->version;
	return REFUSAL_GRANTED;
}
