/* perch/booking.h -- complete calls that sign a transaction (perch/call.h).
 *
 * Each returns when a certified block has the transaction. PERCH_REFUSED means
 * that the transaction has had no effect, and never will. If that is not
 * certain in time, the error is PERCH_OUTCOME_UNKNOWN or PERCH_NOT_SENT.
 */
#ifndef PERCH_BOOKING_H
#define PERCH_BOOKING_H

#include <perch/call.h>

#ifdef __cplusplus
extern "C" {
#endif

/* Reserve a slot. A slot that costs more than slot->price_max is refused with
 * "price", and call->error.outcome has the quote. The result has the fields of
 * the receipt; perch_read_reservation returns all of them. */
bool perch_book(struct perch_call *call, const struct perch_reserve *slot,
	struct perch_reservation *out);
/* Reserve a take-off and its landing: both, or neither. */
bool perch_book_flight(struct perch_call *call,
	const struct perch_reserve *departure,
	const struct perch_reserve *arrival, struct perch_reservation out[2]);
/* Cancel a reservation, and the other half of its flight. */
bool perch_cancel(struct perch_call *call, const struct perch_id *reservation);

/* Close a pad, and move or end all reservations that are in the way. A busy
 * port takes several transactions, so call->file must be NULL. `number` gets
 * the closure's number, for perch_tx_open_pad. */
bool perch_close_pad_fully(struct perch_call *call,
	const struct perch_close_pad *closure, unsigned *number);

/* ---- any operations ---- */

enum { PERCH_RECEIPT_BYTES_MAX = 40000 };

/* The proved result of a transaction. It points into itself: do not copy it. */
struct perch_receipt {
	struct perch_tx_status
		status; /* the block, and each operation's result */
	uint8_t bytes[PERCH_RECEIPT_BYTES_MAX]; /* `status` points here */
};

/* Sign and send a transaction. tx->valid_until is set if it was 0. With
 * PERCH_ALL, a refused operation is an error. With PERCH_EACH, the receipt has
 * each operation's code. `out` may be NULL. */
bool perch_transact(struct perch_call *call, struct perch_tx *tx,
	struct perch_receipt *out);
/* Send a signed transaction again, and return its outcome. Give the bytes of
 * call->transaction or perch_sign, or no bytes and call->file. `tx` gets the
 * transaction's operations. `out` must not be NULL. */
bool perch_resume(struct perch_call *call, struct perch_bytes bytes,
	struct perch_tx *tx, struct perch_receipt *out);
/* Ask an evaluator what would happen to a transaction now. This has no effect,
 * and its result has no proof. */
bool perch_try(struct perch_call *call, struct perch_tx *tx,
	struct perch_receipt *out);

#ifdef __cplusplus
}
#endif

#endif
