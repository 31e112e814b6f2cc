/* contract/governance/node_change.h -- proofs of how the members of a network
 * changed.
 *
 * Each change of a member has a block of its own. A quorum of the voters before
 * the change has signed that block, and so has a quorum of the voters after it.
 * So a client that has the genesis can follow the changes, one by one, to the
 * members of today. One change is an exception: after most voters were lost,
 * the authority leaves a single node (`reset_nodes`).
 */
#ifndef PERCH_CONTRACT_GOVERNANCE_NODE_CHANGE_H
#define PERCH_CONTRACT_GOVERNANCE_NODE_CHANGE_H

#include "gen/contract.h"
#include "ledger/vote.h"

/* Roles of a node in the ledger. The last two are only in struct node_change,
 * for a change that leaves the node's name and addresses as they are. */
enum node_role {
	NODE_NONE,
	NODE_LEARNER,
	NODE_VOTER,
	NODE_ALONE,   /* the only node that stays after `reset_nodes` */
	NODE_WEIGHED, /* a voter whose weight has changed */
};

/* One change of a member and its signatures, read from a message `certified`.
 * Texts borrow from the message. */
struct node_change {
	struct vote_statement statement;
	time_ms time;
	struct op_set_node node; /* node after the change; role 0: removed */
	uint32_t weight;         /* new weight, if the role is NODE_WEIGHED */
	size_t signatures_count;
	struct commit_signature signatures[CERTIFIED_SIGNATURES_MAX];
};

/* Find the block's operation that changes a member, and set `node` and `weight`
 * of `out`. False: there is none. */
bool node_change_find(const struct block *block, struct node_change *out);
/* Read a change of a member, without verifying its signatures. ERR_NOT_FOUND:
 * the block changes no member. ERR_ENCODING, ERR_LENGTH, ERR_NETWORK,
 * ERR_ROOT. */
MUST_CHECK enum err node_change_open(struct node_change *out,
	struct view certified, const struct hash *network);
/* Verify that enough of the voters before the change have signed it.
 * ERR_SIGNERS, ERR_SIGNATURE, ERR_ENCODING. For a `reset_nodes`, the signature
 * of the one voter that stays is enough, so a client must not trust that alone:
 * see client/members.h. */
MUST_CHECK enum err node_change_verify(const struct node_change *change,
	const struct hash *network, const struct signers *before);
/* Apply a change to the list of voters. It needs only `node` and `weight`. */
void node_change_apply(struct signers *signers,
	const struct node_change *change, size_t max_faulty);

/* True if an encoded block has only a `reset_nodes` that waits for more keys of
 * the authority. */
bool node_change_approves_reset(struct view bytes);

#endif
