/* tests/unit/base/arena.c -- the undo journal, compared with full copies of the
 * arena.
 */
/* test: short sanitized */
#include "unit/unit.h"

#include <string.h>

#include "base/arena.h"
#include "base/random.h"

enum { MEMORY = 4096, JOURNAL = 2048, MARKS_MAX = 64 };

struct fixture {
	_Alignas(64) uint8_t memory[MEMORY];
	uint8_t journal[JOURNAL];
	struct arena arena;
};

static void fixture_init(struct fixture *f)
{
	memset(f, 0, sizeof(*f));
	arena_init(&f->arena, f->memory, MEMORY, f->journal, JOURNAL);
}

static void take_too_much(void *arena)
{
	arena_take(arena, MEMORY);
}

TEST(take)
{
	struct fixture f;

	fixture_init(&f);
	uint8_t *a = arena_take(&f.arena, 1);
	uint8_t *b = arena_take(&f.arena, 65);
	uint8_t *c = arena_take(&f.arena, MEMORY - 192);
	assert_ptr_equal(a, f.memory);
	assert_ptr_equal(b, f.memory + 64);
	assert_ptr_equal(c, f.memory + 192);
	assert_int_equal(f.arena.used, MEMORY);
	assert_non_null(arena_take(&f.arena, 0));
	assert_true(unit_aborts(take_too_much, &f.arena));

	/* arena_take returns memory at a multiple of 64 bytes, even if the
	 * arena's own memory begins elsewhere. */
	arena_init(&f.arena, f.memory + 8, MEMORY - 8, f.journal, JOURNAL);
	a = arena_take(&f.arena, 4);
	assert_ptr_equal(a, f.memory + 64);
}

static void touch_before(void *argument)
{
	struct fixture *f = argument;

	arena_touch(&f->arena, f->arena.memory - 1, 1);
}

static void touch_beyond(void *argument)
{
	struct fixture *f = argument;

	arena_touch(&f->arena, f->memory + f->arena.used - 1, 2);
}

static void touch_too_much(void *argument)
{
	struct fixture *f = argument;

	arena_touch(&f->arena, f->memory, JOURNAL / 4 + 1);
}

static void rollback_dropped(void *argument)
{
	struct fixture *f = argument;

	arena_rollback(&f->arena, f->arena.journal_tail - 1);
}

static void rollback_future(void *argument)
{
	struct fixture *f = argument;

	arena_rollback(&f->arena, arena_now(&f->arena) + 1);
}

static void rollback_no_mark(void *argument)
{
	struct fixture *f = argument;

	arena_rollback(&f->arena, arena_now(&f->arena) - 1);
}

TEST(misuse_aborts)
{
	struct fixture f;

	fixture_init(&f);
	arena_take(&f.arena, MEMORY - 64);
	assert_true(unit_aborts(touch_before, &f));
	assert_true(unit_aborts(touch_beyond, &f));
	assert_true(unit_aborts(touch_too_much, &f));
	assert_true(unit_aborts(rollback_future, &f));
	for (int i = 0; i < 100; i++)
		arena_touch(&f.arena, f.memory, 100);
	assert_true(unit_aborts(rollback_dropped, &f));
	assert_true(unit_aborts(rollback_no_mark, &f));
}

/* Make 200 changes, and keep all but the last `open` each time. Return how
 * much of the journal was ever written. */
static size_t change_and_keep(size_t open)
{
	static struct fixture f;
	arena_mark marks[200];
	size_t used = JOURNAL;

	fixture_init(&f);
	memset(f.arena.journal, 0xee, JOURNAL);
	uint8_t *bytes = arena_take(&f.arena, 64);

	for (size_t i = 0; i < 200; i++) {
		marks[i] = arena_now(&f.arena);
		arena_touch(&f.arena, bytes, 28);
		bytes[0] = (uint8_t)(i + 1);
		if (i + 1 < open)
			continue;

		size_t first = i + 1 - open;
		arena_keep(&f.arena, open ? marks[first] : arena_now(&f.arena));
		if (first > 0)
			assert_false(
				arena_can_rollback(&f.arena, marks[first - 1]));

		struct fixture before = f;
		for (size_t back = i + 1; back-- > first;) {
			arena_rollback(&f.arena, marks[back]);
			assert_int_equal(bytes[0], back);
		}
		f = before;
	}

	while (f.arena.journal[used - 1] == 0xee)
		used--;
	return used;
}

/* A busy node always has blocks that are not final. A record has 36 bytes. */
TEST(kept_changes_need_no_memory)
{
	assert_int_equal(change_and_keep(0), 36);
	assert_int_equal(change_and_keep(3), 5 * 3 * 36);
	assert_int_equal(change_and_keep(40), JOURNAL);
}

