/* replica/recover.h -- how a node that lost its disk may vote again.
 */
#ifndef PERCH_REPLICA_RECOVER_H
#define PERCH_REPLICA_RECOVER_H

#include "replica/replica.h"

struct recovery {
	bool needed;
	struct id id;    /* transaction that announces the node's return */
	time_ms until;   /* when the announcement expires; 0: none was sent */
	uint64_t height; /* height of the block with the announcement, or 0 */
};

/* Announce that this node returns after it lost its disk. Once the announcement
 * is final, give the engine an EVENT_RECOVERED. Call this after every step. */
void replica_recover(struct replica *replica, struct replica_effects *out);

#endif
