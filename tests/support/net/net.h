/* tests/support/net/net.h -- a small cluster in one process, for tests of
 * `raft`.
 *
 * Each node is an engine with a disk that can be slow and a chain of made-up
 * blocks. Messages wait in a list, and time stands still, until a test delivers
 * a message or moves the clock. After every step, the harness checks all
 * invariants and stores the first violation. So each test of one rule also
 * tests all others.
 */
#ifndef PERCH_TESTS_SUPPORT_NET_NET_H
#define PERCH_TESTS_SUPPORT_NET_NET_H

#include "base/random.h"
#include "consensus/raft/raft.h"

enum {
	NET_NODES_MAX = 18,
	NET_SAVES_MAX = 64,
	NET_MESSAGES_MAX = 4096,
	NET_READS_MAX = 64,
	NET_RECORD_MAX = 128,
	NET_TERMS_MAX = 4096,
	/* Blocks with this payload or a higher one announce the return of a
	 * node that lost its disk. */
	NET_RETURN = 1 << 30,
};

/* A made-up block. Blocks have numbers, from 1 on. Blocks with equal content
 * have the same number. */
struct net_block {
	struct hash hash;
	uint32_t parent; /* number of the parent; 0: the genesis */
	uint64_t height;
	uint64_t term;
	uint64_t payload;
	uint32_t size;
	bool has_change;
	struct engine_member change;
};

struct net_members {
	size_t count;
	struct engine_member list[ENGINE_MEMBERS_MAX];
};

/* A log: the numbers of its net_blocks, at the heights (base, base + count]. */
struct net_log {
	uint64_t base;
	uint32_t base_block;
	size_t count;
	uint32_t *blocks;
};

struct net_save {
	uint64_t task;
	size_t record_size;
	uint8_t record[NET_RECORD_MAX];
	/* True if this write completes the node's recovery from the loss of its
	 * disk. */
	bool recovered;
	/* If not 0, this write first empties the log, which then continues
	 * after this block. */
	uint32_t state_block;
	uint64_t first_height;
	size_t count;
	uint32_t blocks[ENGINE_ATTACH_MAX];
};

struct net_message {
	uint64_t number; /* number in the order of sending */
	uint8_t from;
	uint8_t to;
	size_t size;
	uint8_t bytes[RAFT_MESSAGE_BYTES_MAX];
	uint64_t first_height;
	size_t count;
	uint32_t blocks[ENGINE_ATTACH_MAX];
};

struct net_read {
	uint64_t task;
	/* Highest final height of any node when the read began. */
	uint64_t min_height;
	bool answered;
	bool ok;
	uint64_t height;
};

struct net_node {
	bool up;
	struct raft *engine;
	time_ms skew;     /* the node's clock minus net.now */
	time_ms timer_at; /* due time of the timer; INT64_MAX: none */
	uint64_t final;
	struct net_log chain; /* executed blocks */
	struct net_log disk;
	size_t record_size;
	uint8_t record[NET_RECORD_MAX];
	size_t save_count;
	struct net_save saves[NET_SAVES_MAX]; /* pending writes, oldest first */
	/* Height of the last block that was acknowledged and lost, or 0. */
	uint64_t lost_height;
	/* Payload of the block that announces the node's return after the loss
	 * of its disk. 0: no loss. */
	uint64_t return_payload;
	struct effect wanted;   /* last job: block or state to get */
	uint64_t signed_height; /* height of the last signed block */
	/* The last signed block. It is kept across restarts, because the other
	 * nodes keep the signature. */
	uint32_t signed_block;
	uint64_t certified_height; /* height of the node's newest certificate */
	bool lacks_certified;      /* it came before its block */
	/* True if the node must restart with its log up to restart_height. */
	bool must_restart;
	uint64_t restart_height;
	size_t reported_count; /* number of writes reported before their sync */
	size_t read_count;
	struct net_read reads[NET_READS_MAX]; /* reads, oldest first */
};

/* Bugs that a test can plant, to check that the harness finds them. */
enum net_bug {
	NET_NO_BUG,
	NET_DISK_LIES,       /* bug: writes are reported as durable too early */
	NET_RECORD_LOST,     /* bug: term and vote are not written to disk */
	NET_WHOLE_LOG_ACKED, /* bug: followers acknowledge unverified blocks */
	NET_OLD_TERMS_COUNT, /* bug: old terms' blocks commit (RAFT figure 8) */
	NET_VOTES_TWICE,     /* bug: a node votes twice in one term */
	NET_LOSS_UNKNOWN,    /* bug: a node that lost its disk votes at once */
	NET_COPIES_COUNT,    /* bug: a recovering node's copies count as acks */
	NET_RETURNS_EARLY,   /* bug: a node votes before its return is final */
	NET_LEADER_ASSUMED,  /* bug: what a leader sends counts as durable */
};

