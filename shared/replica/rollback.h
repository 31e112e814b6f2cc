/* replica/rollback.h -- detecting that this node's disk was rolled back. */
#ifndef PERCH_REPLICA_ROLLBACK_H
#define PERCH_REPLICA_ROLLBACK_H

#include "replica/replica.h"

struct rollback {
	uint64_t signed_height; /* highest block this node may have signed */
	bool is_found;
	/* Members that returned a signature of this node that was lost when all
	 * nodes restored a backup. */
	size_t returned_count;
	struct key returned_by[ENGINE_MEMBERS_MAX];
};

/* Note that this node may sign a block at this height. */
void rollback_note_signed(struct rollback *rollback, uint64_t height);
/* Halt, so that this node starts again and recovers. */
void rollback_halt(struct replica *replica);
/* True if a REPLICA_EVENT_PRECOMMIT proves that this disk was rolled back. The
 * replica has halted then. */
bool rollback_detect(struct replica *replica, const struct replica_event *event,
	struct replica_effects *out);

#endif
