/* replica/ledger.c -- the chain of blocks, and the state after them. */
#include "replica/ledger.h"

#include <string.h>

#include "base/check.h"
#include "contract/governance/node_change.h"
#include "contract/rule_changes.h"
#include "ledger/signed_batch.h"
#include "replica/replica_state.h"

enum { UNDO_BLOCKS = 8 }; /* see drop_old_undo */

void ledger_begin_step(struct replica *replica)
{
	body_store_sweep(&replica->ledger.body_store);
}

void ledger_halt(struct replica *replica, enum err err,
	const struct block_ref *block, struct replica_effects *out)
{
	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_EFFECT_HALT);
	effect->err = err;
	effect->block = *block;
	effect->height = block->header.height;
	replica->halted = true;
}

bool ledger_halt_outdated(struct replica *replica, struct replica_effects *out)
{
	struct block_ref block = {
		.header.height = chain_tip(replica->ledger.chain).height + 1,
	};
	if (chain_supports_next(replica->ledger.chain))
		return false;
	if (!replica->halted)
		ledger_halt(replica, ERR_VERSION, &block, out);
	return true;
}

/* ---- the members ---- */

void ledger_members(const struct replica *replica,
	struct engine_member members[ENGINE_MEMBERS_MAX], size_t *count)
{
	*count = 0;
	for (size_t i = 0; i < state_node_count(replica->ledger.state); i++) {
		struct record_node node;
		state_node_at(replica->ledger.state, i, &node);
		if (node.role == 0)
			continue;
		CHECK(*count < ENGINE_MEMBERS_MAX);
		members[*count].key = node.key;
		members[*count].role = (uint8_t)node.role;
		members[*count].weight =
			state_node_weight(replica->ledger.state, &node.key);
		(*count)++;
	}
}

bool ledger_is_voter(const struct replica *replica, const struct key *key)
{
	struct record_node node;
	return state_node(replica->ledger.state, key, &node) &&
	       node.role == MEMBER_VOTER;
}

void replica_signers(const struct replica *replica, struct signers *out)
{
	out->count = 0;
	for (size_t i = 0; i < state_node_count(replica->ledger.state); i++) {
		struct record_node node;
		state_node_at(replica->ledger.state, i, &node);
		if (node.role == MEMBER_VOTER)
			signers_set(out, &node.key,
				state_node_weight(
					replica->ledger.state, &node.key));
	}
	signers_set_needed(out, replica->config.genesis->max_faulty);
}

bool replica_has_unproved(const struct replica *replica)
{
	return replica->ledger.unproved.newest != 0;
}

uint64_t replica_proved_height(const struct replica *replica)
{
	const struct replica_ledger *ledger = &replica->ledger;

	if (!replica_has_unproved(replica))
		return chain_tip(ledger->chain).height;
	return ledger->unproved.proved > ledger->final ? ledger->unproved.proved
						       : ledger->final;
}

void replica_proved_signers(const struct replica *replica, struct signers *out)
{
	if (replica_has_unproved(replica))
		*out = replica->ledger.unproved.voters;
	else
		replica_signers(replica, out);
}

bool ledger_may_sign(const struct replica *replica, uint64_t height,
	const struct key *member)
{
	const struct member_change *change = &replica->ledger.change;
	return ledger_is_voter(replica, member) ||
	       (height != 0 && height == change->height &&
		       signers_have(&change->before, member)) ||
	       (replica_has_unproved(replica) &&
		       signers_have(&replica->ledger.unproved.voters, member));
}

struct id ledger_voter_set(const struct replica *replica, uint64_t height)
{
	const struct replica_ledger *ledger = &replica->ledger;
	struct signers voters;

	if (height != 0 && height == ledger->change.height)
		return ledger->change.voter_set;
	if (height <= ledger->unproved.newest)
		unproved_voters_before(&ledger->unproved, height,
			replica->config.genesis->max_faulty, &voters);
	else
		replica_signers(replica, &voters);
	return signers_id(&voters);
}

