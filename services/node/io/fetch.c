/* node/io/fetch.c -- replace this node's state by a peer's snapshot.
 *
 * The peer may lie. So a quorum of the members must have signed the snapshot's
 * block, and the state must match the state root in that block. Before both are
 * checked, this node changes nothing. Then it stores the snapshot in the index,
 * and after that it empties the log, which continues after the snapshot's
 * block. If the node crashes between these two steps, io_open restores the
 * newest state from which the log continues.
 */
#include "io_state.h"

#include <string.h>

#include "base/check.h"
#include "clock/clock.h"
#include "service/log.h"
#include "service/memory.h"

enum { FETCH_AGAIN_MS = 1000 };

void io_fetch_stop(struct io *io)
{
	fetch_stop(&io->fetch, io->config.bus);
}

static bool is_wanted(const struct io *io)
{
	uint64_t task = io->wanted.task;
	return task != 0 && replica_fetching(io->replica) == task;
}

static void begin(struct io *io)
{
	const struct io_config *config = &io->config;
	struct wanted_state *wanted = &io->wanted;

	/* A learner asks its nearest member first. If that fails, it asks the
	 * member that the engine named, and so on by turns. Other nodes ask
	 * only the named member. */
	struct peer *peer =
		wanted->tries++ % 2 == 0 ? links_nearest(io->links) : NULL;
	if (peer == NULL || !peer->reached)
		peer = links_find(io->links, &wanted->from);
	wanted->again_at = clock_monotonic() + FETCH_AGAIN_MS;
	if (peer == NULL)
		return;

	log_info("snapshot", "fetching the state at height %llu from %s",
		(unsigned long long)wanted->height, peer->name);
	struct signers signers;
	io_signers(io, &signers);
	enum err err = fetch_start(&io->fetch, config->bus, peer->request,
		&peer->key, &signers, config->engine->chain, wanted->task,
		wanted->height, clock_monotonic());
	if (err != ERR_OK)
		log_warn("snapshot", "cannot ask %s: %s", peer->name,
			err_text(err));
}

/* Start the download that a REPLICA_EFFECT_FETCH requests. If an earlier
 * snapshot is complete and still being stored, the new download starts after
 * that. */
void io_fetch_start(struct io *io, const struct replica_effect *effect)
{
	const struct fetch *fetch = &io->fetch;
	io->wanted = (struct wanted_state){
		.task = effect->task,
		.height = effect->height,
		.from = effect->to,
	};
	if (!fetch->active || fetch->socket != NULL)
		begin(io);
}

time_ms io_fetch_at(const struct io *io)
{
	const struct fetch *fetch = &io->fetch;
	if (fetch->active)
		return fetch->socket != NULL ? fetch->deadline : INT64_MAX;
	return is_wanted(io) ? io->wanted.again_at : INT64_MAX;
}

static enum err check_state(const struct io *io, const struct header *header)
{
	const struct fetch *fetch = &io->fetch;
	size_t size = replica_check_bytes(io->replica);
	void *memory = memory_new(size);
	enum err err = replica_check_snapshot(io->replica, header,
		view_of(fetch->bytes, fetch->total), memory);
	memory_free(memory, size);
	return err;
}

static enum err open_header(const struct io *io, struct block_ref *block)
{
	const struct fetch *fetch = &io->fetch;
	const struct hash *network = &io->config.genesis->network;
	enum err err = block_open_header(block,
		view_of(fetch->header, fetch->header_size), &fetch->signature,
		network);
	return err == ERR_OK ? block_verify(block, network) : err;
}

/* Continue the download. ERR_OK: it is complete, the header is signed, and the
 * state matches the header's root. */
static enum err work(struct io *io)
{
	struct block_ref block;
	enum err err = fetch_work(&io->fetch, io->config.self,
		&io->config.genesis->network, clock_monotonic());
	if (err == ERR_OK)
		err = open_header(io, &block);
	return err == ERR_OK ? check_state(io, &block.header) : err;
}

void io_fetch_work(struct io *io)
{
	struct fetch *fetch = &io->fetch;

	/* The engine requests a snapshot only once, so restart a failed
	 * download. */
	if (!fetch->active && is_wanted(io) &&
		!replica_is_halted(io->replica) &&
		clock_monotonic() >= io->wanted.again_at)
		begin(io);
	if (!fetch->active || fetch->socket == NULL)
		return;

	enum err err = work(io);
	if (err == ERR_BUSY)
		return;
	if (err != ERR_OK) {
		log_warn("snapshot",
			"the state at height %llu is not taken: %s. Another "
			"member is asked",
			(unsigned long long)fetch->height, err_text(err));
		io_fetch_stop(io);
		return;
	}

	struct index_job *job = index_job_new(INDEX_SNAPSHOT, fetch->height,
		view_of(fetch->bytes, fetch->total));
	memcpy(job->header, fetch->header, fetch->header_size);
	job->header_size = fetch->header_size;
	job->signature = fetch->signature;

	bus_drop(io->config.bus, &fetch->socket);
	io_index(io, job);
}

bool io_fetch_is_done(
	const struct io *io, uint64_t height, struct block_ref *block)
{
	const struct fetch *fetch = &io->fetch;
	if (!fetch->active || fetch->socket != NULL || fetch->height != height)
		return false;
	enum err err = open_header(io, block);
	CHECK(err == ERR_OK); /* verified before */
	return true;
}
