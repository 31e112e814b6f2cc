/* tests/unit/contract/epochs.c -- the authority plans another engine
 * (`set_engine`), and the nodes report which engines they can run
 * (`signal_engines`). */
/* test: short version_1 version_2 version_3 */
#include "contract/governance/epoch.h"
#include "unit/fixtures/ledger_ops.h"

AROUND_EACH(ledger_open, ledger_close);

enum {
	CAN_RUN_RAFT = 1 << CHAIN_RAFT,
	CAN_RUN_BFT = 1 << CHAIN_BFT,
	CAN_RUN_ETCD = 1 << CHAIN_ETCD,
	RAFT_OR_BFT = CAN_RUN_RAFT | CAN_RUN_BFT,
};

static void report(int nodes, uint64_t engines)
{
	for (int i = 0; i < nodes; i++)
		assert_int_equal(signal_engines(i, engines), 0);
}

/* Check the epoch of the next block. */
static void assert_epoch(uint8_t engine, uint64_t since)
{
	struct epoch epoch = state_epoch(f->memory.state);

	assert_int_equal(epoch.engine, engine);
	assert_int_equal(epoch.since, since);
}

static void assert_plan(uint8_t engine, uint64_t height)
{
	struct engine_plan plan = state_engine_plan(f->memory.state);

	assert_int_equal(plan.engine, engine);
	assert_int_equal(plan.height, height);
}

/* Begin blocks until one has this height. */
static void go_to(uint64_t height)
{
	while (f->height < height)
		next_block(1);
}

/* The ledger starts at height 1. After block 3, `bft` makes the blocks, and
 * after block 6 `raft` again. Each engine decides whether votes have
 * weights. */
TEST(there_and_back)
{
	assert_epoch(CHAIN_RAFT, 0);
	assert_int_equal(set_engine(CHAIN_BFT, 3), 0);
	assert_plan(CHAIN_BFT, 3);
	report(NODES, RAFT_OR_BFT);
	go_to(2);
	assert_epoch(CHAIN_RAFT, 0);
	go_to(3);
	assert_epoch(CHAIN_BFT, 3);
	assert_int_equal(set_weight(0, 2), REFUSAL_ONE_VOTE);
	go_to(4);
	assert_epoch(CHAIN_BFT, 3);
	assert_plan(0, 0);
	assert_int_equal(set_weight(0, 2), 0);
	assert_int_equal(set_weight(0, 1), 0);

	assert_int_equal(set_engine(CHAIN_RAFT, 6), 0);
	go_to(6);
	assert_int_equal(set_weight(0, 1), 0);
	go_to(7);
	assert_epoch(CHAIN_RAFT, 6);
	assert_int_equal(set_weight(0, 1), REFUSAL_ONE_VOTE);
}

/* After a change to `bft`, votes name the ledger by its first engine. */
TEST(slash_after_a_change)
{
	struct vote_statement vote = {
		.chain = CHAIN_RAFT, .height = 5, .round = 3};

	report(NODES, RAFT_OR_BFT);
	assert_int_equal(set_engine(CHAIN_BFT, 3), 0);
	assert_int_equal(slash(1, 2, &vote), REFUSAL_ONE_VOTE);
	go_to(4);
	vote.chain = CHAIN_BFT;
	assert_int_equal(slash(1, 2, &vote), REFUSAL_EVIDENCE);
	vote.chain = CHAIN_RAFT;
	assert_int_equal(slash(1, 2, &vote), 0);
}

/* The last block of an epoch can still move the change. */
TEST(the_last_block_decides)
{
	report(NODES, RAFT_OR_BFT);
	assert_int_equal(set_engine(CHAIN_BFT, 3), 0);
	go_to(3);
	assert_int_equal(set_engine(CHAIN_BFT, 3), REFUSAL_PAST);
	assert_int_equal(set_engine(CHAIN_BFT, 5), 0);
	assert_epoch(CHAIN_RAFT, 0);
	go_to(5);
	assert_epoch(CHAIN_BFT, 5);
	assert_int_equal(signal_engines(1, CAN_RUN_RAFT), 0);
	assert_epoch(CHAIN_RAFT, 0);
	go_to(6);
	assert_epoch(CHAIN_RAFT, 0);
	assert_plan(0, 0);
}

/* Every node must be able to follow the ledger, also a learner. */
TEST(a_node_has_not_reported)
{
	report(NODES, RAFT_OR_BFT);
	assert_int_equal(set_node(3, 1), 0);
	assert_int_equal(set_engine(CHAIN_BFT, 3), 0);
	go_to(3);
	assert_epoch(CHAIN_RAFT, 0);
	go_to(4);
	assert_plan(0, 0);
	assert_int_equal(signal_engines(3, RAFT_OR_BFT), 0);
	assert_epoch(CHAIN_RAFT, 0);

	assert_int_equal(set_engine(CHAIN_ETCD, 5), 0);
	go_to(6);
	assert_epoch(CHAIN_RAFT, 0);
	report(NODES + 1, RAFT_OR_BFT | CAN_RUN_ETCD);
	assert_int_equal(set_engine(CHAIN_ETCD, 7), 0);
	go_to(8);
	assert_epoch(CHAIN_ETCD, 7);
}

