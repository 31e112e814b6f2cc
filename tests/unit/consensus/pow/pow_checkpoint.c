/* tests/unit/consensus/pow/pow_checkpoint.c -- a node stays on the chain with
 * the final block, however much work another chain has. If it must leave a
 * chain that it cannot revert, it restarts. */
/* test: short */
#include "pow_world.h"

AROUND_EACH(world_open, world_close);

static void certify(const struct mined_block *block)
{
	world_quorum_vote(EVENT_CERTIFIED, block);
}

/* ---- finality ---- */

TEST(final_when_it_is_durable)
{
	world_make_chain(blocks, 4, NULL, INTERVAL, 0);
	world_announce_all(1, blocks, 4);
	world->slow_disk = true;
	certify(&blocks[1]);
	assert_int_equal(world->final, 0);
	world_saved();
	assert_int_equal(world->final, 2);
	world_restart(blocks, 4);
	assert_int_equal(world->final, 2);
}

TEST(a_secret_branch)
{
	static struct mined_block above[8];
	world_fork(5, 12);
	certify(&blocks[2]);
	assert_int_equal(world->final, 3);
	/* A branch without the final block is refused, whatever its work. */
	for (size_t i = 0; i < 12; i++)
		world_send_chain(2, POW_HEADERS, 12, &others[i], 1);
	assert_true(world_faults(ENGINE_FAULT_CHECKPOINT) > 0);
	assert_tip(&blocks[4]);
	/* A branch that begins at the final block is adopted. */
	world_make_chain(above, 4, &blocks[2], INTERVAL, 2);
	world_announce_all(2, above, 4);
	assert_tip(&above[3]);
}

TEST(the_lighter_branch_is_final)
{
	world_fork(6, 3);
	/* A quorum has signed a block that this node does not have yet. */
	certify(&others[1]);
	assert_int_equal(world->tip, 6);
	world_announce_all(2, others, 3);
	assert_int_equal(world->final, 2);
	assert_tip(&others[2]);
	/* The node does not return to the branch with more work. */
	world->now += 5000;
	world_announce_all(1, blocks, 6);
	assert_int_equal(world->tip, 3);
}

TEST(nothing_is_prevoted_while_the_final_block_is_unknown)
{
	world_make_chain(blocks, 6, NULL, INTERVAL, 0);
	world_make_chain(others, 3, NULL, INTERVAL, 1);
	certify(&others[1]);
	world_announce_all(1, blocks, 6);
	assert_int_equal(world->tip, 6);
	assert_int_equal(world->prevoted_count, 0);
	/* The final block is still missing after a restart, so the node
	 * prevotes nothing. */
	world_restart(blocks, 6);
	assert_int_equal(world->prevoted_count, 0);
}

TEST(old_branches_are_pruned)
{
	static struct mined_block chain[2];
	world_make_chain(others, 2, NULL, INTERVAL / 4, 1);
	world_announce_all(2, others, 2);
	world->now += 100000000;
	mine_block(&chain[0], NULL, INTERVAL, 1, 0);
	for (size_t i = 0; i < 600; i++) {
		world->now += 20;
		world_announce(1, &chain[i % 2]);
		mine_block(&chain[(i + 1) % 2], &chain[i % 2], INTERVAL, 1, 0);
	}
	const struct pow_tree *tree = pow_tree_of(world->pow);
	assert_int_equal(world->tip, 600);
	assert_true(tree->count <= POW_REORG_MAX + 2);
	assert_true(world->pow->bodies <= POW_BODIES_MAX);
	assert_int_equal(pow_tree_find(tree, &others[1].block.ref.hash), 0);
	assert_true(world->drops > 300);
}

/* A branch that the node left for one with more work may still become final.
 * Perhaps no other node has its blocks. So the node must keep them, also after
 * a restart. */
TEST(returns_to_an_earlier_branch)
{
	world_fork(4, 6);
	world_restart(blocks, 4);
	world_announce_all(2, others, 6);
	assert_int_equal(world->tip, 6);
	assert_int_equal(world->kept_to, 4);
	certify(&blocks[1]);
	assert_int_equal(world->tip, 4);
	assert_int_equal(world->final, 2);
	assert_true(hash_equal(&world->chain[4], &blocks[3].block.ref.hash));
}

/* A node requests a final block from a peer if it has dropped the block. */
TEST(a_dropped_final_block_is_fetched)
{
	world_fork(4, 6);
	world_announce_all(2, others, 6);
	world->invalid = blocks[1].block.ref.hash;
	world->invalid_err = ERR_NOT_FOUND;
	certify(&blocks[1]);
	assert_int_equal(world->tip, 1);
	const struct sent *asked = world_last_sent(POW_GETDATA, 1);
	assert_non_null(asked);
	assert_int_equal(asked->message.heights[0], 2);
	world->invalid = NETWORK;
	world_send_chain(1, POW_BODY, 0, &blocks[1], 1);
	assert_int_equal(world->tip, 4);
	assert_int_equal(world->final, 2);
	assert_int_equal(world_faults(ENGINE_FAULT_INVALID), 0);
}

