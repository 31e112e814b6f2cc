/* node/rpc/waiters.c -- submitted transactions whose clients wait for an
 * answer.
 *
 * A submission waits for the check of its signature, for the disk, for a block,
 * or until a block is final. It has a slot, whose number is its token. While it
 * waits for a block, the slot is found by wallet and id. The node refuses a new
 * submission as busy if no slot is free, or if it would wait for the disk and
 * DISK_WAITERS_MAX others already do. A sender may have as many of those places
 * as are free, so that there is always one for others.
 */
#include "node/node.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/table.h"
#include "clock/clock.h"
#include "contract/cause.h"
#include "ledger/fair_queue.h"
#include "monitor/ahead.h"
#include "service/log.h"
#include "service/memory.h"
#include "wire/explain.h"

struct waiter_key {
	struct key wallet;
	struct id id;
	uint64_t chain;
};

/* A submission that waits for a block. */
struct block_waiter {
	struct waiter_key key;
	uint32_t slot;
};

struct waiter {
	struct waiter_key key;
	bool used;
	uint32_t for_block; /* its struct block_waiter, or TABLE_NONE */
	bool was_ordered;
	uint64_t since; /* arrival, in microseconds */
	uint32_t next;  /* if the slot is free: index of the next free one */
	enum tx_stage wait;
	struct node_chain *chain;
	struct origin origin;
	time_ms valid_until;
};

struct waiters {
	struct waiter slots[WAITERS_MAX];
	uint32_t free_first;
	uint32_t touched;    /* the slots from here on take no memory yet */
	size_t disk_waiters; /* submissions that have to wait for the disk */
	struct fair_queue *disk; /* their slots, by sender */
	struct table *for_block; /* struct block_waiter */
	struct arena arena;      /* memory of that table */
	uint8_t journal[1024];   /* undo log of the arena, never read */
};

struct waiters *waiters_new(void)
{
	struct waiters *waiters = calloc(1, sizeof(*waiters));
	void *disk = calloc(1, fair_queue_bytes(WAITERS_MAX));
	size_t size = sizeof(struct table) +
		      table_bytes(sizeof(struct block_waiter), WAITERS_MAX);

	CHECK(waiters != NULL && disk != NULL);
	waiters->disk = fair_queue_init(disk, WAITERS_MAX);
	arena_init(&waiters->arena, memory_new(size), size, waiters->journal,
		sizeof(waiters->journal));
	waiters->for_block = arena_take(&waiters->arena, sizeof(struct table));
	table_init(waiters->for_block, &waiters->arena,
		sizeof(struct waiter_key), sizeof(struct block_waiter),
		WAITERS_MAX);
	return waiters;
}

void waiters_free(struct waiters **waiters)
{
	if (*waiters != NULL) {
		memory_free((*waiters)->arena.memory, (*waiters)->arena.size);
		free((*waiters)->disk);
	}
	free(*waiters);
	*waiters = NULL;
}

static struct waiter *by_token(struct waiters *waiters, uint64_t token)
{
	CHECK(token >= 1 && token <= WAITERS_MAX);
	struct waiter *waiter = &waiters->slots[token - 1];
	CHECK(waiter->used);
	return waiter;
}

/* True if too many wait for the disk for another one of this sender. */
static bool is_disk_busy(
	const struct waiters *waiters, const struct share *sender)
{
	return waiters->disk_waiters +
		       fair_queue_used_by(waiters->disk, sender).items >=
	       DISK_WAITERS_MAX;
}

/* Take a free entry of the table and return its token; 0: there is none for
 * this sender. */
static uint64_t take_slot(
	struct waiters *waiters, enum tx_stage wait, const struct share *sender)
{
	if (waiters->free_first == WAITERS_MAX ||
		(wait == TX_RECEIVED && is_disk_busy(waiters, sender)))
		return 0;
	uint32_t slot = waiters->free_first;
	waiters->free_first = slot < waiters->touched
				      ? waiters->slots[slot].next
				      : ++waiters->touched;
	memset(&waiters->slots[slot], 0, sizeof(waiters->slots[slot]));
	waiters->slots[slot].used = true;
	waiters->slots[slot].for_block = TABLE_NONE;
	waiters->slots[slot].since = clock_monotonic_us();
	waiters->slots[slot].wait = wait;
	if (wait == TX_RECEIVED) {
		waiters->disk_waiters++;
		fair_queue_add(waiters->disk, sender, slot, 0);
	}
	return (uint64_t)slot + 1;
}

