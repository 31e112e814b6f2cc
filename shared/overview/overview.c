/* overview/overview.c -- connect to the nodes, and apply their messages to the
 * model.
 */
#include "overview/overview.h"

#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "client/convert.h"
#include "clock/clock.h"
#include "ledger/block.h"

enum {
	SILENT_MS = 3500,
	STATE_AGAIN_MS = 1000,
	STATE_PATIENCE_MS = 10000, /* time limit for the next chunk */
};

/* ---- open ---- */

static void read_parties(struct model *model, const struct genesis *genesis)
{
	snprintf(model->network, sizeof(model->network), "%s", genesis->name);
	for (size_t i = 0; i < genesis->party_count; i++) {
		const struct record_party *from = &genesis->parties[i];
		struct seen_party *party =
			&model->parties[model->party_count++];
		convert_text(party->name, sizeof(party->name), from->name);
		memcpy(&party->key, &from->key, sizeof(party->key));
		party->is_operator = from->role == ROLE_OPERATOR;
	}
	for (size_t i = 0; i < genesis->port_count; i++) {
		struct perch_port port;
		record_port_export(&port, &genesis->ports[i]);
		model_add_port(model, &port);
	}
}

static void subscribe(struct overview *overview, size_t node)
{
	enum perch_err err = perch_subscribe(
		overview->client, node, PERCH_TOPIC_STATUS | PERCH_TOPIC_CHAIN);
	if (err != PERCH_OK)
		model_note(&overview->model, clock_wall(), true,
			"%s is asked only: %s",
			overview->model.nodes[node].name, perch_err_text(err));
}

/* Update the model to the network's current nodes. */
static void update_nodes(struct overview *overview)
{
	model_set_members(&overview->model, perch_network_of(overview->client));
	for (size_t i = 0;
		overview->subscribes && i < overview->model.node_count; i++)
		subscribe(overview, i);
}

enum perch_err overview_open(struct overview *overview,
	const struct genesis *genesis, const char *path, unsigned chain,
	const uint8_t *seed, char *why)
{
	static struct perch_network network;
	enum perch_err err = perch_genesis_read(path, &network, why);
	struct perch_config config = {
		.network = &network,
		.seed = seed,
		.links_max = overview->only_follows ? 0 : PERCH_NODES_MAX,
		.timeout_ms = OVERVIEW_TIMEOUT_MS,
		.chain = chain,
		.requests_max = overview->requests_max,
		.prove = true,
	};

	if (err == PERCH_OK)
		err = perch_open(&overview->client, &config, why);
	if (err != PERCH_OK)
		return err;

	overview->genesis = genesis;
	overview->chain = overview->model.chain = chain;
	overview->ask_at = INT64_MAX;
	read_parties(&overview->model, genesis);
	update_nodes(overview);
	return PERCH_OK;
}

void overview_close(struct overview *overview)
{
	perch_close(&overview->client);
	state_download_drop(&overview->download);
	if (overview->replay != NULL)
		replay_close(overview->replay);
	overview->replay = NULL;
}

enum err overview_execute(struct overview *overview, struct replay *replay)
{
	enum err err = replay_open(replay, overview->genesis, overview->chain);
	if (err == ERR_OK)
		overview->replay = replay;
	overview->model.is_stale = true;
	return err;
}

/* ---- the first state ---- */

static void follow(struct overview *overview, uint64_t from,
	const struct perch_hash *parent)
{
	enum perch_err err = perch_follow(overview->client, from, parent);
	CHECK(err == PERCH_OK || overview->model.node_count == 0);
}

/* Ask one node after another for the newest state that it has. */
static void ask_state(struct overview *overview)
{
	size_t count = overview->model.node_count;
	state_download_drop(&overview->download);
	overview->ask_at = clock_monotonic() + STATE_PATIENCE_MS;
	if (count == 0)
		return;
	perch_prefer(overview->client, overview->state_node++ % count);
	if (perch_ask_state(overview->client, 0, 0, &overview->state_request) !=
		PERCH_OK)
		overview->ask_at = clock_monotonic() + STATE_AGAIN_MS;
}

/* A node has refused to send a state, or has not answered. A young ledger has
 * no state to download: then execute it from its first block. */
