/* replica/cache.h -- the bytes of recent blocks, by height.
 *
 * The cache is a ring: new blocks overwrite the oldest ones. A block that is no
 * longer here is still in the log.
 */
#ifndef PERCH_REPLICA_CACHE_H
#define PERCH_REPLICA_CACHE_H

#include "ledger/block.h"

enum { CACHE_BLOCKS_MAX = 1024 };

struct cache_entry {
	uint64_t height;
	uint64_t at; /* value of cache.head when the block was added */
	size_t size;
};

struct cache {
	uint8_t *bytes;
	size_t size;
	uint64_t head; /* bytes written so far; modulo `size`: next offset */
	struct cache_entry entries[CACHE_BLOCKS_MAX];
};

/* bytes: memory of the caller, at least 4 * BLOCK_BYTES_MAX. */
void cache_init(struct cache *cache, uint8_t *bytes, size_t size);

/* Return the place in the ring for the next block, with room for
 * BLOCK_BYTES_MAX bytes. cache_put copies no block that was built there. */
uint8_t *cache_room(struct cache *cache);

/* Store a block, in place of any other block of that height. Return the stored
 * bytes. */
struct view cache_put(struct cache *cache, uint64_t height, struct view block);

bool cache_find(const struct cache *cache, uint64_t height, struct view *out);
void cache_drop(struct cache *cache, uint64_t height);
void cache_drop_all(struct cache *cache);

#endif
