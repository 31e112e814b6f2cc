/* pilot/restore.h -- notice that the ledger was restored from a backup, and
 * read the aircraft's reservations anew.
 *
 * A lower height alone shows nothing: a node or an evaluator can be behind. But
 * each new block is later than all lost ones. So only an answer that is newer
 * than what the pilot has read can show a restore, and the pilot goes back
 * to an older state only if the nodes have its height. An evaluator that lies
 * gains nothing by that: it could as well invent a revocation, and only a proof
 * permits a movement.
 */
#ifndef PERCH_PILOT_RESTORE_H
#define PERCH_PILOT_RESTORE_H

#include "pilot_state.h"

/* Begin a page of the history. False: drop it, and ask again. If it shows a
 * restore, all reservations are read anew. `head` is the nodes' height. */
bool pilot_begin_page(struct pilot *pilot, struct history_cursor *cursor,
	const struct pilot_answer *answer, uint64_t head);
/* Return the change that ends a reservation which a restore has lost. */
struct perch_transition restore_loss_of(const struct perch_reservation *r);

/* True if the landing has the pad that the policy's last diversion named. */
bool pilot_has_diversions_pad(const struct pilot_leg *leg);

#endif
