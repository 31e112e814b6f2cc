/* tests/unit/replica/replica_verified.c -- a node of `bft` verifies a block's
 * signature when the block arrives, and not again when it is saved. */
/* test: short sanitized */
#include "replica_fixture.h"

#include "consensus/bft/bft.h"
#include "consensus/bft/members.h"

AROUND_EACH(set_up, tear_down);

static const struct keypair *proposer;
/* The first block of the last REPLICA_EFFECT_VERIFY. */
static struct engine_block to_verify;

static void record_effect(const struct replica_effect *effect)
{
	if (effect->type == REPLICA_EFFECT_VERIFY)
		to_verify = effect->blocks[0];
}

static void begin(void)
{
	to_verify = (struct engine_block){0};
	chain_init(self.maker.chain, self.maker.memory.state, self.genesis,
		CHAIN_BFT);
	open_replica("bft", MINE_NEVER);
	start_replica();

	size_t member = bft_proposer(self.replica->host.engine, 1, 1);
	assert_int_not_equal(member, 0);
	proposer = node_keys((int)member);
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