/* True if the voters at this height may yet be reverted by more than one step.
 * A quorum of them then need not share an honest voter with a quorum of the
 * real ones (RAFT §6), and the real chain may get the same voters later. */
static bool follows_two_changes(const struct replica *replica, uint64_t height)
{
	const struct unproved *unproved = &replica->ledger.unproved;

	return unproved->count >= 2 && unproved->changes[1].height < height;
}

bool replica_names_voters(const struct replica *replica)
{
	return replica->config.genesis->max_faulty > 0 &&
	       rule_active(replica->ledger.state, RULE_VOTER_SETS);
}

bool ledger_name_voters(
	const struct replica *replica, struct vote_statement *statement)
{
	uint64_t height = statement->height;

	if (!replica_names_voters(replica) ||
		height <= replica->ledger.old_rules_height)
		return true;
	if (height > chain_tip(replica->ledger.chain).height ||
		ledger_has_other_block(replica, statement))
		return false;

	statement->voter_set_count = 1;
	if (follows_two_changes(replica, height))
		statement->voter_set[0] = (struct id){{0}};
	else if (height == replica->ledger.earlier_change.height)
		statement->voter_set[0] =
			replica->ledger.earlier_change.voter_set;
	else
		statement->voter_set[0] = ledger_voter_set(replica, height);
	return true;
}

/* The voters before the changes that are not final count, too: these changes
 * may be on a branch that loses against the statement's block. */
bool ledger_counts_vote(
	const struct replica *replica, const struct vote_statement *statement)
{
	struct block_ref block;

	if (statement->voter_set_count == 0)
		return true;
	if (statement_is_unsettled(statement))
		return ledger_open_recent(replica, statement->height, &block) &&
		       hash_equal(&block.hash, &statement->hash);

	struct id voter_set = ledger_voter_set(replica, statement->height);
	if (!id_equal(statement->voter_set, &voter_set) &&
		replica_has_unproved(replica))
		voter_set = signers_id(&replica->ledger.unproved.voters);
	return id_equal(statement->voter_set, &voter_set);
}

/* All votes for a block must have the same form, also those that are signed
 * after a later block has raised the protocol version. */
static void note_rules(struct replica_ledger *ledger, uint64_t height)
{
	if (!rule_active(ledger->state, RULE_VOTER_SETS))
		ledger->old_rules_height = height;
	else if (ledger->old_rules_height >= height)
		ledger->old_rules_height = height - 1; /* after a revert */
}

/* Store what a block that was just executed changes for the votes. `before`:
 * the signers before this block. */
static void note_change(struct replica *replica,
	const struct engine_block *block, const struct signers *before)
{
	note_rules(&replica->ledger, block->ref.header.height);
	if (!block->has_change)
		return;
	/* A Byzantine voter can invent a change, and etcd can lose one. The
	 * list must then also have all later changes. */
	if (replica->config.genesis->max_faulty > 0 ||
		replica->host.ops->is_ordered_outside ||
		replica_has_unproved(replica))
		unproved_add(&replica->ledger.unproved, &block->ref,
			&block->change, before);

	if (replica->ledger.change.height != 0)
		replica->ledger.earlier_change = replica->ledger.change;
	replica->ledger.change.height = block->ref.header.height;
	replica->ledger.change.hash = block->ref.hash;
	replica->ledger.change.before = *before;
	replica->ledger.change.voter_set = signers_id(before);
	replica->ledger.change.has_proof = false;
	if (block->change.role == MEMBER_ALONE)
		replica->ledger.change.before = (struct signers){
			.needed = 1,
			.count = 1,
			.keys = {block->change.key},
			.weights = {1},
		};
}

/* ---- the bytes of blocks ---- */

