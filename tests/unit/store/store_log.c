/* tests/unit/store/store_log.c -- compares the log of blocks with a model, on a
 * simulated disk that loses power or fails at any call, fills up, or writes
 * only a part of the data.
 */
/* test: short sanitized seconds=5 */
#include "unit/unit.h"

#include <string.h>

#include "store/log_prefix.h"
#include "unit/fixtures/log_model.h"

static void reopen(struct block_log **log, struct fake_disk *fake)
{
	block_log_close(log);
	*log = must_open(fake);
}

static void append(struct block_log *log, uint64_t height, const char *text)
{
	block_log_append(log, height, view_text(text));
}

static void assert_block(
	struct block_log *log, uint64_t height, const char *text)
{
	static uint8_t out[LOG_BLOCK_MAX];
	size_t size = 0;

	assert_int_equal(block_log_read(log, height, out, &size), ERR_OK);
	assert_int_equal(size, strlen(text));
	assert_memory_equal(out, text, size);
}

TEST(a_new_log_is_empty)
{
	struct fake_disk *fake = fake_disk_new(1);
	struct block_log *log = must_open(fake);
	uint8_t record[LOG_VOTE_MAX];

	assert_int_equal(block_log_base(log), 0);
	assert_int_equal(block_log_tip(log), 0);
	assert_int_equal(block_log_load_vote(log, record), 0);
	assert_int_equal(block_log_disk_space(log).used_percent, 42);
	block_log_close(&log);
	assert_null(log);
	block_log_close(&log);
	fake_disk_free(fake);
}

TEST(blocks_and_record_come_back)
{
	struct fake_disk *fake = fake_disk_new(2);
	struct block_log *log = must_open(fake);
	uint8_t record[LOG_VOTE_MAX];

	append(log, 1, "one");
	append(log, 2, "two");
	assert_block(log, 2, "two"); /* block 2 is not durable yet */
	block_log_sync(log);
	block_log_save_vote(log, view_text("term 7"));
	reopen(&log, fake);
	assert_int_equal(block_log_tip(log), 2);
	assert_block(log, 1, "one");
	assert_block(log, 2, "two");
	assert_int_equal(block_log_load_vote(log, record), 6);
	assert_memory_equal(record, "term 7", 6);
	block_log_close(&log);
	fake_disk_free(fake);
}

TEST(the_largest_and_the_smallest_block)
{
	static uint8_t large[LOG_BLOCK_MAX];
	static uint8_t out[LOG_BLOCK_MAX];
	struct fake_disk *fake = fake_disk_new(3);
	struct block_log *log = must_open(fake);
	size_t size;

	memset(large, 'x', sizeof(large));
	for (uint64_t height = 1; height <= 8; height++)
		block_log_append(log, height,
			view_of(large, height % 2 ? sizeof(large) : 1));
	reopen(&log, fake);
	for (uint64_t height = 1; height <= 8; height++) {
		assert_int_equal(
			block_log_read(log, height, out, &size), ERR_OK);
		assert_int_equal(size, height % 2 ? sizeof(large) : 1);
		assert_memory_equal(out, large, size);
	}
	block_log_close(&log);
	fake_disk_free(fake);
}

TEST(truncated_blocks_do_not_come_back)
{
	struct fake_disk *fake = fake_disk_new(4);
	struct block_log *log = must_open(fake);

	/* The new block 2 equals the removed one. Only the generation, which
	 * each truncation increases, shows that the old block 3 behind it is no
	 * longer valid. */
	append(log, 1, "one");
	append(log, 2, "two");
	append(log, 3, "stale");
	block_log_sync(log);
	block_log_truncate(log, 1);
	append(log, 2, "two");
	block_log_sync(log);
	reopen(&log, fake);
	assert_int_equal(block_log_tip(log), 2);
	block_log_truncate(log, 0);
	assert_int_equal(block_log_tip(log), 0);
	append(log, 1, "other");
	reopen(&log, fake);
	assert_int_equal(block_log_tip(log), 1);
	assert_block(log, 1, "other");
	block_log_close(&log);
	fake_disk_free(fake);
}

/* A node drops blocks that it had acknowledged. block_log_lost_tip() reports
 * the height of the last one, also after a restart, until the node has them
 * again. */
