/* bus/handshake_limiter.c -- see handshake_limiter.h. */
#include "bus/handshake_limiter.h"

#include "base/check.h"
#include "inet/eviction.h"

enum {
	/* A provider with more than this part of the slots is evicted first.
	 * Registries give out up to a /29, which is eight of them. */
	PROVIDER_SHARE = 16,
	RUSH_TRIES = 16,
};

/* The strict rates apply while all addresses together are throttled. They end
 * soon after the last crowd. */
static const struct token_rate ALL_RATE = {
	.tokens = 1,
	.period = HANDSHAKE_COST_ALL_MS,
	.burst = HANDSHAKE_BURST_MS,
	.wait_max = HANDSHAKE_BURST_MS,
};

/* An address from which a key was let in. */
struct known_address {
	struct ip subnet;
	time_ms at; /* 0: free */
};

static struct key subnet_key(struct ip subnet)
{
	struct key key = {{0}};

	memcpy(key.bytes, subnet.bytes, sizeof(subnet.bytes));
	return key;
}

static bool is_known(const struct handshake_limiter *limiter, struct ip subnet)
{
	struct key key = subnet_key(subnet);

	return key_map_find(&limiter->known, key.bytes) != NULL;
}

static void count_known(
	struct handshake_limiter *limiter, struct ip subnet, int change)
{
	struct key key = subnet_key(subnet);
	int *count = key_map_at(&limiter->known, key.bytes, sizeof(*count));

	*count += change;
	if (*count == 0)
		key_map_remove(&limiter->known, key.bytes);
}

