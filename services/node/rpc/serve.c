/* node/rpc/serve.c -- answers the requests of clients, one function for each
 * type.
 */
#include "node/node.h"

#include <string.h>

#include "base/check.h"
#include "clock/clock.h"
#include "node/rpc/evaluators.h"

enum { NEXT_PAUSE_MS = 50, SUBMISSION_US = 400, BATCHED_US = 10 };
/* Least bytes of a transaction's body before its operations. */
enum { TX_HEAD_BYTES = 56 };

/* ---- queries for the head and for transactions ---- */

static enum err serve_head(struct node_chain *chain, const struct query *query)
{
	if (query->head.fresh == 1)
		return wait_for_majority(chain, query);
	answer_head(chain, &query->origin);
	return ERR_OK;
}

/* Before answering that a transaction is unknown, let a majority confirm that
 * this node's ledger is up to date. */
static enum err serve_tx(struct node_chain *chain, const struct query *query)
{
	const struct tx_query *tx = &query->tx;
	struct replica_tx_status tx_status;
	if (!find_tx_status(chain, &tx->wallet, &tx->id, &tx_status))
		return wait_for_majority(chain, query);
	answer_tx_status(chain, &query->origin, &tx->wallet, &tx->id);
	return ERR_OK;
}

/* ---- queries for blocks ---- */

/* A client verifies the signatures under the last block of an answer, which
 * prove all of them. Perhaps most voters no longer have such an old block, and
 * cannot sign it. So end the answer with a block whose certificate is here.
 * Return the number of blocks to send: all, if none has a certificate. */
static size_t count_provable(struct io *io, uint64_t from, size_t count)
{
	uint8_t bytes[CERTIFICATE_BYTES_MAX];
	size_t size;
	for (size_t kept = count; kept > 0; kept--) {
		if (io_present_certificate(io, from + kept - 1, bytes, &size))
			return kept;
	}
	/* If the voters have changed since, they can still sign a block whose
	 * votes they have kept. */
	for (size_t kept = count; kept > 0; kept--) {
		if (io_stored_certificate(io, from + kept - 1, bytes, &size))
			return kept;
	}
	return count;
}

static enum err serve_blocks(
	struct node_chain *chain, const struct query *query)
{
	struct node *node = chain->node;
	struct server *server = &node->server;
	uint64_t final = replica_final(chain->io->replica);

	if (query->blocks.from < io_first_height(chain->io))
		return ERR_NOT_FOUND;

	static const size_t room_max = ENVELOPE_BODY_BYTES_MAX - 1024;
	uint8_t room[ENVELOPE_BODY_BYTES_MAX];
	struct blocks blocks = {.chain = chain->number, .final_height = final};
	size_t used = 0;

	for (uint64_t height = query->blocks.from;
		height <= final &&
		blocks.blocks_count < query->blocks.blocks_max;
		height++) {
		size_t size;
		enum err err = io_block(chain->io, height, node->block, &size);
		if (err != ERR_OK)
			return err;

		if (used + size + 5 > room_max)
			break;
		memcpy(room + used, node->block, size);
		blocks.blocks[blocks.blocks_count++] =
			view_of(room + used, size);
		used += size;
	}

	/* The voters still have the newest block. */
	if (query->blocks.from + blocks.blocks_count <= final)
		blocks.blocks_count = count_provable(
			chain->io, query->blocks.from, blocks.blocks_count);

	server_answer(server, &query->origin, MESSAGE_BLOCKS,
		blocks_encode(server->body, sizeof(server->body), &blocks));
	return ERR_OK;
}

static enum err serve_next(struct node_chain *chain, const struct query *query)
{
	uint32_t client = query->origin.client;
	struct next_waiter *waiter =
		&chain->next_waiters[client % BUS_CLIENTS_MAX];

	if (query->next.wait == 0 ||
		query->next.from <= replica_final(chain->io->replica))
		return serve_blocks(chain, query);

	/* If another connection has left a query here, it has ended. */
	if (waiter->until > 0 && waiter->query.origin.client == client)
		return ERR_WAITS;

	if (waiter->until == 0)
		chain->next_list[chain->next_count++] = waiter;
	*waiter = (struct next_waiter){
		.until = clock_monotonic() + (time_ms)query->next.wait,
		.query = *query,
	};
	if (waiter->until < chain->next_due)
		chain->next_due = waiter->until;
	return ERR_OK;
}

