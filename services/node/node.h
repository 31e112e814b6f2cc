/* node/node.h -- state and functions that the files of a node's service share.
 */
#ifndef PERCH_NODE_NODE_H
#define PERCH_NODE_NODE_H

#include "gen/topic.h"
#include "node/io/io_state.h"
#include "node/rpc/latencies.h"
#include "node/rpc/leases.h"
#include "service/parties.h"
#include "service/server.h"
#include "service/worker.h"

enum {
	/* Maximum of submissions that wait for an answer. A sender has a share
	 * of the queues in which its transactions wait (tx_queue.h, mempool.h),
	 * and this is more than they hold together. */
	WAITERS_MAX = 32768,
	/* Maximum of submissions that wait for the disk. Each takes a place in
	 * the queue of the index's thread, which also needs room for blocks. */
	DISK_WAITERS_MAX = WORKER_JOBS_MAX / 2,
	READ_QUERIES_MAX = 1024, /* maximum of queries waiting for a majority */
	CERTIFICATES_MAX = REPLICA_CERTIFICATES_MAX, /* ... for signatures */
	REQUESTS_ROUND = 256,  /* maximum of requests served in one round */
	RECENT_MAX = 16,       /* maximum of block hashes in a status */
	RECENT_KEPT = 128,     /* blocks kept to publish their reverts */
	NODE_CHAINS_MAX = 2,   /* maximum of chains of one node */
	STEPS = 3,             /* a transaction is received, ordered, final */
	PUBLICATIONS_MAX = 64, /* maximum of messages queued for subscribers */
};

/* A query whose answer has to wait: for a majority that confirms that this node
 * is not behind, or for a certificate. */
struct waiting_query {
	struct node_chain *chain; /* NULL: unused entry */
	struct query query;       /* the views in this copy are invalid */
	uint64_t task;   /* the question to the majority; 0: the next one */
	uint64_t height; /* the block whose certificate is wanted */
	/* For a heartbeat: its answer so far, and its port in the feed's index.
	 */
	struct lease lease;
	uint32_t subject;
};

/* A query that waits for the next final block. */
struct next_waiter {
	time_ms until;      /* 0: unused entry */
	struct query query; /* the views in this copy are invalid */
};

/* A query that waits for the next block about a port or a company. */
struct feed_waiter {
	time_ms until; /* 0: unused entry */
	uint32_t subject;
	uint64_t next;      /* no block below this height concerns it */
	struct query query; /* the views in this copy are invalid */
};

/* The feeds of a chain. Each connection has one place, as for next_waiter. */
struct feeds {
	struct feed_waiter waiters[BUS_CLIENTS_MAX];
	struct feed_waiter *list[BUS_CLIENTS_MAX]; /* those in use */
	size_t count;
	uint64_t searched; /* io->feeds.next at the last search */
	uint64_t revoked;  /* parties.revoked at that search */
	time_ms due;       /* when the first waiter's time is over */
};

/* A message that is queued for subscribers. */
struct publication {
	const char *topic;
	enum message_type type;
	uint64_t sequence;
	size_t body_size;
};

struct publisher {
	struct bus_socket *socket;
	uint64_t boot;
	uint64_t counters[5]; /* messages so far, by topic */
	struct publication queue[PUBLICATIONS_MAX];
	size_t count;
	uint8_t bodies[4 * ENVELOPE_BODY_BYTES_MAX]; /* bodies of the queue */
	size_t bodies_size;
	time_ms send_at;   /* when the queue may be sent */
	time_ms status_at; /* when the last status was queued */
	enum engine_role published_role;
	bool new_tip; /* a mined chain has changed since the last status */
};

/* One of the last blocks of this node's chain. */
struct recent_block {
	uint64_t height; /* 0: unused entry */
	struct hash hash;
	struct key proposer;
};

/* One chain of a node: its I/O loop, and the state of its publications. A node
 * that compares engines has two chains, on one bus. */
