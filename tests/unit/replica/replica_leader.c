/* tests/unit/replica/replica_leader.c -- a replica that follows a leader, and
 * one that leads. Node 0 runs. The test plays node 1, which leads, and node 2.
 */
/* test: short */
#include "contract/booking/reservation.h"
#include "contract/state/party.h"
#include "replica_fixture.h"

#include "consensus/raft/raft.h"

AROUND_EACH(set_up, tear_down);

static struct {
	uint64_t round;
	/* numbers of effects since the test began */
	unsigned reports, forwarded, answers, questions, recovered;
	unsigned signs; /* blocks that this node has to sign */
	/* Number of changes of reservations in final blocks. */
	size_t transitions;
	struct view sent_tx; /* last transaction sent to the leader */
	uint64_t saved_to;   /* height to which blocks are in the log */
	bool acknowledged;   /* a message to a leader followed a SAVE */
} bench;

static void record_effect(const struct replica_effect *effect)
{
	bench.forwarded += effect->type == REPLICA_EFFECT_FORWARD;
	bench.recovered += effect->type == REPLICA_EFFECT_RECOVERED;
	if (effect->type == REPLICA_EFFECT_FORWARD)
		bench.sent_tx = effect->bytes;
	bench.answers += effect->type == REPLICA_EFFECT_PRECOMMIT;
	bench.questions += effect->type == REPLICA_EFFECT_PRECOMMIT_QUERY;
	bench.signs += effect->type == REPLICA_EFFECT_SIGN;

	if (effect->type == REPLICA_EFFECT_FINAL && effect->transitions != NULL)
		bench.transitions += effect->transitions->count;
	if (effect->type == REPLICA_EFFECT_SAVE && effect->block_count > 0)
		bench.saved_to = effect->blocks[effect->block_count - 1]
					 .ref.header.height;
	if (effect->type == REPLICA_EFFECT_TRUNCATE)
		bench.saved_to = effect->height;
	bench.acknowledged |= effect->type == REPLICA_EFFECT_SEND;

	if (effect->type != REPLICA_EFFECT_FAULT ||
		effect->fault == ENGINE_FAULT_INVALID)
		return;
	assert_int_equal(effect->fault, ENGINE_FAULT_CENSORSHIP);
	assert_true(key_equal(&effect->to, &node_keys(1)->key));
	bench.reports++;
}

static void begin(void)
{
	memset(&bench, 0, sizeof(bench));
	open_replica("raft", MINE_NEVER);
	start_replica();
}

/* Deliver a message of node `from`, with this block; NULL: without a block. */
static enum err deliver(
	int from, struct raft_message message, const struct block_ref *block)
{
	uint8_t bytes[RAFT_MESSAGE_BYTES_MAX];

	message.round = ++bench.round;
	size_t size = raft_message_encode(bytes, sizeof(bytes), &message);
	return step_receive(&node_keys(from)->key, view_of(bytes, size),
		block == NULL ? NULL : &block->bytes, block != NULL);
}

/* Deliver an append of node `from`, with this block at height 1; NULL: without
 * a block. */
static enum err deliver_append(int from, const struct block_ref *block)
{
	struct raft_message message = {
		.kind = RAFT_APPEND,
		.term = 7, /* term of the blocks that build_as() makes */
		.hash = self.genesis->network,
	};

	return deliver(from, message, block);
}

/* Deliver an append of node `from`, with a block that `proposer` made and dated
 * `ahead` ms in the future. If `ahead` is 0, there is no block. */
static enum err append_of(int from, int proposer, time_ms ahead)
{
	struct block_ref block = {0};

	if (ahead > 0)
		block = build_as(
			&self.maker, proposer, self.tick.wall + ahead, true);
	enum err err = deliver_append(from, ahead > 0 ? &block : NULL);
	if (err != ERR_OK) { /* refused: the next block gets the same parent */
		chain_fixture_close(&self.maker);
		chain_fixture_open(
			&self.maker, self.genesis, &state_limits_small);
	}
	dispatch();
	return err;
}

static enum err append(int from, time_ms ahead)
{
	return append_of(from, from, ahead);
}

static bool follows(void)
{
	struct engine_status status;

	replica_status(self.replica, &status);
	return status.has_leader &&
	       key_equal(&status.leader, &node_keys(1)->key);
}

