/* tests/unit/extras/fly/pilot/tracker_island.c -- the tracker with radio gaps,
 * rally points, waiting patterns and VTOLs.
 */
/* test: short sanitized */
#include "unit/unit.h"

#include "support/extras/tracked.h"

static void set_up(void)
{
	park(ARDUCOPTER);
}

AROUND_EACH(set_up, NULL);

static void gap(int seconds)
{
	now += seconds * 1000;
	assert_int_equal(step(), NOTHING);
}

/* Take off. The next report is from this place. */
static void fly_to(int north_m)
{
	assert_no_order(4);
	copter.is_disarmed = false;
	copter.landed = IN_AIR;
	copter.item = 2;
	copter.height_m = 40;
	if (copter.is_plane) {
		copter.vtol_state = VTOL_ON_WING;
		copter.speed_m_s = 25;
	}
	assert_no_order(2);
	copter.north_m = north_m;
}

/* ---- restarts ---- */

TEST(gaps_late_frames_and_the_wrap_are_no_restart)
{
	run(10);
	gap(60);
	for (int late_s = 60; late_s > 0; late_s--)
		send_position(now - 1000 * late_s);
	run(3);
	send_position(1000);
	run(3);
	copter.booted_at += 5000; /* a slower link */
	run(5);
	assert_int_equal(status->restarts, 0);

	set_up();
	copter.booted_at = 20000 - (INT64_C(1) << 32);
	run(10);
	gap(60);
	run(5);
	assert_int_equal(status->restarts, 0);
}

TEST(a_restart_counts_once_also_in_a_long_gap)
{
	run(60);
	copter.booted_at = now - 1500; /* the last report was late */
	run(3);
	send_position(now + 57000); /* from before the restart */
	run(20);
	assert_int_equal(status->restarts, 1);

	copter.booted_at = now + 10000;
	gap(600);
	run(3);
	assert_int_equal(status->restarts, 2);
}

TEST(a_position_before_the_first_fix_is_not_valid)
{
	FEED(heartbeat, .autopilot = AUTOPILOT_ARDUPILOT);
	FEED(global_position_int, 6000, -12, 7);
	assert_int_equal(status->position.longitude, 7);
	assert_false(position_is_valid(status->position));
}

/* ---- returns and patterns ---- */

TEST(rally_points_are_read_but_not_awaited)
{
	copter.rally_count = -1;
	run(3);
	assert_true(status->mission.status == MISSION_READY &&
		    !status->is_checking);
	run(100);
	assert_int_equal(tracker.out.note_count, 0);

	copter.rally_count = RALLY_POINTS_MAX + 1;
	run(30);
	assert_non_null(strstr(status->refusal, "rally points"));
	copter.rally_count = -1;
	run(60);
	assert_int_equal(status->rally_count, RALLY_POINTS_MAX);
	assert_int_equal(status->rally[1].latitude, north(2000).latitude);
	assert_int_equal(status->mission.generation, 1);
}

TEST(a_landing_sequence_behind_the_mission_is_a_return)
{
	PLAN({NAV_LAND, 2000}, {DO_LAND_START}, {NAV_LAND, 700});
	fly_to(700);
	copter.mode = ARDUCOPTER_AUTO_RTL;
	copter.item = 4;
	copter.landed = LANDING;
	assert_no_order(3);
	assert_int_equal(status->mode, FLIGHT_RETURNING);
	assert_int_equal(status->leg, 1);
	assert_int_equal(status->rally[0].latitude, north(700).latitude);
}

TEST(a_waiting_pattern_asks_to_land_and_is_held_only_after_it)
{
	const struct planned waits[] = {
		{DO_JUMP, 0, 2, -1}, {NAV_LOITER_UNLIM}};

	for (size_t i = 0; i < 2; i++) {
		set_up();
		PLAN({NAV_WAYPOINT, 1960}, waits[i], {NAV_LAND, 2000});
		fly_to(1960);
		assert_no_order(10);
		assert_true(status->is_near);
		copter.item = 4;
		obey(BRAKE);
	}
}

