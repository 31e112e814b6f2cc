/* store/block_log.c -- blocks on disk in order of height, and the engine's
 * record (Raft: term and vote).
 *
 * An append costs one write, and a group of appends shares one fdatasync. Space
 * is reserved one segment at a time, and filled with zeros 1 MiB at a time
 * before it is used. Without the zeros, a sync would also have to write the
 * file system's metadata, which takes nearly twice as long.
 */
#include "store/block_log.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "store/block_log_state.h"

enum { ZERO_AHEAD = 1 << 20 };

void block_log_lock(const struct block_log *log)
{
	CHECK(pthread_mutex_lock((pthread_mutex_t *)&log->lock) == 0);
}

void block_log_unlock(const struct block_log *log)
{
	CHECK(pthread_mutex_unlock((pthread_mutex_t *)&log->lock) == 0);
}

static struct segment *last_segment(struct block_log *log)
{
	return log->segment_count ? &log->segments[log->segment_count - 1]
				  : NULL;
}

static _Noreturn void failed(
	const struct block_log *log, const char *what, int error)
{
	char name[DISK_NAME_MAX] = "";

	if (log->segment_count)
		segment_name(name, &log->segments[log->segment_count - 1]);
	disk_failed(&log->disk, what, name, error);
}

static void sync_file(struct block_log *log)
{
	int error = log->disk.ops->sync(log->disk.context, log->file);

	if (error)
		failed(log, "fdatasync", error);
}

void block_log_add_segment(struct block_log *log, const struct segment *segment)
{
	if (log->segment_count == log->segment_capacity) {
		size_t capacity =
			log->segment_capacity ? 2 * log->segment_capacity : 16;

		log->segments = realloc(
			log->segments, capacity * sizeof(*log->segments));
		CHECK(log->segments);
		log->segment_capacity = capacity;
	}
	log->segments[log->segment_count++] = *segment;
}

size_t block_log_find_segment(const struct block_log *log, uint64_t height)
{
	size_t low = 0;
	size_t high = log->segment_count;

	while (high - low > 1) {
		size_t middle = low + (high - low) / 2;

		if (log->segments[middle].first <= height)
			low = middle;
		else
			high = middle;
	}
	return low;
}

void block_log_free(struct block_log *log)
{
	free(log->segments);
	if (log->file >= 0)
		log->disk.ops->close(log->disk.context, log->file);
	if (log->vote_file.file >= 0)
		vote_file_close(&log->vote_file);
	pthread_mutex_destroy(&log->lock);
	free(log);
}

void block_log_close(struct block_log **log)
{
	struct disk disk;

	if (!*log)
		return;
	block_log_sync(*log);
	if ((*log)->vote_file.file >= 0) /* not if it is linked */
		vote_file_save(&(*log)->vote_file);
	disk = (*log)->disk;
	block_log_free(*log);
	disk.ops->shut(disk.context);
	*log = NULL;
}

uint64_t block_log_base(const struct block_log *log)
{
	uint64_t base;

	block_log_lock(log);
	base = log->base;
	block_log_unlock(log);
	return base;
}

uint64_t block_log_tip(const struct block_log *log)
{
	uint64_t tip;

	block_log_lock(log);
	tip = log->tip;
	block_log_unlock(log);
	return tip;
}

/* Start a new segment file. Sync the old one first: then block_log_sync has to
 * sync only one file, and a segment proves that all blocks before it were
 * durable. */
static void roll(struct block_log *log)
{
	struct segment segment = {
		.first = log->tip + 1,
		.generation = log->vote_file.data.generation,
		.size = log->segment_size,
		.links = LINKS_INTACT,
	};

	block_log_sync(log);
	if (log->file >= 0)
		log->disk.ops->close(log->disk.context, log->file);
	log->file = segment_make(
		&segment, &log->disk, log->link, log->vote_file.data.salt);
	log->zeroed = segment.used;
	block_log_lock(log);
	block_log_add_segment(log, &segment);
	block_log_unlock(log);
}

