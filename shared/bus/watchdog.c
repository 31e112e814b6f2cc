/* bus/watchdog.c -- close a client socket that holds too many unread bytes. */
#include "bus/watchdog.h"

#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/check.h"
#include "bus/internal.h"
#include "os/os.h"

enum {
	/* Time between looks while bytes keep coming: 2.5 MB at 1 Gbit/s. */
	BUSY_MS = 20,
	/* The same without a signal. The kernel gives none if libzmq has read
	 * the bytes already, and the server reads nothing. */
	REST_MS = 5000,
};

struct watchdog {
	pthread_t thread;
	pthread_mutex_t lock;
	struct os_traffic traffic; /* the TCP sockets */
	struct os_event change;    /* for the thread: see the next fields */
	bool has_changed; /* `sockets` has, since the last poll began */
	bool stops;
	struct os_event news; /* for the program */
	LIST_HEAD(, bus_socket) sockets;
};

static void lock(struct watchdog *watchdog)
{
	CHECK(pthread_mutex_lock(&watchdog->lock) == 0);
}

static void unlock(struct watchdog *watchdog)
{
	CHECK(pthread_mutex_unlock(&watchdog->lock) == 0);
}

/* With the lock: let the thread poll the present monitors. */
static void note_change(struct watchdog *watchdog)
{
	if (!watchdog->has_changed)
		os_event_set(&watchdog->change);
	watchdog->has_changed = true;
}

/* ---- one socket; all with the lock ---- */

static void count_arrived(struct watched *self)
{
	uint64_t bytes;

	if (self->tcp_fd >= 0 && unread_count(&bytes, self->tcp_fd) &&
		self->earlier + bytes > self->arrived)
		self->arrived = self->earlier + bytes;
}

/* Return false if no file descriptor is left. */
static bool connection_begin(struct bus_socket *socket, int fd)
{
	struct watched *self = &socket->watched;

	self->tcp_fd = fcntl(fd, F_DUPFD_CLOEXEC, 0);
	return self->tcp_fd >= 0 &&
	       os_traffic_add(&socket->bus->watchdog->traffic, self->tcp_fd);
}

static void connection_end(struct bus_socket *socket)
{
	struct watched *self = &socket->watched;

	if (self->tcp_fd < 0)
		return;
	count_arrived(self);
	self->earlier = self->arrived;
	os_traffic_remove(&socket->bus->watchdog->traffic, self->tcp_fd);
	close(self->tcp_fd);
	self->tcp_fd = -1;
}

static void socket_close(struct bus_socket *socket)
{
	socket->watched.event_count = 0;
	if (socket->socket == NULL)
		return;
	connection_end(socket);
	socket->watched.freed = socket->watched.arrived;
	LIST_REMOVE(socket, watched.link);
	note_change(socket->bus->watchdog);
	socket_monitor_close(socket->monitor, socket->socket);
	zmq_close(socket->socket);
	socket->monitor = NULL;
	socket->socket = NULL;
}

static void report(struct bus_socket *socket, struct link_event event)
{
	socket->watched.events[socket->watched.event_count++] = event;
	os_event_set(&socket->bus->watchdog->news);
}

/* To end only the connection would be too little: libzmq would keep the queue,
 * and connect again. */
static void cut(struct bus_socket *socket)
{
	socket_close(socket);
	report(socket, (struct link_event){.type = WATCHDOG_CLOSED});
}

/* Return false if the socket cannot be watched any longer. libzmq reports the
 * end of a connection before it closes the descriptor. So a duplicate is the
 * right one if no end has been reported after it was made. */
static bool read_events(struct bus_socket *socket)
{
	struct link_event event;
	int fd = -1; /* a connection that has begun in this call */
	bool was_up = false, is_tried = false, is_watched = false;

	for (;;) {
		if (!socket_monitor_next(
			    socket->monitor, &event.type, &event.value)) {
			if (fd < 0 || is_tried)
				return fd < 0 || is_watched;
			is_watched = connection_begin(socket, fd);
			is_tried = true;
			continue;
		}
		if (socket->watched.event_count == WATCHDOG_EVENTS_MAX)
			return false;
		report(socket, event);
		was_up |= event.type == ZMQ_EVENT_HANDSHAKE_SUCCEEDED;
		if (event.type != ZMQ_EVENT_CONNECTED &&
			event.type != ZMQ_EVENT_DISCONNECTED)
			continue;

		/* A connection has come and gone, with uncounted messages. */
		if (fd >= 0 && was_up)
			return false;
		connection_end(socket);
		fd = event.type == ZMQ_EVENT_CONNECTED ? event.value : -1;
		was_up = is_tried = false;
	}
}

