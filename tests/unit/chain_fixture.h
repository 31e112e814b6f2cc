/* tests/unit/chain_fixture.h -- a node's state, chain and mempool, without an
 * engine. */
#ifndef PERCH_TESTS_UNIT_CHAIN_FIXTURE_H
#define PERCH_TESTS_UNIT_CHAIN_FIXTURE_H

#include "tx_builder.h"

struct chain_fixture {
	struct state_memory memory;
	struct chain *chain;
	struct mempool *pool;
	struct transitions *transitions;
	uint8_t *block;  /* bytes of the last block built */
	bool has_quorum; /* a quorum is up, so reset_nodes is refused */
};

UNUSED static void chain_fixture_open_journal(struct chain_fixture *fixture,
	const struct genesis *genesis, const struct state_limits *limits,
	size_t journal_bytes)
{
	state_memory_open(&fixture->memory, genesis, limits, journal_bytes);
	fixture->chain = chain_init(
		calloc(1, chain_bytes()), fixture->memory.state, genesis, 0);
	size_t size = mempool_bytes(1000, 1 << 20);
	void *memory = aligned_alloc(64, size);
	assert_non_null(memory);
	memset(memory, 0, size);
	fixture->pool = mempool_init(memory, 1000, 1 << 20);
	fixture->transitions = calloc(1, sizeof(*fixture->transitions));
	fixture->block = malloc(BLOCK_BYTES_MAX);
	fixture->has_quorum = false;
	assert_non_null(fixture->transitions);
	assert_non_null(fixture->block);
}

UNUSED static void chain_fixture_open(struct chain_fixture *fixture,
	const struct genesis *genesis, const struct state_limits *limits)
{
	chain_fixture_open_journal(
		fixture, genesis, limits, CHAIN_JOURNAL_BYTES_MIN);
}

UNUSED static void chain_fixture_close(struct chain_fixture *fixture)
{
	state_memory_close(&fixture->memory);
	free(fixture->chain);
	free(fixture->pool);
	free(fixture->transitions);
	free(fixture->block);
}

/* Sign a transaction with the key of its wallet, and put it into the pool. */
UNUSED static enum err pool_put_signed(struct chain_fixture *fixture,
	struct tx_builder *builder, const struct keypair *signer,
	const struct genesis *genesis)
{
	static uint8_t bytes[TX_BYTES_MAX];
	struct tx_view tx;
	size_t size = tx_sign(bytes, &builder->tx, signer, &genesis->network);

	assert_true(size > 0);
	assert_int_equal(tx_open(&tx, view_of(bytes, size)), ERR_OK);
	return mempool_put(fixture->pool, &tx, true);
}

UNUSED static enum err pool_put(struct chain_fixture *fixture,
	struct tx_builder *builder, enum who who, const struct genesis *genesis)
{
	return pool_put_signed(fixture, builder, keys_of(who), genesis);
}

/* Put a transaction into the pool with which node 1 proves that `node` has
 * signed this vote, and also one for another block. is_true false: one of the
 * signatures is wrong. */
UNUSED static void pool_put_slash(struct chain_fixture *fixture,
	struct tx_builder *builder, int node, const struct vote_statement *vote,
	bool is_true, const struct genesis *genesis)
{
	const struct keypair *sender = node_keys(1);

	builder->tx.wallet = sender->key;
	add_slash(builder, node, MESSAGE_PRECOMMIT, *vote, &genesis->network);
	builder->bodies[0][builder->tx.ops[0].body.size - 1] ^= !is_true;
	assert_int_equal(
		pool_put_signed(fixture, builder, sender, genesis), ERR_OK);
}

/* Build the next block. Node number `node` proposes it. */
UNUSED static struct block_ref build_as(
	struct chain_fixture *fixture, int node, time_ms now, bool member_free)
{
	static const uint8_t field[] = {0x91, 0x07};
	struct chain_template template = {
		.now = now,
		.proposer = node_keys(node),
		.engine = view_of(field, sizeof(field)),
		.member_free = member_free,
		.may_reset_nodes = !fixture->has_quorum,
		.txs_max = BLOCK_TXS_MAX,
	};
	struct block_ref block;

	fixture->transitions->count = 0;
	chain_build(fixture->chain, fixture->pool, &template, fixture->block,
		&block, fixture->transitions);
	return block;
}

UNUSED static struct block_ref build(
	struct chain_fixture *fixture, time_ms now, bool member_free)
{
	return build_as(fixture, 0, now, member_free);
}

UNUSED static struct hash root_of(struct chain_fixture *fixture)
{
	return state_root(fixture->memory.state);
}

UNUSED static void assert_same(struct chain_fixture *a, struct chain_fixture *b)
{
	struct chain_tip x = chain_tip(a->chain), y = chain_tip(b->chain);
	struct hash p = root_of(a), q = root_of(b);

	assert_int_equal(x.height, y.height);
	assert_true(hash_equal(&x.hash, &y.hash));
	assert_int_equal(x.time, y.time);
	assert_true(hash_equal(&p, &q));
}

#endif
