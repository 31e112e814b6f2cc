/* store/backup.c -- see backup.h.
 *
 * Copy the index and the snapshot before the log: then they refer to no block
 * that the copied log lacks. Copy the log's file `vote` before the segments: it
 * contains the height up to which the log must have blocks. If the node
 * truncates its log during the copy, the parts do not match, and everything is
 * copied again.
 *
 * The copy is made in TO/backup.draft, and then takes the place of TO/log,
 * TO/snapshots and TO/index. So a backup that is interrupted leaves the last
 * one as it was. Files that have not changed since are links to those of the
 * last backup, so nothing here may write to a segment. The last log is removed
 * only if the copy has each of its blocks.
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
#include "gen/ledger.h"
#include "store/backup_files.h"
#include "store/backup_snapshots.h"
#include "store/block_log.h"
#include "disk/directory.h"
#include "store/file_user.h"
#include "store/index.h"
#include "store/log_format.h"
#include "store/segment.h"
#include "store/snapshot_file.h"
#include "store/vote_file.h"

enum { PATH_SIZE = 4096 };

#define VOTE "vote"
#define KEEP_IT "Keep that directory, and back up to another one"

/* The directories `log` and `index`. */
struct parts {
	struct directory log, index;
};

struct backup {
	const char *directory; /* the node's */
	const char *to;
	char draft[PATH_SIZE]; /* TO/backup.draft */
	struct parts from;
	struct parts last;          /* the last backup; -1: none */
	struct vote_data last_vote; /* its vote file */
	struct vote_data vote;      /* the node's, as it was copied */
	bool copies_all;       /* a file of the last backup may be damaged */
	struct block_log *log; /* the draft's, once it is verified */
	struct block_log *last_log; /* NULL: none, or it is damaged */
	uint64_t final;  /* the draft's blocks are final up to here */
	bool sets_aside; /* the draft may lack blocks of the last backup */
};

static void explain_copy(
	const struct backup *backup, int error, char why[BACKUP_WHY])
{
	snprintf(why, BACKUP_WHY, "%.120s cannot be copied to %.120s: %.50s%s",
		backup->directory, backup->to, strerror(error),
		error == ENOSPC || error == EDQUOT
			? ". The last backup is unchanged; free space on that "
			  "disk"
			: "");
}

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

/* Read the vote file of a log that no process uses. */
static enum err read_vote(
	struct vote_data *out, const char *directory, char why[BACKUP_WHY])
{
	struct disk disk;
	enum err err = disk_open(&disk, directory, "log", why);

	if (err)
		return err;
	err = vote_file_read(out, &disk);
	if (err)
		snprintf(why, BACKUP_WHY,
			"%.120s/log/" VOTE " is missing or damaged", directory);
	disk.ops->shut(disk.context);
	return err;
}

/* Replace the vote file of the draft. */
static enum err write_vote(const struct backup *backup,
	const struct vote_data *data, char why[BACKUP_WHY])
{
	struct vote_file vote = {.data = *data};
	struct disk disk;
	enum err err = disk_open(&disk, backup->draft, "log", why);

	if (err)
		return err;

	int error = vote_file_try_create(&vote, &disk);
	if (error)
		explain_copy(backup, -error, why);
	else
		vote_file_close(&vote);
	disk.ops->shut(disk.context);
	return error ? ERR_IO : ERR_OK;
}

/* Let the copied log begin with the oldest block of the last backup, if both
 * are one log without a gap. */
static enum err join(const struct backup *backup, char why[BACKUP_WHY])
{
	const struct vote_data *last = &backup->last_vote;
	struct vote_data vote = backup->vote;

	if (memcmp(last->salt, vote.salt, RECORD_SALT) != 0) {
		snprintf(why, BACKUP_WHY,
			"%.120s is a backup of another node or network, or of "
			"this node before it lost its disk. " KEEP_IT,
			backup->to);
		return ERR_EXISTS;
	}
	if (last->acked < vote.base) {
		snprintf(why, BACKUP_WHY,
			"%.120s ends with block %llu, and the node has deleted "
			"or skipped the following blocks. " KEEP_IT,
			backup->to, (unsigned long long)last->acked);
		return ERR_EXISTS;
	}
	if (last->base >= vote.base)
		return ERR_OK;

