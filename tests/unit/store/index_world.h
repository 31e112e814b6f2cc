/* tests/unit/store/index_world.h -- test data for an index. Every record is
 * derived from a number. */
#ifndef PERCH_TESTS_UNIT_STORE_INDEX_WORLD_H
#define PERCH_TESTS_UNIT_STORE_INDEX_WORLD_H

#include "unit/unit.h"

#include <string.h>

#include "base/random.h"
#include "unit/fixtures/directory.h"
#include "store/index.h"

static char why[200];

static inline struct index *must_open(void)
{
	struct index *index = NULL;
	enum err err = index_open(&index, top, why);

	if (err)
		print_error("%s\n", why);
	assert_int_equal(err, ERR_OK);
	return index;
}

/* Fill `out` with bytes that are derived from a number. */
static inline void fill(void *out, size_t size, uint64_t number)
{
	struct random random;
	uint8_t *at = out;

	random_seed(&random, number);
	for (size_t i = 0; i < size; i++)
		at[i] = (uint8_t)random_next(&random);
}

static inline struct key key_of(uint64_t number)
{
	struct key key;

	fill(&key, sizeof(key), number % 10);
	return key;
}

static inline struct id id_of(uint64_t number)
{
	struct id id;

	fill(&id, sizeof(id), number + 1000000);
	return id;
}

static inline struct hash hash_of(uint64_t number)
{
	struct hash hash;

	fill(&hash, sizeof(hash), number + 2000000);
	return hash;
}

/* Add transaction `number` to the index, as part of the block at this
 * height. */
static inline void put_tx(struct index *index, uint64_t number, uint64_t height)
{
	struct key wallet = key_of(number);
	struct id id = id_of(number);
	struct hash hash = hash_of(height);

	index_put_tx(index, &wallet, &id, &hash, height, (uint16_t)number);
}

/* Return the transaction's height; 0: not found. */
static inline uint64_t find_tx(struct index *index, uint64_t number)
{
	struct key wallet = key_of(number);
	struct id id = id_of(number);
	struct hash hash;
	struct hash want;
	uint64_t height;
	uint16_t at;

	if (!index_find_tx(index, &wallet, &id, &hash, &height, &at))
		return 0;
	want = hash_of(height);
	assert_true(hash_equal(&hash, &want));
	assert_int_equal(at, (uint16_t)number);
	return height;
}

static inline void put_block(
	struct index *index, uint64_t number, uint64_t height)
{
	struct hash hash = hash_of(number);

	index_put_block(index, &hash, height);
}

static inline uint64_t find_block(struct index *index, uint64_t number)
{
	struct hash hash = hash_of(number);
	uint64_t height;

	return index_find_block(index, &hash, &height) ? height : 0;
}

enum { LARGE_RECORD = 130816 };

/* Store a record that spans several blocks of LevelDB's log. */
static inline void put_large(struct index *index, uint64_t height)
{
	static uint8_t bytes[LARGE_RECORD];

	fill(bytes, sizeof(bytes), height);
	index_put_proof(
		index, INDEX_CHANGE, height, view_of(bytes, sizeof(bytes)));
}

/* Return true if that record is there, and check its content. */
static inline bool find_large(struct index *index, uint64_t height)
{
	static uint8_t want[LARGE_RECORD], got[LARGE_RECORD];
	size_t size;

	if (!index_find_proof(
		    index, INDEX_CHANGE, height, got, &size, sizeof(got)))
		return false;
	fill(want, sizeof(want), height);
	assert_int_equal(size, sizeof(want));
	assert_memory_equal(got, want, size);
	return true;
}

static inline void put_received(struct index *index, uint64_t number)
{
	struct key wallet = key_of(number);
	struct id id = id_of(number);
	uint8_t bytes[8];

	memcpy(bytes, &number, 8);
	index_put_received(index, &wallet, &id, view_of(bytes, 8));
}

static inline void remove_received(struct index *index, uint64_t number)
{
	struct key wallet = key_of(number);
	struct id id = id_of(number);

	index_remove_received(index, &wallet, &id);
}

/* List the numbers of the received transactions in order. Return the count. */
static inline size_t list_received(
	struct index *index, uint64_t *out, size_t max)
{
	uint64_t cursor = 0;
	uint64_t number;
	size_t count = 0;
	size_t size;

	while (index_next_received(
		index, &cursor, (uint8_t *)&number, &size, 8)) {
		assert_int_equal(size, 8);
		assert_true(count < max);
		out[count++] = number;
	}
	return count;
}

#endif
