/* lab/cluster/block_store.h -- storage for all blocks and snapshots of a run,
 * one copy of each.
 *
 * Logs and packets refer to a block by a pointer into the store, so nothing
 * is copied. If two honest nodes make different bytes under one block hash,
 * registry_block notices it at once.
 */
#ifndef PERCH_LAB_CLUSTER_BLOCK_STORE_H
#define PERCH_LAB_CLUSTER_BLOCK_STORE_H

#include "ledger/block.h"

struct sim_tx;

enum { BLOCK_STORE_BUCKETS = 4096 };

struct sim_block {
	struct block_ref ref; /* points into the store's copy */
	uint64_t number;      /* order of first appearance, from 0 */
	size_t tx_count;
	struct sim_tx **txs; /* the block's transactions */
	struct view *receipts;
	struct sim_block *next;
};

/* A node's snapshot of the state after a block. */
struct sim_snapshot {
	const struct sim_block *block;
	struct view bytes;
	struct sim_snapshot *next;
};

static inline struct view sim_snapshot_from(
	const struct sim_snapshot *snapshot, uint64_t offset)
{
	return view_of(snapshot->bytes.data + offset,
		snapshot->bytes.size - (size_t)offset);
}

struct block_store {
	struct store_chunk *chunks; /* all memory, newest first */
	uint64_t count;
	struct sim_block *buckets[BLOCK_STORE_BUCKETS];
	struct sim_snapshot *snapshots; /* all snapshots, newest first */
};

/* Free all memory. A store of zeros is empty, too. */
void block_store_clear(struct block_store *store);

/* List a block, and return the store's copy. NULL: the store has a block with
 * this hash, or the block is invalid. */
struct sim_block *block_store_put(struct block_store *store,
	const struct block_ref *ref, const struct hash *network);

/* Return a copy of this block that the store does not list. */
struct sim_block *block_store_unlisted(struct block_store *store,
	const struct block_ref *ref, const struct hash *network);

/* Return the block with this hash, or NULL. */
const struct sim_block *block_store_find(
	const struct block_store *store, const struct hash *hash);

/* Return the store's copy of a snapshot of the state after a block. */
const struct sim_snapshot *block_store_put_state(struct block_store *store,
	const struct sim_block *block, struct view bytes);

/* Allocate memory that is freed at the end of the run. It is aligned to 16
 * bytes and not zeroed. */
void *block_store_alloc(struct block_store *store, size_t size);
/* Return a copy of these bytes, in such memory. */
struct view block_store_copy(struct block_store *store, struct view bytes);

#endif
