/* tests/unit/extras/fly/pilot/tracker.c -- when the wallet holds a mission, and
 * when it must not.
 *
 * Each test sets the aircraft's reports by hand. tracker_flights.c shows what
 * real autopilots do.
 */
/* test: short sanitized */
#include "unit/unit.h"

#include "support/extras/tracked.h"

/* The next report is the first that is close to the first landing. */
static void set_up(void)
{
	now = 1;
	tracker = (struct flight_tracker){.may_hold = true};
	copter = (struct test_copter){AUTO, MAV_STATE_ACTIVE, ON_GROUND, 1, 90,
		COMPONENT_WALLET, .count = 6,
		.items = {{NAV_WAYPOINT, 1}, {NAV_TAKEOFF}, {NAV_LAND, 500},
			{NAV_DELAY, 0, 20}, {NAV_TAKEOFF}, {NAV_LAND, 460}}};
	assert_no_order(4);

	copter.landed = IN_AIR;
	copter.item = 2;
	copter.height_m = 20;
	copter.north_m = 430;
	assert_no_order(2);
	assert_true(status->is_near);
	copter.north_m = 455;
}

AROUND_EACH(set_up, NULL);

TEST(it_holds_while_this_landing_is_not_cleared)
{
	clear(1, LEG_LANDING, 99);
	clear(0, LEG_LANDING, 5); /* too short to get there */
	obey(BRAKE);
	assert_true(status->is_held);
	assert_no_order(60);
	clear(0, LEG_LANDING, 60);
	obey(AUTO);
	clear(0, LEG_LANDING, 0);
	obey(BRAKE);
}

TEST(it_holds_only_with_the_option)
{
	tracker.may_hold = false;
	assert_no_order(5);
}

TEST(an_aircraft_that_flies_despite_a_refusal_is_not_held)
{
	set_parameter("BATT_FS_LOW_ACT", 0);
	assert_no_order(8);
	assert_non_null(strstr(copter.screen, "BATT_FS_LOW_ACT"));
	assert_shown("cannot hold: take over");
	set_parameter("BATT_FS_LOW_ACT", 2);
	obey(BRAKE);
}

TEST(a_mission_that_would_restart_is_not_resumed)
{
	obey(BRAKE);
	set_parameter("MIS_RESTART", 1);
	clear(0, LEG_LANDING, 60);
	assert_no_order(5);
}

TEST(an_unknown_battery_level_calls_the_pilot_but_a_lost_link_does_not)
{
	obey(BRAKE);
	now += 60000;
	copter.percent = 255;
	assert_no_order(29);
	assert_shown("holding");
	assert_no_order(30);
	assert_shown("not safe: take over");
}

TEST(a_mode_is_restored_however_late_our_command_arrives)
{
	assert_int_equal(run(1), BRAKE);
	copter.mode = LOITER;
	assert_no_order(20);
	accept_order();
	copter.mode = BRAKE;
	obey(LOITER);
	assert_no_order(30);
}

static void assert_never_resumed(void)
{
	assert_no_order(5);
	clear(status->leg, LEG_LANDING, 60);
	assert_no_order(5);
	assert_shown("continue by hand");
}

TEST(a_pause_just_before_ours_is_the_pilots)
{
	assert_int_equal(run(1), BRAKE);
	copter.mode = BRAKE;
	assert_no_order(1);
	accept_order();
	assert_never_resumed();
}

TEST(a_hold_whose_answer_is_lost_is_ours)
{
	assert_int_equal(run(1), BRAKE);
	copter.mode = BRAKE;
	assert_no_order(5);
	clear(0, LEG_LANDING, 60);
	obey(AUTO);
	assert_shown("resumed");
}

TEST(a_pause_after_the_call_to_take_over_is_the_pilots)
{
	for (int i = 0; i < 5; i++)
		assert_int_equal(run(1), BRAKE);
	copter.mode = BRAKE;
	assert_never_resumed();
}

