/* bus/bus.h -- encrypted and authenticated connections between nodes and
 * clients: ZeroMQ sockets with CURVE.
 *
 * Every setting is set before bind or connect, and read back (settings.c). One
 * thread uses all sockets of a process. The sender of a message is the key that
 * CURVE has authenticated (the User-Id of its frames), never a field in the
 * message.
 *
 * Clients without an enrolled key may reach BUS_REQUEST_SERVER and BUS_PUBLISH.
 * So a proxy (proxy.h) in front of these sockets limits the resources that each
 * client can use.
 */
#ifndef PERCH_BUS_BUS_H
#define PERCH_BUS_BUS_H

#include "base/err.h"
#include "base/share.h"
#include "base/view.h"
#include "crypto/crypto.h"

struct bus; /* opaque: a ZeroMQ context, a key pair, all sockets */

enum bus_kind {
	BUS_REQUEST_SERVER, /* ROUTER for requests: frames [id, envelope] */
	BUS_REQUEST_CLIENT, /* DEALER for requests to one server */
	BUS_PEER_SERVER,    /* ROUTER for other nodes: one-frame messages */
	BUS_PEER_CLIENT,    /* DEALER for messages to one other node */
	BUS_PUBLISH,        /* XPUB for all subscribers */
	BUS_SUBSCRIBE,      /* SUB; connects to one BUS_PUBLISH */
	BUS_KINDS,
};

/* Open a bus with this key pair as the identity of the process. ERR_IO: no file
 * descriptor or thread is left. */
MUST_CHECK enum err bus_open(struct bus **out, const struct keypair *pair);
/* Close the bus and all its sockets. Servers first send their last messages,
 * for a limited time. */
void bus_close(struct bus **bus);

/* True in a child of fork, for a bus that the parent has opened. The child
 * lacks the bus's threads, and shares its descriptors with the parent. So the
 * client sockets then do nothing: they send and receive no message, bus_connect
 * returns ERR_FORKED, bus_wait returns false at once, and closing frees
 * nothing. A child must not use a server socket. */
bool bus_is_inherited(const struct bus *bus);

/* Give this identity to the sockets that are opened from now on. */
void bus_set_identity(struct bus *bus, const struct keypair *pair);

/* Choose which clients may connect to the servers of this process. bus_wait
 * calls `admits` for each handshake. `enrolled` is the client's Ed25519 key if
 * the bus has it as a valid one, else NULL. Without `admits`, only those keys
 * are admitted. */
void bus_set_admission(struct bus *bus,
	bool (*admits)(
		void *context, enum bus_kind kind, const struct key *enrolled),
	void *context);

/* A client's key. */
struct bus_key {
	struct share share;
	uint8_t curve[KEY_SIZE]; /* curve_from_key of share.key */
	/* False: the client counts as one without an enrolled key. But it may
	 * connect to a BUS_REQUEST_SERVER, because a refused handshake cannot
	 * say why. The service has to refuse its requests. */
	bool is_valid;
};
/* Add or change a key: from now on, bus_receive returns it as the sender of the
 * client's messages, also on open connections. A key that is no longer valid
 * loses its connections to a BUS_PUBLISH. The caller bounds the number of keys,
 * and all of them together have had BUS_PARTIES_MAX parties at most. */
enum { BUS_PARTIES_MAX = 65536 };
void bus_put_key(struct bus *bus, const struct bus_key *key);
/* Take from a key's open connections what only a valid key gets. */
void bus_revoke_key(struct bus *bus, const struct key *key);
/* Make a key invalid and forget it, unless another party has it by now. */
void bus_remove_key(struct bus *bus, const struct bus_key *key);
/* Add a valid key that is a party by itself. ERR_KEY: not a curve point. */
MUST_CHECK enum err bus_add_key(struct bus *bus, const struct key *key);

/* Return why bus_bind has failed at this endpoint, and the fix. */
const char *bus_bind_text(enum err err, const char *endpoint);

enum { BUS_SOCKETS_MAX = 128 };
struct bus_socket;
/* Open a server socket at tcp://ADDRESS:PORT (inet/endpoint.h). Address * is
 * all of this machine's, IPv4 and IPv6; port * chooses a free one. `bound` (128
 * bytes) is set to the endpoint with the real port. ERR_IN_USE, ERR_CONFIG
 * (malformed, or not an address of this machine), ERR_IO, ERR_FULL. */
