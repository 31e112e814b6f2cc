/* store/block_log.h -- blocks on disk in order of height, and the engine's
 * record.
 *
 * DIR/log/<first height>-<generation>.log: preallocated files ("segments") of
 * checksummed records, one for each block (record.h). DIR/log/vote: the
 * engine's record (for Raft: the term and the vote), and data that the log
 * needs to verify itself (vote_file.h).
 *
 * Blocks are durable when block_log_sync returns. A failed write or fsync
 * aborts the process. One thread writes; any thread may call block_log_read,
 * block_log_base and block_log_tip. Call crypto_start first.
 */
#ifndef PERCH_STORE_BLOCK_LOG_H
#define PERCH_STORE_BLOCK_LOG_H

#include "base/err.h"
#include "base/rounds.h"
#include "base/view.h"
#include "store/disk.h"

enum {
	LOG_BLOCK_MAX = 60000, /* maximum size of a block, in bytes */
	LOG_VOTE_MAX = 256,
	LOG_SEGMENT_SIZE = 64 << 20,
};

struct block_log;

/* Open or create DIR/log. This lists the segments, and verifies only the end of
 * the last one; block_log_verify.h does the rest. A torn last block is removed
 * if the node never acknowledged it. ERR_IN_USE: another process has the log
 * open; ERR_DAMAGED: the block at height *first_bad is damaged or missing, or
 * the vote file is (*first_bad is 0), so call block_log_repair; ERR_IO. `why`
 * gets the cause and the fix. */
MUST_CHECK enum err block_log_open(struct block_log **out,
	const char *directory, uint64_t *first_bad, char why[200]);
/* The same, but only to read blocks. This writes to no file: a segment may be a
 * link to one of a backup, and the disk may be full. whole: verify the blocks
 * in all segments. */
MUST_CHECK enum err block_log_open_linked(struct block_log **out,
	const char *directory, bool whole, uint64_t *first_bad, char why[200]);
/* Create DIR/log for a node whose key was never used. Without this call,
 * block_log_open creates a log for which block_log_must_recover is true,
 * because the node's real log may be lost or on a disk that is not mounted.
 * ERR_EXISTS: there is a log in use; ERR_DAMAGED: its vote file is damaged;
 * ERR_IN_USE, ERR_IO. `why` gets the cause. */
MUST_CHECK enum err block_log_init(const char *directory, char why[200]);
/* Accept a backup or another copied log as the original, which may have had
 * later blocks. Call this only if nobody uses the original any more.
 * ERR_EXISTS: the log is no copy, or must recover for another reason, too;
 * ERR_NOT_FOUND, ERR_DAMAGED, ERR_IN_USE, ERR_IO. */
MUST_CHECK enum err block_log_restore(const char *directory, char why[200]);
/* The same for a copy that has every block, because the node was stopped before
 * the copy was made. A backup is refused with ERR_EXISTS. */
MUST_CHECK enum err block_log_accept_move(const char *directory, char why[200]);
/* Set block_log_must_recover after a whole disk was rolled back, because the
 * log cannot detect this itself. block_log_restore still accepts a copy or a
 * backup afterwards. ERR_NOT_FOUND: there is no log; ERR_DAMAGED, ERR_IN_USE,
 * ERR_IO. */
MUST_CHECK enum err block_log_mark_rolled_back(
	const char *directory, char why[200]);
/* Sync and close the log. */
void block_log_close(struct block_log **log);

/* The log has the blocks at heights (base, tip]. base is 0, or the height up to
 * which blocks were compacted or skipped. */
uint64_t block_log_base(const struct block_log *log);
uint64_t block_log_tip(const struct block_log *log);

/* Write a block of 1 to LOG_BLOCK_MAX bytes at height tip + 1. It is durable
 * only after block_log_sync. */
void block_log_append(
	struct block_log *log, uint64_t height, struct view block);
/* Remove all blocks above `height`, which is in [base, tip]. The removal is
 * durable when this returns. */
void block_log_truncate(struct block_log *log, uint64_t height);
/* Remove all blocks above `height`, although this node has acknowledged them:
 * block_log_lost_tip returns the old tip afterwards. */
void block_log_discard(struct block_log *log, uint64_t height);
/* Make all written blocks durable (fdatasync). */
void block_log_sync(struct block_log *log);
/* Save the engine's record (Raft: term and vote), at most LOG_VOTE_MAX bytes.
 * It is durable when this returns. */
