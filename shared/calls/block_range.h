/* calls/block_range.h -- reads the operations of a few certified blocks.
 *
 * A client has only one stream, which these functions leave alone. So several
 * calls of one client can read ranges at the same time.
 */
#ifndef PERCH_CALLS_BLOCK_RANGE_H
#define PERCH_CALLS_BLOCK_RANGE_H

#include "client/call.h"

struct block_span {
	uint64_t next, last; /* heights; `next` grows as blocks are read */
	time_ms since;       /* skip the blocks before this time */
	/* Gets each operation in order, and must not use the client. */
	void (*take)(void *context, const struct perch_op *op,
		const struct perch_outcome *outcome);
	void *context;
};

/* Read the rest of a range, which must be final. Call this inside a scope. */
bool block_range_read(struct perch_call *call, struct block_span *range);

#endif
