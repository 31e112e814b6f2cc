/* contract/state/timetable.c -- the indexes of live reservations.
 *
 * A reservation is found by its id, by pad group and start, by aircraft, and by
 * the bucket that the state root covers.
 */
#include "contract/state/timetable.h"

#include <stddef.h>
#include <string.h>

#include "base/check.h"
#include "contract/state/live.h"
#include "contract/state/mark.h"
#include "contract/state/name.h"
#include "contract/state/party.h"
#include "contract/state/undo.h"

uint32_t reservation_find(const struct state *state, const struct id *id)
{
	return table_find(&state->reservations, id);
}

uint32_t reservation_half(
	const struct state *state, const struct reservation *reservation)
{
	if (!reservation->paired)
		return TABLE_NONE;

	uint32_t index = reservation_find(state, &reservation->pair);
	if (index == TABLE_NONE)
		return TABLE_NONE;
	const struct reservation *half = reservation_at(state, index);
	return half->paired && id_equal(&half->pair, &reservation->id)
		       ? index
		       : TABLE_NONE;
}

struct view reservation_commitment(
	const struct state *state, const struct reservation *self)
{
	if (!self->is_private)
		return view_of(NULL, 0);

	uint32_t index = reservation_index(state, self);
	const struct commitment *found = table_at(
		&state->commitments, table_find(&state->commitments, &index));
	return view_of(found->hash.bytes, HASH_SIZE);
}

/* ---- pad groups ---- */

static struct group_entry entry_of(
	uint32_t index, const struct reservation *self)
{
	return (struct group_entry){
		.start = self->start, .index = index, .party = self->party};
}

/* Return the place of the first irregular reservation that ends after a time,
 * or `limit` if none before that does. Such reservations are about the present,
 * so they are near the group's beginning. */
static uint32_t first_irregular(const struct state *state,
	const struct group *group, time_ms time, uint32_t limit)
{
	struct group_reader reader = {.group = group};
	uint32_t left = group->irregular;

	for (; left > 0 && reader.place < limit; group_skip(&reader)) {
		const struct reservation *one =
			scanned_at(state, group_peek(state, &reader));

		if (!reservation_is_irregular(one))
			continue;
		if (one->end > time)
			return reader.place;
		left--;
	}
	return limit;
}

/* Irregular reservations can overlap others, so an early
 * one can end last. All others are in order of end. */
uint32_t group_search_start(const struct state *state,
	const struct group *group, time_ms start, time_ms gap)
{
	uint32_t first = group_place(state, group, start);

	for (uint32_t place = first; place > 0; place--) {
		const struct reservation *before = reservation_at(
			state, group_at(state, group, place - 1));

		if (before->end + gap > start) {
			first = place - 1;
		} else if (!reservation_is_irregular(before)) {
			uint32_t early = first_irregular(
				state, group, start - gap, place);

			return early < place ? early : first;
		}
	}
	return first;
}

/*~ This function enforces "one pad, one aircraft". The reservations of a pad
 * group are in order of start and do not overlap, so only the neighbours of a
 * window can be in its way. A search in the group's tree finds them, so
 * there is no need to scan all reservations of a day.
 */
size_t window_conflicts(const struct state *state, const struct window *window,
	uint32_t without, uint32_t *out, size_t max)
{
	const struct port *port = &state->ports[window->port];
	time_ms gap = port->before + port->after;
	struct group_reader reader = {
		.group = group_of(state, window->port, window->pad)};
	size_t count = 0;

	reader.place =
		group_search_start(state, reader.group, window->start, gap);
	for (; count < max; group_skip(&reader)) {
		const struct group_entry *next = group_peek(state, &reader);

		if (next == NULL || next->start >= window->end + gap)
			break;
		if (next->index != without &&
			reservation_at(state, next->index)->end + gap >
				window->start)
			out[count++] = next->index;
	}
	return count;
}

uint32_t occupant_next(const struct state *state, struct occupant_walk *walk)
{
	struct group_reader reader = {.group = walk->group};

	if (walk->left == 0)
		return TABLE_NONE;

	reader.place = group_place(state, walk->group, walk->from);
	for (;; group_skip(&reader)) {
		const struct group_entry *entry = group_peek(state, &reader);

		CHECK(entry != NULL);
		const struct reservation *one = scanned_at(state, entry);
		if (one->pad == walk->pad && reservation_on_pad(one)) {
			walk->from = one->start + 1;
			walk->left--;
			return entry->index;
		}
	}
}

