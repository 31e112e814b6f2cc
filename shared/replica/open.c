/* replica/open.c -- a replica's memory, and restoring its chain at
 * start.
 *
 * A replica lies in one piece of memory, which replica_init divides. It starts
 * with the genesis or a snapshot, and executes the blocks of its log on top of
 * that. Only then does it take part in consensus.
 */
#include "replica/replica_state.h"

#include <string.h>

#include "base/check.h"

const struct replica_limits replica_limits_default = {
	.state = &state_limits_default,
	.journal_bytes = 64 << 20,
	.cache_bytes = 8 << 20,
	.block_txs_max = BLOCK_TXS_MAX,
	.block_bytes_max = BLOCK_BYTES_MAX,
	.transitions_blocks = REPLICA_TRANSITIONS_MAX,
	.mempool_txs_max = MEMPOOL_TXS_MAX,
	.mempool_bytes_max = MEMPOOL_BYTES_MAX,
	.snapshot_every = 2000,
	.certify_heights = 192,
	.snapshot_bytes_max = 256 << 20,
};

const struct replica_limits replica_limits_small = {
	.state = &state_limits_small,
	.journal_bytes = CHAIN_JOURNAL_BYTES_MIN,
	.cache_bytes = 1 << 20,
	.block_txs_max = BLOCK_TXS_MAX,
	.block_bytes_max = BLOCK_BYTES_MAX,
	.transitions_blocks = REPLICA_TRANSITIONS_MAX,
	.mempool_txs_max = 256,
	.mempool_bytes_max = 256 << 10,
	.snapshot_every = 16,
	.certify_heights = 64,
	.snapshot_bytes_max = 1 << 20,
};

static size_t align(size_t size)
{
	return (size + 63) & ~(size_t)63;
}

/* The mempool has room for the transactions of reverted blocks. */
static uint32_t pool_txs_max(const struct replica_limits *limits)
{
	return limits->mempool_txs_max +
	       REPOOL_BLOCKS * (uint32_t)limits->block_txs_max;
}

static size_t pool_bytes_max(const struct replica_limits *limits)
{
	return limits->mempool_bytes_max +
	       REPOOL_BLOCKS * limits->block_bytes_max;
}

static size_t pool_bytes(const struct replica_limits *limits)
{
	return mempool_bytes(pool_txs_max(limits), pool_bytes_max(limits));
}

/* Return the size of the largest engine that can make blocks of this ledger. */
static size_t engine_bytes(const struct replica_config *config)
{
	size_t size = config->engine->size;
	for (size_t i = 0; !config->engine->mines && engines[i] != NULL; i++) {
		if (!engines[i]->mines && engines[i]->size > size)
			size = engines[i]->size;
	}
	return size;
}

size_t replica_bytes(const struct replica_config *config)
{
	const struct replica_limits *limits = &config->limits;
	return align(sizeof(struct replica)) +
	       align(state_bytes(limits->state)) +
	       align(limits->journal_bytes) + align(limits->cache_bytes) +
	       align(pool_bytes(limits)) + align(limits->snapshot_bytes_max) +
	       align(chain_bytes()) +
	       2 * align(certify_bytes(limits->certify_heights)) +
	       align(engine_bytes(config)) +
	       align(limits->transitions_blocks * sizeof(struct transitions)) +
	       align(body_store_bytes(limits->block_bytes_max));
}

enum err replica_init(
	struct replica **out, void *memory, const struct replica_config *config)
{
	const struct replica_limits *limits = &config->limits;
	uint8_t *at = memory;
	struct replica *replica = memory;

	CHECK(limits->journal_bytes >= CHAIN_JOURNAL_BYTES_MIN ||
		limits->block_bytes_max < BLOCK_BYTES_MAX);
	CHECK(limits->transitions_blocks > 0 &&
		limits->transitions_blocks <= REPLICA_TRANSITIONS_MAX);