void block_log_append(struct block_log *log, uint64_t height, struct view block)
{
	struct segment *segment = last_segment(log);
	struct record_head head = {
		.size = (uint32_t)block.size,
		.height = height,
		.durable = log->synced,
		.generation = log->vote_file.data.generation,
	};
	uint32_t span;
	uint32_t end;
	int error = 0;

	CHECK(height == log->tip + 1);
	CHECK(block.size > 0 && block.size <= LOG_BLOCK_MAX);
	span = record_span(head.size);
	if (!segment || segment->size - segment->used < span) {
		roll(log);
		segment = last_segment(log);
		head.durable = log->synced;
	}
	memcpy(head.link, log->link, RECORD_LINK);
	record_write(log->buffer, &head, log->vote_file.data.salt, block.data);
	end = segment->used + span;
	if (end > log->zeroed) {
		uint32_t left = segment->size - end;

		log->zeroed = end + (left < ZERO_AHEAD ? left : ZERO_AHEAD);
		error = disk_write_zeros(
			&log->disk, log->file, log->zeroed - end, end);
	}
	if (!error)
		error = disk_write(&log->disk, log->file, log->buffer, span,
			segment->used);
	if (error)
		failed(log, "write", error);
	memcpy(log->link, head.sum, RECORD_LINK);
	block_log_lock(log);
	log->hints[height % LOG_HINTS] =
		(struct log_hint){height, segment->used};
	segment->used = end;
	segment->count++;
	log->tip = height;
	block_log_unlock(log);
}

void block_log_sync(struct block_log *log)
{
	struct vote_data *data = &log->vote_file.data;

	if (log->synced == log->tip)
		return;
	sync_file(log);
	log->synced = log->tip;
	data->acked = log->synced;
	if (data->lost_tip <= log->synced)
		data->lost_tip = 0;
	vote_file_save_async(&log->vote_file);
}

void block_log_remove_segments(
	struct block_log *log, struct segment *segments, size_t count)
{
	int error = 0;

	for (size_t i = 0; i < count && !error; i++) {
		char name[DISK_NAME_MAX];

		segment_name(name, &segments[i]);
		error = log->disk.ops->remove(log->disk.context, name);
	}
	if (!error)
		error = log->disk.ops->sync_names(log->disk.context);
	if (error)
		failed(log, "removing segments", error);
}

/* Open a segment for appending, let it end with the block at `height`, and read
 * the checksum of that block. */
static void reopen(
	struct block_log *log, struct segment *segment, uint64_t height)
{
	struct segment_walk walk = {.disk = &log->disk, .rules = log->rules};
	struct segment kept = *segment;
	struct record_head head;
	char name[DISK_NAME_MAX];
	uint32_t offset = 0;

	segment_name(name, segment);
	walk.file = log->disk.ops->open(log->disk.context, name, false);
	if (walk.file < 0)
		disk_failed(&log->disk, "open", name, walk.file);
	if (segment_walk_head(&walk, &kept, false)) {
		segment->size = kept.size;
		offset = segment_seek(&walk, segment, height, &head);
	}
	if (offset == 0)
		disk_failed(&log->disk, "read", name, -EBADMSG);

	segment->used = offset + record_span(head.size);
	segment->count = height - segment->first + 1;
	if (segment->links == LINKS_BROKEN) /* the bad link may be gone */
		segment->links = LINKS_UNKNOWN;
	log->file = walk.file;
	log->zeroed = segment->used;
	memcpy(log->link, head.sum, RECORD_LINK);
}

struct segment_rules block_log_rules(const struct block_log *log)
{
	const struct vote_data *data = &log->vote_file.data;
	struct segment_rules rules = {
		.salt = data->salt,
		.cut = data->cut,
		.generation = data->generation,
	};

	memcpy(rules.cut_link, data->cut_link, RECORD_LINK);
	return rules;
}

