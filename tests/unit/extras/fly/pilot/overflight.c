/* tests/unit/extras/fly/pilot/overflight.c -- missions that use a pad without
 * landing on it, and ordinary missions that do not.
 */
/* test: short sanitized */
#include "unit/unit.h"

#include <stdio.h>

#include "fly/pilot/autopilot/path.h"
#include "fly/pilot/overflight.h"
#include "support/extras/missions.h"

/* Metres to the north. An item at 0 would have no place. */
enum { HANEDA = 1, HANEDA_B = 39, KANSAI = 600, HILL = 1200, FIELD = 2000 };
enum { SEA_M = 30, HILL_M = 100 }; /* haneda above the sea; the hill above it */

static struct site all[300];
static struct sites sites = {all};
static struct mission mission;
static struct aircraft_status aircraft;
static enum airframe airframe;

static void add_site(const char *port, const char *pad, int at, int height_m)
{
	struct site *site = &all[sites.count++];

	*site = (struct site){
		.position = north(at), .elevation_m = SEA_M + height_m};
	snprintf(site->port, sizeof(site->port), "%s", port);
	snprintf(site->pad, sizeof(site->pad), "%s", pad);
	snprintf(site->name, sizeof(site->name), "%s/%s", port, pad);
}

static void set_up(void)
{
	sites.count = sites.field_count = 0;
	add_site("haneda", "A", HANEDA, 0);
	add_site("haneda", "B", HANEDA_B, 0);
	add_site("kansai", "A", KANSAI, 0);
	add_site("hill", "A", HILL, HILL_M);
	airframe = ARDUCOPTER;
	aircraft = (struct aircraft_status){.landed = ON_GROUND,
		.position = north(HANEDA),
		.home = north(HANEDA),
		.home_m = SEA_M,
		.habits = {.cruise_m_s = 10, .circle_m = 10}};
}

AROUND_EACH(set_up, NULL);

/* Return the first use as "item pad", or "". The first item is number 1. */
static const char *use_in(const struct planned *items, size_t count)
{
	static char text[128];
	struct mission_start start = {
		aircraft.home, aircraft.home, .cruise_m_s = 10};

	mission.count = 1 + count;
	for (size_t i = 0; i < count; i++) {
		struct mavlink_mission_item_int report =
			item_report(items[i], 0);

		mission.items[1 + i] = mission_item_of(&report, airframe);
	}
	mission_find_legs(&mission, &aircraft.mission, &start);
	assert_int_equal(aircraft.mission.status, MISSION_READY);

	struct pad_use use = overflight_find(&sites, &aircraft, 0);
	if (use.site == NULL)
		return "";
	snprintf(text, sizeof(text), "%u %s%s", use.item, use.site->name,
		use.is_release ? " release" : "");
	return text;
}

#define assert_use(text, ...)                                                  \
	do {                                                                   \
		const struct planned items[] = {__VA_ARGS__};                  \
		assert_string_equal(                                           \
			use_in(items, sizeof(items) / sizeof(*items)), text);  \
	} while (0)
/* clang-format off */
#define CLIMB(metres) {NAV_TAKEOFF, .height_m = metres}
#define GO(at, metres) {NAV_WAYPOINT, at, .height_m = metres}
#define HOVER(seconds, metres) {NAV_LOITER_TIME, 0, seconds, .height_m = metres}
#define LAND(at) {NAV_LAND, at}
/* clang-format on */

/* ---- low ---- */

TEST(any_item_low_above_a_pad_uses_it)
{
	const uint16_t commands[] = {NAV_WAYPOINT, NAV_LOITER_UNLIM,
		NAV_LOITER_TURNS, NAV_LOITER_TIME, NAV_LOITER_TO_ALT,
		NAV_SPLINE_WAYPOINT};

	for (size_t i = 0; i < sizeof(commands) / sizeof(*commands); i++) {
		assert_use("3 kansai/A", CLIMB(10), GO(KANSAI, 10),
			{commands[i], .height_m = 6}, GO(0, 10), {NAV_RTL});
		assert_use("", CLIMB(10), GO(KANSAI, 10),
			{commands[i], .height_m = 10}, {NAV_RTL});
		assert_use("", CLIMB(10), GO(KANSAI - 35, 10),
			{commands[i], .height_m = 1}, GO(0, 10), {NAV_RTL});
	}
}

