/* bus/link.c -- watch the connection of a client socket, and open a new one if
 * libzmq gives up.
 *
 * libzmq reconnects after a broken connection, but never after a handshake that
 * was refused or malformed. If a wallet is enrolled a minute late, or another
 * program holds the port for a moment, the socket would stay dead forever. So
 * each connection is watched, and a socket that stays down is replaced by a new
 * one.
 *
 * libzmq would resolve host names in the thread that moves all messages, and
 * every connection would wait for a slow name server. So names.h does it. A new
 * socket asks for the name again: the client follows a server that moves.
 *
 * libzmq would also use only one address of a name. So each address gets a new
 * socket in turn: at once if the last one has failed, else after a short time.
 */
#include "bus/internal.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "bus/listen.h"
#include "clock/clock.h"

enum {
	LINK_EVENTS = ZMQ_EVENT_CONNECTED | ZMQ_EVENT_HANDSHAKE_SUCCEEDED |
		      ZMQ_EVENT_HANDSHAKE_FAILED_AUTH |
		      ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL |
		      ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL |
		      ZMQ_EVENT_DISCONNECTED | ZMQ_EVENT_CLOSED,
	/* A packet that was repeated so often is not lost by chance. */
	LOST_ATTEMPTS = 3,
	REOPEN_MS = 200,  /* pause after the watchdog has closed a socket */
	RESOLVER_MS = 20, /* pause between two looks at an unresolved name */
	/* TCP and the handshake together get so many times a name's connect
	 * timeout. That is less than libperch waits, or it would never get past
	 * a program that accepts a connection and says nothing. */
	HANDSHAKE_TIMEOUT_FACTOR = 4,
};

void link_close(struct bus_socket *socket)
{
	if (socket_is_client(socket)) {
		watchdog_replace(socket, NULL, NULL);
		return;
	}
	if (socket->socket == NULL)
		return;
	socket_monitor_close(socket->monitor, socket->socket);
	zmq_close(socket->socket);
	socket->monitor = NULL;
	socket->socket = NULL;
}

/* Return why a handshake has ended without a reason from the server. error: the
 * errno that libzmq reports, which means nothing if libzmq's own time was
 * over. */
static enum bus_link broken_handshake(
	const struct bus_socket *socket, int32_t error)
{
	time_ms took = clock_monotonic() - socket->connected_at;

	if (took >= HANDSHAKE_MS - HANDSHAKE_MS / 10)
		return BUS_LINK_SHAKING;
	/* The proxy resets a connection for which it has no place. */
	return error == ECONNRESET ? BUS_LINK_FULL : BUS_LINK_WRONG_SERVER;
}

/* Return the entry of the server's name if it has several addresses, or
 * NULL. */
static struct server_name *find_choice(const struct bus_socket *socket)
{
	struct server_name *name = NULL;

	if (endpoint_has_name(&socket->endpoint))
		names_find(&socket->bus->names, socket->endpoint.name, &name);
	return name != NULL && name->answer.count > 1 ? name : NULL;
}

/* Start the time for socket->address. */
static void begin_turn(struct bus_socket *socket, bool begins_round)
{
	const struct server_name *name = find_choice(socket);

	socket->turn_at = INT64_MAX;
	if (name == NULL)
		return;
	if (begins_round || socket->untried == 0)
		socket->untried = name->answer.count;
	socket->untried--;
	socket->is_turned_away = false;
	socket->tried_at = clock_monotonic();
	socket->turn_at = socket->tried_at + name->connect_timeout_ms;
}

/* Add time for the handshake, because TCP has connected. */
static void extend_turn(struct bus_socket *socket)
{
	const struct server_name *name = find_choice(socket);

	if (name != NULL && socket->turn_at != INT64_MAX)
		socket->turn_at =
			socket->tried_at +
			HANDSHAKE_TIMEOUT_FACTOR * name->connect_timeout_ms;
}

/* Give up socket->address. The last one of a round keeps its time: this is the
 * pause between two rounds. */
static void end_turn(struct bus_socket *socket)
{
	if (socket->untried > 0 && socket->turn_at != INT64_MAX)
		socket->turn_at = 0;
}