TEST(a_pause_within_auto_is_the_pilots)
{
	clear(0, LEG_LANDING, 60);
	copter.is_paused = true;
	assert_no_order(2);
	clear(0, LEG_LANDING, 0);
	assert_no_order(5);
	copter.is_paused = false;
	obey(BRAKE);
}

TEST(a_short_change_of_mode_ends_our_hold)
{
	obey(BRAKE);
	copter.mode = LOITER;
	beat();
	copter.mode = BRAKE;
	assert_never_resumed();
}

TEST(a_jump_to_another_leg_ends_our_hold)
{
	obey(BRAKE);
	copter.item = 5;
	assert_never_resumed();
}

TEST(a_lost_command_is_repeated)
{
	for (int i = 0; i < 5; i++)
		assert_int_equal(run(1), BRAKE);
	assert_shown("take over");
	obey(BRAKE);
}

TEST(a_clearance_ends_the_tries_to_hold)
{
	for (int i = 0; i < 5; i++)
		assert_int_equal(run(1), BRAKE);
	clear(0, LEG_LANDING, 60);
	assert_no_order(10);

	/* The next hold is ours, although its answer is lost. */
	clear(0, LEG_LANDING, 0);
	assert_int_equal(run(1), BRAKE);
	copter.mode = BRAKE;
	assert_no_order(1);
	assert_true(status->is_held);
}

/* The command to resume is sent, and the autopilot does not get it. */
static void lose_resume(void)
{
	obey(BRAKE);
	assert_no_order(5);
	clear(0, LEG_LANDING, 60);
	assert_int_equal(run(1), AUTO);
}

TEST(a_lost_resume_is_repeated)
{
	lose_resume();
	for (int i = 0; i < 4; i++)
		assert_int_equal(run(1), AUTO);
	assert_shown("cannot resume");
	obey(AUTO);
}

TEST(a_lost_resume_does_not_outlast_its_clearance)
{
	lose_resume();
	clear(0, LEG_LANDING, 0);
	copter.text[0] = '\0';
	assert_no_order(30);
	assert_shown("not cleared to land");
	clear(0, LEG_LANDING, 60);
	obey(AUTO);
}

TEST(a_pause_of_somebody_else_is_left_alone_until_it_ends)
{
	copter.mode = BRAKE;
	clear(0, LEG_LANDING, 30);
	assert_no_order(40);
	copter.mode = AUTO;
	obey(BRAKE);
}

TEST(a_mode_that_came_just_before_ours_is_restored)
{
	assert_int_equal(run(1), BRAKE);
	copter.mode = RTL;
	beat();
	accept_order();
	copter.mode = BRAKE;
	obey(RTL);
	assert_no_order(30);
}

TEST(a_failsafe_is_neither_held_nor_resumed)
{
	copter.state = MAV_STATE_CRITICAL;
	assert_no_order(5);
	copter.state = MAV_STATE_ACTIVE;
	obey(BRAKE);
	copter.state = MAV_STATE_CRITICAL;
	clear(0, LEG_LANDING, 60);
	assert_no_order(5);
	copter.percent = 10;
	assert_no_order(5);
}

TEST(a_low_battery_waits_for_its_clearance_or_its_pilot)
{
	copter.percent = 20;
	obey(BRAKE);
	assert_no_order(30);
	assert_shown("battery low, NOT cleared: take over");
	clear(0, LEG_LANDING, 60);
	obey(AUTO);

	clear(0, LEG_LANDING, 0);
	obey(BRAKE);
	assert_no_order(3);
	copter.mode = AUTO;
	assert_no_order(30);
}

TEST(a_descent_outlasts_its_clearance)
{
	clear(0, LEG_LANDING, 3);
	copter.landed = LANDING;
	assert_no_order(5);
	clear(0, LEG_LANDING, 0);
	assert_no_order(5);
}

