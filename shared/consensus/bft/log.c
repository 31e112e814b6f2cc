/* consensus/bft/log.c -- the log, the record on disk, and proposed blocks.
 *
 * The log holds the final blocks, and at most one proposed block above them. A
 * proposed block is written to the log before this node votes on it. The ledger
 * executes it meanwhile, and its signatures are verified. So one wait for the
 * disk is enough for all three. If another block is proposed later, it replaces
 * the first one in the log.
 */
#include "consensus/bft/log.h"

#include <string.h>

#include "base/integers.h"
#include "consensus/bft/behind.h"
#include "consensus/bft/members.h"
#include "consensus/bft/votes.h"

enum { RECORD_SIZE = 48 + HASH_SIZE };

static struct view record_put(const struct bft_record *record, uint8_t *bytes)
{
	big_put64(bytes, record->height);
	big_put64(bytes + 8, record->round);
	big_put64(bytes + 16, record->locked.round);
	big_put64(bytes + 24, record->final_round);
	big_put64(bytes + 32, record->voted);
	big_put64(bytes + 40, record->final);
	memcpy(bytes + 48, record->locked.hash.bytes, HASH_SIZE);
	return view_of(bytes, RECORD_SIZE);
}

bool bft_read_record(struct bft_record *out, struct view record)
{
	if (record.size != RECORD_SIZE)
		return false;
	out->height = big_get64(record.data);
	out->round = big_get64(record.data + 8);
	out->locked.round = big_get64(record.data + 16);
	out->final_round = big_get64(record.data + 24);
	out->voted = big_get64(record.data + 32);
	out->final = big_get64(record.data + 40);
	memcpy(out->locked.hash.bytes, record.data + 48, HASH_SIZE);
	return true;
}

/* A precommit follows the record of its lock. */
static uint64_t signed_height(const struct bft_record *record)
{
	return record->locked.round > 0 || record->height == 0
		       ? record->height
		       : record->height - 1;
}

uint64_t bft_signed_height(const struct bft *b)
{
	uint64_t height = signed_height(&b->record);
	if (b->vote_above > height)
		height = b->vote_above;
	return b->final > height ? b->final : height;
}

uint64_t bft_record_signed(struct view bytes)
{
	struct bft_record record = {.height = 0};
	if (bytes.size > 0 && !bft_read_record(&record, bytes))
		return UINT64_MAX;
	return signed_height(&record);
}

/* Above the final height, a peer's block is written before it is executed. */
bool bft_may_replace_signed(struct view bytes, const struct block_ref *block)
{
	struct bft_record record;

	return bft_read_record(&record, bytes) &&
	       block->header.height > record.final &&
	       !hash_equal(&block->hash, &record.locked.hash);
}

/* Bring the record up to date. True: it has changed. In the first round, the
 * block in the log shows that this node may have prevoted it, so the record is
 * not needed before the precommit. Never replace the record of a later height,
 * which this node reached before its log was repaired. */
static bool renew_record(struct bft *b)
{
	struct bft_record now = {
		.height = b->final + 1,
		.round = b->round,
		.locked = b->locked,
		.final_round = b->final_round,
		.voted = b->voted > b->final ? b->voted : 0,
		.final = b->final,
	};
	struct bft_record *record = &b->record;

	if (!bft_may_vote(b) || b->begins_height ||
		(b->round == b->first_round && b->locked.round == 0 &&
			now.voted == 0) ||
		(record->height == now.height && record->round == now.round &&
			record->locked.round == now.locked.round &&
			record->voted == now.voted))
		return false;

	*record = now;
	return true;
}

static void save_record(
	struct bft *b, struct effects *out, struct effect *effect)
{
	uint8_t bytes[RECORD_SIZE];
	effect->save.record = effects_bytes(out, record_put(&b->record, bytes));
	b->record_task = b->save_task;
}

void bft_save_gap(struct bft *b, struct effects *out)
{
	if (b->record.final <= b->final)
		return;
	b->record.final = b->final;
	struct effect *effect = effects_add(out, EFFECT_SAVE);
	effect->save.task = ++b->save_task;
	save_record(b, out, effect);
}

void bft_save(struct bft *b, struct effects *out,
	const struct engine_block *blocks, size_t count)
{
	struct effect *effect = effects_add(out, EFFECT_SAVE);
	effect->save.task = ++b->save_task;
	effect->save.blocks = blocks;
	effect->save.block_count = count;
	if (count > 0) {
		b->tip_task = b->save_task;
		b->stored_height = b->entries.tip;
		(void)entries_hash(&b->entries, b->stored_height, &b->stored);
	}
	if (renew_record(b))
		save_record(b, out, effect);
}

bool bft_store_record(struct bft *b, struct effects *out)
{
	struct bft_record before = b->record;
	if (renew_record(b)) {
		b->record = before;
		bft_save(b, out, NULL, 0);
	}
	return b->saved_task >= b->record_task;
}