TEST(missing_blocks_are_reported)
{
	struct fake_disk *fake = fake_disk_new(4);
	struct block_log *log = must_open(fake);

	append(log, 1, "one");
	append(log, 2, "two");
	append(log, 3, "three");
	block_log_discard(log, 1);
	assert_int_equal(block_log_tip(log), 1);
	assert_int_equal(block_log_lost_tip(log), 3);
	append(log, 2, "other");
	block_log_close(&log);
	assert_int_equal(try_open(&log, fake), ERR_OK);
	assert_int_equal(block_log_tip(log), 2);
	assert_int_equal(block_log_lost_tip(log), 3);
	append(log, 3, "three");
	block_log_sync(log);
	assert_int_equal(block_log_lost_tip(log), 0);
	block_log_close(&log);
	fake_disk_free(fake);
}

/* The node must not vote as if it had never acknowledged these blocks. */
TEST(a_cleared_log_has_lost_its_blocks)
{
	struct fake_disk *fake = fake_disk_new(1);
	struct block_log *log = must_open(fake);

	block_log_append(log, 1, view_text("block"));
	block_log_sync(log);
	block_log_clear(log);
	block_log_close(&log);

	assert_int_equal(try_open(&log, fake), ERR_OK);
	assert_int_equal(block_log_tip(log), 0);
	assert_int_equal(block_log_lost_tip(log), 1);
	block_log_close(&log);
	fake_disk_free(fake);
}

/* The disk has lost the last writes to the vote file. The node must recover,
 * because the file may also lack its last vote. */
TEST(a_vote_file_from_before_a_truncation)
{
	struct fake_disk *fake = fake_disk_new(1);
	struct block_log *log = must_open(fake);
	struct fake_file *vote = &fake->files[fake_find(fake, "vote")->file];
	struct disk disk = fake_disk_of(fake);
	static struct fake_file old;

	block_log_set_recovered(log);
	old = *vote;
	block_log_append(log, 1, view_text("removed"));
	block_log_truncate(log, 0);
	block_log_append(log, 1, view_text("block"));
	block_log_close(&log);
	*vote = old;

	assert_int_equal(try_open(&log, fake), ERR_DAMAGED);
	assert_int_equal(
		block_log_repair_on(&disk, open_bad, open_why), ERR_OK);
	assert_int_equal(try_open(&log, fake), ERR_OK);
	assert_true(block_log_must_recover(log));
	block_log_close(&log);
	fake_disk_free(fake);
}

TEST(after_a_reset_the_log_begins_higher)
{
	struct fake_disk *fake = fake_disk_new(5);
	struct block_log *log = must_open(fake);

	append(log, 1, "one");
	block_log_reset(log, 1000);
	assert_int_equal(block_log_base(log), 1000);
	assert_int_equal(block_log_tip(log), 1000);
	append(log, 1001, "next");
	reopen(&log, fake);
	assert_int_equal(block_log_base(log), 1000);
	assert_block(log, 1001, "next");
	block_log_close(&log);
	fake_disk_free(fake);
}

struct wrong_append {
	struct block_log *log;
	uint64_t height;
	size_t size;
};

static void append_wrongly(void *argument)
{
	static uint8_t block[LOG_BLOCK_MAX + 1];
	const struct wrong_append *wrong = argument;

	block_log_append(
		wrong->log, wrong->height, view_of(block, wrong->size));
}

TEST(misuse_aborts)
{
	struct fake_disk *fake = fake_disk_new(6);
	struct block_log *log = must_open(fake);
	struct wrong_append gap = {log, 2, 1};
	struct wrong_append empty = {log, 1, 0};
	struct wrong_append large = {log, 1, LOG_BLOCK_MAX + 1};
	struct wrong_append fine = {log, 1, 1};

	assert_true(unit_aborts(append_wrongly, &gap));
	assert_true(unit_aborts(append_wrongly, &empty));
	assert_true(unit_aborts(append_wrongly, &large));
	assert_false(unit_aborts(append_wrongly, &fine));
	block_log_close(&log);
	fake_disk_free(fake);
}

