/* contract/booking/flight.c -- links a take-off with its landing. */
#include "contract/booking/flight.h"

#include "contract/booking/emergency.h"
#include "contract/booking/landing.h"
#include "contract/booking/recall.h"
#include "contract/booking/reservation.h"
#include "contract/booking/unpaired_leg.h"
#include "contract/field_flight.h"
#include "contract/policy/check.h"
#include "contract/prices/terms.h"
#include "contract/rule_changes.h"
#include "contract/state/itinerary.h"
#include "contract/state/lock.h"
#include "contract/state/mark.h"
#include "contract/state/pad.h"
#include "contract/state/timetable.h"
#include "contract/state/undo.h"

/* True if no take-off has led to this landing, or was joined with it. */
static bool is_unclaimed(const struct reservation *landing)
{
	return !landing->paired && (landing->flags & FLAG_AIRBORNE) == 0;
}

uint32_t flight_landing(const struct state *state, uint32_t departure)
{
	const struct reservation *self = reservation_at(state, departure);
	uint32_t landing = flight_destination(state, self);

	if (landing == reservation_half(state, self))
		return landing;
	return is_unclaimed(reservation_at(state, landing)) ? landing
							    : TABLE_NONE;
}

static void name_half(struct state *state, uint32_t index, uint32_t half)
{
	struct reservation *self = reservation_at(state, index);

	table_touch(&state->reservations, index);
	self->paired = true;
	self->pair = reservation_at(state, half)->id;
	mark_reservation(state, self);
}

void flight_pair(struct state *state, uint32_t departure, uint32_t landing)
{
	name_half(state, departure, landing);
	name_half(state, landing, departure);
}

static void forget_departure(struct state *state, uint32_t index)
{
	unpaired_leg_drop(state, UNPAIRED_DEPARTURE,
		reservation_at(state, index), 0, INT64_MAX);
}

static void set_airborne(struct state *state, uint32_t landing, time_ms since,
	const struct cause *cause)
{
	struct reservation *self = reservation_begin_edit(state, landing);
	enum reservation_state from = self->state;

	self->flags |= FLAG_AIRBORNE;
	if (self->asked <= since && !self->emergency)
		self->asked = 0;
	if (from == RESERVATION_HELD) { /* the hold could expire in flight */
		self->state = RESERVATION_CONTINGENT;
		self->until = 0;
	}
	reservation_end_edit(
		state, landing, from, from == self->state ? NULL : cause);
}

void flight_begin(struct state *state, uint32_t landing, time_ms since,
	const struct cause *cause)
{
	forget_departure(state, landing);
	set_airborne(state, landing, since, cause);
}

void flight_protect(
	struct state *state, uint32_t departure, const struct cause *cause)
{
	struct reservation *self = reservation_at(state, departure);
	uint32_t landing = flight_destination(state, self);

	if (landing == TABLE_NONE)
		return;

	/* The landing of an earlier take-off stays unpaired, so that no report
	 * about this one takes its protection away. */
	if (is_unclaimed(reservation_at(state, landing))) {
		flight_pair(state, departure, landing);
		self->flags |= FLAG_PRESUMED;
	}
	terms_note_backing(state, landing);
	flight_begin(state, landing, INT64_MAX, cause);
	reservation_at(state, landing)->flags &= (uint8_t)~FLAG_DISPUTED;
}

bool flight_has_landing_place(
	const struct state *state, struct view aircraft, uint32_t party)
{
	uint32_t at = aircraft_first(state, aircraft);

	for (; at != TABLE_NONE;
		at = reservation_at(state, at)->aircraft_next) {
		const struct reservation *one = reservation_at(state, at);

		if (one->party == party && (one->flags & FLAG_AIRBORNE) != 0)
			return true;
	}
	return false;
}

static bool has_landing_place(
	const struct state *state, const struct reservation *self)
{
	return flight_has_landing_place(
		state, reservation_aircraft(state, self), self->party);
}

void flight_note_seen(struct state *state, uint32_t landing)
{
	if (!rule_active(state, RULE_EMERGENCY_REQUEST))
		return;

	table_touch(&state->reservations, landing);
	reservation_at(state, landing)->seen = true;
	mark_reservation(state, reservation_at(state, landing));
}

bool flight_has_left_since(
	const struct state *state, const struct reservation *self, time_ms time)
{
	return unpaired_leg_exists(
		state, UNPAIRED_DEPARTURE, self, time + 1, state->time);
}

