/* tests/unit/store/store_real.c -- the log on real files: a single owner, kill
 * -9, and readers beside the writer. */
/* test: short sanitized threads seconds=5 */
#include "unit/unit.h"

#include <pthread.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/stat.h>

#include "base/random.h"
#include "clock/clock.h"
#include "unit/fixtures/directory.h"
#include "ledger/block.h"
#include "store/block_log.h"

_Static_assert((int)LOG_BLOCK_MAX == (int)BLOCK_BYTES_MAX, "a block fits");

static char why[200];

static struct block_log *must_open(const char *directory)
{
	struct block_log *log = NULL;
	uint64_t bad = 0;
	enum err err = block_log_open(&log, directory, &bad, why);

	if (err)
		print_error("%s\n", why);
	assert_int_equal(err, ERR_OK);
	return log;
}

/* Make a block that contains its height and a number. */
static struct view block_of(
	uint8_t out[LOG_BLOCK_MAX], uint64_t height, uint64_t number)
{
	size_t size = 16 + (height * 2654435761U + number) % 4000;

	memset(out, (int)(height & 0xff), size);
	memcpy(out, &height, 8);
	memcpy(out + 8, &number, 8);
	return view_of(out, size);
}

/* True if block_of made the block at this height. *number: the number in it. */
static bool read_number(
	struct block_log *log, uint64_t height, uint64_t *number)
{
	uint8_t got[LOG_BLOCK_MAX];
	uint8_t want[LOG_BLOCK_MAX];
	size_t size;

	if (block_log_read(log, height, got, &size) != ERR_OK || size < 16)
		return false;
	memcpy(number, got + 8, 8);
	return view_equal(block_of(want, height, *number), view_of(got, size));
}

TEST(one_owner_at_a_time)
{
	struct block_log *log;
	struct block_log *other = NULL;
	uint64_t bad;

	directory_make(top);
	log = must_open(top);
	assert_int_equal(block_log_open(&other, top, &bad, why), ERR_IN_USE);
	assert_null(other);
	assert_non_null(strstr(why, top));
	assert_non_null(strstr(why, "another process"));
	block_log_close(&log);
	log = must_open(top);
	assert_in_range(block_log_disk_space(log).used_percent, 0, 100);
	block_log_close(&log);
	directory_remove(top);
}

TEST(a_directory_that_cannot_be)
{
	struct block_log *log = NULL;
	uint64_t bad;

	assert_int_equal(
		block_log_open(&log, "/nowhere/at/all", &bad, why), ERR_IO);
	assert_non_null(strstr(why, "/nowhere/at/all"));
	assert_int_equal(block_log_open(&log, "/dev/null", &bad, why), ERR_IO);
	assert_null(log);
}

TEST(a_missing_directory_is_made_private)
{
	char path[PATH_SIZE];
	struct stat status;
	struct block_log *log;

	directory_make(top);
	path_of(path, top, "new");
	log = must_open(path);
	assert_int_equal(stat(path, &status), 0);
	assert_int_equal(status.st_mode & 0777, 0700);
	block_log_close(&log);
	directory_remove(top);
}

TEST(a_shortened_file_is_named_and_repaired)
{
	uint8_t block[LOG_BLOCK_MAX];
	char path[PATH_SIZE];
	struct block_log *log;
	uint64_t number;
	uint64_t bad = 0;

	directory_make(top);
	log = must_open(top);
	for (uint64_t height = 1; height <= 20; height++)
		block_log_append(log, height, block_of(block, height, 0));
	block_log_close(&log);
	path_of(path, top, "log/0000000000000001-00000001.log");
	assert_int_equal(truncate(path, 20000), 0);
	assert_int_equal(block_log_open(&log, top, &bad, why), ERR_DAMAGED);
	assert_true(bad > 1 && bad < 20);
	assert_non_null(strstr(why, top));
	assert_int_equal(block_log_repair(top, bad, why), ERR_OK);
	log = must_open(top);
	assert_int_equal(block_log_tip(log), bad - 1);
	assert_int_equal(block_log_lost_tip(log), 20);
	assert_true(read_number(log, bad - 1, &number));
	block_log_append(log, bad, block_of(block, bad, 1));
	block_log_close(&log);
	directory_remove(top);
}

/* ---- kill -9 ---- */

/* Append blocks for ever, and save a record now and then. After each sync,
 * write (height, number) to the pipe. */
static _Noreturn void append_until_killed(uint64_t number, int pipe_end)
{
	uint8_t block[LOG_BLOCK_MAX];
	struct block_log *log = must_open(top);
	struct random random;

	random_seed(&random, number);
	for (;;) {
		uint64_t group = 1 + random_below(&random, 5);
		uint64_t progress[2];

		for (uint64_t i = 0; i < group; i++) {
			uint64_t height = block_log_tip(log) + 1;

			block_log_append(
				log, height, block_of(block, height, number));
		}
		block_log_sync(log);
		progress[0] = block_log_tip(log);
		progress[1] = number;
		if (write(pipe_end, progress, sizeof(progress)) !=
			sizeof(progress))
			_exit(1);
		if (random_chance(&random, 20))
			block_log_save_vote(log, view_of(&number, 8));
	}
}

