/* tests/unit/store/backup.c -- a backup has the blocks and the state of the
 * original, also while other threads write the log and the index. Another one
 * adds to it. */
/* test: ci */
#include "unit/unit.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <pthread.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "crypto/crypto.h"
#include "unit/fixtures/directory.h"
#include "store/backup.h"
#include "store/block_log.h"
#include "disk/directory.h"
#include "store/index.h"
#include "unit/fixtures/snapshot_fixture.h"

enum { COPIES = RUNS_OF(10), KEPT = 2, LONGEST = 50 };
enum { SMALL_SEGMENT = 1 << 17, LARGE_BLOCK = 50000, KILLED = 9 };
enum { LARGE_STATE = 1 << 20 };
static const time_ms NOW = 1800000000000;

static char from[PATH_SIZE], to[PATH_SIZE], why[BACKUP_WHY];

static void set_up(void)
{
	make_top();
	path_of(from, top, "node");
	path_of(to, top, "copy");
}

AROUND_EACH(set_up, remove_top);

static struct backup_blocks made; /* the result of the last backup */

static enum err make(uint64_t *first, uint64_t *tip)
{
	enum err err = backup_make(&made, from, to, NOW, why);

	*first = made.first;
	*tip = made.tip;
	return err;
}

static struct block_log *open_log(const char *directory)
{
	struct block_log *log = NULL;
	uint64_t bad;

	assert_int_equal(block_log_open(&log, directory, &bad, why), ERR_OK);
	return log;
}

static void append(struct block_log *log)
{
	uint64_t height = block_log_tip(log) + 1;

	block_log_append(log, height, view_of(&height, sizeof(height)));
}

/* Create the index. Unless `height` is 0, store a snapshot of the ledger at
 * that height, too. */
static void make_index(const char *directory, uint64_t height)
{
	struct index *index = NULL;

	assert_int_equal(index_open(&index, directory, why), ERR_OK);
	index_commit(index, height);
	index_close(&index);
	if (height > 0)
		store_snapshot(directory, height, view_text("header"),
			&(struct signature){{0}}, view_text("state"));
}

/* Check the blocks of a backup: each begins with its height. */
static void check_blocks(uint64_t first, uint64_t tip)
{
	struct block_log *log = open_log(to);
	static uint8_t bytes[LOG_BLOCK_MAX];
	size_t size;

	assert_int_equal(block_log_base(log) + 1, first);
	assert_int_equal(block_log_tip(log), tip);
	assert_true(block_log_is_copy(log));
	for (uint64_t height = first; height <= tip; height++) {
		assert_int_equal(
			block_log_read(log, height, bytes, &size), ERR_OK);
		assert_memory_equal(bytes, &height, sizeof(height));
	}
	block_log_close(&log);
}

/* A node that restores the backup knows what was lost. To start it before makes
 * no difference. */
static void check_restored(uint64_t tip)
{
	struct block_log *log = open_log(to);

	block_log_settle_backup(log);
	block_log_close(&log);
	assert_int_equal(block_log_restore(to, why), ERR_OK);
	for (int i = 0; i < 2; i++) {
		log = open_log(to);
		block_log_settle_backup(log);
		assert_int_equal(block_log_restored(log).height, tip);
		assert_int_equal(
			block_log_restored(log).round, rounds_first_at(NOW));
		block_log_close(&log);
	}
}

/* If the node recovers instead, nothing was lost. */
static void check_recovered(void)
{
	struct block_log *log = open_log(to);

	block_log_set_recovered(log);
	block_log_settle_backup(log);
	assert_int_equal(block_log_restored(log).round, 0);
	block_log_close(&log);
}

/* Make two backups in one directory, check their blocks, and delete them.
 * Return the first one's result. */
static enum err copy(uint64_t *tip)
{
	uint64_t first;
	enum err err = make(&first, tip);

	if (err != ERR_OK) {
		assert_true(strlen(why) > 20);
		return err;
	}
	check_blocks(first, *tip);
	/* The log may have been truncated since. Then the backup stays. */
	uint64_t held = *tip;
	if (make(&first, tip) != ERR_OK)
		assert_non_null(strstr(why, "but the node only up to"));
	assert_true(*tip >= held);
	check_blocks(first, *tip);
	check_restored(*tip);
	directory_remove(to);
	assert_int_equal(make(&first, tip), ERR_OK);
	check_recovered();
	directory_remove(to);
	return err;
}

