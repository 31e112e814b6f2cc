/* consensus/pow/fetch.c -- request missing bodies and headers from peers.
 *
 * Bodies are requested along the best chain of headers, lowest first, from
 * peers that announced them. If a peer does not send a body in time, another
 * one is asked. If no peer sends it, the block is ignored for a while, so that
 * it cannot keep this node from another chain whose blocks are available.
 */
#include "consensus/pow/fetch.h"

#include <string.h>

#include "consensus/pow/best.h"
#include "consensus/pow/peer.h"
#include "consensus/pow/send.h"

/* List the missing bodies on the way to the block `best`, lowest first. Return
 * how many are listed, at most `count`. */
static size_t missing(
	const struct pow *pow, pow_index best, pow_index *list, size_t count)
{
	const struct pow_tree *tree = pow_tree_of(pow);
	size_t found = 0;

	for (pow_index at = best; at != 0 && !pow_entry_at(tree, at)->ready;
		at = pow_entry_at(tree, at)->parent) {
		const struct pow_entry *entry = pow_entry_at(tree, at);
		if (entry->body)
			continue;

		if (found == count) {
			memmove(list + 1, list, (count - 1) * sizeof(*list));
			found--;
		} else {
			memmove(list + 1, list, found * sizeof(*list));
		}
		list[0] = at;
		found++;
	}
	return found;
}

static size_t asked_count(const struct pow *pow)
{
	const struct pow_tree *tree = pow_tree_of(pow);
	size_t count = 0;
	for (size_t i = 1; i <= tree->highest; i++)
		count += tree->entries[i].used && tree->entries[i].asked;
	return count;
}

/* Return the peers that have a block, one bit each: they announced it, or a
 * block that descends from it. */
static uint16_t holders(const struct pow *pow, pow_index at, pow_index best)
{
	const struct pow_tree *tree = pow_tree_of(pow);
	uint16_t peers = pow_entry_at(tree, at)->holders;
	for (pow_index on = best; on != at && on != 0;
		on = pow_entry_at(tree, on)->parent)
		peers |= pow_entry_at(tree, on)->holders;
	return peers;
}

static void ignore_branch(struct pow *pow, pow_index from)
{
	struct pow_tree *tree = pow_tree_of(pow);
	time_ms until = pow->now + POW_IGNORE_MS;
	for (size_t i = 1; i <= tree->highest; i++) {
		struct pow_entry *entry = &tree->entries[i];
		if (entry->used && pow_tree_descends(tree, (pow_index)i, from))
			entry->ignored_until = until;
	}
	pow_entry_at(tree, from)->tried = 0;
}

enum { PEER_NONE = -1, PEER_LATER = -2 };

/* Return the slot of a peer to ask. PEER_NONE: all were tried. PEER_LATER: the
 * others answer no more requests in this second. The first slot varies, so that
 * not always the same peer is asked. */
static int choose_peer(struct pow *pow, uint16_t peers, uint16_t tried)
{
	unsigned start = (unsigned)(pow->mining_stats.sent + pow->save_task);
	int result = PEER_NONE;
	for (unsigned i = 0; i < POW_PEERS_MAX; i++) {
		unsigned slot = (start + i) % POW_PEERS_MAX;
		if (!pow->peers[slot].used || (peers >> slot & 1) == 0 ||
			(tried >> slot & 1) != 0)
			continue;
		if (pow_may_request(pow, (int)slot))
			return (int)slot;
		result = PEER_LATER;
	}
	return result;
}

/* Request those blocks of `list` for which this peer was selected. Bit i of
 * `chosen` is set if list[i] is to be requested now. */
static void ask(struct pow *pow, struct effects *out, const pow_index *list,
	uint32_t chosen, int slot)
{
	struct pow_message message = {.kind = POW_GETDATA};
	for (size_t i = 0; i < POW_FETCH_MAX; i++) {
		if ((chosen >> i & 1) == 0)
			continue;
		const struct pow_entry *entry = pow_entry_of(pow, list[i]);
		if (entry->from != slot + 1)
			continue;
		size_t n = message.hashes_count++;
		message.heights_count++;
		message.hashes[n] = entry->hash;
		message.heights[n] = entry->block.height;
	}

	if (message.hashes_count == 0)
		return;

	pow->peers[slot].requested_count += (uint32_t)message.hashes_count;
	uint32_t *awaited = &pow->peers[slot].awaited;
	*awaited += (uint32_t)message.hashes_count;
	if (*awaited > POW_FETCH_MAX)
		*awaited = POW_FETCH_MAX;
	pow_send(pow, out, slot, &message);
}

