/* tests/unit/extras/fly/craft.c -- the simulator's aircraft report the
 * same modes and landed states as the recorded autopilots, for about as long,
 * and the same jumps of the position. */
/* test: short links=perch_mavlink sources=sim/island/craft.c */
/* test: sources=sim/island/craft_link.c */
#include "unit/unit.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "sim/island/craft.h"

#define FLIGHT(name) PERCH_SOURCE "/tests/flights/" name ".tlog"
#define TAKE_OFF(metres)                                                       \
	{                                                                      \
		CRAFT_TAKE_OFF, .height_m = (metres)                           \
	}
#define MISSION(craft, ...)                                                    \
	do {                                                                   \
		const struct craft_item items[] = {__VA_ARGS__};               \
		craft_boot(craft);                                             \
		craft_upload(craft, items, sizeof(items) / sizeof(*items));    \
	} while (0)

enum { STAGES_MAX = 32, BLIP_MS = 1500, STAMP_SIZE = 8 };

/* The stages of a flight, from its arming to its disarming. */
struct flight_stages {
	size_t count;
	struct flight_stage {
		uint32_t mode;
		bool is_armed, is_failsafe;
		uint8_t landed;
		time_ms since, length;
	} all[STAGES_MAX], now;
	struct position end;
	/* The steps of the position that its speed does not explain. */
	size_t jump_count;
	struct flight_jump {
		time_ms at;
		double metres;
	} jumps[STAGES_MAX];
	double fastest_m_s;
};

static void take_position(struct flight_stages *stages,
	struct mavlink_global_position_int report, time_ms at)
{
	struct position position = {report.lat, report.lon};
	double metres = position_distance(stages->end, position);
	double speed_m_s = hypot(report.vx, report.vy) / 100;

	if (position_is_valid(stages->end) && metres > 5 && speed_m_s < 1 &&
		stages->jump_count < STAGES_MAX)
		stages->jumps[stages->jump_count++] =
			(struct flight_jump){at, metres};
	stages->fastest_m_s = fmax(stages->fastest_m_s, speed_m_s);
	stages->end = position;
}

static bool is_same(const struct flight_stage *a, const struct flight_stage *b)
{
	return a->mode == b->mode && a->is_armed == b->is_armed &&
	       a->is_failsafe == b->is_failsafe && a->landed == b->landed;
}

/* Return false at the end of the flight. */
static bool take(struct flight_stages *stages,
	const struct mavlink_frame *frame, time_ms at)
{
	struct flight_stage was = stages->now, *is = &stages->now;

	if (frame->message == MAVLINK_HEARTBEAT) {
		struct mavlink_heartbeat beat = mavlink_unpack_heartbeat(frame);

		is->mode = beat.custom_mode;
		is->is_armed = (beat.base_mode & MODE_ARMED) != 0;
		is->is_failsafe = beat.system_status == MAV_STATE_CRITICAL;
	} else if (frame->message == MAVLINK_EXTENDED_SYS_STATE) {
		is->landed =
			mavlink_unpack_extended_sys_state(frame).landed_state;
	} else if (frame->message == MAVLINK_GLOBAL_POSITION_INT) {
		take_position(
			stages, mavlink_unpack_global_position_int(frame), at);
	}
	if (is_same(&was, is))
		return true;

	was.length = at - was.since;
	is->since = at;
	if (was.is_armed && was.length > BLIP_MS)
		stages->all[stages->count++] = was;
	return is->is_armed || !was.is_armed;
}

static struct flight_stages replay(const char *path, time_ms from_s)
{
	static uint8_t bytes[1 << 18];
	struct flight_stages stages = {0};
	struct mavlink_frame frame;
	FILE *file = fopen(path, "rb");
	uint64_t first = 0;

	assert_non_null(file);
	struct view all = view_of(bytes, fread(bytes, 1, sizeof(bytes), file));
	fclose(file);

	for (size_t at = STAMP_SIZE;
		at < all.size && mavlink_read(&frame, &at, all, NULL) == ERR_OK;
		at += STAMP_SIZE) {
		uint64_t stamp = 0;

		for (size_t i = STAMP_SIZE; i > 0; i--)
			stamp = stamp << 8 | bytes[at - frame.size - i];
		first = first != 0 ? first : stamp;

		time_ms ms = (time_ms)(stamp - first) / 1000;
		if (frame.component == COMPONENT_AUTOPILOT &&
			ms >= 1000 * from_s && !take(&stages, &frame, ms))
			break;
	}
	return stages;
}

/* A change of the mode, so many seconds after the arming. */
struct flight_event {
	time_ms second;
	enum craft_mode mode;
	bool is_failsafe;
};
#define EVENTS(...) ((const struct flight_event[]){__VA_ARGS__, {0}})

