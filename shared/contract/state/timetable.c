/* contract/state/timetable.c -- the indexes of live reservations.
 *
 * A reservation is found by its id, by pad group and start, by aircraft, and by
 * the bucket that the state root covers.
 */
#include "contract/state/timetable.h"

#include <stddef.h>
#include <string.h>

#include "base/check.h"
#include "contract/state/mark.h"
#include "contract/state/name.h"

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

/* ---- pad groups ---- */

static uint32_t *ring_slot(
	const struct state *state, const struct group *group, uint32_t place)
{
	return &group->ring[(group->first + place) & (state->ring_size - 1)];
}

static uint32_t ring_entry(const struct state *state, uint32_t index)
{
	_Static_assert(TREE_LEAVES_MAX - 1 <= UINT32_MAX / RING_INDEXES,
		"each party fits");
	return index + RING_INDEXES * reservation_at(state, index)->party;
}

uint32_t group_at(
	const struct state *state, const struct group *group, uint32_t place)
{
	CHECK(place < group->count);
	return *ring_slot(state, group, place) % RING_INDEXES;
}

uint32_t group_search_start(const struct state *state,
	const struct group *group, time_ms start, time_ms gap)
{
	uint32_t place = group_place(state, group, start);
	time_ms oldest = start - WINDOW_MS_MAX - gap;

	/* Contingent reservations (irregular flights) can overlap others, so an
	 * early one can end last. Search back by the longest window. An
	 * emergency on the pad can be longer, but then it ends within minutes.
	 */
	if (oldest < state->time)
		oldest = INT64_MIN;
	while (place > 0) {
		const struct reservation *before = reservation_at(
			state, group_at(state, group, place - 1));

		if (group->contingent == 0 ? before->end + gap <= start
					   : before->start < oldest)
			break;
		place--;
	}
	return place;
}

uint32_t group_place(
	const struct state *state, const struct group *group, time_ms start)
{
	return group_place_in(
		state, group, (struct places){0, group->count}, start);
}

