/* lab/naive/terms.c -- the naive contract (naive.h): the terms on
 * which an operator and a port agree.
 */
#include "terms.h"

#include <string.h>

#include "aircraft.h"
#include "bill.h"
#include "decide.h"
#include "fees.h"
#include "gen/table.h"
#include "list.h"
#include "rate.h"
#include "units.h"

static uint64_t total(const struct naive_entry *entry)
{
	return naive_lower(PRICE_ANY,
		entry->terms.parts[0].amount + entry->terms.parts[1].amount);
}

/* ---- rates ---- */

static struct naive_bid in_currency(
	struct naive_bid bid, const struct naive_rate *rate)
{
	if (bid.price != PRICE_ANY &&
		!view_equal(bid.currency, view_text(rate->agreed.currency)))
		bid.price = bid.hourly = 0;
	return bid;
}

/* Return PORT_RULE if a price has no value, and PRICE if the bid is too low. */
static enum refusal make_rate(struct naive *naive,
	const struct naive_entry *entry, struct naive_bid bid,
	struct naive_rate *out)
{
	int64_t minutes = (entry->end - entry->start + MINUTE - 1) / MINUTE;
	int64_t from = minutes > 1380 ? 1380 : minutes;
	struct naive_sum sum;

	*out = (struct naive_rate){.least = 0};
	if (!naive_add_prices(
		    naive, entry, naive->now, minutes, &sum, &naive->verdict))
		return REFUSAL_PORT_RULE;
	if (!sum.applies)
		return REFUSAL_GRANTED;

	uint64_t high =
		naive_formulas_total(naive, entry, naive->now, from + 60, 0);
	uint64_t low =
		naive_formulas_total(naive, entry, naive->now, from, high);
	*out = (struct naive_rate){
		.agreed = sum,
		.least = naive_lower(
			sum.amount, naive_formulas_total(naive, entry,
					    naive->now, 1, sum.amount)),
		.hourly = high - naive_lower(high, low),
		.minutes = minutes,
		.notice = (time_ms)naive->sites[entry->port].notice,
		.time = naive->now,
		.start = entry->start,
		.port = entry->port,
		.pad = entry->pad,
	};

	out->price_max = in_currency(bid, out).price;
	out->hourly_max = in_currency(bid, out).hourly;
	if (bid.price < PRICE_ANY && (uint64_t)out->notice > bid.notice) {
		out->notice = (time_ms)bid.notice;
		if (sum.amount > 0 || out->hourly > 0)
			return REFUSAL_PRICE;
	}
	return sum.amount > out->price_max || out->hourly > out->hourly_max
		       ? REFUSAL_PRICE
		       : REFUSAL_GRANTED;
}

