/* node/runner_fetch.c -- replace this node's state by a peer's snapshot.
 *
 * The peer may lie. So a quorum of the members must have signed the snapshot's
 * block, and the state must match the state root in that block. Before both are
 * checked, this node changes nothing. Then it stores the snapshot in the index,
 * and after that it empties the log, which continues after the snapshot's
 * block. If the node crashes between these two steps, runner_open restores the
 * newest state from which the log continues.
 */
#include "runner_state.h"

#include <string.h>

#include "base/check.h"
#include "clock/clock.h"
#include "service/log.h"
#include "service/memory.h"

enum { FETCH_AGAIN_MS = 1000 };

void runner_fetch_stop(struct runner *runner)
{
	fetch_stop(&runner->fetch, runner->config.bus);
}

static bool is_wanted(const struct runner *runner)
{
	uint64_t task = runner->wanted.task;
	return task != 0 && replica_fetching(runner->replica) == task;
}

static void begin(struct runner *runner)
{
	const struct runner_config *config = &runner->config;
	struct wanted_state *wanted = &runner->wanted;

	/* A stand-by asks its nearest member first. If that fails, it asks the
	 * member that the engine named, and so on by turns. Other nodes ask
	 * only the named member. */
	struct peer *peer =
		wanted->tries++ % 2 == 0 ? links_nearest(runner->links) : NULL;
	if (peer == NULL || !peer->reached)
		peer = links_find(runner->links, &wanted->from);
	wanted->again_at = clock_monotonic() + FETCH_AGAIN_MS;
	if (peer == NULL)
		return;

	log_info("snapshot", "fetching the state at height %llu from %s",
		(unsigned long long)wanted->height, peer->name);
	struct signers signers;
	runner_signers(runner, &signers);
	enum err err = fetch_start(&runner->fetch, config->bus, config->self,
		&config->genesis->network, peer->request, &peer->key, &signers,
		config->engine->chain, wanted->task, wanted->height,
		clock_monotonic());
	if (err != ERR_OK)
		log_warn("snapshot", "cannot ask %s: %s", peer->name,
			err_text(err));
}

/* Start the download that an OUTPUT_FETCH requests. If an earlier snapshot is
 * complete and still being stored, the new download starts after that. */
void runner_fetch_start(struct runner *runner, const struct output *output)
{
	const struct fetch *fetch = &runner->fetch;
	runner->wanted = (struct wanted_state){
		.task = output->task,
		.height = output->height,
		.from = output->to,
	};
	if (!fetch->active || fetch->socket != NULL)
		begin(runner);
}

time_ms runner_fetch_at(const struct runner *runner)
{
	const struct fetch *fetch = &runner->fetch;
	if (fetch->active)
		return fetch->socket != NULL ? fetch->deadline : INT64_MAX;
	return is_wanted(runner) ? runner->wanted.again_at : INT64_MAX;
}

static enum err check_state(
	const struct runner *runner, const struct header *header)
{
	const struct fetch *fetch = &runner->fetch;
	size_t size = node_core_state_bytes(&runner->core);
	void *memory = memory_new(size);
	enum err err = node_core_check_state(&runner->core, header,
		view_of(fetch->bytes, fetch->total), memory);
	memory_free(memory, size);
	return err;
}

static enum err open_header(
	const struct runner *runner, struct block_ref *block)
{
	const struct fetch *fetch = &runner->fetch;
	const struct hash *network = &runner->config.genesis->network;
	enum err err = block_open_header(block,
		view_of(fetch->header, fetch->header_size), &fetch->signature,
		network);
	return err == ERR_OK ? block_verify(block, network) : err;
}

/* Continue the download. ERR_OK: it is complete, the header is signed, and the
 * state matches the header's root. */
static enum err work(struct runner *runner)
{
	struct block_ref block;
	enum err err = fetch_work(&runner->fetch, runner->config.self,
		&runner->config.genesis->network, clock_monotonic());
	if (err == ERR_OK)
		err = open_header(runner, &block);
	return err == ERR_OK ? check_state(runner, &block.header) : err;
}

void runner_fetch_work(struct runner *runner)
{
	struct fetch *fetch = &runner->fetch;

	/* The engine requests a snapshot only once, so restart a failed
	 * download. */
	if (!fetch->active && is_wanted(runner) && !runner->core.halted &&
		clock_monotonic() >= runner->wanted.again_at)
		begin(runner);
	if (!fetch->active || fetch->socket == NULL)
		return;

	enum err err = work(runner);
	if (err == ERR_BUSY)
		return;
	if (err != ERR_OK) {
		log_warn("snapshot",
			"the state at height %llu is not taken: %s. Another "
			"member is asked",
			(unsigned long long)fetch->height, err_text(err));
		runner_fetch_stop(runner);
		return;
	}

	struct index_job *job = index_job_new(INDEX_SNAPSHOT, fetch->height,
		view_of(fetch->bytes, fetch->total));
	memcpy(job->header, fetch->header, fetch->header_size);
	job->header_size = fetch->header_size;
	job->signature = fetch->signature;

	bus_drop(runner->config.bus, &fetch->socket);
	runner_index(runner, job);
}

bool runner_fetch_is_done(
	const struct runner *runner, uint64_t height, struct block_ref *block)
{
	const struct fetch *fetch = &runner->fetch;
	if (!fetch->active || fetch->socket != NULL || fetch->height != height)
		return false;
	enum err err = open_header(runner, block);
	CHECK(err == ERR_OK); /* verified before */
	return true;
}
