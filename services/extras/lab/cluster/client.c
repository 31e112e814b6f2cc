/* lab/cluster/client.c -- sends requests to nodes, retries, and handles the
 * answers. */
#include "client.h"

#include <stdlib.h>
#include <string.h>

#include "random_tx.h"
#include "lab/world/world.h"

void client_free(struct clients *clients)
{
	free(clients->txs);
	memset(clients, 0, sizeof(*clients));
}

void client_clear(struct clients *clients)
{
	clients->last_number = 0;
	clients->grant_count = 0;
	clients->tx_count = 0;
	clients->node_txs = clients->controller_txs = NULL;
	memset(clients->requests, 0, sizeof(clients->requests));
}

void client_begin(struct sim_world *world)
{
	struct clients *clients = &world->clients;
	client_clear(clients);
	clients->eagerness = (unsigned)world_between(world, 200, 1000);
	/* A few runs have so many requests that leaders make several blocks
	 * before the first one is final. */
	clients->slots = (uint32_t)world_between(world, 4, 16);
	if (world_chance(world, 40))
		clients->slots = CLIENT_REQUESTS;
	for (uint32_t i = 0; i < clients->slots; i++)
		world_plan(world, world_between(world, 0, 1000000), PLAN_CLIENT,
			i, 0);
}

/* ---- sending requests ---- */

static int64_t retry_timeout_us(struct sim_world *world)
{
	return world_between(world, 2, 8) * world->election_ms * 500;
}

/* Return a random node. After the faults, return a healthy member, as a wallet
 * could find with a `peers` request. */
static uint32_t any_node(struct sim_world *world)
{
	uint32_t pick = (uint32_t)world_random(world, world->node_count);
	for (size_t i = 0; world->healed && i < world->node_count; i++) {
		const struct checker_member *member =
			&world->checker.members[pick];
		if (world->nodes[pick].healthy &&
			(member->voter || member->learner))
			break;
		pick = (uint32_t)((pick + 1) % world->node_count);
	}
	/* Do not ask a Byzantine node: other tests check how a wallet treats a
	 * lying node. */
	while (is_byzantine(world, pick))
		pick = (uint32_t)((pick + 1) % world->node_count);
	return pick;
}

static void send_request(struct sim_world *world, uint32_t slot)
{
	struct sim_request *request = &world->clients.requests[slot];
	uint32_t node = any_node(world);
	struct packet *packet = packet_new(&world->net,
		request->read ? PACKET_READ : PACKET_SUBMIT, SIM_CLIENT + slot,
		node);
	packet->number = request->number;
	packet->tx = request->tx;
	request->attempt++;
	trace_note(&world->trace, world->now_us, 'c', slot, NOTE_ASK, node,
		request->tx ? request->tx->index : 0, request->attempt);
	net_send(world, packet);
}

static void begin_request(
	struct sim_world *world, uint32_t slot, struct sim_tx *tx)
{
	if (tx)
		tx->floor = world->checker.acknowledged_height;
	struct sim_request *request = &world->clients.requests[slot];
	*request = (struct sim_request){
		.busy = true,
		.read = !tx,
		.awaits_final = world_chance(world, 850),
		.number = ++world->clients.last_number,
		.tx = tx,
	};
	send_request(world, slot);
}

void client_ask(struct sim_world *world, uint32_t slot, struct sim_tx *tx)
{
	struct sim_request *request = &world->clients.requests[slot];
	if (request->tx == tx)
		send_request(world, slot);
	else
		begin_request(world, slot, tx);
	request->awaits_final = true;
}

void client_submit(struct sim_world *world, struct sim_tx *tx)
{
	for (uint32_t i = 0; i < world->clients.slots; i++) {
		if (world->clients.requests[i].busy)
			continue;
		begin_request(world, i, tx);
		world->clients.requests[i].awaits_final = true;
		return;
	}
}

/* After the faults, clients start new requests for two election timeouts, and
 * then only wait. */
static bool may_begin(const struct sim_world *world)
{
	return !world->healed ||
	       world->now_us < world->heal_us + 2000 * world->election_ms;
}

bool client_may_submit(const struct sim_world *world)
{
	for (uint32_t i = 0; i < world->clients.slots; i++) {
		if (!world->clients.requests[i].busy)
			return may_begin(world);
	}
	return false;
}

bool client_is_sending(const struct sim_world *world, const struct sim_tx *tx)
{
	for (uint32_t i = 0; i < world->clients.slots; i++) {
		if (world->clients.requests[i].busy &&
			world->clients.requests[i].tx == tx)
			return true;
	}
	return false;
}

bool client_is_far_ahead(const struct sim_world *world, const struct sim_tx *tx)
{
	time_ms now = world_wall(world), ledger = check_ledger_time(world);
	return (time_ms)tx->view.body.valid_until >
	       (now > ledger ? now : ledger) + 2 * TX_VALID_MS_MAX;
}

