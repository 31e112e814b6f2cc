/* pilot/autopilot/mission.c -- see mission.h.
 */
#include "mission.h"

#include <math.h>

enum { ENDLESS_STEPS = 10 * MISSION_ITEMS_MAX };

static const double climb_m_s = 2, descent_m_s = 1.5;
static const double turn_s = 3;       /* lost by braking and accelerating */
static const double touchdown_s = 12; /* lost in the slow end of a descent */

/* ---- items ---- */

/* MAV_CMD (common.xml). has_value: param1 is the item's value. */
static const struct item_command {
	uint16_t command;
	enum item_kind kind;
	bool has_value;
} item_commands[] = {
	{16, ITEM_WAYPOINT, true},     /* NAV_WAYPOINT */
	{17, ITEM_WAYPOINT, false},    /* NAV_LOITER_UNLIM */
	{18, ITEM_WAYPOINT, false},    /* NAV_LOITER_TURNS */
	{19, ITEM_WAYPOINT, true},     /* NAV_LOITER_TIME */
	{20, ITEM_RETURN, false},      /* NAV_RETURN_TO_LAUNCH */
	{21, ITEM_LAND, false},        /* NAV_LAND */
	{22, ITEM_TAKE_OFF, false},    /* NAV_TAKEOFF */
	{31, ITEM_WAYPOINT, false},    /* NAV_LOITER_TO_ALT */
	{36, ITEM_WAYPOINT, false},    /* NAV_ARC_WAYPOINT */
	{82, ITEM_WAYPOINT, true},     /* NAV_SPLINE_WAYPOINT */
	{84, ITEM_TAKE_OFF, false},    /* NAV_VTOL_TAKEOFF */
	{85, ITEM_LAND, false},        /* NAV_VTOL_LAND */
	{93, ITEM_DELAY, true},        /* NAV_DELAY */
	{94, ITEM_WAYPOINT, false},    /* NAV_PAYLOAD_PLACE */
	{177, ITEM_JUMP, true},        /* DO_JUMP */
	{178, ITEM_SPEED, false},      /* DO_CHANGE_SPEED */
	{188, ITEM_ALTERNATE, false},  /* DO_RETURN_PATH_START */
	{189, ITEM_ALTERNATE, false},  /* DO_LAND_START */
	{600, ITEM_TAG, true},         /* JUMP_TAG */
	{601, ITEM_JUMP_TO_TAG, true}, /* DO_JUMP_TAG */
};

/* NaN means "not set". */
static float read_clamped(const uint8_t *at, float min, float max)
{
	float number = mavlink_float(at);

	return isnan(number) ? 0 : fminf(fmaxf(number, min), max);
}

struct mission_item mission_item_of(const uint8_t *payload)
{
	enum { FRAME_GLOBAL = 0, FRAME_GLOBAL_INT = 5 };
	enum { SPEED_OF_CLIMB = 2, SPEED_DEFAULT = -2 };
	float first = read_clamped(payload, 0, UINT16_MAX);
	float second = read_clamped(payload + 4, SPEED_DEFAULT, INT16_MAX);
	struct mission_item item = {0};

	for (size_t i = 0; i < sizeof(item_commands) / sizeof(*item_commands);
		i++) {
		if (item_commands[i].command == mavlink_u16(payload + 30)) {
			item.kind = item_commands[i].kind;
			item.value = item_commands[i].has_value ? first : 0;
		}
	}

	if (item.kind == ITEM_JUMP || item.kind == ITEM_JUMP_TO_TAG) {
		item.repeats = (int16_t)fmaxf(second, -1);
	} else if (item.kind == ITEM_SPEED) {
		if (first >= SPEED_OF_CLIMB ||
			(second < 0.1f && second > SPEED_DEFAULT))
			return (struct mission_item){0};
		item.value = fmaxf(second, 0);
	} else if (item.kind == ITEM_TAKE_OFF || item.kind == ITEM_WAYPOINT ||
		   item.kind == ITEM_LAND) {
		item.place = (struct position){
			mavlink_i32(payload + 16), mavlink_i32(payload + 20)};
		item.height_m = read_clamped(payload + 24, -10000, 10000);
		item.is_above_sea = payload[34] == FRAME_GLOBAL ||
				    payload[34] == FRAME_GLOBAL_INT;
	}
	return item;
}

static bool is_landing(const struct mission_item *item)
{
	return item->kind == ITEM_LAND || item->kind == ITEM_RETURN;
}

static size_t item_count(const struct mission *mission)
{
	return mission->count <= MISSION_ITEMS_MAX ? mission->count : 0;
}

static size_t jump_target(
	const struct mission *mission, const struct mission_item *jump)
{
	if (jump->kind == ITEM_JUMP)
		return (size_t)jump->value;
	for (size_t i = 0; i < mission->count; i++) {
		if (mission->items[i].kind == ITEM_TAG &&
			mission->items[i].value == jump->value)
			return i;
	}
	return mission->count;
}

/* Return the item after this one, without a jump back. */
static size_t next_forwards(const struct mission *mission, size_t index)
{
	const struct mission_item *item = &mission->items[index];
	size_t target = item->repeats != 0 ? jump_target(mission, item) : 0;

	return target > index ? target : index + 1;
}

/* ---- estimates ---- */

struct mission_walk {
	struct mission_start at;
	double speed_m_s, distance_m, seconds;
};