TEST(a_leader_with_a_wrong_clock)
{
	begin();
	assert_int_equal(append(1, 0), ERR_OK);
	assert_true(follows());

	/* A wrong block from another node does not count against the leader. */
	assert_int_equal(append(2, SKEW_MS + 1), ERR_TIME);
	assert_true(follows());

	/* The leader has some time to send a good block, and blocks that other
	 * nodes made do not count against it. */
	time_ms end = self.tick.now + 3 * ELECTION_MS;
	for (; self.tick.now < end; self.tick.now += HEARTBEAT_MS) {
		assert_int_equal(append(1, 0), ERR_OK);
		assert_int_equal(append(1, SKEW_MS + 1), ERR_TIME);
		assert_true(follows());
	}

	assert_int_equal(append_of(1, 2, SKEW_MS + 1), ERR_TIME);
	assert_true(follows());
	assert_int_equal(append(1, SKEW_MS + 1), ERR_TIME);
	assert_false(follows());

	/* The follower also ignores the former leader's next message. */
	assert_int_equal(append(1, 0), ERR_OK);
	assert_false(follows());
}

/* Let the leader offer a block of node 2 that is an hour ahead, once in each
 * election timeout. True: this node has accepted the block. */
static bool accepts_early_within(int timeouts)
{
	for (int i = 0; i < timeouts; i++) {
		self.tick.now += ELECTION_MS;
		assert_int_equal(append(1, 0), ERR_OK);
		if (append_of(1, 2, HOUR) == ERR_OK)
			return true;
	}
	return false;
}

/* All clocks were ahead for a moment, and the others depend on the block. */
TEST(an_early_block_is_accepted_at_last_if_nobody_lies)
{
	begin();
	self.tick.now += HOUR;
	assert_false(accepts_early_within(14));
	assert_true(accepts_early_within(3));
}

TEST(an_early_block_needs_a_certificate_if_a_node_may_lie)
{
	const struct vote_statement later = {.height = 5000, .hash = {{1}}};

	self.genesis->max_faulty = 1;
	begin();
	assert_false(accepts_early_within(40));
	assert_true(bench.questions > 0);
	sign_as(1, &later);
	assert_false(accepts_early_within(1));
	sign_as(2, &later);
	sign_as(0, &later);
	assert_true(accepts_early_within(1));
}

/* Let time pass, while the leader sends heartbeats but no blocks. */
static void let_pass(time_ms ms)
{
	for (time_ms end = self.tick.now + ms; self.tick.now < end;) {
		self.tick.now += HEARTBEAT_MS;
		self.tick.wall += HEARTBEAT_MS;
		assert_int_equal(append(1, 0), ERR_OK);
	}
}

/* Protocol versions 1 and 2 let a block have the last time of the schema. */
TEST(no_block_is_built_after_the_end_of_time)
{
	struct engine_block built;

	self.genesis->time = 4102444800000;
	begin();
	const struct chain_template template = {
		.now = self.tick.wall, .proposer = node_keys(0)};
	assert_false(ledger_build(
		self.replica, &template, true, &built, direct_step()));
}

/* Submit a transaction that reserves one window `count` times. */
static void submit_many(uint64_t number, size_t count)
{
	static struct tx_builder builder;

	start_tx(&builder, ALICE, number, self.tick.wall + MINUTE, 0);
	time_ms start = self.tick.wall + HOUR;
	for (size_t i = 0; i < count; i++)
		add_reserve(&builder, "east", "a", start, start + MINUTE, "", 0,
			MOVEMENT_ANY);
	submit_tx(&builder, ALICE);
}

/* A follower writes a block to its disk before it executes the block. */
TEST(a_block_is_saved_before_it_is_executed)
{
	begin();
	struct block_ref block =
		build_as(&self.maker, 1, self.tick.wall + 1, true);
	assert_int_equal(deliver_append(1, &block), ERR_OK);
	record_effect(&self.out.items[0]);
	assert_int_equal(bench.saved_to, 1);
	assert_int_equal(tip_height(), 0);
	dispatch();
	assert_int_equal(tip_height(), 1);
}

/* An engine may save a block, and replace it in the same step. */
TEST(a_block_is_reverted_before_it_is_executed)
{
	begin();
	struct block_ref block =
		build_as(&self.maker, 1, self.tick.wall + 1, true);
	assert_int_equal(deliver_append(1, &block), ERR_OK);
	ledger_revert(self.replica, 0, 0, &self.out);
	step_type(REPLICA_EVENT_CONTINUE);
	assert_false(self.out.more);
	assert_int_equal(tip_height(), 0);
}

