/* lab/cluster/etcd.c -- the requests that etcd carries out one after the other.
 */
#include "etcd.h"

#include <string.h>

#include "base/check.h"
#include "consensus/raft/state.h"
#include "lab/faults/lie_chosen.h"
#include "lab/world/world.h"

/* A request, and then its answer. */
struct etcd_call {
	struct etcd_request request;
	const struct sim_block *block; /* the block to add */
	uint32_t node;
	uint64_t incarnation;
	bool has_failed; /* the node no longer waits for the answer */
	bool has_waited;
	struct etcd_answer answer;
	size_t block_count;
	struct view blocks[ENGINE_ATTACH_MAX];
};

void etcd_begin(struct sim_world *world)
{
	struct sim_etcd *etcd = &world->etcd;
	memset(etcd, 0, sizeof(*etcd));
	/* A leader is at most RAFT_WINDOW blocks ahead of the final one. So,
	 * as in the real etcd, all deleted blocks are final: they are on the
	 * disks of a quorum. */
	etcd->keep =
		(uint64_t)world_between(world, RAFT_WINDOW, RAFT_WINDOW + 30);
	etcd->loss = (unsigned)world_between(world, 0, 60);
	etcd->can_lose = world_chance(world, 300);
	for (size_t i = 0; i < SIM_NODES_MAX; i++)
		etcd->links[i] =
			(struct link){.latency_us = 200, .jitter_us = 1800};
}

static void plan_call(struct sim_world *world, struct etcd_call *call,
	int64_t after_us, enum plan_kind kind)
{
	queue_put(&world->plans, (struct sim_plan){
					 .at_us = world->now_us + after_us,
					 .kind = kind,
					 .who = call->node,
					 .incarnation = call->incarnation,
					 .what = call,
				 });
}

/* Send a request or an answer over its node's link. The plan's value is the
 * number of blocks in it. */
static void send_call(struct sim_world *world, struct etcd_call *call,
	int64_t late_us, enum plan_kind kind)
{
	const struct link *link = &world->etcd.links[call->node];
	queue_put(&world->plans,
		(struct sim_plan){
			.at_us = world->now_us + late_us +
				 net_latency(world, link),
			.sent_us = world->now_us,
			.kind = kind,
			.who = call->node,
			.incarnation = call->incarnation,
			.value = kind == PLAN_ETCD ? call->request.put
						   : call->block_count,
			.what = call,
		});
}

static int64_t election_us(const struct sim_world *world)
{
	return 1000 * world->election_ms;
}

/* Let the node's request fail after a while. */
static void fail_call(struct sim_world *world, const struct etcd_call *call)
{
	struct etcd_call *failed =
		block_store_alloc(&world->store, sizeof(*failed));
	*failed = *call;
	failed->answer = (struct etcd_answer){.task = call->request.task};
	failed->block_count = 0;
	plan_call(world, failed, world_between(world, 5000, election_us(world)),
		PLAN_ANSWER);
}

bool etcd_is_contested(const struct sim_world *world)
{
	return world->checker.final_tip < world->etcd.contested;
}

/* Replace etcd's data by an old copy, which lacks the last `lost` blocks. The
 * copy may have the present leader's key, with the same term. */
static void restore_backup(struct sim_world *world, uint64_t lost)
{
	struct sim_etcd *etcd = &world->etcd;
	if (etcd->advised || etcd_is_contested(world) ||
		lost > etcd->head - etcd->since)
		return;
	etcd->head -= lost;
	if (world_chance(world, 500))
		etcd->term = 0;
	world_note(world, NULL, NOTE_ETCD_RESTORED, etcd->head, lost, 0);
}

void etcd_on_advice(
	struct sim_world *world, const struct replica_effect *effect)
{
	struct sim_etcd *etcd = &world->etcd;
	const struct sim_block *block =
		block_store_find(&world->store, &effect->hash);
	CHECK(block && block->ref.header.height == effect->height);
	if (!etcd->advised)
		etcd->advised_at = etcd->head;
	if (!etcd->advised)
		world_plan(world, world_between(world, 0, 4000000), PLAN_ETCD,
			0, 0);
	if (!etcd->advised || effect->height > etcd->advised->ref.header.height)
		etcd->advised = block;
}

/* Write the highest head back that a node has named, unless the others go on.
 */
static void follow_advice(struct sim_world *world)
{
	struct sim_etcd *etcd = &world->etcd;
	uint64_t height = etcd->advised->ref.header.height;
	bool is_replaced = height == etcd->contested && height <= etcd->head &&
			   etcd->blocks[height] != etcd->advised &&
			   world->lies.count == 0;

	if (etcd->head != etcd->advised_at || is_replaced) {
		etcd->advised = NULL;
		return;
	}
	etcd->head = etcd->deleted = height;
	etcd->blocks[etcd->head] = etcd->advised;
	etcd->advised = NULL;
	world_note(world, NULL, NOTE_ETCD_RESTORED, etcd->head, 0, 0);
	if (world->healed)
		etcd_heal(world);
}

