/* node/io/snapshot_events.c -- gives the replica its events about snapshots:
 * when to write a slice, which one is durable, and the bytes of a fetched one.
 */
#include "io_state.h"

#include <errno.h>
#include <stdlib.h>

#include "clock/clock.h"
#include "contract/snapshot.h"
#include "service/log.h"

enum {
	/* After a slice, the loop does other work for so many times as long. So
	 * a snapshot takes a fifth of its time at most, and 128 MB a second. */
	PAUSE_FACTOR = 4,
	PAUSE_MS_MIN = 2,
	PAUSE_MS_MAX = 50, /* the system may have stopped this thread */
};

/* ---- this node's own snapshots ---- */

time_ms io_slice_at(const struct io *io)
{
	return replica_wants_to_snapshot(io->replica) &&
			       io_snapshots_have_room(io)
		       ? io->snapshots.slice_at
		       : INT64_MAX;
}

void io_slice_work(struct io *io)
{
	struct replica_event event = {
		.type = REPLICA_EVENT_SNAPSHOT,
		.snapshot.gives_up = io->snapshots.feeds[SOURCE_OWN].has_failed,
	};

	if (io_slice_at(io) == INT64_MAX || clock_monotonic() < io_slice_at(io))
		return;

	uint64_t began_us = clock_monotonic_us();
	io_step(io, &event);
	if (event.snapshot.gives_up)
		io_snapshots_command(io, SOURCE_OWN, SNAPSHOT_JOB_DROP, NULL);

	uint64_t pause_ms = PAUSE_MS_MIN + (clock_monotonic_us() - began_us) *
						   PAUSE_FACTOR / 1000;
	io->snapshots.slice_at =
		clock_monotonic() +
		(pause_ms < PAUSE_MS_MAX ? (time_ms)pause_ms : PAUSE_MS_MAX);
}

static void move_log_base(struct io *io, uint64_t height)
{
	if (height > replica_log_base(io->replica))
		io_step(io,
			&(struct replica_event){.type = REPLICA_EVENT_COMPACTED,
				.compacted.height = height});
}

/* If the snapshot that the engine offers is damaged or was never stored, let it
 * offer the newest one. */
static void mend_offer(struct io *io)
{
	const struct disk *disk = &io->snapshots.worker.disk;
	uint64_t base = replica_log_base(io->replica);

	if (snapshot_file_newest(disk, base) != base)
		move_log_base(
			io, snapshot_file_newest(disk, io->snapshot_height));
}

/* A large state is saved rarely, so a node that gets the older snapshot would
 * have very many blocks to execute. Offer the newest one as soon as a peer that
 * lacks its block is no longer just a little behind. */
static void renew_offer(struct io *io)
{
	uint64_t base = replica_log_base(io->replica);
	uint64_t every = io->config.keep_blocks > 0
				 ? io->config.keep_blocks
				 : replica_limits_default.snapshot_every;

	if (!io->config.engine->mines && base > 0 &&
		base < io->snapshot_height &&
		replica_final(io->replica) > io->snapshot_height + every &&
		!io_snapshots_are_held(io, clock_monotonic()))
		move_log_base(io, io->snapshot_height);
}

static void on_kept(struct io *io, const struct snapshot_job *job)
{
	uint64_t before = io->snapshot_height;

	if (job->error != 0 || job->height <= before)
		return;
	if (job->offset >= replica_limits_default.snapshot_cheap_bytes)
		log_info("snapshot",
			"the state at height %llu is stored: %llu bytes, "
			"beside "
			"%llu blocks",
			(unsigned long long)job->height,
			(unsigned long long)job->offset,
			(unsigned long long)(replica_final(io->replica) -
					     job->height));
	io->snapshot_height = job->height;
	io->snapshots.newest_size = job->offset;

	if (io_compact(io, before))
		move_log_base(io, before);
	mend_offer(io);
	io_snapshots_prune(io, before, io_space_oldest_snapshot(io));
}

static void on_damaged(struct io *io, uint64_t height)
{
	log_error("snapshot",
		"the state at height %llu in %s is damaged, and was deleted. "
		"Check that disk (dmesg, smartctl). A restart rebuilds the "
		"newest snapshot",
		(unsigned long long)height, io->config.directory);
	if (height == io->snapshot_height)
		io->snapshot_height = snapshot_file_newest(
			&io->snapshots.worker.disk, height - 1);
	mend_offer(io);
}

void io_take_snapshot_jobs(struct io *io)
{
	struct snapshot_job *job;

	while ((job = io_snapshots_take(io)) != NULL) {
		if (job->command == SNAPSHOT_JOB_KEEP)
			on_kept(io, job);
		else if (job->command == SNAPSHOT_JOB_VERIFY &&
			 job->err == ERR_DAMAGED)
			on_damaged(io, job->height);
		else if (job->source == SOURCE_FETCHED)
			io_fetch_on_job(io, job);
		free(job);
	}
	renew_offer(io);
}

/* ---- loading a fetched snapshot ---- */

static void begin_loading(struct io *io)
{
	struct state_fetch *fetched = &io->fetched;
	struct replica_event event = {
		.type = REPLICA_EVENT_FETCHED,
		.fetched.task = io->wanted.task,
		.fetched.block = &fetched->block,
		.fetched.size = fetched->download.total,
	};

	/* The next snapshot of this node deletes a file that is not used. */
	if (io_fetch_is_usable(io) &&
		snapshot_file_open(&fetched->file, &io->snapshots.worker.disk,
			fetched->download.height) == ERR_OK)
		io_step(io, &event);
}

static void end_loading(struct io *io)
{
	const struct block_ref *block = &io->fetched.block;

	if (replica_final(io->replica) == block->header.height) {
		io->fetched.late_peers = 0;
		io->snapshot_height = block->header.height;
		io->snapshots.newest_size = io->fetched.download.total;
		io_index(io, index_job_new(INDEX_SKIP, block->header.height,
				     block->header_bytes));
	}
}

bool io_load(struct io *io)
{
	uint8_t room[SNAPSHOT_READ_MIN];
	struct replica_event event = {.type = REPLICA_EVENT_LOAD};

	if (io->fetched.phase != FETCH_STORED)
		return false;
	if (!replica_is_loading(io->replica))
		begin_loading(io);

	if (replica_is_loading(io->replica)) {
		/* The file was validated a moment ago. Now the old state
		 * is gone, and only a new start brings it back. */
		if (snapshot_file_read(&io->fetched.file, &event.load,
			    replica_load_offset(io->replica), room,
			    sizeof(room)) != ERR_OK)
			disk_failed(&io->snapshots.worker.disk, "read",
				"the fetched state", -EIO);
		io_step(io, &event);
		if (replica_is_loading(io->replica))
			return true;
		end_loading(io);
	}
	io_fetch_stop(io);
	return false;
}
