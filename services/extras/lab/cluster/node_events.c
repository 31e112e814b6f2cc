/* lab/cluster/node_events.c -- the events of a node: packets, disk, timer. */
#include "node_events.h"

#include "base/check.h"
#include "lab/faults/fault_crash.h"
#include "node_answer.h"
#include "node_client.h"
#include "node_dispatch.h"
#include "nonce.h"
#include "lab/world/world.h"

enum { FETCH_AGAIN_US = 200 * 1000, PROVE_AFTER_US = 1000 * 1000 };

/* Return the earliest proof of a change above `height` among the nodes that
 * this one reaches, or NULL. */
static const struct sim_change *find_change(const struct sim_world *world,
	const struct sim_node *node, uint64_t height)
{
	const struct sim_change *first = NULL;

	for (size_t i = 0; i < world->node_count; i++) {
		const struct sim_node *peer = &world->nodes[i];
		if (!peer->up || world->net.links[node->number][i].cut ||
			world->net.links[i][node->number].cut)
			continue;
		for (size_t k = 0; k < SIM_CHANGES_MAX; k++) {
			const struct sim_change *change = &peer->changes[k];
			if (change->height > height &&
				(!first || change->height < first->height))
				first = change;
		}
	}
	return first;
}

/* Prove a change of the members that does not become final by itself, as
 * node/io/members_search.c does. The query takes no time here. */
static void prove_next_change(struct sim_world *world, struct sim_node *node)
{
	if (!node->up || !replica_has_unproved(node->replica)) {
		node->prove_at_us = 0;
		return;
	}
	if (node->prove_at_us == 0)
		node->prove_at_us = world->now_us + PROVE_AFTER_US;
	if (world->now_us < node->prove_at_us)
		return;

	const struct sim_change *change =
		find_change(world, node, replica_proved_height(node->replica));
	struct replica_event event = {.type = REPLICA_EVENT_CHANGE};
	if (change != NULL)
		event.change = change->certified;
	if (change == NULL || node_step(world, node, &event) != ERR_OK)
		node->prove_at_us = world->now_us + PROVE_AFTER_US;
}

static void on_timer(
	struct sim_world *world, struct sim_node *node, uint64_t stamp)
{
	if (stamp != node->timer_stamp)
		return;
	struct tick tick = node_tick(world, node);
	if (tick.now < node->timer_at) {
		/* The node's clock is slow: its timer is not due yet. */
		node_plan_timer(world, node, node->timer_at);
		return;
	}
	world_note(world, node, NOTE_TIMER, 0, 0, 0);
	node_begin_step(world, node, &tick,
		&(struct replica_event){.type = REPLICA_EVENT_TIMER});
	node_dispatch(world, node);
	node_report_support(world, node);
	prove_next_change(world, node);
}

static void on_disk(struct sim_world *world, struct sim_node *node)
{
	uint64_t task;

	if (fault_sync_fails(world, node)) {
		/* A failed sync is fatal: the process stops. */
		node_crash(world, node, false);
		fault_restart_later(world, node);
		return;
	}

	bool voted;
	bool done = disk_finish_sync(&node->disk, &task, &voted);
	CHECK(done);
	world_note(world, node, NOTE_SAVED, task, node->disk.durable.tip, 0);

	/* Sometimes do not report this write: the report of the next write
	 * covers both. */
	if (!bug_allows_saved(world, node, &task) ||
		(disk_pending_syncs(&node->disk) > 0 &&
			world_chance(world, 200)))
		return;

	node_step(world, node,
		&(struct replica_event){
			.type = REPLICA_EVENT_SAVED, .saved.task = task});
	if (voted)
		fault_on_vote(world, node);
}

static void on_verified(struct sim_world *world, struct sim_node *node,
	const struct sim_plan *plan)
{
	struct replica_event event = {
		.type = REPLICA_EVENT_VERIFIED, .verified.task = plan->value};
	node->bad = plan->what;
	if (node->bad != NULL) {
		event.verified.height = node->bad->ref.header.height;
		event.verified.hash = node->bad->ref.hash;
	}
	bug_change_result(world, node, &event);
	node_step(world, node, &event);
	node->bad = NULL;
}

