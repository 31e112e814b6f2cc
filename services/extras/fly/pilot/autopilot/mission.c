/* fly/pilot/autopilot/mission.c -- see mission.h.
 */
#include "mission.h"

#include <math.h>

static const double climb_m_s = 2, descent_m_s = 1.5;
static const double turn_s = 3;       /* lost by braking and accelerating */
static const double touchdown_s = 12; /* lost in the slow end of a descent */
/* A QuadPlane loses more there, and by its transitions (tests/flights). */
static const double vtol_touchdown_s = 5, transitions_s = 12;

/* ---- items ---- */

/* MAV_CMD (common.xml). has_value: param1 is the item's value. */
static const struct item_command {
	uint16_t command;
	enum item_kind kind;
	bool has_value;
} item_commands[] = {
	{16, ITEM_WAYPOINT, true},     /* NAV_WAYPOINT */
	{17, ITEM_LOITER, false},      /* NAV_LOITER_UNLIM */
	{18, ITEM_TURNS, true},        /* NAV_LOITER_TURNS */
	{19, ITEM_WAYPOINT, true},     /* NAV_LOITER_TIME */
	{20, ITEM_RETURN, false},      /* NAV_RETURN_TO_LAUNCH */
	{21, ITEM_LAND, false},        /* NAV_LAND */
	{22, ITEM_TAKE_OFF, false},    /* NAV_TAKEOFF */
	{31, ITEM_WAYPOINT, false},    /* NAV_LOITER_TO_ALT */
	{36, ITEM_WAYPOINT, false},    /* NAV_ARC_WAYPOINT */
	{80, ITEM_OTHER, false},       /* NAV_ROI */
	{82, ITEM_WAYPOINT, true},     /* NAV_SPLINE_WAYPOINT */
	{84, ITEM_TAKE_OFF, false},    /* NAV_VTOL_TAKEOFF */
	{85, ITEM_LAND, true},         /* NAV_VTOL_LAND */
	{93, ITEM_DELAY, true},        /* NAV_DELAY */
	{94, ITEM_PLACE, false},       /* NAV_PAYLOAD_PLACE */
	{112, ITEM_LATER, true},       /* CONDITION_DELAY */
	{113, ITEM_UNKNOWN, false},    /* CONDITION_CHANGE_ALT */
	{114, ITEM_NEAR, true},        /* CONDITION_DISTANCE */
	{176, ITEM_UNKNOWN, false},    /* DO_SET_MODE */
	{177, ITEM_JUMP, true},        /* DO_JUMP */
	{178, ITEM_SPEED, false},      /* DO_CHANGE_SPEED */
	{179, ITEM_UNKNOWN, false},    /* DO_SET_HOME */
	{185, ITEM_UNKNOWN, false},    /* DO_FLIGHTTERMINATION */
	{186, ITEM_UNKNOWN, false},    /* DO_CHANGE_ALTITUDE */
	{188, ITEM_ALTERNATE, false},  /* DO_RETURN_PATH_START */
	{189, ITEM_ALTERNATE, false},  /* DO_LAND_START */
	{192, ITEM_UNKNOWN, false},    /* DO_REPOSITION */
	{193, ITEM_UNKNOWN, false},    /* DO_PAUSE_CONTINUE */
	{213, ITEM_UNKNOWN, false},    /* NAV_SET_YAW_SPEED */
	{224, ITEM_UNKNOWN, false},    /* DO_SET_MISSION_CURRENT */
	{600, ITEM_TAG, true},         /* JUMP_TAG */
	{601, ITEM_JUMP_TO_TAG, true}, /* DO_JUMP_TAG */
	{42702, ITEM_UNKNOWN, false},  /* NAV_SCRIPT_TIME */
	{42703, ITEM_UNKNOWN, false},  /* NAV_ATTITUDE_TIME */
};

/* NaN means "not set". */
static float clamp(float number, float min, float max)
{
	return isnan(number) ? 0 : fminf(fmaxf(number, min), max);
}

static bool lets_out(const struct mavlink_mission_item_int *winch)
{
	/* WINCH_ACTIONS */
	enum { LENGTH = 1, RATE, LOCK, HOLD = 5, RETRACT, LOAD_LINE };
	float action = winch->param2;

	if (action == LENGTH)
		return winch->param3 > 0;
	if (action == RATE)
		return winch->param4 > 0;
	return action != LOCK && action != HOLD && action != RETRACT &&
	       action != LOAD_LINE;
}