	int error = add_old_segments(backup, vote.base);
	if (error) {
		explain_copy(backup, error, why);
		return ERR_IO;
	}
	vote.base = last->base;
	return write_vote(backup, &vote, why);
}

/* ---- making and verifying the draft ---- */

static int copy_snapshot(const struct backup *backup, uint64_t height)
{
	return backup_snapshots_copy(backup->directory, backup->draft,
		backup->copies_all ? NULL : backup->to, height);
}

static enum err check_snapshot(struct backup *backup, char why[BACKUP_WHY])
{
	enum err err = backup_snapshots_verify(backup->draft, backup->log);

	/* The newest one can be a fetched state that the node has not used. */
	if (err == ERR_NOT_FOUND &&
		copy_snapshot(backup, block_log_tip(backup->log)) == 0)
		err = backup_snapshots_verify(backup->draft, backup->log);
	if (err == ERR_OK)
		return ERR_OK;

	backup->copies_all |= err == ERR_DAMAGED;
	snprintf(why, BACKUP_WHY,
		"%.120s/" SNAPSHOT_DIRECTORY
		" is damaged, or lacks the snapshot from which the log starts, "
		"so nothing was copied. Restart the node to repair it",
		backup->directory);
	return ERR_DAMAGED;
}

/* Explain why the draft is damaged at the height `bad`. ERR_DAMAGED: another
 * attempt may succeed. */
static enum err explain_damage(
	const struct backup *backup, uint64_t bad, char why[BACKUP_WHY])
{
	const struct vote_data *last = &backup->last_vote;
	uint64_t deleted = backup->vote.base;
	bool is_joined = backup->last.log.fd >= 0 && last->base < deleted;

	if (is_joined && bad > 0 && bad <= deleted) {
		snprintf(why, BACKUP_WHY,
			"block %llu in %.120s is damaged, and the node has "
			"deleted it. " KEEP_IT,
			(unsigned long long)bad, backup->to);
		return ERR_EXISTS;
	}

	if (is_joined && bad <= last->acked + 1 &&
		last->generation != backup->vote.generation)
		snprintf(why, BACKUP_WHY,
			"the node's log was reset after block %llu, and does "
			"not continue the log in %.120s. " KEEP_IT,
			(unsigned long long)deleted, backup->to);
	else
		snprintf(why, BACKUP_WHY,
			"block %llu in %.120s is damaged, so nothing was "
			"copied. Check that disk, and back up another node to "
			"another directory",
			(unsigned long long)bad, backup->directory);
	return ERR_DAMAGED;
}

/* Verify the draft, and leave its log open. */
static enum err check(struct backup *backup, char why[BACKUP_WHY])
{
	struct index *index = NULL;
	uint64_t bad = 0;
	enum err err = block_log_open_linked(
		&backup->log, backup->draft, true, &bad, why);

	if (err == ERR_DAMAGED) {
		backup->copies_all |= bad > 0 && bad <= backup->last_vote.acked;
		return explain_damage(backup, bad, why);
	}

	if (err == ERR_OK) {
		err = index_open_whole(&index, backup->draft, why);
		backup->copies_all |= err == ERR_DAMAGED;
	}
	if (err == ERR_DAMAGED)
		snprintf(why, BACKUP_WHY,
			"%.120s/index is damaged, so nothing was copied. "
			"Restart the node to repair it",
			backup->directory);
	if (err == ERR_OK)
		err = check_snapshot(backup, why);

	if (err == ERR_OK)
		backup->final = index_applied(index);
	else
		block_log_close(&backup->log);
	index_close(&index);
	return err;
}

/* Copy the node's files, or take those that have not changed from the last
 * backup. */
