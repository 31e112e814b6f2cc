/* node/io/fetch.c -- get a peer's snapshot, to replace this node's state.
 *
 * The peer may lie. So a quorum of the members must have signed the snapshot's
 * block, and the state must match the state root in that block. Before both are
 * checked, the snapshot is only a draft. Then it gets its name, the replica
 * loads it (io_load), and after that the log is emptied, to continue after the
 * snapshot's block. If the node crashes between these steps, io_open restores
 * the newest state from which the log continues.
 */
#include "io_state.h"

#include "clock/clock.h"
#include "service/download_pace.h"
#include "service/log.h"

enum { FETCH_AGAIN_MS = 1000 };

void io_fetch_stop(struct io *io)
{
	struct state_fetch *fetched = &io->fetched;

	if (fetched->download.got > 0)
		io_snapshots_command(
			io, SOURCE_FETCHED, SNAPSHOT_JOB_DROP, NULL);
	fetch_stop(&fetched->download, io->config.bus);
	snapshot_file_close(&fetched->file);
	fetched->phase = FETCH_IDLE;
}

static void give_up(struct io *io, enum err err)
{
	log_warn("snapshot",
		"discarding the snapshot at height %llu: %s. Retrying with "
		"another node",
		(unsigned long long)io->fetched.download.height,
		err == ERR_TIMEOUT ? "the download timed out" : err_text(err));
	if (err == ERR_TIMEOUT)
		io->fetched.late_peers++;
	io_fetch_stop(io);
}

static bool is_wanted(const struct io *io)
{
	uint64_t task = io->wanted.task;
	return task != 0 && replica_fetching(io->replica) == task &&
	       !replica_is_halted(io->replica);
}

/* A learner asks its nearest member first. Then the member that the engine
 * named takes turns with all members: they store snapshots at the same heights.
 */
static struct peer *choose_peer(
	struct links *links, struct wanted_state *wanted)
{
	struct peer *named = links_find(links, &wanted->from);
	struct peer *nearest = links_nearest(links);
	uint32_t turn = wanted->tries++;

	if (turn == 0)
		return nearest != NULL && nearest->reached ? nearest : named;
	if (turn % 2 == 0 || links->count == 0)
		return named;

	size_t next = turn / 2 % links->count;
	return links
		->items[links->items[next] == named ? (next + 1) % links->count
						    : next];
}

static void begin(struct io *io)
{
	const struct io_config *config = &io->config;
	struct wanted_state *wanted = &io->wanted;

	io_fetch_stop(io);

	struct peer *peer = choose_peer(io->links, wanted);
	wanted->again_at = clock_monotonic() + FETCH_AGAIN_MS;
	if (peer == NULL)
		return;

	log_info("snapshot", "fetching the state at height %llu from %s",
		(unsigned long long)wanted->height, peer->name);
	struct signers signers;
	io_signers(io, &signers);
	enum err err = fetch_start(&io->fetched.download, config->bus,
		peer->request, &peer->key, &signers, config->engine->chain,
		wanted->height, download_pace_ms(io->fetched.late_peers),
		clock_monotonic());
	if (err == ERR_OK)
		io->fetched.phase = FETCH_DOWNLOADING;
	else
		log_warn("snapshot", "cannot request a snapshot from %s: %s",
			peer->name, err_text(err));
}

/* An engine asks again after its timeout. If it asks for the same, the
 * download goes on. A complete one is checked in any case, and serves the new
 * task if the height is the same. */
void io_fetch_start(struct io *io, const struct replica_effect *effect)
{
	enum fetch_phase phase = io->fetched.phase;
	bool is_same = io->wanted.height == effect->height &&
		       key_equal(&io->wanted.from, &effect->to);

	io->wanted = (struct wanted_state){
		.task = effect->task,
		.height = effect->height,
		.from = effect->to,
		.tries = is_same ? io->wanted.tries : 0,
	};
	if (phase == FETCH_IDLE || (phase == FETCH_DOWNLOADING && !is_same))
		begin(io);
}

struct bus_socket *io_fetch_socket(const struct io *io)
{
	return io_snapshots_have_room(io) ? io->fetched.download.socket : NULL;
}

