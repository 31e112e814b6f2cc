/* store/database.c -- a sorted map on disk with atomic commits, in LevelDB.
 *
 * After an error, the process prints the cause and aborts, as everywhere in the
 * store. If a record is damaged, a file named `damaged` makes the next
 * database_open report it.
 */
#include "store/database.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <leveldb/c.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "base/integers.h"
#include "disk/directory.h"

#define DAMAGED "damaged"
#define FORMAT_KEY "mformat"

enum {
	FILTER_BITS = 10, /* Bloom filter bits per key: 1 % false positives */
	/* LevelDB caches no block of a mapped table, so each read computes a
	 * block's checksum. Small blocks make that cheap. */
	TABLE_BLOCK_BYTES = 1024,
	COMMIT_KEY_BYTES = 9,
	OTHER_FILES = 10, /* LevelDB counts so many open files beside tables */
};

struct database {
	const struct database_kind *kind;
	struct directory directory;
	char where[110]; /* path of the database, for messages */
	leveldb_t *db;
	leveldb_filterpolicy_t *filter;
	leveldb_options_t *options;
	leveldb_readoptions_t *read;
	leveldb_writeoptions_t *sync;
	leveldb_writeoptions_t *no_sync;
	leveldb_writebatch_t *batch; /* changes that are not written yet */
	uint64_t commit;             /* number of the last commit */
};

/* Return true if a file is missing or has wrong content. An empty table causes
 * an IO error, because mmap refuses it with EINVAL. */
static bool is_damage(const char *error)
{
	const char *invalid = strerror(EINVAL);
	size_t size = strlen(error), end = strlen(invalid);

	return strncmp(error, "Corruption", 10) == 0 ||
	       strncmp(error, "NotFound", 8) == 0 ||
	       (size > end && strcmp(error + size - end, invalid) == 0);
}

bool database_mark_damaged(const struct database *database)
{
	int file = openat(database->directory.fd, DAMAGED,
		O_WRONLY | O_CREAT | O_CLOEXEC, 0600);

	return file >= 0 && close(file) == 0;
}

_Noreturn static void stop(
	const struct database *database, const char *action, const char *error)
{
	const char *fix = "free disk space, or check the disk (dmesg, "
			  "smartctl) and the file permissions";

	if (is_damage(error)) {
		fix = database->kind->if_found;
		database_mark_damaged(database);
	}
	fprintf(stderr,
		"perch: %s: a %s failed: %s; %s. The program has stopped; "
		"start it again.\n",
		database->where, action, error, fix);
	abort();
}

/* ---- writing ---- */

void database_put(struct database *database, struct view key, struct view value)
{
	leveldb_writebatch_put(database->batch, (const char *)key.data,
		key.size, (const char *)value.data, value.size);
}

void database_remove(struct database *database, struct view key)
{
	leveldb_writebatch_delete(
		database->batch, (const char *)key.data, key.size);
}

static void write_batch(
	struct database *database, const leveldb_writeoptions_t *options)
{
	char *error = NULL;

	leveldb_write(database->db, options, database->batch, &error);
	if (error)
		stop(database, "write", error);
	/* Use a new batch: clearing the old one would free no memory. */
	leveldb_writebatch_destroy(database->batch);
	database->batch = leveldb_writebatch_create();
}

void database_write(struct database *database)
{
	write_batch(database, database->no_sync);
}

static struct view commit_key(uint8_t out[COMMIT_KEY_BYTES], uint64_t number)
{
	out[0] = DATABASE_COMMIT;
	big_put64(out + 1, number);
	return view_of(out, COMMIT_KEY_BYTES);
}

/* Each commit replaces the previous commit's record. So if a commit in the
 * middle is lost, more than one record is left (has_all_commits). */
void database_commit(struct database *database)
{
	uint8_t key[COMMIT_KEY_BYTES];

	database_remove(database, commit_key(key, database->commit));
	database->commit++;
	database_put(
		database, commit_key(key, database->commit), view_text(""));
	write_batch(database, database->sync);
}

