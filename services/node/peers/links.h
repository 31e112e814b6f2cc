/* node/peers/links.h -- a node's connections to the other members.
 *
 * A node receives from all members on one socket, and has a separate socket to
 * send to each member. So a message needs no reply path and no routing id.
 * Every node sends a hello once a second, and a member counts as up if a
 * message from it arrived lately. To find a member, the node tries the
 * addresses in the address book one after another, until the node at an address
 * proves that it has the member's key.
 *
 * A learner (a member without a vote) does not stay connected to every member.
 * It measures the round-trip times, and keeps only the connections to the
 * nearest member, to the leader and, unless it mines, to those that its engine
 * sends to.
 */
#ifndef PERCH_NODE_PEERS_LINKS_H
#define PERCH_NODE_PEERS_LINKS_H

#include "bus/bus.h"
#include "replica/replica.h"
#include "finder.h"
#include "gen/contract.h"
#include "gen/request.h"
#include "gen/table.h"
#include "ledger/vote.h"

enum {
	LINKS_MAX = 64,
	PEER_FORGED_MAX = 100,  /* invalid signatures until a peer is ignored */
	LINKS_VOUCHED_MAX = 16, /* maximum of new nodes named by one member */
	LINKS_CHECK_MS = 20,    /* interval between two checks of all links */
	LINKS_TRY_MS = 1000,    /* time to try one address among several */
	LINKS_REFUSED_MS = 3000, /* time to try an address that refuses us */
	LINKS_SHAKING_MS = 5000, /* time to shake hands with a distant node */
	LINKS_WARN_MS = 5000,    /* time until a missing member is logged */
	LINKS_KEEP_MS = 30000,   /* time until a learner drops unused links */
	LINKS_LOST_MS = 2000,    /* wait for a lost nearest member to return */
	LINKS_MEASURE_MS = 3000,
	LINKS_MEASURE_AGAIN_MS = 60000,
	LINKS_PING_MS = 5000,     /* ping interval in normal operation */
	LINKS_PING_SOON_MS = 200, /* ping interval to measure round trips */
	LINKS_LEAVE_MS = 10000,   /* time until a removed member is dropped */
	LINKS_ASK_MS = 10000,     /* interval of requests for member lists */
	LINKS_ASK_SOON_MS = 500,  /* interval of list requests while joining */
	LINKS_LOSSY_MS = 30000,   /* time to report a link that loses packets */
	PEER_HELLO_MS = 1000,
	PEER_UP_MS = 3500,
	CLOCK_VALID_MS = 5000,
};

struct peer {
	struct key key;
	uint8_t role;
	/* This peer is not in this node's ledger yet. `vouched_by` is the key
	 * of the member that has named the peer, or this node's own key if the
	 * peer was saved in the index. */
	bool vouched;
	struct key vouched_by;
	/* Height of the proof that this peer is a member; 0: none. */
	uint64_t proved_height;
	/* Time at which a removed member is dropped. Until then it still
	 * receives the messages that make its removal final. 0: not removed. */
	time_ms leaves_at;
	char name[33];
	char endpoint[129]; /* the peer's address for nodes, from the ledger */
	char request[129];
	char publish[129];
	struct bus_socket *socket;   /* NULL: no link needed, or no address */
	char address[ENDPOINT_SIZE]; /* address in use or being tried */
	size_t cursor;               /* position in the address book */
	enum address_source source;  /* source of `address` */
	time_ms next_at;             /* when to try the next address */
	bool reached;
	bool unsaved; /* connected, but the peer's address is not saved yet */
	bool warned;  /* not connected, and a warning was logged */
	bool refuses; /* the peer answers, but does not admit this node */
	bool hangs;   /* its machine answers, but the handshake does not end */
	time_ms lost_at;
	time_ms keep_until;  /* when a learner may close this connection */
	uint64_t pinged_us;  /* when the last ping was sent; 0: answered */
	uint64_t rtt_us;     /* round-trip time; 0: not measured */
	time_ms received_at; /* time of the peer's last message; 0: none */
	time_ms hello_at;    /* time of its last accepted hello; 0: none */
	time_ms clock_ahead; /* this node's clock minus the peer's */
	time_ms clock_at;    /* when clock_ahead was measured; 0: never */
	/* Size of the packets that did not arrive at this peer lately, although
	 * smaller ones did, and when to forget it. */
	uint32_t lost_size;
	time_ms lossy_until;
	bool recovers;    /* the peer must recover, or sent no hello yet */
	uint32_t forged;  /* transactions with invalid signatures from it */
	uint64_t dropped; /* messages dropped: not connected, or queue full */
	bool is_accepted; /* its last hello had this protocol and network */
	char fault[33];   /* reason to refuse the peer's last hello, or "" */
	/* This peer lacks the blocks up to here; and when to ask it again. */
	uint64_t lacks_height;
	time_ms lacks_until;
	/* Newest signature from this peer; height 0: none. */
	struct signed_vote last_signed;
	uint64_t signs_after;  /* the peer owes signatures above this height
				  (io/signers.c) */
	unsigned sign_queries; /* unanswered requests for one */
	/* Connection on which the peer was sent `hello`; 0: none. */
	uint32_t greeted_on;
	/* Transactions to forward to this peer, all of one chain: */
	uint8_t forward_chain;
	size_t forward_count, forward_used;
	struct view forwards[256];
	uint8_t forward_bytes[BUS_FRAME_MAX];
};

