/* tests/unit/node/space.c -- a node deletes old blocks, and refuses new
 * transactions when its disk is nearly full. */
/* test: short */
#include "io_fixture.h"

#include <sys/statvfs.h>

#include "unit/fixtures/snapshot_fixture.h"

static uint64_t disk_size = 1 << 30, free_percent = 50;

/* Replace libc's fstatvfs in this program: a disk as the test says. */
int fstatvfs(int fd, struct statvfs *out)
{
	(void)fd;
	*out = (struct statvfs){
		.f_frsize = 1,
		.f_blocks = disk_size,
		.f_bfree = disk_size * free_percent / 100,
		.f_bavail = disk_size * free_percent / 100,
	};
	return 0;
}

/* A node refuses transactions when its disk is full. */
TEST(a_full_disk_takes_nothing_new)
{
	struct replica_tx_status tx_status;
	struct id id = id_of(1);

	make_ledger();
	bench.disk_percent = 1;
	start_io();

	/* The block that a new leader adds is still written. */
	until_final(BLOCKS + 2);
	assert_int_equal(
		io_submit(bench.io, NULL, large_signed_tx(900), 1), ERR_DISK);
	assert_true(bench.io->space.free > 0);

	assert_true(replica_tx_status(
		bench.io->replica, &keys_of(ALICE)->key, &id, &tx_status));
	assert_int_equal(tx_status.status, TX_FINAL);
	io_close(&bench.io);

	bench.disk_percent = 100;
	start_io();
	until_final(BLOCKS + 3);
	assert_int_equal(
		io_submit(bench.io, NULL, large_signed_tx(900), 1), ERR_OK);
}

static void make_states(uint64_t first, uint64_t second)
{
	store_state(first);
	store_state(second);
}

/* A log that is too large loses its oldest blocks, but none after the older of
 * two states. */
TEST(old_blocks_are_deleted)
{
	make_ledger();
	make_segments_small();
	bench.keep_bytes = SMALL_SEGMENT;
	assert_int_equal(open_io(), ERR_OK);
	block_log_set_recovered(bench.io->log);
	io_close(&bench.io);

	start_io();
	const struct block_log *log = bench.io->log;
	uint64_t bytes = block_log_bytes(log);
	time_ms until = clock_monotonic() + DEADLINE_MS;
	until_final(BLOCKS + 2); /* with the block that a new leader adds */
	assert_true(bytes >= 4 * SMALL_SEGMENT);

	make_states(BLOCKS / 2, BLOCKS);
	while (bench.io->space.delete_to != 0) {
		assert_true(clock_monotonic() < until);
		work();
	}
	assert_in_range(block_log_base(log), 1, BLOCKS / 2);
	assert_true(block_log_bytes(log) < bytes);
	assert_int_equal(replica_log_base(bench.io->replica), BLOCKS / 2);

	/* The index says from when on it knows the transactions. */
	struct index_extent extent;
	struct block_ref oldest;
	uint8_t room[BLOCK_BYTES_MAX];
	assert_int_equal(
		io_open_block(bench.io, block_log_base(log) + 1, room, &oldest),
		ERR_OK);

	assert_int_equal(
		io_submit(bench.io, NULL, small_signed_tx(900), 1), ERR_OK);
	until_final(BLOCKS + 3);
	do {
		assert_true(clock_monotonic() < until);
		work();
		assert_true(index_find_extent(bench.io->index, &extent));
	} while (extent.since != oldest.header.time - 1);
}

/* Store three states. Only clients need the one at height 30. */
static void make_older_state(void)
{
	store_state(30);
	make_states(36, 37);
	WORK_UNTIL(worker_load(bench.io->snapshots.thread) == 0);
	assert_true(has_snapshot(top, 30));
}

/* A node that refuses transactions may never store another state. */
TEST(a_full_disk_loses_its_older_states_at_once)
{
	bench.disk_percent = 90;
	start_io();
	make_older_state();

	free_percent = 5;
	WORK_UNTIL(!bench.io->snapshots.may_have_older);
	free_percent = 50;
	assert_false(has_snapshot(top, 30));
	assert_true(has_snapshot(top, 36) && has_snapshot(top, 37));
}