uint64_t database_commits(const struct database *database)
{
	return database->commit;
}

/* ---- reading ---- */

void *database_get(struct database *database, struct view key, size_t *size)
{
	char *error = NULL;
	char *found = leveldb_get(database->db, database->read,
		(const char *)key.data, key.size, size, &error);

	if (error)
		stop(database, "read", error);
	return found;
}

struct database_cursor database_cursor_open(struct database *database)
{
	return (struct database_cursor){
		.database = database,
		.iterator =
			leveldb_create_iterator(database->db, database->read),
	};
}

void database_cursor_close(struct database_cursor *cursor)
{
	if (cursor->iterator)
		leveldb_iter_destroy(cursor->iterator);
	*cursor = (struct database_cursor){0};
}

/* LevelDB skips a damaged block, and goes on with the records after it. So look
 * for an error after every move, and not only at the end. */
static bool read_record(struct database_cursor *cursor)
{
	char *error = NULL;

	leveldb_iter_get_error(cursor->iterator, &error);
	if (error)
		stop(cursor->database, "read", error);

	cursor->key = cursor->value = view_of(NULL, 0);
	if (!leveldb_iter_valid(cursor->iterator))
		return false;
	cursor->key.data = (const uint8_t *)leveldb_iter_key(
		cursor->iterator, &cursor->key.size);
	cursor->value.data = (const uint8_t *)leveldb_iter_value(
		cursor->iterator, &cursor->value.size);
	return true;
}

bool database_cursor_seek(struct database_cursor *cursor, struct view from)
{
	leveldb_iter_seek(cursor->iterator, (const char *)from.data, from.size);
	return read_record(cursor);
}

bool database_cursor_next(struct database_cursor *cursor)
{
	leveldb_iter_next(cursor->iterator);
	return read_record(cursor);
}

/* ---- opening ---- */

static void make_options(struct database *database)
{
	database->filter = leveldb_filterpolicy_create_bloom(FILTER_BITS);
	database->options = leveldb_options_create();
	leveldb_options_set_create_if_missing(database->options, 1);
	leveldb_options_set_filter_policy(database->options, database->filter);
	leveldb_options_set_block_size(database->options,
		database->kind->block_bytes > 0 ? database->kind->block_bytes
						: TABLE_BLOCK_BYTES);
	leveldb_options_set_compression(database->options,
		database->kind->is_compressed ? leveldb_snappy_compression
					      : leveldb_no_compression);
	if (database->kind->open_tables_max > 0)
		leveldb_options_set_max_open_files(database->options,
			database->kind->open_tables_max + OTHER_FILES);
	if (database->kind->table_bytes > 0)
		leveldb_options_set_max_file_size(
			database->options, database->kind->table_bytes);
	if (database->kind->buffer_bytes > 0)
		leveldb_options_set_write_buffer_size(
			database->options, database->kind->buffer_bytes);
	database->read = leveldb_readoptions_create();
	leveldb_readoptions_set_verify_checksums(database->read, 1);
	database->sync = leveldb_writeoptions_create();
	leveldb_writeoptions_set_sync(database->sync, 1);
	database->no_sync = leveldb_writeoptions_create();
	database->batch = leveldb_writebatch_create();
}

/* Find the number of the last commit. Return false if an earlier commit is
 * missing. */
static bool has_all_commits(struct database *database)
{
	struct database_cursor cursor = database_cursor_open(database);
	uint8_t first[COMMIT_KEY_BYTES];
	size_t count = 0;

	for (bool found = database_cursor_seek(&cursor, commit_key(first, 0));
		found && cursor.key.data[0] == DATABASE_COMMIT;
		found = database_cursor_next(&cursor), count++)
		database->commit = big_get64(cursor.key.data + 1);
	database_cursor_close(&cursor);
	return count == 1;
}

