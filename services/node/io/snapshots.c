/* node/io/snapshots.c -- see snapshots.h. */
#include "io_state.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "service/log.h"

enum {
	JOB_BYTES = 256 << 10,
	/* Above this backlog, slices and downloads wait for the disk. Blocks do
	 * not wait, and go on adding the records that they change. At the
	 * maximum, the snapshot is given up. */
	BACKLOG_BYTES = 2 << 20,
	BACKLOG_BYTES_MAX = 32 << 20,
	/* A state that takes more memory than this is not there twice. */
	LARGE_BYTES = 16 << 20,

	/* After its last request, a member has so long to check and load the
	 * snapshot, and to catch up: some seconds, and one more for each MB. */
	HOLD_MS = 3000,
	HOLD_BYTES_PER_MS = 1000,
	HOLD_MS_MAX = 3600 * 1000, /* for one snapshot */
};

enum err io_snapshots_open(struct io *io, char why[200])
{
	struct io_snapshots *snapshots = &io->snapshots;
	struct snapshot_worker *worker = &snapshots->worker;

	enum err err = disk_open(
		&worker->disk, io->config.directory, SNAPSHOT_DIRECTORY, why);
	if (err != ERR_OK)
		return err;
	worker->directory = io->config.directory;
	worker->genesis = io->config.genesis;
	worker->limits = &replica_limits_default;
	snapshots->may_have_older = true;
	snapshot_worker_start(&snapshots->thread, io->config.bus, worker);
	return ERR_OK;
}

void io_snapshots_close(struct io *io)
{
	struct io_snapshots *snapshots = &io->snapshots;
	const struct disk *disk = &snapshots->worker.disk;

	if (snapshots->thread == NULL)
		return;
	snapshot_worker_stop(&snapshots->thread, &snapshots->worker);
	for (size_t i = 0; i < SOURCES; i++)
		free(snapshots->feeds[i].filling);
	disk->ops->shut(disk->context);
}

/* ---- giving jobs ---- */

static void submit(struct io_snapshots *snapshots, struct snapshot_job *job)
{
	snapshots->backlog += job->room;
	worker_submit(snapshots->thread, job);
}

static struct snapshot_job *job_for(const struct io_snapshots *snapshots,
	enum snapshot_source source, enum snapshot_command command, size_t room)
{
	const struct draft_feed *feed = &snapshots->feeds[source];
	struct snapshot_job *job = snapshot_job_new(command, room);

	job->source = source;
	job->serial = feed->serial;
	job->height = feed->height;
	job->offset = feed->size;
	return job;
}

static void submit_filling(
	struct io_snapshots *snapshots, struct draft_feed *feed)
{
	if (feed->filling != NULL)
		submit(snapshots, feed->filling);
	feed->filling = NULL;
}

static void drop_filling(struct draft_feed *feed)
{
	free(feed->filling);
	feed->filling = NULL;
}

static void fail(struct io *io, enum snapshot_source source, uint64_t height,
	const char *cause)
{
	struct draft_feed *feed = &io->snapshots.feeds[source];

	log_warn("snapshot",
		"cannot store the snapshot at height %llu in %s: %s. The node "
		"retries later. Check that disk, and free space on it",
		(unsigned long long)height, io->config.directory, cause);
	if (height != feed->height)
		return;
	feed->has_failed = true;
	drop_filling(feed);
}

void io_snapshots_write(struct io *io, enum snapshot_source source,
	uint64_t height, uint64_t offset, struct view bytes)
{
	struct io_snapshots *snapshots = &io->snapshots;
	struct draft_feed *feed = &snapshots->feeds[source];

	if (offset == 0) {
		drop_filling(feed);
		*feed = (struct draft_feed){feed->serial + 1, .height = height};
	}
	if (!feed->has_failed && snapshots->backlog > BACKLOG_BYTES_MAX)
		fail(io, source, height, "the disk is too slow");
	if (feed->has_failed)
		return;

	CHECK(offset == feed->size && height == feed->height);
	if (feed->filling != NULL &&
		bytes.size > feed->filling->room - feed->filling->size)
		submit_filling(snapshots, feed);
	if (feed->filling == NULL)
		feed->filling = job_for(snapshots, source, SNAPSHOT_JOB_WRITE,
			bytes.size > JOB_BYTES ? bytes.size : JOB_BYTES);

	memcpy(feed->filling->bytes + feed->filling->size, bytes.data,
		bytes.size);
	feed->filling->size += bytes.size;
	feed->size += bytes.size;
}

void io_snapshots_command(struct io *io, enum snapshot_source source,
	enum snapshot_command command, const struct block_ref *block)
{
	struct io_snapshots *snapshots = &io->snapshots;
	struct draft_feed *feed = &snapshots->feeds[source];

