/* consensus/pow/votes.c -- how the voters agree on a block that becomes final.
 *
 * There are two rounds, as in Casper (Buterin and Griffith 2017). First, a
 * voter prevotes the block `depth` blocks below its tip. A block that a quorum
 * of voters has prevoted is justified. Second, voters precommit
 * the justified block, and a quorum of these signatures makes it final.
 */
#include "consensus/pow/votes.h"

#include "base/check.h"
#include "consensus/pow/best.h"
#include "consensus/pow/checkpoint.h"
#include "consensus/pow/peer.h"
#include "ledger/vote.h"

/*~ A voter keeps three rules:
 * 1. It prevotes each height once, in ascending order. So at most one block of
 * a height is ever justified (prevoted by a quorum).
 * 2. It prevotes only descendants of the highest justified block that it has.
 * 3. It signs a justified block only if all higher blocks that it has prevoted
 *    descend from that one.
 *
 * Why all final blocks are on one chain: let block F be final, and let block J
 * be the lowest justified block above F that does not descend from F. Both
 * needed a quorum, so an honest voter signed F and prevoted J. If it prevoted J
 * first, rule 3 forbade it to sign F. If it signed F first, its highest
 * justified block was F or above when it prevoted J. That block descends from F
 * because J is the lowest that does not, so rule 2 forbade it to prevote J.
 *
 * Why there is always a next final block: no voter is bound to what it
 * prevoted. As soon as the honest voters are on one chain, its next blocks are
 * justified, and rule 3 holds for all of them.
 */

/* ---- the highest justified block (prevoted by a quorum) ---- */

/* Store that a quorum has prevoted this block, if its body is here and no
 * higher one is stored. The record of this must be on disk before this node
 * signs the block. */
static void store_justified(struct pow *pow, struct effects *out,
	const struct pow_checkpoint *block)
{
	pow_index at = pow_tree_find(pow_tree_of(pow), &block->hash);
	const struct pow_entry *entry = pow_entry_of(pow, at);
	if (block->height <= pow->justified.height || at == 0 ||
		!entry->ready || !pow_is_open(pow, entry))
		return;
	pow->justified = *block;
	pow->justified_task = pow_save_record(pow, out);
}

void pow_justify(struct pow *pow, struct effects *out, uint64_t height,
	const struct hash *hash)
{
	const struct pow_checkpoint block = {height, *hash};
	if (height > pow->best_justified.height)
		pow->best_justified = block;
	store_justified(pow, out, &block);
}

/* Later votes must build on the certified block, so replace an prevoted block
 * that is lower or on another branch. Another branch is possible only if more
 * members lie than the network tolerates. */
void pow_justify_final(struct pow *pow)
{
	struct pow_checkpoint *const blocks[] = {
		&pow->justified, &pow->best_justified};
	for (size_t i = 0; i < 2; i++) {
		pow_index at =
			pow_tree_find(pow_tree_of(pow), &blocks[i]->hash);
		if (blocks[i]->height <= pow->certified.height ||
			pow_entry_of(pow, at)->dead)
			*blocks[i] = pow->certified;
	}
}

/* ---- the first round: prevotes ---- */

static bool is_on_best_chain(const struct pow *pow)
{
	pow_index best = pow_best_header(pow);
	return best == 0 || number_compare(&pow_entry_of(pow, best)->work,
				    &pow_entry_of(pow, pow->active)->work) <= 0;
}

/* Return the next block to prevote, above the last one that this node prevoted;
 * 0: the chain is not long enough. */
static pow_index next_to_prevote(const struct pow *pow)
{
	const struct pow_tree *tree = pow_tree_of(pow);
	uint64_t tip = pow_height_of(pow, pow->active);
	uint64_t depth = pow->config.pow.depth;
	uint64_t next = pow->prevoted.height;
	if (pow->justified.height > next)
		next = pow->justified.height;
	next++;
	if (next + depth > tip)
		return 0;
	if (next + depth + POW_PREVOTE_BACK < tip)
		next = tip - depth - POW_PREVOTE_BACK;
	return pow_tree_ancestor(tree, pow->active, next);
}