/* A block turns out to be invalid when it is in the log already. */
TEST(an_invalid_block_leaves_the_log)
{
	static struct genesis other;

	other = *self.genesis;
	other.parties[0].quota++;
	chain_fixture_close(&self.maker);
	chain_fixture_open(&self.maker, &other, &state_limits_small);
	begin();
	assert_int_equal(append(1, 0), ERR_OK);
	assert_true(follows());
	bench.acknowledged = false;
	bench.saved_to = 99;
	assert_int_equal(append(1, 1), ERR_OK);
	assert_int_equal(bench.saved_to, 0);
	assert_int_equal(tip_height(), 0);
	assert_false(follows());
	assert_false(bench.acknowledged);
}

static void submit(uint64_t number)
{
	submit_many(number, 1);
}

TEST(a_leader_that_leaves_something_out)
{
	begin();
	assert_int_equal(append(1, 0), ERR_OK);
	submit(1);
	assert_int_equal(bench.forwarded, 1);

	/* The leader may have made this block before it received the
	 * transaction. */
	self.tick.now += 5;
	assert_int_equal(append(1, 1), ERR_OK);
	assert_int_equal(tip_height(), 1);
	let_pass(3 * ELECTION_MS);
	assert_int_equal(bench.reports, 0);

	unsigned before = bench.forwarded;
	for (int i = 0; i < 100 && bench.reports == 0; i++)
		let_pass(HEARTBEAT_MS);
	assert_int_equal(bench.reports, 1);
	assert_true(follows());
	/* This node has sent the transaction to all other nodes. */
	assert_true(bench.forwarded >= before + 2);

	/* The other nodes now wait for the transaction, too. Later, this node
	 * stops following the leader. */
	time_ms reported_at = self.tick.now;
	for (int i = 0; i < 100 && follows(); i++)
		let_pass(HEARTBEAT_MS);
	assert_false(follows());
	assert_in_range(
		self.tick.now - reported_at, 3 * ELECTION_MS, 20 * ELECTION_MS);
	assert_int_equal(bench.reports, 1);
}

/* No block is made, so the ledger's time stands still, and a transaction that
 * has expired stays in the pool. It must not hide that the next one waits, too.
 */
TEST(an_expired_transaction)
{
	begin();
	assert_int_equal(append(1, 0), ERR_OK);
	submit(1);
	self.tick.wall += 2 * MINUTE;
	submit(2);
	let_pass(3 * ELECTION_MS);
	for (int i = 0; i < 100 && bench.reports == 0; i++)
		let_pass(HEARTBEAT_MS);
	assert_int_equal(bench.reports, 1);
}

static enum err submit_as_device(uint64_t number)
{
	static struct tx_builder builder;

	start_tx(&builder, UNKNOWN_KEY, number, self.tick.wall + 4 * MINUTE, 0);
	add_reservation(&builder, "east");
	return try_submit_tx(&builder, UNKNOWN_KEY);
}

/* The device has ended for a leader whose clock is ahead. No block comes, so
 * only the clock ends it here. */
TEST(a_transaction_of_a_device_that_ends)
{
	begin();
	time_ms end = self.tick.wall + SKEW_MS;
	make_device(UNKNOWN_KEY, ALICE, end);
	assert_int_equal(append(1, 0), ERR_OK);
	assert_int_equal(submit_as_device(1), ERR_OK);

	let_pass(15 * ELECTION_MS);
	assert_int_equal(mempool_count(replica_mempool(self.replica)), 1);
	self.tick.wall = end;
	assert_int_equal(submit_as_device(2), ERR_ROLE);
	let_pass(3 * ELECTION_MS);
	assert_int_equal(mempool_count(replica_mempool(self.replica)), 0);
	assert_int_equal(bench.reports, 0);
}

TEST(a_transaction_of_a_removed_device)
{
	begin();
	struct state *state = self.replica->ledger.state;
	make_device(UNKNOWN_KEY, ALICE, 0);
	assert_int_equal(append(1, 0), ERR_OK);
	assert_int_equal(submit_as_device(1), ERR_OK);

	account_remove_device(
		state, account_find_key(state, &keys_of(UNKNOWN_KEY)->key));
	let_pass(15 * ELECTION_MS);
	assert_int_equal(mempool_count(replica_mempool(self.replica)), 0);
	assert_int_equal(bench.reports, 0);
	assert_true(follows());
}

