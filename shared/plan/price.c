/* plan/price.c -- a plan's operations, with their prices, and its cost. */
#include "contract/prices/due.h"
#include "plan/internal.h"

/* ---- operations ---- */

#define LIMITS(from)                                                           \
	.price_max = (from)->price, .hourly_max = (from)->hourly,              \
	.currency = (from)->currency, .notice_max = (from)->notice,            \
	.alternate_price_max = (from)->alternate_price,                        \
	.alternate_hourly_max = (from)->alternate_hourly,                      \
	.alternate_currency = (from)->alternate_currency

static enum perch_err write_reserve(struct perch_tx *tx,
	const struct plan_wish *wish, const struct plan_window *window,
	const struct plan_price *price)
{
	bool is_flight = wish->halves[1].port[0] != '\0';
	bool is_take_off = is_flight && window->movement == PERCH_DEPARTURE;

	tx->pairs += is_take_off;
	return perch_tx_reserve(
		tx, &(struct perch_reserve){window->port, window->pad,
			    window->start, window->end, window->aircraft,
			    .pair = is_flight ? tx->pairs : 0,
			    .movement = window->movement, .tier = wish->tier,
			    .alternate_port =
				    is_take_off ? NULL : wish->alternate_port,
			    .alternate_pad =
				    is_take_off ? NULL : wish->alternate_pad,
			    LIMITS(price)});
}

static enum perch_err write_change(struct perch_tx *tx,
	const struct plan_step *step, const struct plan_price *price)
{
	const struct plan_window *to = &step->after;
	const struct perch_id *id = &step->before.id;

	switch (step->kind) {
	case PERCH_OP_AMEND:
		return perch_tx_amend(
			tx, &(struct perch_amend){id, step->version, to->pad,
				    to->start, to->end, LIMITS(price)});
	case PERCH_OP_EXTEND:
		return perch_tx_extend(
			tx, id, to->end, price->price, price->currency);
	case PERCH_OP_REASSIGN:
		return perch_tx_reassign(tx, id, step->version, to->aircraft);
	case PERCH_OP_SPLIT:
		return perch_tx_split(tx, id);
	case PERCH_OP_JOIN:
		return perch_tx_join(tx, id, &step->other);
	default:
		CHECK(step->kind == PERCH_OP_CANCEL);
		return perch_tx_cancel(tx, id);
	}
}

enum perch_err plan_write(struct perch_tx *tx, const struct plan *plan,
	size_t index, bool takes_any_price)
{
	static const struct plan_price any = {
		PRICE_ANY, PRICE_ANY, HORIZON_MS, "", PRICE_ANY, PRICE_ANY};
	enum perch_err err = PERCH_OK;

	CHECK(index < plan->tx_count);
	for (size_t i = 0; i < plan->txs[index].count && err == PERCH_OK; i++) {
		const struct plan_step *step =
			&plan->steps[plan->txs[index].first + i];
		const struct plan_price *price =
			takes_any_price ? &any : &step->price;

		err = step->kind == PERCH_OP_RESERVE
			      ? write_reserve(tx,
					&plan->flights[step->flight].wish,
					&step->after, price)
			      : write_change(tx, step, price);
	}
	return err;
}

/* A take-off's delay can pay for the time after its landing. If that landing
 * then moves and does not use the time, its forfeit grows by what its price
 * saves. */
void cost_take_receipt(
	struct plan_step *step, const struct perch_outcome *granted)
{
	struct plan_price *price = &step->price;

	if (!granted->has_price || step->kind == PERCH_OP_REASSIGN)
		return;
	if (price->forfeit > 0 && granted->price < price->price &&
		step->after.end <= step->before.end)
		price->forfeit += price->price - granted->price;
	price->price = granted->price;
	SET_TEXT(price->currency, granted->currency);
}

static bool moves_window(const struct plan_step *step)
{
	return step->before.start != step->after.start ||
	       strcmp(step->before.pad, step->after.pad) != 0;
}

void plan_set_price(struct plan_step *step, const struct perch_outcome *quote,
	const struct perch_outcome *granted)
{
	struct plan_price *price = &step->price;

	*price = (struct plan_price){0};
	if (step->kind != PERCH_OP_RESERVE && step->kind != PERCH_OP_AMEND &&
		step->kind != PERCH_OP_EXTEND)
		return;
	if (quote != NULL) {
		*price = (struct plan_price){quote->price, quote->hourly,
			quote->notice,
			.alternate_price = quote->alternate_price,
			.alternate_hourly = quote->alternate_hourly,
			.forfeit = moves_window(step) ? quote->forfeit : 0};
		SET_TEXT(price->currency, quote->currency);
		SET_TEXT(price->alternate_currency, quote->alternate_currency);
	}
	if (granted != NULL)
		cost_take_receipt(step, granted);
}