TEST(the_model_agrees_over_reopening)
{
	for (uint64_t seed = 1; seed <= 40; seed++) {
		struct fake_disk *fake = fake_disk_new(seed);
		struct block_log *log;
		struct log_model model = {0};
		struct random random;
		uint64_t next = 1;

		fake->short_writes = seed % 2;
		log = must_open(fake);
		random_seed(&random, seed);
		for (int i = 0; i < 300; i++) {
			model_step(&model, log, &random, &next);
			if (i % 50 != 49)
				continue;
			assert_true(model_fits(&model, log));
			assert_int_equal(block_log_tip(log), model.tip);
			model.synced = model.tip;
			reopen(&log, fake);
			assert_int_equal(block_log_tip(log), model.tip);
			assert_true(model_fits(&model, log));
		}
		block_log_close(&log);
		fake_disk_free(fake);
	}
}

/* True if the log still needs all files on the disk. */
static bool is_tidy(const struct fake_disk *fake, struct block_log *log)
{
	for (size_t i = 0; i < fake->names.count; i++) {
		unsigned long long first =
			strtoull(fake->names.items[i].text, NULL, 10);

		if (first > 0 && (first <= block_log_base(log) ||
					 first > block_log_tip(log) + 1))
			return false;
	}
	return true;
}

/* Run random calls until the power fails. The log must then be as it was before
 * the interrupted call, or as after it. */
static bool survives_cuts(uint64_t seed, unsigned cuts, bool ignores_sync)
{
	static struct log_model model, before;
	struct fake_disk *fake = fake_disk_new(seed);
	struct fake_disk *image = fake_disk_new(seed);
	struct random random;
	uint64_t next = 1;
	bool fits = true;

	memset(&model, 0, sizeof(model));
	random_seed(&random, seed);
	fake->ignores_sync = ignores_sync;
	fake->short_writes = seed % 4 == 0;
	for (unsigned cut = 0; cut < cuts && fits; cut++) {
		struct block_log *log;
		struct fake_disk *swap;

		fake->image = image;
		fake->calls = 0;
		fake->cut_at = 1 + random_below(&random, 60);
		before = model;

		/* The power may fail while the log is being opened. */
		if (try_open(&log, fake)) {
			fits = false;
			break;
		}

		if (fake->calls < fake->cut_at) {
			fits = model_fits(&model, log);
			model_settle(&model, log);
		}
		while (fits && fake->calls < fake->cut_at) {
			before = model;
			model_step(&model, log, &random, &next);
		}
		block_log_close(&log);

		swap = fake;
		fake = image;
		image = swap;
		if (!fits || try_open(&log, fake)) {
			fits = false;
			break;
		}

		if (model_fits(&before, log))
			model = before;
		else
			fits = model_fits(&model, log);
		model_settle(&model, log);
		fits = fits && block_log_lost_tip(log) == 0 &&
		       is_tidy(fake, log);
		block_log_close(&log);
	}

	fake_disk_free(fake);
	fake_disk_free(image);
	return fits;
}

TEST(power_cuts_lose_nothing_acknowledged)
{
	for (uint64_t seed = 1; seed <= RUNS_OF(200); seed++)
		if (!survives_cuts(seed, 20, false))
			fail_msg("seed %d", (int)seed);
}

static void assert_record(struct fake_disk *fake, const char *a, const char *b)
{
	struct block_log *log = must_open(fake);
	uint8_t record[LOG_VOTE_MAX];
	struct view got = view_of(record, block_log_load_vote(log, record));

	assert_true(
		view_equal(got, view_text(a)) || view_equal(got, view_text(b)));
	block_log_close(&log);
}

/* Open a log, and save the record "old". After that, block_log_sync has written
 * one more sector of the file `vote`, which is not durable yet. */
static struct block_log *open_and_note(struct fake_disk *fake)
{
	struct block_log *log = must_open(fake);

	block_log_save_vote(log, view_text("old"));
	append(log, 1, "block");
	block_log_sync(log);
	fake->calls = 0;
	fake->tears = true;
	return log;
}

/* Let the power fail at the k-th disk call of a save. The disk tears each
 * sector that it is writing. Return false if the save makes fewer calls. */
static bool cut_save(uint64_t seed, uint64_t k)
{
	struct fake_disk *fake = fake_disk_new(seed);
	struct fake_disk *left = fake_disk_new(seed);
	struct block_log *log = open_and_note(fake);
	bool reached;

	fake->image = left;
	fake->cut_at = k;
	block_log_save_vote(log, view_text("new"));
	reached = fake->calls >= k;
	fake->cut_at = 0;
	block_log_close(&log);
	if (reached)
		assert_record(left, "old", "new");
	fake_disk_free(fake);
	fake_disk_free(left);
	return reached;
}

