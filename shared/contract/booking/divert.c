/* contract/booking/divert.c -- reservations that a higher tier or a closure
 * displaces.
 *
 * A tier is a priority. A displaced reservation moves to its alternate pad, if
 * its owner has named one and that is free.
 */
#include "contract/booking/divert.h"

#include <string.h>

#include "contract/booking/flight.h"
#include "contract/booking/reservation.h"
#include "contract/booking/window.h"
#include "contract/policy/check.h"
#include "contract/prices/fees.h"
#include "contract/prices/quote.h"
#include "contract/rule_changes.h"
#include "contract/state/aircraft.h"
#include "contract/state/itinerary.h"
#include "contract/state/pad.h"
#include "contract/state/room.h"
#include "contract/state/timetable.h"
#include "contract/state/undo.h"

enum { CANCELLED_MAX = 256 };

/* True if two windows are in one pad group and overlap, buffers included. */
static bool collides(const struct state *state, const struct window *a,
	const struct window *b)
{
	const struct port *port = &state->ports[a->port];
	time_ms gap = port->before + port->after;

	return a->port == b->port &&
	       port->pads[a->pad].group == port->pads[b->pad].group &&
	       a->start < b->end + gap && b->start < a->end + gap;
}

/* An emergency that no port has seen is only its operator's word. A company
 * could make up one for each pad group, and so leave an aircraft in the air
 * or a rescue without any window. The pad's lock keeps the two aircraft apart.
 */
static bool yields_to(const struct reservation *other, uint8_t tier)
{
	return other->emergency && !other->seen && !reservation_on_pad(other) &&
	       other->tier < tier;
}

/* Return the tier with which a reservation moves: in the air, above all. */
static uint8_t tier_to_move(const struct state *state, uint32_t index)
{
	return (reservation_at(state, index)->flags & FLAG_AIRBORNE) != 0
		       ? UINT8_MAX
		       : 0;
}

time_ms landing_free_start(
	const struct state *state, uint32_t index, const struct window *to)
{
	struct group_reader reader = {
		.group = group_of(state, to->port, to->pad)};
	const struct group_entry *entry;
	time_ms start = to->start;

	reader.place = group_place(state, reader.group, start);
	for (; (entry = group_peek(state, &reader)) != NULL &&
		entry->start == start &&
		yields_to(
			scanned_at(state, entry), tier_to_move(state, index)) &&
		entry->index != index;
		group_skip(&reader))
		start++;
	return start;
}

/* Like window_conflicts, but skip a reservation that yields to this tier,
 * unless it has the window's start. */
static size_t find_in_way(const struct state *state, const struct window *to,
	uint32_t without, uint8_t tier, uint32_t *out, size_t max)
{
	const struct port *port = &state->ports[to->port];
	time_ms gap = port->before + port->after;
	struct group_reader reader = {
		.group = group_of(state, to->port, to->pad)};
	const struct group_entry *entry;
	size_t count = 0;

	reader.place = group_search_start(state, reader.group, to->start, gap);
	for (; (entry = group_peek(state, &reader)) != NULL &&
		entry->start < to->end + gap;
		group_skip(&reader)) {
		const struct reservation *other = scanned_at(state, entry);

		if (entry->index == without || other->end + gap <= to->start ||
			(other->start != to->start && yields_to(other, tier)))
			continue;
		out[count++] = entry->index;
		if (count == max)
			break;
	}
	return count;
}

size_t tier_conflicts(const struct state *state, const struct window *window,
	uint8_t tier, uint32_t *out, size_t max)
{
	if (!rule_active(state, RULE_TIER_OVERLAPS))
		return window_conflicts(state, window, TABLE_NONE, out, max);
	return find_in_way(state, window, TABLE_NONE, tier, out, max);
}

bool pad_is_free_for(const struct state *state, uint32_t index,
	const struct window *to, const struct window *taken)
{
	const struct reservation *self = reservation_at(state, index);
	const struct pad *pad = &state->ports[to->port].pads[to->pad];
	struct window from = window_of(self);
	uint32_t other;

	return to->end > state->time && pad_is_open(pad, to->start, to->end) &&
	       (taken == NULL || !collides(state, to, taken)) &&
	       room_at_pad(state, to, &from) &&
	       find_in_way(state, to, index, tier_to_move(state, index), &other,
		       1) == 0;
}

bool aircraft_is_free_for(
	const struct state *state, uint32_t index, const struct window *to)
{
	const struct reservation *self = reservation_at(state, index);
	struct booking_request request = booking_request_of(state, index, to);

	return window_check_aircraft(state, &request,
		       flight_may_overlap(state, self)) == REFUSAL_GRANTED;
}

bool can_divert_to(const struct state *state, uint32_t index,
	const struct window *to, const struct window *taken)
{
	return pad_is_free_for(state, index, to, taken) &&
	       aircraft_is_free_for(state, index, to);
}

bool rules_permit_diversion(struct state *state, uint32_t index,
	const struct window *to, bool only_authority)
{
	struct booking_request request = booking_request_of(state, index, to);
	/* Nobody plans a diversion ahead. */
	request.skipped = FIELD_BIT(LEAD);
	request.only_authority = only_authority;
	return policy_permits(state, &request);
}

bool divert_to(struct state *state, uint32_t index, const struct window *to,
	const struct window *taken, const struct cause *cause)
{
	struct reservation *self = reservation_at(state, index);

	if (!can_divert_to(state, index, to, taken) ||
		!rules_permit_diversion(state, index, to, false))
		return false;

	enum reservation_state next = self->state == RESERVATION_HELD
					      ? RESERVATION_HELD
					      : RESERVATION_CONFIRMED;
	deal_relocate(state, index, to, next, cause);
	table_touch(&state->reservations, index);
	self->alternate_port = TABLE_NONE; /* an alternate can be used once */
	reservation_set_window(state, index, to, next, cause);
	return true;
}

