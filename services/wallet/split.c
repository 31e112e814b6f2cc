/* wallet/split.c -- check that all nodes have the same final blocks.
 *
 * Each node reports its last final block. The node with the highest one must
 * have the blocks that the other nodes reported. Final blocks are never
 * reverted, so a different block means that the history has split or that a
 * node lies. If the network tolerates lying nodes, both blocks need a
 * certificate.
 */
#include "lookup.h"

#include <stdio.h>
#include <string.h>

#include "client/host.h"
#include "ledger/block.h"

enum { STATUS_MS = 1000 };

struct final_head {
	uint64_t height; /* 0: no final block, or no answer */
	struct perch_hash hash;
};

static void store_head(
	void *heads, size_t node, const struct perch_chain_status *chain)
{
	((struct final_head *)heads)[node] =
		(struct final_head){chain->final_height, chain->final_hash};
}

/* True if this node has a different block at the height of `head`. False if it
 * has the same block, or if no answer came. */
static bool differs(
	struct wallet *wallet, size_t node, const struct final_head *head)
{
	struct hash network;
	struct block_ref block;
	struct perch_event event;
	uint64_t request;

	perch_prefer(wallet->client, node);
	if (perch_ask_blocks(wallet->client, head->height, 1, &request) !=
			PERCH_OK ||
		!wallet_wait(wallet, request, &event) ||
		event.type != PERCH_EVENT_BLOCKS || event.node != (int)node ||
		event.blocks->blocks_count == 0)
		return false;
	memcpy(&network, &wallet->network->id, sizeof(network));
	struct view bytes = view_of(
		event.blocks->blocks[0].data, event.blocks->blocks[0].size);
	return block_open(&block, bytes, &network) == ERR_OK &&
	       block.header.height == head->height &&
	       memcmp(&block.hash, &head->hash, sizeof(block.hash)) != 0;
}

/* Get the hash of a node's block from its certificate, which libperch verifies.
 * Return false if none came. */
static bool ask_certified_hash(struct wallet *wallet, struct perch_hash *out,
	size_t node, uint64_t height)
{
	struct perch_event event;
	uint64_t request;

	perch_prefer(wallet->client, node);
	if (perch_ask_certificate(wallet->client, height, &request) !=
			PERCH_OK ||
		!wallet_wait(wallet, request, &event) ||
		event.type != PERCH_EVENT_CERTIFICATE)
		return false;
	*out = event.certificate->hash;
	return true;
}

/* True if no node may lie, or if two nodes prove different blocks. */
static bool is_credible(
	struct wallet *wallet, size_t one, size_t other, uint64_t height)
{
	struct perch_hash first, second;

	return wallet->network->max_faulty == 0 ||
	       (ask_certified_hash(wallet, &first, one, height) &&
		       ask_certified_hash(wallet, &second, other, height) &&
		       memcmp(&first, &second, sizeof(first)) != 0);
}

static int print_split(
	const struct wallet *wallet, size_t one, size_t other, uint64_t height)
{
	char text[PERCH_WHY_MAX];

	snprintf(text, sizeof(text),
		wallet_localize(wallet,
			"%s and %s have different final blocks at height %llu. "
			"The ledger has forked, or one of these nodes is "
			"Byzantine. Do not rely on any reservation until the "
			"node operators have found the cause"),
		wallet->network->nodes[one].name,
		wallet->network->nodes[other].name, (unsigned long long)height);
	return wallet_print_error(wallet, EXIT_REFUSED, "split", text);
}

int split_check(struct wallet *wallet)
{
	struct final_head heads[PERCH_NODES_MAX] = {0};
	size_t highest = 0;
	int code = EXIT_GRANTED;

	if (!lookup_all_statuses(wallet, STATUS_MS, store_head, heads))
		return EXIT_UNKNOWN;

	for (size_t i = 0; i < wallet->network->node_count; i++) {
		if (heads[i].height > heads[highest].height)
			highest = i;
	}
	for (size_t i = 0;
		code == EXIT_GRANTED && i < wallet->network->node_count; i++) {
		bool same = memcmp(&heads[i].hash, &heads[highest].hash,
				    sizeof(heads[i].hash)) == 0;
		if (heads[i].height == 0 || same)
			continue;
		if ((heads[i].height == heads[highest].height ||
			    differs(wallet, highest, &heads[i])) &&
			is_credible(wallet, i, highest, heads[i].height))
			code = print_split(wallet, i, highest, heads[i].height);
	}
	perch_set_timeout(wallet->client, wallet->timeout_ms);
	wallet_prefer(wallet);
	return code;
}