/* Return the kind of a command that is not in item_commands. */
static enum item_kind other_kind(const struct mavlink_mission_item_int *report)
{
	enum { NAV_FIRST = 16, NAV_LAST = 95 };
	enum { DO_GRIPPER = 211, DO_VTOL_TRANSITION = 3000, DO_WINCH = 42600 };
	enum { GRIPPER_RELEASE = 0, TO_ROTORS = 3 };
	enum { DO_FENCE_ENABLE = 207, FENCE_OFF = 0, FENCE_ON };
	enum { DO_PARACHUTE = 208, PARACHUTE_RELEASE = 2 };
	uint16_t command = report->command;

	if (command == DO_FENCE_ENABLE &&
		(report->param1 == FENCE_OFF || report->param1 == FENCE_ON))
		return ITEM_FENCE;
	if (command == DO_PARACHUTE && report->param1 == PARACHUTE_RELEASE)
		return ITEM_UNKNOWN;
	if ((command == DO_GRIPPER && report->param2 == GRIPPER_RELEASE) ||
		(command == DO_WINCH && lets_out(report)))
		return ITEM_RELEASE;
	if (command == DO_VTOL_TRANSITION && report->param1 == TO_ROTORS)
		return ITEM_ROTORS;
	return command >= NAV_FIRST && command < NAV_LAST ? ITEM_UNKNOWN
							  : ITEM_OTHER;
}

bool mission_is_flight(enum item_kind kind)
{
	return kind == ITEM_TAKE_OFF || kind == ITEM_WAYPOINT ||
	       kind == ITEM_LOITER || kind == ITEM_TURNS || kind == ITEM_PLACE;
}

static enum item_level level_of(
	const struct mavlink_mission_item_int *report, enum airframe airframe)
{
	/* MAV_FRAME */
	enum { SEA = 0, SEA_INT = 5, TERRAIN = 10, TERRAIN_INT };
	bool is_px4 = (airframe & (PX4_COPTER | PX4_PLANE)) != 0;

	if (isnan(report->z) || (report->z == 0 && !is_px4))
		return LEVEL_KEPT;
	if (report->frame == SEA || report->frame == SEA_INT)
		return LEVEL_SEA;
	return report->frame == TERRAIN || report->frame == TERRAIN_INT
		       ? LEVEL_TERRAIN
		       : LEVEL_HOME;
}

static void read_place(struct mission_item *item,
	const struct mavlink_mission_item_int *report, enum airframe airframe)
{
	enum { NAV_LOITER_UNLIM = 17, NAV_LOITER_TURNS, NAV_LOITER_TIME };
	enum { NAV_LAND = 21, NAV_TAKEOFF, NAV_LOITER_TO_ALT = 31 };
	uint16_t command = report->command;
	bool has_wing = (airframe & (ARDUPLANE | PX4_PLANE)) != 0;
	float radius_m =
		command == NAV_LOITER_TO_ALT ? report->param2 : report->param3;

	item->place = (struct position){report->x, report->y};
	item->height_m = clamp(report->z, -10000, 10000);
	item->level = level_of(report, airframe);
	item->may_use_runway = command == NAV_LAND || command == NAV_TAKEOFF;

	if (command == NAV_LOITER_TURNS ||
		(has_wing && command == NAV_LOITER_TO_ALT))
		item->shape = SHAPE_CIRCLE;
	else if (has_wing &&
		 (command == NAV_LOITER_UNLIM || command == NAV_LOITER_TIME))
		item->shape = SHAPE_HOVER_OR_CIRCLE;
	/* ArduPilot reports 1 or -1 for the direction of a default circle. */
	if (item->shape != SHAPE_POINT && fabsf(radius_m) > 1)
		item->radius_m = fminf(fabsf(radius_m), UINT16_MAX);
}

/* If a Delay has no duration, ArduPilot waits until a time of day: the hour,
 * minute and second, of which -1 is ignored. So a Delay whose parameters are
 * all 0 lasts until midnight. */
static bool has_time_of_day(const struct mavlink_mission_item_int *delay)
{
	return !(delay->param1 > 0) &&
	       (delay->param2 >= 0 || delay->param3 >= 0 || delay->param4 >= 0);
}

