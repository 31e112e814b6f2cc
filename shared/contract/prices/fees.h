/* contract/prices/fees.h -- the fees, from protocol version 2 on.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_PRICES_FEES_H
#define PERCH_CONTRACT_PRICES_FEES_H

#include "contract/state/layout.h"

/* Reduce the terms to what stays due if the operator leaves its window at the
 * time `now`. `next`: a window that pays for the time which both have, or NULL.
 */
enum due_reason fees_give_back(const struct state *state, uint32_t index,
	struct record_terms *terms, const struct window *next, time_ms now);
/* List the last lines of a reservation that is about to end in the state `to`.
 */
void fees_end(struct state *state, uint32_t index, enum reservation_state to,
	const struct cause *cause);
/* Call this before a reservation moves to another window. If another operator's
 * higher tier causes the move, the fee of the present window is disputed. */
void fees_note_displaced(
	struct state *state, uint32_t index, const struct cause *cause);
/* A closure or a higher tier is about to end the window at `end`. The rest is
 * free after a closure, disputed after another operator's tier, and due after
 * the operator's own tier. */
void fees_shorten(struct state *state, uint32_t index, time_ms end,
	const struct cause *cause);
/* The port has measured the aircraft of this stay on its pad at `time`. */
void fees_note_presence(struct state *state, uint32_t stay, time_ms time);
/* The operator says that the aircraft of a stay flies, and takes another
 * window. List the overstay that the port has measured, as disputed. */
void fees_contradict_stay(
	struct state *state, uint32_t stay, const struct cause *cause);
/* A reservation is about to move to `to`, and has settled its window as `left`.
 * If it is a take-off that ends a turnaround, the landing's paid time grows by
 * what that window has paid for. */
void fees_note_delay(struct state *state, uint32_t index,
	const struct record_terms *left, const struct window *to);
/* Return the waiver of a window that was settled as `left`, for this reason,
 * and whose reservation goes on with the terms `next`. */
enum due_waiver fees_waiver_of_move(const struct state *state, uint32_t index,
	const struct record_terms *left, enum due_reason reason,
	const struct record_terms *next, const struct cause *cause);
/* Return the end of the time that is paid if the window is left at `now`. */
time_ms fees_paid_until(const struct state *state, uint32_t index, time_ms now);

#endif
