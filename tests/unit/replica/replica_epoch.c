/* tests/unit/replica/replica_epoch.c -- a replica and a change of the engine.
 * Node 0 runs. The test plays the other nodes. */
/* test: short */
#include "replica_fixture.h"

#include "consensus/etcd/state.h"
#include "consensus/raft/raft.h"

AROUND_EACH(set_up, tear_down);

enum {
	SNAPSHOT_EVERY = 16, /* replica_limits_small */
	DISK_BLOCKS_MAX = 5, /* no test needs later ones */
};

static struct {
	/* the last request for a state, and the last snapshot */
	struct key fetched_from;
	uint64_t fetched, snapshot;
	uint64_t read;      /* the last answered read */
	unsigned announced; /* messages that only say which epoch it is */
	unsigned evidence;  /* cases of double signing */
	bool recovered;     /* no block is missing any more */
	struct disk {
		size_t record_size, sizes[DISK_BLOCKS_MAX + 1];
		uint8_t record[ENGINE_RECORD_MAX];
		uint8_t blocks[DISK_BLOCKS_MAX + 1][BLOCK_BYTES_MAX];
	} disk;
} bench;

static void write_disk(const struct replica_effect *effect)
{
	struct disk *disk = &bench.disk;

	for (size_t i = 0; i < effect->block_count; i++) {
		const struct block_ref *block = &effect->blocks[i].ref;
		uint64_t height = block->header.height;

		if (height > DISK_BLOCKS_MAX)
			continue;
		disk->sizes[height] = block->bytes.size;
		memcpy(disk->blocks[height], block->bytes.data,
			block->bytes.size);
	}
	if (effect->message.size == 0)
		return;
	disk->record_size = effect->message.size;
	memcpy(disk->record, effect->message.data, effect->message.size);
}

static void record_effect(const struct replica_effect *effect)
{
	struct epoch_message message;

	if (effect->type == REPLICA_EFFECT_SEND) {
		bench.announced += epoch_message_decode(&message,
					   effect->message) == ERR_OK &&
				   message.message.size == 0;
	} else if (effect->type == REPLICA_EFFECT_READ_DONE) {
		bench.read = effect->task;
	} else if (effect->type == REPLICA_EFFECT_SAVE) {
		write_disk(effect);
	} else if (effect->type == REPLICA_EFFECT_FETCH) {
		bench.fetched_from = effect->to;
		bench.fetched = effect->height;
	} else if (effect->type == REPLICA_EFFECT_RECOVERED) {
		bench.recovered = true;
	} else if (effect->type == REPLICA_EFFECT_SNAPSHOT) {
		bench.snapshot = effect->height;
	} else if (effect->type == REPLICA_EFFECT_EVIDENCE) {
		bench.evidence++;
	}
}

static void begin(const char *engine)
{
	memset(&bench, 0, sizeof(bench));
	open_replica(engine, MINE_NEVER);
	start_replica();
}

/* Deliver an engine's message of node `from`. */
static void deliver(int from, struct view message)
{
	assert_int_equal(
		step_receive(&node_keys(from)->key, message, NULL, 0), ERR_OK);
	dispatch();
}

/* Let node `from` claim that another engine makes the blocks after `since`, and
 * that it has the state at this height. */
static void claim_epoch(int from, uint64_t since, uint64_t state)
{
	uint8_t bytes[EPOCH_MESSAGE_BYTES_MAX];
	struct epoch_message claim = {.since = since, .state = state};

	deliver(from, view_of(bytes, epoch_message_encode(
					     bytes, sizeof(bytes), &claim)));
}

/* Let leader `from` offer the state at this height. */
static void offer_state(int from, uint64_t height)
{
	uint8_t bytes[RAFT_MESSAGE_BYTES_MAX];
	struct raft_message offer = {
		.kind = RAFT_SNAPSHOT,
		.term = 1,
		.log_term = 1,
		.height = height,
		.commit = height,
	};

	deliver(from, view_of(bytes, raft_message_encode(
					     bytes, sizeof(bytes), &offer)));
}

