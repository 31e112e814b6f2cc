/* replica/restore.h -- replaying a node's disk before REPLICA_ON_START: first
 * the snapshot, if any, then the blocks in order.
 */
#ifndef PERCH_REPLICA_RESTORE_H
#define PERCH_REPLICA_RESTORE_H

#include "replica/replica.h"

MUST_CHECK enum err replica_restore_snapshot(struct replica *replica,
	const struct block_ref *block, struct view bytes);
MUST_CHECK enum err replica_restore_block(
	struct replica *replica, struct view bytes);
/* Call this after the last block. If replica_is_rolled_back then, the log lacks
 * the end of an earlier engine. */
void replica_restore_end(struct replica *replica);
/* Return the highest block that this node may have signed, according to its
 * record. The engine must be one that does not mine. */
uint64_t replica_signed_height(const struct replica *replica);

#endif
