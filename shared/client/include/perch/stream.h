/* perch/stream.h -- read all final blocks, one call for each (perch/call.h).
 *
 *	struct perch_stream stream = {.height = 1};
 *	struct perch_block block;
 *
 *	while (perch_next_block(&call, &stream, &block) ||
 *		call.error.kind == PERCH_NO_ANSWER)
 *		...
 *
 * Give each stream a client of its own, which may have the same key as others.
 */
#ifndef PERCH_STREAM_H
#define PERCH_STREAM_H

#include <perch/call.h>

#ifdef __cplusplus
extern "C" {
#endif

/* A reader's position in the chain. To resume after a restart, store `height`
 * and `parent`. To begin now, add 1 to the result of perch_read_height. */
struct perch_stream {
	uint64_t height; /* of the next block, from 1 */
	bool has_parent; /* `parent` is known, so the next block must name it */
	struct perch_hash parent; /* hash of the block before */
	bool omits_signatures;    /* see perch_omit_signatures */
	int64_t time;      /* for libperch: the latest time of a read block */
	bool is_following; /* for libperch: the client fetches these blocks */
};

/* Wait for the next block, which is valid until the next call with the same
 * client. After PERCH_NO_ANSWER, call again: the code "idle" means that the
 * network has made no block, and any other code is the cause of an outage.
 * PERCH_PRUNED, PERCH_OTHER_HISTORY and PERCH_REFUSED end the stream. */
bool perch_next_block(struct perch_call *call, struct perch_stream *stream,
	struct perch_block *out);

#ifdef __cplusplus
}
#endif

#endif
