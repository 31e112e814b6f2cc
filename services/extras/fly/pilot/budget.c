/* fly/pilot/budget.c -- keep one mission within its price limit.
 *
 * A mission signs several times: it books, leaves early, moves a landing, books
 * again and extends its last stay. The amounts are read from the ledger, so
 * time that was given back for nothing no longer counts. A reservation shows
 * only its present window, so air.c adds what stays due when it moves one.
 */
#include "internal.h"

#include <string.h>

#include "contract/contract.h"
#include "contract/policy/local_time.h"
#include "plan/places.h"

static uint64_t lower_of(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}

uint64_t budget_price_of(const struct perch_reservation *r)
{
	return r->terms_count > 0 ? r->terms->due + r->terms->added : 0;
}

void budget_reset(struct pilot *pilot)
{
	for (size_t i = 0; i < pilot->entry_count; i++)
		pilot->entries[i].is_counted = false;
	pilot->settled = pilot->unanswered.forfeit = 0;
}

void budget_count(struct pilot *pilot, const struct perch_id *id)
{
	struct pilot_entry *entry = pilot_entry(pilot, id);

	if (entry == NULL || entry->is_counted)
		return;

	bool is_new = entry->is_own && !landing_is_on_pad(&entry->reservation);
	entry->is_counted = true;
	entry->before = is_new ? 0 : budget_price_of(&entry->reservation);
}

void budget_count_booked(struct pilot *pilot)
{
	for (size_t i = 0; i < 2 * pilot->booked_count; i++)
		budget_count(pilot, &pilot->booked[i / 2].halves[i % 2].id);
}

void budget_settle(struct pilot *pilot, const struct perch_reservation *r)
{
	struct unanswered_move *move = &pilot->unanswered;

	if (history_same_id(&move->landing, &r->id) &&
		move->start != r->start) {
		pilot->settled += move->forfeit;
		move->forfeit = 0;
	}
}

void budget_count_forfeit(struct pilot *pilot,
	const struct perch_reservation *landing, enum pilot_outcome outcome,
	uint64_t forfeit)
{
	budget_settle(pilot, landing);
	if (outcome == PILOT_GRANTED) {
		pilot->settled += forfeit;
		pilot->unanswered.forfeit = 0;
	} else if (outcome == PILOT_UNKNOWN) {
		pilot->unanswered = (struct unanswered_move){
			landing->id, landing->start, forfeit};
	}
}

uint64_t budget_spent_on(const struct pilot_entry *entry)
{
	uint64_t price = budget_price_of(&entry->reservation);

	return entry->is_counted && price > entry->before
		       ? price - entry->before
		       : 0;
}

uint64_t budget_spent(const struct pilot *pilot)
{
	uint64_t sum = pilot->settled;

	for (size_t i = 0; i < pilot->entry_count; i++)
		sum += budget_spent_on(&pilot->entries[i]);
	return sum;
}

uint64_t budget_left(const struct pilot *pilot)
{
	uint64_t limit = pilot->settings.max_price, spent = budget_spent(pilot);

	return pilot->survey.is_complete && limit > spent ? limit - spent : 0;
}

bool budget_permits(const struct pilot *pilot, uint64_t price)
{
	return price <= budget_left(pilot) ||
	       (pilot->survey.is_complete && !pilot->settings.has_max_price);
}

void budget_note_landing(struct pilot *pilot)
{
	const struct perch_reservation *r =
		&pilot->flight.legs[LEG_LANDING].reservation;

	if (r->terms_count > 0 && r->terms->rate_count > 0)
		pilot->flight.landing_rate = r->terms->rate[0];
}

/* The ledger has the same limit for a go-around (prices.md). But it does not
 * know that an aircraft from a field flies, so that one needs a new booking. */
struct pilot_signed budget_of_landing(const struct pilot *pilot, time_ms length)
{
	const struct perch_rate *rate = &pilot->flight.landing_rate;
	time_ms more = length - (time_ms)rate->minutes * LOCAL_MINUTE_MS;
	struct pilot_signed limits = {
		.price = lower_of(rate->price, rate->price_max),
		.hourly = lower_of(rate->hourly, rate->hourly_max),
	};

	if (more > 0)
		limits.price += rate_for_time(limits.hourly, (uint64_t)more);
	memcpy(limits.currency, rate->currency, sizeof(limits.currency));
	return limits;
}

/* The last survey's amounts will do: an aircraft that waits buys nothing else.
 * Without an autopilot, the two legs are all that was booked. */
void budget_limit_places(const struct pilot *pilot, struct place_wishes *out)
{
	const struct pilot_settings *settings = &pilot->settings;
	uint64_t spent = budget_spent(pilot);

	for (size_t i = 0; i < 2 && !settings->has_autopilot; i++)
		spent += budget_price_of(&pilot->flight.legs[i].reservation);

	out->has_limits = true;
	out->max_price =
		settings->max_price > spent ? settings->max_price - spent : 0;
	out->max_hourly = settings->max_hourly;
	out->currency = settings->currency;
}

/* prices.md: newly blocked time is an extension, at `hourly_max` at most. A
 * take-off keeps its length, so it blocks more time only by its notice. */
uint64_t budget_early_price(const struct pilot *pilot,
	const struct booked_flight *flight, time_ms ahead)
{
	const char *currency = pilot->settings.currency;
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
		if (!plan_limit_applies(currency, rate->currency))
			return PERCH_PRICE_ANY;
		sum += rate_for_time(rate->hourly_max, (uint64_t)added);
	}
	return sum;
}
