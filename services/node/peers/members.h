/* node/peers/members.h -- the members of the network, computed from signed
 * proofs.
 *
 * Each change of the members has a proof, signed by the voters before it. A
 * node keeps every proof since the genesis, because clients and new nodes start
 * from the genesis. If these members differ from those in the ledger's state, a
 * proof is missing.
 */
#ifndef PERCH_NODE_PEERS_MEMBERS_H
#define PERCH_NODE_PEERS_MEMBERS_H

#include "contract/governance/node_change.h"
#include "contract/state.h"

enum { MEMBERS_MAX = 64 };

struct members {
	uint64_t height; /* height of the last applied change; 0: none */
	/* The last change that left a single voter; height 0: none. */
	struct vote_statement reset;
	struct key survivor; /* that voter */
	size_t max_faulty;
	struct signers signers;
	size_t count;
	struct {
		struct key key;
		struct hash record; /* hash of the encoded record_node */
	} items[MEMBERS_MAX];
};

void members_from_genesis(
	struct members *members, const struct genesis *genesis);
/* Verify and apply a change above members->height, signed by the current
 * voters. ERR_PARENT: not above that height, or of another chain. ERR_SIGNERS:
 * too few signatures. Other errors are those of node_change_open. A change that
 * left a single voter (NODE_ALONE) is signed by that voter alone. The caller
 * must confirm it from the file beside the genesis or from the ledger. */
MUST_CHECK enum err members_apply_change(struct members *members,
	struct view certified, uint64_t chain, const struct hash *network);
/* Apply a change from the index, without verifying its signatures again. */
MUST_CHECK enum err members_apply_stored(struct members *members,
	struct view certified, const struct hash *network);

/* Return a node's record after this change. Its texts point into `node`. */
struct record_node members_record(const struct op_set_node *node);
bool members_has_key(const struct members *members, const struct key *key);
/* True if the node's record is still the one that this change made. */
bool members_has_record(
	const struct members *members, const struct op_set_node *node);
/* True if every quorum includes an honest voter, or the survivor of the last
 * reset, which the authority has trusted with the whole ledger. */
bool members_are_trusted(const struct members *members);
/* True if these members are exactly the nodes in the state. */
bool members_match(const struct members *members, const struct state *state);

#endif
