/* tests/unit/consensus/pow/pow_votes.c -- the two rounds of votes (prevote a
 * block, then sign it), and the three rules that each voter keeps
 * (consensus/pow/votes.c). */
/* test: short */
#include "pow_world.h"

AROUND_EACH(world_open, world_close);

static void justify(const struct mined_block *block)
{
	world_quorum_vote(EVENT_JUSTIFIED, block);
}

static void assert_latest(const struct pow_checkpoint votes[64], size_t count,
	const struct mined_block *block)
{
	assert_true(count > 0);
	const struct pow_checkpoint *vote = &votes[(count - 1) % 64];
	assert_int_equal(vote->height, block->past.height);
	assert_true(hash_equal(&vote->hash, &block->block.ref.hash));
}

static void assert_prevoted(const struct mined_block *block)
{
	assert_latest(world->prevotes, world->prevoted_count, block);
}

static void assert_signed(const struct mined_block *block)
{
	assert_latest(world->signs, world->signed_count, block);
}

/* ---- votes wait for the disk ---- */

TEST(prevotes_at_depth_what_is_durable)
{
	world_make_chain(blocks, 4, NULL, INTERVAL, 0);
	world->slow_disk = true;
	world_announce_all(1, blocks, 3);
	assert_int_equal(world->pow->prevoted.height, 0);
	world_saved(); /* the blocks are durable now */
	assert_int_equal(world->pow->prevoted.height, 1);
	assert_int_equal(world->prevoted_count, 0);
	world_saved(); /* the vote is durable now */
	assert_prevoted(&blocks[0]);
	world->slow_disk = false;
	world_announce(1, &blocks[3]);
	assert_prevoted(&blocks[1]);
	assert_int_equal(world->signed_count, 0);
}

TEST(signs_what_is_justified_and_durable)
{
	world_make_chain(blocks, 5, NULL, INTERVAL, 0);
	world_announce_all(1, blocks, 5);
	world->slow_disk = true;
	justify(&blocks[1]);
	assert_int_equal(world->signed_count, 0);
	world_saved();
	assert_signed(&blocks[1]);
	/* Block 1 becomes final with block 2, and needs no signature. */
	justify(&blocks[0]);
	world_saved();
	assert_int_equal(world->signed_count, 1);
}

TEST(after_a_pause_only_the_newest_are_prevoted)
{
	world_make_chain(blocks, 12, NULL, INTERVAL, 0);
	world_send_chain(1, POW_HEADERS, 12, blocks, 12);
	assert_int_equal(world->tip, 12);
	assert_int_equal(world->prevoted_count, POW_PREVOTE_BACK + 1);
	assert_prevoted(&blocks[9]);
}

/* ---- rule 1: prevote each height once ---- */

TEST(prevotes_a_height_once)
{
	world_fork(4, 6);
	assert_prevoted(&blocks[1]);
	world_restart(blocks, 4);
	world_announce_all(2, others, 6);
	assert_int_equal(world->tip, 6);
	assert_int_equal(world->prevotes[0].height, 3);
	assert_prevoted(&others[3]);
	assert_int_equal(world->prevoted_count, 2);
}

/* ---- rule 2: after a quorum prevoted a block, prevote only descendants ----
 */

TEST(a_justified_block_outweighs_work)
{
	world_fork(4, 9);
	justify(&blocks[1]);
	world_announce_all(2, others, 9);
	assert_int_equal(world->tip, 4);
	assert_prevoted(&blocks[1]);
	/* After a restart the node still stays on the prevoted branch. */
	world_restart(blocks, 4);
	world_announce_all(2, others, 9);
	assert_int_equal(world->tip, 4);
	/* If a quorum prevotes a higher block of another branch, the node is
	 * allowed to change to that branch. */
	justify(&others[2]);
	assert_int_equal(world->tip, 9);
	assert_prevoted(&others[6]);
}

/* The log has lost the block that a quorum prevoted. The node returns to that
 * block as soon as a peer sends it, even from a branch with more work. */
