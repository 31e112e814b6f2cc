/* calls/quotes.h -- the steps behind perch_transact_within, which sign quotes
 * within a user's limits.
 *
 * A transaction begins as "free only", which a port with prices refuses with
 * its quote. That refusal comes from a dry run at the evaluator, so it is in no
 * block. If no evaluator answers, or a false quote could cost more than the
 * user has agreed to, the quote comes from the ledger's receipt.
 */
#ifndef PERCH_CALLS_QUOTES_H
#define PERCH_CALLS_QUOTES_H

#include <perch/quote.h>

enum {
	/* A turnaround, and the halves of a mission's flights. */
	QUOTES_MAX = 33,
	CURRENCY_SIZE = sizeof(((struct perch_outcome *)0)->currency),
};

/* Why a quote is not signed. */
enum quote_verdict {
	QUOTE_AGREED,
	QUOTE_OTHER_CURRENCY,
	QUOTE_ABOVE_PRICE,
	QUOTE_ABOVE_HOURLY,
	QUOTE_RISEN,    /* since the user has agreed */
	QUOTE_DECLINED, /* by the user */
	QUOTE_MISSING,  /* the evaluator has not quoted a turnaround */
};

/* A user's limits, and the quotes to which the user has agreed. */
struct quotes {
	bool has_max_price, has_max_hourly;
	uint64_t max_price, max_hourly;
	uint64_t spent; /* earlier transactions have used this of max_price */
	char currency[CURRENCY_SIZE]; /* see plan_limit_applies */
	bool is_in_air; /* the aircraft cannot wait for a silent evaluator */
	/* A quote has stopped the transaction: do not try again. `verdict` is
	 * QUOTE_AGREED if its operation takes no price. */
	bool was_refused;
	enum quote_verdict verdict;
	struct perch_outcome agreed[QUOTES_MAX]; /* by operation */
};

/* Decides about each new quote that is within the limits. NULL agrees to all.
 */
struct quote_judge {
	bool (*agrees)(void *context, const struct perch_outcome *quote);
	void *context;
};

/* Check a quote's currency and rates, and the total `sum`, against the limits.
 */
enum quote_verdict quotes_check(const struct quotes *self,
	const struct perch_outcome *quote, uint64_t sum);
/* Return the position of the operation that has a quote, or QUOTES_MAX. */
size_t quotes_find(const struct perch_tx_status *status);

/* Begin a transaction. If it ends with a turnaround, sign that price. False:
 * self->was_refused, and `quote` has the turnaround's quote, if any. */
bool quotes_begin(struct perch_call *call, struct quotes *self,
	struct quote_judge judge, struct perch_tx *tx,
	struct perch_outcome *quote);
/* Sign the quotes of dry runs, so that the ledger need not refuse for them.
 * Return true if the first one had a quote. With self->was_refused, `out` has
 * the last dry run. A silent evaluator delays this only briefly. */
bool quotes_sign_ahead(struct perch_call *call, struct quotes *self,
	struct quote_judge judge, struct perch_tx *tx,
	struct perch_receipt *out);
/* Write the quote of a refusal into its transaction, which can then be sent
 * again. False: there is no quote, or self->was_refused. */
bool quotes_sign(struct quotes *self, struct quote_judge judge,
	struct perch_tx *tx, const struct perch_tx_status *status);

#endif
