/* store/block_log_read.c -- read a block by its height, from any thread.
 *
 * A reader does not hold the lock while it waits for the disk. So the writer
 * may remove the block during the read. A reader that finds damage tries again
 * if blocks were removed meanwhile.
 */
#include <errno.h>

#include "store/block_log_state.h"

/* Position of a block in the log's files, valid until blocks are removed. */
struct log_position {
	char name[DISK_NAME_MAX];
	uint32_t offset, span;
	uint64_t removals;
};

static bool find_position(
	const struct block_log *log, uint64_t height, struct log_position *out)
{
	const struct segment *segment;
	size_t low = 0;
	size_t high = log->segment_count;
	uint32_t i;

	if (height <= log->base || height > log->tip)
		return false;
	while (high - low > 1) {
		size_t middle = low + (high - low) / 2;

		if (log->segments[middle].first <= height)
			low = middle;
		else
			high = middle;
	}
	segment = &log->segments[low];
	i = (uint32_t)(height - segment->first);
	segment_name(out->name, segment);
	out->offset = segment->offsets[i];
	out->span = segment_end(segment, i) - out->offset;
	out->removals = log->removals;
	return true;
}

static enum err read_block(const struct block_log *log,
	const struct log_position *from, uint64_t height, uint8_t *block,
	size_t *size)
{
	const struct disk *disk = &log->disk;
	uint8_t bytes[RECORD_HEAD];
	uint8_t padding[RECORD_ALIGN];
	struct record_head head;
	enum err err = ERR_DAMAGED;
	uint32_t padding_size;
	int file;

	/* Open the file for each read: there can be more segments than a
	 * process can have open files, and a removed segment needs no special
	 * case. */
	file = disk->ops->open(disk->context, from->name, false);
	if (file < 0)
		return file == -ENOENT || file == -EIO ? ERR_DAMAGED : ERR_IO;
	if (disk_read(disk, file, bytes, sizeof(bytes), from->offset) != 0 ||
		!record_read_head(&head, bytes, log->vote_file.data.salt) ||
		head.height != height || record_span(head.size) != from->span)
		goto out;
	padding_size = from->span - RECORD_HEAD - head.size;
	if (disk_read(disk, file, block, head.size,
		    from->offset + RECORD_HEAD) != 0 ||
		disk_read(disk, file, padding, padding_size,
			from->offset + from->span - padding_size) != 0 ||
		!record_is_valid(
			bytes, log->vote_file.data.salt, block, padding))
		goto out;
	*size = head.size;
	err = ERR_OK;
out:
	disk->ops->close(disk->context, file);
	return err;
}

enum err block_log_read(
	struct block_log *log, uint64_t height, uint8_t *out, size_t *size)
{
	for (;;) {
		struct log_position position;
		bool changed;
		bool here;
		enum err err;

		block_log_lock(log);
		here = find_position(log, height, &position);
		block_log_unlock(log);
		if (!here)
			return ERR_NOT_FOUND;
		err = read_block(log, &position, height, out, size);
		if (err != ERR_DAMAGED)
			return err;
		/* If the writer has removed blocks during the read, try
		 * again. */
		block_log_lock(log);
		changed = log->removals != position.removals;
		block_log_unlock(log);
		if (!changed)
			return ERR_DAMAGED;
	}
}
