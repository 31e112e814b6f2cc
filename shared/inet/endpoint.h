/* inet/endpoint.h -- the one parser of HOST:PORT and tcp://HOST:PORT.
 *
 * HOST is a name, an IPv4 address, or an IPv6 address in brackets. The parser
 * returns one spelling for each host, so endpoints are compared after parsing,
 * never as texts.
 */
#ifndef PERCH_INET_ENDPOINT_H
#define PERCH_INET_ENDPOINT_H

#include "inet/ip.h"

enum { ENDPOINT_SIZE = 128 }; /* bytes of tcp://HOST:PORT, with the NUL */

struct endpoint {
	char name[ENDPOINT_SIZE]; /* lower case; empty: the host is `ip` */
	struct ip ip;
	uint16_t port;
};

enum endpoint_use {
	ENDPOINT_CONNECT, /* others must be able to connect to it */
	/* The host may also be *, 0.0.0.0 or [::]; * is the same as [::]. The
	 * port may be * or 0, which is 0: any free port. */
	ENDPOINT_LISTEN,
};

/* Parse tcp://HOST:PORT. Return NULL, or a sentence with the cause and the fix.
 * It is in English, and po.h has its translation. */
MUST_CHECK const char *endpoint_parse(
	struct endpoint *out, struct view text, enum endpoint_use use);
/* The same for HOST:PORT. */
MUST_CHECK const char *endpoint_parse_bare(
	struct endpoint *out, struct view text, enum endpoint_use use);

struct endpoint endpoint_of(struct ip ip, uint16_t port);
bool endpoint_has_name(const struct endpoint *endpoint);
bool endpoint_equal(const struct endpoint *a, const struct endpoint *b);

/* Write tcp://HOST:PORT, as endpoint_parse reads it. Return `out`. */
const char *endpoint_print(
	char out[ENDPOINT_SIZE], const struct endpoint *endpoint);
/* The same for HOST:PORT. */
const char *endpoint_print_bare(
	char out[ENDPOINT_SIZE], const struct endpoint *endpoint);

#endif
