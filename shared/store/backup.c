/* store/backup.c -- see backup.h.
 *
 * Copy the index before the log: then the index refers to no block that the
 * copied log lacks. Copy the log's file `vote` before the segments: it contains
 * the height up to which the log must have blocks. If the node truncates its
 * log during the copy, the parts do not match, and everything is copied again.
 *
 * The copy is made in TO/new, and then takes the place of TO/log and TO/index.
 * So a backup that is interrupted leaves the last one as it was. Files that
 * have not changed since are links to those of the last backup.
 */
#include "store/backup.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "store/backup_files.h"
#include "store/block_log.h"
#include "store/directory.h"
#include "store/index.h"
#include "store/log_format.h"
#include "store/segment.h"
#include "store/vote_file.h"

/* TRIES is high, because a copy is slow on a busy machine: the node may
 * truncate its log during several attempts in a row. */
enum { TRIES = 20, PATH_SIZE = 4096 };

#define VOTE "vote"

/* The directories `log` and `index`. */
struct parts {
	struct directory log, index;
};

struct backup {
	const char *directory; /* the node's */
	const char *to;
	char draft[PATH_SIZE]; /* TO/new */
	struct parts from;
	struct parts last;          /* the last backup; -1: none */
	struct vote_data last_vote; /* its vote file */
	uint64_t deleted;           /* the node lacks blocks up to here */
	bool copies_all;     /* a file of the last backup may be damaged */
	uint64_t first, tip; /* blocks of the new backup */
	time_ms now;         /* UTC */
};

/* ---- copying the log ---- */

static bool is_segment(const char *name)
{
	struct segment segment;

	return segment_parse_name(&segment, name);
}

/* Remove the segments of an earlier attempt, then copy `vote` and all segments.
 * Return 0 or errno. */
static int copy_log(const struct folders *folders)
{
	int error = files_each(folders->to, is_segment, files_remove, folders);

	if (error == 0)
		error = files_copy(folders, VOTE);
	if (error == 0)
		error = files_each(
			folders->from, is_segment, files_take, folders);
	if (error == 0 && fsync(folders->to) != 0)
		error = errno;
	return error;
}

static int take_old_segment(const struct folders *folders, const char *name)
{
	struct segment segment;

	return segment_parse_name(&segment, name) &&
			       segment.first <= folders->below
		       ? files_take(folders, name)
		       : 0;
}

/* Add the blocks up to `base` from the last backup, because the node has
 * deleted them since. Return 0 or errno. */
static int add_old_segments(const struct backup *backup, uint64_t base)
{
	char path[PATH_SIZE + 8];
	struct folders folders = {
		.from = backup->last.log.fd,
		.last = backup->last.log.fd,
		.below = base,
	};
	int error;

	snprintf(path, sizeof(path), "%s/log", backup->draft);
	folders.to = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (folders.to < 0)
		return errno;
	error = files_each(
		folders.from, is_segment, take_old_segment, &folders);
	if (error == 0 && fsync(folders.to) != 0)
		error = errno;
	close(folders.to);
	return error;
}

static enum err open_vote(struct vote_file *vote, struct disk *disk,
	const char *directory, char why[200])
{
	enum err err = disk_open(disk, directory, "log", why);

	if (err)
		return err;
	err = vote_file_open(vote, disk);
	if (err) {
		snprintf(why, 200, "%.120s/log/" VOTE " is missing or damaged",
			directory);
		disk->ops->shut(disk->context);
	}
	return err;
}

static void close_vote(struct vote_file *vote, struct disk *disk)
{
	vote_file_close(vote);
	disk->ops->shut(disk->context);
}

/* Check that the blocks of the last backup and those of the node, which has
 * deleted the blocks up to `base`, are one chain without a gap. */
