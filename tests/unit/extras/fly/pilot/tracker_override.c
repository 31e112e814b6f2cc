/* tests/unit/extras/fly/pilot/tracker_override.c -- pilots who take over, and
 * GNSS errors in a hold. A pilot overrides one hold, and not the later ones.
 */
/* test: short sanitized */
#include "unit/unit.h"

#include "support/extras/tracked.h"

/* The next report is the first that is close to the landing. */
static void approach(enum airframe airframe)
{
	park(airframe);
	PLAN({NAV_WAYPOINT, 1000}, {NAV_LAND, 2000});
	assert_no_order(4);
	copter.is_disarmed = false;
	copter.landed = IN_AIR;
	copter.item = 3;
	copter.height_m = 40;
	copter.north_m = 1000;
	assert_no_order(2);
	copter.north_m = 1960;
}

static void set_up(void)
{
	approach(ARDUCOPTER);
}

AROUND_EACH(set_up, NULL);

static void choose(uint8_t mode, int seconds)
{
	copter.mode = mode;
	assert_no_order(seconds);
}

/* Hold for long enough that the pilot has read why. */
static void hold(void)
{
	obey(BRAKE);
	assert_no_order(3);
}

static void override(void)
{
	hold();
	assert_true(status->is_protected);
	choose(AUTO, 5);
	assert_false(status->is_protected);
	assert_shown("hold overridden: NOT cleared");
}

static void assert_held_again(void)
{
	copter.mode = AUTO;
	obey(BRAKE);
	assert_shown("holding: not cleared to land");
}

static void upload(int north_m)
{
	copter.items[3].north_m = north_m;
	FEED(statustext, SEVERITY_INFO, "Flight plan received");
}

/* ---- overrides ---- */

TEST(an_override_lasts_until_the_touchdown)
{
	override();
	copter.north_m = 2000;
	copter.landed = LANDING;
	assert_no_order(30);
	now += 20000; /* a radio gap */
	assert_no_order(30);
	assert_shown("hold overridden");
}

TEST(a_switch_may_pass_through_another_mode)
{
	hold();
	choose(LOITER, 1);
	choose(AUTO, 30);
}

TEST(a_takeover_is_no_override)
{
	hold();
	choose(LOITER, 2);
	assert_held_again();
	assert_no_order(3);
	choose(LOITER, 5);
	assert_shown("continue by hand");
	assert_held_again();
}

TEST(a_takeover_before_the_hold_is_no_override)
{
	choose(LOITER, 1);
	assert_held_again();
}

TEST(a_short_failsafe_is_no_override)
{
	hold();
	copter.state = MAV_STATE_CRITICAL;
	choose(RTL, 1);
	copter.state = MAV_STATE_ACTIVE;
	assert_held_again();
}

TEST(a_change_of_mode_in_a_radio_gap_is_no_override)
{
	hold();
	now += 20000;
	assert_held_again();
}

TEST(a_hold_that_was_never_shown_is_not_overridden)
{
	assert_int_equal(run(1), BRAKE);
	accept_order();
	assert_held_again();
}

TEST(a_command_that_the_ground_station_repeats_is_no_override)
{
	choose(LOITER, 5);
	assert_held_again();
	assert_held_again();
}

TEST(a_hazard_that_the_pilot_cannot_have_read_is_not_overridden)
{
	hold();
	tracker.pad.hazards = 1;
	assert_no_order(1);
	assert_held_again();
}

TEST(a_late_heartbeat_of_the_mission_leaves_no_false_text)
{
	hold();
	choose(AUTO, 1);
	choose(BRAKE, 1);
	assert_shown("continue by hand");
}

TEST(a_landing_outside_the_legs_can_be_overridden)
{
	PLAN({NAV_LAND, 2000}, {DO_LAND_START}, {NAV_LAND, 700});
	copter.north_m = 700;
	copter.item = 4;
	assert_no_order(5);
	copter.landed = LANDING;
	obey(BRAKE);
	copter.landed = IN_AIR;
	assert_no_order(3);
	choose(AUTO, 1);
	copter.landed = LANDING;
	assert_no_order(30);
}

