/* consensus/pow/chain.c -- move to the best chain (best.c): connect, revert and
 * remove blocks. */
#include "consensus/pow/chain.h"

#include "base/check.h"
#include "consensus/pow/best.h"
#include "consensus/pow/checkpoint.h"
#include "consensus/pow/mined_header.h"
#include "consensus/pow/peer.h"
#include "consensus/pow/send.h"
#include "consensus/pow/votes.h"

/* ---- the body store ---- */

/* Mark this block and its descendants as ready to connect, as far as their
 * bodies are here. */
static void spread_ready(struct pow *pow, pow_index from)
{
	struct pow_tree *tree = pow_tree_of(pow);
	pow_index at = from;
	while (at != 0) {
		struct pow_entry *entry = pow_entry_at(tree, at);
		if (!entry->ready && (entry->body || entry->logged) &&
			pow_entry_at(tree, entry->parent)->ready) {
			entry->ready = true;
			entry->ready_order = ++pow->ready_count;
		}
		at = pow_tree_next(tree, from, at, entry->ready);
	}
}

/* Set the same flag on a block and all its descendants. */
enum mark_kind { MARK_INVALID, MARK_UNREADY, MARK_DEAD };
static void mark_below(struct pow *pow, pow_index from, enum mark_kind mark)
{
	struct pow_tree *tree = pow_tree_of(pow);
	for (pow_index at = from; at != 0;
		at = pow_tree_next(tree, from, at, true)) {
		struct pow_entry *entry = pow_entry_at(tree, at);
		switch (mark) {
		case MARK_INVALID:
			entry->invalid = true;
			break;
		case MARK_UNREADY:
			entry->ready = false;
			break;
		case MARK_DEAD:
			entry->dead = true;
			break;
		}
	}
}

void pow_drop_body(struct pow *pow, struct effects *out, pow_index at)
{
	struct pow_entry *entry = pow_entry_of(pow, at);
	if (!entry->body)
		return;
	effects_add(out, EFFECT_DROP)->drop.hash = entry->hash;
	entry->body = false;
	pow->bodies--;
	if (!entry->logged)
		mark_below(pow, at, MARK_UNREADY);
}

/* True if a full body store drops the body of `a` before that of `b`. Blocks in
 * the log come first, then those that the best chain does not need, the ones
 * with the least total work before others. Of the needed ones, the highest is
 * dropped, because it is connected last. */
static bool is_dropped_before(const struct pow_tree *tree, const bool *needed,
	pow_index a, pow_index b)
{
	const struct pow_entry *x = pow_entry_at(tree, a);
	const struct pow_entry *y = pow_entry_at(tree, b);
	int order = number_compare(&x->work, &y->work);
	if (x->logged != y->logged)
		return x->logged;
	if (!x->logged && needed[a] != needed[b])
		return needed[b];
	return x->logged || !needed[a] ? order < 0 : order > 0;
}

/* Make room for the body of `at`. Return false if all others matter more. */
static bool make_room(struct pow *pow, struct effects *out, pow_index at)
{
	const struct pow_tree *tree = pow_tree_of(pow);
	bool needed[POW_TREE_MAX + 1] = {false};
	pow_index drop = at;

	if (pow->bodies < POW_BODIES_MAX)
		return true;

	for (pow_index on = pow_best_header(pow); on != 0;
		on = pow_entry_at(tree, on)->parent)
		needed[on] = true;

	for (pow_index i = 1; i <= tree->highest; i++) {
		const struct pow_entry *entry = &tree->entries[i];
		if (entry->used && entry->body && i != pow->connecting &&
			is_dropped_before(tree, needed, i, drop))
			drop = i;
	}

	if (drop != at)
		pow_drop_body(pow, out, drop);
	return drop != at;
}

void pow_keep_body(struct pow *pow, struct effects *out, pow_index at,
	const struct engine_block *block)
{
	struct pow_entry *entry = pow_entry_of(pow, at);
	entry->asked = false;
	if (entry->body || entry->logged || entry->invalid || entry->dead ||
		!make_room(pow, out, at))
		return;
	effects_add(out, EFFECT_KEEP)->keep.block = block;
	entry->body = true;
	entry->ignored_until = 0;
	pow->bodies++;
	spread_ready(pow, at);
}

/* ---- moving to the best chain ---- */

/* Return the height of the highest block above the fork that is not in the
 * body store, or else the fork's height. After a restart, blocks are in the log
 * only. */
