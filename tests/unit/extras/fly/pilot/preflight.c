/* tests/unit/extras/fly/pilot/preflight.c -- refusals and warnings before a
 * flight.
 */
/* test: short sanitized */
#include "unit/unit.h"

#include "support/extras/tracked.h"

#define assert_refused(part) assert_non_null(strstr(status->refusal, part))
#define assert_warned(part) assert_non_null(strstr(copter.screen, part))
#define assert_accepted() assert_string_equal(status->refusal, "")

TEST(the_aircraft_of_the_guides_have_no_findings)
{
	for (unsigned airframe = ARDUCOPTER; airframe <= PX4_COPTER;
		airframe *= 2) {
		park((enum airframe)airframe);
		PLAN({NAV_WAYPOINT, 1700}, {NAV_LAND, 2000});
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
	PLAN({NAV_WAYPOINT, 1700}, {NAV_LAND, 2000});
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
		assert_refused("use --no-hold");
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

TEST(a_vtol_should_be_held_before_its_landing_item_begins)
{
	park(ARDUPLANE);
	PLAN({NAV_WAYPOINT, 1400}, {NAV_VTOL_LAND, 2000});
	run(5);
	assert_accepted();
	assert_warned("item 3: put a waypoint 300 m before it");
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
	assert_refused("use --no-hold");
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

TEST(more_rally_points_than_are_read_are_refused)
{
	park(ARDUCOPTER);
	PLAN({NAV_WAYPOINT, 1700}, {NAV_LAND, 2000});
	copter.rally_count = RALLY_POINTS_MAX;
	run(30);
	assert_accepted();
	copter.rally_count++;
	run(30);
	assert_refused("rally points: too many");
}

TEST(an_item_rtl_is_refused_while_the_rally_points_are_unknown)
{
	park(ARDUCOPTER);
	PLAN({NAV_RTL});
	copter.rally_count = -1;
	run(5);
	assert_true(status->is_checking);
	run(10);
	assert_refused("item 2: replace RTL");
	copter.rally_count = 0;
	run(30);
	assert_false(status->is_checking);
	assert_accepted();
}

TEST(an_unknown_battery_threshold_is_no_threshold)
{
	park(ARDUCOPTER);
	set_parameter("BATT_LOW_VOLT", 0);
	set_parameter("BATT_LOW_MAH", -1);
	set_parameter("BATT_CRT_VOLT", 0);
	set_parameter("BATT_CRT_MAH", 0);
	run(10);
	assert_true(status->is_checking);
	run(30);
	assert_refused("BATT_LOW_MAH");
	setting_of("BATT_LOW_MAH")->value = 500;
	run(4);
	assert_accepted();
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

/* ---- fences ---- */

enum { FENCE_HEIGHT = 1, FENCE_CIRCLE = 2, FENCE_SHAPES = 4 };

#define FENCE(...)                                                             \
	do {                                                                   \
		const struct planned points[] = {__VA_ARGS__};                 \
		memcpy(copter.fence, points, sizeof(points));                  \
		copter.fence_count = sizeof(points) / sizeof(*points);         \
	} while (0)
#define BOX(command, south, north, west, east)                                 \
	{command, south, 4, .east_m = west},                                   \
		{command, north, 4, .east_m = west},                           \
		{command, north, 4, .east_m = east},                           \
	{                                                                      \
		command, south, 4, .east_m = east                              \
	}

/* The mission leads 2,000 m to the north, 20 m high. */
static void park_in_fence(enum airframe airframe, int types)
{
	park(airframe);
	set_parameter("FENCE_ENABLE", 1);
	set_parameter("FENCE_ACTION", 1);
	set_parameter("FENCE_TYPE", (float)types);
}

/* The wallet reads ArduPilot's lists again within this time. */
static void await_lists(void)
{
	run(40);
}

TEST(a_route_must_fit_the_radius_and_the_height)
{
	park_in_fence(ARDUCOPTER, FENCE_HEIGHT | FENCE_CIRCLE);
	tracker.may_hold = false;
	set_parameter("FENCE_RADIUS", 300);
	set_parameter("FENCE_ALT_MAX", 15);
	run(3);
	assert_refused("item 1: leaves the fence, raise FENCE_ALT_MAX");
	set_parameter("FENCE_TYPE", FENCE_CIRCLE);
	run(1);
	assert_refused("item 2: leaves the fence, raise FENCE_RADIUS");

	setting_of("FENCE_RADIUS")->value = 2010; /* its report is lost */
	run(25);
	assert_accepted();
	copter.north_m = -20; /* somebody carries it, and home follows */
	run(1);
	assert_refused("FENCE_RADIUS");
}

TEST(only_a_fence_that_would_act_counts)
{
	park_in_fence(ARDUCOPTER, FENCE_CIRCLE);
	set_parameter("FENCE_RADIUS", 300);
	set_parameter("FENCE_ACTION", 0);
	run(3);
	assert_accepted();
	set_parameter("FENCE_ACTION", 1);
	set_parameter("FENCE_ENABLE", 0);
	run(1);
	assert_accepted();
	set_parameter("FENCE_AUTOENABLE", 3);
	run(1);
	assert_refused("fence");

	PLAN({DO_FENCE_ENABLE, 0, 0}, {NAV_WAYPOINT, 900}, {NAV_LAND, 2000});
	await_lists();
	assert_accepted();
	set_parameter("FENCE_AUTOENABLE", 0);
	PLAN({NAV_WAYPOINT, 900}, {DO_FENCE_ENABLE, 0, 1}, {NAV_LAND, 2000});
	await_lists();
	assert_refused("item 4: leaves the fence");
}

TEST(the_radius_moves_with_home)
{
	park_in_fence(ARDUCOPTER, FENCE_CIRCLE);
	set_parameter("FENCE_RADIUS", 600);
	PLAN({NAV_LAND, 500}, {NAV_DELAY, 0, 30}, {NAV_TAKEOFF},
		{NAV_LAND, 1000});
	run(3);
	assert_refused("item 5: leaves the fence");
	set_parameter("MIS_OPTIONS", 0);
	run(1);
	assert_accepted();
}

TEST(a_route_must_fit_polygons_and_circles)
{
	const struct {
		struct planned points[9];
		int count;
		bool fits;
	} cases[] = {
		{{BOX(FENCE_POLYGON_IN, -9, 2010, -5, 5)}, 4, true},
		{{BOX(FENCE_POLYGON_IN, -9, 1990, -5, 5)}, 4, false},
		{{BOX(FENCE_POLYGON_IN, -9, 2010, 5, 50)}, 4, false},
		{{BOX(FENCE_POLYGON_OUT, 900, 910, 5, 50)}, 4, true},
		{{BOX(FENCE_POLYGON_OUT, 900, 910, -5, 5)}, 4, false},
		{{BOX(FENCE_POLYGON_OUT, -9, 2010, -5, 5)}, 4, false},
		{{{FENCE_CIRCLE_IN, 1000, 1010}}, 1, true},
		{{{FENCE_CIRCLE_IN, 1100, 1010}}, 1, false},
		{{{FENCE_CIRCLE_OUT, 900, 45, .east_m = 50}}, 1, true},
		{{{FENCE_CIRCLE_OUT, 900, 55, .east_m = 50}}, 1, false},
		/* A return point, and two polygons in a row. */
		{{{5000, 1}, BOX(FENCE_POLYGON_IN, -9, 2010, -5, 5),
			 BOX(FENCE_POLYGON_IN, -9, 1000, -5, 5)},
			9, false},
	};

	for (size_t i = 0; i < 2 * sizeof(cases) / sizeof(*cases); i++) {
		park_in_fence(i % 2 ? PX4_COPTER : ARDUCOPTER, FENCE_SHAPES);
		set_parameter("GF_ACTION", 3);
		memcpy(copter.fence, cases[i / 2].points,
			sizeof(cases->points));
		copter.fence_count = cases[i / 2].count;
		run(3);
		if (cases[i / 2].fits)
			assert_accepted();
		else
			assert_refused("leaves the fence, change the route");
	}
}

TEST(a_union_of_inclusions_must_have_no_gap)
{
	park_in_fence(ARDUCOPTER, FENCE_SHAPES);
	FENCE(BOX(FENCE_POLYGON_IN, -9, 710, -5, 5),
		{FENCE_CIRCLE_IN, 1400, 700});
	run(3);
	assert_refused("fence");
	set_parameter("FENCE_OPTIONS", 2);
	run(1);
	assert_accepted();
	copter.fence[4].first = 680;
	await_lists();
	assert_refused("fence");
}

TEST(a_way_around_an_exclusion_fits)
{
	park_in_fence(ARDUCOPTER, FENCE_SHAPES);
	FENCE({FENCE_CIRCLE_OUT, 900, 30});
	set_parameter("OA_TYPE", 2);
	run(3);
	assert_accepted();

	set_parameter("OA_TYPE", 0);
	PLAN({NAV_LOITER_TURNS, 900, 1, 0, 40}, {NAV_LAND, 1});
	await_lists();
	assert_accepted();
	FENCE({FENCE_CIRCLE_OUT, 900, 30, .east_m = 60});
	await_lists();
	assert_refused("item 2: leaves the fence");
}

/* A simulated QuadPlane broke a fence 65 m beside its route in its circle, and
 * a fence 150 m beside its route when it was resumed. */
TEST(a_vtol_needs_room_for_its_circle_where_a_hold_can_begin)
{
	park_in_fence(ARDUPLANE, FENCE_SHAPES);
	FENCE(BOX(FENCE_POLYGON_IN, -50, 2300, -150, 300));
	run(3);
	assert_refused("item 2: a hold needs 239 m to the fence, or use");

	FENCE(BOX(FENCE_POLYGON_IN, -50, 2300, -245, 245),
		{FENCE_CIRCLE_OUT, 1100, 10, .east_m = 30});
	await_lists();
	assert_accepted();
	copter.fence[4].north_m = 1200;
	await_lists();
	assert_refused("a hold needs");

	park_in_fence(ARDUPLANE, FENCE_CIRCLE);
	set_parameter("FENCE_RADIUS", 2100);
	run(3);
	assert_refused("a hold needs");
	tracker.may_hold = false;
	set_parameter("FENCE_RADIUS", 2101);
	run(1);
	assert_accepted();
}

TEST(a_long_fence_does_not_delay_the_reading_of_the_mission)
{
	park_in_fence(ARDUCOPTER, FENCE_SHAPES);
	copter.fence_count = FENCE_POINTS_MAX;
	await_lists();
	assert_int_equal(tracker.download.fence_reading, LIST_READ);

	/* The mission is read in this time, and the fence is not. */
	copter.fence[0] = (struct planned){FENCE_CIRCLE_OUT, 900, 30};
	await_lists();
	assert_accepted();
	copter.items[2].north_m = 1900;
	run(25);
	assert_int_equal(status->mission.generation, 2);
	await_lists();
	assert_refused("leaves the fence");

	copter.fence[0].east_m = 100;
	run(300);
	assert_accepted();
}

static void fly_near_the_fence(int north_m)
{
	park_in_fence(ARDUPLANE, FENCE_SHAPES);
	FENCE(BOX(FENCE_POLYGON_IN, -50, 2300, -245, 245));
	run(3);
	copter.is_disarmed = false;
	copter.landed = IN_AIR;
	copter.item = 2;
	copter.height_m = 40;
	copter.north_m = north_m;
	FENCE(BOX(FENCE_POLYGON_IN, -50, 2300, -145, 345));
	await_lists();
}

TEST(a_vtol_that_may_circle_already_needs_no_further_room)
{
	fly_near_the_fence(1000);
	assert_refused("a hold needs");
	fly_near_the_fence(1600);
	assert_accepted();
}

TEST(a_ceiling_above_the_sea_counts_the_height_of_home)
{
	park_in_fence(ARDUCOPTER, FENCE_HEIGHT);
	set_parameter("FENCE_ALT_MAX", 110);
	run(3);
	copter.ground_m = 100;
	run(3);
	assert_accepted();
	set_parameter("FENCE_ALT_MAX_TP", 0);
	run(1);
	assert_refused("item 1: leaves the fence, raise FENCE_ALT_MAX");
	set_parameter("FENCE_ALT_MAX", 130);
	run(1);
	assert_accepted();
}

TEST(a_parameter_of_the_fence_is_awaited_and_then_refused)
{
	const struct parameter_case lost[] = {{"FENCE_ENABLE", 1, ARDUCOPTER},
		{"FENCE_ACTION", 1, ARDUCOPTER}, {"FENCE_TYPE", 0, ARDUCOPTER},
		{"FENCE_RADIUS", 0, ARDUCOPTER},
		{"FENCE_ALT_MAX", 0, ARDUPLANE},
		{"FENCE_AUTOENABLE", 0, ARDUPLANE},
		{"GF_ACTION", 0, PX4_COPTER},
		{"GF_MAX_HOR_DIST", 0, PX4_COPTER}};

	for (size_t i = 0; i < 2 * sizeof(lost) / sizeof(*lost); i++) {
		const struct parameter_case *one = &lost[i / 2];

		park(one->airframe);
		tracker.may_hold = i % 2 == 0;
		set_parameter(one->name, -1);
		run(10);
		assert_true(status->is_checking);
		run(30);
		assert_refused(one->name);

		setting_of(one->name)->value = one->value;
		run(4);
		assert_false(status->is_checking);
		assert_accepted();
	}
}

TEST(an_autopilot_without_a_fence_is_accepted_after_the_wait)
{
	park(ARDUCOPTER);
	for (enum parameter i = FENCE_ACTION; i <= FENCE_OPTIONS; i++)
		set_parameter(parameters_name(i), -1);
	run(25);
	assert_false(status->is_checking);
	assert_accepted();
}

TEST(a_fence_that_the_mission_switches_on_must_be_read)
{
	park_in_fence(ARDUCOPTER, FENCE_SHAPES);
	set_parameter("FENCE_ENABLE", 0);
	PLAN({DO_FENCE_ENABLE, 0, 1}, {NAV_LAND, 2000});
	copter.fence_count = -1;
	run(18);
	assert_refused("fence: no answer");
}

TEST(a_changed_fence_must_be_read_again)
{
	park(PX4_COPTER);
	set_parameter("GF_ACTION", 3);
	run(3);
	assert_accepted();
	copter.fence_count = -1;
	copter.fence_id = 7;
	run(2);
	assert_true(status->is_checking);
	run(15);
	assert_refused("fence: no answer");
}

TEST(a_fence_that_cannot_be_read_is_refused)
{
	park_in_fence(ARDUCOPTER, FENCE_SHAPES);
	copter.fence_count = -1;
	run(8);
	assert_true(status->is_checking);
	run(10);
	assert_false(status->is_checking);
	assert_refused("fence: no answer");

	copter.fence_count = FENCE_POINTS_MAX + 1;
	await_lists();
	assert_refused("fence: too many points");
	copter.fence_count = 0;
	await_lists();
	assert_accepted();

	park(ARDUCOPTER);
	copter.fence_count = -1;
	run(3);
	assert_false(status->is_checking);
}