TEST(a_descent_that_has_outlasted_its_clearance_stops_above_a_barred_pad)
{
	clear(0, LEG_LANDING, 3);
	copter.landed = LANDING;
	assert_no_order(5);
	tracker.pad.is_barred = true;
	clear(0, LEG_LANDING, 0);
	obey(BRAKE);

	tracker.pad.is_barred = false;
	assert_no_order(5);
}

TEST(a_descent_is_not_stopped_near_the_ground)
{
	copter.landed = LANDING;
	copter.height_m = 4;
	assert_no_order(5);
	copter.height_m = 9;
	obey(BRAKE);
}

TEST(a_descent_to_a_pad_below_home_is_stopped_above_that_pad)
{
	tracker.pad = (struct next_pad){.has_elevation = true, -50};
	copter.landed = LANDING;
	copter.height_m = -46;
	assert_no_order(5);
	copter.height_m = -40;
	obey(BRAKE);
}

TEST(an_elevation_that_is_too_high_prevents_no_hold)
{
	tracker.pad = (struct next_pad){.has_elevation = true, 36};
	copter.landed = LANDING;
	obey(BRAKE);
}

static void touch_down(void)
{
	copter.landed = ON_GROUND;
	copter.north_m = 500;
	copter.item = 3;
}

TEST(a_take_off_waits_for_its_clearance_and_its_delay)
{
	touch_down();
	assert_no_order(16);
	obey(BRAKE);
	clear(1, LEG_TAKE_OFF, 60);
	assert_no_order(2);
	obey(AUTO);
}

TEST(a_new_stop_ends_the_override_of_a_take_off)
{
	touch_down();
	assert_no_order(16);
	obey(BRAKE);
	assert_no_order(3);
	copter.mode = AUTO;
	assert_no_order(5);
	tracker.pad.hazards = 1;
	obey(BRAKE);
}

TEST(a_low_battery_is_no_reason_to_take_off)
{
	touch_down();
	copter.percent = 10;
	assert_no_order(16);
	obey(BRAKE);
	assert_no_order(30);
	clear(1, LEG_TAKE_OFF, 60);
	assert_no_order(5);
}

TEST(a_mission_keeps_its_item_if_it_disarms_in_our_hold)
{
	touch_down();
	assert_no_order(16);
	obey(BRAKE);
	copter.is_disarmed = true;
	copter.item = 0;
	assert_no_order(2);
	assert_int_equal(copter.ordered_item, 3);
	assert_int_equal(status->leg, 1);
	assert_no_order(9); /* the autopilot does not obey */
	assert_int_equal(status->leg, 0);
}

TEST(it_does_not_hold_at_lift_off_or_above_that_pad)
{
	touch_down();
	copter.item = 4;
	assert_no_order(3);
	assert_shown("cannot hold");
	copter.landed = IN_AIR;
	copter.item = 5;
	assert_no_order(3);
	copter.north_m = 479;
	obey(BRAKE);
}

TEST(no_command_leaves_without_a_new_heartbeat)
{
	obey(BRAKE);
	clear(0, LEG_LANDING, 60);
	for (int i = 0; i < 20; i++, now += 500)
		assert_int_equal(step(), NOTHING);
	assert_false(status->is_connected);
	obey(AUTO);
}

TEST(the_end_of_the_program_leaves_it_held)
{
	obey(BRAKE);
	tracker_end(&tracker);
	assert_int_equal(step(), NOTHING);
	assert_shown("resume by hand");
}

TEST(a_new_mission_needs_a_new_clearance)
{
	clear(0, LEG_LANDING, 60);
	copter.north_m = 100;
	copter.items[2].north_m = 490;
	FEED(statustext, SEVERITY_INFO, "Flight plan received");
	assert_no_order(4);
	assert_int_equal(status->mission.generation, 2);
	tracker_clear(&tracker, 1, 0, LEG_LANDING, INT64_MAX, now);
	copter.north_m = 455;
	obey(BRAKE);
}

TEST(an_upload_close_to_the_pad_is_held_despite_the_old_clearance)
{
	clear(0, LEG_LANDING, 60);
	copter.items[2].north_m = 490;
	FEED(statustext, SEVERITY_INFO, "Flight plan received");
	obey(BRAKE);
}

