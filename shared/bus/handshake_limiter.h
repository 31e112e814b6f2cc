/* bus/handshake_limiter.h -- which connections may begin a handshake with our
 * servers.
 *
 * A handshake costs 0.2 ms of processor time, and a slot until it ends. Anyone
 * can begin one, so strangers must not use up either. They have many
 * connections, but few addresses. So an address that connected often comes
 * last, and one from which an enrolled key was let in comes first.
 *
 * With IPv6, "an address" is a /64. A stranger may own 256 or 65,536 of these.
 * So each /56 may connect twice as often as a /64, and each /48 four times: a
 * stranger who owns one of them leaves half of the next wider one to the
 * neighbours. Known addresses have their own accounts in these networks.
 */
#ifndef PERCH_BUS_HANDSHAKE_LIMITER_H
#define PERCH_BUS_HANDSHAKE_LIMITER_H

#include <stdint.h>

#include "base/token_bucket.h"
#include "bus/key_map.h"
#include "clock/clock.h"
#include "inet/ip.h"

enum {
	HANDSHAKE_ADDRESSES_MAX = 1024, /* for each enum ip_level */
	HANDSHAKE_PER_KEY_MAX = 8,      /* known addresses of one party */
	/* Connections that may begin at once, before those of one address (or
	 * of all together) exceed their rate. */
	HANDSHAKE_BURST_MS = 2000,
	/* An address earns a connection in this time: 200 a second. */
	HANDSHAKE_COST_MS = 5,
	/* The same while all addresses together exceed 500 a second: 50 a
	 * second from a known address, and 5 from a stranger's. */
	HANDSHAKE_COST_KNOWN_MS = 20,
	HANDSHAKE_COST_UNKNOWN_MS = 200,
	HANDSHAKE_COST_ALL_MS = 2,
	/* The number of recent connections halves in this time, which is as
	 * long as a handshake may take. */
	HANDSHAKE_HALVED_MS = 10000,
	/* Against an equal connection, a handshake is not evicted for so long,
	 * and so many of the oldest are never evicted. */
	HANDSHAKE_SPARED_MS = 300,
	HANDSHAKE_SPARED_OLDEST = 32,
	HANDSHAKE_CHOICE_MAX = 128 + 1, /* connections to choose one from */
};

/* A connection whose handshake has not ended. */
struct handshake {
	struct ip address;
	bool is_known; /* an enrolled key was let in from its IP_SUBNET */
	/* Connections from each of its networks lately, with this one. */
	uint32_t recent[IP_LEVELS];
	time_ms since;
};

/* The connections from one network. */
struct handshake_rate {
	struct ip network;
	bool is_known; /* this account is for its known addresses */
	uint32_t recent;
	time_ms halved_at;
	struct token_bucket bucket;
};

/* All zeros: nobody has connected. */
struct handshake_limiter {
	/* One table for each level, so that many /64 displace no /48. An IPv4
	 * address is in the table of IP_SITE only. */
	struct handshake_rate rates[IP_LEVELS][HANDSHAKE_ADDRESSES_MAX];
	struct token_bucket all; /* the connections from all addresses */
	struct key_map keys;     /* the known addresses of each party */
	struct key_map known; /* the number of parties of each known address */
};

void handshake_limiter_free(struct handshake_limiter *limiter);
/* Count a new connection. Return false if its address connects too often. */
bool handshake_limiter_add(struct handshake_limiter *limiter,
	struct handshake *out, struct ip address, time_ms now);
/* An enrolled key was let in from this address. `key`: its share's party. */
void handshake_limiter_let_in(struct handshake_limiter *limiter,
	struct ip address, const struct key *key, time_ms now);
/* Choose the one of `count` > 0 connections to evict when there is one too
 * many: the oldest of the address that has connected most often. With IPv6, the
 * /48 is chosen first, then the /56 in it, then the /64; and all of them in the
 * fullest /32, if that has over a sixteenth of the slots. Known addresses are
 * not evicted while they have at most half of the slots. */
size_t handshake_limiter_choose(const struct handshake *list, size_t count);
/* The same for a list in order of age, whose last connection is new. If
 * that one is chosen, it is to wait for a free slot. After a server's restart,
 * thousands of clients come at once. If each evicted the oldest, no
 * handshake would have the time to end. */
size_t handshake_limiter_choose_or_wait(
	const struct handshake *list, size_t count);
/* Choose one of the connections whose handshake has ended: the newest of the
 * address that has the most. With IPv6, the /32 is chosen first, then the /48,
 * the /56 and the /64. Between equals, the newest connection goes. */
size_t handshake_limiter_choose_admitted(
	const struct handshake *list, size_t count);

#endif
