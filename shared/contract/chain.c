/* contract/chain.c -- builds, connects and reverts blocks.
 *
 * Building a block and verifying it run the same code: begin, execute each
 * transaction, then write or compare the results. If a block is invalid, the
 * undo journal restores the state.
 */
#include "contract/chain.h"

#include <string.h>

#include "base/check.h"
#include "contract/governance/approvals.h"
#include "contract/governance/weight.h"
#include "contract/rule_changes.h"
#include "contract/snapshot.h"
#include "gen/table.h"
#include "ledger/envelope.h"

enum {
	UNDO_POINTS_MAX = 1024, /* blocks that can be reverted, at most */
	/* Encoded size of a block without its transactions and receipts. */
	FRAME_BYTES = 1 + 3 + BLOCK_HEADER_BYTES_MAX + 2 + SIGNATURE_SIZE + 6,
	ITEM_BYTES = 3, /* encoding overhead of each transaction and receipt */
};

/* The schemas' times end at TIME_END, 2100-01-01. After JUMP_END, 2090-01-01, a
 * block adds only 1 ms. So after any jump, `set_time` can still be encoded. */
#define TIME_END INT64_C(4102444800000)
#define JUMP_END INT64_C(3786912000000)

/* The point to return to when a block is reverted. */
struct undo_point {
	arena_mark at;
	struct chain_tip before;
	time_ms floor; /* as from state_time_floor */
};

struct chain {
	struct state *state;
	const struct genesis *genesis;
	uint8_t number;
	struct work_shares *shares; /* NULL: work has no limit */
	struct chain_tip tip;
	uint64_t base; /* blocks up to this height cannot be reverted */
	struct undo_point undo_points[UNDO_POINTS_MAX];
	struct block body; /* the block being built or connected */
	size_t bytes_used; /* encoded size of all txs and receipts */
	size_t items_used;
	uint8_t items[BLOCK_BYTES_MAX];
	uint8_t scratch[RECEIPT_SCRATCH];
};

size_t chain_bytes(void)
{
	return sizeof(struct chain);
}

struct chain *chain_init(void *memory, struct state *state,
	const struct genesis *genesis, uint8_t number)
{
	struct chain *chain = memory;

	CHECK(state_height(state) == 0);
	chain->state = state;
	chain->genesis = genesis;
	chain->number = number;
	state_set_chain(state, number);
	/* The hashes of a large genesis must not fill the first block's undo
	 * journal. */
	(void)state_root(state);
	chain_reset(chain, (struct chain_tip){
				   .height = 0,
				   .hash = genesis->network,
				   .time = state_time(state),
			   });
	return chain;
}

void chain_reset(struct chain *chain, struct chain_tip tip)
{
	CHECK(tip.height == state_height(chain->state));
	CHECK(tip.time == state_time(chain->state));
	chain->tip = tip;
	chain->base = tip.height;
}

bool chain_supports_next(const struct chain *chain)
{
	return state_protocol_at(chain->state, chain->tip.height + 1) <=
	       protocol_supported();
}

bool chain_has_time_left(const struct chain *chain)
{
	return state_time_floor(chain->state) < TIME_END;
}

void chain_share_work(struct chain *chain, struct work_shares *shares)
{
	chain->shares = shares;
}

struct chain_tip chain_tip(const struct chain *chain)
{
	return chain->tip;
}

struct state *chain_state(const struct chain *chain)
{
	return chain->state;
}

/* ---- undo history ---- */

static struct undo_point *undo_point_at(
	const struct chain *chain, uint64_t height)
{
	return &((struct chain *)chain)->undo_points[height % UNDO_POINTS_MAX];
}

/* Start the next block. Note where its changes begin in the undo journal. */
static void begin(
	struct chain *chain, time_ms time, struct transitions *transitions)
{
	uint64_t height = chain->tip.height + 1;

	*undo_point_at(chain, height) = (struct undo_point){
		.at = arena_now(state_arena(chain->state)),
		.before = chain->tip,
		.floor = state_time_floor(chain->state),
	};
	if (height - chain->base > UNDO_POINTS_MAX)
		chain->base = height - UNDO_POINTS_MAX;
	contract_begin(chain->state, height, time, transitions);
}

static void undo(struct chain *chain, uint64_t height)
{
	const struct undo_point *point = undo_point_at(chain, height);

	arena_rollback(state_arena(chain->state), point->at);
	chain->tip = point->before;
	snapshot_after_revert(chain->state);
}