/* Without the file CURRENT, LevelDB begins a new database, and deletes the
 * tables of the old one. */
static bool has_lost_current(const struct database *database, const char *path)
{
	if (faccessat(database->directory.fd, "CURRENT", F_OK, 0) == 0)
		return false;

	DIR *folder = opendir(path);
	const struct dirent *file;
	bool has_tables = false;

	if (!folder)
		return false;
	while ((file = readdir(folder)) != NULL)
		has_tables |= strstr(file->d_name, ".ldb") != NULL;
	closedir(folder);
	return has_tables;
}

/* Compare the sizes of all tables with LevelDB's list. LevelDB itself opens a
 * table only when it reads it, and an error would then end the process. */
static bool has_whole_tables(const struct database *database)
{
	char *list = leveldb_property_value(database->db, "leveldb.sstables");
	bool are_whole = true;

	/* The line of a table is like " 17:2048['first key' .. 'last key']".
	 * Cut the lines apart, because sscanf measures its whole input. */
	for (char *rest = list, *line; (line = strsep(&rest, "\n")) != NULL;) {
		unsigned long long number, size;
		struct stat status;
		char name[32];

		if (sscanf(line, " %llu:%llu[", &number, &size) != 2)
			continue;
		snprintf(name, sizeof(name), "%06llu.ldb", number);
		/* LevelDB may have replaced the table meanwhile. */
		if (fstatat(database->directory.fd, name, &status, 0) == 0 &&
			(unsigned long long)status.st_size != size)
			are_whole = false;
	}
	leveldb_free(list);
	return are_whole;
}

static char *open_db(struct database *database, const char *path, bool strict)
{
	char *error = NULL;

	leveldb_options_set_paranoid_checks(database->options, strict);
	database->db = leveldb_open(database->options, path, &error);
	if (error || has_whole_tables(database))
		return error;
	leveldb_close(database->db);
	database->db = NULL;
	return strdup("Corruption: a table is cut off");
}

/* Open the database. Return an error text, or NULL. Write to `why` if changes
 * were dropped.
 *
 * A power failure can leave a torn commit at the end of LevelDB's log. With
 * strict checks, LevelDB then refuses to open the database. Without them, it
 * drops all damaged parts of the log. Accept that only if no older commit is
 * missing. A wrong bit in the log's last 32 KiB can cost several of the newest
 * commits. */
static char *open_or_repair(
	struct database *database, const char *path, char why[200])
{
	char *error = open_db(database, path, true);

	if (!error || !is_damage(error))
		return error;
	char *second = open_db(database, path, false);

	if (!second && has_all_commits(database)) {
		snprintf(why, 200,
			"%.80s: the last changes were damaged, as after a "
			"power failure. They are dropped; %s",
			database->where, database->kind->if_dropped);
		leveldb_free(error);
		leveldb_close(database->db);
		return open_db(database, path, true);
	}
	leveldb_free(second);
	return error;
}

/* Store the format in a new database. ERR_VERSION: it has another format.
 * ERR_DAMAGED: the format or a commit is missing. */
static enum err check_format(struct database *database)
{
	struct view format = view_text(database->kind->format);
	size_t size;
	void *found = database_get(database, view_text(FORMAT_KEY), &size);

	if (found) {
		bool is_same = view_equal(view_of(found, size), format);

		free(found);
		if (!is_same)
			return ERR_VERSION;
		return has_all_commits(database) ? ERR_OK : ERR_DAMAGED;
	}

	struct database_cursor any = database_cursor_open(database);
	bool is_new = !database_cursor_seek(&any, view_text(""));

	database_cursor_close(&any);
	if (!is_new)
		return ERR_DAMAGED;
	database_put(database, view_text(FORMAT_KEY), format);
	database_commit(database);
	return ERR_OK;
}

