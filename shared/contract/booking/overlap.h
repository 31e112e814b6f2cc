/* contract/booking/overlap.h -- a take-off in the window of a landing.
 *
 * For shared/contract only. Bob stands on the pad that Alice waits for in the
 * air. She cannot land before he has left, so he takes nothing from her if he
 * leaves in her window. Both stay confirmed, and the port clears one after the
 * other. Without this rule, one of them would have to make room first.
 *
 * The take-off keeps the flag `overlaps` until it gets another window, because
 * the landing can stop waiting at any time.
 */
#ifndef PERCH_CONTRACT_BOOKING_OVERLAP_H
#define PERCH_CONTRACT_BOOKING_OVERLAP_H

#include "contract/state/layout.h"

/* True if the window is for a take-off, and is taken, but only by landings that
 * wait for its pad. It must end within GO_AROUND_MS_MAX, unless `party` has a
 * stay on that pad. `self` is the reservation that would move there, or
 * TABLE_NONE. */
bool overlap_is_permitted(const struct state *state, uint32_t party,
	uint8_t movement, const struct window *window, uint32_t self);

#endif
