/* store/snapshot_file.c -- see snapshot_file.h.
 *
 * A file begins with a head of HEAD bytes, which is written last. Each piece of
 * the state follows with its checksum. That also covers the height and the
 * piece's number, so a piece is valid only at its own place.
 */
#include "store/snapshot_file.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/integers.h"
#include "crypto/crypto.h"

#define MAGIC "perch-snapshot 1"
#define SUFFIX ".snapshot"
#define DELETED "deleted.draft"

enum {
	AT_HEIGHT = sizeof(MAGIC) - 1,
	AT_SIZE = AT_HEIGHT + 8,
	AT_HEADER_SIZE = AT_SIZE + 8,
	AT_SIGNATURE = AT_HEADER_SIZE + 8,
	AT_HEADER = AT_SIGNATURE + SIGNATURE_SIZE,
	AT_SUM = AT_HEADER + BLOCK_HEADER_BYTES_MAX,
	HEAD = AT_SUM + SNAPSHOT_SUM,

	/* The log's fdatasync can wait for all that the file system has to
	 * write or to free. So sync a draft after so many pieces (2 MiB), and
	 * delete a file in steps of so many bytes. */
	SYNC_PIECES = 64,
	SHRINK_BYTES = 16 << 20,

	RESERVE_PART = 50,
	RESERVE_BYTES_MAX = 256 << 20,
	NAMES_MAX = 256, /* far more than a node's snapshots and drafts */
};

static const uint64_t HEAD_NUMBER = UINT64_MAX;

static struct hash sum_of(uint64_t height, uint64_t number, struct view bytes)
{
	uint8_t place[16];

	big_put64(place, height);
	big_put64(place + 8, number);
	struct view parts[] = {view_of(place, sizeof(place)), bytes};
	return hash_parts(parts, 2);
}

/* Write the checksum of `size` bytes behind them. */
static void put_sum(
	uint8_t *bytes, size_t size, uint64_t height, uint64_t number)
{
	struct hash sum = sum_of(height, number, view_of(bytes, size));

	memcpy(bytes + size, sum.bytes, SNAPSHOT_SUM);
}

static bool has_sum(
	const uint8_t *bytes, size_t size, uint64_t height, uint64_t number)
{
	struct hash sum = sum_of(height, number, view_of(bytes, size));

	return memcmp(bytes + size, sum.bytes, SNAPSHOT_SUM) == 0;
}

static uint64_t piece_offset(uint64_t number)
{
	return HEAD + number * (SNAPSHOT_PIECE + SNAPSHOT_SUM);
}

/* ---- the directory ---- */

void snapshot_file_name(char out[DISK_NAME_MAX], uint64_t height)
{
	snprintf(out, DISK_NAME_MAX, "%016" PRIu64 SUFFIX, height);
}

/* Return the height in the name of a snapshot, or 0 for any other name. */
static uint64_t parse_name(const char *name)
{
	char expected[DISK_NAME_MAX];
	uint64_t height = strtoull(name, NULL, 10);

	snapshot_file_name(expected, height);
	return strcmp(name, expected) == 0 ? height : 0;
}

static size_t list(const struct disk *disk, char (*names)[DISK_NAME_MAX])
{
	int count = disk->ops->list(disk->context, names, NAMES_MAX);

	return count < 0 ? 0 : count < NAMES_MAX ? (size_t)count : NAMES_MAX;
}

uint64_t snapshot_file_newest(const struct disk *disk, uint64_t height)
{
	char names[NAMES_MAX][DISK_NAME_MAX];
	uint64_t newest = 0;

	for (size_t i = list(disk, names); i-- > 0;) {
		uint64_t found = parse_name(names[i]);

		if (found > newest && found <= height)
			newest = found;
	}
	return newest;
}

/* Delete a file that nobody reads. A failure leaves it for the next sweep. */
static void remove_gently(const struct disk *disk, const char *name)
{
	const struct disk_ops *ops = disk->ops;
	int file = ops->open(disk->context, name, false);

	if (file >= 0) {
		int64_t size = ops->size(disk->context, file);

		while ((size -= SHRINK_BYTES) > 0 &&
			ops->shrink(disk->context, file, (uint64_t)size) == 0 &&
			ops->sync(disk->context, file) == 0)
			continue;
		ops->close(disk->context, file);
	}
	(void)ops->remove(disk->context, name);
}

