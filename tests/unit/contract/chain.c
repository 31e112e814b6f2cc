/* tests/unit/contract/chain.c -- blocks that one chain builds and another
 * connects. Both reach the same state, also after blocks were reverted. */
/* test: short sanitized */
#include "unit/fixtures/chain_fixture.h"

#include "base/random.h"
#include "contract/state/fill.h"
#include "contract/governance/node_change.h"
#include "contract/state/undo.h"
#include "gen/policy.h"

static struct genesis *genesis;
static struct tx_builder builder;
static struct chain_fixture fixture;

static void begin(const struct state_limits *limits)
{
	genesis = genesis_new();
	chain_fixture_open(&fixture, genesis, limits);
}

static void end(void)
{
	chain_fixture_close(&fixture);
	free(genesis);
}

/* Sign the transaction in `builder`, and put it into the pool. */
static void put(enum who who)
{
	assert_int_equal(pool_put(&fixture, &builder, who, genesis), ERR_OK);
}

static void assert_same_transitions(
	const struct transitions *a, const struct transitions *b)
{
	assert_int_equal(a->count, b->count);
	for (size_t i = 0; i < a->count; i++) {
		const struct transition *x = &a->items[i], *y = &b->items[i];

		assert_int_equal(x->from, y->from);
		assert_int_equal(x->to, y->to);
		assert_int_equal(x->cause, y->cause);
		assert_int_equal(x->tx_index, y->tx_index);
		assert_true(id_equal(&x->record.id, &y->record.id));
		assert_true(view_equal(x->record.pad, y->record.pad));
		assert_true(view_equal(x->record.pair, y->record.pair));
	}
}

TEST(header)
{
	struct block *body = malloc(sizeof(*body));

	begin(&state_limits_small);
	struct chain_tip tip = chain_tip(fixture.chain);
	assert_int_equal(tip.height, 0);
	assert_true(hash_equal(&tip.hash, &genesis->network));
	assert_int_equal(tip.time, T0);

	start_tx(&builder, ALICE, 1, T0 + MINUTE, TX_MODE_ALL);
	add_reservation(&builder, "east");
	put(ALICE);
	/* If the clock is behind the parent's time, the block's time is the
	 * parent's time + 1 ms. */
	struct block_ref block = build(&fixture, T0 - HOUR, false);
	assert_int_equal(block.header.time, T0 + 1);
	assert_int_equal(block.header.height, 1);
	assert_int_equal(block.header.chain, 0);
	assert_true(hash_equal(&block.header.parent, &genesis->network));
	assert_int_equal(block.header.engine.size, 2);
	struct hash root = root_of(&fixture);
	assert_true(hash_equal(&block.header.state_root, &root));
	assert_int_equal(block_verify(&block, &genesis->network), ERR_OK);
	assert_int_equal(block_decode(body, block.bytes), ERR_OK);
	assert_int_equal(body->txs_count, 1);
	struct hash txs = block_items_root(body->txs, 1);
	assert_true(hash_equal(&block.header.tx_root, &txs));
	tip = chain_tip(fixture.chain);
	assert_true(hash_equal(&tip.hash, &block.hash));

	struct block_ref next = build(&fixture, T0 + HOUR, false);
	assert_true(hash_equal(&next.header.parent, &block.hash));
	assert_int_equal(next.header.time, T0 + HOUR);
	free(body);
	end();
}

/* `reset_nodes` makes one node the only member, after most voters are lost.
 * Only that node puts the operation into a block, if no quorum is up. */
