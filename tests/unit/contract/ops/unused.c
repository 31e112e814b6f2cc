/* tests/unit/contract/ops/unused.c -- the end of a lock whose movement
 * has not taken place. */
#include "unit/contract/pads_fixture.h"

TEST(unused_needs_the_withdrawn_lock_of_the_own_port)
{
	needs_version_3();
	assert_int_equal(unused(TOWER, "east", "z", ""), REFUSAL_UNKNOWN_PAD);
	assert_int_equal(unused(TOWER, "east", "a", ""), REFUSAL_UNKNOWN_LOCK);

	struct id id = approach_east();
	struct op_unused early = unused_op("east", "a", "");
	assert_int_equal(
		unused_with(WEST_TOWER, &early), REFUSAL_NOT_CONTROLLER);
	assert_int_equal(unused_with(TOWER, &early), REFUSAL_STATE);

	next_block(1000);
	GRANT(revoke_clearance(TOWER, &id));
	assert_int_equal(unused_with(TOWER, &early), REFUSAL_PAD_STALE);
	GRANT(unused(TOWER, "east", "a", ""));
	assert_true(flies(&id));
}

TEST(unused_from_before_a_renewal_ends_no_lock)
{
	needs_version_3();
	struct id id = approach_east();

	GRANT(revoke_clearance(TOWER, &id));
	struct op_unused late = unused_op("east", "a", "");
	GRANT(request_clearance(ALICE, &id, 1));
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
	GRANT(revoke_clearance(TOWER, &id));
	assert_int_equal(unused_with(TOWER, &late), REFUSAL_UNKNOWN_LOCK);
}

TEST(only_the_name_of_its_aircraft_grounds_a_take_off)
{
	needs_version_3();
	struct flight_plan flight = begin_flight();
	struct op_stayed op = {view_text("east"), view_text("a"),
		view_of(&flight.departure, ID_SIZE), view_text("X1"),
		(uint64_t)(f->now + MINUTE)};

	next_block(MINUTE);
	ADD_OP(new_tx(TOWER, TX_MODE_ALL), op_stayed, &op);
	GRANT(submit_op());
	assert_true(flies(&flight.arrival));

	GRANT(unused(TOWER, "east", "a", ""));
	assert_true(flies(&flight.arrival));

	/* Without the lock, `stayed` does it. */
	stay(&flight);
	assert_false(flies(&flight.arrival));
}

TEST(staff_end_the_lock_of_a_dead_controller)
{
	hire_workers();
	struct flight_plan flight = begin_flight();

	next_block(2 * MINUTE);
	struct op_unused op = unused_op("east", "a", "X1");
	ADD_OP(phone_tx(ANN), op_unused, &op);
	GRANT(submit_op());
	GRANT(cancel(ALICE, &flight.departure));
}
