/* contract/booking/waiting.h -- gives freed windows to waitlisted reservations.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_BOOKING_WAITING_H
#define PERCH_CONTRACT_BOOKING_WAITING_H

#include "contract/state/layout.h"

/* True if an operator can join the list of a window's pad group. If that is
 * full, one that has at least two places more must give up its last. */
bool waiting_has_place(
	const struct state *state, const struct window *window, uint32_t party);
/* Let that reservation expire. waiting_has_place is true. */
void waiting_make_place(struct state *state, const struct window *window,
	uint32_t party, const struct cause *cause);
/* Note the lists of a party, if this granted operation may have ended the
 * reason for which it waits. */
void waiting_note_op(struct state *state, const struct op *op, uint32_t signer);
/* Give windows that have become free to waitlisted reservations. `in_tx`: a
 * transaction has freed them, so its limit of work applies. */
void waiting_serve(struct state *state, const struct cause *cause, bool in_tx);
/* Serve the lists of the pad groups in which a transaction asks for windows. */
void waiting_serve_before(
	struct state *state, const struct tx *tx, const struct cause *cause);

#endif
