/* contract/state/room.c -- see room.h and contract/limits.h. */
#include "contract/state/room.h"

#include "contract/limits.h"
#include "contract/state/group.h"
#include "contract/state/live.h"
#include "contract/state/party.h"
#include "contract/state/timetable.h"

enum {
	KEPT_ONE_IN = 32, /* the last places of the ledger, a port or a group */
	SHARED_ONE_IN = 8, /* those of a port or group for which shares apply */
};

struct record_limits limits_in_force(const struct state *state)
{
	return state->network_limits;
}

struct record_limits limits_taken(const struct state *state)
{
	return (struct record_limits){
		.reservations = state->reservations.count,
		.ports = state->port_count,
		.operators = state->operator_count,
	};
}

bool room_for_port(const struct state *state)
{
	return state->port_count < state->network_limits.ports;
}

/* Parties that are no operators have places of their own. Otherwise they could
 * fill the table, and a higher limit of operators would find no room. */
bool room_for_party(const struct state *state, uint64_t role)
{
	if (role == ROLE_OPERATOR)
		return state->operator_count < state->network_limits.operators;
	return state->parties.count - state->operator_count <
	       state->limits.parties_max - state->limits.operators_max;
}

/* Quotas do not protect the table, because their sum can be far above its
 * limit. So its last places are divided equally among the operators. One that
 * has less than its part finds room, whatever all others do together. A
 * reservation counts at least one pad-hour, so an operator's pad-hours stand in
 * for the number of its reservations. */
bool room_for_reservation(const struct state *state, uint32_t party)
{
	uint64_t limit = state->network_limits.reservations;
	uint64_t kept = limit / KEPT_ONE_IN;
	uint64_t hours = state_party_at(state, party)->live;

	if (state->reservations.count < limit - kept)
		return true;
	return state->reservations.count < limit &&
	       hours * state->operator_count < kept;
}

/* The live reservations of one pad group, or of all groups of a port. */
struct stock {
	const struct group *groups;
	size_t group_count;
	uint32_t taken, max;
};

static uint32_t count_own(
	const struct state *state, const struct stock *places, uint32_t party)
{
	uint32_t count = 0;

	for (size_t i = 0; i < places->group_count; i++) {
		struct group_reader reader = {.group = &places->groups[i]};

		for (; reader.place < reader.group->count; group_skip(&reader))
			count += group_peek(state, &reader)->party == party;
	}
	work_add(state, places->taken / 2);
	return count;
}

/* No booking gets the last places: they are for emergencies, go-arounds and
 * diversions. When few other places are left, an operator may book only while
 * it has fewer places than are still free. Its pad-hours in the whole ledger
 * are an upper bound for its places here, and often save the count. */
static bool has_share(
	const struct state *state, struct stock places, uint32_t party)
{
	uint32_t bookable = places.max - places.max / KEPT_ONE_IN;

	if (places.taken < places.max - places.max / SHARED_ONE_IN)
		return true;
	if (places.taken >= bookable)
		return false;

	uint32_t left = bookable - places.taken;
	return state_party_at(state, party)->live < left ||
	       count_own(state, &places, party) < left;
}

bool room_in_group(
	const struct state *state, const struct group *group, uint32_t party)
{
	struct stock places = {group, 1, group->count, state->limits.group_max};

	return has_share(state, places, party);
}

bool room_at_port(const struct state *state, uint32_t port, uint32_t party)
{
	const struct port *at = &state->ports[port];
	struct stock places = {at->groups, at->group_count,
		live_count(state, at->live), state->limits.port_max};

	return has_share(state, places, party);
}

bool room_at_pad(const struct state *state, const struct window *to,
	const struct window *from)
{
	const struct group *group = group_of(state, to->port, to->pad);

	if (from != NULL && from->port == to->port)
		return group == group_of(state, from->port, from->pad) ||
		       group->count < state->limits.group_max;
	return group->count < state->limits.group_max &&
	       live_count(state, state->ports[to->port].live) <
		       state->limits.port_max;
}

void record_of_limits(const struct state *state, struct record_limits *out)
{
	*out = state->network_limits;
}

enum err state_set_limits(
	struct state *state, const struct record_limits *record)
{
	struct record_limits taken = limits_taken(state);

	if (record->reservations > state->limits.reservations_max ||
		record->ports > state->limits.ports_max ||
		record->operators > state->limits.operators_max)
		return ERR_FULL;
	if (record->reservations < taken.reservations ||
		record->ports < taken.ports ||
		record->operators < taken.operators)
		return ERR_FULL;

	arena_touch(state->arena, &state->network_limits, sizeof(*record));
	state->network_limits = *record;
	return ERR_OK;
}
