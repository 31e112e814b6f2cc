/* store/block_log_open.c -- verify the log when a process opens it, and repair
 * it.
 *
 * A start must not grow with the log. So it reads the names of the segments,
 * and the last one from its last acknowledged block on. Older blocks are
 * verified when they are read, and in the background (block_log_verify.h).
 *
 * No segment is changed before the log's end is verified. An invalid last
 * record is removed only if the node cannot have acknowledged it: no later
 * record reports it as durable, the vote file (vote_file.h) does not record it
 * as acknowledged, and it is torn (one of its sectors still ends in zeros). Any
 * other invalid record is reported as damage, with its height.
 */
#include <errno.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "store/log_format.h"
#include "store/block_log_state.h"

/* How a log is opened; these can be or-ed. */
enum { OPEN_WHOLE = 1, OPEN_LINKED = 2 };

struct opening {
	struct block_log *log;
	struct segment *found; /* segments, from their file names; sorted */
	size_t found_count;
	struct segment *stale; /* segments to remove */
	size_t stale_count;
	uint32_t dirty; /* last segment: end of the bytes that are not zeros */
	bool whole;     /* verify every block of the segments that are read */
	bool linked;    /* write to no file */
	/* Height, cause and errno of the first problem: */
	uint64_t bad;
	const char *what;
	int error;
};

static enum err damaged(struct opening *opening, uint64_t bad, const char *what)
{
	opening->bad = bad;
	opening->what = what;
	return ERR_DAMAGED;
}

static enum err io_error(struct opening *opening, int error)
{
	opening->error = error;
	return ERR_IO;
}

static int compare_segments(const void *a, const void *b)
{
	const struct segment *x = a;
	const struct segment *y = b;

	if (x->first != y->first)
		return x->first < y->first ? -1 : 1;
	return x->generation > y->generation ? -1
					     : x->generation < y->generation;
}

/* List the segments by their file names, sorted by height. At one height, the
 * newest comes first. */
static enum err list_segments(struct opening *opening)
{
	const struct disk *disk = &opening->log->disk;
	char(*names)[DISK_NAME_MAX] = NULL;
	int count = disk->ops->list(disk->context, NULL, 0);
	int again;

	if (count < 0)
		return io_error(opening, count);
	names = calloc((size_t)count + 1, sizeof(*names));
	opening->found = calloc((size_t)count + 1, sizeof(*opening->found));
	opening->stale = calloc((size_t)count + 1, sizeof(*opening->stale));
	CHECK(names && opening->found && opening->stale);
	again = disk->ops->list(disk->context, names, (size_t)count);
	for (int i = 0; i < again && i < count; i++) {
		struct segment *next = &opening->found[opening->found_count];

		if (segment_parse_name(next, names[i]))
			opening->found_count++;
	}
	free(names);
	qsort(opening->found, opening->found_count, sizeof(*opening->found),
		compare_segments);
	return again == count ? ERR_OK : io_error(opening, -EAGAIN);
}

/* Create the vote file for an empty log, or for a log that has lost its own. */
static void create_vote_file(struct opening *opening, uint64_t generation,
	uint64_t lost_tip, bool must_recover)
{
	struct vote_file *vote_file = &opening->log->vote_file;

	vote_file->data = (struct vote_data){
		.generation = generation,
		.lost_tip = lost_tip,
		.must_recover = must_recover,
	};
	randombytes_buf(vote_file->data.salt, sizeof(vote_file->data.salt));
	vote_file_create(vote_file, &opening->log->disk);
}

/* Open the vote file. ERR_NOT_FOUND: there is none. */
static enum err open_vote_file(struct opening *opening)
{
	struct block_log *log = opening->log;
	enum err err =
		opening->linked
			? vote_file_read(&log->vote_file.data, &log->disk)
			: vote_file_open(&log->vote_file, &log->disk);

	if (err == ERR_DAMAGED)
		return damaged(opening, 0, "the vote file is damaged");
	if (err == ERR_IO)
		return io_error(opening, -errno);
	return err;
}

static enum err load_vote_file(struct opening *opening)
{
	struct block_log *log = opening->log;
	enum err err = open_vote_file(opening);

	if (err == ERR_NOT_FOUND && opening->found_count == 0 &&
		!opening->linked) {
		create_vote_file(opening, 1, 0, true);
		return ERR_OK;
	}
	if (err == ERR_NOT_FOUND)
		return damaged(opening, 0, "the vote file is missing");
	if (err)
		return err;
	for (size_t i = 0; i < opening->found_count; i++)
		if (opening->found[i].generation >
			log->vote_file.data.generation)
			return damaged(opening, 0,
				"the vote file is older than the blocks");
	return ERR_OK;
}

