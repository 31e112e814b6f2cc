/* replica/body_store.h -- blocks that are not in the log, found by hash.
 *
 * The log has only the blocks of the chain. This store also has blocks of other
 * branches, and blocks that are not executed yet. The engine decides which ones
 * to keep, and limits their number. Each slot has a fixed size. A slot that was
 * never used takes no physical memory.
 */
#ifndef PERCH_REPLICA_BODY_STORE_H
#define PERCH_REPLICA_BODY_STORE_H

#include "consensus/engine.h"

/* A dropped block keeps its slot until body_store_sweep. So there are more
 * slots than blocks that an engine can keep. */
enum { BODY_STORE_SLOTS = ENGINE_BODIES_MAX + 64 };

struct body_store_slot {
	struct hash hash;
	size_t size; /* size of the block; 0: free slot */
	bool dropped;
};

struct body_store {
	uint8_t *bytes;
	size_t slot_bytes; /* size of the largest block */
	bool has_dropped;
	struct body_store_slot slots[BODY_STORE_SLOTS];
};

size_t body_store_bytes(size_t slot_bytes);
/* bytes: memory of the caller, body_store_bytes(slot_bytes) long. */
void body_store_init(
	struct body_store *store, uint8_t *bytes, size_t slot_bytes);

/* Copy a block to the body store, unless it is there already. CHECKs that a
 * slot is free. */
void body_store_put(
	struct body_store *store, const struct hash *hash, struct view block);
bool body_store_find(const struct body_store *store, const struct hash *hash,
	struct view *out);
/* Remove a block. Its bytes stay readable until body_store_sweep. */
void body_store_drop(struct body_store *store, const struct hash *hash);
void body_store_sweep(struct body_store *store);

#endif