/* ---- reservations of an aircraft ---- */

uint32_t aircraft_first(const struct state *state, struct view aircraft)
{
	struct name serial;

	if (aircraft.size == 0)
		return TABLE_NONE;
	name_set(&serial, aircraft);
	uint32_t index = table_find(&state->aircraft, &serial);

	if (index == TABLE_NONE)
		return TABLE_NONE;
	const struct aircraft *found = table_at(&state->aircraft, index);
	/* The first walk along an aircraft's list misses the cache at each
	 * step. Count that work only when the aircraft differs from the last
	 * one. */
	if (state->walked != index) {
		((struct state *)state)->walked = index;
		work_add(state, WORK_LOAD * (size_t)found->count);
	}
	return found->first;
}

uint32_t aircraft_retain(struct state *state, struct view serial)
{
	struct name name;

	if (serial.size == 0)
		return TABLE_NONE;
	name_set(&name, serial);
	uint32_t index = table_find(&state->aircraft, &name);

	if (index == TABLE_NONE)
		index = table_put(&state->aircraft, &name);
	struct aircraft *aircraft = table_at(&state->aircraft, index);
	if (aircraft->count == 0)
		aircraft->first = TABLE_NONE;
	set_u32(state, &aircraft->count, aircraft->count + 1);
	return index;
}

void aircraft_release(struct state *state, uint32_t index)
{
	if (index == TABLE_NONE)
		return;
	struct aircraft *aircraft = table_at(&state->aircraft, index);

	set_u32(state, &aircraft->count, aircraft->count - 1);
	if (aircraft->count == 0)
		table_remove(&state->aircraft, index);
}

static void aircraft_insert(struct state *state, uint32_t index)
{
	struct reservation *self = reservation_at(state, index);

	if (self->aircraft == TABLE_NONE)
		return;
	struct aircraft *aircraft = table_at(&state->aircraft, self->aircraft);

	self->aircraft_next = aircraft->first;
	self->aircraft_before = TABLE_NONE;
	if (aircraft->first != TABLE_NONE)
		set_u32(state,
			&reservation_at(state, aircraft->first)
				 ->aircraft_before,
			index);
	set_u32(state, &aircraft->first, index);
}

static void aircraft_remove(struct state *state, const struct reservation *self)
{
	if (self->aircraft == TABLE_NONE)
		return;
	struct aircraft *aircraft = table_at(&state->aircraft, self->aircraft);
	uint32_t before = self->aircraft_before, next = self->aircraft_next;

	if (next != TABLE_NONE)
		set_u32(state, &reservation_at(state, next)->aircraft_before,
			before);
	if (before != TABLE_NONE)
		set_u32(state, &reservation_at(state, before)->aircraft_next,
			next);
	else
		set_u32(state, &aircraft->first, next);
}

void reservation_set_aircraft(
	struct state *state, uint32_t index, struct view aircraft)
{
	struct reservation *self = reservation_at(state, index);

	aircraft_remove(state, self);
	aircraft_release(state, self->aircraft);
	table_touch(&state->reservations, index);
	self->aircraft = aircraft_retain(state, aircraft);
	aircraft_insert(state, index);
}

/* ---- waiting lists ---- */

/* True if the waiting list serves `a` before `b`: by tier, then in order of
 * creation. */
static bool waits_longer(
	const struct reservation *a, const struct reservation *b)
{
	if (a->tier != b->tier)
		return a->tier > b->tier;
	if (a->height != b->height)
		return a->height < b->height;
	return a->place < b->place;
}

static void update_waiting_count(struct state *state, struct group *group,
	const struct reservation *self, bool more)
{
	uint32_t one = more ? 1 : UINT32_MAX;

	group->waiting_count += one; /* saved for a rollback by the callers */
	set_u32(state, &state->waiting_count, state->waiting_count + one);
	mark_reservation(state, self);
}

static void touch_waiting(struct state *state, struct group *group)
{
	arena_touch(state->arena, &group->waiting_count,
		sizeof(*group) - offsetof(struct group, waiting_count));
}

