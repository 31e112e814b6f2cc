/* base/table.c -- chained hashing over an array of records.
 *
 * next[] has two uses: it links the records of one hash chain, and it links the
 * free records. One bit marks the free ones, so a walk over all records needs
 * no separate list of those in use.
 *
 * The buckets grow by linear hashing (Litwin 1980): a record that makes the
 * table larger than ever splits one bucket in two. So memory follows use, and
 * no call rehashes more than one chain.
 */
#include "base/table.h"

#include <stddef.h>
#include <string.h>

#include "base/check.h"

/* Bits of an element of next[]. FREE_BIT: the record is free, and the other
 * bits are the index of the next free one, or FREE_LAST. */
#define FREE_BIT 0x80000000u
#define FREE_LAST 0x7ffffffeu

__extension__ typedef unsigned __int128 wide;

static uint32_t first_bucket_count(uint32_t capacity)
{
	uint32_t count = 1;

	while (count < capacity && count < TABLE_BUCKETS_FIRST)
		count *= 2;
	return count;
}

static size_t buckets_bytes(uint32_t capacity)
{
	uint32_t first = first_bucket_count(capacity);

	return (capacity > first ? capacity : first) * sizeof(uint32_t);
}

size_t table_bytes(size_t record_size, uint32_t capacity)
{
	/* Each of the table's three arrays may need up to 63 bytes to be
	 * aligned. */
	return buckets_bytes(capacity) + capacity * sizeof(uint32_t) +
	       capacity * record_size + 3 * 64;
}

void table_init(struct table *table, struct arena *arena, size_t key_size,
	size_t record_size, uint32_t capacity)
{
	CHECK(capacity > 0 && capacity < FREE_LAST);
	CHECK(key_size > 0 && key_size <= record_size);
	uint32_t buckets = first_bucket_count(capacity);

	*table = (struct table){
		.arena = arena,
		.key_size = key_size,
		.record_size = record_size,
		.capacity = capacity,
		.free_first = FREE_LAST,
		.bucket_count = buckets,
		.buckets = arena_take(arena, buckets_bytes(capacity)),
		.next = arena_take(arena, capacity * sizeof(uint32_t)),
		.records = arena_take(arena, capacity * record_size),
	};
	memset(table->buckets, 0xff, buckets * sizeof(uint32_t));
	/* The system loads each process and its memory at random addresses. */
	table->secret =
		1 | ((uintptr_t)table->records * 0x9e3779b97f4a7c15 ^
			    (uintptr_t)&table_init * 0xbf58476d1ce4e5b9);
}

static uint8_t *record_at(const struct table *table, uint32_t index)
{
	return table->records + index * table->record_size;
}

static bool is_live(const struct table *table, uint32_t index)
{
	if (index >= table->used_max)
		return false;
	uint32_t next = table->next[index];

	return next == TABLE_NONE || (next & FREE_BIT) == 0;
}

/* Multiply two words, and add both halves of the product without carry. */
static uint64_t fold(uint64_t a, uint64_t b)
{
	wide product = (wide)a * b;

	return (uint64_t)product ^ (uint64_t)(product >> 64);
}

/* Without the table's secret, a client cannot choose keys that collide. Nothing
 * but the speed depends on the hash. */
static uint32_t hash_of(const struct table *table, const void *key)
{
	const uint8_t *bytes = key;
	size_t size = table->key_size;
	uint64_t hash = table->secret, word = 0;

	for (; size > sizeof(word); size -= sizeof(word)) {
		memcpy(&word, bytes, sizeof(word));
		bytes += sizeof(word);
		hash = fold(hash ^ word, table->secret);
	}
	/* The last word of a long key may begin within the one before. */
	if (table->key_size < sizeof(word))
		memcpy(&word, bytes, size);
	else
		memcpy(&word, bytes + size - sizeof(word), sizeof(word));
	return (uint32_t)fold(hash ^ word, table->secret);
}

/* Return the largest power of two that is at most the number of buckets. Bucket
 * i is split into itself and bucket i + this number. */
static uint32_t split_bit(const struct table *table)
{
	return 0x80000000u >> __builtin_clz(table->bucket_count);
}

static uint32_t *bucket_of(const struct table *table, const void *key)
{
	uint32_t bit = split_bit(table);
	uint32_t at = hash_of(table, key) & (2 * bit - 1);

	return &table->buckets[at < table->bucket_count ? at : at - bit];
}

