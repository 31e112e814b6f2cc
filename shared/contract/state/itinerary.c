/* contract/state/itinerary.c -- the order of an aircraft's reservations, and
 * which of them form a flight.
 */
#include "contract/state/itinerary.h"

#include <string.h>

#include "contract/rule_changes.h"
#include "contract/state/aircraft.h"
#include "contract/state/timetable.h"

bool flight_times_fit(const struct window *departure, time_ms lands)
{
	return lands >= departure->start + PAIR_FLIGHT_MS_MIN &&
	       lands <= departure->end + PAIR_FLIGHT_MS_MAX;
}

/* True if `a` starts first. Ids decide a tie, because the order of an
 * aircraft's list differs on a node that started from a snapshot. */
static bool is_before(const struct reservation *a, const struct reservation *b)
{
	return a->start != b->start ? a->start < b->start
				    : memcmp(&a->id, &b->id, ID_SIZE) < 0;
}

uint32_t itinerary_neighbour(
	const struct state *state, const struct reservation *self, bool after)
{
	uint32_t at = aircraft_first(state, reservation_aircraft(state, self));
	uint32_t best = TABLE_NONE;

	for (; at != TABLE_NONE;
		at = reservation_at(state, at)->aircraft_next) {
		const struct reservation *one = reservation_at(state, at);

		if (one == self || one->party != self->party ||
			one->state > RESERVATION_CLEARED ||
			is_before(self, one) != after)
			continue;
		if (best == TABLE_NONE ||
			is_before(one, reservation_at(state, best)) == after)
			best = at;
	}
	return best;
}

/* True for a landing whose operator may no longer use the aircraft, if no port
 * has seen its take-off. Such a landing outlasts a loan if the hirer says that
 * the aircraft flies, and the owner cannot end it. If the landing counted, the
 * ledger would not note the owner's take-off without a clearance, and that
 * pilot could declare no emergency. */
static bool is_left_by_hirer(
	const struct state *state, const struct reservation *self)
{
	if (!rule_active(state, RULE_FORMER_HIRER))
		return false;
	return self->movement == MOVEMENT_ARRIVAL && !self->seen &&
	       !aircraft_is_usable(
		       state, reservation_aircraft(state, self), self->party);
}

uint32_t itinerary_next_leg(const struct state *state, struct view aircraft)
{
	const struct reservation *one;
	uint32_t first = TABLE_NONE;

	for (uint32_t at = aircraft_first(state, aircraft); at != TABLE_NONE;
		at = one->aircraft_next) {
		one = reservation_at(state, at);
		if (is_left_by_hirer(state, one))
			continue;
		if ((one->flags & FLAG_AIRBORNE) != 0)
			return TABLE_NONE;
		if (one->state <= RESERVATION_CLEARED &&
			(first == TABLE_NONE ||
				is_before(one, reservation_at(state, first))))
			first = at;
	}
	return first;
}

bool itinerary_is_flight(
	const struct reservation *departure, const struct reservation *landing)
{
	return departure->movement != MOVEMENT_ARRIVAL &&
	       landing->movement != MOVEMENT_DEPARTURE &&
	       landing->start <= departure->end + PAIR_FLIGHT_MS_MAX;
}

uint32_t flight_destination(
	const struct state *state, const struct reservation *self)
{
	uint32_t half = reservation_half(state, self);

	if (half != TABLE_NONE)
		return half;

	uint32_t next = itinerary_neighbour(state, self, true);
	return next != TABLE_NONE && itinerary_is_flight(
					     self, reservation_at(state, next))
		       ? next
		       : TABLE_NONE;
}

const struct id *flight_may_overlap(
	const struct state *state, const struct reservation *self)
{
	uint32_t index = self->paired ? reservation_find(state, &self->pair)
				      : TABLE_NONE;

	if (index == TABLE_NONE)
		return NULL;

	const struct reservation *other = reservation_at(state, index);
	bool is_joined = reservation_half(state, self) == index &&
			 ((self->flags | other->flags) & FLAG_PRESUMED) == 0;
	return is_joined || other->state == RESERVATION_CONTINGENT ? &self->pair
								   : NULL;
}

/* Return the time from which the reservation `one` needs the aircraft, so that
 * `leg` cannot have it. For the landing of a flight, that is the start of its
 * take-off. INT64_MAX: `one` is never in the way. */
static time_ms busy_from(const struct state *state,
	const struct reservation *one, const struct itinerary_leg *leg)
{
	bool is_in_air =
		(one->flags & (FLAG_AIRBORNE | FLAG_DISPUTED)) == FLAG_AIRBORNE;

	if (leg->is_flight && is_in_air && one->paired)
		return INT64_MIN;
	/* The aircraft has arrived, so the rest of that window is no leg. */
	if (leg->is_flight && !is_in_air && one->state > RESERVATION_CLEARED)
		return INT64_MAX;
	/* A vacated landing holds only its pad (booking/recall.h). */
	if (one->unidentified && !reservation_on_pad(one))
		return INT64_MAX;
	/* An aircraft in the air may book another place to land. */
	if (one->movement != MOVEMENT_ARRIVAL ||
		(one->flags & FLAG_AIRBORNE) != 0)
		return one->start;

	/* Skip the search for the take-off if the landing is so late that its
	 * take-off must be after the leg, too. */
	if (!one->paired ||
		one->start >= leg->until + WINDOW_MS_MAX + PAIR_FLIGHT_MS_MAX)
		return one->start;

	work_add(state, WORK_SCAN);
	uint32_t half = reservation_half(state, one);
	return half == TABLE_NONE ? one->start
				  : reservation_at(state, half)->start;
}

time_ms itinerary_busy_until(
	const struct state *state, const struct itinerary_leg *leg)
{
	const struct reservation *one;
	time_ms until = 0;

	for (uint32_t at = aircraft_first(state, leg->aircraft);
		at != TABLE_NONE; at = one->aircraft_next) {
		one = reservation_at(state, at);
		if (one->party != leg->party || at == leg->self ||
			one->end <= leg->from ||
			(leg->pair != NULL && id_equal(&one->id, leg->pair)))
			continue;
		if (one->end > until && busy_from(state, one, leg) < leg->until)
			until = one->end;
	}
	return until;
}