void snapshot_file_remove(const struct disk *disk, uint64_t height)
{
	char name[DISK_NAME_MAX];

	/* A crash must leave no shortened file under a snapshot's name. */
	snapshot_file_name(name, height);
	if (disk->ops->rename(disk->context, name, DELETED) == 0 &&
		disk->ops->sync_names(disk->context) == 0)
		remove_gently(disk, DELETED);
}

void snapshot_file_sweep(const struct disk *disk)
{
	char names[NAMES_MAX][DISK_NAME_MAX];

	for (size_t i = list(disk, names); i-- > 0;) {
		const char *suffix = strrchr(names[i], '.');

		if (suffix != NULL && strcmp(suffix, ".draft") == 0)
			remove_gently(disk, names[i]);
	}
}

uint64_t snapshot_room(const struct disk *disk)
{
	struct disk_space space;

	if (disk->ops->space(disk->context, &space) != 0)
		return UINT64_MAX;

	uint64_t reserve = space.size / RESERVE_PART < RESERVE_BYTES_MAX
				   ? space.size / RESERVE_PART
				   : RESERVE_BYTES_MAX;
	return space.free > reserve ? space.free - reserve : 0;
}

/* ---- writing ---- */

static void close_draft(struct snapshot_draft *draft)
{
	if (draft->file >= 0)
		draft->disk->ops->close(draft->disk->context, draft->file);
	draft->disk = NULL;
}

void snapshot_draft_drop(struct snapshot_draft *draft)
{
	const struct disk *disk = draft->disk;

	if (disk == NULL)
		return;
	close_draft(draft);
	remove_gently(disk, draft->name);
}

void snapshot_draft_begin(struct snapshot_draft *draft, const struct disk *disk,
	const char *name, uint64_t height)
{
	CHECK(height > 0);
	snapshot_draft_drop(draft);
	remove_gently(disk, name);

	draft->disk = disk;
	draft->name = name;
	draft->height = height;
	draft->size = 0;
	draft->file = disk->ops->open(disk->context, name, true);
	draft->error = draft->file < 0 ? draft->file : 0;
}

/* Write the draft's last piece, which has `size` bytes. */
static int write_piece(struct snapshot_draft *draft, size_t size)
{
	const struct disk *disk = draft->disk;
	uint64_t number = (draft->size - 1) / SNAPSHOT_PIECE;

	if (number % SYNC_PIECES == 0 && snapshot_room(disk) < size)
		return -ENOSPC;

	put_sum(draft->piece, size, draft->height, number);
	int error = disk_write(disk, draft->file, draft->piece,
		size + SNAPSHOT_SUM, piece_offset(number));
	if (error == 0 && (number + 1) % SYNC_PIECES == 0)
		error = disk->ops->sync(disk->context, draft->file);
	return error;
}

int snapshot_draft_write(struct snapshot_draft *draft, struct view bytes)
{
	CHECK(draft->disk != NULL);
	while (draft->error == 0 && bytes.size > 0) {
		size_t used = (size_t)(draft->size % SNAPSHOT_PIECE);
		size_t part = SNAPSHOT_PIECE - used;

		if (part > bytes.size)
			part = bytes.size;
		memcpy(draft->piece + used, bytes.data, part);
		bytes = view_of(bytes.data + part, bytes.size - part);
		draft->size += part;
		if (used + part == SNAPSHOT_PIECE)
			draft->error = write_piece(draft, SNAPSHOT_PIECE);
	}
	return draft->error;
}

int snapshot_draft_finish(struct snapshot_draft *draft, struct view header,
	const struct signature *signature)
{
	const struct disk *disk = draft->disk;
	size_t rest = (size_t)(draft->size % SNAPSHOT_PIECE);
	uint8_t head[HEAD] = MAGIC;

	CHECK(disk != NULL && header.size <= BLOCK_HEADER_BYTES_MAX);
	big_put64(head + AT_HEIGHT, draft->height);
	big_put64(head + AT_SIZE, draft->size);
	big_put64(head + AT_HEADER_SIZE, header.size);
	memcpy(head + AT_SIGNATURE, signature->bytes, SIGNATURE_SIZE);
	memcpy(head + AT_HEADER, header.data, header.size);
	put_sum(head, AT_SUM, draft->height, HEAD_NUMBER);

	if (draft->error == 0 && rest > 0)
		draft->error = write_piece(draft, rest);
	if (draft->error == 0)
		draft->error = disk_write(disk, draft->file, head, HEAD, 0);
	if (draft->error == 0)
		draft->error = disk->ops->sync(disk->context, draft->file);
	return draft->error;
}

