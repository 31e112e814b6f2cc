/* store/log_prefix.c -- see log_prefix.h.
 *
 * In the spool, each block is a record with its head once more behind it, so
 * that the file can be read from its end.
 */
#include "store/log_prefix.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "store/block_log_state.h"

#define SPOOL_NAME "prefix.spool"
#define DRAFT_NAME "prefix.new"

/* Sync after so many bytes, because a long sync delays those of new blocks. */
enum { SYNC_BYTES = 2 << 20 };

struct log_prefix {
	struct block_log *log;
	struct segment segment;
	const uint8_t *salt;
	int spool; /* -1: not created yet */
	uint64_t spool_size;
	uint8_t spooled[RECORD_SPAN_MAX];
	uint8_t record[RECORD_SPAN_MAX + RECORD_HEAD];
};

/* True if this segment was created as the first one of its log. */
static bool has_no_link(struct segment_walk *walk, struct segment segment)
{
	const struct disk *disk = walk->disk;
	char name[DISK_NAME_MAX];

	segment_name(name, &segment);
	walk->file = disk->ops->open(disk->context, name, false);
	if (walk->file < 0)
		return false;

	bool is_valid = segment_walk_head(walk, &segment, false);
	disk->ops->close(disk->context, walk->file);
	return is_valid && bytes_are_zero(walk->link, RECORD_LINK);
}

struct log_prefix *log_prefix_new(struct block_log *log, uint64_t base)
{
	struct segment_walk walk = {.disk = &log->disk};
	struct segment first = {.first = 0};

	block_log_lock(log);
	if (log->segment_count > 0)
		first = log->segments[0];
	walk.rules = log->rules;
	block_log_unlock(log);
	if (base == 0 || first.first != base + 1 || !has_no_link(&walk, first))
		return NULL;

	struct log_prefix *prefix = calloc(1, sizeof(*prefix));
	CHECK(prefix);
	prefix->log = log;
	prefix->salt = walk.rules.salt;
	prefix->spool = -1;
	prefix->segment = (struct segment){
		.first = first.first,
		.generation = first.generation,
		.used = SEGMENT_HEAD,
		.links = LINKS_INTACT,
	};
	return prefix;
}

void log_prefix_sweep(struct block_log *log)
{
	(void)log->disk.ops->remove(log->disk.context, SPOOL_NAME);
	(void)log->disk.ops->remove(log->disk.context, DRAFT_NAME);
}

void log_prefix_free(struct log_prefix **freed)
{
	struct log_prefix *prefix = *freed;

	*freed = NULL;
	if (!prefix)
		return;

	const struct disk *disk = &prefix->log->disk;
	if (prefix->spool >= 0)
		disk->ops->close(disk->context, prefix->spool);
	log_prefix_sweep(prefix->log);
	free(prefix);
}

bool log_prefix_is_full(const struct log_prefix *prefix)
{
	return prefix->segment.first == 1 ||
	       prefix->segment.used + RECORD_SPAN_MAX >
		       prefix->log->segment_size;
}

/* Write `size` bytes of prefix->record at *offset, and advance the offset. */
static int append(
	struct log_prefix *prefix, int file, uint64_t *offset, size_t size)
{
	const struct disk *disk = &prefix->log->disk;
	int error = disk_write(disk, file, prefix->record, size, *offset);

	*offset += size;
	if (!error && *offset % SYNC_BYTES < size)
		error = disk->ops->sync(disk->context, file);
	return error;
}

int log_prefix_add(struct log_prefix *prefix, struct view block)
{
	const struct disk *disk = &prefix->log->disk;
	struct segment *segment = &prefix->segment;
	struct record_head head = {
		.size = (uint32_t)block.size,
		.height = segment->first - 1,
		.generation = segment->generation,
	};
	uint32_t span = record_span(head.size);

	CHECK(!log_prefix_is_full(prefix));
	CHECK(block.size > 0 && block.size <= LOG_BLOCK_MAX);
	if (prefix->spool < 0)
		prefix->spool =
			disk->ops->open(disk->context, SPOOL_NAME, true);
	if (prefix->spool < 0)
		return prefix->spool;

	segment->first--;
	segment->count++;
	segment->used += span;
	record_write(prefix->record, &head, prefix->salt, block.data);
	memcpy(prefix->record + span, prefix->record, RECORD_HEAD);
	return append(
		prefix, prefix->spool, &prefix->spool_size, span + RECORD_HEAD);
}

