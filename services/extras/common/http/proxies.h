/* http/proxies.h -- finds the address of a client behind a trusted proxy. */
#ifndef PERCH_HTTP_PROXIES_H
#define PERCH_HTTP_PROXIES_H

#include "base/err.h"
#include "inet/ip.h"

enum { PROXIES_MAX = 16 };

struct proxies {
	size_t count;
	struct ip addresses[PROXIES_MAX];
};

/* Read addresses that spaces separate. NULL: there are none. False: one is
 * malformed, or there are more than PROXIES_MAX. */
MUST_CHECK bool proxies_parse(struct proxies *out, const char *text);
bool proxies_have(const struct proxies *proxies, struct ip address);
/* Return the client for which `peer` sends a request. `forwarded` is the last
 * line X-Forwarded-For. Each proxy appends the address of its own peer there,
 * and a client can write anything before that. So the last address counts that
 * is no trusted proxy. A malformed one leaves the proxy as the client. */
struct ip proxies_client(
	const struct proxies *proxies, struct ip peer, struct view forwarded);

#endif