uint64_t bft_made_in(struct view engine_field)
{
	struct bft_field field;
	return bft_field_decode(&field, engine_field) == ERR_OK ? field.round
								: 1;
}

bool bft_is_lost(const struct bft *b, uint64_t height, uint64_t made_in)
{
	return rounds_are_lost(&b->restored, height, made_in);
}

static void append(
	struct bft *b, const struct hash *hash, uint64_t made_in, size_t size)
{
	uint64_t first = rounds_first(made_in);
	/* Only a Byzantine node makes a block with a lower one, or fills the
	 * table. */
	if (first < b->entries.tip_term ||
		b->entries.run_count == ENTRIES_RUNS_MAX)
		first = b->entries.tip_term;
	entries_append(&b->entries, hash, first, size);
}

void bft_append(struct bft *b, const struct block_ref *ref)
{
	append(b, &ref->hash, bft_made_in(ref->header.engine), ref->bytes.size);
}

uint64_t bft_height_begins(const struct bft *b, uint64_t height)
{
	uint64_t first;
	return entries_term(&b->entries, height - 1, &first) ? first : 1;
}

/* ---- proposed blocks ---- */

struct bft_block *bft_find_block(const struct bft *b, const struct hash *hash)
{
	for (size_t i = 0; i < BFT_BLOCKS_MAX; i++) {
		const struct bft_block *found = &b->blocks[i];
		if (found->height != 0 &&
			hash_equal(&found->block.ref.hash, hash))
			return (struct bft_block *)found;
	}
	return NULL;
}

static void drop(struct effects *out, struct bft_block *block)
{
	effects_add(out, EFFECT_DROP)->drop.hash = block->block.ref.hash;
	block->height = 0;
}

static bool is_proposed(const struct bft *b, const struct hash *hash)
{
	for (size_t i = 0; i < BFT_PROPOSALS_MAX; i++) {
		const struct bft_proposal *proposal = &b->proposals[i];
		if (proposal->height > b->final &&
			hash_equal(&proposal->hash, hash))
			return true;
	}
	return false;
}

/* True if this node may still need a block of the present height. */
static bool is_needed(const struct bft *b, const struct bft_block *block)
{
	const struct hash *hash = &block->block.ref.hash;
	return block->height > b->final &&
	       (is_proposed(b, hash) || hash_equal(hash, &b->valid.hash) ||
		       hash_equal(hash, &b->locked.hash) ||
		       hash_equal(hash, &b->missing) ||
		       (b->decided > b->final &&
			       hash_equal(hash, &b->decided_hash)));
}

/* Return room for one more block, or NULL. */
static struct bft_block *make_room(struct bft *b, struct effects *out)
{
	struct bft_block *room = NULL;
	for (size_t i = 0; i < BFT_BLOCKS_MAX; i++) {
		struct bft_block *at = &b->blocks[i];
		if (at->height == 0 || (room == NULL && !is_needed(b, at)))
			room = at;
	}
	if (room != NULL && room->height != 0)
		drop(out, room);
	return room;
}

bool bft_keep(
	struct bft *b, struct effects *out, const struct engine_block *block)
{
	struct bft_block *kept = bft_find_block(b, &block->ref.hash);
	if (kept != NULL) {
		kept->is_early = block->is_early;
		return true;
	}

	/* The hash is only that of the header. */
	struct bft_block *room = block->whole ? make_room(b, out) : NULL;
	struct bft_field field;
	if (room == NULL ||
		bft_field_decode(&field, block->ref.header.engine) != ERR_OK)
		return false;

	*room = (struct bft_block){
		.height = block->ref.header.height,
		.parent = block->ref.header.parent,
		.is_early = block->is_early,
		.made_in = field.round,
		.size = (uint32_t)block->ref.bytes.size,
		.block.ref.hash = block->ref.hash,
	};
	effects_add(out, EFFECT_KEEP)->keep.block = block;
	return true;
}

static void drop_old_blocks(struct bft *b, struct effects *out)
{
	for (size_t i = 0; i < BFT_BLOCKS_MAX; i++) {
		struct bft_block *block = &b->blocks[i];
		if (block->height != 0 && block->height <= b->final)
			drop(out, block);
	}
}

/* ---- the newest block of the log ---- */

bool bft_in_log(const struct bft *b, const struct hash *hash)
{
	struct hash here;
	return entries_hash(&b->entries, b->final + 1, &here) &&
	       hash_equal(&here, hash);
}

void bft_cut(struct bft *b, struct effects *out)
{
	/* The block in the log showed that this node may have prevoted in the
	 * first round. Now the record must. */
	if (b->entries.tip > b->final && !b->begins_height)
		b->voted = max(b->voted, b->final + 1);
	/* The ledger can revert only so many blocks. Others may count on the
	 * lowest one. */
	if (b->entries.tip > b->final + 2)
		effects_add(out, EFFECT_REPLAY)->replay.height = b->final + 1;
	else
		effects_add(out, EFFECT_REVERT)->revert.height = b->final;
	if (b->entries.tip > b->final)
		entries_truncate(&b->entries, b->final);
	b->has_cut = true;
}

