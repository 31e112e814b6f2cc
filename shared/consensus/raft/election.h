/* consensus/raft/election.h -- elections, and the roles between them. */
#ifndef PERCH_CONSENSUS_RAFT_ELECTION_H
#define PERCH_CONSENSUS_RAFT_ELECTION_H

#include "consensus/raft/raft.h"

void raft_election_reset(struct raft *r);
void raft_become_follower(struct raft *r, struct effects *out, uint64_t term,
	const struct key *leader);
/* True if the leader sent a message so recently that no other can have been
 * elected. */
bool raft_leader_is_active(const struct raft *r);
/* True if this node would accept this member as the leader now. */
bool raft_may_lead(const struct raft *r, const struct key *from);
/* Note a term that another node claims. The next election uses a higher one. */
void raft_see_term(struct raft *r, uint64_t term);
/* True if this node is allowed to be a candidate. */
bool raft_may_campaign(const struct raft *r);
void raft_campaign(struct raft *r);
/* Lead without an election after a change of the engine, once the term is
 * durable. */
void raft_lead_first(struct raft *r);
/* Handle EVENT_LEAD_ALONE: lead without the other voters, which are lost. */
void raft_campaign_alone(struct raft *r);
void raft_election_timeout(struct raft *r, struct effects *out);
/* Continue an election once the term and vote are on disk: request votes, or
 * send the vote that a candidate requested. True: this node has won, and the
 * caller must call raft_lead. */
bool raft_election_saved(struct raft *r, struct effects *out);
/* Refuse a request. The reply contains this node's term, so nothing is sent
 * while the term is not durable. */
void raft_refuse(struct raft *r, struct effects *out, const struct key *to,
	enum raft_kind kind);
/* Handle a message of an election. True: this node has won, as above. */
bool raft_on_election(struct raft *r, struct effects *out,
	const struct key *from, const struct raft_message *message);

#endif
