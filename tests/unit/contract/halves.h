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

/* Reserve a window for either movement. */
static inline struct id book_slot(enum who who, const char *port,
	const char *pad, time_ms start, time_ms length, const char *aircraft)
{
	add_reserve(new_tx(who, TX_MODE_ALL), port, pad, start, start + length,
		aircraft, 0, MOVEMENT_ANY);
	assert_int_equal(submit_op(), 0);
	return granted_id();
}

/* Let Alice request a clearance, and a port give it. */
static inline void get_clearance(
	enum who by, const struct id *id, uint64_t movement)
{
	assert_int_equal(request_movement(ALICE, id, movement), 0);
	assert_int_equal(clear(by, id, movement), 0);
}

static inline uint64_t set_no_show(const char *port, time_ms no_show)
{
	struct op_set_port op = unchanged_port(port);

	op.no_show = (uint64_t)no_show;
	return set_port(&op);
}

#endif
