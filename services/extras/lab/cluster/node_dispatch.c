/* lab/cluster/node_dispatch.c -- dispatches the effects of a replica, in their
 * order. */
#include "node_dispatch.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "consensus/pow/target.h"
#include "node_answer.h"
#include "lab/world/pages.h"
#include "lab/world/registry.h"
#include "replica/validation.h"
#include "lab/world/world.h"

enum { SINGLE_SYNCS_MAX = 64, SLICE_PAUSE_US_MAX = 10000 };

/* Return a block to send, from the replica's memory or the log. */
static const struct sim_block *attached(struct sim_world *world,
	struct sim_node *node, const struct replica_effect *effect,
	uint64_t index)
{
	struct block_ref ref;
	struct view bytes;
	if (!replica_attached(node->replica, effect, index, &bytes))
		return disk_written(&node->disk, effect->blocks_from + index);
	enum err err = block_open(&ref, bytes, &world->setup->genesis->network);
	CHECK(err == ERR_OK);
	return registry_block(world, &ref);
}

/* Attach the blocks of an effect to its packet, as far as they fit. Return
 * false if one of them is no longer in the log. */
static bool attach(struct sim_world *world, struct sim_node *node,
	struct packet *packet, const struct replica_effect *effect)
{
	size_t bytes_used = 0;
	uint64_t offset = bug_is_planted(world, BUG_WRONG_BLOCKS);
	packet->headers = effect->headers;
	CHECK(effect->block_count <= ENGINE_ATTACH_MAX);
	for (uint32_t i = 0; i < effect->block_count; i++) {
		const struct sim_block *block =
			attached(world, node, effect, i + offset);
		if (!block)
			return false;
		bytes_used += effect->headers ? REPLICA_HEADER_MAX
					      : block->ref.bytes.size;
		if (bytes_used > ENGINE_ATTACH_BYTES_MAX)
			break;
		packet->blocks[packet->block_count++] = block;
	}
	return true;
}

static void on_send(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	const struct sim_node *to = world_node_of(world, &effect->to);
	CHECK(to && effect->message.size <= ENGINE_MESSAGE_MAX);
	struct packet *packet =
		packet_new(&world->net, PACKET_RELAY, node->number, to->number);
	packet->message_size = effect->message.size;
	memcpy(packet->message, effect->message.data, effect->message.size);
	if (!attach(world, node, packet, effect)) {
		packet_drop(&world->net, packet);
		return;
	}
	world_note(world, node, NOTE_SEND, to->number, packet->message_size,
		packet->block_count);
	node_send(world, packet);
}

static void on_forward(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	const struct sim_node *to = world_node_of(world, &effect->to);
	struct sim_tx *tx = registry_tx(world, effect->bytes);
	CHECK(to);
	if (!tx) {
		world_fail(world, RESULT_WRONG,
			"node %u forwards a transaction that nobody made",
			node->number);
		return;
	}
	if (bug_is_planted(world, BUG_NO_FORWARD))
		return;
	struct packet *packet = packet_new(
		&world->net, PACKET_FORWARD, node->number, to->number);
	packet->tx = tx;
	world_note(world, node, NOTE_FORWARD, to->number, tx->index, 0);
	node_send(world, packet);
}

static void plan_sync(struct sim_world *world, struct sim_node *node)
{
	struct sim_disk *disk = &node->disk;
	int64_t from =
		disk->idle_us > world->now_us ? disk->idle_us : world->now_us;
	/* The log writer syncs together what has waited. Only a long queue does
	 * that here, because single syncs leave more moments for a crash. */
	bool joins = disk_pending_syncs(disk) > SINGLE_SYNCS_MAX;
	disk->idle_us = from + (joins ? 1 : node_disk_us(world, node));
	node_plan(
		world, node, disk->idle_us - world->now_us, PLAN_DISK, 0, NULL);
}

/* Return a block to write. A node writes a received block before it executes
 * the block, so this can be a forged one. The store lists a block when a node
 * has executed it. */
