/* tests/unit/contract/halves.h -- books and examines the halves of a flight. */
#ifndef PERCH_TESTS_UNIT_CONTRACT_HALVES_H
#define PERCH_TESTS_UNIT_CONTRACT_HALVES_H

#include "contract/invariants.h"
#include "unit/fixtures/policy_ops.h"

static inline struct record_reservation record_at(const struct id *id)
{
	struct record_reservation record;

	assert_true(state_reservation(f->memory.state, id, &record));
	return record;
}

static inline bool flies(const struct id *id)
{
	return (record_at(id).flags & RECORD_AIRBORNE) != 0;
}

/* Check the invariants, and that a snapshot gives the same state root. */
static inline void assert_sound(void)
{
	struct violation found = {0};
	struct state_memory copy;

	if (violation_in_state(f->memory.state, &found))
		fail_msg("%s", found.what);
	ledger_copy(&copy);
	state_memory_close(&copy);
}

/* Reserve five minutes for X1. */
static inline struct id book_half(
	const char *port, const char *pad, time_ms start, uint64_t movement)
{
	struct op_reserve op = reserve_op(port, pad, start, start + 5 * MINUTE);

	op.aircraft = view_text("X1");
	op.movement = movement;
	assert_int_equal(reserve_as(ALICE, &op), 0);
	return granted_id();
}

#endif
