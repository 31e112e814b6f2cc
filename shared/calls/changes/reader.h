/* calls/changes/reader.h -- fetches the history and the proofs that a stream's
 * checks need.
 *
 * A round reads the history up to a final block, and then proves each port that
 * may have changed. It covers all blocks up to that one, so a stream that is
 * behind needs few rounds. A try that times out keeps the history that it has
 * read, and the ports that it has proved.
 */
#ifndef PERCH_CALLS_CHANGES_READER_H
#define PERCH_CALLS_CHANGES_READER_H

#include <perch/reading.h>

#include "calls/changes/pages.h"
#include "calls/changes/port_tree.h"

struct change_reader {
	struct tracker tracker;
	struct pages pages;
	struct port_tree tree; /* only for the whole network */
	/* It has the timetables from which the first changes begin. */
	bool has_baseline;

	uint64_t round;  /* number of the last round that has begun */
	uint64_t goal;   /* its block; 0: it cannot be continued */
	uint64_t height; /* the rounds have covered the blocks up to this one */
	struct perch_schedule schedule; /* the last proof */
};

/* Prepare a zeroed or used reader for a subject's changes after this block. The
 * reader takes the subject's memory. It keeps only the backlogs, because each
 * of them has the subject that its own evaluator has sent. */
void reader_restart(
	struct change_reader *self, struct tracker subject, uint64_t done);
void reader_free(struct change_reader *self);
/* True if an evaluator has sent entries. */
bool reader_has_backlog(const struct change_reader *self);

/* These are tries for evaluators_ask. The first one only reads up to a block.
 * The second also checks that block, and replaces `out` by its events. */
bool reader_reach(
	struct change_reader *self, struct asking *asking, uint64_t height);
bool reader_deliver(struct change_reader *self, struct asking *asking,
	const struct digest *block, struct change_list *out);

#endif