/* Make the block that was just executed the tip. */
static void advance(struct chain *chain, const struct block_ref *block)
{
	const struct header *header = &block->header;

	snapshot_after_block(
		chain->state, undo_point_at(chain, header->height)->at);
	chain->tip = (struct chain_tip){
		.height = header->height,
		.hash = block->hash,
		.time = (time_ms)header->time,
	};
}

bool chain_time_floor(const struct chain *chain, uint64_t height,
	const struct hash *hash, time_ms *floor)
{
	const struct undo_point *point = undo_point_at(chain, height + 1);

	if (height == chain->tip.height) {
		*floor = state_time_floor(chain->state);
		return hash_equal(hash, &chain->tip.hash);
	}
	if (height < chain->base || height > chain->tip.height ||
		!hash_equal(hash, &point->before.hash))
		return false;
	*floor = point->floor;
	return true;
}

uint64_t chain_undo_limit(const struct chain *chain)
{
	const struct arena *arena = state_arena(chain->state);
	uint64_t height = chain->tip.height;

	while (height > chain->base &&
		arena_can_rollback(arena, undo_point_at(chain, height)->at))
		height--;
	return height;
}

void chain_disconnect(struct chain *chain, uint64_t height)
{
	CHECK(height <= chain->tip.height);
	CHECK(height >= chain_undo_limit(chain));
	if (height < chain->tip.height)
		undo(chain, height + 1);
}

void chain_drop_undo(struct chain *chain, uint64_t height)
{
	struct arena *arena = state_arena(chain->state);

	CHECK(height <= chain->tip.height);
	if (height > chain->base)
		arena_keep(
			arena, height == chain->tip.height
				       ? arena_now(arena)
				       : undo_point_at(chain, height + 1)->at);
}

void chain_set_final(struct chain *chain, uint64_t height)
{
	chain_drop_undo(chain, height);
	if (height > chain->base)
		chain->base = height;
}

/* ---- building a block ---- */

enum tx_outcome {
	ADDED,
	ADDED_LAST, /* added; this block gets no other transaction */
	POSTPONED,  /* stays in the pool for a later block */
	REJECTED,   /* not allowed in this or any later block */
	BLOCK_FULL,
};

/* True if the transaction may change the nodes, so that it needs a block of its
 * own. */
static bool changes_nodes(const struct chain *chain, const struct tx_view *tx)
{
	const struct key *wallet = &tx->body.wallet;
	struct record_party party;
	struct record_node node;

	for (size_t i = 0; i < tx->body.ops_count; i++) {
		const struct op *op = &tx->body.ops[i];

		if (op->kind == OP_SET_NODE || op->kind == OP_RESET_NODES ||
			op->kind == OP_SET_WEIGHT)
			return state_party(chain->state, wallet, &party) &&
			       party.role == ROLE_AUTHORITY && party.up;
		/* A lying node can send any number of false proofs. They do not
		 * keep the other transactions waiting. */
		if (op->kind == OP_SLASH &&
			state_node(chain->state, wallet, &node) &&
			slash_is_due(chain->state, &tx->body))
			return true;
	}
	return false;
}

/* True if the transaction removes all nodes but one, `survivor`. Only that node
 * takes it into a block, because the other nodes may be lost. */
static bool is_reset(const struct tx_view *tx, struct key *survivor)
{
	struct op_reset_nodes reset;

	for (size_t i = 0; i < tx->body.ops_count; i++) {
		if (tx->body.ops[i].kind != OP_RESET_NODES ||
			op_reset_nodes_decode(&reset, tx->body.ops[i].body) !=
				ERR_OK)
			continue;
		*survivor = reset.node;
		return true;
	}
	return false;
}

static bool fits(const struct chain *chain, size_t size)
{
	return FRAME_BYTES + chain->bytes_used + size <= BLOCK_BYTES_MAX;
}

static struct view store_item(struct chain *chain, struct view bytes)
{
	uint8_t *at = chain->items + chain->items_used;

	memcpy(at, bytes.data, bytes.size);
	chain->items_used += bytes.size;
	chain->bytes_used += ITEM_BYTES + bytes.size;
	return view_of(at, bytes.size);
}

/* Execute the tx_index-th transaction and write its receipt to `encoded`.
 * ERR_*: the transaction is not allowed in this block. */
