/* consensus/raft/replicate.h -- sending blocks to one follower. */
#ifndef PERCH_CONSENSUS_RAFT_REPLICATE_H
#define PERCH_CONSENSUS_RAFT_REPLICATE_H

#include "consensus/raft/raft.h"

/* Send blocks to a peer if it can take more. True: a message with the current
 * commit height was sent. */
bool raft_replicate(
	struct raft *r, struct effects *out, struct raft_peer *peer);
void raft_peer_heartbeat(
	struct raft *r, struct effects *out, struct raft_peer *peer);
/* Send a peer what it lacks to commit its blocks: the commit height or, if it
 * counts by itself, the height of this node's disk. */
void raft_peer_send_commit(
	struct raft *r, struct effects *out, struct raft_peer *peer);
void raft_peer_accepted(struct raft *r, struct raft_peer *peer,
	const struct raft_message *reply);
void raft_peer_rejected(struct raft *r, struct raft_peer *peer,
	const struct raft_message *reply);

#endif