TEST(missing_parts)
{
	char index[PATH_SIZE];
	uint64_t tip;

	assert_int_equal(copy(&tip), ERR_NOT_FOUND);
	assert_int_equal(block_log_init(from, why), ERR_OK);
	assert_int_equal(mkdir(path_of(index, from, "index"), 0700), 0);
	assert_int_equal(copy(&tip), ERR_NOT_FOUND);
	make_index(from, 0);
	struct block_log *log = open_log(from);
	append(log);
	block_log_sync(log);
	assert_int_equal(copy(&tip), ERR_OK);
	assert_int_equal(tip, 1);
	/* The log now begins after block 20, so a backup also needs the state
	 * at that height. The backup fails if the node lacks that state, and
	 * succeeds if it has it. */
	block_log_reset(log, 20);
	append(log);
	block_log_close(&log);
	assert_int_equal(copy(&tip), ERR_DAMAGED);
	make_index(from, 20);
	assert_int_equal(copy(&tip), ERR_OK);
	assert_int_equal(tip, 21);
}

struct writer {
	struct block_log *log;
	atomic_bool stop;
};

/* Append blocks. Whenever the log has LONGEST blocks, truncate it to KEPT. */
static void *write_blocks(void *argument)
{
	struct writer *writer = argument;

	while (!atomic_load(&writer->stop)) {
		append(writer->log);
		block_log_sync(writer->log);
		if (block_log_tip(writer->log) == LONGEST)
			block_log_truncate(writer->log, KEPT);
	}
	return NULL;
}

TEST(backup_during_writes)
{
	struct writer writer = {0};
	pthread_t thread;

	assert_int_equal(block_log_init(from, why), ERR_OK);
	make_index(from, 0);
	writer.log = open_log(from);
	while (block_log_tip(writer.log) < KEPT)
		append(writer.log);
	block_log_sync(writer.log);
	assert_int_equal(
		pthread_create(&thread, NULL, write_blocks, &writer), 0);
	for (int i = 0; i < COPIES; i++) {
		uint64_t tip;
		assert_int_equal(copy(&tip), ERR_OK);
		assert_true(tip >= KEPT);
	}
	atomic_store(&writer.stop, true);
	pthread_join(thread, NULL);
	block_log_close(&writer.log);
}

/* ---- backups of the index ---- */

struct indexing {
	struct index *index;
	atomic_bool stop;
};

static struct hash hash_of(uint64_t height)
{
	return hash_bytes(view_of(&height, sizeof(height)));
}

/* Commit blocks with large certificates, so that LevelDB often writes tables
 * and removes old ones. */
static void *write_index(void *argument)
{
	static const uint8_t certificate[50000];
	struct indexing *indexing = argument;

	for (uint64_t height = 1; !atomic_load(&indexing->stop); height++) {
		struct hash hash = hash_of(height);

		index_put_block(indexing->index, &hash, height);
		index_put_proof(indexing->index, INDEX_CERTIFICATE, height,
			view_of(certificate, sizeof(certificate)));
		index_commit(indexing->index, height);
	}
	return NULL;
}

/* Check a copied index. Return the height up to which it has all blocks. */
static uint64_t check_index(const char *directory)
{
	struct index *index = NULL;

	assert_int_equal(index_open(&index, directory, why), ERR_OK);
	uint64_t applied = index_applied(index);
	for (uint64_t height = 1; height <= applied; height++) {
		struct hash hash = hash_of(height);
		uint64_t found = 0;

		assert_true(index_find_block(index, &hash, &found));
		assert_int_equal(found, height);
	}
	index_close(&index);
	return applied;
}

TEST(backup_while_the_index_is_written)
{
	struct indexing indexing = {0};
	uint64_t first, tip, copied = 0;
	pthread_t thread;

	assert_int_equal(block_log_init(from, why), ERR_OK);
	assert_int_equal(index_open(&indexing.index, from, why), ERR_OK);
	assert_int_equal(
		pthread_create(&thread, NULL, write_index, &indexing), 0);
	while (copied < 500) {
		uint64_t before = index_applied(indexing.index);

		assert_int_equal(make(&first, &tip), ERR_OK);
		copied = check_index(to);
		assert_true(copied >= before);
		directory_remove(to);
	}
	atomic_store(&indexing.stop, true);
	pthread_join(thread, NULL);
	index_close(&indexing.index);
}