struct node_chain {
	struct node *node;
	struct io *io;
	uint8_t number;
	bool mines;
	/* The last blocks and, if blocks are mined, their transactions. Index
	 * of both: height % RECENT_KEPT. */
	struct recent_block recent[RECENT_KEPT];
	struct topic_tx recent_txs[RECENT_KEPT];
	uint64_t read_task;   /* the present question to the majority, or 0 */
	time_ms read_until;   /* when it counts as lost */
	size_t reads_unasked; /* queries that wait for the next question */
	uint64_t connected_height;   /* height of the last published tip */
	struct engine_status logged; /* last status written to the log */
	struct latencies latencies[STEPS];
	struct timed_txs timed_txs; /* used only on the second chain */
	/* Queries that wait for a block. Index: client % BUS_CLIENTS_MAX. So
	 * each connection has a place, and cannot take another one's. */
	struct next_waiter next_waiters[BUS_CLIENTS_MAX];
	struct next_waiter *next_list[BUS_CLIENTS_MAX]; /* those in use */
	size_t next_count;
	uint64_t next_final; /* final height at the last search for answers */
	time_ms next_due;   /* time of the next search; INT64_MAX: none waits */
	bool next_recheck;  /* a key has lost its validity since then */
	time_ms next_pause; /* no answers before this time */
	struct feeds feeds;
	struct leases leases;
};

/* The answer to a submission, before it is sent. */
struct tx_answer {
	struct origin origin;
	struct tx_status tx_status;
};

struct waiters; /* defined in waiters.c */

struct node {
	const struct keypair *self;
	const struct genesis *genesis;
	const char *name;
	struct bus *bus;
	struct server server; /* answers clients */
	struct finder finder; /* finds addresses of the other nodes */
	struct named_evaluators *evaluators;
	size_t chain_count;
	/* The node's role is the one that it has in chains[0]. */
	struct node_chain chains[NODE_CHAINS_MAX];
	struct waiters *waiters;
	struct parties parties;
	struct publisher publisher;
	uint64_t read_next;
	struct waiting_query read_queries[READ_QUERIES_MAX];
	struct waiting_query certificates[CERTIFICATES_MAX];
	time_ms started_at;
	bool halted;
	bool restart; /* restart this process after the halt */
	uint8_t body[ENVELOPE_BODY_BYTES_MAX]; /* buffer to encode an event */
	uint8_t block[BLOCK_BYTES_MAX];
	struct block decoded;      /* buffer to decode one block */
	struct topic_tx final_txs; /* buffer to list one block's transactions */
};

/* ---- chain_events.c: what is new on a chain ---- */
/* Set the callbacks by which the I/O loop of a chain reports to this node. They
 * must not call functions that give the replica an event (io/step.c). */
void node_set_callbacks(struct node_chain *chain, struct io_config *config);

/* ---- serve.c: answers to clients ---- */
/* Serve at most REQUESTS_ROUND requests. Return true if more may be waiting. */
bool serve_requests(struct node *node);
/* Send the clients to other nodes, without a look at the ledger. */
void refuse_requests(struct node *node);
/* Answer the queries whose block is final now, or whose time is over. */
void answer_next(struct node_chain *chain, time_ms now);

/* ---- senders.c: keys that are no longer valid ---- */
/* Refuse a query whose sender may not read the ledger. Return true if so. */
bool refuse_sender(struct node *node, const struct query *query);

/* ---- feed.c: the blocks about one port or company ---- */
enum err serve_feed(struct node_chain *chain, const struct query *query);
/* Answer the queries that a new block concerns, or whose time is over. */
void answer_feeds(struct node_chain *chain, time_ms now);

/* ---- waiting.c: queries whose answer waits for other nodes ---- */
/* Put a query into a table with `max` places. A party may take as many as are
 * free. NULL: it has its share. */
struct waiting_query *waiting_add(struct waiting_query *table, size_t max,
	struct node_chain *chain, const struct query *query);
/* Answer when a majority has confirmed that this node's ledger is current. */
enum err wait_for_majority(struct node_chain *chain, const struct query *query);
/* Ask the majority, if queries wait and no question is under way. */
void ask_majority(struct node_chain *chain);
/* `ok` is true if a majority has answered the question with this number. */
void finish_read(struct node_chain *chain, uint64_t task, bool ok);
/* Answer a heartbeat; with `fresh`, only after that question. */
enum err serve_heartbeat(struct node_chain *chain, const struct query *query);
void answer_head(struct node_chain *chain, const struct origin *origin);