static void let_pass(time_ms ms)
{
	self.tick.now += ms;
	step_type(REPLICA_EVENT_TIMER);
	dispatch();
}

static void assert_fetches(int from, uint64_t height)
{
	assert_true(key_equal(&bench.fetched_from, &node_keys(from)->key));
	assert_int_equal(bench.fetched, height);
}

/* Return a transaction in which the authority lets another engine make the
 * blocks after this height. */
static struct tx_builder *plan_engine(uint64_t engine, uint64_t height)
{
	static struct tx_builder builder;
	struct op_set_engine op = {.engine = engine, .height = height};

	start_tx(&builder, AUTHORITY, 1, self.tick.wall + MINUTE, 0);
	ADD_OP(&builder, op_set_engine, &op);
	return &builder;
}

/* Return a transaction in which a node reports that it can run every engine. */
static struct tx_builder *report_engines(int node)
{
	static struct tx_builder builder;
	struct op_signal_engines op = {.engines = 15};

	start_tx(&builder, ALICE, 2, self.tick.wall + MINUTE, 0);
	builder.tx.wallet = node_keys(node)->key;
	ADD_OP(&builder, op_signal_engines, &op);
	return &builder;
}

static const struct header made = {.height = 1};

/* Node 2 invents a change of the engine, and offers an old state. Node 0 must
 * not take it: it would forget final blocks. */
TEST(an_invented_change)
{
	const struct state *old = chain_state(self.maker.chain);

	begin("raft");
	claim_epoch(2, 1, 1);
	let_pass(ELECTION_MS);
	assert_fetches(2, 1);
	assert_false(replica_accepts(self.replica, &made, state_epoch(old)));
}

/* Nor does the invented change keep node 0 from the state that its leader
 * offers. */
TEST(an_invented_change_and_a_true_state)
{
	const struct state *offered = chain_state(self.maker.chain);

	begin("raft");
	claim_epoch(2, 1, 1);
	let_pass(ELECTION_MS);
	offer_state(1, 9);
	assert_fetches(2, 1);
	let_pass(10 * ELECTION_MS);
	assert_fetches(1, 9);
	assert_true(replica_accepts(self.replica, &made, state_epoch(offered)));
}

/* One of two members may be down by now. So node 0 asks them by turns. */
TEST(a_state_from_another_member)
{
	begin("raft");
	claim_epoch(1, 1, 1);
	claim_epoch(2, 1, 1);
	let_pass(ELECTION_MS);
	for (int turn = 0; turn < 4; turn++) {
		struct key before = bench.fetched_from;

		let_pass((10 << (turn + 1)) * ELECTION_MS);
		assert_false(key_equal(&bench.fetched_from, &before));
	}
}

/* Let this engine make the blocks after block 2, in the ledger of the other
 * nodes. */
static void plan_change_to(uint64_t engine)
{
	struct tx_builder *plan = plan_engine(engine, 2);

	assert_int_equal(
		pool_put(&self.maker, plan, AUTHORITY, self.genesis), ERR_OK);
	for (int i = 0; i < NODES; i++)
		assert_int_equal(pool_put_signed(&self.maker, report_engines(i),
					 node_keys(i), self.genesis),
			ERR_OK);
}

static void plan_change(void)
{
	plan_change_to(CHAIN_BFT);
}

/* Node 0 missed the change after block 2. */
TEST(a_missed_change)
{
	const struct state *state = chain_state(self.maker.chain);

	begin("raft");
	plan_change();
	(void)build_as(&self.maker, 1, self.tick.wall + 1, true);
	claim_epoch(2, 2, 2);
	let_pass(ELECTION_MS);
	assert_fetches(2, 2);
	assert_false(replica_accepts(self.replica, &made, state_epoch(state)));
	(void)build_as(&self.maker, 1, self.tick.wall + 2, true);
	assert_true(replica_accepts(self.replica, &made, state_epoch(state)));
}