/* ---- the cost ---- */

bool plan_limit_applies(const char *limit, const char *currency)
{
	return strcmp(limit, currency) == 0 ||
	       strcmp(limit, PLAN_ANY_CURRENCY) == 0 ||
	       (limit[0] == '\0' && strcmp(currency, "JPY") == 0);
}

bool cost_add(struct plan_cost *cost, const char *currency, int64_t more,
	uint64_t fee)
{
	size_t at = 0;

	if (more == 0 && fee == 0)
		return true;
	while (at < cost->count &&
		strcmp(cost->sums[at].currency, currency) != 0)
		at++;
	if (at == PLAN_CURRENCIES_MAX)
		return false;

	cost->count += at == cost->count;
	SET_TEXT(cost->sums[at].currency, currency);
	cost->sums[at].more += more + (int64_t)fee;
	cost->sums[at].fees += fee;
	return true;
}

/* No query quotes a cancellation. The terms give its fee exactly if the price
 * is linear: see "Formulas that are not linear" in reference/prices.md. */
static uint64_t price_of_time(const struct perch_rate *rate, uint64_t length_ms)
{
	const struct record_rate record = {.price = rate->price,
		.least = rate->least,
		.hourly = rate->hourly,
		.minutes = rate->minutes};

	return rate_interpolate(&record, length_ms);
}

/* Return the price of a window that is paid until this time, as terms_cut does.
 */
static uint64_t price_until(
	const struct perch_reservation *record, time_ms until)
{
	const struct perch_terms *terms = record->terms;
	bool is_added = until >= terms->booked;
	time_ms from = is_added ? terms->booked : record->start;
	uint64_t most = is_added ? terms->added : terms->due;

	if (until <= record->start)
		return 0;
	if (until >= terms->until)
		return terms->due + terms->added;

	uint64_t part =
		price_of_time(terms->rate,
			terms->carried + (uint64_t)(until - record->start)) -
		price_of_time(terms->rate,
			terms->carried + (uint64_t)(from - record->start));
	return (is_added ? terms->due : 0) + (part < most ? part : most);
}

/* Return the fee for leaving a window, as fees_give_back does. `next`: the new
 * window, or NULL. */
static uint64_t late_fee(const struct known_row *row,
	const struct plan_window *next, time_ms now)
{
	const struct perch_reservation *record = &row->record;
	time_ms until = earlier_of(record->terms->until,
		earlier_of(now, record->end) + record->terms->rate->notice);

	if (record->state == PERCH_WAITLISTED ||
		(row->is_closed && record->terms->kind == DUE_BOOKED))
		return 0;
	if (next != NULL)
		until -= latest_of(
			0, earlier_of(until, next->end) -
				   latest_of(record->start, next->start));
	return price_until(record, until);
}

/* The price of a reservation after the steps so far. */
struct running_price {
	int64_t amount;
	char currency[PLAN_CURRENCY_SIZE];
};

static bool has_rate(const struct perch_reservation *record)
{
	return record->terms_count > 0 && record->terms->rate_count > 0;
}

/* A quote has no proof, so the terms give a lower bound for a move's fee. If
 * the other half's pad is closed, the ledger waives or disputes that fee. */
static uint64_t forfeit_of(const struct plan_step *step,
	const struct known_row *row, const struct plan_facts *facts,
	time_ms now)
{
	const struct perch_reservation *record = &row->record;
	const struct known_row *half =
		record->has_pair ? known_find_row(facts, &record->pair) : NULL;
	uint64_t least = 0;

	if (has_rate(record) && step->before.start == record->start &&
		(half == NULL || !half->is_closed))
		least = late_fee(row, &step->after, now);
	return least > step->price.forfeit ? least : step->price.forfeit;
}

/* Return the least price of a window that only gets another end. The ledger
 * checks no limit for time that is kept, so a quote could claim any refund. */
static int64_t kept_price(const struct plan_step *step,
	const struct perch_reservation *record, int64_t old_price, time_ms now)
{
	const struct plan_window *old = &step->before;
	time_ms end = step->after.end;

	if (has_rate(record) && old->start == record->start &&
		strcmp(old->pad, record->pad) == 0)
		return (int64_t)price_until(record,
			latest_of(end, now + record->terms->rate->notice));

	/* An earlier step has moved the window, so its terms are unknown. */
	int64_t minutes = (old->end - old->start) / LOCAL_MINUTE_MS + 1;
	return old_price / minutes *
	       ((earlier_of(end, old->end) - old->start) / LOCAL_MINUTE_MS);
}

