/* sim/node_client.c -- handles the requests of clients, and sends the answers.
 */
#include "node.h"

#include <string.h>

#include "base/check.h"
#include "gen/table.h"
#include "world.h"

static void plan_build(struct sim_world *world, struct sim_node *node)
{
	if (node->build_planned)
		return;
	node->build_planned = true;
	node_plan(world, node, world_between(world, 0, 1500), PLAN_BUILD, 0,
		NULL);
}

static struct packet *answer(struct sim_world *world, struct sim_node *node,
	const struct sim_waiter *waiter, uint8_t status)
{
	struct packet *packet = packet_new(
		&world->net, PACKET_ANSWER, node->number, waiter->client);
	packet->number = waiter->request;
	packet->tx = waiter->tx;
	packet->status = status;
	packet->lost_disks = node->lost_disks;
	return packet;
}

static void send_answer(
	struct sim_world *world, struct sim_node *node, struct packet *packet)
{
	world_note(world, node, NOTE_ANSWER, packet->to,
		packet->tx ? packet->tx->index : 0, packet->status);
	net_send(world, packet);
}

static void answer_refused(struct sim_world *world, struct sim_node *node,
	const struct sim_waiter *waiter, enum err err)
{
	struct packet *packet = answer(world, node, waiter, ANSWER_REFUSED);
	packet->err = err;
	send_answer(world, node, packet);
}

/* Answer that the transaction is final. The ledger must keep it for ever. */
static void answer_final(struct sim_world *world, struct sim_node *node,
	const struct sim_waiter *waiter, const struct sim_block *block,
	uint16_t index)
{
	struct view receipt = bug_change_receipt(world, block->receipts[index]);
	check_acknowledged(world, node, waiter->tx, block->ref.header.height,
		index, receipt);
	struct packet *packet = answer(world, node, waiter, ANSWER_FINAL);
	packet->receipt = receipt;
	send_answer(world, node, packet);
}

/* Answer and remove all clients that wait for one transaction of this block. */
static void answer_waiters(struct sim_world *world, struct sim_node *node,
	const struct sim_block *block, uint16_t index)
{
	size_t kept = 0;
	for (size_t i = 0; i < node->waiter_count; i++) {
		struct sim_waiter waiter = node->waiters[i];
		if (waiter.tx == block->txs[index])
			answer_final(world, node, &waiter, block, index);
		else
			node->waiters[kept++] = waiter;
	}
	node->waiter_count = kept;
}

static void remove_received(struct sim_node *node, const struct sim_tx *tx)
{
	size_t kept = 0;
	for (size_t i = 0; i < node->received_count; i++) {
		if (node->received[i].tx != tx)
			node->received[kept++] = node->received[i];
	}
	node->received_count = kept;
}

void node_answer_final(struct sim_world *world, struct sim_node *node,
	const struct sim_block *block)
{
	for (size_t i = 0; i < block->tx_count; i++) {
		answer_waiters(world, node, block, (uint16_t)i);
		remove_received(node, block->txs[i]);
	}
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

/* Answer "received" to the clients that wait: the transaction is on disk. */
void node_answer_received(
	struct sim_world *world, struct sim_node *node, const struct sim_tx *tx)
{
	for (size_t i = 0; i < node->waiter_count; i++) {
		const struct sim_waiter *waiter = &node->waiters[i];
		if (waiter->tx == tx)
			send_answer(world, node,
				answer(world, node, waiter, ANSWER_RECEIVED));
	}
}

/* Give a transaction to the replica. The caller dispatches the effects. */
static enum err submit(struct sim_world *world, struct sim_node *node,
	const struct tx_view *tx, bool is_local)
{
	struct tick tick = node_tick(world, node);
	return node_begin_step(world, node, &tick,
		&(struct replica_event){.type = REPLICA_ON_SUBMIT,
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
		answer_final(world, node, &waiter, tx->final, tx->final_index);
		return;
	}

	enum err err = submit(world, node, &tx->view, true);
	world_note(world, node, NOTE_SUBMIT, packet->from, tx->index, err);
	if (err != ERR_OK && err != ERR_EXISTS) {
		answer_refused(world, node, &waiter, err);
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

void node_report_engines(struct sim_world *world, struct sim_node *node)
{
	enum { ENGINES = 1 << CHAIN_RAFT | 1 << CHAIN_BFT | 1 << CHAIN_ETCD };
	const struct state *state = chain_state(replica_chain(node->replica));
	struct tick tick = node_tick(world, node);

	if (world->result != RESULT_PASSED || tick.now < node->engines_at ||
		state_engine_plan(state).height == 0 ||
		state_node_engines(state, &node->self->key) == ENGINES ||
		node->status.sign_above == UINT64_MAX)
		return;

	uint8_t op[OP_SIGNAL_ENGINES_BYTES_MAX], bytes[TX_BYTES_MAX];
	const struct op_signal_engines report = {.engines = ENGINES};
	struct tx body = {
		.wallet = node->self->key,
		.valid_until = (uint64_t)tick.wall + 10000,
		.ops_count = 1,
		.ops[0].kind = OP_SIGNAL_ENGINES,
	};
	struct tx_view tx;

	body.ops[0].body =
		view_of(op, op_signal_engines_encode(op, sizeof(op), &report));
	memcpy(body.id.bytes, &tick.random, sizeof(tick.random));
	size_t size = tx_sign(
		bytes, &body, node->self, &world->setup->genesis->network);
	enum err err = tx_open(&tx, view_of(bytes, size));
	CHECK(err == ERR_OK);

	node->engines_at = tick.now + 2 * world->election_ms;
	struct replica_event event = {
		.type = REPLICA_ON_SUBMIT,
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
	if (bug_reads_at_once(world, node))
		return;
	node_step(world, node,
		&(struct replica_event){
			.type = REPLICA_ON_READ, .read.task = read->task});
}

/* Answer a read with this node's final state. The state must include all blocks
 * that any node reported to a client as final before the read began. */
void node_read_done(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect)
{
	world_note(world, node, NOTE_READ_DONE, effect->task, effect->ok,
		effect->height);
	for (size_t i = 0; i < node->read_count; i++) {
		struct sim_read read = node->reads[i];
		if (read.task != effect->task)
			continue;
		node->reads[i] = node->reads[--node->read_count];
		struct packet *packet = packet_new(
			&world->net, PACKET_ANSWER, node->number, read.client);
		packet->number = read.request;
		packet->status = effect->ok ? ANSWER_READ : ANSWER_REFUSED;
		packet->err = effect->ok ? ERR_OK : ERR_BEHIND;
		if (effect->ok)
			check_read(world, node, effect->height, read.floor);
		send_answer(world, node, packet);
		return;
	}
}
