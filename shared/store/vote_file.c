/* store/vote_file.c -- see vote_file.h.
 *
 * Each sector of the file `vote` is in its own page of 4096 bytes. So a disk
 * with sectors of this size can tear only one of them at a time.
 */
#include "store/vote_file.h"

#include <errno.h>
#include <sodium.h>
#include <string.h>

#include "base/check.h"
#include "base/integers.h"
#include "store/log_format.h"

#define VOTE_NAME "vote"
#define VOTE_NAME_NEW "vote.new"

enum {
	SECTOR_SIZE = DISK_SECTOR,
	VOTE_FILE_SIZE = VOTE_SECTORS * VOTE_STRIDE,
	AT_MAGIC = 0,
	AT_RECORD_SIZE = 4,
	AT_COUNTER = 8,
	AT_GENERATION = 16,
	AT_CUT = 24,
	AT_BASE = 32,
	AT_ACKED = 40,
	AT_LOST_TIP = 48,
	AT_SALT = 56,
	AT_RECORD = 72,
	AT_IDENTITY = AT_RECORD + VOTE_RECORD_MAX,
	AT_MUST_RECOVER = AT_IDENTITY + 8,
	AT_IS_COPY,
	AT_OWNER,
	AT_IS_RESTORING = AT_OWNER + KEY_SIZE,
	AT_BACKUP,
	AT_RESTORED = AT_BACKUP + 16,
	AT_BACKUP_FINAL = AT_RESTORED + 16,
	AT_CUT_LINK = AT_BACKUP_FINAL + 8,
	AT_RESTORED_NEXT = AT_CUT_LINK + RECORD_LINK,
	AT_CHECK = SECTOR_SIZE - 32,
};

_Static_assert(AT_RESTORED_NEXT + 8 <= AT_CHECK, "the data fits in a sector");

static void put_restored(uint8_t out[16], const struct restored *restored)
{
	little_put64(out, restored->height);
	little_put64(out + 8, restored->round);
}

static struct restored get_restored(const uint8_t in[16])
{
	return (struct restored){
		.height = little_get64(in), .round = little_get64(in + 8)};
}

static void sector_encode(
	uint8_t out[SECTOR_SIZE], const struct vote_data *data)
{
	memset(out, 0, SECTOR_SIZE);
	little_put32(out + AT_MAGIC, VOTE_MAGIC);
	little_put32(out + AT_RECORD_SIZE, data->record_size);
	little_put64(out + AT_COUNTER, data->counter);
	little_put64(out + AT_GENERATION, data->generation);
	little_put64(out + AT_CUT, data->cut);
	little_put64(out + AT_BASE, data->base);
	little_put64(out + AT_ACKED, data->acked);
	little_put64(out + AT_LOST_TIP, data->lost_tip);
	memcpy(out + AT_SALT, data->salt, RECORD_SALT);
	memcpy(out + AT_RECORD, data->record, data->record_size);

	little_put64(out + AT_IDENTITY, data->identity);
	out[AT_MUST_RECOVER] = data->must_recover;
	out[AT_IS_COPY] = data->is_copy;
	memcpy(out + AT_OWNER, &data->owner, KEY_SIZE);
	out[AT_IS_RESTORING] = data->is_restoring;
	put_restored(out + AT_BACKUP, &data->backup);
	put_restored(out + AT_RESTORED, &data->restored);
	little_put64(out + AT_BACKUP_FINAL, data->backup_final);
	memcpy(out + AT_CUT_LINK, data->cut_link, RECORD_LINK);
	little_put64(out + AT_RESTORED_NEXT, data->restored_next);

	CHECK(crypto_generichash(out + AT_CHECK, 32, out, AT_CHECK, NULL, 0) ==
		0);
}

static bool sector_decode(struct vote_data *out, const uint8_t in[SECTOR_SIZE])
{
	uint8_t check[32];

	CHECK(crypto_generichash(check, 32, in, AT_CHECK, NULL, 0) == 0);
	if (little_get32(in + AT_MAGIC) != VOTE_MAGIC ||
		memcmp(check, in + AT_CHECK, 32) != 0)
		return false;
	*out = (struct vote_data){
		.record_size = little_get32(in + AT_RECORD_SIZE),
		.counter = little_get64(in + AT_COUNTER),
		.generation = little_get64(in + AT_GENERATION),
		.cut = little_get64(in + AT_CUT),
		.base = little_get64(in + AT_BASE),
		.acked = little_get64(in + AT_ACKED),
		.lost_tip = little_get64(in + AT_LOST_TIP),
		.identity = little_get64(in + AT_IDENTITY),
		.must_recover = in[AT_MUST_RECOVER] != 0,
		.is_copy = in[AT_IS_COPY] != 0,
		.is_restoring = in[AT_IS_RESTORING] != 0,
		.backup = get_restored(in + AT_BACKUP),
		.restored = get_restored(in + AT_RESTORED),
		.backup_final = little_get64(in + AT_BACKUP_FINAL),
		.restored_next = little_get64(in + AT_RESTORED_NEXT),
	};
	if (out->record_size > VOTE_RECORD_MAX)
		return false;
	memcpy(&out->owner, in + AT_OWNER, KEY_SIZE);
	memcpy(out->cut_link, in + AT_CUT_LINK, RECORD_LINK);
	memcpy(out->salt, in + AT_SALT, RECORD_SALT);
	memcpy(out->record, in + AT_RECORD, out->record_size);
	return true;
}

