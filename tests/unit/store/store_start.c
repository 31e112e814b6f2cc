/* tests/unit/store/store_start.c -- a long log: how much it reads to open, to
 * find a block and to repair its end, and its verification beside the writer.
 */
/* test: ci sanitized */
#include "unit/unit.h"

#include <string.h>

#include "base/random.h"
#include "unit/fixtures/directory.h"
#include "store/block_log_verify.h"
#include "store/log_prefix.h"

enum { SEGMENT = 1 << 20, BLOCKS = 60000 };

static char why[200];

/* The real disk, which counts what is read, and syncs nothing. */
static struct {
	const struct disk_ops *real;
	struct disk_ops ops;
	uint64_t opens, reads, bytes, uncached;
} counted;

static int count_open(void *context, const char *name, bool make)
{
	counted.opens++;
	return counted.real->open(context, name, make);
}

static ssize_t count_read(
	void *context, int file, void *to, size_t size, uint64_t offset)
{
	counted.reads++;
	counted.bytes += size;
	return counted.real->read(context, file, to, size, offset);
}

static void count_uncache(void *context, int file, uint64_t size)
{
	(void)context, (void)file;
	counted.uncached += size;
}

static int skip_sync(void *context, int file)
{
	(void)context, (void)file;
	return 0;
}

static void begin_counting(void)
{
	counted.opens = counted.reads = counted.bytes = counted.uncached = 0;
}

static struct disk open_disk(void)
{
	struct disk disk;

	assert_int_equal(disk_open(&disk, top, "log", why), ERR_OK);
	counted.real = disk.ops;
	counted.ops = *disk.ops;
	counted.ops.open = count_open;
	counted.ops.read = count_read;
	counted.ops.uncache = count_uncache;
	counted.ops.sync = skip_sync;
	disk.ops = &counted.ops;
	begin_counting();
	return disk;
}

static struct block_log *open_log(void)
{
	struct disk disk = open_disk();
	struct block_log *log;
	uint64_t bad;

	assert_int_equal(
		block_log_open_on(&log, &disk, SEGMENT, &bad, why), ERR_OK);
	return log;
}

/* Verify the blocks in all segments, then open the log. */
static struct block_log *open_verified(void)
{
	struct block_log *log;
	uint64_t bad;

	assert_int_equal(
		block_log_open_linked(&log, top, true, &bad, why), ERR_OK);
	block_log_close(&log);
	return open_log();
}

/* Most blocks are small. Now and then, a few are very large. */
static struct view block_at(uint64_t height)
{
	static uint8_t bytes[LOG_BLOCK_MAX];
	size_t size = height % 3000 < 3 ? LOG_BLOCK_MAX : 8 + height * 7 % 300;

	memset(bytes, (int)(height % 251), size);
	memcpy(bytes, &height, sizeof(height));
	return view_of(bytes, size);
}

static void append_up_to(struct block_log *log, uint64_t tip)
{
	for (uint64_t height = block_log_tip(log) + 1; height <= tip; height++)
		block_log_append(log, height, block_at(height));
}

static void assert_block(struct block_log *log, uint64_t height)
{
	static uint8_t bytes[LOG_BLOCK_MAX];
	size_t size;

	assert_int_equal(block_log_read(log, height, bytes, &size), ERR_OK);
	assert_true(view_equal(view_of(bytes, size), block_at(height)));
}

static void make_log(void)
{
	make_top();
	struct block_log *log = open_log();
	append_up_to(log, BLOCKS);
	assert_true(block_log_bytes(log) >= 15 * SEGMENT);
	block_log_close(&log);
}

AROUND_EACH(make_log, remove_top);

TEST(opening_reads_one_segment)
{
	struct block_log *log = open_log();

	assert_int_equal(block_log_tip(log), BLOCKS);
	assert_int_equal(
		counted.opens, 3); /* with the old and the new `vote` */
	assert_true(counted.bytes < 2 * SEGMENT);
	assert_true(block_log_bytes(log) >= 15 * SEGMENT);
	block_log_close(&log);
}

TEST(a_block_is_found_with_a_few_reads)
{
	enum { READS = 2000 };
	struct block_log *log = open_log();
	struct random random;

	random_seed(&random, 1);
	begin_counting();
	for (int i = 0; i < READS; i++)
		assert_block(log, 1 + random_below(&random, BLOCKS));
	assert_true(counted.reads < 8 * READS);

	/* The next block needs no search: its head, itself and its padding. */
	begin_counting();
	for (uint64_t height = 1; height <= BLOCKS; height++)
		assert_block(log, height);
	assert_true(counted.reads < 3 * BLOCKS + 100);
	block_log_close(&log);
}

TEST(a_repair_reads_no_old_segment)
{
	struct disk disk = open_disk();

	assert_int_equal(block_log_repair_on(&disk, BLOCKS - 9, why), ERR_OK);
	assert_true(counted.bytes < 5 * SEGMENT);

	struct block_log *log = open_log();
	assert_int_equal(block_log_tip(log), BLOCKS - 10);
	assert_int_equal(block_log_lost_tip(log), BLOCKS);
	assert_block(log, 1);
	block_log_close(&log);
}

