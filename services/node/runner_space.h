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
	bool keeps_records; /* blocks of the last 24 months may exceed log_max
			     */
	bool has_warned;    /* that the log is near log_max */
};

/* Return the number of bytes of blocks above which a node deletes those that
 * are older than 24 months, by default: as many as fit an ordinary disk, in
 * half of it at most. */
uint64_t space_default(uint64_t disk_size);
/* Find out how much space the log may take. */
void runner_space_start(struct runner *runner);
/* Return up to which height blocks are too many for that space, but at most
 * `height`. */
uint64_t runner_space_surplus(struct runner *runner, uint64_t height);
/* Check once a second whether the disk is nearly full. */
void runner_space_work(struct runner *runner, time_ms now);
/* Process a snapshot that is durable now: delete old blocks that are too many,
 * and let the engine's log begin after the snapshot before it. */
void runner_compact(struct runner *runner, uint64_t newest);

#endif
