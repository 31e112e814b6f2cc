/* tests/unit/port/controller_prepare.c -- when a device is asked to bring
 * an aircraft to its pad, or to expect a landing. */
/* test: short sanitized arm64 */
#include "core_fixture.h"

static bool is_prepared_for(const char *aircraft)
{
	for (size_t i = 0; i < fixture.actions.count; i++) {
		const struct core_action *action = &fixture.actions.items[i];

		if (action->type == ACTION_PREPARE &&
			strcmp(action->movement.aircraft, aircraft) == 0)
			return true;
	}
	return false;
}

/* Add a reservation of JA02, whose window has begun a minute ago. */
static struct perch_reservation *add_earlier(
	size_t pad, enum perch_movement movement)
{
	struct perch_reservation *r = add_reservation(pad, "JA02", movement);

	r->start = fixture.now - MINUTE;
	return r;
}

TEST(a_pad_is_prepared_from_a_minute_before_the_window_until_its_end)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	r->start = fixture.now + MINUTE + 1000;
	r->end = r->start + MINUTE;
	send_ledger();
	pass_time(500);
	assert_false(is_prepared_for("JA01"));
	pass_time(500);
	assert_true(is_prepared_for("JA01"));

	pass_time(r->end - fixture.now - 500);
	fixture.actions.count = 0;
	pass_time(MINUTE);
	assert_false(is_prepared_for("JA01"));
}

TEST(a_pad_is_prepared_only_for_a_known_movement_of_a_known_aircraft)
{
	enum { KNOWN, NO_AIRCRAFT, NO_MOVEMENT, CASES };

	for (int i = 0; i < CASES; i++) {
		begin();
		add_reservation(PAD_A, i == NO_AIRCRAFT ? "" : "JA01",
			i == NO_MOVEMENT ? PERCH_ANY : PERCH_DEPARTURE);
		send_ledger();
		assert_int_equal(
			has_action(ACTION_PREPARE, CORE_TX_NONE), i == KNOWN);
	}
}

/* A dock would open its cover for a flight that may never start. */
TEST(the_landing_of_a_flight_is_prepared_once_its_aircraft_has_left)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	r->has_pair = true;
	send_ledger();
	assert_false(is_prepared_for("JA01"));

	r->flags = PERCH_AIRBORNE;
	send_ledger();
	assert_true(is_prepared_for("JA01"));
}

TEST(a_pad_that_is_not_in_order_is_not_prepared)
{
	enum { IN_ORDER, UNMEASURED, REFUSES, REPORTED, CASES };

	for (int i = 0; i < CASES; i++) {
		begin_with(PERCH_ARRIVAL);
		if (i == REFUSES)
			fixture.pads[PAD_A].refusal[0] = 'x';
		if (i == REPORTED)
			fixture.port.pads[PAD_A].unusable[0] = 'x';
		send_pads();
		if (i == UNMEASURED)
			fixture.now += CORE_MEASURED_MS + 1;
		send_sync();
		send_ledger();
		assert_int_equal(is_prepared_for("JA01"), i == IN_ORDER);
	}
}

TEST(a_preparation_that_finds_no_room_comes_in_the_next_step)
{
	static struct core_actions full = {.count = CORE_ACTIONS_MAX - 1};

	begin_with(PERCH_ARRIVAL)->start = BEGIN + MINUTE + 500;
	send_ledger();
	core_decide(&fixture.core, fixture.now + 500, &full);
	pass_time(500);
	assert_true(is_prepared_for("JA01"));
}

/* ---- devices that bring aircraft, and move them away ---- */

/* The aircraft would stand in the way of the earlier landing. */
TEST(no_aircraft_is_brought_to_a_pad_before_an_earlier_window_ends_there)
{
	enum { AHEAD, RUNS, OVER, OTHER_PAD, CASES };

	for (int i = 0; i < CASES; i++) {
		begin_with(PERCH_DEPARTURE)->start = BEGIN + 50000;
		struct perch_reservation *earlier = add_earlier(
			i == OTHER_PAD ? PAD_B : PAD_A, PERCH_ARRIVAL);

		earlier->end = fixture.now + (i == OVER ? 0 : 45000);
		if (i == AHEAD)
			earlier->start = fixture.now + 5000;
		send_ledger();
		assert_int_equal(is_prepared_for("JA01"), i >= OVER);
	}
}

/* The window is over, but the cleared aircraft may still descend. */
TEST(no_aircraft_is_brought_to_a_pad_that_is_locked_for_a_landing)
{
	for (int i = 0; i < 4; i++) {
		const char *aircraft = i < 2 ? "JA01" : "JA02";
		struct perch_reservation *landing = begin_cleared();

		fixture.pads[PAD_A].must_be_ready = i % 2 != 0;
		send_pads();
		landing->end = fixture.now;
		add_reservation(PAD_A, aircraft, PERCH_DEPARTURE);
		fixture.actions.count = 0;
		send_ledger();
		assert_false(is_prepared_for(aircraft));

		remove_reservation(landing);
		fixture.port.pads[PAD_A].lock_count = 0;
		send_ledger();
		assert_true(is_prepared_for(aircraft));
	}
}