TEST(votes_have_weights_again)
{
	state_set_chain(f->memory.state, CHAIN_BFT);
	report(NODES, RAFT_OR_BFT);
	assert_int_equal(set_engine(CHAIN_RAFT, 3), 0);
	assert_int_equal(set_weight(1, 2), 0);
	assert_int_equal(set_engine(CHAIN_RAFT, 3), REFUSAL_ONE_VOTE);
	assert_plan(CHAIN_RAFT, 3);
	go_to(4);
	assert_epoch(CHAIN_BFT, 0);
	assert_plan(0, 0);
}

TEST(cancelled)
{
	report(NODES, RAFT_OR_BFT);
	assert_int_equal(set_engine(CHAIN_BFT, 3), 0);
	assert_int_equal(set_engine(CHAIN_RAFT, 0), 0);
	assert_plan(0, 0);
	go_to(4);
	assert_epoch(CHAIN_RAFT, 0);
}

/* A report belongs to a node as long as that is in the ledger, wherever its
 * place is among the others. */
TEST(when_the_nodes_change)
{
	const struct state *state = f->memory.state;

	for (int i = 0; i < NODES; i++)
		assert_int_equal(signal_engines(i, (uint64_t)i + 1), 0);
	for (int i = NODES; i < 9;
		i++) /* some of them come before the others */
		assert_int_equal(set_node(i, 1), 0);
	assert_int_equal(set_node(1, 1), 0);
	for (int i = 0; i < 9; i++)
		assert_int_equal(state_node_engines(state, &node_keys(i)->key),
			i < NODES ? i + 1 : 0);
	assert_int_equal(set_node(1, 0), 0);
	assert_int_equal(state_node_engines(state, &node_keys(1)->key), 0);
	assert_int_equal(set_node(1, 2), 0);
	assert_int_equal(state_node_engines(state, &node_keys(1)->key), 0);
	assert_int_equal(state_node_engines(state, &node_keys(2)->key), 3);
}

/* ---- the state ---- */

/* Check that a copy of the state, made from its snapshot, has the same epoch
 * and plan. */
static void assert_copied(void)
{
	struct state *state = f->memory.state;
	struct state_memory copy;

	ledger_copy(&copy);
	assert_int_equal(copy.state->epoch.engine, state->epoch.engine);
	assert_int_equal(copy.state->epoch.since, state->epoch.since);
	assert_int_equal(
		copy.state->engine_plan.engine, state->engine_plan.engine);
	assert_int_equal(
		copy.state->engine_plan.height, state->engine_plan.height);
	for (uint32_t i = 0; i < state->node_count; i++)
		assert_int_equal(
			copy.state->nodes[i].engines, state->nodes[i].engines);
	state_memory_close(&copy);
}

/* The state root and snapshots cover the engine and a planned change. */
TEST(root_and_snapshot)
{
	struct state *state = f->memory.state;
	struct hash plain = state_root(state);

	engine_plan_set(state, (struct engine_plan){CHAIN_BFT, 3});
	struct hash planned = state_root(state);
	assert_false(hash_equal(&planned, &plain));
	assert_copied();
	engine_plan_set(state, (struct engine_plan){.height = 0});
	struct hash cancelled = state_root(state);
	assert_true(hash_equal(&cancelled, &plain));

	report(NODES, RAFT_OR_BFT);
	assert_int_equal(set_engine(CHAIN_BFT, 3), 0);
	go_to(3);
	assert_copied();
	go_to(4);
	assert_epoch(CHAIN_BFT, 3);
	assert_copied();
	assert_int_equal(set_weight(1, 5), 0);
	assert_copied();
}

/* The first block of a new epoch is reverted, and so is the last one of the old
 * epoch. */
TEST(reverted)
{
	struct state *state = f->memory.state;

	report(NODES, RAFT_OR_BFT);
	assert_int_equal(set_engine(CHAIN_BFT, 3), 0);
	go_to(2);
	struct hash roots[2] = {state_root(state)};
	arena_mark marks[2] = {arena_now(&f->memory.arena)};
	next_block(1);
	roots[1] = state_root(state);
	marks[1] = arena_now(&f->memory.arena);
	next_block(1);
	assert_int_equal(set_weight(1, 5), 0);
	for (int i = 1; i >= 0; i--) {
		arena_rollback(&f->memory.arena, marks[i]);
		struct hash root = state_root(state);
		assert_true(hash_equal(&root, &roots[i]));
		assert_plan(CHAIN_BFT, 3);
		assert_epoch(i == 1 ? CHAIN_BFT : CHAIN_RAFT, i == 1 ? 3 : 0);
		assert_int_equal(epoch_of_block(state).engine, CHAIN_RAFT);
	}
}
