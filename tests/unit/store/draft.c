/* tests/unit/store/draft.c -- a draft of a database agrees with a plain array,
 * after random changes, commits and restarts. */
/* test: short sanitized threads */
#include "unit/unit.h"

#include "unit/fixtures/directory.h"
#include "store/draft.h"

AROUND_EACH(make_top, remove_top);

/* Half of the keys are the key before them and a zero. */
enum { KEYS = 200, STEPS = 100000 };

static const struct database_kind kind = {"test", "test 1", "", "", ""};

static struct view key_of(uint8_t out[3], size_t number)
{
	out[0] = 'x';
	out[1] = (uint8_t)(number / 2 + 100);
	out[2] = 0;
	return view_of(out, 2 + number % 2);
}

/* values[i] is the value of key i, or 0 if it has no record. */
static void compare(struct draft *draft, const uint8_t *values, size_t number)
{
	uint8_t key[3];
	struct view value = draft_get(draft, key_of(key, number));
	struct view next = draft_next_key(draft, key_of(key, number));

	assert_int_equal(value.size ? value.data[0] : 0, values[number]);
	while (number < KEYS && values[number] == 0)
		number++;
	assert_true(view_equal(
		next, number < KEYS ? key_of(key, number) : view_of(NULL, 0)));
}

TEST(reads_see_changes_and_a_restart_sees_commits)
{
	uint8_t values[KEYS] = {0}, committed[KEYS] = {0}, key[3];
	struct database *database;
	unsigned seed = 1;
	char why[200];

	assert_int_equal(
		database_open(&database, &kind, top, false, why), ERR_OK);
	struct draft *draft = draft_new(database);

	for (size_t step = 0; step < RUNS_OF(STEPS); step++) {
		size_t number = (size_t)rand_r(&seed) % KEYS;
		int choice = rand_r(&seed) % 2000;

		if (choice < 200) {
			values[number] = (uint8_t)(choice + 1);
			draft_put(draft, key_of(key, number),
				view_of(&values[number], 1));
		} else if (choice < 500) {
			values[number] = 0;
			draft_remove(draft, key_of(key, number));
		} else if (choice < 502) {
			draft_commit(draft);
			memcpy(committed, values, KEYS);
		} else if (choice < 503) {
			draft_free(&draft);
			draft = draft_new(database);
			memcpy(values, committed, KEYS);
		} else if (choice < 507) {
			draft_begin_commit(draft);
			memcpy(committed, values, KEYS);
		} else if (choice < 520) {
			draft_release(draft);
		} else {
			for (size_t i = number; i < number + 4 && i < KEYS; i++)
				compare(draft, values, i);
		}
	}

	draft_free(&draft);
	database_close(&database);
}

/* A query may read one record many times, and must not pay memory for each. */
TEST(a_record_is_copied_once)
{
	struct view key = view_text("x");
	struct database *database;
	char why[200];

	assert_int_equal(
		database_open(&database, &kind, top, false, why), ERR_OK);
	struct draft *draft = draft_new(database);

	draft_put(draft, key, view_text("value"));
	draft_commit(draft);
	assert_ptr_equal(
		draft_get(draft, key).data, draft_get(draft, key).data);
	draft_free(&draft);
	database_close(&database);
}