static enum err check_join(const struct backup *backup,
	const struct vote_data *vote, char why[200])
{
	const struct vote_data *last = &backup->last_vote;

	if (memcmp(last->salt, vote->salt, RECORD_SALT) != 0)
		snprintf(why, 200,
			"%.80s is a backup of another node, or of this one "
			"before it lost its disk; name another directory",
			backup->to);
	else if (last->acked < vote->base)
		snprintf(why, 200,
			"%.60s ends with block %llu, and the node has deleted "
			"the next ones. Keep it, and name another directory",
			backup->to, (unsigned long long)last->acked);
	else
		return ERR_OK;
	return ERR_EXISTS;
}

/* Let the copied log begin with the oldest block of the last backup. */
static enum err join(struct backup *backup, char why[200])
{
	struct vote_file vote;
	struct disk disk;
	enum err err = open_vote(&vote, &disk, backup->draft, why);

	if (err)
		return err;
	err = check_join(backup, &vote.data, why);
	backup->deleted = vote.data.base;
	if (!err && backup->last_vote.base < backup->deleted) {
		int error = add_old_segments(backup, backup->deleted);

		if (error) {
			snprintf(why, 200, "%.120s cannot be copied: %.50s",
				backup->to, strerror(error));
			err = ERR_IO;
		} else {
			vote.data.base = backup->last_vote.base;
			vote_file_save(&vote);
		}
	}
	close_vote(&vote, &disk);
	return err;
}

/* ---- copying the index ---- */

static bool has_suffix(const char *name, const char *suffix)
{
	size_t size = strlen(name), suffix_size = strlen(suffix);

	return size > suffix_size &&
	       strcmp(name + size - suffix_size, suffix) == 0;
}

static bool is_table(const char *name)
{
	return has_suffix(name, ".ldb");
}

static bool is_data(const char *name)
{
	return is_table(name) || has_suffix(name, ".log");
}

static bool is_manifest(const char *name)
{
	return strncmp(name, "MANIFEST-", 9) == 0 ||
	       strcmp(name, "CURRENT") == 0;
}

/* Return EAGAIN if a file has another size than its copy. */
static int compare_size(const struct folders *folders, const char *name)
{
	struct stat source, copy;

	return fstatat(folders->from, name, &source, 0) == 0 &&
			       fstatat(folders->to, name, &copy, 0) == 0 &&
			       source.st_size == copy.st_size
		       ? 0
		       : EAGAIN;
}

/* Copy a file of the index. Skip a table that was copied before: tables never
 * change. Ignore a missing file: LevelDB changes the manifest before it removes
 * a file, and copy_index detects that change. */
static int copy_index_file(const struct folders *folders, const char *name)
{
	int error;

	if (is_table(name) && compare_size(folders, name) == 0)
		return 0;
	error = is_table(name) ? files_take(folders, name)
			       : files_copy(folders, name);
	return error == ENOENT ? 0 : error;
}

/* Copy the files of LevelDB, which may be running. The manifest lists the
 * tables, and LevelDB only appends to it. If it has not changed during the
 * copy, the copied files belong together. Return 0 or errno. */
static int copy_index(const struct folders *folders)
{
	int from = folders->from, to = folders->to;
	int error = files_each(to, is_data, files_remove, folders);

	if (error == 0)
		error = files_each(to, is_manifest, files_remove, folders);
	for (int i = 0; i < TRIES && (error == 0 || error == EAGAIN); i++) {
		error = files_each(from, is_manifest, copy_index_file, folders);
		if (error == 0)
			error = files_each(
				from, is_data, copy_index_file, folders);
		if (error == 0)
			error = files_each(
				from, is_manifest, compare_size, folders);
		if (error == 0)
			return fsync(to) == 0 ? 0 : errno;
	}
	return error;
}

/* True if the copy has a state from which its blocks can be executed: the log
 * starts at the genesis, or the index has a snapshot between the log's base and
 * tip. */
static bool has_state(struct index *index, const struct block_log *log)
{
	uint8_t header[BLOCK_HEADER_BYTES_MAX], part[1];
	size_t header_size, size = sizeof(part);
	struct signature signature;
	uint64_t height = block_log_tip(log), total;

	return block_log_base(log) == 0 ||
	       (index_find_snapshot(index, &height, header, &header_size,
			&signature, 0, part, &size, &total) &&
		       height >= block_log_base(log));
}