static bool is_over_limit(struct watched *self, time_ms now)
{
	uint64_t pings = (uint64_t)(now - self->looked_at) * UNREAD_IDLE / 1000;

	self->looked_at = now;
	count_arrived(self);

	/* The begin of a message can be freed twice (watchdog_note_empty). As a
	 * credit, that would let a server raise its limit without end. */
	if (self->arrived <= self->freed) {
		self->freed = self->arrived;
		return false;
	}

	/* A connection may carry only libzmq's heartbeats, for years. */
	uint64_t unread = self->arrived - self->freed;
	self->freed += pings < unread ? pings : unread;
	return self->arrived - self->freed > self->limit;
}

/* ---- the thread ---- */

enum { POLL_CHANGE, POLL_TRAFFIC, POLL_MONITORS };

/* Fill `items` with the descriptors to poll. Return their number. */
static nfds_t watch_set(
	struct pollfd *items, struct watchdog *watchdog, bool is_busy)
{
	const struct bus_socket *socket = LIST_FIRST(&watchdog->sockets);
	nfds_t used = POLL_MONITORS;

	if (watchdog->has_changed)
		os_event_clear(&watchdog->change);
	watchdog->has_changed = false;

	items[POLL_CHANGE] = (struct pollfd){watchdog->change.fd, POLLIN, 0};
	items[POLL_TRAFFIC] =
		(struct pollfd){is_busy ? -1 : watchdog->traffic.fd, POLLIN, 0};
	for (; socket != NULL; socket = LIST_NEXT(socket, watched.link))
		items[used++] = (struct pollfd){socket->monitor_fd, POLLIN, 0};
	return used;
}

/* `monitors` has the results of poll. They are in the order of the sockets,
 * unless those have changed meanwhile. */
static void look(struct watchdog *watchdog, const struct pollfd *monitors)
{
	struct bus_socket *next = LIST_FIRST(&watchdog->sockets);
	time_ms now = clock_monotonic();

	os_traffic_clear(&watchdog->traffic);
	for (size_t i = 0; next != NULL; i++) {
		struct bus_socket *socket = next;
		bool has_events =
			watchdog->has_changed || monitors[i].revents != 0;

		next = LIST_NEXT(socket, watched.link);
		if ((has_events && !read_events(socket)) ||
			is_over_limit(&socket->watched, now))
			cut(socket);
	}
}

static void *run(void *context)
{
	struct watchdog *watchdog = context;
	struct pollfd items[POLL_MONITORS + BUS_SOCKETS_MAX];
	time_ms woken_at = 0;
	bool is_busy = false;

	lock(watchdog);
	while (!watchdog->stops) {
		nfds_t used = watch_set(items, watchdog, is_busy);

		unlock(watchdog);
		(void)poll(items, used, is_busy ? BUSY_MS : REST_MS);
		time_ms now = clock_monotonic();
		is_busy = now - woken_at < BUSY_MS;
		woken_at = now;

		lock(watchdog);
		look(watchdog, items + POLL_MONITORS);
	}
	unlock(watchdog);
	return NULL;
}

static void watchdog_free(struct watchdog *watchdog)
{
	os_traffic_close(&watchdog->traffic);
	os_event_close(&watchdog->change);
	os_event_close(&watchdog->news);
	pthread_mutex_destroy(&watchdog->lock);
	free(watchdog);
}

struct watchdog *watchdog_open(void)
{
	struct watchdog *watchdog = calloc(1, sizeof(*watchdog));

	CHECK(watchdog != NULL);
	CHECK(pthread_mutex_init(&watchdog->lock, NULL) == 0);
	bool is_open = os_traffic_open(&watchdog->traffic);
	is_open &= os_event_open(&watchdog->change);
	is_open &= os_event_open(&watchdog->news);

