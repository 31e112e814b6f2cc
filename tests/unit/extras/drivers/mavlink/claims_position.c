/* tests/unit/extras/drivers/mavlink/claims_position.c -- the claims of a
 * MAVLink aircraft whose position is off its pad (rule 11). */
/* test: short sanitized arm64 */
#include "claims_fixture.h"

enum { ERROR = -15 }; /* south of A, and so far from B */

static void stand_on_a(void)
{
	is_connected = true;
	start(APART);
	be(one, ON_GROUND, 0);
}

TEST(no_position_takes_an_aircraft_off_its_pad)
{
	stand_on_a();
	for (int north = 0; north > ERROR; north--)
		be(one, ON_GROUND, north);
	assert_pads(off, "empty");
	assert_true(state_of(A)->is_position_off);
	be(one, ON_GROUND, FAR);
	assert_pads(off, "empty");

	switch_off(one); /* a new battery */
	assert_pads(unheard, "empty");
	be(one, UNDEFINED, NO_FIX);
	be(one, ON_GROUND, NO_FIX);
	assert_pads(off, "empty");
	be(one, ON_GROUND, FAR);
	start(APART);
	assert_pads(off, "empty");

	be(one, ON_GROUND, 0);
	assert_pads("JA01", "empty");
	assert_false(state_of(A)->by_air);
}

TEST(a_jump_onto_another_pad_frees_nothing)
{
	stand_on_a();
	be(one, ON_GROUND, APART);
	assert_pads(off, too_close);
	be(one, ON_GROUND, 0);
	assert_pads("JA01", "empty");

	be(one, ON_GROUND, APART); /* now people have carried it */
	vacate(B);
	assert_pads(off, too_close);
	vacate(A);
	assert_pads("empty", "JA01");
	assert_false(state_of(A)->by_air || state_of(B)->by_air);
}

TEST(a_restart_after_a_jump_onto_another_pad_frees_neither)
{
	stand_on_a();
	be(one, ON_GROUND, APART);
	start(APART);
	assert_pads(off, "JA01");
}

TEST(a_lift_off_with_a_wrong_position_is_the_pads_take_off)
{
	for (int north = ERROR; north <= APART; north += APART - ERROR) {
		stand_on_a();
		be(one, ON_GROUND, north);
		be(one, IN_AIR, north);
		assert_true(driver_has_departed(state_of(A), "JA01"));
		assert_string_equal(state_of(A)->overhead, "JA01");
		assert_false(driver_has_departed(state_of(B), "JA01"));

		be(one, IN_AIR, FAR);
		assert_string_equal(state_of(A)->overhead, "");
		be(one, ON_GROUND, FAR);
		start(APART);
		assert_pads("empty", "empty");
	}
}

TEST(the_staff_free_a_pad_that_the_position_has_left_before)
{
	stand_on_a();
	time_ms before = fleet.now;
	vacate(A);
	assert_pads("JA01", "empty");
	be(one, ON_GROUND, ERROR);
	fleet_vacated(&fleet, A, before);
	assert_pads(off, "empty");

	vacate(A);
	assert_pads("empty", "empty");
	assert_false(state_of(A)->by_air);

	/* People may have put it back while the controller was down. */
	start(APART);
	assert_pads(near, "empty");
}

TEST(a_clock_that_was_set_back_delays_no_report)
{
	stand_on_a();
	fleet.now += 3600 * SECOND;
	settle();
	be(one, ON_GROUND, ERROR);
	fleet_set_back(&fleet, 3600 * SECOND);
	settle();
	fleet_vacated(&fleet, A, fleet.now);
	assert_pads("empty", "empty");
}

/* The nearest pad changes faster than a place can count. */
TEST(a_position_that_wavers_between_two_pads_is_on_one_of_them)
{
	start(BESIDE);
	be(one, LANDING, 0);
	one->landed = ON_GROUND;
	for (int i = 0; i < 12; i++) {
		one->north = i % 2 == 0 ? BESIDE - 1 : 1;
		step();
	}
	be(one, ON_GROUND, FAR);
	assert_int_equal(state_of(A)->is, PAD_UNKNOWN);
	assert_int_equal(state_of(B)->is, PAD_UNKNOWN);
}

/* JA01 has stood on A, and is carried to B. Its position passes C first. */
TEST(a_position_that_returns_to_a_guessed_pad_frees_nothing)
{
	enum { C = 2 };

	stand_on_a();
	fleet.pads[C].position = position_at(2 * APART);
	fleet.pads[C].has_position = true;
	fleet_grow(&fleet, 3);
	be(one, ON_GROUND, 2 * APART);
	be(one, ON_GROUND, APART);
	be(one, ON_GROUND, 2 * APART);
	assert_int_equal(state_of(B)->is, PAD_UNKNOWN);
}