TEST(a_mission_that_jumps_behind_its_landing_is_held_in_the_descent)
{
	PLAN({DO_JUMP, 0, 4, 1}, {NAV_LAND, 2000}, {NAV_WAYPOINT, 600},
		{DO_JUMP, 0, 3, 1});
	fly_to(1000);
	assert_int_equal(status->mission.status, MISSION_LOOPS);
	clear(0, LEG_LANDING, 600);
	copter.item = 3;
	copter.north_m = 2000;
	copter.landed = LANDING;
	obey(BRAKE);
}

TEST(a_copter_is_not_held_while_it_sets_a_load_down)
{
	PLAN({NAV_PAYLOAD_PLACE, 1960}, {NAV_LAND, 2000});
	fly_to(1960);
	copter.height_m = 1;
	assert_no_order(9);
	copter.height_m = 20;
	copter.item = 3;
	obey(BRAKE);
}

/* ---- radio gaps ---- */

TEST(a_gap_after_a_command_leaves_the_hold_ours)
{
	fly_to(1960);
	assert_int_equal(run(1), BRAKE);
	copter.mode = BRAKE;
	gap(20);
	assert_no_order(5);
	gap(20);
	assert_true(status->is_held);

	clear(0, LEG_LANDING, 99);
	assert_int_equal(run(1), AUTO);
	copter.mode = AUTO;
	gap(20);
	assert_no_order(2);
	clear(0, LEG_LANDING, 0);
	obey(BRAKE);
}

TEST(a_mission_is_held_again_after_a_failsafe)
{
	fly_to(1960);
	obey(BRAKE);
	gap(20); /* the failsafe's flag ends with it */
	copter.mode = RTL;
	assert_no_order(9);
	copter.mode = AUTO;
	obey(BRAKE);

	copter.state = MAV_STATE_CRITICAL;
	copter.mode = RTL;
	assert_no_order(9);
	copter.state = MAV_STATE_ACTIVE;
	copter.mode = AUTO;
	obey(BRAKE);

	assert_no_order(3);
	copter.mode = AUTO; /* the pilot insists */
	assert_no_order(2);
	gap(20);
	assert_no_order(9);
}

TEST(the_leg_after_a_stop_in_a_gap_is_held_again)
{
	PLAN({NAV_LAND, 2000}, {NAV_DELAY, 0, 30}, {NAV_TAKEOFF},
		{NAV_LAND, 1960});
	fly_to(1960);
	obey(BRAKE);
	assert_no_order(3);
	copter.mode = AUTO;
	assert_no_order(2);
	gap(90);
	copter.item = 5;
	copter.north_m = 2000;
	assert_no_order(3);
	copter.north_m = 1975;
	obey(BRAKE);
}

TEST(a_descent_that_began_in_a_gap_keeps_its_clearance)
{
	fly_to(1990);
	clear(0, LEG_LANDING, 10);
	assert_no_order(1);
	gap(15);
	clear(0, LEG_LANDING, 0);
	copter.landed = LANDING;
	assert_no_order(9);

	gap(20);
	copter.is_disarmed = true;
	beat(); /* before the report of the touchdown */
	step();
	assert_string_equal(copter.screen, "");
}

TEST(a_revocation_in_a_gap_warns_and_holds_when_the_link_is_back)
{
	fly_to(2000);
	clear(0, LEG_LANDING, 99);
	copter.landed = LANDING;
	assert_no_order(1);
	gap(4);
	clear(0, LEG_LANDING, 0);
	assert_int_equal(tracker.out.frame_count, 1);
	gap(1);
	assert_shown("no link");
	obey(BRAKE);
}

/* ---- VTOLs ---- */

