/* fly/pilot/restore.h -- read the aircraft's reservations again when the ledger
 * has recorded a restore.
 *
 * Each page of a reservation's history lists the recorded restores. Afterwards,
 * the pilot ignores pages from before the record unless the nodes have their
 * height, because an evaluator may still have the lost blocks. A faulty
 * evaluator gains nothing by inventing a restore: it could as well invent a
 * revocation, and only a proof permits a movement.
 */
#ifndef PERCH_FLY_PILOT_RESTORE_H
#define PERCH_FLY_PILOT_RESTORE_H

#include "pilot_state.h"

/* Begin a page of the history. False: drop it, and ask again. If it lists a new
 * restore, all reservations are read anew. `head` is the nodes' height. */
bool pilot_begin_page(struct pilot *pilot, struct history_cursor *cursor,
	const struct pilot_answer *answer, uint64_t head);
/* Return the change that ends a reservation which a restore has lost. */
struct perch_transition restore_loss_of(const struct perch_reservation *r);

/* True if the landing has the pad that the policy's last diversion named. */
bool pilot_has_diversions_pad(const struct pilot_leg *leg);

#endif
