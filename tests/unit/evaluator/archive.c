/* tests/unit/evaluator/archive.c -- an evaluator's archive whose files are
 * damaged, whose disk is full, whose process is killed, or that another release
 * has written.
 *
 * LevelDB has a thread that does not survive a fork. So only children open the
 * archive.
 */
/* test: short sanitized */
#include "unit/unit.h"

#include <errno.h>
#include <glob.h>
#include <sys/stat.h>

#include "unit/fixtures/directory.h"
#include "evaluator/archive.h"
#include "store/database.h"

AROUND_EACH(make_top, remove_top);

enum { BLOCKS = 200, CHANGES = 3, WRONG = 7 };

static char data[PATH_SIZE];

/* Unless the condition holds, end the child process with exit code WRONG. */
static void must(bool condition)
{
	if (!condition)
		_exit(WRONG);
}

static struct archive *open_archive(void)
{
	struct archive *archive;
	char why[WHY_MAX];

	must(archive_open(&archive, data, why) == ERR_OK);
	return archive;
}

static void add_blocks(struct archive *archive)
{
	for (size_t block = 0; block < BLOCKS; block++) {
		struct header header = {.height = archive_height(archive) + 1};
		uint64_t first =
			archive_advance(archive, header.height, CHANGES);
		struct transition transition = {
			.record = {.port = view_text("east"),
				.pad = view_text("a"),
				.end = 1},
		};

		for (size_t i = 0; i < CHANGES; i++)
			archive_put_transition(
				archive, first + i, &header, &transition);
	}
}

/* The history must have all changes up to the archive's height, and no others.
 * Then add a commit. `height` is NULL, or has the height to expect. */
static void check_and_add(void *height)
{
	struct archive *archive = open_archive();
	uint8_t prefix[ARCHIVE_PREFIX_MAX];
	struct view listed = archive_prefix(prefix, 'p', view_text("east"));
	struct history_entry entry;
	uint64_t count = 0;
	bool more;

	while (archive_find(archive, listed, count, &entry, 1, &more) == 1)
		must(entry.sequence == ++count);
	must(!more && count == archive_height(archive) * CHANGES);
	must(!height || archive_height(archive) == *(uint64_t *)height);

	add_blocks(archive);
	archive_commit(archive);
	archive_close(&archive);
}

/* Make an archive of two commits: one in a table, and one in LevelDB's log. */
static void make_archive(const char *name)
{
	path_of(data, top, name);
	assert_int_equal(unit_run(check_and_add, &(uint64_t){0}), 0);
	assert_int_equal(unit_run(check_and_add, &(uint64_t){BLOCKS}), 0);
}

/* Write the path of the data directory's first file of this pattern. */
static bool find_file(char out[PATH_SIZE], const char *pattern)
{
	glob_t found;

	if (glob(path_of(out, data, pattern), 0, NULL, &found) != 0)
		return false;
	snprintf(out, PATH_SIZE, "%s", found.gl_pathv[0]);
	globfree(&found);
	return true;
}

enum damage { EMPTY, CUT, ZEROS, GARBAGE, ONE_BYTE, MISSING, DAMAGES };

static void damage_file(const char *path, enum damage damage)
{
	static uint8_t bytes[1 << 20];
	int file = open(path, O_WRONLY);
	off_t size = lseek(file, 0, SEEK_END);

	assert_true(size > 0 && size < (off_t)sizeof(bytes));
	memset(bytes, damage == ZEROS ? 0 : 0xa5, sizeof(bytes));
	if (damage == EMPTY || damage == CUT)
		assert_int_equal(
			ftruncate(file, damage == CUT ? size / 2 : 0), 0);
	else if (damage == MISSING)
		assert_int_equal(unlink(path), 0);
	else if (damage == ONE_BYTE)
		assert_int_equal(pwrite(file, bytes, 1, size / 2), 1);
	else
		assert_int_equal(pwrite(file, bytes, (size_t)size, 0), size);
	close(file);
}

/* The evaluator works again, at the latest after one aborted start. Its history
 * is never wrong, and the tables of the damaged archive are never deleted. */