static const struct sim_block *block_to_save(
	struct sim_world *world, const struct block_ref *ref)
{
	const struct sim_block *listed =
		block_store_find(&world->store, &ref->hash);
	if (listed && view_equal(listed->ref.bytes, ref->bytes))
		return listed;
	return block_store_unlisted(
		&world->store, ref, &world->setup->genesis->network);
}

static void on_save(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	struct sim_disk *disk = &node->disk;

	if (effect->message.size > 0)
		disk_record(disk, effect->message);
	for (uint32_t i = 0; i < effect->block_count; i++) {
		const struct sim_block *block =
			block_to_save(world, &effect->blocks[i].ref);
		uint64_t height = block->ref.header.height;
		if (height <= disk->written.base ||
			height > disk->written.tip + 1) {
			world_fail(world, RESULT_WRONG,
				"node %u saves height %llu onto a log of "
				"(%llu, %llu]",
				node->number, (unsigned long long)height,
				(unsigned long long)disk->written.base,
				(unsigned long long)disk->written.tip);
			return;
		}
		disk_append(disk, block);
	}

	disk_sync(disk, effect->task, effect->message, effect->blocks,
		effect->block_count);
	world_note(world, node, NOTE_SAVE, effect->task, effect->block_count,
		effect->message.size);
	plan_sync(world, node);

	disk->keeps_old = bug_is_planted(world, BUG_KEEP_OLD);
	if (bug_is_planted(world, BUG_EARLY_SAVED))
		node_plan(world, node, 1, PLAN_SAVED, effect->task, NULL);
}

static void on_truncate(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	const struct sim_block *first =
		disk_written(&node->disk, effect->height + 1);
	if (node->bad && first &&
		!hash_equal(&first->ref.hash, &node->bad->ref.hash))
		world_fail(world, RESULT_WRONG,
			"node %u drops height %llu for another block's invalid "
			"signature",
			node->number, (unsigned long long)effect->height + 1);
	disk_cut(&node->disk, effect->height);
}

static void on_timer(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	if (!bug_loses_timer(world))
		node_plan_timer(world, node, effect->at);
}

static void on_fetch(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	const struct sim_node *from = world_node_of(world, &effect->to);
	CHECK(from);
	node->fetch_task = effect->task;
	node->fetch_height = effect->height;
	node->fetch_from = effect->to;
	world_note(world, node, NOTE_FETCH, effect->height, from->number, 0);
	node_plan(world, node, 0, PLAN_FETCH, effect->task, NULL);
}

/* Report all blocks up to effect->height as final. One effect can stand for
 * several heights, whose blocks are in the log. */
static void on_final(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	while (node->final < effect->height) {
		uint64_t height = ++node->final;
		const struct sim_block *block =
			disk_written(&node->disk, height);

		if (!block || (height == effect->height &&
				      effect->block.bytes.size > 0 &&
				      !hash_equal(&block->ref.hash,
					      &effect->block.hash))) {
			world_fail(world, RESULT_WRONG,
				"node %u says height %llu is final and has "
				"%s block there",
				node->number, (unsigned long long)height,
				block ? "another" : "no");
			return;
		}

		world_note(world, node, NOTE_FINAL, height, block->number, 0);
		check_final(world, node, block);
		if (world->result != RESULT_PASSED)
			return;

		if (height == effect->height && effect->transitions)
			check_transitions(
				world, node, block, effect->transitions);
		node_answer_final(world, node, block);
	}
}

static void on_new_tip(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	const struct sim_block *block = registry_block(world, &effect->block);
	if (!block)
		return;
	disk_list(&node->disk, block);
	if (block->ref.bytes.size > world->totals.block_bytes_max)
		world->totals.block_bytes_max = block->ref.bytes.size;
	world_note(world, node, NOTE_ORDERED, effect->height, block->number, 0);
	if (bug_is_planted(world, BUG_ACK_ORDERED))
		node_answer_final(world, node, block);
}