/* Many clients can wait, and a busy chain has hundreds of blocks a second. So
 * each client gets several blocks together. */
void answer_next(struct node_chain *chain, time_ms now)
{
	uint64_t final = replica_final(chain->io->replica);

	if (chain->next_due == INT64_MAX ||
		(final == chain->next_final && now < chain->next_due &&
			!chain->next_recheck))
		return;
	if (now < chain->next_pause) {
		chain->next_due = chain->next_pause;
		return;
	}

	chain->next_pause = now + NEXT_PAUSE_MS;
	chain->next_final = final;
	chain->next_recheck = false;
	chain->next_due = INT64_MAX;

	size_t count = chain->next_count;
	chain->next_count = 0;
	for (size_t i = 0; i < count; i++) {
		struct next_waiter *waiter = chain->next_list[i];
		const struct query *query = &waiter->query;
		if (refuse_sender(chain->node, query)) {
			waiter->until = 0;
			continue;
		}
		if (query->next.from > final && now < waiter->until) {
			chain->next_list[chain->next_count++] = waiter;
			if (waiter->until < chain->next_due)
				chain->next_due = waiter->until;
			continue;
		}

		waiter->until = 0;
		enum err err = serve_blocks(chain, query);
		if (err != ERR_OK)
			server_refuse(
				&chain->node->server, &query->origin, err);
	}
}

static enum err serve_headers(
	struct node_chain *chain, const struct query *query)
{
	struct node *node = chain->node;
	struct server *server = &node->server;
	uint64_t final = replica_final(chain->io->replica);

	if (query->headers.from < io_first_height(chain->io))
		return ERR_NOT_FOUND;

	uint8_t room[128 * BLOCK_HEADER_BYTES_MAX];
	struct headers headers = {
		.chain = chain->number, .final_height = final};

	for (uint64_t height = query->headers.from;
		height <= final &&
		headers.headers_count < query->headers.headers_max;
		height++) {
		struct block_ref block;
		enum err err =
			io_open_block(chain->io, height, node->block, &block);
		if (err != ERR_OK)
			return err;

		size_t index = headers.headers_count++;
		uint8_t *at = room + index * BLOCK_HEADER_BYTES_MAX;
		memcpy(at, block.header_bytes.data, block.header_bytes.size);
		headers.headers[index].header =
			view_of(at, block.header_bytes.size);
		headers.headers[index].signature = block.signature;
	}

	server_answer(server, &query->origin, MESSAGE_HEADERS,
		headers_encode(server->body, sizeof(server->body), &headers));
	return ERR_OK;
}

/* ---- queries for the members, the status and the state ---- */

static enum err serve_peers(struct node_chain *chain, const struct query *query)
{
	struct server *server = &chain->node->server;
	struct peers answered;
	io_peers(chain->io, &answered);
	server_answer(server, &query->origin, MESSAGE_PEERS,
		peers_encode(server->body, sizeof(server->body), &answered));
	return ERR_OK;
}

static enum err serve_status(
	struct node_chain *chain, const struct query *query)
{
	struct server *server = &chain->node->server;
	server_answer(server, &query->origin, MESSAGE_STATUS,
		encode_status(chain->node, server->body));
	return ERR_OK;
}

static enum err serve_state(struct node_chain *chain, const struct query *query)
{
	struct server *server = &chain->node->server;
	uint8_t room[SNAPSHOT_PIECE];
	struct snapshot_file file;
	struct state_chunk chunk;

	enum err err = io_snapshots_read(
		chain->io, &chunk, &file, room, &query->state, &query->sender);
	if (err != ERR_OK)
		return err;
	server_answer(server, &query->origin, MESSAGE_STATE_CHUNK,
		state_chunk_encode(server->body, sizeof(server->body), &chunk));
	return ERR_OK;
}

/* ---- the ports' controllers ---- */

static enum err serve_readiness(
	struct node_chain *chain, const struct query *query)
{
	leases_serve_readiness(&chain->leases, io_ledger(chain->io),
		&chain->node->server, query);
	return ERR_OK;
}

/* ---- the table of requests ---- */

