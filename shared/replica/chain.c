/* replica/chain.c -- building, executing, reverting and finalising
 * blocks.
 */
#include "replica/replica_state.h"

#include <string.h>

#include "base/check.h"
#include "contract/governance/node_change.h"

struct replica_effect *replica_effects_add(
	struct replica_effects *out, enum replica_effect_type type)
{
	CHECK(out->count < REPLICA_EFFECTS_MAX);
	struct replica_effect *effect = &out->items[out->count++];
	memset(effect, 0, sizeof(*effect));
	effect->type = type;
	return effect;
}

struct replica_effect *replica_effects_add_first(
	struct replica_effects *out, enum replica_effect_type type)
{
	struct replica_effect effect = *replica_effects_add(out, type);
	memmove(out->items + 1, out->items,
		(out->count - 1) * sizeof(out->items[0]));
	out->items[0] = effect;
	return out->items;
}

struct view replica_copy_bytes(struct replica *replica, struct view bytes)
{
	CHECK(bytes.size <= sizeof(replica->scratch) - replica->scratch_used);
	uint8_t *to = replica->scratch + replica->scratch_used;
	if (bytes.size > 0)
		memcpy(to, bytes.data, bytes.size);
	replica->scratch_used += bytes.size;
	return view_of(to, bytes.size);
}

void replica_members(const struct replica *replica,
	struct engine_member members[ENGINE_MEMBERS_MAX], size_t *count)
{
	*count = 0;
	for (size_t i = 0; i < state_node_count(replica->state); i++) {
		struct record_node node;
		state_node_at(replica->state, i, &node);
		if (node.role == 0)
			continue;
		CHECK(*count < ENGINE_MEMBERS_MAX);
		members[*count].key = node.key;
		members[*count].role = (uint8_t)node.role;
		members[*count].weight =
			state_node_weight(replica->state, &node.key);
		(*count)++;
	}
}

bool replica_open_recent(
	const struct replica *replica, uint64_t height, struct block_ref *out)
{
	struct view bytes;
	if (!replica_block(replica, height, &bytes))
		return false;
	enum err err =
		block_open(out, bytes, &replica->config.genesis->network);
	CHECK(err == ERR_OK);
	return true;
}

static enum err find_change(struct replica *replica, struct engine_block *out)
{
	struct block *body = &replica->body;
	struct node_change change;
	enum err err = block_decode(body, out->ref.bytes);
	if (err != ERR_OK)
		return err;

	if (!replica->ops->leads)
		out->whole = block_is_whole(&out->ref.header, body);
	if (node_change_find(body, &change)) {
		out->has_change = true;
		out->change = (struct engine_member){
			.key = change.node.node,
			.role = (uint8_t)change.node.role,
			.weight = change.weight,
		};
	}
	return ERR_OK;
}

enum err replica_open_block(const struct replica *replica,
	struct engine_block *out, struct view bytes)
{
	memset(out, 0, sizeof(*out));
	enum err err =
		block_open(&out->ref, bytes, &replica->config.genesis->network);
	if (err != ERR_OK)
		return err;
	if (out->ref.header.chain != replica->config.engine->chain)
		return ERR_NETWORK;
	return find_change((struct replica *)replica, out);
}

/* Return the slot with the transitions of the block at
 * `height`; REPLICA_TRANSITIONS_MAX: there is none. */
static size_t find_transitions(const struct replica *replica, uint64_t height)
{
	size_t slot = 0;
	while (slot < REPLICA_TRANSITIONS_MAX &&
		replica->transitions_heights[slot] != height)
		slot++;
	return slot;
}

static void drop_transitions(struct replica *replica, uint64_t height)
{
	size_t slot = find_transitions(replica, height);
	if (slot < REPLICA_TRANSITIONS_MAX)
		replica->transitions_heights[slot] = 0;
}

static struct replica_effect *effect_with(
	struct replica_effects *out, const struct transitions *transitions)
{
	for (size_t i = 0; i < out->count; i++) {
		if (out->items[i].transitions == transitions)
			return &out->items[i];
	}
	return NULL;
}

/* Return empty memory for the transitions of the block at `height`. A slot has
 * a megabyte, so take the first free one: the others then need no memory. If
 * none is free, the oldest block is reported without transitions. */
static struct transitions *clear_transitions(
	struct replica *replica, uint64_t height, struct replica_effects *out)
{
	uint64_t *heights = replica->transitions_heights;
	size_t slot = 0;

