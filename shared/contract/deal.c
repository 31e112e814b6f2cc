/* contract/deal.c -- plans the terms that an operation leads to.
 *
 * A plan changes nothing. So a quote is the plan that the operation would make,
 * and the two cannot differ.
 */
#include "contract/terms.h"

#include "contract/window.h"

static uint64_t amount_sum(uint64_t a, uint64_t b)
{
	return amount_min(a + b, PRICE_ANY);
}

static uint64_t total_of(const struct record_terms *terms)
{
	return amount_sum(terms->due, terms->added);
}

/* Return what a bid permits in the currency of a rate. */
static struct bid bid_for(const struct bid *bid, const struct record_rate *rate)
{
	return bid != NULL && (bid->price_max == PRICE_ANY ||
				      view_equal(bid->currency, rate->currency))
		       ? *bid
		       : (struct bid){.price_max = 0};
}

/* Write a bid into a new rate. False: the rate is above it. */
static bool sign(struct record_rate *rate, const struct bid *bid)
{
	struct bid valid = bid_for(bid, rate);

	rate->price_max = valid.price_max;
	rate->hourly_max = valid.hourly_max;

	/* A longer notice makes a cancellation dearer. */
	if (rate->notice > bid->notice_max && rate->price + rate->hourly > 0 &&
		bid->price_max != PRICE_ANY)
		return false;
	return rate->price <= rate->price_max &&
	       rate->hourly <= rate->hourly_max;
}

/* Let the terms begin a window that costs `price`, or `limit` if that is less.
 */
static void open_window(struct record_terms *terms, enum due_kind kind,
	const struct window *window, uint64_t price, uint64_t limit)
{
	terms->kind = kind;
	terms->booked = terms->until = (uint64_t)window->end;
	terms->due = amount_min(price, limit);
	terms->limit = limit;
	terms->extended = terms->added = terms->added_limit = 0;
	terms->asked = terms->overdue = terms->gone = 0;
}

bool deal_book(const struct state *state, const struct application *application,
	const struct window *alternate, const struct bid bids[2], time_ms now,
	struct deal *out)
{
	struct record_terms *terms = &out->terms;

	out->leaves = out->is_too_dear = false;
	*terms = (struct record_terms){.rate_count = 0};
	if (!rate_make(
		    state, application, now, terms->rate, &terms->rate_count))
		return false;

	/* Another pad of the same port keeps the prices of the booking. */
	if (alternate->port != TABLE_NONE &&
		alternate->port != application->window.port) {
		struct application there = *application;

		there.window.port = alternate->port;
		there.window.pad = alternate->pad;
		if (!rate_make(state, &there, now, terms->alternate,
			    &terms->alternate_count))
			return false;
	}

	if (terms->rate_count > 0)
		out->is_too_dear |= !sign(terms->rate, &bids[0]);
	if (terms->alternate_count > 0)
		out->is_too_dear |= !sign(terms->alternate, &bids[1]);
	open_window(terms, DUE_BOOKED, &application->window,
		terms->rate[0].price, terms->rate[0].price_max);
	out->price = terms->rate[0].price;
	return true;
}

void deal_extend(const struct state *state, uint32_t index, time_ms end,
	const struct bid *bid, struct deal *out)
{
	const struct reservation *self = reservation_at(state, index);
	struct record_terms *terms = &out->terms;

	*out = (struct deal){.terms = terms_of(state, index)};
	if (terms->rate_count == 0 || (uint64_t)end <= terms->until)
		return;

	uint64_t limit = bid_for(bid, terms->rate).price_max;
	out->price = rate_cost(state, index, self->port, terms->rate,
		terms->carried + terms->until - (uint64_t)self->start,
		(uint64_t)end - terms->until);
	out->is_too_dear = out->price > limit;

	terms->extended = 1;
	terms->until = (uint64_t)end;
	terms->added = amount_sum(terms->added, amount_min(out->price, limit));
	terms->added_limit = amount_sum(terms->added_limit, limit);
}