/* Let the leader append a block (NULL: none) to the tip, and report that the
 * blocks up to height `commit` are committed. */
static void extend(const struct block_ref *block, uint64_t commit)
{
	struct chain_tip tip = chain_tip(replica_chain(self.replica));
	struct raft_message message = {
		.kind = RAFT_APPEND,
		.term = 7,
		.height = tip.height,
		.hash = tip.hash,
		.log_term = tip.height > 0 ? 7 : 0,
		.commit = commit,
	};

	assert_int_equal(deliver(1, message, block), ERR_OK);
	dispatch();
}

/* Let the leader report that the tip is committed. */
static void commit(void)
{
	extend(NULL, tip_height());
}

/* Let nodes 1 and 2 sign the block at this height. */
static struct vote_statement sign_by_others(uint64_t height)
{
	struct block_ref block = block_at(height);
	struct vote_statement at = statement_of(&block);
	sign_as(1, &at);
	sign_as(2, &at);
	return at;
}

/* Let the leader make a block with as many transactions of one wallet as it
 * may. `number`: how many such blocks there were. */
static void extend_by_alice(uint64_t number)
{
	static struct tx_builder builder;
	const struct op_vacated op = {view_text("e"), view_text("a")};

	for (uint64_t i = 0; i < BLOCK_WALLET_TXS_MAX; i++) {
		start_tx(&builder, ALICE, 1000 * (number + 1) + i,
			self.tick.wall + MINUTE, TX_MODE_ALL);
		ADD_OP(&builder, op_vacated, &op);
		assert_int_equal(
			pool_put(&self.maker, &builder, ALICE, self.genesis),
			ERR_OK);
	}
	struct block_ref block =
		build_as(&self.maker, 1, self.tick.wall + 1, true);
	/* There is room for larger transactions. */
	assert_true(block.bytes.size < BLOCK_BYTES_MAX / 4);
	extend(&block, tip_height());
}

/* A wallet that sends more than its turns has to wait. That is no fault of the
 * leader. */
TEST(more_than_its_turns)
{
	begin();
	assert_int_equal(append(1, 0), ERR_OK);
	submit(1);
	for (uint64_t i = 0; i < 20; i++) {
		extend_by_alice(i);
		self.tick.now += ELECTION_MS;
		self.tick.wall += ELECTION_MS;
		extend(NULL, tip_height());
	}
	assert_int_equal(tip_height(), 20);
	assert_int_equal(bench.reports, 0);
	assert_true(follows());
}

/* Let small blocks seem to come, without a change of the state. */
static void let_blocks_pass(time_ms ms)
{
	static const struct block empty;

	for (; ms > 0; ms -= HEARTBEAT_MS) {
		pool_note_block(self.replica, &empty, 0);
		let_pass(HEARTBEAT_MS);
	}
}

/* Alice's quota is full of reservations that have ended, like many others. */
TEST(a_booking_that_waits_for_effects_of_time)
{
	begin();
	struct state *state = self.replica->ledger.state;
	struct reservation over = {
		.state = RESERVATION_CONFIRMED,
		.party = table_find(&state->parties, &keys_of(ALICE)->key),
		.start = state->time - 2 * HOUR,
		.end = state->time - HOUR,
		.alternate_port = TABLE_NONE,
	};
	reservation_insert(state, &over, view_of(NULL, 0), view_of(NULL, 0));
	state_party_at(state, over.party)->quota = 1;
	state->is_behind = true;

	assert_int_equal(append(1, 0), ERR_OK);
	submit(1);
	let_blocks_pass(30 * ELECTION_MS);
	assert_int_equal(bench.reports, 0);
	assert_true(follows());

	/* That is no excuse for a leader that makes no blocks. */
	let_pass(12 * ELECTION_MS);
	assert_int_equal(bench.reports, 1);
}

/* A node that sends its signature again thereby requests those of the other
 * nodes. The answer may look like such a request, too, so the number of answers
 * is limited. */