static void on_reverted(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	world->totals.reverts++;
	world_note(world, node, NOTE_REVERTED, effect->height, 0, 0);
	if (effect->height < node->final)
		world_fail(world, RESULT_WRONG,
			"node %u undoes above %llu, which is below its final "
			"%llu",
			node->number, (unsigned long long)effect->height,
			(unsigned long long)node->final);
}

void node_write_part(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	size_t size = (size_t)effect->offset + effect->bytes.size;

	(void)world;
	CHECK(effect->offset == 0 || effect->offset == node->parts_size);
	node->parts = realloc(node->parts, size);
	CHECK(node->parts != NULL);
	memcpy(node->parts + effect->offset, effect->bytes.data,
		effect->bytes.size);
	node->parts_size = size;
}

enum err node_try_snapshot(struct sim_world *world,
	const struct sim_snapshot *snapshot, struct epoch *epoch)
{
	size_t size = validation_bytes(&world->limits);
	void *memory = pages_new(size);
	struct snapshot_validation validation = {.state = NULL};

	enum err err = validation_begin(&validation, memory, &world->limits,
		world->setup->genesis, &snapshot->block->ref.header,
		snapshot->bytes.size);
	while (err == ERR_BUSY)
		err = validation_step(&validation,
			sim_snapshot_from(snapshot, validation.loader.offset));
	pages_free(memory, size);
	*epoch = validation.epoch;
	return err;
}

static void on_snapshot(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	const struct sim_block *block =
		block_store_find(&world->store, &effect->block.hash);
	struct epoch epoch;

	/* An earlier REPLICA_EFFECT_NEW_TIP has stored the block. */
	CHECK(block);
	const struct sim_snapshot *state = block_store_put_state(
		&world->store, block, view_of(node->parts, node->parts_size));
	world_note(world, node, NOTE_SNAPSHOT, effect->height, node->parts_size,
		0);

	enum err err = node_try_snapshot(world, state, &epoch);
	if (err != ERR_OK) {
		world_fail(world, RESULT_WRONG,
			"node %u: its snapshot at height %llu is not the state "
			"there: %s",
			node->number, (unsigned long long)effect->height,
			err_name(err));
		return;
	}
	world->totals.snapshots++;
	node->disk.unsaved_snapshot = state;
	node_plan(world, node, 4 * node_disk_us(world, node),
		PLAN_SNAPSHOT_SAVED, 0, state);
}

/* Plan the restart for later: the other effects of this list must be carried
 * out first. */
static void on_replay(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	node->must_restart = true;
	node->restart_height = effect->height;
	node_plan(world, node, 0, PLAN_START, 0, NULL);
}

static void on_evidence(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	const struct sim_node *accused = world_node_of(world, &effect->to);
	if (!accused || !(is_byzantine(world, accused->number) ||
				accused->is_unguarded))
		world_fail(world, RESULT_WRONG,
			"node %u: evidence that an honest node signed twice "
			"at height %llu",
			node->number, (unsigned long long)effect->height);
	else if (world->options->by_hand)
		world_note(world, node, NOTE_EVIDENCE, accused->number,
			effect->height, 0);
}

static bool has_change(const struct sim_node *node, uint64_t height)
{
	for (size_t i = 0; i < SIM_CHANGES_MAX; i++) {
		if (node->changes[i].height == height)
			return true;
	}
	return false;
}

/* Fetch the proofs of member changes that the node has lost with its disk, as
 * node/io/members_search.c does. The queries take no time here. */
static void fetch_changes(struct sim_world *world, struct sim_node *node)
{
	for (size_t i = 0; i < world->node_count; i++) {
		const struct sim_node *peer = &world->nodes[i];

		for (size_t k = 0; peer->up && k < SIM_CHANGES_MAX; k++) {
			const struct sim_change *change = &peer->changes[k];

			if (change->height != 0 &&
				node->change_count < SIM_CHANGES_MAX &&
				!has_change(node, change->height))
				node->changes[node->change_count++] = *change;
		}
	}
}

