/* tests/unit/contract/replay_cache.c -- how long the ledger stores a
 * transaction's id, and how many ids a block drops. */
/* test: short version_1 version_2 version_3 */
#include "unit/fixtures/ledger_fixture.h"

#include "base/random.h"
#include "contract/replay_cache.h"

AROUND_EACH(ledger_open, ledger_close);

static bool is_cached(enum who who, uint64_t number)
{
	struct id id = id_of(number);
	struct record_executed_tx executed;

	return state_executed_tx(
		f->memory.state, &keys_of(who)->key, &id, &executed);
}

static void submit_empty(uint64_t number, time_ms valid_until)
{
	struct id none = {{9}};

	start_tx(&f->builder, ALICE, number, valid_until, TX_MODE_ALL);
	add_cancel(&f->builder, &none);
	assert_int_equal(submit(), REFUSAL_GRANTED);
	assert_true(is_cached(ALICE, number));
}

/* An id is stored while the transaction is valid, and dropped soon after. */
TEST(dropped_in_time)
{
	struct random random;
	enum { COUNT = 500 };
	time_ms until[COUNT];
	size_t stored = 0;

	random_seed(&random, test_seed("seen"));
	for (uint64_t i = 0; i < COUNT; i++) {
		if (random_chance(&random, 300))
			next_block(1 + (time_ms)random_below(&random, 4000));
		until[i] = f->now + 1 +
			   (time_ms)random_below(&random, TX_VALID_MS_MAX);
		submit_empty(i, until[i]);
		for (uint64_t k = 0; k <= i; k++) {
			bool executed = is_cached(ALICE, k);

			assert_true(executed || until[k] <= f->now);
			assert_true(!executed ||
				    until[k] + REPLAY_SLOT_MS > f->now);
			assert_false(is_cached(BOB, k));
		}
	}
	for (int i = 0; i < 160; i++)
		next_block(REPLAY_SLOT_MS);
	for (uint64_t i = 0; i < COUNT; i++)
		stored += is_cached(ALICE, i);
	assert_int_equal(stored, 0);
}

/* A block drops REPLAY_DROPS_MAX ids at most. The state root covers the rest.
 */
TEST(bounded)
{
	enum { COUNT = 1300 };
	size_t left = COUNT;

	for (uint64_t i = 0; i < COUNT; i++)
		submit_empty(i, f->now + MINUTE);
	struct hash full = state_root(f->memory.state);
	arena_mark mark = arena_now(&f->memory.arena);
	next_block(2 * MINUTE);
	while (left > 0) {
		size_t now = 0;

		for (uint64_t i = 0; i < COUNT; i++)
			now += is_cached(ALICE, i);
		assert_int_equal(left - now,
			left < REPLAY_DROPS_MAX ? left : REPLAY_DROPS_MAX);
		left = now;
		/* The oldest ids go first. A snapshot has the remaining ids. */
		assert_false(is_cached(ALICE, COUNT - 1 - left));
		struct state_memory copy;
		ledger_copy(&copy);
		contract_begin(copy.state, f->height + 1, f->now + 1, NULL);
		next_block(1);
		struct hash a = state_root(copy.state);
		struct hash b = state_root(f->memory.state);
		assert_true(hash_equal(&a, &b));
		state_memory_close(&copy);
	}
	arena_rollback(&f->memory.arena, mark);
	struct hash again = state_root(f->memory.state);
	assert_true(hash_equal(&full, &again));
	for (uint64_t i = 0; i < COUNT; i++)
		assert_true(is_cached(ALICE, i));
}

/* The state root covers all stored ids, so a snapshot cannot omit any. */
TEST(base_is_covered)
{
	struct state *state = f->memory.state;
	time_ms until = f->now + MINUTE;
	uint32_t slot_index = (uint32_t)(until / REPLAY_SLOT_MS % REPLAY_SLOTS);
	struct replay_slot *slot = &state->replay_slots[slot_index];

	submit_empty(1, until);
	submit_empty(2, until);
	assert_int_equal(slot->count, 2);
	struct hash root = state_root(state);
	slot->base.bytes[0] ^= 1;
	tree_mark(&state->replay_tree, slot_index);
	struct hash other = state_root(state);
	assert_false(hash_equal(&root, &other));
}

/* Submit transactions that do nothing until the ledger takes no more of them.
 * Return their number. */