static void set_u32(struct table *table, uint32_t *at, uint32_t value)
{
	arena_touch(table->arena, at, sizeof(*at));
	*at = value;
}

/* Return the record with this key in a hash chain, or TABLE_NONE. */
static uint32_t find_from(
	const struct table *table, uint32_t index, const void *key)
{
	while (index != TABLE_NONE) {
		if (memcmp(record_at(table, index), key, table->key_size) == 0)
			return index;
		index = table->next[index];
	}
	return TABLE_NONE;
}

/* Save the numbers of records and buckets, and the list of free records. */
static void touch_counts(struct table *table)
{
	arena_touch(table->arena, &table->count,
		offsetof(struct table, buckets) -
			offsetof(struct table, count));
}

uint32_t table_find(const struct table *table, const void *key)
{
	return find_from(table, *bucket_of(table, key), key);
}

/* Put a record that is in no hash chain at the start of its own. */
static void link_record(struct table *table, uint32_t index, uint32_t *bucket)
{
	set_u32(table, &table->next[index], *bucket);
	set_u32(table, bucket, index);
}

/* Add a bucket, and move its records there. The caller has saved the counts. */
static void split_bucket(struct table *table)
{
	uint32_t bit = split_bit(table);
	uint32_t *link = &table->buckets[table->bucket_count - bit];
	uint32_t *added = &table->buckets[table->bucket_count++];

	*added = TABLE_NONE;
	while (*link != TABLE_NONE) {
		uint32_t index = *link;

		if ((hash_of(table, record_at(table, index)) & bit) == 0) {
			link = &table->next[index];
			continue;
		}
		set_u32(table, link, table->next[index]);
		link_record(table, index, added);
	}
}

uint32_t table_put(struct table *table, const void *key)
{
	uint32_t *bucket = bucket_of(table, key);
	uint32_t index = table->free_first;

	CHECK(find_from(table, *bucket, key) == TABLE_NONE);
	if (table->count == table->capacity)
		return TABLE_NONE;
	touch_counts(table);
	table->count++;
	if (index != FREE_LAST) {
		table->free_first = table->next[index] & ~FREE_BIT;
		table_touch(table, index);
	} else {
		/* Before this index was used, its record had no content that a
		 * rollback could bring back. */
		index = table->used_max++;
	}
	memset(record_at(table, index), 0, table->record_size);
	memcpy(record_at(table, index), key, table->key_size);
	link_record(table, index, bucket);
	if (table->count > table->bucket_count)
		split_bucket(table);
	return index;
}

/* Remove a record from its hash chain. */
static void unlink_record(struct table *table, uint32_t index)
{
	CHECK(is_live(table, index));
	uint32_t *link = bucket_of(table, record_at(table, index));

	while (*link != index)
		link = &table->next[*link];
	set_u32(table, link, table->next[index]);
}

void table_change_key(struct table *table, uint32_t index, const void *key)
{
	CHECK(table_find(table, key) == TABLE_NONE);
	unlink_record(table, index);
	table_touch(table, index);
	memcpy(record_at(table, index), key, table->key_size);
	link_record(table, index, bucket_of(table, key));
}

void table_remove(struct table *table, uint32_t index)
{
	unlink_record(table, index);
	touch_counts(table);
	set_u32(table, &table->next[index], FREE_BIT | table->free_first);
	table->free_first = index;
	table->count--;
}

bool table_has(const struct table *table, uint32_t index)
{
	return is_live(table, index);
}

void *table_at(const struct table *table, uint32_t index)
{
	CHECK(is_live(table, index));
	return record_at(table, index);
}

void table_touch(struct table *table, uint32_t index)
{
	CHECK(index < table->used_max);
	arena_touch(table->arena, record_at(table, index), table->record_size);
}

uint32_t table_next(const struct table *table, uint32_t from)
{
	for (uint32_t index = from; index < table->used_max; index++) {
		if (is_live(table, index))
			return index;
	}
	return TABLE_NONE;
}

void table_parts(const struct table *table, struct view out[TABLE_PARTS])
{
	out[0] = view_of(table->buckets, buckets_bytes(table->capacity));
	out[1] = view_of(table->next, table->capacity * sizeof(uint32_t));
	out[2] = view_of(table->records, table->capacity * table->record_size);
}