/* Let leader 1 append the next block, and let the other nodes sign it. */
static void append_signed(uint64_t height)
{
	uint8_t bytes[RAFT_MESSAGE_BYTES_MAX];
	struct chain_tip tip = chain_tip(replica_chain(self.replica));
	struct block_ref block = build_as(
		&self.maker, 1, self.tick.wall + (time_ms)height, true);
	struct vote_statement at = statement_of(&block);
	struct raft_message append = {
		.kind = RAFT_APPEND,
		.term = 7, /* term of the blocks that build_as() makes */
		.height = tip.height,
		.hash = tip.hash,
		.log_term = tip.height > 0 ? 7 : 0,
		.commit = height,
	};
	size_t size = raft_message_encode(bytes, sizeof(bytes), &append);

	assert_int_equal(step_receive(&node_keys(1)->key, view_of(bytes, size),
				 &block.bytes, 1),
		ERR_OK);
	dispatch();
	sign_as(1, &at);
	sign_as(2, &at);
	assert_int_equal(replica_final(self.replica), height);
}

/* A client's read has no answer yet when the engine changes. The next engine
 * must answer it. And node 0 tells the others about the change, because they
 * may have missed it. */
TEST(a_read_during_the_change)
{
	struct replica_event read = {
		.type = REPLICA_EVENT_READ, .read.task = 5};

	begin("raft");
	plan_change();
	append_signed(1);
	step(read);
	dispatch();
	append_signed(2);
	assert_int_equal(bench.read, 0);
	let_pass(HEARTBEAT_MS);
	assert_int_equal(replica_epoch(self.replica).since, 2);
	assert_int_equal(bench.announced, NODES - 1);
	for (int i = 0; i < 40 && bench.read == 0; i++)
		let_pass(ELECTION_MS);
	assert_int_equal(bench.read, 5);
}

/* The others have changed the engine and signed block 3 when node 0 changes it.
 * They do not sign that block again. */
TEST(a_signature_before_the_change)
{
	begin("raft");
	plan_change_to(CHAIN_ETCD);
	append_signed(1);
	append_signed(2);
	struct block_ref block =
		build_as(&self.maker, 1, self.tick.wall + 3, true);
	struct vote_statement at = statement_of(&block);
	sign_as(1, &at);
	sign_as(2, &at);
	assert_int_equal(replica_epoch(self.replica).since, 0);
	let_pass(HEARTBEAT_MS);
	assert_int_equal(replica_epoch(self.replica).since, 2);
	const struct etcd *engine = self.replica->host.engine;
	assert_int_equal(engine->log.missing_certified, 3);
}

static void submit(struct tx_builder *builder, const struct keypair *signer)
{
	static uint8_t bytes[TX_BYTES_MAX];
	struct tx_view tx;
	struct replica_event event = {.type = REPLICA_EVENT_FLUSH};
	size_t size =
		tx_sign(bytes, &builder->tx, signer, &self.genesis->network);

	assert_int_equal(tx_open(&tx, view_of(bytes, size)), ERR_OK);
	assert_int_equal(
		step((struct replica_event){
			.type = REPLICA_EVENT_SUBMIT, .submit = {&tx, true}}),
		ERR_OK);
	dispatch();
	step(event);
	dispatch();
}

static void reserve(uint64_t number)
{
	static struct tx_builder builder;

	start_tx(&builder, ALICE, number, self.tick.wall + MINUTE, 0);
	add_reservation(&builder, "east");
	submit(&builder, keys_of(ALICE));
}

/* Node 0 is the only voter. In one step, block 16 becomes final, with a
 * snapshot, and the next block is due. That one is the last of this engine, so
 * other nodes need the state after it. */
TEST(a_snapshot_just_before_the_last_block)
{
	const uint64_t last = SNAPSHOT_EVERY + 1;

	self.genesis->node_count = 1;
	begin("bft");
	submit(plan_engine(CHAIN_RAFT, last), keys_of(AUTHORITY));
	submit(report_engines(0), node_keys(0));
	while (tip_height() < SNAPSHOT_EVERY - 1)
		reserve(10 + tip_height());
	self.is_slow = true;
	reserve(50);
	reserve(51);
	assert_int_equal(tip_height(), SNAPSHOT_EVERY);
	self.is_slow = false;
	finish_writes();
	let_pass(HEARTBEAT_MS);
	assert_int_equal(replica_epoch(self.replica).since, last);
	assert_int_equal(bench.snapshot, last);
}

