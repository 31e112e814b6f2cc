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
 * has the same aircraft, or NULL. A presumed pair can become two again, so its
 * halves must not overlap. */
const struct id *flight_may_overlap(
	const struct state *state, const struct reservation *self);
/* Return the operator's reservation for the same aircraft that is next after
 * this one, or next before it. Irregular ones and those that were used do not
 * count. */
uint32_t itinerary_neighbour(
	const struct state *state, const struct reservation *self, bool after);
/* True if two neighbours that nobody has joined can be a flight. */
bool itinerary_is_flight(
	const struct reservation *departure, const struct reservation *landing);

#endif
