/* lab/naive/recalled.c -- see recalled.h. */
#include "recalled.h"

#include <string.h>

#include "list.h"
#include "rate.h"
#include "units.h"

static size_t party_of(struct naive *naive, const struct naive_entry *entry)
{
	return (size_t)(naive_party(naive, &entry->owner) - naive->parties);
}

void naive_recalled_open(struct naive *naive, const struct naive_entry *entry)
{
	struct naive_recalled *bill = &naive->recalled[entry->port][entry->pad];
	const struct naive_terms *terms = &entry->terms;

	if (naive->protocol.version < 4 || !terms->rate.agreed.applies ||
		!naive_is_on_pad(entry) ||
		!naive->standing[entry->port][entry->pad].is_set)
		return;

	naive_recalled_settle(naive, entry->port, entry->pad);
	*bill = (struct naive_recalled){true, entry->id, entry->height,
		.party = party_of(naive, entry),
		.until = terms->gone > naive->now ? terms->gone : naive->now};
	if (entry->until != INT64_C(4102444800000))
		bill->hourly =
			naive_lower(terms->rate.hourly, terms->rate.hourly_max);
	memcpy(bill->aircraft, entry->aircraft, sizeof(bill->aircraft));
}

bool naive_recalled_is_doubt(
	const struct naive *naive, const struct naive_entry *entry)
{
	const struct naive_recalled *bill =
		&naive->recalled[entry->port][entry->pad];

	return bill->is_open && id_equal(&bill->reservation, &entry->id) &&
	       bill->height == entry->height &&
	       naive->standing[entry->port][entry->pad].aircraft[0] == '\0';
}

/* Return until when a window that has begun by `time` pays for the aircraft of
 * its pad's bill, or 0. */
static time_ms pays_until(
	struct naive *naive, const struct naive_entry *entry, time_ms time)
{
	const struct naive_recalled *bill =
		&naive->recalled[entry->port][entry->pad];
	const struct naive_part *parts = entry->terms.parts;

	if (!bill->is_open || bill->party != party_of(naive, entry) ||
		strcmp(bill->aircraft, entry->aircraft) != 0 ||
		entry->state == RESERVATION_WAITLISTED || entry->start > time ||
		parts[0].amount + parts[1].amount == 0)
		return 0;
	return parts[1].until;
}

void naive_recalled_paid(struct naive *naive, const struct naive_entry *entry)
{
	struct naive_recalled *bill = &naive->recalled[entry->port][entry->pad];
	time_ms until = pays_until(naive, entry, naive->now);

	if (until > bill->until)
		bill->until = until;
}

void naive_recalled_measure(
	struct naive *naive, size_t port, size_t pad, time_ms time)
{
	struct naive_recalled *bill = &naive->recalled[port][pad];
	const char *seen = naive->standing[port][pad].aircraft;
	time_ms from = bill->until;

	time = time < naive->now ? time : naive->now;
	if (!bill->is_open || time <= from ||
		(seen[0] != '\0' && strcmp(seen, bill->aircraft) != 0))
		return;

	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];

		if (at->port != port || at->pad != pad)
			continue;
		if (naive_is_on_pad(at))
			return;
		if (pays_until(naive, at, time) > from)
			from = pays_until(naive, at, time);
	}

	bill->until = time;
	if (from < time && time <= from + MINUTE)
		bill->length += time - from;
	if (bill->length >= 4 * HOUR) {
		bill->length = 4 * HOUR;
		naive_recalled_settle(naive, port, pad);
	}
}

void naive_recalled_settle(struct naive *naive, size_t port, size_t pad)
{
	struct naive_recalled *bill = &naive->recalled[port][pad];
	uint64_t minutes = (uint64_t)((bill->length + MINUTE - 1) / MINUTE);
	uint64_t amount =
		naive_lower((bill->hourly * minutes + 59) / 60, PRICE_ANY);

	naive->billed += amount;
	naive->contested += amount;
	*bill = (struct naive_recalled){0};
}
