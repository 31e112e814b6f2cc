/* controller/core/receipts.h -- the results of the core's transactions, and
 * their repetition. */
#ifndef PERCH_CONTROLLER_CORE_RECEIPTS_H
#define PERCH_CONTROLLER_CORE_RECEIPTS_H

#include "core.h"

/* Process the event CORE_TX_STATUS. */
void core_on_tx_status(struct core *core, const struct core_event *event,
	struct core_actions *out);
/* Send the unanswered transactions again, or ask for their results. */
void core_repeat_transactions(struct core *core, struct core_actions *out);

#endif