/* Let the readers see a log of the blocks (base, height], which ends with
 * `last` in its first `kept` segments. */
static void publish_cut(struct block_log *log, uint64_t base, uint64_t height,
	size_t kept, const struct segment *last)
{
	block_log_lock(log);
	log->segment_count = kept;
	if (kept > 0)
		log->segments[kept - 1] = *last;
	log->base = base;
	log->tip = height;
	log->removals++;
	log->rules = block_log_rules(log);
	if (log->unverified > height)
		log->unverified = height;
	if (log->damaged > height)
		log->damaged = 0;
	memset(log->hints, 0, sizeof(log->hints));
	block_log_unlock(log);
}

/*~ A power failure must not undo half of a truncation: no removed block may
 * reappear on top of newer blocks. So the truncation takes effect at one
 * moment, when the vote file (vote_file.h) is saved. From then on, a block
 * above `height` is valid only if it has the new generation, even if old blocks
 * are still on the disk.
 *
 * Afterwards the space of the old blocks is filled with zeros, durably before
 * the next append. The zeros let block_log_open distinguish a torn record from
 * a damaged one. */
void block_log_cut(struct block_log *log, uint64_t base, uint64_t height)
{
	struct vote_data *data = &log->vote_file.data;
	struct segment last = {.used = 0};
	size_t count = log->segment_count;
	size_t kept = 0;

	if (log->file >= 0)
		log->disk.ops->close(log->disk.context, log->file);
	log->file = -1;
	memset(log->link, 0, sizeof(log->link));

	uint32_t end = 0;
	if (height > base) {
		block_log_lock(log);
		kept = block_log_find_segment(log, height) + 1;
		last = log->segments[kept - 1];
		block_log_unlock(log);
		end = last.used;
		reopen(log, &last, height);
		if (end == 0)
			end = last.size;
	}

	data->generation++;
	data->cut = height;
	memcpy(data->cut_link, log->link, RECORD_LINK);
	data->base = base;
	data->acked = height;
	vote_file_save(&log->vote_file);
	publish_cut(log, base, height, kept, &last);

	if (end > last.used) {
		int error = disk_write_zeros(
			&log->disk, log->file, end - last.used, last.used);

		if (error)
			failed(log, "write", error);
		sync_file(log);
	}
	if (kept < count)
		block_log_remove_segments(
			log, log->segments + kept, count - kept);
	log->synced = height;
}

void block_log_truncate(struct block_log *log, uint64_t height)
{
	CHECK(height >= log->base && height <= log->tip);
	if (height == log->tip)
		return;
	/* Sync first: block_log_cut records that all blocks up to `height` are
	 * on disk. */
	if (log->synced < height)
		block_log_sync(log);
	block_log_cut(log, log->base, height);
}

static void mark_tip_lost(struct block_log *log)
{
	struct vote_data *data = &log->vote_file.data;

	if (data->lost_tip < log->tip)
		data->lost_tip = log->tip;
}

void block_log_discard(struct block_log *log, uint64_t height)
{
	CHECK(height >= log->base && height <= log->tip);
	if (height == log->tip)
		return;
	block_log_sync(log);
	mark_tip_lost(log);
	block_log_cut(log, log->base, height);
}

static uint64_t sum_bytes(const struct block_log *log)
{
	uint64_t bytes = 0;

	for (size_t i = 0; i < log->segment_count; i++)
		bytes += log->segments[i].size;
	return bytes;
}

uint64_t block_log_bytes(const struct block_log *log)
{
	uint64_t bytes;

	block_log_lock(log);
	bytes = sum_bytes(log);
	block_log_unlock(log);
	return bytes;
}

uint64_t block_log_surplus(const struct block_log *log, uint64_t bytes_max)
{
	uint64_t height;
	uint64_t bytes;
	size_t i = 0;

	block_log_lock(log);
	height = log->base;
	bytes = sum_bytes(log);
	for (; bytes > bytes_max && i + 1 < log->segment_count; i++) {
		bytes -= log->segments[i].size;
		height = log->segments[i + 1].first - 1;
	}
	block_log_unlock(log);
	return height;
}