MUST_CHECK enum err bus_bind(struct bus *bus, struct bus_socket **out,
	enum bus_kind kind, const char *endpoint, char bound[128]);
/* Connect to a server without blocking. Its host may be a name, which is
 * resolved again for each attempt, and whose addresses are tried in turn.
 * Messages that are sent before the link is up may be lost. server: the
 * server's Ed25519 key. */
MUST_CHECK enum err bus_connect(struct bus *bus, struct bus_socket **out,
	enum bus_kind kind, const char *endpoint, const struct key *server);
/* Let the BUS_REQUEST_CLIENT sockets that are opened from now on send no pings.
 * The caller then has to notice a dead connection by a missing answer. */
void bus_omit_pings(struct bus *bus);
/* A server may be only so many bytes ahead of bus_receive, also while the
 * program is busy elsewhere. Beyond that, a client socket loses its connection
 * and all waiting messages, and connects again in bus_wait. A BUS_PEER_CLIENT
 * expects no messages, and begins with a smaller limit. */
enum { BUS_UNREAD_DEFAULT = 16 << 20 };
void bus_limit_unread(struct bus_socket *socket, size_t bytes);
void bus_drop(struct bus *bus, struct bus_socket **socket);

/* State of the connection of a client socket. The bus reconnects after every
 * failure. After a refusal it tries again every second (BUS_PEER_CLIENT) or
 * every five seconds. */
enum bus_link {
	BUS_LINK_DOWN, /* no machine answers, or not connected yet */
	/* The machine answers, but the handshake has not ended: the link is
	 * slow, or the program is stopped or overloaded. */
	BUS_LINK_SHAKING,
	BUS_LINK_UP,
	BUS_LINK_REFUSED,      /* the server does not admit this identity */
	BUS_LINK_FULL,         /* the server has no free place at present */
	BUS_LINK_WRONG_SERVER, /* wrong server key, or no Perch server */
};
enum bus_link bus_link_state(const struct bus_socket *socket);
/* False if the server's host is a name, and this machine finds no address for
 * it. */
bool bus_link_has_address(const struct bus_socket *socket);
/* Return NULL, or why this machine has no route to the server, and the fix. */
const char *bus_link_route_fault(const struct bus_socket *socket);
/* True while the server's name is being looked up for the first time. */
bool bus_link_is_unresolved(const struct bus_socket *socket);
/* True if the last attempt to connect has failed at each of the server's
 * addresses, for example with "connection refused". bus_wait reports this as a
 * change of state. */
bool bus_link_is_turned_away(const struct bus_socket *socket);
/* Return how many connections of this client socket have succeeded so far. A
 * change also reveals an interruption that was too short to be seen with
 * bus_link_state. */
uint32_t bus_link_count(const struct bus_socket *socket);
/* Return how many bytes the server has sent on all connections of this client
 * socket: messages, unfinished ones, handshakes and pings. */
uint64_t bus_link_bytes(struct bus_socket *socket);

/* Size of the largest IP packets between a client and a server, in bytes. Every
 * link that can carry IPv6 takes packets of this size (RFC 8200), and so do the
 * usual tunnels. */
enum { BUS_PACKET_MAX = 1280 };
/* Report of the kernel about the connection of a client socket; all 0 if it is
 * not up. */
struct bus_traffic {
	uint64_t arrived; /* number of bytes that the server's machine has */
	uint32_t packet_size; /* size of the largest packets, in bytes */
	/* A large packet was repeated in vain, while a later one arrived. So
	 * something on the way, such as a tunnel, drops large packets. */
	bool loses_large;
};
struct bus_traffic bus_link_traffic(const struct bus_socket *socket);

/* A frame that is longer than BUS_FRAME_MAX bytes breaks the connection. */
enum { BUS_FRAME_MAX = 65536, BUS_FRAMES_MAX = 4 };

/* Maximum of connections to the BUS_REQUEST_SERVER and BUS_PUBLISH sockets. */
enum { BUS_CLIENTS_MAX = 65536 };
/* A process whose limit of open files is below this takes fewer. */
enum { BUS_DESCRIPTORS = 4 * BUS_CLIENTS_MAX };