/* Plan another end. The bid is for the whole window. */
static void change_end(const struct state *state, uint32_t index, time_ms end,
	const struct bid *bid, time_ms now, struct deal *out)
{
	struct record_terms before = terms_of(state, index);
	struct bid rest = *bid;

	if (rest.price_max != PRICE_ANY)
		rest.price_max -= amount_min(rest.price_max, total_of(&before));
	deal_extend(state, index, end, &rest, out);

	time_ms blocked = now + (time_ms)before.rate[0].notice;
	if (end < reservation_at(state, index)->end)
		terms_cut(state, index, &out->terms,
			end > blocked ? end : blocked);
	out->price = amount_sum(out->price,
		amount_min(total_of(&before), total_of(&out->terms)));
}

/* Settle the present window of a reservation. */
static void leave(const struct state *state, uint32_t index,
	const struct window *to, time_ms now, bool is_own, struct deal *out)
{
	out->leaves = reservation_at(state, index)->has_terms;
	out->left = terms_of(state, index);
	out->reason = terms_leave(state, index, &out->left, to, now, is_own);
	out->terms.window = out->left.window + out->leaves;
}

bool deal_amend(const struct state *state, uint32_t index,
	const struct window *to, const struct bid bids[2], time_ms now,
	struct deal *out)
{
	const struct reservation *self = reservation_at(state, index);
	struct application application = application_of(state, index, to);
	struct window alternate = {self->alternate_port, self->alternate_pad};

	if (to->pad == self->pad && to->start == self->start) {
		change_end(state, index, to->end, &bids[0], now, out);
		return true;
	}

	if (!deal_book(state, &application, &alternate, bids, now, out))
		return false;
	leave(state, index, to, now, true, out);
	out->terms.backed = (self->flags & FLAG_AIRBORNE) != 0;
	return true;
}

/* Give the terms the rate of another port. Return the most that the operator
 * has signed for a window there. */
static uint64_t change_port(const struct state *state, uint32_t index,
	const struct window *to, const struct bid *bid, time_ms now,
	struct record_terms *terms)
{
	struct application application = application_of(state, index, to);

	terms->carried = terms->rate_count = 0;
	if (to->port == reservation_at(state, index)->alternate_port) {
		terms->kind = DUE_ALTERNATE;
		terms->rate_count = terms->alternate_count;
		terms->rate[0] = terms->alternate[0];
		terms->alternate_count = 0;
		if (terms->rate_count > 0)
			return amount_sum(terms->rate[0].price_max,
				bid_for(bid, terms->rate).price_max);
		return 0;
	}

	/* A price without a value must not keep the aircraft in the air. */
	if (bid == NULL ||
		!rate_make(state, &application, now, terms->rate,
			&terms->rate_count) ||
		terms->rate_count == 0)
		return 0;
	(void)sign(terms->rate, bid);
	return terms->rate[0].price_max;
}

void deal_move(const struct state *state, uint32_t index,
	const struct window *to, const struct bid *bid, time_ms now,
	bool is_own, struct deal *out)
{
	const struct reservation *self = reservation_at(state, index);
	struct record_terms *terms = &out->terms;
	uint64_t refund = 0, limit, price = 0;

	*out = (struct deal){.terms = terms_of(state, index)};
	leave(state, index, to, now, is_own, out);

	terms->kind = DUE_GO_AROUND;
	if (to->port == self->port) {
		/* The new window goes on where the paid part of this one ends.
		 */
		refund = total_of(terms) - total_of(&out->left);
		limit = amount_sum(refund, bid_for(bid, terms->rate).price_max);
		if (terms->rate_count > 0 && !due_is_free(out->reason))
			terms->carried +=
				out->left.until - (uint64_t)self->start;
	} else {
		limit = change_port(state, index, to, bid, now, terms);
	}

	terms->backed |= is_own && (self->flags & FLAG_AIRBORNE) != 0;
	if (terms->claimed != 0 && !terms->backed)
		limit = 0;
	if (terms->rate_count > 0)
		price = rate_cost(state, index, to->port, terms->rate,
			terms->carried, (uint64_t)(to->end - to->start));
	open_window(terms, (enum due_kind)terms->kind, to, price, limit);
	out->price = terms->due - amount_min(terms->due, refund);
}
