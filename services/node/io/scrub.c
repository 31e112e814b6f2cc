/* node/io/scrub.c -- see scrub.h. */
#include "io_state.h"

#include <sys/resource.h>

#include "service/log.h"

enum {
	FIRST_MS = 5000, /* a node catches up with its peers first */
	/* 20 MB a second at most, so 10 GB take 9 minutes. */
	STEP_BYTES = 2000000,
	STEP_MS = 100,
	PASS_MS = 7 * 24 * 60 * 60 * 1000, /* pause between two passes */
};

static void run(void *context, void *const *jobs, size_t count)
{
	(void)context;
	/* This lowers only this thread, for the processor and for the disk. */
	(void)setpriority(PRIO_PROCESS, 0, 19);
	for (size_t i = 0; i < count; i++)
		block_log_verify_step(jobs[i], STEP_BYTES);
}

void io_scrub_start(struct io *io)
{
	worker_start(&io->scrub.worker, io->config.bus, run, NULL);
	io->scrub.step_at = clock_monotonic() + FIRST_MS;
}

static void report(struct io *io, uint64_t height)
{
	log_error("store",
		"block %llu in %s/log is damaged or missing. This node keeps "
		"running, but cannot serve that block. Check the disk. Then "
		"stop the node, and either copy the block's file from the "
		"node's backup, or start the node with an empty data directory",
		(unsigned long long)height, io->config.directory);
	io->scrub.has_reported = true;
}

/* A peer that needs a damaged block from this node would wait for ever. So let
 * the engine's log begin after a later state, which it then offers instead. */
static void offer_state(struct io *io, uint64_t damaged)
{
	uint64_t height = io->snapshot_height;

	if (io->config.engine->mines || damaged <= io->scrub.offered ||
		damaged <= replica_log_base(io->replica) || damaged > height ||
		height > replica_final(io->replica))
		return;
	io->scrub.offered = height;
	io_later(io, (struct replica_event){.type = REPLICA_EVENT_COMPACTED,
			     .compacted.height = height});
}

static void take_step(struct io *io)
{
	struct scrub *scrub = &io->scrub;

	if (worker_take(scrub->worker) == NULL ||
		!block_log_verify_is_done(scrub->verification))
		return;

	uint64_t bad = block_log_verify_end(io->log, &scrub->verification);
	if (bad > 0)
		report(io, bad);
}

static void give_step(struct io *io, time_ms now)
{
	struct scrub *scrub = &io->scrub;

	if (now < scrub->pass_at)
		return;
	if (scrub->pass_at > 0)
		block_log_verify_again(io->log);
	scrub->pass_at = 0;

	if (scrub->verification == NULL)
		scrub->verification = block_log_verify_begin(io->log);
	if (scrub->verification != NULL)
		worker_submit(scrub->worker, scrub->verification);
	else
		scrub->pass_at = now + PASS_MS;
}

void io_scrub_work(struct io *io, time_ms now)
{
	struct scrub *scrub = &io->scrub;

	if (now < scrub->step_at)
		return;
	scrub->step_at = now + STEP_MS;

	take_step(io);
	if (worker_load(scrub->worker) == 0)
		give_step(io, now);

	/* A read may have found damage, too. */
	uint64_t damaged = block_log_damaged(io->log);
	if (damaged > 0 && !scrub->has_reported)
		report(io, damaged);
	scrub->has_reported = damaged > 0;
	offer_state(io, damaged);
}

time_ms io_scrub_at(const struct io *io)
{
	const struct scrub *scrub = &io->scrub;

	return scrub->pass_at > scrub->step_at ? scrub->pass_at
					       : scrub->step_at;
}

/* The job is scrub.verification, which io_scrub_stop frees. */
static void leave_job(void *job)
{
	(void)job;
}

void io_scrub_stop(struct io *io)
{
	worker_stop(&io->scrub.worker, leave_job);
	if (io->scrub.verification != NULL)
		(void)block_log_verify_end(io->log, &io->scrub.verification);
}
