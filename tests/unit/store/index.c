/* tests/unit/store/index.c -- the index of blocks and transactions, compared
 * with a model in memory. The index is closed and opened again in between. */
/* test: short sanitized threads */
#include "unit/unit.h"

#include <string.h>

#include "index_world.h"

AROUND_EACH(make_top, remove_top);

enum { KEYS = 3000 };

TEST(a_new_index_is_empty)
{
	struct index *index = must_open();
	uint64_t cursor = 0;
	uint8_t out[400];
	size_t size = 1;

	assert_int_equal(index_applied(index), 0);
	assert_int_equal(find_tx(index, 1), 0);
	assert_int_equal(find_block(index, 1), 0);
	assert_false(index_next(index, INDEX_PEER, &cursor, out, &size, 400));
	assert_false(index_next_received(index, &cursor, out, &size, 400));
	index_close(&index);
	assert_null(index);
	index_close(&index);
}

TEST(only_a_commit_is_seen)
{
	struct index *index = must_open();

	put_tx(index, 1, 7);
	put_block(index, 1, 7);
	assert_int_equal(find_tx(index, 1), 0);
	index_close(&index);
	index = must_open();
	assert_int_equal(find_tx(index, 1), 0);
	put_tx(index, 1, 7);
	put_block(index, 1, 7);
	index_commit(index, 7);
	assert_int_equal(find_tx(index, 1), 7);
	assert_int_equal(find_block(index, 1), 7);
	assert_int_equal(index_applied(index), 7);
	index_close(&index);
	index = must_open();
	assert_int_equal(find_tx(index, 1), 7);
	assert_int_equal(find_block(index, 1), 7);
	assert_int_equal(index_applied(index), 7);
	index_close(&index);
}

/* Heights at which the index must find transactions and blocks; 0: none. */
struct world {
	uint64_t tx[KEYS], block[KEYS];
};

static void assert_world(struct index *index, const struct world *world)
{
	for (uint64_t i = 0; i < KEYS; i++) {
		assert_int_equal(find_tx(index, i), world->tx[i]);
		assert_int_equal(find_block(index, i), world->block[i]);
	}
}

TEST(the_model_agrees)
{
	static struct world world, gathered;
	struct index *index = must_open();
	struct random random;
	uint64_t height = 0;

	random_seed(&random, 5);
	for (unsigned round = 0; round < 400; round++) {
		/* The same keys are stored several times. The index must return
		 * the height that was stored last. */
		for (uint64_t n = random_below(&random, 60); n; n--) {
			uint64_t i = random_below(&random, KEYS);

			height++;
			if (n % 2) {
				put_tx(index, i, height);
				gathered.tx[i] = height;
			} else {
				put_block(index, i, height);
				gathered.block[i] = height;
			}
		}
		if (random_chance(&random, 100)) {
			index_close(&index);
			index = must_open();
			gathered = world;
		}
		index_commit(index, height);
		world = gathered;
		assert_int_equal(index_applied(index), height);
		if (round % 80 == 79)
			assert_world(index, &world);
	}
	index_close(&index);
	index = must_open();
	assert_world(index, &world);
	index_close(&index);
}

TEST(one_owner_at_a_time)
{
	struct index *index = must_open();
	struct index *other = NULL;

	assert_int_equal(index_open(&other, top, why), ERR_IN_USE);
	assert_non_null(strstr(why, top));
	assert_null(other);
	index_close(&index);
	assert_int_equal(index_open(&other, "/nowhere/at/all", why), ERR_IO);
}

/* ---- peers and received transactions ---- */

TEST(peers)
{
	struct index *index = must_open();
	bool seen[10] = {false};
	uint64_t cursor = 0;
	uint8_t out[100];
	size_t size;

	for (uint64_t i = 0; i < 10; i++) {
		struct key key = key_of(i);
		uint8_t old = 99;
		uint8_t entry = (uint8_t)i;

		index_put_peer(index, &key, view_of(&old, 1));
		index_put_peer(index, &key, view_of(&entry, 1));
	}
	index_commit(index, 0);
	while (index_next(
		index, INDEX_PEER, &cursor, out, &size, sizeof(out))) {
		assert_int_equal(size, 1);
		assert_true(out[0] < 10 && !seen[out[0]]);
		seen[out[0]] = true;
	}
	for (int i = 0; i < 10; i++)
		assert_true(seen[i]);
	index_close(&index);
}

