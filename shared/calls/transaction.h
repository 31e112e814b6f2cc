/* calls/transaction.h -- the steps behind perch_transact and perch_try, for a
 * program that reports a transaction's status and refusal in its own words.
 */
#ifndef PERCH_CALLS_TRANSACTION_H
#define PERCH_CALLS_TRANSACTION_H

#include <perch/booking.h>

enum tx_fate {
	/* It has reached the wanted status. Its receipt can be a refusal. */
	TX_REACHED,
	/* With these, call->error has the cause. */
	TX_REFUSED,  /* no block has it, and none will */
	TX_NOT_SENT, /* no node has it */
	TX_UNKNOWN,
};

struct tx_options {
	enum perch_status wait; /* the wanted status */
	bool was_sent;          /* by an earlier call */
	/* If the time limit expires, ask for the status for this much longer.
	 */
	int64_t grace_ms;
	/* If the transaction's validity has ended by then, the next block
	 * decides its outcome. Wait this long for that block. */
	int64_t decision_ms;
};

/* Sign and send a transaction. With any outcome, `out` has the last status that
 * the nodes have reported. call->file is not used. */
enum tx_fate tx_send(struct perch_call *call, struct perch_tx *tx,
	struct tx_options options, struct perch_receipt *out);
/* Like perch_try, but a refusal is no error, and any height from `least` on
 * suffices. */
bool tx_simulate(struct perch_call *call, uint64_t least, struct perch_tx *tx,
	struct perch_receipt *out);

/* True if no final block up to status->as_of_time has the transaction. */
bool tx_is_in_no_block(
	const struct perch_tx *tx, const struct perch_tx_status *status);
/* Return the index of the first operation that was itself refused, or op_count.
 */
size_t tx_find_refused(const struct perch_tx_status *tx_status);
/* Copy a status and its receipt, so that they outlast their event. */
void receipt_keep(struct perch_receipt *out, const struct perch_tx_status *in);

#endif