	if (is_open && os_thread_start(&watchdog->thread, run, watchdog))
		return watchdog;
	watchdog_free(watchdog);
	return NULL;
}

void watchdog_close(struct watchdog **watchdog)
{
	struct watchdog *closed = *watchdog;

	if (closed == NULL)
		return;
	lock(closed);
	closed->stops = true;
	note_change(closed);
	unlock(closed);

	CHECK(pthread_join(closed->thread, NULL) == 0);
	CHECK(LIST_EMPTY(&closed->sockets));
	watchdog_free(closed);
	*watchdog = NULL;
}

/* ---- for the program's thread ---- */

int watchdog_fd(const struct watchdog *watchdog)
{
	return watchdog->news.fd;
}

void watchdog_clear(struct watchdog *watchdog)
{
	os_event_clear(&watchdog->news);
}

void watchdog_replace(struct bus_socket *socket, void *fresh, void *monitor)
{
	struct watchdog *watchdog = socket->bus->watchdog;

	lock(watchdog);
	socket_close(socket);
	if (fresh != NULL) {
		socket->socket = fresh;
		socket->monitor = monitor;
		socket->monitor_fd = settings_fd(monitor);
		socket->watched.looked_at = clock_monotonic();
		LIST_INSERT_HEAD(&watchdog->sockets, socket, watched.link);
		note_change(watchdog);
	}
	unlock(watchdog);
}

/* A child of fork has no watchdog thread: see bus_is_inherited. */
static bool is_inherited(const struct bus_socket *socket)
{
	return socket->bus->fork_count != os_fork_count();
}

bool watchdog_next_event(struct bus_socket *socket, struct link_event *out)
{
	struct watched *self = &socket->watched;

	if (is_inherited(socket))
		return false;
	lock(socket->bus->watchdog);
	bool found = self->event_count > 0;
	if (found) {
		*out = self->events[0];
		memmove(self->events, self->events + 1,
			--self->event_count * sizeof(self->events[0]));
	}
	unlock(socket->bus->watchdog);
	return found;
}

int watchdog_copy_connection(struct bus_socket *socket)
{
	if (!socket_is_client(socket) || !watchdog_lock(socket))
		return -1;
	int fd = socket->watched.tcp_fd;
	if (fd >= 0)
		fd = fcntl(fd, F_DUPFD_CLOEXEC, 0);
	watchdog_unlock(socket);
	return fd;
}

/* In a child of fork, the lock may belong to a thread that does not exist. */
bool watchdog_lock(struct bus_socket *socket)
{
	if (!socket_is_client(socket))
		return true;
	if (is_inherited(socket))
		return false;
	lock(socket->bus->watchdog);
	if (socket->socket != NULL)
		return true;
	unlock(socket->bus->watchdog);
	return false;
}

void watchdog_unlock(struct bus_socket *socket)
{
	if (socket_is_client(socket))
		unlock(socket->bus->watchdog);
}

void watchdog_note_frame(struct bus_socket *socket, size_t wire_bytes)
{
	socket->watched.freed += wire_bytes;
	socket->watched.has_received = true;
}

/* Handshakes, and messages of a topic that has ended, are never received. They
 * must not add up. This also forgets the begin of the next message, but only
 * once. So a socket holds twice its limit at most. */
void watchdog_note_empty(struct bus_socket *socket)
{
	struct watched *self = &socket->watched;

	if (self->has_received && self->freed < self->arrived)
		self->freed = self->arrived;
	self->has_received = false;
}

void bus_limit_unread(struct bus_socket *socket, size_t bytes)
{
	CHECK(socket_is_client(socket));
	if (is_inherited(socket))
		return;
	lock(socket->bus->watchdog);
	socket->watched.limit = bytes;
	unlock(socket->bus->watchdog);
}

uint64_t bus_link_bytes(struct bus_socket *socket)
{
	CHECK(socket_is_client(socket));
	if (is_inherited(socket))
		return socket->watched.arrived;
	lock(socket->bus->watchdog);
	count_arrived(&socket->watched);
	uint64_t bytes = socket->watched.arrived;
	unlock(socket->bus->watchdog);
	return bytes;
}
