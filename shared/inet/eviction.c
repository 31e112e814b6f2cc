/* inet/eviction.c -- see eviction.h. */
#include "inet/eviction.h"

#include <stdlib.h>

#include "base/check.h"

enum { PROVIDER_BYTES = 32 / 8 };

/* The candidates of one network, which follow each other. */
struct eviction_group {
	size_t begin, end;
	uint64_t load;
	const struct eviction_candidate *first; /* the first to be evicted */
};

struct ip eviction_network(struct ip address, int level)
{
	if (level != EVICTION_PROVIDER)
		return ip_network(address, (enum ip_level)level);

	struct ip network = ip_network(address, IP_SITE);
	if (!ip_is_v4(network))
		memset(network.bytes + PROVIDER_BYTES, 0,
			sizeof(network.bytes) - PROVIDER_BYTES);
	return network;
}

static bool ranks_lower(
	const struct eviction_candidate *a, const struct eviction_candidate *b)
{
	return a->rank != b->rank ? a->rank < b->rank : a->id < b->id;
}

static int by_address(const void *a, const void *b)
{
	const struct eviction_candidate *of_a = a, *of_b = b;

	return memcmp(&of_a->address, &of_b->address, sizeof(struct ip));
}

/* Bring the candidates of each network together, at every level at once. */
static void sort(struct eviction_candidate *candidates, size_t count)
{
	for (size_t i = 0; i < count; i++)
		candidates[i].address =
			ip_network(candidates[i].address, IP_SUBNET);
	qsort(candidates, count, sizeof(*candidates), by_address);
}

static struct eviction_group group_at(
	const struct eviction_candidate *candidates, size_t count, size_t begin,
	int level)
{
	const struct ip network =
		eviction_network(candidates[begin].address, level);
	struct eviction_group group = {begin, begin, 0, &candidates[begin]};

	for (; group.end < count; group.end++) {
		const struct eviction_candidate *one = &candidates[group.end];
		if (!ip_equal(eviction_network(one->address, level), network))
			break;

		if (one->loads == NULL || level == EVICTION_PROVIDER) {
			group.load += one->weight;
		} else if (one->loads[level] > group.load) {
			group.load = one->loads[level];
			group.first = one;
		} else if (one->loads[level] < group.load) {
			continue;
		}
		if (ranks_lower(one, group.first))
			group.first = one;
	}
	return group;
}

/* Return the network with the highest load among sorted candidates. */
static struct eviction_group find_highest(
	const struct eviction_candidate *candidates, size_t count, int level)
{
	struct eviction_group highest = group_at(candidates, count, 0, level);

	for (size_t next = highest.end; next < count;) {
		struct eviction_group group =
			group_at(candidates, count, next, level);

		if (group.load > highest.load ||
			(group.load == highest.load &&
				ranks_lower(group.first, highest.first)))
			highest = group;
		next = group.end;
	}
	return highest;
}

size_t eviction_narrow(
	struct eviction_candidate *candidates, size_t count, int level)
{
	CHECK(count > 0);
	sort(candidates, count);
	struct eviction_group group = find_highest(candidates, count, level);

	for (size_t i = group.begin; i < group.end; i++) {
		struct eviction_candidate other = candidates[i - group.begin];
		candidates[i - group.begin] = candidates[i];
		candidates[i] = other;
	}
	return group.end - group.begin;
}

const struct eviction_candidate *eviction_choose(
	struct eviction_candidate *candidates, size_t count, int level)
{
	CHECK(count > 0);
	sort(candidates, count);
	for (; level <= IP_SUBNET; level++) {
		struct eviction_group group =
			find_highest(candidates, count, level);
		candidates += group.begin;
		count = group.end - group.begin;
	}

	const struct eviction_candidate *victim = candidates;
	for (size_t i = 1; i < count; i++) {
		if (ranks_lower(&candidates[i], victim))
			victim = &candidates[i];
	}
	return victim;
}

static uint64_t weight_of(const struct eviction_candidate *candidates,
	size_t count, struct ip address, enum ip_level level)
{
	const struct ip network = ip_network(address, level);
	uint64_t weight = 0;

	for (size_t i = 0; i < count; i++) {
		if (ip_equal(ip_network(candidates[i].address, level), network))
			weight += candidates[i].weight;
	}
	return weight;
}

bool eviction_is_fair(const struct eviction_candidate *candidates, size_t count,
	struct ip victim, struct ip claimant, uint64_t wanted)
{
	enum ip_level level = IP_SITE;

	while (level < IP_SUBNET && ip_equal(ip_network(victim, level),
					    ip_network(claimant, level)))
		level++;
	return weight_of(candidates, count, victim, level) >
	       weight_of(candidates, count, claimant, level) + wanted;
}
