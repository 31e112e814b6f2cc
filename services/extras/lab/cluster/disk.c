/* lab/cluster/disk.c -- a simulated disk: its written and its durable content.
 */
#include "disk.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "lab/world/grow.h"

/* The build for a browser has no files.c, and the compiler drops its calls. */
static bool has_files(const struct sim_disk *disk)
{
	return FILES_EXIST && disk->files != NULL;
}

static void image_clear(struct disk_image *image)
{
	image->base = 0;
	image->tip = 0;
	image->record_size = 0;
	image->must_recover = false;
}

void disk_clear(struct sim_disk *disk)
{
	image_clear(&disk->written);
	image_clear(&disk->durable);
	disk->write_count = 0;
	disk->keeps_old = false;
	disk->lost_tip = 0;
	image_clear(&disk->backup);
	memset(disk->backup_snapshots, 0, sizeof(disk->backup_snapshots));
	disk->idle_us = 0;
	disk->slow_us = 0;
	memset(disk->snapshots, 0, sizeof(disk->snapshots));
	disk->unsaved_snapshot = NULL;
}

void disk_free(struct sim_disk *disk)
{
	free(disk->written.blocks);
	free(disk->durable.blocks);
	free(disk->backup.blocks);
	free(disk->writes);
	if (has_files(disk))
		files_free(disk->files);
	memset(disk, 0, sizeof(*disk));
}

static void image_room(struct disk_image *image, uint64_t height)
{
	image->blocks = grow(image->blocks, &image->room, height + 1,
		sizeof(*image->blocks));
}

static void image_put(
	struct disk_image *image, const struct sim_block *block, bool keeps_old)
{
	uint64_t height = block->ref.header.height;
	CHECK(height > image->base && height <= image->tip + 1);
	image_room(image, height);
	if (keeps_old && height <= image->tip)
		return;
	image->blocks[height] = block;
	image->tip = height;
}

static void image_copy(struct disk_image *to, const struct disk_image *from)
{
	image_room(to, from->tip);
	to->base = from->base;
	to->tip = from->tip;
	if (from->tip > from->base)
		memcpy(to->blocks + from->base + 1,
			from->blocks + from->base + 1,
			(from->tip - from->base) * sizeof(*to->blocks));
	to->record_size = from->record_size;
	memcpy(to->record, from->record, from->record_size);
	to->must_recover = from->must_recover;
}

/* ---- comparison of the images with real files ---- */

/* The files and the durable image got the same writes, so they must be
 * equal. */
static void compare_files(struct sim_disk *disk)
{
	const struct disk_image *image = &disk->durable;
	struct files_state files;
	if (!has_files(disk))
		return;
	files_state_read(disk->files, &files);
	CHECK(files.base == image->base && files.tip == image->tip);
	CHECK(files.must_recover == image->must_recover);
	CHECK(view_equal(view_of(files.record, files.record_size),
		view_of(image->record, image->record_size)));
	CHECK(image->tip == image->base ||
		files_have_block(disk->files, image->tip,
			image->blocks[image->tip]->ref.bytes));
}

void disk_use_files(struct sim_disk *disk, uint64_t seed)
{
	CHECK(FILES_EXIST);
	if (!disk->files)
		disk->files = files_new();
	files_begin(disk->files, seed);
	compare_files(disk);
}

/* Return the block that the files have at a height: a durable one, or one from
 * a pending write. */
static const struct sim_block *find_in_files(
	struct sim_disk *disk, uint64_t height)
{
	const struct disk_image *image = &disk->durable;
	if (height > image->base && height <= image->tip &&
		files_have_block(
			disk->files, height, image->blocks[height]->ref.bytes))
		return image->blocks[height];
	for (size_t i = disk->write_count; i > 0; i--) {
		const struct disk_write *write = &disk->writes[i - 1];
		if (write->kind == WRITE_BLOCK &&
			write->block->ref.header.height == height &&
			files_have_block(
				disk->files, height, write->block->ref.bytes))
			return write->block;
	}
	return NULL;
}