static struct flight_stages fly(
	struct craft *craft, const struct flight_event *event)
{
	struct flight_stages stages = {0};
	struct mavlink_frame frames[CRAFT_REPORTS_MAX];

	craft->endurance_s = 1000;
	craft_set_mode(craft, CRAFT_AUTO);
	craft_arm(craft);
	for (time_ms second = 1; craft->is_armed && second < 900; second++) {
		if (second == event->second) {
			(event->is_failsafe ? craft_fail : craft_set_mode)(
				craft, event->mode);
			event++;
		}
		/* The wallet skips the rest of the delay after its hold. */
		if (craft->mode == CRAFT_HOLD &&
			craft->items[craft->item].kind == CRAFT_DELAY)
			craft_set_item(craft, craft->item + 1);
		craft_step(craft);

		size_t count = craft_report(craft, frames);
		for (size_t i = 0; i < count; i++)
			(void)take(&stages, &frames[i], 1000 * second);
	}
	return stages;
}

/* The routes are not recorded, so the time in the air may differ more. */
static void compare(struct flight_stages model, struct flight_stages real)
{
	assert_true(real.count >= 4 && model.count >= real.count);
	for (size_t i = 0; i < real.count; i++) {
		time_ms length = real.all[i].length;
		time_ms margin =
			3000 + length / (real.all[i].landed == IN_AIR ? 3 : 6);

		assert_true(is_same(&model.all[i], &real.all[i]));
		assert_in_range(llabs(model.all[i].length - length), 0, margin);
	}
	if (real.now.is_armed)
		return; /* the recording ends in the air */

	assert_int_equal(model.count, real.count);
	assert_int_equal(model.now.mode, real.now.mode);
	assert_true(position_distance(model.end, real.end) < 10);
}

TEST(a_copter_is_held_in_the_air_and_at_a_stop)
{
	struct craft craft = {.cruise_m_s = 3.7};

	MISSION(&craft, TAKE_OFF(12), {CRAFT_LANDING, {120}},
		{CRAFT_DELAY, .seconds = 10}, TAKE_OFF(12),
		{CRAFT_WAYPOINT, {80}, 15}, {CRAFT_LANDING});
	compare(fly(&craft, EVENTS({30, CRAFT_HOLD}, {37, CRAFT_AUTO},
				    {82, CRAFT_HOLD}, {89, CRAFT_AUTO},
				    {120, CRAFT_HOLD}, {127, CRAFT_AUTO})),
		replay(FLIGHT("arducopter_delivery"), 0));
}

TEST(a_failsafe_returns_or_lands_a_copter)
{
	for (int lands = 0; lands < 2; lands++) {
		struct craft craft = {.cruise_m_s = 5.5};

		MISSION(&craft, TAKE_OFF(15), {CRAFT_LANDING, {-134, 146}});
		compare(fly(&craft,
				EVENTS({31, lands ? CRAFT_LAND : CRAFT_RETURN,
					true})),
			replay(FLIGHT("arducopter_failsafes"),
				lands ? 300 : 180));
	}
}

TEST(a_landing_sequence_flies_on)
{
	struct craft craft = {.cruise_m_s = 9};

	MISSION(&craft, TAKE_OFF(15), {CRAFT_WAYPOINT, {800}, 15},
		{CRAFT_LAND_START}, {CRAFT_LANDING, {900}});
	compare(fly(&craft, EVENTS({69, CRAFT_SEQUENCE, true})),
		replay(FLIGHT("arducopter_landing_sequence"), 0));
}

TEST(a_quadplane_lands_and_returns_to_its_last_arming)
{
	struct craft craft = {.is_plane = true, .cruise_m_s = 25};

	MISSION(&craft, TAKE_OFF(25), {CRAFT_WAYPOINT, {600}, 40},
		{CRAFT_LANDING, {1200}});
	compare(fly(&craft, EVENTS({0})),
		replay(FLIGHT("arduplane_vtol_flights"), 0));
	MISSION(&craft, TAKE_OFF(25), {CRAFT_WAYPOINT, {600}, 40},
		{CRAFT_LANDING});
	compare(fly(&craft, EVENTS({38, CRAFT_RETURN})),
		replay(FLIGHT("arduplane_vtol_flights"), 150));
}

TEST(a_quadplane_skips_its_delay)
{
	struct craft craft = {.is_plane = true, .cruise_m_s = 25};

	MISSION(&craft, TAKE_OFF(25), {CRAFT_WAYPOINT, {450}, 40},
		{CRAFT_LANDING, {900}}, {CRAFT_DELAY, .seconds = 30},
		TAKE_OFF(25), {CRAFT_LANDING});
	compare(fly(&craft, EVENTS({0})),
		replay(FLIGHT("arduplane_vtol_stop"), 0));
}