void handshake_limiter_free(struct handshake_limiter *limiter)
{
	key_map_free(&limiter->keys);
	key_map_free(&limiter->known);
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
		if (table[i].bucket.full_at < least->bucket.full_at)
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

bool handshake_limiter_add(struct handshake_limiter *limiter,
	struct handshake *out, struct ip address, time_ms now)
{
	const struct ip subnet = ip_network(address, IP_SUBNET);
	const enum ip_level last = ip_is_v4(subnet) ? IP_SITE : IP_SUBNET;
	struct handshake_rate *rates[IP_LEVELS];
	struct token_rate rate = {.tokens = 1,
		.period = HANDSHAKE_COST_MS,
		.burst = HANDSHAKE_BURST_MS};

	*out = (struct handshake){.address = address,
		.is_known = is_known(limiter, subnet),
		.since = now};
	if (token_bucket_is_throttled(&limiter->all, &ALL_RATE, (uint64_t)now))
		rate.period = out->is_known ? HANDSHAKE_COST_KNOWN_MS
					    : HANDSHAKE_COST_UNKNOWN_MS;

	/* A network that is refused adds none of its parts to the tables. */
	for (enum ip_level level = IP_SITE; level <= last; level++) {
		rates[level] = find_rate(limiter->rates[level],
			ip_network(address, level),
			level < last && out->is_known);
		out->recent[level] = count_recent(rates[level], now);
		if (token_bucket_is_throttled(
			    &rates[level]->bucket, &rate, (uint64_t)now))
			return false;
	}

	/* Each wider network has twice the rate. */
	for (enum ip_level level = IP_SITE; level <= last; level++) {
		rate.tokens = 1u << (last - level);
		token_bucket_charge(
			&rates[level]->bucket, &rate, 1, (uint64_t)now);
	}
	token_bucket_charge(&limiter->all, &ALL_RATE, 1, (uint64_t)now);
	return true;
}

/* A key that comes from ever more addresses replaces its own ones. So one
 * party cannot make us forget the addresses of the others. */
void handshake_limiter_let_in(struct handshake_limiter *limiter,
	struct ip address, const struct key *key, time_ms now)
{
	const struct ip subnet = ip_network(address, IP_SUBNET);
	struct known_address *own = key_map_at(&limiter->keys, key->bytes,
		HANDSHAKE_PER_KEY_MAX * sizeof(*own));
	struct known_address *oldest = own;

	for (size_t i = 0; i < HANDSHAKE_PER_KEY_MAX; i++) {
		if (own[i].at != 0 && ip_equal(own[i].subnet, subnet)) {
			own[i].at = now;
			return;
		}
		if (own[i].at < oldest->at)
			oldest = &own[i];
	}

	if (oldest->at != 0)
		count_known(limiter, oldest->subnet, -1);
	count_known(limiter, subnet, 1);
	*oldest = (struct known_address){subnet, now};
}

/* ---- choose a connection to evict ---- */

static struct eviction_candidate candidate_of(
	const struct handshake *list, size_t index)
{
	return (struct eviction_candidate){
		.id = index,
		.address = list[index].address,
		.weight = 1,
		.rank = -list[index].since,
	};
}

size_t handshake_limiter_choose(const struct handshake *list, size_t count)
{
	struct eviction_candidate candidates[HANDSHAKE_CHOICE_MAX];
	size_t known = 0, listed = 0;

	CHECK(count > 0 && count <= HANDSHAKE_CHOICE_MAX);
	for (size_t i = 0; i < count; i++)
		known += list[i].is_known;
	for (size_t i = 0; i < count; i++) {
		if (list[i].is_known == (2 * known > count))
			candidates[listed++] = candidate_of(list, i);
	}

	/* A provider has too many /48 for the table, so each seems new. */
	size_t most = eviction_narrow(candidates, listed, EVICTION_PROVIDER);
	if (most > count / PROVIDER_SHARE && !ip_is_v4(candidates[0].address))
		listed = most;

	/* Below that, the recent connections count, and the oldest one goes. */
	for (size_t i = 0; i < listed; i++) {
		candidates[i].loads = list[candidates[i].id].recent;
		candidates[i].rank = list[candidates[i].id].since;
	}
	return eviction_choose(candidates, listed, IP_SITE)->id;
}

/* True if nothing but its age speaks against `chosen`. */
static bool is_equal(
	const struct handshake *chosen, const struct handshake *fresh)
{
	if (fresh->is_known && !chosen->is_known)
		return false;

	/* The flood of its provider may be why it was chosen. */
	if (!ip_is_v4(chosen->address) &&
		!ip_equal(eviction_network(chosen->address, EVICTION_PROVIDER),
			eviction_network(fresh->address, EVICTION_PROVIDER)))
		return false;

	/* A client in a rush has tried a few times, with its sockets. */
	for (enum ip_level level = IP_SITE; level <= IP_SUBNET; level++) {
		if (chosen->recent[level] > fresh->recent[level] + RUSH_TRIES)
			return false;
	}
	return true;
}

static bool is_young(
	const struct handshake *handshake, const struct handshake *fresh)
{
	return fresh->since - handshake->since < HANDSHAKE_SPARED_MS;
}

static bool goes_first(const struct handshake *a, const struct handshake *b)
{
	if (a->recent[IP_SITE] != b->recent[IP_SITE])
		return a->recent[IP_SITE] > b->recent[IP_SITE];
	return a->since < b->since;
}

/* Choose among the new connection and those that their age does not spare. */
static size_t choose_unspared(const struct handshake *list, size_t count)
{
	const struct handshake *fresh = &list[count - 1];
	size_t chosen = count - 1;

	for (size_t i = HANDSHAKE_SPARED_OLDEST; !is_young(&list[i], fresh);
		i++) {
		if ((fresh->is_known || !list[i].is_known) &&
			goes_first(&list[i], &list[chosen]))
			chosen = i;
	}
	return chosen;
}

size_t handshake_limiter_choose_or_wait(
	const struct handshake *list, size_t count)
{
	const struct handshake *fresh = &list[count - 1];
	const size_t spared = HANDSHAKE_SPARED_OLDEST;
	size_t chosen = handshake_limiter_choose(list, count);

	CHECK(count > spared);
	if (chosen < spared && is_equal(&list[chosen], fresh))
		chosen = spared + handshake_limiter_choose(
					  list + spared, count - spared);

	if (!is_young(&list[chosen], fresh) || !is_equal(&list[chosen], fresh))
		return chosen;

	/* One young connection must not shield a stranger's old ones. But with
	 * IPv6, the new one is of the provider that was chosen, and may be part
	 * of its flood. */
	return ip_is_v4(list[chosen].address) ? choose_unspared(list, count)
					      : count - 1;
}

size_t handshake_limiter_choose_admitted(
	const struct handshake *list, size_t count)
{
	struct eviction_candidate candidates[HANDSHAKE_CHOICE_MAX];

	CHECK(count > 0 && count <= HANDSHAKE_CHOICE_MAX);
	for (size_t i = 0; i < count; i++)
		candidates[i] = candidate_of(list, i);
	return eviction_choose(candidates, count, EVICTION_PROVIDER)->id;
}