/* ---- snapshots ---- */

/* Delete the beginning of the log, which a snapshot replaces. A real log
 * deletes only whole files, so some of these blocks may stay. */
void node_compact(struct sim_world *world, struct sim_node *node)
{
	struct sim_disk *disk = &node->disk;
	const struct sim_snapshot *snapshot =
		disk->snapshots[disk->snapshots[1] && world_chance(world, 600)];
	if (!snapshot)
		return;
	uint64_t height = snapshot->block->ref.header.height;
	if (height > disk->durable.tip || height > node->final ||
		height <= disk->written.base)
		return;
	uint64_t left = world_random(world, height - disk->written.base);
	disk_compact(disk, height - left);
	world_note(world, node, NOTE_COMPACT, height, left, 0);
	struct replica_event event = {
		.type = REPLICA_EVENT_COMPACTED, .compacted.height = height};
	node_step(world, node, &event);
}

static void on_fetch(
	struct sim_world *world, struct sim_node *node, uint64_t task)
{
	if (replica_fetching(node->replica) != task || node->fetch_task != task)
		return;
	struct sim_node *peer = world_node_of(world, &node->fetch_from);
	struct packet *ask = packet_new(
		&world->net, PACKET_ASK_STATE, node->number, peer->number);
	ask->number = node->fetch_height;
	node_send(world, ask);
	node_plan(world, node, FETCH_AGAIN_US, PLAN_FETCH, task, NULL);
}

static void on_ask_state(struct sim_world *world, struct sim_node *node,
	const struct packet *packet)
{
	const struct sim_snapshot *snapshot =
		disk_snapshot(&node->disk, packet->number);
	if (!snapshot || bug_is_planted(world, BUG_NO_STATE))
		return;
	if (bug_is_planted(world, BUG_STATE_NEEDS_BLOCK) &&
		!disk_written(&node->disk, packet->number))
		return;
	struct packet *answer = packet_new(
		&world->net, PACKET_STATE, node->number, packet->from);
	answer->number = packet->number;
	answer->state = bug_change_snapshot(world, snapshot);
	node_send(world, answer);
}

/* True if the replica can use a fetched state, or must find out why it cannot.
 */
static bool is_accepted(struct sim_world *world, const struct sim_node *node,
	const struct sim_snapshot *snapshot)
{
	struct epoch epoch;

	return node_try_snapshot(world, snapshot, &epoch) != ERR_OK ||
	       replica_accepts(
		       node->replica, &snapshot->block->ref.header, epoch);
}

/* Write a fetched state to disk. The engine gets the state after the sync. */
static void on_state(struct sim_world *world, struct sim_node *node,
	const struct packet *packet)
{
	if (replica_fetching(node->replica) != node->fetch_task ||
		packet->number != node->fetch_height ||
		!is_accepted(world, node, packet->state))
		return;
	node->disk.unsaved_snapshot = packet->state;
	node_plan(world, node, node_disk_us(world, node), PLAN_SNAPSHOT_SAVED,
		node->fetch_task, packet->state);
}

static void install_state(struct sim_world *world, struct sim_node *node,
	const struct sim_snapshot *state, uint64_t task)
{
	/* The state is no longer needed if the blocks have arrived
	 * meanwhile. */
	if (replica_fetching(node->replica) != task)
		return;

	const struct block_ref *ref = &state->block->ref;
	struct block_ref header;
	enum err err = block_open_header(&header, ref->header_bytes,
		&ref->signature, &world->setup->genesis->network);
	CHECK(err == ERR_OK);

	world_note(world, node, NOTE_FETCHED, ref->header.height, 0, task);
	check_snapshot(world, node, state->block);

	struct replica_event event = {
		.type = REPLICA_EVENT_FETCHED,
		.fetched.task = task,
		.fetched.block = &header,
		.fetched.size = state->bytes.size,
	};
	node_step(world, node, &event);

	event.type = REPLICA_EVENT_LOAD;
	while (replica_is_loading(node->replica) &&
		world->result == RESULT_PASSED) {
		event.load = sim_snapshot_from(
			state, replica_load_offset(node->replica));
		node_step(world, node, &event);
	}
	world->totals.fetches++;
}