uint32_t group_place_in(const struct state *state, const struct group *group,
	struct places within, time_ms start)
{
	const struct reservation *all =
		(const void *)state->reservations.records;
	uint32_t low = within.first, high = within.end;
	while (low < high) {
		uint32_t middle = (low + high) / 2;
		if (all[*ring_slot(state, group, middle) % RING_INDEXES].start <
			start)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

/*~ This function enforces "one pad, one aircraft". The reservations of a pad
 * group are in order of start and do not overlap, so only the neighbours of a
 * window can be in its way. A binary search of about ten steps finds them, so
 * there is no need to scan all reservations of a day.
 */
size_t window_conflicts(const struct state *state, const struct window *window,
	uint32_t without, uint32_t *out, size_t max)
{
	const struct port *port = &state->ports[window->port];
	const struct group *at = group_of(state, window->port, window->pad);
	time_ms gap = port->before + port->after;
	uint32_t place = group_search_start(state, at, window->start, gap);
	size_t count = 0;

	for (; place < at->count && count < max; place++) {
		uint32_t index = group_at(state, at, place);
		const struct reservation *one = reservation_at(state, index);

		if (one->start >= window->end + gap)
			break;
		if (index != without && one->end + gap > window->start)
			out[count++] = index;
	}
	return count;
}

bool reservation_has_room(const struct state *state, uint32_t port, uint8_t pad)
{
	return state->reservations.count < state->limits.reservations_max &&
	       group_of(state, port, pad)->count < state->limits.group_max;
}

/* Move `count` entries of the ring to the next lower or higher places. The ring
 * can end within the old places or within the new ones, so this takes up to
 * three steps. They begin at the end from which no entry is overwritten before
 * it is copied. */
static void ring_shift(struct state *state, struct group *group, uint32_t from,
	uint32_t to, uint32_t count)
{
	while (count > 0) {
		uint32_t last = to < from ? 0 : count - 1;
		uint32_t *source = ring_slot(state, group, from + last);
		uint32_t *target = ring_slot(state, group, to + last);
		uint32_t a = (uint32_t)(source - group->ring);
		uint32_t b = (uint32_t)(target - group->ring), step;

		if (to < from) {
			step = state->ring_size - (a > b ? a : b);
			step = step < count ? step : count;
			memmove(target, source, step * sizeof(uint32_t));
			from += step;
			to += step;
		} else {
			step = 1 + (a < b ? a : b);
			step = step < count ? step : count;
			memmove(target + 1 - step, source + 1 - step,
				step * sizeof(uint32_t));
		}
		count -= step;
	}
}

static void touch_places(
	struct state *state, struct group *group, uint32_t from, uint32_t count)
{
	uint32_t size = state->ring_size;
	uint32_t at = (group->first + from) & (size - 1);
	uint32_t whole = count < size - at ? count : size - at;

	arena_touch(state->arena, &group->ring[at], whole * sizeof(uint32_t));
	arena_touch(
		state->arena, group->ring, (count - whole) * sizeof(uint32_t));
}

/* Save a pad group's counts and the start of its ring for a rollback. The
 * ring's entries are saved by touch_places. */
static void touch_group(struct state *state, struct group *group)
{
	arena_touch(state->arena, &group->first,
		offsetof(struct group, ring) - offsetof(struct group, first));
}

/* Insert a reservation into its pad group, in order of start. Only the shorter
 * side of the ring moves: a quarter of the entries on average. */
static void group_insert(
	struct state *state, struct group *group, uint32_t index)
{
	uint32_t place =
		group_place(state, group, reservation_at(state, index)->start);

	CHECK(group->count < state->limits.group_max);
	touch_group(state, group);
	if (place < group->count / 2) {
		group->first--;
		touch_places(state, group, 0, place + 1);
		ring_shift(state, group, 1, 0, place);
	} else {
		touch_places(state, group, place, group->count + 1 - place);
		ring_shift(
			state, group, place, place + 1, group->count - place);
	}
	group->count++;
	*ring_slot(state, group, place) = ring_entry(state, index);
}

static void group_remove(
	struct state *state, struct group *group, uint32_t index)
{
	uint32_t place =
		group_place(state, group, reservation_at(state, index)->start);

	CHECK(group_at(state, group, place) == index);
	touch_group(state, group);
	if (place < group->count / 2) {
		touch_places(state, group, 0, place + 1);
		ring_shift(state, group, 0, 1, place);
		group->first++;
	} else {
		touch_places(state, group, place, group->count - place);
		ring_shift(state, group, place + 1, place,
			group->count - 1 - place);
	}
	group->count--;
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
	return found->first;
}

static void aircraft_insert(struct state *state, uint32_t index)
{
	struct reservation *self = reservation_at(state, index);

	self->aircraft_index = TABLE_NONE;
	if (self->aircraft.size == 0)
		return;
	uint32_t aircraft_index = table_find(&state->aircraft, &self->aircraft);
	uint32_t first = TABLE_NONE;

	if (aircraft_index == TABLE_NONE) {
		aircraft_index = table_put(&state->aircraft, &self->aircraft);
		CHECK(aircraft_index != TABLE_NONE);
	} else {
		const struct aircraft *found =
			table_at(&state->aircraft, aircraft_index);
		first = found->first;
		set_u32(state, &reservation_at(state, first)->aircraft_before,
			index);
	}
	struct aircraft *aircraft = table_at(&state->aircraft, aircraft_index);
	set_u32(state, &aircraft->first, index);
	self->aircraft_index = aircraft_index;
	self->aircraft_next = first;
	self->aircraft_before = TABLE_NONE;
}

static void aircraft_remove(struct state *state, const struct reservation *self)
{
	if (self->aircraft_index == TABLE_NONE)
		return;
	uint32_t before = self->aircraft_before, next = self->aircraft_next;

	if (next != TABLE_NONE)
		set_u32(state, &reservation_at(state, next)->aircraft_before,
			before);
	if (before != TABLE_NONE) {
		set_u32(state, &reservation_at(state, before)->aircraft_next,
			next);
	} else if (next != TABLE_NONE) {
		struct aircraft *aircraft =
			table_at(&state->aircraft, self->aircraft_index);
		set_u32(state, &aircraft->first, next);
	} else {
		table_remove(&state->aircraft, self->aircraft_index);
	}
}

void reservation_set_aircraft(
	struct state *state, uint32_t index, struct view aircraft)
{
	struct reservation *self = reservation_at(state, index);

	aircraft_remove(state, self);
	table_touch(&state->reservations, index);
	name_set(&self->aircraft, aircraft);
	aircraft_insert(state, index);
}

/* ---- buckets of the state root ---- */

/* Return the link that points to the bucket's first reservation whose id is not
 * below `id`. */
static uint32_t *bucket_link(
	struct state *state, uint32_t port, const struct id *id)
{
	uint32_t *link = &state->ports[port].buckets[id->bytes[0]];

	while (*link != TABLE_NONE) {
		struct reservation *at = reservation_at(state, *link);

		if (memcmp(&at->id, id, sizeof(*id)) >= 0)
			break;
		link = &at->bucket_next;
	}
	return link;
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
	if (self->state == RESERVATION_CONTINGENT)
		set_u32(state, &group->contingent, group->contingent + 1);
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
	if (self->state == RESERVATION_CONTINGENT)
		set_u32(state, &group->contingent, group->contingent - 1);
	if (reservation_on_pad(self))
		set_u32(state, &pad->occupants, pad->occupants - 1);
}

/* ---- assigning reservations to changed pad groups ---- */

static void empty_groups(struct state *state, struct port *port)
{
	for (size_t i = 0; i < PADS_MAX; i++) {
		struct group *group = &port->groups[i];

		arena_touch(state->arena, group->ring,
			state->ring_size * sizeof(uint32_t));
		group->first = group->count = group->contingent = 0;
		group->cleared = TABLE_NONE;
		set_u32(state, &state->waiting_count,
			state->waiting_count - group->waiting_count);
		group->waiting_count = 0;
	}
}

/* Insert a reservation into a pad group. The caller has saved the group and its
 * whole ring of reservations for a rollback. */
static enum refusal group_try_insert(
	struct state *state, struct group *group, uint32_t index)
{
	const struct reservation *self = reservation_at(state, index);
	uint32_t place = group_place(state, group, self->start);

	if (group->count == state->limits.group_max)
		return REFUSAL_FULL;
	if (self->state == RESERVATION_CLEARED && group->cleared != TABLE_NONE)
		return REFUSAL_PAD_BUSY;
	ring_shift(state, group, place, place + 1, group->count - place);
	group->count++;
	*ring_slot(state, group, place) = ring_entry(state, index);
	if (self->state == RESERVATION_CLEARED)
		group->cleared = index;
	group->contingent += self->state == RESERVATION_CONTINGENT;
	return REFUSAL_GRANTED;
}

/* Return the first reservation that overlaps an earlier one, or TABLE_NONE.
 * Contingent ones (irregular flights) are allowed to overlap, but not to start
 * together. */
static uint32_t find_overlap(
	const struct state *state, const struct group *group, time_ms gap)
{
	time_ms free_from = INT64_MIN, before = INT64_MIN;

	for (uint32_t i = 0; i < group->count; i++) {
		uint32_t index = group_at(state, group, i);
		const struct reservation *self = reservation_at(state, index);
		bool contingent = self->state == RESERVATION_CONTINGENT;

		if (self->start == before ||
			(!contingent && self->start < free_from))
			return index;
		before = self->start;
		if (!contingent)
			free_from = self->end + gap;
	}
	return TABLE_NONE;
}

enum refusal reservation_regroup(
	struct state *state, uint32_t port, uint32_t *conflict)
{
	struct port *at = &state->ports[port];
	uint32_t index = table_next(&state->reservations, 0);

	empty_groups(state, at);
	for (; index != TABLE_NONE;
		index = table_next(&state->reservations, index + 1)) {
		const struct reservation *self = reservation_at(state, index);
		enum refusal code = REFUSAL_GRANTED;

		if (self->port != port)
			continue;
		struct group *group = group_of(state, port, self->pad);
		if (self->state != RESERVATION_WAITLISTED)
			code = group_try_insert(state, group, index);
		else if (group->waiting_count == WAITING_MAX)
			code = REFUSAL_WAITLIST_FULL;
		else
			waiting_insert(state, index);
		if (code != REFUSAL_GRANTED)
			return code;
	}
	for (size_t i = 0; i < at->group_count; i++) {
		*conflict = find_overlap(
			state, &at->groups[i], at->before + at->after);
		if (*conflict != TABLE_NONE)
			return REFUSAL_SLOT_TAKEN;
	}
	return REFUSAL_GRANTED;
}

/* ---- entering and leaving all indexes ---- */

void timetable_add(
	struct state *state, uint32_t index, struct reservation *self)
{
	if (self->state == RESERVATION_WAITLISTED) {
		self->aircraft_index = TABLE_NONE;
		waiting_insert(state, index);
		return;
	}

	group_insert(state, group_of(state, self->port, self->pad), index);
	aircraft_insert(state, index);
	uint32_t *link = bucket_link(state, self->port, &self->id);
	self->bucket_next = *link;
	set_u32(state, link, index);
	timetable_count_in(state, index);
	mark_reservation(state, self);
}

void timetable_remove(
	struct state *state, uint32_t index, const struct reservation *self)
{
	if (self->state == RESERVATION_WAITLISTED) {
		waiting_remove(state, index);
		return;
	}

	timetable_count_out(state, index);
	group_remove(state, group_of(state, self->port, self->pad), index);
	aircraft_remove(state, self);
	uint32_t *link = bucket_link(state, self->port, &self->id);
	CHECK(*link == index);
	set_u32(state, link, self->bucket_next);
	mark_reservation(state, self);
}
