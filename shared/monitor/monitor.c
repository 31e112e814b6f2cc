/* monitor/monitor.c -- connect to the nodes, and apply their messages to the
 * model.
 */
#include "monitor/monitor.h"

#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "client/convert.h"
#include "clock/clock.h"
#include "contract/keys.h"
#include "ledger/block.h"
#include "monitor/model_update.h"

enum { SILENT_MS = 3500 };

_Static_assert((int)MODEL_PARTIES_MAX >= (int)GENESIS_PARTIES_MAX,
	"the model has room for the parties of a genesis");

/* ---- open ---- */

static int add_party(struct model *model, const struct record_party *record)
{
	struct observed_party party = {
		.is_operator = record->role == ROLE_OPERATOR};

	convert_printable(party.name, sizeof(party.name), record->name);
	convert_key(&party.key, &record->key);
	return model_add_party(model, &party);
}

static void subscribe(struct monitor *monitor, size_t node)
{
	enum perch_err err = perch_subscribe(
		monitor->client, node, PERCH_TOPIC_STATUS | PERCH_TOPIC_CHAIN);
	if (err != PERCH_OK)
		model_note(&monitor->model, clock_wall(), true,
			"cannot subscribe to %s, so it is only polled: %s",
			monitor->model.nodes[node].name, perch_err_text(err));
}

/* Update the model to the network's current nodes. */
static void update_nodes(struct monitor *monitor)
{
	model_set_members(&monitor->model, perch_network_of(monitor->client));
	for (size_t i = 0; monitor->subscribes && i < monitor->model.node_count;
		i++)
		subscribe(monitor, i);
}

enum perch_err monitor_open(struct monitor *monitor,
	const struct genesis *genesis, const char *path, const char *chain,
	const uint8_t *seed, char *why)
{
	static struct perch_network network;
	enum perch_err err = perch_genesis_read(path, &network, why);
	struct perch_config config = {
		.network = &network,
		.evaluator = monitor->evaluator,
		.evaluator_count = monitor->evaluator_count,
		.learns_evaluators = monitor->learns_evaluators,
		.seed = seed,
		.links_max = monitor->only_follows ? 0 : PERCH_NODES_MAX,
		.timeout_ms = MONITOR_TIMEOUT_MS,
		.requests_max = monitor->requests_max,
		.prove = true,
	};

	if (err == PERCH_OK)
		err = perch_chain_select(&network, chain, why);
	if (err == PERCH_OK)
		err = perch_open(&monitor->client, &config, why);
	if (err != PERCH_OK)
		return err;

	monitor->genesis = genesis;
	memcpy(monitor->model.network, genesis->name, sizeof(genesis->name));
	monitor->chain = monitor->model.chain = network.chain;
	for (size_t i = 0; i < network.chain_count; i++)
		memcpy(monitor->model.chain_names[network.chains[i].number],
			network.chains[i].name, sizeof(network.chains[i].name));
	for (size_t i = 0; i < genesis->party_count; i++)
		add_party(&monitor->model, &genesis->parties[i]);
	update_nodes(monitor);
	return PERCH_OK;
}

void monitor_close(struct monitor *monitor)
{
	perch_close(&monitor->client);
	state_download_stop(&monitor->download);
	if (monitor->replay != NULL)
		replay_close(monitor->replay);
	monitor->replay = NULL;
}

enum err monitor_execute(struct monitor *monitor, struct replay *replay)
{
	enum err err = replay_open(replay, monitor->genesis, monitor->chain);
	if (err == ERR_OK)
		monitor->replay = replay;
	monitor->model.is_stale = true;
	return err;
}

/* ---- the first state ---- */

static void follow(
	struct monitor *monitor, uint64_t from, const struct perch_hash *parent)
{
	enum perch_err err = perch_follow(monitor->client, from, parent);
	CHECK(err == PERCH_OK || monitor->model.node_count == 0);
}

/* Each download begins at another node: the last one may be at fault. */
static void download_state(
	struct monitor *monitor, uint64_t height_max, time_ms delay_ms)
{
	struct download_options options = {
		.client = monitor->client,
		.replay = monitor->replay,
		.node = monitor->state_node++,
		.delay_ms = delay_ms,
		.height_max = height_max,
	};

	state_download_start(&monitor->download, &options);
}

/* The nodes have no state of a young ledger, or before an early height: then
 * execute the ledger from its first block. */
static void on_no_state(struct monitor *monitor)
{
	if (chain_tip(monitor->replay->chain).height == 0)
		follow(monitor, 1, NULL);
	else
		download_state(monitor, 0, DOWNLOAD_RETRY_MS);
}

