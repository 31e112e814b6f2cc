/* tests/unit/replica/replica_convoy.c -- a proposer waits for the
 * transactions of the wallets that it has just answered. */
/* test: short */
#include "replica_fixture.h"

#include "replica/propose.h"

AROUND_EACH(set_up, tear_down);

enum { GROUP = 4, WAIT_MS = GROUP / CONVOY_TXS_PER_MS };

static uint64_t last_id;

static void record_effect(const struct replica_effect *effect)
{
	(void)effect;
}

static struct tx_builder *next_tx(enum who who)
{
	static struct tx_builder builder;

	start_tx(&builder, who, ++last_id, self.tick.wall + MINUTE, 0);
	ADD_OP(&builder, op_cancel, &(struct op_cancel){0});
	return &builder;
}

static void submit_group(enum who who)
{
	for (size_t i = 0; i < GROUP; i++)
		submit_tx(next_tx(who), who);
}

static void submit_urgent(void)
{
	struct tx_builder *builder = next_tx(TOWER);

	ADD_OP(builder, op_end_emergency, &(struct op_end_emergency){0});
	submit_tx(builder, TOWER);
}

/* End a round of the node's loop. Return how many transactions still wait. */
static uint32_t flush(void)
{
	step_type(REPLICA_EVENT_FLUSH);
	dispatch();
	while (replica_wants_to_sign(self.replica)) {
		step_type(REPLICA_EVENT_SIGN);
		dispatch();
	}
	return mempool_count(replica_mempool(self.replica));
}

static void lead_alone(const char *engine)
{
	self.genesis->node_count = 1;
	open_replica(engine, MINE_NEVER);
	start_replica();
	self.tick.now += MINUTE;
	step_type(REPLICA_EVENT_TIMER);
	dispatch();
}

/* Bob's group comes while Alice's block is written. */
static void commit_one_of_two(void)
{
	self.is_slow = true;
	submit_group(ALICE);
	assert_int_equal(flush(), 0);
	submit_group(BOB);
	self.is_slow = false;
	finish_writes();
}

static void expect_shared_blocks(const char *engine)
{
	lead_alone(engine);
	commit_one_of_two();
	assert_int_equal(flush(), GROUP);
	submit_group(ALICE);
	assert_int_equal(flush(), 0);

	for (int i = 0; i < 3; i++) {
		submit_group(BOB);
		assert_int_equal(flush(), GROUP);
		submit_group(ALICE);
		assert_int_equal(flush(), 0);
	}
}

TEST(two_wallets_share_each_block)
{
	expect_shared_blocks("raft");
}

TEST(they_do_with_bft_too)
{
	expect_shared_blocks("bft");
}

TEST(a_block_with_one_transaction_causes_no_wait)
{
	lead_alone("raft");
	self.is_slow = true;
	submit_tx(next_tx(ALICE), ALICE);
	assert_int_equal(flush(), 0);
	submit_tx(next_tx(BOB), BOB);
	self.is_slow = false;
	finish_writes();
	assert_int_equal(flush(), 0);
}

TEST(an_urgent_transaction_never_waits)
{
	lead_alone("raft");
	commit_one_of_two();
	assert_int_equal(flush(), GROUP);
	submit_urgent();
	assert_int_equal(flush(), 0);
}

TEST(nor_one_that_came_before_the_commit)
{
	lead_alone("raft");
	self.is_slow = true;
	submit_group(ALICE);
	assert_int_equal(flush(), 0);
	submit_urgent();
	self.is_slow = false;
	finish_writes();
	assert_int_equal(flush(), 0);
}

TEST(the_wait_ends)
{
	lead_alone("raft");
	commit_one_of_two();
	time_ms due = replica_block_due(self.replica);

	assert_int_equal(due, self.tick.now + WAIT_MS);
	self.tick.now = due - 1;
	assert_int_equal(flush(), GROUP);
	self.tick.now = due;
	assert_int_equal(flush(), 0);
	assert_true(replica_block_due(self.replica) == INT64_MAX);
}

TEST(the_wait_after_a_fast_block_is_short)
{
	lead_alone("raft");
	for (int i = 0; i < 8; i++)
		submit_group(ALICE);
	assert_int_equal(flush(), 0);
	submit_tx(next_tx(BOB), BOB);
	assert_int_equal(replica_block_due(self.replica),
		self.tick.now + CONVOY_WAIT_MS);
}

TEST(the_wait_after_a_slow_block_is_longer)
{
	lead_alone("raft");
	self.is_slow = true;
	for (int i = 0; i < 8; i++)
		submit_group(ALICE);
	assert_int_equal(flush(), 0);
	self.tick.now += 3;
	finish_writes();
	submit_tx(next_tx(BOB), BOB);
	assert_int_equal(replica_block_due(self.replica),
		self.tick.now + CONVOY_WAIT_MS + 2 * 3);
}

/* Another group comes during each block, and none in answer to one. */
static time_ms waited_in(time_ms length)
{
	time_ms end = self.tick.now + length, waited = 0;

	self.is_slow = true;
	while (self.tick.now < end) {
		submit_group(ALICE);
		self.tick.now += 20;
		self.tick.wall += 20;
		finish_writes();
		for (; flush() > 0 && waited < length; waited++)
			self.tick.now++;
	}
	return waited;
}

TEST(wallets_that_do_not_come_back_cost_little_time)
{
	lead_alone("raft");
	assert_in_range(waited_in(2000), 3 * WAIT_MS, 100);
	assert_in_range(waited_in(2000), WAIT_MS, 2 * WAIT_MS);
}