	drop_transitions(replica, height);
	for (size_t i = 0; i < replica->config.limits.transitions_blocks; i++) {
		bool is_free =
			heights[i] <= replica->final &&
			effect_with(out, &replica->transitions[i]) == NULL;
		if (is_free || heights[i] < heights[slot])
			slot = i;
		if (is_free)
			break;
	}

	struct transitions *transitions = &replica->transitions[slot];
	struct replica_effect *reported = effect_with(out, transitions);
	if (reported != NULL)
		reported->transitions = NULL;

	heights[slot] = height;
	transitions->count = transitions->lost = transitions->more_max = 0;
	return transitions;
}

void replica_take_snapshot(
	struct replica *replica, const struct block_ref *block)
{
	uint64_t height = block->header.height;
	uint64_t every = replica->config.limits.snapshot_every;
	/* The next engine's log begins after the last block of this one. Nodes
	 * that lack earlier blocks fetch the state there. */
	bool is_due = (every != 0 && height % every == 0) ||
		      state_epoch(replica->state).since == height;

	if (!is_due || replica->snapshot_is_lent ||
		state_save_bytes(replica->state) >
			replica->config.limits.snapshot_bytes_max)
		return;

	replica->snapshot_size = state_save(replica->state, replica->snapshot);
	replica->snapshot_height = height;
	replica->snapshot_header_size = block->header_bytes.size;
	memcpy(replica->snapshot_header, block->header_bytes.data,
		block->header_bytes.size);
	replica->snapshot_signature = block->signature;
}

/* Report this block as the new tip. */
static void note_tip(struct replica *replica, const struct block_ref *block,
	struct replica_effects *out)
{
	uint64_t height = block->header.height;
	replica_take_snapshot(replica, block);
	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_NEW_TIP);
	effect->height = height;
	effect->block = *block;
}

/* True if this key is a voter in the current state, and so is allowed to
 * propose the next block. */
bool replica_is_voter(const struct replica *replica, const struct key *key)
{
	struct record_node node;
	return state_node(replica->state, key, &node) &&
	       node.role == MEMBER_VOTER;
}

/* Remove the transactions of a block from the mempool. */
static void unpool(struct replica *replica, const struct block *body)
{
	for (size_t i = 0; i < body->txs_count; i++) {
		struct key wallet;
		struct id id;
		tx_read_id(&wallet, &id, body->txs[i]);
		mempool_remove(replica->pool, &wallet, &id);
	}
}

void replica_note_change(struct replica *replica,
	const struct engine_block *block, const struct signers *before)
{
	if (!block->has_change)
		return;
	replica->change.height = block->ref.header.height;
	replica->change.hash = block->ref.hash;
	replica->change.before = *before;
	if (block->change.role == MEMBER_ALONE)
		replica->change.before = (struct signers){
			.needed = 1,
			.count = 1,
			.keys = {block->change.key},
			.weights = {1},
		};
}

enum err replica_connect(struct replica *replica,
	const struct engine_block *block, struct replica_effects *out)
{
	struct chain_tip tip = chain_tip(replica->chain);
	if (tip.height >= block->ref.header.height) {
		CHECK(tip.height > block->ref.header.height ||
			hash_equal(&tip.hash, &block->ref.hash));
		return ERR_OK; /* this node built and executed the block */
	}

	if (!replica_is_voter(replica, &block->ref.header.proposer) ||
		replica_epoch_ends(replica))
		return ERR_ROLE;
	if (replica_halt_outdated(replica, out))
		return ERR_VERSION;

	struct transitions *transitions =
		clear_transitions(replica, tip.height + 1, out);
	struct signers before;
	replica_signers(replica, &before);
	enum err err = chain_connect(replica->chain, &block->ref, transitions);
	if (err != ERR_OK)
		return err;

	replica_note_change(replica, block, &before);
	if (block_decode(&replica->body, block->ref.bytes) == ERR_OK)
		unpool(replica, &replica->body);

	replica->block_at = replica->tick.now;
	/* With fewer transactions, no wallet has had all its turns. */
	if (block->ref.bytes.size < BLOCK_BYTES_MAX / 4 &&
		replica->body.txs_count < BLOCK_WALLET_TXS_MAX &&
		replica->body.txs_count < replica->config.limits.block_txs_max)
		replica->had_room_at = replica->tick.now;

	note_tip(replica, &block->ref, out);
	return ERR_OK;
}

/* True if the signature of a reverted block's transaction is valid. A mined
 * block was verified before it was executed. A leader's block is verified
 * meanwhile, and may be reverted because a signature is invalid. */