TEST(the_line_between_two_items_counts)
{
	assert_use("2 kansai/A", CLIMB(5), GO(900, 5), LAND(0));
	assert_use("2 kansai/A", CLIMB(5), LAND(900));
	assert_use("3 kansai/A", CLIMB(30), GO(900, 5), {NAV_RTL});

	/* These pass 17 m and 23 m beside it. */
	assert_use("2 kansai/A", CLIMB(5), {NAV_LAND, 900, .east_m = 25});
	assert_use("", CLIMB(5), {NAV_LAND, 900, .east_m = 35});

	/* These sink or climb, and are 8 m or 10 m high at its edge. */
	assert_use("2 kansai/A", CLIMB(70), GO(700, 0.1f), LAND(0));
	assert_use("", CLIMB(88), GO(700, 0.1f), LAND(0));
	assert_use("3 kansai/A", CLIMB(9), GO(500, 0.1f), GO(700, 20), LAND(0));
	assert_use("", CLIMB(9), GO(500, 0.1f), GO(700, 25), LAND(0));
}

TEST(jumps_and_circles_count)
{
	/* Only the way back to item 2 crosses the pad. */
	for (float repeats = -1; repeats <= 1; repeats++) {
		const char *uses[] = {"5 kansai/A", "", "2 kansai/A"};

		assert_use(uses[(int)repeats + 1], CLIMB(20), GO(500, 5),
			{NAV_WAYPOINT, 600, .east_m = 99, .height_m = 5},
			GO(700, 5), {DO_JUMP, 0, 2, repeats}, LAND(0));
	}

	assert_use("2 kansai/A", CLIMB(20),
		{NAV_LOITER_TURNS, 500, 1, 0, 100, .height_m = 5}, LAND(400));
	assert_use("", CLIMB(20),
		{NAV_LOITER_TURNS, KANSAI, 1, 0, 30, .height_m = 5}, LAND(400));

	airframe = ARDUPLANE;
	aircraft.habits.circle_m = 60;
	assert_use(
		"3 kansai/A", CLIMB(20), GO(540, 20), HOVER(9, 5), LAND(400));
	aircraft.habits.can_hover = true;
	assert_use("", CLIMB(20), GO(540, 20), HOVER(9, 5), LAND(400));
}

TEST(the_later_rounds_of_a_loop_count_only_in_the_sums)
{
	struct path_start start = path_start_of(&aircraft);
	struct mission_path path;
	size_t count = 0;

	assert_use("", CLIMB(20), {NAV_LOITER_TURNS, 300, 1, 0, 30},
		{DO_JUMP, 0, 2, 9000}, LAND(KANSAI));
	path_begin(&path, &mission, aircraft.mission.legs, &start);
	while (path_next(&path) != NULL)
		count++;
	assert_in_range(count, 2 * PATH_CHORDS, 4 * PATH_CHORDS);
	assert_int_equal((int)(path.total.wait_s / 9001), 18);

	assert_use("2 haneda/A", CLIMB(2), HOVER(1, 2), {DO_JUMP, 0, 2, 99},
		GO(300, 20), LAND(KANSAI));
}

TEST(a_late_round_that_differs_counts)
{
	/* The height of item 5 reaches item 3 only in its seventh round. */
	assert_use("3 kansai/A", CLIMB(20),
		{NAV_WAYPOINT, 500, .level = HEIGHT_OF_0},
		{NAV_WAYPOINT, 700, .level = HEIGHT_OF_0}, {DO_JUMP, 0, 2, 5},
		{NAV_WAYPOINT, 600, .east_m = 99, .height_m = 5},
		{DO_JUMP, 0, 2, 1}, GO(0, 20), LAND(400));
}

