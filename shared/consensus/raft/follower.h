/* consensus/raft/follower.h -- taking blocks or a state from the leader. */
#ifndef PERCH_CONSENSUS_RAFT_FOLLOWER_H
#define PERCH_CONSENSUS_RAFT_FOLLOWER_H

#include "consensus/raft/raft.h"

/* Ban the leader, and drop its blocks from `height` on (0: drop none). */
void raft_reject_leader(struct raft *r, struct effects *out, uint64_t height);
/* Send the leader the reply that is due, if the blocks that it acknowledges are
 * durable. */
void raft_follower_reply(struct raft *r, struct effects *out);
void raft_on_append(struct raft *r, struct effects *out, const struct key *from,
	const struct raft_message *message, const struct engine_block *blocks,
	size_t count);
void raft_on_snapshot(struct raft *r, struct effects *out,
	const struct key *from, const struct raft_message *message);
void raft_on_fetched_state(
	struct raft *r, struct effects *out, const struct event *event);
/* Count the acknowledgement that another follower has sent to the leader. */
void raft_on_peer_ack(struct raft *r, struct effects *out,
	const struct key *from, const struct raft_message *message);

#endif
