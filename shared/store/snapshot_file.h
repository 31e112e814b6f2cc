/* store/snapshot_file.h -- snapshots of the state, as files.
 *
 * DIR/snapshots/<height>.snapshot has the header of a block, and the state
 * after that block in pieces with checksums. A file is written as a draft, and
 * gets its name only when it is complete and durable. It never changes after
 * that, so any thread may read it.
 *
 * The log can replace a snapshot that was not written. So unlike the log's
 * functions, these return their errors. Call crypto_start first.
 */
#ifndef PERCH_STORE_SNAPSHOT_FILE_H
#define PERCH_STORE_SNAPSHOT_FILE_H

#include "base/view.h"
#include "gen/ledger.h"
#include "store/disk.h"

/* The name of the directory, for disk_open. */
#define SNAPSHOT_DIRECTORY "snapshots"

enum {
	SNAPSHOT_PIECE = 32768, /* bytes of the state under one checksum */
	SNAPSHOT_SUM = 16,      /* bytes of a checksum */
};

/* ---- writing; functions return 0 or -errno ---- */

/* Zeros: no draft is open. */
struct snapshot_draft {
	const struct disk *disk;
	const char *name;
	int file;
	int error; /* the first one; all later writes are skipped */
	uint64_t height;
	uint64_t size; /* bytes of the state so far */
	uint8_t piece[SNAPSHOT_PIECE + SNAPSHOT_SUM];
};

/* Begin the snapshot after the block at `height`, and drop the one that `draft`
 * had. `name` ends in ".draft". It is borrowed, as is `disk`. */
void snapshot_draft_begin(struct snapshot_draft *draft, const struct disk *disk,
	const char *name, uint64_t height);
/* Append bytes of the state, and return the draft's first error. -ENOSPC comes
 * before the disk is full: see snapshot_room. */
int snapshot_draft_write(struct snapshot_draft *draft, struct view bytes);
/* Add the block's header and its signature, and make the draft durable. */
MUST_CHECK int snapshot_draft_finish(struct snapshot_draft *draft,
	struct view header, const struct signature *signature);
/* Give a finished draft its name, durably, and close it. */
MUST_CHECK int snapshot_draft_publish(struct snapshot_draft *draft);
/* Close the draft and delete its file, if it is open. */
void snapshot_draft_drop(struct snapshot_draft *draft);

/* Return how many more bytes snapshots may take. They leave a fiftieth of the
 * disk, or 256 MB if that is less, because a full disk ends the node. */
uint64_t snapshot_room(const struct disk *disk);

/* ---- reading ---- */

struct snapshot_file {
	const struct disk *disk;
	int file;
	uint64_t height;
	uint64_t size; /* bytes of the state */
	struct signature signature;
	size_t header_size;
	uint8_t header[BLOCK_HEADER_BYTES_MAX];
};

/* Open the snapshot at `height`. ERR_NOT_FOUND, ERR_DAMAGED, ERR_IO. */
MUST_CHECK enum err snapshot_file_open(
	struct snapshot_file *out, const struct disk *disk, uint64_t height);
/* The same for a finished draft. */
MUST_CHECK enum err snapshot_file_open_draft(
	struct snapshot_file *out, const struct snapshot_draft *draft);
void snapshot_file_close(struct snapshot_file *file);
/* Copy the state from `offset` on to `room`, up to its end or room_size bytes,
 * and verify them. `out` borrows from `room`. ERR_NOT_FOUND: the offset is
 * beyond the end. ERR_DAMAGED: a piece is wrong or cannot be read. */
MUST_CHECK enum err snapshot_file_read(const struct snapshot_file *file,
	struct view *out, uint64_t offset, uint8_t *room, size_t room_size);
/* Read the whole snapshot at `height`. Errors: see snapshot_file_open. */
MUST_CHECK enum err snapshot_file_verify(
	const struct disk *disk, uint64_t height);

/* ---- the directory ---- */

void snapshot_file_name(char out[DISK_NAME_MAX], uint64_t height);
/* Return the height of the newest snapshot at or below `height`; 0: none. */
uint64_t snapshot_file_newest(const struct disk *disk, uint64_t height);
/* Delete a snapshot, if it exists. This takes a while for a large one. */
void snapshot_file_remove(const struct disk *disk, uint64_t height);
/* Delete the drafts and half-deleted files that a crash has left. No draft may
 * be open. */
void snapshot_file_sweep(const struct disk *disk);

#endif