void block_log_save_vote(struct block_log *log, struct view record);
/* Copy the engine's record to `out`, and return its size; 0: none was saved. */
size_t block_log_load_vote(
	const struct block_log *log, uint8_t out[LOG_VOTE_MAX]);

/* Copy the block at `height` to `out` (LOG_BLOCK_MAX bytes, undefined after an
 * error), and verify its checksum. ERR_NOT_FOUND, ERR_DAMAGED, ERR_IO (no file
 * descriptor is left). A block that a truncation has removed is never returned,
 * whatever the disk brings back. So damage can hide intact blocks, too: those
 * of its file, and all earlier ones if the file cannot be connected with the
 * next one across a truncation. Any thread may call this at any time. */
MUST_CHECK enum err block_log_read(
	struct block_log *log, uint64_t height, uint8_t *out, size_t *size);

/* Return the size of the log's files, in bytes. */
uint64_t block_log_bytes(const struct block_log *log);
/* Return the height up to which block_log_compact has to delete blocks, so that
 * the files of the others have bytes_max at most. block_log_base: none. */
uint64_t block_log_surplus(const struct block_log *log, uint64_t bytes_max);
/* Delete the segments whose blocks are all at or below `height`, but never the
 * last segment. */
void block_log_compact(struct block_log *log, uint64_t height);
/* Remove all blocks, because a snapshot at `height` replaces them. The next
 * append is at `height` + 1. */
void block_log_reset(struct block_log *log, uint64_t height);
/* If the log has this base and no segment, create an empty one. A prefix
 * (log_prefix.h) needs a segment after it. */
void block_log_begin(struct block_log *log, uint64_t base);

/* Remove all blocks, because the state at the log's base is lost. The next
 * append is at height 1, and block_log_lost_tip returns the old tip. */
void block_log_clear(struct block_log *log);

/* Return the space of the disk. A node refuses work when 90 % are used, because
 * it stops when the disk is full. */
struct disk_space block_log_disk_space(const struct block_log *log);

/* Return the height up to which this node once acknowledged blocks that it has
 * lost since; 0: it has them all. After damage, this is the highest height of
 * which a trace is left. Other nodes count on these acknowledgements: until the
 * node has the blocks again, it may vote only for candidates that have them. */
uint64_t block_log_lost_tip(const struct block_log *log);

/* True if the node's earlier votes, acknowledgements and signatures are
 * unknown: this log was created without block_log_init, is a copy, was rolled
 * back, or had a damaged vote file. */
bool block_log_must_recover(const struct block_log *log);
/* True if block_log_must_recover is set only because the log is a copy.
 * block_log_restore clears it. */
bool block_log_is_copy(const struct block_log *log);
/* Set block_log_must_recover to false and block_log_lost_tip to 0, after the
 * node has recovered with the help of its peers. Durable when this returns. */
void block_log_set_recovered(struct block_log *log);

/* Return the key of the node that has cast the votes in this log; zeros: a new
 * log, or a restored copy. */
struct key block_log_owner(const struct block_log *log);
/* Record that the votes are from this node. Durable when this returns. */
void block_log_set_owner(struct block_log *log, const struct key *owner);

/* If block_log_restore was called for a backup, remove its mark, and remember
 * it: all nodes were restored from it. If the log is no copy any more for
 * another reason, only remove the mark. */
void block_log_settle_backup(struct block_log *log);
/* Return from which backup all nodes were restored; round 0: none. */
struct restored block_log_restored(const struct block_log *log);
/* Return the height of the first block after the last block_log_restore, or 0.
 * Call block_log_settle_backup first. */
uint64_t block_log_restored_next(const struct block_log *log);

/* Repair the log after ERR_DAMAGED. Keep the blocks below first_bad, or below
 * earlier damage in its segment, so that the node can fetch the rest from its
 * peers, and set block_log_lost_tip.
 * If the vote file is unusable, remove all blocks and set
 * block_log_must_recover. */
MUST_CHECK enum err block_log_repair(
	const char *directory, uint64_t first_bad, char why[200]);

/* For tests: block_log_open and block_log_repair on any disk, and with segments
 * of another size. block_log_close shuts the disk, and so does an error. */
MUST_CHECK enum err block_log_open_on(struct block_log **out,
	const struct disk *disk, uint32_t segment_size, uint64_t *first_bad,
	char why[200]);
MUST_CHECK enum err block_log_repair_on(
	const struct disk *disk, uint64_t first_bad, char why[200]);

#endif
