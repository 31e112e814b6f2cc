/* lab/watch.c -- records blocks, signatures and news after each event.
 *
 * Like the checkers, it reads the nodes' status, disks and packets, and nothing
 * inside of an engine. So a new engine needs no line here.
 */
#include <string.h>

#include "lab.h"
#include "lab/world/grow.h"
#include "lab/faults/lie_chosen.h"

enum { REPEATED_US = 10000000 };

/* Nodes repeat an accusation as long as its cause lasts, and a Byzantine node
 * can make a node give up the same blocks again and again. */
static bool is_repeated(
	const struct lab_watch *watch, const struct lab_news *item)
{
	bool accuses = item->other != UINT32_MAX;
	if (!accuses && strcmp(item->kind, "reverted") != 0)
		return false;
	for (size_t i = 0; i < watch->news_count && i < LAB_NEWS_MAX; i++) {
		const struct lab_news *had = &watch->news[i];
		if (had->at_us > item->at_us - REPEATED_US &&
			had->node == item->node && had->other == item->other &&
			(accuses || had->height == item->height) &&
			strcmp(had->kind, item->kind) == 0 &&
			strcmp(had->word, item->word) == 0)
			return true;
	}
	return false;
}

static void add_item(struct lab *lab, struct lab_news item)
{
	struct lab_watch *watch = &lab->watch;
	item.at_us = lab->world.now_us;
	if (is_repeated(watch, &item))
		return;
	watch->news[watch->news_count++ % LAB_NEWS_MAX] = item;
	watch->is_step = true;
}

static void add_news(struct lab *lab, const char *kind, uint32_t node,
	uint64_t height, uint64_t number)
{
	add_item(lab, (struct lab_news){
			      0, kind, "", node, UINT32_MAX, height, number});
}

static void on_note(struct sim_world *world, const struct sim_node *node,
	enum trace_note note, const uint64_t numbers[3])
{
	struct lab *lab = (struct lab *)world;
	uint32_t self = node->number, other = (uint32_t)numbers[0];

	if (is_byzantine(world, self))
		return;

	if (note == NOTE_RECOVERED)
		add_news(lab, "recovered", self, numbers[0], 0);
	else if (note == NOTE_HALT)
		add_news(lab, "halt", self, numbers[1], 0);
	else if (note == NOTE_EVIDENCE)
		add_item(lab, (struct lab_news){0, "evidence", "", self, other,
				      numbers[1]});
	else if (note == NOTE_BLAME)
		add_item(lab,
			(struct lab_news){0, "blames",
				engine_fault_name(
					(enum engine_fault)numbers[1]),
				self,
				other < world->node_count ? other : LAB_ETCD,
				numbers[2]});
}

void lab_begin_watch(struct lab *lab)
{
	struct lab_watch *watch = &lab->watch;
	*watch = (struct lab_watch){
		.blocks = watch->blocks, .block_room = watch->block_room};
	for (size_t i = 0; i < LAB_NODES_MAX; i++)
		watch->nodes[i].up = true;
	lab->world.on_note = on_note;
}

/* ---- blocks ---- */

static struct lab_block *find(struct lab_watch *watch, const struct hash *hash)
{
	for (size_t i = watch->block_count; i-- > 0;) {
		if (hash_equal(&watch->blocks[i].block->ref.hash, hash))
			return &watch->blocks[i];
	}
	return NULL;
}

/* Return false if the block was there already. */
static bool add_block(struct lab *lab, const struct sim_block *block)
{
	struct lab_watch *watch = &lab->watch;
	const struct header *header = &block->ref.header;
	struct lab_block *had = find(watch, &block->ref.hash);

	/* Only the store's copy lists the transactions. */
	if (had && block->txs)
		had->block = block;
	if (had)
		return false;

	size_t siblings = 0;
	for (size_t i = 0; i < watch->block_count; i++)
		siblings +=
			hash_equal(&watch->blocks[i].block->ref.header.parent,
				&header->parent);
	if (siblings == 1)
		add_news(lab, "fork",
			world_node_of(&lab->world, &header->proposer)->number,
			header->height, 0);

	watch->blocks = grow(watch->blocks, &watch->block_room,
		watch->block_count + 1, sizeof(*watch->blocks));
	watch->blocks[watch->block_count++] = (struct lab_block){
		.block = block,
		.is_forged = lie_has_forged(&lab->world.lies, &block->ref.hash),
	};
	return true;
}

