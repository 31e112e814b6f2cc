/* tests/unit/contract/ways_out.c -- an aircraft's day has no dead end: blocked
 * pads, parking, go-arounds, and flights that end elsewhere. */
/* test: short version_1 version_2 version_3 */
#include "day_fixture.h"

AROUND_EACH(ledger_open, ledger_close);

TEST(leaves_the_pad_that_it_blocks)
{
	assert_int_equal(landed(TOWER, "east", "c", NULL, "X1"), 0);
	assert_int_equal(book_hop(f->now, f->now + 5 * MINUTE, 1), 0);
	struct id up = granted_id();

	assert_int_equal(ask_and_clear(TOWER, &up, MOVEMENT_DEPARTURE),
		test_protocol() < 2 ? REFUSAL_PAD_BUSY : 0);
	assert_true(pad_at("east", 2).blocked);
}

TEST(no_landing_on_a_blocked_pad)
{
	needs_version_2();
	struct id down = book_single(ALICE, "east", "c", 0, MOVEMENT_ARRIVAL);

	assert_int_equal(landed(TOWER, "east", "c", NULL, "X2"), 0);
	assert_int_equal(ask_and_clear(TOWER, &down, MOVEMENT_ARRIVAL),
		REFUSAL_PAD_BUSY);
}

TEST(no_hop_to_another_blocked_pad)
{
	needs_version_2();
	struct id up = book_single(ALICE, "east", "a", 0, MOVEMENT_DEPARTURE);

	book_single(ALICE, "east", "c", HOUR, MOVEMENT_ARRIVAL);
	assert_int_equal(landed(TOWER, "east", "c", NULL, "X2"), 0);
	assert_int_equal(ask_and_clear(TOWER, &up, MOVEMENT_DEPARTURE),
		REFUSAL_DESTINATION);
}

TEST(not_parked_in_time_that_it_has_not_booked)
{
	needs_version_2();
	struct flight_plan out = fly_west();

	plan_return(5 * MINUTE + 1);
	next_block(6 * MINUTE);
	assert_int_equal(state_of(&out.arrival), RESERVATION_OVERSTAY);
}

TEST(another_takes_off_while_it_is_parked)
{
	needs_version_2();
	fly_west();
	plan_return(5 * MINUTE);
	next_block(6 * MINUTE);

	struct tx_builder *tx = new_tx(BOB, TX_MODE_ALL);
	add_reserve(tx, "east", "c", f->now, f->now + MINUTE, "X2", 1,
		MOVEMENT_DEPARTURE);
	add_reserve(tx, "west", "b", f->now + 4 * MINUTE, f->now + HOUR, "X2",
		1, MOVEMENT_ARRIVAL);
	assert_int_equal(submit_both(), 0);
	struct id up = granted_id();
	assert_int_equal(request_clearance(BOB, &up, 1), 0);
	assert_int_equal(clear(TOWER, &up, MOVEMENT_DEPARTURE), 0);
}

TEST(parked_until_its_take_off)
{
	needs_version_2();
	struct flight_plan out = fly_west();

	plan_return(5 * MINUTE);
	next_block(6 * MINUTE);
	assert_int_equal(state_of(&out.arrival), RESERVATION_OCCUPIED);
	next_block(5 * MINUTE);
	assert_int_equal(state_of(&out.arrival), RESERVATION_OVERSTAY);
}

TEST(parking_ends_without_the_take_off)
{
	needs_version_2();
	struct flight_plan out = fly_west();
	struct id up =
		book_single(ALICE, "west", "b", 5 * MINUTE, MOVEMENT_DEPARTURE);

	assert_int_equal(extend(ALICE, &up, f->now + 3 * HOUR), 0);
	next_block(6 * MINUTE);
	assert_int_equal(cancel(ALICE, &up), 0);
	next_block(15 * MINUTE);
	assert_int_equal(state_of(&out.arrival), RESERVATION_OVERSTAY);
}

TEST(go_around_keeps_the_turnaround)
{
	struct flight_plan out = take_off(), back = plan_return(HOUR);

	assert_int_equal(extend(ALICE, &out.arrival, back.leaves), 0);
	next_block(10 * MINUTE);
	assert_int_equal(
		go_around(port_or_alice(WEST_TOWER), &out.arrival, "west", "b",
			f->now + MINUTE, f->now + 5 * MINUTE),
		0);
	assert_int_equal(record_of(&out.arrival).start, f->now + MINUTE);
	assert_int_equal(record_of(&out.arrival).end,
		test_protocol() < 2 ? f->now + 5 * MINUTE : back.leaves);
}

TEST(go_around_takes_no_new_time_for_a_turnaround)
{
	needs_version_2();
	struct flight_plan out = take_off(), back = plan_return(HOUR);

	assert_int_equal(extend(ALICE, &out.arrival, back.leaves), 0);
	assert_int_equal(go_around(ALICE, &out.arrival, "west", "b", f->now,
				 f->now + MINUTE),
		0);
	assert_int_equal(record_of(&out.arrival).end, f->now + MINUTE);
}

