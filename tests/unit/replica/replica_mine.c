/* tests/unit/replica/replica_mine.c -- which headers a replica gives to its
 * miners, and what it does with the nonces that they find. This test is the
 * only miner. */
/* test: short */
#include "replica_fixture.h"

#include "consensus/pow/mined_header.h"
#include "consensus/pow/target.h"
#include "contract/state.h"

AROUND_EACH(set_up, tear_down);

/* The last mining request of the replica. */
struct mining_job {
	unsigned count; /* number of requests so far */
	uint64_t task;
	size_t size; /* size of the header; 0: stop mining */
	uint8_t header[BLOCK_HEADER_BYTES_MAX];
	size_t field;
	uint32_t bits;
};

static struct {
	struct mining_job job;
	unsigned ordered, replays, passed_on;
	uint64_t replay_at;
	time_ms timer_at;
} bench;

static void record_effect(const struct replica_effect *effect)
{
	if (effect->type == REPLICA_EFFECT_MINE) {
		bench.job.count++;
		bench.job.task = effect->task;
		bench.job.size = effect->bytes.size;
		if (effect->bytes.size > 0)
			memcpy(bench.job.header, effect->bytes.data,
				effect->bytes.size);
		bench.job.field = effect->field;
		bench.job.bits = effect->bits;
	} else if (effect->type == REPLICA_EFFECT_NEW_TIP) {
		bench.ordered++;
	} else if (effect->type == REPLICA_EFFECT_TIMER) {
		bench.timer_at = effect->at;
	} else if (effect->type == REPLICA_EFFECT_REPLAY) {
		bench.replays++;
		bench.replay_at = effect->height;
	} else if (effect->type == REPLICA_EFFECT_PRECOMMIT ||
		   effect->type == REPLICA_EFFECT_PREVOTE) {
		bench.passed_on++;
	}

	assert_true(effect->type != REPLICA_EFFECT_HALT &&
		    effect->type != REPLICA_EFFECT_FAULT &&
		    effect->type != REPLICA_EFFECT_ETCD);
}

static void open_with(enum replica_mine mine)
{
	memset(&bench, 0, sizeof(bench));
	self.genesis->pow.depth = 6;
	open_replica("pow", mine);
	start_replica();
}

static void advance(time_ms ms)
{
	self.tick.now += ms;
	self.tick.wall += ms;
	self.tick.random++;
	step_type(REPLICA_EVENT_TIMER);
	dispatch();
}

/* Return a nonce that meets the target or, if `meets` is false, misses it. */
static uint32_t nonce_of(
	const struct mining_job *job, uint64_t extra, bool meets)
{
	struct number target;
	uint8_t mined_header[MINED_HEADER_SIZE], bytes[32];
	uint32_t nonce, found;
	assert_true(job->size > 0);
	assert_true(target_of_bits(&target, job->bits));
	number_little(&target, bytes);
	mined_header_build(mined_header, view_of(job->header, job->size),
		job->field, extra);
	for (nonce = 0; nonce < TRIES; nonce++) {
		if (sha256d_search(mined_header, bytes, nonce, 1, &found) ==
			meets)
			return nonce;
	}
	fail_msg("%d nonces and none", TRIES);
	return 0;
}

static bool answer(uint64_t task, uint64_t extra, uint32_t nonce)
{
	bool meets = step_mined(task, extra, nonce);
	dispatch();
	return meets;
}

/* Answer the last request with a nonce that meets the target. */
static void mine(uint64_t extra)
{
	struct mining_job job = bench.job;
	assert_true(answer(job.task, extra, nonce_of(&job, extra, true)));
}

static void submit(uint64_t number)
{
	static struct tx_builder builder;
	start_tx(&builder, ALICE, number, self.tick.wall + MINUTE, 0);
	add_reserve(&builder, "east", "a",
		T0 + HOUR + (time_ms)number * 10 * MINUTE,
		T0 + HOUR + (time_ms)number * 10 * MINUTE + 5 * MINUTE, "", 0,
		0);
	submit_tx(&builder, ALICE);
	struct replica_event event = {.type = REPLICA_EVENT_FLUSH};
	step(event);
	dispatch();
}

/* Each nonce completes a block. Then the replica requests the next nonce. */
TEST(blocks)
{
	open_with(MINE_ALWAYS);
	for (uint64_t i = 1; i <= 20; i++) {
		uint64_t task = bench.job.task;
		assert_int_equal(bench.job.bits, EASY_BITS);
		mine(i);
		assert_int_equal(tip_height(), i);
		assert_int_equal(bench.ordered, i);
		assert_true(bench.job.task > task);
		advance(1000);
	}
}

