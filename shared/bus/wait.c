/* bus/wait.c -- wait for the first of several events, with few system calls.
 *
 * zmq_poll makes a system call for every socket each time it is called. So this
 * file polls the descriptors on which libzmq signals (ZMQ_FD) directly.
 *
 * These descriptors have a catch. libzmq clears the signal whenever it
 * processes events from its I/O thread, in a send as well as in a receive. So a
 * message may be waiting although the descriptor is silent. The descriptor is
 * reliable only after a read or a query has found no message. Such a socket is
 * called idle.
 */
#include "bus/internal.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>

#include "base/check.h"
#include "clock/clock.h"

enum { POLL_MAX = 2 * BUS_SOCKETS_MAX + 3 + CONTEXTS };

/* Return when a waiting request can be received, in ms; INT64_MAX: none
 * waits. */
static time_ms request_due_at(const struct bus_socket *socket)
{
	uint64_t at = socket->throttle == NULL
			      ? UINT64_MAX
			      : throttle_next_at(socket->throttle);

	if (at == UINT64_MAX)
		return INT64_MAX;
	return at <= clock_monotonic_us() ? 0 : (time_ms)(at / 1000 + 1);
}

/* Ask libzmq whether a message can be read, and update socket->idle. */
static bool can_read(struct bus_socket *socket)
{
	socket->idle = true;
	if (!watchdog_lock(socket))
		return false;
	socket->idle = !settings_can_read(socket->socket);
	if (socket->idle)
		watchdog_note_empty(socket);
	watchdog_unlock(socket);
	return !socket->idle;
}

/* Return the descriptor that signals subscriptions or connection events of a
 * server; -1: none. */
static int watched_fd(const struct bus_socket *socket)
{
	if (socket->kind == BUS_PUBLISH)
		return socket->fd;
	return socket->accepted != NULL ? socket->monitor_fd : -1;
}

/* Fill `items` with the descriptors to poll: the caller's sockets and file,
 * those of bus_wake, the watchdog and the ZAP handler, and those that the bus
 * watches. Return their number. */
static nfds_t poll_set(struct pollfd *items, const struct bus *bus,
	struct bus_socket *const *sockets, size_t count, int fd)
{
	nfds_t used = 0;

	for (size_t i = 0; i < count; i++)
		items[used++] = (struct pollfd){sockets[i]->fd, POLLIN, 0};
	items[used++] = (struct pollfd){fd, POLLIN, 0}; /* poll ignores -1 */
	items[used++] = (struct pollfd){bus->wake.fd, POLLIN, 0};
	items[used++] = (struct pollfd){watchdog_fd(bus->watchdog), POLLIN, 0};
	for (size_t i = 0; i < CONTEXTS; i++)
		items[used++] =
			(struct pollfd){bus->contexts[i].zap_fd, POLLIN, 0};
	for (size_t i = 0; i < bus->socket_count; i++)
		items[used++] =
			(struct pollfd){watched_fd(bus->sockets[i]), POLLIN, 0};
	return used;
}

/* Return the milliseconds until the deadline, or until a connection must be
 * opened again if that is sooner; -1: no limit. */
static int pause_of(const struct bus *bus, time_ms now, time_ms deadline)
{
	for (size_t i = 0; i < bus->socket_count; i++) {
		const struct bus_socket *socket = bus->sockets[i];
		time_ms at = link_due_at(socket, now);
		if (at < deadline)
			deadline = at;
		if (socket->has_long &&
			socket->looked_at + UNREAD_SOON_MS < deadline)
			deadline = socket->looked_at + UNREAD_SOON_MS;
	}

	if (deadline == INT64_MAX)
		return -1;
	if (deadline <= now)
		return 0;
	return deadline - now < INT_MAX ? (int)(deadline - now) : INT_MAX;
}

/* Look for other nodes' messages without an end. The proxy limits those to
 * public sockets, and the watchdog those to clients. */
static void limit_messages(struct bus_socket *socket, time_ms now)
{
	time_ms pause = socket->has_long ? UNREAD_SOON_MS : UNREAD_MS;

	if (socket->accepted == NULL || now < socket->looked_at + pause ||
		can_read(socket))
		return;
	socket->looked_at = now;
	socket->has_long = accepted_limit(socket);
}

/* Answer handshakes, read subscriptions and connection events, and reconnect.
 * `signalled` has the results of poll, from bus->wake on. True if bus_wake
 * was called, or the state of a connection has changed, since the last call. */