static uint64_t last_unstored(const struct pow *pow, pow_index fork)
{
	const struct pow_tree *tree = pow_tree_of(pow);
	pow_index at = pow->active;
	while (at != fork && pow_entry_at(tree, at)->body)
		at = pow_entry_at(tree, at)->parent;
	return pow_height_of(pow, at);
}

/* Revert the chain to the fork. Put the reverted blocks in the body store, as
 * far as there is room, because this node may have signed one of them and may
 * have to return to it. */
static void revert(struct pow *pow, struct effects *out, pow_index fork)
{
	struct pow_tree *tree = pow_tree_of(pow);
	uint64_t height = pow_height_of(pow, fork);
	uint64_t depth = pow_height_of(pow, pow->active) - height;
	uint64_t room = POW_BODIES_MAX - pow->bodies;
	uint64_t keep_to = last_unstored(pow, fork);

	CHECK(height >= pow->final && pow->bodies <= POW_BODIES_MAX);
	if (keep_to > height + room)
		keep_to = height + room;

	struct effect *effect = effects_add(out, EFFECT_REVERT);
	effect->revert.height = height;
	effect->revert.keep_to = keep_to;

	pow->mining_stats.reverts++;
	if (depth > pow->mining_stats.deepest)
		pow->mining_stats.deepest = depth;

	while (pow->active != fork) {
		struct pow_entry *entry = pow_entry_at(tree, pow->active);
		bool kept = !entry->body && entry->block.height <= keep_to;
		entry->logged = false;
		entry->body = entry->body || kept;
		pow->bodies += kept;
		if (!entry->body)
			mark_below(pow, pow->active, MARK_UNREADY);
		pow->active = entry->parent;
	}
}

static void request_block(struct pow *pow, struct effects *out)
{
	const struct pow_entry *tip = pow_entry_of(pow, pow->active);
	struct pow_field field = {
		.bits = pow_next_bits(&pow->config.pow, &tip->block),
	};
	struct effect *effect = effects_add(out, EFFECT_PROPOSE);
	pow->mine_at = 0;
	effect->job.task = ++pow->build_task;
	effect->job.height = tip->block.height + 1;
	effect->job.hash = tip->hash;
	effect->job.field_size = POW_FIELD_SIZE;
	effect->job.member_free = true;
	pow_field_put(effect->job.field, &field);
}

/* Return how long to wait before mining the next block, in ms.
 *
 * Two branches that split more than POW_REORG_MAX blocks ago, or further back
 * than the ledger can revert, can never join again. So no node should mine that
 * many blocks alone. Once about half of POW_REORG_MAX blocks are not final, a
 * node waits before it mines the next one, and the wait doubles every few
 * blocks. If the ledger can no longer be reverted to the final block, the
 * longest wait applies at once. Miners that were cut off for a night, or whose
 * blocks come faster than the network delivers them, can then still agree on
 * one chain. Without its signers a chain becomes slow, but it does not stop.
 */
static time_ms mining_delay(const struct pow *pow)
{
	uint64_t depth = pow->config.pow.depth;
	uint64_t half = (POW_REORG_MAX - depth) / 2;
	uint64_t unfinal = pow_height_of(pow, pow->active) - pow->final;
	uint64_t doublings = POW_DOUBLINGS_MAX;

	if (depth == 0 || unfinal <= depth + POW_LAG)
		return 0;
	if (pow->undo_limit <= pow->final) {
		if (unfinal <= depth + half)
			return 0;
		doublings = (unfinal - depth - half) * POW_DOUBLINGS_MAX / half;
	}

	if (doublings > POW_DOUBLINGS_MAX)
		doublings = POW_DOUBLINGS_MAX;
	time_ms wait = pow->config.pow.interval_ms << doublings;
	/* The random part keeps miners from resuming all at once. */
	return wait / 2 + (time_ms)(pow->random % (uint64_t)wait);
}

static void pause_mining(struct pow *pow, struct effects *out, time_ms wait)
{
	effects_add(out, EFFECT_CANCEL_JOB);
	pow->build_task++;
	pow->mine_at = pow->now + wait;
}

/* The best chain is connected: vote, mine on its tip, and announce it. */
static void on_best_tip(struct pow *pow, struct effects *out)
{
	const struct hash *tip = &pow_entry_of(pow, pow->active)->hash;

	pow->connect_count = 0;
	pow_finalise(pow, out);
	pow_prevote(pow, out);

	time_ms wait = mining_delay(pow);
	if (hash_equal(&pow->mined_parent, tip) && pow->build_task > 0) {
		if (pow->mine_at > 0 && (wait == 0 || pow->now >= pow->mine_at))
			request_block(pow, out);
		return;
	}

	pow->mined_parent = *tip;
	if (wait > 0)
		pause_mining(pow, out, wait);
	else
		request_block(pow, out);
	pow_announce_tip(pow, out, false);
}

