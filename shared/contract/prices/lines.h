/* contract/prices/lines.h -- cuts the terms of a window, and lists its lines.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_PRICES_LINES_H
#define PERCH_CONTRACT_PRICES_LINES_H

#include "contract/state/layout.h"

struct settlement {
	enum due_reason reason;
	enum due_waiver waiver;
};

/* Add the lines of a window to the cause's transitions. `to`: the reservation's
 * state after the change. For a disputed line, terms->asked is the time of its
 * evidence. */
void terms_list(struct state *state, uint32_t index,
	const struct record_terms *terms, const struct window *window,
	enum due_reason reason, enum reservation_state to,
	const struct cause *cause);
/* The same for lines that have a part in waiving the fees of delays. */
void terms_list_as(struct state *state, uint32_t index,
	const struct record_terms *terms, const struct window *window,
	struct settlement settlement, enum reservation_state to,
	const struct cause *cause);
/* An overstay costs what `extend` would have, up to the signed rate. */
void terms_list_overstay(struct state *state, uint32_t index,
	const struct record_terms *terms, struct period time,
	enum due_reason reason, enum reservation_state to,
	const struct cause *cause);
/* Add the line of a pad's bill (recalled.h). */
void terms_list_recalled(struct state *state, const struct window *where,
	const struct pad_recalled *bill, enum due_reason reason,
	const struct cause *cause);
/* Make a window free. Its lines still show how long it has blocked the pad. */
enum due_reason terms_waive(const struct state *state, uint32_t index,
	struct record_terms *terms, time_ms now, enum due_reason reason);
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

#endif
