/* contract/booking/transitions.h -- the table of transitions between the states
 * of a reservation.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_BOOKING_TRANSITIONS_H
#define PERCH_CONTRACT_BOOKING_TRANSITIONS_H

#include "contract/state/layout.h"

bool transition_allowed(enum reservation_state from, enum reservation_state to);
/* Return a reservation's state after its deadline; NONE: no change. */
enum reservation_state transition_at_deadline(enum reservation_state from);
/* Return the new transition, or NULL if it is not stored. */
struct transition *transitions_add(const struct state *state,
	const struct reservation *after, enum reservation_state from,
	const struct cause *cause);

#endif
