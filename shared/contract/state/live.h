/* contract/state/live.h -- the hash of a port's live reservations.
 *
 * For shared/contract only. The hash of a set of reservations is:
 *
 *   none            zero
 *   up to 7, or     a bucket: H(0x02 || their leaves, in order of start and id)
 *   of one start
 *   others          a branch: H(the hashes of four sets), split by the highest
 *                   pair of bits in which their starts differ
 *   leaf            H(0x00 || record_reservation)
 *
 * Only the input of a branch has 128 bytes, so no bucket can pass for one. The
 * shape follows from the starts alone, and the leaves are in order of time. So
 * a proof can cover the next hours of a port without the weeks after them.
 *
 * A change hashes one leaf, one bucket, and about log4(count / 3) branches.
 * Chosen starts can make that 16, because 30 days have 32 bits. Reservations of
 * one start are in different pad groups, so a bucket has PADS_MAX at most.
 */
#ifndef PERCH_CONTRACT_STATE_LIVE_H
#define PERCH_CONTRACT_STATE_LIVE_H

#include "contract/state/layout.h"

enum {
	BUCKET_MAX = 7, /* the most whose hash takes two blocks of BLAKE2b */
	BRANCH_DEPTH_MAX = 21, /* a time has 42 bits */
};

/* A set is TABLE_NONE, or the first reservation of a bucket (bucket_next leads
 * to the others), or SET_BRANCH plus the index of a branch. */
#define SET_BRANCH 0x80000000u

struct live_branch {
	struct hash hashes[TREE_WIDTH];
	uint32_t sets[TREE_WIDTH];
	uint32_t count; /* reservations; in a free branch: the next free one */
	uint32_t shift; /* position of the two bits that choose a set */
	time_ms start;  /* all its reservations have these bits above those */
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

/* Return the most branches that so many reservations can need: each has two
 * sets at least. */
static inline size_t live_branches_max(uint32_t reservations)
{
	return reservations;
}

/* Return the set of a branch that a start belongs to. */
static inline uint32_t live_digit(time_ms start, uint32_t shift)
{
	return (uint32_t)((uint64_t)start >> shift) & 3;
}

/* Return the shift of the branch that separates two different starts. */
static inline uint32_t live_shift(time_ms a, time_ms b)
{
	return (uint32_t)(63 - __builtin_clzll((uint64_t)(a ^ b))) & ~1u;
}

/* Add a reservation to its port's set, or take it out. Then call
 * mark_reservation. */
void live_insert(struct state *state, uint32_t index);
void live_remove(struct state *state, uint32_t index);
/* Return the number of reservations in a set. */
uint32_t live_count(const struct state *state, uint32_t set);
/* Mark a reservation's leaf and the hashes above it; for mark.c. */
void live_mark(struct state *state, const struct reservation *reservation);

#endif
