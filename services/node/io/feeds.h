/* node/io/feeds.h -- stores the feeds in the index, and searches them.
 *
 * The ring of feed_index.h has the newest blocks, and the index has the older
 * ones. The entries move there in large batches, so a block causes no write of
 * its own. A start computes the entries after the last batch again, while it
 * replays the log. The replay begins after a snapshot, so each snapshot ends a
 * batch.
 */
#ifndef PERCH_NODE_IO_FEEDS_H
#define PERCH_NODE_IO_FEEDS_H

#include "feed_index.h"

struct io;

/* Start the feeds before the log is replayed. The log's blocks up to `final`
 * are those that the index has. */
void io_feeds_start(struct io *io, uint64_t final);
/* Store what io_feeds_start has decided, once the log is known to be valid. */
void io_feeds_confirm(struct io *io);
/* Note that the blocks up to `height` are final, after io_finalise. */
void io_feeds_finalise(struct io *io, uint64_t height);
/* Store the entries of all final blocks. */
void io_feeds_store(struct io *io);

/* Return the lowest height from which this node has the feeds of all blocks. */
uint64_t io_feed_first(struct io *io);
/* Return the first height from `from` on that concerns a subject of
 * feed_index.h, or else the height after the last final block. `from` is not
 * below io_feed_first. */
uint64_t io_feed_find(struct io *io, uint32_t subject, uint64_t from);

#endif
