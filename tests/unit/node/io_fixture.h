/* tests/unit/node/io_fixture.h -- the I/O loop of one chain, with its disk.
 *
 * The node is the only voter of its network, so its blocks become final without
 * other nodes.
 */
#ifndef PERCH_TESTS_UNIT_NODE_IO_FIXTURE_H
#define PERCH_TESTS_UNIT_NODE_IO_FIXTURE_H

#include "unit/fixtures/chain_fixture.h"

#include "clock/clock.h"
#include "unit/fixtures/directory.h"
#include "node/io/io_state.h"
#include "store/block_log.h"

enum { BLOCKS = 40, SMALL_SEGMENT = 1 << 17, DEADLINE_MS = 20000 };

static struct {
	struct genesis *genesis;
	const struct engine_ops *engine;
	struct bus *bus;
	struct finder finder;
	struct io *io;
	int node; /* number of the key with which the node runs */
	time_ms election_ms;
	int disk_percent;
	uint64_t keep_blocks, keep_bytes;
	struct tx_builder builder;
	uint64_t final;
	enum err tx_err; /* result of the last transaction */
	uint64_t tx_results;
	uint64_t received; /* token of the last transaction on disk */
	char why[300];
} bench;

static inline void on_effect(void *context, const struct replica_effect *effect)
{
	(void)context;
	if (effect->type == REPLICA_EFFECT_FINAL)
		bench.final = effect->height;
}

static inline void note_submit_result(
	void *context, uint64_t token, const struct tx_view *tx, enum err err)
{
	(void)context;
	(void)token;
	(void)tx;
	bench.tx_err = err;
	bench.tx_results++;
}

static inline void note_received(void *context, uint64_t token)
{
	(void)context;
	bench.received = token;
}

static inline void set_up(void)
{
	memset(&bench, 0, sizeof(bench));
	bench.genesis = genesis_new();
	bench.genesis->node_count = 1;
	/* Tests make blocks for this node with a small state. */
	bench.genesis->limits = (struct record_limits){1024, 16, 64};
	bench.engine = engine_find("raft");
	bench.election_ms = 20;
	make_top();
	assert_int_equal(block_log_init(top, bench.why), ERR_OK);
	assert_int_equal(bus_open(&bench.bus, node_keys(0)), ERR_OK);
	finder_init(&bench.finder, &node_keys(0)->key);
}

static inline void tear_down(void)
{
	io_close(&bench.io);
	finder_close(&bench.finder);
	bus_close(&bench.bus);
	remove_top();
	free(bench.genesis);
}

AROUND_EACH(set_up, tear_down);

static inline enum err open_io(void)
{
	struct io_config config = {
		.engine = bench.engine,
		.genesis = bench.genesis,
		.self = node_keys(bench.node),
		.bus = bench.bus,
		.directory = top,
		.genesis_file = "none.zpl",
		.peer_endpoint = "tcp://127.0.0.1:*",
		.finder = &bench.finder,
		.disk_percent = bench.disk_percent,
		.keep_blocks = bench.keep_blocks,
		.keep_bytes = bench.keep_bytes,
		.election_ms = bench.election_ms,
		.heartbeat_ms = 5,
		.skew_ms = 10000,
		.on_effect = on_effect,
		.on_submit_result = note_submit_result,
		.on_received = note_received,
	};
	return io_open(&bench.io, &config, bench.why);
}

static inline void start_io(void)
{
	assert_int_equal(open_io(), ERR_OK);
	io_start(bench.io);
}

static inline void work(void)
{
	struct bus_socket *sockets[IO_SOCKETS_MAX];
	bool ready[IO_SOCKETS_MAX];
	size_t count = io_sockets(bench.io, sockets);
	time_ms wait = io_timeout(bench.io);
	bus_wait(bench.bus, sockets, ready, count, -1, NULL,
		wait < 50 ? wait : 50);
	io_work(bench.io);
	io_flush(bench.io);
}