TEST(reset_nodes)
{
	const struct key *survivor = &node_keys(1)->key;
	struct op_reset_nodes op = {.node = *survivor};

	begin(&state_limits_small);
	start_tx(&builder, ALICE, 1, T0 + MINUTE, TX_MODE_ALL);
	/* ALICE is no authority, so her `reset_nodes` is refused. */
	ADD_OP(&builder, op_reset_nodes, &op);
	put(ALICE);
	assert_false(chain_has_reset_nodes(
		fixture.chain, fixture.pool, survivor, T0 + 1));
	start_tx(&builder, AUTHORITY, 1, T0 + MINUTE, TX_MODE_ALL);
	ADD_OP(&builder, op_reset_nodes, &op);
	put(AUTHORITY);

	struct hash root = root_of(&fixture);
	assert_true(chain_has_reset_nodes(
		fixture.chain, fixture.pool, survivor, T0 + 1));
	assert_false(chain_has_reset_nodes(
		fixture.chain, fixture.pool, &node_keys(0)->key, T0 + 1));
	struct hash after = root_of(&fixture);
	assert_true(hash_equal(&root, &after));

	build_as(&fixture, 0, T0 + 1, true);
	fixture.has_quorum = true;
	build_as(&fixture, 1, T0 + 2, true);
	assert_int_equal(state_node_count(fixture.memory.state), NODES);
	fixture.has_quorum = false;
	build_as(&fixture, 1, T0 + 3, true);
	assert_int_equal(state_node_count(fixture.memory.state), 1);
	end();
}

static void put_reset(enum who who, uint64_t number)
{
	struct op_reset_nodes op = {.node = node_keys(1)->key};

	start_tx(&builder, who, number, T0 + MINUTE, TX_MODE_ALL);
	ADD_OP(&builder, op_reset_nodes, &op);
	put(who);
}

static void begin_with_two_keys(void)
{
	struct op_set_approvals both = {.needed = 2};

	genesis = genesis_new();
	add_party(genesis, AUTHORITY_2, "second", ROLE_AUTHORITY, 0, true);
	chain_fixture_open(&fixture, genesis, &state_limits_small);
	start_tx(&builder, AUTHORITY, 1, T0 + MINUTE, TX_MODE_ALL);
	ADD_OP(&builder, op_set_approvals, &both);
	put(AUTHORITY);
	build_as(&fixture, 1, T0 + 1, true);
}

/* With bft, each such block takes seconds, and the approvals would expire. */
TEST(one_key_delays_no_reset)
{
	begin_with_two_keys();
	for (uint64_t number = 2; number < 20; number++)
		put_reset(AUTHORITY, number);
	/* The second key has tried other commands, so its turn is late. */
	for (uint64_t number = 2; number < 6; number++) {
		start_tx(&builder, AUTHORITY_2, number, T0 + MINUTE,
			TX_MODE_ALL);
		add_reservation(&builder, "east");
		put(AUTHORITY_2);
	}
	put_reset(AUTHORITY_2, 1);
	build_as(&fixture, 1, T0 + 2, true);
	build_as(&fixture, 1, T0 + 3, true);
	assert_int_equal(state_node_count(fixture.memory.state), 1);
	end();
}

TEST(a_key_without_a_seat_counts_for_no_reset)
{
	genesis = genesis_new();
	add_party(genesis, AUTHORITY_2, "former", ROLE_AUTHORITY, 0, false);
	chain_fixture_open(&fixture, genesis, &state_limits_small);
	put_reset(AUTHORITY_2, 1);
	assert_true(chain_reset_lacks_keys(fixture.chain, fixture.pool));
	assert_false(chain_has_reset_nodes(
		fixture.chain, fixture.pool, &node_keys(1)->key, T0 + 1));
	end();
}

TEST(an_expired_reset_leaves_the_pool)
{
	begin_with_two_keys();
	put_reset(AUTHORITY, 2);
	fixture.has_quorum = true;
	build(&fixture, T0 + 2, true);
	assert_int_equal(mempool_count(fixture.pool), 1);
	build(&fixture, T0 + 2 * MINUTE, true);
	assert_int_equal(mempool_count(fixture.pool), 0);
	end();
}

/* If two approvals are needed, two keys of the authority must sign
 * `reset_nodes`. Each key's transaction gets a block of its own. */