/* Find the segments that a truncation or compaction did not remove, or that the
 * disk has brought back, and move them to the list of stale segments. A new
 * segment begins at the log's end, so all older ones from its height on were
 * removed before. */
static void split_stale(struct opening *opening)
{
	const struct vote_data *data = &opening->log->vote_file.data;
	uint64_t newest = 0;
	size_t kept = 0;

	for (size_t i = 0; i < opening->found_count; i++) {
		const struct segment *segment = &opening->found[i];

		if (segment->generation > newest)
			newest = segment->generation;
		if (segment->first <= data->base ||
			segment->generation < newest ||
			(segment->first > data->cut &&
				segment->generation < data->generation))
			opening->stale[opening->stale_count++] = *segment;
		else
			opening->found[kept++] = *segment;
	}
	opening->found_count = kept;
}

static enum err check_tail(struct opening *opening, struct segment_walk *walk,
	const struct segment *last)
{
	uint64_t next = last->first + last->count;
	struct segment_tail_info info = segment_check_tail(walk, last);

	opening->dirty = info.dirty;
	if (info.durable >= next)
		return damaged(opening, next,
			"it is invalid, but later blocks are valid");
	switch (info.tail) {
	case TAIL_EMPTY:
	case TAIL_OLD:
	case TAIL_TORN:
		return ERR_OK;
	case TAIL_ROT:
		return damaged(
			opening, next, "its data does not match its checksum");
	case TAIL_UNREADABLE:
		return damaged(opening, next,
			"the file ends too early or cannot be read");
	}
	check_failed("a tail is one of these", __FILE__, __LINE__);
	return ERR_DAMAGED;
}

/* Let the walk continue with the last acknowledged block, if it is found in
 * this segment. All earlier blocks were durable, so none of them is torn. */
static void skip_acknowledged(const struct opening *opening,
	struct segment_walk *walk, struct segment *segment)
{
	uint64_t acked = opening->log->vote_file.data.acked;
	struct segment unread = *segment;
	struct record_head head;

	unread.used = 0;
	uint32_t offset = acked > segment->first
				  ? segment_seek(walk, &unread, acked, &head)
				  : 0;
	if (offset == 0)
		return;
	segment->used = offset;
	segment->count = acked - segment->first;
	memcpy(walk->link, head.link, RECORD_LINK);
}

/* Read one segment. Keep the last one open, because blocks are appended to
 * it. */
static enum err walk_segment(struct opening *opening, struct segment_walk *walk,
	struct segment *segment, bool first, bool last)
{
	struct block_log *log = opening->log;
	const struct disk *disk = &log->disk;
	uint64_t next = log->tip + 1;
	enum err err = ERR_OK;
	char name[DISK_NAME_MAX];

	if (segment->first != next)
		return damaged(opening, next, "it is damaged or missing");
	segment_name(name, segment);
	walk->file = disk->ops->open(disk->context, name, false);
	if (walk->file < 0)
		return io_error(opening, walk->file);
	if (!segment_walk_head(walk, segment, !first)) {
		err = damaged(opening, next,
			"the header of its file does not match its checksum");
		goto out;
	}
	if (!opening->whole)
		skip_acknowledged(opening, walk, segment);
	while (segment_walk_record(walk, segment))
		continue;
	segment->links = opening->whole ? LINKS_INTACT : LINKS_UNKNOWN;
	block_log_add_segment(log, segment);
	log->tip += segment->count;
	if (last)
		err = check_tail(opening, walk, segment);
out:
	if (!last)
		disk->ops->uncache(disk->context, walk->file, segment->size);
	if (last && !err)
		log->file = walk->file;
	else
		disk->ops->close(disk->context, walk->file);
	return err;
}

/* Add the first `count` segments to the log, by their names alone. */
static enum err add_unread(struct opening *opening, size_t count)
{
	struct block_log *log = opening->log;

	if (count > 0 && opening->found[0].first != log->base + 1)
		return damaged(opening, log->base + 1, "it is missing");
	for (size_t i = 0; i < count; i++) {
		struct segment segment = opening->found[i];

		segment.count = opening->found[i + 1].first - segment.first;
		segment.used = 0;
		block_log_add_segment(log, &segment);
		log->tip += segment.count;
	}
	return ERR_OK;
}

/* Read the segments from the index `from` on, up to the end of the log or the
 * first damage. */
static enum err walk_segments(struct opening *opening, size_t from)
{
	struct block_log *log = opening->log;
	const struct vote_data *data = &log->vote_file.data;
	struct segment_walk walk = {
		.disk = &log->disk,
		.rules = block_log_rules(log),
		.window = malloc(SEGMENT_WINDOW),
	};