static void on_no_state(struct overview *overview, enum perch_err err)
{
	if (err == PERCH_ERR_NOT_FOUND &&
		chain_tip(overview->replay->chain).height == 0) {
		overview->ask_at = INT64_MAX;
		follow(overview, 1, NULL);
	} else {
		overview->ask_at = clock_monotonic() + STATE_AGAIN_MS;
	}
}

static void on_state(
	struct overview *overview, const struct perch_state_chunk *chunk)
{
	enum err err = state_download_take(&overview->download,
		overview->client, chunk, &overview->genesis->network);
	overview->ask_at = clock_monotonic() +
			   (err == ERR_OK ? STATE_PATIENCE_MS : STATE_AGAIN_MS);
}

static void on_certificate(
	struct overview *overview, const struct perch_certificate *certificate)
{
	struct perch_hash parent;
	enum err err = state_download_load(&overview->download,
		perch_network_of(overview->client), certificate,
		overview->replay);
	if (err != ERR_OK) {
		overview->ask_at = clock_monotonic() + STATE_AGAIN_MS;
		return;
	}
	struct chain_tip tip = chain_tip(overview->replay->chain);
	convert_hash(&parent, &tip.hash);
	state_download_drop(&overview->download);
	overview->ask_at = INT64_MAX;
	overview->model.is_stale = false;
	follow(overview, tip.height + 1, &parent);
}

void overview_follow(struct overview *overview, uint64_t from)
{
	overview->subscribes = !overview->only_follows;
	update_nodes(overview);
	if (overview->replay == NULL)
		follow(overview, from, NULL);
	else if (from != 0)
		follow(overview, 1, NULL);
	else
		ask_state(overview);
}

/* ---- events about blocks ---- */

void overview_count_ops(const struct perch_block *block, struct model *model,
	size_t *granted, size_t *refused)
{
	static struct block decoded;
	*granted = *refused = 0;

	/* The client library has verified the block, so decoding succeeds. */
	if (block_decode(&decoded, view_of(block->bytes, block->size)) !=
		ERR_OK)
		return;

	for (size_t i = 0; i < decoded.txs_count; i++) {
		struct tx_view tx;
		struct receipt receipt;
		struct perch_key key;
		size_t before = *granted;

		if (tx_open(&tx, decoded.txs[i]) != ERR_OK ||
			receipt_decode(&receipt, decoded.receipts[i]) != ERR_OK)
			continue;

		if (receipt.code != 0)
			*refused += tx.body.ops_count;
		for (size_t j = 0; j < receipt.ops_count; j++)
			*(receipt.ops[j].code == 0 ? granted : refused) += 1;

		convert_key(&key, &tx.body.wallet);
		int party = model == NULL ? -1 : model_party(model, &key);
		if (party >= 0)
			model->parties[party].granted += *granted - before;
	}
}

static void execute(struct overview *overview, const struct perch_block *block)
{
	struct block_ref opened;
	char alarm[REPLAY_ALARM_MAX];
	enum err err = replay_block(overview->replay,
		view_of(block->bytes, block->size), &opened, alarm);
	if (alarm[0] != '\0')
		model_alarm(&overview->model, "%s", alarm);
	if (err != ERR_OK)
		perch_unfollow(overview->client);
	overview->model.is_stale = err != ERR_OK;
}

static void on_block(struct overview *overview, const struct perch_block *block)
{
	overview_count_ops(block, &overview->model, &overview->granted,
		&overview->refused);
	if (overview->replay != NULL)
		execute(overview, block);
	model_block(
		&overview->model, block, overview->granted, overview->refused);
}

/* A quorum has signed other blocks in place of final ones. Begin again with the
 * ledger that the nodes have now. The alarm stays until people have found out
 * why. */
static void on_restored(struct overview *overview)
{
	struct model *model = &overview->model;
	model_alarm(model,
		"the nodes have other blocks in place of final ones, and a "
		"quorum has signed them. If the nodes were restored from a "
		"backup, restart this program. If not, stop all landings: the "
		"nodes lie");

	memset(model->final_blocks[overview->chain], 0,
		sizeof(model->final_blocks[overview->chain]));
	model->height = 0;

	if (overview->replay == NULL) {
		follow(overview, 0, NULL);
		return;
	}

	perch_unfollow(overview->client);
	replay_close(overview->replay);
	enum err err = replay_open(
		overview->replay, overview->genesis, overview->chain);
	CHECK(err == ERR_OK); /* overview_execute did the same */
	overview->ask_at = clock_monotonic();
}

