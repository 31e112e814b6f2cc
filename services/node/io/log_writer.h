/* node/io/log_writer.h -- a worker thread that writes the log.
 *
 * Jobs that arrive while the disk is busy form one batch, and one fdatasync
 * makes the whole batch durable. The worker returns a job only when that job
 * and all earlier ones are durable.
 */
#ifndef PERCH_NODE_IO_LOG_WRITER_H
#define PERCH_NODE_IO_LOG_WRITER_H

#include "consensus/engine.h"
#include "service/worker.h"
#include "store/block_log.h"

enum log_job_kind {
	/* Append blocks, in place of stored ones of the same or a higher
	 * height, and save the engine's record (such as Raft's term and
	 * vote). */
	LOG_JOB_SAVE,
	LOG_JOB_RESET,          /* remove all blocks; the next has height + 1 */
	LOG_JOB_TRUNCATE,       /* remove unacknowledged blocks above height */
	LOG_JOB_TRUNCATE_ACKED, /* remove acknowledged blocks above height */
	LOG_JOB_COMPACT,   /* delete old log files with blocks up to height */
	LOG_JOB_RECOVERED, /* store that this node has recovered and may vote */
};

struct log_job {
	enum log_job_kind kind;
	uint64_t
		task; /* number of the REPLICA_EFFECT_SAVE; 0 for other kinds */
	uint64_t height;
	size_t record_size;
	uint8_t record[ENGINE_RECORD_MAX];
	size_t block_count;
	struct {
		uint64_t height;
		struct view bytes; /* points into the job's bytes[] */
	} blocks[ENGINE_ATTACH_MAX];
	uint8_t bytes[];
};

/* Carry out jobs as one batch. All are durable when this returns. */
void log_writer_run(struct block_log *log, void *const *jobs, size_t count);
/* Start the worker thread that calls log_writer_run. */
void log_writer_start(
	struct worker **out, struct bus *bus, struct block_log *log);

/* Return a new job with copies of the record and the blocks. free() it when the
 * worker has returned it. */
struct log_job *log_job_save(uint64_t task, struct view record,
	const struct engine_block *blocks, size_t block_count);
struct log_job *log_job_new(enum log_job_kind kind, uint64_t height);

#endif