TEST(no_survey_is_too_long)
{
	static struct planned items[MISSION_ITEMS_MAX - 1] = {CLIMB(20)};
	size_t count = sizeof(items) / sizeof(*items);

	for (size_t i = 1; i < count; i++)
		items[i] = (struct planned){i % 3 ? NAV_WAYPOINT : DO_GRIPPER,
			i % 2 ? 200 : 500, .height_m = 3};
	items[count - 1] = (struct planned)LAND(400);
	assert_string_equal(use_in(items, count), "");
	items[count - 2] = (struct planned)GO(KANSAI, 3);
	assert_string_equal(use_in(items, count), "1998 kansai/A");
}

TEST(no_number_of_pads_is_too_great)
{
	while (sites.count < sizeof(all) / sizeof(*all) - 1)
		add_site("valley", "A", 200, -50);
	add_site("last", "A", 300, 0);
	assert_use("2 last/A", CLIMB(5), LAND(KANSAI));
}

/* ---- heights ---- */

/* Return the use of a mission with this item above the pad on the hill. */
static const char *use_on_hill(float height_m, enum planned_level level)
{
	const struct planned items[] = {CLIMB(150), GO(HILL, 150),
		{NAV_WAYPOINT, .height_m = height_m, .level = level},
		GO(0, 150), LAND(FIELD)};

	return use_in(items, sizeof(items) / sizeof(*items));
}

TEST(a_height_counts_from_its_own_level)
{
	const float pad_m[] = {[ABOVE_HOME] = HILL_M,
		[ABOVE_SEA] = SEA_M + HILL_M,
		[ABOVE_TERRAIN] = 0};

	for (enum planned_level i = ABOVE_HOME; i <= ABOVE_TERRAIN; i++) {
		assert_string_equal(use_on_hill(pad_m[i] + 8, i), "3 hill/A");
		assert_string_equal(use_on_hill(pad_m[i] + 10, i), "");
	}

	assert_string_equal(use_on_hill(0, HEIGHT_OF_0), "");
	airframe = PX4_COPTER;
	assert_string_equal(use_on_hill(0, HEIGHT_OF_0), "3 hill/A");
}

TEST(the_pad_under_home_corrects_the_autopilots_height)
{
	aircraft.home_m = SEA_M + 15;
	assert_string_equal(use_on_hill(HILL_M + 8, ABOVE_HOME), "3 hill/A");
	assert_string_equal(
		use_on_hill(SEA_M + HILL_M + 23, ABOVE_SEA), "3 hill/A");

	aircraft.home = aircraft.position = north(-500);
	assert_string_equal(use_on_hill(HILL_M - 5, ABOVE_HOME), "");
	assert_string_equal(use_on_hill(HILL_M - 7, ABOVE_HOME), "3 hill/A");

	/* People have carried it down since its autopilot set home. */
	aircraft.height_m = -15;
	assert_string_equal(use_on_hill(HILL_M + 8, ABOVE_HOME), "3 hill/A");
}

TEST(a_pad_far_above_the_route_counts_as_level_with_home)
{
	add_site("tower", "A", 300, 8000);
	assert_use("", CLIMB(100), LAND(KANSAI));
	assert_use("3 tower/A", CLIMB(20), GO(300, 20), HOVER(30, 1), GO(0, 20),
		LAND(KANSAI));

	all[4].elevation_m = SEA_M + 139;
	assert_use("2 tower/A", CLIMB(100), LAND(KANSAI));
	all[4].elevation_m = SEA_M + 141;
	assert_use("", CLIMB(100), LAND(KANSAI));

	/* A pad in a valley is not level with home. */
	all[4].elevation_m = SEA_M - 50;
	assert_use("", CLIMB(5), LAND(KANSAI));
}

