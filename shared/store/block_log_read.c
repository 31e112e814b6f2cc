/* store/block_log_read.c -- read a block by its height, from any thread.
 *
 * The log keeps no offset for each block, so its memory and its start do not
 * grow with them. A reader searches the file, unless the block was written or
 * read lately, or follows one that was read.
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

static bool find_position(
	const struct block_log *log, uint64_t height, struct log_position *out)
{
	const struct log_hint *hint = &log->hints[height % LOG_HINTS];

	if (height <= log->base || height > log->tip)
		return false;

	size_t index = block_log_find_segment(log, height);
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

/* Keep what a read of a block of `size` bytes has found out. */
static void keep_position(struct block_log *log, uint64_t height,
	const struct log_position *position, size_t size)
{
	struct segment *segment =
		&log->segments[block_log_find_segment(log, height)];
	uint32_t end = position->offset + record_span((uint32_t)size);

	if (segment->used == 0) {
		segment->used = position->segment.used;
		segment->size = position->segment.size;
	}
	log->hints[height % LOG_HINTS] =
		(struct log_hint){height, position->offset};
	if (end < segment->used)
		log->hints[(height + 1) % LOG_HINTS] =
			(struct log_hint){height + 1, end};
}

static void keep_links(struct block_log *log, uint64_t height,
	const struct log_position *position)
{
	struct segment *segment =
		&log->segments[block_log_find_segment(log, height)];

	if (segment->links == LINKS_UNKNOWN)
		segment->links = position->segment.links;
}

/* Find the size and the end of a segment at its first use. Return false unless
 * the next segment continues it: an outdated copy of a file has valid records,
 * too. */
static bool measure(struct segment_walk *walk, struct log_position *position)
{
	struct segment *segment = &position->segment;
	struct segment read = *segment;
	struct record_head last;

	if (!segment_walk_head(walk, &read, false))
		return false;
	segment->size = read.size;

	uint32_t offset =
		segment_seek(walk, segment, position->next.first - 1, &last);
	if (offset == 0)
		return false;
	segment->used = offset + record_span(last.size);
	memcpy(walk->link, last.sum, RECORD_LINK);
	return segment_precedes(walk, &position->next);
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

/* If the disk has lost the writes after a truncation, the removed records are
 * still there, with valid checksums. A record cannot be one of these if it has
 * the generation in which its segment ends. For an older one, all links of the
 * segment must be intact. That is checked once, and truncations are rare. */
static bool is_current(struct segment_walk *walk, struct log_position *position,
	const struct record_head *head)
{
	struct segment *segment = &position->segment;
	const struct segment *next = &position->next;
	bool is_last = next->first == 0;

	if (head->generation ==
		(is_last ? walk->rules.generation : next->generation))
		return true;

	if (segment->links == LINKS_UNKNOWN) {
		bool is_intact = segment_walk_links(walk, segment) &&
				 (is_last || segment_precedes(walk, next));

		segment->links = is_intact ? LINKS_INTACT : LINKS_BROKEN;
	}
	return segment->links == LINKS_INTACT;
}

static bool read_record(struct segment_walk *walk, struct log_position *from,
	uint64_t height, uint8_t *block, size_t *size)
{
	const uint8_t *salt = walk->rules.salt;
	uint8_t bytes[RECORD_HEAD];
	uint8_t after[RECORD_ALIGN + RECORD_HEAD] = {0};
	struct record_head head;

	if (disk_read(walk->disk, walk->file, bytes, sizeof(bytes),
		    from->offset) != 0 ||
		!record_read_head(&head, bytes, salt) ||
		head.height != height ||
		!segment_rules_allow(&walk->rules, &head))
		return false;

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
		is_replaced(&head, after + padding, salt) ||
		!is_current(walk, from, &head))
		return false;
	*size = head.size;
	return true;
}

static enum err read_block(const struct disk *disk,
	struct log_position *position, uint64_t height, uint8_t *block,
	size_t *size)
{
	struct segment_walk walk = {.disk = disk, .rules = position->rules};
	struct record_head head;
	char name[DISK_NAME_MAX];

	/* Open the file for each read: there can be more segments than a
	 * process can have open files, and a removed segment needs no special
	 * case. */
	segment_name(name, &position->segment);
	walk.file = disk->ops->open(disk->context, name, false);
	if (walk.file < 0)
		return walk.file == -ENOENT || walk.file == -EIO ? ERR_DAMAGED
								 : ERR_IO;

	if (position->offset == 0 &&
		(position->segment.used > 0 || measure(&walk, position)))
		position->offset =
			segment_seek(&walk, &position->segment, height, &head);
	bool is_valid = position->offset > 0 &&
			read_record(&walk, position, height, block, size);

	disk->ops->close(disk->context, walk.file);
	return is_valid ? ERR_OK : ERR_DAMAGED;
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

		block_log_lock(log);
		bool changed = log->removals != position.removals;
		if (!changed && links == LINKS_UNKNOWN)
			keep_links(log, height, &position);
		if (!changed && err == ERR_OK)
			keep_position(log, height, &position, *size);
		if (!changed && err == ERR_DAMAGED && height > log->damaged)
			log->damaged = height;
		block_log_unlock(log);

		if (err != ERR_DAMAGED || !changed)
			return err;
	}
}
