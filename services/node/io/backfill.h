/* node/io/backfill.h -- fetches the blocks that a snapshot has skipped.
 *
 * A node with a new disk begins with a peer's snapshot, so that it votes again
 * soon. If it never fetched the older blocks, they would be gone once all disks
 * are renewed. So it fetches them in the background, newest first, as far as it
 * would have kept them. The peer may lie: each block must have the hash that
 * the next one names as its parent.
 */
#ifndef PERCH_NODE_IO_BACKFILL_H
#define PERCH_NODE_IO_BACKFILL_H

#include "node/peers/call.h"
#include "service/worker.h"
#include "store/log_prefix.h"

struct io;

enum { BACKFILL_BATCH = 64 };

/* Consecutive blocks from one peer, for the worker. */
struct backfill_batch {
	struct hash network;
	struct log_prefix *prefix;
	/* The newest block that the prefix lacks. The batch ends with it. */
	uint64_t height;
	struct hash hash;

	size_t count, bytes_used; /* count 0: finish the prefix as it is */
	struct view blocks[BACKFILL_BATCH];

	enum err err;     /* a block is false */
	int error;        /* -errno of the disk */
	bool is_finished; /* the log can take the prefix */
	uint8_t bytes[BACKFILL_BATCH * BLOCK_BYTES_MAX];
};

enum backfill_phase {
	BACKFILL_IDLE,
	BACKFILL_HEAD,       /* a peer is asked for its oldest height */
	BACKFILL_BLOCKS,     /* the peer is asked for a batch */
	BACKFILL_STORING,    /* the worker has the batch */
	BACKFILL_PREPENDING, /* the log's writer has the prefix */
};

struct backfill {
	/* Number of blocks that this node wants, and that a peer may have. */
	uint64_t missing;
	enum backfill_phase phase;
	time_ms check_at;             /* the end of BACKFILL_IDLE */
	uint64_t base;                /* the log's base when the prefix began */
	struct backfill_batch *batch; /* NULL: there is no prefix */
	time_ms finish_at;     /* without more blocks, the prefix ends then */
	struct worker *worker; /* NULL: not needed so far */

	struct peer_call call;
	size_t turn;         /* index of the next peer */
	time_ms turn_until;  /* a slow peer holds this node up for so long */
	uint64_t peer_first; /* oldest height that the peer has */

	time_ms index_at; /* INT64_MAX: the indexer has a job */
};

/* Verify the blocks of a batch, newest first, and add them to its prefix, until
 * a block is false or the prefix is full. Then set its results. */
void backfill_store(struct backfill_batch *batch);

void io_backfill_work(struct io *io, time_ms now);
/* The log's writer has returned the prefix. */
void io_backfill_on_prepended(struct io *io);
/* The indexer has returned the INDEX_OLD that began at this height. */
void io_backfill_on_indexed(struct io *io, uint64_t height);
/* Call this after the log's writer has stopped. */
void io_backfill_stop(struct io *io);

#endif