static void write_sector(struct vote_file *vote_file, int i)
{
	uint8_t bytes[SECTOR_SIZE];
	int error;

	sector_encode(bytes, &vote_file->data);
	error = disk_write(vote_file->disk, vote_file->file, bytes, SECTOR_SIZE,
		(uint64_t)i * VOTE_STRIDE);
	if (error)
		disk_failed(vote_file->disk, "write", VOTE_NAME, error);
}

static void sync_vote_file(struct vote_file *vote_file)
{
	int error = vote_file->disk->ops->sync(
		vote_file->disk->context, vote_file->file);

	if (error)
		disk_failed(vote_file->disk, "fdatasync", VOTE_NAME, error);
}

static void save_pair(struct vote_file *vote_file, int pair)
{
	write_sector(vote_file, pair);
	write_sector(vote_file, pair + 2);
	sync_vote_file(vote_file);
	vote_file->durable = pair;
}

static int write_vote_file(
	const struct disk *disk, int file, const struct vote_data *data)
{
	uint8_t bytes[SECTOR_SIZE];
	int error = disk->ops->reserve(disk->context, file, VOTE_FILE_SIZE);

	sector_encode(bytes, data);
	for (uint64_t i = 0; i < VOTE_SECTORS && !error; i++)
		error = disk_write(
			disk, file, bytes, SECTOR_SIZE, i * VOTE_STRIDE);
	return error ? error : disk->ops->sync(disk->context, file);
}

static uint64_t identity(const struct vote_file *vote_file)
{
	return vote_file->disk->ops->identity(
		vote_file->disk->context, vote_file->file);
}

int vote_file_try_create(struct vote_file *vote_file, const struct disk *disk)
{
	/* Remove the file that an interrupted call may have left. */
	(void)disk->ops->remove(disk->context, VOTE_NAME_NEW);
	int file = disk->ops->open(disk->context, VOTE_NAME_NEW, true);
	if (file < 0)
		return file;

	vote_file->disk = disk;
	vote_file->file = file;
	vote_file->durable = 0;
	vote_file->data.identity = identity(vote_file);

	int error = write_vote_file(disk, file, &vote_file->data);
	if (!error)
		error = disk->ops->rename(
			disk->context, VOTE_NAME_NEW, VOTE_NAME);
	if (!error)
		error = disk->ops->sync_names(disk->context);
	if (error)
		vote_file_close(vote_file);
	return error;
}

void vote_file_create(struct vote_file *vote_file, const struct disk *disk)
{
	int error = vote_file_try_create(vote_file, disk);

	if (error)
		disk_failed(disk, "making", VOTE_NAME, error);
}

/* Read the newest valid sector into `data`. Return false if there is none. */
static bool read_newest(struct vote_file *vote_file)
{
	bool found = false;

	for (int i = 0; i < VOTE_SECTORS; i++) {
		uint8_t bytes[SECTOR_SIZE];
		struct vote_data data;

		/* An unreadable sector counts as damaged. */
		if (disk_read(vote_file->disk, vote_file->file, bytes,
			    SECTOR_SIZE, (uint64_t)i * VOTE_STRIDE) != 0 ||
			!sector_decode(&data, bytes))
			continue;
		if (!found || data.counter > vote_file->data.counter)
			vote_file->data = data;
		found = true;
	}
	return found;
}

enum err vote_file_read(struct vote_data *out, const struct disk *disk)
{
	struct vote_file vote_file = {.disk = disk};

	vote_file.file = disk->ops->open(disk->context, VOTE_NAME, false);
	if (vote_file.file < 0) {
		errno = -vote_file.file;
		return errno == ENOENT ? ERR_NOT_FOUND : ERR_IO;
	}
	/* A file of less than two pages counts as damaged: it lacks both
	 * sectors of one pair, which may be the newest. */
	bool is_whole = disk->ops->size(disk->context, vote_file.file) >=
				2 * VOTE_STRIDE &&
			read_newest(&vote_file);
	uint64_t here = identity(&vote_file);
	vote_file_close(&vote_file);
	if (!is_whole)
		return ERR_DAMAGED;
	if (vote_file.data.identity != 0 && here != 0 &&
		vote_file.data.identity != here) {
		vote_file.data.is_copy |= !vote_file.data.must_recover;
		vote_file.data.must_recover = true;
	}
	*out = vote_file.data;
	return ERR_OK;
}

enum err vote_file_open(struct vote_file *out, const struct disk *disk)
{
	enum err err = vote_file_read(&out->data, disk);

	if (err == ERR_OK)
		vote_file_create(out, disk);
	return err;
}

void vote_file_close(struct vote_file *vote_file)
{
	vote_file->disk->ops->close(vote_file->disk->context, vote_file->file);
	vote_file->file = -1;
}

void vote_file_save_async(struct vote_file *vote_file)
{
	vote_file->data.counter++;
	write_sector(vote_file, 1 - vote_file->durable);
}

void vote_file_save(struct vote_file *vote_file)
{
	vote_file->data.counter++;
	save_pair(vote_file, 1 - vote_file->durable);
}