/* Sign the blocks that wait for node 0's signature. */
static void sign_own(void)
{
	while (replica_wants_to_sign(self.replica)) {
		step_type(REPLICA_EVENT_SIGN);
		dispatch();
	}
	let_pass(HEARTBEAT_MS);
}

/* Restart node 0 with this record and at most `count` blocks. Return how many
 * of them it takes. */
static uint64_t restart(const struct disk *disk, uint64_t count)
{
	uint64_t height = 0;

	free(self.memory);
	self.disk.record = view_of(disk->record, disk->record_size);
	self.disk.tip = count;
	open_replica("raft", MINE_NEVER);
	while (height < count && replica_restore_block(self.replica, ERR_OK,
					 view_of(bench.disk.blocks[height + 1],
						 bench.disk.sizes[height + 1]),
					 NULL)
						 .err == ERR_OK)
		height++;
	return height;
}

/* Node 0 is the only voter. Block 4 is the last one of `raft`, and `bft` has
 * made block 5, which is on the disk but not final. */
TEST(a_restart_after_the_change)
{
	static struct disk before, after;

	self.genesis->node_count = 1;
	begin("raft");
	sign_own();
	submit(plan_engine(CHAIN_BFT, 4), keys_of(AUTHORITY));
	sign_own();
	submit(report_engines(0), node_keys(0));
	sign_own();
	reserve(10);
	assert_int_equal(tip_height(), 4);
	before = bench.disk;
	sign_own();
	assert_int_equal(replica_epoch(self.replica).since, 4);
	self.is_slow = true;
	reserve(11);
	assert_int_equal(tip_height(), 5);
	after = bench.disk;
	self.is_slow = false;

	/* Perhaps node 0 has voted for block 5, so it must keep the block. */
	assert_int_equal(restart(&after, 5), 5);
	start_replica();
	assert_false(replica_is_rolled_back(self.replica));
	assert_int_equal(replica_epoch(self.replica).since, 4);
	assert_int_equal(epoch_signed_height(self.replica), 4);
	/* A log without the last block of `raft` is not enough. */
	assert_int_equal(restart(&after, 3), 3);
	assert_true(replica_is_rolled_back(self.replica));
	/* The record of the new epoch was not durable yet. Block 4 may not be
	 * final, so `raft` goes on. */
	assert_int_equal(restart(&before, 5), 4);
	assert_int_equal(restart(&before, 4), 4);
	start_replica();
	assert_int_equal(replica_epoch(self.replica).since, 0);
	assert_int_equal(replica_final(self.replica), 0);
}

/* Node 0 has signed blocks up to height 3 that etcd has lost. `raft` plays
 * etcd here. No later engine may sign others there, also after a restart. */
TEST(lost_signatures_outlive_their_engine)
{
	static struct disk after;
	struct engine_ops outside = engine_raft;
	outside.is_ordered_outside = true;

	begin("raft");
	self.replica->host.ops = &outside;
	((struct raft *)self.replica->host.engine)->sign_above = 3;
	plan_change_to(CHAIN_BFT);

	append_signed(1);
	append_signed(2);
	let_pass(HEARTBEAT_MS);
	assert_int_equal(replica_epoch(self.replica).since, 2);
	assert_true(epoch_signed_another(self.replica, 2));

	after = bench.disk;
	assert_int_equal(restart(&after, 2), 2);
	start_replica();
	assert_true(epoch_signed_another(self.replica, 3));
	assert_false(epoch_signed_another(self.replica, 4));
	assert_int_equal(epoch_signed_height(self.replica), 3);
}

/* A lying leader gave node 0 blocks up to height 3, and it signed them. A
 * quorum signed others. Its signature under those would make it look like a
 * Byzantine node. */
