/* tests/unit/replica/replica_pipeline.c -- a distant leader builds blocks
 * before the last ones are committed. Node 0 leads, and the test plays node 1.
 */
/* test: short */
#include "replica_fixture.h"

#include "consensus/raft/raft.h"
#include "replica/propose.h"

AROUND_EACH(set_up, tear_down);

static struct raft_message sent; /* the last message of node 0 */

static void record_effect(const struct replica_effect *effect)
{
	if (effect->type == REPLICA_EFFECT_SEND)
		assert_int_equal(
			raft_message_decode(&sent, effect->message), ERR_OK);
}

static void reply(enum raft_kind kind, uint64_t height)
{
	uint8_t bytes[RAFT_MESSAGE_BYTES_MAX];
	struct raft_message message = {.kind = kind,
		.term = sent.term,
		.height = height,
		.round = sent.round};
	size_t size = raft_message_encode(bytes, sizeof(bytes), &message);

	assert_int_equal(
		step_receive(&node_keys(1)->key, view_of(bytes, size), NULL, 0),
		ERR_OK);
	dispatch();
}

static void pass(time_ms ms, enum replica_event_type then)
{
	self.tick.now += ms;
	self.tick.wall += ms;
	step_type(then);
	dispatch();
}

/* Lead until the distance is measured. Block 1 is committed then. */
static void lead_at(time_ms round_trip_ms)
{
	self.genesis->node_count = 3;
	open_replica("raft", MINE_NEVER);
	start_replica();
	pass(2 * ELECTION_MS, REPLICA_EVENT_TIMER);
	reply(RAFT_PRE_VOTE_REPLY, 0);
	reply(RAFT_VOTE_REPLY, 0);

	for (int i = 0; i <= RAFT_MEASURED_ROUNDS; i++) {
		pass(round_trip_ms, REPLICA_EVENT_FLUSH);
		reply(RAFT_APPEND_REPLY, 1);
		pass(HEARTBEAT_MS, REPLICA_EVENT_TIMER);
	}
	assert_int_equal(self.replica->host.status.commit, 1);
}

/* Submit a transaction after so long. Return the tip's height. */
static uint64_t tip_after(time_ms ms)
{
	static struct tx_builder builder;
	static uint64_t last_id;

	pass(ms, REPLICA_EVENT_FLUSH);
	start_tx(&builder, ALICE, ++last_id, self.tick.wall + MINUTE, 0);
	ADD_OP(&builder, op_cancel, &(struct op_cancel){0});
	submit_tx(&builder, ALICE);
	pass(0, REPLICA_EVENT_FLUSH);
	return tip_height();
}

TEST(a_near_leader_waits_for_the_commit)
{
	lead_at(REPLICA_DISTANT_MS - 1);
	assert_int_equal(tip_after(0), 2);
	assert_int_equal(tip_after(10 * PIPELINE_GAP_MS), 2);
	assert_true(replica_block_due(self.replica) == INT64_MAX);
}

TEST(a_distant_leader_waits_only_for_the_gap)
{
	lead_at(REPLICA_DISTANT_MS);
	assert_int_equal(tip_after(0), 2);
	assert_int_equal(tip_after(PIPELINE_GAP_MS - 1), 2);
	assert_int_equal(replica_block_due(self.replica), self.tick.now + 1);
	pass(1, REPLICA_EVENT_FLUSH);
	assert_int_equal(tip_height(), 3);
}

TEST(the_pipeline_is_bounded)
{
	lead_at(REPLICA_DISTANT_MS);
	for (uint64_t i = 1; i <= PIPELINE_BLOCKS_MAX; i++)
		assert_int_equal(tip_after(PIPELINE_GAP_MS), 1 + i);
	assert_int_equal(tip_after(PIPELINE_GAP_MS), 1 + PIPELINE_BLOCKS_MAX);
	assert_true(replica_block_due(self.replica) == INT64_MAX);
	reply(RAFT_APPEND_REPLY, 2);
	assert_int_equal(tip_height(), 2 + PIPELINE_BLOCKS_MAX);
}

TEST(a_full_pipeline_returns_to_the_mempool)
{
	lead_at(REPLICA_DISTANT_MS);
	for (int i = 0; i < PIPELINE_BLOCKS_MAX; i++)
		(void)tip_after(PIPELINE_GAP_MS);

	struct event rejected = {
		.type = EVENT_REJECT_LEADER, .reject_leader.height = 2};
	host_step(self.replica, &rejected, direct_step());
	dispatch();
	assert_false(replica_is_halted(self.replica));
	assert_int_equal(tip_height(), 1);
	assert_int_equal(mempool_count(replica_mempool(self.replica)),
		PIPELINE_BLOCKS_MAX);
}
