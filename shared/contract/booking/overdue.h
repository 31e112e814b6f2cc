/* contract/booking/overdue.h -- makes the effects of time that a transaction
 * must not overtake.
 *
 * For shared/contract only. If very many deadlines pass at once, their effects
 * take many blocks (TIME_EFFECTS_MAX). Meanwhile an expired hold must not be
 * confirmed or be in anybody's way, a no-show must not be cancelled, and a
 * clearance that is over must not block the next one.
 */
#ifndef PERCH_CONTRACT_BOOKING_OVERDUE_H
#define PERCH_CONTRACT_BOOKING_OVERDUE_H

#include "contract/state/layout.h"

/* A transaction makes so many effects at most for reservations that it does not
 * name. The others stay in its way. */
enum { OVERDUE_OTHERS_MAX = 256 };

/* Apply the deadlines that have passed: of the reservations that a transaction
 * names, their other halves, the clearance of their pad groups, the aircraft
 * that it concerns, and the windows that it asks for. Does nothing
 * unless the block has left effects of time for the next one. */
void overdue_apply(
	struct state *state, const struct tx *tx, const struct cause *cause);
/* True if overdue reservations could make the quota or the ledger's limit
 * refuse this transaction. No index finds those of one operator. */
bool overdue_may_refuse(const struct state *state, const struct tx *tx);

#endif