/* The pads are too near for a flight to show by its distance. */
TEST(a_hop_in_a_gap_may_end_on_either_pad)
{
	stand_on_a();
	switch_off(one);
	book((struct perch_reservation){.pad = "B", .flags = PERCH_AIRBORNE});
	be(one, ON_GROUND, APART);
	assert_pads(off, "JA01");
	be(one, ON_GROUND, APART - ERROR);
	assert_pads(off, off);
}

TEST(an_aircraft_that_is_switched_on_beside_a_pad_may_be_on_it)
{
	start(FAR);
	be(one, ON_GROUND, ERROR);
	assert_pads(near, "empty");
	switch_off(one);
	assert_pads(unheard, "empty");

	/* People carry it away, or look at the pad. */
	be(one, ON_GROUND, 100);
	assert_pads("empty", "empty");
	be(one, ON_GROUND, ERROR);
	assert_pads(near, "empty");
	vacate(A);
	assert_pads("empty", "empty");

	one->north = 0; /* one stray position */
	step();
	be(one, ON_GROUND, ERROR);
	assert_pads("empty", "empty");
}

TEST(the_staff_free_a_pad_beside_an_aircraft_also_after_a_restart)
{
	start(FAR);
	be(one, ON_GROUND, ERROR);
	start(FAR);
	assert_pads(off, "empty");

	time_ms looked_at = fleet.now;
	settle();
	fleet_vacated(&fleet, A, looked_at);
	settle();
	assert_pads("empty", "empty");
}

TEST(an_earlier_look_does_not_cover_an_aircraft_that_is_brought_later)
{
	start(FAR);
	be(one, ON_GROUND, -200);
	vacate(A);
	be(one, ON_GROUND, ERROR);
	assert_pads(near, "empty");

	switch_off(one);
	jump(one, IN_AIR, 2 * FAR);
	assert_int_equal(state_of(A)->is, PAD_UNKNOWN);
}

TEST(a_low_hover_with_a_wrong_position_blocks_the_pad)
{
	start(FAR);
	fleet.pads[A].has_elevation = true;
	be(one, ON_GROUND, ERROR);
	be(one, IN_AIR, ERROR);
	assert_string_equal(state_of(A)->settled_overhead, "JA01");
	be(one, IN_AIR, -100);
	assert_string_equal(state_of(A)->overhead, "");
}

TEST(a_cleared_take_off_counts_if_the_radio_fails_right_after_it)
{
	stand_on_a();
	is_connected = false;
	fleet_cleared(one->vehicle, A, false, fleet.now + 60 * SECOND);
	one->landed = IN_AIR;
	step();
	switch_off(one);
	jump(one, IN_AIR, 300);
	assert_pads("empty", "empty");
	assert_true(driver_has_departed(state_of(A), "JA01"));
}

TEST(a_flight_elsewhere_under_the_same_id_frees_no_pad)
{
	for (int has_gap = 0; has_gap < 2; has_gap++) {
		stand_on_a();
		if (has_gap)
			switch_off(one);
		jump(one, IN_AIR, FAR);
		assert_pads("an aircraft may be here; if empty, report vacated",
			"empty");
		assert_false(driver_has_departed(state_of(A), "JA01"));
		start(APART);
		assert_int_equal(state_of(A)->is, PAD_UNKNOWN);
		vacate(A);
		assert_pads("empty", "empty");
	}
}

TEST(a_look_before_a_flight_elsewhere_counts_although_its_report_is_late)
{
	stand_on_a();
	be(one, ON_GROUND, FAR);
	time_ms looked_at = fleet.now;

	is_connected = false;
	jump(one, IN_AIR, FAR);
	assert_pads(unidentified, "empty");
	fleet_vacated(&fleet, A, looked_at);
	assert_pads("empty", "empty");
}

TEST(a_climb_at_another_port_blocks_no_pad_group)
{
	stand_on_a();
	be(one, ON_GROUND, FAR);
	be(one, TAKEOFF, FAR);
	assert_pads(unidentified, "empty");
	assert_string_equal(state_of(A)->overhead, "");
}

