/* bus/proxy.h -- a TCP proxy in front of libzmq that limits the memory and the
 * connections of each client.
 *
 * libzmq limits its queues by messages, not by bytes, and cannot slow down a
 * single client. So a separate thread owns the public ports, and forwards the
 * bytes of each client to a port of libzmq on loopback. It stops reading from a
 * client when too many of its bytes wait, and disconnects a client that does
 * not read. The proxy cannot read messages and has no keys: CURVE encrypts all
 * the way from the client to libzmq.
 *
 * Each client reaches libzmq from its own loopback address, 127.x.y.z. The last
 * three bytes are the client's `id`. So the bus finds the client of each
 * handshake and message. That is IPv4 for every client: Linux has these
 * addresses also on a machine that is connected with IPv6 only.
 *
 * UNKNOWN in a name means: clients without an enrolled key.
 */
#ifndef PERCH_BUS_PROXY_H
#define PERCH_BUS_PROXY_H

#include "bus/bus.h"
#include "bus/handshake_failures.h"
#include "inet/endpoint.h"

enum {
	PROXY_CLIENTS_MAX = BUS_CLIENTS_MAX,
	PROXY_PENDING_MAX = 96, /* maximum of unauthenticated connections */
	PROXY_UNKNOWN_MAX = 128,
	PROXY_PER_PARTY_MAX = 64, /* connections that a party may use freely */
	/* So many are needed to ask and to subscribe. A key gets them also
	 * above its party's maximum, while the party has fewer places than are
	 * free. The last eighth of the places is for parties with fewer. */
	PROXY_PER_KEY_LEAST = 2,

	/* Limits for the bytes of one connection that wait in libzmq. Without
	 * an enrolled key: above the largest request; with one: above the
	 * largest message. */
	PROXY_WINDOW_UNKNOWN = 72 * 1024,
	PROXY_WINDOW_ENROLLED = 320 * 1024,
	/* Limits for bytes that clients have not read yet: for one client, for
	 * all clients without an enrolled key together, and for all clients. */
	PROXY_UNREAD_UNKNOWN = 1024 * 1024,
	PROXY_UNREAD_ENROLLED = 4 * 1024 * 1024,
	PROXY_UNREAD_ALL_UNKNOWN = 12 * 1024 * 1024,
	PROXY_UNREAD_ALL = 32 * 1024 * 1024,

	/* Limit for one client's subscriptions to topics that are never
	 * published. */
	PROXY_UNUSED_TOPICS_MAX = 16,

	PROXY_LISTENERS_MAX = 8, /* maximum of public ports */
};

struct proxy;

/* Start the proxy. Return NULL if no file descriptor is left. */
struct proxy *proxy_open(void);
/* Stop the proxy. Call this after libzmq has closed its connections. Clients
 * have up to a second to read their remaining bytes. */
void proxy_close(struct proxy **proxy);

/* Listen at an endpoint, as listen_tcp does, and forward to libzmq's port
 * `inner`. Set `listener` to the number for proxy_unlisten. Return 0 or
 * errno. */
MUST_CHECK int proxy_listen(struct proxy *proxy, size_t *listener,
	struct endpoint *endpoint, uint16_t inner);
void proxy_unlisten(struct proxy *proxy, size_t listener);

/* Get the client's id from an address that libzmq reports. 0: not a loopback
 * address. */
uint32_t proxy_client_id(const char *address);
size_t proxy_client_index(uint32_t id); /* index of the client's slot */
/* Set the key that CURVE has authenticated for a connection (NULL: it is not
 * enrolled). ERR_NOT_FOUND: there is no such connection. ERR_FULL: too many
 * connections have this party, or have no enrolled key and no other address has
 * more than its share of those. ERR_BUSY: the server has no place for it. After
 * these two, the proxy resets this one a second later,
 * and the client tries again. */
MUST_CHECK enum err proxy_admit(
	struct proxy *proxy, uint32_t id, const struct share *share);
/* Close a key's connections to this listener. */
void proxy_cut_key(struct proxy *proxy, const struct key *key, size_t listener);
/* Count a key's connections as those of clients without an enrolled key. Close
 * those that find no place among them. */
void proxy_demote_key(struct proxy *proxy, const struct key *key);
/* Reset a connection a second later. */
void proxy_dismiss(struct proxy *proxy, uint32_t id);
bool proxy_is_connected(struct proxy *proxy, uint32_t id);
/* Report that the bus has received so many bytes of this client from libzmq. */
void proxy_add_received(struct proxy *proxy, uint32_t id, size_t bytes);

/* A subscription to all topics that begin with a prefix. */
struct proxy_subscription {
	struct hash prefix; /* the hash of its bytes */
	unsigned topics;    /* the published topics that it selects, as bits */
};
/* Add a subscription to those of a client, or remove it (is_on: false). A
 * client with too many that select no topic is disconnected, because libzmq
 * stores each prefix: half a kilobyte of text takes 16 KB. */
void proxy_set_subscription(struct proxy *proxy, uint32_t id,
	const struct proxy_subscription *subscription, bool is_on);
/* True if a client of this listener subscribes to the topic with this index. */
bool proxy_has_subscriber(struct proxy *proxy, size_t listener, size_t topic);

/* Return the real address of the client that libzmq sees at `inner`. If there
 * is no such client, or `proxy` is NULL, return `inner`. */
struct ip proxy_client_address(struct proxy *proxy, struct ip inner);

/* Add the handshakes that have failed before the ZAP handler to a list. */
void proxy_take_failures(struct proxy *proxy, struct handshake_failures *out);
/* Write the next message for the log: which client was refused or disconnected,
 * and why. Return false if there is none. */
bool proxy_next_notice(struct proxy *proxy, char text[BUS_TEXT_SIZE]);

#endif
