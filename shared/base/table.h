/* base/table.h -- a fixed-capacity hash table of records in an arena.
 *
 * Records are plain structs that begin with their key, of key_size bytes. A
 * record never moves, so its index is valid until it is removed. The table
 * calls arena_touch for each of its own changes, so a rollback undoes them.
 * Callers must call table_touch before they change a record's fields.
 *
 * A table writes only to as much memory as its largest count has needed: the
 * record, and 8 bytes beside it. The rest of its capacity is address space.
 */
#ifndef PERCH_BASE_TABLE_H
#define PERCH_BASE_TABLE_H

#include <stdint.h>

#include "base/arena.h"

#define TABLE_NONE UINT32_MAX

enum {
	/* A table begins with up to so many buckets. A split writes to the
	 * journal as the secret decides. A simulation must repeat exactly, so
	 * its tables are no larger than this. */
	TABLE_BUCKETS_FIRST = 16384,
	TABLE_PARTS = 3,
};

struct table {
	struct arena *arena;
	size_t key_size;
	size_t record_size;
	uint32_t capacity;
	uint32_t count;
	uint32_t free_first;   /* head of the list of free records */
	uint32_t used_max;     /* records from this index on were never used */
	uint32_t bucket_count; /* those in use: at least `count` */
	uint32_t *buckets;
	uint32_t *next; /* next record of the hash chain, or next free one */
	uint8_t *records;
	uint64_t secret; /* odd; multiplies the words of a key */
};

/* Bytes that table_init takes from the arena. */
size_t table_bytes(size_t record_size, uint32_t capacity);

/* Initialise a table, which must itself lie in the arena. Clients may choose
 * the keys: they cannot find out which ones collide. */
void table_init(struct table *table, struct arena *arena, size_t key_size,
	size_t record_size, uint32_t capacity);

/* Index of the record with this key, or TABLE_NONE. */
uint32_t table_find(const struct table *table, const void *key);

/* Add a zeroed record with this key. Return its index, or TABLE_NONE if the
 * table is full. The key must not be in the table (CHECK). */
uint32_t table_put(struct table *table, const void *key);

void table_remove(struct table *table, uint32_t index);
/* Change a record's key. Its index stays the same. The new key must not be in
 * the table (CHECK). */
void table_change_key(struct table *table, uint32_t index, const void *key);

/* True if a record has this index. */
bool table_has(const struct table *table, uint32_t index);
/* Return the record. Call table_touch before changing it. */
void *table_at(const struct table *table, uint32_t index);
void table_touch(struct table *table, uint32_t index);

/* Return the first used index at or after `from`, or TABLE_NONE. A walk in
 * index order is deterministic, but not sorted by key. */
uint32_t table_next(const struct table *table, uint32_t from);

/* Write the table's arrays to `out`. Each one fills from its start. */
void table_parts(const struct table *table, struct view out[TABLE_PARTS]);

#endif
