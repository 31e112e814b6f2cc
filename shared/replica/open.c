/* replica/open.c -- a replica's memory.
 *
 * A replica lies in one piece of memory, which replica_init divides among its
 * parts. It begins with the genesis.
 */
#include "replica/replica.h"

#include <string.h>

#include "base/check.h"
#include "replica/replica_state.h"

enum { REPOOL_BLOCKS = 16 }; /* reverted blocks that the mempool takes back */

const struct replica_limits replica_limits_default = {
	.state = &state_limits_default,
	.journal_bytes = CHAIN_JOURNAL_BYTES_MIN,
	.cache_bytes = 8 << 20,
	.block_txs_max = BLOCK_TXS_MAX,
	.block_bytes_max = BLOCK_BYTES_MAX,
	.transitions_blocks = REPLICA_TRANSITIONS_MAX,
	.mempool_txs_max = MEMPOOL_TXS_MAX,
	.mempool_bytes_max = MEMPOOL_BYTES_MAX,
	.snapshot_every = 2000,
	.certify_heights = 192,
	.snapshot_cheap_bytes = 1 << 20,
	.snapshot_slice_bytes = 256 << 10,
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
	.snapshot_cheap_bytes = 1 << 20,
	.snapshot_slice_bytes = 256 << 10,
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

static size_t writer_bytes(const struct replica_limits *limits)
{
	return limits->snapshot_slice_bytes > 0
		       ? snapshot_writer_bytes(limits->state)
		       : 0;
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
	       align(pool_bytes(limits)) + align(writer_bytes(limits)) +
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
	replica->host.ops = config->engine;
	CHECK(config->disk.record.size <= sizeof(replica->epoch.record));
	if (config->disk.record.size > 0)
		memcpy(replica->epoch.record, config->disk.record.data,
			config->disk.record.size);
	replica->epoch.record_size = config->disk.record.size;
	replica->config.disk.record = view_of(NULL, 0); /* only borrowed */

	void *state_memory = at;
	at += align(state_bytes(limits->state));
	arena_init(&replica->ledger.arena, state_memory,
		state_bytes(limits->state), at, limits->journal_bytes);
	at += align(limits->journal_bytes);
	enum err err = state_init(&replica->ledger.state,
		&replica->ledger.arena, limits->state, config->genesis);
	if (err != ERR_OK)
		return err;

	cache_init(&replica->ledger.cache, at, limits->cache_bytes);
	at += align(limits->cache_bytes);
	replica->pool.txs =
		mempool_init(at, pool_txs_max(limits), pool_bytes_max(limits));
	at += align(pool_bytes(limits));
	if (writer_bytes(limits) > 0)
		replica->snapshots.writer =
			snapshot_writer_init(at, replica->ledger.state);
	at += align(writer_bytes(limits));

	replica->ledger.chain = chain_init(at, replica->ledger.state,
		config->genesis, config->engine->chain);
	/* A miner builds the same block again and again, and would charge its
	 * wallets each time. */
	if (!config->engine->mines)
		chain_share_work(replica->ledger.chain, &replica->pool.shares);
	at += align(chain_bytes());

	replica->tally.precommits = certify_init(at, limits->certify_heights);
	at += align(certify_bytes(limits->certify_heights));
	replica->tally.prevotes = certify_init(at, limits->certify_heights);
	at += align(certify_bytes(limits->certify_heights));
	replica->host.engine = at;
	at += align(engine_bytes(config));
	replica->ledger.transitions = (void *)at;
	at += align(limits->transitions_blocks * sizeof(struct transitions));
	body_store_init(
		&replica->ledger.body_store, at, limits->block_bytes_max);

	replica->ledger.final_head.tip = chain_tip(replica->ledger.chain);
	replica->ledger.final_head.state_root =
		state_root(replica->ledger.state);
	replica->host.timer_at = INT64_MAX;
	replica->recovery.needed = config->disk.must_recover;
	replica->recovery.lost_height = config->disk.lost_height;
	*out = replica;
	return ERR_OK;
}
