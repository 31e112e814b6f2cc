/* contract/dense.c -- lists the arrays of a state that fill from their start.
 */
#include "contract/dense.h"

#include "contract/state/group.h"
#include "contract/state/live.h"
#include "contract/state/port_pool.h"

size_t state_dense_parts(
	const struct state *state, struct view out[DENSE_PARTS_MAX])
{
	const struct state_limits *limits = &state->limits;
	const struct view arrays[] = {
		view_of(state->port_pool, port_pool_bytes(limits)),
		view_of(state->group_nodes, group_nodes_bytes(limits)),
		view_of(state->leaves,
			limits->reservations_max * sizeof(struct hash)),
		view_of(state->branches,
			live_branches_max(limits->reservations_max) *
				sizeof(struct live_branch)),
		view_of(state->deadlines,
			limits->reservations_max * sizeof(struct deadline)),
		view_of(state->terms,
			limits->reservations_max * sizeof(struct stored_terms)),
	};
	const struct table *tables[] = {&state->reservations, &state->aircraft,
		&state->commitments, &state->terms_pieces,
		&state->registrations, &state->replay_cache};
	enum {
		ARRAYS = sizeof(arrays) / sizeof(arrays[0]),
		TABLES = sizeof(tables) / sizeof(tables[0]),
	};
	_Static_assert(ARRAYS + TABLES * TABLE_PARTS <= DENSE_PARTS_MAX,
		"all parts fit");

	for (size_t i = 0; i < ARRAYS; i++)
		out[i] = arrays[i];
	for (size_t i = 0; i < TABLES; i++)
		table_parts(tables[i], &out[ARRAYS + i * TABLE_PARTS]);
	return ARRAYS + TABLES * TABLE_PARTS;
}