void waiting_sort_in(
	const struct state *state, uint32_t *list, size_t count, uint32_t index)
{
	const struct reservation *self = reservation_at(state, index);

	for (; count > 0 &&
		waits_longer(self, reservation_at(state, list[count - 1]));
		count--)
		list[count] = list[count - 1];
	list[count] = index;
}

static void waiting_insert(struct state *state, uint32_t index)
{
	const struct reservation *self = reservation_at(state, index);
	struct group *group = group_of(state, self->port, self->pad);

	CHECK(group->waiting_count < WAITING_MAX);
	touch_waiting(state, group);
	waiting_sort_in(state, group->waiting, group->waiting_count, index);
	update_waiting_count(state, group, self, true);
}

static void waiting_remove(struct state *state, uint32_t index)
{
	const struct reservation *self = reservation_at(state, index);
	struct group *group = group_of(state, self->port, self->pad);
	uint32_t place = 0;

	while (group->waiting[place] != index)
		CHECK(++place < group->waiting_count);
	touch_waiting(state, group);
	for (; place + 1 < group->waiting_count; place++)
		group->waiting[place] = group->waiting[place + 1];
	update_waiting_count(state, group, self, false);
}

/* Add a waitlisted reservation to its party's list, which is in no order. */
static void party_link(
	struct state *state, uint32_t index, struct reservation *self)
{
	uint32_t *first = &state_party_at(state, self->party)->waiting;

	self->aircraft_next = *first;
	self->aircraft_before = TABLE_NONE;
	if (*first != TABLE_NONE)
		set_u32(state, &reservation_at(state, *first)->aircraft_before,
			index);
	set_u32(state, first, index);
}

static void party_unlink(struct state *state, const struct reservation *self)
{
	uint32_t before = self->aircraft_before, next = self->aircraft_next;

	if (next != TABLE_NONE)
		set_u32(state, &reservation_at(state, next)->aircraft_before,
			before);
	set_u32(state,
		before == TABLE_NONE
			? &state_party_at(state, self->party)->waiting
			: &reservation_at(state, before)->aircraft_next,
		next);
}

/* ---- counts of clearances and aircraft ---- */

void timetable_count_in(struct state *state, uint32_t index)
{
	const struct reservation *self = reservation_at(state, index);
	struct pad *pad = &state->ports[self->port].pads[self->pad];
	struct group *group = group_of(state, self->port, self->pad);

	if (self->state == RESERVATION_CLEARED) {
		CHECK(group->cleared == TABLE_NONE);
		set_u32(state, &group->cleared, index);
	}
	if (reservation_is_irregular(self))
		set_u32(state, &group->irregular, group->irregular + 1);
	if (reservation_on_pad(self))
		set_u32(state, &pad->occupants, pad->occupants + 1);
}

void timetable_count_out(struct state *state, uint32_t index)
{
	const struct reservation *self = reservation_at(state, index);
	struct pad *pad = &state->ports[self->port].pads[self->pad];
	struct group *group = group_of(state, self->port, self->pad);

	if (self->state == RESERVATION_CLEARED)
		set_u32(state, &group->cleared, TABLE_NONE);
	if (reservation_is_irregular(self))
		set_u32(state, &group->irregular, group->irregular - 1);
	if (reservation_on_pad(self))
		set_u32(state, &pad->occupants, pad->occupants - 1);
}

/* ---- assigning reservations to changed pad groups ---- */

/* Merge the live reservations of a port's former groups into its new ones. */
static enum refusal regroup_live(
	struct state *state, const struct group *former, size_t count)
{
	struct group_reader readers[PADS_MAX], *reader;

	for (size_t i = 0; i < count; i++)
		readers[i] = (struct group_reader){.group = &former[i]};
	while ((reader = group_earliest(state, readers, count)) != NULL) {
		struct group_entry entry = *reader->next;
		const struct reservation *self = scanned_at(state, &entry);
		struct group *group = group_of(state, self->port, self->pad);
		bool is_cleared = self->state == RESERVATION_CLEARED;

		if (group->count == state->limits.group_max)
			return REFUSAL_FULL;
		if (is_cleared && group->cleared != TABLE_NONE)
			return REFUSAL_PAD_BUSY;
		group_insert_new(state, group, entry);
		if (is_cleared)
			group->cleared = entry.index;
		group->irregular += reservation_is_irregular(self);
		group_skip(reader);
	}
	return REFUSAL_GRANTED;
}

