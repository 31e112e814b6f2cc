/* node/io/ancestors.h -- lets a voter sign a block that it has pruned.
 *
 * A node that keeps an old block needs a quorum's signatures to prove it, but
 * the other voters may have pruned the block. Such a voter fetches the headers
 * from the node that asks, and follows their parent hashes down from its own
 * oldest block. So it trusts nobody. It remembers one hash for each span of
 * headers, so that the next question costs only one request.
 */
#ifndef PERCH_NODE_IO_ANCESTORS_H
#define PERCH_NODE_IO_ANCESTORS_H

#include "node/peers/call.h"

struct io;

/* Span i has the heights from i * ANCESTORS_SPAN + 1 on. */
enum { ANCESTORS_SPAN = 128 };

struct ancestors {
	struct peer_call call;
	time_ms turn_until; /* until then, no other peer replaces this walk */
	uint64_t wanted;    /* the walk ends at this height */
	/* The newest block whose header the walk has not seen. */
	uint64_t height;
	struct hash hash;

	/* The hash of each span's last block; zeros: unknown. */
	struct hash *marks;
	size_t mark_count;
	/* Verified blocks, by height % ANCESTORS_SPAN. */
	struct vote_statement statements[ANCESTORS_SPAN];
};

/* Verify the headers that the walk has requested, up to walk->height, and go
 * on below them. ERR_LENGTH, ERR_PARENT, or an error of block_open_header. */
MUST_CHECK enum err ancestors_follow(struct ancestors *walk,
	const struct headers *headers, const struct hash *network);

/* Find the statement of a final block below the log. False: it is not known
 * yet. Then the headers are fetched from `peer`, which repeats its question. */
bool io_ancestor_statement(struct io *io, const struct key *peer,
	uint64_t height, struct vote_statement *out);
void io_ancestors_work(struct io *io, time_ms now);
void io_ancestors_stop(struct io *io);

#endif
