/* service/listener.h -- sockets for a setting HOST:PORT at which a service
 * receives HTTP or datagrams.
 *
 * A name is looked up once, here, and that can take seconds. So a service opens
 * its listener before its loop begins.
 */
#ifndef PERCH_SERVICE_LISTENER_H
#define PERCH_SERVICE_LISTENER_H

#include "inet/endpoint.h"
#include "service/options.h"

enum { LISTENER_SOCKETS_MAX = 8 };

struct service_listener {
	int fds[LISTENER_SOCKETS_MAX]; /* they do not block */
	size_t count;
	bool is_public; /* other machines can reach one of the sockets */
	/* HOST:PORT at which a program on this machine reaches the first one */
	char address[ENDPOINT_SIZE];
};

/* Open a UDP socket at each address of the setting's host that this machine
 * has. A failure ends the program, like any wrong setting. */
struct service_listener listener_open_udp(
	const struct options *options, const char *name);
/* The same for one TCP socket, at the first of these addresses. One is enough,
 * because a client of TCP notices a refusal, and tries the next address. */
struct service_listener listener_open_tcp(
	const struct options *options, const char *name);
void listener_close(struct service_listener *listener);

#endif