/* Mark the blocks that a node had up to `old_tip`, and has given up. */
static void mark_reverted(struct lab *lab, const struct sim_node *node,
	const struct sim_block *old_tip)
{
	struct lab_block *old = find(&lab->watch, &old_tip->ref.hash);
	uint64_t height = old_tip->ref.header.height, count = 0;
	for (; old; count++) {
		const struct sim_block *now =
			disk_written(&node->disk, height - count);
		if (now && hash_equal(&now->ref.hash, &old->block->ref.hash))
			break;
		old->was_reverted = true;
		old = find(&lab->watch, &old->block->ref.header.parent);
	}
	if (count > 0)
		add_news(lab, "reverted", node->number, height - count, count);
}

static void watch_node(struct lab *lab, const struct sim_node *node)
{
	struct lab_node *seen = &lab->watch.nodes[node->number];
	uint64_t height = node->disk.written.tip;
	const struct sim_block *tip = disk_written(&node->disk, height);
	bool is_up = node->up || node->incarnation == 0;

	if (is_up != seen->up) {
		add_news(lab, is_up ? "up" : "down", node->number, height, 0);
		seen->down_us = is_up ? 0 : lab->world.now_us;
	}
	if (node->up && node->status.role == ENGINE_LEADER &&
		node->status.term != seen->led_term) {
		seen->led_term = node->status.term;
		add_news(lab, "role", node->number, height, seen->led_term);
	}

	if (tip != seen->tip) {
		while (height > node->disk.written.base &&
			add_block(lab, disk_written(&node->disk, height)))
			height--;
		if (seen->tip && node->up &&
			!is_byzantine(&lab->world, node->number))
			mark_reverted(lab, node, seen->tip);
		lab->watch.is_step = true;
	}

	if (!tip && !node->up)
		seen->vote = NULL;
	seen->up = is_up;
	seen->tip = tip;
}

/* ---- messages ---- */

static void watch_signature(struct lab *lab, const struct packet *packet)
{
	struct signed_vote vote;
	struct view message = view_of(packet->message, packet->message_size);
	if (vote_open(&vote, message) != ERR_OK)
		return;
	const struct sim_node *signer =
		world_node_of(&lab->world, &vote.signer);
	struct lab_block *block = find(&lab->watch, &vote.statement.hash);
	if (!signer || !block)
		return;
	struct lab_node *seen = &lab->watch.nodes[signer->number];
	block->signers |= (uint8_t)(1 << signer->number);
	if (signer->number == packet->from &&
		(!seen->vote ||
			seen->vote->ref.header.height <= vote.statement.height))
		seen->vote = block->block;
}

static void watch_message(struct lab *lab, const struct sim_plan *plan)
{
	const struct packet *packet =
		plan->kind == PLAN_PACKET ? plan->what : NULL;
	lab->watch.is_step = true;
	lab->watch.messages += !packet || (packet->from < SIM_CLIENT &&
						  packet->to < SIM_CLIENT);
	for (size_t i = 0; packet && i < packet->block_count; i++)
		add_block(lab, packet->blocks[i]);
	if (packet && packet->kind == PACKET_PRECOMMIT)
		watch_signature(lab, packet);
}

static void watch_final(struct lab *lab)
{
	lab->watch.final = lab->world.checker.final_tip;
	lab->watch.is_step = true;
	for (size_t i = 0; i < lab->requests.count; i++) {
		struct lab_request *request = &lab->requests.items[i];
		if (request->tx->final && request->took_us == 0)
			request->took_us = lab->world.now_us - request->sent_us;
	}
}

void lab_watch(struct lab *lab)
{
	const struct sim_world *world = &lab->world;
	const struct plan_queue *plans = &world->plans;
	struct lab_watch *watch = &lab->watch;
	for (size_t i = 0; i < world->node_count; i++)
		watch_node(lab, &world->nodes[i]);
	for (size_t i = 0;
		watch->sequence < plans->sequence && i < plans->count; i++) {
		const struct sim_plan *plan = &plans->items[i];
		if (plan->sequence >= watch->sequence && plan->sent_us != 0)
			watch_message(lab, plan);
	}
	watch->sequence = plans->sequence;
	if (watch->final < world->checker.final_tip)
		watch_final(lab);
}
