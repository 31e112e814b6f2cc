/* node/runner_space.h -- keeps a node's disk from becoming full. */
#ifndef PERCH_NODE_RUNNER_SPACE_H
#define PERCH_NODE_RUNNER_SPACE_H

#include "clock/clock.h"

struct runner;

struct space {
	time_ms check_at; /* next check of the free disk space */
	uint64_t free;    /* bytes, at the last check */
	bool is_low;      /* this node refuses new transactions */
	/* Delete the oldest blocks when the log has more bytes. 0: never, or as
	 * config.keep_blocks says. */
	uint64_t log_max;
	bool has_warned; /* that the log is near log_max */
};

/* Set *limit to the number of bytes of blocks that a node keeps by default: as
 * many as fit an ordinary disk, in half of it at most. Return the limit that
 * holds for this log. 0: none, because the log is larger already. Then it was
 * made with another setting. Deleting cannot be undone, so its owner has to
 * decide. */
uint64_t space_default(uint64_t disk_size, uint64_t log_size, uint64_t *limit);
/* Find out how much space the log may take. */
void runner_space_start(struct runner *runner);
/* Check once a second whether the disk is nearly full. */
void runner_space_work(struct runner *runner, time_ms now);
/* Process a snapshot that is durable now: delete old blocks that are too many,
 * and let the engine's log begin after the snapshot before it. */
void runner_compact(struct runner *runner, uint64_t newest);

#endif