void flight_note_departure(
	struct state *state, uint32_t departure, time_ms time)
{
	const struct reservation *self = reservation_at(state, departure);

	if (has_landing_place(state, self) ||
		flight_has_left_since(state, self, time))
		return;
	forget_departure(state, departure);
	unpaired_leg_add(state, UNPAIRED_DEPARTURE, self, time);
}

/* True if the aircraft has left without a landing for this party, and may still
 * be in the air at that time. */
static bool has_left(const struct state *state, struct view serial,
	uint32_t party, time_ms time)
{
	return unpaired_leg_exists_for(state, UNPAIRED_DEPARTURE, party, serial,
		time - ENDURANCE_MS, INT64_MAX);
}

bool flight_lacks_landing(
	const struct state *state, const struct reservation *self)
{
	return has_left(state, reservation_aircraft(state, self), self->party,
		       state->time) &&
	       !has_landing_place(state, self);
}

bool flight_needs_landing(
	const struct state *state, const struct booking_request *request)
{
	time_ms start = request->window.start;
	uint32_t at = aircraft_first(state, request->aircraft);

	if (request->movement == MOVEMENT_DEPARTURE ||
		start > state->time + ENDURANCE_MS)
		return false;
	if (has_left(state, request->aircraft, request->party, start))
		return true;

	/* A contingent take-off belongs to a flight that has gone on. */
	for (; at != TABLE_NONE;
		at = reservation_at(state, at)->aircraft_next) {
		const struct reservation *one = reservation_at(state, at);

		if (one->party == request->party &&
			(one->flags & FLAG_UNREPORTED) != 0 &&
			one->state != RESERVATION_CONTINGENT)
			return !has_landing_place(state, one);
	}
	return false;
}

bool flight_may_be_in_air(const struct reservation *self)
{
	return (self->flags & FLAG_AIRBORNE) != 0 ||
	       (self->state != RESERVATION_HELD && self->until != 0 &&
		       self->movement == MOVEMENT_ARRIVAL);
}

static bool may_come_from_field(
	const struct state *state, const struct reservation *self)
{
	return field_flight_is_due(self->state, self->movement, self->paired,
		self->start - state->time);
}

bool flight_is_announced(
	const struct state *state, const struct reservation *self)
{
	if (!rule_active(state, RULE_ASKED_TO_LAND))
		return false;

	uint32_t half = reservation_half(state, self);
	const struct reservation *first =
		half != TABLE_NONE ? reservation_at(state, half) : self;
	return self->state == RESERVATION_CONFIRMED &&
	       self->movement == MOVEMENT_ARRIVAL && self->nonce != 0 &&
	       (first->start <= state->time ||
		       may_come_from_field(state, self));
}

/* True if the aircraft was seen to leave, and has no landing yet. */
static bool flies_without_landing(
	const struct state *state, const struct reservation *self)
{
	if (!rule_active(state, RULE_SEEN_TO_LEAVE))
		return false;
	return flight_lacks_landing(state, self);
}

bool flight_is_under_way(
	const struct state *state, const struct reservation *self)
{
	return (self->flags & FLAG_AIRBORNE) != 0 ||
	       flight_is_announced(state, self) || landing_is_ended(self) ||
	       recall_is_possible(state, self) ||
	       flies_without_landing(state, self);
}

bool flight_may_need_to_land(
	const struct state *state, const struct reservation *self)
{
	if (!rule_active(state, RULE_SUSPENDED_LANDING))
		return (self->flags & FLAG_AIRBORNE) != 0;
	return flight_is_under_way(state, self) ||
	       (flight_may_be_in_air(self) && !reservation_on_pad(self)) ||
	       may_come_from_field(state, self);
}

static bool follows_unpaired_departure(
	const struct state *state, const struct reservation *landing)
{
	return (landing->flags & FLAG_AIRBORNE) != 0 &&
	       unpaired_leg_exists(
		       state, UNPAIRED_DEPARTURE, landing, 0, INT64_MAX);
}

bool flight_is_guessed(
	const struct state *state, const struct reservation *landing)
{
	if (!rule_active(state, RULE_PAIRED_IS_NO_GUESS))
		return follows_unpaired_departure(state, landing);
	return !landing->paired && follows_unpaired_departure(state, landing);
}