static bool is_signed(const struct replica *replica, const struct tx_view *tx)
{
	return replica->ops->mines ||
	       tx_verify(tx, &replica->config.genesis->network) == ERR_OK;
}

/* Return the transactions of a reverted block to the mempool. */
static void repool(struct replica *replica, uint64_t height)
{
	struct view bytes;
	if (!cache_find(&replica->cache, height, &bytes) ||
		block_decode(&replica->body, bytes) != ERR_OK)
		return;
	for (size_t i = 0; i < replica->body.txs_count; i++) {
		struct tx_view tx;
		if (tx_open(&tx, replica->body.txs[i]) != ERR_OK ||
			!is_signed(replica, &tx))
			continue;
		/* If the pool is full, the transaction is lost here. Its wallet
		 * learns that when it queries the id. */
		enum err err = mempool_put(replica->pool, &tx, true);
		replica->txs_added += err == ERR_OK;
	}
}

/* Put a reverted block in the body store. The block's branch may win later, or
 * another node may request the block, and perhaps no other node has it. */
static void keep(struct replica *replica, uint64_t height)
{
	struct block_ref block;
	struct view bytes;
	if (cache_find(&replica->cache, height, &bytes) &&
		block_open(&block, bytes, &replica->config.genesis->network) ==
			ERR_OK)
		body_store_put(&replica->body_store, &block.hash, bytes);
}

void replica_revert(struct replica *replica, uint64_t height, uint64_t keep_to,
	struct replica_effects *out)
{
	struct chain_tip tip = chain_tip(replica->chain);
	CHECK(height >= replica->final);

	/* This step has saved them, and replica_execute has not run yet. */
	for (size_t i = 0; i < replica->save_count; i++)
		replica->is_save_reverted[i] |=
			replica->saves[i].ref.header.height > height;

	if (tip.height <= height)
		return;

	chain_disconnect(replica->chain, height);
	for (uint64_t h = height + 1; h <= tip.height; h++) {
		repool(replica, h);
		if (h <= keep_to)
			keep(replica, h);
		cache_drop(&replica->cache, h);
		drop_transitions(replica, h);
	}

	if (replica->snapshot_height > height)
		replica->snapshot_height = 0;
	if (replica->change.height > height)
		replica->change.height = 0;
	if (replica->recovery.height > height)
		replica->recovery.height = 0;
	replica->forward_at = 0;

	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_REVERTED);
	effect->height = height;
}

static void finalise_one(struct replica *replica, struct replica_effects *out)
{
	uint64_t height = replica->final;
	struct replica_effect *effect = replica_effects_add(out, REPLICA_FINAL);
	effect->height = height;
	if (replica_open_recent(replica, height, &effect->block)) {
		replica->final_head.tip.height = height;
		replica->final_head.tip.hash = effect->block.hash;
		replica->final_head.tip.time =
			(time_ms)effect->block.header.time;
		replica->final_head.state_root =
			effect->block.header.state_root;
	}
	size_t slot = find_transitions(replica, height);
	if (slot < REPLICA_TRANSITIONS_MAX)
		effect->transitions = &replica->transitions[slot];
}

/* Report the snapshot once its block is final. By then the block's body may
 * have left the cache, so the header was kept with the snapshot. */
static void finalise_snapshot(
	struct replica *replica, struct replica_effects *out)
{
	uint64_t height = replica->snapshot_height;
	if (height == 0 || height > replica->final)
		return;
	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_SNAPSHOT);
	effect->height = height;
	enum err err = block_open_header(&effect->block,
		view_of(replica->snapshot_header,
			replica->snapshot_header_size),
		&replica->snapshot_signature,
		&replica->config.genesis->network);
	CHECK(err == ERR_OK);
	effect->bytes = view_of(replica->snapshot, replica->snapshot_size);
	replica->snapshot_height = 0;
	replica->snapshot_is_lent = true;
}

void replica_finalise(
	struct replica *replica, uint64_t height, struct replica_effects *out)
{
	CHECK(height <= chain_tip(replica->chain).height);
	while (replica->final < height) {
		replica->final++;
		/* After a restart, thousands of blocks may become final at
		 * once. When the effects are half full, report only the last
		 * block: all blocks below it are final, too. */
		if (out->count < REPLICA_EFFECTS_MAX / 2 ||
			replica->final == height)
			finalise_one(replica, out);
	}
	finalise_snapshot(replica, out);
	chain_set_final(replica->chain, height);
	certify_set_final(replica->certify, replica->final);
	certify_set_final(replica->prevotes, replica->final);
}