/* ---- mining far above the final block ---- */

TEST(nobody_mines_far_ahead_of_what_is_final)
{
	const size_t most = 2 + (POW_REORG_MAX - 2) / 2;
	static struct mined_block chain[POW_REORG_MAX];
	time_ms before = 0;

	world->now += 100000000;
	world_make_chain(chain, POW_REORG_MAX, NULL, INTERVAL, 0);

	for (size_t i = 0; i < POW_REORG_MAX; i++) {
		world->now += 10;
		world_announce(1, &chain[i]);
		assert_int_equal(world->tip, i + 1);
		assert_int_equal(world->job,
			i + 1 <= most ? EFFECT_PROPOSE : EFFECT_CANCEL_JOB);
		if (i + 1 <= most)
			continue;

		/* Mining waits longer, the further the final block is
		 * behind. */
		time_ms wait = world->pow->mine_at - world->now;
		assert_true(wait >= before && wait >= INTERVAL / 2);
		before = wait;
	}
	assert_true(before > 10000 * INTERVAL);

	/* Mining slows down, but never stops. */
	world->now = world->pow->mine_at - 1;
	world_wait(0);
	assert_int_equal(world->job, EFFECT_CANCEL_JOB);
	assert_true(world->timer_at <= world->pow->mine_at);
	world_wait(1);
	assert_int_equal(world->job, EFFECT_PROPOSE);
}

/* Let peer 1 announce POW_REORG_MAX blocks. Return the third last of them. */
static const struct mined_block *announce_long_chain(void)
{
	static struct mined_block chain[POW_REORG_MAX];
	world->now += 100000000;
	world_make_chain(chain, POW_REORG_MAX, NULL, INTERVAL, 0);
	for (size_t i = 0; i < POW_REORG_MAX; i++) {
		world->now += 10;
		world_announce(1, &chain[i]);
	}
	return &chain[POW_REORG_MAX - 3];
}

TEST(what_becomes_final_is_mined_on_at_once)
{
	const struct mined_block *block = announce_long_chain();
	assert_int_equal(world->job, EFFECT_CANCEL_JOB);
	certify(block);
	assert_int_equal(world->final, POW_REORG_MAX - 2);
	assert_int_equal(world->job, EFFECT_PROPOSE);
}

/* Mining also waits if the ledger can no longer revert to the final block. */
TEST(nobody_mines_what_cannot_be_reverted)
{
	const size_t late = 2 + POW_LAG;
	world->now += 100000000;
	world_make_chain(blocks, late + 1, NULL, INTERVAL, 0);
	world->undo_limit = 1;
	for (size_t i = 0; i <= late; i++) {
		assert_int_equal(world->job, EFFECT_PROPOSE);
		world->now += 10;
		world_announce(1, &blocks[i]);
	}
	assert_int_equal(world->job, EFFECT_CANCEL_JOB);
	assert_true(world->pow->mine_at > world->now + 10000 * INTERVAL);
	certify(&blocks[0]);
	assert_int_equal(world->final, 1);
	assert_int_equal(world->job, EFFECT_PROPOSE);
}

/* With depth 0 nodes sign no blocks, so mining waits for no final block. */
TEST(without_checkpoints_nobody_waits)
{
	world->rules.depth = 0;
	world_begin();
	(void)announce_long_chain();
	assert_int_equal(world->tip, POW_REORG_MAX);
	assert_int_equal(world->job, EFFECT_PROPOSE);
}

/* The engine never reverts further than the ledger can. */
TEST(no_further_back_than_the_ledger_reaches)
{
	world_make_chain(blocks, 7, NULL, INTERVAL, 0);
	world_make_chain(others, 9, NULL, INTERVAL, 1);
	world_announce_all(1, blocks, 6);
	world_announce_all(2, others, 6);
	world->undo_limit = 2;
	world_announce(1, &blocks[6]);
	world_announce_all(2, others + 6, 3);
	assert_int_equal(world->tip, 7);
	assert_int_equal(world->reverts, 0);
	world_make_chain(others, 6, &blocks[1], INTERVAL, 2);
	world_announce_all(2, others, 6);
	assert_int_equal(world->tip, 8);
	assert_int_equal(world->reverts, 1);
}

/* The node has changed to a branch with an invalid block. The ledger can no
 * longer revert to the old branch, so the node stays on the valid blocks. */
TEST(no_way_back_from_an_invalid_branch)
{
	world_fork(3, 5);
	world->invalid = others[2].block.ref.hash;
	for (size_t i = 4; i > 0; i--)
		others[i].block.whole = false;
	world_send_chain(2, POW_HEADERS, 5, others, 5);
	for (size_t i = 1; i < 5; i++) {
		others[i].block.whole = true;
		world->undo_limit = i >= 3 ? 2 : 0;
		world_send_chain(2, POW_BODY, 5, &others[i], 1);
	}
	assert_int_equal(world->reverts, 1);
	assert_tip(&others[1]);
	assert_int_equal(world->job, EFFECT_PROPOSE);
}

