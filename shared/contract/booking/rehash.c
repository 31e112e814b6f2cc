/* contract/booking/rehash.c -- see rehash.h. */
#include "contract/booking/rehash.h"

#include "contract/state/group.h"
#include "contract/state/mark.h"

/* A step ends with the port at which its cost reaches COST_MAX. Passing a
 * reservation of another party costs 1. */
enum { COST_MAX = 65536, COST_PORT = 64, COST_HASH = 128 };

/* Return the party of the oldest pair. Its key may be replaced again. */
static uint32_t first_party(const struct state *state)
{
	const struct record_rekeys *list = &state->rekeys;
	const struct key *key = &list->keys[0].key;

	for (size_t i = 1; i < list->keys_count; i++) {
		if (key_equal(&list->keys[i].former, key))
			key = &list->keys[i].key;
	}
	return table_find(&state->parties, key);
}

/* Mark a party's live reservations at a port. Returns the cost. */
static uint32_t mark_all(
	struct state *state, const struct port *port, uint32_t party)
{
	uint32_t cost = COST_PORT;

	for (size_t i = 0; i < port->group_count; i++) {
		struct group_reader reader = {.group = &port->groups[i]};
		const struct group_entry *entry;

		cost += reader.group->count;
		for (; (entry = group_peek(state, &reader)) != NULL;
			group_skip(&reader)) {
			if (entry->party != party)
				continue;
			mark_reservation(
				state, reservation_at(state, entry->index));
			cost += COST_HASH;
		}
	}
	return cost;
}

void rehash_step(struct state *state)
{
	struct record_rekeys *list = &state->rekeys;
	struct record_rekey *first = list->keys;
	uint32_t cost = 0;

	if (list->keys_count == 0)
		return;

	arena_touch(state->arena, list, sizeof(*list));
	while (list->keys_count > 0 && cost < COST_MAX) {
		cost += mark_all(state, &state->ports[first->from_port++],
			first_party(state));
		if (first->from_port == state->port_count)
			memmove(first, first + 1,
				--list->keys_count * sizeof(*first));
	}
}