static enum err check(struct backup *backup, char why[200])
{
	const char *copy = backup->draft;
	struct index *index = NULL;
	struct block_log *log = NULL;
	uint64_t bad = 0;
	enum err err = block_log_open_whole(&log, copy, &bad, why);

	if (err == ERR_DAMAGED && bad > 0 && bad <= backup->last_vote.acked)
		backup->copies_all = true;
	if (err == ERR_DAMAGED && bad > 0 && bad <= backup->deleted) {
		snprintf(why, 200,
			"block %llu in %.80s is damaged, and the node has "
			"deleted it; name another directory",
			(unsigned long long)bad, backup->to);
		err = ERR_EXISTS;
	}
	if (err == ERR_OK) {
		err = index_open(&index, copy, why);
		backup->copies_all |= err == ERR_DAMAGED;
	}
	if (err == ERR_OK && !has_state(index, log)) {
		snprintf(why, 200,
			"%.100s: the state before its log is missing", copy);
		err = ERR_DAMAGED;
	}
	if (err == ERR_OK) {
		backup->first = block_log_base(log) + 1;
		backup->tip = block_log_tip(log);
		block_log_mark_backup(log, rounds_first_at(backup->now));
	}
	index_close(&index);
	block_log_close(&log);
	return err;
}

/* Copy the node's files, or take those that have not changed from the last
 * backup. */
static enum err copy(
	const struct backup *backup, const struct parts *to, char why[200])
{
	bool links = !backup->copies_all;
	struct folders index = {.from = backup->from.index.fd,
		.to = to->index.fd,
		.last = links ? backup->last.index.fd : -1};
	struct folders log = {.from = backup->from.log.fd,
		.to = to->log.fd,
		.last = links ? backup->last.log.fd : -1};
	int error = copy_index(&index);

	if (error == 0)
		error = copy_log(&log);
	if (error == 0)
		return ERR_OK;
	snprintf(why, 200, "%.60s cannot be copied to %.60s: %.50s",
		backup->directory, backup->to, strerror(error));
	/* ENOENT: the node has removed a segment since it was listed. EAGAIN:
	 * the node changed its index during each attempt. ERR_DAMAGED makes
	 * backup_make try again. */
	return error == ENOENT || error == EAGAIN ? ERR_DAMAGED : ERR_IO;
}

static enum err try_once(struct backup *backup, char why[200])
{
	struct parts parts = {.log = {-1, -1}, .index = {-1, -1}};
	enum err err = directory_lock(&parts.log, backup->draft, "log", why);

	if (err == ERR_OK)
		err = directory_lock(&parts.index, backup->draft, "index", why);
	if (err == ERR_OK)
		err = copy(backup, &parts, why);
	directory_unlock(&parts.index);
	directory_unlock(&parts.log);
	if (err == ERR_OK && backup->last.log.fd >= 0)
		err = join(backup, why);
	return err == ERR_OK ? check(backup, why) : err;
}

static enum err try_often(struct backup *backup, char why[200])
{
	enum err err = ERR_DAMAGED;

	for (int i = 0; i < TRIES && err == ERR_DAMAGED; i++)
		err = try_once(backup, why);
	return err;
}

/* ---- the directories ---- */

/* Open a directory of the node without a lock, because the node may run. */
static enum err open_part(struct directory *out, const char *directory,
	const char *name, char why[200])
{
	char path[PATH_SIZE];

	snprintf(path, sizeof(path), "%s/%s", directory, name);
	out->fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (out->fd >= 0)
		return ERR_OK;
	snprintf(
		why, 200, "%.120s cannot be opened: %s", path, strerror(errno));
	return errno == ENOENT ? ERR_NOT_FOUND : ERR_IO;
}

static enum err open_parts(
	struct parts *out, const char *directory, char why[200])
{
	enum err err = open_part(&out->log, directory, "log", why);

