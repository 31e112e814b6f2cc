/* contract/ops/signal_engines.c -- `signal_engines`: a node reports which
 * engines it can run.
 *
 * The node signs with its own key. It need not be registered as a party.
 */
#include "contract/state/node.h"
#include "gen/operations.h"

enum refusal op_signal_engines_apply(
	struct op_context *context, const struct op_signal_engines *op)
{
	struct state *state = context->state;
	const struct key *wallet = &context->tx->body.wallet;

	if (op->engines == 0)
		return REFUSAL_MALFORMED;
	struct contract_node *node =
		&state->nodes[state_node_place(state, wallet)];
	arena_touch(state->arena, &node->engines, sizeof(node->engines));
	node->engines = (uint8_t)op->engines;
	return REFUSAL_GRANTED;
}
