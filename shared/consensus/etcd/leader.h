/* consensus/etcd/leader.h -- the node that may add blocks to etcd. */
#ifndef PERCH_CONSENSUS_ETCD_LEADER_H
#define PERCH_CONSENSUS_ETCD_LEADER_H

#include "consensus/etcd/state.h"

/* True if this node leads, according to etcd. */
bool etcd_leads(const struct etcd *e);
/* Forget the votes that this node has got, and ask for new ones at once. */
void etcd_begin_ballot(struct etcd *e);
/* True if this node is a voter that is able to lead. */
bool etcd_may_lead(const struct etcd *e);
/* Ask the other voters to agree with this node as the leader. */
void etcd_ask_voters(struct etcd *e, struct effects *out);
void etcd_count_voters(struct etcd *e);
/* True if this node rejects the leader for now. */
bool etcd_rejects(const struct etcd *e);
/* True if, besides, the voters would agree with this node in its place. */
bool etcd_may_replace(const struct etcd *e);
/* Handle such a question, or the answer to it. */
void etcd_on_vote(struct etcd *e, const struct key *from,
	const struct raft_message *message);
/* Reply to the questions, unless a request to etcd is open. */
void etcd_give_votes(struct etcd *e, struct effects *out);
/* True if this node may add blocks to etcd now. */
bool etcd_may_add(const struct etcd *e);
/* Request the next block if this node may add one. */
void etcd_request_block(struct etcd *e, struct effects *out);

#endif