struct mission_item mission_item_of(
	const struct mavlink_mission_item_int *report, enum airframe airframe)
{
	bool is_arduplane = airframe == ARDUPLANE;
	enum { SPEED_OVER_GROUND = 1, SPEED_OF_CLIMB, SPEED_DEFAULT = -2 };
	float first = clamp(report->param1, 0, UINT16_MAX);
	float second = clamp(report->param2, SPEED_DEFAULT, INT16_MAX);
	/* ArduPilot ignores the flag "autocontinue". */
	struct mission_item item = {other_kind(report),
		.is_halting = (airframe & (PX4_COPTER | PX4_PLANE)) != 0 &&
			      !report->autocontinue};

	for (size_t i = 0; i < sizeof(item_commands) / sizeof(*item_commands);
		i++) {
		if (item_commands[i].command == report->command) {
			item.kind = item_commands[i].kind;
			item.value = item_commands[i].has_value ? first : 0;
		}
	}

	if (item.kind == ITEM_JUMP || item.kind == ITEM_JUMP_TO_TAG) {
		/* PX4 keeps the count without a sign. */
		bool is_endless = second == -1 || second == INT16_MAX;

		item.repeats = (int16_t)(is_endless ? -1 : fmaxf(second, 0));
	} else if (item.kind == ITEM_SPEED) {
		/* ArduPlane takes a speed over the ground as a minimum. */
		if (first >= SPEED_OF_CLIMB ||
			(is_arduplane && first == SPEED_OVER_GROUND) ||
			(second < 0.1f && second > SPEED_DEFAULT))
			return (struct mission_item){
				.is_halting = item.is_halting};
		item.value = fmaxf(second, 0);
	} else if (item.kind == ITEM_DELAY && has_time_of_day(report)) {
		item.kind = ITEM_UNTIL;
	} else if (item.kind == ITEM_FENCE) {
		item.value = first;
	} else if (mission_is_flight(item.kind) || item.kind == ITEM_LAND) {
		read_place(&item, report, airframe);
	}
	return item;
}

/* ---- their order ---- */

static bool is_landing(const struct mission_item *item)
{
	return item->kind == ITEM_LAND || item->kind == ITEM_RETURN;
}

size_t mission_item_count(const struct mission *mission)
{
	return mission->count <= MISSION_ITEMS_MAX ? mission->count : 0;
}

size_t mission_jump_target(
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
	size_t target =
		item->repeats != 0 ? mission_jump_target(mission, item) : 0;

	return target > index ? target : index + 1;
}

size_t mission_next_move(const struct mission *mission, size_t index)
{
	for (size_t i = index; i < mission->count;
		i = next_forwards(mission, i)) {
		if (mission_is_flight(mission->items[i].kind) ||
			is_landing(&mission->items[i]))
			return i;
	}
	return mission->count;
}

bool mission_ends_pattern(const struct mission *mission, size_t index)
{
	if (mission->items[index].repeats >= 0)
		return false;

	size_t i = mission_jump_target(mission, &mission->items[index]);
	while (i < index && !is_landing(&mission->items[i]))
		i = next_forwards(mission, i);
	return i == index;
}

void mission_advance(struct mission_order *order, const struct mission *mission,
	bool is_flying)
{
	size_t index = order->index;
	const struct mission_item *item = &mission->items[index];
	bool is_endless = item->repeats < 0 &&
			  (!is_flying || !mission_ends_pattern(mission, index));

	order->steps++;
	order->index = order->jumps[index]++ < item->repeats || is_endless
			       ? mission_jump_target(mission, item)
			       : index + 1;
}

/* ---- estimates ---- */

double mission_wait_s(const struct mission_item *item,
	const struct mission_start *start, double speed_m_s)
{
	/* The defaults of WP_LOITER_RAD, and of ArduCopter's CIRCLE_RATE. */
	enum { PLANE_RADIUS_M = 60, COPTER_TURN_S = 18 };
	double radius_m = item->radius_m > 0 || !start->is_arduplane
				  ? item->radius_m
				  : PLANE_RADIUS_M;

	if (item->kind != ITEM_TURNS)
		return item->value;
	return item->value * fmax(2 * M_PI * radius_m / speed_m_s,
				     start->is_arduplane ? 0 : COPTER_TURN_S);
}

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
	double height_m = item->height_m -
			  (item->level == LEVEL_SEA ? walk->at.home_m : 0);

	if (item->level == LEVEL_KEPT)
		height_m = walk->at.height_m;

	if (item->kind == ITEM_SPEED) {
		walk->speed_m_s =
			item->value > 0 ? item->value : walk->at.cruise_m_s;
	} else if (item->kind == ITEM_TAKE_OFF) {
		move(walk, walk->at.place, height_m);
	} else if (item->kind == ITEM_DELAY) {
		/* ArduPlane waits only while it is disarmed, at a stop. */
		if (!walk->at.is_arduplane || walk->at.height_m == 0)
			walk->seconds += item->value;
	} else if (item->kind == ITEM_PLACE) {
		move(walk, item->place, height_m);
		walk->seconds += fabs(height_m) / descent_m_s + touchdown_s +
				 fabs(height_m) / climb_m_s;
	} else if (mission_is_flight(item->kind)) {
		move(walk, item->place, height_m);
		walk->seconds +=
			mission_wait_s(item, &walk->at, walk->speed_m_s);
	} else if (is_landing(item)) {
		move(walk,
			item->kind == ITEM_RETURN ? walk->at.home : item->place,
			walk->at.height_m);
		if (item->kind == ITEM_RETURN)
			walk->at.place =
				walk->at.home; /* also if it is unknown */
		walk->seconds +=
			fabs(walk->at.height_m) / descent_m_s + touchdown_s;
		if (walk->at.is_arduplane)
			walk->seconds +=
				vtol_touchdown_s +
				fmin(transitions_s, sqrt(walk->distance_m));
		walk->at.height_m = 0;
	}
}