TEST(a_mission_that_cannot_be_read_can_be_overridden)
{
	copter.lose_each = 1;
	upload(1990);
	override();
	assert_no_order(30);

	copter.lose_each = 0;
	assert_int_equal(run(5), BRAKE); /* the mission is read after all */
}

TEST(a_false_touchdown_of_a_vtol_ends_no_protection)
{
	for (int seconds = 1; seconds <= 4; seconds += 3) {
		approach(ARDUPLANE);
		clear(0, LEG_LANDING, 60);
		copter.landed = LANDING;
		assert_no_order(1);
		copter.landed = ON_GROUND;
		assert_no_order(seconds);
		assert_int_equal(status->landed == ON_GROUND, seconds > 2);

		copter.landed = LANDING;
		copter.height_m -= 3;
		assert_no_order(1);
		clear(0, LEG_LANDING, 0);
		obey(PLANE_GUIDED);
	}
}

TEST(our_own_late_command_is_no_override)
{
	hold();
	clear(0, LEG_LANDING, 60);
	assert_int_equal(run(1), AUTO);
	clear(0, LEG_LANDING, 0);
	assert_no_order(10);
	assert_held_again();
}

TEST(a_new_mission_in_a_hold_is_not_resumed_but_held)
{
	hold();
	upload(1990);
	assert_no_order(8);
	clear(0, LEG_LANDING, 60);
	assert_no_order(8);
	clear(0, LEG_LANDING, 0);
	assert_held_again();
}

/* The wallet holds until it has read the upload. Nobody touches that hold. */
TEST(a_hold_that_begins_after_an_upload_is_resumed)
{
	upload(1990);
	hold();
	assert_no_order(8);
	clear(0, LEG_LANDING, 60);
	obey(AUTO);
	assert_shown("mission resumed");
}

TEST(a_hold_ends_when_the_upload_turns_out_to_land_far_away)
{
	upload(500);
	obey(BRAKE);
	assert_int_equal(run(8), AUTO);
	assert_false(status->is_near);
}

/* The pilot starts the mission before the wallet has resumed it. */
TEST(a_switch_far_from_the_landing_of_an_upload_is_no_override)
{
	for (int seconds = 0; seconds < 8; seconds++) {
		set_up();
		copter.lose_each = 1;
		upload(500);
		hold();
		copter.lose_each = 0;
		(void)run(seconds);
		copter.mode = AUTO;
		(void)run(10);

		copter.north_m = 520;
		assert_int_equal(run(2), BRAKE);
	}
}

TEST(a_hold_lasts_if_the_upload_turns_out_to_have_no_usable_landing)
{
	copter.items[3].command = NAV_WAYPOINT;
	upload(1990);
	obey(BRAKE);
	assert_no_order(30);
}

TEST(a_mission_that_is_not_read_yet_is_not_overridden)
{
	hold();
	upload(1990);
	assert_held_again();
}

TEST(an_upload_whose_text_is_lost_is_read_when_the_mission_goes_on)
{
	hold();
	copter.items[3].north_m = 1990;
	copter.mode = AUTO;
	assert_int_equal(run(2), BRAKE);
}

/* ---- the end of an override ---- */

TEST(another_mode_ends_an_override)
{
	override();
	choose(LOITER, 1);
	assert_held_again();
}

TEST(a_new_mission_ends_an_override)
{
	override();
	upload(1990);
	assert_held_again();
}

TEST(a_revocation_after_an_override_is_a_new_hold)
{
	override();
	clear(0, LEG_LANDING, 60);
	assert_no_order(2);
	clear(0, LEG_LANDING, 0);
	assert_held_again();
}