TEST(reset_nodes_by_two)
{
	const enum who authorities[] = {AUTHORITY, AUTHORITY_2};
	const struct key *survivor = &node_keys(1)->key;

	begin_with_two_keys();
	for (size_t i = 0; i < 2; i++) {
		assert_false(chain_has_reset_nodes(
			fixture.chain, fixture.pool, survivor, T0 + 2));
		put_reset(authorities[i], 2);
	}
	assert_true(chain_has_reset_nodes(
		fixture.chain, fixture.pool, survivor, T0 + 2));
	build_as(&fixture, 1, T0 + 2, true);
	assert_int_equal(state_node_count(fixture.memory.state), NODES);
	build_as(&fixture, 1, T0 + 3, true);
	assert_int_equal(state_node_count(fixture.memory.state), 1);
	end();
}

TEST(full_table)
{
	struct state_limits limits = state_limits_small;

	limits.replay_cache_max = 4; /* one wallet may fill half */
	begin(&limits);
	for (uint64_t i = 1; i <= 3; i++) {
		start_tx(&builder, ALICE, i, T0 + MINUTE + (time_ms)i,
			TX_MODE_ALL);
		add_reservation(&builder, "east");
		put(ALICE);
	}
	build(&fixture, T0 + 1, false);
	assert_int_equal(fixture.transitions->count, 2);
	/* The third transaction waits in the pool until the table of executed
	 * transactions has room. */
	build(&fixture, T0 + 2, false);
	assert_int_equal(fixture.transitions->count, 0);
	assert_int_equal(mempool_count(fixture.pool), 1);
	end();
}

static void put_cancel(enum who who, uint64_t number)
{
	struct id none = {{9}};

	start_tx(&builder, who, number, T0 + MINUTE, TX_MODE_ALL);
	add_cancel(&builder, &none);
	put(who);
}

/* A wallet that has used its share does not keep the others waiting. */
TEST(full_share)
{
	struct state_limits limits = state_limits_small;

	limits.replay_cache_max = 100;
	begin(&limits);
	for (uint64_t i = 0; i < 80; i++)
		put_cancel(ALICE, i);
	for (uint64_t i = 0; i < 5; i++)
		put_cancel(BOB, i);
	build(&fixture, T0 + 1, false);
	build(&fixture, T0 + 2, false);
	assert_int_equal(mempool_count(fixture.pool), 32);
	struct replay_cache_use use =
		state_replay_cache_use(fixture.memory.state);
	assert_int_equal(use.count, 53);
	assert_int_equal(use.most_count, 48);
	assert_true(key_equal(&use.most, &keys_of(ALICE)->key));
	end();
}

/* Return the result of a block that a lying leader makes: it has room for more
 * transactions than `limits` give, and takes an unknown key for a party. */
static enum err connect_lie(const struct state_limits *limits, enum who who)
{
	struct chain_fixture honest;
	struct record_party unknown = {
		.key = keys_of(UNKNOWN_KEY)->key,
		.name = view_text("unknown"),
		.role = ROLE_OPERATOR,
		.up = 1,
	};

	genesis = genesis_new();
	chain_fixture_open(&honest, genesis, limits);
	chain_fixture_open(&fixture, genesis, &state_limits_small);
	assert_int_equal(
		state_add_party(fixture.memory.state, &unknown), ERR_OK);

	for (uint64_t i = 0; i < 3; i++)
		put_cancel(who, i);
	struct block_ref block = build(&fixture, T0 + 1, false);
	assert_int_equal(state_replay_cache_use(fixture.memory.state).count, 3);
	enum err err = chain_connect(honest.chain, &block, NULL);
	assert_int_equal(state_replay_cache_use(honest.memory.state).count, 0);
	chain_fixture_close(&honest);
	end();
	return err;
}

/* A lying leader cannot fill the replay cache: neither with
 * those of one wallet, nor with those of many strangers. */
TEST(leader_ignores_shares)
{
	struct state_limits limits = state_limits_small;

	limits.replay_cache_max = 4;
	assert_int_equal(connect_lie(&limits, ALICE), ERR_FULL);
	assert_int_equal(
		connect_lie(&state_limits_small, UNKNOWN_KEY), ERR_ROLE);
	/* This lie is only in the state root. */
	assert_int_equal(connect_lie(&state_limits_small, ALICE), ERR_ROOT);
}