/* Kill a process. Let the power fail at the k-th disk call of the next process,
 * which opens the log. Return false if it makes fewer calls. */
static bool cut_open(uint64_t seed, uint64_t k)
{
	struct fake_disk *fake = fake_disk_new(seed);
	struct fake_disk *killed = fake_disk_new(seed);
	struct fake_disk *left = fake_disk_new(seed);
	struct block_log *log = open_and_note(fake);
	bool reached;

	fake_disk_copy(killed, fake);
	block_log_close(&log);
	killed->image = left;
	killed->cut_at = k;
	log = must_open(killed);
	reached = killed->calls >= k;
	killed->cut_at = 0;
	block_log_close(&log);
	if (reached)
		assert_record(left, "old", "old");
	fake_disk_free(fake);
	fake_disk_free(killed);
	fake_disk_free(left);
	return reached;
}

/* The file `vote` has two pairs of sectors (store/vote_file.h). One of them is
 * complete at any moment. */
TEST(no_cut_takes_both_pairs)
{
	for (uint64_t seed = 1; seed <= 20; seed++) {
		uint64_t k = 1;

		while (cut_save(seed, k))
			k++;
		/* A save makes three calls (two writes and one sync), so there
		 * is no call 4. */
		assert_int_equal(k, 4);
		k = 1;
		while (cut_open(seed, k))
			k++;
		assert_true(k > 4);
	}
}

/* The test of power cuts must detect a disk that does not sync. */
TEST(power_cuts_find_a_disk_that_never_syncs)
{
	unsigned found = 0;

	for (uint64_t seed = 1; seed <= 20; seed++)
		found += !survives_cuts(seed, 20, true);
	assert_true(found >= 18);
}

/* ---- every disk call fails once ---- */

struct progress {
	struct log_model current, before;
};

struct failing_run {
	struct fake_disk *fake;
	struct progress *progress; /* shared with the child */
	uint64_t seed;
	unsigned steps;
};

/* The log ignores the result when it removes a draft that is usually missing.
 * So this call does not count, and never gets the error. */
static int remove_if_present(void *context, const char *name)
{
	return fake_find(context, name) ? fake_remove(context, name) : -ENOENT;
}

static void run_until_failure(void *argument)
{
	const struct failing_run *run = argument;
	struct random random;
	struct block_log *log;
	struct disk disk = fake_disk_of(run->fake);
	struct disk_ops ops = *disk.ops;
	uint64_t next = 1;

	ops.remove = remove_if_present;
	disk.ops = &ops;
	random_seed(&random, run->seed);
	if (block_log_open_on(&log, &disk, MODEL_SEGMENT, &open_bad, open_why))
		_exit(1);
	for (unsigned i = 0; i < run->steps; i++) {
		run->progress->before = run->progress->current;
		model_step(&run->progress->current, log, &random, &next);
	}
	block_log_close(&log);
}

/* Check the log that an aborted process has left, both without and with a power
 * cut after the abort. */
static void assert_left(struct fake_disk *fake, struct progress *progress)
{
	struct fake_disk *image = fake_disk_new(1);
	struct fake_disk *left[] = {image, fake};

	fake->fail_at = 0;
	fake->fail_reserve = false;
	fake_disk_cut(fake, image, 500);
	for (size_t i = 0; i < 2; i++) {
		struct block_log *log = must_open(left[i]);

		assert_true(model_fits(&progress->before, log) ||
			    model_fits(&progress->current, log));
		block_log_close(&log);
	}
	fake_disk_free(image);
}