static void free_slot(struct waiters *waiters, struct waiter *waiter)
{
	if (waiter->for_block != TABLE_NONE)
		table_remove(waiters->for_block, waiter->for_block);
	waiter->used = false;
	waiter->next = waiters->free_first;
	waiters->free_first = (uint32_t)(waiter - waiters->slots);
	if (waiter->wait == TX_RECEIVED) {
		waiters->disk_waiters--;
		fair_queue_remove(waiters->disk, waiters->free_first);
	}
}

static struct waiter *by_key(
	struct waiters *waiters, const struct waiter_key *key)
{
	uint32_t index = table_find(waiters->for_block, key);
	if (index == TABLE_NONE)
		return NULL;
	const struct block_waiter *found = table_at(waiters->for_block, index);
	return &waiters->slots[found->slot];
}

static void add_latency(const struct waiter *waiter, enum tx_stage status)
{
	latencies_add(&waiter->chain->latencies[status - TX_RECEIVED],
		clock_monotonic_us() - waiter->since);
}

static bool is_second(const struct node_chain *chain)
{
	return chain != &chain->node->chains[0];
}

/* Free the slot, and answer with the transaction's present status. */
static void answer_waiter(struct node *node, struct waiter *waiter)
{
	struct waiter copy = *waiter;
	free_slot(node->waiters, waiter);
	answer_tx_status(
		copy.chain, &copy.origin, &copy.key.wallet, &copy.key.id);
}

/* Let a submission wait for its transaction's block. Only one submission of a
 * transaction can wait: if the wallet has sent it again, answer the earlier one
 * with the present status. */
static void wait_for_block(struct node *node, struct waiter *waiter)
{
	struct waiters *waiters = node->waiters;
	struct waiter *before = by_key(waiters, &waiter->key);
	if (before != NULL)
		answer_waiter(node, before);

	waiter->for_block = table_put(waiters->for_block, &waiter->key);
	struct block_waiter *added =
		table_at(waiters->for_block, waiter->for_block);
	added->slot = (uint32_t)(waiter - waiters->slots);
}

/* Submit the same signed bytes to this node's other chains. The client does not
 * wait for those. */
static void submit_to_others(
	const struct node_chain *chain, const struct query *query)
{
	struct node *node = chain->node;
	for (size_t i = 0; i < node->chain_count; i++) {
		if (&node->chains[i] == chain)
			continue;
		enum err err = io_submit(
			node->chains[i].io, &query->share, query->submit.tx, 0);
		if (err != ERR_OK)
			log_debug("node",
				"the other chain rejected a transaction: %s",
				err_name(err));
	}
}

enum err serve_submit(struct node_chain *chain, const struct query *query)
{
	struct waiters *waiters = chain->node->waiters;
	const struct submit *submit = &query->submit;
	uint64_t token = take_slot(waiters,
		(enum tx_stage)(TX_RECEIVED + submit->wait), &query->share);
	if (token == 0)
		return ERR_BUSY;

	struct waiter *waiter = by_token(waiters, token);
	waiter->origin = query->origin;
	waiter->chain = chain;

	enum err err = io_submit(chain->io, &query->share, submit->tx, token);
	if (err == ERR_OK)
		submit_to_others(chain, query);
	else
		free_slot(waiters, waiter);
	return err;
}

/* True if a transaction was refused because its wallet has used its share of
 * the ledger's replay cache. */
static bool is_share_used(
	const struct node_chain *chain, const struct key *wallet)
{
	struct replica *replica = chain->io->replica;
	struct share share = state_share(io_ledger(chain->io), wallet);
	struct fair_queue_use waiting =
		mempool_used_by(replica_mempool(replica), &share);
	return state_share_is_used(
		chain_state(replica_chain(replica)), wallet, waiting.items);
}

static struct key_refusal refusal_of(
	const struct node_chain *chain, const struct key *wallet)
{
	return parties_refusal(&chain->node->parties, io_ledger(chain->io),
		wallet, clock_wall());
}

/* Say on which side of the permitted times a transaction's validity ends. */
static void refuse_expired(struct node_chain *chain,
	const struct origin *origin, const struct tx_view *tx, time_ms tip_time)
{
	time_ms until = (time_ms)tx->body.valid_until;
	bool is_past = until <= tip_time || until <= clock_wall();
	char text[CAUSE_TEXT_SIZE];

	cause_text(text, REFUSAL_EXPIRED,
		is_past ? "validity=past" : "validity=ahead", false);
	server_refuse_because(&chain->node->server, origin, ERR_EXPIRED, text);
}