void pow_fetch(struct pow *pow, struct effects *out)
{
	pow_index list[POW_FETCH_MAX];
	pow_index best = pow_best_header(pow);
	size_t under_way = asked_count(pow);

	/* Do not send a request for each block that arrives: peers limit the
	 * number of messages. */
	if (best == 0 || pow_entry_of(pow, best)->ready ||
		under_way > POW_FETCH_MAX / 2)
		return;

	size_t count = missing(pow, best, list, POW_FETCH_MAX);
	uint32_t chosen = 0;
	for (size_t i = 0; i < count && under_way < POW_FETCH_MAX; i++) {
		struct pow_entry *entry = pow_entry_of(pow, list[i]);
		if (entry->asked)
			continue;

		int slot = choose_peer(
			pow, holders(pow, list[i], best), entry->tried);
		if (slot == PEER_NONE)
			ignore_branch(pow, list[i]);
		if (slot < 0)
			break;

		entry->asked = true;
		entry->asked_until = pow->now + POW_FETCH_MS;
		entry->from = (uint8_t)(slot + 1);
		chosen |= 1u << i;
		under_way++;
	}

	for (int slot = 0; slot < POW_PEERS_MAX && chosen != 0; slot++)
		ask(pow, out, list, chosen, slot);
}

void pow_expire(struct pow *pow, struct effects *out)
{
	struct pow_tree *tree = pow_tree_of(pow);
	for (size_t i = 1; i <= tree->highest; i++) {
		struct pow_entry *entry = &tree->entries[i];
		if (!entry->used || !entry->asked ||
			entry->asked_until > pow->now)
			continue;
		entry->asked = false;
		entry->tried |= (uint16_t)(1u << (entry->from - 1));
		pow_fault(pow, out, entry->from - 1, ENGINE_FAULT_WITHHELD,
			entry->block.height, &entry->hash);
	}
}

/* ---- finding the common ancestor ---- */

/* List blocks by which the peer can find the common ancestor: the last header
 * that it sent, or else the newest blocks of the best chain of headers, then
 * blocks in growing steps down to the root. */
static void fill_locators(const struct pow *pow, const struct pow_peer *peer,
	struct pow_message *message)
{
	const struct pow_tree *tree = pow_tree_of(pow);

	if (peer->common.height > 0 &&
		pow_tree_find(tree, &peer->common.hash) != 0) {
		message->hashes[0] = peer->common.hash;
		message->heights[0] = peer->common.height;
		message->hashes_count = message->heights_count = 1;
		return;
	}

	pow_index at = pow_best_header(pow);
	uint64_t step = 1;
	if (at == 0)
		at = pow->active;

	while (message->hashes_count < 16) {
		const struct pow_entry *entry = pow_entry_at(tree, at);
		uint64_t height = entry->block.height;
		size_t n = message->hashes_count++;
		message->hashes[n] = entry->hash;
		message->heights[n] = height;
		if (at == tree->root)
			break;

		uint64_t root = pow_height_of(pow, tree->root);
		uint64_t next = height - root > step ? height - step : root;
		if (n == 14)
			next = root;
		at = pow_tree_ancestor(tree, at, next);
		if (n >= 4)
			step *= 2;
	}
	message->heights_count = message->hashes_count;
}

void pow_request_headers(struct pow *pow, struct effects *out)
{
	uint64_t tip = pow_height_of(pow, pow->active);
	pow_index best = pow_best_header(pow);
	if (best != 0 && pow_height_of(pow, best) >= tip + POW_AHEAD)
		return; /* higher headers are not kept */

	for (int slot = 0; slot < POW_PEERS_MAX; slot++) {
		struct pow_peer *peer = &pow->peers[slot];
		if (!peer->used || !peer->behind ||
			peer->next_request_at > pow->now ||
			!pow_may_request(pow, slot))
			continue;

		struct pow_message message = {.kind = POW_GETHEADERS};
		fill_locators(pow, peer, &message);
		peer->next_request_at = pow->now + POW_GETHEADERS_MS;
		peer->behind = false;
		peer->requested_count += ENGINE_ATTACH_MAX;
		pow_send(pow, out, slot, &message);
	}
}
