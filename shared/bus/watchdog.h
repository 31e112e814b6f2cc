/* bus/watchdog.h -- a thread that limits the memory which a server can take
 * from its client.
 *
 * libzmq's thread reads all that a server sends, also while the program does
 * something else. Its own limit is unsafe (settings.c), and counts neither
 * bytes nor the frames of an unfinished message. So there is one rule: if more
 * bytes have arrived for a client socket than the program has received, by more
 * than a limit, the watchdog closes the ZeroMQ socket. That frees its queue,
 * and link.c opens a new one when the program next waits.
 *
 * The kernel counts the bytes, and wakes the watchdog when some arrive. No
 * message passes through this thread. It does read libzmq's connection events,
 * because only they name the TCP socket, and keeps them for link.c.
 *
 * On a system that does not count the bytes (os/posix.c), there is no limit.
 */
#ifndef PERCH_BUS_WATCHDOG_H
#define PERCH_BUS_WATCHDOG_H

#include <sys/queue.h>

#include "bus/bus.h"

enum {
	/* libzmq reconnects, and reports that, while the program is away. With
	 * more events than these, the socket is closed, too. */
	WATCHDOG_EVENTS_MAX = 32,
	WATCHDOG_CLOSED = 0, /* an event besides ZMQ_EVENT_*; the last one */
};

struct link_event {
	uint16_t type; /* ZMQ_EVENT_*, or WATCHDOG_CLOSED */
	int32_t value;
};

/* The watchdog's part of a client socket. Its lock guards these fields, and the
 * socket's `socket`, `monitor` and `monitor_fd`. */
struct watched {
	LIST_ENTRY(bus_socket) link; /* while the ZeroMQ socket is open */
	uint64_t limit;              /* see bus_limit_unread */
	/* A duplicate of libzmq's TCP socket, or -1. It still has the count
	 * when libzmq has closed its own. */
	int tcp_fd;
	uint64_t earlier; /* bytes of the connections that have ended */
	uint64_t arrived; /* bytes of all connections, at the last look */
	uint64_t freed;   /* those that take no memory any more */
	time_ms looked_at;
	bool has_received; /* a frame, since the queue was last empty */
	struct link_event events[WATCHDOG_EVENTS_MAX];
	size_t event_count;
};

struct watchdog;

/* Start the thread. Return NULL if no file descriptor or thread is left. */
struct watchdog *watchdog_open(void);
/* End the thread. It must have no sockets. */
void watchdog_close(struct watchdog **watchdog);
/* Return a descriptor that is readable if a socket may have new events. Call
 * watchdog_clear before reading them. */
int watchdog_fd(const struct watchdog *watchdog);
void watchdog_clear(struct watchdog *watchdog);

/* Give a client a ZeroMQ socket that is not connected yet, and its monitor.
 * Close the former ones, and drop their events. NULL, NULL: only close. */
void watchdog_replace(struct bus_socket *socket, void *fresh, void *monitor);
/* Take the oldest connection event. Return false if there is none. */
bool watchdog_next_event(struct bus_socket *socket, struct link_event *out);

/* Return a new descriptor of a client socket's TCP connection, or -1. */
int watchdog_copy_connection(struct bus_socket *socket);

/* Call these around each use of socket->socket. False: the watchdog has closed
 * it, or the bus is inherited, and nothing is locked. For a server, they do
 * nothing. */
MUST_CHECK bool watchdog_lock(struct bus_socket *socket);
void watchdog_unlock(struct bus_socket *socket);
/* With the lock: note that a frame was received, or that none waits. */
void watchdog_note_frame(struct bus_socket *socket, size_t wire_bytes);
void watchdog_note_empty(struct bus_socket *socket);

#endif
