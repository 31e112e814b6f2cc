/* contract/state/node.c -- the list of the network's nodes. */
#include "contract/state/node.h"

#include <string.h>

#include "base/check.h"
#include "contract/state/name.h"
#include "contract/state/record.h"

static void address_set(struct address *address, struct view text)
{
	CHECK(text.size <= sizeof(address->text));
	address->size = (uint8_t)text.size;
	if (text.size > 0)
		memcpy(address->text, text.data, text.size);
}

void node_set(struct contract_node *node, const struct record_node *record)
{
	memset(node, 0, sizeof(*node));
	node->key = record->key;
	name_set(&node->name, record->name);
	node->role = (uint8_t)record->role;
	node->weight = 1;
	address_set(&node->request, record->request);
	address_set(&node->publish, record->publish);
	address_set(&node->peer, record->peer);
}

uint32_t state_node_place(const struct state *state, const struct key *key)
{
	uint32_t place = 0;

	while (place < state->node_count &&
		memcmp(&state->nodes[place].key, key, sizeof(*key)) < 0)
		place++;
	return place;
}

struct hash nodes_hash(const struct state *state)
{
	struct hasher hasher;

	hash_start(&hasher);
	for (uint32_t i = 0; i < state->node_count; i++) {
		uint8_t bytes[RECORD_NODE_BYTES_MAX];
		struct record_node record;

		record_of_node(&state->nodes[i], &record);
		size_t size = record_node_encode(bytes, sizeof(bytes), &record);
		CHECK(size > 0);
		hash_add(&hasher, view_of(bytes, size));
	}
	return hash_end(&hasher);
}