TEST(kill_9_loses_nothing_acknowledged)
{
	uint64_t acknowledged = 0;
	struct random random;

	directory_make(top);
	random_seed(&random, clock_random());
	for (uint64_t round = 1; round <= RUNS_OF(50); round++) {
		uint64_t wanted = random_below(&random, 40);
		uint64_t progress[2];
		struct block_log *log;
		uint64_t number;
		int ends[2];
		int status;
		pid_t child;

		assert_int_equal(pipe(ends), 0);
		child = fork();
		assert_true(child >= 0);
		if (child == 0) {
			close(ends[0]);
			append_until_killed(round, ends[1]);
		}
		close(ends[1]);
		for (uint64_t i = 0; i <= wanted; i++) {
			assert_int_equal(
				read(ends[0], progress, sizeof(progress)),
				sizeof(progress));
			acknowledged = progress[0];
		}
		assert_int_equal(kill(child, SIGKILL), 0);
		assert_int_equal(waitpid(child, &status, 0), child);
		assert_true(WIFSIGNALED(status));
		/* The pipe may still have messages of the killed process. */
		while (read(ends[0], progress, sizeof(progress)) ==
			sizeof(progress))
			acknowledged = progress[0];
		close(ends[0]);
		log = must_open(top);
		assert_true(block_log_tip(log) >= acknowledged);
		for (uint64_t height = 1; height <= acknowledged; height++)
			assert_true(read_number(log, height, &number) &&
				    number <= round);
		block_log_close(&log);
	}
	directory_remove(top);
}

/* ---- a reading thread beside the writer ---- */

struct reading {
	struct block_log *log;
	atomic_bool stop;
	atomic_uint reads;
	bool wrong;
};

static void *read_all_the_time(void *argument)
{
	struct reading *reading = argument;
	uint8_t out[LOG_BLOCK_MAX];
	struct random random;

	random_seed(&random, 5);
	while (!atomic_load(&reading->stop)) {
		uint64_t base = block_log_base(reading->log);
		uint64_t tip = block_log_tip(reading->log);
		uint64_t height;
		uint64_t number;
		size_t size;
		enum err err;

		height = base + 1 + random_below(&random, tip - base + 1);
		err = block_log_read(reading->log, height, out, &size);
		if (err == ERR_OK) {
			uint8_t want[LOG_BLOCK_MAX];

			memcpy(&number, out + 8, 8);
			if (!view_equal(block_of(want, height, number),
				    view_of(out, size)))
				reading->wrong = true;
			atomic_fetch_add(&reading->reads, 1);
		} else if (err != ERR_NOT_FOUND) {
			reading->wrong = true;
		}
	}
	return NULL;
}

TEST(readers_beside_the_writer)
{
	uint8_t block[LOG_BLOCK_MAX];
	struct reading reading = {.wrong = false};
	struct disk disk;
	struct random random;
	pthread_t thread;
	uint64_t bad;

	directory_make(top);
	random_seed(&random, 6);
	assert_int_equal(disk_open(&disk, top, "log", why), ERR_OK);
	assert_int_equal(
		block_log_open_on(&reading.log, &disk, 1 << 17, &bad, why),
		ERR_OK);
	assert_int_equal(
		pthread_create(&thread, NULL, read_all_the_time, &reading), 0);
	for (uint64_t i = 1; i < 1500 || atomic_load(&reading.reads) < 500;
		i++) {
		uint64_t tip = block_log_tip(reading.log);
		uint64_t block_count = tip - block_log_base(reading.log);

		block_log_append(
			reading.log, tip + 1, block_of(block, tip + 1, i));
		if (random_chance(&random, 60))
			block_log_truncate(reading.log,
				tip - random_below(
					      &random, block_count / 4 + 1));
		if (random_chance(&random, 10))
			block_log_compact(reading.log, tip - block_count / 2);
	}
	atomic_store(&reading.stop, true);
	assert_int_equal(pthread_join(thread, NULL), 0);
	assert_false(reading.wrong);
	block_log_close(&reading.log);
	directory_remove(top);
}

static void append_one(struct block_log *log)
{
	uint8_t bytes[LOG_BLOCK_MAX];

	block_log_append(log, block_log_tip(log) + 1,
		block_of(bytes, block_log_tip(log) + 1, 7));
	block_log_sync(log);
}

static bool must_recover(const char *directory)
{
	struct block_log *log = must_open(directory);
	bool must = block_log_must_recover(log);

	block_log_close(&log);
	return must;
}

static bool is_restored(const char *directory)
{
	struct block_log *log = must_open(directory);

	block_log_settle_backup(log);
	uint64_t next = block_log_restored_next(log);
	assert_true(next == 0 || next == block_log_tip(log) + 1);
	block_log_close(&log);
	return next != 0;
}

