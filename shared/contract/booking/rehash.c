/* contract/booking/rehash.c -- see rehash.h. */
#include "contract/booking/rehash.h"

#include "contract/limits.h"
#include "contract/state/group.h"
#include "contract/state/live.h"
#include "contract/state/mark.h"
#include "contract/state/undo.h"

/* A block's steps end with the port at which their cost reaches COST_MAX.
 * Passing a reservation of another party costs 1. */
enum { COST_MAX = 65536, COST_PORT = 64, COST_HASH = 128 };

/* A marked reservation has a path of hashes. But a port has few for each of its
 * reservations: the leaf, a bucket and a branch at most. */
enum {
	UNDO_PATH = (BRANCH_DEPTH_MAX + 1) * UNDO_HASH,
	UNDO_EACH = 3 * UNDO_HASH,
	UNDO_LAST_PORT = PORT_LIVE_MAX * UNDO_EACH,
	UNDO_OTHER_PORTS = COST_MAX / COST_HASH * (UNDO_PATH + UNDO_TREE_PATH),
};
_Static_assert(UNDO_LAST_PORT + UNDO_OTHER_PORTS < UNDO_STEP_MAX,
	"a block's steps fit into the undo journal");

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
	uint32_t marked = 0, count = live_count(state, port->live);

	for (size_t i = 0; i < port->group_count; i++) {
		struct group_reader reader = {.group = &port->groups[i]};
		const struct group_entry *entry;

		for (; (entry = group_peek(state, &reader)) != NULL;
			group_skip(&reader)) {
			if (entry->party != party)
				continue;
			mark_operator_key(
				state, reservation_at(state, entry->index));
			marked++;
		}
	}

	uint32_t paths = marked * UNDO_PATH, all = count * UNDO_EACH;
	if (marked > 0)
		undo_charge(
			state, UNDO_TREE_PATH + (paths < all ? paths : all));
	return COST_PORT + count + marked * COST_HASH;
}

void rehash_step(struct state *state)
{
	struct record_rekeys *list = &state->rekeys;
	struct record_rekey *first = list->keys;
	uint32_t cost = state->rehash_cost;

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
	set_u32(state, &state->rehash_cost, cost);
}