/* Move the last record of the spool to prefix->spooled. */
static int unspool(struct log_prefix *prefix, struct record_head *head)
{
	const struct disk *disk = &prefix->log->disk;
	uint8_t *bytes = prefix->spooled;

	prefix->spool_size -= RECORD_HEAD;
	int error = disk_read(
		disk, prefix->spool, bytes, RECORD_HEAD, prefix->spool_size);
	if (error || !record_read_head(head, bytes, prefix->salt))
		return error ? error : -EBADMSG;

	uint32_t span = record_span(head->size);
	prefix->spool_size -= span;
	error = disk_read(disk, prefix->spool, bytes, span, prefix->spool_size);
	if (!error && !record_is_valid(bytes, prefix->salt, bytes + RECORD_HEAD,
			      bytes + RECORD_HEAD + head->size))
		return -EBADMSG;
	return error;
}

static int write_segment(struct log_prefix *prefix, int file)
{
	uint8_t link[RECORD_LINK] = {0};
	uint64_t offset = 0;

	segment_encode_head(
		prefix->record, &prefix->segment, link, prefix->salt);
	int error = append(prefix, file, &offset, SEGMENT_HEAD);

	for (uint64_t i = 0; i < prefix->segment.count && !error; i++) {
		struct record_head head;

		error = unspool(prefix, &head);
		if (error)
			break;
		memcpy(head.link, link, RECORD_LINK);
		record_write(prefix->record, &head, prefix->salt,
			prefix->spooled + RECORD_HEAD);
		memcpy(link, head.sum, RECORD_LINK);
		error = append(prefix, file, &offset, record_span(head.size));
	}
	return error;
}

int log_prefix_finish(struct log_prefix *prefix)
{
	const struct disk *disk = &prefix->log->disk;
	struct segment *segment = &prefix->segment;

	CHECK(segment->count > 0);
	/* A peer decides how short a prefix is, so reserve no more. */
	segment->size = segment->used + record_span(LOG_BLOCK_MAX);
	if (segment->size > prefix->log->segment_size)
		segment->size = prefix->log->segment_size;
	int file = disk->ops->open(disk->context, DRAFT_NAME, true);
	if (file < 0)
		return file;

	int error = disk->ops->reserve(disk->context, file, segment->size);
	if (!error)
		error = write_segment(prefix, file);
	if (!error)
		error = disk->ops->sync(disk->context, file);
	disk->ops->uncache(disk->context, file, segment->size);
	disk->ops->close(disk->context, file);

	/* Deleting a large file takes a while, so this thread does it. */
	disk->ops->close(disk->context, prefix->spool);
	prefix->spool = -1;
	(void)disk->ops->remove(disk->context, SPOOL_NAME);
	return error;
}

/* The segment counts from the moment at which the vote file has the new base.
 * Before that, block_log_open removes it. */
void block_log_prepend(struct block_log *log, const struct log_prefix *prefix)
{
	const struct segment *segment = &prefix->segment;
	char name[DISK_NAME_MAX];

	CHECK(segment->size > 0);
	if (log->segment_count == 0 ||
		log->segments[0].first != segment->first + segment->count ||
		log->segments[0].generation != segment->generation)
		return;

	segment_name(name, segment);
	int error = log->disk.ops->rename(log->disk.context, DRAFT_NAME, name);
	if (!error)
		error = log->disk.ops->sync_names(log->disk.context);
	if (error)
		disk_failed(&log->disk, "making", name, error);
	log->vote_file.data.base = segment->first - 1;
	vote_file_save(&log->vote_file);

	block_log_lock(log);
	block_log_add_segment(log, segment);
	memmove(log->segments + 1, log->segments,
		(log->segment_count - 1) * sizeof(*segment));
	log->segments[0] = *segment;
	if (log->damaged <= log->base)
		log->damaged = 0;
	if (log->unverified <= log->base)
		log->unverified = 0;
	log->base = segment->first - 1;
	memset(log->hints, 0, sizeof(log->hints));
	block_log_unlock(log);
}
