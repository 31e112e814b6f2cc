/* tests/support/extras/missions.h -- mission items, by default on a line to the
 * north and 20 m above home.
 */
#ifndef PERCH_TESTS_SUPPORT_MISSIONS_H
#define PERCH_TESTS_SUPPORT_MISSIONS_H

#include "geo/position.h"
#include "fly/pilot/autopilot/outbox.h"

enum {
	NAV_WAYPOINT = 16,
	NAV_LOITER_UNLIM,
	NAV_LOITER_TURNS,
	NAV_LOITER_TIME,
	NAV_RTL,
	NAV_LAND,
	NAV_TAKEOFF,
	NAV_LOITER_TO_ALT = 31,
	NAV_SPLINE_WAYPOINT = 82,
	NAV_VTOL_TAKEOFF = 84,
	NAV_VTOL_LAND,
	NAV_GUIDED_ENABLE = 92,
	NAV_DELAY,
	NAV_PAYLOAD_PLACE,
	CONDITION_DELAY = 112,
	CONDITION_DISTANCE = 114,
	DO_JUMP = 177,
	DO_SPEED,
	DO_SET_HOME,
	DO_LAND_START = 189,
	DO_FENCE_ENABLE = 207,
	DO_GRIPPER = 211,
	JUMP_TAG = 600,
	DO_JUMP_TAG,
	FENCE_POLYGON_IN = 5001,
	FENCE_POLYGON_OUT,
	FENCE_CIRCLE_IN,
	FENCE_CIRCLE_OUT,
	NAV_RALLY_POINT = 5100,
	DO_WINCH = 42600,
	NAV_SCRIPT_TIME = 42702,
};

enum planned_level { ABOVE_HOME, ABOVE_SEA, ABOVE_TERRAIN, HEIGHT_OF_0 };

struct planned {
	uint16_t command;
	int north_m; /* 0: no place */
	float first, second, third, fourth;
	int east_m;
	float height_m; /* 0: 20 m */
	enum planned_level level;
	bool halts;
};

static inline struct position north(int metres)
{
	return (struct position){355494000 + 90 * metres, 1397798000};
}

/* Return MISSION_ITEM_INT for the wallet of system 1. */
static inline struct mavlink_mission_item_int item_report(
	struct planned item, uint16_t number)
{
	static const uint8_t frames[] = {3, 0, 10, 3}; /* MAV_FRAME */
	float height_m = item.height_m != 0 ? item.height_m : 20;
	struct position place =
		item.north_m != 0 ? north(item.north_m) : (struct position){0};

	place.longitude += item.east_m * 1105 / 10;
	return (struct mavlink_mission_item_int){item.first, item.second,
		item.third, item.fourth, .x = place.latitude,
		.y = place.longitude,
		.z = item.level == HEIGHT_OF_0 ? 0 : height_m, .seq = number,
		.command = item.command, .target_system = 1,
		.target_component = COMPONENT_WALLET,
		.frame = frames[item.level], .autocontinue = !item.halts};
}

#endif