static void on_slice(struct sim_world *world, struct sim_node *node)
{
	node->slice_planned = false;
	node_step(world, node,
		&(struct replica_event){.type = REPLICA_EVENT_SNAPSHOT});
}

static void on_snapshot_saved(struct sim_world *world, struct sim_node *node,
	const struct sim_plan *plan)
{
	const struct sim_snapshot *state = plan->what;
	struct sim_disk *disk = &node->disk;
	uint64_t height = state->block->ref.header.height;
	if (disk->unsaved_snapshot == state)
		disk->unsaved_snapshot = NULL;
	disk_add_snapshot(disk, state);
	world_note(world, node, NOTE_SNAPSHOT_SAVED, height, 0, 0);
	if (plan->value > 0)
		install_state(world, node, state, plan->value);
	else
		node_compact(world, node);
}

/* ---- other events ---- */

static void on_relay(
	struct sim_world *world, struct sim_node *node, struct packet *packet)
{
	struct view blocks[ENGINE_ATTACH_MAX];
	static uint8_t headers[ENGINE_ATTACH_MAX][REPLICA_HEADER_MAX];

	for (size_t i = 0; i < packet->block_count; i++) {
		blocks[i] = packet->blocks[i]->ref.bytes;
		if (packet->headers)
			blocks[i] = view_of(headers[i],
				replica_header_only(headers[i], blocks[i]));
	}

	uint32_t from = bug_change_sender(world, packet);
	struct view message = view_of(packet->message, packet->message_size);
	world_note(world, node, NOTE_RECEIVE, from, message.size,
		packet->block_count);
	trace_bytes(&world->trace, message.data, message.size);
	world_trace_message(world, message);

	struct replica_event event = {
		.type = REPLICA_EVENT_RECEIVE,
		.receive.from = world->nodes[from].self->key,
		.receive.message = message,
		.receive.blocks = blocks,
		.receive.block_count = packet->block_count,
	};
	enum err err = node_step(world, node, &event);
	if (err == ERR_OK)
		return;

	world_note(world, node, NOTE_REFUSE, from, err, 0);
	if (err != ERR_TIME && !is_byzantine(world, from))
		world_fail(world, RESULT_WRONG,
			"node %u refuses an honest message of node %u: %s",
			node->number, from, err_name(err));
}

static void on_nonce(
	struct sim_world *world, struct sim_node *node, uint64_t task)
{
	const struct mining *mining = &node->mining;
	uint64_t extra;
	if (task != mining->task || mining->header_size == 0)
		return;
	uint32_t nonce = nonce_search(world, mining, &extra);
	world_note(world, node, NOTE_MINED, task, 0, 0);
	struct replica_event event = {
		.type = REPLICA_EVENT_MINED,
		.mined.task = task,
		.mined.extra = extra,
		.mined.nonce = nonce,
	};
	enum err err = node_step(world, node, &event);
	CHECK(err == ERR_OK);
}

static void answer_query(struct sim_world *world, struct sim_node *node,
	const struct packet *packet, uint64_t height)
{
	const struct sim_block *block = disk_written(&node->disk, height);
	struct vote_statement statement;
	struct replica_event event = {
		.type = REPLICA_EVENT_QUERY,
		.query.from = world->nodes[packet->from].self->key,
		.query.height = height,
	};
	if (block) {
		statement = statement_of(&block->ref);
		event.query.statement = &statement;
	}
	node_step(world, node, &event);
}

/* A peer may ask for any height, but real ones seldom ask for a block that is
 * not committed. So a query also asks for the node's newest block. */
