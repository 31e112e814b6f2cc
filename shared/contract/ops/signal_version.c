/* contract/ops/signal_version.c -- `signal_version`: a node signals the
 * protocol version that it supports.
 *
 * The node signs with its own key. It need not be registered as a party.
 */
#include "contract/state/node.h"
#include "gen/operations.h"

enum refusal op_signal_version_apply(
	struct op_context *context, const struct op_signal_version *op)
{
	struct state *state = context->state;
	const struct key *wallet = &context->tx->body.wallet;

	if (op->version == 0)
		return REFUSAL_MALFORMED;
	struct contract_node *node =
		&state->nodes[state_node_place(state, wallet)];
	arena_touch(state->arena, &node->protocol_version,
		sizeof(node->protocol_version));
	node->protocol_version = (uint8_t)op->version;
	return REFUSAL_GRANTED;
}