TEST(every_call_that_fails_stops_the_process)
{
	enum { STEPS = 60 };
	struct progress *progress = mmap(NULL, sizeof(*progress),
		PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	bool stopped = true;
	uint64_t k = 0;

	assert_true(progress != MAP_FAILED);
	while (stopped) {
		struct fake_disk *fake = fake_disk_new(7);
		struct failing_run run = {fake, progress, 7, STEPS};

		memset(progress, 0, sizeof(*progress));
		fake->fail_at = ++k;
		fake->fail_with = k % 2 ? -EIO : -ENOSPC;
		stopped = unit_aborts(run_until_failure, &run);
		if (stopped) {
			assert_int_equal(fake->calls, k);
			assert_left(fake, progress);
		} else {
			assert_true(fake->calls < k);
		}
		fake_disk_free(fake);
	}
	assert_true(k > 100);
	munmap(progress, sizeof(*progress));
}

struct filling {
	struct fake_disk *fake;
	int error_pipe; /* pipe for the error message */
};

static void append_until_full(void *argument)
{
	const struct filling *filling = argument;
	struct block_log *log = must_open(filling->fake);

	dup2(filling->error_pipe, STDERR_FILENO);
	append(log, 1, "the first makes a file");
	filling->fake->fail_reserve = true;
	for (;;) {
		append(log, block_log_tip(log) + 1, "one more");
		block_log_sync(log);
	}
}

TEST(a_full_disk_stops_the_process)
{
	struct fake_disk *fake = fake_disk_new(8);
	struct filling filling = {.fake = fake};
	struct block_log *log;
	char message[400] = "";
	int ends[2];

	assert_int_equal(pipe(ends), 0);
	filling.error_pipe = ends[1];
	assert_true(unit_aborts(append_until_full, &filling));
	close(ends[1]);
	assert_true(read(ends[0], message, sizeof(message) - 1) > 0);
	close(ends[0]);
	assert_non_null(strstr(message, "the disk is full"));
	fake->fail_reserve = false;
	log = must_open(fake);
	/* A record takes 128 bytes. A segment has 65472 bytes for records. */
	assert_int_equal(block_log_tip(log), 511);
	assert_block(log, 511, "one more");
	block_log_close(&log);
	fake_disk_free(fake);
}

/* ---- older blocks before a log that began after a snapshot ---- */

static struct block_log *open_skipped(struct fake_disk *fake)
{
	struct block_log *log = must_open(fake);

	block_log_reset(log, 2);
	append(log, 3, "three");
	block_log_sync(log);
	return log;
}

static struct log_prefix *spool_two(struct block_log *log)
{
	struct log_prefix *prefix = log_prefix_new(log, 2);

	assert_int_equal(log_prefix_add(prefix, view_text("two")), 0);
	assert_int_equal(log_prefix_add(prefix, view_text("one")), 0);
	return prefix;
}

/* The blocks get new checksums in their segment, which would hide the
 * damage. */
TEST(a_damaged_spool_becomes_no_prefix)
{
	for (int is_head = 0; is_head < 2; is_head++) {
		struct fake_disk *fake = fake_disk_new(9);
		struct block_log *log = open_skipped(fake);
		struct log_prefix *prefix = spool_two(log);
		struct fake_file *spool =
			&fake->files[fake_find(fake, "prefix.spool")->file];
		uint8_t *text = memmem(spool->now, spool->size, "two", 3);

		assert_non_null(text);
		*(is_head ? &spool->now[spool->size - 1] : text) ^= 1;
		assert_int_equal(log_prefix_finish(prefix), -EBADMSG);
		log_prefix_free(&prefix);
		block_log_close(&log);
		fake_disk_free(fake);
	}
}

struct prepending {
	struct fake_disk *fake;
	uint64_t failing; /* which call of block_log_prepend fails, from 1 on */
};

static void prepend_until_failure(void *argument)
{
	const struct prepending *run = argument;
	struct block_log *log = open_skipped(run->fake);
	struct log_prefix *prefix = spool_two(log);

	assert_int_equal(log_prefix_finish(prefix), 0);
	run->fake->fail_at = run->fake->calls + run->failing;
	run->fake->fail_with = -EIO;
	block_log_prepend(log, prefix);
}

TEST(a_failure_while_prepending_stops_the_process_and_loses_nothing)
{
	struct prepending run = {.failing = 0};
	bool stopped = true;

	while (stopped) {
		struct fake_disk *image = fake_disk_new(10);

		run.fake = fake_disk_new(10);
		run.failing++;
		stopped = unit_aborts(prepend_until_failure, &run);
		assert_int_equal(run.fake->calls, run.fake->fail_at - !stopped);

		fake_disk_cut(run.fake, image, 0);
		struct block_log *log = must_open(image);
		assert_block(log, 3, "three");
		if (!stopped || block_log_base(log) != 2)
			assert_block(log, 1, "one");
		block_log_close(&log);
		fake_disk_free(run.fake);
		fake_disk_free(image);
	}
	assert_true(run.failing > 4);
}