static const struct {
	enum message_type type;
	bool names_chain; /* false: the query is for the node's first chain */
	enum err (*serve)(struct node_chain *chain, const struct query *query);
} handlers[] = {
	{MESSAGE_SUBMIT, true, serve_submit},
	{MESSAGE_TX_QUERY, true, serve_tx},
	{MESSAGE_LOCATE_QUERY, true, serve_locate},
	{MESSAGE_HEAD_QUERY, true, serve_head},
	{MESSAGE_BLOCKS_QUERY, true, serve_blocks},
	{MESSAGE_NEXT_QUERY, true, serve_next},
	{MESSAGE_FEED_QUERY, true, serve_feed},
	{MESSAGE_HEADERS_QUERY, true, serve_headers},
	{MESSAGE_STATE_QUERY, true, serve_state},
	{MESSAGE_CERTIFICATE_QUERY, true, serve_certificate},
	{MESSAGE_CERTIFIED_QUERY, true, serve_certificate},
	{MESSAGE_CHANGE_QUERY, true, serve_change},
	{MESSAGE_HEARTBEAT, true, serve_heartbeat},
	{MESSAGE_READINESS_QUERY, true, serve_readiness},
	{MESSAGE_EVIDENCE_QUERY, false, serve_evidence},
	{MESSAGE_EVALUATORS_QUERY, false, serve_evaluators},
	{MESSAGE_PEERS_QUERY, false, serve_peers},
	{MESSAGE_STATUS_QUERY, false, serve_status},
};

static struct node_chain *find_chain(struct node *node, uint64_t chain)
{
	for (size_t i = 0; i < node->chain_count; i++) {
		if (node->chains[i].number == chain)
			return &node->chains[i];
	}
	return NULL;
}

/* Return what a transaction costs other threads and the other nodes, in us. The
 * client pays for it with its share of this thread's time, so that nobody can
 * keep the whole network busy: that gives 400 small transactions a second. All
 * clients without an enrolled key have one small share, so long ones of an
 * attacker must not use it up. */
static uint64_t submission_us(const struct query *query)
{
	static const struct key unknown;
	return key_equal(&query->share.party, &unknown)
		       ? SUBMISSION_US
		       : SUBMISSION_US + query->submit.tx.size / 2;
}

/* Return the cost of a transaction that is verified with the one before it, and
 * travels with it. Its operations cost as much as they would in that one. */
static uint64_t batched_us(const struct query *query)
{
	struct envelope envelope;
	enum err err = envelope_decode(&envelope, query->submit.tx);

	CHECK(err == ERR_OK && envelope.body.size >= TX_HEAD_BYTES);
	return BATCHED_US + (envelope.body.size - TX_HEAD_BYTES) / 2;
}

static enum err serve(void *context, struct query *query)
{
	struct node *node = context;
	struct node_chain *chain = &node->chains[0];

	if (query->type == MESSAGE_HELLO)
		return refuse_sender(node, query) ? ERR_OK : ERR_TYPE;

	/* A node that is no member may lack the newest blocks, so clients have
	 * to ask another one. */
	if (!io_is_member(chain->io) && query->type != MESSAGE_STATUS_QUERY)
		return ERR_BEHIND;

	for (size_t i = 0; i < sizeof(handlers) / sizeof(handlers[0]); i++) {
		if (handlers[i].type != query->type)
			continue;

		enum err err = query_decode(query);
		if (err != ERR_OK)
			return err;

		if (handlers[i].names_chain)
			chain = find_chain(node, query->chain);
		if (query->type == MESSAGE_SUBMIT)
			query->cost_us = submission_us(query);
		if (chain == NULL)
			return ERR_CHAIN;
		if (refuse_sender(node, query))
			return ERR_OK;

		uint64_t batched = tx_queue_batched(chain->io->unverified);
		err = handlers[i].serve(chain, query);
		if (tx_queue_batched(chain->io->unverified) > batched)
			query->cost_us = batched_us(query);
		return err;
	}
	return ERR_TYPE;
}

static enum err refuse(void *context, struct query *query)
{
	(void)context, (void)query;
	return ERR_BEHIND;
}

void refuse_requests(struct node *node)
{
	(void)server_work(&node->server, REQUESTS_ROUND, refuse, NULL);
}

bool serve_requests(struct node *node)
{
	return !bus_is_empty(node->server.socket) &&
	       server_work(&node->server, REQUESTS_ROUND, serve, node);
}