static void on_recovered(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	world_note(world, node, NOTE_RECOVERED, effect->height, 0, 0);
	disk_recovered(&node->disk);
	fetch_changes(world, node);
}

static void on_halt(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	const char *why = effect->type == REPLICA_EFFECT_HALT
				  ? err_name(effect->err)
				  : "a quorum has signed another one there";
	if (effect->type == REPLICA_EFFECT_CONTRADICTION &&
		!world->byzantine_acts)
		world->checker.contradicted = effect->height;
	world_note(world, node, NOTE_HALT, effect->err, effect->height, 0);
	world_fail(world, RESULT_WRONG, "node %u stops at block %llu: %s",
		node->number, (unsigned long long)effect->height, why);
}

static void on_members(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	(void)effect;
	world_note(world, node, NOTE_MEMBERS, 0, 0, 0);
}

/* The check of signatures takes a while. Without a Byzantine node, all are
 * valid. A Byzantine node can add many others, so that the result comes when
 * another node leads. */
static void on_verify(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	const struct hash *network = &world->setup->genesis->network;
	const struct sim_block *bad = NULL;
	int64_t after_us = world_between(world, 0, 3000);
	for (uint32_t i = 0; i < effect->block_count && !bad; i++) {
		if (world->lies.count > 0 && !effect->blocks[i].is_verified &&
			block_verify(&effect->blocks[i].ref, network) != ERR_OK)
			bad = block_to_save(world, &effect->blocks[i].ref);
	}
	if (bad && world_chance(world, 500))
		after_us = world_between(world, 0, 6000 * world->election_ms);
	node_plan(world, node, after_us, PLAN_VERIFIED, effect->task, bad);
}

/* A fetched state takes over: empty the log. The next write makes this
 * durable. */
static void on_reset(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	if (!bug_is_planted(world, BUG_KEEP_LOG))
		disk_reset(&node->disk, effect->height);
	node->final = effect->height;
}

static void on_rolled_back(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	world_fail(world, RESULT_WRONG,
		"node %u says that its disk was rolled back from height %llu",
		node->number, (unsigned long long)effect->height);
}

/* The time until a node finds a block is drawn from a Poisson process with the
 * rate of its hash power. The nonce is then really searched, so the blocks have
 * a valid proof of work. */
static void on_mine(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	struct mining *mining = &node->mining;
	mining->task = effect->task;
	mining->header_size = effect->bytes.size;
	world_note(world, node, NOTE_MINE, effect->task, effect->height,
		effect->bytes.size);
	if (effect->bytes.size == 0)
		return;
	CHECK(effect->bytes.size <= sizeof(mining->header));
	memcpy(mining->header, effect->bytes.data, effect->bytes.size);
	mining->field = effect->field;
	mining->bits = effect->bits;
	struct number work = work_of_bits(effect->bits);
	double chance = (double)(world_random(world, 1 << 30) + 1) / (1 << 30);
	double seconds = -log(chance) * number_double(&work) / mining->rate;
	if (seconds > 3600)
		seconds = 3600;
	node_plan(world, node, (int64_t)(seconds * 1e6), PLAN_FOUND,
		effect->task, NULL);
}

static void on_sign(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	const struct sim_block *block =
		block_store_find(&world->store, &effect->hash);
	if (!block ||
		!hash_equal(&block->ref.header.state_root, &effect->state_root))
		world_fail(world, RESULT_WRONG,
			"node %u signs a block that nobody made", node->number);
	world_note(world, node, NOTE_SIGN, effect->height,
		block ? block->number : 0, 0);
	if (world->result == RESULT_PASSED)
		node_plan(world, node, 0, PLAN_SIGN, 0, block);
}

static void on_signed(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	const struct sim_block *block =
		block_store_find(&world->store, &effect->hash);
	CHECK(block);
	check_signed(world, node, block);
}

