/* tests/unit/pilot/preflight.c -- refusals and warnings before a flight.
 */
/* test: short sanitized */
#include "unit/unit.h"

#include "support/tracked.h"

#define assert_refused(part) assert_non_null(strstr(status->refusal, part))
#define assert_warned(part) assert_non_null(strstr(copter.screen, part))
#define assert_accepted() assert_string_equal(status->refusal, "")

TEST(the_aircraft_of_the_guides_have_no_findings)
{
	for (unsigned airframe = ARDUCOPTER; airframe <= PX4_COPTER;
		airframe *= 2) {
		park((enum airframe)airframe);
		copter.rally_count = 1;
		run(3);
		assert_true(status->can_hold && !status->is_checking);
		run(30);
		assert_accepted();
		assert_string_equal(copter.screen, "");
	}
}

static const struct parameter_case {
	const char *name;
	float value;
	enum airframe airframe;
} unsafe[] = {{"MIS_RESTART", 1, ARDUCOPTER},
	{"BATT_FS_LOW_ACT", 0, ARDUCOPTER}, {"BATT_FS_LOW_ACT", 7, ARDUCOPTER},
	{"BATT_FS_CRT_ACT", 0, ARDUPLANE}, {"FS_THR_ENABLE", 7, ARDUCOPTER},
	{"FS_GCS_ENABLE", 7, ARDUCOPTER}, {"FENCE_ACTION", 4, ARDUCOPTER},
	{"FS_OPTIONS", 18, ARDUCOPTER}, {"FENCE_ACTION", 6, ARDUPLANE},
	{"FS_LONG_ACTN", 0, ARDUPLANE}, {"FS_LONG_ACTN", 4, ARDUPLANE},
	{"FS_LONG_ACTN", 2, ARDUPLANE}, {"FS_LONG_ACTN", 3, ARDUPLANE},
	{"COM_LOW_BAT_ACT", 0, PX4_COPTER},
	{"COM_FAIL_ACT_T", 0.1f, PX4_COPTER}, {"COM_RCL_EXCEPT", 1, PX4_COPTER},
	{"COM_DLL_EXCEPT", 5, PX4_COPTER}, {0}};
static const struct parameter_case surprising[] = {
	{"FS_OPTIONS", 0, ARDUCOPTER}, {"FS_OPTIONS", 24, ARDUCOPTER},
	{"FS_GCS_ENABLE", 0, ARDUCOPTER}, {"RALLY_LIMIT_KM", 0.3f, ARDUCOPTER},
	{"RALLY_INCL_HOME", 0, ARDUPLANE}, {"Q_RTL_MODE", 0, ARDUPLANE},
	{"Q_GUIDED_MODE", 0, ARDUPLANE}, {"FS_GCS_ENABL", 3, ARDUPLANE},
	{"NAV_DLL_ACT", 0, PX4_COPTER}, {0}};

static void connect_with(const struct parameter_case *one, bool may_hold)
{
	park(one->airframe);
	tracker.may_hold = may_hold;
	copter.rally_count = 1;
	set_parameter(one->name, one->value);
	run(3);
}

TEST(an_unsafe_hold_is_refused_until_its_cure)
{
	for (const struct parameter_case *one = unsafe; one->name != NULL;
		one++) {
		connect_with(one, false);
		assert_accepted();
		connect_with(one, true);
		assert_refused(one->name);
		assert_refused("omit --hold");
		assert_true(!status->can_hold && tracker.out.note_count > 0);

		copter.settings[0].name = NULL; /* its report is lost */
		run(4);
		assert_accepted();
	}
}

TEST(a_surprise_is_named_once)
{
	for (const struct parameter_case *one = surprising; one->name != NULL;
		one++) {
		connect_with(one, true);
		copter.is_disarmed = false;
		run(30);
		assert_accepted();
		assert_warned(one->name);
		assert_int_equal(tracker.out.note_count, 1);
	}
}

TEST(each_finding_is_named)
{
	park(ARDUPLANE);
	set_parameter("MIS_OPTIONS", 4);
	set_parameter("Q_OPTIONS", 4 + 16);
	PLAN({NAV_SCRIPT_TIME}, {NAV_GUIDED_ENABLE}, {NAV_PAYLOAD_PLACE},
		{NAV_LAND, 150}, {NAV_TAKEOFF}, {NAV_RTL});
	run(12);
	assert_refused("MIS_OPTIONS");
	assert_null(strstr(copter.screen, "item 1"));
	assert_warned("item 2: not supported");
	assert_warned("item 3: not supported");
	assert_warned("item 4: not supported");
	assert_warned("item 5: needs a runway");
	assert_warned("item 5: use no spiral");
	assert_warned("item 5: a hold would circle");
	assert_warned("item 5: disarms");
	assert_warned("item 7: replace RTL");
}

