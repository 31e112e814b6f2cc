/* contract/state/itinerary.h -- the order of an aircraft's reservations, and
 * which of them form a flight.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_STATE_ITINERARY_H
#define PERCH_CONTRACT_STATE_ITINERARY_H

#include "contract/state/layout.h"

/* True if a landing that starts at `lands` can follow this take-off. */
bool flight_times_fit(const struct window *departure, time_ms lands);
/* Return where a take-off leads: to its other half, or else to the operator's
 * next reservation for the aircraft, if that can be a landing. TABLE_NONE:
 * nowhere. */
uint32_t flight_destination(
	const struct state *state, const struct reservation *departure);
/* Return the id of the reservation whose window this one may overlap, though it
 * has the same aircraft, or NULL. A presumed pair (FLAG_PRESUMED) can become
 * two single reservations again, so its halves must not overlap. */
const struct id *flight_may_overlap(
	const struct state *state, const struct reservation *self);
/* Return the operator's reservation for the same aircraft that is next after
 * this one, or next before it. Irregular ones and those that were used do not
 * count. */
uint32_t itinerary_neighbour(
	const struct state *state, const struct reservation *self, bool after);
/* Return the first unused reservation of an aircraft on the ground. TABLE_NONE:
 * it has none, or the ledger has it on a leg already. */
uint32_t itinerary_next_leg(const struct state *state, struct view aircraft);
/* True if two neighbours that nobody has joined can be a flight. */
bool itinerary_is_flight(
	const struct reservation *departure, const struct reservation *landing);

/* A flight or a single reservation, and the time in which it needs its
 * aircraft. */
struct itinerary_leg {
	struct view aircraft;
	uint32_t party;
	uint32_t self;         /* its reservation; TABLE_NONE: a new one */
	const struct id *pair; /* the other half, or NULL */
	bool is_flight;
	time_ms from, until;
};

/* Return the latest end of the operator's other legs that need the aircraft at
 * the same time, or 0 if there is none. A flight needs it from the start of its
 * take-off to the end of its landing. */
time_ms itinerary_busy_until(
	const struct state *state, const struct itinerary_leg *leg);

#endif
