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

#include "base/check.h"
#include "bus/internal.h"

/* A connection, and whether it is open. */
struct accepted_client {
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
	struct accepted_client *clients; /* index: the file descriptor */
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

void accepted_free(struct accepted *accepted)
{
	if (accepted != NULL)
		free(accepted->clients);
	free(accepted);
}

/* Return the client with this descriptor, or NULL. */
static struct accepted_client *client_of(struct accepted *accepted, int fd)
{
	return fd >= 0 && (size_t)fd < accepted->count ? &accepted->clients[fd]
						       : NULL;
}

static void make_room(struct accepted *accepted, int fd)
{
	size_t count = accepted->count;

	if ((size_t)fd < count)
		return;
	accepted->count = 2 * (size_t)fd + 64;
	accepted->clients = realloc(accepted->clients,
		accepted->count * sizeof(*accepted->clients));
	CHECK(accepted->clients != NULL);
	memset(accepted->clients + count, 0,
		(accepted->count - count) * sizeof(*accepted->clients));
}

static void disconnect(struct accepted_client *client, int fd)
{
	shutdown(fd, SHUT_RDWR);
	client->is_open = false;
}

/* ---- strangers at the socket for other nodes ---- */

/* If too many handshakes have begun, end one. */
static void limit_pending(struct accepted *accepted, time_ms now)
{
	struct handshake handshakes[ACCEPTED_PENDING_MAX + 1];
	int fds[ACCEPTED_PENDING_MAX + 1];
	size_t count = 0;

	for (size_t fd = 0; fd < accepted->count; fd++) {
		const struct accepted_client *client = &accepted->clients[fd];
		if (!client->is_open || client->has_sent ||
			now >= client->handshake.since + PEER_HANDSHAKE_MS)
			continue;
		CHECK(count <= ACCEPTED_PENDING_MAX);
		handshakes[count] = client->handshake;
		fds[count++] = (int)fd;
	}
	if (count <= ACCEPTED_PENDING_MAX)
		return;
	int fd = fds[handshake_limiter_choose(handshakes, count)];
	disconnect(&accepted->clients[fd], fd);
}

/* Store the client's address now: the proxy has it only while the client is
 * connected. */
static void on_accepted(struct bus_socket *server, int fd, time_ms now)
{
	struct accepted *accepted = server->accepted;
	union socket_address from;
	socklen_t size = sizeof(from);

	make_room(accepted, fd);
	struct accepted_client *client = &accepted->clients[fd];
	*client = (struct accepted_client){.update = accepted->update};
	/* The descriptor may be any other socket by now. */
	if (getpeername(fd, &from.any, &size) != 0 ||
		(from.any.sa_family != AF_INET &&
			from.any.sa_family != AF_INET6))
		return;
	client->is_open = true;
	client->address = socket_address_ip(&from.any);
	if (server->kind != BUS_PEER_SERVER) {
		client->address = proxy_client_address(
			server->bus->proxy, client->address);
		return;
	}

	if (handshake_limiter_add(&server->bus->limiter, &client->handshake,
		    client->address, now))
		limit_pending(accepted, now);
	else
		disconnect(client, fd);
}

/* ---- events ---- */

static void on_end(struct bus_socket *server, int fd)
{
	struct accepted *accepted = server->accepted;
	struct accepted_client *client = client_of(accepted, fd);

	if (client == NULL)
		return;
	client->is_open = false;
	if (accepted->failed && !ip_is_any(client->address) &&
		client->update != accepted->update)
		failures_add(&server->bus->failures, client->address,
			FAILURE_SERVER_KEY);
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
	struct bus_socket *server, struct accepted_client *client, int fd)
{
	disconnect(client, fd);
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
		refuse_frames(server, client, fd);
}

bool accepted_limit(struct bus_socket *server)
{
	struct accepted *accepted = server->accepted;
	bool is_long = false;

	for (size_t fd = 0; fd < accepted->count; fd++) {
		struct accepted_client *client = &accepted->clients[fd];
		if (client->is_open && unread_look(&client->unread, (int)fd))
			refuse_frames(server, client, (int)fd);
		is_long |= client->is_open && unread_is_long(&client->unread);
	}
	return is_long;
}