	CHECK(walk.window);
	if (log->file >= 0)
		log->disk.ops->close(log->disk.context, log->file);
	log->file = -1;
	log->segment_count = 0;
	log->rules = walk.rules;
	log->base = data->base;
	log->tip = data->base;

	enum err err = add_unread(opening, from);
	for (size_t i = from; i < opening->found_count && !err; i++)
		err = walk_segment(opening, &walk, &opening->found[i],
			i == from, i + 1 == opening->found_count);
	for (size_t i = 0; i < from && from < log->segment_count; i++)
		log->segments[i].size = log->segments[from].size;

	log->unverified = log->tip;
	memcpy(log->link, walk.link, RECORD_LINK);
	free(walk.window);
	if (!err && log->tip < data->acked)
		err = damaged(opening, log->tip + 1,
			"it was acknowledged, but is missing");
	return err;
}

/* Fill the last segment with zeros from its last record up to `end`. Sync the
 * blocks, too: the process that wrote them may have died before it synced
 * them. */
static void clean_last_segment(
	struct block_log *log, uint32_t end, const char *action)
{
	const struct segment *last = &log->segments[log->segment_count - 1];
	int error = disk_write_zeros(
		&log->disk, log->file, end - last->used, last->used);

	if (!error)
		error = log->disk.ops->sync(log->disk.context, log->file);
	if (error)
		disk_failed(&log->disk, action, "the last segment", error);
	log->zeroed = last->used;
}

/* Remove old segments and a torn record that a crash has left. The log's end is
 * verified by now. */
static void tidy(struct opening *opening)
{
	struct block_log *log = opening->log;

	/* block_log_remove_segments also syncs the directory: the name of a new
	 * segment is perhaps not durable yet. */
	block_log_remove_segments(log, opening->stale, opening->stale_count);
	if (log->segment_count > 0)
		clean_last_segment(log, opening->dirty, "tidying");
	log->synced = log->tip;
	log->vote_file.data.acked = log->tip;
	vote_file_save_async(&log->vote_file);
}

/* A backup must not keep old segments: with the vote file of a later backup,
 * they could count again. */
static enum err tidy_linked(struct opening *opening)
{
	const struct disk *disk = &opening->log->disk;
	int error = 0;

	for (size_t i = 0; i < opening->stale_count && !error; i++) {
		char name[DISK_NAME_MAX];

		segment_name(name, &opening->stale[i]);
		error = disk->ops->remove(disk->context, name);
	}
	opening->log->synced = opening->log->tip;
	return error ? io_error(opening, error) : ERR_OK;
}

static enum err start(
	struct opening *opening, const struct disk *disk, uint32_t segment_size)
{
	struct block_log *log = calloc(1, sizeof(*log));

	CHECK(log);
	CHECK(segment_size >= SEGMENT_SIZE_MIN &&
		segment_size <= SEGMENT_SIZE_MAX &&
		segment_size % RECORD_ALIGN == 0);
	log->disk = *disk;
	log->vote_file.file = -1;
	log->file = -1;
	log->segment_size = segment_size;
	CHECK(pthread_mutex_init(&log->lock, NULL) == 0);
	*opening = (struct opening){.log = log};
	return list_segments(opening);
}

/* Free the temporary data. After an error, also free the log, close its
 * directory, and write the cause and the fix to `why`. */
static enum err finish(struct opening *opening, enum err err, char why[200])
{
	struct disk disk = opening->log->disk;

	free(opening->found);
	free(opening->stale);
	if (!err)
		return ERR_OK;
	if (err == ERR_EXISTS || err == ERR_NOT_FOUND)
		snprintf(why, 200, "%s: there is %s", disk.where,
			err == ERR_EXISTS ? "a block log already"
					  : "no block log");
	else if (err == ERR_DAMAGED && opening->bad == 0)
		snprintf(why, 200,
			"%s: %s; repair clears the log, and the node must not "
			"vote until it has recovered",
			disk.where, opening->what);
	else if (err == ERR_DAMAGED)
		snprintf(why, 200,
			"%s: block %" PRIu64 ": %s; repair truncates the log; "
			"the rest comes from peers",
			disk.where, opening->bad, opening->what);
	else
		snprintf(why, 200, "%s: cannot be read or written: %s",
			disk.where, strerror(-opening->error));
	block_log_free(opening->log);
	disk.ops->shut(disk.context);
	return err;
}

