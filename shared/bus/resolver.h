/* bus/resolver.h -- resolve host names in a separate thread.
 *
 * getaddrinfo may take half a minute, and libzmq would call it in the thread
 * that moves all messages. So each name gets a thread of its own, which may run
 * longer than the owner of the resolver. Nothing ever waits for a name, not
 * even a node that stops.
 */
#ifndef PERCH_BUS_RESOLVER_H
#define PERCH_BUS_RESOLVER_H

#include "inet/ip.h"

enum { RESOLVER_ADDRESSES_MAX = 16 };

struct resolver;

struct resolver_answer {
	const char *failed; /* cause of the failure; NULL: resolved */
	size_t count;       /* at least 1 if resolved */
	struct ip addresses[RESOLVER_ADDRESSES_MAX]; /* the best first */
};

/* Add an address to an answer, unless it is there already or the answer is
 * full. */
void resolver_add(struct resolver_answer *out, struct ip address);

/* The function that resolves a name: it adds the addresses, or sets `failed`.
 * It runs in the resolver's thread. NULL: use resolver_ask_system. */
typedef void resolver_ask_fn(const char *host, struct resolver_answer *out);

/* Ask getaddrinfo, and wait for it. IPv6 and IPv4 addresses alternate, so a
 * family that does not work costs one attempt (RFC 8305, section 4). */
resolver_ask_fn resolver_ask_system;

/* Start to resolve a name. */
void resolver_open(
	struct resolver **out, const char *host, resolver_ask_fn *ask);
/* Return the answer, or NULL if there is none yet. Never waits. */
const struct resolver_answer *resolver_answer(const struct resolver *resolver);
/* Drop the answer, also if it is still to come. Never waits. */
void resolver_close(struct resolver **resolver);

#endif
