/* web/events/brief.h -- the blocks for readers that cannot take all of them.
 *
 * A busy network has megabytes of JSON a second. This feed has whole blocks
 * while they fit into a budget. Otherwise, each flush adds the hashes of the
 * skipped blocks, and the beginning of the newest one.
 */
#ifndef PERCH_WEB_BRIEF_H
#define PERCH_WEB_BRIEF_H

#include "feed.h"
#include "monitor/monitor.h"

enum { BRIEF_LINKS_MAX = 128, BRIEF_BLOCK_BYTES_MAX = 8 << 10 };

/* Zeros and feed.bytes_max: an empty one. */
struct brief {
	struct event_feed feed;
	time_ms spent_until; /* the budget has paid for all blocks then */
	/* The blocks since the last flush that the feed lacks. */
	uint64_t skipped, skipped_txs, height;
	struct brief_link {
		struct perch_hash hash, parent;
		struct perch_key proposer;
	} links[BRIEF_LINKS_MAX]; /* index: height % size */
	char newest[BRIEF_BLOCK_BYTES_MAX];
};

/* Take the next block. line: all of it, as JSON. */
void brief_take(struct brief *brief, const struct monitor *monitor,
	const struct perch_block *block, const char *line);
void brief_flush(struct brief *brief, const struct monitor *monitor);
/* See feed_restart. */
void brief_restart(struct brief *brief, uint64_t height, uint64_t hash);
/* Return the number of the first message about this height or a later one. */
uint64_t brief_find(const struct brief *brief, uint64_t height);

#endif
