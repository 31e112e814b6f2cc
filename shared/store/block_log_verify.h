/* store/block_log_verify.h -- verify the blocks of an open log, a little at a
 * time.
 *
 * A pass verifies the checksum of every block, and that each one follows the
 * one before, also from file to file. It takes one segment after the other, the
 * newest first. The first pass has the blocks that block_log_open found.
 *
 * One verification exists at a time. Only block_log_verify_step reads the disk.
 * It takes no lock, so a thread of low priority can run it beside the writer.
 */
#ifndef PERCH_STORE_BLOCK_LOG_VERIFY_H
#define PERCH_STORE_BLOCK_LOG_VERIFY_H

#include "store/block_log.h"

struct log_verification;

/* Begin to verify the next segment. NULL: the pass is complete. */
struct log_verification *block_log_verify_begin(struct block_log *log);
/* Verify about `bytes` more, and leave none of them in the system's cache. */
void block_log_verify_step(struct log_verification *verification, size_t bytes);
/* True if no further step is needed. */
bool block_log_verify_is_done(const struct log_verification *verification);
/* Free a verification, and return the height of the segment's first damaged or
 * missing block; 0: none. If it was not done, or the writer has disturbed it,
 * the next one takes the segment again. */
uint64_t block_log_verify_end(
	struct block_log *log, struct log_verification **verification);

/* Begin a new pass, with all blocks that the log has now. */
void block_log_verify_again(struct block_log *log);
/* Return how many blocks this pass has not verified yet. */
uint64_t block_log_unverified(const struct block_log *log);
/* Return the highest of the log's blocks that a pass or block_log_read has
 * found damaged or missing; 0: none. */
uint64_t block_log_damaged(const struct block_log *log);

#endif
