/* tests/unit/replica/replica_gather.c -- clients get certificates after a voter
 * was removed. Nodes 1 to 5 are the voters of the genesis, and one may lie.
 * Block 1 removes node 4, and node 5 is down. */
/* test: short sanitized */
#include "replica_fixture.h"

#include "consensus/bft/bft.h"

enum { LEFT = 3, REMOVED = 4, ABSENT = 5, BLOCKS = 2 };

static struct {
	uint8_t bytes[BLOCKS][2048];
	struct view blocks[BLOCKS];
	struct vote_statement change, next;
	bool has_asked; /* for blocks */
	/* the last REPLICA_EFFECT_CERTIFIED */
	bool is_answered, is_stored, proves_change;
	struct view certificate;
	uint8_t certificate_bytes[CERTIFICATE_BYTES_MAX];
} bench;

static void record_effect(const struct replica_effect *effect)
{
	struct bft_message message;

	if (effect->type == REPLICA_EFFECT_SEND &&
		bft_message_decode(&message, effect->message) == ERR_OK &&
		message.kind == BFT_GET)
		bench.has_asked = true;
	if (effect->type != REPLICA_EFFECT_CERTIFIED)
		return;
	bench.is_answered = true;
	bench.is_stored = effect->err == ERR_OK;
	bench.proves_change = effect->ok;
	if (effect->bytes.size > 0)
		memcpy(bench.certificate_bytes, effect->bytes.data,
			effect->bytes.size);
	bench.certificate =
		view_of(bench.certificate_bytes, effect->bytes.size);
}

static struct vote_statement add_block(size_t index)
{
	struct block_ref block =
		build_as(&self.maker, 1, self.tick.wall++, true);

	memcpy(bench.bytes[index], block.bytes.data, block.bytes.size);
	bench.blocks[index] = view_of(bench.bytes[index], block.bytes.size);
	return statement_of(&block);
}

static void receive(struct bft_message message, size_t count)
{
	uint8_t bytes[BFT_MESSAGE_BYTES_MAX];
	size_t size = bft_message_encode(bytes, sizeof(bytes), &message);

	assert_int_equal(step_receive(&node_keys(1)->key, view_of(bytes, size),
				 bench.blocks, count),
		ERR_OK);
	dispatch();
}

static void open_learner(void)
{
	static const char *const names[] = {"a", "b", "c", "d", "e", "f"};

	set_up();
	chain_fixture_close(&self.maker);
	self.genesis->max_faulty = 1;
	self.genesis->node_count = ABSENT + 1;
	for (int i = ABSENT; i >= 0; i--) {
		struct record_node *node = &self.genesis->nodes[i];
		*node = self.genesis->nodes[0];
		node->key = node_keys(i)->key;
		node->name = view_text(names[i]);
		node->role = i == 0 ? MEMBER_LEARNER : MEMBER_VOTER;
	}
	chain_fixture_open(&self.maker, self.genesis, &state_limits_small);
	self.maker.chain = chain_init(self.maker.chain, self.maker.memory.state,
		self.genesis, CHAIN_BFT);
	open_replica("bft", MINE_NEVER);
	start_replica();
}

static void sign_up_to(int last, const struct vote_statement *statement)
{
	for (int node = 1; node <= last; node++)
		sign_as(node, statement);
}

static void begin(void)
{
	struct tx_builder builder;

	memset(&bench, 0, sizeof(bench));
	open_learner();
	start_tx(&builder, AUTHORITY, 1, self.tick.wall + MINUTE, 0);
	add_set_node(&builder, REMOVED, "gone", MEMBER_LEAVES);
	assert_int_equal(
		pool_put(&self.maker, &builder, AUTHORITY, self.genesis),
		ERR_OK);
	bench.change = add_block(0);
	bench.next = add_block(1);

	for (int i = 0; i < 100 && !bench.has_asked; i++) {
		self.tick.now += HEARTBEAT_MS;
		receive((struct bft_message){.kind = BFT_STATE,
				.height = BLOCKS + 1},
			0);
	}
	receive((struct bft_message){.kind = BFT_BLOCKS, .height = 1}, BLOCKS);
	sign_up_to(REMOVED, &bench.change);
	assert_int_equal(replica_final(self.replica), 1);
}

AROUND_EACH(begin, tear_down);

static bool suffices(void)
{
	return replica_certificate_suffices(
		self.replica, bench.certificate, NULL);
}