	at += align(sizeof(*replica));
	replica->config = *config;
	replica->ops = config->engine;
	CHECK(config->record.size <= sizeof(replica->record));
	if (config->record.size > 0)
		memcpy(replica->record, config->record.data,
			config->record.size);
	replica->record_size = config->record.size;

	void *state_memory = at;
	at += align(state_bytes(limits->state));
	arena_init(&replica->arena, state_memory, state_bytes(limits->state),
		at, limits->journal_bytes);
	at += align(limits->journal_bytes);
	enum err err = state_init(&replica->state, &replica->arena,
		limits->state, config->genesis);
	if (err != ERR_OK)
		return err;

	cache_init(&replica->cache, at, limits->cache_bytes);
	at += align(limits->cache_bytes);
	replica->pool =
		mempool_init(at, pool_txs_max(limits), pool_bytes_max(limits));
	at += align(pool_bytes(limits));
	replica->snapshot = at;
	at += align(limits->snapshot_bytes_max);

	replica->chain = chain_init(
		at, replica->state, config->genesis, config->engine->chain);
	/* A miner builds the same block again and again, and would charge its
	 * wallets each time. */
	if (!config->engine->mines)
		chain_share_work(replica->chain, &replica->shares);
	at += align(chain_bytes());

	replica->certify = certify_init(at, limits->certify_heights);
	at += align(certify_bytes(limits->certify_heights));
	replica->prevotes = certify_init(at, limits->certify_heights);
	at += align(certify_bytes(limits->certify_heights));
	replica->engine = at;
	at += align(engine_bytes(config));
	replica->transitions = (void *)at;
	at += align(limits->transitions_blocks * sizeof(struct transitions));
	body_store_init(&replica->body_store, at, limits->block_bytes_max);

	replica->final_head.tip = chain_tip(replica->chain);
	replica->final_head.state_root = state_root(replica->state);
	replica->timer_at = INT64_MAX;
	replica->recovery.needed = config->must_recover;
	*out = replica;
	return ERR_OK;
}

void replica_install(struct replica *replica, const struct block_ref *block)
{
	struct chain_tip tip = {
		.height = block->header.height,
		.hash = block->hash,
		.time = (time_ms)block->header.time,
	};

	chain_reset(replica->chain, tip);
	/* The cache can hold blocks that were proposed but never final. One of
	 * them would pass for this replica's block at that height. */
	cache_drop_all(&replica->cache);

	replica->final = tip.height;
	certify_set_final(replica->certify, tip.height);
	certify_set_final(replica->prevotes, tip.height);
	replica->final_head.tip = tip;
	replica->final_head.state_root = block->header.state_root;

	replica->snapshot_height = 0;
	replica->change.height = 0;
	replica->recovery.height = 0;
}

enum err replica_restore_snapshot(struct replica *replica,
	const struct block_ref *block, struct view bytes)
{
	CHECK(!replica->engine_ready);
	enum err err = state_load(replica->state, replica->config.genesis,
		bytes, &block->header.state_root);
	if (err != ERR_OK)
		return err;
	replica_install(replica, block);
	replica_engine_init(replica, block->header.engine, false);
	return ERR_OK;
}

enum err replica_restore_block(struct replica *replica, struct view bytes)
{
	if (!replica_engine_restore(replica))
		return ERR_ROLE;

	struct engine_block block;
	struct signers before;
	replica_signers(replica, &before);
	enum err err = replica_open_block(replica, &block, bytes);
	if (err == ERR_OK &&
		!replica_is_voter(replica, &block.ref.header.proposer))
		err = ERR_ROLE;
	if (err == ERR_OK)
		err = chain_connect(replica->chain, &block.ref, NULL);
	if (err != ERR_OK)
		return err;

	bytes = cache_put(&replica->cache, block.ref.header.height, bytes);
	err = replica_open_block(replica, &block, bytes);
	CHECK(err == ERR_OK);

	replica_note_change(replica, &block, &before);
	replica_take_snapshot(replica, &block.ref);
	replica->ops->restore(replica->engine, &block);
	return ERR_OK;
}
