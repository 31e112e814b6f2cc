/* contract/booking/emergency.h -- an emergency is a request that goes first.
 *
 * For shared/contract only. An emergency has a window that may overlap others,
 * and a request to land that stays open for that window. It is CONTINGENT while
 * it waits, and CLEARED like any other landing when the port has answered.
 *
 * An emergency is only its operator's word, and the aircraft need not exist. So
 * it keeps other flights waiting only if a port has seen it leave. The others,
 * the unseen ones, hold one pad group for each operator and port.
 */
#ifndef PERCH_CONTRACT_BOOKING_EMERGENCY_H
#define PERCH_CONTRACT_BOOKING_EMERGENCY_H

#include "contract/state/layout.h"

/* Return the state of a reservation whose clearance is over, and not used. */
static inline enum reservation_state state_after_clearance(
	const struct reservation *self)
{
	return self->emergency ? RESERVATION_CONTINGENT : RESERVATION_CONFIRMED;
}

/* Mark a reservation as an emergency, before it gets its window. One in the air
 * gets a new request. It insists on `wanted` if no closure there has begun
 * after the time `insisted`; 0: it does not insist. `wanted` NULL: it insists
 * only on what the present emergency has insisted on. */
void emergency_begin(struct state *state, uint32_t index,
	const struct window *wanted, time_ms insisted);
/* End an emergency with its request, its clearance and its window. An aircraft
 * in the air keeps the reservation, and one on its pad the window, too. `cause`
 * may be NULL unless it is cleared. */
void emergency_end(
	struct state *state, uint32_t index, const struct cause *cause);

/* True if the reservation's pad is open for it in [from, until). An emergency
 * that insists opens a pad that was closed before it was declared. */
bool pad_is_open_for(const struct state *state, const struct reservation *self,
	time_ms from, time_ms until);
/* True if this movement must wait for an emergency in its pad group. */
bool emergency_goes_first(const struct state *state,
	const struct reservation *self, uint64_t movement);
/* True if this is an unseen emergency, and another one of its operator holds
 * another pad group of the port. */
bool emergency_exceeds_share(
	const struct state *state, const struct reservation *self);

#endif
