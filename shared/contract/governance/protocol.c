/* contract/governance/protocol.c -- the protocol version that the ledger
 * follows.
 *
 * A release supports all versions up to protocol_supported(), so that it can
 * execute old blocks. Each voter reports on the ledger which version its
 * release supports. The authority plans a later version for a height. The
 * ledger switches to it there if every voter supports it; otherwise the plan is
 * dropped. A plan of version 3 or 4 stays while an aircraft may be in the
 * air (upgrade.h).
 *
 * From the planned height on, only a release that has the planned version
 * executes blocks. So that wait changes no block that an older release accepts.
 */
#include "contract/governance/protocol.h"

#include "contract/governance/node_change.h"
#include "contract/rule_changes.h"
#include "contract/state/node.h"
#include "contract/state/restriction.h"

uint8_t protocol_supported(void)
{
	return PROTOCOL_NEWEST;
}

const struct contract_node *protocol_unready(
	const struct state *state, uint64_t version)
{
	for (uint32_t i = 0; i < state->node_count; i++) {
		const struct contract_node *node = &state->nodes[i];

		if (node->role == NODE_VOTER &&
			node->protocol_version < version)
			return node;
	}
	return NULL;
}

uint8_t state_protocol_at(const struct state *state, uint64_t height)
{
	const struct protocol *protocol = &state->protocol;

	return protocol->next != 0 && height >= protocol->height &&
			       protocol_unready(state, protocol->next) == NULL
		       ? protocol->next
		       : protocol->version;
}

void protocol_set(struct state *state, struct protocol protocol)
{
	arena_touch(state->arena, &state->protocol, sizeof(state->protocol));
	state->protocol = protocol;
}

void protocol_begin(struct state *state)
{
	struct protocol protocol = {
		.version = state_protocol_at(state, state->height),
	};

	if (state->protocol.next == 0 || state->height < state->protocol.height)
		return;

	protocol_set(state, protocol);
	restrictions_begin_all(state);
}

struct protocol state_protocol(const struct state *state)
{
	return state->protocol;
}

uint8_t state_node_protocol(const struct state *state, const struct key *key)
{
	uint32_t place = state_node_place(state, key);

	return place < state->node_count &&
			       key_equal(&state->nodes[place].key, key)
		       ? state->nodes[place].protocol_version
		       : 0;
}

void record_of_protocol(const struct state *state, struct record_protocol *out)
{
	out->version = state->protocol.version;
	out->next = state->protocol.next;
	out->height = state->protocol.height;
	out->known_count = state->node_count;
	for (uint32_t i = 0; i < state->node_count; i++)
		out->known[i] = state->nodes[i].protocol_version;
}

enum err state_add_protocol(
	struct state *state, const struct record_protocol *record)
{
	if (record->known_count != state->node_count || record->version == 0)
		return ERR_ENCODING;
	state->protocol = (struct protocol){
		.version = (uint8_t)record->version,
		.next = (uint8_t)record->next,
		.height = record->height,
	};
	for (uint32_t i = 0; i < state->node_count; i++)
		state->nodes[i].protocol_version = (uint8_t)record->known[i];
	return ERR_OK;
}
