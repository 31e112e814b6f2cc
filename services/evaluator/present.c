/* evaluator/present.c -- the newest state, while the archive lacks blocks.
 *
 * To execute a long ledger from its first block takes minutes or hours. So an
 * evaluator that is far behind downloads the state after a recent block from
 * the nodes. If a quorum has signed that block, it executes the next ones and
 * answers from there. Meanwhile the archive catches up, with every signature
 * verified. After that, this state is not needed any more.
 *
 * If the nodes have deleted the block that the archive needs next, it goes on
 * with the downloaded state, after a gap. One node's word is not enough for
 * that.
 */
#include "evaluator.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "clock/clock.h"
#include "service/log.h"

enum {
	EVENTS_ROUND = 64,
	WAIT_MS = 5,
	AGAIN_MS = 1000,
	ARCHIVE_MS = 30000,
};

static uint64_t height_of(const struct replay *replay)
{
	return chain_tip(replay->chain).height;
}

/* Answer queries from this state. It can have other parties than the last one,
 * so register the keys of all. */
static void set_newest(struct evaluator *evaluator, struct replay *newest)
{
	evaluator->newest = newest;
	parties_free(&evaluator->parties);
}

void present_close(struct evaluator *evaluator)
{
	struct present *present = &evaluator->present;
	set_newest(evaluator, &evaluator->replay);
	perch_close(&present->client);
	replay_close(&present->replay);
	state_download_stop(&present->download);
	memset(present, 0, sizeof(*present));
}

/* Connect again a moment later, and begin with another node: this one may be at
 * fault. No download is running. */
static void reconnect(struct present *present, const char *why)
{
	log_warn("state", "connecting to the nodes again: %s", why);
	perch_close(&present->client);
	present->node++;
	present->open_at = clock_monotonic() + AGAIN_MS;
}

/* ---- the nodes' oldest blocks ---- */

/* Ask the next node for its newest height and its oldest block. */
static void ask_head(struct present *present)
{
	const struct perch_network *network = perch_network_of(present->client);
	perch_prefer(
		present->client, present->lacked.answers % network->node_count);
	if (perch_ask_any_head(present->client, &present->head_request) ==
		PERCH_OK)
		present->ask_at = INT64_MAX;
}

static void on_head(struct present *present, const struct perch_event *event)
{
	present->target = event->head->final_height;
	present->ask_at = clock_monotonic() + HEAD_MS;
	lacked_note(&present->lacked, (size_t)event->node,
		event->head->first_height);
}

/* ---- the download of a state ---- */

/* Download a state that is newer than the archive. */
static void download_state(struct evaluator *evaluator)
{
	struct present *present = &evaluator->present;
	struct download_options options = {
		.client = present->client,
		.replay = &present->replay,
		.node = present->node,
		.newer_than = &evaluator->replay,
	};

	state_download_start(&present->download, &options);
}

/* Follow the blocks after the present state. */
static void follow(struct present *present)
{
	execute_follow(present->client, &present->replay);
	present->ask_at = 0;
	ask_head(present);
}

static void on_state(struct evaluator *evaluator)
{
	struct present *present = &evaluator->present;

	present->node = present->download.options.node;
	present->since = height_of(&present->replay);
	set_newest(evaluator, &present->replay);
	follow(present);
	log_info("state",
		"answering queries from height %llu onwards, while older "
		"blocks are being verified",
		(unsigned long long)present->since);
}

static void on_download(
	struct evaluator *evaluator, enum download_result result)
{
	enum err err = evaluator->present.download.err;

	if (result == DOWNLOAD_LOADED)
		on_state(evaluator);
	else if (result == DOWNLOAD_NO_STATE)
		present_close(evaluator);
	else if (result == DOWNLOAD_REJECTED)
		log_warn("state", "cannot fetch a snapshot from the nodes: %s",
			err == ERR_TIMEOUT ? "the download timed out"
					   : err_text(err));
}

/* ---- connection and events ---- */

/* The nodes have deleted the blocks after the downloaded state, too. */
static void download_again(struct evaluator *evaluator)
{
	size_t node = evaluator->present.node;

	present_close(evaluator);
	present_open(evaluator);
	evaluator->present.node = node + 1;
	evaluator->present.open_at = clock_monotonic() + AGAIN_MS;
}