/* The stream of blocks has stopped. If the nodes have deleted the next blocks,
 * go on with a recent state, or without any with the newest block. */
static void on_stalled(struct overview *overview, enum perch_err err)
{
	bool are_deleted =
		err == PERCH_ERR_BEHIND || err == PERCH_ERR_NOT_FOUND;
	overview->model.is_stale = true;
	model_note(&overview->model, clock_wall(), true,
		"blocks do not come: %s", perch_err_text(err));
	if (err == PERCH_ERR_RESTORED)
		on_restored(overview);
	else if (are_deleted && overview->replay != NULL)
		overview->ask_at = clock_monotonic() + STATE_AGAIN_MS;
	else if (err == PERCH_ERR_NOT_FOUND && overview->model.height > 0)
		follow(overview, 0, NULL);
}

/* ---- events about nodes ---- */

/* Return the votes of the running nodes that have a block of this height. */
static size_t count_votes(const struct overview *overview, uint64_t height)
{
	const struct perch_network *network =
		perch_network_of(overview->client);
	size_t votes = 0;
	for (size_t i = 0; i < network->signer_count; i++) {
		const struct seen_node *node =
			model_node(&overview->model, &network->signers[i]);
		if (node != NULL && node->seen == SEEN_UP &&
			node->chains[overview->chain].height >= height)
			votes += network->weights[i];
	}
	return votes;
}

uint64_t overview_final_height(const struct overview *overview)
{
	const struct model *model = &overview->model;
	size_t needed = perch_network_of(overview->client)->signers_needed;
	size_t up = count_votes(overview, 0);
	uint64_t height = 0;
	for (size_t i = 0; i < model->node_count; i++) {
		const struct seen_node *node = &model->nodes[i];
		uint64_t own = node->chains[overview->chain].final_height;
		if (node->seen == SEEN_UP && own > height &&
			count_votes(overview, own) >=
				(up < needed ? up : needed))
			height = own;
	}
	return height;
}

static void on_status(struct overview *overview, size_t node,
	const struct perch_node_status *status)
{
	struct model *model = &overview->model;
	model->nodes[node].status_at = clock_monotonic();
	overview->answered = true;
	model_status(model, node, status, clock_wall());
	/* Blocks that did not come may not exist: the network can be quiet. One
	 * node that lacks them, too, does not show that. */
	uint64_t height = overview->replay == NULL
				  ? model->height
				  : chain_tip(overview->replay->chain).height;
	if (height > 0 && overview_final_height(overview) == height)
		model->is_stale = false;
	evidence_status(overview, node);
}

static void on_node(struct overview *overview, int node)
{
	struct perch_node_info info;
	uint64_t request;
	if (node < 0 || !perch_node_at(overview->client, node, &info))
		return;
	if (info.link == PERCH_DOWN)
		model_link(&overview->model, (size_t)node, false, info.why,
			clock_wall());
	else if (info.link == PERCH_UP &&
		 perch_ask_status(overview->client, (size_t)node, &request) ==
			 PERCH_OK)
		overview->unanswered++;
}

static bool has_leader(const struct overview *overview)
{
	const struct model *model = &overview->model;
	for (size_t i = 0; i < model->node_count; i++) {
		const struct seen_node *node = &model->nodes[i];
		/* This machine may not reach the leader, but a follower. */
		if (node->seen == SEEN_UP &&
			(node->role == MODEL_LEADER || node->has_leader))
			return true;
	}
	return false;
}

void overview_tick(struct overview *overview)
{
	struct model *model = &overview->model;
	time_ms now = clock_monotonic();
	if (now >= overview->ask_at)
		ask_state(overview);
	if (has_leader(overview))
		overview->led_at = now;
	for (size_t i = 0; i < model->node_count; i++) {
		if (model->nodes[i].seen == SEEN_UP &&
			now - model->nodes[i].status_at > SILENT_MS)
			model_link(model, i, false, "connected, but silent",
				clock_wall());
	}
}