TEST(changes_across_the_end_stay_in_place)
{
	static struct fixture f;

	fixture_init(&f);
	uint8_t *bytes = arena_take(&f.arena, 64);
	while (arena_now(&f.arena) < JOURNAL - 36)
		arena_touch(&f.arena, bytes, 28);
	arena_mark mark = arena_now(&f.arena);
	for (uint8_t i = 1; i <= 3; i++) {
		arena_touch(&f.arena, bytes, 28);
		bytes[0] = i;
	}
	arena_keep(&f.arena, mark);
	arena_rollback(&f.arena, mark);
	assert_int_equal(bytes[0], 0);
}

/* The changes overlap, have odd sizes, and go round the journal's end. */
TEST(looks_back)
{
	static struct fixture f, before, after;
	struct random random;

	fixture_init(&f);
	random_seed(&random, 1);
	uint8_t *bytes = arena_take(&f.arena, 128);
	for (int round = 0; round < 500; round++) {
		arena_mark mark = arena_now(&f.arena);

		before = f;
		for (uint64_t i = random_below(&random, 12); i > 0; i--) {
			uint8_t *at = bytes + random_below(&random, 64);
			size_t size = 1 + random_below(&random, 64);

			arena_touch(&f.arena, at, size);
			while (size-- > 0)
				at[size] = (uint8_t)random_below(&random, 256);
		}

		after = f;
		struct arena_past past = arena_look_back(&f.arena, mark);
		assert_memory_equal(f.memory, before.memory, MEMORY);
		arena_return(&f.arena, past);
		assert_memory_equal(&f, &after, sizeof(f));
	}
}

TEST(drops_oldest)
{
	struct fixture f;
	struct fixture before;
	arena_mark first, last;

	fixture_init(&f);
	uint8_t *bytes = arena_take(&f.arena, 512);
	first = arena_now(&f.arena);
	assert_true(arena_can_rollback(&f.arena, first));
	/* Each record has a trailer, so a journal of 2,048 bytes holds three
	 * records of 512 bytes, not four. */
	for (int i = 0; i < 3; i++)
		arena_touch(&f.arena, bytes, JOURNAL / 4);
	assert_true(arena_can_rollback(&f.arena, first));
	last = arena_now(&f.arena);
	before = f;
	arena_touch(&f.arena, bytes, JOURNAL / 4);
	memset(bytes, 7, 512);
	assert_false(arena_can_rollback(&f.arena, first));
	assert_true(arena_can_rollback(&f.arena, last));
	arena_rollback(&f.arena, last);
	assert_memory_equal(f.memory, before.memory, MEMORY);
	/* The full journal has dropped its oldest record. A rollback does not
	 * bring that record back. */
	assert_false(arena_can_rollback(&f.arena, first));
}

struct saved {
	arena_mark mark;
	uint8_t memory[MEMORY];
};

static void random_change(struct fixture *f, struct random *random)
{
	size_t size = (size_t)random_below(random, 10) == 0
			      ? (size_t)random_below(random, JOURNAL / 4 + 1)
			      : (size_t)random_below(random, 24);
	size_t at = (size_t)random_below(random, MEMORY - size + 1);

	arena_touch(&f->arena, f->memory + at, size);
	for (size_t i = 0; i < size; i++)
		f->memory[at + i] = (uint8_t)random_next(random);
}

/* Drop the marks (journal positions) that cannot be rolled back to any more.
 * The records since each remaining mark must fit in the journal. Return how
 * many remain. */
static size_t drop_lost_marks(
	const struct fixture *f, struct saved *marks, size_t count)
{
	size_t kept = 0;

	for (size_t i = 0; i < count; i++) {
		bool fits = arena_now(&f->arena) - marks[i].mark <= JOURNAL;

		if (arena_can_rollback(&f->arena, marks[i].mark)) {
			assert_true(fits);
			memmove(&marks[kept++], &marks[i], sizeof(marks[i]));
		}
	}
	return kept;
}

TEST(random_against_copies)
{
	static struct saved marks[MARKS_MAX];
	static struct fixture f;
	struct random random;
	size_t count = 0, rollbacks = 0;

	random_seed(&random, 1);
	fixture_init(&f);
	arena_take(&f.arena, MEMORY);
	for (int step = 0; step < 60000; step++) {
		uint64_t what = random_below(&random, 20);

		count = drop_lost_marks(&f, marks, count);
		if (what < 14) {
			random_change(&f, &random);
		} else if (what < 18 && count < MARKS_MAX) {
			marks[count].mark = arena_now(&f.arena);
			memcpy(marks[count++].memory, f.memory, MEMORY);
		} else if (what >= 18 && count > 0) {
			size_t to = (size_t)random_below(&random, count);

			arena_rollback(&f.arena, marks[to].mark);
			assert_memory_equal(f.memory, marks[to].memory, MEMORY);
			assert_true(arena_now(&f.arena) == marks[to].mark);
			count = to + 1;
			rollbacks++;
		}
	}
	assert_true(rollbacks > 1000);
}