/* The device would turn its beacon or its guides to the next aircraft. */
TEST(no_landing_is_prepared_under_the_lock_of_another_aircraft)
{
	for (int i = 0; i < 4; i++) {
		const char *aircraft = i < 2 ? "JA01" : "JA02";
		struct perch_reservation *landing = begin_cleared();

		fixture.pads[PAD_A].must_be_ready = i % 2 != 0;
		send_pads();
		landing->end = fixture.now;
		add_reservation(PAD_A, aircraft, PERCH_ARRIVAL);
		fixture.actions.count = 0;
		send_ledger();
		assert_int_equal(is_prepared_for(aircraft), i < 2);

		remove_reservation(landing);
		fixture.port.pads[PAD_A].lock_count = 0;
		send_ledger();
		assert_true(is_prepared_for(aircraft));
	}
}

/* An unidentified landing keeps its lock for a while. */
TEST(a_dock_prepares_the_take_off_of_the_aircraft_that_has_just_landed)
{
	struct perch_reservation *landing = begin_cleared();

	fixture.pads[PAD_A].must_be_ready = true;
	set_pad(PAD_A, "", true);
	landing->end = fixture.now;
	add_reservation(PAD_A, "JA01", PERCH_DEPARTURE);
	fixture.actions.count = 0;
	send_ledger();
	assert_true(is_prepared_for("JA01"));
}

/* A preparation moves away what is on the pad. */
TEST(only_an_aircraft_that_was_brought_to_a_pad_makes_room_for_a_landing)
{
	enum { BROUGHT, LANDED, NAMELESS, INTRUDER, OVERSTAYS, CASES };

	for (int i = 0; i < CASES; i++) {
		begin_with(PERCH_ARRIVAL);
		set_pad(PAD_A, i == NAMELESS ? "" : "JA02", i == LANDED);
		fixture.port.pads[PAD_A].blocked = i == INTRUDER;
		if (i == OVERSTAYS) {
			struct perch_reservation *stay =
				add_earlier(PAD_A, PERCH_ARRIVAL);

			stay->state = PERCH_OVERSTAY;
			stay->end = fixture.now;
		}
		send_ledger();
		assert_int_equal(is_prepared_for("JA01"), i == BROUGHT);
	}
}

TEST(an_aircraft_is_not_moved_away_from_the_pad_of_its_near_take_off)
{
	enum { NEAR, LATER, OTHER_PAD, CASES };

	for (int i = 0; i < CASES; i++) {
		begin_with(PERCH_ARRIVAL);
		set_pad(PAD_A, "JA02", false);
		struct perch_reservation *take_off =
			add_reservation(i == OTHER_PAD ? PAD_B : PAD_A, "JA02",
				PERCH_DEPARTURE);

		take_off->start = fixture.now + CORE_NEAR_MS - (i != LATER);
		take_off->end = take_off->start + MINUTE;
		send_ledger();
		assert_int_equal(is_prepared_for("JA01"), i != NEAR);
	}
}

/* ---- docks, which prepare for one movement at a time ---- */

static struct perch_reservation *begin_at_dock(enum perch_movement movement)
{
	struct perch_reservation *r = begin_with(movement);

	fixture.pads[PAD_A].must_be_ready = true;
	send_pads();
	return r;
}

TEST(an_empty_dock_prepares_only_for_the_earlier_of_two_movements)
{
	const enum perch_movement cases[][2] = {
		{PERCH_ARRIVAL, PERCH_DEPARTURE},
		{PERCH_DEPARTURE, PERCH_ARRIVAL},
		{PERCH_ARRIVAL, PERCH_ARRIVAL},
		{PERCH_DEPARTURE, PERCH_DEPARTURE}};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		begin_at_dock(cases[i][0]);
		add_earlier(PAD_A, cases[i][1]);
		send_ledger();
		assert_true(is_prepared_for("JA02"));
		assert_false(is_prepared_for("JA01"));
	}
}

/* The dock would give up a landing that may be under way. */
TEST(a_request_to_land_does_not_take_a_dock_from_an_earlier_landing)
{
	enum { BOOKED, CLEARED, CONTINGENT, OVER, OTHER_PAD, CASES };

	for (int i = 0; i < CASES; i++) {
		begin_at_dock(PERCH_ARRIVAL)->asked = BEGIN;
		struct perch_reservation *earlier = add_earlier(
			i == OTHER_PAD ? PAD_C : PAD_A, PERCH_ARRIVAL);

		if (i == CLEARED)
			set_lock(earlier, fixture.now + MINUTE);
		if (i == CONTINGENT)
			earlier->state = PERCH_CONTINGENT;
		if (i == OVER)
			earlier->end = fixture.now;
		send_ledger();
		assert_int_equal(is_prepared_for("JA01"), i > CLEARED);
	}
}

TEST(an_occupied_dock_prepares_only_for_the_take_off_of_its_aircraft)
{
	enum { OWN_TAKE_OFF, OTHER_TAKE_OFF, LANDING, CASES };

	for (int i = 0; i < CASES; i++) {
		begin_at_dock(i == LANDING ? PERCH_ARRIVAL : PERCH_DEPARTURE);
		set_pad(PAD_A, i == OTHER_TAKE_OFF ? "JA02" : "JA01", false);
		send_ledger();
		assert_int_equal(is_prepared_for("JA01"), i == OWN_TAKE_OFF);
	}
}