TEST(received_are_kept_in_order)
{
	struct index *index = must_open();
	uint64_t list[100];

	for (uint64_t i = 1; i <= 9; i++)
		put_received(index, i * 7 % 10);
	remove_received(index, 1);
	remove_received(index, 55); /* 55 was never stored */
	index_commit(index, 0);
	assert_int_equal(list_received(index, list, 100), 8);
	assert_int_equal(list[0], 7);
	assert_int_equal(list[1], 4);
	assert_int_equal(list[2], 8);
	index_close(&index);
	index = must_open();
	remove_received(index, 4);
	put_received(index, 4); /* stored again: 4 is now last in the list */
	put_received(index, 77);
	remove_received(index, 77);
	index_commit(index, 0);
	assert_int_equal(list_received(index, list, 100), 8);
	assert_int_equal(list[1], 8);
	assert_int_equal(list[7], 4);
	index_close(&index);
}

TEST(the_received_agree_with_a_model)
{
	enum { NUMBERS = 500 };
	struct index *index = must_open();
	struct random random;
	uint64_t came[NUMBERS] = {0}; /* step when last stored; 0: absent */
	uint64_t list[NUMBERS];

	random_seed(&random, 6);
	for (uint64_t step = 1; step < 20000; step++) {
		uint64_t i = random_below(&random, NUMBERS);
		size_t count = 0;
		size_t listed;

		if (random_chance(&random, 500)) {
			put_received(index, i);
			came[i] = step;
		} else {
			remove_received(index, i);
			came[i] = 0;
		}
		if (step % 1000 != 0)
			continue;
		index_commit(index, step);
		if (step % 4000 == 0) {
			index_close(&index);
			index = must_open();
		}
		listed = list_received(index, list, NUMBERS);
		for (size_t n = 0; n < NUMBERS; n++)
			count += came[n] != 0;
		assert_int_equal(listed, count);
		for (size_t n = 0; n < listed; n++)
			assert_true(
				came[list[n]] != 0 &&
				(n == 0 || came[list[n - 1]] < came[list[n]]));
	}
	index_close(&index);
}

TEST(no_more_received_than_may_wait)
{
	static uint64_t list[20001];
	struct index *index = must_open();

	for (uint64_t i = 0; i < 20003; i++)
		put_received(index, i);
	index_commit(index, 0);
	assert_int_equal(list_received(index, list, 20001), 20000);
	assert_int_equal(list[0], 3);
	assert_int_equal(list[19999], 20002);
	index_close(&index);
}

static uint64_t find_signed(struct index *index, uint64_t height)
{
	uint8_t out[8];
	size_t size = 0;

	if (!index_find_proof(
		    index, INDEX_SIGNED, height, out, &size, sizeof(out)))
		return 0;
	assert_int_equal(size, sizeof(out));
	uint64_t found;
	memcpy(&found, out, sizeof(found));
	return found;
}

TEST(of_what_was_signed_the_oldest_goes)
{
	enum { EXTRA = 7 };
	struct index *index = must_open();
	uint8_t out[8];
	size_t size;

	for (uint64_t h = 1; h <= INDEX_PRECOMMITS_MAX + EXTRA; h++)
		index_put_proof(index, INDEX_SIGNED, h, view_of(&h, sizeof(h)));
	assert_int_equal(find_signed(index, 1), 0); /* not committed yet */
	index_commit(index, 0);
	index_close(&index);
	index = must_open();
	assert_int_equal(find_signed(index, EXTRA), 0);
	assert_int_equal(find_signed(index, EXTRA + 1), EXTRA + 1);
	assert_int_equal(find_signed(index, INDEX_PRECOMMITS_MAX + EXTRA),
		INDEX_PRECOMMITS_MAX + EXTRA);
	assert_false(index_find_proof(
		index, INDEX_CERTIFICATE, EXTRA + 1, out, &size, sizeof(out)));
	index_put_proof(index, INDEX_CERTIFICATE, 5, view_text("five"));
	index_commit(index, 0);
	assert_true(index_find_proof(
		index, INDEX_CERTIFICATE, 5, out, &size, sizeof(out)));
	assert_int_equal(size, 4);
	assert_false(
		index_find_proof(index, INDEX_CERTIFICATE, 5, out, &size, 3));
	index_close(&index);
}