static enum err execute(struct chain *chain, const struct tx_view *tx,
	size_t tx_index, bool member_free, struct transitions *transitions,
	uint8_t encoded[RECEIPT_BYTES_MAX], struct view *out)
{
	struct receipt receipt;

	/* Each wallet has a share of the stored transactions. With the keys of
	 * strangers, a lying leader could fill all shares. */
	if (!state_may_send(chain->state, &tx->body.wallet))
		return ERR_ROLE;
	if (!contract_execute(chain->state, tx, (uint16_t)tx_index,
		    &member_free, &receipt, chain->scratch, transitions) ||
		receipt.code == REFUSAL_REPLAY)
		return ERR_REPLAY;
	if (receipt.code == REFUSAL_EXPIRED)
		return ERR_EXPIRED;
	if (receipt.code == REFUSAL_FULL)
		return ERR_FULL;
	size_t size = receipt_encode(encoded, RECEIPT_BYTES_MAX, &receipt);
	CHECK(size > 0);
	if (chain->shares != NULL)
		work_charge(chain->shares, chain->state, tx, size);
	*out = view_of(encoded, size);
	return ERR_OK;
}

static enum tx_outcome add_tx(struct chain *chain,
	const struct mempool_item *item, const struct chain_template *template,
	struct transitions *transitions)
{
	struct view bytes = item->bytes;
	uint8_t encoded[RECEIPT_BYTES_MAX];
	struct block *body = &chain->body;
	struct arena *arena = state_arena(chain->state);
	arena_mark mark = arena_now(arena);
	struct transitions_mark listed = transitions_now(transitions);
	struct tx_view tx;
	struct view receipt;
	struct record_executed_tx executed;
	struct key survivor;

	/* Other wallets may still have room. */
	if (state_share_is_used(chain->state, &item->wallet, 0))
		return state_executed_tx(chain->state, &item->wallet, &item->id,
			       &executed)
			       ? REJECTED
			       : POSTPONED;
	if (chain->shares != NULL &&
		work_free_at(chain->shares, chain->state, &item->wallet,
			item->is_emergency) > chain->shares->now)
		return POSTPONED;

	tx_open_again(&tx, bytes, &item->hash);
	if (contract_should_wait(chain->state, &tx))
		return POSTPONED;
	bool change = changes_nodes(chain, &tx);
	if (change && item->valid_until <= state_time(chain->state))
		return REJECTED;
	if (change &&
		(!template->member_free || body->txs_count > 0 ||
			(is_reset(&tx, &survivor) &&
				(!template->may_reset_nodes ||
					!key_equal(&survivor,
						&template->proposer->key)))))
		return POSTPONED;
	if (!fits(chain, ITEM_BYTES + bytes.size))
		return BLOCK_FULL;
	enum err err = execute(chain, &tx, body->txs_count, change, transitions,
		encoded, &receipt);
	if (err != ERR_OK)
		return err == ERR_FULL ? BLOCK_FULL : REJECTED;
	if (!fits(chain, 2 * ITEM_BYTES + bytes.size + receipt.size)) {
		arena_rollback(arena, mark);
		transitions_rollback(transitions, listed);
		return body->txs_count > 0 ? BLOCK_FULL : REJECTED;
	}
	body->txs[body->txs_count++] = store_item(chain, bytes);
	body->receipts[body->receipts_count++] = store_item(chain, receipt);
	return change ? ADDED_LAST : ADDED;
}

/* Find the next `reset_nodes` of the authority. The keys take turns, so that
 * one key cannot fill a dry run. */
static bool next_reset(const struct chain *chain, const struct mempool *pool,
	struct fair_queue_walk *walk, struct mempool_item *item)
{
	struct record_party party;

	while (mempool_walk_next(pool, walk, item)) {
		if (item->has_reset &&
			state_party(chain->state, &item->wallet, &party) &&
			party.role == ROLE_AUTHORITY && party.up)
			return true;
	}
	return false;
}

/* True if a dry run shows that this reset takes effect, or adds an approval.
 * With other resets, one key could delay the approvals until they expire. */
static bool advances_reset(struct chain *chain, const struct mempool_item *item)
{
	struct arena *arena = state_arena(chain->state);
	arena_mark mark = arena_now(arena);
	struct receipt receipt;
	struct tx_view tx;
	bool member_free = true;

	tx_open_again(&tx, item->bytes, &item->hash);
	bool is_new = tx.body.ops_count == 1 &&
		      !approval_is_stored(chain->state, &tx.body);

	(void)contract_execute(chain->state, &tx, 0, &member_free, &receipt,
		chain->scratch, NULL);
	is_new = is_new && approval_is_stored(chain->state, &tx.body);
	arena_rollback(arena, mark);
	return is_new || !member_free;
}

