/* monitor/progress.c -- judge the progress of the nodes by their reports. */
#include "monitor/progress.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "contract/rule_changes.h"
#include "ledger/block.h"

/* ---- numbers that enough voters report ---- */

/* Return the weight of a node; 0 if it is no voter, or does not answer. */
static size_t votes_of(
	const struct perch_network *network, const struct observed_node *node)
{
	for (size_t i = 0;
		node->liveness == LIVENESS_UP && i < network->signer_count;
		i++) {
		if (memcmp(&network->signers[i], &node->key,
			    sizeof(node->key)) == 0)
			return network->weights[i];
	}
	return 0;
}

/* Return the highest number that more than max-faulty voters reach, or 0.
 * `values` has one for each node. If three voters answer, one is never enough.
 */
static uint64_t confirm(const struct model *model,
	const struct perch_network *network, const uint64_t *values)
{
	uint64_t sorted[PERCH_NODES_MAX];
	size_t count = 0, max_faulty = network->max_faulty;

	for (size_t i = 0; i < model->node_count; i++) {
		if (votes_of(network, &model->nodes[i]) == 0)
			continue;
		size_t at = count++;
		for (; at > 0 && sorted[at - 1] < values[i]; at--)
			sorted[at] = sorted[at - 1];
		sorted[at] = values[i];
	}

	if (max_faulty == 0 && count >= 3)
		max_faulty = 1;
	if (network->signer_count <= max_faulty)
		max_faulty = 0; /* after a reset */
	return max_faulty < count ? sorted[max_faulty] : 0;
}

static uint64_t number_of(
	const struct model *model, size_t node, const char *name)
{
	return observed_chain_number(
		&model->nodes[node].chains[model->chain], name);
}

static uint64_t confirm_number(const struct model *model,
	const struct perch_network *network, const char *name, uint64_t mask)
{
	uint64_t values[PERCH_NODES_MAX] = {0};

	for (size_t i = 0; i < model->node_count; i++)
		values[i] = number_of(model, i, name) & mask;
	return confirm(model, network, values);
}

/* ---- nodes ---- */

/* Return a node's bit in `mute_voters`: the ledger sorts its nodes by key. */
static uint64_t bit_of(
	const struct model *model, const struct observed_node *node)
{
	uint64_t bit = 1;

	for (size_t i = 0; i < model->node_count; i++)
		bit <<= memcmp(&model->nodes[i].key, &node->key,
				sizeof(node->key)) < 0;
	return bit;
}

/* The lag is a time, and no number of blocks: a quiet ledger has a stuck node
 * one block behind, and a busy one a healthy node a hundred. */
static void update_node(
	const struct model *model, struct observed_node *node, int64_t now)
{
	uint64_t height = node->chains[model->chain].final_height;
	bool is_level = height >= model->confirmed;
	bool is_late = now - node->target_at >= PROGRESS_BEHIND_MS;

	if (is_level ||
		(node->target != 0 && height >= node->target && !is_late)) {
		node->is_behind = false;
		node->has_kept_up = true;
	} else if (height < node->target) {
		node->is_behind |= is_late;
		return;
	}

	node->target = is_level ? 0 : model->confirmed;
	node->target_at = now;
}

const char *progress_fault(const struct observed_node *node)
{
	for (unsigned i = 0; i < CHAINS; i++) {
		if (observed_chain_number(&node->chains[i], "contradiction") !=
			0)
			return "stopped";
		if (observed_chain_number(&node->chains[i], "recovering") != 0)
			return "recovers";
	}

	if (node->is_alone)
		return "alone";
	if (node->is_behind)
		return "behind";
	return node->is_mute ? "mute" : NULL;
}

bool progress_explain(const struct model *model, char text[PROGRESS_TEXT_SIZE],
	const struct observed_node *node)
{
	const char *fault = progress_fault(node);

	if (node->liveness != LIVENESS_UP || fault == NULL)
		return false;
	if (strcmp(fault, "behind") == 0)
		snprintf(text, PROGRESS_TEXT_SIZE,
			"%s is behind: its last final block is %" PRIu64
			", while the other nodes are at %" PRIu64
			". Wait if its height is rising; otherwise read that "
			"node's log",
			node->name, node->chains[model->chain].final_height,
			model->confirmed);
	else if (strcmp(fault, "mute") == 0)
		snprintf(text, PROGRESS_TEXT_SIZE,
			"%s is connected, but the other voters get no "
			"signatures from it. Read the node's log, and restart "
			"the node; if that does not help, replace the node",
			node->name);
	else
		return false;
	return true;
}