/* A node refuses a client's transaction if a name has a hidden character. If a
 * lying leader puts one into a block, no aircraft gets such an id. */
TEST(hidden_characters)
{
	begin(&state_limits_small);
	start_tx(&builder, ALICE, 1, T0 + MINUTE, TX_MODE_ALL);
	add_reserve(&builder, "east", "a", T0 + HOUR, T0 + HOUR + MINUTE,
		"X1\xe2\x80\x8b", 0, MOVEMENT_ANY);
	put(ALICE);
	build(&fixture, T0 + 1, false);
	assert_int_equal(fixture.transitions->count, 0);
	end();
}

/* Transactions that can never be in a block are removed from the pool. */
TEST(useless)
{
	begin(&state_limits_small);
	time_ms untils[] = {T0 + 100, T0 + MINUTE, T0 + 2 * HOUR};
	for (uint64_t i = 0; i < 3; i++) {
		start_tx(&builder, ALICE, i, untils[i], TX_MODE_ALL);
		add_reservation(&builder, "east");
		put(ALICE);
	}

	build(&fixture, T0 + 100, false);
	assert_int_equal(fixture.transitions->count, 1);
	assert_int_equal(mempool_count(fixture.pool), 1);

	/* The transaction in the block stays in the pool until the next block
	 * is built, so it is not lost if its block is reverted. */
	chain_disconnect(fixture.chain, 0);
	build(&fixture, T0 + 50, false);
	assert_int_equal(fixture.transitions->count, 1);

	build(&fixture, T0 + 51, false);
	assert_int_equal(fixture.transitions->count, 0);
	assert_int_equal(mempool_count(fixture.pool), 0);

	end();
}

static size_t txs_in(const struct block_ref *block)
{
	static struct block body;

	assert_int_equal(block_decode(&body, block->bytes), ERR_OK);
	return body.txs_count;
}

/* A transaction that adds or removes a node gets a block of its own. It waits
 * until an earlier change of the nodes is complete. */
TEST(change_alone)
{
	struct chain_fixture other;

	begin(&state_limits_small);
	chain_fixture_open(&other, genesis, &state_limits_small);
	for (uint64_t i = 0; i < 4; i++) {
		enum who who = i == 1 ? AUTHORITY : ALICE;
		start_tx(&builder, who, i, T0 + MINUTE, TX_MODE_ALL);
		if (i == 0 || i == 3)
			add_reservation(&builder, "east");
		else
			/* ALICE is not allowed to add a node: refused. */
			add_set_node(&builder, 9, "ten", 1);
		put(who);
	}

	struct block_ref block = build(&fixture, T0 + 1, true);
	assert_int_equal(txs_in(&block), 3);
	assert_int_equal(chain_connect(other.chain, &block, NULL), ERR_OK);
	assert_int_equal(state_node_count(fixture.memory.state), NODES);

	block = build(&fixture, T0 + 2, false);
	assert_int_equal(txs_in(&block), 0);
	assert_int_equal(chain_connect(other.chain, &block, NULL), ERR_OK);

	block = build(&fixture, T0 + 3, true);
	assert_int_equal(txs_in(&block), 1);
	assert_int_equal(chain_connect(other.chain, &block, NULL), ERR_OK);
	assert_int_equal(state_node_count(other.memory.state), NODES + 1);

	/* A change of nodes does not share its block with later
	 * transactions. */
	for (uint64_t i = 4; i < 6; i++) {
		start_tx(&builder, AUTHORITY, i, T0 + MINUTE, TX_MODE_ALL);
		if (i == 4)
			add_set_node(&builder, 9, "ten", 0);
		else
			add_reservation(&builder, "east");
		put(AUTHORITY);
	}

	block = build(&fixture, T0 + 4, true);
	assert_int_equal(txs_in(&block), 1);
	assert_int_equal(chain_connect(other.chain, &block, NULL), ERR_OK);
	assert_int_equal(state_node_count(other.memory.state), NODES);
	assert_same(&fixture, &other);

	chain_fixture_close(&other);
	end();
}