static void on_state(struct monitor *monitor)
{
	struct chain_tip tip = chain_tip(monitor->replay->chain);
	struct perch_hash parent;

	state_download_stop(&monitor->download);
	monitor->model.is_stale = false;
	convert_hash(&parent, &tip.hash);
	follow(monitor, tip.height + 1, &parent);
}

static void on_download(struct monitor *monitor, enum download_result result)
{
	if (result == DOWNLOAD_LOADED)
		on_state(monitor);
	else if (result == DOWNLOAD_NO_STATE)
		on_no_state(monitor);
}

void monitor_follow(struct monitor *monitor, uint64_t from)
{
	monitor->subscribes = !monitor->only_follows;
	update_nodes(monitor);
	if (monitor->replay == NULL || from == 1)
		follow(monitor, from, NULL);
	else
		download_state(monitor, from > 0 ? from - 1 : 0, 0);
}

/* ---- events about blocks ---- */

/* Find the party that has or had a key. A block may have removed its signer. */
static bool find_party(const struct monitor *monitor, const struct key *key,
	struct record_party *out)
{
	uint32_t number;

	if (monitor->replay == NULL ||
		!state_key(monitor->replay->state, key, &number, NULL))
		return false;
	struct key own = state_party_key(monitor->replay->state, number);
	return state_party(monitor->replay->state, &own, out);
}

/* Add to a party's total. An operator that the genesis lacks gets one with its
 * first granted operation. */
static void add_granted(
	struct monitor *monitor, const struct key *wallet, size_t count)
{
	struct record_party record;
	struct perch_key key;

	bool is_known = find_party(monitor, wallet, &record);

	convert_key(&key, is_known ? &record.key : wallet);
	int party = model_party(&monitor->model, &key);
	if (party < 0 && is_known && record.role == ROLE_OPERATOR)
		party = add_party(&monitor->model, &record);
	if (party >= 0)
		monitor->model.parties[party].granted += count;
}

void monitor_count_ops(const struct perch_block *block, struct monitor *monitor,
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
		size_t before = *granted;

		if (tx_open(&tx, decoded.txs[i]) != ERR_OK ||
			receipt_decode(&receipt, decoded.receipts[i]) != ERR_OK)
			continue;

		if (receipt.code != 0)
			*refused += tx.body.ops_count;
		for (size_t j = 0; j < receipt.ops_count; j++)
			*(receipt.ops[j].code == 0 ? granted : refused) += 1;

		if (monitor != NULL && *granted > before)
			add_granted(
				monitor, &tx.body.wallet, *granted - before);
	}
}

static void execute(struct monitor *monitor, const struct perch_block *block)
{
	struct block_ref opened;
	char alarm[REPLAY_ALARM_MAX];
	enum err err = replay_block(monitor->replay,
		view_of(block->bytes, block->size), &opened, alarm);
	if (alarm[0] != '\0')
		model_alarm(&monitor->model, "%s", alarm);
	if (alarm[0] != '\0' && err == ERR_OK)
		monitor->violations++;
	if (err != ERR_OK)
		perch_unfollow(monitor->client);
	monitor->model.is_stale = err != ERR_OK;
	monitor->has_false_block |= err != ERR_OK;
}

bool monitor_distrusts_ledger(
	const struct monitor *monitor, uint32_t max_faulty)
{
	return monitor->has_false_block ||
	       (max_faulty == 0 && monitor->model.alarms > monitor->violations);
}

static void on_block(struct monitor *monitor, const struct perch_block *block)
{
	if (monitor->replay != NULL)
		execute(monitor, block);
	monitor_count_ops(block, monitor, &monitor->granted, &monitor->refused);
	model_block(&monitor->model, block, monitor->granted, monitor->refused);
}

/* A quorum has signed other blocks in place of final ones. Begin again with the
 * ledger that the nodes have now. The alarm stays until people have found out
 * why. */
static void on_restored(struct monitor *monitor)
{
	struct model *model = &monitor->model;
	model_alarm(model,
		"the nodes have other blocks in place of final ones, "
		"and a quorum has signed them. If the nodes were "
		"restored from a backup, restart this program. If not, "
		"stop all landings: the nodes are Byzantine");

	memset(model->final_blocks[monitor->chain], 0,
		sizeof(model->final_blocks[monitor->chain]));
	model->height = 0;
	monitor->has_false_block = true;

	if (monitor->replay == NULL) {
		follow(monitor, 0, NULL);
		return;
	}

	perch_unfollow(monitor->client);
	replay_close(monitor->replay);
	enum err err =
		replay_open(monitor->replay, monitor->genesis, monitor->chain);
	CHECK(err == ERR_OK); /* monitor_execute did the same */
	download_state(monitor, 0, 0);
}

