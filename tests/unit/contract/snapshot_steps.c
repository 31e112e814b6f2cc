/* tests/unit/contract/snapshot_steps.c -- write a snapshot while a chain goes
 * on, and load it in pieces. The fuzz target snapshot_steps does that with all
 * kinds of operations. */
/* test: short sanitized */
#include "unit/fixtures/chain_fixture.h"

#include "contract/snapshot.h"

enum { FILE_MAX = 4 << 20, TXS = 200 };

static struct {
	struct genesis *genesis;
	struct chain_fixture chain;
	struct tx_builder builder;
	void *memory;
	struct snapshot_writer *writer;
	uint64_t number; /* counts the transactions */
	time_ms now;
	uint64_t height;  /* the snapshot's height */
	struct hash root; /* at that height */
	size_t size;
	uint8_t file[FILE_MAX];
} t;

static void set_up(void)
{
	t.genesis = genesis_new();
	t.genesis->parties[0].quota = 1000; /* alice's */
	chain_fixture_open(&t.chain, t.genesis, &state_limits_small);
	t.memory = calloc(1, snapshot_writer_bytes(&state_limits_small));
	t.writer = snapshot_writer_init(t.memory, t.chain.memory.state);
	t.number = 0;
	t.now = T0;
}

static void tear_down(void)
{
	chain_fixture_close(&t.chain);
	free(t.memory);
	free(t.genesis);
}
AROUND_EACH(set_up, tear_down);

/* Build a block `later` after the last one. Its transactions expire together,
 * and the first 100 of a test reserve a pad. */
static void add_block(time_ms later, size_t txs)
{
	uint64_t first = t.number + 1;

	t.now += later;
	for (size_t i = 0; i < txs; i++) {
		time_ms start = T0 + (time_ms)(2 + 5 * ++t.number) * MINUTE;

		start_tx(&t.builder, ALICE, t.number,
			(t.now / MINUTE + 2) * MINUTE, TX_MODE_ALL);
		add_reserve(&t.builder, t.number <= 100 ? "east" : "none", "a",
			start, start + MINUTE, "", 0, MOVEMENT_ANY);
		assert_int_equal(
			pool_put(&t.chain, &t.builder, ALICE, t.genesis),
			ERR_OK);
	}
	build(&t.chain, t.now, true);

	for (uint64_t number = first; number <= t.number; number++) {
		struct id id = id_of(number);
		mempool_remove(t.chain.pool, &keys_of(ALICE)->key, &id);
	}
}

static void begin(void)
{
	t.height = chain_tip(t.chain.chain).height;
	t.root = root_of(&t.chain);
	t.size = 0;
	snapshot_begin(t.writer);
}

/* Return the size of the bytes that were waiting. */
static size_t take(void)
{
	struct view piece = snapshot_take(t.writer);

	assert_true(t.size + piece.size <= FILE_MAX);
	memcpy(t.file + t.size, piece.data, piece.size);
	t.size += piece.size;
	return piece.size;
}

static void finish(void)
{
	while (snapshot_status(t.writer) == SNAPSHOT_WRITING) {
		snapshot_step(t.writer, 1000);
		assert_true(take() <= 1000 + SNAPSHOT_READ_MIN * 4);
	}
	assert_int_equal(snapshot_status(t.writer), SNAPSHOT_COMPLETE);
}

/* Load the file in the smallest pieces. Return how many there were. */
static size_t load(enum err expected)
{
	struct snapshot_loader loader;
	struct state_memory copy;
	enum err err = ERR_BUSY;
	size_t steps = 0;

	state_memory_open(&copy, t.genesis, &state_limits_small, JOURNAL_BYTES);
	snapshot_load_begin(&loader, copy.state, t.genesis, t.size, &t.root);
	for (; err == ERR_BUSY; steps++) {
		size_t size = t.size - loader.offset;

		err = snapshot_load_step(&loader,
			view_of(t.file + loader.offset,
				size < SNAPSHOT_READ_MIN ? size
							 : SNAPSHOT_READ_MIN));
	}
	assert_int_equal(err, expected);
	assert_int_equal(
		state_height(copy.state), err == ERR_OK ? t.height : 0);
	state_memory_close(&copy);
	return steps;
}

/* All reservations and executed transactions end, over many blocks. That
 * happens before the walk has begun, and at many points of it. */