/* Without disk-limit, only a new state makes the node check its disk. */
TEST(older_states_go_before_young_blocks)
{
	make_ledger();
	make_segments_small();
	bench.keep_bytes = KEEP_DEFAULT;
	start_io();
	until_final(BLOCKS + 2);
	bench.io->space.log_max = SMALL_SEGMENT;
	make_older_state();

	disk_size *= 100; /* so that a state still fits */
	free_percent = 2;
	store_state(38);
	assert_false(bench.io->space.has_pruned);
	WORK_UNTIL(worker_load(bench.io->snapshots.thread) == 0);
	assert_false(has_snapshot(top, 30));

	store_state(BLOCKS);
	disk_size /= 100;
	free_percent = 50;
	assert_true(bench.io->space.has_pruned);
}

TEST(the_default_limit)
{
	static const uint64_t GB = 1000000000;

	assert_int_equal(space_default(1000 * GB), 50 * GB);
	assert_int_equal(space_default(0), 50 * GB);
	assert_int_equal(space_default(20 * GB), 10 * GB);
	bench.keep_bytes = KEEP_DEFAULT;
	start_io();
	assert_int_equal(bench.io->space.log_max, disk_size / 2);
}

/* Start a node with the default limit, and give it the log of a ledger that has
 * made a block every 30 days, with a file for every two of them. The block
 * MONTHS + 1 - n is n months old. Return the log's first block after a state
 * was stored. */
enum { MONTHS = 40 };
static uint64_t first_after_pruning(bool is_running)
{
	static uint8_t bytes[LOG_BLOCK_MAX], filler[2][25000];
	uint8_t encoded[BLOCK_HEADER_BYTES_MAX];
	char directory[PATH_SIZE];
	struct block_log *log;
	struct disk disk;
	uint64_t bad;

	assert_int_equal(disk_open(&disk, path_of(directory, top, "old"), "log",
				 bench.why),
		ERR_OK);
	assert_int_equal(
		block_log_open_on(&log, &disk, SMALL_SEGMENT, &bad, bench.why),
		ERR_OK);
	for (uint64_t height = 1; height <= MONTHS + 1; height++) {
		struct header header = {.version = 1,
			.network = bench.genesis->network,
			.height = height,
			.time = (uint64_t)clock_wall() -
				(MONTHS + 1 - height) * 30 * 24 * HOUR};
		struct block block = {
			.header = view_of(
				encoded, header_encode(encoded, sizeof(encoded),
						 &header)),
			.txs_count = 2,
			.txs = {view_of(filler[0], sizeof(filler[0])),
				view_of(filler[1], sizeof(filler[1]))}};

		block_log_append(log, height,
			view_of(bytes,
				block_encode(bytes, sizeof(bytes), &block)));
	}

	struct io *io = calloc(1, sizeof(*io));
	io->log = log;
	io->config = (struct io_config){.engine = bench.engine,
		.genesis = bench.genesis,
		.directory = directory,
		.keep_bytes = KEEP_DEFAULT,
		.disk_percent = 90};
	io_space_start(io);
	if (is_running)
		io->space.log_max = SMALL_SEGMENT;

	uint64_t first = io_space_surplus(io, MONTHS) + 1;
	block_log_close(&log);
	directory_remove(directory);
	free(io);
	return first;
}

/* A flight is booked up to a month ahead, so 25 months of blocks stay. */
TEST(the_default_keeps_24_months_above_its_limit)
{
	assert_int_equal(first_after_pruning(false), 1);
	assert_int_equal(first_after_pruning(true), MONTHS + 1 - 25);
}

TEST(young_blocks_go_before_the_disk_is_full)
{
	free_percent = 16;
	assert_int_equal(first_after_pruning(true), MONTHS + 1 - 25);
	free_percent = 14;
	assert_int_equal(first_after_pruning(true), MONTHS + 1);
	free_percent = 50;
}

/* Another setting has kept blocks that are far older than the default's. */
TEST(a_new_default_deletes_nothing)
{
	uint64_t size = disk_size;

	disk_size = 2 * SMALL_SEGMENT;
	assert_int_equal(first_after_pruning(false), 1);
	disk_size = size;
}

/* Submit a transaction, and return the result of its admission. */
static enum err admit(struct view tx)
{
	time_ms until = clock_monotonic() + DEADLINE_MS;
	uint64_t results = bench.tx_results;

	assert_int_equal(io_submit(bench.io, NULL, tx, 1), ERR_OK);
	while (bench.tx_results == results) {
		assert_true(clock_monotonic() < until);
		work();
	}
	return bench.tx_err;
}

