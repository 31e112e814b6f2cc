/* store/segment.c -- create, read and classify the files of the log. */
#include "store/segment.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/integers.h"
#include "store/log_format.h"

#define NAME_NEW "segment.new"

enum {
	AT_MAGIC = 0,
	AT_SIZE = 4,
	AT_FIRST = 8,
	AT_GENERATION = 16,
	AT_LINK = 24,
	AT_SALT = 32,
	PROBE_BYTES = 1 << 14, /* a search reads so much at once */
	ESTIMATES_MAX = 6,     /* then a search halves its range */
};

void segment_name(char out[DISK_NAME_MAX], const struct segment *segment)
{
	snprintf(out, DISK_NAME_MAX, "%016" PRIu64 "-%08" PRIu64 ".log",
		segment->first, segment->generation);
}

bool segment_parse_name(struct segment *out, const char *name)
{
	struct segment parsed = {.used = 0};
	char again[DISK_NAME_MAX];
	char *end;

	parsed.first = strtoull(name, &end, 10);
	if (*end != '-')
		return false;
	/* strtoull accepts spaces and signs, too. So write the name again, and
	 * compare. */
	parsed.generation = strtoull(end + 1, NULL, 10);
	segment_name(again, &parsed);
	if (strcmp(name, again) != 0)
		return false;
	*out = parsed;
	return true;
}

void segment_encode_head(uint8_t head[SEGMENT_HEAD],
	const struct segment *segment, const uint8_t link[RECORD_LINK],
	const uint8_t salt[RECORD_SALT])
{
	memset(head, 0, SEGMENT_HEAD);
	little_put32(head + AT_MAGIC, SEGMENT_MAGIC);
	little_put32(head + AT_SIZE, segment->size);
	little_put64(head + AT_FIRST, segment->first);
	little_put64(head + AT_GENERATION, segment->generation);
	memcpy(head + AT_LINK, link, RECORD_LINK);
	memcpy(head + AT_SALT, salt, RECORD_SALT);
	head_set_checksum(head, salt);
}

int segment_make(struct segment *segment, const struct disk *disk,
	const uint8_t link[RECORD_LINK], const uint8_t salt[RECORD_SALT])
{
	uint8_t head[SEGMENT_HEAD];
	char name[DISK_NAME_MAX];
	int error;
	int file;

	segment_encode_head(head, segment, link, salt);
	segment_name(name, segment);
	/* Remove the file that an interrupted call may have left. */
	(void)disk->ops->remove(disk->context, NAME_NEW);
	file = disk->ops->open(disk->context, NAME_NEW, true);
	if (file < 0)
		disk_failed(disk, "making", name, file);
	do
		error = disk->ops->reserve(disk->context, file, segment->size);
	while (error == -EINTR);
	if (!error)
		error = disk_write(disk, file, head, sizeof(head), 0);
	if (!error)
		error = disk->ops->sync(disk->context, file);
	if (!error)
		error = disk->ops->rename(disk->context, NAME_NEW, name);
	if (!error)
		error = disk->ops->sync_names(disk->context);
	if (error)
		disk_failed(disk, "making", name, error);
	segment->used = SEGMENT_HEAD;
	return file;
}

/* Return `need` bytes of the file at `offset`, or NULL if they cannot be read.
 * `limit` is the size of the file. `want` is how many bytes to read if the
 * needed ones are not in walk->window yet. */
static const uint8_t *window(struct segment_walk *walk, uint32_t limit,
	uint32_t offset, uint32_t need, uint32_t want)
{
	uint32_t size;

	if (offset >= walk->window_at &&
		offset + need <= walk->window_at + walk->window_size)
		return walk->window + (offset - walk->window_at);
	if (offset > limit || need > limit - offset)
		return NULL;
	size = want > need ? want : need;
	if (size > limit - offset)
		size = limit - offset;
	walk->window_size = 0;
	if (disk_read(walk->disk, walk->file, walk->window, size, offset) !=
		0) {
		/* The unreadable sector may be after the needed bytes: read
		 * only these. */
		size = need;
		if (disk_read(walk->disk, walk->file, walk->window, size,
			    offset) != 0)
			return NULL;
	}
	walk->window_at = offset;
	walk->window_size = size;
	return walk->window;
}

/* True if a segment with this link follows the record that was read last. A
 * segment that once began the log has a link of zeros. Only a prefix
 * (log_prefix.h) has records of the same generation before such a segment. */
static bool segment_follows(const struct segment_walk *walk,
	const struct segment *segment, const uint8_t link[RECORD_LINK])
{
	return memcmp(link, walk->link, RECORD_LINK) == 0 ||
	       (bytes_are_zero(link, RECORD_LINK) &&
		       walk->generation == segment->generation);
}

bool segment_walk_head(
	struct segment_walk *walk, struct segment *segment, bool check_link)
{
	uint8_t head[SEGMENT_HEAD];
	uint32_t size;

