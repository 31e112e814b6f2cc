/* tests/unit/contract/ops/departed.c -- the report of a take-off ends the
 * lock that it names, and no other flight. */
#include "unit/contract/pads_fixture.h"

TEST(a_take_off_ends_its_lock_and_is_counted_once)
{
	needs_version_3();
	struct flight_plan flight = begin_flight();
	struct op_departed op = departed_op("east", "a", "");

	op.sequence++;
	assert_int_equal(departed_with(TOWER, &op), REFUSAL_SEQUENCE);
	op.sequence--;
	GRANT(departed_with(TOWER, &op));
	assert_false(fact_detail().incursion);
	expect_text(fact_detail().aircraft, "X1");
	assert_int_equal(lock_at("east", "a").number, 0);
	assert_int_equal(state_of(&flight.departure), RESERVATION_NONE);
	assert_true(has_flag(&flight.arrival, RECORD_SEEN));

	reload();
	assert_int_equal(departed_with(TOWER, &op), REFUSAL_SEQUENCE);
	assert_int_equal(pad_named("east", "a").incursions, 0);

	/* The staff have read the lock a moment before its end. */
	op.sequence = 0;
	assert_int_equal(departed_with(TOWER, &op), REFUSAL_UNKNOWN_LOCK);
	assert_int_equal(pad_named("east", "a").incursions, 0);

	/* A person's report without a lock is not counted. */
	op.lock = 0;
	GRANT(departed_with(TOWER, &op));
	assert_int_equal(pad_named("east", "a").reports, 1);
}

/* The controller was cut off, and has the same movement in its journal. */
TEST(a_persons_report_takes_the_place_of_the_controllers)
{
	needs_version_3();
	begin_flight();
	struct op_departed own = departed_op("east", "a", ""), by_hand = own;

	by_hand.sequence = 0;
	GRANT(departed_with(TOWER, &by_hand));
	assert_int_equal(departed_with(TOWER, &own), REFUSAL_SEQUENCE);
	assert_int_equal(pad_named("east", "a").reports, own.sequence);
	assert_int_equal(pad_named("east", "a").incursions, 0);
}

TEST(another_aircraft_or_number_does_not_end_a_lock)
{
	needs_version_3();
	struct flight_plan flight = begin_flight();
	struct op_departed op = departed_op("east", "a", "X2");

	GRANT(departed_with(TOWER, &op));
	assert_true(fact_detail().incursion);

	op = departed_op("east", "a", "X1");
	op.lock++;
	GRANT(departed_with(TOWER, &op));
	assert_true(fact_detail().incursion);

	/* The lock is for a take-off. */
	GRANT(landed(TOWER, "east", "a", &flight.departure, "X1"));
	assert_true(fact_detail().incursion);
	assert_int_equal(state_of(&flight.departure), RESERVATION_CLEARED);
	assert_int_equal(lock_at("east", "a").withdrawn, 0);
}

TEST(the_time_of_a_take_off_decides_about_an_incursion)
{
	needs_version_3();
	for (int is_late = 0; is_late < 2; is_late++) {
		ledger_restart(&state_limits_small);
		struct flight_plan flight = begin_flight();

		next_block(1000);
		GRANT(abort_take_off(ALICE, &flight.departure, 0));
		GRANT(departed_at(f->now - 1 + is_late, TOWER, "east", "a",
			&flight.departure, "X1"));
		assert_int_equal(fact_detail().incursion, is_late);
		assert_int_equal(fact_detail().state, RESERVATION_RELEASED);
		assert_int_equal(lock_at("east", "a").number, 0);
	}
}

TEST(a_test_hover_uses_up_no_flight)
{
	needs_version_3();
	struct flight_plan flight = plan_flight(2 * HOUR);

	GRANT(departed(TOWER, "east", "a", NULL, "X1"));
	assert_true(fact_detail().incursion);
	next_block(20 * 1000);
	GRANT(landed(TOWER, "east", "a", NULL, "X1"));
	assert_int_equal(record_at(&flight.departure).version, 1);
	assert_int_equal(record_at(&flight.arrival).flags, 0);
	assert_int_equal(emergency(ALICE, &flight.arrival, NULL, NULL),
		REFUSAL_GROUNDED);

	next_block(flight.leaves - f->now);
	leave_cleared(TOWER, "east", "a", &flight.departure);
	assert_false(fact_detail().incursion);
}

TEST(a_pilot_who_has_left_without_a_clearance_asks_to_land)
{
	needs_version_3();
	struct flight_plan flight = plan_flight(HOUR);

	GRANT(departed(TOWER, "east", "a", NULL, "X1"));
	assert_false(flies(&flight.arrival));

	next_block(10 * MINUTE);
	GRANT(request_clearance(ALICE, &flight.arrival, 1));
	assert_int_equal(record_at(&flight.arrival).flags,
		RECORD_AIRBORNE | RECORD_SEEN);
	assert_int_equal(state_of(&flight.departure), RESERVATION_NONE);
	GRANT(clear(WEST_TOWER, &flight.arrival, MOVEMENT_ARRIVAL));
}

/* An aircraft moves three times, 10 s apart: up, down, and up again. */
TEST(late_reports_do_not_undo_a_later_take_off)
{
	needs_version_3();
	struct flight_plan flight = plan_flight(HOUR);

	GRANT(departed(TOWER, "east", "a", NULL, "X1"));
	time_ms left = f->now;

	next_block(10 * 1000);
	GRANT(departed_at(left - 20 * 1000, TOWER, "east", "a", NULL, "X1"));
	GRANT(landed_at(left - 10 * 1000, TOWER, "east", "a", NULL, "X1"));
	GRANT(request_clearance(ALICE, &flight.arrival, 1));
	assert_true(flies(&flight.arrival));
}

TEST(a_test_hover_is_over_if_both_reports_are_late)
{
	needs_version_3();
	struct flight_plan flight = plan_flight(HOUR);
	time_ms left = f->now;

	next_block(30 * 1000);
	GRANT(departed_at(left, TOWER, "east", "a", NULL, "X1"));
	GRANT(landed_at(left + 10 * 1000, TOWER, "east", "a", NULL, "X1"));
	assert_int_equal(emergency(ALICE, &flight.arrival, NULL, NULL),
		REFUSAL_GROUNDED);
}

/* An id follows from its transaction, which an operator can sign again once the
 * ledger has forgotten it. */
TEST(a_lock_does_not_pass_to_a_new_reservation_of_its_id)
{
	needs_version_3();
	struct op_reserve op = reserve_op("east", "a", f->now, f->now + MINUTE);
	uint64_t number = f->number;

	op.aircraft = view_text("X1");
	op.movement = MOVEMENT_DEPARTURE;
	GRANT(reserve_as(ALICE, &op));
	struct id id = granted_id();
	GRANT(request_clearance(ALICE, &id, 1));
	GRANT(clear(TOWER, &id, MOVEMENT_DEPARTURE));
	next_block(DAY);

	op.start = (uint64_t)(f->now + MINUTE);
	op.end = op.start + MINUTE;
	GRANT(reserve(BOB, "east", "a", f->now, f->now + HOUR));
	op.wait = 1;
	f->number = number;
	GRANT(reserve_as(ALICE, &op));
	assert_int_equal(state_of(&id), RESERVATION_WAITLISTED);

	GRANT(departed(TOWER, "east", "a", &id, "X1"));
	assert_int_equal(state_of(&id), RESERVATION_WAITLISTED);
	assert_int_equal(lock_at("east", "a").number, 0);
}