bool divert(struct state *state, uint32_t index, const struct window *taken,
	const struct cause *cause)
{
	const struct reservation *self = reservation_at(state, index);
	struct window to = window_of(self);

	to.port = self->alternate_port;
	to.pad = self->alternate_pad;
	return to.port != TABLE_NONE &&
	       divert_to(state, index, &to, taken, cause);
}

/* An aircraft from a field has no flag `airborne`, while it waits for its pad
 * or between two clearances. Without its landing, it could not even declare an
 * emergency. A request protects no window that is still ahead, because it is
 * only the operator's word. */
static bool is_on_approach(
	const struct state *state, const struct reservation *self)
{
	if (!rule_active(state, RULE_APPROACH_STAYS))
		return false;
	return flight_may_be_in_air(self) ||
	       (self->movement == MOVEMENT_ARRIVAL && self->asked != 0 &&
		       self->start <= state->time);
}

static bool may_end(const struct state *state, const struct reservation *self)
{
	return (self->state == RESERVATION_HELD ||
		       self->state == RESERVATION_CONFIRMED) &&
	       (self->flags & (FLAG_AIRBORNE | FLAG_UNREPORTED)) == 0 &&
	       !is_on_approach(state, self);
}

bool can_displace(const struct state *state, uint32_t index, uint8_t tier)
{
	const struct reservation *self = reservation_at(state, index);
	uint32_t half = reservation_half(state, self);

	return self->tier < tier && may_end(state, self) &&
	       (half == TABLE_NONE ||
		       may_end(state, reservation_at(state, half)));
}

/* An operator can make both halves of a flight safe by its word: with a request
 * to land, or a go-around after a take-off that never happens. A port clears
 * such a landing, too. That must not hold a whole day against a rescue. The
 * aircraft may be real, so it keeps the time to land. A flight keeps all its
 * time while its cleared take-off is unreported. */
bool can_shorten(
	const struct state *state, uint32_t index, uint8_t tier, time_ms end)
{
	const struct reservation *self = reservation_at(state, index);
	uint32_t half = reservation_half(state, self);

	if (!rule_active(state, RULE_APPROACH_STAYS))
		return false;

	uint8_t flags = self->flags;
	if (half != TABLE_NONE)
		flags |= reservation_at(state, half)->flags;
	return self->tier < tier &&
	       (self->state == RESERVATION_CONFIRMED ||
		       self->state == RESERVATION_CLEARED) &&
	       !self->seen && (flags & FLAG_UNREPORTED) == 0 &&
	       end >= state->time + OVERDUE_MS &&
	       end >= self->start + EMERGENCY_MS;
}

void shorten(struct state *state, uint32_t index, time_ms end,
	const struct cause *cause)
{
	fees_shorten(state, index, end, cause);

	struct reservation *self = reservation_begin_edit(state, index);
	reservation_set_end(state, self, end);
	reservation_end_edit(state, index, self->state, cause);
}

void flight_end(struct state *state, uint32_t index, enum reservation_state to,
	const struct cause *cause)
{
	uint32_t half = reservation_half(state, reservation_at(state, index));

	flight_strand(state, index);
	reservation_end(state, index, to, cause);
	if (half != TABLE_NONE)
		reservation_end(state, half, to, cause);
}

void displace(struct state *state, uint32_t index, const struct window *taken,
	enum reservation_state to, const struct cause *cause)
{
	if (!divert(state, index, taken, cause))
		flight_end(state, index, to, cause);
}

/* True if an aircraft in the air needs this landing, which is not confirmed
 * yet. */
static bool is_held_for_flight(const struct state *state, uint32_t index)
{
	const struct reservation *self = reservation_at(state, index);
	struct window window = window_of(self);
	struct booking_request request =
		booking_request_of(state, index, &window);

	return self->state == RESERVATION_HELD && !self->paired &&
	       self->movement == MOVEMENT_ARRIVAL &&
	       flight_needs_landing(state, &request);
}

/* Find the other parties' reservations for the aircraft, except those with
 * which it may be in the air or on a pad. Writes the lowest ids in order, which
 * is the same on all nodes, and returns how many: at most CANCELLED_MAX. */
static size_t find_others(const struct state *state, struct view serial,
	struct id out[CANCELLED_MAX + 1])
{
	uint32_t owner = aircraft_registrant(state, serial);
	uint32_t hirer = aircraft_hirer(state, serial);
	uint32_t index = aircraft_first(state, serial);
	size_t count = 0;

	for (; index != TABLE_NONE;
		index = reservation_at(state, index)->aircraft_next) {
		const struct reservation *at = reservation_at(state, index);
		size_t place = count;

		if (at->party == owner || at->party == hirer ||
			flight_may_be_in_air(at) ||
			is_held_for_flight(state, index) ||
			!can_displace(state, index, UINT8_MAX))
			continue;
		for (; place > 0 &&
			memcmp(&out[place - 1], &at->id, ID_SIZE) > 0;
			place--)
			out[place] = out[place - 1];
		out[place] = at->id;
		count += count < CANCELLED_MAX;
	}
	return count;
}

void aircraft_cancel_others(struct op_context *context, struct view serial)
{
	struct state *state = context->state;
	struct id ids[CANCELLED_MAX + 1];
	size_t count = find_others(state, serial, ids);

	for (size_t i = 0; i < count; i++) {
		uint32_t index = reservation_find(state, &ids[i]);

		/* Skip one that has ended as the other half of a flight. */
		if (index != TABLE_NONE && !undo_is_exceeded(state) &&
			effort_spend(state))
			flight_end(state, index, RESERVATION_CANCELLED,
				&context->cause);
	}
}
