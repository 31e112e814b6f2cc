/* node/io/log_writer.c -- write all jobs of a batch, then sync once. */
#include "log_writer.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"

static void append(struct block_log *log, const struct log_job *job)
{
	for (size_t i = 0; i < job->block_count; i++) {
		uint64_t height = job->blocks[i].height;
		if (i == 0 && block_log_tip(log) >= height)
			block_log_truncate(log, height - 1);
		CHECK(height == block_log_tip(log) + 1);
		block_log_append(log, height, job->blocks[i].bytes);
	}
}

void log_writer_run(struct block_log *log, void *const *jobs, size_t count)
{
	/* The newest job with an engine's record (such as Raft's vote). */
	const struct log_job *latest = NULL;
	bool appended = false, recovered = false;

	for (size_t i = 0; i < count; i++) {
		const struct log_job *job = jobs[i];
		if (job->record_size > 0)
			latest = job;
	}

	/* Save the record first: it says what this node has promised about
	 * blocks that are removed from the log below. */
	if (latest != NULL)
		block_log_save_vote(
			log, view_of(latest->record, latest->record_size));

	for (size_t i = 0; i < count; i++) {
		const struct log_job *job = jobs[i];
		if (job->cut != NULL)
			job->cut(log, job->height);
		if (job->prefix != NULL)
			block_log_prepend(log, job->prefix);
		append(log, job);
		appended = appended || job->block_count > 0;
		recovered = recovered || job->recovered;
	}

	if (appended)
		block_log_sync(log);
	if (recovered)
		block_log_set_recovered(log);
}

static void run(void *context, void *const *jobs, size_t count)
{
	log_writer_run(context, jobs, count);
}

void log_writer_start(
	struct worker **out, struct bus *bus, struct block_log *log)
{
	worker_start(out, bus, run, log);
}

/* ---- new jobs ---- */

struct log_job *log_job_save(uint64_t task, struct view record,
	const struct engine_block *blocks, size_t block_count)
{
	size_t size = 0;

	CHECK(block_count <= ENGINE_ATTACH_MAX &&
		record.size <= ENGINE_RECORD_MAX);
	for (size_t i = 0; i < block_count; i++)
		size += blocks[i].ref.bytes.size;

	struct log_job *job = malloc(sizeof(*job) + size);
	CHECK(job != NULL);
	memset(job, 0, sizeof(*job));
	job->task = task;
	job->record_size = record.size;
	if (record.size > 0)
		memcpy(job->record, record.data, record.size);

	job->block_count = block_count;
	uint8_t *at = job->bytes;
	for (size_t i = 0; i < block_count; i++) {
		struct view bytes = blocks[i].ref.bytes;
		memcpy(at, bytes.data, bytes.size);
		job->blocks[i].height = blocks[i].ref.header.height;
		job->blocks[i].bytes = view_of(at, bytes.size);
		at += bytes.size;
	}
	return job;
}

static struct log_job *new_cut(
	void (*cut)(struct block_log *, uint64_t), uint64_t height)
{
	struct log_job *job = calloc(1, sizeof(*job));

	CHECK(job != NULL);
	job->cut = cut;
	job->height = height;
	return job;
}

static void truncate_above(struct block_log *log, uint64_t height)
{
	if (block_log_tip(log) > height)
		block_log_truncate(log, height);
}

struct log_job *log_job_truncate(uint64_t height)
{
	return new_cut(truncate_above, height);
}

static void discard_above(struct block_log *log, uint64_t height)
{
	if (block_log_tip(log) > height)
		block_log_discard(log, height);
}

struct log_job *log_job_discard(uint64_t height)
{
	return new_cut(discard_above, height);
}

struct log_job *log_job_reset(uint64_t height)
{
	return new_cut(block_log_reset, height);
}

struct log_job *log_job_compact(uint64_t height)
{
	return new_cut(block_log_compact, height);
}

struct log_job *log_job_begin(uint64_t base)
{
	return new_cut(block_log_begin, base);
}

struct log_job *log_job_prepend(const struct log_prefix *prefix)
{
	struct log_job *job = new_cut(NULL, 0);

	job->prefix = prefix;
	return job;
}

struct log_job *log_job_recovered(void)
{
	struct log_job *job = new_cut(NULL, 0);

	job->recovered = true;
	return job;
}