/* ---- forks too deep to revert ---- */

/* A quorum has signed another branch. The ledger cannot revert to the block
 * where that branch begins, but the node still has this block, and restarts
 * from it. */
TEST(a_checkpoint_too_deep_to_undo)
{
	const size_t fork = 35, late = 40;

	world_make_chain(blocks, late, NULL, INTERVAL, 0);
	world_make_chain(others, 2, &blocks[fork - 1], INTERVAL, 1);
	world_announce_all(1, blocks, late - 1);
	world_announce_all(2, others, 2);
	world->undo_limit = late - 1;

	/* With a slow disk, the node drops the branch's parent block later. */
	world->slow_disk = true;
	world_announce(1, &blocks[late - 1]);
	assert_int_equal(world->tip, late);

	certify(&others[0]);
	assert_int_equal(world->reverts, 0);
	assert_int_equal(world->replays, 1);
	assert_int_equal(world->replay_height, fork);

	world->undo_limit = 0;
	world->slow_disk = false;
	world_restart(blocks, fork);
	world_announce_all(2, others, 2);
	assert_int_equal(world->final, fork + 1);
	assert_int_equal(world->tip, fork + 2);
	assert_int_equal(world->replays, 1);
}

/* Let peer 2 send a header of the branch `others`. The node does not have the
 * header's parent. */
static void answer_from_others(void)
{
	world_send_chain(2, POW_HEADERS, 9, &others[4], 1);
}

/* The branch `others` begins at block 1. Make that block final, and extend the
 * chain until the node drops it from its tree. */
static void drop_branch(void)
{
	world_make_chain(blocks, 9, NULL, INTERVAL, 0);
	world_make_chain(others, 8, &blocks[0], INTERVAL, 1);
	world_announce_all(1, blocks, 3);
	certify(&blocks[0]);
	assert_int_equal(world->final, 1);
	world->undo_limit = 5;
	world_announce_all(1, blocks + 3, 6);
}

/* Let a quorum sign a block of the branch `others`. */
static void go_astray(void)
{
	drop_branch();
	certify(&others[2]);
}

TEST(a_checkpoint_on_a_dropped_branch)
{
	go_astray();
	answer_from_others();
	assert_int_equal(world->replays, 0);
	world->now += POW_DEEP_FORK_MS;
	answer_from_others();
	assert_int_equal(world->replays, 1);
	assert_int_equal(world->replay_height, 1);
	world->undo_limit = 0;
	world_restart(blocks, 1);
	assert_int_equal(world->final, 1);
	world_announce_all(2, others, 8);
	assert_int_equal(world->final, 4);
	assert_tip(&others[7]);
}

/* After a crash the node still restarts from the final block. Its saved record
 * has the final height, and the block that a quorum has signed. */
TEST(a_checkpoint_on_a_dropped_branch_after_a_crash)
{
	go_astray();
	world_restart(blocks, 9);
	assert_int_equal(world->final, 1);
	assert_int_equal(world->pow->missing_certified.height, 4);
	world->undo_limit = 5;
	mine_block(&blocks[9], &blocks[8], INTERVAL, 1, 0);
	world_announce(1, &blocks[9]);
	answer_from_others();
	world->now += POW_DEEP_FORK_MS;
	answer_from_others();
	assert_int_equal(world->replays, 1);
	assert_int_equal(world->replay_height, 1);
}

/* The saved record says that block 3 is final. But the log has lost that block,
 * and later has another one at this height. So no block is final. */
TEST(a_final_block_is_cut_off_and_replaced)
{
	world_make_chain(blocks, 5, NULL, INTERVAL, 0);
	world_make_chain(others, 5, &blocks[1], INTERVAL, 1);
	world_announce_all(1, blocks, 3);
	certify(&blocks[2]);
	certify(&blocks[4]); /* block 5 has not arrived yet */
	assert_int_equal(world->final, 3);
	world_restart(blocks, 2);
	assert_int_equal(world->final, 0);
	world_announce(2, &others[0]);
	assert_int_equal(world->tip, 3);
	blocks[2] = others[0];
	world_restart(blocks, 3);
	assert_int_equal(world->final, 0);
}

/* A node does not restart if it has all signed blocks, or while its own chain
 * grows. */
TEST(no_restart_without_need)
{
	static struct mined_block more[4];
	drop_branch();
	world_make_chain(more, 4, &blocks[8], INTERVAL, 0);
	world->now += POW_DEEP_FORK_MS;
	answer_from_others();
	assert_int_equal(world->replays, 0);
	/* This block is signed, but has not arrived yet. */
	certify(&more[3]);
	world->now += 10 * POW_DEEP_FORK_MS;
	world_wait(0);
	assert_int_equal(world->replays, 0);
	for (size_t i = 0; i < 4; i++) {
		answer_from_others();
		world->now += POW_DEEP_FORK_MS - 1;
		world_announce(1, &more[i]);
	}
	assert_int_equal(world->replays, 0);
	assert_int_equal(world->final, 13);
}