TEST(a_low_hover_blocks_the_pad_without_any_history)
{
	start(APART);
	fleet.pads[A].has_elevation = true;
	fleet.pads[A].elevation_mm = 50000;
	one->vehicle->altitude = 80000;
	be(one, IN_AIR, 0);
	assert_string_equal(state_of(A)->overhead, "");

	one->vehicle->altitude = 53000;
	settle();
	assert_string_equal(state_of(A)->settled_overhead, "JA01");
}

TEST(a_request_to_take_off_says_where_an_aircraft_stands)
{
	const struct perch_reservation request = {
		.pad = "A", .movement = PERCH_DEPARTURE, .asked = 1};

	start(APART);
	be(one, ON_GROUND, ERROR);
	book(request);
	assert_pads(off, "empty");
	vacate(A);
	book(request);
	assert_pads("empty", "empty");
}

TEST(a_request_to_take_off_counts_when_the_aircraft_has_come_near)
{
	for (int is_on = 0; is_on < 2; is_on++) {
		booking = (struct perch_reservation){0};
		start(APART);
		be(one, ON_GROUND, FAR);
		vacate(A);
		if (!is_on)
			switch_off(one);
		book((struct perch_reservation){
			.pad = "A", .movement = PERCH_DEPARTURE, .asked = 1});
		be(one, ON_GROUND, ERROR);
		assert_pads(off, "empty");
	}
}

TEST(a_request_to_take_off_counts_before_the_report_about_the_old_pad)
{
	start(APART);
	be(one, ON_GROUND, APART);
	be(one, ON_GROUND, ERROR);
	book((struct perch_reservation){
		.pad = "A", .movement = PERCH_DEPARTURE, .asked = 1});
	assert_pads(off, off);
}

TEST(a_hover_with_a_small_error_keeps_the_pad)
{
	stand_on_a();
	be(one, ON_GROUND, -7);
	be(one, IN_AIR, -7);
	assert_string_equal(state_of(A)->overhead, "JA01");
	be(one, ON_GROUND, ERROR);
	assert_pads(off, "empty");
}

TEST(a_position_after_a_gap_is_not_where_the_aircraft_stood)
{
	struct position at = position_at(FAR);

	stand_on_a();
	switch_off(one);
	fleet_position(&fleet, one->vehicle, at.latitude, at.longitude);
	be(one, IN_AIR, FAR);
	assert_string_equal(state_of(A)->overhead, "");
}

TEST(an_aircraft_that_was_carried_to_another_pad_keeps_that_too)
{
	stand_on_a();
	be(one, ON_GROUND, APART);
	be(one, ON_GROUND, FAR);
	vacate(A);
	assert_pads("empty", off);
}

TEST(an_aircraft_that_has_made_room_stands_on_its_new_pad)
{
	stand_on_a();
	be(one, ON_GROUND, APART);
	be(two, IN_AIR, FAR);
	be(two, ON_GROUND, 0);
	assert_pads("JA02", "JA01");

	/* Both positions may be wrong. */
	be(two, IN_AIR, FAR);
	assert_pads(off, "JA01");
}

TEST(a_jump_at_the_report_about_the_old_pad_does_not_free_the_new_one)
{
	stand_on_a();
	be(one, ON_GROUND, APART);
	one->north = APART - ERROR;
	step();
	vacate(A);
	assert_pads("empty", off);
	be(one, ON_GROUND, APART);
	assert_pads("empty", "JA01");
}

TEST(a_touchdown_beside_a_pad_may_be_on_it)
{
	enum { CLEARED, BOOKED, UNHEARD, JUMPS, UNEXPECTED, TOO_FAR, CASES };

	for (int is = 0; is < CASES; is++) {
		int north = is == TOO_FAR ? -40 : -30;

		tear_down();
		set_up();
		start(APART);
		be(one, is == UNHEARD ? ON_GROUND : IN_AIR, FAR);
		if (is == CLEARED || is == TOO_FAR)
			clear_to_land(one, A);
		if (is == BOOKED || is == UNHEARD)
			book((struct perch_reservation){
				.pad = "A", .flags = PERCH_AIRBORNE});
		if (is == JUMPS)
			be(one, LANDING, 0);
		if (is == UNHEARD)
			switch_off(one);
		else
			be(one, LANDING, north);

		time_ms before = fleet.now - FLEET_SILENT_MS;
		be(one, ON_GROUND, north);
		fleet_vacated(&fleet, A, before);
		assert_pads(is != TOO_FAR ? off : "empty", "empty");
		vacate(A);
		assert_pads("empty", "empty");

		/* The ledger still has JA01 on its way. */
		fleet.pads[A].is_cleared = false;
		switch_off(one);
		assert_pads("empty", "empty");
	}
}

