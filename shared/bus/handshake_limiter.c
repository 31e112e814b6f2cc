/* bus/handshake_limiter.c -- see handshake_limiter.h. */
#include "bus/handshake_limiter.h"

#include <string.h>

static bool is_known(const struct handshake_limiter *limiter, uint32_t address)
{
	for (size_t i = 0; i < HANDSHAKE_ADDRESSES_MAX; i++) {
		if (limiter->known[i].at != 0 &&
			limiter->known[i].address == address)
			return true;
	}
	return false;
}

/* Return the index of the address in `rates`. A new one replaces the one that
 * has been quiet for the longest time. */
static size_t find_rate(struct handshake_limiter *limiter, uint32_t address)
{
	size_t least = 0;

	for (size_t i = 0; i < HANDSHAKE_ADDRESSES_MAX; i++) {
		if (limiter->rates[i].address == address)
			return i;
		if (limiter->rates[i].used_until <
			limiter->rates[least].used_until)
			least = i;
	}
	memset(&limiter->rates[least], 0, sizeof(limiter->rates[least]));
	limiter->rates[least].address = address;
	return least;
}

static uint32_t count_recent(
	struct handshake_limiter *limiter, size_t at, time_ms now)
{
	time_ms halvings =
		(now - limiter->rates[at].halved_at) / HANDSHAKE_HALVED_MS;

	limiter->rates[at].halved_at += halvings * HANDSHAKE_HALVED_MS;
	limiter->rates[at].recent >>= halvings < 31 ? halvings : 31;
	return ++limiter->rates[at].recent;
}

static time_ms later(time_ms a, time_ms b)
{
	return a > b ? a : b;
}

bool handshake_limiter_add(struct handshake_limiter *limiter,
	struct handshake *out, uint32_t address, time_ms now)
{
	size_t at = find_rate(limiter, address);
	time_ms *used = &limiter->rates[at].used_until;
	time_ms cost = HANDSHAKE_COST_MS;

	*out = (struct handshake){address, is_known(limiter, address),
		count_recent(limiter, at, now), now};
	if (limiter->all_used_until > now + HANDSHAKE_BURST_MS)
		cost = out->is_known ? HANDSHAKE_COST_KNOWN_MS
				     : HANDSHAKE_COST_UNKNOWN_MS;
	if (*used > now + HANDSHAKE_BURST_MS)
		return false;
	*used = later(*used, now) + cost;
	/* The strict rates end soon after the last crowd. */
	if (limiter->all_used_until <= now + 2 * HANDSHAKE_BURST_MS)
		limiter->all_used_until = later(limiter->all_used_until, now) +
					  HANDSHAKE_COST_ALL_MS;
	return true;
}

/* A key that comes from ever more addresses replaces its own ones. So one
 * party cannot make us forget the addresses of the others. */
void handshake_limiter_let_in(struct handshake_limiter *limiter,
	uint32_t address, const struct key *key, time_ms now)
{
	size_t same = 0, oldest = 0, own = 0;

	for (size_t i = 0; i < HANDSHAKE_ADDRESSES_MAX; i++) {
		if (limiter->known[i].at < limiter->known[oldest].at)
			oldest = i;
		if (limiter->known[i].at == 0 ||
			!key_equal(&limiter->known[i].key, key))
			continue;
		if (limiter->known[i].address == address) {
			limiter->known[i].at = now;
			return;
		}
		if (same++ == 0 ||
			limiter->known[i].at < limiter->known[own].at)
			own = i;
	}
	size_t at = same == HANDSHAKE_PER_KEY_MAX ? own : oldest;
	limiter->known[at].key = *key;
	limiter->known[at].address = address;
	limiter->known[at].at = now;
}

/* True if the address of `a` must lose a place rather than that of `b`. */
static bool goes_first(const struct handshake *a, const struct handshake *b)
{
	if (a->recent != b->recent)
		return a->recent > b->recent;
	return a->since < b->since;
}

size_t handshake_limiter_choose(const struct handshake *list, size_t count)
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