bool replica_block(
	const struct replica *replica, uint64_t height, struct view *bytes)
{
	return height <= chain_tip(replica->ledger.chain).height &&
	       cache_find(&replica->ledger.cache, height, bytes);
}

bool replica_attached(const struct replica *replica,
	const struct replica_effect *effect, uint64_t index, struct view *bytes)
{
	if (hash_is_zero(&effect->hash))
		return replica_block(
			replica, effect->blocks_from + index, bytes);
	return body_store_find(
		&replica->ledger.body_store, &effect->hash, bytes);
}

size_t replica_header_only(uint8_t *out, struct view bytes)
{
	struct wire_reader reader = wire_reader_of(bytes);
	struct block block = {0};
	wire_read_array(&reader, 4);
	block.header = wire_read_bytes(&reader, 200, BLOCK_HEADER_BYTES_MAX);
	wire_read_fixed(&reader, block.signature.bytes, SIGNATURE_SIZE);
	CHECK(reader.err == ERR_OK);
	size_t size = block_encode(out, REPLICA_HEADER_MAX, &block);
	CHECK(size > 0);
	return size;
}

bool ledger_open_recent(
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

bool ledger_has_other_block(
	const struct replica *replica, const struct vote_statement *statement)
{
	struct block_ref block;
	return ledger_open_recent(replica, statement->height, &block) &&
	       !hash_equal(&block.hash, &statement->hash);
}

static enum err find_change(struct replica *replica, struct engine_block *out)
{
	struct block *body = &replica->body;
	struct node_change change;
	enum err err = block_decode(body, out->ref.bytes);
	if (err != ERR_OK)
		return err;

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

enum err ledger_open_block(
	struct replica *replica, struct engine_block *out, struct view bytes)
{
	memset(out, 0, sizeof(*out));
	enum err err =
		block_open(&out->ref, bytes, &replica->config.genesis->network);
	if (err != ERR_OK)
		return err;
	if (out->ref.header.chain != replica->config.engine->chain)
		return ERR_NETWORK;
	return find_change(replica, out);
}

/* Let an opened block borrow from a copy of its bytes. */
static void move_views(struct block_ref *block, struct view copy)
{
	const uint8_t *from = block->bytes.data;
	block->header_bytes.data =
		copy.data + (block->header_bytes.data - from);
	block->header.engine.data =
		copy.data + (block->header.engine.data - from);
	block->bytes = copy;
}

/* Copy a block to the cache, unless this node built it there. */
static struct view cache_copy(
	struct replica *replica, uint64_t height, struct view bytes)
{
	struct view cached;
	bool is_there = cache_find(&replica->ledger.cache, height, &cached) &&
			view_equal(cached, bytes);
	return is_there ? cached
			: cache_put(&replica->ledger.cache, height, bytes);
}

/* Copy a block to the cache, or take it from the body store. */
static void copy_block(struct replica *replica, struct engine_block *kept,
	const struct engine_block *block)
{
	uint64_t height = block->ref.header.height;
	struct view bytes;

	if (block->ref.bytes.size == 0) {
		bool found = body_store_find(
			&replica->ledger.body_store, &block->ref.hash, &bytes);
		CHECK(found);
		enum err err = ledger_open_block(replica, kept, bytes);
		CHECK(err == ERR_OK);
		height = kept->ref.header.height;
		/* A mined block is cached once it is executed. */
		if (!replica->host.ops->mines)
			move_views(
				&kept->ref, cache_copy(replica, height, bytes));
		return;
	}

	*kept = *block;
	if (!cache_find(&replica->ledger.cache, height, &bytes) ||
		bytes.data != block->ref.bytes.data)
		move_views(&kept->ref, cache_put(&replica->ledger.cache, height,
					       block->ref.bytes));
}

/* True if this node has just built this block. A copy from another node can
 * have an invalid signature, also if it names this node as the proposer. */
static bool is_own(const struct replica *replica, const struct block_ref *block)
{
	return hash_equal(&block->hash, &replica->ledger.built_hash) &&
	       memcmp(&block->signature, &replica->ledger.built_signature,
		       sizeof(block->signature)) == 0;
}

enum err ledger_verify_block(
	struct replica *replica, const struct block_ref *block)
{
	enum err err = block_verify(block, &replica->config.genesis->network);
	if (err != ERR_OK)
		return err;

	replica->ledger.verified[block->header.height % VERIFIED_BLOCKS_MAX] =
		(struct verified_block){block->hash, block->signature};
	return ERR_OK;
}

static bool is_verified(
	const struct replica *replica, const struct block_ref *block)
{
	size_t at = block->header.height % VERIFIED_BLOCKS_MAX;
	const struct verified_block *cached = &replica->ledger.verified[at];

	return hash_equal(&block->hash, &cached->hash) &&
	       memcmp(&block->signature, &cached->signature,
		       sizeof(block->signature)) == 0;
}

void ledger_keep_block(struct replica *replica, struct engine_block *kept,
	const struct engine_block *block)
{
	copy_block(replica, kept, block);
	kept->is_own = is_own(replica, &kept->ref);
	kept->is_verified = is_verified(replica, &kept->ref);
}

void ledger_store_body(struct replica *replica, const struct block_ref *block)
{
	body_store_put(&replica->ledger.body_store, &block->hash, block->bytes);
}

void ledger_drop_body(struct replica *replica, const struct hash *hash)
{
	body_store_drop(&replica->ledger.body_store, hash);
}

uint8_t *ledger_room(struct replica *replica)
{
	return cache_room(&replica->ledger.cache);
}

/* ---- executing blocks ---- */

/* Return the slot with the transitions of the block at
 * `height`; REPLICA_TRANSITIONS_MAX: there is none. */
static size_t find_transitions(const struct replica *replica, uint64_t height)
{
	size_t slot = 0;
	while (slot < REPLICA_TRANSITIONS_MAX &&
		replica->ledger.transitions_heights[slot] != height)
		slot++;
	return slot;
}

static void drop_transitions(struct replica *replica, uint64_t height)
{
	size_t slot = find_transitions(replica, height);
	if (slot < REPLICA_TRANSITIONS_MAX)
		replica->ledger.transitions_heights[slot] = 0;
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
	uint64_t *heights = replica->ledger.transitions_heights;
	size_t slot = 0;

	drop_transitions(replica, height);
	for (size_t i = 0; i < replica->config.limits.transitions_blocks; i++) {
		bool is_free = heights[i] <= replica->ledger.final &&
			       effect_with(out,
				       &replica->ledger.transitions[i]) == NULL;
		if (is_free || heights[i] < heights[slot])
			slot = i;
		if (is_free)
			break;
	}

	struct transitions *transitions = &replica->ledger.transitions[slot];
	struct replica_effect *reported;
	while ((reported = effect_with(out, transitions)) != NULL)
		reported->transitions = NULL;

	heights[slot] = height;
	transitions->count = transitions->lost = transitions->more_max = 0;
	return transitions;
}

/* Drop the undo history of the blocks up to `settled`, except for the last
 * UNDO_BLOCKS. A node that catches up, or replays its log, has no certificates
 * of old blocks, and their history would fill the whole journal. If a leader
 * has lied about those blocks, the node replays its log (host.c). */
static void drop_old_undo(struct replica *replica, uint64_t settled)
{
	uint64_t tip = chain_tip(replica->ledger.chain).height;
	uint64_t height = settled < tip ? settled : tip;

	if (height > UNDO_BLOCKS)
		chain_drop_undo(replica->ledger.chain, height - UNDO_BLOCKS);
}

/* Report this block as the new tip. */
static void note_tip(struct replica *replica, const struct block_ref *block,
	struct replica_effects *out)
{
	uint64_t height = block->header.height;
	snapshots_after_block(replica, block);
	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_EFFECT_NEW_TIP);
	effect->height = height;
	effect->block = *block;
	effect->transitions =
		&replica->ledger.transitions[find_transitions(replica, height)];
}

enum err ledger_connect(struct replica *replica,
	const struct engine_block *block, struct replica_effects *out)
{
	struct chain_tip tip = chain_tip(replica->ledger.chain);
	if (tip.height >= block->ref.header.height) {
		CHECK(tip.height > block->ref.header.height ||
			hash_equal(&tip.hash, &block->ref.hash));
		return ERR_OK; /* this node built and executed the block */
	}

	if (!ledger_is_voter(replica, &block->ref.header.proposer) ||
		epoch_ends(replica))
		return ERR_ROLE;
	if (ledger_halt_outdated(replica, out))
		return ERR_VERSION;

	struct transitions *transitions =
		clear_transitions(replica, tip.height + 1, out);
	struct signers before;
	replica_signers(replica, &before);
	enum err err =
		chain_connect(replica->ledger.chain, &block->ref, transitions);
	if (err != ERR_OK)
		return err;

	note_change(replica, block, &before);
	if (block_decode(&replica->body, block->ref.bytes) == ERR_OK)
		pool_remove_block(replica, &replica->body);

	pool_note_block(replica, &replica->body, block->ref.bytes.size);

	note_tip(replica, &block->ref, out);
	drop_old_undo(replica, replica->host.status.commit);
	return ERR_OK;
}

/* Verify the signatures of the block's transactions before executing it. An
 * invalid signature is the fault of the block's proposer, not of this node. */
static enum err check_signatures(
	struct replica *replica, const struct engine_block *block)
{
	const struct hash *network = &replica->config.genesis->network;
	struct seals seals;
	enum err err = block_decode(&replica->body, block->ref.bytes);

	seals.count = 0;
	for (size_t i = 0; err == ERR_OK && i < replica->body.txs_count; i++) {
		struct tx_view tx;
		err = tx_open(&tx, replica->body.txs[i]);
		if (err == ERR_OK && !mempool_contains(replica->pool.txs, &tx))
			err = tx_verify_once(&seals, &tx, network);
	}
	return err;
}

enum err ledger_connect_stored(struct replica *replica, const struct hash *hash,
	struct replica_effects *out)
{
	struct engine_block block;
	struct view bytes;

	if (!body_store_find(&replica->ledger.body_store, hash, &bytes))
		return ERR_NOT_FOUND; /* the block was reverted and not kept */

	enum err err = ledger_open_block(replica, &block, bytes);
	if (err == ERR_OK)
		err = check_signatures(replica, &block);
	if (err == ERR_OK)
		err = ledger_connect(replica, &block, out);
	if (err != ERR_OK)
		return err;

	uint64_t height = block.ref.header.height;
	cache_put(&replica->ledger.cache, height, bytes);
	if (replica->body.txs_count > 0)
		replica->ledger.nonempty_height = height;
	return ERR_OK;
}

void ledger_refuse(struct replica *replica, const struct block_ref *block,
	struct replica_effects *out)
{
	static const struct hash unknown = {{0}};
	/* If the body does not match the header, a peer may have replaced the
	 * body of a valid block. So that hash does not count as refused. */
	bool whole = block_decode(&replica->body, block->bytes) == ERR_OK &&
		     block_is_whole(&block->header, &replica->body);
	replica_effects_add_fault(out, &replica->host.status.leader,
		ENGINE_FAULT_INVALID, block->header.height, &block->hash);
	replica->ledger.refused = (struct refused_block){
		.height = block->header.height,
		.hash = whole ? block->hash : unknown,
	};
}

void ledger_forget_refused(struct replica *replica)
{
	replica->ledger.refused = (struct refused_block){.height = 0};
}

bool ledger_build(struct replica *replica,
	const struct chain_template *template, bool may_be_empty,
	struct engine_block *built, struct replica_effects *out)
{
	struct replica_ledger *ledger = &replica->ledger;
	uint64_t height = chain_tip(ledger->chain).height + 1;
	struct block_ref block;
	struct signers before;

	if (!chain_has_time_left(ledger->chain))
		return false;
	replica_signers(replica, &before);
	struct transitions *transitions =
		clear_transitions(replica, height, out);
	chain_build(ledger->chain, replica->pool.txs, template,
		cache_room(&ledger->cache), &block, transitions);

	struct view bytes = cache_put(&ledger->cache, height, block.bytes);
	enum err err = ledger_open_block(replica, built, bytes);
	CHECK(err == ERR_OK);
	built->whole = !replica->host.ops->leads;

	if (replica->body.txs_count == 0 && !may_be_empty) {
		chain_disconnect(ledger->chain, height - 1);
		cache_drop(&ledger->cache, height);
		return false;
	}

	ledger->built_hash = built->ref.hash;
	ledger->built_signature = built->ref.signature;
	note_change(replica, built, &before);
	pool_remove_block(replica, &replica->body);
	note_tip(replica, &built->ref, out);
	return true;
}

enum err ledger_replay(struct replica *replica, struct engine_block *block,
	struct view bytes, struct transitions *transitions)
{
	struct signers before;

	replica_signers(replica, &before);
	enum err err = ledger_open_block(replica, block, bytes);
	if (err == ERR_OK &&
		!ledger_is_voter(replica, &block->ref.header.proposer))
		err = ERR_ROLE;
	if (err == ERR_OK)
		err = chain_connect(
			replica->ledger.chain, &block->ref, transitions);
	if (err != ERR_OK)
		return err;

	bytes = cache_put(
		&replica->ledger.cache, block->ref.header.height, bytes);
	err = ledger_open_block(replica, block, bytes);
	CHECK(err == ERR_OK);

	note_change(replica, block, &before);
	unproved_finalise(&replica->ledger.unproved,
		replica->config.disk.final_height,
		replica->config.genesis->max_faulty);
	snapshots_after_block(replica, &block->ref);
	if (!replica->config.engine->mines)
		drop_old_undo(replica, replica->config.disk.final_height);
	return ERR_OK;
}

/* ---- loading a snapshot ---- */

bool replica_is_loading(const struct replica *replica)
{
	return replica->ledger.loading.is_active;
}

uint64_t replica_load_offset(const struct replica *replica)
{
	return replica->ledger.loading.loader.offset;
}

void ledger_load_begin(
	struct replica *replica, const struct block_ref *block, uint64_t size)
{
	const struct genesis *genesis = replica->config.genesis;
	struct state_loading *loading = &replica->ledger.loading;

	snapshots_before_load(replica, size);
	loading->is_active = true;
	kept_header_set(&loading->block, block, &genesis->network);
	snapshot_load_begin(&loading->loader, replica->ledger.state, genesis,
		size, &block->header.state_root);
}

enum err ledger_load_step(struct replica *replica, struct view bytes)
{
	struct state_loading *loading = &replica->ledger.loading;
	const struct block_ref *block = &loading->block.ref;
	struct chain_tip tip = {
		.height = block->header.height,
		.hash = block->hash,
		.time = (time_ms)block->header.time,
	};

	CHECK(loading->is_active);
	enum err err = snapshot_load_step(&loading->loader, bytes);
	loading->is_active = err == ERR_BUSY;
	if (err != ERR_OK)
		return err;

	chain_reset(replica->ledger.chain, tip);
	/* The cache can hold blocks that were proposed but never final. One of
	 * them would pass for this replica's block at that height. */
	cache_drop_all(&replica->ledger.cache);

	replica->ledger.final = tip.height;
	replica->ledger.final_head.tip = tip;
	replica->ledger.final_head.state_root = block->header.state_root;

	replica->ledger.change.height = 0;
	replica->ledger.earlier_change.height = 0;
	unproved_clear(&replica->ledger.unproved);
	recovery_revert(replica, 0);
	return ERR_OK;
}

/* ---- reverting and finalising blocks ---- */

/* Return the transactions of a reverted block to the mempool. Return the
 * block's size, or 0 if it has left the cache. */
static size_t repool(struct replica *replica, uint64_t height)
{
	struct view bytes;

	if (!cache_find(&replica->ledger.cache, height, &bytes))
		return 0;
	if (block_decode(&replica->body, bytes) == ERR_OK)
		pool_return_block(replica, &replica->body);
	return bytes.size;
}

/* Put a reverted block in the body store. The block's branch may win later, or
 * another node may request the block, and perhaps no other node has it. */
static void keep(struct replica *replica, uint64_t height)
{
	struct block_ref block;
	struct view bytes;
	if (cache_find(&replica->ledger.cache, height, &bytes) &&
		block_open(&block, bytes, &replica->config.genesis->network) ==
			ERR_OK)
		body_store_put(&replica->ledger.body_store, &block.hash, bytes);
}

bool ledger_can_revert(const struct replica *replica, uint64_t height)
{
	return height >= chain_undo_limit(replica->ledger.chain);
}

void ledger_revert(struct replica *replica, uint64_t height, uint64_t keep_to,
	struct replica_effects *out)
{
	struct chain_tip tip = chain_tip(replica->ledger.chain);
	CHECK(height >= replica->ledger.final);

	saves_revert(&replica->saves, height);

	if (tip.height <= height)
		return;

	uint64_t bytes = 0;
	if (ledger_can_revert(replica, height))
		chain_disconnect(replica->ledger.chain, height);
	for (uint64_t h = height + 1; h <= tip.height; h++) {
		bytes += repool(replica, h);
		if (h <= keep_to)
			keep(replica, h);
		cache_drop(&replica->ledger.cache, h);
		drop_transitions(replica, h);
	}

	snapshots_after_revert(replica, height, bytes);
	if (replica->ledger.change.height > height)
		replica->ledger.change.height = 0;
	if (replica->ledger.earlier_change.height > height)
		replica->ledger.earlier_change.height = 0;
	unproved_revert(&replica->ledger.unproved, height);
	recovery_revert(replica, height);
	pool_resend_soon(replica);

	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_EFFECT_REVERTED);
	effect->height = height;
}

