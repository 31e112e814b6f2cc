/* tests/unit/contract/model_fixture.h -- checks states against the contract's
 * invariants and the model of the timetable (tests/model). */
#ifndef PERCH_TESTS_UNIT_CONTRACT_MODEL_FIXTURE_H
#define PERCH_TESTS_UNIT_CONTRACT_MODEL_FIXTURE_H

#include "unit/fixtures/chain_fixture.h"
#include "contract/invariants.h"
#include "model/timetable.h"

/* Return the operator that owns a reservation. */
static inline enum who owner_of(const struct record_reservation *record)
{
	enum who who = ALICE;

	while (who < CAROL &&
		!key_equal(&keys_of(who)->key, &record->operator_key))
		who++;
	return who;
}

/* Return the state's record of a reservation in the model's list. */
static inline struct record_reservation record_in(
	const struct state *state, const struct model_reservation *listed)
{
	struct record_reservation record;

	assert_true(state_reservation(state, &listed->id, &record));
	return record;
}

static inline void read_tx(const struct block *body, size_t index,
	struct tx_view *tx, struct receipt *receipt)
{
	assert_int_equal(tx_open(tx, body->txs[index]), ERR_OK);
	assert_int_equal(
		receipt_decode(receipt, body->receipts[index]), ERR_OK);
	assert_true(hash_equal(&tx->hash, &receipt->tx));
}

/* Fail if a function of the model has returned what is wrong. */
static inline void assert_model(const char *wrong, const struct state *state)
{
	if (wrong != NULL)
		fail_msg("after block %llu: %s",
			(unsigned long long)state_height(state), wrong);
}

static inline void assert_invariants(const struct state *state)
{
	struct violation found = {0};

	if (violation_in_state(state, &found))
		fail_msg("must never happen: %s", found.what);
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