/* How an engine gets the certificates of blocks (signatures of a quorum). */
enum net_certificates {
	NET_COMMITTED, /* a node's committed blocks count as signed */
	NET_SIGNED,    /* real signatures of the nodes are counted */
	NET_NONE,      /* only the test reports certificates (net_certify) */
};

struct net {
	size_t node_count;
	struct net_node nodes[NET_NODES_MAX];
	struct net_members genesis;
	time_ms now;
	time_ms election_ms;
	time_ms heartbeat_ms;
	time_ms distant_ms; /* see struct engine_config */
	/* Each leader acts as if it had measured a distant quorum. */
	bool is_distant;
	/* Check that each committed block is on the disks of a quorum. No disk
	 * may be lost then, and the members must not change. */
	bool checks_commit;
	size_t max_faulty; /* Byzantine voters that the nodes tolerate */
	/* Each event gets this random number, unless draws_random is set. */
	uint64_t random_value;
	bool draws_random;
	struct random random;
	uint32_t block_size;
	bool saves_at_once; /* writes are durable at once */
	bool proposes_own;  /* make an empty block when a leader wants one */
	uint64_t last; /* another engine makes the blocks above; 0: none does */
	enum net_certificates certificates;
	bool cut[NET_NODES_MAX][NET_NODES_MAX]; /* [from][to]: link is cut */

	size_t message_count;
	struct net_message *messages; /* room for NET_MESSAGES_MAX messages */
	uint64_t message_number;
	uint64_t payload;

	/* All blocks. Copies of a cluster share this list, and only add blocks
	 * to it. */
	struct net_blocks *blocks;

	/* The blocks that any node has ever reported as final. */
	struct net_log final;
	/* Leader of each term, as the node's index plus 1. 0: none. */
	uint8_t leaders[NET_TERMS_MAX];
	enum net_bug bug;
	bool only_global;      /* skip checks of a node's own disk and engine */
	const char *violation; /* first broken rule, or NULL */

	/* Function to call after every step of an engine, or NULL. */
	void (*watch)(void *context, struct net *net, size_t node,
		const struct event *event, const struct effects *effects);
	void *watch_context;
	struct effects effects;
};

/* Create a cluster without starting its nodes. Nodes 0 to voters - 1 vote. Then
 * come the learners, then the nodes that are no members. */
void net_init(struct net *net, size_t voters, size_t learners, size_t others);
void net_free(struct net *net);
/* Copy a cluster. `out` must be zeroed, or have an earlier copy. */
void net_copy(struct net *out, const struct net *in);

/* ---- net_log.c: blocks and logs ---- */

struct net_blocks *net_blocks_new(void);
struct net_blocks *net_blocks_share(struct net_blocks *blocks);
void net_blocks_drop(struct net_blocks *blocks);
struct hash net_hash_of(const struct net *net, uint32_t number);
void net_log_push(struct net_log *log, uint32_t number);
void net_log_cut(struct net_log *log, uint64_t height);
void net_log_begin(struct net_log *log, uint64_t height, uint32_t number);
void net_log_copy(struct net_log *out, const struct net_log *in);

struct key net_key(size_t node);
/* Return the index of the node with this key, or node_count if there is
 * none. */
size_t net_find(const struct net *net, const struct key *key);
const struct net_block *net_block(const struct net *net, uint32_t number);
/* Return the net_block number at this height of a log, or 0. */
uint32_t net_log_at(const struct net_log *log, uint64_t height);
uint64_t net_log_tip(const struct net_log *log);
/* Return the members after a block, found by walking back to the genesis. */
struct net_members net_members_after(const struct net *net, uint32_t block);
/* Return the number of the block with this content. Add the block if it is
 * new. */
uint32_t net_make(struct net *net, const struct net_block *block);

/* ---- events that a test causes ---- */

void net_start(struct net *net, size_t node);
void net_start_all(struct net *net);
/* Stop a node. The first `kept` of its pending writes become durable, and the
 * others are lost. */
void net_crash(struct net *net, size_t node, size_t kept);
/* Stop a node, and start it again with an empty disk. */
void net_lose(struct net *net, size_t node);
/* Let the leader make the block that announces the return of a node that lost
 * its disk. When this block is final at that node, its engine gets
 * EVENT_RECOVERED. Return false if the leader wants no block, or if the node
 * lost no disk. */
