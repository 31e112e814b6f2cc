/* replica/propose.h -- when to build a block, for engines that do not mine. */
#ifndef PERCH_REPLICA_PROPOSE_H
#define PERCH_REPLICA_PROPOSE_H

#include "replica/replica.h"

enum {
	CONVOY_WAIT_MS = 5, /* from the last block's commit on */
	CONVOY_PAUSE_MS_MAX = 1000,
	PIPELINE_GAP_MS = 4,      /* between two blocks that are not large */
	PIPELINE_BLOCKS_MAX = 12, /* maximum of uncommitted blocks */
};

/* The batch-signed transactions that a leader expects for its next block. */
struct convoy {
	/* This node's last block, the mempool's counts when it was built, and
	 * how many batch-signed transactions had come for it. */
	uint64_t height, txs_added, batched_added, size;
	time_ms built_at;
	/* True once that block is committed. `expected` and `until` are set at
	 * that moment. */
	bool is_committed;
	uint64_t expected; /* batch-signed transactions since that block */
	time_ms until;     /* the end of the wait; 0: there is none */
	/* After a wait has timed out, no new wait begins before pause_until. */
	time_ms pause_ms, pause_until;
};

/* Build the blocks that the engine requests, unless they must wait for
 * transactions, and give them to the engine. */
void propose_blocks(struct replica *replica, struct replica_effects *out);

#endif