/* ---- the network ---- */

static bool is_mined(const struct model *model)
{
	return model->chain == CHAIN_POW;
}

/* True if more than max-faulty healthy voters have transactions that are not
 * final. */
static bool has_work(
	const struct model *model, const struct perch_network *network)
{
	size_t count = 0;

	for (size_t i = 0; i < model->node_count; i++) {
		const struct observed_node *node = &model->nodes[i];
		const struct observed_chain *chain =
			&node->chains[model->chain];

		count += votes_of(network, node) > 0 &&
			 progress_fault(node) == NULL &&
			 ((node->mempool > 0 &&
				  number_of(model, i, "mempool_idle") == 0) ||
				 (!is_mined(model) &&
					 chain->height > chain->final_height));
	}
	return count > network->max_faulty;
}

void progress_update(struct model *model, const struct perch_network *network,
	size_t node, int64_t now)
{
	uint64_t heights[PERCH_NODES_MAX] = {0}, before = model->confirmed;
	struct observed_node *sender = &model->nodes[node];

	for (size_t i = 0; i < model->node_count; i++)
		heights[i] = model->nodes[i].chains[model->chain].final_height;
	model->confirmed = confirm(model, network, heights);
	update_node(model, sender, now);
	sender->is_mute = confirm_number(model, network, "mute_voters",
				  bit_of(model, sender)) != 0;

	if (!has_work(model, network))
		model->waiting_since = 0;
	else if (model->waiting_since == 0 || model->confirmed > before)
		model->waiting_since = now;
	model->stalled_ms =
		model->waiting_since == 0 ? 0 : now - model->waiting_since;
}

void progress_restart(
	struct model *model, const struct perch_network *network, int64_t now)
{
	for (size_t i = 0; i < model->node_count; i++) {
		struct observed_node *node = &model->nodes[i];

		node->target = 0;
		node->has_kept_up = node->is_behind = false;
		if (node->liveness == LIVENESS_UP)
			progress_update(model, network, i, now);
	}
}

bool progress_is_due(const struct model *model)
{
	return model->waiting_since != 0 && !is_mined(model);
}

bool progress_is_stalled(const struct model *model)
{
	return progress_is_due(model) &&
	       model->stalled_ms >= PROGRESS_STALLED_MS;
}

/* ---- may a node be stopped? ---- */

__attribute__((format(printf, 2, 3))) static void add(
	char text[PROGRESS_TEXT_SIZE], const char *format, ...)
{
	size_t used = strlen(text);
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(text + used, PROGRESS_TEXT_SIZE - used, format, arguments);
	va_end(arguments);
}

/* Return why the network cannot rely on a node, or NULL. */
static const char *why_unreliable(const struct observed_node *node)
{
	if (node->liveness != LIVENESS_UP)
		return node->is_hidden ? "hidden" : "down";
	if (node->invented != 0)
		return "false report";
	if (progress_fault(node) != NULL)
		return progress_fault(node);
	return node->has_kept_up ? NULL : "behind";
}

/* Return the votes of the reliable nodes without `stopped`, among `nodes` (one
 * bit each). */
static size_t count_reliable(const struct model *model,
	const struct perch_network *network, size_t stopped, uint64_t nodes)
{
	size_t votes = 0;

	for (size_t i = 0; i < model->node_count; i++) {
		if (i != stopped && (nodes >> i & 1) != 0 &&
			why_unreliable(&model->nodes[i]) == NULL)
			votes += votes_of(network, &model->nodes[i]);
	}
	return votes;
}

/* True if the other voters can form a quorum. That needs one that has a leader
 * now or mines, a right clock, and links to enough others. With bft, each voter
 * of a quorum needs such links. */
static bool can_agree(const struct model *model,
	const struct perch_network *network, size_t stopped)
{
	uint64_t linked = 0, leaders = 0;

	for (size_t i = 0; i < model->node_count; i++) {
		uint64_t self = UINT64_C(1) << i;

		if (count_reliable(model, network, stopped,
			    model->nodes[i].links | self) <
			network->signers_needed)
			continue;
		linked |= self;
		if (number_of(model, i, "clock_wrong") == 0 &&
			number_of(model, i, "clock_unconfirmed") == 0 &&
			(is_mined(model) ? number_of(model, i, "miners") > 0
					 : model->nodes[i].has_leader))
			leaders |= self;
	}
	return count_reliable(model, network, stopped, leaders) > 0 &&
	       (confirm_number(model, network, "engine", UINT64_MAX) !=
			       CHAIN_BFT ||
		       count_reliable(model, network, stopped, linked) >=
			       network->signers_needed);
}