static enum err open_on(struct block_log **out, const struct disk *disk,
	uint32_t segment_size, unsigned how, uint64_t *first_bad, char why[200])
{
	struct opening opening;
	enum err err = start(&opening, disk, segment_size);

	opening.whole = how & OPEN_WHOLE;
	opening.linked = how & OPEN_LINKED;
	if (!err)
		err = load_vote_file(&opening);
	if (!err) {
		split_stale(&opening);
		size_t count = opening.found_count;
		err = walk_segments(
			&opening, opening.whole || count == 0 ? 0 : count - 1);
	}
	if (!err && opening.linked)
		err = tidy_linked(&opening);
	else if (!err)
		tidy(&opening);
	err = finish(&opening, err, why);
	if (err == ERR_DAMAGED)
		*first_bad = opening.bad;
	if (!err)
		*out = opening.log;
	return err;
}

enum err block_log_open_on(struct block_log **out, const struct disk *disk,
	uint32_t segment_size, uint64_t *first_bad, char why[200])
{
	return open_on(out, disk, segment_size, 0, first_bad, why);
}

static enum err open_disk(
	struct disk *out, const char *directory, char why[200])
{
	enum err err = log_format_check(directory, why);

	return err ? err : disk_open(out, directory, "log", why);
}

static enum err open_directory(struct block_log **out, const char *directory,
	unsigned how, uint64_t *first_bad, char why[200])
{
	struct disk disk;
	enum err err = open_disk(&disk, directory, why);

	if (err)
		return err;
	return open_on(out, &disk, LOG_SEGMENT_SIZE, how, first_bad, why);
}

enum err block_log_open(struct block_log **out, const char *directory,
	uint64_t *first_bad, char why[200])
{
	return open_directory(out, directory, 0, first_bad, why);
}

enum err block_log_open_linked(struct block_log **out, const char *directory,
	bool whole, uint64_t *first_bad, char why[200])
{
	return open_directory(out, directory,
		OPEN_LINKED | (whole ? OPEN_WHOLE : 0), first_bad, why);
}

/* True if block_log_init created the log and no node has used it since. */
static bool is_unused(const struct opening *opening)
{
	const struct vote_data *data = &opening->log->vote_file.data;

	return opening->found_count == 0 && data->record_size == 0 &&
	       !data->must_recover;
}

/* Reasons to set or clear block_log_must_recover: the log is new
 * (block_log_init), a copy that replaces the original (block_log_restore,
 * block_log_accept_move), or rolled back (block_log_mark_rolled_back). */
enum trust { TRUST_NEW, TRUST_COPY, TRUST_MOVED, TRUST_NONE };

static enum err set_trust(struct opening *opening, enum trust trust)
{
	struct vote_file *vote_file = &opening->log->vote_file;
	enum err err = open_vote_file(opening);

	if (trust == TRUST_NEW && err == ERR_NOT_FOUND) {
		if (opening->found_count > 0)
			return ERR_EXISTS;
		create_vote_file(opening, 1, 0, false);
		return ERR_OK;
	}
	if (err)
		return err;
	if (trust == TRUST_NEW && !is_unused(opening))
		return ERR_EXISTS;
	bool replaces = trust == TRUST_COPY || trust == TRUST_MOVED;
	if ((replaces && !vote_file->data.is_copy) ||
		(trust == TRUST_MOVED && vote_file->data.backup.round != 0))
		return ERR_EXISTS;

	if (trust != TRUST_MOVED)
		vote_file->data.restored_next =
			trust == TRUST_COPY ? RESTORED_AT_TIP : 0;
	vote_file->data.must_recover = trust == TRUST_NONE;
	/* A copy stays one, so that it can still be restored. */
	vote_file->data.is_copy =
		trust == TRUST_NONE &&
		(vote_file->data.is_copy || vote_file->data.is_restoring);
	if (replaces) /* perhaps a copy of another node's log */
		vote_file->data.owner = (struct key){0};
	vote_file->data.is_restoring =
		trust == TRUST_COPY && vote_file->data.backup.round != 0;
	vote_file_save(vote_file);
	return ERR_OK;
}

/* Set or clear the mark that this node must recover (block_log_must_recover).
 * Open only the vote file, not the blocks. */
static enum err trust_directory(
	const char *directory, enum trust trust, char why[200])
{
	struct opening opening;
	struct disk disk;
	enum err err = open_disk(&disk, directory, why);

	if (err)
		return err;
	err = start(&opening, &disk, LOG_SEGMENT_SIZE);
	if (!err)
		err = set_trust(&opening, trust);
	err = finish(&opening, err, why);
	if (!err)
		block_log_close(&opening.log);
	return err;
}

enum err block_log_init(const char *directory, char why[200])
{
	return trust_directory(directory, TRUST_NEW, why);
}

