/* consensus/pow/message.c -- receive and answer the engine's messages.
 *
 * A tip is announced with its header only. A node that lacks the body requests
 * it, so no body is sent to a node that has it.
 */
#include "consensus/pow/message.h"

#include "consensus/pow/chain.h"
#include "consensus/pow/checkpoint.h"
#include "consensus/pow/header.h"
#include "consensus/pow/peer.h"
#include "consensus/pow/read.h"
#include "consensus/pow/send.h"

struct incoming {
	int slot;
	const struct pow_message *message;
	const struct engine_block *blocks;
	size_t count;
};

/* True if nothing of this block is missing or false. Its header was verified
 * before, but a Byzantine node can send it again with another signature. */
static bool is_whole(const struct pow *pow, const struct engine_block *block)
{
	return block->whole &&
	       block_verify(&block->ref, &pow->config.network) == ERR_OK;
}

/* A block without transactions is complete once its header is here: keep it. */
static void keep_if_whole(struct pow *pow, struct effects *out, pow_index at,
	const struct engine_block *block, int slot)
{
	struct pow_entry *entry = pow_entry_of(pow, at);
	if (entry->body || entry->logged || !is_whole(pow, block))
		return;
	entry->from = (uint8_t)(slot + 1);
	pow_keep_body(pow, out, at, block);
}

/* Send signatures to a peer that has missed some: it has twice reported the
 * same final height (or height prevoted by a quorum), and this node has a
 * higher one. After only one such report, the signatures may still arrive. */
static void on_final_heights(
	struct pow *pow, struct effects *out, const struct incoming *incoming)
{
	struct pow_peer *peer = &pow->peers[incoming->slot];
	if (incoming->message->heights_count != 2)
		return;
	uint64_t final = incoming->message->heights[0];
	uint64_t justified = incoming->message->heights[1];
	bool lacks = (final < pow->final && final == peer->final) ||
		     (justified < pow->justified.height &&
			     justified == peer->justified);

	if (lacks && pow->now - peer->proof_sent_at >= POW_SECOND_MS) {
		peer->proof_sent_at = pow->now;
		struct effect *effect = effects_add(out, EFFECT_PROVE);
		effect->prove.to = peer->key;
		effect->prove.justified = pow->justified.height;
	}

	peer->final = final;
	peer->justified = justified;
}

static void on_tip(
	struct pow *pow, struct effects *out, const struct incoming *incoming)
{
	const struct pow_tree *tree = pow_tree_of(pow);
	struct pow_peer *peer = &pow->peers[incoming->slot];
	uint64_t root = pow_height_of(pow, tree->root);

	peer->tip = incoming->message->height;
	on_final_heights(pow, out, incoming);

	if (incoming->count != 1) {
		pow_fault(pow, out, incoming->slot, ENGINE_FAULT_ENCODING, 0,
			NULL);
		return;
	}

	const struct engine_block *block = &incoming->blocks[0];
	if (block->ref.header.height <= root && root > 0)
		return; /* the peer is behind, and will receive our tip */

	bool repeated = pow_tree_find(tree, &block->ref.hash) != 0;
	pow_index at = pow_accept_header(pow, out, block, incoming->slot);
	if (at == 0)
		return;

	struct pow_entry *entry = pow_entry_at(tree, at);
	entry->holders |= (uint16_t)(1u << incoming->slot);
	if (repeated)
		pow->mining_stats.headers_repeated++;
	keep_if_whole(pow, out, at, block, incoming->slot);
}

/* Request the next headers after the last one that the peer sent: both nodes
 * have that one. */
static void continue_after(
	struct pow *pow, struct pow_peer *peer, const struct block_ref *last)
{
	uint64_t height = last->header.height;
	bool further = height > peer->common.height;
	peer->common = (struct pow_checkpoint){height, last->hash};
	peer->behind = further && height < peer->tip;
	peer->next_request_at = pow->now;
}

/* True if this header is on a chain that does not go through this tree's root,
 * although the peer was asked for the headers after the root. */
static bool is_deep_fork(const struct pow *pow, const struct header *header)
{
	const struct pow_tree *tree = pow_tree_of(pow);
	uint64_t root = pow_height_of(pow, tree->root);
	return header->height <= root + 1 && header->height > pow->final &&
	       pow_tree_find(tree, &header->parent) == 0;
}

/* Handle the refusal of the header at index `at`. The headers after it cannot
 * be added to the tree either. Wait before asking the peer again, because its
 * answer would be the same. */