static enum err copy(const struct backup *backup, const struct parts *to,
	char why[BACKUP_WHY])
{
	bool links = !backup->copies_all;
	struct folders index = {.from = backup->from.index.fd,
		.to = to->index.fd,
		.last = links ? backup->last.index.fd : -1};
	struct folders log = {.from = backup->from.log.fd,
		.to = to->log.fd,
		.last = links ? backup->last.log.fd : -1};
	int error = files_copy_index(&index);

	if (error == 0)
		error = copy_snapshot(backup, UINT64_MAX);
	if (error == 0)
		error = copy_log(&log);
	if (error == 0)
		return ERR_OK;
	explain_copy(backup, error, why);
	/* ENOENT: the node has removed a file since it was listed. EAGAIN:
	 * the node changed its index during each attempt. ERR_DAMAGED makes
	 * backup_make try again. */
	return error == ENOENT || error == EAGAIN ? ERR_DAMAGED : ERR_IO;
}

static enum err try_once(struct backup *backup, char why[BACKUP_WHY])
{
	struct parts parts = {.log = {-1, -1}, .index = {-1, -1}};
	enum err err = directory_lock(&parts.log, backup->draft, "log", why);

	if (err == ERR_OK)
		err = directory_lock(&parts.index, backup->draft, "index", why);
	if (err == ERR_OK)
		err = copy(backup, &parts, why);
	directory_unlock(&parts.index);
	directory_unlock(&parts.log);

	if (err == ERR_OK) {
		err = read_vote(&backup->vote, backup->draft, why);
		if (err == ERR_DAMAGED)
			snprintf(why, BACKUP_WHY,
				"%.120s/log/" VOTE " is damaged, so nothing "
				"was copied. Back up another node to another "
				"directory",
				backup->directory);
	}
	if (err == ERR_OK && backup->last.log.fd >= 0)
		err = join(backup, why);
	return err == ERR_OK ? check(backup, why) : err;
}

static enum err try_often(struct backup *backup, char why[BACKUP_WHY])
{
	enum err err = ERR_DAMAGED;

	for (int i = 0; i < COPY_TRIES && err == ERR_DAMAGED; i++) {
		/* A file can change and keep its time, within one tick. */
		backup->copies_all |= i == COPY_TRIES - 1;
		err = try_once(backup, why);
	}
	return err;
}

/* ---- comparing the draft with the last backup ---- */

static bool have_same_block(
	struct block_log *one, struct block_log *other, uint64_t height)
{
	uint8_t blocks[2][LOG_BLOCK_MAX];
	size_t sizes[2];

	return block_log_read(one, height, blocks[0], &sizes[0]) == ERR_OK &&
	       block_log_read(other, height, blocks[1], &sizes[1]) == ERR_OK &&
	       sizes[0] == sizes[1] &&
	       memcmp(blocks[0], blocks[1], sizes[0]) == 0;
}

/* Return the highest height up to `top` at which both logs have one block. A
 * block has the hash of its parent, so they share all earlier ones, too. */
static uint64_t find_common(const struct backup *backup, uint64_t top)
{
	uint64_t low = block_log_base(backup->last_log);

	if (top <= low || have_same_block(backup->last_log, backup->log, top))
		return top;
	while (top - low > 1) {
		uint64_t middle = low + (top - low) / 2;

		if (have_same_block(backup->last_log, backup->log, middle))
			low = middle;
		else
			top = middle;
	}
	return low;
}

/* Open the log of the last backup. Verify all its blocks only if the draft
 * lacks its last one: else the draft, which is verified, has them all. */
static enum err open_last_log(struct backup *backup, char why[BACKUP_WHY])
{
	uint64_t bad;
	enum err err = block_log_open_linked(
		&backup->last_log, backup->to, false, &bad, why);

	if (err != ERR_OK || have_same_block(backup->last_log, backup->log,
				     block_log_tip(backup->last_log)))
		return err;
	block_log_close(&backup->last_log);
	return block_log_open_linked(
		&backup->last_log, backup->to, true, &bad, why);
}

/* A backup must not follow its node everywhere. The node may have been given
 * an older backup by mistake, and then tonight's copy is worse than the last.
 * So the copy is refused if it lacks a block of the last backup. One exception
 * is routine: an engine replaces blocks that were not final. The last log is
 * then set aside, not removed, because its final height may be a second old. */
