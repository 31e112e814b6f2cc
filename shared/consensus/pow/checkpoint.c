/* consensus/pow/checkpoint.c -- final blocks, which no other branch can
 * replace.
 *
 * A block that a quorum has signed is final (votes.c), and the chain must go
 * through it, even if another branch has more work. This file stores the final
 * block in a record that survives a crash. It also brings this node to a final
 * block on a branch that splits off below the tree.
 */
#include "consensus/pow/checkpoint.h"

#include <string.h>

#include "base/check.h"
#include "base/integers.h"
#include "consensus/pow/best.h"
#include "ledger/vote.h"

/* ---- the record, which must survive a crash ---- */

/* Layout of the record. At RECORD_JUSTIFIED_AT is the block that a quorum
 * prevoted. */
enum {
	RECORD_JUSTIFIED_AT = 49, /* position of the prevoted block */
	RECORD_OFF_CHAIN =
		0x80, /* flag: the certified block is not on the chain */
	/* Size of the prevoted block's data: its distance below this node's
	 * last prevoted height (2 bytes), its hash and its state root. */
	RECORD_JUSTIFIED = 2 + 2 * HASH_SIZE,
	RECORD_FINAL = 8, /* final height; present only with RECORD_OFF_CHAIN */
	RECORD_SIZE = RECORD_JUSTIFIED_AT + RECORD_JUSTIFIED + RECORD_FINAL,
};
_Static_assert((int)RECORD_SIZE <= (int)ENGINE_RECORD_MAX, "too long");

static uint8_t *write_justified(
	const struct pow *pow, uint64_t prevoted, uint8_t *at)
{
	const struct pow_tree *tree = pow_tree_of(pow);
	const struct pow_checkpoint *justified = &pow->justified;
	uint64_t below = prevoted - justified->height;
	CHECK(below <= UINT16_MAX);
	at[0] = (uint8_t)below;
	at[1] = (uint8_t)(below >> 8);
	memcpy(at + 2, justified->hash.bytes, HASH_SIZE);
	pow_index index = pow_tree_find(tree, &justified->hash);
	memcpy(at + 2 + HASH_SIZE, pow_entry_at(tree, index)->state_root.bytes,
		HASH_SIZE);
	return at + RECORD_JUSTIFIED;
}

static size_t write_record(struct pow *pow, uint8_t out[RECORD_SIZE])
{
	uint8_t *at = out + RECORD_JUSTIFIED_AT;
	const struct pow_checkpoint *certified = &pow->certified;
	uint64_t prevoted = pow->prevoted.height;

	if (pow->missing_certified.height > certified->height)
		certified = &pow->missing_certified;
	if (pow->justified.height > prevoted)
		prevoted = pow->justified.height;

	bool above = pow->justified.height > certified->height;
	pow->off_chain = certified->height > pow->final &&
			 !pow_is_on_chain(pow, certified);

	little_put64(out, certified->height);
	memcpy(out + 8, certified->hash.bytes, HASH_SIZE);
	little_put64(out + 40, prevoted);
	out[48] = (uint8_t)(above | (pow->off_chain ? RECORD_OFF_CHAIN : 0));
	if (above)
		at = write_justified(pow, prevoted, at);
	if (pow->off_chain) {
		little_put64(at, pow->final);
		at += RECORD_FINAL;
	}
	return (size_t)(at - out);
}

uint64_t pow_read_record(struct pow *pow, struct view record)
{
	if (record.size < RECORD_JUSTIFIED_AT)
		return 0;

	const uint8_t *at = record.data + RECORD_JUSTIFIED_AT;
	size_t count = record.data[48] % RECORD_OFF_CHAIN;
	pow->off_chain = (record.data[48] & RECORD_OFF_CHAIN) != 0;
	CHECK(count <= 1 &&
		record.size == RECORD_JUSTIFIED_AT + count * RECORD_JUSTIFIED +
				       (pow->off_chain ? RECORD_FINAL : 0));

	pow->certified.height = little_get64(record.data);
	memcpy(pow->certified.hash.bytes, record.data + 8, HASH_SIZE);
	pow->justified = pow->certified;
	pow->prevoted.height = little_get64(record.data + 40);
	pow->abandoned_height = pow->prevoted.height;
	if (count == 1) {
		pow->justified.height =
			pow->prevoted.height -
			((uint64_t)at[0] | (uint64_t)at[1] << 8);
		memcpy(pow->justified.hash.bytes, at + 2, HASH_SIZE);
		at += RECORD_JUSTIFIED;
	}

	pow->best_justified = pow->signed_block = pow->justified;
	return pow->off_chain ? little_get64(at) : pow->certified.height;
}

uint64_t pow_save_record(struct pow *pow, struct effects *out)
{
	uint8_t record[RECORD_SIZE];
	struct effect *effect = effects_add(out, EFFECT_SAVE);
	effect->save.task = ++pow->save_task;
	effect->save.record =
		effects_bytes(out, view_of(record, write_record(pow, record)));
	return pow->save_task;
}

/* ---- final blocks ---- */

void pow_finalise(struct pow *pow, struct effects *out)
{
	uint64_t height = pow->certified.height;
	if (height <= pow->final || pow->certified_task > pow->saved_task ||
		!pow_is_on_chain(pow, &pow->certified))
		return;
	pow->final = height;
	effects_add(out, EFFECT_FINALISE)->finalise.height = height;
	if (pow->off_chain) /* the record has an older final height */
		pow_save_record(pow, out);
}

/* ---- final blocks on a branch that splits off below the tree ---- */

/* A quorum has signed a block that is missing here. A peer's chain splits off
 * from this one above this node's final block, but below the root of the tree.
 * So none of the peer's blocks can be added to the tree. After POW_DEEP_FORK_MS
 * this node restarts with the blocks up to its final one, unless a block was
 * connected in the meantime. */
void pow_note_deep_fork(struct pow *pow)
{
	const struct pow_tree *tree = pow_tree_of(pow);
	uint64_t root = pow_height_of(pow, tree->root);
	if (pow->missing_certified.height == 0 || root <= pow->final)
		return;
	if (pow->deep_fork_at == 0)
		pow->deep_fork_at = pow->now;
	pow->must_restart = pow->now - pow->deep_fork_at >= POW_DEEP_FORK_MS;
}

/* The ledger cannot be reverted to `height`. So the node removes the blocks
 * above `height` from its log, restarts, and executes the log again. None of
 * the removed blocks can become final any more. */
void pow_replay(struct pow *pow, struct effects *out, uint64_t height)
{
	CHECK(height >= pow->final);
	effects_add(out, EFFECT_REPLAY)->replay.height = height;
	pow->replaying = true;
}
