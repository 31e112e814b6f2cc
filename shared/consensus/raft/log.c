/* consensus/raft/log.c -- the log, and the record that is saved with it.
 *
 * The node stores the blocks. The core keeps only their hashes and terms, and
 * how far each EFFECT_SAVE makes the log durable.
 */
#include "consensus/raft/log.h"

#include <string.h>

#include "base/check.h"
#include "base/integers.h"
#include "consensus/raft/members.h"

/* ---- the record ---- */

/* Layout of the record that this engine persists: the term, this node's vote in
 * it (RAFT figure 2), the highest term of any block here (in case the blocks
 * are lost), and two heights that limit what this node signs (`promised` and
 * `sign_above`). The last two fields are there only after raft_renew_last.
 */
enum {
	RECORD_PROMISED_AT = 8 + 1 + KEY_SIZE + 8,
	RECORD_SIZE = 16 + RECORD_PROMISED_AT,
	RECORD_LAST_SIZE = RECORD_SIZE + 8 + HASH_SIZE,
};

static struct view record_put(const struct raft *r, uint8_t *bytes)
{
	big_put64(bytes, r->term);
	bytes[8] = r->has_vote;
	memcpy(bytes + 9, r->vote.bytes, KEY_SIZE);
	big_put64(bytes + 9 + KEY_SIZE, r->log_term);
	big_put64(bytes + RECORD_PROMISED_AT, r->promised);
	big_put64(bytes + RECORD_PROMISED_AT + 8, r->sign_above);
	if (r->renewed_term == 0)
		return view_of(bytes, RECORD_SIZE);
	big_put64(bytes + RECORD_SIZE, r->renewed_term);
	memcpy(bytes + RECORD_SIZE + 8, r->renewed.bytes, HASH_SIZE);
	return view_of(bytes, RECORD_LAST_SIZE);
}

void raft_read_record(struct raft *r, struct view record)
{
	struct hash tip;
	CHECK(record.size == RECORD_SIZE || record.size == RECORD_LAST_SIZE);
	CHECK(record.data[8] <= 1);

	r->term = big_get64(record.data);
	r->has_vote = record.data[8] == 1;
	memcpy(r->vote.bytes, record.data + 9, KEY_SIZE);
	r->log_term = big_get64(record.data + 9 + KEY_SIZE);
	r->promised = big_get64(record.data + RECORD_PROMISED_AT);
	r->sign_above = big_get64(record.data + RECORD_PROMISED_AT + 8);
	if (record.size < RECORD_LAST_SIZE)
		return;
	r->renewed_term = big_get64(record.data + RECORD_SIZE);
	memcpy(r->renewed.bytes, record.data + RECORD_SIZE + 8, HASH_SIZE);
	if (r->renewed_term > r->entries.tip_term &&
		entries_hash(&r->entries, r->entries.tip, &tip) &&
		hash_equal(&tip, &r->renewed))
		entries_renew_tip(&r->entries, r->renewed_term);
}

uint64_t raft_record_signed(struct view record)
{
	if (record.size == 0)
		return 0;
	if (record.size < RECORD_SIZE)
		return UINT64_MAX;
	uint64_t promised = big_get64(record.data + RECORD_PROMISED_AT);
	uint64_t above = big_get64(record.data + RECORD_PROMISED_AT + 8);
	return promised > above ? promised : above;
}

bool raft_must_save_record(const struct raft *r)
{
	return r->record_dirty || r->promise_dirty || r->now >= r->promise_at;
}

void raft_save(struct raft *r, struct effects *out,
	const struct engine_block *blocks, size_t count)
{
	struct effect *effect = effects_add(out, EFFECT_SAVE);
	effect->save.task = ++r->save_task;
	effect->save.blocks = blocks;
	effect->save.block_count = count;

	bool later = r->entries.tip_term > r->log_term;
	if (later)
		r->log_term = r->entries.tip_term;
	if (raft_must_save_record(r) || later) {
		uint8_t bytes[RECORD_LAST_SIZE];
		effect->save.record = effects_bytes(out, record_put(r, bytes));
		r->promise_at = INT64_MAX;
	}

	if (r->record_dirty) {
		r->record_task = r->save_task;
		r->record_dirty = false;
	}
	if (r->promise_dirty) {
		r->promise_task = r->save_task;
		r->promise_dirty = false;
	}

	/* If the table of unfinished saves is full, this save replaces the last
	 * one. The blocks of the replaced save then count as durable a little
	 * later, never too early. */
	if (r->save_count == RAFT_SAVES_MAX)
		r->save_count--;
	r->saves[r->save_count++] =
		(struct save){.task = r->save_task, .tip = r->entries.tip};
}

bool raft_record_durable(const struct raft *r)
{
	return !r->record_dirty && r->record_task <= r->saved_task;
}

/* ---- the blocks ---- */

bool raft_block_term(const struct engine_block *block, uint64_t *term)
{
	struct raft_field field;
	if (raft_field_decode(&field, block->ref.header.engine) != ERR_OK ||
		field.term == 0 || field.term > RAFT_TERM_MAX)
		return false;
	*term = field.term;
	return true;
}

void raft_append_entry(struct raft *r, const struct engine_block *block)
{
	uint64_t term;
	CHECK(raft_block_term(block, &term));
	entries_append(
		&r->entries, &block->ref.hash, term, block->ref.bytes.size);
	if (block->has_change)
		raft_members_change(r, r->entries.tip, &block->change);
}

uint64_t raft_locked_height(const struct raft *r)
{
	return r->promised > r->certified ? r->promised : r->certified;
}

bool raft_cut(struct raft *r, struct effects *out, uint64_t height)
{
	uint64_t term;
	if (height < raft_locked_height(r) ||
		!raft_members_can_cut(r, height) ||
		!entries_term(&r->entries, height, &term))
		return false;
	effects_add(out, EFFECT_REVERT)->revert.height = height;
	entries_truncate(&r->entries, height);
	raft_members_cut(r, height);
	r->durable = min(r->durable, height);
	r->commit = min(r->commit, height);
	r->leader_match = min(r->leader_match, height);
	r->acked = min(r->acked, height);
	for (uint32_t i = 0; i < r->save_count; i++)
		r->saves[i].tip = min(r->saves[i].tip, height);
	return true;
}

/* A leader commits the blocks of earlier terms together with a block of its own
 * (see below). But no block follows the last one of this engine. So the leader
 * gives that block its own term instead, and each follower does the same before
 * it acknowledges the block. This has the effect of a new block on all of them:
 * whoever is elected later has this block, because a quorum's newest block is
 * of this term.
 */
void raft_renew_last(struct raft *r)
{
	bool has_leader = r->role == ENGINE_LEADER ||
			  (r->has_leader && r->leader_match >= r->entries.tip);
	if (!r->is_last || !has_leader || r->durable != r->entries.tip ||
		r->entries.tip_term >= r->term)
		return;
	entries_renew_tip(&r->entries, r->term);
	r->renewed_term = r->term;
	(void)entries_hash(&r->entries, r->entries.tip, &r->renewed);
	r->record_dirty = true;
	if (r->role == ENGINE_LEADER)
		r->term_start = r->entries.tip;
}