TEST(a_deceived_node_signs_no_second_block)
{
	begin("raft");
	self.replica->host.status.sign_above = 3;
	assert_false(epoch_signed_another(self.replica, 3));
	self.genesis->max_faulty = 1;
	assert_true(epoch_signed_another(self.replica, 3));
	assert_false(epoch_signed_another(self.replica, 4));
}

/* Let the blocks up to `last` become final. Node 2 announces its return in the
 * block at `returns`, and sends another transaction in each other one. */
static void append_until(uint64_t last, uint64_t returns)
{
	for (uint64_t height = tip_height() + 1; height <= last; height++) {
		struct tx_builder *builder = report_engines(2);

		builder->tx.id.bytes[ID_SIZE - 1] = (uint8_t)height;
		builder->tx.id.bytes[0] = (uint8_t)height;
		if (height == returns)
			memset(builder->tx.ops, 0, sizeof(builder->tx.ops));
		assert_int_equal(pool_put_signed(&self.maker, builder,
					 node_keys(2), self.genesis),
			ERR_OK);
		append_signed(height);
	}
}

/* True if two signatures of a node at this height become evidence. */
static bool convicts(int node, uint64_t height)
{
	struct vote_statement statement = {.height = height};
	unsigned before = bench.evidence;

	tally_want_certificate(self.replica, height);
	for (uint8_t i = 1; i <= 2; i++) {
		statement.hash.bytes[0] = (uint8_t)(2 * node + i);
		sign_as(node, &statement);
	}
	return bench.evidence > before;
}

TEST(a_voter_with_a_new_disk_is_not_convicted)
{
	begin("raft");
	append_until(3, 3);
	assert_false(convicts(2, 1));
	assert_true(convicts(1, 1));
	/* Its old disk may have had blocks above its return. */
	append_until(18, 0);
	assert_false(convicts(2, 19));
	assert_true(convicts(2, 20));
}

TEST(excused_signatures_hide_no_later_evidence)
{
	begin("raft");
	append_until(3, 3);
	for (uint64_t height = 3; height <= 19; height++) {
		assert_false(convicts(2, height));
		append_until(height, 0);
	}
	assert_true(convicts(2, 20));
}

TEST(a_signature_for_an_old_certificate_convicts_nobody)
{
	begin("raft");
	append_until(18, 0);
	assert_false(convicts(2, 2));
	assert_true(convicts(2, 3));
}

TEST(a_node_that_lacks_the_last_blocks_convicts_nobody)
{
	begin("raft");
	append_until(3, 0);
	cache_drop(&self.replica->ledger.cache, 1);
	assert_false(convicts(2, 3));
}

TEST(a_restored_node_convicts_nobody)
{
	self.disk.restored.round = rounds_first_at(T0);
	begin("raft");
	assert_false(convicts(2, 1));
}

/* The log of node 0 has lost blocks that the earlier engine did not make final.
 * The next engine does not need them, so node 0 leads all the same. */
TEST(lost_blocks_of_the_earlier_engine)
{
	struct engine_status status;

	self.genesis->node_count = 1;
	begin("bft");
	self.replica->recovery.lost_height = 40;
	submit(plan_engine(CHAIN_RAFT, 3), keys_of(AUTHORITY));
	submit(report_engines(0), node_keys(0));
	reserve(10);
	let_pass(HEARTBEAT_MS);
	assert_int_equal(replica_epoch(self.replica).since, 3);
	let_pass(2 * ELECTION_MS);
	replica_status(self.replica, &status);
	assert_int_equal(status.role, ENGINE_LEADER);
	assert_true(bench.recovered); /* also after a restart */
}

TEST(a_late_message_of_the_earlier_engine)
{
	struct view late = view_text("late");

	begin("raft");
	plan_change();
	append_signed(1);
	append_signed(2);
	assert_true(catchup_unwrap(self.replica, &node_keys(1)->key, &late));
	let_pass(HEARTBEAT_MS);
	assert_int_equal(replica_epoch(self.replica).since, 2);
	assert_false(catchup_unwrap(self.replica, &node_keys(1)->key, &late));
}
