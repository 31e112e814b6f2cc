/* store/block_log_read.c -- read a block by its height, from any thread.
 *
 * The log keeps no offset for each block, so its memory and its start do not
 * grow with them. A reader searches the file, unless the block was written or
 * read lately, or follows one that was read.
 *
 * A disk can lose the writes of a truncation, or bring back a file that it has
 * removed. Such outdated records have valid checksums. So a record counts only
 * if links or generations connect it with the log's end, which the vote file
 * vouches for. Within one generation, nothing was removed.
 *
 * A reader does not hold the lock while it waits for the disk. So the writer
 * may remove the block during the read. A reader that finds damage tries again
 * if blocks were removed meanwhile.
 */
#include <errno.h>
#include <string.h>

#include "store/block_log_state.h"

/* Position of a block in the log's files, valid until blocks are removed. */
struct log_position {
	struct segment segment;
	struct segment next; /* first 0: `segment` is the last one */
	struct segment_rules rules;
	uint32_t offset; /* 0: unknown */
	uint64_t removals;
};

/* Return the index of the segment that must be measured before the one at
 * `index` can be trusted: the newest one that a truncation separates from the
 * next. Return `index` if there is none. */
static size_t find_doubtful(const struct block_log *log, size_t index)
{
	for (size_t i = log->segment_count - 1; i > index + 1; i--) {
		const struct segment *before = &log->segments[i - 1];

		if (before->used == 0 &&
			before->generation != log->segments[i].generation)
			return i - 1;
	}
	return index;
}

/* Find the position of a block, or of a later segment that is doubtful. */
static bool find_position(
	const struct block_log *log, uint64_t height, struct log_position *out)
{
	const struct log_hint *hint = &log->hints[height % LOG_HINTS];

	if (height <= log->base || height > log->tip)
		return false;

	size_t index = find_doubtful(log, block_log_find_segment(log, height));
	*out = (struct log_position){
		.segment = log->segments[index],
		.rules = log->rules,
		.offset = hint->height == height ? hint->offset : 0,
		.removals = log->removals,
	};
	if (index + 1 < log->segment_count)
		out->next = log->segments[index + 1];
	return true;
}

/* Keep the offsets of a block of `size` bytes, and of the next one. */
static void keep_hints(struct block_log *log, uint64_t height,
	const struct log_position *position, size_t size)
{
	uint32_t end = position->offset + record_span((uint32_t)size);

	log->hints[height % LOG_HINTS] =
		(struct log_hint){height, position->offset};
	if (end < position->segment.used)
		log->hints[(height + 1) % LOG_HINTS] =
			(struct log_hint){height + 1, end};
}

/* Keep what a reader has found out about a segment. Its links were `before`. */
static void keep_segment(struct block_log *log, const struct segment *read,
	enum segment_links before)
{
	struct segment *segment =
		&log->segments[block_log_find_segment(log, read->first)];

	if (segment->used == 0) {
		segment->used = read->used;
		segment->size = read->size;
	}
	if (before == LINKS_UNKNOWN && segment->links == LINKS_UNKNOWN)
		segment->links = read->links;
}

/* Find the size and the end of a segment at its first use. ERR_DAMAGED: the
 * next segment does not continue it. */
static enum err measure(
	struct segment_walk *walk, struct log_position *position)
{
	struct segment segment = position->segment, read = segment;
	struct record_head last;

	if (!segment_walk_head(walk, &read, false))
		return ERR_DAMAGED;
	segment.size = read.size;

	uint32_t offset =
		segment_seek(walk, &segment, position->next.first - 1, &last);
	if (offset == 0)
		return ERR_DAMAGED;
	segment.used = offset + record_span(last.size);
	memcpy(walk->link, last.sum, RECORD_LINK);
	walk->generation = last.generation;

	enum err err = segment_precedes(walk, &position->next);
	if (err == ERR_OK)
		position->segment = segment;
	return err;
}

/* True if the next record was written later, and after another block. Then the
 * disk has lost the write that replaced this block. */
static bool is_replaced(const struct record_head *head,
	const uint8_t next_bytes[RECORD_HEAD], const uint8_t salt[RECORD_SALT])
{
	struct record_head next;

	return record_read_head(&next, next_bytes, salt) &&
	       next.height == head->height + 1 &&
	       next.generation >= head->generation &&
	       memcmp(next.link, head->sum, RECORD_LINK) != 0;
}