TEST(a_segment_that_was_never_read_is_truncated)
{
	struct block_log *log = open_log();

	block_log_truncate(log, BLOCKS / 2);
	append_up_to(log, BLOCKS / 2 + 1);
	block_log_close(&log);

	log = open_verified();
	assert_int_equal(block_log_tip(log), BLOCKS / 2 + 1);
	block_log_close(&log);
}

/* The writer removes the blocks that a step is about to read. That is no
 * damage. */
TEST(verification_goes_in_steps_beside_the_writer)
{
	enum { STEP = 300000 };
	struct block_log *log = open_log();
	struct log_verification *verification;
	unsigned steps = 0;

	while ((verification = block_log_verify_begin(log)) != NULL) {
		uint64_t left = block_log_unverified(log);

		while (!block_log_verify_is_done(verification)) {
			if (++steps == 7)
				block_log_truncate(log, left - 500);
			if (steps == 30)
				block_log_compact(log, BLOCKS);
			append_up_to(log, block_log_tip(log) + 10);

			begin_counting();
			block_log_verify_step(verification, STEP);
			assert_true(counted.bytes < 3 * STEP);
			assert_true(counted.bytes == 0 || counted.uncached > 0);
		}
		assert_int_equal(block_log_verify_end(log, &verification), 0);
	}

	assert_true(steps >= 30);
	assert_int_equal(block_log_damaged(log), 0);
	block_log_verify_again(log);
	assert_int_equal(block_log_unverified(log),
		block_log_tip(log) - block_log_base(log));
	block_log_close(&log);
}

/* ---- older blocks before a log that began after a snapshot ---- */

enum { SKIPPED = 9000 };

static struct block_log *open_skipped(void)
{
	struct block_log *log = open_log();

	block_log_reset(log, SKIPPED);
	append_up_to(log, SKIPPED + 10);
	return log;
}

static struct log_prefix *make_prefix(struct block_log *log)
{
	uint64_t height = block_log_base(log);
	struct log_prefix *prefix = log_prefix_new(log, height);

	assert_non_null(prefix);
	while (!log_prefix_is_full(prefix))
		assert_int_equal(log_prefix_add(prefix, block_at(height--)), 0);
	assert_int_equal(log_prefix_finish(prefix), 0);
	return prefix;
}

static void prepend_all(struct block_log *log)
{
	while (block_log_base(log) > 0) {
		struct log_prefix *prefix = make_prefix(log);

		append_up_to(log, block_log_tip(log) + 1);
		block_log_truncate(log, block_log_tip(log) - 1);
		block_log_prepend(log, prefix);
		log_prefix_free(&prefix);
		assert_block(log, block_log_base(log) + 1);
	}
}

TEST(prefixes_make_a_log_whole)
{
	struct block_log *log = open_skipped();
	struct log_verification *part;

	prepend_all(log);
	assert_true(block_log_bytes(log) > 3 * SEGMENT);
	block_log_close(&log);

	log = open_log();
	for (uint64_t height = 1; height <= block_log_tip(log); height++)
		assert_block(log, height);
	while ((part = block_log_verify_begin(log)) != NULL) {
		block_log_verify_step(part, SEGMENT);
		assert_int_equal(block_log_verify_end(log, &part), 0);
	}
	block_log_close(&log);

	log = open_verified();
	block_log_close(&log);
}

/* Otherwise a member that gives out one block at a time could fill the disk. */
TEST(a_short_prefix_takes_little_space)
{
	struct block_log *log = open_skipped();
	struct log_prefix *prefix = log_prefix_new(log, SKIPPED);

	assert_int_equal(log_prefix_add(prefix, block_at(SKIPPED)), 0);
	assert_int_equal(log_prefix_finish(prefix), 0);
	block_log_prepend(log, prefix);
	log_prefix_free(&prefix);
	assert_true(block_log_bytes(log) < SEGMENT + SEGMENT / 8);

	block_log_truncate(log, SKIPPED);
	append_up_to(log, SKIPPED + 3000);
	block_log_close(&log);
	log = open_verified();
	assert_block(log, SKIPPED);
	block_log_close(&log);
}

TEST(a_prefix_is_dropped_if_the_log_has_begun_anew)
{
	struct block_log *log = open_skipped();
	struct log_prefix *prefix = make_prefix(log);

	block_log_reset(log, SKIPPED + 20);
	append_up_to(log, SKIPPED + 21);
	block_log_prepend(log, prefix);
	log_prefix_free(&prefix);
	assert_int_equal(block_log_base(log), SKIPPED + 20);
	block_log_close(&log);
}

TEST(a_log_without_blocks_gets_prefixes_and_goes_on)
{
	struct block_log *log = open_log();

	block_log_reset(log, SKIPPED);
	block_log_begin(log, SKIPPED);
	struct log_prefix *prefix = make_prefix(log);
	block_log_prepend(log, prefix);
	log_prefix_free(&prefix);
	block_log_close(&log);

	log = open_log();
	assert_block(log, SKIPPED);
	prepend_all(log);
	append_up_to(log, SKIPPED + 3000);
	block_log_close(&log);

	log = open_verified();
	assert_block(log, 1);
	assert_block(log, SKIPPED + 1);
	block_log_close(&log);
}

TEST(pruned_blocks_get_no_prefix)
{
	struct block_log *log = open_log();

	block_log_compact(log, SKIPPED);
	assert_true(block_log_base(log) > 0);
	assert_null(log_prefix_new(log, block_log_base(log)));
	block_log_close(&log);
}
