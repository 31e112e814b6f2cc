/* contract/state/live.h -- the hash of a port's live reservations.
 *
 * For shared/contract only. The hash of a set of reservations is:
 *
 *   none            zero
 *   up to 7         a bucket: H(0x02 || their leaves, in order of id)
 *   more            a branch: H(the hashes of four sets), split by the next two
 *                   bits of the id
 *   leaf            H(0x00 || record_reservation)
 *
 * Only the input of a branch has 128 bytes, so no bucket can pass for one. The
 * shape follows from the ids alone. A change hashes one leaf, one bucket, and
 * about log4(count / 3) branches. A client can choose the first bits of its ids
 * by trying, but one more branch on a path costs it four times as many tries.
 */
#ifndef PERCH_CONTRACT_STATE_LIVE_H
#define PERCH_CONTRACT_STATE_LIVE_H

#include "contract/state/layout.h"

enum {
	BUCKET_MAX = 7, /* the most whose hash takes two blocks of BLAKE2b */
	/* A set below so many branches is a bucket, whatever its size. Each id
	 * in it has cost 2^48 tries. */
	BRANCH_DEPTH_MAX = 24,
};

/* A set is TABLE_NONE, or the first reservation of a bucket (bucket_next leads
 * to the others), or SET_BRANCH plus the index of a branch. */
#define SET_BRANCH 0x80000000u

struct live_branch {
	struct hash hashes[TREE_WIDTH];
	uint32_t sets[TREE_WIDTH];
	uint32_t count; /* reservations; in a free branch: the next free one */
};

static inline bool set_is_branch(uint32_t set)
{
	return set != TABLE_NONE && set >= SET_BRANCH;
}

static inline struct live_branch *branch_at(
	const struct state *state, uint32_t set)
{
	return &state->branches[set - SET_BRANCH];
}

/* Return the most branches that so many reservations can need. */
static inline size_t live_branches_max(uint32_t reservations)
{
	return (size_t)reservations / (BUCKET_MAX + 1) * BRANCH_DEPTH_MAX;
}

/* Return the set that an id belongs to, in a branch below `depth` others. */
static inline uint32_t live_digit(const struct id *id, uint32_t depth)
{
	return (uint32_t)id->bytes[depth / 4] >> (6 - 2 * (depth % 4)) & 3;
}

/* Add a reservation to its port's set, or take it out. Then call
 * mark_reservation. */
void live_insert(struct state *state, uint32_t index);
void live_remove(struct state *state, uint32_t index);
/* Mark a reservation's leaf and the hashes above it; for mark.c. */
void live_mark(struct state *state, const struct reservation *reservation);

#endif
