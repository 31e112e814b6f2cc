/* tests/unit/extras/drivers/mavlink/claims_unheard.c -- the pads that are in
 * doubt because a MAVLink aircraft sends no telemetry. */
/* test: short sanitized arm64 */
#include "claims_fixture.h"

#include "controller/io/marks.h"

enum { ERROR = 7, BEYOND = 40 };

static void be_due(const char *pad)
{
	struct perch_reservation landing = {.flags = PERCH_AIRBORNE};

	snprintf(landing.pad, sizeof(landing.pad), "%s", pad);
	book(landing);
}

static void end_flight(void)
{
	book((struct perch_reservation){0});
}

static void lose_at(enum landed landed, int north)
{
	be(one, landed, north);
	switch_off(one);
}

TEST(a_diversion_claims_its_pad)
{
	start(APART);
	be_due("A");
	be_due("B");
	end_flight();
	start(APART);
	assert_pads(unheard, unheard);
	be(one, IN_AIR, FAR);
	assert_pads("empty", "empty");
}

TEST(a_silent_aircraft_in_a_field_may_fly_on)
{
	start(APART);
	be(one, IN_AIR, FAR);
	be_due("A");
	be(one, ON_GROUND, FAR);
	assert_pads("empty", "empty");

	switch_off(one);
	assert_pads(unheard, "empty");
	be(one, ON_GROUND, FAR);
	assert_pads("empty", "empty");

	switch_off(one);
	end_flight();
	be(one, ON_GROUND, 2 * ERROR);
	assert_pads(off, "empty");
}

TEST(an_early_clearance_claims_its_pad_without_an_order)
{
	start(APART);
	book((struct perch_reservation){.pad = "B",
		.state = PERCH_CLEARED,
		.start = fleet.now + 60 * SECOND});
	assert_pads("empty", unheard);
}

TEST(no_position_on_the_ground_ends_the_doubt_of_an_ended_flight)
{
	for (int north = ERROR; north <= BEYOND; north += BEYOND - ERROR) {
		start(FAR);
		be(one, IN_AIR, 2 * FAR);
		lose_at(ON_GROUND, 2 * FAR);
		end_flight();
		be_due("A");
		end_flight();
		be(one, ON_GROUND, north);
		assert_pads(north == ERROR ? "JA01" : off, "empty");
		assert_int_equal(state_of(A)->is_position_off, north == BEYOND);
		be(one, IN_AIR, FAR);
		assert_pads("empty", "empty");
	}
}

TEST(the_end_of_a_request_to_take_off_ends_no_claim)
{
	start(FAR);
	lose_at(ON_GROUND, 2 * FAR);
	book((struct perch_reservation){
		.pad = "A", .movement = PERCH_DEPARTURE, .asked = 1});
	end_flight();
	be(one, ON_GROUND, 2 * ERROR);
	assert_pads(off, "empty");
}

TEST(a_report_without_a_position_ends_no_claim)
{
	for (int restarts = 0; restarts <= 1; restarts++) {
		one->home = A;
		start(APART);
		lose_at(ON_GROUND, 0);
		time_ms before = fleet.now;
		be_due("B");
		end_flight();
		if (restarts) {
			start(APART);
			book((struct perch_reservation){
				.pad = "A", .state = PERCH_OCCUPIED});
		}

		be(one, ON_GROUND, NO_FIX);
		fleet_vacated(&fleet, B, before);
		assert_pads("JA01", no_position);
		vacate(B);
		assert_pads("JA01", "empty");
	}
}

TEST(a_clearance_does_not_show_where_an_aircraft_has_landed)
{
	start(APART);
	lose_at(IN_AIR, FAR);
	be_due("A");
	clear_to_land(one, B);
	settle();
	be(one, ON_GROUND, NO_FIX);
	assert_pads(no_position, "JA01");
}

TEST(no_position_shows_that_a_pad_without_one_is_empty)
{
	start(APART);
	fleet_move_pad(&fleet, B, position_at(NO_FIX));
	lose_at(IN_AIR, FAR);
	be_due("B");
	end_flight();
	be(one, ON_GROUND, 2 * APART);
	assert_pads("empty", no_position);
	vacate(B);
	assert_pads("empty", "empty");
}

TEST(a_quadplane_that_reports_in_air_on_its_pad_keeps_the_claim)
{
	for (int climbs = 0; climbs <= 1; climbs++) {
		start(APART);
		one->vehicle->is_vtol = true;
		lose_at(IN_AIR, FAR);
		be_due("A");

		/* It may also hover there, and wait for its clearance. */
		be(one, IN_AIR, 0);
		assert_pads("empty", "empty");
		assert_string_equal(state_of(A)->overhead, "JA01");
		end_flight();
		assert_pads("landing without a clearance: JA01", "empty");

		one->vehicle->altitude += climbs * FLEET_LIFT_MM;
		be(one, IN_AIR, climbs ? 0 : FAR);
		assert_pads("empty", "empty");
		assert_string_equal(state_of(A)->overhead, "");
	}
}