enum err block_log_restore(const char *directory, char why[200])
{
	return trust_directory(directory, TRUST_COPY, why);
}

enum err block_log_accept_move(const char *directory, char why[200])
{
	return trust_directory(directory, TRUST_MOVED, why);
}

enum err block_log_mark_rolled_back(const char *directory, char why[200])
{
	return trust_directory(directory, TRUST_NONE, why);
}

/* Return the highest height in the record heads of the last segment, even if
 * blocks are damaged; 0: there is no segment. */
static uint64_t highest_seen(struct opening *opening)
{
	const struct disk *disk = &opening->log->disk;
	const struct segment *last;
	char name[DISK_NAME_MAX];
	uint64_t highest;
	int file;

	if (opening->found_count == 0)
		return 0;
	last = &opening->found[opening->found_count - 1];
	segment_name(name, last);
	file = disk->ops->open(disk->context, name, false);
	if (file < 0)
		return last->first;
	highest = segment_highest(disk, file);
	disk->ops->close(disk->context, file);
	return highest > last->first ? highest : last->first;
}

/* Restart the log without blocks: none can be trusted without a valid vote
 * file. The new generation is higher than that of every old segment, so all of
 * them are stale. */
static void restart_empty(struct opening *opening)
{
	uint64_t lost_tip = highest_seen(opening);
	uint64_t generation = 0;

	for (size_t i = 0; i < opening->found_count; i++)
		if (opening->found[i].generation > generation)
			generation = opening->found[i].generation;
	if (opening->log->vote_file.file >= 0)
		vote_file_close(&opening->log->vote_file);
	create_vote_file(opening, generation + 1, lost_tip, true);
	split_stale(opening);
	block_log_remove_segments(
		opening->log, opening->stale, opening->stale_count);
}

/* Keep the valid blocks up to height `keep`. Fill the rest of the last segment
 * with zeros, which also restores the size of a file that was cut short. */
static void cut_damage(struct opening *opening, uint64_t keep)
{
	struct block_log *log = opening->log;
	struct vote_data *data = &log->vote_file.data;
	uint64_t seen = highest_seen(opening);

	for (size_t i = log->segment_count; i < opening->found_count; i++)
		opening->stale[opening->stale_count++] = opening->found[i];
	if (seen < data->acked)
		seen = data->acked;
	if (seen < opening->bad)
		seen = opening->bad;
	if (data->lost_tip < seen)
		data->lost_tip = seen;
	block_log_cut(log, log->base, keep < log->base ? log->base : keep);
	if (opening->stale_count)
		block_log_remove_segments(
			log, opening->stale, opening->stale_count);
	if (log->segment_count > 0)
		clean_last_segment(log,
			log->segments[log->segment_count - 1].size,
			"repairing");
}

/* Verify the blocks from the segment with `first_bad` on, or from an earlier
 * one if that has no block to keep. Set *keep to the height of the last block
 * before any damage. Older segments stay unread: a repair is part of a start.
 */
static enum err walk_from_damage(
	struct opening *opening, uint64_t first_bad, uint64_t *keep)
{
	size_t from = 0;

	while (from + 1 < opening->found_count &&
		opening->found[from + 1].first <= first_bad)
		from++;

	for (;; from--) {
		enum err err = walk_segments(opening, from);

		*keep = opening->log->tip;
		if (first_bad > 0 && first_bad <= *keep)
			*keep = first_bad - 1;
		if (from == 0 || err == ERR_IO ||
			*keep >= opening->found[from].first)
			return err;
	}
}

enum err block_log_repair_on(
	const struct disk *disk, uint64_t first_bad, char why[200])
{
	struct opening opening;
	enum err err = start(&opening, disk, LOG_SEGMENT_SIZE);

	opening.whole = true;
	if (!err)
		err = load_vote_file(&opening);
	if (err == ERR_DAMAGED) {
		restart_empty(&opening);
		err = ERR_OK;
	} else if (!err) {
		uint64_t keep;

		split_stale(&opening);
		err = walk_from_damage(&opening, first_bad, &keep);
		if (err == ERR_DAMAGED || keep < opening.log->tip) {
			cut_damage(&opening, keep);
			err = ERR_OK;
		} else if (!err) {
			tidy(&opening);
		}
	}
	err = finish(&opening, err, why);
	if (!err)
		block_log_close(&opening.log);
	return err;
}

enum err block_log_repair(
	const char *directory, uint64_t first_bad, char why[200])
{
	struct disk disk;
	enum err err = open_disk(&disk, directory, why);

	if (err)
		return err;
	return block_log_repair_on(&disk, first_bad, why);
}
