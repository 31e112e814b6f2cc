/* tests/unit/store/index_hurt.c -- an index whose files are damaged, whose disk
 * is full, whose process is killed, or that is read while it is written.
 *
 * LevelDB has a thread that does not survive a fork. So where a test forks,
 * only the children open the index.
 */
/* test: ci sanitized threads */
#include "unit/unit.h"

#include <dirent.h>
#include <pthread.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/stat.h>

#include "index_world.h"

AROUND_EACH(make_top, remove_top);

enum { TXS = 2000, COMMIT_TXS = 200, WRONG = 7 };

/* Unless the condition holds, end the child process with exit code WRONG. */
static void must(bool condition)
{
	if (!condition)
		_exit(WRONG);
}

static void call(void *argument)
{
	void (**act)(void) = argument;

	(*act)();
}

/* Run `act` in a child process. Return its exit code, or -1 if it aborted. */
static int run_child(void (*act)(void))
{
	return unit_run(call, &act);
}

/* ---- damaged files ---- */

static void fill_some(void)
{
	struct index *index = NULL;

	must(index_open(&index, top, why) == ERR_OK);
	for (uint64_t i = 1; i <= TXS; i++) {
		put_tx(index, i, i);
		if (i % COMMIT_TXS == 0) {
			put_received(index, i);
			index_commit(index, i);
		}
	}
	put_large(index, TXS);
	index_commit(index, TXS);
	index_close(&index);
}

/* Open and close the index, so that LevelDB makes a table of its log. */
static void reopen(void)
{
	struct index *index = NULL;

	must(index_open(&index, top, why) == ERR_OK);
	index_close(&index);
}

/* Read the whole index, if it can be opened. Everything up to the height that
 * it reports must be there. */
static void read_everything(void)
{
	struct index *index = NULL;
	uint64_t list[20], applied;
	enum err err = index_open(&index, top, why);

	if (err) {
		must(err == ERR_DAMAGED);
		return;
	}
	applied = index_applied(index);
	for (uint64_t i = 1; i <= TXS; i++)
		must(find_tx(index, i) == (i <= applied ? i : 0));
	must(list_received(index, list, 20) == applied / COMMIT_TXS);
	find_large(index, TXS);
	index_close(&index);
}

static void is_damaged(void)
{
	struct index *index = NULL;

	must(index_open(&index, top, why) == ERR_DAMAGED);
	must(strstr(why, "rebuilt from the block log"));
	must(index_throw_away(top, why) == ERR_OK);
	must(index_open(&index, top, why) == ERR_OK);
	must(index_applied(index) == 0 && find_tx(index, 1) == 0);
	index_close(&index);
}

/* Copy the index's directory `from` to the directory `to`, both in `top`. */
static void copy_index(const char *from, const char *to)
{
	char command[1000];

	snprintf(command, sizeof(command), "rm -rf %s/%s && cp -r %s/%s %s/%s",
		top, to, top, from, top, to);
	assert_int_equal(system(command), 0);
}

/* Find the largest file of the index whose name has this ending. Write its path
 * to `out`, and return its size. */
static off_t largest(char out[PATH_SIZE], const char *ending)
{
	char directory[PATH_SIZE], path[PATH_SIZE];
	DIR *stream = opendir(path_of(directory, top, "index"));
	const struct dirent *entry;
	off_t size = 0;

	assert_non_null(stream);
	while ((entry = readdir(stream))) {
		struct stat status;

		assert_int_equal(
			stat(path_of(path, directory, entry->d_name), &status),
			0);
		if (strstr(entry->d_name, ending) && status.st_size > size) {
			size = status.st_size;
			memcpy(out, path, PATH_SIZE);
		}
	}
	closedir(stream);
	assert_true(size > 0);
	return size;
}

static void flip(const char *path, off_t at, uint8_t bits)
{
	int file = open(path, O_RDWR);
	uint8_t byte;

	assert_true(file >= 0);
	assert_int_equal(pread(file, &byte, 1, at), 1);
	byte ^= bits;
	assert_int_equal(pwrite(file, &byte, 1, at), 1);
	close(file);
}

/* Flip one bit in a file. The index must never give a wrong answer. If reading
 * it aborts the process, index_open must then report it as damaged. */
static void each_of_some_flips(const char *ending)
{
	struct random random;

	random_seed(&random, 9);
	copy_index("index", "whole");
	for (unsigned i = 0; i < 30; i++) {
		char path[PATH_SIZE];
		off_t size = largest(path, ending);
		int code;

		flip(path, (off_t)random_below(&random, (uint64_t)size),
			(uint8_t)(1U << random_below(&random, 8)));
		code = run_child(read_everything);
		assert_int_not_equal(code, WRONG);
		if (code == -1)
			assert_int_equal(run_child(is_damaged), 0);
		copy_index("whole", "index");
	}
}