time_ms overview_timeout(const struct overview *overview)
{
	const struct model *model = &overview->model;
	time_ms now = clock_monotonic(), at = overview->ask_at;
	for (size_t i = 0; i < model->node_count; i++) {
		time_ms silent_at = model->nodes[i].status_at + SILENT_MS + 1;
		if (model->nodes[i].seen == SEEN_UP && silent_at < at)
			at = silent_at;
	}
	return at > now ? at - now : 0;
}

static void on_members(struct overview *overview)
{
	update_nodes(overview);
	model_note(&overview->model, clock_wall(), false,
		"there are %zu nodes now", overview->model.node_count);
}

void overview_event(struct overview *overview, const struct perch_event *event)
{
	if (has_leader(overview)) /* perhaps only until this event */
		overview->led_at = clock_monotonic();
	if (event->request != 0 && overview->unanswered > 0)
		overview->unanswered--;

	if (event->type == PERCH_EVENT_NODE)
		on_node(overview, event->node);
	else if (event->type == PERCH_EVENT_MEMBERS)
		on_members(overview);
	else if (event->type == PERCH_EVENT_STATUS ||
		 event->type == PERCH_EVENT_HINT_STATUS)
		on_status(overview, (size_t)event->node, event->status);
	else if (event->type == PERCH_EVENT_HINT_CHAIN)
		model_chain(&overview->model, (size_t)event->node,
			event->chain_hint, clock_wall());
	else if (event->type == PERCH_EVENT_BLOCK)
		on_block(overview, event->block);
	else if (event->type == PERCH_EVENT_STALLED)
		on_stalled(overview, event->err);
	else if (event->type == PERCH_EVENT_EVIDENCE)
		evidence_event(overview, event);
	else if (event->type == PERCH_EVENT_STATE)
		on_state(overview, event->state);
	else if (event->type == PERCH_EVENT_CERTIFICATE)
		on_certificate(overview, event->certificate);
	else if (event->type == PERCH_EVENT_FAILED &&
		 event->request == overview->state_request)
		on_no_state(overview, event->err);

	links_event(overview, event);
}

/* ---- questions about the network ---- */

const char *overview_why_silent(const struct seen_node *node)
{
	for (unsigned chain = 0; chain < CHAINS; chain++) {
		const struct seen_chain *seen_chain = &node->chains[chain];
		if (seen_chain_number(seen_chain, "contradiction") != 0)
			return "stopped";
		if (seen_chain_number(seen_chain, "recovering") != 0)
			return "recovers";
	}
	return node->is_alone ? "alone" : NULL;
}

bool overview_is_leaderless(const struct overview *overview, time_ms how_long)
{
	const struct seen_engine *engine =
		&overview->model.engines[overview->chain];
	return engine->from > 0 &&
	       (engine->now == CHAIN_ORDERED || engine->now == CHAIN_ETCD) &&
	       !has_leader(overview) &&
	       clock_monotonic() - overview->led_at >= how_long;
}

struct quorum overview_quorum(const struct overview *overview)
{
	const struct perch_network *network =
		perch_network_of(overview->client);
	struct quorum quorum = {
		.needed = network->signers_needed,
	};

	for (size_t i = 0; i < network->signer_count; i++) {
		const struct seen_node *node =
			model_node(&overview->model, &network->signers[i]);
		quorum.voters += network->weights[i];
		if (node != NULL &&
			(node->seen == SEEN_UP || node->is_hidden) &&
			overview_why_silent(node) == NULL)
			quorum.up += network->weights[i];
	}
	return quorum;
}

const char *overview_name(const struct overview *overview,
	const struct perch_key *key, char room[PERCH_NAME_MAX + 1])
{
	struct record_party party;
	struct key own = write_key(key);
	int index = model_party(&overview->model, key);
	const struct seen_node *node = model_node(&overview->model, key);
	if (overview->replay != NULL &&
		state_party(overview->replay->state, &own, &party)) {
		convert_printable(room, PERCH_NAME_MAX + 1, party.name);
		return room;
	}
	if (index >= 0)
		return overview->model.parties[index].name;
	return node == NULL ? NULL : node->name;
}