static uint64_t higher(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

static bool costs_more(const struct naive_rate *a, const struct naive_rate *b)
{
	return a->agreed.amount > b->agreed.amount || a->hourly > b->hourly;
}

static uint64_t by_the_hour(uint64_t hourly, time_ms length)
{
	uint64_t minutes = (uint64_t)((length + MINUTE - 1) / MINUTE);

	return length > 0 ? (hourly * minutes + 59) / 60 : 0;
}

/* ---- operations ---- */

static void expect_price(
	struct naive *naive, const struct naive_entry *entry, uint64_t price)
{
	const struct naive_sum *agreed = &entry->terms.rate.agreed;

	naive->verdict.has_price = agreed->applies;
	naive->verdict.price = (int64_t)price;
	memcpy(naive->verdict.currency, agreed->currency,
		sizeof(agreed->currency));
}

static void begin_window(struct naive_terms *terms, time_ms end, uint64_t price)
{
	terms->parts[0] = (struct naive_part){end, price};
	terms->parts[1] = (struct naive_part){end, 0};
	terms->asked = terms->overdue = terms->gone = terms->unbilled_until = 0;
	terms->interrupted = false;
	terms->was_priced |=
		terms->rate.agreed.applies || terms->alternate.agreed.applies;
}

enum refusal naive_agree(struct naive *naive, struct naive_entry *entry,
	const struct naive_bid bids[2], bool is_needed)
{
	struct naive_terms terms = {.was_priced = entry->terms.was_priced};
	struct naive_entry there = *entry;
	enum refusal other = REFUSAL_GRANTED;

	there.port = entry->alternate.port;
	there.pad = entry->alternate.pad;
	enum refusal own = make_rate(naive, entry, bids[0], &terms.rate);
	if (own != REFUSAL_PORT_RULE && entry->alternate.named)
		other = make_rate(naive, &there, bids[1], &terms.alternate);
	if (own == REFUSAL_PORT_RULE || other == REFUSAL_PORT_RULE)
		return REFUSAL_PORT_RULE;
	if (there.port == entry->port &&
		!costs_more(&terms.alternate, &terms.rate)) {
		terms.alternate = (struct naive_rate){.least = 0};
		other = REFUSAL_GRANTED;
	}
	if (own == REFUSAL_PRICE || other == REFUSAL_PRICE) {
		if (!is_needed)
			return REFUSAL_PRICE;
		naive_party(naive, &entry->owner)->emergencies++;
	}

	begin_window(&terms, entry->end,
		naive_lower(terms.rate.agreed.amount, terms.rate.price_max));
	entry->terms = terms;
	expect_price(naive, entry, total(entry));
	return REFUSAL_GRANTED;
}

static bool is_official(struct naive *naive, const char *aircraft)
{
	const struct naive_registration *own =
		naive_registration(naive, aircraft);

	return own != NULL && own->mass != 0 && own->by_authority;
}

enum refusal naive_price_spare(struct naive *naive, struct naive_entry entry,
	const char old[33], const struct naive_rate *agreed)
{
	const struct naive_bid any = {PRICE_ANY, PRICE_ANY};
	struct naive_rate spare, former;

	if (agreed->agreed.applies)
		entry.end = entry.start + agreed->minutes * MINUTE;
	if (make_rate(naive, &entry, any, &spare) == REFUSAL_PORT_RULE)
		return REFUSAL_PORT_RULE;

	bool is_self_described =
		is_official(naive, entry.aircraft) && !is_official(naive, old);
	memcpy(entry.aircraft, old, sizeof(entry.aircraft));
	if (is_self_described)
		entry.aircraft[0] = '\0';
	make_rate(naive, &entry, any, &former);

	bool is_covered =
		strcmp(spare.agreed.currency, agreed->agreed.currency) == 0 &&
		!costs_more(&spare, agreed);
	return is_covered || !costs_more(&spare, &former) ? REFUSAL_GRANTED
							  : REFUSAL_PRICE;
}

/* Time that was paid before a go-around is not paid again. */
static void use_credit(
	const struct naive *naive, struct naive_terms *terms, time_ms end)
{
	time_ms credit =
		(end < terms->gone ? end : terms->gone) - terms->parts[1].until;

	if (credit > terms->carried)
		credit = terms->carried;
	if (naive->protocol.version < 2 || !terms->rate.agreed.applies ||
		credit <= 0 || terms->unbilled_until != 0 ||
		terms->parts[0].until != terms->parts[1].until)
		return;
	terms->carried -= credit;
	terms->parts[0].until += credit;
	terms->parts[1].until += credit;
}

bool naive_pay_longer(struct naive *naive, struct naive_entry *entry,
	time_ms end, struct naive_bid bid, bool is_needed)
{
	struct naive_part *added = &entry->terms.parts[1];
	uint64_t limit = in_currency(bid, &entry->terms.rate).price;
	uint64_t before = added->amount;

	const struct naive_terms old = entry->terms;

	use_credit(naive, &entry->terms, end);
	if (entry->terms.rate.agreed.applies && end > added->until) {
		uint64_t price = naive_cost(naive, entry, added->until, end);

		if (price > limit && !is_needed) {
			entry->terms = old;
			return false;
		}
		if (is_needed)
			limit = higher(
				limit, by_the_hour(entry->terms.rate.hourly_max,
					       end - added->until));
		naive_party(naive, &entry->owner)->emergencies += price > limit;
		added->until = end;
		added->amount = naive_lower(
			before + naive_lower(price, limit), PRICE_ANY);
	}
	expect_price(naive, entry, added->amount - before);
	return true;
}

/* From version 2 on, shared time is paid in the old window, too, if the new
 * rate is lower in any way. */
static bool pays_shared_time(const struct naive *naive,
	const struct naive_rate *old, const struct naive_rate *new)
{
	return naive->protocol.version < 2 ||
	       (new->agreed.applies && !costs_more(old, new) &&
		       old->least <= new->least &&
		       old->notice <= new->notice &&strcmp(old->agreed.currency,
					      new->agreed.currency) ==
			       0);
}

static bool is_delayed(struct naive *naive, const struct naive_entry *entry,
	const struct naive_window *to)
{
	const struct naive_rate *rate = &entry->terms.rate;
	struct naive_entry moved = naive_moved(entry, to);
	time_ms shift = to->start - rate->start;
	struct naive_rate taken, agreed;

	if (naive->protocol.version < 2 || !rate->agreed.applies ||
		shift > 6 * HOUR || shift < -6 * HOUR ||
		(entry->terms.carried == 0 &&
			entry->start - naive->now >= rate->notice))
		return false;

	make_rate(naive, &moved, (struct naive_bid){0}, &taken);
	moved.pad = rate->pad;
	moved.start -= shift;
	moved.end -= shift;
	make_rate(naive, &moved, (struct naive_bid){0}, &agreed);
	return !costs_more(&taken, &agreed);
}

static bool keeps_all(
	const struct naive_entry *entry, const struct naive_window *to)
{
	return to->start <= entry->start &&
	       to->end >= entry->terms.parts[1].until;
}

/* Limit the price of a move to its refund, and the time that is new. */
static uint64_t without_shared_time(struct naive *naive,
	const struct naive_entry *entry, const struct naive_entry *left,
	const struct naive_window *to, uint64_t price)
{
	time_ms paid = entry->terms.parts[1].until, more = 0;

	if (naive->protocol.version < 2 || to->start >= paid ||
		to->end <= entry->start)
		return price;
	if (to->start < entry->start)
		more += entry->start - to->start;
	if (to->end > paid)
		more += to->end - paid;
	return naive_lower(
		price, total(entry) - total(left) +
			       naive_cost(naive, entry, paid, paid + more));
}

static enum refusal pay_delay(struct naive *naive, struct naive_entry *entry,
	const struct naive_window *to, struct naive_bid bid)
{
	struct naive_entry left = *entry, moved = naive_moved(entry, to);
	uint64_t billed = naive->billed, contested = naive->contested;
	struct naive_recalled recalled = naive->recalled[left.port][left.pad];

	bool is_paid = naive_bill_window(naive, &left, to);
	if (is_paid)
		moved.terms.carried += left.terms.parts[1].until - left.start;
	uint64_t price = naive_cost(naive, &moved, to->start, to->end);
	if (is_paid || keeps_all(entry, to))
		price = without_shared_time(naive, entry, &left, to, price);
	if (price > in_currency(bid, &entry->terms.rate).price) {
		naive->billed = billed;
		naive->contested = contested;
		naive->recalled[left.port][left.pad] = recalled;
		naive->verdict.has_price = false;
		return REFUSAL_PRICE;
	}

	if (naive->protocol.version >= 3)
		naive->waivable += total(&left);
	naive_fees_delay(naive, &left, to);
	entry->terms = moved.terms;
	entry->terms.claimed = 0;
	entry->terms.backed = entry->airborne;
	begin_window(&entry->terms, to->end, price);
	expect_price(naive, entry, price);
	return REFUSAL_GRANTED;
}

/* Find the alternate's rate after an `amend` that keeps the other terms.
 * False: the bid is too low. */
static bool alternate_after(struct naive *naive,
	const struct naive_entry *entry, const struct naive_window *to,
	struct naive_bid bid, struct naive_rate *out)
{
	struct naive_entry there = naive_moved(entry, to);
	struct naive_rate taken, agreed = {.least = 0};

	*out = entry->terms.alternate;
	if (naive->protocol.version < 3 || !entry->alternate.named ||
		entry->terms.has_moved ||
		(to->start == entry->start && to->end <= entry->end))
		return true;

	if (entry->alternate.port == entry->port)
		make_rate(naive, &there, bid, &agreed);
	there.port = entry->alternate.port;
	there.pad = entry->alternate.pad;
	enum refusal code = make_rate(naive, &there, bid, &taken);
	if (code == REFUSAL_PORT_RULE)
		return true;

	there.terms.rate = *out;
	there.terms.carried = 0;
	bool asks_more = naive_cost(naive, &there, to->start, to->end) >
			 out->agreed.amount;

	there.start = out->start;
	there.end = out->start + out->minutes * MINUTE;
	if (out->agreed.applies)
		make_rate(naive, &there, bid, &agreed);
	if (!asks_more && !costs_more(&taken, &agreed))
		return true;
	*out = taken;
	return code == REFUSAL_GRANTED;
}

enum refusal naive_agree_again(struct naive *naive, struct naive_entry *entry,
	const struct naive_window *to, const struct naive_bid bids[2])
{
	struct naive_entry moved = naive_moved(entry, to);
	struct naive_bid rest = bids[0];
	struct naive_rate alternate;
	bool is_signed = alternate_after(naive, entry, to, bids[1], &alternate);

	if (to->pad != entry->pad || to->start != entry->start) {
		enum refusal code = naive_agree(naive, &moved, bids, false);

		if (code != REFUSAL_PORT_RULE && is_delayed(naive, entry, to)) {
			naive->verdict.has_price &= is_signed;
			code = is_signed ? pay_delay(naive, entry, to, bids[0])
					 : REFUSAL_PRICE;
			if (code == REFUSAL_GRANTED)
				entry->terms.alternate = alternate;
			return code;
		}
		if (code == REFUSAL_GRANTED) {
			bool shares = pays_shared_time(
				naive, &entry->terms.rate, &moved.terms.rate);

			naive_fees_leave_rate(naive, *entry);
			naive_bill_window(naive, entry, shares ? to : NULL);
			naive_fees_delay(naive, entry, to);
			entry->terms = moved.terms;
			entry->terms.backed =
				entry->airborne && entry->terms.was_priced;
		}
		return code;
	}

	if (rest.price != PRICE_ANY)
		rest.price -= naive_lower(rest.price, total(entry));
	if (!is_signed || !naive_pay_longer(naive, entry, to->end, rest, false))
		return REFUSAL_PRICE;
	entry->terms.alternate = alternate;
	entry->terms.was_priced |= alternate.agreed.applies;

	time_ms free_from = naive->now + entry->terms.rate.notice;
	if (to->end < entry->end)
		naive_cut(naive, entry,
			to->end < free_from ? free_from : to->end);
	expect_price(naive, entry, total(entry));
	return REFUSAL_GRANTED;
}

/* Return the rate of `entry` that was agreed for the place, or NULL. *pad is
 * the pad that it was agreed for. */
static const struct naive_rate *agreed_for(const struct naive_entry *entry,
	const struct naive_window *to, size_t *pad)
{
	static const struct naive_rate none;
	const struct naive_terms *terms = &entry->terms;
	const struct naive_rate *rates[] = {
		&terms->rate, &terms->booking, &terms->alternate};

	for (size_t i = 0; i < 6; i++) {
		const struct naive_rate *rate = rates[i % 3];
		bool is_here = i % 3 == 0 ? to->port == entry->port
					  : rate->agreed.applies &&
						    rate->port == to->port;

		*pad = rate->agreed.applies ? rate->pad : entry->pad;
		if (is_here && (i >= 3 || *pad == to->pad))
			return rate;
	}
	*pad = entry->alternate.pad;
	return entry->alternate.named && entry->alternate.port == to->port
		       ? &none
		       : NULL;
}

static bool takes_dearer_pad(struct naive *naive,
	const struct naive_entry *entry, const struct naive_window *to,
	size_t pad)
{
	struct naive_entry moved = naive_moved(entry, to);
	struct naive_rate taken, agreed;

	if ((to->port == entry->port && to->pad == entry->pad) ||
		(entry->alternate.named && to->port == entry->alternate.port &&
			to->pad == entry->alternate.pad))
		return false;

	make_rate(naive, &moved, (struct naive_bid){0}, &taken);
	moved.pad = pad;
	make_rate(naive, &moved, (struct naive_bid){0}, &agreed);
	return costs_more(&taken, &agreed);
}

/* Give a reservation the present prices, with the limits of its booking. */
static void price_anew(
	struct naive *naive, struct naive_entry *moved, struct naive_bid bid)
{
	struct naive_terms *terms = &moved->terms;
	struct naive_rate *rate = &terms->rate;
	time_ms notice = 0;

	make_rate(naive, moved, (struct naive_bid){.price = PRICE_ANY}, rate);
	rate->price_max = 0;
	rate->hourly_max = in_currency(bid, rate).hourly;
	for (int i = 0; i < 2; i++) {
		const struct naive_rate *old =
			i == 0 ? &terms->booking : &terms->alternate;

		if (strcmp(old->agreed.currency, rate->agreed.currency) != 0)
			continue;

		uint64_t hourly = naive_lower(old->hourly_max, old->hourly);
		uint64_t price =
			naive_lower(old->price_max, old->agreed.amount) +
			by_the_hour(hourly,
				(rate->minutes - old->minutes) * MINUTE);
		rate->price_max = higher(rate->price_max, price);
		rate->hourly_max = higher(rate->hourly_max, hourly);
		notice = old->notice > notice ? old->notice : notice;
	}
	rate->notice = notice < rate->notice ? notice : rate->notice;
}

/* Return `to`, or NULL if its rate does not pay for time of the old window. */
static const struct naive_window *sharing(struct naive *naive,
	const struct naive_entry *entry, const struct naive_window *to,
	const struct naive_rate *agreed)
{
	struct naive_entry moved = naive_moved(entry, to);

	if (agreed == NULL) {
		price_anew(naive, &moved, (struct naive_bid){0});
		agreed = &moved.terms.rate;
	}
	return pays_shared_time(naive, &entry->terms.rate, agreed) ? to : NULL;
}

bool naive_is_early_and_dearer(struct naive *naive,
	const struct naive_entry *entry, const struct naive_window *to,
	time_ms planned)
{
	const struct naive_rate *rate = &entry->terms.rate;
	struct naive_entry moved = naive_moved(entry, to);
	struct naive_rate taken, agreed;

	if (naive->protocol.version < 3 || !rate->agreed.applies ||
		planned - to->start <= HOUR)
		return false;

	moved.end = moved.start + rate->minutes * MINUTE;
	make_rate(naive, &moved, (struct naive_bid){0}, &taken);
	moved.start = rate->start;
	moved.end = moved.start + rate->minutes * MINUTE;
	make_rate(naive, &moved, (struct naive_bid){0}, &agreed);
	return costs_more(&taken, &agreed);
}

/* A port collects the signed price of the present rate only once. */
static void use_up_price(struct naive_terms *terms)
{
	for (int i = 0; i < 2; i++) {
		struct naive_rate *paid =
			i == 0 ? &terms->booking : &terms->alternate;

		if (paid->port == terms->rate.port &&
			paid->pad == terms->rate.pad)
			paid->price_max = 0;
	}
}

void naive_pay_move(struct naive *naive, struct naive_entry *entry,
	const struct naive_window *to)
{
	bool is_own = key_equal(&naive->actor, &entry->owner);
	struct naive_bid bid =
		naive->is_bidding ? naive->bid : (struct naive_bid){0};
	size_t pad;

	if (!entry->terms.was_priced && !naive->is_bidding)
		return;
	if (!entry->terms.has_moved)
		entry->terms.booking = entry->terms.rate;

	struct naive_entry left = *entry, moved = naive_moved(entry, to);
	struct naive_terms *terms = &moved.terms;
	const struct naive_rate *agreed = agreed_for(entry, to, &pad);
	if (agreed != NULL && is_own && takes_dearer_pad(naive, entry, to, pad))
		agreed = NULL;
	bool is_paid = naive_bill_window(
		naive, &left, sharing(naive, entry, to, agreed));
	uint64_t refund = 0;

	if (!is_own && total(&left) > 0)
		use_up_price(terms);

	if (agreed == &entry->terms.rate) {
		refund = total(entry) - total(&left);
		terms->carried +=
			is_paid ? left.terms.parts[1].until - left.start : 0;
	} else {
		naive_fees_leave_rate(naive, *entry);
		terms->carried = 0;
		terms->rate = agreed != NULL ? *agreed
					     : (struct naive_rate){.least = 0};
		if (agreed == NULL && is_own)
			price_anew(naive, &moved, bid);
	}

	uint64_t limit =
		agreed == &entry->terms.rate ? refund : terms->rate.price_max;
	uint64_t price = naive_cost(naive, &moved, to->start, to->end);
	if ((is_paid || keeps_all(entry, to)) && agreed == &entry->terms.rate)
		price = without_shared_time(naive, entry, &left, to, price);
	uint64_t offer = in_currency(bid, &terms->rate).price;
	time_ms length = to->end - to->start;
	if (is_own && agreed == &entry->terms.rate)
		limit += higher(
			offer, by_the_hour(terms->rate.hourly_max, length));
	else if (is_own ||
		 (naive->protocol.version >= 3 && agreed != &entry->terms.rate))
		limit = higher(is_own ? offer : 0,
			limit + by_the_hour(terms->rate.hourly_max,
					length - terms->rate.minutes * MINUTE));
	terms->backed |= entry->airborne && is_own;
	if (terms->claimed != 0 && !terms->backed)
		limit = 0;
	begin_window(terms, to->end, naive_lower(limit, price));
	if (naive->protocol.version >= 2 && agreed == &entry->terms.rate &&
		to->end >= entry->start)
		terms->gone =
			naive_fees_covered(naive, entry, total(&left) > 0);
	terms->has_moved = terms->was_priced;
	terms->backed &= terms->was_priced;
	entry->terms = *terms;

	bool is_early = is_own && naive_is_early_and_dearer(naive, entry, to,
					  agreed == &entry->terms.rate
						  ? entry->start
						  : terms->rate.start);
	naive_party(naive, &entry->owner)->emergencies +=
		is_early || (naive->is_bidding && price > limit);
	if (!naive->is_bidding)
		return;
	expect_price(
		naive, entry, total(entry) - naive_lower(total(entry), refund));
}
