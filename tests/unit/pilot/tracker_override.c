/* tests/unit/pilot/tracker_override.c -- pilots who take over, and GNSS errors
 * in a hold. A pilot overrides one hold, and not the later ones.
 */
/* test: short sanitized */
#include "unit/unit.h"

#include "support/tracked.h"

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

static void override(void)
{
	obey(BRAKE);
	choose(AUTO, 5);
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
	obey(BRAKE);
	choose(LOITER, 1);
	choose(AUTO, 30);
}

TEST(a_takeover_is_no_override)
{
	obey(BRAKE);
	choose(LOITER, 2);
	assert_held_again();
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
	obey(BRAKE);
	copter.state = MAV_STATE_CRITICAL;
	choose(RTL, 1);
	copter.state = MAV_STATE_ACTIVE;
	assert_held_again();
}

TEST(a_change_of_mode_in_a_radio_gap_is_no_override)
{
	obey(BRAKE);
	now += 20000;
	assert_held_again();
}

TEST(a_hold_that_was_never_shown_is_not_overridden)
{
	assert_int_equal(run(1), BRAKE);
	accept_order();
	assert_held_again();
}

TEST(our_own_late_command_is_no_override)
{
	obey(BRAKE);
	clear(0, LEG_LANDING, 60);
	assert_int_equal(run(1), AUTO);
	clear(0, LEG_LANDING, 0);
	assert_no_order(10);
	assert_held_again();
}

TEST(a_new_mission_in_a_hold_is_not_resumed_but_held)
{
	obey(BRAKE);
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
	obey(BRAKE);
	assert_no_order(8);
	clear(0, LEG_LANDING, 60);
	obey(AUTO);
	assert_shown("mission resumed");
}

TEST(a_mission_that_is_not_read_yet_is_not_overridden)
{
	obey(BRAKE);
	upload(1990);
	assert_held_again();
}

TEST(an_upload_whose_text_is_lost_is_read_when_the_mission_goes_on)
{
	obey(BRAKE);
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
	choose(AUTO, 30);
}

TEST(a_hazard_that_appears_during_the_switch_is_a_new_hold)
{
	obey(BRAKE);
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
	copter.north_m += 15;
	assert_no_order(30);
	move_north(-3, 5); /* the autopilot returns to its target */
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
