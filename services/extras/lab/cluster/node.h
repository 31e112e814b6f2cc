/* lab/cluster/node.h -- a simulated node: the loop around one replica.
 *
 * Like the I/O loop of a real node (services/node/io/io.h), it gives events to
 * the replica (replica/replica.h) and dispatches its effects. The disk, the
 * clock and the network are simulated.
 */
#ifndef PERCH_LAB_CLUSTER_NODE_H
#define PERCH_LAB_CLUSTER_NODE_H

#include "disk.h"
#include "net.h"
#include "lab/world/queue.h"
#include "replica/replica.h"

enum { WAITERS_MAX = 256, RECEIVED_MAX = 512 };

/* A client that waits at this node for the result of a transaction. */
struct sim_waiter {
	uint32_t client;
	uint64_t request;
	struct sim_tx *tx;
};

/* A transaction that this node must keep until it is final. */
struct sim_received {
	const struct sim_tx *tx;
	/* Time from which the transaction survives a crash. */
	int64_t durable_us;
};

/* A read that waits for its confirmation. */
struct sim_read {
	uint32_t client;
	uint64_t request;
	uint64_t task;
	uint64_t floor; /* highest acknowledged height when the read began */
};

/* The header that this node's miners work on, for engines that mine. */
struct mining {
	double rate; /* hashes a second */
	uint64_t task;
	size_t header_size; /* 0: nothing to mine */
	size_t field;
	uint32_t bits;
	uint8_t header[BLOCK_HEADER_BYTES_MAX];
};

enum { SIM_CHANGES_MAX = 16 };

struct sim_change {
	uint64_t height; /* 0: unused */
	struct view certified;
};

struct sim_node {
	uint32_t number;
	const struct keypair *self;
	bool up;
	int64_t stopped_us; /* the process is paused until this time */
	bool gone;          /* not part of the cluster, so not restarted */
	/* True if the node must restart with its log up to restart_height. */
	bool must_restart;
	uint64_t restart_height;
	/* For a lesson: the node has lost a disk, and must not notice that. */
	bool is_unguarded;
	bool healthy;         /* the node works after the end of the faults */
	uint64_t incarnation; /* number of starts and crashes */
	uint32_t lost_disks;  /* number of disks that it has lost */
	int64_t started_us, started_before_us; /* the last two starts */
	int64_t copied_us; /* when a doubled packet arrived last */
	void *memory;
	size_t memory_size;
	struct replica *replica;
	/* While the replica learns of an invalid signature: the first block of
	 * that write. */
	const struct sim_block *bad;
	struct sim_disk disk;
	int64_t drift_ppm; /* error of the monotonic clock */
	int64_t wall_us;   /* wall clock minus true time */
	uint64_t timer_stamp;
	time_ms timer_at;
	bool build_planned;
	time_ms report_at;      /* when to call node_report_support again */
	uint64_t final;         /* last final height reported since the start */
	uint64_t durable_final; /* final height in the node's index on disk */
	struct engine_status status;
	uint64_t since; /* last block before the epoch of its engine */
	struct restored restored;
	struct mining mining;
	/* Newest certificates on disk: of a final block, and of the first
	 * voting round. */
	struct view certificate, justified;
	/* The newest proofs of changes of the members, on disk. */
	struct sim_change changes[SIM_CHANGES_MAX];
	size_t change_count; /* also those that were overwritten */
	int64_t prove_at_us; /* when to ask for such a proof; 0: needs none */
	/* The parts of the snapshot that is being written. */
	uint8_t *parts;
	size_t parts_size;
	bool slice_planned;
	/* The snapshot that is being fetched. */
	uint64_t fetch_task, fetch_height;
	struct key fetch_from;
	size_t waiter_count;
	struct sim_waiter waiters[WAITERS_MAX];
	size_t received_count;
	struct sim_received received[RECEIVED_MAX];
	uint64_t read_task;
	size_t read_count;
	struct sim_read reads[WAITERS_MAX];
};

void node_clear(
	struct sim_world *world, struct sim_node *node, uint32_t number);
void node_free(struct sim_node *node);
/* Send a packet of a node. That of a Byzantine node may be changed first. */
void node_send(struct sim_world *world, struct packet *packet);

/* Crash a node. With `kept_all`, only the process dies, and no write is
 * lost. */
void node_crash(struct sim_world *world, struct sim_node *node, bool kept_all);

int64_t node_now_us(const struct sim_world *world, const struct sim_node *node);
struct tick node_tick(struct sim_world *world, const struct sim_node *node);
void node_plan(struct sim_world *world, const struct sim_node *node,
	int64_t after_us, enum plan_kind kind, uint64_t value,
	const void *what);
int64_t node_disk_us(struct sim_world *world, const struct sim_node *node);
void node_plan_timer(
	struct sim_world *world, struct sim_node *node, time_ms at);

#endif