/* True if a quorum is not beyond this height. */
static bool is_undecided(const struct bft *b)
{
	uint32_t mask = 0;
	for (size_t i = 0; i < b->member_count; i++) {
		uint64_t height = b->peers[i].height;
		mask |= (uint32_t)(i == b->self_at ||
				   (height > 0 && height <= b->final + 1))
			<< i;
	}
	return bft_is_quorum(b, mask);
}

void bft_clear_top(struct bft *b, struct effects *out)
{
	uint64_t height = b->final + 1;
	if (b->entries.tip < height || b->has_cut || bft_is_behind(b))
		return;

	if (b->entries.tip > height + 1) {
		/* These blocks came from a peer, but no other one knows them.
		 */
		if (is_undecided(b))
			bft_cut(b, out);
		return;
	}

	/* A liar may have sent this block, and the log does not have its time.
	 * So it counts as early until a proposal brings its header. */
	struct bft_block top = {.height = height, .is_early = true};
	(void)entries_hash(&b->entries, height, &top.block.ref.hash);
	const struct bft_block *kept = bft_find_block(b, &top.block.ref.hash);
	if (kept != NULL)
		top.is_early = kept->is_early;

	struct bft_block *block = make_room(b, out);
	if (block == NULL)
		return;
	*block = top;
	(void)entries_term(&b->entries, height, &block->made_in);
	(void)entries_hash(&b->entries, b->final, &block->parent);
	(void)entries_size(&b->entries, height, &block->size);

	b->stored_height = height;
	b->stored = block->block.ref.hash;
	bft_cut(b, out);
	out->items[out->count - 1].revert.keep_to = height;
}

bool bft_load(struct bft *b, struct effects *out, const struct hash *hash)
{
	if (bft_in_log(b, hash))
		return b->saved_task >= b->tip_task;

	struct bft_block *block = bft_find_block(b, hash);
	if (block == NULL || block->invalid)
		return false;

	bft_cut(b, out);
	bft_cancel(b, out, EFFECT_PROPOSE);
	append(b, hash, block->made_in, block->size);

	if (b->stored_height == b->final + 1 && hash_equal(&b->stored, hash)) {
		/* The disk still has this block. Do not write it again: a power
		 * failure meanwhile would remove a block on which others
		 * count. */
		struct effect *effect = effects_add(out, EFFECT_CONNECT);
		effect->connect.hash = *hash;
		effect->connect.height = b->stored_height;
	} else {
		bft_save(b, out, &block->block, 1);
	}
	return false;
}

/* Store the precommits of the decided block as its certificate. */
static void collect(const struct bft *b, struct effects *out)
{
	for (size_t i = 0; i < BFT_ROUNDS_MAX; i++) {
		const struct bft_round *round = &b->rounds[i];
		const struct hash *agreed = bft_agreed(&round->precommits);
		if (round->height != b->final + 1 || agreed == NULL)
			continue;
		bft_collect(b, out, round, true);
		return;
	}
}

bool bft_finalise(struct bft *b, struct effects *out)
{
	struct hash here;
	uint64_t height = b->decided;

	if (height == b->final + 1 && !bft_load(b, out, &b->decided_hash)) {
		const struct bft_block *block =
			bft_find_block(b, &b->decided_hash);
		if (block == NULL && !bft_in_log(b, &b->decided_hash)) {
			b->missing = b->decided_hash;
			if (b->entries.tip > height &&
				b->saved_task >= b->tip_task)
				bft_cut(b, out); /* a peer sent false blocks */
		}
		if (block != NULL && block->invalid)
			collect(b, out); /* the replica stops this node */
		return false;
	}

	if (!entries_hash(&b->entries, height, &here) ||
		b->saved_task < b->tip_task)
		return false;
	if (!hash_equal(&here, &b->decided_hash)) {
		bft_cut(b, out); /* a peer sent false blocks */
		return false;
	}

	if (height == b->final + 1)
		collect(b, out);
	effects_add(out, EFFECT_FINALISE)->finalise.height = height;
	b->final_round = b->round;
	b->has_proof = true;
	b->final = height;
	b->final_at = b->now;

	bft_cancel(b, out, EFFECT_FETCH_SNAPSHOT);
	drop_old_blocks(b, out);
	return true;
}

struct effect *bft_new_job(struct bft *b, enum effect_type type)
{
	memset(&b->wanted, 0, sizeof(b->wanted));
	b->wanted.type = type;
	b->wanted.job.task = ++b->job_task;
	return &b->wanted;
}

void bft_cancel(struct bft *b, struct effects *out, enum effect_type type)
{
	if (b->wanted.type == type)
		*effects_add(out, EFFECT_CANCEL_JOB) =
			*bft_new_job(b, EFFECT_CANCEL_JOB);
}