/* ---- GNSS errors, wind and pilots ---- */

/* Let the receiver err by 15 m for some time, and compare the reports. */
static void compare_jumps(struct craft *craft, time_ms from_s, time_ms until_s,
	time_ms seconds, struct flight_stages real)
{
	struct flight_stages model = {0};
	struct mavlink_frame frames[CRAFT_REPORTS_MAX];
	struct spot place = craft->place;

	for (time_ms second = 0; second < seconds; second++) {
		craft->gnss_error.north =
			second >= from_s && second < until_s ? 15 : 0;
		craft_step(craft);

		size_t count = craft_report(craft, frames);
		for (size_t i = 0; i < count; i++)
			(void)take(&model, &frames[i], 1000 * second);
	}

	assert_true(spot_distance(craft->place, place) == 0);
	assert_true(model.now.is_armed == real.now.is_armed &&
		    model.now.landed == real.now.landed &&
		    !real.now.is_failsafe && !model.now.is_failsafe);
	assert_true(fabs(model.fastest_m_s - real.fastest_m_s) < 0.5);
	assert_true(real.jump_count > 0);
	assert_int_equal(model.jump_count, real.jump_count);
	for (size_t i = 0; i < real.jump_count; i++) {
		assert_in_range(
			llabs(model.jumps[i].at - real.jumps[i].at), 0, 1500);
		assert_true(
			fabs(model.jumps[i].metres - real.jumps[i].metres) < 1);
	}
}

TEST(the_position_of_a_parked_copter_jumps_away_and_back)
{
	struct craft craft = {.endurance_s = 1000, .item_count = 1};

	craft_boot(&craft);
	compare_jumps(&craft, 8, 75, 95,
		replay(FLIGHT("arducopter_parked_gnss_jump"), 0));
}

/* Fly a mission to a pad 900 m north, until the aircraft is this near. */
static void approach(struct craft *craft, double metres)
{
	MISSION(craft, TAKE_OFF(20), {CRAFT_LANDING, {900}});
	craft->endurance_s = 1000;
	craft_set_mode(craft, CRAFT_AUTO);
	craft_arm(craft);
	while (craft->place.north < 900 - metres)
		craft_step(craft);
}

static void step_for(struct craft *craft, int seconds)
{
	while (seconds-- > 0)
		craft_step(craft);
}

TEST(a_copter_lands_beside_its_pad_after_a_jump_in_its_hold)
{
	struct craft craft = {.cruise_m_s = 10, .wind = {0, 8}};
	struct spot pad = {900};

	approach(&craft, 85);
	craft_set_mode(&craft, CRAFT_HOLD);
	step_for(&craft, 5);
	compare_jumps(&craft, 4, 99, 52,
		replay(FLIGHT("arducopter_hold_gnss_jump"), 0));

	craft_set_mode(&craft, CRAFT_AUTO);
	step_for(&craft, 90);
	assert_int_equal(craft.landed, ON_GROUND);
	assert_true(spot_distance(craft_estimate(&craft), pad) < 0.5);
	assert_true(fabs(spot_distance(craft.place, pad) - 15) < 0.5);
}

/* A QuadPlane was seen to leave its wing 60 m before the pad against a wind of
 * 8 m/s, 120 m before it in a calm, and 200 m before it with that wind. */
TEST(the_wind_moves_the_braking_of_a_quadplane)
{
	static const double braking_m[] = {60, 120, 200};

	for (int i = 0; i < 3; i++) {
		struct craft craft = {.is_plane = true,
			.cruise_m_s = 25,
			.wind = {8 * (i - 1)}};

		approach(&craft, 300);
		double speed_m_s = craft.speed_m_s, left_m = 0;
		assert_true(speed_m_s == 25 + craft.wind.north);
		while (craft.speed_m_s == speed_m_s) {
			left_m = 900 - craft.place.north;
			craft_step(&craft);
		}
		assert_true(fabs(left_m - braking_m[i]) < speed_m_s);
	}
}

TEST(a_landing_by_hand_never_reports_landing)
{
	struct craft craft = {.cruise_m_s = 10};

	approach(&craft, 85);
	craft_set_mode(&craft, CRAFT_STICKS);
	craft.target = (struct spot){900};
	craft.lands_by_hand = true;
	for (int second = 0; second < 90 && craft.landed == IN_AIR; second++)
		craft_step(&craft);
	assert_int_equal(craft.landed, ON_GROUND);
}
