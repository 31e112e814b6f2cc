/* lab/cluster/block_store.c -- a hash table of blocks, in memory that is freed
 * all at once. */
#include "block_store.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"

enum { CHUNK_BYTES = 2 << 20 };

struct store_chunk {
	struct store_chunk *next;
	size_t used;
	_Alignas(16) uint8_t bytes[CHUNK_BYTES];
};

void block_store_clear(struct block_store *store)
{
	while (store->chunks) {
		struct store_chunk *chunk = store->chunks;
		store->chunks = chunk->next;
		free(chunk);
	}
	memset(store, 0, sizeof(*store));
}

void *block_store_alloc(struct block_store *store, size_t size)
{
	size_t rounded = (size + 15) & ~(size_t)15;
	struct store_chunk *chunk = store->chunks;
	CHECK(rounded <= CHUNK_BYTES);
	if (!chunk || rounded > CHUNK_BYTES - chunk->used) {
		chunk = malloc(sizeof(*chunk));
		CHECK(chunk);
		chunk->next = store->chunks;
		chunk->used = 0;
		store->chunks = chunk;
	}
	chunk->used += rounded;
	return chunk->bytes + chunk->used - rounded;
}

struct view block_store_copy(struct block_store *store, struct view bytes)
{
	uint8_t *at = block_store_alloc(store, bytes.size);
	memcpy(at, bytes.data, bytes.size);
	return view_of(at, bytes.size);
}

const struct sim_block *block_store_find(
	const struct block_store *store, const struct hash *hash)
{
	uint64_t spread;
	memcpy(&spread, hash->bytes, sizeof(spread));
	const struct sim_block *at =
		store->buckets[spread % BLOCK_STORE_BUCKETS];
	while (at && !hash_equal(&at->ref.hash, hash))
		at = at->next;
	return at;
}

struct sim_block *block_store_unlisted(struct block_store *store,
	const struct block_ref *ref, const struct hash *network)
{
	struct sim_block *block = block_store_alloc(store, sizeof(*block));
	memset(block, 0, sizeof(*block));
	enum err err = block_open(
		&block->ref, block_store_copy(store, ref->bytes), network);
	CHECK(err == ERR_OK);
	return block;
}

struct sim_block *block_store_put(struct block_store *store,
	const struct block_ref *ref, const struct hash *network)
{
	uint64_t spread;
	memcpy(&spread, ref->hash.bytes, sizeof(spread));
	struct sim_block **bucket =
		&store->buckets[spread % BLOCK_STORE_BUCKETS];
	for (struct sim_block *at = *bucket; at; at = at->next) {
		if (hash_equal(&at->ref.hash, &ref->hash))
			return NULL;
	}
	struct sim_block *block = block_store_alloc(store, sizeof(*block));
	struct view bytes = block_store_copy(store, ref->bytes);
	if (block_open(&block->ref, bytes, network) != ERR_OK ||
		!hash_equal(&block->ref.hash, &ref->hash))
		return NULL;
	block->number = store->count++;
	block->next = *bucket;
	*bucket = block;
	return block;
}

const struct sim_snapshot *block_store_put_state(struct block_store *store,
	const struct sim_block *block, struct view bytes)
{
	struct sim_snapshot *state = block_store_alloc(store, sizeof(*state));
	state->block = block;
	state->bytes = block_store_copy(store, bytes);
	state->next = store->snapshots;
	store->snapshots = state;
	return state;
}