/* The proof that a voter has signed twice gets a block of its own. A false
 * proof does not, or a lying node could keep the other transactions waiting. */
TEST(slash_alone)
{
	const size_t txs[] = {1, 3, 1};
	const struct vote_statement vote = {
		.chain = 2, .height = 5, .round = 1};
	const struct key *culprit = &node_keys(2)->key;
	struct chain_fixture other;
	struct block_ref block;

	begin(&state_limits_small);
	chain_fixture_open(&other, genesis, &state_limits_small);
	state_set_chain(fixture.memory.state, CHAIN_BFT);
	state_set_chain(other.memory.state, CHAIN_BFT);
	start_tx(&builder, ALICE, 1, T0 + MINUTE, TX_MODE_ALL);
	pool_put_slash(&fixture, &builder, 2, &vote, false, genesis);
	for (int i = 0; i < 3; i++) {
		block = build(&fixture, T0 + 1 + i, true);
		assert_int_equal(txs_in(&block), txs[i]);
		assert_int_equal(
			chain_connect(other.chain, &block, NULL), ERR_OK);
		assert_int_equal(state_node_weight(other.memory.state, culprit),
			i < 2 ? 1 : 0);
		if (i > 0)
			continue;
		for (uint64_t number = 2; number < 4; number++) {
			start_tx(&builder, ALICE, number, T0 + MINUTE,
				TX_MODE_ALL);
			add_reservation(&builder, "east");
			put(ALICE);
			start_tx(&builder, ALICE, number, T0 + MINUTE,
				TX_MODE_ALL);
			pool_put_slash(&fixture, &builder, 2, &vote,
				number == 2, genesis);
		}
	}
	assert_same(&fixture, &other);

	/* Clients find the change in the last block. */
	struct node_change change;
	static struct block body;
	assert_int_equal(block_decode(&body, block.bytes), ERR_OK);
	assert_true(node_change_find(&body, &change));
	assert_int_equal(change.node.role, NODE_WEIGHED);
	assert_true(key_equal(&change.node.node, culprit));
	assert_int_equal(change.weight, 0);
	chain_fixture_close(&other);
	end();
}

/* Blocks stay within their limits, and no transaction stays in the pool. */
/* The builder executes a transaction before it knows that its receipt fits. */
TEST(no_lines_of_a_transaction_that_is_left_out)
{
	struct op_set_price price = {.port = view_text("east"),
		.name = view_text("p"),
		.formula = view_text("300"),
		.currency = view_text("JPY")};

	begin(&state_limits_small);
	start_tx(&builder, TOWER, 1, T0 + MINUTE, TX_MODE_ALL);
	ADD_OP(&builder, op_set_price, &price);
	put(TOWER);
	build(&fixture, T0 + 1, false);

	/* Each transaction has one line, and refusals with long receipts. */
	for (time_ms i = 0; i < 12; i++) {
		start_tx(&builder, BOB, (uint64_t)i, T0 + MINUTE, TX_MODE_EACH);
		for (int k = 0; k < 64; k++)
			add_reserve(&builder, "east", "a", T0 + (i + 1) * HOUR,
				T0 + (i + 1) * HOUR + MINUTE, "", 0, 0);
		put(BOB);
	}
	struct block_ref block = build(&fixture, T0 + 2, false);
	assert_true(mempool_count(fixture.pool) > 0);
	assert_int_equal(fixture.transitions->due_count, txs_in(&block));
	end();
}