static bool count_amend(struct plan_cost *cost, struct running_price *old,
	const struct plan_step *step, const struct known_row *row,
	const struct plan_facts *facts, time_ms now)
{
	struct running_price next = {(int64_t)step->price.price};
	uint64_t fee = 0;

	SET_TEXT(next.currency, step->price.currency);
	if (moves_window(step)) {
		fee = forfeit_of(step, row, facts, now);
	} else if (old->amount > 0) {
		int64_t least =
			kept_price(step, &row->record, old->amount, now);

		next.amount = least > next.amount ? least : next.amount;
		SET_TEXT(next.currency, old->currency);
	}

	bool fits = cost_add(cost, next.currency, next.amount, 0) &&
		    cost_add(cost, old->currency, -old->amount, fee);
	*old = next;
	return fits;
}

static bool count_step(struct plan_cost *cost, struct running_price *prices,
	const struct plan_step *step, const struct plan_facts *facts,
	time_ms now)
{
	const struct plan_price *price = &step->price;
	const struct known_row *own = known_find_row(facts, &step->before.id);

	if (step->kind == PERCH_OP_AMEND && own != NULL)
		return count_amend(cost, &prices[own - facts->rows], step, own,
			facts, now);

	bool fits = cost_add(cost, price->currency, (int64_t)price->price, 0);
	for (size_t i = 0; i < (step->kind == PERCH_OP_CANCEL ? 2u : 1u); i++) {
		const struct known_row *row =
			i == 0 ? own : known_find_row(facts, &step->other);
		if (row == NULL)
			continue;

		struct running_price *old = &prices[row - facts->rows];
		if (step->kind == PERCH_OP_EXTEND) {
			old->amount += (int64_t)price->price;
		} else if (step->kind == PERCH_OP_CANCEL &&
			   has_rate(&row->record)) {
			fits &= cost_add(cost, old->currency, -old->amount,
				late_fee(row, NULL, now));
		}
	}
	return fits;
}

enum err plan_cost(struct plan_cost *out, const struct plan *plan,
	const struct plan_facts *facts, time_ms now)
{
	struct running_price *prices =
		calloc(facts->row_count + 1, sizeof(*prices));
	struct plan_cost cost = {0};
	bool fits = true;

	CHECK(prices != NULL);
	for (size_t i = 0; i < facts->row_count; i++) {
		const struct perch_reservation *record = &facts->rows[i].record;

		if (!has_rate(record))
			continue;
		prices[i].amount =
			(int64_t)(record->terms->due + record->terms->added);
		SET_TEXT(prices[i].currency, record->terms->rate->currency);
	}
	for (size_t i = 0; i < plan->step_count && fits; i++)
		fits = count_step(&cost, prices, &plan->steps[i], facts, now);
	free(prices);

	if (!fits)
		return ERR_FULL;
	*out = cost;
	return ERR_OK;
}

static bool is_within_notice(
	const struct known_row *row, time_ms start, time_ms time)
{
	return row != NULL && has_rate(&row->record) &&
	       earlier_of(start, row->record.start) <
		       time + row->record.terms->rate->notice;
}

bool plan_is_late(const struct plan_step *step, const struct plan_facts *facts,
	time_ms time)
{
	return step->kind != PERCH_OP_RESERVE &&
	       (step->price.forfeit > 0 ||
		       is_within_notice(known_find_row(facts, &step->before.id),
			       step->before.start, time) ||
		       is_within_notice(known_find_row(facts, &step->other),
			       INT64_MAX, time));
}

static uint64_t surplus(uint64_t a, uint64_t b)
{
	return a > b ? a - b : 0;
}

struct plan_alternate plan_alternate_of(
	const struct plan_step *step, const struct plan_facts *facts)
{
	const struct plan_price *price = &step->price;
	const struct known_row *row = NULL;
	struct perch_rate old = {.price = 0};
	uint64_t paid = 0;

	if (step->kind == PERCH_OP_AMEND)
		row = known_find_row(facts, &step->before.id);
	else if (step->kind != PERCH_OP_RESERVE)
		return (struct plan_alternate){0};

	if (row != NULL && row->record.terms_count > 0) {
		const struct perch_terms *terms = row->record.terms;

		paid = terms->due + terms->added;
		if (terms->alternate_count > 0 &&
			strcmp(terms->alternate->currency,
				price->alternate_currency) == 0)
			old = terms->alternate[0];
	}

	/* Only one of the two pads is paid, so a rise at both counts once. */
	uint64_t counted = old.price + surplus(price->price, paid);
	if (counted < price->price)
		counted = price->price;
	return (struct plan_alternate){surplus(price->alternate_price, counted),
		price->alternate_hourly > old.hourly};
}