TEST(go_around_to_another_pad)
{
	needs_version_2();
	struct flight_plan back = plan_return(0), next = plan_flight(HOUR);

	assert_int_equal(extend(ALICE, &back.arrival, next.leaves), 0);
	leave_cleared(WEST_TOWER, "west", "b", &back.departure);
	assert_int_equal(go_around(port_or_alice(TOWER), &back.arrival, "east",
				 "c", back.lands, back.lands + MINUTE),
		0);
	assert_int_equal(record_of(&back.arrival).end, back.lands + MINUTE);
}

TEST(not_parked_for_a_take_off_from_another_pad)
{
	needs_version_2();
	struct id down = book_single(ALICE, "east", "a", 0, MOVEMENT_ARRIVAL);

	book_single(ALICE, "east", "c", 5 * MINUTE, MOVEMENT_DEPARTURE);
	assert_int_equal(ask_and_clear(TOWER, &down, MOVEMENT_ARRIVAL), 0);
	assert_int_equal(landed(TOWER, "east", "a", &down, "X1"), 0);
	next_block(6 * MINUTE);
	assert_int_equal(state_of(&down), RESERVATION_OVERSTAY);
}

/* Book a flight of X2 to the pad of fly_west(). Return its take-off. */
static struct id follow_west(void)
{
	struct tx_builder *tx = new_tx(ALICE, TX_MODE_ALL);

	add_reserve(tx, "east", "a", f->now, f->now + MINUTE, "X2", 1,
		MOVEMENT_DEPARTURE);
	add_reserve(tx, "west", "b", f->now + 30 * MINUTE, f->now + HOUR, "X2",
		1, MOVEMENT_ARRIVAL);
	assert_int_equal(submit_both(), 0);
	return granted_id();
}

TEST(a_flight_may_follow_an_aircraft_that_is_within_its_window)
{
	fly_west();
	struct id up = follow_west();

	assert_int_equal(ask_and_clear(TOWER, &up, MOVEMENT_DEPARTURE), 0);
}

TEST(parked_at_home)
{
	needs_version_2();
	struct flight_plan out = fly_west();

	next_block(6 * MINUTE);
	assert_int_equal(parked(WEST_TOWER, "west", "b", "X1"), 0);
	next_block(12 * HOUR);
	assert_int_equal(state_of(&out.arrival), RESERVATION_OCCUPIED);

	struct id up = follow_west();
	assert_int_equal(ask_and_clear(TOWER, &up, MOVEMENT_DEPARTURE),
		REFUSAL_DESTINATION);
}

/* The parked aircraft's window still runs, but its end will free nothing. */
TEST(no_flight_to_a_parked_aircraft_without_a_take_off)
{
	needs_version_2();
	fly_west();
	assert_int_equal(parked(WEST_TOWER, "west", "b", "X1"), 0);
	struct id up = follow_west();

	assert_int_equal(ask_and_clear(TOWER, &up, MOVEMENT_DEPARTURE),
		REFUSAL_DESTINATION);
	book_single(ALICE, "west", "b", 2 * HOUR, MOVEMENT_DEPARTURE);
	assert_int_equal(
		clear(TOWER, &up, MOVEMENT_DEPARTURE), REFUSAL_DESTINATION);
	book_single(ALICE, "west", "b", 10 * MINUTE, MOVEMENT_DEPARTURE);
	assert_int_equal(clear(TOWER, &up, MOVEMENT_DEPARTURE), 0);
}

TEST(no_flight_to_an_aircraft_that_has_cancelled_its_turnaround)
{
	needs_version_2();
	struct flight_plan out = fly_west();
	struct id onward =
		book_single(ALICE, "west", "b", 5 * MINUTE, MOVEMENT_DEPARTURE);

	next_block(6 * MINUTE);
	assert_int_equal(cancel(ALICE, &onward), 0);
	assert_int_equal(state_of(&out.arrival), RESERVATION_OCCUPIED);

	struct id up = follow_west();
	assert_int_equal(ask_and_clear(TOWER, &up, MOVEMENT_DEPARTURE),
		REFUSAL_DESTINATION);
}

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

TEST(lost_landing_is_replaced)
{
	needs_version_2();
	struct id up = lone_take_off();

	next_block(5 * HOUR);
	assert_int_equal(
		request_clearance(ALICE, &up, 1), REFUSAL_LANDING_LOST);
	add_reserve(new_tx(ALICE, TX_MODE_ALL), "west", "b", f->now + HOUR,
		f->now + 2 * HOUR, "X1", 0, MOVEMENT_ARRIVAL);
	assert_int_equal(submit_op(), 0);
	assert_int_equal(ask_and_clear(TOWER, &up, MOVEMENT_DEPARTURE), 0);
}

TEST(an_overlapping_leg_of_version_1_may_change_only_its_pad)
{
	if (test_protocol() != 1)
		skip();
	time_ms start = f->now + 5 * MINUTE, end = start + 5 * MINUTE;

	plan_flight(0);
	struct id id =
		book_single(ALICE, "east", "c", 5 * MINUTE, MOVEMENT_ANY);
	for (int i = 0; i < NODES; i++)
		assert_int_equal(signal_version(i, 2), 0);
	assert_int_equal(upgrade(2, f->height + 1), 0);
	next_block(1000);

	assert_int_equal(amend(ALICE, &id, 1, "b", start, end - 1),
		REFUSAL_AIRCRAFT_BUSY);
	assert_int_equal(amend(ALICE, &id, 1, "b", start, end), 0);
}
