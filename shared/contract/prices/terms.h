/* contract/prices/terms.h -- the terms of a reservation that has a price.
 *
 * For shared/contract only. Terms are agreed when a window is booked, and
 * settled when it is left. In between, only they say what time costs, so a
 * later price never reaches an old booking.
 */
#ifndef PERCH_CONTRACT_PRICES_TERMS_H
#define PERCH_CONTRACT_PRICES_TERMS_H

#include "contract/state/layout.h"

/* Return a reservation's terms: all zero if it has none. */
struct record_terms terms_of(const struct state *state, uint32_t index);
/* Store them. Their texts are copied. */
void terms_store(
	struct state *state, uint32_t index, const struct record_terms *terms);
/* True if the terms' `asked` and `gone` delimit the measured overstay (fees.c):
 * from protocol version 2 on, while the aircraft is on the pad. */
bool terms_count_overstay(const struct state *state, uint32_t index);

/* Forget the reasons to dispute a window, because it was cleared or replaced.
 */
void terms_clear_disputes(struct record_terms *terms);
/* The operator asks for a clearance. */
void terms_note_request(struct state *state, uint32_t index);
/* The port gives one until this time. */
void terms_note_clearance(struct state *state, uint32_t index, time_ms until);
/* The port has measured this pad empty at `time`, so nothing can take off. */
void terms_note_empty(
	struct state *state, const struct window *where, time_ms time);
/* The port can no longer answer the open request, and is not to blame. */
void terms_note_void(struct state *state, uint32_t index);
/* The port withdraws a clearance or a window. */
void terms_note_hindrance(struct state *state, uint32_t index);
/* The operator has said that the aircraft moves. */
void terms_note_backing(struct state *state, uint32_t index);
/* A port's report keeps the operator from cancelling. */
void terms_note_claim(struct state *state, uint32_t index);
/* The aircraft of a reservation on the pad was not there after `time`. */
void terms_note_gone(struct state *state, uint32_t index, time_ms time);
/* The same for each reservation of an aircraft: for those on the pad `where` at
 * `time_there` (0: it is still there), for the others at `time`. */
void terms_note_seen(struct state *state, struct view aircraft,
	const struct window *where, time_ms time_there, time_ms time);

#endif