TEST(a_new_log_must_recover)
{
	struct block_log *log;

	directory_make(top);
	assert_true(must_recover(top));
	assert_true(must_recover(top));
	log = must_open(top);
	block_log_set_recovered(log);
	block_log_close(&log);
	assert_false(must_recover(top));
	directory_remove(top);
}

TEST(a_log_is_prepared_once)
{
	struct block_log *log;

	directory_make(top);
	assert_int_equal(block_log_init(top, why), ERR_OK);
	/* Until the log is used, calling block_log_init again is allowed. */
	assert_int_equal(block_log_init(top, why), ERR_OK);
	log = must_open(top);
	assert_false(block_log_must_recover(log));
	append_one(log);
	block_log_close(&log);
	assert_int_equal(block_log_init(top, why), ERR_EXISTS);
	assert_non_null(strstr(why, top));
	log = must_open(top);
	assert_int_equal(block_log_tip(log), 1);
	assert_false(block_log_must_recover(log));
	block_log_close(&log);

	/* Mark the log as restored from an old copy. Such a copy lacks the
	 * node's newest votes and signatures. */
	assert_int_equal(block_log_mark_rolled_back(top, why), ERR_OK);
	assert_true(must_recover(top));
	directory_remove(top);

	/* If there is no log, block_log_open makes an empty one. The real log
	 * may be lost, so block_log_init rejects the empty one. */
	directory_make(top);
	assert_int_equal(block_log_mark_rolled_back(top, why), ERR_NOT_FOUND);
	assert_true(must_recover(top));
	assert_int_equal(block_log_init(top, why), ERR_EXISTS);
	directory_remove(top);
}

/* If the vote file is damaged or cannot be opened, the error says so, and not
 * that the log is in use. */
TEST(a_bad_vote_file_has_its_cause)
{
	enum err (*const commands[])(const char *, char[200]) = {
		block_log_init, block_log_restore, block_log_mark_rolled_back};
	char path[PATH_SIZE];

	directory_make(top);
	assert_int_equal(block_log_init(top, why), ERR_OK);
	path_of(path, top, "log/vote");
	assert_int_equal(truncate(path, 0), 0);
	for (size_t i = 0; i < 3; i++) {
		assert_int_equal(commands[i](top, why), ERR_DAMAGED);
		assert_non_null(strstr(why, "the vote file is damaged"));
	}
	assert_int_equal(unlink(path), 0);
	assert_int_equal(symlink("vote", path), 0);
	for (size_t i = 0; i < 3; i++) {
		assert_int_equal(commands[i](top, why), ERR_IO);
		assert_non_null(strstr(why, "symbolic links"));
	}
	directory_remove(top);
}

static void copy(const char *from, const char *to)
{
	char command[3 * PATH_SIZE];

	snprintf(command, sizeof(command), "cp -a %s/log/. %s/log", from, to);
	assert_int_equal(system(command), 0);
}

static void assert_owner(const char *directory, const struct key *owner)
{
	struct block_log *log = must_open(directory);
	struct key found = block_log_owner(log);

	assert_true(key_equal(&found, owner));
	block_log_close(&log);
}

TEST(a_copy_must_recover)
{
	static const struct key owner = {{7}}, unknown;
	char backup[PATH_SIZE], path[PATH_SIZE];
	struct block_log *log;

	directory_make(top);
	directory_make(backup);
	path_of(path, backup, "log");
	assert_int_equal(mkdir(path, 0700), 0);
	assert_int_equal(block_log_init(top, why), ERR_OK);
	log = must_open(top);
	block_log_set_owner(log, &owner);
	append_one(log);
	block_log_close(&log);
	copy(top, backup);
	log = must_open(top);
	append_one(log);
	block_log_close(&log);
	assert_false(must_recover(top));
	/* The backup overwrites the newer files. */
	copy(backup, top);
	assert_true(must_recover(top));
	assert_true(must_recover(backup));
	assert_owner(backup, &owner);

	/* The backup replaces the original log, whose node was stopped. Any
	 * node may use it. */
	assert_int_equal(block_log_restore(backup, why), ERR_OK);
	assert_owner(backup, &unknown);
	assert_false(must_recover(backup));
	assert_int_equal(block_log_restore(backup, why), ERR_EXISTS);
	assert_true(is_restored(backup));

	/* block_log_restore accepts no log that was rolled back, nor a copy of
	 * such a log. */
	assert_int_equal(block_log_mark_rolled_back(backup, why), ERR_OK);
	assert_false(is_restored(backup));
	copy(backup, top);
	assert_int_equal(block_log_restore(backup, why), ERR_EXISTS);
	assert_int_equal(block_log_restore(top, why), ERR_EXISTS);
	assert_true(must_recover(top));
	directory_remove(top);
	directory_remove(backup);
}