TEST(arming_at_a_stop_moves_home)
{
	for (int disarms = 0; disarms < 2; disarms++) {
		aircraft.habits.disarms_at_stops = disarms;
		assert_use(disarms ? "" : "5 kansai/A", CLIMB(150), LAND(HILL),
			CLIMB(110), GO(900, 110), GO(KANSAI, 5), LAND(500));
		assert_use("5 kansai/A", CLIMB(150), LAND(HILL), CLIMB(110),
			GO(900, 110),
			{NAV_WAYPOINT, KANSAI, .height_m = SEA_M + 5,
				.level = ABOVE_SEA},
			LAND(500));
	}
}

/* ---- the mission's own pads ---- */

TEST(ordinary_take_offs_and_landings_are_no_use)
{
	/* All of these pass low over haneda/B. */
	assert_use("", CLIMB(3), LAND(KANSAI));
	assert_use("", CLIMB(3), GO(300, 30), GO(KANSAI, 2), LAND(0));
	assert_use("", GO(HANEDA, 5), GO(KANSAI, 5), LAND(KANSAI));
	assert_use("", CLIMB(10), GO(HANEDA, 5), GO(300, 5), {NAV_RTL});
	assert_use("", CLIMB(2), {NAV_DELAY, 0, 10}, GO(300, 5), {NAV_RTL});
	assert_use("", CLIMB(5), GO(30, 5), GO(-10, 5), LAND(HANEDA));
	assert_use("", CLIMB(5), GO(KANSAI + 10, 5), HOVER(20, 2), LAND(KANSAI),
		{NAV_DELAY, 0, 300}, CLIMB(5), LAND(HANEDA));
	assert_use("", CLIMB(5), LAND(HANEDA_B));

	/* A test of the hover, and a long wait in safe height. */
	assert_use("", CLIMB(2), HOVER(60, 2), LAND(0));
	assert_use(
		"", CLIMB(20), {NAV_LOITER_UNLIM, KANSAI}, GO(0, 3), LAND(0));
	/* An approach that climbs to a higher pad. */
	assert_use("", CLIMB(30), GO(700, 30), GO(HILL, HILL_M + 5), LAND(0));
}

TEST(the_own_pads_are_used_in_the_middle_of_a_leg)
{
	assert_use("4 haneda/A", CLIMB(20), GO(300, 20), GO(HANEDA, 20),
		HOVER(10, 1), GO(0, 20), LAND(KANSAI));
	assert_use("3 haneda/A", CLIMB(5), GO(-60, 5), LAND(KANSAI));
	assert_use("2 haneda/A", CLIMB(20), HOVER(10, 1), GO(0, 20), LAND(300));
	assert_use("2 haneda/A", CLIMB(5), HOVER(61, 5), LAND(300));
	assert_use("3 haneda/B", CLIMB(20), GO(HANEDA_B, 20), HOVER(10, 1),
		GO(0, 20), LAND(HANEDA));

	/* No hold would come before these. */
	assert_use("2 kansai/A", CLIMB(5), GO(KANSAI + 60, 5), LAND(KANSAI));
	assert_use("2 kansai/A", CLIMB(20), GO(KANSAI, 1), GO(0, 20), LAND(0));
	assert_use("2 kansai/A", CLIMB(20),
		{NAV_LOITER_UNLIM, KANSAI, .height_m = 3}, LAND(0));
}

TEST(another_ports_pad_is_passed_only_if_it_cannot_be_avoided)
{
	add_site("other", "A", KANSAI - 15, 0);
	assert_use("", CLIMB(5), LAND(KANSAI));
	all[4].position = north(KANSAI - 60);
	assert_use("2 other/A", CLIMB(5), LAND(KANSAI));
}