static bool is_free(size_t pad)
{
	return state_of(pad)->is == PAD_EMPTY &&
	       state_of(pad)->overhead[0] == '\0';
}

/* A pilot lands by sight, and the position jumps on the way down. */
TEST(a_pad_is_never_free_between_a_descent_and_its_touchdown)
{
	start(APART);
	be(one, IN_AIR, FAR);
	be(one, LANDING, 0);
	be(one, LANDING, ERROR);
	one->landed = ON_GROUND;
	for (time_ms i = 0; i < 6 * SECOND; i += STEP_MS) {
		step();
		assert_false(is_free(A));
	}
	assert_pads(off, "empty");
}

TEST(a_descent_that_jumps_onto_another_pad_keeps_the_first)
{
	start(APART);
	be(one, LANDING, 0);
	be(one, LANDING, APART);
	assert_pads(too_close, "landing without a clearance: JA01");
}

TEST(a_descent_that_jumps_and_is_lost_may_have_ended_on_its_pad)
{
	start(APART);
	be(one, LANDING, 0);
	be(one, LANDING, ERROR);
	be(one, IN_AIR, ERROR); /* a go-around */
	assert_true(is_free(A));

	be(one, LANDING, 0);
	be(one, LANDING, ERROR);
	switch_off(one);
	assert_pads(unheard, "empty");
}

TEST(a_descent_beside_a_pad_claims_it_with_the_first_report_from_the_ground)
{
	start(APART);
	be(one, LANDING, ERROR);
	assert_true(is_free(A));
	one->landed = ON_GROUND;
	step();
	assert_false(is_free(A));
}

TEST(a_touchdown_that_is_lost_beside_a_pad_keeps_nobody_on_it)
{
	start(APART);
	be(two, ON_GROUND, APART);
	be(one, LANDING, APART / 2);
	one->landed = ON_GROUND;
	step();
	switch_off(one);
	assert_pads(unheard, "JA02");
}

/* No booking is left, as after the operator has ended the flight. */
TEST(an_aircraft_that_was_lost_above_a_pad_may_be_on_it)
{
	for (int restarts = 0; restarts < 2; restarts++) {
		one->home = restarts ? GUEST : A;
		start(APART);
		be(one, IN_AIR, 0);
		switch_off(one);
		if (restarts)
			start(APART);
		be(one, ON_GROUND, NO_FIX);
		be(one, ON_GROUND, ERROR);
		assert_pads(off, "empty");
	}
}

TEST(a_touchdown_on_another_pad_may_be_on_the_cleared_one)
{
	start(APART);
	be(one, IN_AIR, FAR);
	clear_to_land(one, A);
	be(one, LANDING, APART);
	be(one, ON_GROUND, APART);
	assert_pads(off, "JA01");
	assert_true(state_of(B)->by_air);
	vacate(A);
	assert_pads("empty", "JA01");
}

TEST(a_position_between_two_pads_may_be_nearer_to_the_wrong_one)
{
	start(7);
	be(one, ON_GROUND, 3);
	be(one, ON_GROUND, ERROR);
	assert_pads(off, off);
}

TEST(an_aircraft_beside_a_pad_keeps_nobody_on_it)
{
	start(APART);
	be(two, ON_GROUND, 0);
	be(one, IN_AIR, FAR);
	book((struct perch_reservation){.pad = "A", .flags = PERCH_AIRBORNE});
	be(one, ON_GROUND, ERROR);
	assert_pads("JA02", "empty");
	be(two, IN_AIR, FAR);
	assert_pads(off, "empty");
	assert_true(driver_has_departed(state_of(A), "JA02"));
}

TEST(a_new_computer_has_the_ledgers_stay)
{
	const struct perch_reservation stay = {
		.pad = "A", .state = PERCH_OCCUPIED};

	start(APART);
	be(one, ON_GROUND, ERROR);
	book(stay);
	assert_pads(off, "empty");

	/* Its take-off is not on the ledger yet. */
	be(one, IN_AIR, FAR);
	be(one, ON_GROUND, FAR);
	fleet.pads[A].departed[0] = '\0';
	book(stay);
	assert_pads("empty", "empty");
}

TEST(a_restart_does_not_bring_back_the_stay_before_a_flight)
{
	/* `departed` has ended the record of the standing aircraft. */
	record.pads[A].reports = 1;
	start(APART);
	book((struct perch_reservation){.pad = "A", .state = PERCH_OVERSTAY});
	assert_pads("empty", "empty");

	/* The staff have reported its return while no controller ran. */
	set_standing(A, "JA01");
	start(APART);
	assert_pads(unheard, "empty");
	be(one, ON_GROUND, ERROR);
	assert_pads(off, "empty");
}

