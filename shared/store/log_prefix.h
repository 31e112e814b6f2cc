/* store/log_prefix.h -- add older blocks before the first block of a log.
 *
 * A log that began after a snapshot (block_log_reset) can get the skipped
 * blocks later. They arrive newest first, because a block proves only its
 * parent. So they are spooled to a file, and then written as one segment, in
 * their order. A crash before block_log_prepend has returned loses only this
 * prefix.
 *
 * A log has one prefix at a time. Any one thread may fill it, while another
 * thread writes the log. Functions with an int return 0 or -errno.
 */
#ifndef PERCH_STORE_LOG_PREFIX_H
#define PERCH_STORE_LOG_PREFIX_H

#include "store/block_log.h"

struct log_prefix;

/* Begin a prefix that ends with the block at `base`. NULL: that is not the
 * log's base, the log has no readable segment, or block_log_compact has deleted
 * the block. */
struct log_prefix *log_prefix_new(struct block_log *log, uint64_t base);
/* Delete the temporary files, and free the prefix, if there is one. */
void log_prefix_free(struct log_prefix **prefix);
/* Delete the temporary files that a crash has left. */
void log_prefix_sweep(struct block_log *log);

/* True if the prefix fills a segment, or has reached height 1. */
bool log_prefix_is_full(const struct log_prefix *prefix);
/* Add the next lower block. The prefix must not be full. */
MUST_CHECK int log_prefix_add(struct log_prefix *prefix, struct view block);
/* Write the segment durably. The prefix must have a block. */
MUST_CHECK int log_prefix_finish(struct log_prefix *prefix);

/* Let the log begin with a finished prefix, durably. Do nothing if its first
 * segment has changed since log_prefix_new. Only the log's writer may call
 * this.
 */
void block_log_prepend(struct block_log *log, const struct log_prefix *prefix);

#endif
