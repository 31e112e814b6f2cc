/* perch/quote.h -- complete calls that ask for a price, and sign exactly that
 * price (perch/call.h).
 *
 * An operation that names no price is "free only". A port with prices refuses
 * it with a quote, which perch_tx_agree writes into the operation.
 */
#ifndef PERCH_QUOTE_H
#define PERCH_QUOTE_H

#include <perch/booking.h>

#ifdef __cplusplus
extern "C" {
#endif

/* Ask an evaluator for the quote of one operation. The quote has no proof, but
 * the ledger never charges more than was signed. `out` is all zeros if the
 * operation has no quote. */
bool perch_read_quote(struct perch_call *call, const struct perch_tx *tx,
	size_t index, struct perch_outcome *out);

/* What a transaction may cost. With all zeros, it must be free. */
struct perch_budget {
	uint64_t max_price; /* for all operations together, with forfeits */
	/* For an hour of overstay. 0: max_price for as long as the slot lasts,
	 * and at least max_price. */
	uint64_t max_hourly;
	const char *currency; /* of the limits; NULL: yen; "any": each one */
	/* Unless NULL, this gets each quote that is within the limits, and the
	 * quote is signed only if it returns true. */
	bool (*agrees)(void *context, const struct perch_outcome *quote);
	void *context; /* for `agrees` */
};

/* Like perch_transact, for a transaction with PERCH_ALL whose operations name
 * no price yet. This writes their quotes into `tx`, which changes its id. So
 * call->file must be NULL. If the budget forbids a quote, the call is refused
 * with "price", and call->error.outcome has that quote. Each step has the
 * call's time limit. */
bool perch_transact_within(struct perch_call *call, struct perch_tx *tx,
	const struct perch_budget *budget, struct perch_receipt *out);

#ifdef __cplusplus
}
#endif

#endif