static void move(struct mission_walk *walk, struct position to, double height_m)
{
	double up_m = height_m - walk->at.height_m, distance_m = 0;

	if (position_is_valid(to)) {
		if (position_is_valid(walk->at.place))
			distance_m = position_distance(walk->at.place, to);
		walk->at.place = to;
	}
	walk->at.height_m = height_m;
	walk->distance_m += distance_m;

	double seconds = fmax(distance_m / walk->speed_m_s,
		fmax(up_m / climb_m_s, -up_m / descent_m_s));
	walk->seconds += seconds + fmin(seconds, turn_s);
}

static void walk_item(
	struct mission_walk *walk, const struct mission_item *item)
{
	double height_m =
		item->height_m - (item->is_above_sea ? walk->at.home_m : 0);

	if (item->height_m == 0) /* ArduPilot keeps its height then */
		height_m = walk->at.height_m;

	if (item->kind == ITEM_SPEED) {
		walk->speed_m_s =
			item->value > 0 ? item->value : walk->at.cruise_m_s;
	} else if (item->kind == ITEM_TAKE_OFF) {
		move(walk, walk->at.place, height_m);
	} else if (item->kind == ITEM_WAYPOINT || item->kind == ITEM_DELAY) {
		move(walk, item->place, height_m);
		walk->seconds += item->value;
	} else if (is_landing(item)) {
		move(walk,
			item->kind == ITEM_RETURN ? walk->at.home : item->place,
			walk->at.height_m);
		if (item->kind == ITEM_RETURN)
			walk->at.place =
				walk->at.home; /* also if it is unknown */
		walk->seconds +=
			fabs(walk->at.height_m) / descent_m_s + touchdown_s;
		walk->at.height_m = 0;
	}
}

static time_ms take_time(struct mission_walk *walk)
{
	time_ms time = (time_ms)(walk->seconds * 1000);

	walk->seconds = 0;
	return time;
}

static enum mission_status walk_legs(const struct mission *mission,
	struct mission_plan *out, const struct mission_start *start)
{
	struct mission_walk walk = {*start, start->cruise_m_s};
	int16_t jumps[MISSION_ITEMS_MAX] = {0};
	struct mission_leg *leg = NULL; /* NULL: on the ground */
	size_t after_landing = 0;

	for (size_t i = 0, steps = 0; i < mission->count; steps++) {
		const struct mission_item *item = &mission->items[i];

		if (steps == ENDLESS_STEPS || i < after_landing)
			return MISSION_LOOPS;
		if (leg == NULL && out->leg_count > 0 &&
			item->kind == ITEM_ALTERNATE)
			break;
		if (leg == NULL && (item->kind == ITEM_TAKE_OFF ||
					   item->kind == ITEM_WAYPOINT)) {
			if (out->leg_count == MISSION_LEGS_MAX)
				return MISSION_TOO_LONG;
			leg = &out->legs[out->leg_count++];
			leg->from = walk.at.place;
			leg->take_off_item = (uint16_t)i;
			leg->ground_ms = take_time(&walk);
		}

		walk_item(&walk, item);
		if (leg != NULL && is_landing(item)) {
			leg->to = walk.at.place;
			leg->landing_item = (uint16_t)i;
			leg->flight_ms = take_time(&walk);
			leg = NULL;
			after_landing = i + 1;
		}
		if (item->kind == ITEM_RETURN)
			break;

		if (item->repeats < 0 || jumps[i]++ < item->repeats)
			i = jump_target(mission, item);
		else
			i++;
	}

	if (leg != NULL)
		return MISSION_NO_LANDING;
	return out->leg_count > 0 ? MISSION_READY : MISSION_EMPTY;
}

void mission_find_legs(const struct mission *mission, struct mission_plan *out,
	const struct mission_start *start)
{
	out->leg_count = 0;
	out->status = mission->count > MISSION_ITEMS_MAX
			      ? MISSION_TOO_LONG
			      : walk_legs(mission, out, start);
	if (out->status != MISSION_READY)
		out->leg_count = 0;
}

struct mission_rest mission_rest_from(const struct mission *mission,
	size_t item, const struct mission_start *start)
{
	struct mission_walk walk = {*start, start->cruise_m_s};
	size_t count = item_count(mission);
	struct mission_rest rest;

	for (size_t i = 0; i < item && i < count;
		i = next_forwards(mission, i)) {
		if (mission->items[i].kind == ITEM_SPEED)
			walk_item(&walk, &mission->items[i]);
	}
	rest.speed_m_s = walk.speed_m_s;

	for (size_t i = item; i < count; i = next_forwards(mission, i)) {
		walk_item(&walk, &mission->items[i]);
		if (is_landing(&mission->items[i]))
			break;
	}
	rest.distance_m = walk.distance_m;
	rest.time_ms = take_time(&walk);
	return rest;
}

time_ms mission_last_delay(const struct mission *mission, size_t item)
{
	if (item >= item_count(mission) ||
		mission->items[item].kind != ITEM_DELAY)
		return 0;

	for (size_t i = item + 1; i < mission->count; i++) {
		enum item_kind kind = mission->items[i].kind;

		if (kind == ITEM_TAKE_OFF || kind == ITEM_WAYPOINT)
			return (time_ms)(mission->items[item].value * 1000);
		if (kind == ITEM_DELAY)
			break;
	}
	return 0;
}
