/* ledger/mempool.c -- waiting transactions, packed in order of arrival.
 *
 * All memory is fixed at the start. An entry describes one transaction, and a
 * hash table finds it by (wallet, id). A queue of slots lists the entries in
 * order of arrival. The envelopes lie one behind the other in a buffer, in the
 * same order.
 *
 * Removing a transaction moves nothing: it leaves a gap in the queue and in the
 * buffer. When the gaps exceed the content, the next mempool_put closes them.
 * So memory for twice the limits is always enough, and fewer bytes are moved
 * than were removed before.
 */
#include "ledger/mempool.h"

#include <string.h>

#include "base/check.h"
#include "gen/table.h"

/* The key of the hash table. A client can choose ids with equal hashes, but a
 * bucket has at most txs_max entries, and each needs a valid signature. */
struct mempool_key {
	struct key wallet;
	struct id id;
};

struct mempool_entry {
	struct mempool_key key;
	struct hash hash;
	time_ms valid_until;
	size_t offset; /* position of the envelope in mempool.bytes */
	uint32_t size;
	uint32_t slot;
	bool local;
	bool is_emergency, is_urgent;
	bool has_reset;
};

/* An element of the queue. Sequence numbers ascend along the queue and are
 * never used again. */
struct mempool_slot {
	uint64_t sequence;
	uint32_t entry; /* its index; TABLE_NONE: it was removed */
};

struct mempool {
	struct arena arena;
	uint8_t journal[1024]; /* undo log of the arena, never read */
	struct table *entries;
	struct fair_queue *order; /* order of the entries in a block */
	size_t bytes_max;
	size_t bytes_used;
	uint32_t first, end; /* bounds of the queue; queue[first] is no gap */
	uint64_t sequence;   /* number of the next transaction to arrive */
	size_t bytes_end;
	struct mempool_slot *queue; /* 2 * txs_max slots */
	uint8_t *bytes;             /* 2 * bytes_max bytes */
};

size_t mempool_bytes(uint32_t txs_max, size_t bytes_max)
{
	/* Each part may need up to 63 bytes to be aligned. */
	size_t size = sizeof(struct mempool) + sizeof(struct table) +
		      table_bytes(sizeof(struct mempool_entry), txs_max) +
		      fair_queue_bytes(txs_max) +
		      2 * (size_t)txs_max * sizeof(struct mempool_slot) +
		      2 * bytes_max + 4 * 64;

	return (size + 63) / 64 * 64;
}

struct mempool *mempool_init(void *memory, uint32_t txs_max, size_t bytes_max)
{
	struct mempool *pool = memory;

	CHECK((uintptr_t)memory % 64 == 0);
	CHECK(bytes_max > 0 && bytes_max < SIZE_MAX / 4);
	*pool = (struct mempool){.bytes_max = bytes_max};
	arena_init(&pool->arena, pool + 1,
		mempool_bytes(txs_max, bytes_max) - sizeof(*pool),
		pool->journal, sizeof(pool->journal));
	pool->entries = arena_take(&pool->arena, sizeof(struct table));
	table_init(pool->entries, &pool->arena, sizeof(struct mempool_key),
		sizeof(struct mempool_entry), txs_max);
	pool->order = fair_queue_init(
		arena_take(&pool->arena, fair_queue_bytes(txs_max)), txs_max);
	pool->queue = arena_take(&pool->arena,
		2 * (size_t)txs_max * sizeof(struct mempool_slot));
	pool->bytes = arena_take(&pool->arena, 2 * bytes_max);
	return pool;
}

/* Return the entry of (wallet, id), or NULL. */
static struct mempool_entry *find(const struct mempool *pool,
	const struct key *wallet, const struct id *id)
{
	struct mempool_key key = {*wallet, *id};
	uint32_t index = table_find(pool->entries, &key);

	return index == TABLE_NONE ? NULL : table_at(pool->entries, index);
}

static void close_gaps(struct mempool *pool)
{
	uint32_t end = 0;
	size_t bytes_end = 0;

	for (uint32_t at = pool->first; at < pool->end; at++) {
		struct mempool_slot slot = pool->queue[at];

		if (slot.entry == TABLE_NONE)
			continue;
		struct mempool_entry *entry =
			table_at(pool->entries, slot.entry);
		if (entry->offset != bytes_end)
			memmove(pool->bytes + bytes_end,
				pool->bytes + entry->offset, entry->size);
		entry->offset = bytes_end;
		bytes_end += entry->size;
		entry->slot = end;
		pool->queue[end++] = slot;
	}
	CHECK(end == mempool_count(pool) && bytes_end == pool->bytes_used);
	pool->first = 0;
	pool->end = end;
	pool->bytes_end = bytes_end;
}

static bool has_reset(const struct tx_view *tx)
{
	for (size_t i = 0; i < tx->body.ops_count; i++) {
		if (tx->body.ops[i].kind == OP_RESET_NODES)
			return true;
	}
	return false;
}

