/* lab/cluster/node_answer.c -- answers the clients that wait at a node. */
#include "node_answer.h"

#include "gen/table.h"
#include "lab/world/world.h"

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
	node_send(world, packet);
}

void node_answer_refused(struct sim_world *world, struct sim_node *node,
	const struct sim_waiter *waiter, enum err err)
{
	struct packet *packet = answer(world, node, waiter, ANSWER_REFUSED);
	packet->err = err;
	send_answer(world, node, packet);
}

void node_answer_result(struct sim_world *world, struct sim_node *node,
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
			node_answer_result(world, node, &waiter, block, index);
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