#define WORK_UNTIL(condition)                                                  \
	for (time_ms end = clock_monotonic() + DEADLINE_MS; !(condition);      \
		work())                                                        \
	assert_true(clock_monotonic() < end)

static inline void until_final(uint64_t height)
{
	time_ms until = clock_monotonic() + DEADLINE_MS;
	while (bench.final < height) {
		assert_true(clock_monotonic() < until);
		work();
	}
}

/* Sign the transaction that the test has written. */
static inline struct view signed_tx(int by)
{
	struct tx_builder *builder = &bench.builder;
	size_t size = tx_sign(builder->signed_bytes, &builder->tx, keys_of(by),
		&bench.genesis->network);
	assert_true(size > 0);
	return view_of(builder->signed_bytes, size);
}

/* Return a large transaction. Its operations need not be granted. */
static inline struct view large_signed_tx(uint64_t number)
{
	struct tx_builder *builder = &bench.builder;
	time_ms now = clock_wall();
	start_tx(builder, ALICE, number, now + MINUTE, TX_MODE_EACH);
	for (int i = 0; i < 64; i++)
		add_reserve(builder, "east", "a",
			now + HOUR + (time_ms)number * MINUTE,
			now + HOUR + (time_ms)(number + 1) * MINUTE, "X1", 0,
			MOVEMENT_ANY);
	return signed_tx(ALICE);
}

/* Let the node store a state at this height, which nobody can load. */
static inline void store_state(uint64_t height)
{
	struct block_ref block = {.header_bytes = view_text("header")};
	time_ms until = clock_monotonic() + DEADLINE_MS;

	io_snapshots_write(
		bench.io, SOURCE_OWN, height, 0, view_text("a state"));
	io_snapshots_command(bench.io, SOURCE_OWN, SNAPSHOT_JOB_KEEP, &block);
	while (bench.io->snapshot_height != height) {
		assert_true(clock_monotonic() < until);
		work();
	}
}

/* Make a ledger: first the block that a new leader adds, then BLOCKS others. */
static inline void make_ledger(void)
{
	start_io();
	until_final(1);
	for (uint64_t i = 1; i <= BLOCKS; i++) {
		assert_int_equal(
			io_submit(bench.io, NULL, large_signed_tx(i), i),
			ERR_OK);
		until_final(1 + i);
	}
	io_close(&bench.io);
}

/* Write the log again, with segment files of only a few blocks each. */
static inline void make_segments_small(void)
{
	uint8_t bytes[LOG_BLOCK_MAX], record[LOG_VOTE_MAX];
	char was[PATH_SIZE], is[PATH_SIZE], old[PATH_SIZE];
	struct block_log *from, *to;
	struct disk disk;
	uint64_t bad;
	size_t size;

	path_of(is, top, "log");
	path_of(was, top, "was");
	path_of(old, top, "was/log");
	assert_int_equal(mkdir(was, 0700), 0);
	assert_int_equal(rename(is, old), 0);
	assert_int_equal(block_log_open(&from, was, &bad, bench.why), ERR_OK);
	assert_int_equal(disk_open(&disk, top, "log", bench.why), ERR_OK);
	assert_int_equal(
		block_log_open_on(&to, &disk, SMALL_SEGMENT, &bad, bench.why),
		ERR_OK);
	for (uint64_t height = 1; height <= block_log_tip(from); height++) {
		assert_int_equal(
			block_log_read(from, height, bytes, &size), ERR_OK);
		block_log_append(to, height, view_of(bytes, size));
	}
	size = block_log_load_vote(from, record);
	block_log_save_vote(to, view_of(record, size));
	block_log_set_recovered(to);
	block_log_close(&from);
	block_log_close(&to);
	directory_remove(was);
}

static inline struct view small_signed_tx(uint64_t number)
{
	struct tx_builder *builder = &bench.builder;
	start_tx(builder, ALICE, number, clock_wall() + MINUTE, TX_MODE_EACH);
	add_reservation(builder, "east");
	return signed_tx(ALICE);
}

#endif