/* Add a `reset_nodes` of the authority. It needs a block of its own,
 * and without a quorum, no block takes the transactions that wait before it. */
static bool add_reset(struct chain *chain, const struct mempool *pool,
	const struct chain_template *template, struct transitions *transitions)
{
	struct fair_queue_walk walk = mempool_walk_first(pool);
	struct mempool_item item;

	while (next_reset(chain, pool, &walk, &item)) {
		/* After the reset, repeated orders are used up. */
		if ((state_node_count(chain->state) == 1 ||
			    advances_reset(chain, &item)) &&
			add_tx(chain, &item, template, transitions) ==
				ADDED_LAST)
			return true;
	}
	return false;
}

static void add_txs(struct chain *chain, struct mempool *pool,
	const struct chain_template *template, struct transitions *transitions)
{
	struct mempool_item item;
	enum tx_outcome outcome = ADDED;
	struct fair_queue_walk walk = mempool_walk_first(pool);
	uint32_t rounds_left = template->wallet_txs_max == 0
				       ? UINT32_MAX
				       : template->wallet_txs_max;
	uint64_t last_turn = UINT64_MAX;

	CHECK(template->txs_max <= BLOCK_TXS_MAX);
	chain->body.txs_count = 0;
	chain->body.receipts_count = 0;
	chain->bytes_used = 0;
	chain->items_used = 0;
	if (template->may_reset_nodes &&
		add_reset(chain, pool, template, transitions))
		return;

	while (outcome != BLOCK_FULL && outcome != ADDED_LAST &&
		chain->body.txs_count < template->txs_max &&
		mempool_walk_next(pool, &walk, &item) &&
		(rounds_left > 0 || walk.turn == last_turn)) {
		outcome = add_tx(chain, &item, template, transitions);
		/* A turn counts only if it is used. Otherwise a wallet that has
		 * to wait would hold up the later turns of all others. */
		if (outcome == ADDED && walk.turn != last_turn) {
			last_turn = walk.turn;
			rounds_left--;
		}
		if (outcome == REJECTED) {
			struct key wallet = item.wallet;
			struct id id = item.id;
			mempool_remove(pool, &wallet, &id);
		}
	}
}

static struct header header_of(struct chain *chain,
	const struct chain_template *template, time_ms time)
{
	const struct block *body = &chain->body;

	return (struct header){
		.version = ENCODING_VERSION,
		.network = chain->genesis->network,
		.chain = chain->number,
		.height = chain->tip.height + 1,
		.parent = chain->tip.hash,
		.time = (uint64_t)time,
		.proposer = template->proposer->key,
		.tx_root = block_items_root(body->txs, body->txs_count),
		.receipt_root =
			block_items_root(body->receipts, body->receipts_count),
		.state_root = state_root(chain->state),
		.engine = template->engine,
	};
}

/* Return the time of a block that is built now. */
static time_ms next_time(const struct chain *chain, time_ms now)
{
	time_ms floor = state_time_floor(chain->state);

	if (now > JUMP_END)
		now = JUMP_END;
	return now > floor ? now : floor + 1;
}

void chain_build(struct chain *chain, struct mempool *pool,
	const struct chain_template *template, uint8_t *out,
	struct block_ref *block, struct transitions *transitions)
{
	const struct hash *network = &chain->genesis->network;
	uint8_t header_bytes[BLOCK_HEADER_BYTES_MAX];
	struct block *body = &chain->body;
	time_ms time = next_time(chain, template->now);

	CHECK(chain_supports_next(chain) && chain_has_time_left(chain));
	begin(chain, time, transitions);
	add_txs(chain, pool, template, transitions);
	transitions_list_ports(transitions, chain->state);
	struct header header = header_of(chain, template, time);
	size_t size =
		header_encode(header_bytes, sizeof(header_bytes), &header);
	CHECK(size > 0);
	body->header = view_of(header_bytes, size);
	signature_make(&body->signature, template->proposer,
		message_name(MESSAGE_BLOCK), network, body->header);
	size = block_encode(out, BLOCK_BYTES_MAX, body);
	CHECK(size > 0);
	enum err err = block_open(block, view_of(out, size), network);
	CHECK(err == ERR_OK);
	advance(chain, block);
}