struct bus_message {
	/* Authenticated sender. On a server socket: the client, if the bus has
	 * its key; has_sender is false unless the key is valid. On a client
	 * socket: the server. */
	bool has_sender;
	struct key sender;
	struct share share; /* on server sockets, with has_sender */
	uint8_t route[64];  /* on server sockets: the route to the client */
	size_t route_size;
	/* On a BUS_REQUEST_SERVER: number of the connection. Connections that
	 * exist at the same time differ in client % BUS_CLIENTS_MAX. */
	uint32_t client;
	size_t frame_count; /* number of frames, without the route */
	size_t wire_bytes;  /* on client sockets: its part of bus_link_bytes */
	/* The frames are valid until the next receive on this socket. */
	struct view frames[BUS_FRAMES_MAX];
};

/* Receive the next message, without waiting. ERR_TIMEOUT: there is none. Two
 * errors mean that a message was dropped, and that another one may follow:
 * ERR_LENGTH, too many frames or too long a route; ERR_KEY, no authenticated
 * sender. After an error, `out` is unchanged. */
MUST_CHECK enum err bus_receive(
	struct bus_socket *socket, struct bus_message *out);
/* Send all frames or none, without blocking. ERR_OK: the message is queued, but
 * only an answer proves that it has arrived. ERR_UNREACHABLE: no connection, or
 * no such route; ERR_BUSY: the queue is full. To retry, the caller sends the
 * request with the same id. */
MUST_CHECK enum err bus_send(
	struct bus_socket *socket, const struct view *frames, size_t count);
MUST_CHECK enum err bus_answer(struct bus_socket *socket,
	const struct bus_message *to, const struct view *frames, size_t count);
/* Charge the sender of the last request for the time since it was received, and
 * for `extra` microseconds that the request costs elsewhere. Call this on a
 * BUS_REQUEST_SERVER after each request. A client that has used up its share of
 * time must wait with its next request. All clients without an enrolled key
 * have one share together, and so have the keys of a party. */
void bus_charge(struct bus_socket *socket, uint64_t extra);
/* Say whether the server has finished all work, also that of its earlier
 * requests. If so, enrolled clients that have used up their share get one short
 * turn. Call this on a BUS_REQUEST_SERVER before each wait. */
void bus_set_idle(struct bus_socket *socket, bool is_idle);
/* Close a connection to a BUS_REQUEST_SERVER in a second or two, when the
 * client has got the last answers. `client`: as in struct bus_message. */
void bus_dismiss(struct bus_socket *socket, uint32_t client);
/* Write the next message for the log: which client was refused or disconnected,
 * and why. Return false if there is none. */
enum { BUS_TEXT_SIZE = 200 };
bool bus_next_notice(struct bus *bus, char text[BUS_TEXT_SIZE]);

/* Limits for the topics of one socket: their number, and the bytes of each. */
enum { BUS_TOPICS_MAX = 8, BUS_TOPIC_SIZE_MAX = 31 };
/* For publishers. Call bus_add_topic for each topic right after bus_bind.
 * bus_has_subscriber is true if a connected client had subscribed to the topic
 * by the last bus_wait. If not, the publisher need not create the message. */
void bus_add_topic(struct bus_socket *socket, const char *topic);
bool bus_has_subscriber(const struct bus_socket *socket, const char *topic);
/* Receive all messages whose first frame begins with this topic. */
void bus_subscribe(struct bus_socket *socket, const char *topic);
/* End a subscription. Messages that are already on their way still arrive. */
void bus_unsubscribe(struct bus_socket *socket, const char *topic);
/* Drop all messages that wait to be received. The last received message stays
 * valid. */
void bus_discard(struct bus_socket *socket);

/* Wait until a socket or the file descriptor fd (-1: none) can be read, for at
 * most timeout_ms (-1: no limit). Set ready[i] for each socket that can be
 * read. Meanwhile the bus answers handshakes and reconnects. Return false on a
 * timeout. After a signal or bus_wake, or when the state of a connection has
 * changed, return true with nothing ready. */
bool bus_wait(struct bus *bus, struct bus_socket *const *sockets, bool *ready,
	size_t count, int fd, bool *fd_ready, time_ms timeout_ms);
/* True if the last bus_wait on this socket, or a bus_receive since, found no
 * message. If the caller waits again soon, it need not call bus_receive, which
 * costs two system calls. */
bool bus_is_empty(const struct bus_socket *socket);
/* End the current bus_wait, or else the next one. Any thread may call this. */
void bus_wake(struct bus *bus);

#endif
