/* tests/unit/replica/replica_convoy.c -- a leader waits for the batch-signed
 * transactions of the wallets that it has just answered. */
/* test: short */
#include "replica_fixture.h"

#include "ledger/signed_batch.h"
#include "replica/propose.h"

AROUND_EACH(set_up, tear_down);

enum { GROUP = 4 };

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
	uint8_t bodies[GROUP][128], bytes[512];
	struct view body[GROUP];
	struct hash hashes[GROUP];
	struct signed_batch batch;
	struct tx_view tx;

	for (size_t i = 0; i < GROUP; i++) {
		body[i] = view_of(bodies[i],
			tx_encode(bodies[i], 128, &next_tx(who)->tx));
		hashes[i] = hash_bytes(body[i]);
	}
	signed_batch_sign(
		&batch, hashes, GROUP, keys_of(who), &self.genesis->network);
	for (size_t i = 0; i < GROUP; i++) {
		size_t size = signed_batch_write(
			bytes, sizeof(bytes), &batch, i, body[i]);
		struct replica_event event = {
			.type = REPLICA_EVENT_SUBMIT, .submit = {&tx, true}};

		assert_int_equal(tx_open(&tx, view_of(bytes, size)), ERR_OK);
		assert_int_equal(step(event), ERR_OK);
		dispatch();
	}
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

static void lead_alone(void)
{
	self.genesis->node_count = 1;
	open_replica("raft", MINE_NEVER);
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

TEST(two_wallets_share_each_block)
{
	lead_alone();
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

TEST(a_lone_transaction_never_waits)
{
	lead_alone();
	commit_one_of_two();
	assert_int_equal(flush(), GROUP);
	submit_tx(next_tx(TOWER), TOWER);
	assert_int_equal(flush(), 0);
}

TEST(nor_one_that_came_before_the_commit)
{
	lead_alone();
	self.is_slow = true;
	submit_group(ALICE);
	assert_int_equal(flush(), 0);
	submit_tx(next_tx(TOWER), TOWER);
	self.is_slow = false;
	finish_writes();
	assert_int_equal(flush(), 0);
}

TEST(the_wait_ends)
{
	lead_alone();
	commit_one_of_two();
	time_ms due = replica_block_due(self.replica);

	assert_int_equal(due, self.tick.now + CONVOY_WAIT_MS);
	self.tick.now = due - 1;
	assert_int_equal(flush(), GROUP);
	self.tick.now = due;
	assert_int_equal(flush(), 0);
	assert_true(replica_block_due(self.replica) == INT64_MAX);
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
	lead_alone();
	assert_in_range(waited_in(2000), 3 * CONVOY_WAIT_MS, 100);
	assert_in_range(waited_in(2000), CONVOY_WAIT_MS, 2 * CONVOY_WAIT_MS);
}
