/* contract/prices/settle.h -- settles the terms of a window that is left.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_PRICES_SETTLE_H
#define PERCH_CONTRACT_PRICES_SETTLE_H

#include "contract/state/layout.h"

/* Add the lines of a window to the cause's transitions. `to`: the reservation's
 * state after the change. */
void terms_list(struct state *state, uint32_t index,
	const struct record_terms *terms, const struct window *window,
	enum due_reason reason, enum reservation_state to,
	const struct cause *cause);
/* Let the terms pay for no time after `until`. */
void terms_cut(const struct state *state, uint32_t index,
	struct record_terms *terms, time_ms until);

/* True if an aircraft in the air has let its window pass. Nobody can take that
 * window away any more. */
static inline bool landing_was_missed(
	const struct reservation *self, time_ms now)
{
	return (self->flags & FLAG_AIRBORNE) != 0 && self->end <= now;
}

/* Reduce the terms to what stays due if the reservation leaves its window for
 * `next` at the time `now`. `is_own`: the operator does that. */
enum due_reason terms_leave(const struct state *state, uint32_t index,
	struct record_terms *terms, const struct window *next, time_ms now,
	bool is_own);
/* Settle a reservation that is about to end in the state `to`. */
void terms_end(struct state *state, uint32_t index, enum reservation_state to,
	const struct cause *cause);

#endif
