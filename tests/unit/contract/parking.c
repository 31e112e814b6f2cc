/* tests/unit/contract/parking.c -- an aircraft that stands on a pad: whom it
 * blocks, and for how long it may stay. */
/* test: short version_1 version_2 version_3 */
#include "day_fixture.h"

AROUND_EACH(ledger_open, ledger_close);

/* ---- blocked pads ---- */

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

/* ---- parking until the next take-off ---- */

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

/* ---- flights to a pad with an aircraft ---- */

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
