/* contract/booking/unpaired_leg.c -- halves of flights that have no reservation
 * any more.
 */
#include "contract/booking/unpaired_leg.h"

#include <string.h>

#include "contract/state/mark.h"
#include "contract/state/name.h"
#include "contract/state/party.h"
#include "contract/state/timetable.h"
#include "contract/state/undo.h"

_Static_assert((int)RECORD_MOVES_MOVES_MAX == UNPAIRED_LEGS_MAX &&
		       (int)RECORD_MOVE_BYTES_MAX == RECORD_LOOSE_END_BYTES_MAX,
	"all lists have one form");

static const struct unpaired_legs *list_of(
	const struct state *state, uint32_t party, enum unpaired_leg_kind kind)
{
	static const struct unpaired_legs empty;
	uint32_t first = state_party_at(state, party)->unpaired_legs;

	return first == TABLE_NONE ? &empty
				   : &state->unpaired_legs[first + kind];
}

/* The same, for a change. A party gets its lists when it first needs one. */
static struct unpaired_legs *own_list(
	struct state *state, uint32_t party, enum unpaired_leg_kind kind)
{
	uint32_t *first = &state_party_at(state, party)->unpaired_legs;

	if (*first == TABLE_NONE) {
		set_u32(state, first, state->unpaired_legs_used);
		set_u32(state, &state->unpaired_legs_used,
			*first + UNPAIRED_KINDS);
		for (uint32_t i = 0; i < UNPAIRED_KINDS; i++)
			state->unpaired_legs[*first + i].count = 0;
	}
	return &state->unpaired_legs[*first + kind];
}

static bool matches(const struct unpaired_leg *end, struct view aircraft,
	time_ms from, time_ms to)
{
	return end->time >= from && end->time <= to &&
	       view_equal(name_view(&end->aircraft), aircraft);
}

static struct unpaired_legs *begin_change(
	struct state *state, uint32_t party, enum unpaired_leg_kind kind)
{
	struct unpaired_legs *list = own_list(state, party, kind);

	undo_charge(state, sizeof(*list) + 3 * UNDO_NUMBER);
	arena_touch(state->arena, list, sizeof(*list));
	mark_party(state, party);
	work_add(state, WORK_CHANGE);
	return list;
}

static void remove_at(struct unpaired_legs *list, uint32_t at)
{
	list->count--;
	memmove(&list->items[at], &list->items[at + 1],
		(list->count - at) * sizeof(list->items[0]));
}

void unpaired_leg_add(struct state *state, enum unpaired_leg_kind kind,
	const struct reservation *of, time_ms time)
{
	if (of->aircraft == TABLE_NONE && kind != UNPAIRED_MOVE)
		return;

	struct unpaired_legs *list = begin_change(state, of->party, kind);
	if (list->count == UNPAIRED_LEGS_MAX)
		remove_at(list, 0);
	struct unpaired_leg *added = &list->items[list->count++];
	name_set(&added->aircraft, reservation_aircraft(state, of));
	added->time = time;
}

bool unpaired_leg_exists_for(const struct state *state,
	enum unpaired_leg_kind kind, uint32_t party, struct view aircraft,
	time_ms from, time_ms to)
{
	const struct unpaired_legs *list = list_of(state, party, kind);

	for (uint32_t i = 0; i < list->count; i++) {
		if (matches(&list->items[i], aircraft, from, to))
			return true;
	}
	return false;
}

bool unpaired_leg_exists(const struct state *state, enum unpaired_leg_kind kind,
	const struct reservation *of, time_ms from, time_ms to)
{
	return unpaired_leg_exists_for(state, kind, of->party,
		reservation_aircraft(state, of), from, to);
}

uint32_t unpaired_leg_count(const struct state *state,
	enum unpaired_leg_kind kind, const struct reservation *of, time_ms from)
{
	const struct unpaired_legs *list = list_of(state, of->party, kind);
	uint32_t count = 0;

	for (uint32_t i = 0; i < list->count; i++)
		count += matches(&list->items[i],
			reservation_aircraft(state, of), from, INT64_MAX);
	return count;
}

void unpaired_leg_drop(struct state *state, enum unpaired_leg_kind kind,
	const struct reservation *of, time_ms from, time_ms to)
{
	if (!unpaired_leg_exists(state, kind, of, from, to))
		return;

	struct unpaired_legs *list = begin_change(state, of->party, kind);
	for (uint32_t i = list->count; i-- > 0;) {
		if (matches(&list->items[i], reservation_aircraft(state, of),
			    from, to))
			remove_at(list, i);
	}
}

/* ---- state root and snapshots ---- */

static size_t write_list(
	const struct unpaired_legs *list, struct record_loose_end *out)
{
	for (uint32_t i = 0; i < list->count; i++) {
		out[i].aircraft = name_view(&list->items[i].aircraft);
		out[i].time = (uint64_t)list->items[i].time;
	}
	return list->count;
}

void record_of_loose_ends(const struct state *state, uint32_t party,
	struct record_loose_ends *out)
{
	out->departures_count = write_list(
		list_of(state, party, UNPAIRED_DEPARTURE), out->departures);
	out->landings_count = write_list(
		list_of(state, party, UNPAIRED_LANDING), out->landings);
}

void record_of_moves(
	const struct state *state, uint32_t party, struct record_moves *out)
{
	const struct unpaired_legs *list = list_of(state, party, UNPAIRED_MOVE);

	out->moves_count = list->count;
	for (uint32_t i = 0; i < list->count; i++)
		out->moves[i] = (struct record_move){
			name_view(&list->items[i].aircraft),
			(uint64_t)list->items[i].time};
}

size_t unpaired_legs_bytes(const struct state *state)
{
	enum { HEADS = 2 + 3 * 3 }; /* those of the records and their lists */
	size_t count = 0;

	for (uint32_t party = 0; party < state->parties.count; party++) {
		count += list_of(state, party, UNPAIRED_DEPARTURE)->count +
			 list_of(state, party, UNPAIRED_LANDING)->count +
			 list_of(state, party, UNPAIRED_MOVE)->count;
	}
	return (size_t)state->parties.count * HEADS +
	       count * RECORD_LOOSE_END_BYTES_MAX;
}

static void read_list(struct unpaired_legs *list,
	const struct record_loose_end *items, size_t count)
{
	list->count = (uint32_t)count;
	for (size_t i = 0; i < count; i++) {
		name_set(&list->items[i].aircraft, items[i].aircraft);
		list->items[i].time = (time_ms)items[i].time;
	}
}

void state_set_unpaired_legs(struct state *state, uint32_t party,
	const struct record_loose_ends *record)
{
	if (record->departures_count + record->landings_count == 0)
		return;

	read_list(own_list(state, party, UNPAIRED_DEPARTURE),
		record->departures, record->departures_count);
	read_list(own_list(state, party, UNPAIRED_LANDING), record->landings,
		record->landings_count);
}

void state_set_moves(
	struct state *state, uint32_t party, const struct record_moves *record)
{
	struct unpaired_legs *list = own_list(state, party, UNPAIRED_MOVE);

	list->count = (uint32_t)record->moves_count;
	for (uint32_t i = 0; i < list->count; i++) {
		name_set(&list->items[i].aircraft, record->moves[i].aircraft);
		list->items[i].time = (time_ms)record->moves[i].time;
	}
}