TEST(few_answers_to_one_peer)
{
	begin();
	assert_int_equal(append(1, 1), ERR_OK);
	commit();
	struct vote_statement at = sign_by_others(1);
	assert_int_equal(replica_final(self.replica), 1);
	bench.answers = 0;
	sign_as(1, &at);
	assert_int_equal(bench.answers, 2); /* signatures of nodes 1 and 2 */
	for (int i = 0; i < 24; i++)
		sign_as(1, &at);
	assert_int_equal(bench.answers, 2);
	sign_as(2, &at);
	assert_int_equal(bench.answers, 4);
	self.tick.now += 1000;
	sign_as(1, &at);
	assert_int_equal(bench.answers, 6);
}

/* A node that lacks the signatures of other nodes requests them. It gets those
 * for the newest certified block. */
TEST(missing_signatures_are_asked_for)
{
	begin();
	assert_int_equal(append(1, 1), ERR_OK);
	commit();

	let_pass(ELECTION_MS / 2);
	assert_int_equal(bench.questions, 0);
	let_pass(ELECTION_MS);
	assert_int_equal(bench.questions, 2); /* sent to nodes 1 and 2 */

	(void)sign_by_others(1);
	assert_int_equal(replica_final(self.replica), 1);
	let_pass(3 * ELECTION_MS);
	assert_int_equal(bench.questions, 2);

	/* Node 2 requests signatures from this node. */
	bench.answers = 0;
	step((struct replica_event){
		.type = REPLICA_EVENT_QUERY, .query = {node_keys(2)->key, 2}});
	dispatch();
	assert_int_equal(bench.answers, 0); /* height 2 is not final here */

	step((struct replica_event){
		.type = REPLICA_EVENT_QUERY, .query = {node_keys(2)->key, 1}});
	dispatch();
	assert_int_equal(bench.answers, 2); /* signatures of nodes 1 and 2 */
}

/* A block became final here, and the signatures were lost in a crash. Another
 * node lacks them, too. So this node signs the block again. */
TEST(lost_signatures)
{
	begin();
	assert_int_equal(append(1, 1), ERR_OK);
	commit();
	struct vote_statement at = sign_by_others(1);
	assert_int_equal(replica_final(self.replica), 1);
	self.replica->tally.certified = 0;
	certify_clear(self.replica->tally.precommits, 1);
	bench.signs = bench.answers = 0;
	step((struct replica_event){
		.type = REPLICA_EVENT_QUERY, .query = {node_keys(2)->key, 1}});
	dispatch();
	assert_int_equal(bench.signs, 1);
	struct signed_vote own = vote_sign(
		MESSAGE_PRECOMMIT, &at, node_keys(0), &self.genesis->network);
	votes_add_own(self.replica, &own, direct_step());
	dispatch();
	assert_int_equal(bench.answers, 2); /* sent to nodes 1 and 2 */
}

/* Node 1's signature arrives before the block that makes node 1 the only voter.
 * When the signature arrives again, it must still count. */
TEST(a_signature_that_is_enough_later)
{
	struct op_reset_nodes op = {.node = node_keys(1)->key};
	struct tx_builder builder;

	begin();
	start_tx(&builder, AUTHORITY, 1, self.tick.wall + MINUTE, TX_MODE_ALL);
	ADD_OP(&builder, op_reset_nodes, &op);
	assert_int_equal(
		pool_put(&self.maker, &builder, AUTHORITY, self.genesis),
		ERR_OK);
	struct block_ref block =
		build_as(&self.maker, 1, self.tick.wall + 1, true);
	struct vote_statement at = statement_of(&block);
	sign_as(1, &at);
	assert_int_equal(deliver_append(1, &block), ERR_OK);
	dispatch();
	commit();
	assert_int_equal(replica_final(self.replica), 0);
	sign_as(1, &at);
	assert_int_equal(replica_final(self.replica), 1);
}

/* Let the leader append a block in which the authority removes node `node`. */
static void remove_node(int node, time_ms later)
{
	struct tx_builder builder;
	time_ms now = self.tick.wall + later;

	start_tx(&builder, AUTHORITY, (uint64_t)node, now + MINUTE, 0);
	add_set_node(&builder, node, "gone", MEMBER_LEAVES);
	assert_int_equal(
		pool_put(&self.maker, &builder, AUTHORITY, self.genesis),
		ERR_OK);
	struct block_ref block = build_as(&self.maker, 1, now, true);
	extend(&block, 0);
}

/* Node 0 becomes the only voter while its disk is slow. When the disk is done,
 * many blocks become final, and in the same call node 0 becomes leader and
 * builds the next block. Only that block changes a reservation, and it is not
 * final yet, so no change is reported. */