static bool may_stay(const struct pow *pow)
{
	const struct pow_tree *tree = pow_tree_of(pow);
	pow_index needed = pow_required_block(pow);
	return !pow_entry_at(tree, pow->active)->dead &&
	       (needed == 0 || pow_tree_descends(tree, pow->active, needed));
}

/* True if the branch of `best` splits from the chain below the lowest height to
 * which the ledger can be reverted. Then the branch is given up. But return
 * false if the chain must go through it, because a quorum has prevoted or
 * signed one of its blocks: the node then restarts (pow_replay). */
static bool is_too_deep(struct pow *pow, pow_index best, pow_index fork)
{
	const struct pow_tree *tree = pow_tree_of(pow);
	uint64_t height = pow_height_of(pow, fork);
	if (height >= pow->undo_limit || !may_stay(pow))
		return false;
	mark_below(pow, pow_tree_ancestor(tree, best, height + 1), MARK_DEAD);
	pow->has_dead = true;
	return true;
}

void pow_advance(struct pow *pow, struct effects *out)
{
	struct pow_tree *tree = pow_tree_of(pow);

	if (pow->connecting != 0 || pow->repair_task > pow->saved_task ||
		pow->save_task - pow->saved_task >= POW_SAVES_MAX)
		return;

	pow_index best = pow_find_best(pow, pow_required_block(pow), true);
	CHECK(best != 0);
	const struct pow_entry *from = pow_entry_at(tree, pow->active);
	const struct pow_entry *to = pow_entry_at(tree, best);

	/* Equal work is no reason to leave the current chain. */
	if (best == pow->active ||
		(may_stay(pow) &&
			number_compare(&to->work, &from->work) <= 0)) {
		on_best_tip(pow, out);
		return;
	}

	if (pow->connect_count >= POW_CONNECT_ROUND) {
		pow->more_to_do = true;
		return;
	}

	pow_index fork = pow_tree_fork(tree, pow->active, best);
	if (is_too_deep(pow, best, fork)) {
		pow->more_to_do = true;
		return;
	}
	if (pow_height_of(pow, fork) < pow->undo_limit) {
		pow_replay(pow, out, pow_height_of(pow, fork));
		return;
	}

	if (fork != pow->active)
		revert(pow, out, fork);
	if (fork == best) {
		on_best_tip(pow, out);
		return;
	}

	pow_index next =
		pow_tree_ancestor(tree, best, pow_height_of(pow, fork) + 1);
	struct effect *effect = effects_add(out, EFFECT_CONNECT);
	effect->connect.hash = pow_entry_at(tree, next)->hash;
	effect->connect.height = pow_height_of(pow, next);
	pow->connecting = next;
	pow->connect_count++;
}

void pow_connected(
	struct pow *pow, struct effects *out, const struct event *event)
{
	pow_index at = pow->connecting;
	struct pow_entry *entry = pow_entry_of(pow, at);
	CHECK(at != 0 && hash_equal(&entry->hash, &event->connected.hash));
	pow->connecting = 0;

	if (event->connected.err == ERR_NOT_FOUND) {
		pow_drop_body(pow, out, at); /* request the body again */
		return;
	}
	if (event->connected.err != ERR_OK) {
		mark_below(pow, at, MARK_INVALID);
		pow_fault(pow, out, entry->from - 1, ENGINE_FAULT_INVALID,
			entry->block.height, &entry->hash);
		pow_drop_body(pow, out, at);
		pow->has_dead = true;
		return;
	}

	pow->active = at;
	pow->deep_fork_at = 0;
	pow->undo_limit = event->connected.undo_limit;
	entry->logged = true;

	pow->member_count = event->connected.member_count;
	for (size_t i = 0; i < pow->member_count; i++)
		pow->members[i] = event->connected.members[i];
	pow_follow_members(pow);

	entry->save_task = ++pow->save_task;
	pow->saving = (struct engine_block){.ref.hash = entry->hash};
	pow->saving.ref.header.height = entry->block.height;
	struct effect *effect = effects_add(out, EFFECT_SAVE);
	effect->save.task = entry->save_task;
	effect->save.blocks = &pow->saving;
	effect->save.block_count = 1;
}

/* ---- removing blocks that cannot win ---- */

/* Mark all branches that the certified block excludes, so that they are
 * removed. */