TEST(flipped_bits_give_no_wrong_answer)
{
	assert_int_equal(run_child(fill_some), 0);
	each_of_some_flips(".log");
	assert_int_equal(run_child(reopen), 0);
	each_of_some_flips(".ldb");
	each_of_some_flips("MANIFEST");
}

/* ---- files with wrong content ---- */

enum damage { EMPTY, CUT, ZEROS, GARBAGE, MISSING, DAMAGES };

static void damage_file(const char *path, off_t size, enum damage damage)
{
	static uint8_t bytes[1 << 20];
	int file = open(path, O_WRONLY);

	assert_true(file >= 0 && size <= (off_t)sizeof(bytes));
	memset(bytes, 0, sizeof(bytes));
	if (damage == GARBAGE)
		fill(bytes, (size_t)size, 1);
	if (damage == EMPTY || damage == CUT)
		assert_int_equal(
			ftruncate(file, damage == CUT ? size / 2 : 0), 0);
	else if (damage == MISSING)
		assert_int_equal(unlink(path), 0);
	else
		assert_int_equal(write(file, bytes, (size_t)size), size);
	close(file);
}

/* Whatever is wrong with a file, the index opens again, at the latest after one
 * aborted start. It may have been emptied, but it gives no wrong answer. */
static void each_damage(const char *ending)
{
	copy_index("index", "whole");
	for (enum damage damage = 0; damage < DAMAGES; damage++) {
		char path[PATH_SIZE];
		off_t size = largest(path, ending);
		int code;

		damage_file(path, size, damage);
		code = run_child(read_everything);
		if (code == -1)
			code = run_child(is_damaged);
		if (code != 0)
			fail_msg("damage %d of %s", damage, ending);
		copy_index("whole", "index");
	}
}

TEST(any_damage_is_repaired)
{
	assert_int_equal(run_child(fill_some), 0);
	each_damage(".log");
	assert_int_equal(run_child(reopen), 0);
	each_damage(".ldb");
	each_damage("MANIFEST");
	each_damage("CURRENT");
}

static bool warns; /* index_open must warn that it drops changes */

/* A power failure can leave a part of the last commit, or zeros in its place.
 * All earlier commits must be there. */
static void has_all_but_the_last(void)
{
	struct index *index = NULL;

	must(index_open(&index, top, why) == ERR_OK);
	must(warns == (strstr(why, "dropped") != NULL));
	must(find_tx(index, TXS) == TXS);
	must(!find_large(index, TXS));
	index_close(&index);
	read_everything();
}

TEST(a_torn_commit_is_dropped)
{
	enum { TORN = 20000 }; /* bytes cut off; the last commit has more */
	static const uint8_t zeros[TORN];
	char path[PATH_SIZE];
	off_t size;
	int file;

	assert_int_equal(run_child(fill_some), 0);
	copy_index("index", "whole");
	size = largest(path, ".log");
	assert_int_equal(truncate(path, size - TORN), 0);
	assert_int_equal(run_child(has_all_but_the_last), 0);
	copy_index("whole", "index");
	file = open(path, O_WRONLY);
	assert_int_equal(pwrite(file, zeros, TORN, size - TORN), TORN);
	close(file);
	warns = true;
	assert_int_equal(run_child(has_all_but_the_last), 0);
}

/* If a commit in the middle of LevelDB's log is damaged, the index is reported
 * as damaged, although later commits are intact. */
TEST(a_lost_commit_is_found)
{
	char path[PATH_SIZE];

	assert_int_equal(run_child(fill_some), 0);
	largest(path, ".log");
	flip(path, 1000, 1);
	assert_int_equal(run_child(is_damaged), 0);
}

TEST(a_missing_file_is_found)
{
	char path[PATH_SIZE];

	assert_int_equal(run_child(fill_some), 0);
	assert_int_equal(run_child(reopen), 0);
	largest(path, ".ldb");
	assert_int_equal(unlink(path), 0);
	assert_int_equal(run_child(is_damaged), 0);
}

/* An index that cannot be read, for example because of its permissions, is not
 * damaged and must not be removed. */
static void cannot_be_read(void)
{
	struct index *index = NULL;

	must(index_open(&index, top, why) == ERR_IO);
	must(strstr(why, "permissions"));
}

TEST(an_unreadable_index_is_kept)
{
	char file[PATH_SIZE], aside[PATH_SIZE];

	assert_int_equal(run_child(fill_some), 0);
	largest(file, "MANIFEST");
	path_of(aside, top, "aside");
	assert_int_equal(rename(file, aside), 0);
	/* A link to itself cannot be opened, not even by root. */
	assert_int_equal(symlink(file, file), 0);
	assert_int_equal(run_child(cannot_be_read), 0);
	assert_int_equal(unlink(file), 0);
	assert_int_equal(rename(aside, file), 0);
	assert_int_equal(run_child(read_everything), 0);
}

/* ---- a full disk ---- */

