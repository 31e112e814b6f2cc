/* store/index.c -- open, commit and close the index.
 *
 * After an error, the process prints the cause and aborts, as everywhere in the
 * store. If a record is damaged, a file named `damaged` makes the next
 * index_open report it.
 */
#include "store/index.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "base/integers.h"
#include "store/index_state.h"

/* Format of the index. Change this text whenever the format of any record
 * changes. */
#define FORMAT "perch-index 6"
#define DAMAGED "damaged"

enum { FILTER_BITS = 10 }; /* Bloom filter bits per key: 1 % false positives */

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

_Noreturn static void stop(
	struct index *index, const char *action, const char *error)
{
	const char *fix = "make room, or check the disk (dmesg, "
			  "smartctl) and the rights of its files";

	if (is_damage(error)) {
		int file = openat(index->directory.fd, DAMAGED,
			O_WRONLY | O_CREAT | O_CLOEXEC, 0600);

		fix = "the next start removes it, and the log rebuilds it";
		if (file >= 0)
			close(file);
	}
	fprintf(stderr,
		"perch: %s: a %s failed: %s; %s. Stopped at once; start "
		"again.\n",
		index->where, action, error, fix);
	abort();
}

/* ---- reading and writing records ---- */

struct index_key index_key(enum index_kind kind, struct view rest)
{
	struct index_key key = {
		.size = 1 + rest.size, .bytes = {(uint8_t)kind}};

	CHECK(key.size <= INDEX_KEY_MAX);
	if (rest.size > 0)
		memcpy(key.bytes + 1, rest.data, rest.size);
	return key;
}

struct index_key index_key_of_number(enum index_kind kind, uint64_t number)
{
	uint8_t bytes[8];

	big_put64(bytes, number);
	return index_key(kind, view_of(bytes, sizeof(bytes)));
}

void index_put(struct index *index, struct index_key key, struct view value)
{
	leveldb_writebatch_put(index->batch, (const char *)key.bytes, key.size,
		(const char *)value.data, value.size);
}

void index_remove(struct index *index, struct index_key key)
{
	leveldb_writebatch_delete(
		index->batch, (const char *)key.bytes, key.size);
}

void index_write(struct index *index, const leveldb_writeoptions_t *options)
{
	char *error = NULL;

	leveldb_write(index->db, options, index->batch, &error);
	if (error)
		stop(index, "write", error);
	/* Use a new batch: clearing the old one would free no memory. */
	leveldb_writebatch_destroy(index->batch);
	index->batch = leveldb_writebatch_create();
}

bool index_get(struct index *index, struct index_key key, void *out,
	size_t *size, size_t size_max)
{
	char *error = NULL;
	size_t found_size;
	char *found = leveldb_get(index->db, index->read,
		(const char *)key.bytes, key.size, &found_size, &error);
	bool fits = found && found_size <= size_max;

	if (error)
		stop(index, "read", error);
	if (fits) {
		memcpy(out, found, found_size);
		*size = found_size;
	}
	leveldb_free(found);
	return fits;
}

struct index_walk index_walk(struct index *index, struct index_key from)
{
	struct index_walk walk = {.index = index, .kind = from.bytes[0]};

	walk.iterator = leveldb_create_iterator(index->db, index->read);
	leveldb_iter_seek(walk.iterator, (const char *)from.bytes, from.size);
	return walk;
}

bool index_walk_next(struct index_walk *walk)
{
	char *error = NULL;
	struct view key;

	if (walk->key.data)
		leveldb_iter_next(walk->iterator);
	if (!leveldb_iter_valid(walk->iterator)) {
		leveldb_iter_get_error(walk->iterator, &error);
		if (error)
			stop(walk->index, "read", error);
		return false;
	}
	key.data = (const uint8_t *)leveldb_iter_key(walk->iterator, &key.size);
	if (key.data[0] != walk->kind)
		return false;
	walk->key = view_of(key.data + 1, key.size - 1);
	walk->value.data = (const uint8_t *)leveldb_iter_value(
		walk->iterator, &walk->value.size);
	return true;
}

void index_walk_end(struct index_walk *walk)
{
	leveldb_iter_destroy(walk->iterator);
}

/* ---- commits ---- */

/* Each commit replaces the previous commit's record. So if a commit in the
 * middle is lost, more than one record is left (has_all_commits). */
static void put_commit(struct index *index)
{
	index_remove(index, index_key_of_number(INDEX_COMMIT, index->commit));
	index->commit++;
	index_put(index, index_key_of_number(INDEX_COMMIT, index->commit),
		view_text(""));
}