TEST(a_justified_block_comes_back_to_the_log)
{
	world_fork(4, 6);
	justify(&blocks[1]);
	world_restart(blocks, 0);
	world_announce_all(2, others, 6);
	assert_int_equal(world->tip, 6);
	assert_int_equal(world->prevoted_count, 0);
	world_announce_all(1, blocks, 4);
	assert_tip(&blocks[3]);
}

/* The proof that a quorum prevoted a block arrives before the block. The node
 * requests this block before those of a branch with more work. */
TEST(a_justified_block_is_fetched)
{
	world_fork(6, 3);
	justify(&others[1]);
	for (size_t i = 0; i < 3; i++)
		others[i].block.whole = false;
	world_send_chain(2, POW_HEADERS, 3, others, 3);
	assert_int_equal(world->tip, 6);
	const struct sent *asked = world_last_sent(POW_GETDATA, 2);
	assert_non_null(asked);
	assert_int_equal(asked->message.heights_count, 3);
	for (size_t i = 0; i < 3; i++)
		others[i].block.whole = true;
	world_send_chain(2, POW_BODY, 3, others, 3);
	assert_int_equal(world->tip, 3);
	assert_int_equal(world->pow->justified.height, 2);
}

/* ---- rule 3: sign no block outside the branch that this node prevoted ---- */

TEST(signs_nothing_beside_what_it_prevoted)
{
	world_fork(7, 12);
	assert_prevoted(&blocks[4]);
	world_announce_all(2, others, 8);
	assert_prevoted(&others[5]);
	/* The node prevoted height 5 of the other branch, so it must not sign
	 * height 4 of this one. */
	justify(&others[3]);
	world_wait(5 * INTERVAL);
	assert_int_equal(world->signed_count, 0);
	world_restart(others, 8);
	world_wait(5 * INTERVAL);
	assert_int_equal(world->signed_count, 0);
	world_announce_all(2, others + 8, 4);
	assert_prevoted(&others[9]);
	justify(&others[6]);
	assert_signed(&others[6]);
}

/* ---- votes are repeated, because they may be lost ---- */

TEST(votes_are_repeated_until_the_block_is_final)
{
	world_make_chain(blocks, 4, NULL, INTERVAL, 0);
	world_announce_all(1, blocks, 4);
	justify(&blocks[1]);
	size_t prevoted = world->prevoted_count, signs = world->signed_count;
	world_wait(5 * INTERVAL);
	assert_int_equal(world->prevoted_count, prevoted + 1);
	assert_int_equal(world->signed_count, signs + 1);
	assert_signed(&blocks[1]);
	world_restart(blocks, 4);
	world_wait(5 * INTERVAL);
	assert_signed(&blocks[1]);
	world_quorum_vote(EVENT_CERTIFIED, &blocks[1]);
	signs = world->signed_count;
	world_wait(5 * INTERVAL);
	assert_int_equal(world->signed_count, signs);
}

/* ---- more lying nodes than the network tolerates ---- */

TEST(a_final_block_beside_the_justified_one)
{
	world_fork(6, 8);
	justify(&blocks[3]);
	world_announce_all(2, others, 8);
	world_quorum_vote(EVENT_CERTIFIED, &others[1]);
	assert_int_equal(world->final, 2);
	assert_int_equal(world->tip, 8);
	assert_prevoted(&others[5]);
}

/* ---- a restart without the record ---- */

/* The record is lost, but the index has the final height. The node votes on
 * from there, without new blocks: miners may be waiting until something is
 * final. */
TEST(a_lost_record)
{
	world_make_chain(blocks, 12, NULL, INTERVAL, 0);
	world->record_size = 0;
	world->index_final = 8;
	world_restart(blocks, 12);
	assert_int_equal(world->final, 8);
	world_wait(0);
	assert_int_equal(world->prevotes[0].height, 9);
	assert_prevoted(&blocks[9]);
	world_quorum_vote(EVENT_CERTIFIED, &blocks[9]);
	assert_int_equal(world->final, 10);
}
