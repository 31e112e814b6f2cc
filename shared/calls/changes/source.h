/* calls/changes/source.h -- the blocks that concern a port or a company, in
 * order, and with none missing.
 *
 * The client's feed delivers a block when the first node sends it, so a block
 * that one node hides can come late. Here each block waits in a queue until an
 * honest node has covered all heights before it. A certificate does not show
 * that a restore has lost its block, so enough nodes must also have sent the
 * block, and must still have the one before it. After any doubt, the source
 * reads all blocks for a while.
 */
#ifndef PERCH_CALLS_CHANGES_SOURCE_H
#define PERCH_CALLS_CHANGES_SOURCE_H

#include <perch/stream.h>

#include "calls/changes/digest.h"
#include "client/call.h"

/* Half of the blocks that the feed remembers: see FEED_SEEN_MAX. */
enum { SOURCE_QUEUE_MAX = 128 };

/* Zero this, and set the first three members. */
struct block_source {
	struct perch_stream position;
	/* The subject of the feed. Both NULL: read all blocks. */
	const char *port;
	const struct perch_key *company;

	struct perch *client;
	enum {
		SOURCE_IDLE,     /* no feed runs; the queue may have blocks */
		SOURCE_FEED,     /* the feed fills the queue */
		SOURCE_STALLED,  /* too few nodes serve the feed */
		SOURCE_FALLBACK, /* it reads all blocks until `retry_at` */
		SOURCE_PROBING,  /* it reads all blocks until the feed is served
				  */
	} state;
	time_ms retry_at;
	time_ms polled_at; /* when the client last received messages */

	uint64_t covered; /* the queue has all blocks below this height */
	uint64_t dropped; /* the lowest block that the queue had no room for */
	uint64_t checked; /* blocks below this height continue `position` */
	time_ms doubt_at; /* when to stop waiting for the queue's first block */
	size_t count;
	struct queued_block {
		struct digest digest;
		bool is_alone; /* too few nodes have sent it */
	} queue[SOURCE_QUEUE_MAX + 1];
};

/* Call these at the beginning and the end of a scope. In between, the source
 * keeps the blocks that arrive while the call waits for other answers. */
void source_enter(struct block_source *self, struct perch_call *call);
void source_leave(struct block_source *self);

/* Wait for the next block, with the errors of perch_next_block. It can also be
 * a block of others, or one whose operations are left out for that reason. */
bool source_next(
	struct block_source *self, struct perch_call *call, struct digest *out);
/* Ask for the feed again, because the company's key has changed. */
void source_restart(struct block_source *self);
void source_free(struct block_source *self);

#endif
