/* tests/unit/space.c -- a node deletes old blocks, and refuses new transactions
 * when its disk is nearly full.
 */
#include "runner_fixture.h"

#include <sys/statvfs.h>

static const uint64_t disk_size = 1 << 30;

/* Replace libc's fstatvfs in this program: half of the disk is free. */
int fstatvfs(int fd, struct statvfs *out)
{
	(void)fd;
	*out = (struct statvfs){
		.f_frsize = 1,
		.f_blocks = disk_size,
		.f_bfree = disk_size / 2,
		.f_bavail = disk_size / 2,
	};
	return 0;
}

/* A node refuses transactions when its disk is full. */
TEST(a_full_disk_takes_nothing_new)
{
	struct replica_fate fate;
	struct id id = id_of(1);

	make_ledger();
	bench.disk_percent = 1;
	start_runner();

	/* The block that a new leader adds is still written. */
	until_final(BLOCKS + 2);
	assert_int_equal(
		runner_submit(bench.runner, NULL, large_signed_tx(900), 1),
		ERR_DISK);
	assert_true(bench.runner->space.free > 0);

	assert_true(replica_fate(
		bench.runner->replica, &keys_of(ALICE)->key, &id, &fate));
	assert_int_equal(fate.status, TX_FINAL);
	runner_close(&bench.runner);

	bench.disk_percent = 100;
	start_runner();
	until_final(BLOCKS + 3);
	assert_int_equal(
		runner_submit(bench.runner, NULL, large_signed_tx(900), 1),
		ERR_OK);
}

/* Let the node store states at these heights, and wait for the second one. */
static void make_states(uint64_t first, uint64_t second)
{
	time_ms until = clock_monotonic() + DEADLINE_MS;
	runner_index(bench.runner,
		index_job_new(INDEX_SNAPSHOT, first, view_text("a state")));
	runner_index(bench.runner,
		index_job_new(INDEX_SNAPSHOT, second, view_text("a state")));
	while (bench.runner->snapshot_height != second) {
		assert_true(clock_monotonic() < until);
		work();
	}
}

/* A log that is too large loses its oldest blocks, but none after the older of
 * two states. */
TEST(old_blocks_are_deleted)
{
	make_ledger();
	make_segments_small();
	bench.keep_bytes = SMALL_SEGMENT;
	assert_int_equal(open_runner(), ERR_OK);
	block_log_set_recovered(bench.runner->log);
	runner_close(&bench.runner);

	start_runner();
	const struct block_log *log = bench.runner->log;
	uint64_t bytes = block_log_bytes(log);
	time_ms until = clock_monotonic() + DEADLINE_MS;
	until_final(BLOCKS + 1);
	assert_true(bytes >= 4 * SMALL_SEGMENT);

	make_states(BLOCKS / 2, BLOCKS);
	while (block_log_base(log) == 0) {
		assert_true(clock_monotonic() < until);
		work();
	}
	assert_in_range(block_log_base(log), 1, BLOCKS / 2);
	assert_true(block_log_bytes(log) < bytes);
	assert_int_equal(replica_log_base(bench.runner->replica), BLOCKS / 2);

	/* The index says from when on it knows the transactions. */
	struct index_extent extent;
	struct block_ref oldest;
	uint8_t room[BLOCK_BYTES_MAX];
	assert_int_equal(runner_open_block(bench.runner,
				 block_log_base(log) + 1, room, &oldest),
		ERR_OK);

	assert_int_equal(
		runner_submit(bench.runner, NULL, small_signed_tx(900), 1),
		ERR_OK);
	until_final(BLOCKS + 3);
	do {
		assert_true(clock_monotonic() < until);
		work();
		assert_true(index_find_extent(bench.runner->index, &extent));
	} while (extent.since != oldest.header.time - 1);
}

TEST(a_new_default_deletes_nothing)
{
	static const uint64_t GB = 1000000000;
	uint64_t limit;
	assert_int_equal(space_default(1000 * GB, 0, &limit), 50 * GB);
	assert_int_equal(space_default(1000 * GB, 50 * GB, &limit), 50 * GB);
	assert_int_equal(space_default(0, 50 * GB, &limit), 50 * GB);
	assert_int_equal(space_default(20 * GB, 10 * GB, &limit), 10 * GB);
	/* Another setting has kept all blocks. */
	assert_int_equal(space_default(1000 * GB, 51 * GB, &limit), 0);
	assert_int_equal(limit, 50 * GB);
	bench.keep_bytes = KEEP_DEFAULT;
	start_runner();
	assert_int_equal(bench.runner->space.log_max, disk_size / 2);
}