/* ---- certify.c: certificates and evidence ---- */
enum err serve_certificate(struct node_chain *chain, const struct query *query);
/* Answer a query as soon as the certificate of this height is gathered. For a
 * feed_query, this is the first block that concerns its subject. */
enum err wait_for_certificate(
	struct node_chain *chain, const struct query *query, uint64_t height);
enum err serve_change(struct node_chain *chain, const struct query *query);
enum err serve_evidence(struct node_chain *chain, const struct query *query);
/* Answer the queries that wait for this certificate. If effect has no bytes,
 * the certificate could not be gathered, and the queries are refused. */
void answer_certificates(
	struct node_chain *chain, const struct replica_effect *effect);

/* ---- locate.c: the height of a block hash or a transaction id ---- */
enum err serve_locate(struct node_chain *chain, const struct query *query);

/* ---- tx_status.c: the status of a transaction ---- */
void answer_tx_status(struct node_chain *chain, const struct origin *origin,
	const struct key *wallet, const struct id *id);
/* Return the final blocks that find_tx_status searches. The index is up to a
 * second behind the ledger. */
struct index_extent searched_blocks(const struct node_chain *chain);
/* Find a transaction's status. Return false if this node has no trace of it. */
bool find_tx_status(struct node_chain *chain, const struct key *wallet,
	const struct id *id, struct replica_tx_status *out);

/* ---- tx_proofs.c: answers that bring their proof ---- */
/* Answer submissions whose transactions are in this block, which node->decoded
 * has. An answer has a proof if it is final, its client takes proofs, and this
 * node has a certificate. This reorders `answers`. */
void send_tx_answers(struct node_chain *chain, const struct block_ref *block,
	struct tx_answer *answers, size_t count);

/* ---- waiters.c: clients that wait for their transactions ---- */
struct waiters *waiters_new(void);
void waiters_free(struct waiters **waiters);
enum err serve_submit(struct node_chain *chain, const struct query *query);
/* Callbacks for the I/O loop of a chain. `context`: its struct node_chain. */
void on_submit_result(void *context, uint64_t token, const struct tx_view *tx,
	enum err result);
void on_received(void *context, uint64_t token);
/* Answer the clients that wait for a transaction in this block. status:
 * TX_ORDERED or TX_FINAL. */
void waiters_block(struct node_chain *chain, const struct block_ref *block,
	enum tx_stage status);
/* Answer the submissions whose transactions have expired, or whose wallets are
 * no longer valid: they can have no effect any more. */
void waiters_sweep(struct node_chain *chain, time_ms block_time);

/* ---- publish.c: events for subscribers ---- */
/* Announce the names of all topics. Call this right after the socket was
 * bound. */
void publish_topics(struct node *node);
void publish_block(struct node *node, const struct replica_effect *effect);
void publish_chain(struct node_chain *chain, uint8_t event, uint64_t height,
	const struct hash *hash, const struct hash *parent);
/* List the transactions of a block. publish_txs() adds their status. */
void fill_tx_topic(
	struct node *node, const struct block_ref *block, struct topic_tx *out);
void publish_txs(struct node *node, struct topic_tx *txs, enum tx_stage status);
void publish_final_txs(struct node *node, const struct block_ref *block);
/* Publish the status once a second, and when the role changes. If blocks are
 * mined, also publish it soon after the newest block has changed. */
void publish_status(struct node *node, time_ms now);
/* Sign and send the messages that the functions above have queued. Call this
 * when publish_timeout returns 0, and before the node stops. */
void publish_queued(struct node *node);
/* Return how many ms the queue, or the status with a newly mined block, has to
 * wait. INT64_MAX: there is neither. */
time_ms publish_timeout(const struct node *node);
/* Encode this node's status and return its size. The status is published, and
 * answers status queries. */
size_t encode_status(struct node *node, uint8_t out[STATUS_BYTES_MAX]);

#endif
