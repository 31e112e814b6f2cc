/* wallet/names_state.c -- get the ledger's state from the nodes, which answer
 * no query for names. This happens once at most, after a refusal, and only if
 * no evaluator answers.
 */
#include "names.h"

#include "config/genesis.h"
#include "monitor/state_download.h"

/* A hint is not worth the download of a larger state. */
enum { STATE_BYTES_MAX = 4 << 20 };

const struct genesis *names_genesis(const struct wallet *wallet)
{
	static struct genesis genesis;
	static bool is_loaded;
	const char *path = wallet_text(wallet, "genesis");
	char why[GENESIS_WHY];

	if (!is_loaded && path != NULL)
		is_loaded = genesis_load(&genesis, path, why) == ERR_OK;
	return is_loaded ? &genesis : NULL;
}

static bool next_event(
	struct perch *client, struct perch_event *event, int64_t until)
{
	int64_t left = until - perch_now();

	if (left <= 0)
		return false;
	perch_next(client, event, left);
	return event->type != PERCH_EVENT_WAKE &&
	       event->type != PERCH_EVENT_FAILED;
}

/* Load the nodes' newest snapshot. A young ledger has none. Return false if
 * it is too large. */
static bool load_snapshot(
	struct perch *client, struct replay *replay, int64_t until)
{
	struct state_download download = {0};
	struct perch_event event;
	uint64_t request;
	enum err err = (enum err)perch_ask_state(client, 0, 0, &request);

	while (err == ERR_OK && chain_tip(replay->chain).height == 0 &&
		next_event(client, &event, until)) {
		if (event.type == PERCH_EVENT_STATE &&
			event.state->total > STATE_BYTES_MAX)
			err = ERR_FULL;
		else if (event.type == PERCH_EVENT_STATE)
			err = state_download_take(&download, client, &event,
				&replay->genesis->network);
		if (event.type == PERCH_EVENT_CERTIFICATE)
			err = state_download_load(&download,
				perch_network_of(client), event.certificate,
				replay);
	}
	state_download_drop(&download);
	return err != ERR_FULL;
}

/* Execute the blocks up to `height`. Return false if one is invalid. */
static bool execute_blocks(struct perch *client, struct replay *replay,
	uint64_t height, int64_t until)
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
	int64_t until = perch_now() + NAMES_MS;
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
	if (!load_snapshot(wallet->client, &replay, until))
		return NULL;
	return execute_blocks(wallet->client, &replay, height, until)
		       ? replay.state
		       : NULL;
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