TEST(limits)
{
	struct chain_fixture other;
	size_t blocks = 0, txs = 0, most = 0;

	begin(&state_limits_small);
	chain_fixture_open(&other, genesis, &state_limits_small);
	for (uint64_t i = 0; i < 400; i++) {
		/* Most transactions have one operation, some have 64 refused
		 * ones. */
		int ops = i % 40 == 39 ? 64 : 1;
		start_tx(&builder, BOB, i, T0 + MINUTE, TX_MODE_EACH);
		for (int k = 0; k < ops; k++)
			add_reserve(&builder, "north", "a", T0 + HOUR,
				T0 + 2 * HOUR, "", 0, 0);
		put(BOB);
	}
	while (mempool_count(fixture.pool) > 0) {
		struct block_ref block =
			build(&fixture, T0 + 1 + (time_ms)blocks, false);
		assert_int_equal(
			chain_connect(other.chain, &block, NULL), ERR_OK);
		assert_same(&fixture, &other);
		assert_true(block.bytes.size <= BLOCK_BYTES_MAX);
		if (block.bytes.size > most)
			most = block.bytes.size;
		txs += txs_in(&block);
		blocks++;
		assert_true(blocks < 40);
	}
	assert_int_equal(txs, 400);
	assert_true(most > BLOCK_BYTES_MAX / 2);
	chain_fixture_close(&other);
	end();
}

static void disconnect_too_far(void *argument)
{
	(void)argument;
	chain_disconnect(fixture.chain, chain_undo_limit(fixture.chain) - 1);
}

TEST(reach)
{
	begin(&state_limits_small);
	for (int i = 1; i <= 2000; i++)
		build(&fixture, T0 + i, false);
	assert_int_equal(chain_undo_limit(fixture.chain), 2000 - 1024);
	chain_set_final(fixture.chain, 1990);
	assert_int_equal(chain_undo_limit(fixture.chain), 1990);
	assert_true(unit_aborts(disconnect_too_far, NULL));
	chain_disconnect(fixture.chain, 1990);
	assert_int_equal(chain_tip(fixture.chain).height, 1990);
	assert_int_equal(chain_undo_limit(fixture.chain), 1990);
	chain_fixture_close(&fixture);

	/* With a small undo journal, fewer blocks can be reverted. */
	chain_fixture_open_journal(
		&fixture, genesis, &state_limits_small, 1 << 15);
	for (int i = 1; i <= 2000; i++)
		build(&fixture, T0 + i, false);
	uint64_t reach = chain_undo_limit(fixture.chain);
	assert_true(reach > 2000 - 1024 && reach < 2000);
	chain_disconnect(fixture.chain, reach);
	assert_int_equal(chain_tip(fixture.chain).height, reach);
	assert_int_equal(state_height(fixture.memory.state), reach);
	end();
}

/* ---- the largest changes by one block ---- */

enum { FLIGHTS = 1792 };

/* Reserve FLIGHTS departures from one pad, with arrivals on another. */
static void reserve_flights(struct id ids[FLIGHTS])
{
	for (uint64_t i = 0; i < FLIGHTS; i++) {
		time_ms at = T0 + HOUR + (time_ms)i * 5 * MINUTE;

		if (i % 32 == 0)
			start_tx(&builder, ALICE, i, T0 + 4 * MINUTE,
				TX_MODE_ALL);
		uint64_t pair = i % 32 + 1;
		add_reserve(&builder, "east", "c", at, at + MINUTE, "", pair,
			MOVEMENT_DEPARTURE);
		add_reserve(&builder, "west", "b", at + MINUTE, at + 2 * MINUTE,
			"", pair, MOVEMENT_ARRIVAL);
		if (i % 32 != 31 && i != FLIGHTS - 1)
			continue;
		put(ALICE);
		build(&fixture, T0 + 1, false);
		for (size_t k = 0; k < fixture.transitions->count; k += 2)
			ids[i / 32 * 32 + k / 2] =
				fixture.transitions->items[k].record.id;
		assert_int_equal(
			fixture.transitions->count, builder.tx.ops_count);
	}
}

/* The undo journal has room for the blocks that change the most. One block
 * cancels flights whose slots are in the middle of full timetables. Another one
 * ends as many past reservations as possible. */