TEST(another_pad_of_the_own_port_is_used_like_any_other)
{
	add_site("kansai", "B", KANSAI - 200, 0);
	assert_use("3 kansai/B", CLIMB(20), GO(KANSAI - 200, 20), HOVER(55, 1),
		GO(0, 5), LAND(KANSAI));
	all[1].position = north(200);
	assert_use("2 haneda/B", CLIMB(5), GO(200, 5), HOVER(55, 1), GO(0, 20),
		LAND(KANSAI));
}

TEST(a_low_wait_above_the_next_pad_can_be_avoided)
{
	add_site("kansai", "B", KANSAI - 15, 0);
	assert_use("3 kansai/B", CLIMB(20), GO(KANSAI - 15, 20), HOVER(55, 1),
		GO(0, 5), LAND(KANSAI));
	assert_use("", CLIMB(20), GO(KANSAI - 15, 5), LAND(KANSAI));
	assert_use("", CLIMB(20), GO(KANSAI, 20), HOVER(55, 1), LAND(KANSAI));
	assert_use("3 haneda/B", CLIMB(5), GO(HANEDA_B, 5), HOVER(55, 1),
		GO(0, 20), LAND(KANSAI));
}

TEST(a_pad_without_a_position_may_be_anywhere_at_its_port)
{
	add_site("other", "A", 0, 0);
	all[4].position = (struct position){0};
	assert_use("", CLIMB(5), GO(-700, 5), {NAV_RTL});
	all[4].location = north(-1000);
	assert_use("2 other/A", CLIMB(5), GO(-700, 5), {NAV_RTL});
	struct position edge = overflight_find(&sites, &aircraft, 0).place;
	assert_true(position_distance(edge, north(-600)) < 2);
	assert_use("", CLIMB(5), LAND(-590));
	assert_use("", CLIMB(20), GO(-700, 20), {NAV_RTL});
	assert_use("3 other/A release", CLIMB(20), GO(-700, 20), {DO_GRIPPER},
		{NAV_RTL});
}

TEST(a_neighbours_pad_without_a_position_does_not_close_a_port)
{
	add_site("other", "A", 0, 0);
	all[4].position = (struct position){0};
	all[4].location = north(KANSAI + 300);
	assert_use("", CLIMB(30), GO(KANSAI, 30), GO(KANSAI, 5), LAND(KANSAI),
		CLIMB(5), GO(100, 30), LAND(HANEDA));
	assert_use("3 other/A", CLIMB(30), GO(800, 30), HOVER(30, 1), GO(0, 30),
		LAND(KANSAI));
}

TEST(in_the_air_only_the_way_ahead_counts)
{
	aircraft.is_armed = true;
	aircraft.landed = IN_AIR;
	aircraft.position = north(900);
	aircraft.height_m = 5;
	aircraft.item = 3;
	assert_use("", CLIMB(5), GO(900, 5), LAND(950));
	assert_use("3 kansai/A", CLIMB(20), GO(100, 5), LAND(300));
	assert_use(
		"3 kansai/A", CLIMB(20), GO(100, 20), GO(KANSAI, 1), LAND(9));

	/* The pilot has steered it there. */
	aircraft.position = north(KANSAI);
	assert_use("", CLIMB(20), GO(100, 5), LAND(300));
	assert_use(
		"3 kansai/A", CLIMB(20), GO(100, 20), HOVER(9, 1), LAND(300));
}