/* True if the transaction has expired. The ledger's time is that of the last
 * final block, but an idle ledger makes no blocks. So the clocks count, too,
 * unless the client relies on an answer "received": nodes refuse transactions
 * that have expired by their own clocks. */
static bool is_expired(const struct sim_world *world, const struct sim_tx *tx)
{
	time_ms until = (time_ms)tx->view.body.valid_until;
	time_ms now = world_wall(world);
	return until <= check_ledger_time(world) ||
	       client_is_far_ahead(world, tx) ||
	       (!tx->promised && until + SKEW_MS <= now);
}

/* Send transactions that share a signature. Each goes its own way, so blocks
 * have all of them, some, or one. */
static void submit_group(struct sim_world *world)
{
	struct sim_tx *txs[RANDOM_GROUP_MAX];
	size_t count = client_random_group(world, txs);

	for (size_t i = 0; i < count; i++)
		client_submit(world, txs[i]);
}

void client_on_plan(struct sim_world *world, const struct sim_plan *plan)
{
	uint32_t slot = plan->who;
	struct sim_request *request = &world->clients.requests[slot];
	world_plan(world, retry_timeout_us(world), PLAN_CLIENT, slot, 0);
	if (request->busy) {
		if (request->tx && is_expired(world, request->tx) &&
			!request->tx->final)
			request->busy = false; /* the transaction has expired */
		else
			send_request(world, slot);
	} else if ((may_begin(world) || client_must_set_time(world)) &&
		   world_chance(world, world->clients.eagerness)) {
		bool read = world_chance(world, 150);
		begin_request(
			world, slot, read ? NULL : client_random_tx(world));
		if (!world->healed && world_chance(world, 50))
			submit_group(world);
	}
}

/* Read the port and the version of a grant, which may have a price. */
static bool read_grant(struct detail_granted *out, struct view details)
{
	struct detail_priced priced;
	if (detail_priced_decode(&priced, details) != ERR_OK)
		return detail_granted_decode(out, details) == ERR_OK;
	*out = (struct detail_granted){
		.port = priced.port, .version = priced.version};
	return true;
}

/* Add granted reservations to the common list, so that other clients try to
 * change them. */
static void add_grants(
	struct sim_world *world, const struct sim_tx *tx, struct view bytes)
{
	struct clients *clients = &world->clients;
	struct receipt receipt;

	if (receipt_decode(&receipt, bytes) != ERR_OK)
		return;

	for (size_t i = 0; i < receipt.ops_count; i++) {
		const struct op_receipt *op = &receipt.ops[i];
		struct detail_granted detail;
		if (op->code != 0 || op->reservation.size != ID_SIZE ||
			!read_grant(&detail, op->details))
			continue;

		size_t at = clients->grant_count < CLIENT_GRANTS
				    ? clients->grant_count++
				    : world_random(world, CLIENT_GRANTS);
		struct sim_grant *grant = &clients->grants[at];
		memcpy(grant->id.bytes, op->reservation.data, ID_SIZE);
		grant->owner = tx->owner;
		grant->version = detail.version;
		grant->port = detail.port.data[0] == 'w';
	}
}

void client_packet(struct sim_world *world, const struct packet *packet)
{
	uint32_t slot = packet->to - SIM_CLIENT;
	struct sim_request *request = &world->clients.requests[slot];

	trace_note(&world->trace, world->now_us, 'c', slot, NOTE_ANSWERED,
		packet->from, packet->tx ? packet->tx->index : 0,
		packet->status);
	if (!request->busy || packet->number != request->number)
		return;

	switch ((enum answer_status)packet->status) {
	case ANSWER_RECEIVED:
		if (request->awaits_final)
			return;
		if (packet->lost_disks != world->nodes[packet->from].lost_disks)
			break; /* the node has lost it again since */
		request->tx->promised = true;
		request->tx->promised_by = packet->from;
		break;
	case ANSWER_FINAL:
		add_grants(world, request->tx, packet->receipt);
		break;
	case ANSWER_READ:
		break;
	case ANSWER_REFUSED:
		if (packet->err == ERR_BUSY || packet->err == ERR_BEHIND ||
			(packet->err == ERR_EXPIRED && request->awaits_final))
			return; /* retry later, or at another node */
		world->totals.refusals++;
		break;
	}

	request->busy = false;
}

bool client_is_waiting(const struct sim_world *world)
{
	if (client_must_set_time(world))
		return true;
	for (uint32_t i = 0; i < world->clients.slots; i++) {
		const struct sim_request *request = &world->clients.requests[i];
		if (request->busy && !(request->tx && !request->tx->final &&
					     is_expired(world, request->tx)))
			return true;
	}
	return false;
}
