/* evaluator/stored.h -- the states from which a restart, or the filling of a
 * gap, continues.
 *
 * A large state takes seconds to write, so it cannot be part of each commit of
 * the archive. A stored state is a snapshot in a file, and the blocks after it,
 * which the archive keeps until a newer snapshot replaces them. So it is always
 * of the same block as the history, whatever the nodes have deleted.
 */
#ifndef PERCH_EVALUATOR_STORED_H
#define PERCH_EVALUATOR_STORED_H

#include "archive.h"
#include "contract/snapshot.h"
#include "store/snapshot_file.h"

/* A stored state has a number as its name: STORED_NEWEST, or the last height of
 * the gap that follows it. */
enum { STORED_NEWEST = 0 };

/* Keeps the stored state of one replay up to date. Zeros: it has none. */
struct saver {
	struct archive *archive;
	const struct replay *replay;
	uint64_t name;
	void *memory; /* holds `writer` */
	struct snapshot_writer *writer;
	struct snapshot_draft draft;
	uint64_t state_bytes; /* size of the last snapshot */
	uint64_t block_bytes; /* size of the blocks since it began */
	/* the block of the snapshot that is being written */
	struct signature signature;
	size_t header_size;
	uint8_t header[BLOCK_HEADER_BYTES_MAX];
};

/* Let a replay that was just opened have a stored state, which is that after
 * the block `height`. `saver`, if it is not NULL, gets the sizes. ERR_DAMAGED,
 * ERR_IO, or an error of replay_restore or replay_block. */
MUST_CHECK enum err stored_load(struct replay *replay, struct saver *saver,
	const struct archive *archive, uint64_t name, uint64_t height);
/* Remove the stored state after the block `height`. Its file stays until the
 * next snapshot, or stored_sweep. */
void stored_remove(struct archive *archive, uint64_t name, uint64_t height);
/* Delete the files that no stored state needs. Call this after a commit. */
void stored_sweep(const struct archive *archive);

/* Close the saver before its replay. */
void saver_open(struct saver *saver, struct archive *archive,
	const struct replay *replay, uint64_t name);
void saver_close(struct saver *saver);
/* Keep the block that the replay has just executed. */
void saver_add_block(struct saver *saver, struct view bytes);
/* Begin a snapshot, if none is being written, and if the blocks since the last
 * one are a fourth of its size. So a start executes few blocks, and snapshots
 * take a bounded part of the disk's time. */
void saver_begin_if_due(struct saver *saver);
/* Write a part of the snapshot, which takes some milliseconds. Return true if
 * more is left. */
bool saver_step(struct saver *saver);
/* If the snapshot is complete, let it replace the old one and its blocks with
 * the next commit, and return true. A snapshot that cannot be written is logged
 * and dropped: the blocks are still there. */
bool saver_finish(struct saver *saver);
/* For a saver that was just opened: write its state at once as the newest one.
 * The former one becomes that of the gap between them. False: as above. */
bool saver_skip(struct saver *saver);

#endif