/* A node signs few heights if blocks are mined. The index must keep a
 * signature even if the next one is for a much greater height. */
TEST(a_few_signatures_stay)
{
	struct index *index = must_open();
	uint64_t heights[] = {3, 1000, 1000000, 50000000};

	for (size_t i = 0; i < 4; i++) {
		index_put_proof(index, INDEX_SIGNED, heights[i],
			view_of(&heights[i], 8));
		index_commit(index, heights[i]);
		index_close(&index);
		index = must_open();
	}
	index_commit(index, heights[3]);
	for (size_t i = 0; i < 4; i++)
		assert_int_equal(find_signed(index, heights[i]), heights[i]);
	index_close(&index);
}

/* The log keeps KEPT blocks, and so does the index, more or less. */
TEST(deleted_blocks_leave_the_index)
{
	enum { KEPT = 10000, TIP = 60000 };
	struct index *index = must_open();
	uint64_t old = 0;

	for (uint64_t height = 1; height <= TIP; height++) {
		put_block(index, height, height);
		if (height > KEPT)
			index_forget(index, height - KEPT);
		if (height % 100 == 0)
			index_commit(index, height);
		if (height % (TIP / 4) == 0) {
			index_close(&index);
			index = must_open();
		}
	}
	for (uint64_t height = 1; height <= TIP - KEPT; height++)
		old += find_block(index, height) != 0;
	assert_true(old <= KEPT / 2);
	for (uint64_t height = TIP - KEPT + 1; height <= TIP; height++)
		assert_int_equal(find_block(index, height), height);
	index_close(&index);
}

/* Store the heights [first, next), each for the subject height % 3. */
static void put_feeds(struct index *index, uint64_t first, uint64_t next)
{
	struct index_feed_entry entries[100];

	for (uint64_t height = first; height < next; height++)
		entries[height - first] = (struct index_feed_entry){
			height, (uint32_t)(height % 3)};
	index_put_feeds(
		index, (struct index_feeds){1, next}, entries, next - first);
	index_commit(index, next - 1);
}

TEST(a_feed_lists_the_blocks_that_the_log_has)
{
	struct index *index = must_open();

	assert_int_equal(index_feeds(index).next, 0);
	put_feeds(index, 1, 100);
	put_feeds(index, 100, 200);
	index_close(&index);
	index = must_open();

	assert_int_equal(index_feeds(index).next, 200);
	for (uint64_t from = 1; from < 197; from++)
		assert_int_equal(
			index_find_feed(index, 0, from), (from + 2) / 3 * 3);
	assert_int_equal(index_find_feed(index, 0, 199), UINT64_MAX);
	assert_int_equal(index_find_feed(index, 3, 1), UINT64_MAX);

	index_forget(index, 150);
	put_feeds(index, 200, 300);
	assert_int_equal(index_find_feed(index, 0, 1), 102);
	index_close(&index);
}

TEST(the_first_evidence_stays)
{
	struct index *index = must_open();
	uint64_t cursor = 0, value, count = 0;
	size_t size;

	for (uint64_t i = 0; i < INDEX_EVIDENCE_MAX + 9; i++) {
		struct key signer = key_of(i);

		index_put_evidence(
			index, i / 4 + 1, &signer, view_of(&i, sizeof(i)));
	}
	index_commit(index, 0);
	assert_int_equal(index_evidence_count(index), INDEX_EVIDENCE_MAX);
	while (index_next(index, INDEX_EVIDENCE, &cursor, (uint8_t *)&value,
		&size, sizeof(value))) {
		assert_true(value < INDEX_EVIDENCE_MAX);
		count++;
	}
	assert_int_equal(count, INDEX_EVIDENCE_MAX);
	index_close(&index);
}