struct links {
	struct bus *bus;
	const struct keypair *self;
	struct hash network;
	struct finder *finder; /* borrowed until links_close */
	size_t count;
	struct peer *items[LINKS_MAX];
	time_ms check_at, hello_at, ping_at, ask_at;
	size_t asked_index; /* index of the member last asked for its list */
	bool joining;       /* this node is not in its own ledger */
	bool learner;       /* this node has no vote in its ledger */
	bool recovers;      /* this node lost the record of its votes */
	bool has_nearest;
	struct key nearest;
	/* When to measure the round-trip times next, and when the current
	 * measurement ends (0: none is running). */
	time_ms measure_at, measure_until;
	uint64_t sent, sent_bytes; /* number and bytes of all messages sent */
};

/* Return how far this node's clock is ahead of the median of all voters'
 * clocks, in ms; negative if it is behind. 0 if too few voters have sent their
 * time. */
time_ms links_clock_ahead(const struct links *links, time_ms now);
/* Read from a peer's hello its clock, and whether it must recover. */
void links_read_features(struct peer *peer, const struct hello *hello);

void links_init(struct links *links, struct bus *bus,
	const struct keypair *self, const struct hash *network,
	struct finder *finder);
/* Update the table of members from the ledger's state: add new nodes, and
 * remove those that the state no longer has. */
void links_update(struct links *links, const struct state *state);
void links_close(struct links *links);

/* True if a message from this peer arrived in the last PEER_UP_MS. links_up
 * counts such peers. */
bool links_is_up(const struct peer *peer, time_ms now);
size_t links_up(const struct links *links, time_ms now);

bool links_any_reached(const struct links *links);
/* True if the members that answer do not admit this node. They have removed it,
 * or do not have it in their ledgers yet. */
bool links_all_refuse(const struct links *links);
/* True if a peer counts this node as a member: it still repeats its hello. */
bool links_any_greets(const struct links *links, time_ms now);

/* Send a message to a member. If that is not possible now, the message is
 * dropped and counted; the engine sends it again. */
void links_send(struct links *links, const struct key *to,
	enum message_type type, struct view body);
/* Add a transaction to the batch for this peer; links_flush sends all
 * batches. */
void links_forward(struct links *links, uint8_t chain, const struct key *to,
	struct view tx);
void links_flush(struct links *links);
/* Connect to members that are not reached, and send hellos, pings and requests
 * for member lists when they are due. */
void links_work(struct links *links, time_ms now);

/* ---- links_connect.c: finding the members ---- */

/* Return the member with this key, or NULL. */
struct peer *links_find(struct links *links, const struct key *key);
/* A learner keeps its connection to this member for LINKS_KEEP_MS. */
void links_keep(struct links *links, const struct key *key, time_ms now);
/* Return the member with the shortest round trip if this node is a learner, or
 * NULL. */
struct peer *links_nearest(struct links *links);
/* Connect to members, try other addresses, and close connections that are not
 * needed. */
void links_connect(struct links *links, time_ms now);
/* Why large packets do not arrive at a member, and the fix. */
extern const char links_lossy_text[];
/* Find links that lose all large packets, and log them. */
void links_watch_packets(struct links *links, time_ms now);
/* Return the size of packets that did not arrive at some member lately,
 * although smaller ones did, or 0. */
uint32_t links_lost_packets(const struct links *links, time_ms now);
/* Measure the round trip from the answer to this node's ping. */
void links_pong(struct links *links, struct peer *peer, uint64_t round);
/* Return how long messages to the nearest `count` other voters and back take,
 * in ms; 0: not measured yet. */
time_ms links_round_trip(const struct links *links, size_t count);
/* Return the peer that `entry` describes; the member `by` has sent the entry.
 * `by_name` is that member's name, for the log. An unknown peer is added only
 * while this node is joining. NULL: not added. */
struct peer *links_add_vouched(struct links *links, const char *by_name,
	const struct key *by, const struct peer_entry *entry);
/* Add a node that a signed change made a member. This node's ledger does not
 * have that change yet. */
void links_add_proved(
	struct links *links, const struct op_set_node *node, uint64_t height);
/* Add an address to the address book: the member `by` has sent it as the
 * address of another member. */
void links_add_address(struct links *links, const struct peer *by,
	const struct peer_entry *entry);

#endif