static time_ms take_time(struct mission_walk *walk)
{
	time_ms time = (time_ms)(walk->seconds * 1000);

	walk->seconds = 0;
	return time;
}

static bool takes_off_next(const struct mission *mission, size_t index)
{
	size_t next = mission_next_move(mission, index);

	return next < mission->count &&
	       mission->items[next].kind == ITEM_TAKE_OFF;
}

/* True if a jump has led to an item that breaks the order of the legs. The
 * tracker and the path find a leg by the number of an item, so its way must lie
 * between its take-off and its landing. `leg` is NULL on the ground. */
static bool is_out_of_order(const struct mission *mission, size_t index,
	const struct mission_leg *leg, size_t highest)
{
	const struct mission_item *item = &mission->items[index];

	if (leg == NULL)
		return index < highest && mission_is_flight(item->kind);
	if (is_landing(item))
		return index < highest;
	return index < leg->take_off_item &&
	       (mission_is_flight(item->kind) || item->repeats != 0);
}

static enum mission_status walk_legs(const struct mission *mission,
	struct mission_plan *out, const struct mission_start *start)
{
	struct mission_walk walk = {*start, start->cruise_m_s};
	struct mission_order order = {0};
	struct mission_leg *leg = NULL; /* NULL: on the ground */
	size_t after_landing = 0, highest = 0;

	while (order.index < mission->count) {
		size_t i = order.index;
		const struct mission_item *item = &mission->items[i];

		if (order.steps == MISSION_STEPS_MAX || i < after_landing ||
			is_out_of_order(mission, i, leg, highest))
			return MISSION_LOOPS;
		if (i > highest)
			highest = i;
		if (leg == NULL && out->leg_count > 0 &&
			item->kind == ITEM_ALTERNATE &&
			!takes_off_next(mission, i))
			break;
		if (leg == NULL && mission_is_flight(item->kind)) {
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
		mission_advance(&order, mission, leg != NULL);
	}

	if (leg != NULL)
		return MISSION_NO_LANDING;
	return out->leg_count > 0 ? MISSION_READY : MISSION_EMPTY;
}

void mission_find_legs(const struct mission *mission, struct mission_plan *out,
	const struct mission_start *start)
{
	out->items = mission;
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
	size_t count = mission_item_count(mission);
	struct mission_rest rest = {0};

	for (size_t i = 0; i < item && i < count;
		i = next_forwards(mission, i)) {
		if (mission->items[i].kind == ITEM_SPEED)
			walk_item(&walk, &mission->items[i]);
	}
	rest.speed_m_s = walk.speed_m_s;

	for (size_t i = item; i < count; i = next_forwards(mission, i)) {
		walk_item(&walk, &mission->items[i]);
		rest.has_wait |= mission->items[i].kind == ITEM_LOITER ||
				 mission_ends_pattern(mission, i);
		if (is_landing(&mission->items[i])) {
			rest.landing_item = i;
			rest.to = walk.at.place;
			break;
		}
	}
	rest.distance_m = walk.distance_m;
	rest.time_ms = take_time(&walk);
	return rest;
}

time_ms mission_last_delay(const struct mission *mission, size_t item)
{
	if (item >= mission_item_count(mission) ||
		mission->items[item].kind != ITEM_DELAY)
		return 0;

	for (size_t i = item + 1; i < mission->count; i++) {
		enum item_kind kind = mission->items[i].kind;

		if (mission_is_flight(kind))
			return (time_ms)(mission->items[item].value * 1000);
		if (kind == ITEM_DELAY)
			break;
	}
	return 0;
}
