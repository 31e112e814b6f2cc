/* client/conn.h -- the connections to one node. */
#ifndef PERCH_CLIENT_CONN_H
#define PERCH_CLIENT_CONN_H

#include "bus/bus.h"
#include "client/directory.h"
#include "gen/common.h"
#include <perch/client.h>

struct perch;
struct request;
struct failover_round;

enum { CONN_TOPICS = 5, NO_LEADER = -1 };

/* The last message of one topic of one node, to detect lost messages. */
struct sequence {
	bool received;
	uint64_t boot;
	uint64_t counter;
};

/* One node's part in the feed (feed.c). */
struct conn_feed {
	uint64_t request_id;   /* 0: the node is not asked */
	uint64_t next;         /* the node has covered the blocks below this */
	uint64_t first;        /* the node has left out the blocks below */
	unsigned gaps;         /* number of times that it has done so */
	uint64_t final_height; /* a block that was final before the query */
	bool has_answered;     /* since it was last chosen */
	time_ms retry_at;      /* do not choose it before this time */
	size_t cost; /* bytes that it has caused since it was chosen */
};

struct conn {
	struct perch_node node;
	struct key key; /* the node's public key */
	int index;      /* index in client->conns */
	enum perch_link state;
	time_ms hello_at;   /* when hello was sent; 0: not yet */
	time_ms round_trip; /* estimated time for a message and its answer */
	bool event_due;     /* report PERCH_EVENT_NODE next */
	enum err err;
	char why[PERCH_WHY_MAX];
	char release[PERCH_NAME_MAX + 1];
	struct bus_socket *request_socket;
	bool has_moved;      /* the node has another address than that socket */
	bool is_turned_away; /* bus_link_is_turned_away, while connecting */
	uint64_t hello_id;
	time_ms since;    /* time of the last change of state */
	time_ms retry_at; /* PERCH_DOWN: time to connect again */
	time_ms backoff;
	time_ms avoid_until; /* prefer other nodes until this time */
	time_ms received_at; /* time of the last answer from the node */
	/* Until then, the node's last `lease` shows that it is not behind. */
	time_ms current_until;
	uint8_t holder;       /* lease.holder, but at most HOLDER_OTHER */
	time_ms wasted_until; /* see conn_waste */
	/* The part of bus_link_bytes that was of use, or is charged. */
	uint64_t settled_bytes;
	unsigned in_flight;
	unsigned in_flight_most; /* on this connection */
	unsigned answers_left;   /* messages that the node may still send */
	struct conn_feed feed;
	struct directory_list list;
	/* messages that the node publishes */
	struct bus_socket *publish_socket;
	unsigned topics;      /* PERCH_TOPIC_* that the user wants */
	unsigned subscribed;  /* all topics that are subscribed to */
	time_ms published_at; /* time of the last message, or of connecting */
	struct sequence sequences[CONN_TOPICS];
	enum err hint_err; /* last error in a published message */
};

void conn_init(
	struct perch *client, size_t index, const struct perch_node *node);
void conn_close(struct perch *client, struct conn *conn);
/* Start to connect, if the state is PERCH_IDLE or PERCH_DOWN. */
void conn_open(struct perch *client, struct conn *conn);
/* Close a failed connection and retry later. Its requests move to other nodes.
 * `why` may be NULL. */
void conn_fail(
	struct perch *client, struct conn *conn, enum err err, const char *why);
/* Close the connection to a node that sent invalid data or did not answer.
 * Retry later, and prefer other nodes for CLIENT_AVOID_MS. */
void conn_distrust(
	struct perch *client, struct conn *conn, enum err err, const char *why);
/* Count bytes that a node has cost a client with `saves_data` in vain. Return
 * true if it has used up its allowance, and a quorum of the others is current
 * and agrees on the lease. Such a node is not connected again while both hold.
 */
bool conn_waste(struct perch *client, struct conn *conn, size_t bytes);
/* Call conn_waste for the bytes of the connection that are not settled.
 * `arrived`: a result of bus_link_bytes. */
bool conn_settle(struct perch *client, struct conn *conn, uint64_t arrived);
/* Prefer other nodes until this time, at least. The connection stays. */
void conn_avoid(struct conn *conn, time_ms until);
/* True if these nodes, one bit each, are a quorum of the voters. */
bool conns_are_quorum(const struct perch *client, uint64_t nodes);
/* Reconnect to a node whose answer was rejected with ERR_RESET. The file
 * GENESIS.members has changed, so the answer may be valid now. */
void conn_retry_reset(struct conn *conn, time_ms now);
/* Give up the attempts at a node's old address. A working connection stays. */
void conn_follow_move(struct perch *client, struct conn *conn);
/* Connect to nodes, send hello, and handle time-outs and retries. */
void conns_tick(struct perch *client, time_ms now);
/* Handle a node's answer to hello. */
void conn_on_hello(struct perch *client, struct conn *conn,
	const struct envelope *envelope, time_ms now);
/* True if requests can be sent to the node. They follow hello at once: to wait
 * for its answer first would cost a round trip. */
bool conn_is_open(const struct conn *conn);
/* True if this failure of a connection means that another try is useless. */
bool conn_is_rejection(const struct perch *client, enum err err);
/* True if every node that could answer this request has rejected the client for
 * good: other network, version or key, or not enrolled. */
bool conns_all_reject(
	const struct perch *client, const struct request *request);
/* Return the time at which conns_tick has something to do. */
time_ms conns_deadline(const struct perch *client, time_ms now);
/* Return why the node is not connected, or an empty text. */
const char *conn_why(const struct conn *conn);
/* Send transactions to the preferred node again. Ask for the leader after this
 * many more transactions, beside the next one. */
void conns_forget_leader(struct perch *client, unsigned txs_before_search);
struct conn *conn_of_evaluator(struct perch *client, unsigned evaluator);
/* Return the evaluator that a query should go to, or -1 to wait. Connect to
 * more evaluators if necessary. */
int conns_next_evaluator(
	struct perch *client, const struct failover_round *round, time_ms now);
/* Send a request over the best connection that is up, if there is one. */
void conns_send(struct perch *client, struct request *request, time_ms now);
/* The same for up to SIGNED_BATCH_MAX transactions, in one message. */
void conns_send_together(struct perch *client, struct request *const *requests,
	size_t count, time_ms now);
/* Let a request wait for this node's answer, because it was sent there. */
void conn_note_sent(struct perch *client, struct conn *conn,
	struct request *request, time_ms now);
/* Return after how many milliseconds to ask a node whose bit is not in `tried`:
 * 0 if one is connected, more if one soon may be, -1 if there is none. `opens`:
 * connect to one more node if necessary. */
time_ms conns_next_after(struct perch *client, uint64_t tried, bool opens);
/* Explain why nothing can be sent to the node with this index. */
void conns_explain_unreachable(const struct perch *client, size_t index,
	struct perch_failure *failure);

#endif