void flight_drop_guess(struct state *state, uint32_t landing)
{
	struct reservation *self = reservation_begin_edit(state, landing);

	self->flags &= (uint8_t)~FLAGS_IN_AIR;
	self->seen = false;
	reservation_end_edit(state, landing, self->state, NULL);
}

void flight_end_guesses(struct state *state, uint32_t index)
{
	const struct reservation *self = reservation_at(state, index);
	uint32_t at = aircraft_first(state, reservation_aircraft(state, self));

	for (; at != TABLE_NONE && !undo_is_exceeded(state);
		at = reservation_at(state, at)->aircraft_next) {
		const struct reservation *one = reservation_at(state, at);

		if (one->party == self->party && flight_is_guessed(state, one))
			flight_drop_guess(state, at);
	}
	forget_departure(state, index);
}

/* The aircraft has a new first plan. If it has left without a landing, it lands
 * with this one, and no longer with a later one. */
static void guess_landing(
	struct state *state, uint32_t index, const struct cause *cause)
{
	const struct reservation *self = reservation_at(state, index);

	if (!has_left(state, reservation_aircraft(state, self), self->party,
		    self->start))
		return;

	uint32_t next = itinerary_neighbour(state, self, true);
	if (next != TABLE_NONE &&
		flight_is_guessed(state, reservation_at(state, next)))
		flight_drop_guess(state, next);
	if (self->movement != MOVEMENT_DEPARTURE &&
		!has_landing_place(state, self)) {
		flight_note_seen(state, index);
		set_airborne(state, index, INT64_MAX, cause);
	}
}

void flight_adopt(
	struct state *state, uint32_t landing, const struct cause *cause)
{
	const struct reservation *self = reservation_at(state, landing);

	if (self->state != RESERVATION_CONFIRMED || !is_unclaimed(self))
		return;
	uint32_t before = itinerary_neighbour(state, self, false);
	if (before == TABLE_NONE) {
		guess_landing(state, landing, cause);
		return;
	}

	const struct reservation *departure = reservation_at(state, before);
	if ((departure->flags & FLAG_UNREPORTED) != 0 && !departure->paired)
		flight_protect(state, before, cause);
}

void flight_guess_again(struct state *state, const struct reservation *changed,
	const struct cause *cause)
{
	struct reservation earliest = *changed;

	if (!unpaired_leg_exists(
		    state, UNPAIRED_DEPARTURE, changed, 0, INT64_MAX))
		return;

	earliest.start = INT64_MIN;
	uint32_t first = itinerary_neighbour(state, &earliest, true);
	if (first != TABLE_NONE)
		flight_adopt(state, first, cause);
}

void flight_leave_departure(
	struct state *state, uint32_t landing, const struct cause *cause)
{
	uint32_t index =
		reservation_half(state, reservation_at(state, landing));

	forget_departure(state, landing);
	if (index == TABLE_NONE)
		return;

	struct reservation *self = reservation_begin_edit(state, index);
	enum reservation_state from = self->state;
	self->state = RESERVATION_CONTINGENT;
	self->paired = false;
	self->flags &= (uint8_t)~FLAG_PRESUMED;
	self->asked = 0;
	/* The aircraft may still use its clearance, so the approach is taken.
	 */
	time_ms end = self->until > state->time ? self->until : state->time;
	if ((self->flags & FLAG_UNREPORTED) != 0 && end < self->end)
		reservation_set_end(
			state, self, end > self->start ? end : self->start + 1);
	reservation_end_edit(state, index, from, cause);

	if ((self->flags & FLAG_UNREPORTED) == 0)
		reservation_end(state, index, RESERVATION_RELEASED, cause);
}

static void flip_stranded(struct state *state, uint32_t index)
{
	struct reservation *self = reservation_at(state, index);

	table_touch(&state->reservations, index);
	self->flags ^= FLAG_STRANDED;
	mark_reservation(state, self);
}

/* Mark or unmark the take-off that leads to this landing, if nobody has joined
 * the two. */
static void set_stranded(struct state *state, uint32_t landing, bool stranded)
{
	const struct reservation *arrival = reservation_at(state, landing);

	if (!is_unclaimed(arrival) || arrival->state == RESERVATION_WAITLISTED)
		return;
	uint32_t index = itinerary_neighbour(state, arrival, false);
	if (index == TABLE_NONE)
		return;

	const struct reservation *self = reservation_at(state, index);
	if (!self->paired && itinerary_is_flight(self, arrival) &&
		((self->flags & FLAG_STRANDED) != 0) != stranded)
		flip_stranded(state, index);
}