/* Check that no truncation has removed a record. That is sure if it has the
 * generation in which its segment ends. For an older one, all links of the
 * segment must be intact. That is checked once, and truncations are rare. */
static enum err check_current(struct segment_walk *walk,
	struct log_position *position, const struct record_head *head)
{
	struct segment *segment = &position->segment;
	const struct segment *next = &position->next;
	bool is_last = next->first == 0;

	if (head->generation ==
		(is_last ? walk->rules.generation : next->generation))
		return ERR_OK;

	if (segment->links == LINKS_UNKNOWN) {
		enum err err = segment_walk_links(walk, segment) ? ERR_OK
								 : ERR_DAMAGED;

		if (err == ERR_OK && !is_last)
			err = segment_precedes(walk, next);
		if (err == ERR_IO)
			return err;
		segment->links = err == ERR_OK ? LINKS_INTACT : LINKS_BROKEN;
	}
	return segment->links == LINKS_INTACT ? ERR_OK : ERR_DAMAGED;
}

static enum err read_record(struct segment_walk *walk,
	struct log_position *from, uint64_t height, uint8_t *block,
	size_t *size)
{
	const uint8_t *salt = walk->rules.salt;
	uint8_t bytes[RECORD_HEAD];
	uint8_t after[RECORD_ALIGN + RECORD_HEAD] = {0};
	struct record_head head;

	if (from->offset == 0)
		from->offset =
			segment_seek(walk, &from->segment, height, &head);
	if (from->offset == 0 ||
		disk_read(walk->disk, walk->file, bytes, sizeof(bytes),
			from->offset) != 0 ||
		!record_read_head(&head, bytes, salt) ||
		head.height != height ||
		!segment_rules_allow(&walk->rules, &head))
		return ERR_DAMAGED;

	/* Read the padding together with the head of the next record. */
	uint32_t end = from->offset + record_span(head.size);
	uint32_t padding_at = from->offset + RECORD_HEAD + head.size;
	uint32_t padding = end - padding_at;
	uint32_t rest = padding + (end < from->segment.used ? RECORD_HEAD : 0);

	if (disk_read(walk->disk, walk->file, block, head.size,
		    from->offset + RECORD_HEAD) != 0 ||
		disk_read(walk->disk, walk->file, after, rest, padding_at) !=
			0 ||
		!record_is_valid(bytes, salt, block, after) ||
		is_replaced(&head, after + padding, salt))
		return ERR_DAMAGED;

	enum err err = check_current(walk, from, &head);
	if (err == ERR_OK)
		*size = head.size;
	return err;
}

/* Read a block. ERR_BUSY: the position is that of a later segment, which is
 * measured now. */
static enum err read_block(const struct disk *disk,
	struct log_position *position, uint64_t height, uint8_t *block,
	size_t *size)
{
	struct segment_walk walk = {.disk = disk, .rules = position->rules};
	char name[DISK_NAME_MAX];

	/* Open the file for each read: there can be more segments than a
	 * process can have open files, and a removed segment needs no special
	 * case. */
	segment_name(name, &position->segment);
	walk.file = disk->ops->open(disk->context, name, false);
	if (walk.file < 0)
		return walk.file == -ENOENT || walk.file == -EIO ? ERR_DAMAGED
								 : ERR_IO;

	enum err err =
		position->segment.used == 0 ? measure(&walk, position) : ERR_OK;
	if (err == ERR_OK)
		err = height < position->segment.first
			      ? ERR_BUSY
			      : read_record(
					&walk, position, height, block, size);

	disk->ops->close(disk->context, walk.file);
	return err;
}

enum err block_log_read(
	struct block_log *log, uint64_t height, uint8_t *out, size_t *size)
{
	for (;;) {
		struct log_position position;

		block_log_lock(log);
		bool here = find_position(log, height, &position);
		block_log_unlock(log);
		if (!here)
			return ERR_NOT_FOUND;

		enum segment_links links = position.segment.links;
		enum err err =
			read_block(&log->disk, &position, height, out, size);
		uint64_t bad = height < position.segment.first
				       ? position.segment.first
				       : height;

		block_log_lock(log);
		bool changed = log->removals != position.removals;
		if (!changed)
			keep_segment(log, &position.segment, links);
		if (!changed && err == ERR_OK)
			keep_hints(log, height, &position, *size);
		if (!changed && err == ERR_DAMAGED && bad > log->damaged)
			log->damaged = bad;
		block_log_unlock(log);

		if (err != ERR_BUSY && (err != ERR_DAMAGED || !changed))
			return err;
	}
}
