/* contract/prices/deal.c -- plans the terms that an operation leads to.
 *
 * A plan changes nothing. So a quote is the plan that the operation would make,
 * and the two cannot differ.
 */
#include "contract/prices/deal.h"

#include "contract/booking/landing.h"
#include "contract/policy/check.h"
#include "contract/prices/fees.h"
#include "contract/prices/rate.h"
#include "contract/prices/settle.h"
#include "contract/prices/terms.h"
#include "contract/rule_changes.h"

/* A window that moves further from its booked start is a new booking. Otherwise
 * the fee of a missed flight would pay for that of the next day. */
enum { DELAY_MS_MAX = 6 * 60 * 60 * 1000 };

/* An honest flight is early by no more than this. */
enum { EARLY_MS_MAX = 60 * 60 * 1000 };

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
	bool is_longer =
		rate->notice > bid->notice_max && bid->price_max != PRICE_ANY;
	if (is_longer)
		rate->notice = bid->notice_max;
	return rate->price <= rate->price_max &&
	       rate->hourly <= rate->hourly_max &&
	       (!is_longer || rate->price + rate->hourly == 0);
}

static uint64_t amount_max(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

/* Return what an operator pays at most for time that its aircraft takes in the
 * air: its bid, or the hourly rate that it has signed with the booking. */
static uint64_t limit_in_air(const struct record_rate *rate, uint64_t length,
	uint64_t price, uint64_t bid)
{
	return amount_max(bid,
		amount_min(price, rate_for_time(rate->hourly_max, length)));
}

/* Return a price for a rate's own length, with any further time by the hour. */
static uint64_t stretch(const struct record_rate *rate, uint64_t price,
	uint64_t hourly, uint64_t length)
{
	uint64_t own = amount_min(length, rate->minutes * LOCAL_MINUTE_MS);

	return amount_sum(price, rate_for_time(hourly, length - own));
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
	terms->gone = 0;
	terms_clear_disputes(terms);
}

bool deal_book(const struct state *state, const struct booking_request *request,
	const struct window *alternate, const struct bid bids[2], time_ms now,
	struct deal *out)
{
	struct record_terms *terms = &out->terms;

	out->leaves = out->is_too_dear = false;
	*terms = (struct record_terms){.rate_count = 0};
	if (!rate_make(state, request, now, terms->rate, &terms->rate_count))
		return false;

	if (alternate->port != TABLE_NONE) {
		struct booking_request there = *request;

		there.window.port = alternate->port;
		there.window.pad = alternate->pad;
		if (!rate_make(state, &there, now, terms->alternate,
			    &terms->alternate_count))
			return false;

		/* Another pad of the same port keeps the prices of the booking,
		 * unless it is dearer. */
		if (alternate->port == request->window.port &&
			!rate_is_dearer(terms->alternate, terms->rate))
			terms->alternate_count = 0;
	}

	out->notice = amount_max(terms->rate[0].notice,
		terms->alternate_count > 0 ? terms->alternate[0].notice : 0);
	if (terms->rate_count > 0)
		out->is_too_dear |= !sign(terms->rate, &bids[0]);
	if (terms->alternate_count > 0)
		out->is_too_dear |= !sign(terms->alternate, &bids[1]);
	open_window(terms, DUE_BOOKED, &request->window, terms->rate[0].price,
		terms->rate[0].price_max);
	out->price = terms->rate[0].price;
	return true;
}

/* After a go-around, the old window has paid up to `gone` (deal_move). Count
 * that time, up to `end`, as part of this window. */
static void take_paid_time(
	const struct state *state, struct record_terms *terms, uint64_t end)
{
	uint64_t until = amount_min(end, terms->gone);
	bool is_measured = terms->asked != 0 && terms->overdue == 0;

	if (!rule_active(state, RULE_FOUR_FEE_RULES))
		return;
	if (terms->rate_count == 0 || is_measured ||
		terms->booked != terms->until || until <= terms->until)
		return;

	uint64_t length = amount_min(until - terms->until, terms->carried);
	terms->carried -= length;
	terms->booked = terms->until += length;
}

void deal_extend(const struct state *state, uint32_t index, time_ms end,
	const struct bid *bid, bool is_needed, struct deal *out)
{
	const struct reservation *self = reservation_at(state, index);
	struct record_terms *terms = &out->terms;

	*out = (struct deal){.terms = terms_of(state, index)};
	take_paid_time(state, terms, (uint64_t)end);
	if (terms->rate_count == 0 || (uint64_t)end <= terms->until)
		return;

	uint64_t limit = bid_for(bid, terms->rate).price_max;
	out->price = rate_cost(state, index, self->port, terms->rate,
		terms->carried + terms->until - (uint64_t)self->start,
		(uint64_t)end - terms->until);
	if (is_needed)
		limit = limit_in_air(terms->rate, (uint64_t)end - terms->until,
			out->price, limit);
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
	deal_extend(state, index, end, &rest, false, out);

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
	const struct reservation *self = reservation_at(state, index);

	out->leaves = self->has_terms && !landing_is_ended(self);
	out->left = terms_of(state, index);
	out->reason = terms_leave(state, index, &out->left, to, now, is_own);
	out->terms.window = out->left.window + out->leaves;
}

/* Return a window's rate by the present prices. A price without a value counts
 * as none, because it must not keep the aircraft in the air. */
static size_t present_rate(const struct state *state, uint32_t index,
	const struct window *window, time_ms now, struct record_rate *out)
{
	struct booking_request request =
		booking_request_of(state, index, window);
	size_t count;

	*out = (struct record_rate){.price = 0};
	(void)rate_make(state, &request, now, out, &count);
	return count;
}

/* True if new terms may pay for the time that they share with the old window.
 * A lower rate must not, because the move would then lower the price. */
static bool may_take_over(const struct state *state, uint32_t index,
	const struct record_terms *terms)
{
	const struct record_terms before = terms_of(state, index);
	const struct record_rate *old = before.rate, *rate = terms->rate;

	if (!rule_active(state, RULE_FOUR_FEE_RULES))
		return true;
	return terms->rate_count > 0 &&
	       view_equal(rate->currency, old->currency) &&
	       rate->least >= old->least && rate->hourly >= old->hourly &&
	       rate->price >= old->price && rate->notice >= old->notice;
}

/* True if an `amend` comes too late to be free, and its window is near the
 * booked one, and not at a dearer time or pad. */
static bool is_delay(const struct state *state, uint32_t index,
	const struct window *to, time_ms now)
{
	const struct record_terms terms = terms_of(state, index);
	time_ms start = (time_ms)terms.rate[0].start;
	const struct window booked = {to->port, (uint8_t)terms.rate[0].pad,
		start, start + to->end - to->start};
	bool is_late = terms.carried > 0 ||
		       now + (time_ms)terms.rate[0].notice >
			       reservation_at(state, index)->start;
	struct record_rate here, there;

	if (!rule_active(state, RULE_FOUR_FEE_RULES))
		return false;
	if (terms.rate_count == 0 || !is_late ||
		to->start > start + DELAY_MS_MAX ||
		to->start < start - DELAY_MS_MAX)
		return false;

	present_rate(state, index, to, now, &here);
	present_rate(state, index, &booked, now, &there);
	return !rate_is_dearer(&here, &there);
}

/* Return the most that a window by the same rate costs after a late move: what
 * the old one gives back, and the time that it newly blocks. That matters if a
 * delayed take-off has paid for a part of the old one. */
static uint64_t move_price_max(const struct state *state, uint32_t index,
	const struct window *to, const struct deal *deal)
{
	const struct record_terms old = terms_of(state, index);
	time_ms start = reservation_at(state, index)->start;
	time_ms kept = earlier_of((time_ms)old.until, to->end) -
		       (start > to->start ? start : to->start);

	if (!rule_active(state, RULE_FOUR_FEE_RULES))
		return PRICE_ANY;
	/* An old window is also free if the new one keeps all its time. */
	if (kept <= 0 || (due_is_free(deal->reason) &&
				 kept < (time_ms)old.until - start))
		return PRICE_ANY;
	return amount_sum(total_of(&old) - total_of(&deal->left),
		rate_cost(state, index, to->port, old.rate,
			old.carried + old.until - (uint64_t)start,
			(uint64_t)(to->end - to->start - kept)));
}

/* Plan a delay. It keeps the rate, and follows the paid part of the old window,
 * so a fee for each booking is paid once. */
static void delay(const struct state *state, uint32_t index,
	const struct window *to, const struct bid *bid, time_ms now,
	struct deal *out)
{
	struct record_terms *terms = &out->terms;

	*out = (struct deal){.terms = terms_of(state, index)};
	leave(state, index, to, now, true, out);
	if (!due_is_free(out->reason))
		terms->carried += out->left.until -
				  (uint64_t)reservation_at(state, index)->start;
	terms->claimed = 0;

	uint64_t limit = bid_for(bid, terms->rate).price_max;
	out->price = rate_cost(state, index, to->port, terms->rate,
		terms->carried, (uint64_t)(to->end - to->start));
	out->price =
		amount_min(out->price, move_price_max(state, index, to, out));
	out->is_too_dear = out->price > limit;
	open_window(terms, (enum due_kind)terms->kind, to, out->price, limit);
}

/* Agree again on the alternate's rate, if an `amend` that keeps the terms asks
 * for a window that is dearer there. A friendly port could otherwise close its
 * pad, and so give the operator that window for the old price.
 *
 * Also agree again if the old rate asks more for the new length. The quote
 * would otherwise show less than a diversion costs (diversion_limit). */
static void renew_alternate(const struct state *state, uint32_t index,
	const struct window *to, const struct bid *bid, time_ms now,
	struct deal *out)
{
	const struct reservation *self = reservation_at(state, index);
	struct record_rate *rate = out->terms.alternate;
	struct record_rate wanted = {.price = 0}, agreed = {.price = 0};
	struct window there = {
		self->alternate_port, self->alternate_pad, to->start, to->end};

	if (!rule_active(state, RULE_ALTERNATE_RENEWED))
		return;
	/* Only the quote of a booked window shows the alternate's price. */
	if (out->terms.kind != DUE_BOOKED || there.port == TABLE_NONE ||
		(to->start == self->start && to->end <= self->end))
		return;

	struct booking_request request =
		booking_request_of(state, index, &there);
	size_t count;
	if (!rate_make(state, &request, now, &wanted, &count))
		return;

	bool is_outgrown = false;
	if (out->terms.alternate_count > 0) {
		is_outgrown =
			rate_cost(state, index, there.port, rate, 0,
				(uint64_t)(to->end - to->start)) > rate->price;
		there.start = (time_ms)rate->start;
		there.end =
			there.start + (time_ms)rate->minutes * LOCAL_MINUTE_MS;
		present_rate(state, index, &there, now, &agreed);
	} else if (there.port == to->port) { /* as in deal_book */
		present_rate(state, index, to, now, &agreed);
	}
	if (!is_outgrown && !rate_is_dearer(&wanted, &agreed))
		return;

	*rate = wanted;
	out->terms.alternate_count = count;
	out->notice = rate->notice;
	out->is_too_dear |= !sign(rate, bid);
}

bool deal_amend(const struct state *state, uint32_t index,
	const struct window *to, const struct bid bids[2], time_ms now,
	struct deal *out)
{
	const struct reservation *self = reservation_at(state, index);
	struct booking_request request = booking_request_of(state, index, to);
	struct window alternate = {self->alternate_port, self->alternate_pad};

	if (to->pad == self->pad && to->start == self->start) {
		change_end(state, index, to->end, &bids[0], now, out);
		renew_alternate(state, index, to, &bids[1], now, out);
		return true;
	}

	if (!deal_book(state, &request, &alternate, bids, now, out))
		return false;
	if (is_delay(state, index, to, now)) {
		delay(state, index, to, &bids[0], now, out);
		renew_alternate(state, index, to, &bids[1], now, out);
	} else {
		leave(state, index,
			may_take_over(state, index, &out->terms) ? to : NULL,
			now, true, out);
	}
	out->terms.backed = (self->flags & FLAG_AIRBORNE) != 0;
	return true;
}

/* True if a window begins long before `planned`, at a time that is dearer than
 * the time of its rate. Both are compared by the present prices, so that a rise
 * since the booking does not count against the operator. */
static bool is_early_and_dearer(const struct state *state, uint32_t index,
	const struct record_rate *rate, const struct window *to,
	time_ms planned)
{
	time_ms length = (time_ms)rate->minutes * LOCAL_MINUTE_MS;
	time_ms start = (time_ms)rate->start;
	const struct window taken = {
		to->port, to->pad, to->start, to->start + length};
	const struct window priced = {to->port, to->pad, start, start + length};
	struct record_rate here, there;

	if (!rule_active(state, RULE_EARLY_IS_COUNTED))
		return false;
	if (to->start >= planned - EARLY_MS_MAX)
		return false;

	present_rate(state, index, &taken, state->time, &here);
	present_rate(state, index, &priced, state->time, &there);
	return rate_is_dearer(&here, &there);
}

void deal_begin_early(const struct state *state, uint32_t index,
	const struct window *to, time_ms held_until, struct deal *out)
{
	const struct reservation *self = reservation_at(state, index);
	struct record_terms *terms = &out->terms;
	uint64_t ahead = (uint64_t)(self->start - to->start);
	time_ms fresh = earlier_of(to->end, self->start) -
			(held_until > to->start ? held_until : to->start);

	/* The booked time moves to the new start, with its price. */
	*out = (struct deal){.terms = terms_of(state, index), .leaves = true};
	out->left = *terms;
	out->reason =
		terms_waive(state, index, &out->left, self->start, DUE_IN_TIME);
	terms->window++;
	terms_clear_disputes(terms);
	if (terms->rate_count == 0)
		return;
	out->is_too_dear =
		is_early_and_dearer(state, index, terms->rate, to, self->start);
	terms->booked -= ahead;
	terms->until -= ahead;

	/* Time that is newly blocked is an extension. */
	time_ms notice_end = state->time + (time_ms)terms->rate[0].notice;
	time_ms last = notice_end > to->end ? notice_end : to->end;
	time_ms more = earlier_of(fresh, last - (time_ms)terms->until);
	if (more <= 0)
		return;

	uint64_t limit =
		rate_for_time(terms->rate[0].hourly_max, (uint64_t)more);
	out->price = amount_min(limit,
		rate_cost(state, index, to->port, terms->rate,
			terms->carried + terms->until - (uint64_t)to->start,
			(uint64_t)more));
	terms->extended = 1;
	terms->until += (uint64_t)more;
	terms->added = amount_sum(terms->added, out->price);
	terms->added_limit = amount_sum(terms->added_limit, limit);
}

/* ---- go-arounds, diversions and emergencies ---- */

/* The rate that a reservation takes to another window. */
struct choice {
	enum { KEEPS, RETURNS, DIVERTS, IS_NEW } way;
	uint8_t pad; /* for which that rate was agreed */
};

/* Choose among the present rate, that of the booking and that of the alternate:
 * the first one for this very pad, or else for this port. */
static struct choice choose(const struct state *state,
	const struct reservation *self, const struct record_terms *terms,
	const struct window *to)
{
	uint64_t port = rate_port(state, to->port);
	uint8_t pad =
		terms->rate_count > 0 ? (uint8_t)terms->rate[0].pad : self->pad;
	bool keeps = to->port == self->port;
	bool returns =
		terms->booking_count > 0 && terms->booking[0].port == port;
	bool diverts =
		terms->alternate_count > 0 && terms->alternate[0].port == port;

	if (keeps && pad == to->pad)
		return (struct choice){KEEPS, pad};
	if (returns && terms->booking[0].pad == to->pad)
		return (struct choice){RETURNS, to->pad};
	if (diverts && terms->alternate[0].pad == to->pad)
		return (struct choice){DIVERTS, to->pad};

	if (keeps)
		return (struct choice){KEEPS, pad};
	if (returns)
		return (struct choice){RETURNS, (uint8_t)terms->booking[0].pad};
	if (diverts)
		return (struct choice){
			DIVERTS, (uint8_t)terms->alternate[0].pad};
	return (struct choice){
		to->port == self->alternate_port ? DIVERTS : IS_NEW,
		self->alternate_pad};
}

/* True if the window's pad is dearer than `pad` now, and is not the alternate.
 */
static bool is_upgrade(const struct state *state, uint32_t index,
	const struct window *to, uint8_t pad, time_ms now)
{
	const struct reservation *self = reservation_at(state, index);
	struct window agreed = *to;
	struct record_rate here, there;

	if (to->pad == pad ||
		(to->port == self->port && to->pad == self->pad) ||
		(to->port == self->alternate_port &&
			to->pad == self->alternate_pad))
		return false;

	agreed.pad = pad;
	present_rate(state, index, to, now, &here);
	present_rate(state, index, &agreed, now, &there);
	return rate_is_dearer(&here, &there);
}

/* Sign the rate of a place for which no price was agreed. The operator has
 * accepted the prices of its booking and of its alternate for this landing. */
static void sign_as_booked(struct record_terms *terms, const struct bid *bid)
{
	const struct record_rate *agreed[] = {terms->booking, terms->alternate};
	const size_t counts[] = {terms->booking_count, terms->alternate_count};
	struct record_rate *rate = terms->rate;
	uint64_t notice = 0;

	rate->hourly_max = bid_for(bid, rate).hourly_max;
	for (size_t i = 0; i < 2; i++) {
		if (counts[i] == 0 ||
			!view_equal(agreed[i]->currency, rate->currency))
			continue;

		uint64_t price =
			amount_min(agreed[i]->price, agreed[i]->price_max);
		uint64_t hourly =
			amount_min(agreed[i]->hourly, agreed[i]->hourly_max);
		rate->price_max = amount_max(rate->price_max,
			stretch(agreed[i], price, hourly,
				rate->minutes * LOCAL_MINUTE_MS));
		rate->hourly_max = amount_max(rate->hourly_max, hourly);
		notice = amount_max(notice, agreed[i]->notice);
	}
	rate->notice = amount_min(rate->notice, notice);
}

/* Give the terms the rate for a window. False: they keep theirs. */
static bool change_rate(const struct state *state, uint32_t index,
	const struct window *to, const struct bid *bid, time_ms now,
	bool is_own, struct record_terms *terms)
{
	struct choice choice =
		choose(state, reservation_at(state, index), terms, to);

	if (is_own && choice.way != IS_NEW &&
		is_upgrade(state, index, to, choice.pad, now))
		choice.way = IS_NEW;
	terms->kind = choice.way == DIVERTS ? DUE_ALTERNATE : DUE_GO_AROUND;

	switch (choice.way) {
	case KEEPS:
		return false;
	case RETURNS:
		terms->rate_count = 1;
		terms->rate[0] = terms->booking[0];
		break;
	case DIVERTS:
		terms->rate_count =
			terms->alternate_count > 0 &&
			terms->alternate[0].port == rate_port(state, to->port);
		terms->rate[0] = terms->alternate[0];
		break;
	case IS_NEW:
		terms->rate_count = is_own ? present_rate(state, index, to, now,
						     terms->rate)
					   : 0;
		if (terms->rate_count > 0)
			sign_as_booked(terms, bid);
		break;
	}
	return true;
}

/* Spend the signed price of the present rate. Otherwise a port could collect it
 * again and again, with short windows that it names and lets pass. */
static void spend_rate(struct record_terms *terms)
{
	struct record_rate *agreed[] = {terms->booking, terms->alternate};

	for (size_t i = 0; i < 2; i++) {
		if (agreed[i]->port == terms->rate[0].port &&
			agreed[i]->pad == terms->rate[0].pad)
			agreed[i]->price_max = 0;
	}
}

/* Note in the new terms until when an earlier window has paid. */
static void keep_paid_time(
	const struct state *state, struct record_terms *terms, uint64_t until)
{
	if (!rule_active(state, RULE_FOUR_FEE_RULES))
		return;
	terms->gone = until;
}

/* Return the most that a diversion by others costs at another rate. The
 * operator may have made the window longer since it signed that rate. */
static uint64_t diversion_limit(const struct state *state,
	const struct record_rate *rate, uint64_t length)
{
	if (!rule_active(state, RULE_LONGER_ALTERNATE))
		return rate->price_max;
	return stretch(rate, rate->price_max, rate->hourly_max, length);
}

void deal_move(const struct state *state, uint32_t index,
	const struct window *to, const struct bid *bid, time_ms now,
	bool is_own, struct deal *out)
{
	const struct reservation *self = reservation_at(state, index);
	struct record_terms *terms = &out->terms;
	uint64_t length = (uint64_t)(to->end - to->start);
	uint64_t refund = 0, price = 0, limit = 0;

	*out = (struct deal){.terms = terms_of(state, index)};
	leave(state, index, to, now, is_own, out);
	if (terms->kind == DUE_BOOKED) {
		terms->booking_count = terms->rate_count;
		terms->booking[0] = terms->rate[0];
	}
	if (!is_own && total_of(&out->left) > 0)
		spend_rate(terms);

	/* By the same rate, the new window follows the paid part of this one.
	 */
	bool is_other = change_rate(state, index, to, bid, now, is_own, terms);
	if (is_other && !may_take_over(state, index, terms))
		leave(state, index, NULL, now, is_own, out);
	if (is_other)
		terms->carried = 0;
	else
		refund = total_of(terms) - total_of(&out->left);
	if (!is_other && terms->rate_count > 0 && !due_is_free(out->reason))
		terms->carried += out->left.until - (uint64_t)self->start;

	terms->backed |= is_own && (self->flags & FLAG_AIRBORNE) != 0;
	if (terms->rate_count > 0 && (terms->claimed == 0 || terms->backed)) {
		const struct record_rate *rate = terms->rate;
		uint64_t offer = bid_for(bid, rate).price_max;

		price = rate_cost(
			state, index, to->port, rate, terms->carried, length);
		if (!is_other)
			price = amount_min(
				price, move_price_max(state, index, to, out));
		if (!is_own)
			limit = is_other ? diversion_limit(state, rate, length)
					 : refund;
		else if (is_other)
			limit = amount_max(
				offer, stretch(rate, rate->price_max,
					       rate->hourly_max, length));
		else
			limit = amount_sum(refund,
				limit_in_air(rate, length,
					price - amount_min(price, refund),
					offer));
	}

	/* Time that an earlier window has paid for is no overstay. */
	uint64_t covered = terms->gone;
	if (total_of(&out->left) > 0)
		covered = amount_max(
			covered, (uint64_t)fees_paid_until(state, index, now));
	open_window(terms, (enum due_kind)terms->kind, to, price, limit);
	if (!is_other && to->end >= self->start)
		keep_paid_time(state, terms, covered);

	out->price = terms->due - amount_min(terms->due, refund);
	out->is_too_dear = is_own && bid != NULL && price > limit;
	if (is_own && terms->rate_count > 0)
		out->is_too_dear |= is_early_and_dearer(state, index,
			terms->rate, to,
			is_other ? (time_ms)terms->rate[0].start : self->start);
}
