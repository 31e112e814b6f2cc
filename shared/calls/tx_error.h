/* calls/tx_error.h -- the errors of a call that sends a transaction. */
#ifndef PERCH_CALLS_TX_ERROR_H
#define PERCH_CALLS_TX_ERROR_H

#include "client/call.h"

/* Fail with the ledger's refusal of an operation, and name its cause. `index`:
 * its place in the transaction, or -1. */
bool tx_fail_operation(struct perch_call *call, int index, unsigned kind,
	struct view body, const struct perch_outcome *outcome);
/* True if a receipt grants its transaction. Otherwise fail with its refusal. */
bool tx_check_receipt(struct perch_call *call, const struct perch_tx *tx,
	const struct perch_tx_status *status);
/* Turn the last error into PERCH_OUTCOME_UNKNOWN or PERCH_NOT_SENT, with advice
 * that fits the operations. `source` names the transaction. */
bool tx_fail_unknown(struct perch_call *call, const struct perch_tx *tx,
	const char *source, bool may_have_arrived);

#endif