static bool serve(struct bus *bus, const struct pollfd *signalled, time_ms now)
{
	bool changed = signalled->revents != 0;

	if (changed)
		os_event_clear(&bus->wake);
	signalled++;
	bool has_events = signalled->revents != 0;
	if (has_events)
		watchdog_clear(bus->watchdog);
	for (size_t i = 0; i < CONTEXTS; i++) {
		struct bus_context *context = &bus->contexts[i];
		signalled++;
		if (signalled->revents != 0 || context->zap_waits)
			context->zap_waits =
				zap_serve(context->zap, &bus->policy);
	}
	for (size_t i = 0; i < bus->socket_count; i++) {
		struct bus_socket *socket = bus->sockets[i];
		signalled++;
		if (signalled->revents != 0 && socket->kind == BUS_PUBLISH)
			subscriptions_update(socket);
		else if (signalled->revents != 0 && socket->accepted != NULL)
			accepted_update(socket);
		else if (has_events && socket_is_client(socket))
			link_update(socket);
		limit_messages(socket, now);
		link_retry(socket, now);
		changed |= socket->link != socket->link_reported;
		socket->link_reported = socket->link;
		changed |= bus_link_is_turned_away(socket) &&
			   !socket->was_turned_away;
		socket->was_turned_away = bus_link_is_turned_away(socket);
	}
	return changed;
}

/* Set ready[i] for each socket that has a message, or a waiting request whose
 * turn has come. Query libzmq only for signalled sockets: is_any_readable has
 * just queried the others. Return true if any socket is ready. */
static bool find_ready(struct bus_socket *const *sockets, bool *ready,
	size_t count, const struct pollfd *signalled, time_ms now)
{
	bool any = false;

	for (size_t i = 0; i < count; i++) {
		struct bus_socket *socket = sockets[i];
		ready[i] = !socket->idle ||
			   (signalled[i].revents != 0 && can_read(socket)) ||
			   request_due_at(socket) <= now;
		socket->is_empty = !ready[i];
		any |= ready[i];
	}
	return any;
}

/* Query libzmq for each of these sockets that is not idle. Return true if one
 * has a message, or if handshakes are waiting. */
static bool is_any_readable(
	const struct bus *bus, struct bus_socket *const *sockets, size_t count)
{
	bool any = false;

	for (size_t i = 0; i < CONTEXTS; i++)
		any |= bus->contexts[i].zap_waits;
	for (size_t i = 0; i < bus->socket_count; i++) {
		struct bus_socket *socket = bus->sockets[i];
		if (socket->kind == BUS_PUBLISH && !socket->idle)
			subscriptions_update(socket);
	}
	for (size_t i = 0; i < count; i++)
		any |= !sockets[i]->idle && can_read(sockets[i]);
	return any;
}

bool bus_wait(struct bus *bus, struct bus_socket *const *sockets, bool *ready,
	size_t count, int fd, bool *fd_ready, time_ms timeout_ms)
{
	struct pollfd items[POLL_MAX];
	time_ms now = clock_monotonic();
	time_ms deadline = timeout_ms < 0 ? INT64_MAX : now + timeout_ms;

	CHECK(count <= BUS_SOCKETS_MAX);
	if (bus_is_inherited(bus))
		return false;
	for (;;) {
		nfds_t used = poll_set(items, bus, sockets, count, fd);
		bool readable = is_any_readable(bus, sockets, count);
		time_ms due = deadline;
		for (size_t i = 0; i < count; i++) {
			time_ms at = request_due_at(sockets[i]);
			due = at < due ? at : due;
		}
		int rc = poll(
			items, used, readable ? 0 : pause_of(bus, now, due));
		bool woken = rc < 0;
		CHECK(rc >= 0 || errno == EINTR);
		for (size_t i = 0; rc < 0 && i < used; i++)
			items[i].revents = 0;

		now = clock_monotonic();
		woken |= find_ready(sockets, ready, count, items, now);
		if (fd >= 0) {
			*fd_ready = items[count].revents != 0;
			woken |= *fd_ready;
		}
		woken |= serve(bus, &items[count + 1], now);
		if (woken)
			return true;
		if (now >= deadline)
			return false;
	}
}

bool bus_is_empty(const struct bus_socket *socket)
{
	return socket->is_empty;
}

void bus_wake(struct bus *bus)
{
	if (!bus_is_inherited(bus))
		os_event_set(&bus->wake);
}
