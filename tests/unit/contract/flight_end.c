/* tests/unit/contract/flight_end.c -- flights that end without their planned
 * landing (`end_flight`). */
/* test: short version_1 version_2 version_3 */
#include "day_fixture.h"

AROUND_EACH(ledger_open, ledger_close);

TEST(lands_in_a_field)
{
	needs_version_2();
	struct flight_plan flight = begin_flight();

	assert_int_equal(end_flight(ALICE, &flight.arrival), REFUSAL_STATE);
	assert_int_equal(
		departed(TOWER, "east", "a", &flight.departure, "X1"), 0);
	assert_int_equal(end_flight(ALICE, &flight.arrival), 0);

	flight = plan_flight(0);
	assert_int_equal(
		ask_and_clear(TOWER, &flight.departure, MOVEMENT_DEPARTURE), 0);
}

TEST(no_end_on_a_pad)
{
	needs_version_2();
	struct flight_plan flight = take_off();

	if (!ledger_is_v2()) {
		assert_int_equal(
			emergency(ALICE, &flight.arrival, NULL, NULL), 0);
		assert_int_equal(
			clear(WEST_TOWER, &flight.arrival, MOVEMENT_ARRIVAL),
			0);
	}
	assert_int_equal(
		landed(WEST_TOWER, "west", "b", &flight.arrival, "X1"), 0);
	assert_int_equal(end_flight(ALICE, &flight.arrival), REFUSAL_STATE);
	assert_int_equal(parked(WEST_TOWER, "west", "b", "X1"), 0);
	assert_int_equal(state_of(&flight.arrival), RESERVATION_CONTINGENT);
}

TEST(ends_the_window_on_the_pad_that_it_missed)
{
	needs_version_2();
	struct flight_plan back = plan_return(0);

	leave_cleared(WEST_TOWER, "west", "b", &back.departure);
	assert_int_equal(landed(TOWER, "east", "c", NULL, "X1"), 0);
	assert_int_equal(end_flight(ALICE, &back.arrival), 0);
}

TEST(no_end_while_it_may_start)
{
	needs_version_2();
	struct flight_plan flight = begin_flight();

	assert_int_equal(emergency(ALICE, &flight.arrival, NULL, NULL), 0);
	assert_int_equal(end_flight(ALICE, &flight.arrival), REFUSAL_STATE);
	assert_int_equal(end_flight(ALICE, &flight.departure), REFUSAL_STATE);
	assert_int_equal(abort_take_off(ALICE, &flight.arrival, 0), 0);
	assert_int_equal(end_flight(ALICE, &flight.arrival), 0);
}

TEST(starts_after_its_flight_was_ended)
{
	needs_version_2();
	struct flight_plan flight = begin_flight();

	assert_int_equal(abort_take_off(ALICE, &flight.departure, 0), 0);
	assert_int_equal(end_flight(ALICE, &flight.arrival), 0);
	next_block(1000);
	assert_int_equal(
		departed(TOWER, "east", "a", &flight.departure, "X1"), 0);

	struct id down = book_single(ALICE, "west", "b", 0, MOVEMENT_ARRIVAL);
	assert_int_equal(record_of(&down).flags,
		RECORD_AIRBORNE | from_version_3(RECORD_SEEN));
}