void flight_strand(struct state *state, uint32_t landing)
{
	const struct reservation *self = reservation_at(state, landing);

	set_stranded(state, landing, true);
	if (self->movement != MOVEMENT_DEPARTURE && is_unclaimed(self) &&
		self->state <= RESERVATION_CONFIRMED)
		unpaired_leg_add(state, UNPAIRED_LANDING, self, self->start);
}

void flight_strand_new(struct state *state, uint32_t departure)
{
	const struct reservation *self = reservation_at(state, departure);
	time_ms from = self->start + 1, to = self->end + PAIR_FLIGHT_MS_MAX;

	if (self->movement == MOVEMENT_ARRIVAL ||
		!unpaired_leg_exists(state, UNPAIRED_LANDING, self, from, to))
		return;

	uint32_t next = itinerary_neighbour(state, self, true);
	if (next != TABLE_NONE && reservation_at(state, next)->start <= to)
		to = reservation_at(state, next)->start - 1;
	if (unpaired_leg_exists(state, UNPAIRED_LANDING, self, from, to))
		flip_stranded(state, departure);
}

void flight_rebook(struct state *state, uint32_t made)
{
	const struct reservation *self = reservation_at(state, made);

	set_stranded(state, made, false);
	if (self->paired || self->state == RESERVATION_WAITLISTED)
		return;

	flight_strand_new(state, made);
	if (self->movement != MOVEMENT_DEPARTURE)
		unpaired_leg_drop(state, UNPAIRED_LANDING, self,
			self->start - PAIR_FLIGHT_MS_MAX,
			self->start + PAIR_FLIGHT_MS_MAX);
}

void flight_withdraw_clearance(
	struct state *state, uint32_t index, const struct cause *cause)
{
	struct reservation *self = reservation_begin_edit(state, index);

	self->state = (uint8_t)state_after_clearance(self);
	self->until = self->movement == MOVEMENT_DEPARTURE ? state->time : 0;
	reservation_end_edit(state, index, RESERVATION_CLEARED, cause);
}

void flight_stop_movement(
	struct state *state, uint32_t index, const struct cause *cause)
{
	struct reservation *self = reservation_at(state, index);

	if (self->movement == MOVEMENT_ARRIVAL) {
		reservation_begin_edit(state, index)->flags |= FLAG_AIRBORNE;
		reservation_end_edit(state, index, RESERVATION_CLEARED, NULL);
	}

	/* The aircraft may have touched down already, and its report may be on
	 * its way. So the clearance counts until now, as if it had run out. */
	self = reservation_begin_edit(state, index);
	self->state = (uint8_t)state_after_clearance(self);
	self->until = state->time;
	reservation_end_edit(state, index, RESERVATION_CLEARED, cause);
}

void flight_give_up_take_off(struct state *state, uint32_t index)
{
	const struct reservation *self = reservation_at(state, index);

	if (!rule_active(state, RULE_LOCKS)) {
		if (self->until > state->time)
			pad_set_departing_v2(
				state, self->port, self->pad, self->until);
		return;
	}
	lock_withdraw(state, self, true);
}

/* Under version 1, a request can have taken the last nonce that encodes. */
uint64_t flight_next_nonce(const struct reservation *self)
{
	return self->nonce % ((UINT64_C(1) << 53) - 1) + 1;
}

struct booking_request flight_weather(const struct state *state, uint32_t index,
	const struct window *window, uint64_t movement, time_ms until)
{
	struct booking_request request =
		booking_request_of(state, index, window);

	request.part = (struct period){state->time, until};
	request.movement = (uint8_t)movement;
	request.needed = FIELDS_WEATHER;
	return request;
}

uint64_t flight_nonce_ahead_v2(const struct reservation *self)
{
	/* Under version 1, a request can take the last nonce that encodes. */
	static const uint64_t step = 100, last = (UINT64_C(1) << 53) - 1;

	return self->nonce < last - step ? self->nonce + step : last;
}

uint64_t flight_nonce_max_v2(
	const struct state *state, const struct reservation *self)
{
	if (!rule_active(state, RULE_NONCE_LIMIT))
		return UINT64_MAX;

	/* A clock that is further ahead signs no valid transaction. */
	uint64_t by_time = (uint64_t)state->time + TX_VALID_MS_MAX;
	uint64_t by_count = flight_nonce_ahead_v2(self);
	return by_time > by_count ? by_time : by_count;
}
