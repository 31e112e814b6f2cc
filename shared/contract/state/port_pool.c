/* contract/state/port_pool.c -- see port_pool.h. */
#include "contract/state/port_pool.h"

#include <string.h>

#include "contract/state/policy_layout.h"

enum { PADS_FIRST = 4 }; /* a port has room for 4, 8 or 16 pads */

static size_t aligned(size_t size)
{
	return (size + sizeof(uint64_t) - 1) / sizeof(uint64_t) *
	       sizeof(uint64_t);
}

size_t port_pool_bytes(const struct state_limits *limits)
{
	/* A port that outgrows its room leaves that room unused. */
	size_t pads = (2 * PADS_MAX - PADS_FIRST) *
		      (sizeof(struct pad) + sizeof(struct group));
	size_t policy = aligned(sizeof(struct policy)) +
			PORT_CLAUSES_MAX * aligned(sizeof(struct port_clause)) +
			PORT_HOURS_MAX * aligned(sizeof(struct opening_hours)) +
			2 * aligned(sizeof(struct holidays)) +
			aligned(WEEK_USERS_MAX * sizeof(struct week_user));

	return limits->ports_max * (pads + policy);
}

void *port_pool_take(struct state *state, size_t size)
{
	size_t *used = &state->port_pool_used;
	uint8_t *taken = state->port_pool + *used;

	CHECK(aligned(size) <= port_pool_bytes(&state->limits) - *used);
	arena_touch(state->arena, used, sizeof(*used));
	*used += aligned(size);

	/* The bytes may be those of an older state, or of a rollback. */
	return memset(taken, 0, size);
}

/* ---- pads and groups ---- */

static size_t room_for(size_t count)
{
	size_t room = PADS_FIRST;

	while (room < count)
		room *= 2;
	return room;
}

void port_make_room(struct state *state, struct port *port, size_t count)
{
	size_t room = room_for(count);

	CHECK(room <= PADS_MAX);
	CHECK(port->pads != NULL || port->pad_count == 0);
	if (port->pads != NULL && room <= room_for(port->pad_count))
		return;

	struct group *groups = port_pool_take(state, room * sizeof(*groups));
	struct pad *pads = port_pool_take(state, room * sizeof(*pads));
	for (size_t i = 0; i < port->pad_count; i++) {
		groups[i] = port->groups[i];
		pads[i] = port->pads[i];
	}
	port->groups = groups;
	port->pads = pads;
}

void port_touch(struct state *state, const struct port *port)
{
	size_t room = room_for(port->pad_count);

	arena_touch(state->arena, port, sizeof(*port));
	arena_touch(state->arena, port->groups, room * sizeof(*port->groups));
	arena_touch(state->arena, port->pads, room * sizeof(*port->pads));
}
