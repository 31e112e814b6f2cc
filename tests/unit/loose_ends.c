/* tests/unit/loose_ends.c -- flights whose first half is over before the second
 * one is booked.
 *
 * TOWER controls the ports east and north, WEST_TOWER the port west.
 */
#include "halves.h"

AROUND_EACH(ledger_open, ledger_close);

/* Return a cleared take-off from east that has no landing. */
static struct id clear_lone_take_off(void)
{
	ledger_restart(&state_limits_small);
	assert_int_equal(grant_tier(AUTHORITY, &keys_of(BOB)->key, 5), 0);
	struct id id = book_half("east", "a", f->now + HOUR, 1);

	next_block(HOUR);
	assert_int_equal(request_clearance(ALICE, &id, 1), 0);
	assert_int_equal(clear(TOWER, &id, MOVEMENT_DEPARTURE), 0);
	return id;
}

static void leave_without_landing(void)
{
	struct id id = clear_lone_take_off();

	assert_int_equal(departed(TOWER, "east", "a", &id, "X1"), 0);
	assert_int_equal(state_live_count(f->memory.state), 0);
	assert_sound();
}

static uint64_t take(const struct id *landing)
{
	time_ms start = (time_ms)record_at(landing).start;

	return reserve_tier(BOB, "west", "b", start, start + MINUTE, 5);
}

/* ---- the aircraft has left ---- */

TEST(a_landing_that_is_booked_in_the_air_is_protected)
{
	leave_without_landing();
	/* Another port's word does not bring the aircraft down. */
	assert_int_equal(landed(TOWER, "north", "a", NULL, "X1"), 0);

	struct id landing = book_half("west", "b", f->now + HOUR, 2);
	assert_int_equal(take(&landing), REFUSAL_PRIORITY);
	assert_int_equal(cancel(AUTHORITY, &landing), REFUSAL_AIRBORNE);
	assert_sound();

	assert_int_equal(emergency(ALICE, &landing, NULL, NULL), 0);
	assert_int_equal(cancel(ALICE, &landing), REFUSAL_STATE);
}

TEST(so_is_one_after_a_take_off_that_was_never_reported)
{
	struct id take_off = clear_lone_take_off();

	next_block(2 * MINUTE);
	for (int i = 0; i < 70; i++)
		next_block(MINUTE);
	assert_int_equal(cancel(ALICE, &take_off), REFUSAL_UNKNOWN_RESERVATION);

	struct id landing = book_half("west", "b", f->now + HOUR, 2);
	assert_true(flies(&landing));
}

TEST(one_departure_protects_one_landing_for_three_hours)
{
	leave_without_landing();

	struct id far = book_half("west", "b", f->now + 3 * HOUR + 1, 2);
	assert_false(flies(&far));
	struct id late = book_half("west", "b", f->now + 2 * HOUR, 2);
	assert_true(flies(&late));

	struct id early = book_half("west", "b", f->now + HOUR, 2);
	assert_true(flies(&early));
	assert_false(flies(&late));
	assert_sound();
}

TEST(the_operator_can_give_it_back_and_book_another)
{
	leave_without_landing();
	struct id first = book_half("west", "b", f->now + HOUR, 2);
	assert_int_equal(cancel(ALICE, &first), 0);

	struct id second = book_half("west", "b", f->now + 2 * HOUR, 2);
	assert_true(flies(&second));
}

/* The aircraft has landed on a field, and was brought to a port. */
TEST(a_later_flight_can_be_booked_with_its_landing_first)
{
	leave_without_landing();
	struct id landing = book_half("west", "b", f->now + 2 * HOUR, 2);
	struct id take_off = book_half("east", "a", f->now + HOUR, 1);

	assert_false(flies(&landing));
	assert_int_equal(join(ALICE, &landing, &take_off), 0);
	assert_sound();
}

TEST(after_its_landing_the_aircraft_is_down)
{
	leave_without_landing();
	struct id landing = book_half("west", "b", f->now + HOUR, 2);

	next_block(HOUR);
	assert_int_equal(request_clearance(ALICE, &landing, 1), 0);
	assert_int_equal(clear(WEST_TOWER, &landing, MOVEMENT_ARRIVAL), 0);
	assert_int_equal(landed(WEST_TOWER, "west", "b", &landing, "X1"), 0);

	struct id next = book_half("west", "b", f->now + HOUR, 2);
	assert_false(flies(&next));
}

