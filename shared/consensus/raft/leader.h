/* consensus/raft/leader.h -- appending, counting and committing blocks. */
#ifndef PERCH_CONSENSUS_RAFT_LEADER_H
#define PERCH_CONSENSUS_RAFT_LEADER_H

#include "consensus/raft/raft.h"

time_ms raft_leader_deadline(const struct raft *r);
/* Begin the term that this node has just won. */
void raft_lead(struct raft *r, struct effects *out);
void raft_on_built_block(
	struct raft *r, struct effects *out, const struct engine_block *block);
void raft_transfer(struct raft *r, struct effects *out);
/* Do all that can follow from a reply or an EVENT_SAVED: commit, send the
 * commit height, request a block, step down. */
void raft_advance(struct raft *r, struct effects *out);
void raft_on_reply(struct raft *r, struct effects *out, const struct key *from,
	const struct raft_message *message);
void raft_leader_timer(struct raft *r, struct effects *out);

#endif