TEST(journal)
{
	struct id *ids = calloc(FLIGHTS, sizeof(*ids));
	uint64_t number = FLIGHTS;

	genesis = genesis_new();
	genesis->parties[0].quota = 3 * FLIGHTS;
	chain_fixture_open(&fixture, genesis, &state_limits_default);
	reserve_flights(ids);
	assert_int_equal(state_live_count(fixture.memory.state), 2 * FLIGHTS);

	state_set_chain(fixture.memory.state, CHAIN_POW); /* no pauses */

	uint64_t height = chain_tip(fixture.chain).height;
	arena_mark mark = arena_now(&fixture.memory.arena);
	build(&fixture, T0 + 24 * 30 * HOUR, false);
	uint64_t by_time = arena_now(&fixture.memory.arena) - mark;
	assert_int_equal(fixture.transitions->count, 2 * TIME_EFFECTS_MAX);
	chain_disconnect(fixture.chain, height);

	state_set_chain(fixture.memory.state, CHAIN_RAFT);
	mark = arena_now(&fixture.memory.arena);
	build(&fixture, T0 + 24 * 30 * HOUR, false);
	uint64_t by_pause = arena_now(&fixture.memory.arena) - mark;
	assert_int_equal(fixture.transitions->count, 0);
	chain_disconnect(fixture.chain, height);

	struct op_set_port change = {
		.port = view_text("east"),
		.duration = 1000,
		.no_show = MINUTE / 2,
		.pads_count = 1,
		.pads = {{view_text("c"), view_text("alone")}},
	};
	start_tx(&builder, AUTHORITY, ++number, T0 + 4 * MINUTE, TX_MODE_ALL);
	ADD_OP(&builder, op_set_port, &change);
	put(AUTHORITY);
	mark = arena_now(&fixture.memory.arena);
	build(&fixture, T0 + 1, false);
	uint64_t by_port = arena_now(&fixture.memory.arena) - mark;
	assert_int_equal(
		state_deadline(fixture.memory.state), T0 + HOUR + MINUTE / 2);
	assert_true(by_time + by_pause + by_port < CHAIN_JOURNAL_BYTES_MIN);
	chain_disconnect(fixture.chain, height);

	for (size_t i = 0; i < 25 * 64; i++) {
		if (i % 64 == 0)
			start_tx(&builder, ALICE, ++number, T0 + 4 * MINUTE,
				TX_MODE_EACH);
		size_t step = i / 2 + 1;
		size_t flight =
			FLIGHTS / 2 + (i % 2 ? step - 1 : (size_t)0 - step);
		add_cancel(&builder, &ids[flight]);
		if (i % 64 == 63)
			put(ALICE);
	}
	mark = arena_now(&fixture.memory.arena);
	build(&fixture, T0 + 1, false);
	uint64_t by_cancel = arena_now(&fixture.memory.arena) - mark;
	assert_true(fixture.memory.state->undo > UNDO_TXS_MAX);
	assert_true(by_cancel < fixture.memory.state->undo);
	printf("journal: %llu bytes by time, %llu by a port, %llu by %zu "
	       "transitions\n",
		(unsigned long long)by_time, (unsigned long long)by_port,
		(unsigned long long)by_cancel,
		fixture.transitions->count + fixture.transitions->lost);
	assert_true(by_time + by_cancel < CHAIN_JOURNAL_BYTES_MIN);
	free(ids);
	end();
}

/* Bob's quota is full of slots that have ended, but many others end first. */
TEST(a_booking_waits_for_overdue_reservations)
{
	struct id *ids = calloc(FLIGHTS, sizeof(*ids));
	time_ms late = T0 + 20 * 24 * HOUR, now = late + 24 * HOUR;

	genesis = genesis_new();
	genesis->parties[0].quota = 3 * FLIGHTS;
	genesis->parties[1].quota = 1;
	chain_fixture_open(&fixture, genesis, &state_limits_default);
	reserve_flights(ids);
	start_tx(&builder, BOB, 1, T0 + MINUTE, TX_MODE_ALL);
	add_reserve(&builder, "east", "a", late, late + MINUTE, "", 0, 0);
	put(BOB);
	build(&fixture, T0 + 1, false);
	assert_int_equal(
		state_live_count(fixture.memory.state), 2 * FLIGHTS + 1);

	state_set_chain(fixture.memory.state, CHAIN_POW); /* no pauses */
	for (enum who who = ALICE; who <= BOB; who++) {
		start_tx(&builder, who, 9999, now + MINUTE, TX_MODE_ALL);
		add_reserve(&builder, "east", "a", now + (1 + who) * HOUR,
			now + (1 + who) * HOUR + MINUTE, "", 0, 0);
		put(who);
	}
	build(&fixture, now, false);
	for (enum who who = ALICE; who <= BOB; who++) {
		struct record_executed_tx executed;

		assert_int_equal(
			state_executed_tx(fixture.memory.state,
				&keys_of(who)->key, &builder.tx.id, &executed),
			who == ALICE);
	}
	while (state_deadline(fixture.memory.state) <= now)
		build(&fixture, now, false);
	assert_int_equal(state_live_count(fixture.memory.state), 2);
	free(ids);
	end();
}