TEST(the_transitions_of_another_block)
{
	struct block_ref block;

	begin();
	self.is_slow = true;
	submit(1);
	for (int i = 1; i <= REPLICA_TRANSITIONS_MAX; i++) {
		block = build_as(&self.maker, 1, self.tick.wall + i, true);
		extend(&block, 0);
	}
	struct vote_statement at = statement_of(&block);
	sign_as(1, &at);
	sign_as(2, &at);
	remove_node(2, 100);
	remove_node(1, 200);
	self.tick.now += 2 * ELECTION_MS;
	step_type(REPLICA_EVENT_TIMER);
	dispatch();
	assert_int_equal(replica_final(self.replica), 0);
	finish_writes();
	assert_int_equal(replica_final(self.replica), REPLICA_TRANSITIONS_MAX);
	assert_int_equal(tip_height(), REPLICA_TRANSITIONS_MAX + 3);
	assert_int_equal(bench.transitions, 0);
}

/* Each slot that was ever used takes up to a megabyte. */
TEST(final_blocks_free_their_slots_for_transitions)
{
	begin();
	for (int i = 1; i <= 5; i++) {
		struct block_ref block =
			build_as(&self.maker, 1, self.tick.wall + i, true);
		extend(&block, 0);
		struct vote_statement at = statement_of(&block);
		sign_as(1, &at);
		sign_as(2, &at);
	}
	assert_int_equal(self.replica->ledger.transitions_heights[0], 5);
	assert_int_equal(self.replica->ledger.transitions_heights[1], 0);
}

/* Let a transaction with an invalid signature wait for node 1's next block. */
static void pool_forged(uint64_t number)
{
	static uint8_t bytes[TX_BYTES_MAX];
	struct tx_builder builder;
	struct tx_view tx;

	start_tx(&builder, ALICE, number, self.tick.wall + MINUTE, 0);
	add_reservation(&builder, "east");
	size_t size = tx_sign(
		bytes, &builder.tx, keys_of(ALICE), &self.genesis->network);
	bytes[size - SIGNATURE_SIZE] ^= 1;
	assert_int_equal(tx_open(&tx, view_of(bytes, size)), ERR_OK);
	assert_int_equal(
		mempool_put(self.maker.pool, &tx, &tx.body.wallet, true),
		ERR_OK);
}

/* Report an invalid signature in the oldest write that is being verified. */
static void report_invalid(uint64_t height, const struct hash *hash)
{
	assert_true(self.verify_count > 0);
	step((struct replica_event){
		.type = REPLICA_EVENT_VERIFIED,
		.verified = {self.verifies[0], height, *hash},
	});
}

/* A lying leader puts a forged transaction into its block. When the block is
 * reverted, its valid transaction waits again, but not the forged one: the next
 * leader would put it into a block, and be refused for that. */
TEST(a_forged_transaction_does_not_wait_again)
{
	struct tx_builder builder;
	struct hash hash;
	struct id id = id_of(1);

	begin();
	self.is_slow = true;
	start_tx(&builder, ALICE, 1, self.tick.wall + MINUTE, 0);
	add_reservation(&builder, "east");
	assert_int_equal(
		pool_put(&self.maker, &builder, ALICE, self.genesis), ERR_OK);
	pool_forged(2);
	struct block_ref block =
		build_as(&self.maker, 1, self.tick.wall + 1, true);
	extend(&block, 0);
	assert_int_equal(tip_height(), 1);
	report_invalid(1, &block.hash);
	assert_int_equal(tip_height(), 0);
	struct mempool *pool = replica_mempool(self.replica);
	assert_int_equal(mempool_count(pool), 1);
	assert_true(mempool_find(pool, &keys_of(ALICE)->key, &id, &hash));
}

/* A check can end before this node has executed the block. */
TEST(an_early_result)
{
	begin();
	self.is_slow = true;
	pool_forged(2);
	struct block_ref block =
		build_as(&self.maker, 1, self.tick.wall + 1, true);
	assert_int_equal(deliver_append(1, &block), ERR_OK);
	record_effect(&self.out.items[0]);
	receive_invalid_signature(self.replica, 1, &block.hash, direct_step());
	dispatch();
	assert_int_equal(bench.saved_to, 0);
	assert_int_equal(tip_height(), 0);
	assert_false(follows());
}

/* The check of a block ends when another leader has replaced it. That leader
 * has done nothing wrong. */