static void add_missing(const struct model *model,
	char text[PROGRESS_TEXT_SIZE], const struct perch_network *network,
	size_t stopped)
{
	size_t count = 0;

	for (size_t i = 0; i < network->signer_count; i++) {
		const struct observed_node *node =
			model_node(model, &network->signers[i]);

		if (node != NULL && node != &model->nodes[stopped] &&
			why_unreliable(node) != NULL)
			add(text, "%s%s (%s)",
				count++ == 0 ? ". Wait for " : ", ", node->name,
				why_unreliable(node));
	}
	if (count == 0)
		add(text, ". Add a voter first, or accept that the network "
			  "pauses");
}

const struct observed_node *progress_find_fetching(
	const struct model *model, size_t except)
{
	for (size_t i = 0; i < model->node_count; i++) {
		if (i != except && model->nodes[i].liveness == LIVENESS_UP &&
			number_of(model, i, "log_missing") > 0)
			return &model->nodes[i];
	}
	return NULL;
}

bool progress_may_stop(const struct model *model, char text[PROGRESS_TEXT_SIZE],
	const struct perch_network *network, size_t node, bool keeps_disk)
{
	const char *name = model->nodes[node].name;
	size_t votes = count_reliable(model, network, node, UINT64_MAX);
	size_t needed = network->signers_needed;
	const struct observed_node *fetching =
		progress_find_fetching(model, node);

	snprintf(text, PROGRESS_TEXT_SIZE, "Do not stop %s now: ", name);
	if (votes < needed) {
		add(text,
			"the other voters that are up to date have %zu of the "
			"%zu votes that a final block needs",
			votes, needed);
		add_missing(model, text, network, node);
	} else if (!network->settled) {
		add(text, "too few nodes confirm the current set of voters. "
			  "Try again");
	} else if (progress_is_stalled(model)) {
		add(text, PROGRESS_STALLED_TEXT);
	} else if (!can_agree(model, network, node)) {
		add(text,
			"the other voters lack %s, are not connected to each "
			"other, or have wrong or unconfirmed clocks. Run "
			"perch-node doctor on their machines",
			is_mined(model) ? "a miner" : "a leader");
	} else if (fetching != NULL && !keeps_disk) {
		add(text,
			"%s still fetches old blocks, and this node may have "
			"the only copy. If you keep this node's disk or a "
			"backup, run perch-observer --may-stop with "
			"--keep-disk",
			fetching->name);
	} else {
		snprintf(text, PROGRESS_TEXT_SIZE,
			"You may stop %s now: the other voters that are up to "
			"date have %zu votes, and a final block needs %zu",
			name, votes, needed);
		return true;
	}
	return false;
}

/* ---- protocol versions ---- */

struct protocol_offer progress_protocol(
	const struct model *model, const struct perch_network *network)
{
	struct protocol_offer offer = {
		.version = confirm_number(
			model, network, "protocol_version", UINT8_MAX),
		.planned = confirm_number(
			model, network, "protocol_next", UINT8_MAX),
		.planned_from = confirm_number(
			model, network, "protocol_from", UINT64_MAX),
	};
	uint64_t common = PROTOCOL_NEWEST;

	for (size_t i = 0; i < model->node_count; i++) {
		uint64_t own = number_of(model, i, "protocol_supported");

		common = own < common ? own : common;
	}
	if (offer.version != 0 && common > offer.version &&
		common > offer.planned)
		offer.available = common;
	return offer;
}

bool progress_explain_protocol(
	char text[PROGRESS_TEXT_SIZE], struct protocol_offer offer)
{
	if (offer.available != 0)
		snprintf(text, PROGRESS_TEXT_SIZE,
			"Protocol version %" PRIu64
			" is in force, and all nodes support %" PRIu64
			". Upgrade the evaluators. Then the authority runs "
			"`perch-wallet upgrade --protocol-version %" PRIu64
			"`. Upgrade the controllers and other clients last.",
			offer.version, offer.available, offer.available);
	else if (offer.planned != 0)
		snprintf(text, PROGRESS_TEXT_SIZE,
			"Planned: protocol version %" PRIu64
			" from block %" PRIu64
			" on, as soon as no aircraft can be in the air. Each "
			"node logs the flights that delay the upgrade.",
			offer.planned, offer.planned_from);
	return offer.available != 0 || offer.planned != 0;
}
