/* tests/unit/consensus/pow/pow_read.c -- voters confirm a read by naming the
 * highest block that they have signed. Without a majority the read fails. */
/* test: short */
#include "pow_world.h"

static void open_final_3(void)
{
	world_open();
	world_fork(5, 0);
	world_quorum_vote(EVENT_CERTIFIED, &blocks[2]);
	assert_int_equal(world->final, 3);
}

AROUND_EACH(open_final_3, world_close);

static void ask(void)
{
	struct event event = {.type = EVENT_READ};
	event.read.task = 1;
	world_step(&event);
}

static uint64_t round_asked(size_t who)
{
	const struct sent *sent = world_last_sent(POW_READ, who);
	assert_non_null(sent);
	return sent->message.heights[0];
}

static void reply(size_t who, uint64_t round, uint64_t height)
{
	struct pow_message message = {
		.kind = POW_READ_REPLY, .heights_count = 2};
	message.heights[0] = round;
	message.heights[1] = height;
	world_receive(who, &message, NULL, 0);
}

/* The voters name a block that is not final on this node yet. The read waits
 * until that block is final. */
TEST(a_newer_block_is_waited_for)
{
	ask();
	for (size_t who = 1; who < PEERS; who++)
		reply(who, round_asked(who), 4);
	assert_int_equal(world->reads_confirmed, 0);
	world_quorum_vote(EVENT_CERTIFIED, &blocks[3]);
	assert_int_equal(world->reads_confirmed, 1);
}

TEST(an_old_answer_confirms_nothing)
{
	ask();
	uint64_t round = round_asked(1);
	for (size_t who = 1; who < PEERS; who++)
		reply(who, round, 3);
	assert_int_equal(world->reads_confirmed, 1);

	ask();
	for (size_t who = 1; who < PEERS; who++)
		reply(who, round, 3);
	assert_int_equal(world->reads_confirmed, 1);

	/* One request serves all reads that came before it was sent. */
	ask();
	assert_int_equal(round_asked(1), round);
	world_wait(READS_REPEAT_MS);
	assert_int_equal(round_asked(1), round + 1);

	reply(1, round + 1, 3);
	reply(1, round + 1, 3);
	reply(9, round + 1, 3); /* node 9 is not a member */
	assert_int_equal(world->reads_confirmed, 1);

	reply(2, round + 1, 2);
	assert_int_equal(world->reads_confirmed, 3);
	assert_int_equal(world->reads_failed, 0);
}

TEST(answers_of_this_node)
{
	struct pow_message message = {.kind = POW_READ, .heights_count = 1};
	message.heights[0] = 77;
	world_announce(1, &blocks[4]);
	mine_block(&blocks[5], &blocks[4], INTERVAL, 1, 0);
	world_announce(1, &blocks[5]);
	world_quorum_vote(EVENT_JUSTIFIED, &blocks[3]);
	world_receive(2, &message, NULL, 0);
	const struct sent *sent = world_last_sent(POW_READ_REPLY, 2);
	assert_non_null(sent);
	assert_int_equal(sent->message.heights[0], 77);
	/* Block 4 is signed, but not final yet. */
	assert_int_equal(sent->message.heights[1], 4);
}