TEST(a_quadplane_keeps_the_claim_despite_a_wrong_or_missing_position)
{
	static const int fixes[] = {-7, NO_FIX};

	for (size_t i = 0; i < 2; i++) {
		start(APART);
		one->vehicle->is_vtol = true;
		lose_at(IN_AIR, FAR);
		be_due("A");
		be(one, IN_AIR, fixes[i]);
		assert_string_equal(state_of(A)->overhead, "JA01");
	}
}

TEST(a_quadplane_that_waits_in_another_mode_blocks_nothing)
{
	start(APART);
	one->vehicle->is_vtol = true;
	lose_at(IN_AIR, FAR);
	be_due("A");
	be(one, IN_AIR, 0);
	one->vehicle->has_other_mode = true;
	settle();
	assert_string_equal(state_of(A)->overhead, "");
}

/* The new process has not heard ON_GROUND. A standby has only the ledger. */
TEST(a_restart_frees_no_pad_under_a_quadplane_that_reports_in_air)
{
	for (int is_standby = 0; is_standby <= 1; is_standby++) {
		start(APART);
		lose_at(ON_GROUND, 0);
		struct perch_reservation stay = {.pad = "A",
			.start = fleet.now,
			.state = PERCH_OCCUPIED};

		(is_standby ? start_on_new_disk : start)(APART);
		book(stay);
		one->vehicle->is_vtol = true;
		be(one, IN_AIR, 0);
		book(stay);
		assert_pads("landing without a clearance: JA01", "empty");

		be(one, IN_AIR, FAR);
		assert_pads("empty", "empty");
	}
}

TEST(a_quadplane_without_a_position_does_not_leave_by_in_air)
{
	start(APART);
	one->vehicle->is_vtol = true;
	be(one, ON_GROUND, 0);
	be(one, ON_GROUND, NO_FIX);
	be(one, IN_AIR, NO_FIX);
	fleet.now += FLEET_AWAY_MS;
	settle();
	assert_pads(no_position, "empty");
}

TEST(a_silent_quadplane_far_away_blocks_no_other_pad)
{
	start(APART);
	one->vehicle->is_vtol = true;
	lose_at(IN_AIR, FAR);
	be_due("A");
	assert_pads(unheard, "empty");
	assert_string_equal(state_of(A)->overhead, "");
}

TEST(a_standby_keeps_the_doubt_about_a_quadplane)
{
	start(APART);
	be_due("A");
	end_flight();

	start_on_new_disk(APART);
	one->vehicle->is_vtol = true;
	be(one, IN_AIR, 0);
	assert_pads("landing without a clearance: JA01", "empty");
}

/* ---- the ledger's doubts ---- */

TEST(a_flight_that_ends_while_no_controller_runs_keeps_its_pad)
{
	start(APART);
	add_doubt(A, "JA01");
	start_on_new_disk(APART);
	assert_pads(unheard, "empty");
	assert_string_equal(state_of(A)->doubt, "");

	vacate(A);
	assert_pads("empty", "empty");
}

TEST(a_doubt_about_an_aircraft_that_reports_from_elsewhere_changes_nothing)
{
	start(APART);
	be(one, IN_AIR, FAR);
	add_doubt(A, "JA01");
	read_ledger();
	assert_pads("empty", "empty");

	/* The ledger keeps the doubt if the pad is not empty meanwhile. */
	switch_off(one);
	read_ledger();
	assert_pads("empty", "empty");
	add_doubt(A, "JA01");
	read_ledger();
	assert_pads(unheard, "empty");
}

TEST(a_doubt_keeps_no_other_aircraft_on_the_ground)
{
	start(APART);
	be(two, ON_GROUND, 0);
	add_doubt(A, "JA01");
	read_ledger();
	assert_pads("JA02", "empty");
	be(two, IN_AIR, FAR);
	assert_pads(unheard, "empty");
}

/* The ledger leaves no doubt when an emergency moves on (rule 8). */
TEST(a_landing_that_leaves_no_doubt_on_the_ledger_leaves_none_here)
{
	start(APART);
	be_due("A");
	assert_pads(unheard, "empty");
	booking.pad[0] = 'B';
	read_ledger();
	assert_pads("empty", unheard);
}

