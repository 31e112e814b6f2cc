/* tests/bench/ledger_copy.h -- copies of the ledger in memory, and a pool of
 * transactions for them.
 */
#ifndef PERCH_RUN_BENCH_LEDGER_COPY_H
#define PERCH_RUN_BENCH_LEDGER_COPY_H

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "contract/chain.h"
#include "service/memory.h"

enum { JOURNAL = 64 << 20, POOL_TXS = 1000, POOL_BYTES = 1 << 20 };

struct ledger_copy {
	struct arena arena;
	struct state *state;
	struct chain *chain;
};

/* Start a copy of the ledger from a genesis, which must outlive it. */
static inline void ledger_open(
	struct ledger_copy *ledger, const struct genesis *genesis)
{
	size_t size = state_bytes(&state_limits_default);
	void *memory = memory_new(size + 64), *journal = malloc(JOURNAL);
	void *chain = calloc(1, chain_bytes());

	CHECK(journal != NULL && chain != NULL);
	arena_init(&ledger->arena, memory, size + 64, journal, JOURNAL);
	enum err err = state_init(
		&ledger->state, &ledger->arena, &state_limits_default, genesis);
	CHECK(err == ERR_OK);
	memory_expect_state(ledger->state);
	ledger->chain = chain_init(chain, ledger->state, genesis, 0);
}

static inline struct mempool *open_pool(void)
{
	size_t size = (mempool_bytes(POOL_TXS, POOL_BYTES) + 63) / 64 * 64;
	void *memory = aligned_alloc(64, size);

	CHECK(memory != NULL);
	memset(memory, 0, size);
	return mempool_init(memory, POOL_TXS, POOL_BYTES);
}

static inline void empty_pool(struct mempool *pool)
{
	struct mempool_item item;
	uint64_t cursor = 0;

	while (mempool_next(pool, &cursor, &item)) {
		struct key wallet = item.wallet;
		struct id id = item.id;
		mempool_remove(pool, &wallet, &id);
	}
}

#endif