void index_commit(struct index *index, uint64_t applied_height)
{
	uint8_t height[8];

	big_put64(height, applied_height);
	index_put(index, index_key(INDEX_META, view_text("applied")),
		view_of(height, sizeof(height)));
	put_commit(index);
	index_write(index, index->sync);
	if (index_remove_deleted(index))
		index_write(index, index->no_sync);
	if (index->unchecked < SURPLUS_MAX)
		return;
	index->unchecked = 0;
	index_remove_surplus(index);
	index_write(index, index->no_sync);
}

uint64_t index_applied(struct index *index)
{
	uint8_t height[8] = {0};
	size_t size;

	(void)index_get(index, index_key(INDEX_META, view_text("applied")),
		height, &size, sizeof(height));
	return big_get64(height);
}

void index_put_extent(struct index *index, const struct index_extent *extent)
{
	uint8_t value[24];

	big_put64(value, extent->height);
	big_put64(value + 8, extent->since);
	big_put64(value + 16, extent->until);
	index_put(index, index_key(INDEX_META, view_text("extent")),
		view_of(value, sizeof(value)));
}

bool index_find_extent(struct index *index, struct index_extent *out)
{
	uint8_t value[24];
	size_t size;

	if (!index_get(index, index_key(INDEX_META, view_text("extent")), value,
		    &size, sizeof(value)))
		return false;
	out->height = big_get64(value);
	out->since = big_get64(value + 8);
	out->until = big_get64(value + 16);
	return true;
}

/* ---- opening the index ---- */

static void make_options(struct index *index)
{
	index->filter = leveldb_filterpolicy_create_bloom(FILTER_BITS);
	index->options = leveldb_options_create();
	leveldb_options_set_create_if_missing(index->options, 1);
	leveldb_options_set_filter_policy(index->options, index->filter);
	leveldb_options_set_compression(index->options, leveldb_no_compression);
	index->read = leveldb_readoptions_create();
	leveldb_readoptions_set_verify_checksums(index->read, 1);
	index->sync = leveldb_writeoptions_create();
	leveldb_writeoptions_set_sync(index->sync, 1);
	index->no_sync = leveldb_writeoptions_create();
	index->batch = leveldb_writebatch_create();
}

/* Find the number of the last commit. Return false if an earlier commit is
 * missing. */
static bool has_all_commits(struct index *index)
{
	struct index_walk walk =
		index_walk(index, index_key_of_number(INDEX_COMMIT, 0));
	size_t count = 0;

	for (; index_walk_next(&walk); count++)
		index->commit = big_get64(walk.key.data);
	index_walk_end(&walk);
	return count == 1;
}

/* Compare the sizes of all tables with LevelDB's list. LevelDB itself opens a
 * table only when it reads it, and an error would then end the process. */
static bool has_whole_tables(const struct index *index)
{
	char *list = leveldb_property_value(index->db, "leveldb.sstables");
	bool are_whole = true;

	/* The line of a table is like " 17:2048['first key' .. 'last key']". */
	for (const char *line = list; line; line = strchr(line + 1, '\n')) {
		unsigned long long number, size;
		struct stat status;
		char name[32];

		if (sscanf(line, " %llu:%llu[", &number, &size) != 2)
			continue;
		snprintf(name, sizeof(name), "%06llu.ldb", number);
		/* LevelDB may have replaced the table meanwhile. */
		if (fstatat(index->directory.fd, name, &status, 0) == 0 &&
			(unsigned long long)status.st_size != size)
			are_whole = false;
	}
	leveldb_free(list);
	return are_whole;
}

static char *open_db(struct index *index, const char *path, bool strict)
{
	char *error = NULL;

	leveldb_options_set_paranoid_checks(index->options, strict);
	index->db = leveldb_open(index->options, path, &error);
	if (error || has_whole_tables(index))
		return error;
	leveldb_close(index->db);
	index->db = NULL;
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
	struct index *index, const char *path, char why[200])
{
	char *error = open_db(index, path, true);

	if (!error || !is_damage(error))
		return error;
	char *second = open_db(index, path, false);

	if (!second && has_all_commits(index)) {
		snprintf(why, 200,
			"%.80s: the last changes were damaged, as after a "
			"power failure. They are dropped; the log gives the "
			"blocks again",
			index->where);
		leveldb_free(error);
		leveldb_close(index->db);
		return open_db(index, path, true);
	}
	leveldb_free(second);
	return error;
}

/* Store the format in a new index. Return false if an index has another format,
 * or if commits are missing. */