/* Write the cause and the fix to `why`, and return ERR_DAMAGED or ERR_IO. */
static enum err refuse(
	const struct database *database, const char *error, char why[200])
{
	if (is_damage(error)) {
		snprintf(why, 200, "%.80s: %.70s; %s", database->where, error,
			database->kind->if_refused);
		return ERR_DAMAGED;
	}

	/* An error is like "IO error: PATH: cause". The path leaves no room. */
	const char *cause = strrchr(error, ':');

	snprintf(why, 200,
		"%.80s%.70s; check free space, the disk and permissions",
		database->where, cause ? cause : "");
	return ERR_IO;
}

/* Read all records, which verifies their checksums. Return an error text, or
 * NULL. */
static char *read_all(struct database *database)
{
	leveldb_iterator_t *iterator =
		leveldb_create_iterator(database->db, database->read);
	char *error = NULL;

	leveldb_iter_seek_to_first(iterator);
	while (leveldb_iter_valid(iterator))
		leveldb_iter_next(iterator);
	leveldb_iter_get_error(iterator, &error);
	leveldb_iter_destroy(iterator);
	return error;
}

static enum err open_checked(
	struct database *database, const char *path, bool verify, char why[200])
{
	if (faccessat(database->directory.fd, DAMAGED, F_OK, 0) == 0)
		return refuse(database, "Corruption: a record is damaged", why);
	if (has_lost_current(database, path))
		return refuse(database, "Corruption: CURRENT is missing", why);

	char *error = open_or_repair(database, path, why);
	enum err err;

	if (!error && verify)
		error = read_all(database);
	if (error) {
		err = refuse(database, error, why);
		leveldb_free(error);
		return err;
	}

	err = check_format(database);
	if (err)
		(void)refuse(database, "Corruption: it is incomplete", why);
	return err;
}

enum err database_open(struct database **out, const struct database_kind *kind,
	const char *directory, bool verify, char why[200])
{
	struct database *database = calloc(1, sizeof(*database));
	char path[4096];

	CHECK(database);
	why[0] = '\0';
	enum err err = directory_lock(
		&database->directory, directory, kind->name, why);
	if (err) {
		free(database);
		return err;
	}

	database->kind = kind;
	snprintf(database->where, sizeof(database->where), "%.90s/%s",
		directory, kind->name);
	snprintf(path, sizeof(path), "%s/%s", directory, kind->name);
	make_options(database);

	err = open_checked(database, path, verify, why);
	if (err)
		database_close(&database);
	else
		*out = database;
	return err;
}

enum err database_destroy(
	const struct database_kind *kind, const char *directory, char why[200])
{
	struct directory taken;
	char path[4096];
	char *error = NULL;
	enum err err = directory_lock(&taken, directory, kind->name, why);

	if (err)
		return err;
	snprintf(path, sizeof(path), "%s/%s", directory, kind->name);
	leveldb_options_t *options = leveldb_options_create();
	leveldb_destroy_db(options, path, &error);
	leveldb_options_destroy(options);
	if (error || (unlinkat(taken.fd, DAMAGED, 0) != 0 && errno != ENOENT)) {
		snprintf(why, 200, "%.90s/%s cannot be removed: %.80s",
			directory, kind->name, error ? error : strerror(errno));
		err = ERR_IO;
	}
	leveldb_free(error);
	directory_unlock(&taken);
	return err;
}

void database_close(struct database **closed)
{
	struct database *database = *closed;

	if (!database)
		return;
	*closed = NULL;
	if (database->db)
		leveldb_close(database->db);
	leveldb_writebatch_destroy(database->batch);
	leveldb_writeoptions_destroy(database->no_sync);
	leveldb_writeoptions_destroy(database->sync);
	leveldb_readoptions_destroy(database->read);
	leveldb_options_destroy(database->options);
	leveldb_filterpolicy_destroy(database->filter);
	directory_unlock(&database->directory);
	free(database);
}
