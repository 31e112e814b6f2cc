/* sockets/listener.h -- sockets for a setting HOST:PORT at which a service
 * receives HTTP or datagrams.
 *
 * A name is looked up once, here, and that can take seconds. So a service opens
 * its listener before its loop begins.
 */
#ifndef PERCH_SOCKETS_LISTENER_H
#define PERCH_SOCKETS_LISTENER_H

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

/* Open a socket of this type (SOCK_STREAM, SOCK_DGRAM) at each address of the
 * setting's host. A failure ends the program, like any wrong setting. But the
 * exit code is 1 if the name is not found, or this machine has none of its
 * addresses: the network may be starting, so systemd must try again. */
struct service_listener listener_open(
	const struct options *options, const char *name, int type);
void listener_close(struct service_listener *listener);

#endif