static void on_refused_header(struct pow *pow, struct pow_peer *peer,
	const struct incoming *incoming, size_t at)
{
	uint64_t tip = pow_height_of(pow, pow->active);
	const struct header *header = &incoming->blocks[at].ref.header;
	uint64_t height = header->height;
	if (at == 0 && is_deep_fork(pow, header))
		pow_note_deep_fork(pow);
	if (at > 0)
		continue_after(pow, peer, &incoming->blocks[at - 1].ref);
	else if (height <= tip + POW_AHEAD)
		peer->common.height = 0;
	peer->next_request_at = pow->now + POW_GETHEADERS_MS;
}

static void on_headers(
	struct pow *pow, struct effects *out, const struct incoming *incoming)
{
	struct pow_peer *peer = &pow->peers[incoming->slot];
	peer->tip = incoming->message->height;

	for (size_t i = 0; i < incoming->count; i++) {
		const struct engine_block *block = &incoming->blocks[i];
		pow_index at =
			pow_accept_header(pow, out, block, incoming->slot);
		if (at == 0) {
			on_refused_header(pow, peer, incoming, i);
			return;
		}
		pow_entry_of(pow, at)->holders |=
			(uint16_t)(1u << incoming->slot);
		keep_if_whole(pow, out, at, block, incoming->slot);
	}

	if (incoming->count > 0)
		continue_after(
			pow, peer, &incoming->blocks[incoming->count - 1].ref);
}

/* Note that the peer does not have this block any more, so that another peer is
 * asked. This is no fault: the peer has changed to another chain. */
static void mark_absent(struct pow_entry *entry, int slot)
{
	entry->holders &= (uint16_t) ~(1u << slot);
	entry->tried |= (uint16_t)(1u << slot);
	if (entry->asked && entry->from == slot + 1)
		entry->asked = false;
}

/* A peer sent a block that was not requested. Peers cannot look up old blocks
 * by hash, so they answer with their own block of the requested height (see
 * send_block). So if this node requested another block of this height, the peer
 * does not have that one. */
static void on_other_block(struct pow *pow, int slot, uint64_t height)
{
	struct pow_tree *tree = pow_tree_of(pow);
	for (size_t i = 1; i <= tree->highest; i++) {
		struct pow_entry *entry = &tree->entries[i];
		if (entry->used && entry->asked && entry->from == slot + 1 &&
			entry->block.height == height)
			mark_absent(entry, slot);
	}
}

static void on_body(
	struct pow *pow, struct effects *out, const struct incoming *incoming)
{
	const struct pow_tree *tree = pow_tree_of(pow);
	for (size_t i = 0; i < incoming->count; i++) {
		const struct engine_block *block = &incoming->blocks[i];
		pow_index at = pow_tree_find(tree, &block->ref.hash);
		if (at == 0 || !pow_entry_at(tree, at)->asked)
			on_other_block(
				pow, incoming->slot, block->ref.header.height);
		if (at == 0)
			continue; /* block was removed, or never requested */

		struct pow_entry *entry = pow_entry_at(tree, at);
		entry->holders |= (uint16_t)(1u << incoming->slot);
		if (entry->body || entry->logged) {
			pow->mining_stats.bodies_repeated++;
			continue;
		}

		if (!is_whole(pow, block)) {
			pow_fault(pow, out, incoming->slot,
				ENGINE_FAULT_INVALID, entry->block.height,
				&entry->hash);
			entry->tried |= (uint16_t)(1u << incoming->slot);
			entry->asked = false;
			continue;
		}

		entry->from = (uint8_t)(incoming->slot + 1);
		pow_keep_body(pow, out, at, block);
	}
}

/* Return the height at which the answer to a request for headers
 * (POW_GETHEADERS) begins: after the highest listed block that is on this
 * chain.
 *
 * If there is none, the lowest listed block decides. Below this tree's root,
 * hashes cannot be looked up, so a block there is assumed to be common: this
 * node has sent it before, or it is the root of the peer's tree. A higher block
 * is on another chain: begin at its own height, so that the peer detects that.
 */
static uint64_t first_to_send(
	const struct pow *pow, const struct pow_message *message)
{
	const struct pow_tree *tree = pow_tree_of(pow);
	uint64_t root = pow_height_of(pow, tree->root);
	uint64_t height = 0;
	for (size_t i = 0; i < message->hashes_count; i++) {
		pow_index at = pow_tree_find(tree, &message->hashes[i]);
		height = message->heights[i];
		if (at != 0 && pow_entry_at(tree, at)->logged)
			return height + 1;
	}
	return height < root || height == 0 ? height + 1 : height;
}