/* After a crash, set the images to the content of the files. */
static void images_from_files(struct sim_disk *disk)
{
	struct disk_image *image = &disk->durable;
	struct files_state files;
	files_state_read(disk->files, &files);

	image_room(image, files.tip);
	image_room(&disk->written, files.tip);
	for (uint64_t height = files.base + 1; height <= files.tip; height++) {
		const struct sim_block *block = find_in_files(disk, height);
		CHECK(block); /* the files have only blocks that were written */
		disk->written.blocks[height] = block;
	}

	if (files.tip > files.base)
		memcpy(image->blocks + files.base + 1,
			disk->written.blocks + files.base + 1,
			(files.tip - files.base) * sizeof(*image->blocks));

	image->base = files.base;
	image->tip = files.tip;
	image->must_recover = files.must_recover;
	image->record_size = files.record_size;
	memcpy(image->record, files.record, files.record_size);
}

static void image_apply(struct disk_image *image,
	const struct disk_write *write, bool keeps_old)
{
	switch (write->kind) {
	case WRITE_BLOCK:
		image_put(image, write->block, keeps_old);
		return;
	case WRITE_RECORD:
		image->record_size = write->record_size;
		memcpy(image->record, write->record, write->record_size);
		return;
	case WRITE_CUT:
		if (image->tip > write->height)
			image->tip = write->height;
		return;
	case WRITE_RESET:
		image->base = write->height;
		image->tip = write->height;
		return;
	case WRITE_RECOVERED:
		image->must_recover = false;
		return;
	case WRITE_SYNC:
		return;
	}
}

static struct disk_write *write_add(struct sim_disk *disk, enum write_kind kind)
{
	disk->writes = grow(disk->writes, &disk->write_room,
		disk->write_count + 1, sizeof(*disk->writes));
	struct disk_write *write = &disk->writes[disk->write_count++];
	write->kind = kind;
	return write;
}

void disk_append(struct sim_disk *disk, const struct sim_block *block)
{
	struct disk_write *write = write_add(disk, WRITE_BLOCK);
	write->block = block;
	image_apply(&disk->written, write, disk->keeps_old);
}

void disk_record(struct sim_disk *disk, struct view record)
{
	CHECK(record.size <= DISK_RECORD_MAX);
	struct disk_write *write = write_add(disk, WRITE_RECORD);
	write->record_size = record.size;
	memcpy(write->record, record.data, record.size);
	image_apply(&disk->written, write, disk->keeps_old);
}

static void list(const struct sim_block **at, const struct sim_block *block)
{
	if (hash_equal(&(*at)->ref.hash, &block->ref.hash) &&
		view_equal((*at)->ref.bytes, block->ref.bytes))
		*at = block;
}

void disk_list(struct sim_disk *disk, const struct sim_block *block)
{
	uint64_t height = block->ref.header.height;
	struct disk_image *images[] = {&disk->written, &disk->durable};
	for (size_t i = 0; i < 2; i++) {
		if (height > images[i]->base && height <= images[i]->tip)
			list(&images[i]->blocks[height], block);
	}
	for (size_t i = 0; i < disk->write_count; i++) {
		if (disk->writes[i].kind == WRITE_BLOCK)
			list(&disk->writes[i].block, block);
	}
}

void disk_cut(struct sim_disk *disk, uint64_t height)
{
	struct disk_write *write = write_add(disk, WRITE_CUT);
	write->height = height;
	if (has_files(disk))
		files_cut(disk->files, height);
	image_apply(&disk->written, write, disk->keeps_old);
}

void disk_reset(struct sim_disk *disk, uint64_t height)
{
	struct disk_write *write = write_add(disk, WRITE_RESET);
	write->height = height;
	if (has_files(disk))
		files_reset(disk->files, height);
	image_apply(&disk->written, write, disk->keeps_old);
}

void disk_sync(struct sim_disk *disk, uint64_t task, struct view record,
	const struct engine_block *blocks, size_t count)
{
	if (has_files(disk))
		files_save(disk->files, record, blocks, count);
	write_add(disk, WRITE_SYNC)->task = task;
}

void disk_recovered(struct sim_disk *disk)
{
	struct disk_write *write = write_add(disk, WRITE_RECOVERED);
	if (has_files(disk))
		files_recovered(disk->files);
	image_apply(&disk->written, write, disk->keeps_old);
}