static bool has_head(const struct sim_world *world)
{
	const struct sim_etcd *etcd = &world->etcd;
	for (size_t i = 0; i < world->node_count; i++) {
		const struct sim_node *node = &world->nodes[i];
		const struct checker_member *member =
			&world->checker.members[i];
		/* A reverted block stays on the disk until the next write. */
		if (node->healthy && (member->voter || member->learner) &&
			(!node->up || node->status.tip >= etcd->head) &&
			(node->disk.durable.base >= etcd->head ||
				disk_durable(&node->disk, etcd->head) ==
					etcd->blocks[etcd->head]))
			return true;
	}
	return false;
}

void etcd_heal(struct sim_world *world)
{
	struct sim_etcd *etcd = &world->etcd;
	uint64_t head = etcd->head;
	while (etcd->deleted == etcd->head && etcd->head > etcd->since &&
		!has_head(world))
		etcd->deleted = --etcd->head;
	if (etcd->head != head)
		world_note(world, NULL, NOTE_ETCD_RESTORED, etcd->head,
			head - etcd->head, 0);
}

/* Sometimes let etcd lose its own leader, or a node its link to etcd. */
static void draw_fault(struct sim_world *world, uint32_t node)
{
	struct sim_etcd *etcd = &world->etcd;
	int64_t until =
		world->now_us + world_between(world, 0, 8 * election_us(world));
	if (world->healed)
		return;
	if (world_chance(world, 2))
		etcd->down_us = until;
	if (world_chance(world, 4))
		etcd->cut_us[node] = until;
	if (etcd->can_lose && world_chance(world, 1))
		restore_backup(world, 1 + world_random(world, 10));
}

static bool is_lost(struct sim_world *world, uint32_t node)
{
	const struct sim_etcd *etcd = &world->etcd;
	if (etcd->links[node].cut || world->lies.ways[node] == LIE_SILENT)
		return true;
	return !world->healed && (world->now_us < etcd->down_us ||
					 world->now_us < etcd->cut_us[node] ||
					 world_chance(world, etcd->loss));
}

void etcd_on_request(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	struct etcd_call *call =
		block_store_alloc(&world->store, sizeof(*call));
	memset(call, 0, sizeof(*call));
	call->request = effect->etcd;
	call->node = node->number;
	call->incarnation = node->incarnation;

	if (effect->etcd.put)
		call->block =
			block_store_find(&world->store, &effect->etcd.next);
	CHECK(!effect->etcd.put || call->block);
	if (call->block && world->lies.ways[node->number] == LIE_STATE)
		call->block =
			lie_chosen_block(world, node->number, call->block);

	world_note(world, node, NOTE_ETCD, effect->etcd.from, effect->etcd.put,
		effect->etcd.lead);
	draw_fault(world, node->number);
	world->etcd.last[node->number] = call;

	call->has_failed = is_lost(world, node->number);
	if (!call->has_failed) {
		send_call(world, call, 0, PLAN_ETCD);
		return;
	}

	fail_call(world, call);
	/* A request that has failed may arrive late, or never. */
	if (!world->options->by_hand && world_chance(world, 300))
		plan_call(world, call,
			world_between(world, 200, 3 * election_us(world)),
			PLAN_ETCD);
}

/* ---- etcd itself ---- */

/* Begin with other keys after a change of the engine. */
static void begin_epoch(
	struct sim_world *world, const struct etcd_request *request)
{
	struct sim_etcd *etcd = &world->etcd;
	CHECK(request->since <= ETCD_BLOCKS_MAX);
	etcd->since = etcd->head = etcd->deleted = request->since;
	etcd->blocks[etcd->head] = world->checker.final[etcd->head];
	etcd->advised = NULL;
	etcd->term = 0;
}

static void answer(struct sim_world *world, struct etcd_call *call, bool added)
{
	struct sim_etcd *etcd = &world->etcd;
	uint64_t height = call->request.from;

	if (etcd->head > etcd->keep && height < etcd->head - etcd->keep)
		height = etcd->head - etcd->keep; /* the others are deleted */
	if (height < etcd->deleted)
		height = etcd->deleted;

	while (!added && ++height <= etcd->head &&
		call->block_count < ENGINE_ATTACH_MAX)
		call->blocks[call->block_count++] =
			etcd->blocks[height]->ref.bytes;

	call->answer = (struct etcd_answer){
		.task = call->request.task,
		.ok = true,
		.head = etcd->head,
		.term = etcd->term,
	};
	if (etcd->head > 0)
		call->answer.head_hash = etcd->blocks[etcd->head]->ref.hash;
	if (etcd->term != 0)
		call->answer.leader = world->nodes[etcd->leader].self->key;

	if (is_lost(world, call->node) ||
		(etcd->is_failing && world_chance(world, 400)))
		fail_call(world, call);
	else if (etcd->is_failing && world_chance(world, 400))
		send_call(world, call,
			world_between(world, 0, 3 * election_us(world)),
			PLAN_ANSWER);
	else
		send_call(world, call, 0, PLAN_ANSWER);
}

