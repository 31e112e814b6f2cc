/* bus/newcomers.c -- see newcomers.h. */
#include "bus/newcomers.h"

#include <string.h>

static bool is_known(const struct newcomers *newcomers, uint32_t address)
{
	for (size_t i = 0; i < NEWCOMERS_ADDRESSES_MAX; i++) {
		if (newcomers->known[i].at != 0 &&
			newcomers->known[i].address == address)
			return true;
	}
	return false;
}

/* Return the index of the address in `rates`. A new one replaces the one that
 * has been quiet for the longest time. */
static size_t find_rate(struct newcomers *newcomers, uint32_t address)
{
	size_t least = 0;

	for (size_t i = 0; i < NEWCOMERS_ADDRESSES_MAX; i++) {
		if (newcomers->rates[i].address == address)
			return i;
		if (newcomers->rates[i].used_until <
			newcomers->rates[least].used_until)
			least = i;
	}
	memset(&newcomers->rates[least], 0, sizeof(newcomers->rates[least]));
	newcomers->rates[least].address = address;
	return least;
}

static uint32_t count_recent(
	struct newcomers *newcomers, size_t at, time_ms now)
{
	time_ms halvings =
		(now - newcomers->rates[at].halved_at) / NEWCOMERS_HALVED_MS;

	newcomers->rates[at].halved_at += halvings * NEWCOMERS_HALVED_MS;
	newcomers->rates[at].recent >>= halvings < 31 ? halvings : 31;
	return ++newcomers->rates[at].recent;
}

static time_ms later(time_ms a, time_ms b)
{
	return a > b ? a : b;
}

bool newcomers_add(struct newcomers *newcomers, struct newcomer *out,
	uint32_t address, time_ms now)
{
	size_t at = find_rate(newcomers, address);
	time_ms *used = &newcomers->rates[at].used_until;
	time_ms cost = NEWCOMERS_COST_MS;

	*out = (struct newcomer){address, is_known(newcomers, address),
		count_recent(newcomers, at, now), now};
	if (newcomers->all_used_until > now + NEWCOMERS_BURST_MS)
		cost = out->is_known ? NEWCOMERS_COST_KNOWN_MS
				     : NEWCOMERS_COST_UNKNOWN_MS;
	if (*used > now + NEWCOMERS_BURST_MS)
		return false;
	*used = later(*used, now) + cost;
	/* The strict rates end soon after the last crowd. */
	if (newcomers->all_used_until <= now + 2 * NEWCOMERS_BURST_MS)
		newcomers->all_used_until =
			later(newcomers->all_used_until, now) +
			NEWCOMERS_COST_ALL_MS;
	return true;
}

/* A key that comes from ever more addresses replaces its own ones. So one
 * party cannot make us forget the addresses of the others. */
void newcomers_let_in(struct newcomers *newcomers, uint32_t address,
	const struct key *key, time_ms now)
{
	size_t same = 0, oldest = 0, own = 0;

	for (size_t i = 0; i < NEWCOMERS_ADDRESSES_MAX; i++) {
		if (newcomers->known[i].at < newcomers->known[oldest].at)
			oldest = i;
		if (newcomers->known[i].at == 0 ||
			!key_equal(&newcomers->known[i].key, key))
			continue;
		if (newcomers->known[i].address == address) {
			newcomers->known[i].at = now;
			return;
		}
		if (same++ == 0 ||
			newcomers->known[i].at < newcomers->known[own].at)
			own = i;
	}
	size_t at = same == NEWCOMERS_PER_KEY_MAX ? own : oldest;
	newcomers->known[at].key = *key;
	newcomers->known[at].address = address;
	newcomers->known[at].at = now;
}

/* True if the address of `a` must lose a place rather than that of `b`. */
static bool goes_first(const struct newcomer *a, const struct newcomer *b)
{
	if (a->recent != b->recent)
		return a->recent > b->recent;
	return a->since < b->since;
}

size_t newcomers_choose(const struct newcomer *list, size_t count)
{
	size_t known = 0, first = count, oldest;

	for (size_t i = 0; i < count; i++)
		known += list[i].is_known;
	for (size_t i = 0; i < count; i++) {
		if (list[i].is_known == (2 * known > count) &&
			(first == count || goes_first(&list[i], &list[first])))
			first = i;
	}
	oldest = first;
	for (size_t i = 0; i < count; i++) {
		if (list[i].address == list[first].address &&
			list[i].since < list[oldest].since)
			oldest = i;
	}
	return oldest;
}