/* If a transaction has expired because the ledger's time is far ahead, say so:
 * the wallet's clock is right. If it is malformed, name the wrong byte. */
static void refuse_tx(struct node_chain *chain, const struct origin *origin,
	enum err err, const struct tx_view *tx)
{
	char ahead_room[AHEAD_TEXT_SIZE], text[EXPLAIN_TEXT_SIZE];
	struct chain_tip tip = chain_tip(replica_chain(chain->io->replica));
	int64_t ahead = ledger_ahead(&tip.time, 1, clock_wall());
	const char *invalid = err == ERR_ROLE
				      ? refusal_of(chain, &tx->body.wallet).text
				      : NULL;

	if (err == ERR_EXPIRED && ahead > 0)
		server_refuse_because(&chain->node->server, origin, err,
			ahead_text(ahead_room, ahead));
	else if (err == ERR_EXPIRED)
		refuse_expired(chain, origin, tx, tip.time);
	else if (invalid != NULL)
		server_refuse_because(
			&chain->node->server, origin, err, invalid);
	else if (err == ERR_BUSY && is_share_used(chain, &tx->body.wallet))
		server_refuse_because(&chain->node->server, origin, err,
			"rate limit: this party has too many recent "
			"transactions in the ledger's replay cache. Try again "
			"when some have expired, in 5 minutes at most. Send "
			"fewer transactions, or give them a shorter validity "
			"period");
	else if (explain_tx(text, tx->bytes, err))
		server_refuse_because(&chain->node->server, origin, err, text);
	else
		server_refuse(&chain->node->server, origin, err);
}

/* Refuse a transaction whose wallet cannot send. If only this node's clock says
 * that its device has ended, a block that this node lacks may have it. So wait
 * for the clocks of the others, and then for a majority (finish_read). */
static void refuse_wallet(struct node_chain *chain, const struct origin *origin,
	const struct tx_view *tx)
{
	const struct state *state = io_ledger(chain->io);
	time_ms end = refusal_of(chain, &tx->body.wallet).since;
	struct query query = {
		.origin = *origin,
		.share = state_share(state, &tx->body.wallet),
		.type = MESSAGE_SUBMIT,
		.tx = {.wallet = tx->body.wallet, .id = tx->body.id},
	};
	enum err err = ERR_ROLE;

	if (state_time(state) < end)
		err = clock_wall() < end + chain->io->config.skew_ms
			      ? ERR_BEHIND
			      : wait_for_majority(chain, &query);
	if (err != ERR_OK)
		refuse_tx(chain, origin, err, tx);
}

/* True if a block that this node lacks may have the transaction. */
static bool may_be_older(
	const struct node_chain *chain, const struct tx_view *tx)
{
	uint64_t since = searched_blocks(chain).since;
	return since != 1 && since + TX_VALID_MS_MAX >= tx->body.valid_until;
}

void on_submit_result(void *context, uint64_t token, const struct tx_view *tx,
	enum err result)
{
	struct node_chain *chain = context;
	struct node *node = chain->node;
	struct replica_tx_status tx_status;

	if (token == 0) { /* no client waits for the result on this chain */
		if (result == ERR_OK && is_second(chain))
			timed_txs_add(
				&chain->timed_txs, tx, clock_monotonic_us());
		return;
	}

	struct waiter *waiter = by_token(node->waiters, token);
	waiter->key.wallet = tx->body.wallet;
	waiter->key.id = tx->body.id;
	waiter->key.chain = chain->number;
	waiter->valid_until = (time_ms)tx->body.valid_until;

	if (result == ERR_EXPIRED || result == ERR_REPLAY) {
		/* An old transaction may be in the ledger already: then answer
		 * with its status. */
		if (find_tx_status(chain, &tx->body.wallet, &tx->body.id,
			    &tx_status) &&
			hash_equal(&tx_status.tx, &tx->hash))
			result = ERR_EXISTS;
		else if (result == ERR_EXPIRED && may_be_older(chain, tx))
			result = ERR_BEHIND;
	}

	if (result != ERR_OK && result != ERR_EXISTS) {
		struct origin origin = waiter->origin;
		free_slot(node->waiters, waiter);
		if (result == ERR_ROLE)
			refuse_wallet(chain, &origin, tx);
		else
			refuse_tx(chain, &origin, result, tx);
		return;
	}

