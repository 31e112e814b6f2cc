/* contract/booking/deadline.h -- when time alone changes a reservation.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_BOOKING_DEADLINE_H
#define PERCH_CONTRACT_BOOKING_DEADLINE_H

#include "contract/state/layout.h"

/* A deadline in an outage of the ledger, or so soon after it, is put off. */
enum { OUTAGE_GRACE_MS = 5 * 60 * 1000 };

/* Enter a reservation's deadline, or move it after a change. */
void deadline_renew(struct state *state, uint32_t index);
/* Remove a reservation's deadline, if it has one. */
void deadline_remove(struct state *state, uint32_t index);
/* Call this after state->outage has become a new outage. */
void deadline_after_outage(struct state *state);
/* Return the reservation with the earliest deadline, or TABLE_NONE. */
uint32_t deadline_first(const struct state *state);

/* Return when time alone changes this reservation; INT64_MAX: never. */
time_ms reservation_deadline(
	const struct state *state, const struct reservation *self);
/* Return by when a reservation must be confirmed if it is held from now on. */
time_ms reservation_hold_until(
	const struct state *state, const struct reservation *self);
/* Return until when a reservation with this deadline is kept: later than the
 * deadline if that was in an outage or soon after it. */
time_ms outage_extend(const struct state *state, const struct reservation *self,
	time_ms deadline);
/* The same, as if the ledger had no outages. */
time_ms reservation_own_deadline(
	const struct state *state, const struct reservation *self);

#endif