TEST(everything_ends_meanwhile)
{
	for (size_t ahead = 0; ahead < 300000; ahead = 4 * ahead + 200) {
		const struct state *state = t.chain.memory.state;

		for (int i = 0; i < 12; i++)
			add_block(1, TXS);
		assert_int_equal(state_live_count(state), 100);
		assert_true(state_replay_cache_use(state).count > 2000);

		begin();
		snapshot_step(t.writer, ahead);
		while (state_live_count(state) > 0 ||
			state_replay_cache_use(state).count > 100) {
			add_block(4 * MINUTE, 1);
			take();
		}
		finish();
		assert_true(load(ERR_OK) > 1);

		t.root.bytes[0] ^= 1;
		load(ERR_ROOT);
		tear_down();
		set_up();
	}
}

TEST(a_step_is_small)
{
	add_block(1, 100);
	begin();
	size_t steps = 0;
	for (; snapshot_status(t.writer) == SNAPSHOT_WRITING; steps++) {
		snapshot_step(t.writer, 500);
		take();
	}
	assert_true(steps > 20);
	load(ERR_OK);
}

/* The snapshot fits one step, but the first two ports use up its hashes. */
TEST(reservations_are_hashed_in_steps)
{
	static const char *const pads[][2] = {
		{"west", "b"}, {"east", "a"}, {"east", "c"}, {"north", "a"}};

	for (size_t i = 0; i < 4; i++) {
		for (time_ms k = 1; k <= 100; k++) {
			time_ms start = T0 + 10 * k * MINUTE;

			start_tx(&t.builder, ALICE, ++t.number, T0 + MINUTE,
				TX_MODE_ALL);
			add_reserve(&t.builder, pads[i][0], pads[i][1], start,
				start + MINUTE, "", 0, MOVEMENT_ANY);
			assert_int_equal(pool_put(&t.chain, &t.builder, ALICE,
						 t.genesis),
				ERR_OK);
		}
		add_block(1, 0);
	}
	assert_int_equal(state_live_count(t.chain.memory.state), 400);

	begin();
	finish();
	assert_true(t.size < SNAPSHOT_READ_MIN);
	assert_int_equal(load(ERR_OK), 2);
	t.root.bytes[0] ^= 1;
	assert_int_equal(load(ERR_ROOT), 2);
}

TEST(a_later_block_is_reverted)
{
	add_block(1, 100);
	begin();
	add_block(HOUR, 20);
	chain_disconnect(t.chain.chain, 1);
	add_block(HOUR, 30);
	finish();
	load(ERR_OK);
}

TEST(its_own_block_is_reverted)
{
	for (size_t ahead = 0; ahead <= FILE_MAX; ahead += FILE_MAX) {
		add_block(1, 10);
		begin();
		snapshot_step(t.writer, ahead);
		chain_disconnect(t.chain.chain, 0);
		assert_int_equal(snapshot_status(t.writer), SNAPSHOT_FAILED);

		/* Another block at that height does not revive it. */
		add_block(1, 10);
		snapshot_step(t.writer, FILE_MAX);
		assert_int_equal(snapshot_status(t.writer), SNAPSHOT_FAILED);
		assert_int_equal(take(), 0);
		chain_disconnect(t.chain.chain, 0);
	}
}

TEST(another_state_is_loaded)
{
	add_block(1, 10);
	begin();
	finish();
	snapshot_begin(t.writer);
	assert_int_equal(state_load(t.chain.memory.state, t.genesis,
				 view_of(t.file, t.size), &t.root),
		ERR_OK);
	assert_int_equal(snapshot_status(t.writer), SNAPSHOT_FAILED);
	snapshot_abandon(t.writer);
	assert_int_equal(snapshot_status(t.writer), SNAPSHOT_IDLE);
}

/* The old versions are lost then. The chain goes on. */
TEST(a_block_is_larger_than_the_journal)
{
	chain_fixture_close(&t.chain);
	chain_fixture_open_journal(
		&t.chain, t.genesis, &state_limits_small, 32 << 10);
	t.writer = snapshot_writer_init(t.memory, t.chain.memory.state);

	add_block(1, 100);
	begin();
	add_block(4 * MINUTE, TXS);
	assert_int_equal(snapshot_status(t.writer), SNAPSHOT_FAILED);

	begin();
	finish();
	load(ERR_OK);
}

TEST(nobody_takes_the_bytes)
{
	for (int i = 0; i < 40; i++)
		add_block(1, TXS);
	begin();
	for (int i = 0; i < 30; i++)
		add_block(4 * MINUTE, 0);
	assert_int_equal(snapshot_status(t.writer), SNAPSHOT_FAILED);

	begin();
	finish();
	load(ERR_OK);
}