TEST(a_silent_change_is_found_but_a_new_home_is_none)
{
	copter.mode = LOITER;
	copter.items[0].north_m = 7;
	run(30);
	assert_int_equal(status->mission.generation, 1);
	copter.items[5].north_m = 7;
	run(30);
	assert_int_equal(
		status->mission.legs[1].to.latitude, north(7).latitude);
}

static enum flight_mode mode_of_px4_in_rtl(uint8_t item, uint8_t state)
{
	FEED(heartbeat, 0x05040000, 2, AUTOPILOT_PX4, MODE_ARMED, state);
	FEED(mission_current, item, copter.count, 3, 1);
	step();
	return status->mode;
}

TEST(px4_flies_the_item_rtl_as_part_of_its_mission)
{
	copter.items[5] = (struct planned){NAV_RTL};
	copter.north_m = 100;
	assert_no_order(60);

	assert_int_equal(
		mode_of_px4_in_rtl(2, MAV_STATE_ACTIVE), FLIGHT_RETURNING);
	assert_int_equal(
		mode_of_px4_in_rtl(5, MAV_STATE_ACTIVE), FLIGHT_MISSION);
	assert_int_equal(
		mode_of_px4_in_rtl(5, MAV_STATE_CRITICAL), FLIGHT_RETURNING);
}

TEST(the_largest_mission_crosses_a_lossy_link)
{
	copter.mode = LOITER;
	copter.count = MISSION_ITEMS_MAX;
	copter.items[5].command = NAV_WAYPOINT;
	copter.items[copter.count - 1].command = NAV_LAND;
	copter.lose_each = 5;
	run(800);
	assert_int_equal(
		status->mission.legs[1].landing_item, copter.count - 1);
	copter.count++;
	run(9);
	assert_int_equal(status->mission.status, MISSION_TOO_LONG);
}

TEST(answers_to_the_ground_station_do_not_count)
{
	copter.north_m = 100;
	copter.count = 3;
	copter.target = 190;
	run(60);
	assert_int_equal(status->mission.generation, 1);
	assert_int_equal(tracker.out.note_count, 1);
}

TEST(the_plan_follows_a_disarmed_aircraft_at_once)
{
	copter.is_disarmed = true;
	copter.landed = ON_GROUND;
	copter.item = 0;
	copter.items[5].command = NAV_RTL;
	run(30);

	copter.north_m = -5000;
	send_position(now);
	step();
	assert_int_equal(
		status->mission.legs[1].to.latitude, north(-5000).latitude);
	assert_true(status->mission.legs[0].flight_ms > 1000000);
}

TEST(the_speed_is_set_again_until_the_autopilot_answers)
{
	copter.north_m = 100;
	memmove(copter.items + 2, copter.items + 1,
		copter.count++ * sizeof(*copter.items));
	copter.items[1] = (struct planned){DO_SPEED, 0, 1, 3};
	copter.item++;
	run(5);
	copter.north_m = 470;
	obey(BRAKE);

	clear(0, LEG_LANDING, 60);
	obey(AUTO);
	run(1);
	FEED(command_ack, CMD_CHANGE_SPEED, .target_system = 1,
		COMPONENT_WALLET);
	run(5);
	assert_int_equal(copter.speeds, 2);
}

TEST(two_aircraft_need_a_choice)
{
	const struct mavlink_frame other = {.system = 2, .component = 1};

	for (uint8_t system = 0; system < 2; system++) {
		tracker = (struct flight_tracker){.system = system};
		tracker_read(&tracker, &other, now);
		run(5);
		assert_int_equal(status->is_connected, system == 1);
	}
}

TEST(a_long_text_is_split_at_a_space)
{
	outbox_text(&tracker.out, SEVERITY_NOTICE,
		"not cleared to land at haneda: the pad is occupied\n");
	step();
	assert_string_equal(copter.text, "perch: occupied?");
}