TEST(in_the_air_the_planned_height_counts)
{
	aircraft.is_armed = true;
	aircraft.landed = IN_AIR;
	aircraft.position = north(540);
	aircraft.height_m = 8.7;
	aircraft.item = 2;
	assert_use("", CLIMB(10), GO(1000, 10), LAND(0));
	assert_use("", CLIMB(10), LAND(1000));

	/* These climb or sink, and are 8 m or 10 m high at the pad's edge. */
	aircraft.height_m = 18;
	assert_use("2 kansai/A", CLIMB(70), GO(700, 0.1f), LAND(0));
	assert_use("", CLIMB(88), GO(700, 0.1f), LAND(0));
	aircraft.item = 3;
	aircraft.height_m = 2.5;
	assert_use("3 kansai/A", CLIMB(9), GO(500, 0.1f), GO(700, 20), LAND(0));
	assert_use("", CLIMB(9), GO(500, 0.1f), GO(700, 25), LAND(0));

	/* The aircraft follows the terrain up to the hill. */
	aircraft.position = north(HILL - 100);
	aircraft.height_m = HILL_M - 20;
	assert_use("", CLIMB(20),
		{NAV_WAYPOINT, 900, .height_m = 10, .level = ABOVE_TERRAIN},
		{NAV_WAYPOINT, FIELD, .height_m = 10, .level = ABOVE_TERRAIN},
		LAND(0));
}

TEST(an_aircraft_far_below_its_plan_is_low)
{
	aircraft.is_armed = true;
	aircraft.landed = IN_AIR;
	aircraft.position = north(540);
	aircraft.height_m = 3;
	aircraft.item = 2;
	assert_use("2 kansai/A", CLIMB(30), GO(1000, 30), LAND(0));

	/* A landing keeps its height, so this one never climbs back. */
	aircraft.height_m = 7;
	assert_use("2 kansai/A", CLIMB(30), LAND(1000));
	aircraft.height_m = 3;

	/* Without a take-off item, PX4 first climbs where it is. */
	aircraft.landed = TAKEOFF;
	assert_use("", CLIMB(30), GO(1000, 30), LAND(0));
}

/* ---- releases ---- */

TEST(a_release_uses_a_pad_from_any_height)
{
	assert_use("2 kansai/A release", CLIMB(90), {NAV_PAYLOAD_PLACE, KANSAI},
		LAND(0));
	assert_use("3 kansai/A release", CLIMB(90), GO(KANSAI, 90),
		{DO_WINCH, 0, 1, 1, 15}, LAND(0));
	assert_use("2 haneda/A release", CLIMB(90), {DO_GRIPPER}, LAND(KANSAI));

	/* These are on the ground, take a load up, or are in a field. */
	assert_use("", {DO_GRIPPER}, CLIMB(90), {DO_WINCH, 0, 1, 1, -15},
		{DO_GRIPPER, 0, 1, 1}, {NAV_PAYLOAD_PLACE, 300}, LAND(KANSAI),
		{DO_GRIPPER});
}

TEST(a_release_needs_a_declared_field_while_a_pad_may_be_anywhere)
{
	add_site("new", "A", 0, 0);
	all[sites.count - 1].position = (struct position){0};
	assert_use("2 new/A release", CLIMB(90), {NAV_PAYLOAD_PLACE, 300},
		LAND(KANSAI));

	sites.fields[sites.field_count++] = north(300);
	assert_use("", CLIMB(90), {NAV_PAYLOAD_PLACE, 300}, LAND(KANSAI));
}

TEST(a_condition_moves_a_release_along_the_way)
{
	assert_use("3 kansai/A release", CLIMB(90),
		{CONDITION_DISTANCE, 0, 300}, {DO_GRIPPER}, GO(900, 90),
		LAND(0));
	assert_use("", CLIMB(90), {CONDITION_DISTANCE, 0, 5}, {DO_GRIPPER},
		GO(900, 90), LAND(0));
	assert_use("3 kansai/A release", CLIMB(90), {CONDITION_DELAY, 0, 60},
		{DO_GRIPPER}, GO(900, 90), LAND(0));
	assert_use("", CLIMB(90), {CONDITION_DELAY, 0, 30}, {DO_GRIPPER},
		GO(900, 90), LAND(0));

	/* The aircraft stands still meanwhile. */
	assert_use("3 haneda/A release", CLIMB(90), {CONDITION_DELAY, 0, 30},
		{DO_GRIPPER}, {NAV_DELAY, 0, 40}, GO(900, 90), LAND(0));
}