void block_log_compact(struct block_log *log, uint64_t height)
{
	struct segment *gone;
	size_t count = 0;

	while (count + 1 < log->segment_count &&
		log->segments[count + 1].first <= height + 1)
		count++;
	if (count == 0)
		return;
	log->vote_file.data.base = log->segments[count].first - 1;
	vote_file_save(&log->vote_file);
	gone = malloc(count * sizeof(*gone));
	CHECK(gone);
	block_log_lock(log);
	memcpy(gone, log->segments, count * sizeof(*gone));
	log->segment_count -= count;
	memmove(log->segments, log->segments + count,
		log->segment_count * sizeof(*log->segments));
	log->base = log->vote_file.data.base;
	log->removals++;
	block_log_unlock(log);
	block_log_remove_segments(log, gone, count);
	free(gone);
}

void block_log_reset(struct block_log *log, uint64_t height)
{
	block_log_cut(log, height, height);
}

void block_log_begin(struct block_log *log, uint64_t base)
{
	if (log->segment_count == 0 && log->base == base)
		roll(log);
}

void block_log_clear(struct block_log *log)
{
	mark_tip_lost(log);
	block_log_cut(log, 0, 0);
}

void block_log_save_vote(struct block_log *log, struct view record)
{
	struct vote_data *data = &log->vote_file.data;

	CHECK(record.size <= VOTE_RECORD_MAX);
	if (record.size > 0)
		memcpy(data->record, record.data, record.size);
	data->record_size = (uint32_t)record.size;
	vote_file_save(&log->vote_file);
}

size_t block_log_load_vote(
	const struct block_log *log, uint8_t out[LOG_VOTE_MAX])
{
	const struct vote_data *data = &log->vote_file.data;

	memcpy(out, data->record, data->record_size);
	return data->record_size;
}

struct disk_space block_log_disk_space(const struct block_log *log)
{
	struct disk_space space;

	/* Treat an unknown disk usage as full, because refusing work is
	 * safe. */
	if (log->disk.ops->space(log->disk.context, &space) != 0)
		return (struct disk_space){.used_percent = 100};
	return space;
}

uint64_t block_log_lost_tip(const struct block_log *log)
{
	uint64_t lost_tip = log->vote_file.data.lost_tip;

	return lost_tip > log->tip ? lost_tip : 0;
}

bool block_log_must_recover(const struct block_log *log)
{
	return log->vote_file.data.must_recover;
}

bool block_log_is_copy(const struct block_log *log)
{
	return log->vote_file.data.is_copy;
}

void block_log_set_recovered(struct block_log *log)
{
	log->vote_file.data.must_recover = false;
	log->vote_file.data.is_copy = false;
	log->vote_file.data.lost_tip = 0;
	vote_file_save(&log->vote_file);
}

struct key block_log_owner(const struct block_log *log)
{
	return log->vote_file.data.owner;
}

void block_log_set_owner(struct block_log *log, const struct key *owner)
{
	log->vote_file.data.owner = *owner;
	vote_file_save(&log->vote_file);
}

void block_log_settle_backup(struct block_log *log)
{
	struct vote_data *data = &log->vote_file.data;

	if (data->restored_next == RESTORED_AT_TIP) {
		data->restored_next = block_log_tip(log) + 1;
		vote_file_save(&log->vote_file);
	}
	if (data->backup.round == 0 || data->is_copy)
		return;
	if (data->is_restoring)
		data->restored = data->backup;
	data->is_restoring = false;
	data->backup = (struct restored){.round = 0};
	vote_file_save(&log->vote_file);
}

struct restored block_log_restored(const struct block_log *log)
{
	return log->vote_file.data.restored;
}

uint64_t block_log_restored_next(const struct block_log *log)
{
	return log->vote_file.data.restored_next;
}
