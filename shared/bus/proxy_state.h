/* bus/proxy_state.h -- data and functions shared by the proxy's files. */
#ifndef PERCH_BUS_PROXY_STATE_H
#define PERCH_BUS_PROXY_STATE_H

#include <arpa/inet.h>
#include <pthread.h>
#include <stdatomic.h>
#include <sys/queue.h>

#include "bus/flow.h"
#include "bus/handshake_limiter.h"
#include "bus/proxy.h"

enum {
	PROXY_READ_SIZE = 65536,
	GREETING_SIZE = 64, /* the first bytes of each side in ZMTP 3 */
	LINGER_MS = 1000,   /* time for a client to read its last bytes */
	REFUSED_MS = 1000,  /* time until a client without a place is reset */
	WAITING_MS = 5000,  /* the same for one that waits to shake hands */

	NOTICES_MAX = 16,
};

/* Source of an epoll event: the client, libzmq, a public port, or the bus'
 * thread. The event's data has this in its upper half, and the client's id or
 * the port's index in the lower. */
enum side { CLIENT, INNER, LISTENER, WAKE };

/* State of a client: not authenticated yet, without an enrolled key, with
 * one; or it waits for a place among the first, and libzmq has not seen it. */
enum standing { PENDING, UNKNOWN, ENROLLED, WAITING, STANDINGS };

struct client {
	uint32_t id;                   /* 0: the slot is free */
	uint32_t generation;           /* upper bits of the slot's last id */
	TAILQ_ENTRY(client) link;      /* for its standing, or `free` */
	TAILQ_ENTRY(client) held_link; /* for `held`, if is_held */
	bool is_held;
	size_t unread; /* its part of the proxy's sums of unread bytes */
	enum standing standing;
	struct share share;          /* if it is ENROLLED */
	LIST_ENTRY(client) key_link; /* likewise */
	int fds[2];          /* sockets to client and libzmq; -1: closed */
	uint32_t watched[2]; /* epoll events of each fd */
	struct flow in, out; /* buffers: to libzmq, and to the client */
	size_t greeted;      /* bytes of its greeting that libzmq has sent */
	bool is_welcomed;    /* libzmq has sent more than its greeting */
	bool lacks_curve;    /* its greeting shows that */
	uint64_t forwarded;  /* bytes sent to libzmq */
	uint64_t exempt;     /* bytes (heartbeats) not counted as waiting */
	uint64_t exempt_since_message; /* exempt bytes since the last message */
	uint64_t received_at_tick;     /* tally.received at the last tick */
	struct handshake handshake;
	size_t listener;        /* index of the port that has accepted it */
	uint16_t inner;         /* the port of libzmq that it wants */
	time_ms ended_at;       /* when libzmq disconnected */
	time_ms reset_at;       /* when to reset a client without a place */
	unsigned stalled_ticks; /* ticks while paused, without a message */
	bool paused;            /* reading stopped: too many bytes wait */
	struct proxy_subscription *subscriptions; /* each prefix once */
	size_t subscription_count;
};

/* The ENROLLED clients of a key, or only their number for a party. */
struct connections {
	LIST_HEAD(, client) clients;
	size_t count;
};

struct client_list {
	TAILQ_HEAD(, client) clients;
	size_t count;
};

/* Count of the bytes that the bus has received from a client. Atomic, because
 * the bus' and the proxy's threads use it without the lock. */
struct tally {
	atomic_uint id;
	atomic_uint_fast64_t received;
	atomic_uint_fast64_t wake_at; /* wake the proxy at this count */
};

/* A public TCP port. */
struct listener {
	int fd;         /* -1: free slot */
	uint16_t inner; /* libzmq's port on loopback */
	bool paused;    /* no descriptor was free: accept again later */
};

struct notice {
	struct ip address;
	const char *why;
};

struct proxy {
	pthread_t thread;
	pthread_mutex_t lock;
	int epoll, wake;
	bool closing;
	time_ms tick_at, close_at;
	size_t count;
	size_t places;     /* maximum of admitted clients */
	size_t slots_used; /* the slots from here on have never been touched */
	size_t tick_next;  /* the slot that is ticked next */
	struct client_list lists[STANDINGS], free;
	/* Clients whose window is full, until the bus receives their bytes. */
	TAILQ_HEAD(, client) held;
	struct key_map keys,
		parties; /* struct connections, unless it has none */
	size_t unread, unread_unknown; /* bytes that clients have not read */
	struct listener listeners[PROXY_LISTENERS_MAX];
	/* For each listener and topic: the subscriptions that select it. */
	atomic_int subscriptions[PROXY_LISTENERS_MAX][BUS_TOPICS_MAX];
	struct client clients[PROXY_CLIENTS_MAX];
	struct tally tallies[PROXY_CLIENTS_MAX];
	struct handshake_limiter limiter;
	struct handshake_failures failures;
	struct notice notices[NOTICES_MAX];
	size_t notice_first, notice_count;
	uint8_t bytes[PROXY_READ_SIZE]; /* buffer for one read */
};

/* ---- proxy_client.c: functions for one client, called under the lock ---- */

/* Return the client with this id, or NULL if it is gone. */
struct client *client_find(struct proxy *proxy, uint32_t id);
struct tally *client_tally(struct proxy *proxy, const struct client *client);
/* Return a slot for a new client, which is WAITING and has its id. */
struct client *client_new(struct proxy *proxy);
/* Move a client to another list. Set `share` before, if it becomes ENROLLED. */
void client_set_standing(
	struct proxy *proxy, struct client *client, enum standing standing);
/* Handle epoll events of one of the client's two connections. */
void client_on_event(struct proxy *proxy, struct client *client, enum side side,
	uint32_t events);
/* Call this after each event. It removes a client whose two connections have
 * ended; otherwise it chooses the events to wait for. */
void client_update_events(struct proxy *proxy, struct client *client);
/* Enforce the client's limits that depend on time. Call this once a second. */
void client_tick(struct proxy *proxy, struct client *client, time_ms now);
/* Disconnect the client and free its slot. client_disconnect also reports the
 * reason in the log. */
void client_close(struct proxy *proxy, struct client *client);
void client_disconnect(
	struct proxy *proxy, struct client *client, const char *why);
void proxy_add_notice(struct proxy *proxy, struct ip address, const char *why);

/* ---- proxy_subscriptions.c: also called under the lock ---- */

/* A repeated subscription changes nothing. */
void client_subscribe(struct proxy *proxy, struct client *client,
	const struct proxy_subscription *subscription);
/* A prefix to which the client has not subscribed changes nothing. */
void client_unsubscribe(
	struct proxy *proxy, struct client *client, const struct hash *prefix);
void client_unsubscribe_all(struct proxy *proxy, struct client *client);
/* Return how many of the client's subscriptions select no published topic. */
size_t client_unused_topics(const struct client *client);

#endif
