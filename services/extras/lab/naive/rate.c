/* lab/naive/rate.c -- the naive contract (naive.h): what time costs at an
 * agreed rate.
 */
#include "rate.h"

#include "decide.h"
#include "units.h"

uint64_t naive_lower(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}

uint64_t naive_formulas_total(struct naive *naive,
	const struct naive_entry *entry, time_ms time, int64_t minutes,
	uint64_t otherwise)
{
	struct naive_verdict unused;
	struct naive_sum sum;

	return naive_add_prices(naive, entry, time, minutes, &sum, &unused)
		       ? sum.amount
		       : otherwise;
}

/* Return the price of the first so many ms by the reservation's rate. */
static uint64_t price_of(
	struct naive *naive, const struct naive_entry *entry, time_ms length)
{
	const struct naive_rate *rate = &entry->terms.rate;
	int64_t minutes = (length + MINUTE - 1) / MINUTE;
	int64_t more = minutes - rate->minutes;
	uint64_t agreed = rate->agreed.amount;
	struct naive_entry then = *entry;
	struct naive_verdict unused;
	struct naive_sum now;

	if (length == 0 || !rate->agreed.applies)
		return 0;
	uint64_t price =
		more >= 0 ? agreed + rate->hourly * (uint64_t)more / 60
			  : rate->least + (agreed - rate->least) *
						  (uint64_t)(minutes - 1) /
						  (uint64_t)(rate->minutes - 1);

	then.pad = rate->pad;
	then.start = rate->start;
	then.end = rate->start + rate->minutes * MINUTE;
	if (minutes <= 1440 && !rate->agreed.reads_traffic &&
		naive_add_prices(naive, &then, rate->time, rate->minutes, &now,
			&unused) &&
		now.amount == agreed &&
		hash_equal(&now.formulas, &rate->agreed.formulas))
		price = naive_formulas_total(
			naive, &then, rate->time, minutes, price);

	if (more >= 0 ? price < agreed : price > agreed)
		return agreed;
	return price < rate->least ? rate->least : price;
}

uint64_t naive_cost(struct naive *naive, const struct naive_entry *entry,
	time_ms from, time_ms until)
{
	time_ms shift = entry->terms.carried - entry->start;
	uint64_t low = price_of(naive, entry, from + shift);
	uint64_t high = price_of(naive, entry, until + shift);

	return high < low ? 0 : naive_lower(high - low, PRICE_ANY);
}

void naive_cut(struct naive *naive, struct naive_entry *entry, time_ms until)
{
	time_ms from = entry->start;

	if (until < from)
		until = from;
	for (size_t i = 0; i < 2; i++) {
		struct naive_part *part = &entry->terms.parts[i];

		if (until < part->until) {
			uint64_t cost = naive_cost(naive, entry, from, until);

			part->until = until;
			if (cost < part->amount)
				part->amount = cost;
		}
		from = part->until;
	}
}