/* A report of the earlier process was still on its way. */
TEST(a_stay_of_a_silent_aircraft_ends_with_the_ledgers_record)
{
	set_standing(A, "JA01");
	start(APART);
	assert_pads(unheard, "empty");
	record.pads[A].standing_count = 0;
	read_ledger();
	assert_pads("empty", "empty");
}

TEST(only_a_later_look_ends_a_doubt_about_an_unidentified_aircraft)
{
	time_ms before = fleet.now;

	start(APART);
	add_doubt(A, "");
	add_doubt(B, "");
	start_on_new_disk(APART);
	be(one, ON_GROUND, FAR);
	fleet_vacated(&fleet, A, before);
	assert_pads(unidentified, unidentified);
	assert_true(state_of(A)->is_silent);
	vacate(A);
	assert_pads("empty", unidentified);
}

TEST(an_aircraft_on_the_pad_ends_a_doubt_about_an_unidentified_one)
{
	start(APART);
	add_doubt(A, "");
	read_ledger();
	be(one, ON_GROUND, 0);
	assert_pads("JA01", "empty");
	be(one, IN_AIR, FAR);
	read_ledger();
	assert_pads("empty", "empty");
}

/* The disk is new, or the aircraft was put there while its GNSS erred. */
TEST(an_aircraft_without_a_stay_claims_the_pad_on_which_the_ledger_has_it)
{
	enum { SILENT, UNLISTED, BESIDE_PAD, CASES };
	const char *const reasons[CASES] = {unheard, unlisted, off};

	is_connected = true;
	for (int is = 0; is < CASES; is++) {
		one->is_unlisted = is == UNLISTED;
		start(APART);
		if (is == BESIDE_PAD)
			be(one, ON_GROUND, ERROR);
		set_standing(A, "JA01");
		read_ledger();
		settle();
		assert_pads(reasons[is], "empty");

		vacate(A);
		assert_pads("empty", "empty");
	}
}

TEST(a_report_from_before_a_restart_ends_only_older_claims)
{
	start(APART);
	time_ms before = fleet.now;
	be(one, ON_GROUND, 0);
	switch_off(one);
	time_ms after = fleet.now;

	start(APART);
	fleet_vacated(&fleet, A, before);
	assert_pads(unheard, "empty");
	fleet_vacated(&fleet, A, after);
	assert_pads("empty", "empty");
}

TEST(another_controller_may_have_seen_the_flight)
{
	stand_on_a();
	record.pads[A].standing_count = 0;
	one->north = FAR;
	start(APART);
	assert_pads("empty", "empty");
}

TEST(a_standby_has_an_aircraft_whose_position_is_off)
{
	stand_on_a();
	one->north = FAR;
	start_on_new_disk(APART);
	assert_pads(off, "empty");
}

TEST(a_flight_in_a_gap_needs_a_clearance_and_a_distance)
{
	enum {
		FLOWN,
		RESTARTED,
		NEW_DISK,
		UNCLEARED,
		LATE,
		NO_GAP,
		NEAR,
		TOO_FAR,
		WAS_OFF,
		CASES
	};

	for (int is = 0; is < CASES; is++) {
		struct perch_reservation list[] = {
			{.pad = "A",
				.aircraft = "JA01",
				.state = PERCH_OCCUPIED},
			{.pad = "A",
				.aircraft = "JA01",
				.state = PERCH_CONFIRMED,
				.movement = PERCH_DEPARTURE,
				.flags = PERCH_UNREPORTED}};

		tear_down();
		set_up();
		if (is == NEW_DISK)
			start(APART);
		else
			stand_on_a();
		is_connected = false;
		list[1].until = fleet.now + (is == LATE ? SECOND : 60 * SECOND);
		fleet_timetable(&fleet, &setup, list, is == UNCLEARED ? 1 : 2);
		settle();
		if (is == WAS_OFF)
			be(one, ON_GROUND, 200);
		if (is != NO_GAP)
			switch_off(one);
		if (is == RESTARTED) {
			start(APART);
			fleet_timetable(&fleet, &setup, list, 2);
		}

		be(one, ON_GROUND,
			is == NEAR      ? -90
			: is == TOO_FAR ? FAR
					: 200);
		assert_pads(is <= NEW_DISK ? "empty" : off, "empty");
	}
}
