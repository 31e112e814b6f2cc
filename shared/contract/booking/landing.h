/* contract/booking/landing.h -- landing places that people end.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_BOOKING_LANDING_H
#define PERCH_CONTRACT_BOOKING_LANDING_H

#include "contract/state/layout.h"

/* True if an aircraft in the air is probably not coming: a port reports that it
 * is on the ground there, or its window ended an hour ago. False while its
 * take-off waits for a report. */
bool landing_is_doubtful(
	const struct state *state, const struct reservation *self);
/* True if a reservation may get this end. Nobody can displace that of an
 * aircraft in the air, so it cannot move more than an hour ahead. */
bool landing_may_end_at(
	const struct state *state, const struct reservation *self, time_ms end);
/* True if it is doubtful, and its window ended an hour ago. */
bool landing_is_overdue(
	const struct state *state, const struct reservation *self);
/* End the landing place of such an aircraft in the state `to`. A contingent one
 * is released. */
void landing_end(struct state *state, uint32_t index, enum reservation_state to,
	const struct cause *cause);
/* True if the reservation is contingent and its window is not over: it blocks
 * the pad for other aircraft. */
bool contingent_blocks(
	const struct state *state, const struct reservation *self);
/* End the window of such a reservation. An aircraft in the air keeps the
 * reservation, but it needs another window. `cause` NULL: record no transition.
 */
void contingent_end_window(
	struct state *state, uint32_t index, const struct cause *cause);

#endif
