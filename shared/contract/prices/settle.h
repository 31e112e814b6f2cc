/* contract/prices/settle.h -- settles the terms of a window that is left.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_PRICES_SETTLE_H
#define PERCH_CONTRACT_PRICES_SETTLE_H

#include "contract/prices/lines.h"

/* Reduce the terms to what stays due if the reservation leaves its window for
 * `next` at the time `now`. `is_own`: the operator does that. */
enum due_reason terms_leave(const struct state *state, uint32_t index,
	struct record_terms *terms, const struct window *next, time_ms now,
	bool is_own);
/* Settle a reservation that is about to end in the state `to`. */
void terms_end(struct state *state, uint32_t index, enum reservation_state to,
	const struct cause *cause);
/* Settle a window as cancelled, for a reservation that remains. Its terms keep
 * their rates, and have booked no time after `start`. */
void terms_end_window(struct state *state, uint32_t index, time_ms start,
	const struct cause *cause);

#endif