TEST(a_damaged_archive_is_kept_and_made_again)
{
	static const char *const files[] = {"archive/*.ldb", "archive/*.log",
		"archive/MANIFEST-*", "archive/CURRENT"};
	char path[PATH_SIZE], name[32], kept[64];

	for (unsigned i = 0; i < DAMAGES * sizeof(files) / sizeof(*files);
		i++) {
		const char *file = files[i / DAMAGES];
		enum damage damage = i % DAMAGES;

		snprintf(name, sizeof(name), "%u", i);
		make_archive(name);
		assert_true(find_file(path, files[0]));
		snprintf(kept, sizeof(kept), "damaged-1%.20s",
			strrchr(path, '/'));
		assert_true(find_file(path, file));
		damage_file(path, damage);

		int code = unit_run(check_and_add, NULL);
		if (code == -1)
			code = unit_run(check_and_add, &(uint64_t){0});
		if (code != 0)
			fail_msg("%s, damage %d: code %d", file, damage, code);

		/* A damaged log costs only its own commit. */
		if (file == files[1])
			code = unit_run(check_and_add, &(uint64_t){2 * BLOCKS});
		else if (file != files[0] || damage != MISSING)
			code = !find_file(path, kept);
		if (code != 0)
			fail_msg(
				"%s, damage %d: history is lost", file, damage);
	}
}

/* LevelDB's own cursor would skip a damaged block in the middle of a list. */
TEST(a_damaged_block_leaves_no_hole_in_the_history)
{
	char path[PATH_SIZE], name[32];

	for (off_t percent = 20; percent < 100; percent += 4) {
		snprintf(name, sizeof(name), "%d", (int)percent);
		make_archive(name);
		assert_true(find_file(path, "archive/*.ldb"));

		int file = open(path, O_WRONLY);
		off_t at = lseek(file, 0, SEEK_END) * percent / 100;

		assert_int_equal(pwrite(file, "\xa5", 1, at), 1);
		close(file);
		assert_int_not_equal(unit_run(check_and_add, NULL), WRONG);
	}
}

static void die_before_the_commit(void *unused)
{
	(void)unused;
	add_blocks(open_archive());
	abort();
}

static void commit_to_a_full_disk(void *unused)
{
	struct archive *archive = open_archive();

	(void)unused;
	signal(SIGXFSZ, SIG_IGN);
	must(setrlimit(RLIMIT_FSIZE, &(struct rlimit){40000, 40000}) == 0);
	add_blocks(archive);
	archive_commit(archive);
}

TEST(a_crash_or_a_full_disk_leaves_the_last_commit)
{
	char path[PATH_SIZE];

	make_archive("data");
	assert_int_equal(unit_run(die_before_the_commit, NULL), -1);
	assert_int_equal(unit_run(commit_to_a_full_disk, NULL), -1);
	assert_int_equal(unit_run(check_and_add, &(uint64_t){2 * BLOCKS}), 0);
	assert_false(find_file(path, "damaged-*"));
}

static void start_on_a_full_disk(void *unused)
{
	struct archive *archive;
	char why[WHY_MAX];

	(void)unused;
	signal(SIGXFSZ, SIG_IGN);
	must(setrlimit(RLIMIT_FSIZE, &(struct rlimit){4000, 4000}) == 0);
	must(archive_open(&archive, data, why) == ERR_IO);
	must(strstr(why, strerror(EFBIG)) != NULL);
}

TEST(a_start_on_a_full_disk_names_the_cause_and_loses_nothing)
{
	make_archive("a-data-directory-with-a-long-name");
	assert_int_equal(unit_run(start_on_a_full_disk, NULL), 0);
	assert_int_equal(unit_run(check_and_add, &(uint64_t){2 * BLOCKS}), 0);
}

static void open_another_format(void *unused)
{
	static const struct database_kind kind = {
		"archive", "perch-archive 0", "", "", ""};
	struct database *database;
	struct archive *archive;
	char why[WHY_MAX];

	(void)unused;
	must(database_open(&database, &kind, top, false, why) == ERR_OK);
	database_close(&database);
	must(archive_open(&archive, top, why) == ERR_VERSION);
	must(strstr(why, "another release") != NULL);
}

TEST(another_format_is_refused)
{
	assert_int_equal(unit_run(open_another_format, NULL), 0);
}

/* An entry takes 42 bytes here, and 157 without compression. */
TEST(tables_are_compressed)
{
	char path[PATH_SIZE];
	struct stat table;

	make_archive("compressed");
	assert_true(find_file(path, "archive/*.ldb"));
	assert_int_equal(stat(path, &table), 0);
	assert_in_range(table.st_size / (BLOCKS * CHANGES), 1, 70);
}
