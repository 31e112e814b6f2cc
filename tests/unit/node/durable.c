/* tests/unit/node/durable.c -- data that the store or a node reports as written
 * to the real file system survives a power cut. */
/* test: short */
#include "io_fixture.h"

#include <errno.h>
#include <fnmatch.h>
#include <sys/inotify.h>

#include "node/io/contradiction.h"
#include "power_cut.h"
#include "unit/fixtures/snapshot_fixture.h"
#include "store/backup.h"
#include "disk/directory.h"

static void assert_line_survives(const char *name, const char *expected)
{
	char path[PATH_SIZE], line[100] = "";
	FILE *file = fopen(path_of(path, power_cut(), name), "re");

	assert_non_null(file);
	assert_non_null(fgets(line, sizeof(line), file));
	fclose(file);
	assert_string_equal(line, expected);
}

TEST(a_written_file)
{
	char path[PATH_SIZE];

	path_of(path, top, "file");
	assert_int_equal(write_durably(path, view_text("one"), 0600, false), 0);
	assert_line_survives("file", "one");
	assert_int_equal(write_durably(path, view_text("two"), 0600, true), 0);
	assert_line_survives("file", "two");
}

/* The handbook copies genesis.zpl.members*, while a program may write it. */
TEST(no_pattern_matches_a_temporary_file)
{
	union {
		struct inotify_event event;
		char bytes[sizeof(struct inotify_event) + NAME_MAX + 1];
	} created;
	char path[PATH_SIZE];
	int watch = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);

	assert_true(inotify_add_watch(watch, top, IN_CREATE) >= 0);
	path_of(path, top, "genesis.zpl.members.1");
	assert_int_equal(write_durably(path, view_text("one"), 0600, true), 0);
	assert_true(read(watch, &created, sizeof(created)) > 0);
	close(watch);

	const char *name = created.bytes + sizeof(created.event);
	assert_int_equal(fnmatch("*", name, FNM_PERIOD), FNM_NOMATCH);
	assert_int_equal(access(path_of(path, top, name), F_OK), -1);
}

TEST(a_temporary_path_is_in_the_same_folder)
{
	char path[12];

	assert_true(temporary_path(path, sizeof(path), "b", ".new"));
	assert_string_equal(path, ".b.new");
	assert_true(temporary_path(path, sizeof(path), "../a/b", ".new"));
	assert_string_equal(path, "../a/.b.new");
	assert_false(temporary_path(path, sizeof(path), "../a/bc", ".new"));
	assert_int_equal(errno, ENAMETOOLONG);
}

static struct block_log *open_log(const char *directory)
{
	struct block_log *log;
	struct disk disk;
	uint64_t bad;

	assert_int_equal(disk_open(&disk, directory, "log", bench.why), ERR_OK);
	assert_int_equal(
		block_log_open_on(&log, &disk, SMALL_SEGMENT, &bad, bench.why),
		ERR_OK);
	return log;
}

/* Otherwise the nodes of a new network would all wait for their recovery. */
TEST(a_prepared_log)
{
	char path[PATH_SIZE];

	assert_int_equal(
		access(path_of(path, power_cut(), "log/vote"), F_OK), 0);
}

TEST(a_block_and_a_vote)
{
	struct block_log *log = open_log(top);
	uint8_t vote[LOG_VOTE_MAX];

	block_log_save_vote(log, view_text("vote"));
	block_log_append(log, 1, view_text("block"));
	block_log_sync(log);

	struct block_log *left = open_log(power_cut());
	assert_int_equal(block_log_tip(left), 1);
	assert_true(view_equal(view_of(vote, block_log_load_vote(left, vote)),
		view_text("vote")));
	block_log_close(&left);
	block_log_close(&log);
}

/* The second backup replaces the parts of the first one. */
TEST(a_backup)
{
	struct block_log *log = open_log(top);
	struct backup_blocks blocks;
	char path[PATH_SIZE], why[BACKUP_WHY];
	struct index *index;

	for (uint64_t height = 1; height <= 2; height++) {
		block_log_append(log, height, view_text("block"));
		block_log_sync(log);
		assert_int_equal(index_open(&index, top, why), ERR_OK);
		index_commit(index, height);
		index_close(&index);
		store_snapshot(top, height, view_text("header"),
			&(struct signature){{0}}, view_text("state"));

		path_of(path, top, "backup");
		assert_int_equal(
			backup_make(&blocks, top, path, clock_wall(), why),
			ERR_OK);

		path_of(path, power_cut(), "backup");
		assert_int_equal(backup_verify(&blocks, path, why), ERR_OK);
		assert_int_equal(blocks.tip, height);
		assert_true(has_snapshot(path, height));
		assert_int_equal(index_open(&index, path, why), ERR_OK);
		assert_int_equal(index_applied(index), height);
		index_close(&index);
	}
	block_log_close(&log);
}

TEST(a_received_transaction)
{
	uint8_t bytes[TX_BYTES_MAX];
	struct index *index;
	uint64_t cursor = 0;
	size_t size;

	start_io();
	struct view tx = small_signed_tx(1);
	io_keep_received(bench.io, tx, 7);
	WORK_UNTIL(bench.received == 7);

	assert_int_equal(index_open(&index, power_cut(), bench.why), ERR_OK);
	assert_true(index_next_received(
		index, &cursor, bytes, &size, sizeof(bytes)));
	assert_true(view_equal(view_of(bytes, size), tx));
	index_close(&index);
}

TEST(a_contradiction)
{
	struct replica_effect effect = {
		.type = REPLICA_EFFECT_CONTRADICTION, .height = 5};

	start_io();
	io_on_contradiction(bench.io, &effect);
	assert_line_survives("contradiction", "height = 5\n");
}
