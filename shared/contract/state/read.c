/* contract/state/read.c -- queries on a state. */
#include "contract/state/read.h"

#include "base/check.h"
#include "contract/state/account.h"
#include "contract/state/node.h"
#include "contract/state/party.h"
#include "contract/state/port.h"
#include "contract/state/record.h"
#include "contract/state/rekey.h"
#include "contract/state/timetable.h"

struct arena *state_arena(const struct state *state)
{
	return state->arena;
}

uint64_t state_height(const struct state *state)
{
	return state->height;
}

time_ms state_time(const struct state *state)
{
	return state->time;
}

bool state_reservation(const struct state *state, const struct id *id,
	struct record_reservation *out)
{
	uint32_t index = reservation_find(state, id);

	if (index == TABLE_NONE)
		return false;
	record_of_reservation(state, reservation_at(state, index), out);
	return true;
}

bool state_reservation_next(const struct state *state, uint32_t *cursor,
	struct record_reservation *out)
{
	uint32_t index = table_next(&state->reservations, *cursor);

	if (index == TABLE_NONE)
		return false;
	record_of_reservation(state, reservation_at(state, index), out);
	*cursor = index + 1;
	return true;
}

size_t state_live_count(const struct state *state)
{
	return state->reservations.count - state->waiting_count;
}

uint32_t state_keys_version(const struct state *state, uint32_t group)
{
	CHECK(group < KEY_GROUPS);
	return state->group_versions[group];
}

uint32_t state_party_count(const struct state *state)
{
	return state->parties.count;
}

struct key state_party_key(const struct state *state, uint32_t number)
{
	return state_party_at(state, number)->key;
}

bool state_party_number(
	const struct state *state, const struct key *key, uint32_t *out)
{
	uint32_t index = party_of_signer(state, key);

	if (index != TABLE_NONE)
		*out = index;
	return index != TABLE_NONE;
}

bool state_party(const struct state *state, const struct key *key,
	struct record_party *out)
{
	uint32_t index = party_of_signer(state, key);

	if (index == TABLE_NONE)
		return false;
	record_of_party(state_party_at(state, index), out);
	return true;
}

bool state_node(const struct state *state, const struct key *key,
	struct record_node *out)
{
	uint32_t place = state_node_place(state, key);

	if (place == state->node_count ||
		!key_equal(&state->nodes[place].key, key))
		return false;
	record_of_node(&state->nodes[place], out);
	return true;
}

enum refusal key_check_unused(const struct state *state, const struct key *key)
{
	const struct party_key *other = account_find_key(state, key);
	struct record_node node;

	if (other != NULL)
		return key_is_retired(other) ? REFUSAL_KEY_RETIRED
					     : REFUSAL_EXISTS;
	if (table_find(&state->parties, key) != TABLE_NONE ||
		state_node(state, key, &node) || rekey_holds(state, key))
		return REFUSAL_EXISTS;
	return REFUSAL_GRANTED;
}

size_t state_node_count(const struct state *state)
{
	return state->node_count;
}

void state_node_at(
	const struct state *state, size_t index, struct record_node *out)
{
	CHECK(index < state->node_count);
	record_of_node(&state->nodes[index], out);
}

size_t state_port_count(const struct state *state)
{
	return state->port_count;
}

void state_port_at(
	const struct state *state, size_t index, struct record_port *out)
{
	record_of_port(port_ranked(state, (uint32_t)index), out);
}

/* A cursor in a port's timetable is the next (start, pad) to look for. It is
 * unique, because no two reservations of a pad group start together. */
enum { CURSOR_PADS = 32 };

static uint64_t cursor_of(const struct reservation *reservation)
{
	return (uint64_t)reservation->start * CURSOR_PADS + reservation->pad;
}

/* True if the timetable has this reservation: it ends after `from`, or its
 * aircraft is on the pad or may be on its way. */
static bool is_in_timetable(const struct reservation *self, time_ms from)
{
	return self->end > from || reservation_on_pad(self) ||
	       (self->flags & (FLAG_AIRBORNE | FLAG_UNREPORTED)) != 0;
}

/* Write the first reservation of these groups that is in the timetable and not
 * before the cursor. The groups advance together, so that a whole walk passes
 * each reservation once. */
static bool next_of(const struct state *state, const struct group *groups,
	size_t count, time_ms from, uint64_t *cursor,
	struct record_reservation *out)
{
	struct group_reader readers[PADS_MAX], *reader;
	const struct reservation *best = NULL;

	for (size_t i = 0; i < count; i++)
		readers[i] = (struct group_reader){
			.group = &groups[i],
			.place = group_place(state, &groups[i],
				(time_ms)(*cursor / CURSOR_PADS)),
		};

	while ((reader = group_earliest(state, readers, count)) != NULL &&
		(best == NULL || reader->next->start == best->start)) {
		const struct reservation *at =
			reservation_at(state, reader->next->index);

		if (cursor_of(at) >= *cursor && is_in_timetable(at, from) &&
			(best == NULL || at->pad < best->pad))
			best = at;
		group_skip(reader);
	}
	if (best == NULL)
		return false;

	*cursor = cursor_of(best) + 1;
	record_of_reservation(state, best, out);
	return true;
}

bool state_timetable_next(const struct state *state, size_t port, time_ms from,
	uint64_t *cursor, struct record_reservation *out)
{
	const struct port *at = port_ranked(state, (uint32_t)port);

	return next_of(state, at->groups, at->group_count, from, cursor, out);
}

uint64_t state_timetable_cursor(time_ms start)
{
	return (uint64_t)start * CURSOR_PADS;
}

uint64_t state_timetable_seek(
	const struct state *state, size_t port, time_ms from)
{
	const struct port *at = port_ranked(state, (uint32_t)port);
	time_ms start = from;

	for (size_t i = 0; i < at->group_count; i++) {
		const struct group *group = &at->groups[i];
		struct group_reader reader = {.group = group,
			.place = group_search_start(state, group, from, 0)};

		if (group_peek(state, &reader) != NULL)
			start = earlier_of(start, reader.next->start);
	}
	return state_timetable_cursor(start);
}

bool state_group_next(const struct state *state, size_t port, size_t pad,
	time_ms from, uint64_t *cursor, struct record_reservation *out)
{
	const struct port *at = port_ranked(state, (uint32_t)port);
	uint64_t first = (uint64_t)from * CURSOR_PADS;

	if (*cursor < first)
		*cursor = first;
	return next_of(
		state, &at->groups[at->pads[pad].group], 1, 0, cursor, out);
}

bool state_may_send(const struct state *state, const struct key *wallet)
{
	struct record_node node;

	return party_of_signer(state, wallet) != TABLE_NONE ||
	       state_node(state, wallet, &node);
}
