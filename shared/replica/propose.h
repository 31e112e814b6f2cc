/* replica/propose.h -- when to build a block, for engines that do not mine. */
#ifndef PERCH_REPLICA_PROPOSE_H
#define PERCH_REPLICA_PROPOSE_H

#include "replica/replica.h"

enum {
	/* The wait lasts one millisecond for so many transactions of the last
	 * block, from its commit on. */
	CONVOY_TXS_PER_MS = 2,
	CONVOY_WAIT_MS = 5, /* its limit, plus twice the time of that commit */
	CONVOY_TXS_MAX = BLOCK_TXS_MAX / 4, /* so many never wait for more */
	CONVOY_PAUSE_MS_MIN = 5,
	CONVOY_PAUSE_MS_MAX = 1000,
	PIPELINE_GAP_MS = 4,      /* between two blocks that are not large */
	PIPELINE_BLOCKS_MAX = 12, /* maximum of uncommitted blocks */
};

/* The transactions that a proposer expects for its next block. */
struct convoy {
	time_ms built_at;  /* when this node last built a block */
	uint64_t height;   /* the committed block after which it waits */
	uint64_t expected; /* size of the mempool that ends the wait */
	time_ms until;     /* the end of the wait; 0: there is none */
	/* After a wait has timed out, no new wait begins before pause_until. */
	time_ms pause_ms, pause_until;
};

/* Build the blocks that the engine requests, unless they must wait for
 * transactions, and give them to the engine. */
void propose_blocks(struct replica *replica, struct replica_effects *out);

#endif