static enum err compare(struct backup *backup, char why[BACKUP_WHY])
{
	const struct vote_data *last = &backup->last_vote;
	uint64_t held = last->acked, tip = block_log_tip(backup->log);
	bool is_restored = last->restored.round != backup->vote.restored.round;
	enum err err = open_last_log(backup, why);

	if (err != ERR_OK && err != ERR_DAMAGED)
		return err;
	CHECK(block_log_base(backup->log) <= last->base);
	if (err == ERR_OK)
		held = block_log_tip(backup->last_log);

	/* A damaged log cannot be compared. */
	uint64_t top = held < tip ? held : tip;
	uint64_t common = err == ERR_OK ? find_common(backup, top) : top;
	backup->sets_aside = err != ERR_OK || common < held;
	if (!backup->sets_aside)
		return ERR_OK;

	if (common == tip && tip < held)
		snprintf(why, BACKUP_WHY,
			"%.120s has the blocks up to %llu, but the node only "
			"up to %llu, so nothing was copied. If the node was "
			"restored from an older backup by mistake, restore "
			"this backup. If the node is recovering, try again "
			"later. Otherwise keep this backup, and back up to "
			"another directory",
			backup->to, (unsigned long long)held,
			(unsigned long long)tip);
	else if (common < last->backup_final || is_restored)
		snprintf(why, BACKUP_WHY,
			"%.120s has the blocks up to %llu, but the node has "
			"different blocks after %llu, so nothing was copied. "
			"The nodes were restored from an older backup, or were "
			"reset. " KEEP_IT,
			backup->to, (unsigned long long)held,
			(unsigned long long)common);
	else
		return ERR_OK;
	return ERR_EXISTS;
}

static struct backup_blocks describe(struct block_log *log)
{
	struct backup_blocks blocks = {
		.first = block_log_base(log) + 1, .tip = block_log_tip(log)};
	uint8_t bytes[LOG_BLOCK_MAX];
	struct block block;
	struct header header;
	size_t size;

	if (block_log_read(log, blocks.tip, bytes, &size) == ERR_OK &&
		block_decode(&block, view_of(bytes, size)) == ERR_OK &&
		header_decode(&header, block.header) == ERR_OK) {
		blocks.time = (time_ms)header.time;
		blocks.network = header.network;
	}
	return blocks;
}

/* Close the draft, and mark it as a backup. If all nodes are restored from it,
 * its blocks stay, and their votes begin in the round of `now` (base/rounds.h).
 * It can be restored even if the node was recovering: the votes in a backup are
 * never the newest. */
static enum err seal(struct backup *backup, time_ms now, char why[BACKUP_WHY])
{
	uint64_t tip = block_log_tip(backup->log);
	struct vote_data vote;

	block_log_close(&backup->log);
	enum err err = read_vote(&vote, backup->draft, why);
	if (err)
		return err;

	vote.acked = tip;
	vote.backup =
		(struct restored){.height = tip, .round = rounds_first_at(now)};
	vote.must_recover = vote.is_copy = true;
	vote.is_restoring = false;
	vote.lost_tip = 0;
	vote.backup_final = backup->final > backup->last_vote.backup_final
				    ? backup->final
				    : backup->last_vote.backup_final;
	return write_vote(backup, &vote, why);
}

/* ---- the directories ---- */

/* Open a directory of the node without a lock, because the node may run. */
static enum err open_part(struct directory *out, const char *directory,
	const char *name, char why[BACKUP_WHY])
{
	char path[PATH_SIZE];

	snprintf(path, sizeof(path), "%s/%s", directory, name);
	out->fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (out->fd >= 0)
		return ERR_OK;
	snprintf(why, BACKUP_WHY, "%.120s cannot be opened: %s", path,
		strerror(errno));
	return errno == ENOENT ? ERR_NOT_FOUND : ERR_IO;
}

static enum err open_parts(
	struct parts *out, const char *directory, char why[BACKUP_WHY])
{
	enum err err = open_part(&out->log, directory, "log", why);

	if (err == ERR_OK)
		err = open_part(&out->index, directory, "index", why);
	if (err != ERR_OK || faccessat(out->index.fd, "CURRENT", F_OK, 0) == 0)
		return err;
	snprintf(why, BACKUP_WHY,
		"%.90s/index is missing: start the node once to create it",
		directory);
	return ERR_NOT_FOUND;
}