int snapshot_draft_publish(struct snapshot_draft *draft)
{
	const struct disk *disk = draft->disk;
	char name[DISK_NAME_MAX];

	CHECK(disk != NULL && draft->error == 0);
	snapshot_file_name(name, draft->height);
	draft->error = disk->ops->rename(disk->context, draft->name, name);
	if (draft->error != 0)
		return draft->error;
	close_draft(draft);
	return disk->ops->sync_names(disk->context);
}

/* ---- reading ---- */

static bool read_head(struct snapshot_file *file)
{
	uint8_t head[HEAD];

	if (disk_read(file->disk, file->file, head, HEAD, 0) != 0 ||
		memcmp(head, MAGIC, AT_HEIGHT) != 0 ||
		!has_sum(head, AT_SUM, file->height, HEAD_NUMBER) ||
		big_get64(head + AT_HEADER_SIZE) > BLOCK_HEADER_BYTES_MAX)
		return false;

	file->size = big_get64(head + AT_SIZE);
	file->header_size = (size_t)big_get64(head + AT_HEADER_SIZE);
	memcpy(file->signature.bytes, head + AT_SIGNATURE, SIGNATURE_SIZE);
	memcpy(file->header, head + AT_HEADER, file->header_size);
	return true;
}

static enum err open_named(struct snapshot_file *out, const struct disk *disk,
	const char *name, uint64_t height)
{
	struct snapshot_file file = {
		.disk = disk,
		.file = disk->ops->open(disk->context, name, false),
		.height = height,
	};

	if (file.file < 0)
		return file.file == -ENOENT ? ERR_NOT_FOUND : ERR_IO;
	if (!read_head(&file)) {
		snapshot_file_close(&file);
		return ERR_DAMAGED;
	}
	*out = file;
	return ERR_OK;
}

enum err snapshot_file_open(
	struct snapshot_file *out, const struct disk *disk, uint64_t height)
{
	char name[DISK_NAME_MAX];

	snapshot_file_name(name, height);
	return open_named(out, disk, name, height);
}

enum err snapshot_file_open_draft(
	struct snapshot_file *out, const struct snapshot_draft *draft)
{
	return open_named(out, draft->disk, draft->name, draft->height);
}

void snapshot_file_close(struct snapshot_file *file)
{
	if (file->disk != NULL)
		file->disk->ops->close(file->disk->context, file->file);
	file->disk = NULL;
}

/* Read a piece with its checksum. Return its size, or 0 if it is damaged. */
static size_t read_piece(const struct snapshot_file *file, uint64_t number,
	uint8_t piece[SNAPSHOT_PIECE + SNAPSHOT_SUM])
{
	uint64_t left = file->size - number * SNAPSHOT_PIECE;
	size_t size = left < SNAPSHOT_PIECE ? (size_t)left : SNAPSHOT_PIECE;
	int error = disk_read(file->disk, file->file, piece,
		size + SNAPSHOT_SUM, piece_offset(number));

	return error == 0 && has_sum(piece, size, file->height, number) ? size
									: 0;
}

enum err snapshot_file_read(const struct snapshot_file *file, struct view *out,
	uint64_t offset, uint8_t *room, size_t room_size)
{
	uint8_t piece[SNAPSHOT_PIECE + SNAPSHOT_SUM];
	size_t done = 0;

	if (offset > file->size)
		return ERR_NOT_FOUND;

	while (done < room_size && offset + done < file->size) {
		size_t skip = (size_t)((offset + done) % SNAPSHOT_PIECE);
		size_t size = read_piece(
			file, (offset + done) / SNAPSHOT_PIECE, piece);
		if (size == 0)
			return ERR_DAMAGED;

		size_t part = size - skip < room_size - done ? size - skip
							     : room_size - done;
		memcpy(room + done, piece + skip, part);
		done += part;
	}
	*out = view_of(room, done);
	return ERR_OK;
}

enum err snapshot_file_verify(const struct disk *disk, uint64_t height)
{
	uint8_t piece[SNAPSHOT_PIECE + SNAPSHOT_SUM];
	struct snapshot_file file;

	enum err err = snapshot_file_open(&file, disk, height);
	if (err != ERR_OK)
		return err;
	for (uint64_t i = 0; err == ERR_OK && i * SNAPSHOT_PIECE < file.size;
		i++) {
		if (read_piece(&file, i, piece) == 0)
			err = ERR_DAMAGED;
	}
	snapshot_file_close(&file);
	return err;
}
