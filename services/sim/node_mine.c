/* sim/node_mine.c -- mining and signing, for engines that mine.
 *
 * The time until a node finds a block is drawn from a Poisson process with the
 * rate of its hash power. The nonce is then really searched, so the blocks have
 * a valid proof of work.
 */
#include "node.h"

#include <math.h>
#include <string.h>

#include "base/check.h"
#include "consensus/pow/mined_header.h"
#include "consensus/pow/target.h"
#include "world.h"

void node_mine(struct sim_world *world, struct sim_node *node,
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

uint32_t node_search_nonce(
	struct sim_world *world, const struct mining *mining, uint64_t *extra)
{
	struct view header = view_of(mining->header, mining->header_size);
	uint8_t mined_header[MINED_HEADER_SIZE], target[32];
	struct number number;
	uint32_t nonce;
	bool good = target_of_bits(&number, mining->bits);
	CHECK(good);
	number_little(&number, target);
	*extra = random_next(&world->random);
	for (;; (*extra)++) {
		mined_header_build(mined_header, header, mining->field, *extra);
		if (sha256d_search(mined_header, target, 0, UINT32_MAX, &nonce))
			return nonce;
	}
}

void node_on_nonce(
	struct sim_world *world, struct sim_node *node, uint64_t task)
{
	const struct mining *mining = &node->mining;
	uint64_t extra;
	if (task != mining->task || mining->header_size == 0)
		return;
	uint32_t nonce = node_search_nonce(world, mining, &extra);
	world_note(world, node, NOTE_MINED, task, 0, 0);
	struct replica_event event = {
		.type = REPLICA_ON_MINED,
		.mined.task = task,
		.mined.extra = extra,
		.mined.nonce = nonce,
	};
	enum err err = node_step(world, node, &event);
	CHECK(err == ERR_OK);
}

/* ---- signatures ---- */

void node_sign(struct sim_world *world, struct sim_node *node,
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

void node_signed(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	const struct sim_block *block =
		block_store_find(&world->store, &effect->hash);
	CHECK(block);
	check_signed(world, node, block);
}

void node_send_vote(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	const struct sim_node *to = node_of_key(world, &effect->to);
	enum packet_kind kind = effect->type == REPLICA_PRECOMMIT
					? PACKET_PRECOMMIT
					: PACKET_PREVOTE;
	if (effect->type == REPLICA_PRECOMMIT_QUERY)
		kind = PACKET_PRECOMMIT_QUERY;
	CHECK(to && effect->bytes.size <= ENGINE_MESSAGE_MAX);
	struct packet *packet =
		packet_new(&world->net, kind, node->number, to->number);
	packet->number = effect->height;
	packet->message_size = effect->bytes.size;
	if (effect->bytes.size > 0)
		memcpy(packet->message, effect->bytes.data, effect->bytes.size);
	net_send(world, packet);
}

void node_precommit_query(struct sim_world *world, struct sim_node *node,
	const struct packet *packet)
{
	const struct sim_block *block =
		disk_written(&node->disk, packet->number);
	struct vote_statement statement;
	struct replica_event event = {
		.type = REPLICA_ON_QUERY,
		.query.from = world->nodes[packet->from].self->key,
		.query.height = packet->number,
	};
	if (block) {
		statement = statement_of(&block->ref);
		event.query.statement = &statement;
	}
	node_step(world, node, &event);
}

/* Print a vote of the engine `bft`, for readers of a trace. */
static void trace_vote(struct sim_world *world, const struct sim_node *node,
	const struct packet *packet)
{
	struct signed_vote vote;
	struct view message = view_of(packet->message, packet->message_size);
	if (!world->trace.out || vote_open(&vote, message) != ERR_OK ||
		vote.statement.round == 0)
		return;
	const struct sim_node *signer = node_of_key(world, &vote.signer);
	const struct sim_block *block =
		block_store_find(&world->store, &vote.statement.hash);
	trace_remark(&world->trace,
		"node %u receives: node %u %s block %u at height %llu in round "
		"%llu",
		node->number, signer ? signer->number : 99,
		packet->kind == PACKET_PRECOMMIT ? "precommits" : "prevotes",
		block ? (unsigned)block->number : 0,
		(unsigned long long)vote.statement.height,
		(unsigned long long)vote.statement.round);
}

void node_receive_vote(struct sim_world *world, struct sim_node *node,
	const struct packet *packet)
{
	struct replica_event event = {
		.type = packet->kind == PACKET_PRECOMMIT ? REPLICA_ON_PRECOMMIT
							 : REPLICA_ON_PREVOTE,
		.receive.from = world->nodes[packet->from].self->key,
		.receive.message =
			view_of(packet->message, packet->message_size),
	};
	struct tick tick = node_tick(world, node);
	trace_vote(world, node, packet);
	if (is_byzantine(world, node->number) &&
		!is_byzantine(world, packet->from) && !world->options->by_hand)
		lie_countersign(world, packet);
	enum err err = node_begin_step(world, node, &tick, &event);
	node_dispatch(world, node);
	if (err != ERR_OK && !is_byzantine(world, packet->from))
		world_fail(world, RESULT_WRONG,
			"node %u refuses a precommit of node %u: %s",
			node->number, packet->from, err_name(err));
}

/* Store a certificate. It is durable at once, so after a crash the node can
 * have the certificate without its block. */
void node_certified(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	world_note(world, node, NOTE_CERTIFIED, effect->height, 0, 0);
	node->certificate = block_store_copy(&world->store, effect->bytes);
}

void node_keep_justified(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	struct view kept = block_store_copy(&world->store, effect->bytes);
	world_note(world, node, NOTE_JUSTIFIED, effect->height, 0, 0);
	node_plan(world, node, node_disk_us(world, node), PLAN_JUSTIFIED,
		kept.size, kept.data);
}

void node_justified(
	struct sim_world *world, struct sim_node *node, struct view certificate)
{
	node->justified = certificate;
	struct replica_event event = {
		.type = REPLICA_ON_JUSTIFIED,
		.certificate = certificate,
	};
	enum err err = node_step(world, node, &event);
	CHECK(err == ERR_OK);
}

void node_load_certificates(struct sim_world *world, struct sim_node *node)
{
	if (node->justified.size > 0 && world->result == RESULT_PASSED)
		node_justified(world, node, node->justified);
	if (node->certificate.size == 0 || world->result != RESULT_PASSED)
		return;
	struct replica_event event = {
		.type = REPLICA_ON_CERTIFICATE,
		.certificate = node->certificate,
	};
	enum err err = node_step(world, node, &event);
	CHECK(err == ERR_OK);
}

/* ---- faults of peers, as reported by the engine ---- */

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

void node_report_fault(struct sim_world *world, struct sim_node *node,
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
	const struct sim_node *accused = node_of_key(world, &effect->to);

	if (effect->fault == ENGINE_FAULT_ETCD && world->etcd.can_lose) {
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