/* Something has changed: answer the requests that wait for this. */
static void wake_all(struct sim_world *world)
{
	for (size_t i = 0; i < world->node_count; i++) {
		struct etcd_call *call = world->etcd.waiting[i];
		world->etcd.waiting[i] = NULL;
		if (call)
			answer(world, call, false);
	}
}

/* Restore a backup while the answers with this request's block are on their
 * way. Some of them are lost, and some arrive after the next election. */
static void lose_newest(struct sim_world *world, struct etcd_call *call)
{
	world->etcd.is_failing = true;
	wake_all(world);
	if (!call->has_failed)
		answer(world, call, true);
	world->etcd.is_failing = false;
	restore_backup(world, 1);
	world->etcd.contested = call->request.from + 1;
}

/* Add the block of a request. Return false if it is not next, or if its node
 * does not lead any more. */
static bool add(struct sim_world *world, const struct etcd_call *call)
{
	struct sim_etcd *etcd = &world->etcd;
	const struct etcd_request *request = &call->request;
	if (!request->put || request->term != etcd->term ||
		request->from != etcd->head ||
		(etcd->head > 0 &&
			!hash_equal(&request->hash,
				&etcd->blocks[etcd->head]->ref.hash)))
		return false;
	CHECK(etcd->head < ETCD_BLOCKS_MAX);
	etcd->blocks[++etcd->head] = call->block;
	return true;
}

/* Let a node lead, or stop leading. Return true if the leader has changed. */
static bool change_leader(struct sim_world *world, const struct etcd_call *call)
{
	struct sim_etcd *etcd = &world->etcd;
	const struct etcd_request *request = &call->request;
	bool is_leader = etcd->term != 0 && etcd->leader == call->node;
	bool is_free = etcd->term == 0 || etcd->term == request->replace ||
		       (is_leader && etcd->incarnation != call->incarnation);
	if (request->lead && (is_leader || is_free))
		etcd->lease_us = world->now_us + 2 * election_us(world);
	if (request->lead ? !is_free : !is_leader)
		return false;
	etcd->term = request->lead ? ++etcd->terms : 0;
	etcd->leader = call->node;
	etcd->incarnation = call->incarnation;
	return true;
}

void etcd_on_plan(struct sim_world *world, const struct sim_plan *plan)
{
	struct sim_etcd *etcd = &world->etcd;
	struct etcd_call *call = plan->what;

	if (!call) {
		follow_advice(world);
		return;
	}

	const struct sim_node *node = &world->nodes[call->node];
	bool is_first = !call->has_waited;
	if (call->request.since > etcd->since &&
		call->request.since <= world->checker.final_tip)
		begin_epoch(world, &call->request);

	/* The node missed the change. Or it is a Byzantine node, and no honest
	 * node has reported the last block of the earlier engine as final yet.
	 */
	if (call->request.since != etcd->since) {
		fail_call(world, call);
		return;
	}
	if (call->has_waited
			? etcd->waiting[call->node] != call
			: !call->request.put && etcd->last[call->node] != call)
		return; /* answered, or replaced by a later request */

	if (world->now_us > etcd->lease_us)
		etcd->term = 0;
	bool added = is_first && add(world, call);

	/* A node's thread sends nothing after the node has crashed, and renews
	 * no lease for a request that has failed. */
	bool is_same = node->incarnation == call->incarnation;
	bool changed = !call->has_failed && node->up && is_same &&
		       change_leader(world, call);

	/* After a crash, a later request of this node may already wait. */
	if (!call->has_failed && is_same)
		etcd->waiting[call->node] = NULL;
	/* With a Byzantine voter, no quorum is left without the voter that
	 * signs the lost block. */
	if (added && etcd->can_lose && !world->healed &&
		world->lies.count == 0 && !etcd->advised &&
		!etcd_is_contested(world) && world_chance(world, 30)) {
		lose_newest(world, call);
		return;
	}
	if (added || changed)
		wake_all(world);

	if (call->has_failed)
		return;
	if (call->request.put || changed || call->has_waited ||
		call->request.from != etcd->head) {
		answer(world, call, added);
		return;
	}

	call->has_waited = true;
	etcd->waiting[call->node] = call;
	plan_call(world, call, election_us(world) / 2, PLAN_ETCD);
}

struct replica_event etcd_answered(struct sim_world *world,
	struct sim_node *node, const struct sim_plan *plan)
{
	const struct etcd_call *call = plan->what;
	world_note(world, node, NOTE_ETCD_ANSWER, call->answer.head,
		call->answer.term, call->block_count);
	return (struct replica_event){
		.type = REPLICA_EVENT_ETCD,
		.etcd.answer = &call->answer,
		.etcd.blocks = call->blocks,
		.etcd.block_count = call->block_count,
	};
}