/* ---- a backup in the directory of the last one ---- */

/* Number of calls until this process ends like a killed one; 0: never. */
static int calls_left;

static void count_call(void)
{
	if (calls_left > 0 && --calls_left == 0)
		_exit(KILLED);
}

/* Number of syncs until one finds the disk full; 0: never. */
static int room_left;

static int sync_if_room(long call, int fd)
{
	if (room_left > 0 && --room_left == 0) {
		errno = ENOSPC;
		return -1;
	}
	return (int)syscall(call, fd);
}

/* Replace these functions of libc in this program. */
int fsync(int fd)
{
	count_call();
	return sync_if_room(SYS_fsync, fd);
}

int fdatasync(int fd)
{
	return sync_if_room(SYS_fdatasync, fd);
}

int renameat2(int from_fd, const char *old, int to_fd, const char *new,
	unsigned flags)
{
	count_call();
	return (int)syscall(SYS_renameat2, from_fd, old, to_fd, new, flags);
}

/* Open the node's log, with only two blocks in each segment. */
static struct block_log *open_small(void)
{
	struct block_log *log = NULL;
	struct disk disk;
	uint64_t bad;

	assert_int_equal(disk_open(&disk, from, "log", why), ERR_OK);
	assert_int_equal(
		block_log_open_on(&log, &disk, SMALL_SEGMENT, &bad, why),
		ERR_OK);
	return log;
}

/* The blocks of two branches differ in this byte. */
static uint8_t branch;

static void append_large(struct block_log *log, uint64_t tip)
{
	static uint8_t block[LARGE_BLOCK];

	for (uint64_t height = block_log_tip(log) + 1; height <= tip;
		height++) {
		memcpy(block, &height, sizeof(height));
		block[sizeof(height)] = branch;
		block_log_append(log, height, view_of(block, sizeof(block)));
	}
	block_log_sync(log);
}

static void must_copy(uint64_t first, uint64_t tip)
{
	uint64_t got_first, got_tip;

	assert_int_equal(make(&got_first, &got_tip), ERR_OK);
	assert_int_equal(got_first, first);
	assert_int_equal(got_tip, tip);
	check_blocks(first, tip);
}

static void must_refuse(const char *cause)
{
	uint64_t first, tip;

	assert_int_equal(make(&first, &tip), ERR_EXISTS);
	assert_non_null(strstr(why, cause));
	assert_non_null(strstr(why, "back up to another"));
}

/* Return the number of the file with the blocks 1 and 2 of the backup. */
static ino_t first_file(void)
{
	struct stat status;
	char path[PATH_SIZE];

	path_of(path, to, "log/0000000000000001-00000001.log");
	assert_int_equal(stat(path, &status), 0);
	return status.st_ino;
}

enum { IN_BLOCK = 1000, IN_HEAD = 20 };

/* Change two bytes in the file with block 1. */
static void damage(const char *directory, off_t at)
{
	char path[PATH_SIZE];
	struct stat status;
	int file = open(
		path_of(path, directory, "log/0000000000000001-00000001.log"),
		O_RDWR);

	assert_true(file >= 0);
	assert_int_equal(fstat(file, &status), 0);
	assert_int_equal(pwrite(file, "xy", 2, at), 2);
	assert_int_equal(futimens(file, (struct timespec[]){status.st_atim,
						status.st_mtim}),
		0);
	close(file);
}

TEST(a_backup_adds_to_the_last_one)
{
	assert_int_equal(block_log_init(from, why), ERR_OK);
	make_index(from, 0);
	struct block_log *log = open_small();

	append_large(log, 9);
	must_copy(1, 9);
	ino_t file = first_file();

	append_large(log, 15);
	must_copy(1, 15);
	assert_int_equal(first_file(), file);

	/* The node still has the damaged block, so it is copied again. */
	damage(to, IN_BLOCK);
	must_copy(1, 15);
	assert_int_not_equal(first_file(), file);

	/* The node has deleted its oldest blocks. */
	append_large(log, 19);
	block_log_compact(log, 12);
	assert_int_equal(block_log_base(log), 12);
	must_copy(1, 19);

	/* The node has also deleted blocks that are in no backup. */
	append_large(log, 31);
	block_log_compact(log, 24);
	must_refuse("ends with block 19");
	check_blocks(1, 19);

	block_log_close(&log);
}

