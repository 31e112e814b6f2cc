/* node/io/scrub.h -- verifies the log's old blocks in the background, and
 * reports damage.
 *
 * A node with a damaged old block keeps running and voting: it has executed the
 * block, and its state is intact. The log never returns the block, so clients
 * and peers get it from another node.
 */
#ifndef PERCH_NODE_IO_SCRUB_H
#define PERCH_NODE_IO_SCRUB_H

#include "clock/clock.h"
#include "service/worker.h"
#include "store/block_log_verify.h"

struct io;

struct scrub {
	struct worker *worker;
	struct log_verification *verification; /* NULL: between two segments */
	time_ms step_at;   /* when the worker gets its next job */
	time_ms pass_at;   /* when the next pass begins; 0: one is under way */
	bool has_reported; /* the log's damage was logged */
	uint64_t offered;  /* the state that replaces damaged blocks; 0: none */
};

void io_scrub_start(struct io *io);
void io_scrub_work(struct io *io, time_ms now);
/* Return the time at which io_scrub_work must run. */
time_ms io_scrub_at(const struct io *io);
void io_scrub_stop(struct io *io);

#endif