TEST(a_late_result_of_a_replaced_block)
{
	struct raft_message append = {
		.kind = RAFT_APPEND, .term = 8, .hash = self.genesis->network};

	begin();
	self.is_slow = true;
	pool_forged(2);
	struct block_ref first =
		build_as(&self.maker, 1, self.tick.wall + 1, true);
	struct hash replaced = first.hash;
	assert_int_equal(deliver_append(1, &first), ERR_OK);
	dispatch();
	chain_fixture_close(&self.maker);
	chain_fixture_open(&self.maker, self.genesis, &state_limits_small);
	struct block_ref second =
		build_as(&self.maker, 2, self.tick.wall + 2, true);
	for (int i = 0; i < 30; i++) { /* the first leader is silent */
		self.tick.now += HEARTBEAT_MS;
		step_type(REPLICA_EVENT_TIMER);
		dispatch();
	}
	assert_int_equal(deliver(2, append, &second), ERR_OK);
	dispatch();
	report_invalid(1, &replaced);
	dispatch();
	assert_int_equal(tip_height(), 1);
	struct block_ref here = block_at(1);
	assert_true(hash_equal(&here.hash, &second.hash));
}

/* Let node 0 lead alone, with a slow disk. */
static void lead_alone(void)
{
	self.genesis->node_count = 1;
	begin();
	self.tick.now += 2 * ELECTION_MS;
	step_type(REPLICA_EVENT_TIMER);
	dispatch();
	self.is_slow = true;
}

static void build_if_due(void)
{
	struct replica_event event = {.type = REPLICA_EVENT_FLUSH};

	step(event);
	dispatch();
}

/* While the disk writes a block, transactions wait, and then share the next
 * block. */
TEST(few_transactions_wait_for_the_disk)
{
	lead_alone();
	uint64_t tip = tip_height();
	for (uint64_t i = 1; i <= 3; i++) {
		submit(i);
		build_if_due();
		assert_int_equal(tip_height(), tip + 1);
	}
	finish_writes();
	assert_int_equal(tip_height(), tip + 2);
	finish_writes();
	assert_int_equal(tip_height(), tip + 2);
}

/* A few large transactions fill a block, so they do not wait for the disk. */
TEST(large_transactions_do_not_wait_for_the_disk)
{
	lead_alone();
	submit(1);
	build_if_due();
	uint64_t tip = tip_height(), number = 2;
	while (mempool_bytes_used(replica_mempool(self.replica)) <
		BLOCK_BYTES_MAX / 4) {
		assert_int_equal(tip_height(), tip);
		submit_many(number++, 64);
	}
	build_if_due();
	assert_int_equal(tip_height(), tip + 1);
	assert_true(number < 10);
}

/* The leader executes other transactions of the wallet as fast as its share
 * permits. The one that waits here is not left out. */
TEST(more_than_its_share_of_work)
{
	begin();
	assert_int_equal(append(1, 0), ERR_OK);
	submit_tx(costly_tx(1), TOWER);

	for (uint64_t i = 2; i < 100; i++) {
		assert_int_equal(pool_put(&self.maker, costly_tx(i), TOWER,
					 self.genesis),
			ERR_OK);
		struct block_ref block =
			build_as(&self.maker, 1, self.tick.wall + 1, true);
		extend(&block, tip_height());
		self.tick.now += 90;
		self.tick.wall += 90;
	}
	assert_int_equal(bench.reports, 0);
	assert_true(follows());
}

/* Node 0 has lost its disk, and announces its return with a transaction. Until
 * the transaction is final, the node must not vote. */
TEST(a_node_returns_when_that_is_final)
{
	struct tx_view tx;

	self.disk.must_recover = true;
	begin();
	assert_int_equal(append(1, 0), ERR_OK);
	step_type(REPLICA_EVENT_TIMER);
	dispatch();
	assert_int_equal(tx_open(&tx, bench.sent_tx), ERR_OK);
	assert_int_equal(
		mempool_put(self.maker.pool, &tx, &tx.body.wallet, true),
		ERR_OK);
	struct block_ref block =
		build_as(&self.maker, 1, self.tick.wall + 1, true);
	extend(&block, 0);
	commit();
	let_pass(HEARTBEAT_MS);
	assert_int_equal(bench.recovered, 0);
	(void)sign_by_others(1);
	let_pass(HEARTBEAT_MS);
	assert_int_equal(bench.recovered, 1);
}