TEST(a_second_approach_is_a_new_hold)
{
	override();
	copter.item = 2;
	assert_no_order(2);
	copter.item = 3;
	assert_held_again();
}

TEST(a_new_hazard_on_the_pad_is_a_new_hold)
{
	tracker.pad.hazards = 1;
	override();
	tracker.pad.hazards = 2;
	assert_held_again();
	assert_no_order(3);
	choose(AUTO, 30);
}

TEST(a_hazard_that_appears_during_the_switch_is_a_new_hold)
{
	hold();
	tracker.pad.hazards = 1;
	assert_held_again();
}

TEST(a_mission_is_held_before_a_pad_that_it_would_use_without_landing)
{
	tracker.pad.overflown = north(1500);
	clear(0, LEG_LANDING, 600);
	copter.north_m = 1400;
	assert_no_order(3);
	copter.north_m = 1460;
	obey(BRAKE);
	assert_no_order(30);
	assert_shown("change the mission");
	assert_false(status->is_near);
}

TEST(the_override_of_such_a_hold_does_not_cover_the_landing)
{
	tracker.pad.overflown = north(1930);
	override();
	tracker.pad.overflown = (struct position){0};
	assert_held_again();
}

/* ---- GNSS errors, and steering within a hold ---- */

static void hover_in_guided(void)
{
	approach(ARDUPLANE);
	obey(PLANE_GUIDED);
	assert_no_order(5);
}

static void move_north(int speed_m_s, int seconds)
{
	copter.speed_m_s = speed_m_s;
	for (int i = 0; i < seconds; i++) {
		copter.north_m += speed_m_s;
		assert_no_order(1);
	}
	copter.speed_m_s = 0;
}

static void assert_left_to_pilot(void)
{
	clear(0, LEG_LANDING, 60);
	assert_no_order(5);
	assert_shown("continue by hand");

	clear(0, LEG_LANDING, 0);
	copter.mode = PLANE_AUTO;
	obey(PLANE_GUIDED);
}

TEST(nobody_can_steer_in_brake)
{
	obey(BRAKE);
	assert_no_order(5);
	move_north(-3, 10);
	clear(0, LEG_LANDING, 60);
	obey(AUTO);
}

TEST(a_jump_of_the_position_is_no_steering)
{
	hover_in_guided();
	copter.north_m += 30;
	assert_no_order(30);
	move_north(-3, 10); /* the autopilot returns to its target */
	assert_no_order(30);
	clear(0, LEG_LANDING, 60);
	obey(PLANE_AUTO);
}

TEST(gusts_are_no_steering)
{
	hover_in_guided();
	for (int i = 0; i < 10; i++) {
		move_north(2, 3);
		move_north(-2, 3);
	}
	clear(0, LEG_LANDING, 60);
	obey(PLANE_AUTO);
}

TEST(a_steered_aircraft_is_not_resumed)
{
	hover_in_guided();
	move_north(3, 4);
	assert_left_to_pilot();
}

TEST(an_aircraft_that_has_moved_in_a_radio_gap_is_not_resumed)
{
	hover_in_guided();
	now += 20000;
	copter.height_m += 30;
	assert_left_to_pilot();
}

TEST(a_radio_gap_can_hide_a_takeover_but_a_jump_in_it_is_none)
{
	hold();
	now += 20000;
	copter.north_m -= 15;
	assert_no_order(3);
	assert_true(status->is_held);

	now += 60000;
	copter.north_m -= 300;
	assert_no_order(3);
	assert_false(status->is_held);
}

TEST(a_lost_resume_is_not_repeated_against_the_pilot)
{
	hover_in_guided();
	clear(0, LEG_LANDING, 60);
	assert_int_equal(run(1), PLANE_AUTO);
	copter.speed_m_s = 10;
	copter.north_m += 10;
	assert_no_order(1);
	copter.speed_m_s = 0;
	assert_left_to_pilot();
}
