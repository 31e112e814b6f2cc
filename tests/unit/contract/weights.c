/* tests/unit/contract/weights.c -- how much the vote of each voter counts: the
 * authority sets it with `set_weight`, and a voter that signs twice loses it
 * (`slash`). */
/* test: short version_1 version_2 version_3 */
#include "contract/governance/weight.h"
#include "contract/state/node.h"
#include "gen/policy.h"
#include "unit/fixtures/ledger_ops.h"

static void weights_open(void)
{
	ledger_open();
	state_set_chain(f->memory.state, CHAIN_BFT);
}

AROUND_EACH(weights_open, ledger_close);

static uint32_t weight_of(int node)
{
	return state_node_weight(f->memory.state, &node_keys(node)->key);
}

/* Add two voters to the genesis. They are no parties, like nodes that have
 * joined later. */
static void add_voters(void)
{
	for (int i = NODES; i < 5; i++) {
		f->genesis->nodes[i] = f->genesis->nodes[0];
		f->genesis->nodes[i].key = node_keys(i)->key;
		f->genesis->node_count++;
	}
}

/* Start the ledger again with five voters. One of them may lie. */
static void restart_with_byzantine(void)
{
	add_voters();
	f->genesis->max_faulty = 1;
	ledger_restart(&state_limits_small);
	state_set_chain(f->memory.state, CHAIN_BFT);
}

/* Whichever voter lies, the others must have more than twice its weight. */
TEST(one_may_lie)
{
	restart_with_byzantine();
	assert_int_equal(set_weight(0, 2), REFUSAL_UNBALANCED); /* 2 of 6 */
	assert_int_equal(set_weight(1, 0), 0);
	assert_int_equal(set_weight(2, 0), REFUSAL_UNBALANCED); /* 1 of 3 */
	assert_int_equal(set_weight(1, 1), 0);
	assert_int_equal(set_node(5, 1), 0);
	assert_int_equal(set_weight(5, 1), REFUSAL_UNKNOWN_NODE);
	assert_int_equal(set_node(5, 2), 0);
	assert_int_equal(set_weight(0, 2), 0); /* 2 of 7 */
	assert_int_equal(weight_of(0), 2);
}

/* A voter keeps its weight when its addresses change. A node that becomes a
 * voter has the weight 1, and so has the one that goes on alone. */
TEST(when_the_nodes_change)
{
	assert_int_equal(set_weight(1, 7), 0);
	assert_int_equal(set_node(1, 2), 0);
	assert_int_equal(weight_of(1), 7);
	assert_int_equal(weight_of(0), 1);
	assert_int_equal(set_node(1, 1), 0);
	assert_int_equal(weight_of(1), 1);

	struct detail_former detail;
	struct op_set_weight lost;
	assert_int_equal(
		detail_former_decode(&detail, f->result.receipt.ops[0].details),
		ERR_OK);
	assert_int_equal(
		op_set_weight_decode(&lost, detail.former.body), ERR_OK);
	assert_int_equal(lost.weight, 7);

	assert_int_equal(set_node(1, 2), 0);
	assert_int_equal(weight_of(1), 1);

	/* The last voter whose vote counts cannot leave. */
	assert_int_equal(set_weight(1, 0), 0);
	assert_int_equal(set_weight(2, 0), 0);
	assert_int_equal(set_node(0, 0), REFUSAL_MEMBERSHIP);
	assert_int_equal(set_node(2, 0), 0);
	f->member_free = true;
	assert_int_equal(reset_nodes(&node_keys(1)->key), 0);
	assert_int_equal(weight_of(1), 1);
	assert_int_equal(weight_of(0), 0);
}

/* ---- voters that sign twice ---- */

static const struct vote_statement vote = {.chain = 2, .height = 5, .round = 3};

TEST(slash)
{
	assert_int_equal(slash(1, 2, &vote), 0);
	assert_int_equal(weight_of(2), 0);
	assert_false(f->member_free);
	next_block(1);
	assert_int_equal(slash(0, 2, &vote), REFUSAL_EVIDENCE);

	/* Two prevotes are a proof, too. */
	new_tx(ALICE, TX_MODE_ALL)->tx.wallet = node_keys(2)->key;
	add_slash(&f->builder, 1, MESSAGE_PREVOTE, vote, &f->genesis->network);
	assert_int_equal(submit_op(), 0);
	assert_int_equal(weight_of(1), 0);

	/* The last voter is spared. A new weight does not help the others. */
	next_block(1);
	assert_int_equal(slash(1, 0, &vote), REFUSAL_UNBALANCED);
	assert_int_equal(weight_of(0), 1);
	assert_int_equal(set_weight(1, 9), 0);
	next_block(1);
	assert_int_equal(slash(1, 1, &vote), 0);
}