static void on_vote(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	const struct sim_node *to = world_node_of(world, &effect->to);
	enum packet_kind kind = effect->type == REPLICA_EFFECT_PRECOMMIT
					? PACKET_PRECOMMIT
					: PACKET_PREVOTE;
	if (effect->type == REPLICA_EFFECT_PRECOMMIT_QUERY)
		kind = PACKET_PRECOMMIT_QUERY;
	CHECK(to && effect->bytes.size <= ENGINE_MESSAGE_MAX);
	struct packet *packet =
		packet_new(&world->net, kind, node->number, to->number);
	packet->number = effect->height;
	packet->message_size = effect->bytes.size;
	if (effect->bytes.size > 0)
		memcpy(packet->message, effect->bytes.data, effect->bytes.size);
	node_send(world, packet);
}

/* Store the certificate of a change of the members together with its block. */
static void keep_change(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	static uint8_t bytes[CERTIFIED_BYTES_MAX];
	const struct sim_block *block =
		block_store_find(&world->store, &effect->block.hash);

	CHECK(block != NULL);
	size_t size = certified_build(bytes, block->ref.bytes, effect->bytes);
	CHECK(size > 0);
	node->changes[node->change_count++ % SIM_CHANGES_MAX] =
		(struct sim_change){effect->height,
			block_store_copy(&world->store, view_of(bytes, size))};
}

/* Store a certificate. It is durable at once, so after a crash the node can
 * have the certificate without its block. */
static void on_certified(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	world_note(world, node, NOTE_CERTIFIED, effect->height, 0, 0);
	node->certificate = block_store_copy(&world->store, effect->bytes);
	if (effect->ok)
		keep_change(world, node, effect);
}

static void on_justified(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	struct view kept = block_store_copy(&world->store, effect->bytes);
	world_note(world, node, NOTE_JUSTIFIED, effect->height, 0, 0);
	node_plan(world, node, node_disk_us(world, node), PLAN_JUSTIFIED,
		kept.size, kept.data);
}

static bool is_recent(const struct sim_world *world, int64_t at_us)
{
	return world->now_us - at_us < 1000000;
}

/* True if an honest node can seem to send too much. Either the network has just
 * doubled packets, or the accused node was started twice within a second, and
 * has forgotten each time how many blocks it had requested. */
static bool may_see_storm(const struct sim_world *world,
	const struct sim_node *node, const struct sim_node *accused)
{
	return accused != NULL &&
	       (is_recent(world, node->copied_us) ||
		       is_recent(world, accused->started_before_us));
}

static void on_fault(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	static const bool honest[ENGINE_FAULTS] = {
		/* Faults that honest nodes can report about each other, because
		 * a clock is wrong or a packet was lost. */
		[ENGINE_FAULT_TIME] = true,
		[ENGINE_FAULT_CHECKPOINT] = true,
		[ENGINE_FAULT_PARENT] = true,
		[ENGINE_FAULT_WITHHELD] = true,
		[ENGINE_FAULT_CENSORSHIP] = true,
	};
	const struct sim_node *accused = world_node_of(world, &effect->to);

	if (effect->fault == ENGINE_FAULT_ETCD && world->etcd.can_lose) {
		/* A Byzantine node may name a block that it gives to nobody. */
		if (!is_byzantine(world, node->number))
			etcd_on_advice(world, effect);
		return;
	}

	world_note(world, node, NOTE_BLAME, accused ? accused->number : 99,
		effect->fault, effect->height);
	/* With a Byzantine node, nodes can blame an honest node for any fault,
	 * because honest nodes relay the Byzantine node's blocks. */
	if (!honest[effect->fault] && world->lies.count == 0 &&
		(effect->fault != ENGINE_FAULT_STORM ||
			!may_see_storm(world, node, accused)))
		world_fail(world, RESULT_WRONG,
			"node %u blames node %u: %s (height %llu)",
			node->number, accused ? accused->number : 99,
			engine_fault_text(effect->fault),
			(unsigned long long)effect->height);
}