time_ms io_fetch_at(const struct io *io)
{
	if (io->fetched.phase == FETCH_IDLE)
		return is_wanted(io) ? io->wanted.again_at : INT64_MAX;
	return io_fetch_socket(io) != NULL ? io->fetched.download.deadline
					   : INT64_MAX;
}

/* Check what the first chunk says, before anything is written. A false size
 * costs half of the disk's room at most, and only until the validation. */
static enum err check_first(struct io *io)
{
	const struct fetch *download = &io->fetched.download;
	const struct hash *network = &io->config.genesis->network;
	struct block_ref *block = &io->fetched.block;

	if (download->total > snapshot_room(&io->snapshots.worker.disk) / 2)
		return ERR_DISK;
	enum err err = block_open_header(block,
		view_of(download->header, download->header_size),
		&download->signature, network);
	return err == ERR_OK ? block_verify(block, network) : err;
}

/* Pass the chunks that have arrived to the disk. Return as fetch_work does. */
static enum err download(struct io *io)
{
	struct fetch *download = &io->fetched.download;
	enum err err = ERR_BUSY;

	while (err == ERR_BUSY && io_snapshots_have_room(io)) {
		uint64_t offset = download->got;
		struct view bytes;

		err = fetch_work(download, &bytes, io->config.self,
			&io->config.genesis->network, clock_monotonic());
		if (bytes.size == 0)
			break;

		enum err refusal = offset == 0 ? check_first(io) : ERR_OK;
		if (refusal != ERR_OK)
			return refusal;
		io_snapshots_write(
			io, SOURCE_FETCHED, download->height, offset, bytes);
	}
	return err;
}

void io_fetch_work(struct io *io)
{
	struct state_fetch *fetched = &io->fetched;

	/* The engine requests a snapshot only once, so restart a failed
	 * download. */
	if (fetched->phase == FETCH_IDLE && is_wanted(io) &&
		clock_monotonic() >= io->wanted.again_at)
		begin(io);
	if (fetched->phase == FETCH_DOWNLOADING && !is_wanted(io))
		io_fetch_stop(io);

	enum err err =
		fetched->phase == FETCH_DOWNLOADING ? download(io) : ERR_BUSY;
	if (fetched->download.got > 0 && (err == ERR_OK || err == ERR_BUSY) &&
		io->snapshots.feeds[SOURCE_FETCHED].has_failed)
		err = ERR_IO;

	if (err == ERR_OK) {
		log_info("snapshot",
			"received a snapshot of %llu bytes; verifying it",
			(unsigned long long)fetched->download.total);
		bus_drop(io->config.bus, &fetched->download.socket);
		io_snapshots_command(io, SOURCE_FETCHED, SNAPSHOT_JOB_VALIDATE,
			&fetched->block);
		fetched->phase = FETCH_CHECKING;
	} else if (err != ERR_BUSY) {
		give_up(io, err);
	}
}

bool io_fetch_is_usable(const struct io *io)
{
	const struct state_fetch *fetched = &io->fetched;

	return is_wanted(io) && io->wanted.height == fetched->download.height &&
	       replica_accepts(
		       io->replica, &fetched->block.header, fetched->epoch);
}

void io_fetch_on_job(struct io *io, const struct snapshot_job *job)
{
	struct state_fetch *fetched = &io->fetched;

	/* io_fetch_work handles a failure of the disk. */
	if (fetched->phase != FETCH_CHECKING || job->error != 0 ||
		job->serial != io->snapshots.feeds[SOURCE_FETCHED].serial)
		return;
	if (job->command == SNAPSHOT_JOB_PUBLISH)
		fetched->phase = FETCH_STORED;
	if (job->command != SNAPSHOT_JOB_VALIDATE)
		return;

	fetched->epoch = job->epoch;
	if (job->err != ERR_OK)
		give_up(io, job->err);
	else if (!is_wanted(io))
		io_fetch_stop(io);
	else if (!io_fetch_is_usable(io))
		give_up(io, ERR_BEHIND);
	else
		io_snapshots_command(
			io, SOURCE_FETCHED, SNAPSHOT_JOB_PUBLISH, NULL);
}