	walk->window_size = 0;
	if (disk_read(walk->disk, walk->file, head, sizeof(head), 0) != 0 ||
		!head_is_valid(head, walk->rules.salt))
		return false;
	size = little_get32(head + AT_SIZE);
	if (little_get32(head + AT_MAGIC) != SEGMENT_MAGIC ||
		little_get64(head + AT_FIRST) != segment->first ||
		little_get64(head + AT_GENERATION) != segment->generation ||
		size < SEGMENT_SIZE_MIN || size > SEGMENT_SIZE_MAX)
		return false;
	if (check_link && !segment_follows(walk, segment, head + AT_LINK))
		return false;
	memcpy(walk->link, head + AT_LINK, RECORD_LINK);
	segment->size = size;
	segment->used = SEGMENT_HEAD;
	segment->count = 0;
	return true;
}

enum err segment_precedes(
	const struct segment_walk *walk, const struct segment *next)
{
	const struct disk *disk = walk->disk;
	struct segment_walk onward = *walk;
	struct segment segment = *next;
	char name[DISK_NAME_MAX];

	segment_name(name, next);
	onward.file = disk->ops->open(disk->context, name, false);
	/* A lack of file descriptors says nothing about the file. */
	if (onward.file < 0)
		return onward.file == -EMFILE || onward.file == -ENFILE
			       ? ERR_IO
			       : ERR_DAMAGED;

	bool follows = segment_walk_head(&onward, &segment, true);
	disk->ops->close(disk->context, onward.file);
	return follows ? ERR_OK : ERR_DAMAGED;
}

bool segment_rules_allow(
	const struct segment_rules *rules, const struct record_head *head)
{
	if (head->height == rules->cut &&
		!bytes_are_zero(rules->cut_link, RECORD_LINK))
		return memcmp(head->sum, rules->cut_link, RECORD_LINK) == 0;
	return head->height > rules->cut
		       ? head->generation == rules->generation
		       : head->generation <= rules->generation;
}

/* True if this is the head of the record at `height`, it follows the last valid
 * record, and no truncation has removed it. */
static bool head_follows(const struct segment_walk *walk,
	const struct record_head *head, uint64_t height)
{
	return head->height == height &&
	       memcmp(head->link, walk->link, RECORD_LINK) == 0 &&
	       segment_rules_allow(&walk->rules, head);
}

bool segment_walk_record(struct segment_walk *walk, struct segment *segment)
{
	const uint8_t *at = window(walk, segment->size, segment->used,
		RECORD_HEAD, SEGMENT_WINDOW);
	struct record_head head;

	if (!at || !record_read_head(&head, at, walk->rules.salt) ||
		!head_follows(walk, &head, segment->first + segment->count))
		return false;

	uint32_t span = record_span(head.size);
	at = window(walk, segment->size, segment->used, span, SEGMENT_WINDOW);
	if (!at || !record_is_valid(at, walk->rules.salt, at + RECORD_HEAD,
			   at + RECORD_HEAD + head.size))
		return false;

	memcpy(walk->link, head.sum, RECORD_LINK);
	walk->generation = head.generation;
	segment->used += span;
	segment->count++;
	return true;
}

bool segment_walk_links(
	struct segment_walk *walk, const struct segment *segment)
{
	uint8_t buffer[PROBE_BYTES];
	struct segment_walk heads = *walk;
	struct segment read = *segment;
	struct record_head head;

	heads.window = buffer;
	if (!segment_walk_head(&heads, &read, false))
		return false;

	for (; read.count < segment->count; read.count++) {
		const uint8_t *at = window(
			&heads, read.size, read.used, RECORD_HEAD, PROBE_BYTES);

		if (!at || !record_read_head(&head, at, heads.rules.salt) ||
			!head_follows(&heads, &head, read.first + read.count))
			return false;
		memcpy(heads.link, head.sum, RECORD_LINK);
		heads.generation = head.generation;
		read.used += record_span(head.size);
	}
	memcpy(walk->link, heads.link, RECORD_LINK);
	walk->generation = heads.generation;
	return true;
}

/* ---- searching for a record ---- */

/* The wanted record begins in [from, to). The records there have heights in
 * [low, high). */
struct search_range {
	uint32_t from, to;
	uint64_t low, high;
};

/* Return the offset of the first valid head in [from, to); 0: none. Look across
 * one damaged record, but no further: a file can end in 64 MiB of zeros. */
static uint32_t find_head(struct segment_walk *walk, uint32_t limit,
	uint32_t from, uint32_t to, struct record_head *out)
{
	if (to - from > 2 * RECORD_SPAN_MAX)
		to = from + 2 * RECORD_SPAN_MAX;

	for (uint32_t at = from; at < to; at += RECORD_ALIGN) {
		const uint8_t *bytes =
			window(walk, limit, at, RECORD_HEAD, PROBE_BYTES);

		if (!bytes)
			return 0;
		if (record_read_head(out, bytes, walk->rules.salt))
			return at;
	}
	return 0;
}

/* Return where to read next: in the middle of the range, or a little before the
 * place that the record has if all records are of one size. */