/* Let the node see a disk with so much room, and let ALICE send four bursts.
 * True if she is slowed down. */
static bool flood_is_limited(uint64_t percent, uint64_t *number)
{
	size_t burst = SPACE_WALLET_BYTES * (SPACE_BURST_MS / 1000);
	enum err err = ERR_OK;

	free_percent = percent;
	bench.io->space.check_at = 0;
	work();
	for (size_t sent = 0; err == ERR_OK && sent < 4 * burst;) {
		struct view tx = large_signed_tx(++*number);

		err = admit(tx);
		if (err == ERR_OK)
			until_final(bench.final + (bench.final <= *number));
		sent += tx.size;
	}
	return err == ERR_BUSY;
}

TEST(one_wallet_cannot_flush_the_records_of_all)
{
	uint64_t number = 0;

	bench.keep_bytes = KEEP_DEFAULT;
	bench.disk_percent = 90;
	start_io();
	until_final(1);
	bench.io->space.log_max = SMALL_SEGMENT;
	assert_false(flood_is_limited(50, &number));
	assert_true(flood_is_limited(19, &number));

	start_tx(&bench.builder, BOB, 1, clock_wall() + MINUTE, TX_MODE_ALL);
	add_reservation(&bench.builder, "east");
	assert_int_equal(admit(signed_tx(BOB)), ERR_OK);

	struct op_go_around op = {.port = view_text(""),
		.pad = view_text(""),
		.currency = view_text("")};
	start_tx(&bench.builder, ALICE, 0, clock_wall() + MINUTE, TX_MODE_ALL);
	ADD_OP(&bench.builder, op_go_around, &op);
	assert_int_equal(admit(signed_tx(ALICE)), ERR_OK);
	assert_false(flood_is_limited(50, &(uint64_t){number - 1}));
}

/* Send one kind of operation with a key of one party, until it is refused or
 * there are `most`. Return their number. */
static size_t send_kind(
	struct space *space, uint8_t key, uint8_t kind, size_t most)
{
	static struct tx_view tx = {
		.bytes.size = SPACE_WALLET_BYTES, .body.ops_count = 1};
	struct share share = {.party = {{1}}, .key = {{key}}};
	size_t count = 0;

	tx.body.wallet = share.key;
	tx.body.ops[0].kind = kind;
	for (; count < most && !space_limits(space, &share, &tx, HOUR); count++)
		space_count(space, &share, &tx, HOUR);
	return count;
}

static size_t send_emergencies(struct space *space, uint8_t key, size_t most)
{
	return send_kind(space, key, OP_DECLARE_EMERGENCY, most);
}

TEST(a_limited_port_can_still_end_its_locks)
{
	static const uint8_t kinds[] = {OP_DEPARTED, OP_LANDED, OP_LANDED_V2,
		OP_UNUSED, OP_END_EMERGENCY};
	static struct space space = {.is_tight = true};

	(void)send_kind(&space, 1, OP_SET_PRICE, SIZE_MAX);
	for (size_t i = 0; i < sizeof(kinds); i++)
		assert_int_equal(send_kind(&space, 1, kinds[i], 1), 1);
}

TEST(a_limited_port_can_still_clear_with_the_weather)
{
	static struct space space = {.is_tight = true};
	static struct tx_view tx = {.body.ops_count = 2,
		.body.ops = {{.kind = OP_REPORT_WEATHER}, {.kind = OP_CLEAR}}};
	struct share share = {.party = {{1}}, .key = {{1}}};

	(void)send_kind(&space, 1, OP_SET_PRICE, SIZE_MAX);
	assert_false(space_limits(&space, &share, &tx, HOUR));
	tx.body.ops[0].kind = OP_SET_PRICE;
	assert_true(space_limits(&space, &share, &tx, HOUR));
}

TEST(the_keys_of_a_party_share_its_disk_space)
{
	enum { BURST = SPACE_BURST_MS / 1000 };
	static struct space space = {.is_tight = true};
	size_t others = 0;

	assert_int_equal(send_emergencies(&space, 1, SIZE_MAX), 2 * BURST + 1);
	assert_int_equal(send_emergencies(&space, 2, 1), 1);
	for (uint8_t key = 3; key <= 128; key++)
		others += send_emergencies(&space, key, SIZE_MAX);
	assert_int_equal(others, BURST - 1);
}
