/* consensus/raft/trust.h -- limits to what one Byzantine member can do. */
#ifndef PERCH_CONSENSUS_RAFT_TRUST_H
#define PERCH_CONSENSUS_RAFT_TRUST_H

#include "consensus/raft/raft.h"

/* True if the term of a message is plausible: it is not far ahead of this
 * node's term, or not above the wall clock in milliseconds. Without this limit,
 * one message could use up all terms. */
bool raft_term_is_sane(const struct raft *r, uint64_t term);
/* Refuse this member as the leader for this many election timeouts. */
void raft_ban(struct raft *r, const struct key *key, time_ms timeouts);
/* Count this node's vote for a candidate. False: the candidate got too many
 * since the last leader, so it gets none now. Otherwise a candidate that never
 * leads could keep all others from being elected. */
bool raft_count_vote(struct raft *r, const struct key *key);
/* Reset the counts of votes for each candidate, because there is a leader. */
void raft_reset_votes(struct raft *r);
/* True if the sender is banned and could become leader by such a message. */
bool raft_is_banned(
	const struct raft *r, const struct key *from, uint64_t kind);

#endif
