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
#include "store/log_prefix.h"

/* One of the functions below makes a job. Its other fields are zero. */
struct log_job {
	void (*cut)(struct block_log *log, uint64_t height);
	uint64_t height; /* the argument of `cut` */
	bool recovered;
	const struct log_prefix *prefix;

	uint64_t task; /* the number of a REPLICA_EFFECT_SAVE */
	size_t record_size;
	uint8_t record[ENGINE_RECORD_MAX];
	size_t block_count;
	struct {
		uint64_t height;
		struct view bytes; /* points into the job's bytes[] */
	} blocks[ENGINE_ATTACH_MAX];
	uint8_t bytes[];
};

/* Run jobs as one batch. All are durable when this returns. */
void log_writer_run(struct block_log *log, void *const *jobs, size_t count);
/* Start the worker thread that calls log_writer_run. */
void log_writer_start(
	struct worker **out, struct bus *bus, struct block_log *log);

/* ---- new jobs; free() each when the worker has returned it ---- */

/* Save the engine's record (such as Raft's term and vote), and append blocks in
 * place of stored ones of the same or a higher height. Both are copied. */
struct log_job *log_job_save(uint64_t task, struct view record,
	const struct engine_block *blocks, size_t block_count);
/* Remove the blocks above `height`, which were never acknowledged. */
struct log_job *log_job_truncate(uint64_t height);
/* The same for acknowledged blocks: record them as lost. */
struct log_job *log_job_discard(uint64_t height);
/* Remove all blocks. The next one has `height` + 1. */
struct log_job *log_job_reset(uint64_t height);
/* Delete the old log files with blocks up to `height`. */
struct log_job *log_job_compact(uint64_t height);
/* Create the first file of a log that continues after `base`. */
struct log_job *log_job_begin(uint64_t base);
/* Add older blocks. The prefix is borrowed until the job is returned. */
struct log_job *log_job_prepend(const struct log_prefix *prefix);
/* Store that this node has recovered and may vote. */
struct log_job *log_job_recovered(void);

#endif