/* The stream of blocks has stopped. If the nodes have deleted the next blocks,
 * go on with a recent state, or without any with the newest block. */
static void on_stalled(struct monitor *monitor, enum perch_err err)
{
	bool are_deleted =
		err == PERCH_ERR_BEHIND || err == PERCH_ERR_NOT_FOUND;
	monitor->model.is_stale = true;
	model_note(&monitor->model, clock_wall(), true,
		"cannot fetch blocks: %s", perch_err_text(err));
	if (err == PERCH_ERR_RESTORED) {
		on_restored(monitor);
	} else if (are_deleted && monitor->replay != NULL) {
		if (!state_download_is_running(&monitor->download))
			download_state(monitor, 0, DOWNLOAD_RETRY_MS);
	} else if (err == PERCH_ERR_NOT_FOUND && monitor->model.height > 0) {
		follow(monitor, 0, NULL);
	}
}

/* ---- events about nodes ---- */

/* Return the votes of the running nodes that have a block of this height. */
static size_t count_votes(const struct monitor *monitor, uint64_t height)
{
	const struct perch_network *network = perch_network_of(monitor->client);
	size_t votes = 0;
	for (size_t i = 0; i < network->signer_count; i++) {
		const struct observed_node *node =
			model_node(&monitor->model, &network->signers[i]);
		if (node != NULL && node->liveness == LIVENESS_UP &&
			node->chains[monitor->chain].height >= height)
			votes += network->weights[i];
	}
	return votes;
}

uint64_t monitor_final_height(const struct monitor *monitor)
{
	const struct model *model = &monitor->model;
	size_t needed = perch_network_of(monitor->client)->signers_needed;
	size_t up = count_votes(monitor, 0);
	uint64_t height = 0;
	for (size_t i = 0; i < model->node_count; i++) {
		const struct observed_node *node = &model->nodes[i];
		uint64_t own = node->chains[monitor->chain].final_height;
		if (node->liveness == LIVENESS_UP && own > height &&
			count_votes(monitor, own) >=
				(up < needed ? up : needed))
			height = own;
	}
	return height;
}

bool monitor_lacks(const struct monitor *monitor, uint64_t height)
{
	return count_votes(monitor, 0) - count_votes(monitor, height) >=
	       perch_network_of(monitor->client)->signers_needed;
}

static void on_status(struct monitor *monitor, size_t node,
	const struct perch_node_status *status)
{
	struct model *model = &monitor->model;
	model->nodes[node].status_at = clock_monotonic();
	monitor->answered = true;
	model_status(model, node, status, clock_wall());
	progress_update(model, perch_network_of(monitor->client), node,
		clock_monotonic());
	/* Blocks that did not come may not exist: the network can be quiet. One
	 * node that lacks them, too, does not show that. */
	uint64_t height = monitor->replay == NULL
				  ? model->height
				  : chain_tip(monitor->replay->chain).height;
	if (height > 0 && monitor_final_height(monitor) == height)
		model->is_stale = false;
	evidence_status(monitor, node);
}

static void on_node(struct monitor *monitor, int node)
{
	struct perch_node_info info;
	uint64_t request;
	if (node < 0 || !perch_node_at(monitor->client, node, &info))
		return;
	if (info.link == PERCH_DOWN)
		model_link(&monitor->model, (size_t)node, false, info.why,
			clock_wall());
	else if (info.link == PERCH_UP &&
		 perch_ask_status(monitor->client, (size_t)node, &request) ==
			 PERCH_OK)
		monitor->unanswered++;
}

static bool has_leader(const struct monitor *monitor)
{
	const struct model *model = &monitor->model;
	for (size_t i = 0; i < model->node_count; i++) {
		const struct observed_node *node = &model->nodes[i];
		/* This machine may not reach the leader, but a follower. */
		if (node->liveness == LIVENESS_UP &&
			(node->role == MODEL_LEADER || node->has_leader))
			return true;
	}
	return false;
}

void monitor_tick(struct monitor *monitor)
{
	struct model *model = &monitor->model;
	time_ms now = clock_monotonic();
	on_download(monitor, state_download_tick(&monitor->download));
	if (has_leader(monitor))
		monitor->led_at = now;
	for (size_t i = 0; i < model->node_count; i++) {
		if (model->nodes[i].liveness == LIVENESS_UP &&
			now - model->nodes[i].status_at > SILENT_MS)
			model_link(model, i, false, "connected, but silent",
				clock_wall());
	}
}

