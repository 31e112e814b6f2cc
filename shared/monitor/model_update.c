/* monitor/model_update.c -- fill the model, and compare the final blocks of all
 * nodes.
 *
 * What a node reports about itself is stored as it is. But a block that any
 * node calls final is compared with what all other nodes report for that
 * height.
 */
#include "monitor/model_update.h"

#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "ledger/block.h"
#include "monitor/engine.h"
#include "monitor/fork.h"

/* ---- final blocks ---- */

/* Reporter's key for a block that the observer has verified itself. */
static const struct perch_key no_node;

static const char *reporter_name(
	const struct model *model, const struct perch_key *key, char room[12])
{
	return memcmp(key, &no_node, sizeof(*key)) == 0
		       ? "a verified block"
		       : model_name(model, key, room);
}

/* Raise an alarm for two different final blocks or state roots of one height.
 * Raise it only once, because nodes repeat their status every second. */
static bool report_contradiction(struct model *model,
	struct final_block *final_block, const struct perch_key *reporter,
	const char *what, const struct perch_hash *before,
	const struct perch_hash *now)
{
	char a[11], b[11], first[12], second[12];
	if (!final_block->disputed)
		model_alarm(model,
			"two %s final at %llu: %s %s, %s %s; stop granting "
			"clearances and compare these nodes",
			what, (unsigned long long)final_block->height,
			reporter_name(model, &final_block->node, first),
			perch_hex(a, before, 5),
			reporter_name(model, reporter, second),
			perch_hex(b, now, 5));
	final_block->disputed = true;
	return false;
}

/* True if this height is not far above the last verified block. A lying node
 * could otherwise fill the array with heights that do not exist. */
static bool is_plausible(
	const struct model *model, unsigned chain, uint64_t height)
{
	return chain != model->chain || model->height == 0 ||
	       height < model->height + MODEL_FINAL_MAX;
}

/*~ Trust no single node: compare what all nodes call final. The first report
 * for a height fixes the block's hash and state root. Every later report, from
 * another node or from a verified block, must have the same values; otherwise
 * the observer raises an alarm (rule 13 of contract/invariants.h). Only the
 * last MODEL_FINAL_MAX heights are compared. */
static bool check_final(struct model *model, unsigned chain,
	const struct perch_key *reporter, uint64_t height,
	const struct perch_hash *hash, const struct perch_hash *root)
{
	struct final_block *final_block =
		&model->final_blocks[chain][height % MODEL_FINAL_MAX];

	if (height == 0 || !is_plausible(model, chain, height) ||
		(height < final_block->height &&
			is_plausible(model, chain, final_block->height)))
		return true;

	if (height != final_block->height)
		*final_block = (struct final_block){
			.height = height, .hash = *hash, .node = *reporter};
	if (!same_hash(&final_block->hash, hash))
		return report_contradiction(model, final_block, reporter,
			"blocks", &final_block->hash, hash);

	if (root != NULL && !final_block->has_root) {
		final_block->has_root = true;
		final_block->state_root = *root;
	}
	if (root != NULL && !same_hash(&final_block->state_root, root))
		return report_contradiction(model, final_block, reporter,
			"state roots", &final_block->state_root, root);
	return true;
}

/* ---- the nodes' status and blocks ---- */

static void observed_chain_put(struct observed_chain *observed_chain,
	uint64_t height, const struct perch_hash *hash)
{
	if (!observed_chain->is_reported ||
		height != observed_chain->height + 1)
		observed_chain->lowest = height;
	observed_chain->is_reported = true;
	observed_chain->height = height;
	observed_chain->hash = *hash;
	observed_chain->recent[height % MODEL_RECENT_MAX] = *hash;
	if (height - observed_chain->lowest >= MODEL_RECENT_MAX)
		observed_chain->lowest = height - MODEL_RECENT_MAX + 1;
}

