/* tests/unit/consensus/entries.c -- the table of an engine's log, which drops
 * old entries, compared with a plain array that keeps all. */
/* test: short sanitized */
#include "unit/unit.h"

#include <string.h>

#include "base/random.h"
#include "consensus/entries.h"

enum { HEIGHTS_MAX = 40000, MOVES = 20000 };

/* The expected log: a plain array without a memory limit. */
struct model {
	uint64_t base;
	uint64_t tip;
	uint64_t terms[HEIGHTS_MAX];
	uint32_t sizes[HEIGHTS_MAX];
	uint32_t marks[HEIGHTS_MAX]; /* hash_of(mark) is the block's hash */
};

static struct entries entries;
static struct model model;
static struct random chance;

static struct hash hash_of(uint32_t mark)
{
	struct hash hash = {{0}};
	memcpy(hash.bytes, &mark, sizeof(mark));
	hash.bytes[31] = 1;
	return hash;
}

static void begin(uint64_t base, uint64_t term)
{
	struct hash hash = hash_of(0);
	memset(&entries, 0, sizeof(entries));
	memset(&model, 0, sizeof(model));
	entries_init(&entries, base, &hash, term);
	model.base = model.tip = base;
	model.terms[base] = term;
	random_seed(&chance, base + term);
}

static void append(uint64_t term)
{
	uint64_t height = ++model.tip;
	model.terms[height] = term;
	model.sizes[height] = (uint32_t)random_below(&chance, 60000);
	model.marks[height] = (uint32_t)random_next(&chance);
	struct hash hash = hash_of(model.marks[height]);
	entries_append(&entries, &hash, term, model.sizes[height]);
}

/* Check that each lookup returns the right value or none, and that the newest
 * entries are always in the table. */
static void check_at(uint64_t height)
{
	uint64_t term;
	uint32_t size;
	struct hash hash;
	bool is_in = height >= model.base && height <= model.tip;
	bool has_term = entries_term(&entries, height, &term);
	bool has_hash = entries_hash(&entries, height, &hash);
	bool has_size = entries_size(&entries, height, &size);

	if (!is_in) {
		assert_false(has_term || has_hash || has_size);
		return;
	}

	if (has_term)
		assert_int_equal(term, model.terms[height]);
	if (has_size)
		assert_int_equal(size, model.sizes[height]);
	if (has_hash) {
		struct hash expected = hash_of(model.marks[height]);
		assert_true(hash_equal(&hash, &expected));
	}

	if (height == model.tip)
		assert_true(has_term);
	if (height > model.base && height >= entries.ring_first)
		assert_true(has_term && has_hash && has_size);
}

static void check_back_off(uint64_t height, uint64_t term)
{
	uint64_t found;
	if (height < model.base)
		return;
	uint64_t expected = height < model.tip ? height : model.tip;
	while (expected > model.base && model.terms[expected] > term)
		expected--;
	if (entries_back_off(&entries, height, term, &found))
		assert_int_equal(found, expected);
}

static void check(void)
{
	assert_true(entries_are_consistent(&entries));
	assert_int_equal(entries.base, model.base);
	assert_int_equal(entries.tip, model.tip);
	assert_int_equal(entries.tip_term, model.terms[model.tip]);
	check_at(model.base);
	check_at(model.tip);
	check_at(model.tip + 1);
	check_at(entries.ring_first);
	check_at(entries.ring_first - 1);
	for (int i = 0; i < 4; i++) {
		uint64_t height = random_below(&chance, model.tip + 10);
		check_at(height);
		check_back_off(height,
			model.terms[height < model.tip ? height : model.tip]);
		check_back_off(height, random_below(&chance, 40));
	}
}

/* Change the log at random. Each argument is a probability in permille. */
static void walk(unsigned term_permille, unsigned cut_permille,
	unsigned compact_permille)
{
	for (int i = 0; i < MOVES && model.tip + 1 < HEIGHTS_MAX; i++) {
		uint64_t term = model.terms[model.tip];
		if (term == 0 || random_chance(&chance, term_permille))
			term++;
		append(term);

		uint64_t room = model.tip - model.base;
		if (random_chance(&chance, cut_permille)) {
			/* Remove 40 blocks at most, as a new leader may do. */
			uint64_t far = room < 40 ? room : 40;
			uint64_t back = random_below(&chance, far);
			uint64_t term_before;
			uint64_t to = model.tip - 1 - back;
			if (entries_term(&entries, to, &term_before)) {
				entries_truncate(&entries, to);
				model.tip = to;
			}
		}

		room = model.tip - model.base;
		if (random_chance(&chance, compact_permille)) {
			uint64_t by = random_below(&chance, room + 1);
			uint32_t mark = model.marks[model.base + by];
			struct hash hash = hash_of(mark);
			entries_compact(&entries, model.base + by);
			model.base += by;
			if (!hash_is_zero(&entries.base_hash))
				assert_true(
					hash_equal(&entries.base_hash, &hash));
		}

		check();
	}
}

TEST(a_long_log_of_few_terms)
{
	begin(0, 0);
	walk(2, 5, 0);
	uint64_t term;
	assert_true(entries_term(&entries, 1, &term)); /* no term was dropped */
	assert_int_equal(term, 1);
}

TEST(a_long_log_of_many_terms)
{
	begin(0, 0);
	walk(200, 10, 0);
	uint64_t term;
	assert_false(entries_term(&entries, 1, &term)); /* term 1 was dropped */
}

TEST(a_log_that_is_compacted)
{
	begin(0, 0);
	walk(50, 20, 3);
	begin(1000, 7);
	walk(10, 20, 100);
	begin(5, 5);
	walk(300, 10, 1);
}

TEST(a_ring_exactly_full)
{
	struct hash hash;

	begin(10, 3);
	for (int i = 0; i < ENTRIES_RING_MAX; i++)
		append(3);
	assert_int_equal(entries.ring_first, 11);
	assert_true(entries_hash(&entries, 11, &hash));

	append(3);
	assert_int_equal(entries.ring_first, 12);
	assert_false(entries_hash(&entries, 11, &hash));

	/* Overwritten entries do not come back when the log gets shorter. */
	entries_truncate(&entries, 100);
	model.tip = 100;
	assert_int_equal(entries.ring_first, 12);
	check();
	append(4);
	check();

	entries_truncate(&entries, 10); /* below all stored entries */
	model.tip = 10;
	check();
	append(5);
	check();
}

/* The newest block gets a later term, also when it is the base of the log. */
TEST(a_tip_of_a_later_term)
{
	begin(0, 0);
	for (uint64_t term = 1; term < 40; term += 2) {
		append(term);
		entries_renew_tip(&entries, term + 1);
		model.terms[model.tip] = term + 1;
		check();
		append(term + 1);
		check();
	}
	assert_int_equal(entries.run_count, 20);
	begin(7, 1);
	entries_renew_tip(&entries, 3);
	model.terms[7] = 3;
	check();
	append(3);
	check();
}

static void fall(void *argument)
{
	struct hash hash = hash_of(1);
	(void)argument;
	entries_append(&entries, &hash, 2, 1);
}

TEST(terms_never_fall)
{
	begin(0, 0);
	append(3);
	assert_true(unit_aborts(fall, NULL));
}
