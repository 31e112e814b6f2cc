/* wallet/names_state.c -- get the ledger's state from the nodes, which answer
 * no query for names. This happens once at most: for the name of a party, or if
 * no evaluator answers.
 */
#include "names.h"

#include <sys/stat.h>

#include "clock/clock.h"
#include "config/genesis.h"
#include "monitor/state_download.h"

/* A hint is not worth the download of a larger state. */
enum { STATE_BYTES_MAX = 4 << 20 };

static bool is_current;

const struct genesis *names_genesis(const struct wallet *wallet)
{
	static struct genesis genesis;
	static bool is_loaded;
	const char *path = wallet_text(wallet, "genesis");
	char why[GENESIS_WHY];
	struct stat file;

	/* A pipe can be read only once, and wallet_open needs its text. */
	if (!is_loaded && path != NULL && stat(path, &file) == 0 &&
		S_ISREG(file.st_mode))
		is_loaded =
			genesis_load_as_client(&genesis, path, why) == ERR_OK;
	return is_loaded ? &genesis : NULL;
}

static bool next_event(
	struct perch *client, struct perch_event *event, time_ms until)
{
	time_ms left = until - clock_monotonic();

	if (left <= 0)
		return false;
	perch_next(client, event, left);
	return event->type != PERCH_EVENT_WAKE &&
	       event->type != PERCH_EVENT_FAILED;
}

/* Load the nodes' newest snapshot, and ask this node first. A young ledger has
 * no snapshot. Return false if it is too large. */
static bool load_snapshot(
	struct perch *client, size_t node, struct replay *replay, time_ms until)
{
	struct download_options options = {
		.client = client, .replay = replay, .node = node};
	struct state_download download = {0};
	struct perch_event event = {.type = PERCH_EVENT_NONE};
	bool is_too_large = false;

	state_download_start(&download, &options);
	while (state_download_is_running(&download) &&
		event.type != PERCH_EVENT_WAKE && !is_too_large) {
		time_ms now = clock_monotonic();
		time_ms wake_at =
			download.deadline < until ? download.deadline : until;

		if (now >= until)
			break;
		if (now >= wake_at ||
			!perch_next(client, &event, wake_at - now))
			state_download_tick(&download);
		else if (event.type == PERCH_EVENT_STATE &&
			 event.state->total > STATE_BYTES_MAX)
			is_too_large = true;
		else
			state_download_event(&download, &event);
	}
	state_download_stop(&download);
	return !is_too_large;
}

/* Execute the blocks up to `height`. Return false if one is invalid. */
static bool execute_blocks(struct perch *client, struct replay *replay,
	uint64_t height, time_ms until)
{
	char alarm[REPLAY_ALARM_MAX];
	struct perch_event event;
	struct block_ref block;
	enum err err = ERR_OK;

	if (perch_follow(client, chain_tip(replay->chain).height + 1, NULL) !=
		PERCH_OK)
		return true;
	while (err == ERR_OK && chain_tip(replay->chain).height < height &&
		next_event(client, &event, until)) {
		if (event.type == PERCH_EVENT_BLOCK)
			err = replay_block(replay,
				view_of(event.block->bytes, event.block->size),
				&block, alarm);
	}
	perch_unfollow(client);
	return err == ERR_OK;
}

static const struct state *fetch_state(const struct wallet *wallet)
{
	static struct replay replay;
	const struct genesis *genesis = names_genesis(wallet);
	time_ms until = clock_monotonic() + NAMES_MS;
	struct perch_event event;
	uint64_t request;

	if (genesis == NULL ||
		replay_open(&replay, genesis, wallet->network->chain) != ERR_OK)
		return NULL;
	if (perch_ask_head(wallet->client, false, &request) != PERCH_OK ||
		perch_wait(wallet->client, request, &event) != PERCH_OK ||
		event.type != PERCH_EVENT_HEAD)
		return replay.state;

	uint64_t height = event.head->final_height;
	if (!load_snapshot(
		    wallet->client, (size_t)event.node, &replay, until) ||
		!execute_blocks(wallet->client, &replay, height, until))
		return NULL;
	is_current = chain_tip(replay.chain).height >= height;
	return replay.state;
}

bool names_state_is_current(void)
{
	return is_current;
}

const struct state *names_state(const struct wallet *wallet)
{
	static const struct state *state;
	static bool is_fetched;

	if (!is_fetched)
		state = fetch_state(wallet);
	is_fetched = true;
	return state;
}