void model_link(
	struct model *model, size_t node, bool up, const char *why, int64_t now)
{
	struct observed_node *observed = &model->nodes[node];
	enum liveness state = up ? LIVENESS_UP : LIVENESS_DOWN;
	if (observed->liveness != state) {
		struct happening *happening =
			model_happening(model, HAPPENED_NODE, node, now);
		happening->up = up;
		snprintf(happening->why, sizeof(happening->why), "%s", why);
		observed->since = now;
	}
	observed->liveness = state;
	snprintf(observed->why, sizeof(observed->why), "%s", why);
}

/* Find blocks that the node has reverted, in case its messages about them were
 * lost: compare the last blocks in its status with the stored ones. */
static void find_reverted(struct model *model, size_t node,
	const struct perch_chain_status *status, int64_t now)
{
	struct observed_chain *observed_chain =
		&model->nodes[node].chains[status->chain];
	uint64_t first = status->height - status->recent_count + 1, differs = 0;

	for (uint64_t height = first; height <= status->height; height++) {
		const struct perch_hash *stored =
			observed_chain_block(observed_chain, height);
		const struct perch_hash *reported =
			&status->recent[height - first];

		fork_add_block(model, status->chain, node, height, reported,
			height > first ? reported - 1 : NULL, now);
		if (differs == 0 && stored != NULL &&
			!same_hash(stored, reported))
			differs = height;
	}

	if (differs == 0)
		return;
	for (uint64_t height = observed_chain->height; height >= differs;
		height--)
		fork_revert_block(model, status->chain, node, height,
			observed_chain_block(observed_chain, height), now);
	fork_connect_block(model, status->chain, node,
		&status->recent[differs - first], now);
}

/* Store who proposed the newest blocks, as this node reports it. Do not replace
 * what is known: it may come from a verified block. */
static void add_proposers(
	struct model *model, const struct perch_chain_status *status)
{
	uint64_t first = status->height - status->recent_count + 1;
	for (size_t i = 0;
		i < status->recent_count && i < status->recent_by_count; i++) {
		if (fork_proposer(model, status->chain, first + i,
			    &status->recent[i]) == NULL)
			fork_set_proposer(model, status->chain, first + i,
				&status->recent[i], &status->recent_by[i]);
	}
}

/* True if a node can have a block of this height. If not, name the node. */
static bool is_possible(
	struct model *model, size_t node, uint64_t height, int64_t now)
{
	struct observed_node *observed = &model->nodes[node];
	if (block_is_possible(height, now))
		return true;
	if (observed->invented == 0)
		model_note(model, now, true,
			"%s reports block %llu, which cannot exist",
			observed->name, (unsigned long long)height);
	observed->invented = height;
	return false;
}

static bool update_chain(struct model *model, size_t node,
	const struct perch_chain_status *status, int64_t now)
{
	struct observed_chain *observed_chain =
		&model->nodes[node].chains[status->chain];
	uint64_t alarmed_height =
		observed_chain_number(observed_chain, "contradiction");

	find_reverted(model, node, status, now);
	add_proposers(model, status);

	observed_chain->is_reported = false;
	for (size_t i = 0; i < status->recent_count; i++)
		observed_chain_put(observed_chain,
			status->height - status->recent_count + 1 + i,
			&status->recent[i]);
	if (status->recent_count == 0)
		observed_chain->lowest = status->height + 1;

	observed_chain->is_reported = true;
	observed_chain->height = status->height;
	observed_chain->time = status->time;
	observed_chain->hash = status->hash;
	observed_chain->final_height = status->final_height;
	observed_chain->final_hash = status->final_hash;
	observed_chain->state_root = status->state_root;
	observed_chain->number_count = status->numbers_count;
	memcpy(observed_chain->numbers, status->numbers,
		sizeof(observed_chain->numbers));
	engine_update(model, node, status->chain, now);

	/* The node reports a height at which it and a quorum have signed
	 * different blocks. */
	uint64_t height =
		observed_chain_number(observed_chain, "contradiction");
	bool good = height == 0 || height == alarmed_height;
	if (!good)
		model_alarm(model,
			"%s has stopped: it signed a block at height %llu, and "
			"a quorum signed another one; stop granting clearances "
			"and read its log",
			model->nodes[node].name, (unsigned long long)height);

	return check_final(model, status->chain, &model->nodes[node].key,
		       status->final_height, &status->final_hash,
		       &status->state_root) &&
	       good;
}

