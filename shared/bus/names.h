/* bus/names.h -- the addresses of the servers' host names.
 *
 * A name server may be slow or down while the servers work. So the last known
 * addresses of a name are used at once, and new ones at the next attempt to
 * connect.
 *
 * Only some addresses of a name may work: the server listens on one family, or
 * the way of the other one drops packets without a report. A socket tries them
 * in turn (link.c). The entry of the name keeps the result for the next socket.
 */
#ifndef PERCH_BUS_NAMES_H
#define PERCH_BUS_NAMES_H

#include "bus/resolver.h"
#include "inet/endpoint.h"

enum {
	NAMES_MAX = 128,
	/* Time for TCP to connect before the next address is tried. It grows
	 * while nothing answers, because the server may be far away. The
	 * maximum is below the time that libperch waits for a machine. */
	NAME_CONNECT_TIMEOUT_MIN_MS = 400,
	NAME_CONNECT_TIMEOUT_MAX_MS = 2000,
};

struct server_name {
	char host[ENDPOINT_SIZE];      /* empty: unused */
	struct resolver *resolver;     /* NULL: it is not being resolved */
	struct resolver_answer answer; /* the last one with addresses */
	struct ip first; /* the address to try first, if it has that one */
	time_ms connect_timeout_ms;
};

struct names {
	struct server_name items[NAMES_MAX];
	size_t replaced;
};

/* Begin to resolve this name, unless that goes on already. */
void names_ask(struct names *names, const char *host);
/* Find the last known addresses of a name. Return false while it is being
 * resolved for the first time. `out` is NULL if that has failed. */
bool names_find(
	struct names *names, const char *host, struct server_name **out);
void names_close(struct names *names);

/* Return the address with which a socket begins. */
struct ip name_first(const struct server_name *name);
/* Return the address to try after this one. */
struct ip name_next(const struct server_name *name, struct ip address);
/* Report that the server is at this address. TCP took so long to connect. */
void name_note_success(
	struct server_name *name, struct ip address, time_ms took_ms);
/* Report that nothing, or another program, has answered at this address. */
void name_note_failure(
	struct server_name *name, struct ip address, time_ms waited_ms);

#endif