enum err mempool_put(struct mempool *pool, const struct tx_view *tx,
	const struct key *party, bool local)
{
	const struct tx *body = &tx->body;
	struct mempool_entry *entry = find(pool, &body->wallet, &body->id);
	uint32_t count = mempool_count(pool);

	if (entry != NULL) {
		if (!hash_equal(&entry->hash, &tx->hash))
			return ERR_REPLAY;
		entry->local |= local;
		return ERR_EXISTS;
	}
	if (count == pool->entries->capacity ||
		tx->bytes.size > pool->bytes_max - pool->bytes_used)
		return ERR_BUSY;
	if (pool->end - count > count ||
		pool->bytes_end - pool->bytes_used > pool->bytes_used)
		close_gaps(pool);
	CHECK(pool->end < 2 * pool->entries->capacity);
	CHECK(tx->bytes.size <= 2 * pool->bytes_max - pool->bytes_end);

	struct mempool_key key = {body->wallet, body->id};
	uint32_t index = table_put(pool->entries, &key);
	entry = table_at(pool->entries, index);
	*entry = (struct mempool_entry){
		.key = key,
		.hash = tx->hash,
		.valid_until = (time_ms)body->valid_until,
		.offset = pool->bytes_end,
		.size = (uint32_t)tx->bytes.size,
		.slot = pool->end,
		.local = local,
		.is_emergency = tx_is_emergency(tx),
		.is_urgent = tx_is_urgent(body),
		.has_reset = has_reset(tx),
	};
	fair_queue_add(pool->order, &(struct share){*party, body->wallet},
		index, tx->bytes.size);
	pool->queue[pool->end++] = (struct mempool_slot){
		.sequence = pool->sequence++,
		.entry = index,
	};
	memcpy(pool->bytes + pool->bytes_end, tx->bytes.data, tx->bytes.size);
	pool->bytes_end += tx->bytes.size;
	pool->bytes_used += tx->bytes.size;
	return ERR_OK;
}

bool mempool_find(const struct mempool *pool, const struct key *wallet,
	const struct id *id, struct hash *tx_hash)
{
	const struct mempool_entry *entry = find(pool, wallet, id);

	if (entry == NULL)
		return false;
	*tx_hash = entry->hash;
	return true;
}

bool mempool_contains(const struct mempool *pool, const struct tx_view *tx)
{
	const struct mempool_entry *entry =
		find(pool, &tx->body.wallet, &tx->body.id);

	return entry != NULL &&
	       view_equal(tx->bytes,
		       view_of(pool->bytes + entry->offset, entry->size));
}

void mempool_remove(
	struct mempool *pool, const struct key *wallet, const struct id *id)
{
	struct mempool_entry *entry = find(pool, wallet, id);

	if (entry == NULL)
		return;
	struct mempool_slot *slot = &pool->queue[entry->slot];
	pool->bytes_used -= entry->size;
	fair_queue_remove(pool->order, slot->entry);
	table_remove(pool->entries, slot->entry);
	slot->entry = TABLE_NONE;

	/* Remove gaps at the front of the queue, where every walk begins. */
	while (pool->first < pool->end &&
		pool->queue[pool->first].entry == TABLE_NONE)
		pool->first++;
	if (pool->first == pool->end) {
		pool->first = 0;
		pool->end = 0;
		pool->bytes_end = 0;
	}
}

uint32_t mempool_count(const struct mempool *pool)
{
	return pool->entries->count;
}

size_t mempool_bytes_used(const struct mempool *pool)
{
	return pool->bytes_used;
}

/* Return the first slot at or after a sequence number, by bisection. */
static uint32_t slot_from(const struct mempool *pool, uint64_t sequence)
{
	uint32_t low = pool->first, high = pool->end;

	while (low < high) {
		uint32_t middle = low + (high - low) / 2;

		if (pool->queue[middle].sequence < sequence)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

static struct mempool_item item_of(
	const struct mempool *pool, const struct mempool_entry *entry)
{
	return (struct mempool_item){
		.bytes = view_of(pool->bytes + entry->offset, entry->size),
		.wallet = entry->key.wallet,
		.id = entry->key.id,
		.hash = entry->hash,
		.valid_until = entry->valid_until,
		.local = entry->local,
		.is_emergency = entry->is_emergency,
		.is_urgent = entry->is_urgent,
		.has_reset = entry->has_reset,
	};
}

bool mempool_next(
	const struct mempool *pool, uint64_t *cursor, struct mempool_item *out)
{
	uint32_t at = slot_from(pool, *cursor);

	while (at < pool->end && pool->queue[at].entry == TABLE_NONE)
		at++;
	if (at == pool->end)
		return false;
	const struct mempool_slot *slot = &pool->queue[at];

	*out = item_of(pool, table_at(pool->entries, slot->entry));
	*cursor = slot->sequence + 1;
	return true;
}

struct fair_queue_use mempool_used_by(
	const struct mempool *pool, const struct share *share)
{
	return fair_queue_used_by(pool->order, share);
}

struct fair_queue_walk mempool_walk_first(const struct mempool *pool)
{
	return fair_queue_first(pool->order);
}

bool mempool_walk_next(const struct mempool *pool, struct fair_queue_walk *walk,
	struct mempool_item *out)
{
	uint32_t index = fair_queue_next(pool->order, walk);

	if (index == TABLE_NONE)
		return false;
	*out = item_of(pool, table_at(pool->entries, index));
	return true;
}
