/* consensus/entries.h -- the engine's metadata of the log.
 *
 * A log entry is a block, and its index is the block's height. The node stores
 * the blocks themselves. This table holds the hash, term and size of the newest
 * blocks, and for older ones only the heights at which a new term begins. The
 * cost of a lookup does not depend on the length of the log.
 */
#ifndef PERCH_CONSENSUS_ENTRIES_H
#define PERCH_CONSENSUS_ENTRIES_H

#include "base/view.h"

enum { ENTRIES_RING_MAX = 4096, ENTRIES_RUNS_MAX = 256 };

struct log_entry {
	struct hash hash;
	uint64_t term;
	uint32_t size;
};

/* Consecutive blocks of one term. Terms never decrease along a log. */
struct term_run {
	uint64_t first;
	uint64_t term;
};

struct entries {
	uint64_t base; /* the log holds (base, tip] */
	uint64_t tip;
	uint64_t ring_first; /* the lowest height in the ring; tip + 1: none */
	bool has_base_term;  /* base_term is known */
	uint64_t base_term;
	struct hash base_hash; /* hash of the block at `base`; zero: unknown */
	uint64_t tip_term;
	uint32_t run_count;
	/* Runs of blocks with equal terms, lowest first. If the table is full,
	 * the lowest run is dropped. */
	struct term_run runs[ENTRIES_RUNS_MAX];
	struct log_entry ring[ENTRIES_RING_MAX]; /* index: height % size */
};

/* Begin an empty log after the block at `height`. */
void entries_init(struct entries *entries, uint64_t height,
	const struct hash *hash, uint64_t term);
/* Add the block at tip + 1. CHECKs that `term` is not below the tip's. */
void entries_append(struct entries *entries, const struct hash *hash,
	uint64_t term, size_t size);
/* Let the newest block have a later term. */
void entries_renew_tip(struct entries *entries, uint64_t term);
/* Remove the blocks above `height`, which is in [base, tip) and whose term is
 * known. */
void entries_truncate(struct entries *entries, uint64_t height);
/* Remove the blocks up to `height`, which is in [base, tip]. */
void entries_compact(struct entries *entries, uint64_t height);

/* Look up a block's term, hash or size. False: not in the log, or too old. */
bool entries_term(
	const struct entries *entries, uint64_t height, uint64_t *term);
bool entries_hash(
	const struct entries *entries, uint64_t height, struct hash *hash);
bool entries_size(
	const struct entries *entries, uint64_t height, uint32_t *size);

/* Return how many blocks, from this height to `last`, go into one message. The
 * size of older blocks is not stored, so such a block goes alone. */
uint32_t entries_batch(
	const struct entries *entries, uint64_t from, uint64_t last);

/* Find the greatest height, at or below the given one, whose block has the term
 * `term` or a lower one. False: the terms there are no longer stored. */
bool entries_back_off(const struct entries *entries, uint64_t height,
	uint64_t term, uint64_t *out);

bool entries_are_consistent(const struct entries *entries);

static inline uint64_t min(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}

static inline uint64_t max(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

#endif
