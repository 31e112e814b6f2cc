/* tests/unit/replica/replica_verified.c -- a node of `bft` verifies a block's
 * signature when the block arrives, and not again when it is saved. It verifies
 * a prevote of the first round only if it passes the prevote on. */
/* test: short sanitized */
#include "replica_fixture.h"

#include "consensus/bft/bft.h"
#include "consensus/bft/members.h"

AROUND_EACH(set_up, tear_down);

static const struct keypair *proposer;
/* The first block of the last REPLICA_EFFECT_VERIFY. */
static struct engine_block to_verify;
static unsigned effects_of[UINT8_MAX]; /* by type */

static void record_effect(const struct replica_effect *effect)
{
	effects_of[effect->type]++;
	if (effect->type == REPLICA_EFFECT_VERIFY)
		to_verify = effect->blocks[0];
}

static void begin(void)
{
	to_verify = (struct engine_block){0};
	memset(effects_of, 0, sizeof(effects_of));
	chain_init(self.maker.chain, self.maker.memory.state, self.genesis,
		CHAIN_BFT);
	open_replica("bft", MINE_NEVER);
	start_replica();

	const struct bft *engine = self.replica->host.engine;
	const struct key *key =
		&engine->members[bft_proposer(engine, 1, 1)].key;
	int node = 0;

	while (!key_equal(&node_keys(node)->key, key))
		node++;
	assert_int_not_equal(node, 0);
	proposer = node_keys(node);
}

/* Return a new block for the first round of height 1. */
static struct block_ref new_block(void)
{
	static const uint8_t first_round[] = {0x91, 1};
	struct chain_template template = {
		.now = self.tick.wall++,
		.proposer = proposer,
		.engine = view_of(first_round, sizeof(first_round)),
	};
	struct block_ref block;

	if (chain_tip(self.maker.chain).height > 0)
		chain_disconnect(self.maker.chain, 0);
	chain_build(self.maker.chain, self.maker.pool, &template,
		self.maker.block, &block, NULL);
	return block;
}

/* Return a copy of the block with another signature. */
static struct view copy_with(struct view block, struct signature signature)
{
	static uint8_t bytes[BLOCK_BYTES_MAX];
	struct block body;

	assert_int_equal(block_decode(&body, block), ERR_OK);
	body.signature = signature;
	return view_of(bytes, block_encode(bytes, sizeof(bytes), &body));
}

static struct view false_copy(struct block_ref block)
{
	block.signature.bytes[SIGNATURE_SIZE - 1] ^= 1;
	return copy_with(block.bytes, block.signature);
}

static void propose(struct view block)
{
	uint8_t bytes[BFT_MESSAGE_BYTES_MAX];
	struct bft_message message = {
		.kind = BFT_PROPOSAL, .height = 1, .round = 1};
	size_t size = bft_message_encode(bytes, sizeof(bytes), &message);

	assert_int_equal(
		step_receive(&proposer->key, view_of(bytes, size), &block, 1),
		ERR_OK);
	dispatch();
}

/* True if the signature would be skipped if the engine saved this block now.
 * The later blocks of a long answer reach the engine unverified. */
static bool is_skipped(struct view bytes)
{
	struct engine_block block, kept;

	assert_int_equal(
		ledger_open_block(self.replica, &block, bytes), ERR_OK);
	ledger_keep_block(self.replica, &kept, &block);
	return kept.is_verified;
}

/* The transactions still need the REPLICA_EFFECT_VERIFY. */
TEST(a_proposal_is_verified_once)
{
	begin();
	propose(new_block().bytes);
	assert_int_equal(to_verify.ref.header.height, 1);
	assert_true(to_verify.is_verified);
}

TEST(a_false_copy_is_neither_saved_nor_cached)
{
	begin();
	struct view copy = false_copy(new_block());
	propose(copy);
	assert_int_equal(tip_height(), 0);
	assert_false(is_skipped(copy));
}

TEST(a_false_copy_of_a_verified_block_is_verified_again)
{
	begin();
	struct block_ref block = new_block();
	propose(block.bytes);
	assert_true(is_skipped(block.bytes));
	assert_false(is_skipped(false_copy(block)));
}

