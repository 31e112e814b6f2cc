/* client/members.c -- apply proved changes to the members of a network.
 *
 * members_refresh.c asks nodes for the proofs.
 */
#include "client/members.h"

#include <string.h>

#include "client/convert.h"
#include "client/start.h"
#include "contract/state.h"

void members_signers(const struct perch_network *network, struct signers *out)
{
	out->needed = network->signers_needed;
	out->count = network->signer_count;
	memcpy(out->keys, network->signers, out->count * sizeof(out->keys[0]));
	for (size_t i = 0; i < out->count; i++)
		out->weights[i] = network->weights[i];
}

void members_set_signers(
	struct perch_network *network, const struct signers *signers)
{
	network->signers_needed = signers->needed;
	network->signer_count = signers->count;
	memcpy(network->signers, signers->keys,
		signers->count * sizeof(signers->keys[0]));
	for (size_t i = 0; i < signers->count; i++)
		network->weights[i] = signers->weights[i];
}

/* ---- the members of the genesis ---- */

static void convert_node(struct perch_node *out, const struct record_node *in)
{
	convert_text(out->name, sizeof(out->name), in->name);
	convert_key(&out->key, &in->key);
	convert_text(out->request, sizeof(out->request), in->request);
	convert_text(out->publish, sizeof(out->publish), in->publish);
}

static void convert_chains(struct perch_network *out, const struct genesis *in)
{
	_Static_assert((int)PERCH_CHAINS_MAX >= (int)GENESIS_CHAINS_MAX,
		"a network has room for the chains of its genesis");

	out->chain = in->chains[0].number;
	out->chain_count = in->chain_count;
	for (size_t i = 0; i < in->chain_count; i++) {
		struct perch_chain *chain = &out->chains[i];
		convert_text(chain->name, sizeof(chain->name),
			view_text(in->chains[i].name));
		chain->number = in->chains[i].number;
	}
}

void members_at_genesis(struct perch_network *out, const struct genesis *in)
{
	struct signers signers = {.count = 0};

	memset(out, 0, sizeof(*out));
	convert_hash(&out->id, &in->network);
	convert_text(out->name, sizeof(out->name), view_text(in->name));
	out->observers_anyone = in->observers_anyone;
	convert_chains(out, in);

	out->node_count = in->node_count;
	for (size_t i = 0; i < in->node_count; i++) {
		convert_node(&out->nodes[i], &in->nodes[i]);
		if (in->nodes[i].role == NODE_VOTER)
			signers_set(&signers, &in->nodes[i].key, 1);
	}
	out->max_faulty = in->max_faulty;
	signers_set_needed(&signers, in->max_faulty);
	members_set_signers(out, &signers);
}

/* ---- changes ---- */

static void update_nodes(
	struct perch_network *network, const struct op_set_node *change)
{
	struct perch_node *nodes = network->nodes;
	size_t at = 0;

	while (at < network->node_count &&
		memcmp(&nodes[at].key, &change->node, KEY_SIZE) != 0)
		at++;
	if (change->role == NODE_WEIGHED)
		return;
	if (change->role == NODE_ALONE) {
		if (at < network->node_count)
			nodes[0] = nodes[at];
		network->node_count = at < network->node_count;
		return;
	}
	if (change->role == PERCH_NODE_NONE) {
		if (at < network->node_count)
			memmove(&nodes[at], &nodes[at + 1],
				(--network->node_count - at) * sizeof(*nodes));
		return;
	}
	if (at == PERCH_NODES_MAX)
		return; /* the array is full; the ledger allows fewer nodes */
	if (at == network->node_count)
		network->node_count++;
	convert_text(nodes[at].name, sizeof(nodes[at].name), change->name);
	convert_key(&nodes[at].key, &change->node);
	convert_text(
		nodes[at].request, sizeof(nodes[at].request), change->request);
	convert_text(
		nodes[at].publish, sizeof(nodes[at].publish), change->publish);
}

