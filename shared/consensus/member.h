/* consensus/member.h -- the nodes that take part in consensus, and how much
 * their votes count.
 */
#ifndef PERCH_CONSENSUS_MEMBER_H
#define PERCH_CONSENSUS_MEMBER_H

#include "crypto/crypto.h"

enum { ENGINE_MEMBERS_MAX = 16 };

/* Numbers as in op_set_node, the operation that changes a member. The last two
 * are for changes only, and the same as in contract/governance/node_change.h.
 */
enum member_role {
	MEMBER_LEAVES = 0,
	MEMBER_LEARNER = 1,
	MEMBER_VOTER = 2,
	MEMBER_ALONE = 3,   /* becomes the only voter, and all others leave */
	MEMBER_WEIGHED = 4, /* the voter's weight changes, and nothing else */
};

/* A node that takes part in consensus. role: an enum member_role. */
struct engine_member {
	struct key key;
	uint8_t role;
	/* How much its vote counts: 1, except with the engine `bft`. A change
	 * has a weight only if its role is MEMBER_WEIGHED. */
	uint32_t weight;
};

/* Find the member with this key in a list, or return NULL. */
const struct engine_member *engine_find_member(
	const struct engine_member *list, size_t count, const struct key *key);
/* True if the list has a voter with this key. */
bool engine_is_voter(
	const struct engine_member *list, size_t count, const struct key *key);

/* Return the weight that the votes of a quorum have: see quorum_of_weights. */
size_t engine_quorum(
	const struct engine_member *list, size_t count, size_t max_faulty);

/* Apply a change to a list of members with room for ENGINE_MEMBERS_MAX. A node
 * that becomes a voter has the weight 1. False: the change is impossible (a
 * 17th member, or a change of an unknown one). */
bool engine_change_members(struct engine_member *list, size_t *count,
	const struct engine_member *change);

#endif