bool model_status(struct model *model, size_t node,
	const struct perch_node_status *status, int64_t now)
{
	struct observed_node *observed = &model->nodes[node];
	bool good = true;

	if (observed->liveness == LIVENESS_UP &&
		observed->role != status->role) {
		struct happening *happening =
			model_happening(model, HAPPENED_ROLE, node, now);
		happening->role = status->role;
		happening->term = status->term;
	}

	observed->role = status->role;
	observed->term = status->term;
	observed->mempool = status->mempool;
	observed->peers = status->peers;
	memcpy(observed->release, status->release, sizeof(observed->release));
	observed->has_leader = status->has_leader;
	observed->leader = status->leader;
	observed->uptime = status->uptime;
	model_link(model, node, true, "", now);

	for (size_t i = 0; i < status->chains_count; i++) {
		const struct perch_chain_status *chain = &status->chains[i];
		if (chain->chain < CHAINS &&
			chain->recent_count <= chain->height &&
			is_possible(model, node, chain->height, now) &&
			is_possible(model, node, chain->final_height, now))
			good = update_chain(model, node, chain, now) && good;
	}
	return good;
}

bool model_chain(struct model *model, size_t node,
	const struct perch_chain_hint *hint, int64_t now)
{
	enum { CONNECTED = 1, DISCONNECTED, FINAL };
	if (hint->chain >= CHAINS || hint->height == 0 ||
		!is_possible(model, node, hint->height, now))
		return true;

	struct observed_chain *observed_chain =
		&model->nodes[node].chains[hint->chain];
	switch (hint->event) {
	case CONNECTED:
		fork_add_block(model, hint->chain, node, hint->height,
			&hint->hash, &hint->parent, now);
		fork_connect_block(model, hint->chain, node, &hint->hash, now);
		observed_chain_put(observed_chain, hint->height, &hint->hash);
		break;
	case DISCONNECTED:
		if (!observed_chain->is_reported ||
			hint->height > observed_chain->height)
			break;
		fork_revert_block(model, hint->chain, node, hint->height,
			&hint->hash, now);
		observed_chain->height = hint->height - 1;
		observed_chain->hash = hint->parent;
		if (observed_chain->lowest > hint->height)
			observed_chain->lowest = hint->height;
		break;
	case FINAL:
		if (hint->height > observed_chain->final_height) {
			observed_chain->final_height = hint->height;
			observed_chain->final_hash = hint->hash;
		}
		return check_final(model, hint->chain, &model->nodes[node].key,
			hint->height, &hint->hash, NULL);
	}
	return true;
}

/* ---- verified blocks ---- */

bool model_block(struct model *model, const struct perch_block *block,
	size_t granted, size_t refused)
{
	int64_t second = block->time / 1000;
	const struct observed_node *proposer =
		model_node(model, &block->proposer);

	if (proposer != NULL)
		model->nodes[proposer - model->nodes].score++;
	fork_set_proposer(model, block->chain, block->height, &block->hash,
		&block->proposer);

	if (model->first_height == 0)
		model->first_height = block->height;
	model->height = block->height;
	model->txs += block->tx_count;
	model->granted += granted;
	model->refused += refused;

	if (second - model->rate_second >= MODEL_RATE_SECONDS)
		memset(model->rate, 0, sizeof(model->rate));
	else
		for (int64_t i = model->rate_second + 1; i <= second; i++)
			model->rate[i % MODEL_RATE_SECONDS] = 0;
	model->rate_second = second;
	model->rate[second % MODEL_RATE_SECONDS] += (unsigned)block->tx_count;

	return check_final(model, block->chain, &no_node, block->height,
		&block->hash, &block->state_root);
}