/* Record what a node was before a change. If the list is full, drop the oldest
 * change. */
static void record_change(struct perch_network *network,
	const struct node_change *change, const struct key *key,
	const struct signers *before)
{
	struct perch_voter_change *changes = network->changes, *latest;

	if (network->change_count == PERCH_CHANGES_MAX)
		memmove(changes, changes + 1,
			--network->change_count * sizeof(*changes));
	latest = &changes[network->change_count++];
	latest->height = change->statement.height;
	latest->time = change->time;
	latest->weight = (unsigned)signers_weight(before, key);
	convert_key(&latest->key, key);
}

static void record_changes(struct perch_network *network,
	const struct node_change *change, const struct signers *before,
	const struct signers *after)
{
	for (size_t i = 0; i < before->count; i++) {
		const struct key *key = &before->keys[i];

		if (!signers_have(after, key) ||
			signers_weight(after, key) != before->weights[i])
			record_change(network, change, key, before);
	}
	for (size_t i = 0; i < after->count; i++) {
		if (!signers_have(before, &after->keys[i]))
			record_change(network, change, &after->keys[i], before);
	}
}

void members_apply(
	struct perch_network *network, const struct node_change *change)
{
	struct signers before, signers;

	members_signers(network, &before);
	signers = before;
	node_change_apply(&signers, change, network->max_faulty);
	members_set_signers(network, &signers);
	record_changes(network, change, &before, &signers);
	update_nodes(network, &change->node);
	network->changed = change->statement.height;
}

enum err members_check(const struct perch_network *network, unsigned chain,
	struct view certified, struct node_change *out)
{
	struct signers signers;
	struct hash id = write_hash(&network->id);
	enum err err = node_change_open(out, certified, &id);

	members_signers(network, &signers);
	if (err == ERR_OK && out->statement.chain != chain)
		err = ERR_NETWORK;
	if (err == ERR_OK && out->statement.height <= network->changed)
		err = ERR_PARENT;
	return err == ERR_OK ? node_change_verify(out, &id, &signers) : err;
}

enum err members_apply_all(struct perch_network *network, unsigned chain,
	const struct member_changes *file, struct member_changes *applied)
{
	struct view certified;
	struct node_change change;
	size_t cursor = 0;

	while (member_changes_next(file, &cursor, &certified)) {
		enum err err =
			members_check(network, chain, certified, &change);

		if (err == ERR_PARENT)
			continue;
		if (err != ERR_OK)
			return err;
		members_apply(network, &change);
		member_changes_add(applied, certified);
	}
	return cursor == file->size ? ERR_OK : ERR_ENCODING;
}

bool members_load(struct perch_network *network, unsigned chain,
	struct member_changes *member_changes)
{
	uint64_t before = network->changed;
	char path[MEMBERS_PATH_MAX];
	struct member_changes file;

	if (network->genesis[0] == '\0' ||
		member_changes_path(path, network->genesis, chain) != ERR_OK)
		return false;
	member_changes_read(&file, path);
	/* Nodes are asked for an invalid change, and for those after it. */
	members_apply_all(network, chain, &file, member_changes);
	member_changes_free(&file);
	return network->changed > before;
}

void perch_members_read(struct perch_network *network)
{
	struct member_changes member_changes = {0};

	client_start_crypto();
	members_load(network, network->chain, &member_changes);
	member_changes_free(&member_changes);
}

/* ---- former voters ---- */

bool members_signers_at(const struct perch_network *network, uint64_t height,
	int64_t now, struct signers *out)
{
	size_t i = network->change_count;

	members_signers(network, out);
	while (i > 0 && network->changes[i - 1].height >= height &&
		now - network->changes[i - 1].time < FORMER_VOTER_MS) {
		struct key key = write_key(&network->changes[--i].key);

		signers_set(out, &key, network->changes[i].weight);
	}
	signers_set_needed(out, network->max_faulty);
	return i < network->change_count;
}