TEST(other_kinds_of_aircraft_are_refused)
{
	park(ARDUPLANE);
	tracker.may_hold = false;
	copter.vtol_state = VTOL_NONE;
	run(3);
	assert_refused("runway");
	park(ARDUCOPTER);
	run(3);
	FEED(heartbeat, .type = 10 /* a rover */,
		.autopilot = AUTOPILOT_ARDUPILOT);
	step();
	assert_refused("aircraft type");
	park(PX4_PLANE);
	run(3);
	assert_refused("omit --hold");
}

TEST(an_armed_stop_needs_a_delay)
{
	park(ARDUCOPTER);
	PLAN({NAV_LAND, 500}, {NAV_DELAY, 0, 2}, {NAV_TAKEOFF}, {NAV_LAND, 1});
	run(3);
	assert_refused("item 4: put a Delay");
	set_parameter("MIS_OPTIONS", 0);
	run(1);
	assert_accepted();
}

TEST(an_item_rtl_is_refused_with_rally_points)
{
	park(ARDUCOPTER);
	PLAN({NAV_RTL});
	run(3);
	assert_accepted();
	copter.rally_count = 1;
	run(30);
	assert_refused("item 2");
}

TEST(a_battery_failsafe_needs_one_threshold)
{
	park(ARDUCOPTER);
	set_parameter("BATT_LOW_VOLT", 0);
	set_parameter("BATT_CRT_VOLT", 0);
	set_parameter("BATT_CRT_MAH", 0);
	run(3);
	assert_accepted();
	set_parameter("BATT_LOW_MAH", 0);
	run(1);
	assert_refused("BATT_LOW_MAH");
}

TEST(each_battery_needs_a_failsafe)
{
	park(ARDUCOPTER);
	run(3);
	FEED(battery_status, .id = 1, .battery_remaining = 90);
	run(2);
	assert_refused("BATT2_FS_LOW_ACT");
	assert_warned("BATT2_FS_CRT_ACT");
}

TEST(the_wait_for_answers_ends_and_does_not_return)
{
	park(ARDUCOPTER);
	set_parameter("MIS_RESTART", -1);
	run(5);
	now += 60000;
	run(5);
	assert_true(status->is_checking);
	run(15);
	assert_false(status->is_checking);
	assert_refused("link");

	park(ARDUCOPTER);
	run(3);
	set_parameter("MIS_RESTART", -1);
	copter.is_disarmed = false;
	run(1);
	assert_true(status->can_hold && !status->is_checking);
}

/* ---- waits ---- */

/* Put a Delay before the first take-off. */
static void start_after(enum airframe airframe, struct planned delay)
{
	park(airframe);
	copter.items[1] = delay;
	PLAN({NAV_TAKEOFF}, {NAV_LAND, 2000});
	run(3);
}

TEST(the_first_lift_off_must_follow_the_start)
{
	for (unsigned airframe = ARDUCOPTER; airframe <= PX4_COPTER;
		airframe *= 2) {
		start_after(airframe, (struct planned){NAV_DELAY, 0, 6});
		assert_refused("item 1: delays the take-off, use --depart");
		start_after(airframe, (struct planned){NAV_DELAY, 0, 5});
		assert_accepted();
	}

	start_after(ARDUCOPTER, (struct planned){NAV_DELAY, 0, 600});
	copter.is_disarmed = false;
	copter.landed = IN_AIR;
	run(1);
	assert_accepted();
}

TEST(a_wait_without_a_known_end_is_refused)
{
	const struct {
		enum airframe airframe;
		struct planned item;
		const char *refusal;
	} cases[] = {
		{ARDUCOPTER, {NAV_DELAY, 0, -1, 14, 30}, "item 2: waits for"},
		{ARDUCOPTER, {NAV_DELAY, 0, -1, -1, -1, 0},
			"item 2: waits for"},
		{ARDUCOPTER, {NAV_DELAY}, "item 2: waits for"},
		{ARDUCOPTER, {NAV_DELAY, 0, -1, -1, -1, -1}, NULL},
		{ARDUCOPTER, {NAV_DELAY, 0, 600, 14, 30}, NULL},
		{ARDUCOPTER, {CONDITION_DELAY, 0, 600}, NULL},
		{ARDUCOPTER, {NAV_WAYPOINT, 500, .halts = true}, NULL},
		{PX4_COPTER, {NAV_WAYPOINT, 500, .halts = true}, "item 2: set"},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		park(cases[i].airframe);
		PLAN(cases[i].item, {NAV_LAND, 2000, .halts = true});
		run(3);
		if (cases[i].refusal != NULL)
			assert_refused(cases[i].refusal);
		else
			assert_accepted();
	}
}

TEST(a_return_to_a_home_that_has_moved_is_refused)
{
	park(ARDUCOPTER);
	PLAN({DO_SET_HOME, 700}, {NAV_RTL});
	run(3);
	assert_refused("item 2: not supported");

	park(ARDUCOPTER);
	PLAN({NAV_LAND, 500}, {NAV_DELAY, 0, 30}, {NAV_TAKEOFF}, {NAV_RTL});
	run(3);
	assert_accepted();
	set_parameter("MIS_OPTIONS", 0);
	run(1);
	assert_refused("item 5: replace RTL");
}
