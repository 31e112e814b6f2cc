/* tests/unit/contract/naive_fixture.h -- compares blocks and states with those
 * of the naive contract, a second, simple implementation (support/naive.h). */
#ifndef PERCH_TESTS_UNIT_CONTRACT_NAIVE_FIXTURE_H
#define PERCH_TESTS_UNIT_CONTRACT_NAIVE_FIXTURE_H

#include "unit/fixtures/chain_fixture.h"
#include "contract/invariants.h"
#include "lab/naive/naive.h"

/* Return the operator that owns a reservation. */
static inline enum who owner_of(const struct naive_entry *entry)
{
	enum who who = ALICE;

	while (who < CAROL && !key_equal(&keys_of(who)->key, &entry->owner))
		who++;
	return who;
}

static inline void read_tx(const struct block *body, size_t index,
	struct tx_view *tx, struct receipt *receipt)
{
	assert_int_equal(tx_open(tx, body->txs[index]), ERR_OK);
	assert_int_equal(
		receipt_decode(receipt, body->receipts[index]), ERR_OK);
}

/* Execute a transaction with the naive contract. Assert that the receipt is
 * right. */
static inline void check_tx(struct naive *naive, const struct tx_view *tx,
	size_t index, const struct receipt *receipt)
{
	if (!naive_run(naive, tx, (uint16_t)index, receipt))
		fail_msg("transaction %zu of block %llu: %s", index,
			(unsigned long long)naive->height, naive->why);
}

static inline void check_equal(struct naive *naive, const struct state *state)
{
	assert_int_equal(
		state_protocol(state).version, naive->protocol.version);
	if (!naive_equals(naive, state))
		fail_msg("after block %llu: %s",
			(unsigned long long)naive->height, naive->why);
}

static inline void check_state(struct naive *naive, const struct state *state)
{
	struct violation found = {0};

	if (violation_in_state(state, &found))
		fail_msg("must never happen: %s", found.what);
	check_equal(naive, state);
}

/* Empty the pool. Transactions that the last block left out are removed,
 * too. */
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
