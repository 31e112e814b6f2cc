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
 */
#include "bus/internal.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/tcp.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#include "base/check.h"
#include "clock/clock.h"

enum {
	LINK_EVENTS = ZMQ_EVENT_CONNECTED | ZMQ_EVENT_HANDSHAKE_SUCCEEDED |
		      ZMQ_EVENT_HANDSHAKE_FAILED_AUTH |
		      ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL |
		      ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL |
		      ZMQ_EVENT_DISCONNECTED | ZMQ_EVENT_CLOSED,
	/* A packet that was repeated so often is not lost by chance. */
	LOST_ATTEMPTS = 3,
	HEADERS = 40,    /* bytes of the IP and TCP headers */
	TIME_STAMP = 12, /* bytes of this option of TCP */
};

void link_close(struct bus_socket *socket)
{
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

static void on_event(struct bus_socket *socket, uint16_t event, int32_t value)
{
	time_ms pause = settings_reconnect_max(socket->kind);

	switch (event) {
	case ZMQ_EVENT_CONNECTED:
		socket->tcp_fd = value;
		socket->unread = (struct unread){0};
		socket->connected_at = clock_monotonic();
		socket->retry_at = socket->connected_at + LINK_RETRY_MS;
		/* Until this attempt has a result, the last one counts. */
		if (socket->link == BUS_LINK_DOWN)
			socket->link = BUS_LINK_SHAKING;
		return;
	case ZMQ_EVENT_HANDSHAKE_SUCCEEDED:
		socket->link = BUS_LINK_UP;
		socket->link_count++;
		return;
	case ZMQ_EVENT_HANDSHAKE_FAILED_AUTH:
		socket->link = BUS_LINK_REFUSED;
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
		break;
	case ZMQ_EVENT_CLOSED: /* no server listens; libzmq tries again */
		socket->link = BUS_LINK_DOWN;
		return;
	default: /* LINK_EVENTS excludes all other events */
		return;
	}

	socket->connected_at = 0;
	socket->retry_at = clock_monotonic() + pause;
}

void link_update(struct bus_socket *socket)
{
	uint16_t event;
	int32_t value;

	while (socket_monitor_next(socket->monitor, &event, &value))
		on_event(socket, event, value);
}

/* Copy the server's host. Return false if it is no name. */
static bool has_name(const struct bus_socket *socket, char host[NAME_SIZE])
{
	const char *begin = socket->endpoint + strlen("tcp://");
	struct in_addr address;

	snprintf(host, NAME_SIZE, "%.*s", (int)(strrchr(begin, ':') - begin),
		begin);
	return inet_pton(AF_INET, host, &address) != 1 &&
	       resolver_is_host(host);
}

/* Connect to an address of the server's name, if it is resolved by now. Choose
 * at random, because one of them may not answer. link_retry repeats what
 * fails. */
static void connect_by_name(struct bus_socket *socket)
{
	char host[NAME_SIZE], endpoint[BUS_ENDPOINT_SIZE];
	const struct resolver_answer *known;

	has_name(socket, host);
	socket->is_unresolved = !names_find(&socket->bus->names, host, &known);
	socket->has_address = known != NULL;
	if (known == NULL)
		return;
	snprintf(endpoint, sizeof(endpoint), "tcp://%s%s",
		known->addresses[clock_random() % known->count],
		strrchr(socket->endpoint, ':'));
	zmq_connect(socket->socket, endpoint);
}

enum err link_open(struct bus_socket *socket)
{
	char host[NAME_SIZE];
	bool is_name = has_name(socket, host);
	enum err err = ERR_IO;
	void *monitor = NULL;
	void *fresh = settings_socket(
		socket->bus, socket->kind, socket->server_curve);

	if (fresh == NULL)
		return ERR_IO;
	monitor = socket_monitor_open(socket->bus, fresh, LINK_EVENTS);
	if (monitor == NULL)
		goto out;
	for (size_t i = 0; i < socket->topic_count; i++) {
		const char *topic = socket->topics[i];
		CHECK(zmq_setsockopt(
			      fresh, ZMQ_SUBSCRIBE, topic, strlen(topic)) == 0);
	}
	if (!is_name && zmq_connect(fresh, socket->endpoint) != 0) {
		err = ERR_CONFIG;
		goto out;
	}
	link_close(socket);
	socket->socket = fresh;
	socket->fd = settings_fd(fresh);
	socket->idle = false;
	socket->monitor = monitor;
	socket->monitor_fd = settings_fd(monitor);
	socket->is_unresolved = false;
	socket->has_address = true;
	if (is_name) {
		names_ask(&socket->bus->names, host);
		connect_by_name(socket);
	}
	return ERR_OK;
out:
	socket_monitor_close(monitor, fresh);
	zmq_close(fresh);
	return err;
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

void link_limit(struct bus_socket *socket)
{
	if (socket->link == BUS_LINK_UP &&
		unread_look(&socket->unread, socket->tcp_fd))
		(void)link_reconnect(socket); /* without a file: try later */
}

void link_retry(struct bus_socket *socket, time_ms now)
{
	if (socket->is_unresolved)
		connect_by_name(socket);
	if (socket->link == BUS_LINK_UP || now < socket->retry_at)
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

bool bus_link_is_unresolved(const struct bus_socket *socket)
{
	return socket->is_unresolved;
}

uint32_t bus_link_count(const struct bus_socket *socket)
{
	return socket->link_count;
}

struct bus_traffic bus_link_traffic(const struct bus_socket *socket)
{
	struct tcp_info info = {0};
	socklen_t size = sizeof(info);

	/* libzmq's thread may just have closed this connection. Then this is an
	 * error, or for a moment describes another connection. */
	if (socket->link != BUS_LINK_UP ||
		getsockopt(socket->tcp_fd, IPPROTO_TCP, TCP_INFO, &info,
			&size) != 0)
		return (struct bus_traffic){0};
	bool has_time = (info.tcpi_options & TCPI_OPT_TIMESTAMPS) != 0;
	return (struct bus_traffic){
		.arrived = info.tcpi_bytes_acked,
		.packet_size = info.tcpi_snd_mss + HEADERS +
			       (has_time ? TIME_STAMP : 0),
		.loses_large = info.tcpi_retransmits >= LOST_ATTEMPTS &&
			       info.tcpi_sacked > 0,
	};
}