static bool check_format(struct index *index)
{
	struct index_key key = index_key(INDEX_META, view_text("format"));
	leveldb_iterator_t *any;
	char format[sizeof(FORMAT)];
	size_t size;
	bool is_new;

	if (index_get(index, key, format, &size, sizeof(format)))
		return size == strlen(FORMAT) &&
		       memcmp(format, FORMAT, size) == 0 &&
		       has_all_commits(index);
	any = leveldb_create_iterator(index->db, index->read);
	leveldb_iter_seek_to_first(any);
	is_new = !leveldb_iter_valid(any);
	leveldb_iter_destroy(any);
	if (!is_new)
		return false;
	index_put(index, key, view_text(FORMAT));
	put_commit(index);
	index_write(index, index->sync);
	return true;
}

/* Write the cause and the fix to `why`, and return ERR_DAMAGED or ERR_IO. */
static enum err refuse(
	const struct index *index, const char *error, char why[200])
{
	bool damaged = is_damage(error);

	snprintf(why, 200, "%.80s: %.70s; %s", index->where, error,
		damaged ? "remove it: the log rebuilds it"
			: "check the disk and its rights");
	return damaged ? ERR_DAMAGED : ERR_IO;
}

/* Read all records, which verifies their checksums. Return an error text, or
 * NULL. */
static char *read_all(struct index *index)
{
	leveldb_iterator_t *iterator =
		leveldb_create_iterator(index->db, index->read);
	char *error = NULL;

	leveldb_iter_seek_to_first(iterator);
	while (leveldb_iter_valid(iterator))
		leveldb_iter_next(iterator);
	leveldb_iter_get_error(iterator, &error);
	leveldb_iter_destroy(iterator);
	return error;
}

static enum err open_index(
	struct index **out, const char *directory, bool whole, char why[200])
{
	struct index *index = calloc(1, sizeof(*index));
	char path[4096];
	char *error = NULL;
	enum err err;

	CHECK(index);
	why[0] = '\0';
	err = directory_lock(&index->directory, directory, "index", why);
	if (err) {
		free(index);
		return err;
	}

	snprintf(index->where, sizeof(index->where), "%.90s/index", directory);
	snprintf(path, sizeof(path), "%s/index", directory);
	make_options(index);

	if (faccessat(index->directory.fd, DAMAGED, F_OK, 0) == 0) {
		err = refuse(index, "Corruption: a record is damaged", why);
		goto out;
	}
	error = open_or_repair(index, path, why);
	if (!error && whole)
		error = read_all(index);
	if (error)
		err = refuse(index, error, why);
	else if (!check_format(index))
		err = refuse(index, "Corruption: it is incomplete", why);
	leveldb_free(error);

out:
	if (err) {
		index_close(&index);
		return err;
	}

	index_load_received(index);
	/* Check the limits at the next commit, for existing records, too. */
	index->unchecked = SURPLUS_MAX;
	*out = index;
	return ERR_OK;
}

enum err index_open(struct index **out, const char *directory, char why[200])
{
	return open_index(out, directory, false, why);
}

enum err index_open_whole(
	struct index **out, const char *directory, char why[200])
{
	return open_index(out, directory, true, why);
}

enum err index_throw_away(const char *directory, char why[200])
{
	struct directory taken;
	char path[4096];
	char *error = NULL;
	enum err err = directory_lock(&taken, directory, "index", why);

	if (err)
		return err;
	snprintf(path, sizeof(path), "%s/index", directory);
	leveldb_options_t *options = leveldb_options_create();
	leveldb_destroy_db(options, path, &error);
	leveldb_options_destroy(options);
	if (error || (unlinkat(taken.fd, DAMAGED, 0) != 0 && errno != ENOENT)) {
		snprintf(why, 200, "%.90s/index cannot be removed: %.80s",
			directory, error ? error : strerror(errno));
		err = ERR_IO;
	}
	leveldb_free(error);
	directory_unlock(&taken);
	return err;
}

void index_close(struct index **closed)
{
	struct index *index = *closed;

	if (!index)
		return;
	*closed = NULL;
	if (index->db)
		leveldb_close(index->db);
	leveldb_writebatch_destroy(index->batch);
	leveldb_writeoptions_destroy(index->no_sync);
	leveldb_writeoptions_destroy(index->sync);
	leveldb_readoptions_destroy(index->read);
	leveldb_options_destroy(index->options);
	leveldb_filterpolicy_destroy(index->filter);
	free(index->arena.memory);
	directory_unlock(&index->directory);
	free(index);
}
