/* node/io/index.c -- gives the indexer its work (indexer.h). */
#include "io_state.h"

#include <stdlib.h>

#include "base/check.h"
#include "clock/clock.h"

/* After a node has caught up, thousands of blocks become final at once. They
 * are in the log, so only a few need to wait in memory. */
enum { OLD_BLOCKS_MAX = 2 * WORKER_BATCH_MAX };

/* Wait until the indexer has `jobs_max` jobs at most. Keep the finished ones
 * for later: handling one may give the replica an event, while its effects are
 * dispatched. Only a job that wrote a block needs no handling. */
static void wait_for_indexer(struct io *io, size_t jobs_max)
{
	while (worker_load(io->index_worker) > jobs_max) {
		struct index_job *job = worker_take_wait(io->index_worker);
		struct index_job **end = &io->indexed_jobs;
		if (job->command == INDEX_BLOCK) {
			free(job);
			continue;
		}
		while (*end != NULL)
			end = &(*end)->next;
		*end = job;
	}
}

void io_index(struct io *io, struct index_job *job)
{
	time_ms commit_at = clock_monotonic() + INDEX_COMMIT_MS;
	if (index_job_is_urgent(job)) {
		worker_submit(io->index_worker, job);
		io->index_commit_at = INT64_MAX; /* all is committed now */
	} else {
		worker_add(io->index_worker, job);
		if (commit_at < io->index_commit_at)
			io->index_commit_at = commit_at;
	}
}

static void index_block(struct io *io, uint64_t height, struct view bytes,
	const struct hash *hash)
{
	wait_for_indexer(io, WORKER_JOBS_MAX / 2);
	struct index_job *job = index_job_new(INDEX_BLOCK, height, bytes);
	job->hash = *hash;
	io_index(io, job);
}

/* After a restart, many blocks become final at once. */
void io_index_log(struct io *io, uint64_t height)
{
	if (io->handled_final >= height)
		return;

	uint8_t *bytes = malloc(BLOCK_BYTES_MAX);
	CHECK(bytes != NULL);

	uint64_t applied = index_applied(io->index);
	if (applied < io->handled_final)
		applied = io->handled_final;
	for (uint64_t h = applied + 1; h <= height; h++) {
		size_t size;
		struct block_ref block;
		if (io_block(io, h, bytes, &size) != ERR_OK)
			continue;
		enum err err = block_open(&block, view_of(bytes, size),
			&io->config.genesis->network);
		CHECK(err == ERR_OK);
		wait_for_indexer(io, OLD_BLOCKS_MAX);
		index_block(io, h, block.bytes, &block.hash);
	}

	free(bytes);
	io->handled_final = height;
}

void io_finalise(struct io *io, const struct replica_effect *effect)
{
	/* The replica has no bytes of an old block: they are only in the
	 * log. */
	bool is_old = effect->block.bytes.size == 0;
	io_index_log(io, is_old ? effect->height : effect->height - 1);
	if (!is_old)
		index_block(io, effect->height, effect->block.bytes,
			&effect->block.hash);
	io->handled_final = effect->height;
}

void io_keep_received(struct io *io, struct view tx, uint64_t token)
{
	struct index_job *job = index_job_new(INDEX_RECEIVED, 0, tx);
	job->token = token;
	io_index(io, job);
}