static void request(const struct vote_statement *statement)
{
	bench.is_answered = false;
	step((struct replica_event){
		.type = REPLICA_EVENT_CERTIFY, .certify.statement = statement});
	dispatch();
}

static void wait_for_answer(void)
{
	for (int i = 0; i < 100 && !bench.is_answered; i++) {
		self.tick.now += HEARTBEAT_MS;
		step_type(REPLICA_EVENT_TIMER);
		dispatch();
	}
	assert_true(bench.is_answered);
}

TEST(the_signature_of_a_removed_voter_counts_for_the_genesis)
{
	assert_true(bench.proves_change);
	assert_true(suffices());
}

TEST(clients_wait_only_once_for_a_voter_that_is_down)
{
	sign_up_to(LEFT, &bench.next);
	assert_int_equal(replica_final(self.replica), 2);
	assert_false(suffices());
	request(&bench.next);
	assert_false(bench.is_answered);
	wait_for_answer();
	assert_true(suffices());

	/* The voter is back, so the genesis alone can prove blocks again. */
	sign_as(ABSENT, &bench.change);
	assert_false(suffices());
}

TEST(the_current_voters_prove_the_block_of_a_change)
{
	struct certificate certificate;
	struct vote_statement statement;
	struct signers voters;

	certify_clear(self.replica->tally.precommits, 1); /* as by a restart */
	self.replica->ledger.change.has_proof = false;
	request(&bench.change);
	sign_up_to(LEFT, &bench.change);
	wait_for_answer();

	replica_signers(self.replica, &voters);
	assert_int_equal(
		certificate_decode(&certificate, bench.certificate), ERR_OK);
	assert_int_equal(certificate_verify(&statement, &certificate,
				 &self.genesis->network, &voters),
		ERR_OK);
	assert_false(bench.proves_change || bench.is_stored);
}

/* A client with the new voters cannot use the votes for that block. */
TEST(a_proved_change_does_not_wait_for_the_removed_voter)
{
	time_ms began_at = self.tick.now;

	certify_clear(self.replica->tally.precommits, 1);
	request(&bench.change);
	sign_up_to(LEFT, &bench.change);
	wait_for_answer();
	assert_true(bench.certificate.size > 0);
	assert_false(bench.is_stored || bench.proves_change);
	assert_true(self.tick.now - began_at <= 2 * HEARTBEAT_MS);
}

/* ---- votes that name their voter set ---- */

static struct id present_voters(void)
{
	struct signers voters;

	replica_signers(self.replica, &voters);
	return signers_id(&voters);
}

static struct vote_statement vote_for_next(void)
{
	struct vote_statement vote = bench.next;

	vote.voter_set_count = 1;
	vote.voter_set[0] = present_voters();
	return vote;
}

TEST(votes_suffice_only_for_a_client_with_their_voters)
{
	struct vote_statement vote = vote_for_next();
	struct id other = {{1}};

	sign_up_to(LEFT, &vote);
	sign_as(ABSENT, &vote);
	assert_int_equal(replica_final(self.replica), 2);
	assert_true(replica_certificate_suffices(
		self.replica, bench.certificate, vote.voter_set));
	assert_false(replica_certificate_suffices(
		self.replica, bench.certificate, &other));
	assert_false(suffices());
}

/* A late vote must not end the wait. Nor must a quorum of the present voters,
 * if the genesis' voters can have one, too. */
TEST(other_clients_get_signatures_under_the_final_block)
{
	struct vote_statement vote = vote_for_next();

	sign_up_to(LEFT, &vote);
	request(&bench.next);
	sign_as(ABSENT, &vote);
	sign_up_to(LEFT, &bench.next);
	assert_false(bench.is_answered);
	sign_as(ABSENT, &bench.next);
	assert_true(bench.is_answered && suffices());
}

/* A liar votes, and so is never silent for long, but ignores each query. */
TEST(a_voter_that_does_not_answer_costs_little_time)
{
	struct vote_statement vote = vote_for_next();
	time_ms began_at = self.tick.now;

	sign_up_to(LEFT, &vote);
	request(&bench.next);
	sign_up_to(LEFT, &bench.next);
	wait_for_answer();
	assert_true(bench.is_stored);
	assert_true(self.tick.now - began_at <= 2 * HEARTBEAT_MS);

	/* This certificate has replaced the votes, so it must serve as well. */
	sign_as(ABSENT, &vote);
	assert_false(suffices());
	assert_true(replica_certificate_suffices(
		self.replica, bench.certificate, vote.voter_set));
}