static uint32_t choose_probe(
	const struct search_range *range, uint64_t height, bool estimates)
{
	uint64_t bytes = range->to - range->from, skip = bytes / 2;

	if (height == range->low || bytes <= PROBE_BYTES)
		return range->from;
	if (estimates && height < range->high &&
		range->high - range->low <= UINT32_MAX) {
		skip = bytes * (height - range->low) /
		       (range->high - range->low);
		skip = skip > PROBE_BYTES / 2 ? skip - PROBE_BYTES / 2 : 0;
	}
	return range->from + (uint32_t)(skip - skip % RECORD_ALIGN);
}

/* The records are sorted and aligned, so a segment needs no table of offsets.
 * No block can contain a valid head, because its author lacks the log's salt.
 */
uint32_t segment_seek(const struct segment_walk *walk,
	const struct segment *segment, uint64_t height, struct record_head *out)
{
	uint8_t buffer[PROBE_BYTES];
	struct segment_walk probe = *walk;
	uint32_t end = segment->used ? segment->used : segment->size;
	struct search_range range = {SEGMENT_HEAD, end, segment->first,
		segment->first + segment->count};
	unsigned probes = 0;

	probe.window = buffer;
	probe.window_at = probe.window_size = 0;
	while (range.from < range.to) {
		uint32_t from = range.from;

		/* Use up the bytes that were read, before reading others. */
		if (from - probe.window_at >= probe.window_size)
			from = choose_probe(
				&range, height, probes++ < ESTIMATES_MAX);

		uint32_t at = find_head(&probe, end, from, range.to, out);
		if (at == 0) {
			range.to = from;
		} else if (out->height > height) {
			range.to = from;
			range.high = out->height;
		} else if (out->height < height) {
			range.from = at + record_span(out->size);
			range.low = out->height + 1;
		} else {
			return record_span(out->size) <= end - at ? at : 0;
		}
	}
	return 0;
}

/* ---- the end of the last segment ---- */

/* Classify the invalid record at segment->used: was it ever complete? */
static enum segment_tail classify_record(
	struct segment_walk *walk, const struct segment *segment)
{
	uint64_t height = segment->first + segment->count;
	uint32_t left = segment->size - segment->used;
	struct record_head head;
	const uint8_t *at;
	uint32_t span;

	if (left < RECORD_HEAD)
		return TAIL_EMPTY;
	at = window(walk, segment->size, segment->used, RECORD_HEAD,
		SEGMENT_WINDOW);
	if (!at)
		return TAIL_UNREADABLE;
	if (bytes_are_zero(at, RECORD_HEAD))
		return TAIL_EMPTY;
	if (!record_read_head(&head, at, walk->rules.salt))
		return head_is_torn(at) ? TAIL_TORN : TAIL_ROT;
	if (head.generation < walk->rules.generation &&
		height > walk->rules.cut)
		return TAIL_OLD;
	span = record_span(head.size);
	if (!head_follows(walk, &head, height) || span > left)
		return TAIL_ROT;
	at = window(walk, segment->size, segment->used, span, SEGMENT_WINDOW);
	if (!at)
		return TAIL_UNREADABLE;
	return record_is_torn(at, span, segment->used) ? TAIL_TORN : TAIL_ROT;
}

struct segment_tail_info segment_check_tail(
	struct segment_walk *walk, const struct segment *segment)
{
	struct segment_tail_info out = {.dirty = segment->used};

	out.tail = classify_record(walk, segment);
	for (uint32_t at = segment->used; at < segment->size;
		at += RECORD_ALIGN) {
		uint32_t left = segment->size - at;
		uint32_t need = left < RECORD_ALIGN ? left : RECORD_ALIGN;
		const uint8_t *bytes =
			window(walk, segment->size, at, need, SEGMENT_WINDOW);
		struct record_head head;

		if (!bytes) {
			out.tail = TAIL_UNREADABLE;
			break;
		}
		if (bytes_are_zero(bytes, need))
			continue;
		out.dirty = at + need;
		if (need < RECORD_HEAD ||
			!record_read_head(&head, bytes, walk->rules.salt) ||
			head.generation != walk->rules.generation)
			continue;
		if (head.durable > out.durable)
			out.durable = head.durable;
	}
	return out;
}

uint64_t segment_highest(const struct disk *disk, int file)
{
	uint8_t start[SEGMENT_HEAD];
	uint8_t bytes[1 << 12];
	int64_t size = disk->ops->size(disk->context, file);
	uint64_t highest = 0;

	if (size < SEGMENT_HEAD ||
		disk_read(disk, file, start, sizeof(start), 0) != 0 ||
		!head_is_valid(start, start + AT_SALT))
		return 0;
	for (int64_t at = 0; at < size; at += (int64_t)sizeof(bytes)) {
		size_t part = size - at < (int64_t)sizeof(bytes)
				      ? (size_t)(size - at)
				      : sizeof(bytes);

		if (disk_read(disk, file, bytes, part, (uint64_t)at) != 0)
			break;
		for (size_t i = 0; i + RECORD_HEAD <= part; i += RECORD_ALIGN) {
			struct record_head head;

			if (record_read_head(
				    &head, bytes + i, start + AT_SALT) &&
				head.height > highest)
				highest = head.height;
		}
	}
	return highest;
}
