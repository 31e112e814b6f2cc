/* contract/ops/set_node.c -- `set_node`: add, change or remove a node.
 *
 * A block has one such change and no other transaction. The engine allows the
 * next change when this one is final (Ongaro's thesis on Raft, §4.1).
 */
#include <string.h>

#include "contract/governance/node_change.h"
#include "contract/state/account.h"
#include "contract/state/former.h"
#include "contract/state/name.h"
#include "contract/state/node.h"
#include "contract/state/party.h"
#include "contract/state/read.h"
#include "gen/operations.h"
#include "gen/table.h"

/* True if the vote of a node other than the one at `place` counts. */
static bool has_other_voter(const struct state *state, uint32_t place)
{
	for (uint32_t i = 0; i < state->node_count; i++) {
		const struct contract_node *node = &state->nodes[i];

		if (i != place && node->role == NODE_VOTER && node->weight > 0)
			return true;
	}
	return false;
}

/* True if an operator, a controller, an observer or an authority has this key.
 * The genesis registers its nodes as parties, too. */
static bool has_other_role(const struct state *state, const struct key *key)
{
	uint32_t index = table_find(&state->parties, key);

	return index != TABLE_NONE &&
	       state_party_at(state, index)->role != ROLE_NODE;
}

static enum refusal may_set(const struct op_context *context,
	const struct op_set_node *op, uint32_t place, bool exists)
{
	const struct state *state = context->state;

	if (!*context->member_free)
		return REFUSAL_MEMBERSHIP;
	if (!exists && op->role == NODE_NONE)
		return REFUSAL_UNKNOWN_NODE;
	if (exists && op->role != NODE_VOTER && !has_other_voter(state, place))
		return REFUSAL_MEMBERSHIP;
	/* A key with another role could not report which protocol version it
	 * supports. */
	if (!exists && has_other_role(state, &op->node))
		return REFUSAL_EXISTS;
	if (!exists && account_find_key(state, &op->node) != NULL)
		return key_check_unused(state, &op->node);
	if (!exists && state->node_count == state->limits.nodes_max)
		return REFUSAL_FULL;
	/* Refuse a voter that does not support the planned protocol version: it
	 * would cancel the plan, or stop when it begins. */
	if (op->role == NODE_VOTER && state->protocol.next != 0 &&
		(!exists || state->nodes[place].protocol_version <
				    state->protocol.next))
		return REFUSAL_PROTOCOL_VERSION;
	return REFUSAL_GRANTED;
}

static void set_node(struct state *state, const struct op_set_node *op,
	uint32_t place, bool exists)
{
	struct contract_node *nodes = state->nodes;
	uint32_t after = state->node_count - place - (exists ? 1 : 0);
	uint32_t size = place + after + (op->role == NODE_NONE ? 0 : 1);

	arena_touch(
		state->arena, nodes, state->limits.nodes_max * sizeof(*nodes));
	memmove(&nodes[size - after], &nodes[state->node_count - after],
		after * sizeof(*nodes));
	if (op->role != NODE_NONE) {
		struct record_node record = {
			.key = op->node,
			.name = op->name,
			.role = op->role,
			.request = op->request,
			.publish = op->publish,
			.peer = op->peer,
		};
		struct contract_node before = nodes[place];
		node_set(&nodes[place], &record);
		nodes[place].protocol_version =
			exists ? before.protocol_version : 0;
		nodes[place].engines = exists ? before.engines : 0;
		if (exists && before.role == NODE_VOTER &&
			op->role == NODE_VOTER)
			nodes[place].weight = before.weight;
	}
	set_u32(state, &state->node_count, size);
	arena_touch(state->arena, &state->nodes_hash, HASH_SIZE);
	state->nodes_hash = nodes_hash(state);
}

/* Write a voter's weight to the receipt before the voter becomes a learner.
 * That weight is lost: a learner that votes again has the weight 1. */
static void write_lost_weight(
	struct op_context *context, const struct contract_node *node)
{
	struct op_set_weight op = {node->key, node->weight};
	uint8_t body[FORMER_BYTES_MAX];
	size_t size = op_set_weight_encode(body, sizeof(body), &op);

	if (node->role == NODE_VOTER && node->weight != 1)
		former_write_as(context, OP_SET_WEIGHT, view_of(body, size));
}

enum refusal op_set_node_apply(
	struct op_context *context, const struct op_set_node *op)
{
	struct state *state = context->state;

	if (!is_name(op->name) || !key_is_valid(&op->node))
		return REFUSAL_MALFORMED;
	uint32_t place = state_node_place(state, &op->node);
	bool exists = place < state->node_count &&
		      key_equal(&state->nodes[place].key, &op->node);

	RETURN_IF_REFUSED(may_set(context, op, place, exists));

	if (exists && op->role == NODE_LEARNER)
		write_lost_weight(context, &state->nodes[place]);
	set_node(state, op, place, exists);
	*context->member_free = false;
	return REFUSAL_GRANTED;
}