/* Keep socket->address, because the server has answered there. */
static void keep_address(struct bus_socket *socket)
{
	struct server_name *name = find_choice(socket);

	if (name != NULL && socket->turn_at != INT64_MAX)
		name_note_success(name, socket->address,
			socket->connected_at - socket->tried_at);
	socket->turn_at = INT64_MAX;
}

static void on_event(struct bus_socket *socket, uint16_t event, int32_t value)
{
	time_ms pause = settings_reconnect_max(socket->kind);

	switch (event) {
	case ZMQ_EVENT_CONNECTED:
		socket->tcp_fd = value;
		socket->is_turned_away = false;
		socket->connected_at = clock_monotonic();
		socket->retry_at = socket->connected_at + LINK_RETRY_MS;
		extend_turn(socket);
		/* Until this attempt has a result, the last one counts. */
		if (socket->link == BUS_LINK_DOWN)
			socket->link = BUS_LINK_SHAKING;
		return;
	case ZMQ_EVENT_HANDSHAKE_SUCCEEDED:
		socket->link = BUS_LINK_UP;
		socket->link_count++;
		keep_address(socket);
		return;
	case ZMQ_EVENT_HANDSHAKE_FAILED_AUTH:
		socket->link = BUS_LINK_REFUSED;
		keep_address(socket);
		break;
	case ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL:
		socket->link = BUS_LINK_WRONG_SERVER;
		break;
	case ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL: /* libzmq tries again */
		socket->link = broken_handshake(socket, value);
		pause = LINK_RETRY_MS;
		break;
	case ZMQ_EVENT_DISCONNECTED:
		/* An earlier event has told the cause. */
		if (socket->connected_at == 0)
			return;
		/* libzmq does not report every failed handshake. */
		if (socket->link != BUS_LINK_UP) {
			socket->link = BUS_LINK_WRONG_SERVER;
			break;
		}
		socket->link = BUS_LINK_DOWN;
		pause = LINK_RETRY_MS;
		begin_turn(socket, true);
		break;
	case ZMQ_EVENT_CLOSED: /* no server listens; libzmq tries again */
		socket->link = BUS_LINK_DOWN;
		socket->is_turned_away = true;
		end_turn(socket);
		return;
	case WATCHDOG_CLOSED:
		socket->link = BUS_LINK_DOWN;
		socket->fd = -1;
		socket->turn_at = INT64_MAX;
		pause = REOPEN_MS;
		break;
	default: /* LINK_EVENTS excludes all other events */
		return;
	}

	socket->connected_at = 0;
	socket->retry_at = clock_monotonic() + pause;
	if (socket->link == BUS_LINK_DOWN)
		return;

	end_turn(socket);
	/* Each attempt postpones retry_at, but the server may have moved. */
	if (endpoint_has_name(&socket->endpoint) &&
		socket->retry_at > socket->renew_at)
		socket->retry_at = socket->renew_at;
}

void link_update(struct bus_socket *socket)
{
	struct link_event event;

	while (watchdog_next_event(socket, &event))
		on_event(socket, event.type, event.value);
}

/* Replace the ZeroMQ socket by one that is not connected yet. Return false if
 * no file descriptor is left: then the old one stays. */
static bool renew(struct bus_socket *socket)
{
	void *fresh = settings_socket(
		socket->bus, socket->kind, socket->server_curve);

	if (fresh == NULL)
		return false;
	void *monitor = socket_monitor_open(socket->bus, fresh, LINK_EVENTS);
	if (monitor == NULL) {
		zmq_close(fresh);
		return false;
	}
	for (size_t i = 0; i < socket->topic_count; i++) {
		const char *topic = socket->topics[i];
		CHECK(zmq_setsockopt(
			      fresh, ZMQ_SUBSCRIBE, topic, strlen(topic)) == 0);
	}

	socket->fd = settings_fd(fresh);
	watchdog_replace(socket, fresh, monitor);
	socket->idle = false;
	socket->connected_at = 0;
	socket->turn_at = INT64_MAX;
	return true;
}

/* Connect a new ZeroMQ socket. link_retry repeats what fails. */
static void connect_to(
	struct bus_socket *socket, struct ip address, bool begins_round)
{
	const struct endpoint to = endpoint_of(address, socket->endpoint.port);
	char text[ENDPOINT_SIZE];