static void write_drop(struct sim_disk *disk, size_t count)
{
	disk->write_count -= count;
	memmove(disk->writes, disk->writes + count,
		disk->write_count * sizeof(*disk->writes));
}

uint64_t disk_lost_tip(const struct sim_disk *disk)
{
	return disk->lost_tip > disk->durable.tip ? disk->lost_tip : 0;
}

uint64_t disk_reported_lost(const struct sim_disk *disk)
{
	struct files_state files;
	if (!has_files(disk))
		return disk_lost_tip(disk);
	files_state_read(disk->files, &files);
	return files.lost_tip;
}

bool disk_finish_sync(struct sim_disk *disk, uint64_t *task, bool *voted)
{
	*voted = false;
	for (size_t i = 0; i < disk->write_count; i++) {
		image_apply(&disk->durable, &disk->writes[i], disk->keeps_old);
		*voted |= disk->writes[i].kind == WRITE_RECORD;
		if (disk->writes[i].kind == WRITE_RECOVERED)
			disk->lost_tip = 0;
		if (disk->writes[i].kind != WRITE_SYNC)
			continue;
		*task = disk->writes[i].task;
		if (disk->lost_tip <= disk->durable.tip)
			disk->lost_tip = 0;
		write_drop(disk, i + 1);
		if (has_files(disk))
			files_finish_save(disk->files);
		compare_files(disk);
		return true;
	}
	return false;
}

size_t disk_pending_syncs(const struct sim_disk *disk)
{
	size_t count = 0;
	for (size_t i = 0; i < disk->write_count; i++)
		count += disk->writes[i].kind == WRITE_SYNC;
	return count;
}

/* The log and the vote are different files, so a crash keeps a different number
 * of writes of each. But the vote is durable before the log changes
 * (services/node/io/log_writer.c). */
uint64_t disk_crash(struct sim_disk *disk, struct random *random, bool kept_all)
{
	size_t count = disk->write_count;
	size_t log_kept = count, vote_kept = count;
	uint64_t tip = disk->written.tip;
	bool torn = false;

	if (has_files(disk)) {
		files_crash(disk->files, kept_all);
		images_from_files(disk);
		count = 0;
	}

	if (!kept_all && count > 0) {
		log_kept = (size_t)random_below(random, count + 1);
		vote_kept = (size_t)random_below(random, count + 1);
		if (vote_kept < log_kept)
			vote_kept = log_kept;
		torn = random_chance(random, 500);
	}

	for (size_t i = 0; i < count; i++) {
		const struct disk_write *write = &disk->writes[i];
		bool in_vote = write->kind == WRITE_RECORD ||
			       write->kind == WRITE_RECOVERED;
		size_t kept = in_vote ? vote_kept : log_kept;
		if (i < kept) {
			image_apply(&disk->durable, write, disk->keeps_old);
		} else if (i == log_kept && torn &&
			   write->kind == WRITE_BLOCK) {
			/* This record is torn, but the blocks that it replaces
			 * were already removed from the log. */
			uint64_t below = write->block->ref.header.height - 1;
			if (disk->durable.tip > below)
				disk->durable.tip = below;
		}
	}

	if (kept_all && disk->unsaved_snapshot)
		disk_add_snapshot(disk, disk->unsaved_snapshot);
	disk->unsaved_snapshot = NULL;
	disk->write_count = 0;
	disk->idle_us = 0;

	image_copy(&disk->written, &disk->durable);
	return tip > disk->durable.tip ? tip - disk->durable.tip : 0;
}

static const struct sim_block *image_read(
	const struct disk_image *image, uint64_t height)
{
	return height > image->base && height <= image->tip
		       ? image->blocks[height]
		       : NULL;
}

const struct sim_block *disk_written(
	const struct sim_disk *disk, uint64_t height)
{
	return image_read(&disk->written, height);
}

const struct sim_block *disk_durable(
	const struct sim_disk *disk, uint64_t height)
{
	return image_read(&disk->durable, height);
}