TEST(a_backup_that_nothing_can_be_added_to)
{
	assert_int_equal(block_log_init(from, why), ERR_OK);
	make_index(from, 0);
	struct block_log *log = open_small();
	append_large(log, 9);
	must_copy(1, 9);
	block_log_compact(log, 4);
	damage(to, IN_BLOCK);
	must_refuse("block 1 in ");
	block_log_close(&log);
	directory_remove(from);
	assert_int_equal(block_log_init(from, why), ERR_OK);
	make_index(from, 0);
	must_refuse("is a backup of another node");
	directory_remove(to);
	assert_int_equal(block_log_init(to, why), ERR_OK);
	must_refuse("is the data directory of a node");
}

/* ---- no backup destroys a block ---- */

/* Make a node with the blocks up to `tip`, of which those up to `final` are
 * final, and a backup of it. */
static struct block_log *start(uint64_t final, uint64_t tip)
{
	assert_int_equal(block_log_init(from, why), ERR_OK);
	make_index(from, final);
	struct block_log *log = open_small();

	branch = 0;
	append_large(log, tip);
	must_copy(1, tip);
	return log;
}

/* Replace the blocks above `common` by other ones. */
static void fork_at(struct block_log *log, uint64_t common, uint64_t tip)
{
	block_log_truncate(log, common);
	branch++;
	append_large(log, tip);
}

/* True if a log in the backup, or one that was set aside, has this block. */
static bool is_held(uint64_t height, uint8_t of_branch)
{
	static uint8_t bytes[LOG_BLOCK_MAX];
	char name[32], path[PATH_SIZE], folder[PATH_SIZE];
	bool found = false;
	size_t size;

	for (unsigned i = 0; i < 100 && !found; i++) {
		snprintf(name, sizeof(name), i == 0 ? "." : BACKUP_ASIDE, i);
		path_of(path, to, name);
		if (access(path_of(folder, path, "log"), F_OK) != 0)
			continue;

		struct block_log *log = open_log(path);
		found = block_log_read(log, height, bytes, &size) == ERR_OK &&
			bytes[sizeof(height)] == of_branch;
		block_log_close(&log);
	}
	return found;
}

TEST(a_node_that_has_lost_final_blocks)
{
	struct block_log *log = start(8, 9);

	block_log_truncate(log, 4);
	must_refuse("but the node only up to 4");
	for (uint64_t tip = 8; tip <= 10; tip++) {
		fork_at(log, 4, tip);
		must_refuse("different blocks after 4");
	}
	check_blocks(1, 9);
	assert_true(is_held(9, 0));

	/* The node has the right blocks again, in other records. */
	block_log_truncate(log, 4);
	branch = 0;
	append_large(log, 11);
	must_copy(1, 11);
	assert_int_equal(made.aside, 0);
	block_log_close(&log);
}

/* The index, and so the final height, may lack the last blocks. */
TEST(a_restored_node_that_has_grown_again)
{
	char older[PATH_SIZE];
	struct block_log *log = start(0, 4);

	assert_int_equal(rename(to, path_of(older, top, "older")), 0);
	append_large(log, 6);
	must_copy(1, 6);
	block_log_close(&log);

	directory_remove(from);
	assert_int_equal(rename(older, from), 0);
	assert_int_equal(block_log_restore(from, why), ERR_OK);
	log = open_small();
	block_log_settle_backup(log);
	fork_at(log, 4, 9);
	must_refuse("different blocks after 4");
	assert_true(is_held(6, 0));
	block_log_close(&log);
}

TEST(blocks_that_were_not_final_are_set_aside)
{
	struct block_log *log = start(7, 9);

	fork_at(log, 7, 12);
	must_copy(1, 12);
	assert_int_equal(made.aside, 1);
	fork_at(log, 9, 10); /* a shorter branch with more work */
	must_copy(1, 10);
	assert_int_equal(made.aside, 2);
	must_copy(1, 10);
	assert_int_equal(made.aside, 0);
	assert_true(is_held(9, 0) && is_held(12, 1) && is_held(10, 2));
	block_log_close(&log);
}

