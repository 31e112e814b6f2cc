/* replica/recovery.h -- how a node that lost its disk may vote again. */
#ifndef PERCH_REPLICA_RECOVERY_H
#define PERCH_REPLICA_RECOVERY_H

#include "replica/replica.h"

struct recovery {
	bool needed;
	struct id id;    /* transaction that announces the node's return */
	time_ms until;   /* when the announcement expires; 0: none was sent */
	uint64_t height; /* height of the block with the announcement, or 0 */
	/* A repair has removed acknowledged blocks up to this height. */
	uint64_t lost_height;
};

/* Announce that this node returns after it lost its disk. True: the
 * announcement has just become final, so the engine may take part again. */
bool recovery_work(struct replica *replica, struct replica_effects *out);
/* Note that the chain has lost the blocks above `height`. */
void recovery_revert(struct replica *replica, uint64_t height);
/* The blocks that a repair has removed were those of the earlier engine. The
 * next one needs none of them, also after a restart. */
void recovery_forget_lost_blocks(
	struct replica *replica, struct replica_effects *out);

#endif
