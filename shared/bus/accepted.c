/* bus/accepted.c -- watch the connections of a server socket.
 *
 * For a failed handshake, libzmq's monitor reports three events: accepted,
 * failed, and immediately afterwards disconnected. The first and the last one
 * contain a file descriptor, but not the client's address. So we get the
 * address from the descriptor after the first event. Another connection may
 * have this descriptor by then: the address is certain only if the disconnect
 * was not reported yet. A client that disconnects sooner is missed, but clients
 * try again.
 *
 * For the same reason, we may disconnect the wrong one. Then its client
 * connects again.
 */
#include "bus/accepted.h"

#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>

#include "base/check.h"
#include "bus/internal.h"

/* A connection, and whether it is open. */
struct accepted_client {
	LIST_ENTRY(accepted_client) link;
	int fd;
	bool is_open;
	bool has_sent; /* a message came, so its handshake has ended */
	struct handshake handshake;
	uint64_t update;
	struct ip address; /* all zeros: unknown */
	struct unread unread;
};

struct accepted {
	bool failed;     /* the last event was a failed handshake */
	uint64_t update; /* number of calls of accepted_update */
	size_t count;
	struct accepted_client **by_fd; /* `count` pointers, or NULL */
	/* The descriptors of a few peers lie among those of many clients. */
	LIST_HEAD(, accepted_client) clients;
};

void accepted_watch(struct bus_socket *server)
{
	server->monitor = socket_monitor_open(server->bus, server->socket,
		ZMQ_EVENT_ACCEPTED | ZMQ_EVENT_DISCONNECTED |
			ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL);
	if (server->monitor == NULL)
		return;
	server->monitor_fd = settings_fd(server->monitor);
	server->accepted = calloc(1, sizeof(*server->accepted));
	CHECK(server->accepted != NULL);
}

/* Return the client with this descriptor, or NULL. */
static struct accepted_client *client_of(struct accepted *accepted, int fd)
{
	return fd >= 0 && (size_t)fd < accepted->count ? accepted->by_fd[fd]
						       : NULL;
}

static void forget(struct accepted *accepted, struct accepted_client *client)
{
	accepted->by_fd[client->fd] = NULL;
	LIST_REMOVE(client, link);
	free(client);
}

void accepted_free(struct accepted *accepted)
{
	if (accepted == NULL)
		return;
	for (size_t fd = 0; fd < accepted->count; fd++)
		free(accepted->by_fd[fd]);
	free(accepted->by_fd);
	free(accepted);
}

static struct accepted_client *add_client(struct accepted *accepted, int fd)
{
	struct accepted_client *client = calloc(1, sizeof(*client));
	size_t count = accepted->count;

	if ((size_t)fd >= count) {
		accepted->count = 2 * (size_t)fd + 64;
		accepted->by_fd = realloc(
			accepted->by_fd, accepted->count * sizeof(client));
		CHECK(accepted->by_fd != NULL);
		memset(accepted->by_fd + count, 0,
			(accepted->count - count) * sizeof(client));
	}
	if (accepted->by_fd[fd] != NULL)
		forget(accepted, accepted->by_fd[fd]);

	CHECK(client != NULL);
	client->fd = fd;
	client->update = accepted->update;
	LIST_INSERT_HEAD(&accepted->clients, client, link);
	return accepted->by_fd[fd] = client;
}

static void disconnect(struct accepted_client *client)
{
	shutdown(client->fd, SHUT_RDWR);
	client->is_open = false;
}

/* ---- strangers at the socket for other nodes ---- */

/* If too many handshakes have begun, end one. */
static void limit_pending(struct accepted *accepted, time_ms now)
{
	struct handshake handshakes[ACCEPTED_PENDING_MAX + 1];
	struct accepted_client *pending[ACCEPTED_PENDING_MAX + 1], *client;
	size_t count = 0;

	LIST_FOREACH (client, &accepted->clients, link) {
		if (!client->is_open || client->has_sent ||
			now >= client->handshake.since + PEER_HANDSHAKE_MS)
			continue;
		CHECK(count <= ACCEPTED_PENDING_MAX);
		handshakes[count] = client->handshake;
		pending[count++] = client;
	}
	if (count <= ACCEPTED_PENDING_MAX)
		return;
	disconnect(pending[handshake_limiter_choose(handshakes, count)]);
}

/* Store the client's address now: the kernel has it only while the client is
 * connected. */
static void on_accepted(struct bus_socket *server, int fd, time_ms now)
{
	struct accepted *accepted = server->accepted;
	union socket_address from = {0};
	socklen_t size = sizeof(from);

	struct accepted_client *client = add_client(accepted, fd);
	/* The descriptor may be any other socket by now. */
	if (getpeername(fd, &from.any, &size) != 0 ||
		(from.any.sa_family != AF_INET &&
			from.any.sa_family != AF_INET6))
		return;
	client->is_open = true;
	client->address = socket_address_ip(&from.any);

	if (handshake_limiter_add(&server->bus->limiter, &client->handshake,
		    client->address, now))
		limit_pending(accepted, now);
	else
		disconnect(client);
}

/* ---- events ---- */

static void on_end(struct bus_socket *server, int fd)
{
	struct accepted *accepted = server->accepted;
	struct accepted_client *client = client_of(accepted, fd);

	if (client == NULL)
		return;
	if (accepted->failed && !ip_is_any(client->address) &&
		client->update != accepted->update)
		failures_add(&server->bus->failures, client->address,
			FAILURE_SERVER_KEY);
	forget(accepted, client);
}

void accepted_update(struct bus_socket *server)
{
	struct accepted *accepted = server->accepted;
	time_ms now = clock_monotonic();
	uint16_t event;
	int32_t fd;

	accepted->update++;
	while (socket_monitor_next(server->monitor, &event, &fd)) {
		if (event == ZMQ_EVENT_ACCEPTED && fd >= 0)
			on_accepted(server, fd, now);
		else if (event == ZMQ_EVENT_DISCONNECTED)
			on_end(server, fd);
		accepted->failed = event == ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL;
	}
}

/* ---- messages ---- */

static void refuse_frames(
	struct bus_socket *server, struct accepted_client *client)
{
	disconnect(client);
	failures_add(&server->bus->failures, client->address, FAILURE_FRAMES);
}

void accepted_received(struct bus_socket *server, int fd, bool has_several)
{
	if (server->accepted == NULL)
		return;
	struct accepted_client *client = client_of(server->accepted, fd);
	if (client == NULL)
		return;
	client->has_sent = true;
	client->unread.is_read = true;
	if (has_several && client->is_open)
		refuse_frames(server, client);
}

bool accepted_limit(struct bus_socket *server)
{
	struct accepted *accepted = server->accepted;
	struct accepted_client *client;
	bool is_long = false;

	LIST_FOREACH (client, &accepted->clients, link) {
		if (client->is_open && unread_look(&client->unread, client->fd))
			refuse_frames(server, client);
		is_long |= client->is_open && unread_is_long(&client->unread);
	}
	return is_long;
}