/* The draft links the backup's file with the blocks 9 and 10, and its vote file
 * says that block 10 was removed. */
TEST(a_node_that_has_fetched_a_snapshot)
{
	struct block_log *log = start(9, 10);

	block_log_reset(log, 9);
	must_refuse("but the node only up to 9");
	check_blocks(1, 10);

	append_large(log, 14);
	assert_int_equal(backup_make(&made, from, to, NOW, why), ERR_DAMAGED);
	assert_non_null(strstr(why, "was reset after block 9"));
	check_blocks(1, 10);
	block_log_close(&log);
}

TEST(a_damaged_node)
{
	char path[PATH_SIZE];
	struct block_log *log = start(3, 3);

	block_log_close(&log);
	damage(from, IN_BLOCK);
	path_of(path, from, "log/0000000000000001-00000001.log");
	assert_int_equal(utimensat(AT_FDCWD, path, NULL, 0), 0);
	assert_int_equal(backup_make(&made, from, to, NOW, why), ERR_DAMAGED);
	assert_non_null(strstr(why, "/node is damaged"));
	assert_int_equal(backup_verify(&made, from, why), ERR_DAMAGED);

	assert_int_equal(block_log_repair(from, 1, why), ERR_OK);
	must_refuse("but the node only up to 0");
	check_blocks(1, 3);
}

TEST(a_damaged_backup)
{
	char path[PATH_SIZE];
	struct block_log *log = start(5, 5);

	/* The new copy has all blocks, so the damaged log need not stay. */
	damage(to, IN_HEAD);
	must_copy(1, 5);
	assert_int_equal(made.aside, 0);

	path_of(path, to, "log/0000000000000005-00000001.log");
	assert_int_equal(truncate(path, IN_BLOCK), 0);
	must_copy(1, 5);
	assert_int_equal(made.aside, 1);

	assert_int_equal(unlink(path_of(path, to, "log/vote")), 0);
	must_refuse("not a backup, or is damaged");
	first_file();
	block_log_close(&log);
}

/* Change the middle of the backup's large table. Size and time stay. */
static void damage_table(void)
{
	char path[PATH_SIZE];
	struct stat status;
	glob_t tables;

	assert_int_equal(
		glob(path_of(path, to, "index/*.ldb"), 0, NULL, &tables), 0);
	for (size_t i = 0; i < tables.gl_pathc; i++) {
		int file = open(tables.gl_pathv[i], O_RDWR);

		assert_int_equal(fstat(file, &status), 0);
		if (status.st_size > LARGE_STATE)
			assert_int_equal(
				pwrite(file, "xy", 2, status.st_size / 2), 2);
		assert_int_equal(
			futimens(file, (struct timespec[]){status.st_atim,
					       status.st_mtim}),
			0);
		close(file);
	}
	globfree(&tables);
}

/* Without its first blocks, a backup is worthless if its snapshot has rotted.
 */
TEST(a_damaged_snapshot_is_noticed_and_copied_again)
{
	assert_int_equal(block_log_init(from, why), ERR_OK);
	struct block_log *log = open_small();
	block_log_reset(log, 4);
	append_large(log, 6);
	make_index(from, 4);
	/* The node has fetched this one, and has not used it. */
	make_index(from, 9);
	must_copy(5, 6);
	assert_true(has_snapshot(to, 4));

	damage_snapshot(to, 4);
	assert_int_equal(backup_verify(&made, to, why), ERR_DAMAGED);
	must_copy(5, 6);
	assert_int_equal(backup_verify(&made, to, why), ERR_OK);

	damage_snapshot(from, 4);
	damage_snapshot(to, 4);
	assert_int_equal(backup_make(&made, from, to, NOW, why), ERR_DAMAGED);
	block_log_close(&log);
}

TEST(a_backup_has_the_newest_snapshot)
{
	struct block_log *log = start(2, 3);

	assert_true(has_snapshot(to, 2));
	make_index(from, 3);
	must_copy(1, 3);
	assert_true(has_snapshot(to, 3) && !has_snapshot(to, 2));
	block_log_close(&log);
}

