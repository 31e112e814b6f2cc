/* bus/internal.h -- data and functions shared by the files of the bus. */
#ifndef PERCH_BUS_INTERNAL_H
#define PERCH_BUS_INTERNAL_H

#include <zmq.h>

#include "bus/accepted.h"
#include "bus/bus.h"
#include "bus/throttle.h"
#include "bus/handshake_failures.h"
#include "bus/key_table.h"
#include "bus/names.h"
#include "bus/handshake_limiter.h"
#include "bus/proxy.h"
#include "bus/unread.h"
#include "bus/watchdog.h"
#include "bus/zap.h"
#include "os/platform.h"
#include "os/retry.h"

enum {
	HANDSHAKE_MS = 10000,     /* longest time for a handshake */
	PEER_HANDSHAKE_MS = 3000, /* the same with another node */
	/* Time that libzmq gets to connect or to shake hands by itself: longer
	 * than its pause before an attempt and the attempt together. */
	LINK_RETRY_MS = 12000,
};

/* With ZMQ_ZERO_COPY_RECV, a waiting message keeps the whole buffer into which
 * it was read. Then a limit on bytes would not limit memory. The header
 * declares this option only with draft features. */
enum { ZERO_COPY_RECV = 10 };

/* A ZeroMQ context: an I/O thread, and a ZAP handler for its connections. */
struct bus_context {
	void *zmq; /* NULL: not open */
	void *zap;
	int zap_fd;
	bool zap_waits; /* more handshakes may be waiting */
};

/* Publishers have their own context, whose I/O thread has a low priority. */
enum { CONTEXT_MAIN, CONTEXT_PUBLISH, CONTEXTS };

struct bus {
	struct bus_context contexts[CONTEXTS];
	struct os_event wake; /* bus_wake sets it */
	struct curve_pair curve;
	struct key_table keys;
	struct zap_policy policy;
	struct proxy *proxy; /* proxy in front of the public sockets, or NULL */
	struct watchdog *watchdog;
	struct bus_socket *sockets[BUS_SOCKETS_MAX];
	size_t socket_count;
	uint32_t name_next; /* number for the next inproc endpoint */
	struct handshake_failures failures;
	struct handshake_limiter limiter; /* at the socket for other nodes */
	struct names names;
	unsigned fork_count; /* os_fork_count at bus_open */
	bool omits_pings;    /* see bus_omit_pings */
};

struct bus_socket {
	struct bus *bus;
	enum bus_kind kind;
	void *socket;  /* clients: see watchdog_lock */
	int fd;        /* descriptor on which libzmq signals events */
	bool idle;     /* no message waits, and `fd` will signal the next */
	bool is_empty; /* the last bus_wait on this socket found no message */
	/* The last received message. On a ROUTER, the first part is the
	 * route. */
	zmq_msg_t parts[1 + BUS_FRAMES_MAX];
	size_t part_count;
	size_t wire_bytes; /* encrypted size of the message, in bytes */

	/* Only for sockets behind the proxy in proxy.h. */
	size_t listener;
	struct throttle *throttle;       /* requests that wait for their turn */
	struct throttle_account account; /* the last client's */
	uint64_t received_at; /* us; when the last request was received */

	/* Only for publishers and subscribers. */
	char topics[BUS_TOPICS_MAX][BUS_TOPIC_SIZE_MAX + 1];
	size_t topic_count;

	/* For all sockets except publishers. */
	void *monitor; /* socket for libzmq's connection events, or NULL */
	int monitor_fd;
	struct accepted *accepted; /* only for servers: accepted connections */
	time_ms looked_at; /* when unfinished messages were last looked for */
	bool has_long;     /* one was long then */

	/* Only for client sockets. */
	enum bus_link link;
	int tcp_fd; /* libzmq's TCP socket; valid while the link is up */
	struct watched watched;
	/* When TCP has connected; 0 if that connection has ended. */
	time_ms connected_at;
	uint32_t link_count;         /* successful connections */
	enum bus_link link_reported; /* last state that bus_wait reported */
	/* When to reconnect, unless the link is up. Servers: INT64_MAX. */
	time_ms retry_at;
	/* From then on, a failed handshake has the server's name resolved
	 * again. */
	time_ms renew_at;
	bool is_unresolved; /* the server's name is being resolved */
	bool has_address;   /* the server's host has an address */
	struct key server;
	uint8_t server_curve[KEY_SIZE];
	struct endpoint endpoint; /* port 0: this is a server */
	struct ip address;        /* the address in use, or being tried */
	/* Only if the server's name has several addresses: */
	time_ms tried_at;    /* when the attempt at `address` has begun */
	time_ms turn_at;     /* when to try the next one; INT64_MAX: never */
	size_t untried;      /* addresses that are left in this round */
	bool is_turned_away; /* the kernel reports that nobody is there */
	bool has_silent_address; /* an address has neither accepted nor refused
				  */
	bool was_turned_away;    /* as bus_wait has last reported it */
};

static inline bool socket_is_client(const struct bus_socket *socket)
{
	return socket->endpoint.port != 0;
}

/* Create a ZeroMQ socket of this kind. Apply every setting and read it back,
 * and enable CURVE. server_curve: the server's key; NULL: this is a server.
 * Return NULL if no file descriptor is left. */
void *settings_socket(
	const struct bus *bus, enum bus_kind kind, const uint8_t *server_curve);
/* Return the file descriptor on which libzmq signals events of a socket. */
int settings_fd(void *socket);
/* Ask libzmq whether a message can be read from a socket. */
bool settings_can_read(void *socket);
/* Let a client socket connect to an IPv6 address. */
void settings_allow_ipv6(void *socket);
/* Return the longest pause between two attempts to connect. */
time_ms settings_reconnect_max(enum bus_kind kind);

/* Return a socket that receives the connection events of `watched`, or NULL if
 * no file descriptor is left. events: ZMQ_EVENT_* */
void *socket_monitor_open(struct bus *bus, void *watched, int events);
/* Read the next event, and its value as libzmq defines it. Return false if
 * there is none. */
bool socket_monitor_next(void *monitor, uint16_t *event, int32_t *value);
/* End libzmq's reports, then close the socket that receives them: otherwise
 * libzmq's thread would write to a socket that nobody reads. */
void socket_monitor_close(void *monitor, void *watched);

/* Connect a new ZeroMQ socket and watch it, then close the old one. ERR_IO: the
 * old one stays. */
MUST_CHECK enum err link_open(struct bus_socket *socket);
/* Connect again, and drop all messages of the old connection. Return false if
 * no file descriptor is left: then the old connection stays. */
bool link_reconnect(struct bus_socket *socket);
/* Close the ZeroMQ socket and its monitor, if there are any. */
void link_close(struct bus_socket *socket);
/* Read libzmq's connection events, and update socket->link. */
void link_update(struct bus_socket *socket);
/* Return when link_retry has work to do; INT64_MAX: never. */
time_ms link_due_at(const struct bus_socket *socket, time_ms now);
/* Connect to a server whose name has been resolved. If the connection is not
 * up, try the next address at turn_at, and begin anew at retry_at. */
void link_retry(struct bus_socket *socket, time_ms now);

/* Free the last received message. */
void message_free(struct bus_socket *socket);
/* Receive one frame into `part`, in place of its old content. Return false if
 * there is none. */
bool part_receive(struct bus_socket *socket, zmq_msg_t *part);

/* Read the subscriptions that a publisher has received. */
void subscriptions_update(struct bus_socket *socket);

#endif