bool chain_has_reset_nodes(struct chain *chain, const struct mempool *pool,
	const struct key *node, time_ms now)
{
	struct mempool_item item;
	struct receipt receipt;
	struct tx_view tx;
	struct key survivor;
	struct fair_queue_walk walk = mempool_walk_first(pool);
	uint16_t tx_index = 0;
	bool member_free = true;

	if (!chain_supports_next(chain) || !chain_has_time_left(chain))
		return false;
	begin(chain, next_time(chain, now), NULL);
	while (member_free && tx_index < BLOCK_TXS_MAX &&
		next_reset(chain, pool, &walk, &item)) {
		tx_open_again(&tx, item.bytes, &item.hash);
		if (is_reset(&tx, &survivor) && key_equal(&survivor, node))
			(void)contract_execute(chain->state, &tx, tx_index++,
				&member_free, &receipt, chain->scratch, NULL);
	}
	undo(chain, chain->tip.height + 1);
	return !member_free;
}

bool chain_reset_lacks_keys(
	const struct chain *chain, const struct mempool *pool)
{
	struct fair_queue_walk walk = mempool_walk_first(pool);
	struct mempool_item item;
	struct approval signers = {.count = 0};

	while (signers.count < chain->state->approvals_needed) {
		uint32_t at = 0;

		if (!next_reset(chain, pool, &walk, &item))
			return true;
		while (at < signers.count &&
			!key_equal(&signers.keys[at], &item.wallet))
			at++;
		if (at == signers.count)
			signers.keys[signers.count++] = item.wallet;
	}
	return false;
}

/* ---- connecting a block ---- */

static bool jumps_too_far(const struct chain *chain, time_ms time)
{
	if (!rule_active(chain->state, RULE_LAST_JUMP))
		return false;
	return time > next_time(chain, time);
}

/* Decode a block, and do all checks that are possible without executing it. */
static enum err check_block(struct chain *chain, const struct block_ref *block)
{
	const struct header *header = &block->header;
	struct block *body = &chain->body;

	if (header->chain != chain->number ||
		header->height != chain->tip.height + 1 ||
		!hash_equal(&header->parent, &chain->tip.hash))
		return ERR_PARENT;
	if ((time_ms)header->time <= state_time_floor(chain->state) ||
		jumps_too_far(chain, (time_ms)header->time))
		return ERR_TIME;
	enum err err = block_decode(body, block->bytes);
	if (err != ERR_OK)
		return err;
	if (body->txs_count != body->receipts_count)
		return ERR_ENCODING;
	return block_is_whole(header, body) ? ERR_OK : ERR_ROOT;
}

static enum err connect_tx(
	struct chain *chain, size_t tx_index, struct transitions *transitions)
{
	uint8_t encoded[RECEIPT_BYTES_MAX];
	const struct block *body = &chain->body;
	struct tx_view tx;
	struct view receipt;

	enum err err = tx_open(&tx, body->txs[tx_index]);
	if (err == ERR_OK)
		err = execute(chain, &tx, tx_index, body->txs_count == 1,
			transitions, encoded, &receipt);
	if (err == ERR_OK && !view_equal(receipt, body->receipts[tx_index]))
		err = ERR_ROOT;
	return err;
}

enum err chain_connect(struct chain *chain, const struct block_ref *block,
	struct transitions *transitions)
{
	struct transitions_mark listed = transitions_now(transitions);
	time_ms time = (time_ms)block->header.time;

	enum err err = check_block(chain, block);
	if (err == ERR_OK && !chain_supports_next(chain))
		err = ERR_VERSION;
	if (err != ERR_OK)
		return err;
	begin(chain, time, transitions);
	for (size_t i = 0; err == ERR_OK && i < chain->body.txs_count; i++)
		err = connect_tx(chain, i, transitions);
	if (err == ERR_OK) {
		transitions_list_ports(transitions, chain->state);
		struct hash root = state_root(chain->state);
		if (!hash_equal(&root, &block->header.state_root))
			err = ERR_ROOT;
	}
	if (err != ERR_OK) {
		undo(chain, chain->tip.height + 1);
		transitions_rollback(transitions, listed);
		return err;
	}
	advance(chain, block);
	return ERR_OK;
}