static bool has_entry(const char *directory, const char *name)
{
	char path[PATH_SIZE + 16];
	struct stat status;

	snprintf(path, sizeof(path), "%s/%s", directory, name);
	return lstat(path, &status) == 0 || errno != ENOENT;
}

static bool is_same_directory(int one, int other)
{
	struct stat a, b;

	return fstat(one, &a) == 0 && fstat(other, &b) == 0 &&
	       a.st_dev == b.st_dev && a.st_ino == b.st_ino;
}

/* Open the last backup, if there is one. Refuse any other `log`, `index` or
 * `snapshots`, because they would be replaced. */
static enum err open_last(struct backup *backup, char why[BACKUP_WHY])
{
	const struct vote_data *vote = &backup->last_vote;
	const char *to = backup->to;

	if (!has_entry(to, "log") && !has_entry(to, "index") &&
		!has_entry(to, SNAPSHOT_DIRECTORY))
		return ERR_OK;

	enum err err = has_entry(to, "log/" VOTE)
			       ? read_vote(&backup->last_vote, to, why)
			       : ERR_DAMAGED;
	if (err == ERR_DAMAGED) {
		snprintf(why, BACKUP_WHY,
			"%.120s has a log, an index or snapshots, but no valid "
			"log/" VOTE
			": it is not a backup, or is damaged. " KEEP_IT,
			to);
		return ERR_EXISTS;
	}
	if (err == ERR_OK)
		err = open_part(&backup->last.log, to, "log", why);
	if (err)
		return err;

	if (!vote->must_recover || vote->backup.round == 0 ||
		is_same_directory(backup->last.log.fd, backup->from.log.fd)) {
		snprintf(why, BACKUP_WHY,
			"%.120s is the data directory of a node, not a "
			"backup. " KEEP_IT,
			to);
		return ERR_EXISTS;
	}

	/* The first backup may have been interrupted before its index. */
	err = open_part(&backup->last.index, to, "index", why);
	return err == ERR_NOT_FOUND ? ERR_OK : err;
}

static bool is_file(const char *name)
{
	return strcmp(name, ".") != 0 && strcmp(name, "..") != 0;
}