static enum refusal regroup_waiting(
	struct state *state, const struct group *former)
{
	set_u32(state, &state->waiting_count,
		state->waiting_count - former->waiting_count);
	for (uint32_t i = 0; i < former->waiting_count; i++) {
		const struct reservation *self =
			reservation_at(state, former->waiting[i]);

		if (group_of(state, self->port, self->pad)->waiting_count ==
			WAITING_MAX)
			return REFUSAL_WAITLIST_FULL;
		waiting_insert(state, former->waiting[i]);
	}
	return REFUSAL_GRANTED;
}

enum refusal reservation_regroup(struct state *state, uint32_t number)
{
	struct port *port = &state->ports[number];
	struct group former[PADS_MAX];
	size_t count = 0;

	for (size_t i = 0; i < port->pad_count; i++) {
		struct group *group = &port->groups[i];

		if (group->count + group->waiting_count > 0)
			former[count++] = *group;
		*group = (struct group){
			.name = group->name, .cleared = TABLE_NONE};
	}

	RETURN_IF_REFUSED(regroup_live(state, former, count));

	for (size_t i = 0; i < count; i++) {
		group_free(state, &former[i]);
		RETURN_IF_REFUSED(regroup_waiting(state, &former[i]));
	}
	return REFUSAL_GRANTED;
}

/* Return the first reservation that overlaps an earlier one, or TABLE_NONE.
 * Irregular ones are allowed to overlap, but not to start
 * together. */
static uint32_t find_overlap(
	const struct state *state, const struct group *group, time_ms gap)
{
	time_ms free_from = INT64_MIN, before = INT64_MIN;
	struct group_reader reader = {.group = group};
	const struct group_entry *entry;

	for (; (entry = group_peek(state, &reader)) != NULL;
		group_skip(&reader)) {
		const struct reservation *self = scanned_at(state, entry);
		bool irregular = reservation_is_irregular(self);

		if (self->start == before ||
			(!irregular && self->start < free_from))
			return entry->index;
		before = self->start;
		if (!irregular)
			free_from = self->end + gap;
	}
	return TABLE_NONE;
}

uint32_t reservation_find_overlap(const struct state *state, uint32_t port)
{
	const struct port *at = &state->ports[port];
	uint32_t found = TABLE_NONE;

	for (size_t i = 0; i < at->group_count && found == TABLE_NONE; i++)
		found = find_overlap(
			state, &at->groups[i], at->before + at->after);
	return found;
}

/* ---- entering and leaving all indexes ---- */

enum {
	/* The records in three tables, links, and a port's counts of usage. */
	UNDO_ENTRY = 3 * UNDO_TABLE + 512,
	/* The counts on a path of the port's set, and two new branches or a
	 * freed one. */
	UNDO_PATH = (BRANCH_DEPTH_MAX + 2) * UNDO_NUMBER,
	UNDO_SPLITS =
		UNDO_PATH + 2 * (sizeof(struct live_branch) + 7 * UNDO_NUMBER +
					TREE_WIDTH * UNDO_HASH),
	UNDO_MERGES = UNDO_PATH + (TREE_WIDTH + 2) * UNDO_NUMBER,
};

void timetable_add(
	struct state *state, uint32_t index, struct reservation *self)
{
	undo_charge(state, UNDO_ENTRY);
	if (self->state == RESERVATION_WAITLISTED) {
		waiting_insert(state, index);
		party_link(state, index, self);
		return;
	}

	group_insert(state, group_of(state, self->port, self->pad),
		entry_of(index, self));
	aircraft_insert(state, index);
	undo_charge(state, UNDO_SPLITS);
	live_insert(state, index);
	timetable_count_in(state, index);
	mark_reservation(state, self);
}

void timetable_remove(
	struct state *state, uint32_t index, const struct reservation *self)
{
	undo_charge(state, UNDO_ENTRY);
	if (self->state == RESERVATION_WAITLISTED) {
		waiting_remove(state, index);
		party_unlink(state, self);
		return;
	}

	timetable_count_out(state, index);
	group_remove(state, group_of(state, self->port, self->pad),
		entry_of(index, self));
	aircraft_remove(state, self);
	undo_charge(state, UNDO_MERGES);
	live_remove(state, index);
	mark_reservation(state, self);
}