void pow_prevote(struct pow *pow, struct effects *out)
{
	const struct pow_tree *tree = pow_tree_of(pow);

	/* Prevote nothing while a final block is missing here: this chain may
	 * be the losing branch. */
	if (pow->must_recover || pow->config.pow.depth == 0 ||
		pow->prevote_task != 0 || pow->missing_certified.height != 0 ||
		!pow_is_voter(pow, &pow->config.self) ||
		!pow_is_on_chain(pow, &pow->justified) ||
		!is_on_best_chain(pow))
		return;

	pow_index at = next_to_prevote(pow);
	const struct pow_entry *entry = pow_entry_at(tree, at);
	/* Log and record are separate files. Wait until the log has the block:
	 * a power failure must not leave the prevote without it. */
	if (at == 0 || entry->save_task > pow->saved_task)
		return;

	pow_index last = pow_tree_find(tree, &pow->prevoted.hash);
	if (last == 0 || !pow_tree_descends(tree, at, last))
		pow->abandoned_height = pow->prevoted.height;
	pow->prevoted =
		(struct pow_checkpoint){entry->block.height, entry->hash};
	pow->prevote_task = pow_save_record(pow, out);
}

/* ---- the second round: signatures ---- */

/* True if this node is allowed to sign the block that a quorum has prevoted.
 * All higher blocks that this node prevoted must descend from that block, and
 * both the block and the engine's record of it must be on disk. */
static bool may_sign(const struct pow *pow)
{
	const struct pow_tree *tree = pow_tree_of(pow);
	pow_index at = pow_tree_find(tree, &pow->justified.hash);
	pow_index last = pow_tree_find(tree, &pow->prevoted.hash);
	if (pow->must_recover || at == 0 ||
		pow->justified_task > pow->saved_task ||
		pow_entry_at(tree, at)->save_task > pow->saved_task ||
		!pow_is_on_chain(pow, &pow->justified) ||
		!pow_is_voter(pow, &pow->config.self))
		return false;
	return pow->justified.height >= pow->prevoted.height ||
	       (pow->justified.height >= pow->abandoned_height && last != 0 &&
		       pow_tree_descends(tree, last, at));
}

static void emit_vote(struct pow *pow, struct effects *out,
	enum effect_type type, const struct pow_checkpoint *block)
{
	pow_index at = pow_tree_find(pow_tree_of(pow), &block->hash);
	if (at == 0)
		return;
	struct effect *effect = effects_add(out, type);
	effect->sign.height = block->height;
	effect->sign.hash = block->hash;
	effect->sign.state_root = pow_entry_of(pow, at)->state_root;
}

void pow_vote(struct pow *pow, struct effects *out)
{
	if (pow->best_justified.height > pow->justified.height)
		store_justified(pow, out, &pow->best_justified);
	if (pow->prevote_task != 0 && pow->prevote_task <= pow->saved_task) {
		emit_vote(pow, out, EFFECT_PREVOTE, &pow->prevoted);
		pow->prevote_task = 0;
	}
	if (pow->justified.height > pow->signed_block.height && may_sign(pow)) {
		pow->signed_block = pow->justified;
		emit_vote(pow, out, EFFECT_SIGN, &pow->justified);
	}
}

void pow_vote_again(struct pow *pow, struct effects *out)
{
	if (pow->prevote_task == 0 && pow->prevoted.height > pow->final &&
		pow_is_on_chain(pow, &pow->prevoted))
		emit_vote(pow, out, EFFECT_PREVOTE, &pow->prevoted);
	if (pow->justified.height > pow->final &&
		pow->justified.height == pow->signed_block.height &&
		may_sign(pow))
		emit_vote(pow, out, EFFECT_SIGN, &pow->justified);
}

/* Vote again after a lost disk, from the certified block on. Any block that
 * this node prevoted before the loss is below that one, or has no quorum of
 * prevotes. */
void pow_recovered(struct pow *pow, struct effects *out)
{
	CHECK(pow->must_recover);
	pow->must_recover = false;
	pow->prevoted = pow->signed_block = pow->certified;
	pow->abandoned_height = pow->certified.height;
	pow_save_record(pow, out);
}

/* A signed block can never become final if a quorum has prevoted a higher block
 * that does not descend from it. Then only blocks up to their last common
 * ancestor can be final. */
uint64_t pow_signed_height(const struct pow *pow)
{
	const struct pow_tree *tree = pow_tree_of(pow);
	uint64_t height = pow->signed_block.height;
	if (pow->must_recover)
		return UINT64_MAX;
	pow_index a = pow_tree_find(tree, &pow->signed_block.hash);
	pow_index b = pow_tree_find(tree, &pow->justified.hash);
	if (a != 0 && b != 0)
		height = pow_height_of(pow, pow_tree_fork(tree, a, b));
	if (pow->missing_certified.height > height)
		height = pow->missing_certified.height;
	return pow->certified.height > height ? pow->certified.height : height;
}
