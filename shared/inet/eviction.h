/* inet/eviction.h -- chooses the connection to evict when a table is full.
 *
 * An attacker has many connections, but few networks. So the victim comes from
 * the network with the highest load. With IPv6, the widest network is chosen
 * first, and then each narrower one inside it (ip.h). The sockets of the bus
 * and the HTTP server differ only in the candidates that they offer.
 *
 * These functions do no I/O and read no clock. They reorder the candidates.
 */
#ifndef PERCH_INET_EVICTION_H
#define PERCH_INET_EVICTION_H

#include "inet/ip.h"

/* The level above IP_SITE: an IPv6 provider's /32. */
enum { EVICTION_PROVIDER = IP_SITE - 1 };

struct eviction_candidate {
	size_t id; /* the caller's number; it breaks the last tie */
	struct ip address;
	/* A network's load is the sum of these: 1 for a connection, or the
	 * bytes that it holds. */
	uint64_t weight;
	/* If not NULL, the load of each enum ip_level, measured by the caller.
	 */
	const uint32_t *loads;
	/* At equal load, the lowest rank is evicted. The time of arrival evicts
	 * the oldest connection, and its negative the newest. */
	int64_t rank;
};

/* Return an address's network at an enum ip_level, or at EVICTION_PROVIDER. */
struct ip eviction_network(struct ip address, int level);

/* Move the candidates of the network with the highest load at this level to the
 * front, and return their number. count > 0. */
size_t eviction_narrow(
	struct eviction_candidate *candidates, size_t count, int level);

/* Return the victim among `count` > 0 candidates, beginning at this level. */
const struct eviction_candidate *eviction_choose(
	struct eviction_candidate *candidates, size_t count, int level);

/* True if the victim's network has more weight than the claimant's would have
 * with `wanted` more. The widest networks that differ are compared. So two
 * clients cannot evict each other in turns. */
bool eviction_is_fair(const struct eviction_candidate *candidates, size_t count,
	struct ip victim, struct ip claimant, uint64_t wanted);

#endif
