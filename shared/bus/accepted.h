/* bus/accepted.h -- the connections that a server socket has accepted, as
 * libzmq's monitor reports them.
 *
 * Only the socket for other nodes needs this, because it has no proxy. The
 * connections show which clients expect another server key
 * (handshake_failures.h). They also limit how many strangers begin a handshake
 * (handshake_limiter.h), and what a member sends.
 */
#ifndef PERCH_BUS_ACCEPTED_H
#define PERCH_BUS_ACCEPTED_H

#include "bus/bus.h"

struct accepted;

enum {
	/* Unfinished handshakes with the socket for other nodes: twice as many
	 * as a network has members. */
	ACCEPTED_PENDING_MAX = 128,
};

/* Watch the connections of a server socket. Without a free file descriptor,
 * clients that expect another server key are not reported. */
void accepted_watch(struct bus_socket *server);
void accepted_free(struct accepted *accepted);
/* Read the events of a server socket's monitor. Call this soon after they
 * happen, while the client is still connected: its address cannot be found
 * later. */
void accepted_update(struct bus_socket *server);

/* Note that a message came from this connection. fd: as libzmq reports it. If
 * the message has several frames, as no node sends them, disconnect. */
void accepted_received(struct bus_socket *server, int fd, bool has_several);
/* Disconnect clients that send a message without an end (unread.h). True if one
 * may be such a client, so look again soon. */
bool accepted_limit(struct bus_socket *server);

#endif