static void finalise_one(struct replica *replica, struct replica_effects *out)
{
	uint64_t height = replica->ledger.final;
	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_EFFECT_FINAL);
	effect->height = height;
	if (ledger_open_recent(replica, height, &effect->block)) {
		replica->ledger.final_head.tip.height = height;
		replica->ledger.final_head.tip.hash = effect->block.hash;
		replica->ledger.final_head.tip.time =
			(time_ms)effect->block.header.time;
		replica->ledger.final_head.state_root =
			effect->block.header.state_root;
	}
	size_t slot = find_transitions(replica, height);
	if (slot < REPLICA_TRANSITIONS_MAX)
		effect->transitions = &replica->ledger.transitions[slot];
}

void ledger_finalise(
	struct replica *replica, uint64_t height, struct replica_effects *out)
{
	CHECK(height <= chain_tip(replica->ledger.chain).height);
	while (replica->ledger.final < height) {
		replica->ledger.final++;
		/* After a restart, thousands of blocks may become final at
		 * once. When the effects are half full, report only the last
		 * block: all blocks below it are final, too. */
		if (out->count < REPLICA_EFFECTS_MAX / 2 ||
			replica->ledger.final == height)
			finalise_one(replica, out);
	}
	chain_set_final(replica->ledger.chain, height);
	unproved_finalise(&replica->ledger.unproved, height,
		replica->config.genesis->max_faulty);
}