/* True if the next block is the last one of its epoch, and this step still uses
 * the memory for the state after it. Then the block waits for the next step. */
static bool has_no_room(const struct replica *replica)
{
	return replica->snapshot_is_lent &&
	       state_engine_plan(replica->state).height ==
		       chain_tip(replica->chain).height + 1;
}

/* Return the time from which a block can have a transaction that waits, as far
 * as the shares of work decide. INT64_MAX: none waits. */
static time_ms first_tx_at(const struct replica *replica)
{
	struct fair_queue_walk walk = mempool_walk_first(replica->pool);
	struct mempool_item item;
	time_ms first = INT64_MAX;

	while (first > replica->tick.now &&
		mempool_walk_next(replica->pool, &walk, &item)) {
		time_ms at = work_free_at(&replica->shares, replica->state,
			&item.wallet, item.is_emergency);
		first = at < first ? at : first;
	}
	return first;
}

bool replica_has_txs(const struct replica *replica)
{
	return first_tx_at(replica) <= replica->tick.now;
}

time_ms replica_share_due(const struct replica *replica)
{
	time_ms at = first_tx_at(replica);

	return at > replica->tick.now ? at : INT64_MAX;
}

static bool should_build(const struct replica *replica)
{
	const struct effect *wanted = &replica->wanted;
	if (wanted->type != EFFECT_PROPOSE || replica->halted ||
		replica->tick.clock_unconfirmed ||
		replica_epoch_ends(replica) || has_no_room(replica))
		return false;
	if (!replica_is_voter(replica, &replica->config.self->key))
		return false; /* this node is no longer a voter */
	if (wanted->job.empty)
		return true;

	uint64_t uncommitted =
		chain_tip(replica->chain).height - replica->status.commit;
	uint32_t pending = mempool_count(replica->pool);
	bool are_many =
		pending >= BLOCK_TXS_MAX / 4 ||
		mempool_bytes_used(replica->pool) >= BLOCK_BYTES_MAX / 4;

	if (uncommitted == 0)
		return replica_has_txs(replica) ||
		       state_block_due(replica->state) <= replica->tick.wall;
	return are_many && uncommitted < BUILD_UNCOMMITTED_MAX &&
	       replica_has_txs(replica);
}

/*~ Only one block at a time is uncommitted, until a quarter of a block waits.
 * The transactions that arrive while a majority writes this block to disk make
 * the next block. So batches grow with the load, without a timer, and a single
 * transaction never waits for others to arrive. */
bool replica_build_block(struct replica *replica, struct engine_block *built,
	struct replica_effects *out)
{
	struct effect *wanted = &replica->wanted;
	uint64_t height = wanted->job.height;
	struct chain_tip tip = chain_tip(replica->chain);

	if (!should_build(replica) || tip.height + 1 != height ||
		replica_halt_outdated(replica, out))
		return false;

	bool due = state_block_due(replica->state) <= replica->tick.wall;
	struct chain_template template = {
		.now = replica->tick.wall,
		.proposer = replica->config.self,
		.engine = view_of(wanted->job.field, wanted->job.field_size),
		.member_free = wanted->job.member_free,
		.may_reset_nodes = replica->reset_term != 0 &&
				   replica->reset_term == replica->status.term,
		.txs_max = replica->config.limits.block_txs_max,
		.wallet_txs_max = BLOCK_WALLET_TXS_MAX,
	};

	struct block_ref block;
	struct signers before;
	replica_signers(replica, &before);
	struct transitions *transitions =
		clear_transitions(replica, height, out);
	chain_build(replica->chain, replica->pool, &template,
		cache_room(&replica->cache), &block, transitions);

	struct view bytes = cache_put(&replica->cache, height, block.bytes);
	enum err err = replica_open_block(replica, built, bytes);
	CHECK(err == ERR_OK);

	if (replica->body.txs_count == 0 && !wanted->job.empty && !due) {
		/* None of the waiting transactions could go into this block:
		 * discard it. */
		chain_disconnect(replica->chain, tip.height);
		cache_drop(&replica->cache, height);
		return false;
	}

	wanted->type = EFFECT_CANCEL_JOB;
	replica->built_hash = built->ref.hash;
	replica->built_signature = built->ref.signature;
	replica_note_change(replica, built, &before);
	unpool(replica, &replica->body);
	note_tip(replica, &built->ref, out);
	return true;
}