/* The proof of work is in the block's header, which is signed. */
TEST(header)
{
	open_with(MINE_ALWAYS);
	uint32_t nonce = nonce_of(&bench.job, 77, true);
	assert_true(answer(bench.job.task, 77, nonce));
	struct block_ref block = block_at(1);
	assert_int_equal(block_verify(&block, &self.genesis->network), ERR_OK);
	struct pow_field field = pow_field_of(block.header.engine.data);
	assert_int_equal(field.bits, EASY_BITS);
	assert_int_equal(field.nonce, nonce);
	assert_int_equal(field.extra, 77);
	assert_true(pow_meets_target(block.header_bytes,
		(size_t)(block.header.engine.data - block.header_bytes.data)));
}

/* A nonce that misses the target is reported as wrong. It changes nothing, and
 * neither does a nonce for an old request. */
TEST(wrong)
{
	open_with(MINE_ALWAYS);
	struct mining_job job = bench.job;
	assert_false(answer(job.task, 5, nonce_of(&job, 5, false)));
	assert_int_equal(tip_height(), 0);
	assert_true(answer(job.task, 5, nonce_of(&job, 5, true)));
	assert_int_equal(tip_height(), 1);
	assert_true(answer(job.task, 6, nonce_of(&job, 6, true)));
	assert_int_equal(tip_height(), 1);
	assert_true(answer(bench.job.task + 1, 6, 0));
	assert_int_equal(tip_height(), 1);
}

/* New transactions are collected for 200 ms, then enter a block together. */
TEST(fresh)
{
	open_with(MINE_ALWAYS);
	unsigned jobs = bench.job.count;
	for (uint64_t i = 1; i <= 10; i++)
		submit(i);
	assert_int_equal(bench.job.count, jobs);
	assert_true(bench.timer_at <= self.tick.now + 200);
	advance(200);
	assert_int_equal(bench.job.count, jobs + 1);
	mine(3);
	assert_int_equal(mempool_count(replica_mempool(self.replica)), 0);
	struct replica_tx_status tx_status;
	for (uint64_t i = 1; i <= 10; i++) {
		struct id id = id_of(i);
		assert_true(replica_tx_status(
			self.replica, &keys_of(ALICE)->key, &id, &tx_status));
		assert_int_equal(tx_status.height, 1);
	}
}

/* If the clock may be hours ahead, no block gets its time. Transactions wait,
 * although the wrong clock takes them for expired. */
TEST(an_unconfirmed_clock)
{
	open_with(MINE_ALWAYS);
	assert_true(bench.job.size > 0);
	self.tick.clock_unconfirmed = true;
	self.tick.wall += 9 * HOUR;
	advance(200);
	assert_int_equal(bench.job.size, 0);
	self.tick.wall -= 9 * HOUR;
	submit(1);
	assert_int_equal(bench.job.size, 0);
	self.tick.clock_unconfirmed = false;
	advance(200);
	mine(3);
	assert_int_equal(mempool_count(replica_mempool(self.replica)), 0);
	assert_int_equal(
		chain_tip(replica_chain(self.replica)).time, self.tick.wall);
}

TEST(never)
{
	open_with(MINE_NEVER);
	submit(1);
	advance(5000);
	assert_int_equal(bench.job.count, 0);
}

/* Let the other two voters sign a block. */
static void sign(const struct vote_statement *statement)
{
	for (int node = 1; node < NODES; node++)
		sign_as(node, statement);
}

static void sign_all(uint64_t at)
{
	struct block_ref block = block_at(at);
	struct vote_statement statement = statement_of(&block);
	sign(&statement);
}

/* With MINE_DEMAND a node mines until all waiting transactions are final. */
TEST(demand)
{
	open_with(MINE_DEMAND);
	advance(5000);
	assert_int_equal(bench.job.size, 0);

	submit(1);
	advance(1000);
	for (uint64_t i = 1; i <= 6; i++) {
		mine(i);
		assert_int_equal(tip_height(), i);
		advance(1000);
	}
	assert_true(bench.job.size > 0); /* block 1 is not final yet */

	uint32_t jobs = bench.job.count;
	sign_all(1);
	assert_int_equal(replica_final(self.replica), 1);
	assert_int_equal(bench.job.count, jobs + 1);
	assert_int_equal(bench.job.size, 0);

	submit(2);
	advance(200);
	assert_true(bench.job.size > 0);
}

/* ---- forks too deep to revert ---- */

static void mine_until(uint64_t last)
{
	for (uint64_t i = tip_height() + 1; i <= last; i++) {
		mine(i);
		advance(1000);
	}
	assert_int_equal(tip_height(), last);
}

/* Fill the journal, so that the ledger cannot revert earlier changes. */
static void fill_journal(void)
{
	struct arena *arena =
		state_arena(chain_state(replica_chain(self.replica)));
	arena_mark before = arena_now(arena);
	while (arena_can_rollback(arena, before))
		arena_touch(arena, arena->memory, 1 << 16);
}