	if (err == ERR_OK)
		err = open_part(&out->index, directory, "index", why);
	if (err != ERR_OK || faccessat(out->index.fd, "CURRENT", F_OK, 0) == 0)
		return err;
	snprintf(why, 200,
		"%.90s/index is missing: start the node once, which fills it",
		directory);
	return ERR_NOT_FOUND;
}

/* Open the last backup, if there is one. A node's own directory is none: its
 * vote file is not marked as a copy. */
static enum err open_last(struct backup *backup, char why[200])
{
	char path[PATH_SIZE];
	struct vote_file vote;
	struct disk disk;
	enum err err;

	snprintf(path, sizeof(path), "%s/log/" VOTE, backup->to);
	if (access(path, F_OK) != 0)
		return ERR_OK;
	err = open_vote(&vote, &disk, backup->to, why);
	if (err)
		return err;
	backup->last_vote = vote.data;
	close_vote(&vote, &disk);
	if (backup->last_vote.must_recover)
		return open_parts(&backup->last, backup->to, why);
	snprintf(why, 200,
		"%.120s has the log of a node, and no backup; name another "
		"directory",
		backup->to);
	return ERR_EXISTS;
}

static bool is_file(const char *name)
{
	return strcmp(name, ".") != 0 && strcmp(name, "..") != 0;
}

/* Remove TO/new. */
static void remove_draft(const struct backup *backup)
{
	static const char *const names[] = {"log", "index"};

	for (size_t i = 0; i < 2; i++) {
		char path[PATH_SIZE + 8];
		struct folders folders;

		snprintf(path, sizeof(path), "%s/%s", backup->draft, names[i]);
		folders.to = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
		if (folders.to < 0)
			continue;
		(void)files_each(folders.to, is_file, files_remove, &folders);
		close(folders.to);
		rmdir(path);
	}
	rmdir(backup->draft);
}

/* Let the new log or index take the place of the last one, at one moment. */
static enum err replace(
	const struct backup *backup, const char *name, char why[200])
{
	char from[PATH_SIZE + 8], to[PATH_SIZE + 8];

	snprintf(from, sizeof(from), "%s/%s", backup->draft, name);
	snprintf(to, sizeof(to), "%s/%s", backup->to, name);
	if ((renameat2(AT_FDCWD, from, AT_FDCWD, to, RENAME_EXCHANGE) == 0 ||
		    (access(to, F_OK) != 0 && rename(from, to) == 0)) &&
		sync_parent_directory(to))
		return ERR_OK;
	snprintf(why, 200, "%.100s cannot be replaced: %.40s%s", to,
		strerror(errno),
		errno == EINVAL ? "; name another directory" : "");
	return ERR_IO;
}

enum err backup_make(const char *directory, const char *to, time_ms now,
	uint64_t *first, uint64_t *tip, char why[200])
{
	struct backup backup = {
		.directory = directory,
		.to = to,
		.now = now,
		.from = {.log = {-1, -1}, .index = {-1, -1}},
		.last = {.log = {-1, -1}, .index = {-1, -1}},
	};
	struct directory whole = {-1, -1};
	enum err err = log_format_check(directory, why);

	snprintf(backup.draft, sizeof(backup.draft), "%s/new", to);
	if (err == ERR_OK)
		err = log_format_check(to, why);
	if (err == ERR_OK)
		err = open_parts(&backup.from, directory, why);
	if (err == ERR_OK)
		err = directory_lock(&whole, to, ".", why);
	if (err == ERR_OK)
		err = open_last(&backup, why);
	if (err == ERR_OK)
		err = try_often(&backup, why);
	/* The log first: it may have more blocks than the index, but not
	 * fewer. */
	if (err == ERR_OK)
		err = replace(&backup, "log", why);
	if (err == ERR_OK)
		err = replace(&backup, "index", why);
	if (whole.fd >= 0)
		remove_draft(&backup);
	if (err == ERR_OK) {
		*first = backup.first;
		*tip = backup.tip;
	}
	directory_unlock(&backup.last.index);
	directory_unlock(&backup.last.log);
	directory_unlock(&whole);
	directory_unlock(&backup.from.index);
	directory_unlock(&backup.from.log);
	return err;
}
