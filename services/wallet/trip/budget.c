/* wallet/trip/budget.c -- keep one mission within --max-price.
 *
 * A mission signs several times: it books, leaves early, moves a landing, books
 * again and extends its last stay. The amounts are read from the ledger, so
 * time that was given back for nothing no longer counts. A reservation shows
 * only its present window, so air.c adds what stays due when it moves one.
 */
#include "trip.h"

#include <string.h>

#include "contract/contract.h"

uint64_t trip_price_of(const struct perch_reservation *r)
{
	return r->terms_count > 0 ? r->terms->due + r->terms->added : 0;
}

static uint64_t spent_on(const struct expense *expense)
{
	return expense->price > expense->before
		       ? expense->price - expense->before
		       : 0;
}

static void close_expense(struct trip_budget *budget, size_t index)
{
	budget->settled += spent_on(&budget->open[index]);
	budget->count--;
	memmove(&budget->open[index], &budget->open[index + 1],
		(budget->count - index) * sizeof(*budget->open));
}

void trip_count(struct trip *trip, const struct perch_reservation *r)
{
	struct trip_budget *budget = &trip->budget;

	for (size_t i = 0; i < budget->count; i++) {
		if (memcmp(&budget->open[i].id, &r->id, sizeof(r->id)) == 0)
			return;
	}

	if (budget->count == TRIP_EXPENSES_MAX)
		close_expense(budget, 0);
	bool is_new = trip_is_own(trip, &r->id) && !stops_is_on_pad(r);
	budget->open[budget->count++] = (struct expense){
		.id = r->id,
		.price = trip_price_of(r),
		.before = is_new ? 0 : trip_price_of(r),
	};
}

void trip_count_booked(struct trip *trip)
{
	for (size_t i = 0; i < trip->booked_count; i++) {
		for (size_t end = 0; end < 2; end++) {
			if (trip->booked[i].halves[end].state != 0)
				trip_count(trip, &trip->booked[i].halves[end]);
		}
	}
}

static void settle_unanswered(
	struct trip_budget *budget, const struct perch_reservation *r)
{
	struct unanswered_move *move = &budget->unanswered;

	if (memcmp(&move->landing, &r->id, sizeof(r->id)) == 0 &&
		move->start != r->start) {
		budget->settled += move->forfeit;
		move->forfeit = 0;
	}
}

void trip_count_forfeit(struct trip *trip,
	const struct perch_reservation *landing, int code, uint64_t forfeit)
{
	struct trip_budget *budget = &trip->budget;

	settle_unanswered(budget, landing);
	if (code == EXIT_GRANTED) {
		budget->settled += forfeit;
		budget->unanswered.forfeit = 0;
	} else if (code == EXIT_UNKNOWN) {
		budget->unanswered = (struct unanswered_move){
			landing->id, landing->start, forfeit};
	}
}

bool trip_spent(struct trip *trip, uint64_t *out)
{
	struct trip_budget *budget = &trip->budget;

	for (size_t i = budget->count; i-- > 0;) {
		struct perch_reservation r;

		if (!stops_reservation(trip->wallet, &budget->open[i].id, &r))
			return false;
		settle_unanswered(budget, &r);
		budget->open[i].price = trip_price_of(&r);
		if (r.state >= PERCH_RELEASED)
			close_expense(budget, i);
	}

	*out = budget->settled;
	for (size_t i = 0; i < budget->count; i++)
		*out += spent_on(&budget->open[i]);
	return true;
}

bool trip_price_left(struct trip *trip, uint64_t *out)
{
	uint64_t limit = quotes_read(trip->wallet).max_price, spent = 0;

	if (limit > 0 && !trip_spent(trip, &spent))
		return false;
	*out = limit > spent ? limit - spent : 0;
	return true;
}

bool trip_can_afford(struct trip *trip, uint64_t price)
{
	uint64_t left;

	if (price == 0)
		return true;
	if (trip->stage.is_stale)
		return false;
	return !quotes_read(trip->wallet).has_max_price ||
	       (trip_price_left(trip, &left) && price <= left);
}

/* prices.md: newly blocked time is an extension, at `hourly_max` at most. A
 * take-off keeps its length, so it blocks more time only by its notice. */
uint64_t trip_early_price(const struct trip *trip,
	const struct booked_flight *flight, time_ms ahead)
{
	const struct quotes limits = quotes_read(trip->wallet);
	uint64_t sum = 0;

	for (enum leg_end end = LEG_TAKE_OFF; end <= LEG_LANDING; end++) {
		const struct perch_reservation *r = &flight->halves[end];
		const struct perch_rate *rate = r->terms->rate;
		time_ms length = r->end - r->start, added = ahead;

		if (r->terms_count == 0 || r->terms->rate_count == 0)
			continue;
		if (end == LEG_TAKE_OFF && added > length)
			added = length;
		if (added <= 0 || rate->hourly_max == 0 ||
			(end == LEG_TAKE_OFF && rate->notice <= length))
			continue;
		if (limits.currency[0] != '\0' &&
			strcmp(limits.currency, rate->currency) != 0)
			return PERCH_PRICE_ANY;
		sum += rate_for_time(rate->hourly_max, (uint64_t)added);
	}
	return sum;
}