	if (feed->has_failed && command != SNAPSHOT_JOB_DROP)
		return;

	submit_filling(snapshots, feed);
	struct snapshot_job *job =
		job_for(snapshots, source, command, BLOCK_HEADER_BYTES_MAX);
	job->spares_memory = snapshots->newest_size > LARGE_BYTES;
	if (block != NULL) {
		job->size = block->header_bytes.size;
		CHECK(job->size <= job->room);
		memcpy(job->bytes, block->header_bytes.data, job->size);
		job->signature = block->signature;
	}
	submit(snapshots, job);
}

void io_snapshots_prune(struct io *io, uint64_t before, uint64_t oldest)
{
	struct snapshot_job *job = snapshot_job_new(SNAPSHOT_JOB_PRUNE, 0);

	job->height = io->snapshot_height;
	job->oldest = oldest;
	job->spared[0] = before;
	job->spared[1] = replica_log_base(io->replica);
	submit(&io->snapshots, job);
}

/* ---- finished jobs ---- */

bool io_snapshots_have_room(const struct io *io)
{
	return io->snapshots.backlog < BACKLOG_BYTES;
}

static void count_finished(struct io *io, const struct snapshot_job *job)
{
	io->snapshots.backlog -= job->room;
	if (job->command == SNAPSHOT_JOB_VERIFY)
		io->snapshots.verifies = false;
	if (job->command == SNAPSHOT_JOB_PRUNE)
		io->snapshots.may_have_older = job->oldest != UINT64_MAX;
	if (job->error != 0 && job->error != -ECANCELED)
		fail(io, job->source, job->height, strerror(-job->error));
}

struct snapshot_job *io_snapshots_take(struct io *io)
{
	struct snapshot_job *job;

	while ((job = worker_take(io->snapshots.thread)) != NULL) {
		count_finished(io, job);
		if (job->command != SNAPSHOT_JOB_WRITE)
			break;
		free(job);
	}
	return job;
}

void io_snapshots_wait(struct io *io)
{
	while (!io_snapshots_have_room(io)) {
		struct snapshot_job *job =
			worker_take_wait(io->snapshots.thread);

		CHECK(job->command == SNAPSHOT_JOB_WRITE);
		count_finished(io, job);
		free(job);
	}
}

/* ---- reading for others ---- */

static void hold(struct io *io, const struct snapshot_file *file)
{
	struct snapshot_hold *hold = &io->snapshots.hold;
	time_ms now = clock_monotonic();

	if (hold->height != file->height)
		*hold = (struct snapshot_hold){file->height, .since = now};
	hold->until = now + HOLD_MS + (time_ms)(file->size / HOLD_BYTES_PER_MS);
}

/* A member that never stops asking must not fill this node's disk. */
bool io_snapshots_are_held(const struct io *io, time_ms now)
{
	const struct snapshot_hold *hold = &io->snapshots.hold;

	return now < hold->until && now < hold->since + HOLD_MS_MAX &&
	       hold->height == replica_log_base(io->replica) &&
	       !io->space.is_low;
}

/* A file that is being deleted looks damaged, too. So the worker decides. */
static void suspect(struct io_snapshots *snapshots, uint64_t height)
{
	if (snapshots->verifies)
		return;

	struct snapshot_job *job = snapshot_job_new(SNAPSHOT_JOB_VERIFY, 0);
	job->height = height;
	snapshots->verifies = true;
	submit(snapshots, job);
}

enum err io_snapshots_read(struct io *io, struct state_chunk *out,
	struct snapshot_file *file, uint8_t room[SNAPSHOT_PIECE],
	const struct state_query *query, const struct key *client)
{
	const struct disk *disk = &io->snapshots.worker.disk;
	struct state_chunk chunk = {
		.chain = query->chain,
		.height = query->height,
		.offset = query->offset,
	};

	if (query->height == 0)
		chunk.height = snapshot_file_newest(disk, io->snapshot_height);
	else if (query->offset == 0)
		chunk.height = snapshot_file_newest(disk, query->height);

	enum err err = snapshot_file_open(file, disk, chunk.height);
	if (err == ERR_OK) {
		err = snapshot_file_read(
			file, &chunk.bytes, chunk.offset, room, SNAPSHOT_PIECE);
		snapshot_file_close(file);
	}
	if (err == ERR_DAMAGED)
		suspect(&io->snapshots, chunk.height);
	if (err != ERR_OK)
		return err;

	if (chunk.height == replica_log_base(io->replica) &&
		links_find(io->links, client) != NULL)
		hold(io, file);

	chunk.total = file->size;
	if (chunk.offset == 0) {
		chunk.header = view_of(file->header, file->header_size);
		chunk.signature = view_of(&file->signature, SIGNATURE_SIZE);
	}
	*out = chunk;
	return ERR_OK;
}
