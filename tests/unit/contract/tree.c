/* tests/unit/contract/tree.c -- compares a Merkle tree after updates with one
 * that is computed anew. */
/* test: short */
#include "unit/unit.h"

#include <string.h>

#include "base/random.h"
#include "contract/state/tree.h"

enum { CAPACITY = 300, JOURNAL = 1 << 20 };

struct fixture {
	struct arena arena;
	struct tree *tree;
	void *memory, *journal;
	struct hash leaves[CAPACITY];
};

static void fixture_init(struct fixture *f, uint32_t count)
{
	size_t size = 256 + tree_bytes(CAPACITY);

	f->memory = calloc(1, size);
	f->journal = malloc(JOURNAL);
	arena_init(&f->arena, f->memory, size, f->journal, JOURNAL);
	f->tree = arena_take(&f->arena, sizeof(struct tree));
	tree_init(f->tree, &f->arena, CAPACITY, count);
}

static void fixture_free(struct fixture *f)
{
	free(f->memory);
	free(f->journal);
}

/* Set the hash of every leaf that is marked as changed. */
static struct hash refresh(struct fixture *f, uint32_t *set)
{
	uint32_t leaf, count = 0;

	for (; tree_next_marked(f->tree, &leaf); count++)
		tree_set(f->tree, leaf, f->leaves[leaf]);
	if (set != NULL)
		*set = count;
	return tree_root(f->tree);
}

static void change(struct fixture *f, struct random *random, uint32_t leaf)
{
	uint64_t value = random_next(random);

	memcpy(&f->leaves[leaf], &value, sizeof(value));
	tree_mark(f->tree, leaf);
}

static struct hash root_of(const struct hash *leaves, uint32_t count)
{
	struct hash level[CAPACITY + TREE_WIDTH] = {{{0}}};

	memcpy(level, leaves, count * sizeof(level[0]));
	for (; count > 1; count = (count + 3) / 4) {
		memset(&level[count], 0, 3 * sizeof(level[0]));
		for (uint32_t i = 0; 4 * i < count; i++)
			level[i] = hash_bytes(view_of(&level[4 * i], 128));
	}
	return level[0];
}

static void assert_fresh(struct fixture *f, uint32_t count)
{
	struct hash kept = refresh(f, NULL);
	struct hash anew = root_of(f->leaves, count);

	assert_true(hash_equal(&kept, &anew));
}

TEST(every_count)
{
	struct random random;

	random_seed(&random, 7);
	for (uint32_t count = 0; count <= CAPACITY; count += 1 + count / 20) {
		struct fixture f = {.tree = NULL};
		uint32_t set;

		fixture_init(&f, count);
		for (uint32_t i = 0; i < count; i++)
			change(&f, &random, i);
		refresh(&f, &set);
		assert_int_equal(set, count);
		assert_fresh(&f, count);
		for (int i = 0; i < 20 && count > 0; i++) {
			uint64_t changes = random_below(&random, 4);
			for (uint64_t k = 0; k < changes; k++)
				change(&f, &random,
					(uint32_t)random_below(&random, count));
			refresh(&f, &set);
			assert_true(set <= changes);
			assert_fresh(&f, count);
		}
		for (uint32_t i = 0; i < count; i++) {
			struct hash path[TREE_PATH_MAX];
			size_t length = tree_path(f.tree, i, path);
			struct hash hash = tree_leaf(f.tree, i);
			struct hash root = tree_root(f.tree);

			assert_true(hash_equal(&hash, &f.leaves[i]));
			assert_int_equal(
				tree_climb(&hash, count, count, path, length),
				ERR_LENGTH);
			assert_int_equal(
				tree_climb(&hash, i, count, path, length),
				ERR_OK);
			assert_true(hash_equal(&hash, &root));
		}
		fixture_free(&f);
	}
}

/* A rollback leaves no stale hash and loses no mark of a changed leaf, whether
 * or not a root was computed before or after the changes. */
TEST(rollback)
{
	enum { COUNT = 77 };
	struct fixture f = {.tree = NULL};
	struct hash before[COUNT];
	struct random random;

	random_seed(&random, 11);
	fixture_init(&f, COUNT);
	for (int round = 0; round < 2000; round++) {
		if (random_chance(&random, 500))
			change(&f, &random,
				(uint32_t)random_below(&random, COUNT));
		if (random_chance(&random, 500))
			assert_fresh(&f, COUNT);
		memcpy(before, f.leaves, sizeof(before));
		arena_mark mark = arena_now(&f.arena);
		for (int i = 0; i < 3; i++) {
			change(&f, &random,
				(uint32_t)random_below(&random, COUNT));
			if (random_chance(&random, 500))
				assert_fresh(&f, COUNT);
		}
		if (random_chance(&random, 500)) {
			arena_rollback(&f.arena, mark);
			memcpy(f.leaves, before, sizeof(before));
		}
		if (random_chance(&random, 300))
			assert_fresh(&f, COUNT);
	}
	assert_fresh(&f, COUNT);
	fixture_free(&f);
}

/* A new leaf marks no other one, and a rollback takes it out of the root. */
TEST(growth)
{
	struct fixture f = {.tree = NULL};
	struct random random;
	uint32_t set;

	random_seed(&random, 13);
	fixture_init(&f, 0);
	for (uint32_t count = 0; count < CAPACITY; count++) {
		arena_mark mark = arena_now(&f.arena);

		tree_grow(f.tree);
		change(&f, &random, count);
		assert_fresh(&f, count + 1);
		arena_rollback(&f.arena, mark);
		assert_fresh(&f, count);

		tree_grow(f.tree);
		change(&f, &random, count);
		refresh(&f, &set);
		assert_int_equal(set, 1);
		assert_fresh(&f, count + 1);
	}
	fixture_free(&f);
}