static void on_event(
	struct evaluator *evaluator, const struct perch_event *event)
{
	struct present *present = &evaluator->present;
	if (event->type == PERCH_EVENT_BLOCK && evaluator->alarm == ERR_OK)
		execute_newest(evaluator,
			view_of(event->block->bytes, event->block->size));
	else if (event->type == PERCH_EVENT_STALLED &&
		 event->err == PERCH_ERR_RESTORED)
		execute_restored(evaluator, &present->replay);
	else if (event->type == PERCH_EVENT_STALLED &&
		 event->err == PERCH_ERR_NOT_FOUND)
		download_again(evaluator);
	else if (event->type == PERCH_EVENT_HEAD)
		on_head(present, event);
	else if (event->type == PERCH_EVENT_FAILED &&
		 event->request == present->head_request)
		reconnect(present, perch_err_text(event->err));
	else
		on_download(evaluator,
			state_download_event(&present->download, event));
}

void present_open(struct evaluator *evaluator)
{
	struct present *present = &evaluator->present;
	enum err err = replay_open(
		&present->replay, evaluator->genesis, evaluator->chain_number);
	CHECK(err == ERR_OK); /* evaluator->replay has the same genesis */
	present->is_needed = true;
	present->target = UINT64_MAX;
	present->lacked.height = height_of(&evaluator->replay) + 1;
	present->archive_at = clock_monotonic() + ARCHIVE_MS;
}

static void connect(struct evaluator *evaluator)
{
	struct present *present = &evaluator->present;
	struct perch_network network = *perch_network_of(evaluator->client);
	struct perch_config config = {
		.network = &network,
		.seed = evaluator->self->secret,
		.links_max = PERCH_NODES_MAX,
	};
	char why[PERCH_WHY_MAX];

	network.genesis[0] = '\0'; /* the other client writes GENESIS.members */
	if (perch_open(&present->client, &config, why) != PERCH_OK) {
		reconnect(present, why);
		return;
	}

	perch_prefer(present->client, present->node % network.node_count);
	if (present->since > 0)
		follow(present);
	else
		download_state(evaluator);
}

/* Let the archive go on with the downloaded state. */
static void skip_blocks(struct evaluator *evaluator)
{
	const struct state_download *download = &evaluator->present.download;
	struct chain_tip before = chain_tip(evaluator->replay.chain);

	execute_save(evaluator, true);
	execute_reset(evaluator);
	enum err err = state_download_restore(download, &evaluator->replay);
	CHECK(err == ERR_OK); /* the present state was loaded from it, too */
	if (!execute_skip(evaluator, before))
		return;

	evaluator->is_stalled = false;
	execute_follow(evaluator->client, &evaluator->replay);
}

/* While the archive gets no block, ask the nodes whether they still have it. */
static void await_next_block(struct evaluator *evaluator)
{
	struct present *present = &evaluator->present;
	uint64_t next = height_of(&evaluator->replay) + 1;

	if (present->lacked.height != next) {
		present->lacked = (struct lacked_block){next};
		return;
	}
	if (present->client == NULL || clock_monotonic() < present->ask_at)
		return;

	if (!lacked_is_lost(&present->lacked, present->client))
		ask_head(present);
	else if (present->since <= archive_height(evaluator->archive))
		download_again(evaluator);
	else if (signatures_wait(evaluator))
		skip_blocks(evaluator);
}

/* Let the archive catch up as soon as the present state has. A node may be at
 * fault, so do not wait for long. */
static void start_archive(struct evaluator *evaluator)
{
	const struct present *present = &evaluator->present;
	if (present->is_needed && clock_monotonic() < present->archive_at &&
		height_of(&present->replay) < present->target)
		return;
	evaluator->follows = true;
	execute_follow(evaluator->client, &evaluator->replay);
}

void present_work(struct evaluator *evaluator)
{
	struct present *present = &evaluator->present;
	time_ms wait_ms = evaluator->follows ? 0 : WAIT_MS;
	struct perch_event event;

	if (present->is_needed && present->client == NULL &&
		clock_monotonic() >= present->open_at)
		connect(evaluator);
	for (int i = 0; i < EVENTS_ROUND && present->client != NULL &&
			perch_next(present->client, &event, wait_ms);
		i++)
		on_event(evaluator, &event);
	on_download(evaluator, state_download_tick(&present->download));

	if (!evaluator->follows)
		start_archive(evaluator);

	if (present->since == 0 || evaluator->marking.is_needed)
		return;
	if (height_of(&evaluator->replay) >= height_of(&present->replay)) {
		log_info("state", "the history is complete%s",
			archive_since(evaluator->archive) == 1
				? ""
				: " except for its gaps");
		present_close(evaluator);
	} else if (evaluator->follows) {
		await_next_block(evaluator);
	}
}

time_ms present_wait(const struct evaluator *evaluator, time_ms wait_ms)
{
	if (!evaluator->follows)
		return 0;
	return evaluator->present.is_needed ? WAIT_MS : wait_ms;
}
