/* contract/ops/reset_nodes.c -- `reset_nodes`: remove all nodes but one voter.
 *
 * This is for a network in which most voters have lost their disks. No quorum
 * can agree to a change then, so the authority decides. The voter that stays
 * orders this operation without the other nodes (replica/reset.c).
 */
#include <string.h>

#include "contract/governance/node_change.h"
#include "contract/booking/restore.h"
#include "contract/state/node.h"
#include "gen/operations.h"

static void keep_one(struct state *state, uint32_t place)
{
	struct contract_node *nodes = state->nodes;

	arena_touch(
		state->arena, nodes, state->limits.nodes_max * sizeof(*nodes));
	memmove(&nodes[0], &nodes[place], sizeof(*nodes));
	nodes[0].weight = 1; /* with weight 0, it could commit no block */
	set_u32(state, &state->node_count, 1);
	arena_touch(state->arena, &state->nodes_hash, HASH_SIZE);
	state->nodes_hash = nodes_hash(state);
}

enum refusal op_reset_nodes_apply(
	struct op_context *context, const struct op_reset_nodes *op)
{
	struct state *state = context->state;

	uint32_t place = state_node_place(state, &op->node);
	if (place == state->node_count ||
		!key_equal(&state->nodes[place].key, &op->node) ||
		state->nodes[place].role != NODE_VOTER)
		return REFUSAL_UNKNOWN_NODE;
	if (!*context->member_free)
		return REFUSAL_MEMBERSHIP;

	/* The other nodes may have had final blocks since this node's last
	 * block, and the last outage has begun no later than that block. */
	if (state->node_count > 1)
		restore_record(state, state->outage.since, &context->cause);
	keep_one(state, place);
	*context->member_free = false;
	return REFUSAL_GRANTED;
}
