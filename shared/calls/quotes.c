/* calls/quotes.c -- see quotes.h. */
#include "calls/quotes.h"

#include <perch/policy.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "calls/history_reader.h"
#include "calls/transaction.h"
#include "client/call.h"
#include "contract/contract.h"
#include "plan/plan.h"

enum {
	MINUTE_MS = 60 * 1000,
	QUICK_QUOTE_MS = 1000, /* a silent evaluator delays a booking so long */
	CATCH_UP_PART = 10,    /* or for this part of the time limit */
};

/* ---- limits ---- */

static uint64_t larger(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

/* Return the most that an operation costs without an overstay. */
static uint64_t cost_of(const struct perch_outcome *quote)
{
	return quote->forfeit + larger(quote->price, quote->alternate_price);
}

/* A limit of the price would be worthless if a minute of overstay could cost
 * any amount. So it is also the rate for as long again, or for an hour. */
static uint64_t hourly_limit(
	const struct quotes *self, const struct perch_outcome *quote)
{
	uint64_t minutes =
		larger(1, (uint64_t)(quote->end - quote->start) / MINUTE_MS);

	return self->has_max_hourly ? self->max_hourly
	       : self->has_max_price
		       ? larger(self->max_price,
				 (self->max_price * 60 + minutes - 1) / minutes)
		       : UINT64_MAX;
}

/* True if a quote has an amount to which a limit in `unit` does not apply. */
static bool has_other_currency(
	const struct perch_outcome *quote, const char *unit)
{
	return (quote->price + quote->hourly > 0 &&
		       !plan_limit_applies(unit, quote->currency)) ||
	       (quote->alternate_price + quote->alternate_hourly > 0 &&
		       !plan_limit_applies(unit, quote->alternate_currency));
}

enum quote_verdict quotes_check(const struct quotes *self,
	const struct perch_outcome *quote, uint64_t sum)
{
	if (has_other_currency(quote, self->currency))
		return QUOTE_OTHER_CURRENCY;
	if (self->has_max_price && sum > self->max_price)
		return QUOTE_ABOVE_PRICE;
	if (larger(quote->hourly, quote->alternate_hourly) >
		hourly_limit(self, quote))
		return QUOTE_ABOVE_HOURLY;
	return QUOTE_AGREED;
}

/* Return what the user spends if this operation has this quote. */
static uint64_t sum_with(const struct quotes *self, size_t index,
	const struct perch_outcome *quote)
{
	uint64_t sum = self->spent + cost_of(quote);

	for (size_t i = 0; i < QUOTES_MAX; i++) {
		if (i != index && self->agreed[i].has_quote)
			sum += cost_of(&self->agreed[i]);
	}
	return sum;
}

static bool is_worse(
	const struct perch_outcome *quote, const struct perch_outcome *agreed)
{
	return quote->price > agreed->price || quote->hourly > agreed->hourly ||
	       quote->alternate_price > agreed->alternate_price ||
	       quote->alternate_hourly > agreed->alternate_hourly ||
	       quote->notice > agreed->notice ||
	       quote->forfeit > agreed->forfeit ||
	       (quote->price + quote->hourly > 0 &&
		       strcmp(quote->currency, agreed->currency) != 0) ||
	       (quote->alternate_price + quote->alternate_hourly > 0 &&
		       strcmp(quote->alternate_currency,
			       agreed->alternate_currency) != 0);
}

/* ---- agreeing ---- */

static enum quote_verdict agree(struct quotes *self, struct quote_judge judge,
	size_t index, const struct perch_outcome *quote)
{
	struct perch_outcome *agreed = &self->agreed[index];
	bool is_known = strcmp(agreed->port, quote->port) == 0 &&
			strcmp(agreed->pad, quote->pad) == 0;

	if (agreed->has_quote || (is_known && is_worse(quote, agreed)))
		return QUOTE_RISEN;

	enum quote_verdict verdict =
		quotes_check(self, quote, sum_with(self, index, quote));
	if (verdict != QUOTE_AGREED)
		return verdict;

	if (!is_known && judge.agrees != NULL &&
		!judge.agrees(judge.context, quote))
		return QUOTE_DECLINED;
	*agreed = *quote;
	return QUOTE_AGREED;
}

size_t quotes_find(const struct perch_tx_status *status)
{
	for (size_t i = 0; i < status->op_count && i < QUOTES_MAX; i++) {
		if (status->ops[i].has_quote)
			return i;
	}
	return QUOTES_MAX;
}

/* An extension signs only its price. The rest was agreed with the booking. */
static struct perch_outcome signed_part(
	unsigned kind, struct perch_outcome quote)
{
	if (kind == PERCH_OP_EXTEND)
		quote.hourly = quote.alternate_price = quote.alternate_hourly =
			0;
	return quote;
}

bool quotes_sign(struct quotes *self, struct quote_judge judge,
	struct perch_tx *tx, const struct perch_tx_status *status)
{
	size_t index = quotes_find(status);

	if (index >= tx->op_count || index == QUOTES_MAX)
		return false;

	struct perch_outcome quote =
		signed_part(tx->ops[index].kind, status->ops[index]);
	self->verdict = agree(self, judge, index, &quote);
	self->was_refused = self->verdict != QUOTE_AGREED ||
			    perch_tx_agree(tx, index, &quote) != PERCH_OK;
	return !self->was_refused;
}

/* ---- asking the evaluator ---- */

bool perch_read_quote(struct perch_call *call, const struct perch_tx *tx,
	size_t index, struct perch_outcome *out)
{
	CALL_SCOPE(call);
	struct perch_key self = perch_self(call->client);
	struct perch_event event;
	uint64_t request;

	if (!call_await(call,
		    perch_ask_quote(call->client, &self, tx, index, &request),
		    &request, &event))
		return false;

	*out = event.quote->quote_count > 0 ? event.quote->quote[0]
					    : (struct perch_outcome){0};
	out->details = (struct perch_bytes){0};
	return true;
}

/* The ledger sends no quote for the landing of an aircraft in the air: it
 * grants the time at the hourly rate of the booking. */
static enum quote_verdict agree_turnaround(struct perch_call *call,
	struct quotes *self, struct quote_judge judge, struct perch_tx *tx,
	struct perch_outcome *quote)
{
	size_t last = tx->op_count - 1;

	if (last == 0 || last >= QUOTES_MAX ||
		tx->ops[last].kind != PERCH_OP_EXTEND)
		return QUOTE_AGREED;
	if (!perch_read_quote(call, tx, last, quote))
		return QUOTE_MISSING;
	if (quote->price == 0)
		return QUOTE_AGREED;

	*quote = signed_part(PERCH_OP_EXTEND, *quote);
	enum quote_verdict verdict = agree(self, judge, last, quote);
	if (verdict == QUOTE_AGREED &&
		perch_tx_agree(tx, last, quote) != PERCH_OK)
		self->agreed[last].has_quote = false;
	return verdict;
}

bool quotes_begin(struct perch_call *call, struct quotes *self,
	struct quote_judge judge, struct perch_tx *tx,
	struct perch_outcome *quote)
{
	*quote = (struct perch_outcome){0};
	for (size_t i = 0; i < QUOTES_MAX; i++)
		self->agreed[i].has_quote = false;

	self->verdict = agree_turnaround(call, self, judge, tx, quote);
	self->was_refused = self->verdict != QUOTE_AGREED;
	return !self->was_refused;
}

/* True if the evaluator refuses a dry run with a quote. */
static bool try_for_quote(
	struct perch_call *call, struct perch_tx *tx, struct perch_receipt *out)
{
	CALL_SCOPE(call);
	time_ms deadline = call_limit(call, QUICK_QUOTE_MS);
	int64_t valid_until = tx->valid_until;
	struct perch_event event;
	uint64_t request;

	bool has_quote =
		call_await(call, perch_simulate(call->client, tx, &request),
			&request, &event) &&
		quotes_find(event.tx_status) < QUOTES_MAX;
	tx->valid_until = valid_until;
	call->deadline = deadline;

	if (has_quote)
		receipt_keep(out, event.tx_status);
	return has_quote;
}

/* True if the evaluator's quote may be signed. It has no proof, but the user
 * sees or limits its amounts. Nothing signed limits the forfeit of an `amend`.
 */
static bool may_trust(
	const struct perch_tx *tx, const struct perch_receipt *dry_run)
{
	size_t index = quotes_find(&dry_run->status);

	return index < tx->op_count && tx->ops[index].kind != PERCH_OP_AMEND;
}

static bool catch_up_briefly(struct perch_call *call)
{
	int64_t limit_ms = call->timeout_ms;
	struct reported_head head;

	call->timeout_ms = limit_ms / CATCH_UP_PART > QUICK_QUOTE_MS
				   ? limit_ms / CATCH_UP_PART
				   : QUICK_QUOTE_MS;
	bool is_current = history_catch_up(call, &head);
	call->timeout_ms = limit_ms;
	return is_current;
}

/* No scope spans the judge, who may keep the call waiting for a long time. */
bool quotes_sign_ahead(struct perch_call *call, struct quotes *self,
	struct quote_judge judge, struct perch_tx *tx,
	struct perch_receipt *out)
{
	/* Only a port with a price waits for the evaluator to catch up. */
	if (!try_for_quote(call, tx, out))
		return false;

	bool goes_on = may_trust(tx, out) && catch_up_briefly(call);
	while (goes_on)
		goes_on = try_for_quote(call, tx, out) && may_trust(tx, out) &&
			  quotes_sign(self, judge, tx, &out->status);
	return true;
}

/* ---- the complete call ---- */

static bool fail_price(struct perch_call *call, enum quote_verdict verdict,
	size_t index, const struct perch_outcome *quote)
{
	static const char *const texts[] = {
		[QUOTE_AGREED] = "this operation cannot carry a price",
		[QUOTE_OTHER_CURRENCY] =
			"the price is in a different currency than the budget",
		[QUOTE_ABOVE_PRICE] = "the price is above the budget",
		[QUOTE_ABOVE_HOURLY] =
			"the hourly rate for an overstay is above the budget",
		[QUOTE_RISEN] = "the price has risen since the quote",
		[QUOTE_DECLINED] = "the program has declined the quote",
		[QUOTE_MISSING] = "the evaluator has not quoted the turnaround",
	};

	call_fail(call, PERCH_REFUSED, perch_refusal_name(REFUSAL_PRICE),
		"%s, so nothing has changed", texts[verdict]);
	call->error.operation = (int)index;
	call->error.outcome = *quote;
	call->error.outcome.details = (struct perch_bytes){0};
	return false;
}

static bool transact_within(struct perch_call *call, struct quotes *self,
	struct quote_judge judge, struct perch_tx *tx,
	struct perch_receipt *out)
{
	struct perch_outcome turnaround;

	if (!quotes_begin(call, self, judge, tx, &turnaround))
		return self->verdict != QUOTE_MISSING &&
		       fail_price(call, self->verdict, tx->op_count - 1,
			       &turnaround);

	call->error.kind = PERCH_NO_ERROR;
	(void)quotes_sign_ahead(call, self, judge, tx, out);
	if (call->error.kind == PERCH_INTERRUPTED)
		return false;

	while (!self->was_refused) {
		if (perch_transact(call, tx, out))
			return true;
		if (call->error.operation < 0 ||
			(!quotes_sign(self, judge, tx, &out->status) &&
				!self->was_refused))
			return false;
	}

	size_t index = quotes_find(&out->status);
	return fail_price(call, self->verdict, index, &out->status.ops[index]);
}

bool perch_transact_within(struct perch_call *call, struct perch_tx *tx,
	const struct perch_budget *budget, struct perch_receipt *out)
{
	const char *currency = budget->currency != NULL ? budget->currency : "";

	if (call->file != NULL || tx->mode != PERCH_ALL ||
		strlen(currency) >= CURRENCY_SIZE ||
		larger(budget->max_price, budget->max_hourly) > PERCH_PRICE_ANY)
		return call_fail(call, PERCH_INVALID, "config",
			"this call needs the mode PERCH_ALL, no transaction "
			"file, a valid currency, and price limits of at most "
			"PERCH_PRICE_ANY");

	/* This is too large for the stack of a thread. */
	struct {
		struct quotes quotes;
		struct perch_receipt unwanted;
	} *own = calloc(1, sizeof(*own));
	CHECK(own != NULL);
	own->quotes.has_max_price = true;
	own->quotes.max_price = budget->max_price;
	own->quotes.has_max_hourly = budget->max_hourly > 0;
	own->quotes.max_hourly = budget->max_hourly;
	memcpy(own->quotes.currency, currency, strlen(currency) + 1);

	bool is_granted = transact_within(call, &own->quotes,
		(struct quote_judge){budget->agrees, budget->context}, tx,
		out != NULL ? out : &own->unwanted);
	free(own);
	return is_granted;
}