static void on_getheaders(
	struct pow *pow, struct effects *out, const struct incoming *incoming)
{
	uint64_t tip = pow_height_of(pow, pow->active);
	uint64_t first = first_to_send(pow, incoming->message);
	uint64_t count = first <= tip ? tip - first + 1 : 0;
	struct pow_message message = {.kind = POW_HEADERS};
	if (count > ENGINE_ATTACH_MAX)
		count = ENGINE_ATTACH_MAX;
	if (count == 0 || !pow_count_served(pow, out, incoming->slot, count))
		return;
	struct effect *effect = pow_add_send(
		pow, out, incoming->slot, pow_encode(pow, out, &message));
	effect->send.blocks_from = first;
	effect->send.block_count = (uint32_t)count;
	effect->send.headers = true;
	pow->mining_stats.announced += count;
}

/* Send a block to a peer. Return false if it is not here. Below this tree's
 * root, hashes cannot be looked up, so the block of that height is sent. The
 * peer detects if it is another one. */
static bool send_block(struct pow *pow, struct effects *out, int slot,
	uint64_t height, const struct hash *hash)
{
	struct pow_tree *tree = pow_tree_of(pow);
	struct pow_message message = {.kind = POW_BODY};
	uint64_t root = pow_height_of(pow, tree->root);
	pow_index at = pow_tree_find(tree, hash);
	bool by_height = at != 0 ? pow_entry_at(tree, at)->logged
				 : height > 0 && height < root;

	if (!by_height && (at == 0 || !pow_entry_at(tree, at)->body))
		return false;

	struct effect *effect =
		pow_add_send(pow, out, slot, pow_encode(pow, out, &message));
	effect->send.block_count = 1;
	if (by_height)
		effect->send.blocks_from = height;
	else
		effect->send.stored = *hash;

	if (at != 0)
		pow_entry_at(tree, at)->holders |= (uint16_t)(1u << slot);
	pow->mining_stats.sent++;
	return true;
}

static void on_getdata(
	struct pow *pow, struct effects *out, const struct incoming *incoming)
{
	const struct pow_message *asked = incoming->message;
	struct pow_message absent = {.kind = POW_ABSENT};

	if (asked->hashes_count != asked->heights_count) {
		pow_fault(pow, out, incoming->slot, ENGINE_FAULT_ENCODING, 0,
			NULL);
		return;
	}
	if (!pow_count_served(pow, out, incoming->slot, asked->hashes_count))
		return;

	for (size_t i = 0; i < asked->hashes_count; i++) {
		if (send_block(pow, out, incoming->slot, asked->heights[i],
			    &asked->hashes[i]))
			continue;
		size_t n = absent.hashes_count++;
		absent.hashes[n] = asked->hashes[i];
		absent.heights[n] = asked->heights[i];
		absent.heights_count++;
	}

	if (absent.hashes_count > 0)
		pow_send(pow, out, incoming->slot, &absent);
}

static void on_absent(struct pow *pow, const struct incoming *incoming)
{
	const struct pow_tree *tree = pow_tree_of(pow);
	for (size_t i = 0; i < incoming->message->hashes_count; i++) {
		pow_index at =
			pow_tree_find(tree, &incoming->message->hashes[i]);
		if (at != 0)
			mark_absent(pow_entry_at(tree, at), incoming->slot);
	}
}

void pow_receive(
	struct pow *pow, struct effects *out, const struct event *event)
{
	struct pow_message message;
	struct incoming incoming = {
		.slot = pow_peer_slot(pow, &event->receive.from),
		.message = &message,
		.blocks = event->receive.blocks,
		.count = event->receive.block_count,
	};

	if (incoming.slot < 0 || !pow_count_message(pow, out, incoming.slot))
		return;
	if (pow_message_decode(&message, event->receive.message) != ERR_OK) {
		pow_fault(pow, out, incoming.slot, ENGINE_FAULT_ENCODING, 0,
			NULL);
		return;
	}

	switch (message.kind) {
	case POW_TIP:
		on_tip(pow, out, &incoming);
		return;
	case POW_HEADERS:
		on_headers(pow, out, &incoming);
		return;
	case POW_GETHEADERS:
		on_getheaders(pow, out, &incoming);
		return;
	case POW_GETDATA:
		on_getdata(pow, out, &incoming);
		return;
	case POW_BODY:
		on_body(pow, out, &incoming);
		return;
	case POW_ABSENT:
		on_absent(pow, &incoming);
		return;
	case POW_READ:
		pow_on_read(pow, out, incoming.slot, &message);
		return;
	case POW_READ_REPLY:
		pow_on_read_reply(pow, out, incoming.slot, &message);
		return;
	}

	pow_fault(pow, out, incoming.slot, ENGINE_FAULT_ENCODING, 0, NULL);
}
