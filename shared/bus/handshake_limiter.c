/* bus/handshake_limiter.c -- see handshake_limiter.h. */
#include "bus/handshake_limiter.h"

static bool is_known(const struct handshake_limiter *limiter, struct ip subnet)
{
	for (size_t i = 0; i < HANDSHAKE_ADDRESSES_MAX; i++) {
		if (limiter->known[i].at != 0 &&
			ip_equal(limiter->known[i].subnet, subnet))
			return true;
	}
	return false;
}

/* Return the account of a network. A new one replaces the one that has been
 * quiet for the longest time. */
static struct handshake_rate *find_rate(
	struct handshake_rate *table, struct ip network, bool is_known)
{
	struct handshake_rate *least = table;

	for (size_t i = 0; i < HANDSHAKE_ADDRESSES_MAX; i++) {
		if (ip_equal(table[i].network, network) &&
			table[i].is_known == is_known)
			return &table[i];
		if (table[i].used_until < least->used_until)
			least = &table[i];
	}
	*least = (struct handshake_rate){network, is_known};
	return least;
}

static uint32_t count_recent(struct handshake_rate *rate, time_ms now)
{
	time_ms halvings = (now - rate->halved_at) / HANDSHAKE_HALVED_MS;

	rate->halved_at += halvings * HANDSHAKE_HALVED_MS;
	rate->recent >>= halvings < 31 ? halvings : 31;
	return ++rate->recent;
}

static time_ms later(time_ms a, time_ms b)
{
	return a > b ? a : b;
}

bool handshake_limiter_add(struct handshake_limiter *limiter,
	struct handshake *out, struct ip address, time_ms now)
{
	const struct ip subnet = ip_network(address, IP_SUBNET);
	const enum ip_level last = ip_is_v4(subnet) ? IP_SITE : IP_SUBNET;
	struct handshake_rate *rates[IP_LEVELS];
	time_ms cost = HANDSHAKE_COST_MS;

	*out = (struct handshake){.address = address,
		.is_known = is_known(limiter, subnet),
		.since = now};
	if (limiter->all_used_until > now + HANDSHAKE_BURST_MS)
		cost = out->is_known ? HANDSHAKE_COST_KNOWN_MS
				     : HANDSHAKE_COST_UNKNOWN_MS;

	/* A network that is refused adds none of its parts to the tables. */
	for (enum ip_level level = IP_SITE; level <= last; level++) {
		rates[level] = find_rate(limiter->rates[level],
			ip_network(address, level),
			level < last && out->is_known);
		out->recent[level] = count_recent(rates[level], now);
		if (rates[level]->used_until > now + HANDSHAKE_BURST_MS)
			return false;
	}
	for (enum ip_level level = IP_SITE; level <= last; level++)
		rates[level]->used_until =
			later(rates[level]->used_until, now) +
			(cost >> (last - level));

	/* The strict rates end soon after the last crowd. */
	if (limiter->all_used_until <= now + 2 * HANDSHAKE_BURST_MS)
		limiter->all_used_until = later(limiter->all_used_until, now) +
					  HANDSHAKE_COST_ALL_MS;
	return true;
}

/* A key that comes from ever more addresses replaces its own ones. So one
 * party cannot make us forget the addresses of the others. */
void handshake_limiter_let_in(struct handshake_limiter *limiter,
	struct ip address, const struct key *key, time_ms now)
{
	const struct ip subnet = ip_network(address, IP_SUBNET);
	size_t same = 0, oldest = 0, own = 0;

	for (size_t i = 0; i < HANDSHAKE_ADDRESSES_MAX; i++) {
		if (limiter->known[i].at < limiter->known[oldest].at)
			oldest = i;
		if (limiter->known[i].at == 0 ||
			!key_equal(&limiter->known[i].key, key))
			continue;
		if (ip_equal(limiter->known[i].subnet, subnet)) {
			limiter->known[i].at = now;
			return;
		}
		if (same++ == 0 ||
			limiter->known[i].at < limiter->known[own].at)
			own = i;
	}
	size_t at = same == HANDSHAKE_PER_KEY_MAX ? own : oldest;
	limiter->known[at].key = *key;
	limiter->known[at].subnet = subnet;
	limiter->known[at].at = now;
}

static bool is_in_same(const struct handshake *a, const struct handshake *b,
	enum ip_level level)
{
	return ip_equal(
		ip_network(a->address, level), ip_network(b->address, level));
}

/* True if the network of `a` must lose a place rather than that of `b`. */
static bool goes_first(const struct handshake *a, const struct handshake *b,
	enum ip_level level)
{
	if (a->recent[level] != b->recent[level])
		return a->recent[level] > b->recent[level];
	return a->since < b->since;
}

size_t handshake_limiter_choose(const struct handshake *list, size_t count)
{
	size_t known = 0, first = 0;

	for (size_t i = 0; i < count; i++)
		known += list[i].is_known;
	const bool from_known = 2 * known > count;
	while (list[first].is_known != from_known)
		first++;

	/* Each level chooses within the network that the wider one chose. */
	for (enum ip_level level = IP_SITE; level <= IP_SUBNET; level++) {
		for (size_t i = 0; i < count; i++) {
			if (list[i].is_known == from_known &&
				goes_first(&list[i], &list[first], level) &&
				(level == IP_SITE ||
					is_in_same(&list[i], &list[first],
						level - 1)))
				first = i;
		}
	}

	for (size_t i = 0; i < count; i++) {
		if (list[i].since < list[first].since &&
			is_in_same(&list[i], &list[first], IP_SUBNET))
			first = i;
	}
	return first;
}