TEST(a_withdrawn_lock_is_a_doubt_until_the_staff_look)
{
	start(APART);
	record.pads[A].lock_count = 1;
	*record.pads[A].lock = (struct perch_lock){.aircraft = "JA01",
		.movement = PERCH_ARRIVAL,
		.withdrawn = fleet.now};
	start_on_new_disk(APART);
	assert_pads(unheard, "empty");

	vacate(A);
	start_on_new_disk(APART);
	assert_pads("empty", "empty");
}

TEST(a_standby_has_the_doubts_that_the_controller_has_reported)
{
	is_connected = true;
	start(APART);
	lose_at(IN_AIR, 0);
	assert_int_equal(record.pads[A].doubts_count, 1);
	start_on_new_disk(APART);
	assert_pads(unheard, "empty");

	be(one, IN_AIR, 0);
	be(one, IN_AIR, FAR);
	assert_int_equal(record.pads[A].doubts_count, 0);
}

TEST(the_disk_keeps_a_doubt_only_until_the_ledger_has_it)
{
	const struct pad_mark mark = {"claim", "A", "JA01"};

	start(APART);
	lose_at(IN_AIR, 0);
	assert_true(marks_has(&data, mark));
	start(APART);
	assert_pads(unheard, "empty");
	assert_string_equal(state_of(A)->doubt, "JA01");

	is_connected = true;
	settle();
	assert_false(marks_has(&data, mark));
	assert_pads(unheard, "empty");
}

TEST(the_home_pad_keeps_the_doubt_of_an_ended_flight)
{
	one->home = A;
	start(FAR);
	lose_at(IN_AIR, 2 * FAR);
	be_due("A");
	end_flight();
	be(one, ON_GROUND, BEYOND);
	assert_pads(off, "empty");
}

/* The ledger has no `landed`, because the position has never been on the pad.
 */
TEST(a_touchdown_beside_a_pad_outlasts_a_restart_and_a_further_error)
{
	for (int i = 0; i < 4; i++) {
		tear_down();
		set_up();
		is_connected = i % 2 == 1;
		one->home = i >= 2 ? A : GUEST;
		start(FAR);
		be(one, IN_AIR, 2 * FAR);
		be_due("A");
		be(one, LANDING, 2 * ERROR);
		be(one, ON_GROUND, 2 * ERROR);
		be(one, ON_GROUND, BEYOND);
		(is_connected ? start_on_new_disk : start)(FAR);
		assert_pads(off, "empty");

		/* Another aircraft flies with the same id. */
		switch_off(one);
		be(one, IN_AIR, 2 * FAR);
		assert_pads(unidentified, "empty");
	}
}

TEST(a_restart_during_a_climb_leaves_no_doubt)
{
	start(APART);
	be(one, ON_GROUND, 0);
	be(one, TAKEOFF, 0);
	*one = (struct test_craft){"JA01", GUEST, FAR, true, .landed = IN_AIR};
	start(APART);
	assert_pads("empty", "empty");
}

TEST(a_restart_during_an_approach_leaves_no_doubt)
{
	start(APART);
	be(one, IN_AIR, FAR);
	clear_to_land(one, A);
	be_due("A");
	start(APART);
	assert_pads("empty", "empty");
}

TEST(an_old_report_does_not_cover_an_aircraft_that_is_first_heard_later)
{
	start(FAR);
	time_ms looked_at = fleet.now;

	settle();
	*one = (struct test_craft){"JA01", GUEST, 2 * ERROR, true,
		.landed = ON_GROUND, .vehicle = one->vehicle};
	step();
	fleet_vacated(&fleet, A, looked_at);
	settle();
	assert_pads(near, "empty");
}

/* ---- the data of release 2.0.0-rc.1 ---- */

TEST(the_claim_of_an_unlisted_aircraft_becomes_a_doubt)
{
	const struct pad_mark a = {"unlisted", "A", ""},
			      b = {"unlisted", "B", ""};

	assert_true(marks_put_text(&data, a, "/0123456789abcdef JA01"));
	assert_true(marks_put_text(&data, b, "/ " DRIVER_SEVERAL));
	for (int starts = 0; starts < 2; starts++) {
		start(APART);
		assert_pads(unheard, unidentified);
		assert_false(marks_has(&data, a) || marks_has(&data, b));
	}
	be(one, IN_AIR, 0);
	assert_pads("empty", unidentified);
}

TEST(a_report_that_has_not_ended_a_stored_claim_does_not_end_it_later)
{
	time_ms at = fleet.now += 60 * SECOND;

	assert_true(marks_put_number(
		&data, (struct pad_mark){"claim", "A", "JA01"}, at - SECOND));
	assert_true(marks_put_number(
		&data, (struct pad_mark){"checked", "A", ""}, at));
	start(APART);
	fleet_vacated(&fleet, A, at);
	assert_pads(unheard, "empty");
}
