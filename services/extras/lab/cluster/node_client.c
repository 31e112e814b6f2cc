/* lab/cluster/node_client.c -- handles the requests of clients.
 */
#include "node_client.h"

#include <string.h>

#include "base/check.h"
#include "gen/table.h"
#include "node_answer.h"
#include "node_dispatch.h"
#include "lab/world/world.h"

static void plan_build(struct sim_world *world, struct sim_node *node)
{
	if (node->build_planned)
		return;
	node->build_planned = true;
	node_plan(world, node, world_between(world, 0, 1500), PLAN_BUILD, 0,
		NULL);
}

static void add_waiter(struct sim_node *node, const struct sim_waiter *waiter)
{
	for (size_t i = 0; i < node->waiter_count; i++) {
		if (node->waiters[i].request == waiter->request &&
			node->waiters[i].client == waiter->client)
			return;
	}
	if (node->waiter_count == WAITERS_MAX) {
		node->waiter_count--;
		memmove(node->waiters, node->waiters + 1,
			node->waiter_count * sizeof(node->waiters[0]));
	}
	node->waiters[node->waiter_count++] = *waiter;
}

static void keep_received(
	struct sim_world *world, struct sim_node *node, const struct sim_tx *tx)
{
	for (size_t i = 0; i < node->received_count; i++) {
		if (node->received[i].tx == tx)
			return;
	}
	if (node->received_count == RECEIVED_MAX)
		return; /* no room: clients get no answer "received" */
	int64_t after = node_disk_us(world, node);
	node->received[node->received_count++] = (struct sim_received){
		.tx = tx,
		.durable_us = world->now_us + after,
	};
	node_plan(world, node, after, PLAN_RECEIVED, 0, tx);
}

/* Give a transaction to the replica. The caller dispatches the effects. */
static enum err submit(struct sim_world *world, struct sim_node *node,
	const struct tx_view *tx, bool is_local)
{
	struct tick tick = node_tick(world, node);
	return node_begin_step(world, node, &tick,
		&(struct replica_event){.type = REPLICA_EVENT_SUBMIT,
			.submit.tx = tx,
			.submit.is_local = is_local});
}

void node_submit(struct sim_world *world, struct sim_node *node,
	const struct packet *packet)
{
	struct sim_tx *tx = packet->tx;
	struct sim_waiter waiter = {
		.client = packet->from,
		.request = packet->number,
		.tx = tx,
	};

	if (tx->final && tx->final->ref.header.height <= node->final) {
		/* A real node finds final transactions in its index. Here, the
		 * checker finds them. */
		node_answer_result(
			world, node, &waiter, tx->final, tx->final_index);
		return;
	}

	enum err err = submit(world, node, &tx->view, true);
	world_note(world, node, NOTE_SUBMIT, packet->from, tx->index, err);
	if (err != ERR_OK && err != ERR_EXISTS) {
		node_answer_refused(world, node, &waiter, err);
		node_dispatch(world, node);
		return;
	}

	add_waiter(node, &waiter);
	keep_received(world, node, tx);
	node_dispatch(world, node);
	if (err == ERR_OK)
		plan_build(world, node);
}

void node_forwarded(struct sim_world *world, struct sim_node *node,
	const struct packet *packet)
{
	enum err err = submit(world, node, &packet->tx->view, false);
	world_note(world, node, NOTE_FORWARDED, packet->from, packet->tx->index,
		err);
	node_dispatch(world, node);
	if (err == ERR_OK)
		plan_build(world, node);
}

/* Write the operation with which a node reports its protocol version or its
 * engines. False: the ledger needs no report. */
static bool next_report(const struct sim_node *node, struct op *out,
	uint8_t bytes[OP_BODY_BYTES_MAX])
{
	enum { ENGINES = 1 << CHAIN_RAFT | 1 << CHAIN_BFT | 1 << CHAIN_ETCD };
	const struct state *state = chain_state(replica_chain(node->replica));
	const struct op_signal_engines all = {ENGINES};
	const struct op_signal_version newest = {protocol_supported()};

	if (state_engine_plan(state).height != 0 &&
		state_node_engines(state, &node->self->key) != ENGINES) {
		out->kind = OP_SIGNAL_ENGINES;
		out->body = view_of(bytes, op_signal_engines_encode(bytes,
						   OP_BODY_BYTES_MAX, &all));
		return true;
	}
	if (state_protocol(state).version == newest.version ||
		state_node_protocol(state, &node->self->key) == newest.version)
		return false;

	out->kind = OP_SIGNAL_VERSION;
	out->body = view_of(bytes,
		op_signal_version_encode(bytes, OP_BODY_BYTES_MAX, &newest));
	return true;
}

void node_report_support(struct sim_world *world, struct sim_node *node)
{
	uint8_t op_bytes[OP_BODY_BYTES_MAX], bytes[TX_BYTES_MAX];
	struct tick tick = node_tick(world, node);
	struct op op;

	if (world->result != RESULT_PASSED || tick.now < node->report_at ||
		node->status.sign_above == UINT64_MAX ||
		!next_report(node, &op, op_bytes))
		return;

	struct tx body = {
		.wallet = node->self->key,
		.valid_until = (uint64_t)tick.wall + 10000,
		.ops_count = 1,
		.ops[0] = op,
	};
	struct tx_view tx;

	memcpy(body.id.bytes, &tick.random, sizeof(tick.random));
	size_t size = tx_sign(
		bytes, &body, node->self, &world->setup->genesis->network);
	enum err err = tx_open(&tx, view_of(bytes, size));
	CHECK(err == ERR_OK);

	node->report_at = tick.now + 2 * world->election_ms;
	struct replica_event event = {
		.type = REPLICA_EVENT_SUBMIT,
		.submit.tx = &tx,
		.submit.is_local = true,
	};
	err = node_begin_step(world, node, &tick, &event);
	node_dispatch(world, node);
	if (err == ERR_OK) /* else it is no member, or reports again */
		plan_build(world, node);
}

void node_resubmit(struct sim_world *world, struct sim_node *node)
{
	size_t kept = 0;
	if (bug_loses_received(world))
		node->received_count = 0;
	for (size_t i = 0; i < node->received_count; i++) {
		struct sim_received one = node->received[i];
		enum err err = submit(world, node, &one.tx->view, true);
		node_dispatch(world, node);
		/* ERR_BEHIND: the node has halted, and starts again. */
		if (err == ERR_OK || err == ERR_EXISTS || err == ERR_BUSY ||
			err == ERR_BEHIND)
			node->received[kept++] = one;
	}
	node->received_count = kept;
	plan_build(world, node);
}

/* ---- reads ---- */

void node_read(struct sim_world *world, struct sim_node *node,
	const struct packet *packet)
{
	if (node->read_count == WAITERS_MAX)
		return;
	struct sim_read *read = &node->reads[node->read_count++];
	*read = (struct sim_read){
		.client = packet->from,
		.request = packet->number,
		.task = ++node->read_task,
		.floor = world->checker.acknowledged_height,
	};
	world_note(world, node, NOTE_READ, packet->from, read->task, 0);
	if (bug_is_planted(world, BUG_STALE_READ)) {
		struct replica_effect done = {
			.type = REPLICA_EFFECT_READ_DONE,
			.task = read->task,
			.ok = true,
			.height = node->final,
		};
		node_read_done(world, node, &done);
		return;
	}
	node_step(world, node,
		&(struct replica_event){
			.type = REPLICA_EVENT_READ, .read.task = read->task});
}