/* The longest statements must fit into the operation. */
TEST(votes_that_name_their_voters)
{
	const struct vote_statement named = {
		.chain = 2,
		.height = UINT64_C(1) << 40,
		.round = UINT64_C(1) << 40,
		.voter_set_count = 1,
	};

	assert_int_equal(slash(1, 2, &named),
		test_protocol() < 3 ? REFUSAL_EVIDENCE : REFUSAL_GRANTED);
}

/* Five voters of which one may lie: four keep their weight, whatever somebody
 * proves. The refusal is the same in a block with other transactions, and does
 * not use the block's only change of nodes. */
TEST(enough_voters_stay)
{
	restart_with_byzantine();
	assert_int_equal(slash(1, 4, &vote), 0);
	for (int i = 0; i < 4; i++) {
		next_block(1);
		assert_false(
			state_can_slash(f->memory.state, &node_keys(i)->key));
		assert_int_equal(slash(1, i, &vote), REFUSAL_UNBALANCED);
		assert_true(f->member_free);
		f->member_free = false;
		assert_int_equal(slash(1, i, &vote), REFUSAL_UNBALANCED);
		assert_int_equal(weight_of(i), 1);
	}
}

TEST(no_proof)
{
	struct vote_statement other = vote;

	other.round = 0;
	assert_int_equal(slash(1, 2, &other), REFUSAL_EVIDENCE);
	other = vote;
	other.chain = 1;
	assert_int_equal(slash(1, 2, &other), REFUSAL_EVIDENCE);
	assert_int_equal(slash(1, 9, &vote), REFUSAL_EVIDENCE);
	assert_int_equal(set_node(2, 1), 0);
	next_block(1);
	assert_int_equal(slash(1, 2, &vote), REFUSAL_EVIDENCE);

	/* The last byte of the operation is in the second signature. */
	new_tx(ALICE, TX_MODE_ALL)->tx.wallet = node_keys(1)->key;
	add_slash(
		&f->builder, 0, MESSAGE_PRECOMMIT, vote, &f->genesis->network);
	f->builder.bodies[0][f->builder.tx.ops[0].body.size - 1] ^= 1;
	assert_int_equal(submit_op(), REFUSAL_EVIDENCE);
	assert_true(f->member_free);

	/* The ledger verifies one proof in a block. */
	f->member_free = false;
	assert_int_equal(slash(1, 0, &vote), REFUSAL_EVIDENCE);
	f->member_free = true;
	new_tx(ALICE, TX_MODE_EACH)->tx.wallet = node_keys(1)->key;
	for (int i = 0; i < 2; i++)
		add_slash(&f->builder, 0, MESSAGE_PRECOMMIT, vote,
			&f->genesis->network);
	assert_int_equal(submit_op(), REFUSAL_MALFORMED);
	assert_int_equal(weight_of(0), 1);
}

/* Any node may send the proof, also one that has joined later. Nobody else
 * may. */
TEST(who_may_slash)
{
	assert_int_equal(set_node(9, 1), 0);
	next_block(1);
	assert_int_equal(slash(9, 2, &vote), 0);
	add_slash(new_tx(AUTHORITY, TX_MODE_ALL), 1, MESSAGE_PRECOMMIT, vote,
		&f->genesis->network);
	assert_int_equal(submit_op(), REFUSAL_ROLE);
	new_tx(ALICE, TX_MODE_ALL)->tx.wallet = node_keys(8)->key;
	add_slash(
		&f->builder, 1, MESSAGE_PRECOMMIT, vote, &f->genesis->network);
	assert_int_equal(submit(), REFUSAL_ROLE);
}

/* Three of five voters have no weight, so the one that may still lie has half
 * of all votes. The authority can make that better, but not worse. */
TEST(too_few_with_a_weight)
{
	restart_with_byzantine();
	for (int i = 2; i < 5; i++)
		weight_set(f->memory.state,
			state_node_place(f->memory.state, &node_keys(i)->key),
			0);

	assert_int_equal(set_weight(0, 2), REFUSAL_UNBALANCED);
	assert_int_equal(set_weight(2, 1), 0);
	assert_int_equal(set_weight(2, 0), REFUSAL_UNBALANCED);
	assert_int_equal(set_weight(3, 1), 0);
	assert_int_equal(set_weight(3, 0), REFUSAL_UNBALANCED);
}

/* ---- state root and snapshots ---- */

TEST(root_and_snapshot)
{
	struct state *state = f->memory.state;
	struct hash one = state_root(state);
	struct state_memory copy;

	weight_set(state, 2, 9);
	struct hash nine = state_root(state);
	assert_false(hash_equal(&nine, &one));
	ledger_copy(&copy);
	assert_int_equal(copy.state->nodes[2].weight, 9);
	state_memory_close(&copy);
	weight_set(state, 2, 1);
	struct hash again = state_root(state);
	assert_true(hash_equal(&again, &one));
}
