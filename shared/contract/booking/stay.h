/* contract/booking/stay.h -- an aircraft on a pad, between two legs.
 *
 * For shared/contract only. An aircraft is on a pad, in the air (flight.h), or
 * elsewhere. Its stay is the reservation with which it has landed, until the
 * port reports that it has left. After its window, a stay is an overstay,
 * unless the aircraft is parked: then it remains OCCUPIED up to its `until`.
 */
#ifndef PERCH_CONTRACT_BOOKING_STAY_H
#define PERCH_CONTRACT_BOOKING_STAY_H

#include "contract/state/layout.h"

/* Return the aircraft's last stay on the pad of this window, or TABLE_NONE. */
uint32_t stay_find(const struct state *state, struct view aircraft,
	const struct window *where);
/* True if the ledger has the aircraft on any pad. */
bool stay_exists(const struct state *state, struct view aircraft);
/* Park an aircraft until a time; CLOSED_FOR_EVER: until it leaves. */
void stay_park(struct state *state, uint32_t stay, time_ms until,
	const struct cause *cause);
/* Return the aircraft's take-off that follows a landing on its pad, with only
 * the buffers between, or NULL. */
const struct reservation *stay_take_off(
	const struct state *state, const struct reservation *landing);
/* Apply the deadline of an OCCUPIED stay. The aircraft is parked if it has such
 * a take-off. Otherwise it overstays. */
void stay_outlast(
	struct state *state, uint32_t stay, const struct cause *cause);

#endif