time_ms monitor_timeout(const struct monitor *monitor)
{
	const struct model *model = &monitor->model;
	time_ms now = clock_monotonic(), at = INT64_MAX;

	if (state_download_is_running(&monitor->download))
		at = monitor->download.deadline;
	for (size_t i = 0; i < model->node_count; i++) {
		time_ms silent_at = model->nodes[i].status_at + SILENT_MS + 1;
		if (model->nodes[i].liveness == LIVENESS_UP && silent_at < at)
			at = silent_at;
	}
	return at > now ? at - now : 0;
}

static void on_members(struct monitor *monitor)
{
	update_nodes(monitor);
	model_note(&monitor->model, clock_wall(), false,
		"there are %zu nodes now", monitor->model.node_count);
}

void monitor_event(struct monitor *monitor, const struct perch_event *event)
{
	if (has_leader(monitor)) /* perhaps only until this event */
		monitor->led_at = clock_monotonic();
	if (event->request != 0 && monitor->unanswered > 0)
		monitor->unanswered--;

	if (event->type == PERCH_EVENT_NODE && event->node != PERCH_EVALUATOR)
		on_node(monitor, event->node);
	else if (event->type == PERCH_EVENT_MEMBERS)
		on_members(monitor);
	else if (event->type == PERCH_EVENT_STATUS ||
		 event->type == PERCH_EVENT_HINT_STATUS)
		on_status(monitor, (size_t)event->node, event->status);
	else if (event->type == PERCH_EVENT_HINT_CHAIN)
		model_chain(&monitor->model, (size_t)event->node,
			event->chain_hint, clock_wall());
	else if (event->type == PERCH_EVENT_BLOCK)
		on_block(monitor, event->block);
	else if (event->type == PERCH_EVENT_STALLED)
		on_stalled(monitor, event->err);
	else if (event->type == PERCH_EVENT_EVIDENCE)
		evidence_event(monitor, event);
	else
		on_download(monitor,
			state_download_event(&monitor->download, event));

	links_event(monitor, event);
}

/* ---- questions about the network ---- */

bool monitor_is_leaderless(const struct monitor *monitor, time_ms how_long)
{
	const struct observed_engine *engine =
		&monitor->model.engines[monitor->chain];
	return engine->from > 0 &&
	       (engine->now == CHAIN_RAFT || engine->now == CHAIN_ETCD) &&
	       !has_leader(monitor) &&
	       clock_monotonic() - monitor->led_at >= how_long;
}

struct quorum monitor_quorum(const struct monitor *monitor)
{
	const struct perch_network *network = perch_network_of(monitor->client);
	struct quorum quorum = {
		.needed = network->signers_needed,
	};

	for (size_t i = 0; i < network->signer_count; i++) {
		const struct observed_node *node =
			model_node(&monitor->model, &network->signers[i]);
		quorum.voters += network->weights[i];
		if (node == NULL ||
			(node->liveness != LIVENESS_UP && !node->is_hidden))
			continue;

		const char *fault = progress_fault(node);
		if (fault == NULL)
			quorum.up += network->weights[i];
		else if (strcmp(fault, "alone") == 0)
			quorum.alone += network->weights[i];
	}
	return quorum;
}

const char *monitor_name(const struct monitor *monitor,
	const struct perch_key *key, char room[PERCH_NAME_MAX + 1])
{
	struct record_party party;
	struct key own = write_key(key);
	int index = model_party(&monitor->model, key);
	const struct observed_node *node = model_node(&monitor->model, key);
	if (find_party(monitor, &own, &party)) {
		convert_printable(room, PERCH_NAME_MAX + 1, party.name);
		return room;
	}
	if (index >= 0)
		return monitor->model.parties[index].name;
	return node == NULL ? NULL : node->name;
}

const char *monitor_device(const struct monitor *monitor,
	const struct perch_key *key, char room[MONITOR_LABEL_SIZE])
{
	struct key own = write_key(key);
	struct record_key record;
	uint32_t party;

	if (monitor->replay == NULL ||
		!state_device(monitor->replay->state, &own, &party, &record))
		return NULL;
	if (record.label.size == 0)
		return perch_hex(room, key, 4);
	convert_printable(room, MONITOR_LABEL_SIZE, record.label);
	return room;
}