/* Nor can the log rebuild the index then. */
TEST(a_damaged_index_is_noticed_and_copied_again)
{
	static uint8_t state[LARGE_STATE];
	struct index *index = NULL;

	assert_int_equal(block_log_init(from, why), ERR_OK);
	struct block_log *log = open_small();
	block_log_reset(log, 4);
	append_large(log, 6);
	make_index(from, 4);
	assert_int_equal(index_open(&index, from, why), ERR_OK);
	index_put_proof(index, INDEX_CHANGE, 4, view_of(state, sizeof(state)));
	index_commit(index, 4);
	index_close(&index);
	/* LevelDB makes a table when it is opened again. */
	assert_int_equal(index_open(&index, from, why), ERR_OK);
	index_close(&index);
	must_copy(5, 6);

	damage_table();
	assert_int_equal(backup_verify(&made, to, why), ERR_DAMAGED);
	must_copy(5, 6);
	assert_int_equal(backup_verify(&made, to, why), ERR_OK);
	block_log_close(&log);
}

/* An operator mistakes `rejoin` for `restore`, or runs it afterwards. */
TEST(a_backup_can_be_restored_after_rejoin)
{
	struct block_log *log = start(3, 3);

	block_log_close(&log);
	must_copy(1, 3);
	assert_int_equal(block_log_mark_rolled_back(to, why), ERR_OK);
	assert_int_equal(block_log_restore(to, why), ERR_OK);
	assert_int_equal(block_log_mark_rolled_back(to, why), ERR_OK);
	log = open_log(to);
	assert_true(block_log_must_recover(log));
	block_log_close(&log);
	check_restored(3);
}

/* A node that recovers is no backup, but a backup of it can be restored. */
TEST(swapped_directories)
{
	struct block_log *log = start(3, 3);

	block_log_close(&log);
	assert_int_equal(block_log_mark_rolled_back(from, why), ERR_OK);
	assert_int_equal(backup_make(&made, to, from, NOW, why), ERR_EXISTS);
	assert_int_equal(backup_make(&made, to, to, NOW, why), ERR_EXISTS);
	must_copy(1, 3);
	check_restored(3);
}

TEST(two_backups_at_once)
{
	struct block_log *log = start(3, 3);
	struct directory other;

	assert_int_equal(directory_lock(&other, to, ".", why), ERR_OK);
	assert_int_equal(backup_make(&made, from, to, NOW, why), ERR_IN_USE);
	directory_unlock(&other);
	block_log_close(&log);
}

/* Make a backup in a process that fails at the call with this number. Return
 * true if it has succeeded. */
static bool interrupt(int *counter, int calls)
{
	pid_t child = fork();
	int status;

	if (child == 0) {
		setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
		*counter = calls;
		_exit(backup_make(&made, from, to, NOW, why) != ERR_OK ||
			*counter == 0);
	}
	assert_int_equal(waitpid(child, &status, 0), child);
	assert_true(WIFEXITED(status));
	assert_true(calls < 200);
	return status == 0;
}

/* Each call that makes files durable fails in turn. The last or the new backup
 * is there then. */
static void interrupt_each(int *counter, uint64_t common)
{
	struct block_log *log = start(3, 5);
	bool done = false;

	fork_at(log, common, 7);
	for (int calls = 1; !done; calls++) {
		done = interrupt(counter, calls);

		struct block_log *copied = open_log(to);
		uint64_t tip = block_log_tip(copied);
		block_log_close(&copied);
		assert_true(tip == 5 || tip == 7);
		check_blocks(1, tip);
		assert_true(is_held(5, 0));
		struct index *index = NULL;
		assert_int_equal(index_open(&index, to, why), ERR_OK);
		assert_int_equal(index_applied(index), 3);
		index_close(&index);
	}
	must_copy(1, 7);
	block_log_close(&log);
}

TEST(a_killed_backup_leaves_the_last_one)
{
	interrupt_each(&calls_left, 5);
}

TEST(a_kill_while_blocks_are_set_aside)
{
	interrupt_each(&calls_left, 4);
}

TEST(a_full_disk_leaves_the_last_backup)
{
	interrupt_each(&room_left, 4);
}

TEST(a_first_backup_that_was_killed_before_its_index)
{
	char path[PATH_SIZE];
	struct block_log *log = start(3, 3);

	directory_remove(path_of(path, to, "index"));
	must_copy(1, 3);
	block_log_close(&log);
}
