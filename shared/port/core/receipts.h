/* port/core/receipts.h -- the results of the core's transactions, and
 * their repetition.
 *
 * A receipt changes no copy of the ledger. It is logged, and says when the next
 * transaction may go. Its effect comes with the next timetable.
 */
#ifndef PERCH_PORT_CORE_RECEIPTS_H
#define PERCH_PORT_CORE_RECEIPTS_H

#include "core.h"

/* Process the event CORE_TX_STATUS. */
void core_on_tx_status(struct core *core, const struct core_event *event,
	struct core_actions *out);
/* Send the unanswered transactions again, and give up the expired ones. */
void core_repeat_transactions(struct core *core, struct core_actions *out);
/* Return the core's next transaction slot, or NULL. Begin with `cursor` 0. */
struct pending_submit *core_next_pending(struct core *core, size_t *cursor);

#endif
