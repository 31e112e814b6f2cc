/* tests/unit/pilot/tracker.c -- when the wallet holds a mission, and when it
 * must not.
 *
 * Each test sets the aircraft's reports by hand. tracker_flights.c shows what
 * real autopilots do.
 */
/* test: short sanitized */
#include "unit/unit.h"

#include <string.h>

#include "support/missions.h"
#include "pilot/autopilot/tracker.h"

enum { NOTHING = -1, AUTO = 3, LOITER = 5, RTL = 6, BRAKE = 17 };

static struct flight_tracker tracker;
static const struct aircraft_status *const status = &tracker.reports.status;
static time_ms now;
static struct test_copter {
	uint8_t mode, state, landed, item, percent, target;
	int north_m, height_m;
	uint16_t count;
	bool is_disarmed, is_plane;
	const char *parameter; /* this one has `value`; below 0: no answer */
	float value;
	int ordered_item;
	bool is_paused;
	unsigned speeds; /* commands that set the speed */
	struct planned items[MISSION_ITEMS_MAX];
	unsigned requests, lose_each;
	int ordered; /* the mode in the last command */
	char text[MAVLINK_TEXT_MAX + 1];
} copter;

static void feed(struct mavlink_frame frame)
{
	frame.system = frame.component = 1;
	tracker_read(&tracker, &frame, now);
}

