/* contract/window_proof.h -- proves the reservations of a time window.
 *
 * The proof is a port's tree (state/live.h) with hashes in place of some sets.
 * A hash does not say which times its set has. But the leaves are in order of
 * start, so a hidden set lies between the shown reservations beside it.
 *
 * A reservation lasts WINDOW_MS_MAX at most. Only an emergency on the pad makes
 * it longer, and then it has begun. So the proof shows the window, the day
 * before it, and all reservations that have begun. A protocol version must not
 * allow other long windows. schemas/protocol.md specifies the proof.
 */
#ifndef PERCH_CONTRACT_WINDOW_PROOF_H
#define PERCH_CONTRACT_WINDOW_PROOF_H

#include "contract/state.h"
#include "gen/request.h"

/* The values of `parts`. A shown set is PART_SHOWN plus its reservations. */
enum { PART_BRANCH, PART_HIDDEN, PART_SHOWN };

/* A proof must show each reservation that starts before `until`, unless it
 * starts in [now, from). */
struct window_starts {
	time_ms now, from, until;
};

/* Return the starts for the window [start, end). `gap`: the sum of the port's
 * buffers. `now`: the time of the proof's block. */
struct window_starts window_starts_of(
	time_ms start, time_ms end, time_ms gap, time_ms now);

/* Write the rest of the proof, after state_proof has written `proof`. It fits
 * into a frame. The shown reservations that it lacks are those that start next
 * after its last one. */
void window_proof_make(const struct state *state, time_ms start, time_ms end,
	struct window_proof *out);
/* Return the number of reservations that the parts show. */
size_t window_proof_shown(const struct window_proof *proof);

/* Verify that the records, in proof_order, are the shown ones, and that the
 * proof hides none of these starts. ERR_ROOT otherwise. Reads `parts`, `hashes`
 * and the same members of `proof` as proof_first. */
MUST_CHECK enum err window_proof_check(const struct window_proof *proof,
	const struct window_starts *starts,
	const struct record_reservation *records, size_t count);

#endif