/* Node 1 answers with a block of another chain. */
static void deliver_other_branch(uint64_t at)
{
	static struct block body;
	uint8_t message[POW_MESSAGE_BYTES_MAX], head[BLOCK_HEADER_BYTES_MAX];
	uint8_t bytes[1024];
	struct block_ref block = block_at(at);
	struct pow_message headers = {.kind = 2, .height = at};

	block.header.parent.bytes[0] ^= 1;
	size_t size = header_encode(head, sizeof(head), &block.header);
	body.header = view_of(head, size);
	body.signature = block.signature;
	size = block_encode(bytes, sizeof(bytes), &body);
	struct view blocks = view_of(bytes, size);

	size = pow_message_encode(message, sizeof(message), &headers);
	assert_int_equal(step_receive(&node_keys(1)->key,
				 view_of(message, size), &blocks, 1),
		ERR_OK);

	for (size_t i = 0; i < self.out.count; i++) {
		if (self.out.items[i].type == REPLICA_EFFECT_FAULT)
			self.out.items[i].type = REPLICA_EFFECT_READ_DONE;
	}
	dispatch();
}

/* The other nodes have signed another chain. The ledger cannot revert to the
 * block where that chain begins. So the replica requests a restart from the
 * final block, and does nothing until then. */
TEST(restarts_from_the_final_block)
{
	open_with(MINE_ALWAYS);
	mine_until(9);
	sign_all(2);
	assert_int_equal(replica_final(self.replica), 2);

	fill_journal();
	mine_until(12);
	assert_int_equal(chain_undo_limit(replica_chain(self.replica)), 9);

	struct block_ref block = block_at(6);
	struct vote_statement statement = statement_of(&block);
	statement.hash.bytes[0] ^= 1;
	sign(&statement);

	deliver_other_branch(10);
	assert_int_equal(bench.replays, 0);

	self.tick.now += 10000;
	deliver_other_branch(10);
	assert_int_equal(bench.replays, 1);
	assert_int_equal(bench.replay_at, 2);

	unsigned jobs = bench.job.count;
	advance(5000);
	assert_int_equal(bench.job.count, jobs);
}

/* Deliver both signatures of a node for each height from 1 to `last`, through
 * the node `via`. Return how many messages this node sends for them. */
static unsigned deliver_signatures(int by, int via, uint64_t last)
{
	const struct key *from = &node_keys(via)->key;
	struct vote_statement statement = {
		.chain = engine_find("pow")->chain,
		.hash = {{(uint8_t)by}}, /* no quorum agrees */
	};
	uint8_t bytes[PRECOMMIT_BYTES_MAX];

	bench.passed_on = 0;
	while (++statement.height <= last) {
		struct signed_vote prevote = vote_sign(MESSAGE_PREVOTE,
			&statement, node_keys(by), &self.genesis->network);
		size_t size = vote_to_bytes(bytes, &prevote);
		assert_int_equal(step_vote(REPLICA_EVENT_PREVOTE, from,
					 view_of(bytes, size)),
			ERR_OK);
		dispatch();

		struct signed_vote precommit = vote_sign(MESSAGE_PRECOMMIT,
			&statement, node_keys(by), &self.genesis->network);
		assert_int_equal(deliver_signed(via, &precommit), ERR_OK);
	}
	return bench.passed_on;
}

/* A node passes on a signature once, even if its table is too small to keep it.
 * Otherwise it would go round the nodes for ever. */
TEST(a_dropped_signature_is_not_passed_on_again)
{
	uint64_t heights = 2 * replica_limits_small.certify_heights;
	unsigned others = (unsigned)self.genesis->node_count - 2;
	open_with(MINE_NEVER);
	assert_int_equal(
		deliver_signatures(1, 2, heights), 2 * heights * others);
	assert_int_equal(deliver_signatures(1, 2, heights), 0);
	assert_int_equal(deliver_signatures(2, 1, 1), 2 * others);
	/* A Byzantine node cannot hide its own signatures by filling the table.
	 */
	assert_int_equal(deliver_signatures(1, 1, 2), 4 * others);
}

/* The same for two precommits of node 1 at each height, through node 2. */
static unsigned deliver_double_signatures(uint64_t last)
{
	struct vote_statement statement = {.chain = engine_find("pow")->chain};

	bench.passed_on = 0;
	while (++statement.height <= last) {
		for (uint8_t block = 1; block <= 2; block++) {
			statement.hash.bytes[0] = block;
			struct signed_vote vote =
				vote_sign(MESSAGE_PRECOMMIT, &statement,
					node_keys(1), &self.genesis->network);
			assert_int_equal(deliver_signed(2, &vote), ERR_OK);
		}
	}
	return bench.passed_on;
}

/* After a restore, double signatures are excused, and so have no quota. */
TEST(a_dropped_double_signature_is_not_passed_on_again)
{
	uint64_t heights = 2 * replica_limits_small.certify_heights;

	self.disk.restored.round = rounds_first_at(T0);
	open_with(MINE_NEVER);
	assert_int_not_equal(deliver_double_signatures(heights), 0);
	assert_int_equal(deliver_double_signatures(heights), 0);
}