void disk_compact(struct sim_disk *disk, uint64_t height)
{
	struct files_state files;
	CHECK(height <= disk->durable.tip);
	if (has_files(disk)) {
		files_compact(disk->files, height);
		files_state_read(disk->files, &files);
		height = files.base; /* the log deletes whole files only */
	}
	if (height > disk->written.base)
		disk->written.base = height;
	if (height > disk->durable.base)
		disk->durable.base = height;
}

/* Remove the blocks above `height`. Return false if there are none. */
static bool truncate_log(struct sim_disk *disk, uint64_t height)
{
	CHECK(disk->write_count == 0);
	if (disk->durable.tip <= height || height < disk->durable.base)
		return false;
	if (disk->lost_tip < disk->durable.tip)
		disk->lost_tip = disk->durable.tip;
	disk->durable.tip = height;
	image_copy(&disk->written, &disk->durable);
	return true;
}

void disk_damage(struct sim_disk *disk, uint64_t height)
{
	if (truncate_log(disk, height) && has_files(disk))
		files_damage(disk->files, height);
	compare_files(disk);
}

void disk_truncate(struct sim_disk *disk, uint64_t height)
{
	if (truncate_log(disk, height) && has_files(disk))
		files_truncate(disk->files, height);
	compare_files(disk);
}

void disk_forget(struct sim_disk *disk, uint64_t height)
{
	CHECK(disk->write_count == 0 && height >= disk->durable.base);
	disk->durable.tip = height;
	image_copy(&disk->written, &disk->durable);
	if (has_files(disk))
		files_forget(disk->files, height);
	compare_files(disk);
}

void disk_add_snapshot(struct sim_disk *disk, const struct sim_snapshot *state)
{
	uint64_t height = state->block->ref.header.height;

	if (disk_snapshot(disk, height))
		return;
	for (int i = 0; i < DISK_SNAPSHOTS_MAX && state; i++) {
		const struct sim_snapshot *kept = disk->snapshots[i];
		if (kept && kept->block->ref.header.height > height)
			continue;
		disk->snapshots[i] = state;
		state = kept;
	}
}

const struct sim_snapshot *disk_snapshot(
	const struct sim_disk *disk, uint64_t height)
{
	for (int i = 0; i < DISK_SNAPSHOTS_MAX; i++) {
		const struct sim_snapshot *snapshot = disk->snapshots[i];
		if (snapshot && snapshot->block->ref.header.height == height)
			return snapshot;
	}
	return NULL;
}

static void empty_log(struct sim_disk *disk, uint64_t height)
{
	CHECK(disk->write_count == 0);
	disk->durable.base = height;
	disk->durable.tip = height;
	image_copy(&disk->written, &disk->durable);
}

void disk_empty_log(struct sim_disk *disk, uint64_t height)
{
	empty_log(disk, height);
	if (has_files(disk))
		files_empty_log(disk->files, height);
	compare_files(disk);
}

void disk_discard_log(struct sim_disk *disk)
{
	if (disk->lost_tip < disk->durable.tip)
		disk->lost_tip = disk->durable.tip;
	empty_log(disk, 0);
	if (has_files(disk))
		files_discard_log(disk->files);
	compare_files(disk);
}

void disk_wipe(struct sim_disk *disk)
{
	memset(disk->snapshots, 0, sizeof(disk->snapshots));
	disk->lost_tip = 0;
	disk->durable.record_size = 0;
	empty_log(disk, 0);
}

void disk_back_up(struct sim_disk *disk)
{
	if (has_files(disk))
		files_back_up(disk->files);
	image_copy(&disk->backup, &disk->durable);
	memcpy(disk->backup_snapshots, disk->snapshots,
		sizeof(disk->snapshots));
}

void disk_lose(struct sim_disk *disk, bool back_up)
{
	uint64_t tip = disk->durable.tip;
	disk_wipe(disk);
	if (back_up && disk->backup.room > 0) {
		image_copy(&disk->durable, &disk->backup);
		memcpy(disk->snapshots, disk->backup_snapshots,
			sizeof(disk->snapshots));
	}
	disk->lost_tip = tip;
	disk->durable.must_recover = true;
	image_copy(&disk->written, &disk->durable);
	if (has_files(disk))
		files_lose(disk->files, back_up);
	compare_files(disk);
}