/* Return the distance from the pad at which a VTOL is told to circle. */
static int circle_m(int speed_m_s, float radius_m)
{
	park(ARDUPLANE);
	set_parameter("WP_LOITER_RAD", radius_m);
	fly_to(0);
	copter.speed_m_s = speed_m_s;
	while (copter.north_m < 2000 && run(1) != PLANE_LOITER)
		copter.north_m += 10;
	return 2000 - copter.north_m;
}

TEST(a_vtol_circles_at_a_distance_for_its_speed_and_radius)
{
	assert_in_range(circle_m(25, 60), 380, 410);
	assert_in_range(circle_m(33, 60), 600, 630);
	assert_in_range(circle_m(25, 300), 590, 620);
}

TEST(a_vtol_does_not_ask_to_land_in_its_climb)
{
	park(ARDUPLANE);
	PLAN({NAV_VTOL_LAND, 600});
	fly_to(0);
	assert_true(status->is_near);
	copter.landed = TAKEOFF;
	run(1);
	assert_false(status->is_near);
}

TEST(a_vtol_leaves_its_circle_with_the_missions_airspeed)
{
	park(ARDUPLANE);
	PLAN({DO_SPEED, 0, 0, 22}, {NAV_VTOL_LAND, 2000});
	fly_to(1700);
	copter.item = 3;
	obey(PLANE_LOITER);
	copter.north_m -= 400;
	clear(0, LEG_LANDING, 25); /* too short for the transition */
	assert_no_order(9);
	clear(0, LEG_LANDING, 60);
	obey(PLANE_AUTO);
	assert_true(copter.speeds > 0 && copter.speed_type == 0);
}

TEST(a_vtol_in_its_descent_hovers_or_is_left_to_the_pilot)
{
	park(ARDUPLANE);
	set_parameter("Q_GUIDED_MODE", 0);
	fly_to(2000);
	copter.vtol_state = VTOL_ON_ROTORS;
	copter.landed = LANDING;
	assert_no_order(3);
	assert_shown("take over");
	set_parameter("Q_GUIDED_MODE", 1);
	obey(PLANE_GUIDED);
	clear(0, LEG_LANDING, 60);
	obey(PLANE_AUTO);

	copter.landed = IN_AIR;
	copter.vtol_state = 1; /* to the wing, for a moment */
	copter.speed_m_s = 0;
	clear(0, LEG_LANDING, 0);
	obey(PLANE_GUIDED);
}

TEST(a_vtol_in_guided_is_paused_only_while_it_stands_still)
{
	park(ARDUPLANE);
	fly_to(1000);
	copter.mode = PLANE_GUIDED;
	run(4);
	assert_false(status->is_paused);

	copter.speed_m_s = 0;
	run(1);
	assert_true(status->is_paused);

	copter.speed_m_s = 2; /* a gust ends no pause */
	run(2);
	assert_true(status->is_paused);
	run(3);
	assert_false(status->is_paused);
}

TEST(a_hovering_vtol_does_not_circle_for_lack_of_another_hold)
{
	park(ARDUPLANE);
	set_parameter("Q_GUIDED_MODE", 0);
	fly_to(2000);
	copter.vtol_state = VTOL_BRAKING;
	copter.speed_m_s = 0;
	assert_no_order(3);
	assert_shown("take over");
}

TEST(a_vtol_that_brakes_on_its_rotors_hovers)
{
	park(ARDUPLANE);
	fly_to(1830);
	copter.vtol_state = VTOL_BRAKING;
	obey(PLANE_GUIDED);
	copter.north_m += 156;
	assert_no_order(3);
	assert_true(status->is_held);
}

TEST(a_vtol_is_on_its_pad_until_it_rises)
{
	park(ARDUPLANE);
	copter.is_disarmed = false;
	run(4);
	copter.mode = QRTL;
	copter.landed = IN_AIR;
	run(120);
	assert_int_equal(status->landed, ON_GROUND);
	copter.north_m = 15; /* a GNSS error */
	run(9);
	assert_int_equal(status->landed, ON_GROUND);
	copter.height_m = 3;
	run(1);
	assert_int_equal(status->landed, IN_AIR);
}