static uint32_t flood(enum who who, time_ms valid_until)
{
	struct id none = {{9}};
	uint32_t count = 0;

	for (;; count++) {
		start_tx(&f->builder, who, ++f->number, valid_until,
			TX_MODE_ALL);
		add_cancel(&f->builder, &none);
		uint64_t code = submit();
		if (code == REFUSAL_FULL)
			return count;
		assert_int_equal(code, REFUSAL_GRANTED);
	}
}

/* A wallet may have as many entries as are free. */
TEST(shares)
{
	struct state_limits limits = state_limits_small;

	limits.replay_cache_max = 100;
	ledger_restart(&limits);
	time_ms until = f->now + MINUTE;
	assert_int_equal(flood(ALICE, until), 50);
	assert_int_equal(flood(BOB, until), 25);
	assert_int_equal(flood(CAROL, until), 13);
	assert_int_equal(flood(TOWER, until), 6);
}

/* Shares are free again when the transactions have expired, after a rollback,
 * and in a state that was loaded from a snapshot. */
TEST(shares_are_free_again)
{
	struct state_limits limits = state_limits_small;
	struct state_memory copy;

	limits.replay_cache_max = 1000;
	ledger_restart(&limits);
	arena_mark mark = arena_now(&f->memory.arena);
	assert_int_equal(flood(ALICE, f->now + MINUTE), 500);
	arena_rollback(&f->memory.arena, mark);
	assert_int_equal(state_replay_cache_use(f->memory.state).most_count, 0);
	assert_int_equal(flood(ALICE, f->now + MINUTE), 500);
	assert_int_equal(flood(BOB, f->now + 3 * MINUTE), 250);
	ledger_copy(&copy);
	assert_int_equal(state_replay_cache_use(copy.state).most_count, 500);
	assert_int_equal(state_replay_cache_use(copy.state).count, 750);
	state_memory_close(&copy);
	next_block(2 * MINUTE);
	struct replay_cache_use use = state_replay_cache_use(f->memory.state);
	assert_int_equal(use.count, 250);
	assert_int_equal(use.most_count, 250);
	assert_true(key_equal(&use.most, &keys_of(BOB)->key));
	assert_int_equal(flood(ALICE, f->now + MINUTE), 375);
}

/* When a time slot is used again, old ids are dropped and new ones stay. */
TEST(round)
{
	time_ms round = (time_ms)REPLAY_SLOTS * REPLAY_SLOT_MS;

	for (uint64_t i = 0; i < 700; i++)
		submit_empty(i, f->now + MINUTE);
	/* This block drops 512 of the 700 expired ids. The new id goes to the
	 * time slot that still has the others. */
	f->memory.state->time += round - MINUTE; /* as if blocks came */
	f->now = f->memory.state->time;
	next_block(MINUTE);
	submit_empty(1000, f->now + MINUTE);
	next_block(1);
	assert_true(is_cached(ALICE, 1000));
	for (uint64_t i = 0; i < 700; i++)
		assert_false(is_cached(ALICE, i));
	next_block(MINUTE + REPLAY_SLOT_MS);
	assert_false(is_cached(ALICE, 1000));
}

/* A block handles a bounded number of deadlines, however many have passed. */
TEST(time_is_bounded)
{
	struct state_limits limits = state_limits_small;
	enum { COUNT = TIME_EFFECTS_MAX + 300 };

	limits.reservations_max = 2 * COUNT;
	limits.group_max = 2 * COUNT;
	f->genesis->parties[0].quota = 2 * COUNT;
	ledger_restart(&limits);
	state_set_chain(f->memory.state, CHAIN_POW); /* no pauses */
	for (int i = 0; i < COUNT; i++) {
		assert_int_equal(
			reserve(ALICE, "east", "a", f->now + MINUTE + 1000 * i,
				f->now + MINUTE + 1000 * (i + 1)),
			REFUSAL_GRANTED);
		next_block(1);
	}
	time_ms first = state_deadline(f->memory.state);
	next_block_after_outage(24 * HOUR);
	assert_int_equal(f->transitions->count, TIME_EFFECTS_MAX);
	assert_int_equal(f->transitions->items[0].record.end, first);
	assert_int_equal(state_live_count(f->memory.state), 300);
	/* The next block handles the other 300 deadlines. */
	assert_true(state_deadline(f->memory.state) < f->now);
	next_block(1);
	assert_int_equal(f->transitions->count, 300);
	assert_int_equal(state_deadline(f->memory.state), INT64_MAX);
}