	if (!watchdog_lock(socket))
		return;
	if (!ip_is_v4(address))
		settings_allow_ipv6(socket->socket);
	(void)RETRY(zmq_connect(socket->socket, endpoint_print(text, &to)));
	watchdog_unlock(socket);
	socket->address = address;
	begin_turn(socket, begins_round);
}

/* Connect to the server's name, if it is resolved by now. */
static void connect_by_name(struct bus_socket *socket)
{
	struct server_name *name;

	socket->is_unresolved =
		!names_find(&socket->bus->names, socket->endpoint.name, &name);
	socket->has_address = name != NULL;
	if (name != NULL)
		connect_to(socket, name_first(name), true);
}

enum err link_open(struct bus_socket *socket)
{
	if (!renew(socket))
		return ERR_IO;
	if (endpoint_has_name(&socket->endpoint)) {
		socket->renew_at = clock_monotonic() + LINK_RETRY_MS;
		names_ask(&socket->bus->names, socket->endpoint.name);
		connect_by_name(socket);
	} else {
		socket->has_address = true;
		connect_to(socket, socket->endpoint.ip, true);
	}
	return ERR_OK;
}

static void try_next_address(struct bus_socket *socket, time_ms now)
{
	struct server_name *name = find_choice(socket);

	socket->turn_at = INT64_MAX;
	if (name == NULL || !renew(socket))
		return; /* until retry_at */
	/* A refusal costs no time, and the server may only be restarting. */
	socket->has_silent_address |= !socket->is_turned_away;
	if (!socket->is_turned_away)
		name_note_failure(
			name, socket->address, now - socket->tried_at);
	connect_to(socket, name_next(name, socket->address), false);
}

bool link_reconnect(struct bus_socket *socket)
{
	enum bus_link before = socket->link;

	socket->link = BUS_LINK_DOWN;
	socket->retry_at = clock_monotonic() + LINK_RETRY_MS;
	if (link_open(socket) == ERR_OK)
		return true;
	socket->link = before;
	return false;
}

time_ms link_due_at(const struct bus_socket *socket, time_ms now)
{
	if (socket->link == BUS_LINK_UP)
		return INT64_MAX;
	time_ms at =
		socket->is_unresolved ? now + RESOLVER_MS : socket->turn_at;
	return at < socket->retry_at ? at : socket->retry_at;
}

void link_retry(struct bus_socket *socket, time_ms now)
{
	if (socket->is_unresolved)
		connect_by_name(socket);
	if (socket->link == BUS_LINK_UP)
		return;
	if (now >= socket->turn_at)
		try_next_address(socket, now);
	if (now < socket->retry_at)
		return;
	socket->retry_at = now + LINK_RETRY_MS;
	if (link_open(socket) != ERR_OK) /* no file descriptor: try later */
		return;
}

enum bus_link bus_link_state(const struct bus_socket *socket)
{
	return socket->link;
}

bool bus_link_has_address(const struct bus_socket *socket)
{
	return socket->has_address;
}

const char *bus_link_route_fault(const struct bus_socket *socket)
{
	const struct server_name *name = find_choice(socket);

	if (name != NULL)
		return ip_route_fault(
			name->answer.addresses, name->answer.count);
	return socket->has_address ? ip_route_fault(&socket->address, 1) : NULL;
}

bool bus_link_is_unresolved(const struct bus_socket *socket)
{
	return socket->is_unresolved;
}

bool bus_link_is_turned_away(const struct bus_socket *socket)
{
	return socket->is_turned_away && socket->untried == 0 &&
	       !socket->has_silent_address;
}

uint32_t bus_link_count(const struct bus_socket *socket)
{
	return socket->link_count;
}

struct bus_traffic bus_link_traffic(const struct bus_socket *socket)
{
	struct os_tcp tcp;

	/* libzmq's thread may just have closed this connection. Then this is an
	 * error, or for a moment describes another connection. */
	if (socket->link != BUS_LINK_UP || !os_tcp_read(&tcp, socket->tcp_fd))
		return (struct bus_traffic){0};
	return (struct bus_traffic){
		.arrived = tcp.bytes_acked,
		.packet_size =
			tcp.segment_size + listen_header_size(socket->address),
		.loses_large = tcp.retransmits >= LOST_ATTEMPTS && tcp.has_gap,
	};
}
