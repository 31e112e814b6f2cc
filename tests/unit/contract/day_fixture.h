/* tests/unit/contract/day_fixture.h -- books and clears an aircraft's legs. */
#ifndef PERCH_TESTS_UNIT_CONTRACT_DAY_FIXTURE_H
#define PERCH_TESTS_UNIT_CONTRACT_DAY_FIXTURE_H

#include "unit/fixtures/policy_ops.h"

static inline void needs_version_2(void)
{
	if (test_protocol() < 2)
		skip();
}

static inline struct record_reservation record_of(const struct id *id)
{
	struct record_reservation record;

	assert_true(state_reservation(f->memory.state, id, &record));
	return record;
}

static inline uint64_t ask_and_clear(
	enum who port, const struct id *id, uint64_t movement)
{
	assert_int_equal(request_movement(ALICE, id, movement), 0);
	return clear(port, id, movement);
}

/* Return the code of the operation that has made a transaction fail, or 0. */
static inline uint64_t submit_both(void)
{
	uint64_t code = submit_op();

	return code == REFUSAL_ROLLED_BACK ? f->result.receipt.ops[1].code
					   : code;
}

/* Book a round trip of X1 from east/c, with windows of a minute. */
static inline uint64_t book_hop(time_ms leaves, time_ms lands, uint64_t pair)
{
	struct tx_builder *tx = new_tx(ALICE, TX_MODE_ALL);

	add_reserve(tx, "east", "c", leaves, leaves + MINUTE, "X1", pair,
		MOVEMENT_DEPARTURE);
	add_reserve(tx, "east", "c", lands, lands + MINUTE, "X1", pair,
		MOVEMENT_ARRIVAL);
	return submit_both();
}

/* Book five minutes for X1 that are no half of a flight. */
static inline struct id book_single(enum who who, const char *port,
	const char *pad, time_ms from, uint64_t movement)
{
	add_reserve(new_tx(who, TX_MODE_ALL), port, pad, f->now + from,
		f->now + from + 5 * MINUTE, "X1", 0, movement);
	assert_int_equal(submit_op(), 0);
	return granted_id();
}

#endif