static void mark_dead(struct pow *pow)
{
	struct pow_tree *tree = pow_tree_of(pow);
	pow_index certified = pow_tree_find(tree, &pow->certified.hash);
	if (certified == 0)
		return;

	/* Mark each branch that leaves the path from the root to the certified
	 * block. */
	for (pow_index on = certified; on != tree->root;
		on = pow_entry_at(tree, on)->parent) {
		pow_index parent = pow_entry_at(tree, on)->parent;
		for (pow_index child = pow_entry_at(tree, parent)->first_child;
			child != 0;
			child = pow_entry_at(tree, child)->next_sibling) {
			if (child != on)
				mark_below(pow, child, MARK_DEAD);
		}
	}

	pow->has_dead = true;
}

/* Accept that a quorum has signed this block. From now on, the chain must go
 * through this block. A branch without this block is refused, even if it has
 * more work. */
void pow_certified(struct pow *pow, struct effects *out, uint64_t height,
	const struct hash *hash)
{
	struct pow_tree *tree = pow_tree_of(pow);
	if (height <= pow->certified.height)
		return;

	pow_index at = pow_tree_find(tree, hash);
	if (at == 0) {
		if (height > pow->missing_certified.height) {
			pow->missing_certified =
				(struct pow_checkpoint){height, *hash};
			pow_save_record(pow, out);
		}
		return;
	}

	if (pow_height_of(pow, at) != height || pow_entry_at(tree, at)->dead ||
		pow_entry_at(tree, at)->invalid)
		return;

	pow->certified = (struct pow_checkpoint){height, *hash};
	if (pow->missing_certified.height <= height)
		pow->missing_certified = (struct pow_checkpoint){0};
	mark_dead(pow);
	pow_justify_final(pow);
	pow->certified_task = pow_save_record(pow, out);
}

/* Return the height that the tree's root should have: the final height, or the
 * lowest height to which a reorganisation can go back, whichever is higher. */
static uint64_t root_height(const struct pow *pow)
{
	uint64_t tip = pow_height_of(pow, pow->active);
	uint64_t deepest = tip > POW_REORG_MAX ? tip - POW_REORG_MAX : 0;
	if (deepest < pow->undo_limit)
		deepest = pow->undo_limit;
	/* Keep the highest block that a quorum has prevoted in the tree,
	 * because the votes need it. */
	if (pow->justified.height > pow->final &&
		pow->justified.height < deepest && pow_required_block(pow) != 0)
		deepest = pow->justified.height;
	return pow->final > deepest ? pow->final : deepest;
}

static size_t sweep_dead(struct pow *pow, struct effects *out, size_t limit)
{
	struct pow_tree *tree = pow_tree_of(pow);
	size_t swept = 0;
	for (size_t i = 1; i <= tree->highest && swept < limit; i++) {
		const struct pow_entry *entry = &tree->entries[i];
		if (!entry->used || !entry->dead || entry->first_child != 0 ||
			entry->logged || (pow_index)i == pow->connecting)
			continue;
		pow_drop_body(pow, out, (pow_index)i);
		pow_tree_remove(tree, (pow_index)i);
		swept++;
	}
	return swept;
}

/* Move the tree's root up by one block. Branches that do not go through the new
 * root can never win any more, so they are removed first. */
static bool advance_root(struct pow *pow, struct effects *out)
{
	struct pow_tree *tree = pow_tree_of(pow);
	uint64_t height = pow_height_of(pow, tree->root);
	if (height >= root_height(pow))
		return false;

	pow_index next = pow_tree_ancestor(tree, pow->active, height + 1);
	bool alone = true;
	for (pow_index child = pow_entry_at(tree, tree->root)->first_child;
		child != 0; child = pow_entry_at(tree, child)->next_sibling) {
		if (child == next)
			continue;
		mark_below(pow, child, MARK_DEAD);
		alone = false;
	}

	if (!alone) {
		pow->has_dead = true;
		return false;
	}

	pow_drop_body(pow, out, tree->root);
	pow_tree_advance(tree, next);
	return true;
}

void pow_sweep(struct pow *pow, struct effects *out)
{
	size_t left = POW_SWEEP_ROUND;

	if (pow->connecting != 0)
		return;
	while (left-- > 0) {
		if (pow->has_dead) {
			size_t swept = sweep_dead(pow, out, left + 1);
			left -= swept > left ? left : swept;
			/* Removing a leaf may turn its parent into a leaf:
			 * search again. */
			pow->has_dead = swept > 0;
		} else if (!advance_root(pow, out) && !pow->has_dead) {
			return;
		}
	}
	pow->more_to_do = true;
}