bool net_propose_return(struct net *net, size_t leader, size_t node);
/* Write blocks of one term straight to a disk, before the node's first start.
 * Equal calls make equal blocks. */
void net_disk_put(struct net *net, size_t node, uint64_t term, size_t count);
/* Write a node's record to its disk: its term and the last term of its log are
 * `term`, and it has not voted. */
void net_disk_record(struct net *net, size_t node, uint64_t term);

/* Fire a node's timer. If it is not due yet, the node's clock jumps ahead. */
void net_timer(struct net *net, size_t node);
/* Finish the oldest `n` pending writes of a node. */
void net_saved(struct net *net, size_t node, size_t n);
void net_saved_all(struct net *net, size_t node);
/* Give the engine the new block that it has requested. Return false if it has
 * requested none. */
bool net_propose(struct net *net, size_t node);
bool net_propose_change(struct net *net, size_t node, size_t who, uint8_t role);
/* Give the engine the snapshot that it has requested, from the peer that it
 * named. Return false if it has requested none, or if the peer lacks the
 * snapshot. */
bool net_fetch(struct net *net, size_t node);
/* Report to a node that a quorum has signed this block. */
void net_certify(struct net *net, size_t node, uint32_t number);
/* Report to a node that the leader's block at `height` is invalid. If `height`
 * is 0, report that the leader omits a transaction. */
void net_reject_leader(struct net *net, size_t node, uint64_t height);
void net_read(struct net *net, size_t node, uint64_t task);
void net_compact(struct net *net, size_t node, uint64_t height);
void net_transfer(struct net *net, size_t node);
void net_lead_alone(struct net *net, size_t node);
void net_receive(struct net *net, const struct net_message *message);
/* ---- net_run.c: messages and time ---- */

/* Deliver the message at an index. With `keep`, the message stays in the list
 * and can be delivered again. */
void net_deliver_at(struct net *net, size_t at, bool keep);
/* Deliver the oldest message of a link. Return false if there is none. */
bool net_deliver(struct net *net, size_t from, size_t to);
void net_drop(struct net *net, size_t from, size_t to);
void net_inject(struct net *net, size_t from, size_t to,
	const struct raft_message *message, const uint32_t *blocks,
	size_t count);

/* Deliver all messages and finish all writes, until none is left. */
void net_settle(struct net *net);
/* Let time pass. Timers fire when due, in order, and all messages are
 * delivered. */
void net_run(struct net *net, time_ms ms);
/* Return the running leader with the highest term, or node_count if there is
 * none. */
size_t net_leader(const struct net *net);
/* Fire a node's timer until the node leads. All messages are delivered. */
void net_elect(struct net *net, size_t node);
void net_cut(struct net *net, size_t node, bool lost);

/* ---- net_notation.c: a short notation for logs and messages ---- */

/* Write blocks to a disk before the node's first start. Each digit is the term
 * of a block, so "1123" makes four blocks. Logs with the same beginning share
 * these blocks. */
void net_disk_write(struct net *net, size_t node, const char *terms);
/* Return the terms of a node's blocks as digits. */
const char *net_terms(const struct net *net, size_t node, char text[256]);
/* Find the newest pending message of a kind. Return false if there is none. */
bool net_find_message(const struct net *net, size_t from, size_t to,
	enum raft_kind kind, struct raft_message *out);
/* Return the number of pending messages of a kind. `from` and `to` may be
 * node_count, which stands for any node. */
size_t net_count(
	const struct net *net, size_t from, size_t to, enum raft_kind kind);
/* Drop all pending messages. */
void net_drop_all(struct net *net);
/* Deliver an append message as if the node `from` were a leader: `count` blocks
 * after `height` from its disk, and the commit height `commit`. */
void net_append(struct net *net, size_t from, size_t to, uint64_t term,
	uint64_t height, size_t count, uint64_t commit);

/* ---- net_sign.c: signed blocks ---- */

/* Return the number of a block that a quorum has signed and that is above the
 * node's newest certificate, or 0. */
uint32_t net_newly_signed(const struct net *net, size_t node);

/* ---- net_check.c: the invariants ---- */

void net_violated(struct net *net, const char *what);
void net_check_send(struct net *net, size_t node, const struct effect *effect);
void net_check_final(struct net *net, size_t node, uint64_t height);
void net_check_leader(struct net *net, size_t node);
void net_check_state(struct net *net, size_t node);

#endif
