/* consensus/raft/members.h -- the current members, according to the log. */
#ifndef PERCH_CONSENSUS_RAFT_MEMBERS_H
#define PERCH_CONSENSUS_RAFT_MEMBERS_H

#include "consensus/raft/raft.h"

void raft_peer_reset(struct raft_peer *peer, uint64_t next, time_ms now);
struct raft_peer *raft_find_peer(struct raft *r, const struct key *key);
size_t raft_quorum(const struct raft *r);
/* Return the greatest value (a height, heartbeat round or time) that a quorum
 * of the voters has reached. A voter that recovers from a lost disk counts as
 * one that never replied. A leader that has lost the other voters
 * (EVENT_LEAD_ALONE) counts only itself. */
uint64_t raft_quorum_value(const struct raft *r, uint64_t self,
	uint64_t (*get)(const struct raft_peer *));
/* Return the height up to which a quorum has acknowledged the leader's blocks.
 * `self`: the height that counts for this node. */
uint64_t raft_quorum_height(const struct raft *r, uint64_t self);
/* True if this node was a voter before the latest change of the members. */
bool raft_was_voter(const struct raft *r);
/* Drop the peers that are no longer members. */
void raft_drop_removed(struct raft *r);
/* Let a new leader send to a removed member, too, until the removal is final:
 * that member's signature may be needed. */
void raft_add_removed(struct raft *r);
void raft_members_set(struct raft *r, uint64_t height,
	const struct engine_member *list, size_t count);
/* Apply the change of members in the block at `height`, the new tip. The change
 * is in effect at once. */
void raft_members_change(
	struct raft *r, uint64_t height, const struct engine_member *change);
/* Restore the earlier members when the log is cut after `height`.
 * raft_members_can_cut is false if they are no longer stored. */
bool raft_members_can_cut(const struct raft *r, uint64_t height);
void raft_members_cut(struct raft *r, uint64_t height);

#endif
