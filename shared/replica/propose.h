/* replica/propose.h -- when to build a block, for engines that do not mine. */
#ifndef PERCH_REPLICA_PROPOSE_H
#define PERCH_REPLICA_PROPOSE_H

#include "replica/replica.h"

/* Build the blocks that the engine requests, unless they must wait for
 * transactions, and give them to the engine. */
void propose_blocks(struct replica *replica, struct replica_effects *out);

#endif