#define FEED(id, ...)                                                          \
	feed((struct mavlink_frame){                                           \
		.message = MAVLINK_##id, .payload = {__VA_ARGS__}})
#define assert_shown(part) assert_non_null(strstr(copter.text, part))

static void send_parameter(const char *name)
{
	struct mavlink_frame frame = {.message = MAVLINK_PARAM_VALUE};
	float value = strncmp(name, "BATT_", 5) == 0 ? 2 : 0;

	if (copter.parameter != NULL && strcmp(name, copter.parameter) == 0)
		value = copter.value;
	mavlink_put_float(frame.payload, value);
	memcpy(frame.payload + 8, name, strlen(name));
	if (value >= 0)
		feed(frame);
}

static void set_parameter(const char *name, float value)
{
	copter.parameter = name;
	copter.value = value;
	send_parameter(name);
}

static void answer(const struct mavlink_frame *frame)
{
	uint16_t number = mavlink_u16(frame->payload);

	if (frame->message == MAVLINK_STATUSTEXT)
		memcpy(copter.text, frame->payload + 1, MAVLINK_TEXT_MAX);
	if (frame->message == MAVLINK_COMMAND_LONG &&
		mavlink_u16(frame->payload + 28) == CMD_SET_MODE)
		copter.ordered = (int)mavlink_float(frame->payload + 4);
	if (frame->message == MAVLINK_COMMAND_LONG &&
		mavlink_u16(frame->payload + 28) == CMD_CHANGE_SPEED)
		copter.speeds++;
	if (frame->message == MAVLINK_COMMAND_LONG &&
		mavlink_u16(frame->payload + 28) == CMD_SET_MISSION_CURRENT)
		copter.ordered_item = (int)mavlink_float(frame->payload);
	if (frame->message == MAVLINK_PARAM_REQUEST_READ)
		send_parameter((const char *)frame->payload + 4);

	if (copter.lose_each != 0 && ++copter.requests % copter.lose_each == 0)
		return;
	if (frame->message == MAVLINK_MISSION_REQUEST_LIST)
		FEED(MISSION_COUNT, (uint8_t)copter.count,
			(uint8_t)(copter.count >> 8), 1, copter.target);
	if (frame->message == MAVLINK_MISSION_REQUEST_INT) {
		feed(item_frame(copter.items[number], number));
		feed(item_frame(
			copter.items[number], number)); /* a late copy */
	}
}

static int step(void)
{
	copter.ordered = NOTHING;
	do {
		for (size_t i = 0; i < tracker.out.frame_count; i++)
			answer(&tracker.out.frames[i]);
		tracker.out.frame_count = 0;
		tracker_step(&tracker, now);
	} while (tracker.out.frame_count > 0);
	return copter.ordered;
}

static void beat(void)
{
	FEED(HEARTBEAT, copter.mode, [4] = copter.is_plane ? 1 : 2,
		AUTOPILOT_ARDUPILOT, copter.is_disarmed ? 0 : MODE_ARMED,
		copter.state);
}

/* Send all reports each second. Stop at an order, and return its mode. */
static int run(int seconds)
{
	struct mavlink_frame frame = {.message = MAVLINK_GLOBAL_POSITION_INT,
		.payload = {[24] = copter.landed == LANDING ? 100 : 0}};

	mavlink_put_i32(frame.payload + 4, north(copter.north_m).latitude);
	mavlink_put_i32(frame.payload + 8, north(0).longitude);
	mavlink_put_i32(frame.payload + 16, copter.height_m * 1000);
	do {
		now += 1000;
		beat();
		feed(frame);
		FEED(EXTENDED_SYS_STATE, 0, copter.landed);
		FEED(MISSION_CURRENT, copter.item, 0, (uint8_t)copter.count, 0,
			copter.is_paused ? 4 : 3, copter.mode == AUTO);
		FEED(BATTERY_STATUS, [35] = copter.percent);
	} while (step() == NOTHING && --seconds > 0);
	return copter.ordered;
}

#define assert_no_order(seconds) assert_int_equal(run(seconds), NOTHING)

static void accept_order(void)
{
	FEED(COMMAND_ACK, CMD_SET_MODE, [8] = 1, COMPONENT_WALLET);
}

static void obey(uint8_t mode)
{
	assert_int_equal(run(1), mode);
	accept_order();
	copter.mode = mode;
	assert_no_order(1);
}

static void clear(size_t leg, enum leg_end end, int seconds)
{
	tracker_clear(&tracker, status->mission.generation, leg, end,
		seconds == 0 ? 0 : now + seconds * 1000, now);
}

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

TEST(a_plane_is_never_held)
{
	copter.is_plane = true;
	assert_no_order(8);
	assert_string_equal(reports_hold_fault(&tracker.reports).name,
		"the aircraft's type");
}

TEST(a_parameter_that_makes_a_hold_unsafe_is_named)
{
	static const struct {
		const char *name;
		float value;
	} cases[] = {{"MIS_RESTART", 1}, {"BATT_FS_LOW_ACT", 0},
		{"BATT_FS_LOW_ACT", 7}, {"BATT_FS_CRT_ACT", 0},
		{"FS_THR_ENABLE", 7}, {"FS_GCS_ENABLE", 7}, {"FENCE_ACTION", 4},
		{"FS_OPTIONS", 18}};

	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		set_up();
		set_parameter(cases[i].name, cases[i].value);
		copter.north_m = 430;
		assert_no_order(1);
		assert_shown(cases[i].name);
		copter.north_m = 455;
		assert_no_order(8);
		assert_shown("cannot hold: take over");
		copter.parameter = NULL; /* the report of this change is lost */
		assert_int_equal(run(5), BRAKE);
	}
}

/* The pilot may take off within seconds of the wallet's start. */
TEST(a_wrong_parameter_is_named_at_once)
{
	tracker = (struct flight_tracker){.may_hold = true};
	copter.landed = ON_GROUND;
	set_parameter("MIS_RESTART", 1);
	assert_no_order(5);
	assert_shown("MIS_RESTART");
}

TEST(a_battery_failsafe_needs_one_threshold)
{
	set_parameter("BATT_LOW_VOLT", 0);
	set_parameter("BATT_CRT_VOLT", 0);
	set_parameter("BATT_CRT_MAH", 0);
	set_parameter("BATT_LOW_MAH", 800);
	assert_null(reports_hold_fault(&tracker.reports).name);
	set_parameter("BATT_LOW_MAH", 0);
	assert_non_null(reports_hold_fault(&tracker.reports).name);
}

TEST(px4_sends_the_bytes_of_an_integer)
{
	struct hold_parameters px4 = {AUTOPILOT_PX4};

	parameters_read(&px4, (uint8_t[25]){"\3\0\0\0....COM_LOW_BAT_ACT"});
	parameters_read(
		&px4, (uint8_t[25]){"\0\0\0\0....COM_FAIL_ACT_T\0\0\11"});
	parameters_read(&px4, (uint8_t[25]){"\1\0\0\0....COM_RCL_EXCEPT"});
	assert_string_equal(parameters_fault(&px4).name, "COM_RCL_EXCEPT");
	parameters_read(&px4, (uint8_t[25]){"\3\0\0\0....COM_RCL_EXCEPT"});
	assert_null(parameters_fault(&px4).name);
}

/* Its default is 5.0, whose first byte is 0. */
TEST(a_failsafe_of_px4_must_act_at_once)
{
	struct hold_parameters px4 = {AUTOPILOT_PX4};
	uint8_t delay[25] = {"........COM_FAIL_ACT_T\0\0\11"};

	parameters_read(&px4, (uint8_t[25]){"\3\0\0\0....COM_LOW_BAT_ACT"});
	parameters_read(&px4, (uint8_t[25]){"\0\0\0\0....COM_RCL_EXCEPT"});
	for (int tenths = 80; tenths > 0; tenths--) {
		mavlink_put_float(delay, (float)tenths / 10);
		parameters_read(&px4, delay);
		assert_string_equal(
			parameters_fault(&px4).name, "COM_FAIL_ACT_T");
	}

	mavlink_put_float(delay, 0);
	parameters_read(&px4, delay);
	assert_null(parameters_fault(&px4).name);
}

TEST(each_battery_needs_a_known_failsafe)
{
	FEED(BATTERY_STATUS, [32] = 1, [35] = 90);
	set_parameter("BATT2_FS_LOW_ACT", -1);
	assert_no_order(9);
	assert_shown("the link");
	copter.value = 1;
	assert_no_order(9);
	assert_shown("BATT2_FS_CRT_ACT");
}

TEST(a_mission_that_would_restart_is_not_resumed)
{
	obey(BRAKE);
	set_parameter("MIS_RESTART", 1);
	clear(0, LEG_LANDING, 60);
	assert_no_order(5);
}

TEST(an_unknown_battery_level_ends_a_hold_but_a_lost_link_does_not)
{
	obey(BRAKE);
	now += 60000;
	copter.percent = 255;
	assert_no_order(29);
	obey(AUTO);
	assert_no_order(30);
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
	assert_shown("pilot has control");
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
	assert_never_resumed();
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

TEST(a_lost_resume_is_not_repeated_against_the_pilot)
{
	lose_resume();
	copter.height_m += 30;
	assert_never_resumed();
}

TEST(a_pilot_who_resumes_wins)
{
	obey(BRAKE);
	copter.mode = AUTO;
	assert_no_order(30);
	copter.mode = BRAKE;
	clear(0, LEG_LANDING, 60);
	assert_no_order(30);
}

TEST(a_pilot_who_resumes_between_two_heartbeats_wins)
{
	assert_int_equal(run(1), BRAKE);
	accept_order();
	assert_no_order(30);
	assert_shown("pilot has control");
}

TEST(a_pilot_who_moves_the_aircraft_wins)
{
	obey(BRAKE);
	copter.north_m -= 10; /* the end of an overshoot */
	assert_no_order(3);
	assert_true(status->is_held);
	copter.height_m += 10;
	clear(0, LEG_LANDING, 60);
	assert_no_order(5);
}

TEST(a_pause_of_somebody_else_is_left_alone)
{
	copter.mode = BRAKE;
	clear(0, LEG_LANDING, 30);
	assert_no_order(40);
	copter.mode = AUTO;
	assert_no_order(5);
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

TEST(a_low_battery_ends_all_holds)
{
	obey(BRAKE);
	copter.percent = 20;
	obey(AUTO);
	copter.percent = 25;
	assert_no_order(30);
	assert_shown("battery low");
}

TEST(a_low_battery_resumes_no_mission_onto_another_aircraft)
{
	obey(BRAKE);
	tracker.is_pad_occupied = true;
	copter.percent = 20;
	assert_no_order(30);
	assert_shown("pad occupied: take over");
	tracker.is_pad_occupied = false;
	obey(AUTO);
}

TEST(a_clearance_outweighs_an_occupied_pad)
{
	obey(BRAKE);
	tracker.is_pad_occupied = true;
	copter.percent = 20;
	clear(0, LEG_LANDING, 60);
	obey(AUTO);
}

TEST(a_low_battery_is_not_stopped_before_an_occupied_pad)
{
	tracker.is_pad_occupied = true;
	copter.percent = 20;
	assert_no_order(30);
	assert_shown("pad occupied: take over");
}

TEST(a_descent_outlasts_its_clearance)
{
	clear(0, LEG_LANDING, 3);
	copter.landed = LANDING;
	assert_no_order(5);
	clear(0, LEG_LANDING, 0);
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
	FEED(STATUSTEXT, "\6Flight plan received");
	assert_no_order(4);
	assert_int_equal(status->mission.generation, 2);
	tracker_clear(&tracker, 1, 0, LEG_LANDING, INT64_MAX, now);
	copter.north_m = 455;
	obey(BRAKE);
}

TEST(a_new_mission_close_to_the_pad_waits_for_the_pilot)
{
	clear(0, LEG_LANDING, 60);
	copter.items[2].north_m = 490;
	FEED(STATUSTEXT, "\6Flight plan received");
	obey(BRAKE);
	assert_never_resumed();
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
	FEED(HEARTBEAT, 0, 0, 4, 5, 2, AUTOPILOT_PX4, MODE_ARMED, state);
	FEED(MISSION_CURRENT, item, 0, (uint8_t)copter.count, 0, 3, 1);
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
	struct mavlink_frame frame = {.message = MAVLINK_GLOBAL_POSITION_INT};

	copter.is_disarmed = true;
	copter.landed = ON_GROUND;
	copter.item = 0;
	copter.items[5].command = NAV_RTL;
	run(30);

	mavlink_put_i32(frame.payload + 4, north(-5000).latitude);
	mavlink_put_i32(frame.payload + 8, north(0).longitude);
	feed(frame);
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
	FEED(COMMAND_ACK, CMD_CHANGE_SPEED, [8] = 1, COMPONENT_WALLET);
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