/* The function that dispatches each type of effect. */
static void (*const dispatch[])(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect) = {
	[REPLICA_EFFECT_SEND] = on_send,
	[REPLICA_EFFECT_FORWARD] = on_forward,
	[REPLICA_EFFECT_SAVE] = on_save,
	[REPLICA_EFFECT_TRUNCATE] = on_truncate,
	[REPLICA_EFFECT_TIMER] = on_timer,
	[REPLICA_EFFECT_FETCH] = on_fetch,
	[REPLICA_EFFECT_NEW_TIP] = on_new_tip,
	[REPLICA_EFFECT_REVERTED] = on_reverted,
	[REPLICA_EFFECT_FINAL] = on_final,
	[REPLICA_EFFECT_SNAPSHOT_PART] = node_write_part,
	[REPLICA_EFFECT_SNAPSHOT] = on_snapshot,
	[REPLICA_EFFECT_READ_DONE] = node_read_done,
	[REPLICA_EFFECT_MEMBERS] = on_members,
	[REPLICA_EFFECT_PRECOMMIT] = on_vote,
	[REPLICA_EFFECT_PRECOMMIT_QUERY] = on_vote,
	[REPLICA_EFFECT_CERTIFIED] = on_certified,
	[REPLICA_EFFECT_CONTRADICTION] = on_halt,
	[REPLICA_EFFECT_EVIDENCE] = on_evidence,
	[REPLICA_EFFECT_HALT] = on_halt,
	[REPLICA_EFFECT_REPLAY] = on_replay,
	[REPLICA_EFFECT_MINE] = on_mine,
	[REPLICA_EFFECT_PREVOTE] = on_vote,
	[REPLICA_EFFECT_JUSTIFIED] = on_justified,
	[REPLICA_EFFECT_RECOVERED] = on_recovered,
	[REPLICA_EFFECT_SIGN] = on_sign,
	[REPLICA_EFFECT_FAULT] = on_fault,
	[REPLICA_EFFECT_ETCD] = etcd_on_request,
	[REPLICA_EFFECT_VERIFY] = on_verify,
	[REPLICA_EFFECT_SIGNED] = on_signed,
	[REPLICA_EFFECT_RESET] = on_reset,
	[REPLICA_EFFECT_ROLLED_BACK] = on_rolled_back,
};

enum err node_begin_step(struct sim_world *world, struct sim_node *node,
	const struct tick *tick, const struct replica_event *event)
{
	if (world->result != RESULT_PASSED)
		return ERR_OK; /* the run is over */

	struct replica_event timed = *event;
	timed.tick = *tick;
	return replica_step(node->replica, &timed, &world->effects);
}

enum err node_step(struct sim_world *world, struct sim_node *node,
	const struct replica_event *event)
{
	struct tick tick = node_tick(world, node);
	enum err err = node_begin_step(world, node, &tick, event);
	node_dispatch(world, node);
	return err;
}

void node_dispatch(struct sim_world *world, struct sim_node *node)
{
	static const struct replica_event go_on = {
		.type = REPLICA_EVENT_CONTINUE};
	struct replica_effects *effects = &world->effects;

	for (;;) {
		for (size_t i = 0; i < effects->count; i++) {
			if (world->result != RESULT_PASSED)
				return;
			dispatch[effects->items[i].type](
				world, node, &effects->items[i]);
		}
		if (!effects->more)
			break;
		replica_step(node->replica, &go_on, effects);
	}
	if (replica_is_loading(node->replica))
		return;

	if (replica_wants_to_snapshot(node->replica) && !node->slice_planned) {
		node->slice_planned = true;
		node_plan(world, node,
			world_between(world, 0, SLICE_PAUSE_US_MAX), PLAN_SLICE,
			0, NULL);
	}
	check_node(world, node);
}