static void on_query(struct sim_world *world, struct sim_node *node,
	const struct packet *packet)
{
	answer_query(world, node, packet, packet->number);
	if (!world->options->by_hand && node->up &&
		node->disk.written.tip > packet->number)
		answer_query(world, node, packet, node->disk.written.tip);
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
	const struct sim_node *signer = world_node_of(world, &vote.signer);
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

static void on_vote(struct sim_world *world, struct sim_node *node,
	const struct packet *packet)
{
	struct replica_event event = {
		.type = packet->kind == PACKET_PRECOMMIT
				? REPLICA_EVENT_PRECOMMIT
				: REPLICA_EVENT_PREVOTE,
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

static void on_justified(
	struct sim_world *world, struct sim_node *node, struct view certificate)
{
	node->justified = certificate;
	struct replica_event event = {
		.type = REPLICA_EVENT_JUSTIFIED,
		.certificate = certificate,
	};
	enum err err = node_step(world, node, &event);
	CHECK(err == ERR_OK);
}

static void on_etcd(struct sim_world *world, struct sim_node *node,
	const struct sim_plan *plan)
{
	struct replica_event event = etcd_answered(world, node, plan);
	enum err err = node_step(world, node, &event);

	if (err != ERR_OK && err != ERR_TIME)
		world_fail(world, RESULT_WRONG,
			"node %u refuses a block of etcd: %s", node->number,
			err_name(err));
}

static void on_build(struct sim_world *world, struct sim_node *node)
{
	node->build_planned = false;
	world_note(world, node, NOTE_BUILD, 0, 0, 0);
	node_step(world, node,
		&(struct replica_event){.type = REPLICA_EVENT_FLUSH});
}

void node_packet(
	struct sim_world *world, struct sim_node *node, struct packet *packet)
{
	switch (packet->kind) {
	case PACKET_RELAY:
		on_relay(world, node, packet);
		return;
	case PACKET_PRECOMMIT:
	case PACKET_PREVOTE:
		on_vote(world, node, packet);
		return;
	case PACKET_PRECOMMIT_QUERY:
		on_query(world, node, packet);
		return;
	case PACKET_FORWARD:
		node_forwarded(world, node, packet);
		return;
	case PACKET_ASK_STATE:
		on_ask_state(world, node, packet);
		return;
	case PACKET_STATE:
		on_state(world, node, packet);
		return;
	case PACKET_SUBMIT:
		node_submit(world, node, packet);
		return;
	case PACKET_READ:
		node_read(world, node, packet);
		return;
	case PACKET_ANSWER:
		CHECK(false);
	}
}

void node_on_plan(struct sim_world *world, struct sim_node *node,
	const struct sim_plan *plan)
{
	if (plan->incarnation != node->incarnation || !node->up)
		return;

	if (plan->kind == PLAN_TIMER)
		on_timer(world, node, plan->value);
	else if (plan->kind == PLAN_DISK)
		on_disk(world, node);
	else if (plan->kind == PLAN_SAVED)
		node_step(world, node,
			&(struct replica_event){.type = REPLICA_EVENT_SAVED,
				.saved.task = plan->value});
	else if (plan->kind == PLAN_VERIFIED)
		on_verified(world, node, plan);
	else if (plan->kind == PLAN_SLICE)
		on_slice(world, node);
	else if (plan->kind == PLAN_SNAPSHOT_SAVED)
		on_snapshot_saved(world, node, plan);
	else if (plan->kind == PLAN_RECEIVED)
		node_answer_received(world, node, plan->what);
	else if (plan->kind == PLAN_FOUND)
		on_nonce(world, node, plan->value);
	else if (plan->kind == PLAN_SIGN)
		node_step(world, node,
			&(struct replica_event){.type = REPLICA_EVENT_SIGN});
	else if (plan->kind == PLAN_JUSTIFIED)
		on_justified(world, node, view_of(plan->what, plan->value));
	else if (plan->kind == PLAN_ANSWER)
		on_etcd(world, node, plan);
	else if (plan->kind == PLAN_FETCH)
		on_fetch(world, node, plan->value);
	else
		on_build(world, node);
}

void node_load_certificates(struct sim_world *world, struct sim_node *node)
{
	if (node->justified.size > 0 && world->result == RESULT_PASSED)
		on_justified(world, node, node->justified);
	if (node->certificate.size == 0 || world->result != RESULT_PASSED)
		return;
	struct replica_event event = {
		.type = REPLICA_EVENT_CERTIFICATE,
		.certificate = node->certificate,
	};
	enum err err = node_step(world, node, &event);
	CHECK(err == ERR_OK);
}