	bool found = find_tx_status(
		chain, &tx->body.wallet, &tx->body.id, &tx_status);
	if (found && tx_status.status >= TX_ORDERED &&
		tx_status.status >= waiter->wait)
		answer_waiter(node, waiter);
	else if (waiter->wait == TX_RECEIVED)
		io_keep_received(chain->io, tx->bytes, token);
	else
		wait_for_block(node, waiter);
}

void on_received(void *context, uint64_t token)
{
	struct node *node = ((struct node_chain *)context)->node;
	struct waiter *waiter = by_token(node->waiters, token);
	add_latency(waiter, TX_RECEIVED);
	answer_waiter(node, waiter);
}

/* Free the slot, and return the answer for its client. */
static struct tx_answer take_answer(struct node *node, struct waiter *waiter,
	const struct block_ref *block, size_t index, enum tx_stage status)
{
	struct replica_head head;

	replica_final_head(waiter->chain->io->replica, &head);
	struct tx_status tx_status = {
		.wallet = waiter->key.wallet,
		.id = waiter->key.id,
		.status = status,
		.chain = block->header.chain,
		.height = block->header.height,
		.index = index,
		.block = block->hash,
		.receipt = node->decoded.receipts[index],
		.as_of = head.tip.height,
		.as_of_time = (uint64_t)head.tip.time,
	};

	struct origin origin = waiter->origin;
	free_slot(node->waiters, waiter);
	return (struct tx_answer){origin, tx_status};
}

void waiters_block(struct node_chain *chain, const struct block_ref *block,
	enum tx_stage status)
{
	struct node *node = chain->node;
	struct tx_answer answers[BLOCK_TXS_MAX];
	size_t count = 0;

	if (node->waiters->for_block->count == 0 && !is_second(chain))
		return;

	enum err err = block_decode(&node->decoded, block->bytes);
	CHECK(err == ERR_OK); /* an executed block is valid */

	if (status == TX_FINAL && is_second(chain))
		timed_txs_finish(&chain->timed_txs,
			&chain->latencies[TX_FINAL - TX_RECEIVED],
			&node->decoded, (time_ms)block->header.time,
			clock_monotonic_us());
	for (size_t i = 0; i < node->decoded.txs_count; i++) {
		struct waiter_key key = {.chain = chain->number};
		tx_read_id(&key.wallet, &key.id, node->decoded.txs[i]);
		struct waiter *waiter = by_key(node->waiters, &key);
		if (waiter == NULL)
			continue;

		if (status == TX_FINAL || !waiter->was_ordered)
			add_latency(waiter, status);
		waiter->was_ordered = true;
		if (status >= waiter->wait)
			answers[count++] =
				take_answer(node, waiter, block, i, status);
	}

	send_tx_answers(chain, block, answers, count);
	server_flush(&node->server);
}

/* Refuse a submission whose wallet can send no more, unless a block may still
 * have its transaction. That is certain when a final block has reached the
 * key's end. An idle ledger makes none: then the client asks again. */
static void refuse_invalid(struct node_chain *chain, struct waiter *waiter)
{
	struct key_refusal refusal = refusal_of(chain, &waiter->key.wallet);
	const struct replica *replica = chain->io->replica;
	struct replica_tx_status tx_status;
	struct replica_head final;

	if (refusal.since == 0 || find_tx_status(chain, &waiter->key.wallet,
					  &waiter->key.id, &tx_status))
		return;

	replica_final_head(replica, &final);
	if (final.tip.time < refusal.since)
		return;

	struct origin origin = waiter->origin;
	free_slot(chain->node->waiters, waiter);
	server_refuse_because(
		&chain->node->server, &origin, ERR_ROLE, refusal.text);
}

void waiters_sweep(struct node_chain *chain, time_ms block_time)
{
	struct node *node = chain->node;
	for (size_t i = 0; i < node->waiters->touched &&
			   node->waiters->for_block->count > 0;
		i++) {
		struct waiter *waiter = &node->waiters->slots[i];
		struct replica_tx_status tx_status;
		if (!waiter->used || waiter->for_block == TABLE_NONE ||
			waiter->chain != chain)
			continue;
		if (waiter->valid_until > block_time)
			refuse_invalid(chain, waiter);
		else if (!find_tx_status(chain, &waiter->key.wallet,
				 &waiter->key.id, &tx_status))
			answer_waiter(node, waiter);
	}
}