/* Let a commit fail, as on a full disk. */
static void commit_without_room(void)
{
	struct rlimit no_room = {4096, 4096};
	struct index *index = NULL;

	must(index_open(&index, top, why) == ERR_OK);
	signal(SIGXFSZ, SIG_IGN);
	setrlimit(RLIMIT_FSIZE, &no_room);
	put_large(index, TXS + 5);
	index_commit(index, TXS + 5);
}

TEST(a_full_disk_loses_nothing)
{
	assert_int_equal(run_child(fill_some), 0);
	assert_int_equal(run_child(commit_without_room), -1);
	assert_int_equal(run_child(read_everything), 0);
}

/* ---- processes that are killed ---- */

static _Noreturn void commit_until_killed(int report_end)
{
	struct index *index = NULL;

	must(index_open(&index, top, why) == ERR_OK);
	for (uint64_t i = index_applied(index) + 1;; i++) {
		put_tx(index, i, i);
		put_received(index, i);
		remove_received(index, i - 3);
		index_commit(index, i);
		must(write(report_end, &i, sizeof(i)) == sizeof(i));
	}
}

static uint64_t progress; /* the last commit that a killed process reported */

static void has_all_commits(void)
{
	struct index *index = NULL;
	uint64_t list[20], applied;

	must(index_open(&index, top, why) == ERR_OK);
	applied = index_applied(index);
	must(applied == progress || applied == progress + 1);
	for (uint64_t i = 1; i <= applied; i++)
		must(find_tx(index, i) == i);
	must(find_tx(index, applied + 1) == 0);
	must(list_received(index, list, 20) == 3 && list[2] == applied);
	index_close(&index);
}

TEST(kill_9_loses_no_commit)
{
	struct random random;

	random_seed(&random, 10);
	for (unsigned round = 0; round < 10; round++) {
		int ends[2];
		pid_t child;

		assert_int_equal(pipe(ends), 0);
		child = fork();
		assert_true(child >= 0);
		if (child == 0) {
			close(ends[0]);
			commit_until_killed(ends[1]);
		}
		close(ends[1]);
		for (uint64_t n = random_below(&random, 100) + 3; n; n--)
			assert_int_equal(
				read(ends[0], &progress, sizeof(progress)),
				sizeof(progress));
		assert_int_equal(kill(child, SIGKILL), 0);
		assert_int_equal(waitpid(child, NULL, 0), child);
		while (read(ends[0], &progress, sizeof(progress)) ==
			sizeof(progress))
			;
		close(ends[0]);
		assert_int_equal(run_child(has_all_commits), 0);
	}
}

/* The following tests come last, because they start LevelDB in this process. */

TEST(programs_started_inherit_nothing)
{
	struct index *index = must_open();
	DIR *stream = opendir("/proc/self/fd");
	const struct dirent *entry;
	unsigned found = 0;

	assert_non_null(stream);
	while ((entry = readdir(stream))) {
		char link[300];
		char target[PATH_SIZE + 50] = "";

		snprintf(link, sizeof(link), "/proc/self/fd/%.200s",
			entry->d_name);
		if (readlink(link, target, sizeof(target) - 1) < 0 ||
			strncmp(target, top, strlen(top)) != 0)
			continue;
		found++;
		assert_true(
			fcntl((int)strtol(entry->d_name, NULL, 10), F_GETFD) &
			FD_CLOEXEC);
	}
	closedir(stream);
	assert_true(found >= 3);
	index_close(&index);
}

/* ---- reads during commits ---- */

struct reading {
	struct index *index;
	atomic_uint_fast64_t committed;
	atomic_bool stop;
	atomic_uint reads;
	bool wrong;
};

static void *read_all_the_time(void *argument)
{
	struct reading *reading = argument;
	struct random random;

	random_seed(&random, 8);
	while (!atomic_load(&reading->stop)) {
		uint64_t upto = atomic_load(&reading->committed);
		uint64_t i = 1 + random_below(&random, upto + 1);
		uint64_t height = find_tx(reading->index, i);

		if (height != i && (height != 0 || i <= upto))
			reading->wrong = true;
		atomic_fetch_add(&reading->reads, 1);
	}
	return NULL;
}

TEST(reads_during_commits)
{
	struct reading reading = {.index = must_open()};
	pthread_t thread;
	uint64_t next = 1;

	assert_int_equal(
		pthread_create(&thread, NULL, read_all_the_time, &reading), 0);
	while (next < 30000 || atomic_load(&reading.reads) < 1000) {
		for (int i = 0; i < 100; i++, next++)
			put_tx(reading.index, next, next);
		index_commit(reading.index, next - 1);
		atomic_store(&reading.committed, next - 1);
	}
	atomic_store(&reading.stop, true);
	assert_int_equal(pthread_join(thread, NULL), 0);
	assert_false(reading.wrong);
	index_close(&reading.index);
}