static void remove_draft(const struct backup *backup)
{
	static const char *const names[] = {"log", "index", SNAPSHOT_DIRECTORY};

	for (size_t i = 0; i < 3; i++) {
		char path[PATH_SIZE + 16];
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

/* Exchange a part in the directory `fresh` for the last one, at one
 * moment. */
static enum err replace(const struct backup *backup, const char *fresh,
	const char *name, char why[BACKUP_WHY])
{
	char from[PATH_SIZE + 16], to[PATH_SIZE + 16];

	snprintf(from, sizeof(from), "%s/%s", fresh, name);
	snprintf(to, sizeof(to), "%s/%s", backup->to, name);
	if ((renameat2(AT_FDCWD, from, AT_FDCWD, to, RENAME_EXCHANGE) == 0 ||
		    (access(to, F_OK) != 0 && rename(from, to) == 0)) &&
		sync_parent_directory(from) && sync_parent_directory(to))
		return ERR_OK;
	snprintf(why, BACKUP_WHY, "%.100s cannot be replaced: %.40s%s", to,
		strerror(errno),
		errno == EINVAL ? "; use another directory" : "");
	return ERR_IO;
}

/* Replace the last log, and leave it in a new directory. The new log moves
 * there first, so that the last one is never in the draft. */
static enum err set_aside(
	const struct backup *backup, unsigned *number, char why[BACKUP_WHY])
{
	char aside[PATH_SIZE], from[PATH_SIZE + 8], to[PATH_SIZE + 8];
	int made;

	do {
		snprintf(aside, sizeof(aside), "%s/" BACKUP_ASIDE, backup->to,
			++*number);
		made = mkdir(aside, 0700);
	} while (made != 0 && errno == EEXIST);

	snprintf(from, sizeof(from), "%s/log", backup->draft);
	snprintf(to, sizeof(to), "%s/log", aside);
	if (made == 0 && sync_parent_directory(aside) &&
		rename(from, to) == 0 && sync_parent_directory(from))
		return replace(backup, aside, "log", why);
	snprintf(why, BACKUP_WHY, "cannot create %.120s: %.50s", aside,
		strerror(errno));
	return ERR_IO;
}

static enum err make(struct backup *backup, struct backup_blocks *out,
	time_ms now, char why[BACKUP_WHY])
{
	enum err err = open_last(backup, why);

	if (err == ERR_OK)
		err = try_often(backup, why);
	if (err == ERR_OK && backup->last.log.fd >= 0)
		err = compare(backup, why);
	if (err)
		return err;

	struct backup_blocks blocks = describe(backup->log);
	err = seal(backup, now, why);

	/* The log first: it may have more blocks than the index, but not
	 * fewer. */
	if (err == ERR_OK)
		err = backup->sets_aside
			      ? set_aside(backup, &blocks.aside, why)
			      : replace(backup, backup->draft, "log", why);
	if (err == ERR_OK)
		err = replace(backup, backup->draft, SNAPSHOT_DIRECTORY, why);
	if (err == ERR_OK)
		err = replace(backup, backup->draft, "index", why);
	if (err == ERR_OK)
		*out = blocks;
	return err;
}

enum err backup_make(struct backup_blocks *out, const char *directory,
	const char *to, time_ms now, char why[BACKUP_WHY])
{
	struct backup backup = {
		.directory = directory,
		.to = to,
		.from = {.log = {-1, -1}, .index = {-1, -1}},
		.last = {.log = {-1, -1}, .index = {-1, -1}},
	};
	struct directory whole = {-1, -1};

	file_user_service();
	enum err err = log_format_check(directory, why);
	if (err == ERR_OK)
		err = open_parts(&backup.from, directory, why);
	file_user_own();

	snprintf(backup.draft, sizeof(backup.draft), "%s/backup.draft", to);
	if (err == ERR_OK)
		err = log_format_check(to, why);
	if (err == ERR_OK)
		err = directory_lock(&whole, to, ".", why);
	if (err == ERR_OK)
		err = make(&backup, out, now, why);

	block_log_close(&backup.log);
	block_log_close(&backup.last_log);
	if (whole.fd >= 0)
		remove_draft(&backup);
	directory_unlock(&backup.last.index);
	directory_unlock(&backup.last.log);
	directory_unlock(&whole);
	directory_unlock(&backup.from.index);
	directory_unlock(&backup.from.log);
	return err;
}

enum err backup_verify(
	struct backup_blocks *out, const char *directory, char why[BACKUP_WHY])
{
	struct block_log *log = NULL;
	uint64_t bad;

	if (!has_entry(directory, "log/" VOTE)) {
		snprintf(why, BACKUP_WHY,
			"%.120s has no block log; check the path", directory);
		return ERR_NOT_FOUND;
	}

	enum err err = block_log_open_linked(&log, directory, true, &bad, why);
	if (err == ERR_DAMAGED)
		snprintf(why, BACKUP_WHY,
			"%.120s is damaged from block %llu on, and a node "
			"would remove all later blocks. Use another backup. If "
			"there is none, preserve this backup, and start the "
			"node once with a copy of it",
			directory, (unsigned long long)(bad > 0 ? bad : 1));

	/* A node rebuilds the index only from a log that has all blocks. */
	if (err == ERR_OK && block_log_base(log) > 0) {
		struct index *index = NULL;

		err = index_open_whole(&index, directory, why);
		if (err == ERR_DAMAGED)
			snprintf(why, BACKUP_WHY,
				"%.120s/index is damaged. Use another backup",
				directory);
		index_close(&index);
	}

	if (err == ERR_OK && block_log_base(log) > 0 &&
		backup_snapshots_verify(directory, log) != ERR_OK) {
		err = ERR_DAMAGED;
		snprintf(why, BACKUP_WHY,
			"%.120s/" SNAPSHOT_DIRECTORY
			" is damaged, or lacks the snapshot from which the log "
			"starts. Use another backup",
			directory);
	}

	if (err == ERR_OK)
		*out = describe(log);
	block_log_close(&log);
	return err;
}
