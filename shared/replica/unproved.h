/* replica/unproved.h -- changes of the members in blocks that are not final.
 *
 * Such a change gives nobody the right to certify a block. A lying voter can
 * build a private chain in which it repeats old transactions of the authority,
 * until it is the only voter. So a certificate also needs a quorum of the
 * voters after the final block. If these have left, the node follows the
 * changes one by one, as a client does (REPLICA_EVENT_CHANGE). A proved change
 * leaves this list before it is final: the engine may not know so old a block.
 */
#ifndef PERCH_REPLICA_UNPROVED_H
#define PERCH_REPLICA_UNPROVED_H

#include "consensus/member.h"
#include "ledger/block.h"
#include "ledger/vote.h"

/* The list records no changes beyond this number (has_gap). If the engine can
 * finalise the recorded changes, the node follows the later ones after a
 * restart. */
enum { UNPROVED_MAX = 1024 };

struct unproved {
	uint64_t newest;       /* no change is above this height; 0: none */
	uint64_t proved;       /* a proof covers the blocks up to this height */
	struct signers voters; /* before the first change */
	size_t count;
	struct {
		uint64_t height;
		struct hash hash;
		struct engine_member member;
	} changes[UNPROVED_MAX];
	bool has_gap; /* later changes did not fit */
};

/* Add the change of the newest block. `before`: the voters before it. */
void unproved_add(struct unproved *unproved, const struct block_ref *block,
	const struct engine_member *member, const struct signers *before);
void unproved_clear(struct unproved *unproved);
/* Drop the changes above `height`. */
void unproved_revert(struct unproved *unproved, uint64_t height);
/* Find the voters directly before `height`: none if the list has a gap there.
 * False: no change is below that height. */
bool unproved_voters_before(const struct unproved *unproved, uint64_t height,
	size_t max_faulty, struct signers *out);
/* Apply the changes up to `height` to the voters, and drop them. */
void unproved_finalise(
	struct unproved *unproved, uint64_t height, size_t max_faulty);
/* Like unproved_finalise, up to a block that `voters` have signed. False: the
 * list has no change in that block. */
bool unproved_prove(struct unproved *unproved,
	const struct vote_statement *statement, size_t max_faulty);
/* Find the only voter that remains after the list's first `reset_nodes`. The
 * authority has given it the whole ledger, so its signature replaces a quorum.
 * False: no reset. */
bool unproved_survivor(const struct unproved *unproved, struct signers *out);

#endif