TEST(a_verified_signature_counts_for_no_other_block)
{
	begin();
	struct block_ref block = new_block();
	propose(block.bytes);
	assert_false(is_skipped(copy_with(new_block().bytes, block.signature)));
}

/* ---- prevotes ---- */

/* Begin with four voters, and a proposal that this node has prevoted. */
static struct vote_statement begin_voting(void)
{
	struct record_node *fourth = &self.genesis->nodes[3];

	*fourth = self.genesis->nodes[0];
	fourth->key = node_keys(3)->key;
	fourth->name = view_text("fourth");
	self.genesis->node_count = 4;
	self.genesis->max_faulty = 1;
	chain_fixture_close(&self.maker);
	chain_fixture_open(&self.maker, self.genesis, &state_limits_small);
	begin();

	struct block_ref block = new_block();
	struct vote_statement statement = statement_of(&block);

	propose(block.bytes);
	statement.round = 1;
	assert_true(ledger_name_voters(self.replica, &statement));
	return statement;
}

static enum err prevote(
	int from, int by, const struct vote_statement *statement, bool is_valid)
{
	uint8_t bytes[PRECOMMIT_BYTES_MAX];
	struct signed_vote vote = vote_sign(MESSAGE_PREVOTE, statement,
		node_keys(by), &self.genesis->network);

	vote.signature.bytes[0] ^= !is_valid;
	enum err err = step_vote(REPLICA_EVENT_PREVOTE, &node_keys(from)->key,
		view_of(bytes, vote_to_bytes(bytes, &vote)));
	dispatch();
	return err;
}

/* Return how many prevotes this node sends to a member that has none. */
static unsigned prevotes_passed(void)
{
	uint8_t bytes[BFT_MESSAGE_BYTES_MAX];
	struct bft_message state = {.kind = BFT_STATE, .height = 1, .round = 1};
	size_t size = bft_message_encode(bytes, sizeof(bytes), &state);

	effects_of[REPLICA_EFFECT_PREVOTE] = 0;
	assert_int_equal(
		step_receive(&node_keys(3)->key, view_of(bytes, size), NULL, 0),
		ERR_OK);
	dispatch();
	return effects_of[REPLICA_EFFECT_PREVOTE];
}

TEST(a_members_own_prevote_counts_but_only_a_valid_one_is_passed_on)
{
	struct vote_statement statement = begin_voting();

	assert_int_equal(prevote(1, 1, &statement, true), ERR_OK);
	assert_int_equal(prevote(2, 2, &statement, false), ERR_OK);
	assert_true(effects_of[REPLICA_EFFECT_PRECOMMIT] > 0);
	assert_int_equal(prevotes_passed(), 2); /* of the nodes 0 and 1 */
	assert_int_equal(effects_of[REPLICA_EFFECT_FAULT], 1);
}

TEST(no_member_forges_the_prevote_of_another)
{
	struct vote_statement statement = begin_voting();

	assert_int_equal(prevote(1, 1, &statement, true), ERR_OK);
	assert_int_equal(prevote(1, 2, &statement, false), ERR_SIGNATURE);
	assert_int_equal(effects_of[REPLICA_EFFECT_PRECOMMIT], 0);
}

TEST(a_prevote_of_a_later_round_is_verified_at_once)
{
	struct vote_statement statement = begin_voting();
	const struct bft *engine = self.replica->host.engine;

	statement.round = 2;
	(void)prevote(1, 1, &statement, false);
	(void)prevote(2, 2, &statement, true);
	assert_int_equal(engine->round, 1);
	assert_int_equal(effects_of[REPLICA_EFFECT_FAULT], 1);
	(void)prevote(1, 1, &statement, true);
	assert_int_equal(engine->round, 2);
}

TEST(only_two_valid_prevotes_are_evidence)
{
	struct vote_statement one = begin_voting(), other = one;

	other.hash.bytes[0] ^= 1;
	(void)prevote(1, 1, &one, false);
	(void)prevote(1, 1, &other, true);
	(void)prevote(2, 2, &one, true);
	(void)prevote(2, 2, &other, false);
	assert_int_equal(effects_of[REPLICA_EFFECT_EVIDENCE], 0);
	(void)prevote(2, 2, &other, true);
	assert_int_equal(effects_of[REPLICA_EFFECT_EVIDENCE], 1);
}