/* ---- random blocks ---- */

enum { WALK_BLOCKS_MAX = 600 };

static void write_random(struct random *random, time_ms now,
	const struct transitions *transitions)
{
	static const char *const ports[] = {"east", "north", "west"};
	static const char *const pads[] = {"a", "b", "c"};
	size_t ops = 1 + random_below(random, 3);

	for (size_t i = 0; i < ops; i++) {
		time_ms start =
			now + (time_ms)random_below(random, 90) * MINUTE;
		struct id id = {{0}};
		uint64_t version = 1;

		if (transitions->count > 0) {
			const struct transition *transition =
				&transitions->items[random_below(
					random, transitions->count)];
			id = transition->record.id;
			version = transition->record.version;
		}
		switch (random_below(random, 5)) {
		case 0:
			add_cancel(&builder, &id);
			break;
		case 1:
			add_amend(&builder, &id, version,
				pads[random_below(random, 3)], start,
				start + 10 * MINUTE);
			break;
		case 2:
			add_reservation(
				&builder, ports[random_below(random, 3)]);
			break;
		default:
			add_reserve(&builder, ports[random_below(random, 3)],
				pads[random_below(random, 3)], start,
				start + 5 * MINUTE, "", 0, 0);
		}
	}
}

/* One chain builds blocks and another connects them. Now and then both revert
 * up to four blocks. The state root must then be the earlier one again. */
TEST(walk)
{
	struct hash *roots = calloc(WALK_BLOCKS_MAX + 1, sizeof(*roots));
	struct chain_fixture checker;
	struct random random;
	uint64_t number = 0;

	random_seed(&random, test_seed("chain walk"));
	begin(&state_limits_small);
	chain_fixture_open(&checker, genesis, &state_limits_small);
	roots[0] = root_of(&fixture);

	for (int step = 0; step < WALK_BLOCKS_MAX; step++) {
		struct chain_tip tip = chain_tip(fixture.chain);
		time_ms now =
			tip.time + 1 + (time_ms)random_below(&random, MINUTE);
		uint64_t txs = random_below(&random, 8);

		for (uint64_t i = 0; i < txs; i++) {
			enum who who = random_below(&random, 3);
			start_tx(&builder, who, ++number,
				now + 1 +
					(time_ms)random_below(
						&random, TX_VALID_MS_MAX),
				random_below(&random, 2));
			write_random(&random, now, fixture.transitions);
			put(who);
		}

		struct block_ref block = build(&fixture, now, true);
		checker.transitions->count = 0;
		assert_int_equal(chain_connect(checker.chain, &block,
					 checker.transitions),
			ERR_OK);
		assert_same(&fixture, &checker);
		assert_same_transitions(
			fixture.transitions, checker.transitions);

		tip = chain_tip(fixture.chain);
		roots[tip.height] = root_of(&fixture);
		if (random_chance(&random, 100)) {
			uint64_t back = random_below(&random, 5);
			if (back > tip.height)
				back = tip.height;
			chain_disconnect(fixture.chain, tip.height - back);
			chain_disconnect(checker.chain, tip.height - back);
			assert_same(&fixture, &checker);
			struct hash root = root_of(&fixture);
			assert_true(
				hash_equal(&root, &roots[tip.height - back]));
		}
	}

	assert_true(state_live_count(fixture.memory.state) > 0);
	chain_fixture_close(&checker);
	free(roots);
	end();
}