/* The aircraft has left again within a minute, and will return. */
TEST(a_repeated_report_of_a_landing_does_not_end_the_next_one)
{
	struct flight_plan before = take_off();

	next_block(10 * MINUTE);
	assert_int_equal(request_clearance(ALICE, &before.arrival, 9), 0);
	assert_int_equal(
		clear(WEST_TOWER, &before.arrival, MOVEMENT_ARRIVAL), 0);
	assert_int_equal(
		landed(WEST_TOWER, "west", "b", &before.arrival, "X1"), 0);
	assert_int_equal(
		departed(WEST_TOWER, "west", "b", &before.arrival, "X1"), 0);
	struct id landing = book_half("west", "b", f->now + HOUR, 2);

	assert_int_equal(
		landed(WEST_TOWER, "west", "b", &before.arrival, "X1"), 0);
	assert_true(flies(&landing));
}

/* ---- the landing is lost ---- */

/* Let Bob take a landing that is due in two hours. */
static void lose_landing(void)
{
	assert_int_equal(grant_tier(AUTHORITY, &keys_of(BOB)->key, 5), 0);
	struct id landing = book_half("west", "b", f->now + 2 * HOUR, 2);

	assert_int_equal(take(&landing), 0);
	assert_sound();
}

static uint64_t take_off_in_an_hour(void)
{
	struct id id = book_half("east", "a", f->now + HOUR, 1);

	next_block(HOUR);
	assert_int_equal(request_clearance(ALICE, &id, 1), 0);
	return clear(TOWER, &id, MOVEMENT_DEPARTURE);
}

TEST(a_landing_that_was_lost_first_stops_its_take_off)
{
	/* The landing of the next leg is no replacement. */
	book_half("west", "b", f->now + 5 * HOUR, 2);
	lose_landing();

	assert_int_equal(take_off_in_an_hour(), REFUSAL_DESTINATION);
}

TEST(unless_another_one_was_booked)
{
	lose_landing();
	book_half("west", "b", f->now + 3 * HOUR, 2);

	assert_int_equal(take_off_in_an_hour(), 0);
}

TEST(or_it_was_that_of_a_later_leg)
{
	book_half("west", "b", f->now + 90 * MINUTE, 2);
	lose_landing();

	assert_int_equal(take_off_in_an_hour(), 0);
}

/* Others can fill an operator's list of lost landings, but not the other one.
 */
TEST(lost_landings_do_not_push_out_a_departure)
{
	leave_without_landing();

	for (time_ms i = 0; i < 40; i++) {
		time_ms start = f->now + 4 * HOUR + i * 10 * MINUTE;
		struct id lost = book_half("west", "b", start, 2);

		assert_int_equal(cancel(AUTHORITY, &lost), 0);
	}
	assert_sound();

	struct id landing = book_half("west", "b", f->now + HOUR, 2);
	assert_true(flies(&landing));
}

/* ---- an emergency moves the take-off away ---- */

TEST(the_approach_is_taken_until_the_clearance_or_the_report_ends_it)
{
	for (int is_reported = 0; is_reported < 2; is_reported++) {
		struct id take_off = clear_lone_take_off();

		assert_int_equal(emergency(ALICE, &take_off, "west", "b"), 0);
		assert_sound();

		struct op_reserve op =
			reserve_op("east", "a", f->now + 1000, f->now + HOUR);
		op.aircraft = view_text("X2");
		assert_int_equal(reserve_as(BOB, &op), 0);
		struct id other = granted_id();

		next_block(1000);
		assert_int_equal(request_clearance(BOB, &other, 1), 0);
		assert_int_equal(clear(TOWER, &other, MOVEMENT_ARRIVAL),
			REFUSAL_PAD_BUSY);

		if (is_reported) {
			assert_int_equal(
				departed(TOWER, "east", "a", NULL, "X1"), 0);
			assert_int_equal(vacated(TOWER, "east", "a"), 0);
		} else {
			next_block(MINUTE);
		}
		assert_int_equal(clear(TOWER, &other, MOVEMENT_ARRIVAL), 0);
	}
}
