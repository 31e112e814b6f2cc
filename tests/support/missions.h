/* tests/support/missions.h -- mission items on a line to the north, 20 m high.
 */
#ifndef PERCH_TESTS_SUPPORT_MISSIONS_H
#define PERCH_TESTS_SUPPORT_MISSIONS_H

#include "mavlink/position.h"
#include "pilot/autopilot/outbox.h"

enum {
	NAV_WAYPOINT = 16,
	NAV_LOITER_UNLIM,
	NAV_RTL = 20,
	NAV_LAND,
	NAV_TAKEOFF,
	NAV_VTOL_TAKEOFF = 84,
	NAV_VTOL_LAND,
	NAV_GUIDED_ENABLE = 92,
	NAV_DELAY,
	NAV_PAYLOAD_PLACE,
	CONDITION_DISTANCE = 114,
	DO_JUMP = 177,
	DO_SPEED,
	DO_LAND_START = 189,
	DO_GRIPPER = 211,
	JUMP_TAG = 600,
	DO_JUMP_TAG,
	NAV_RALLY_POINT = 5100,
	DO_WINCH = 42600,
	NAV_SCRIPT_TIME = 42702,
};

struct planned {
	uint16_t command;
	int north_m; /* 0: no place */
	float first, second, third;
};

static inline struct position north(int metres)
{
	return (struct position){355494000 + 90 * metres, 1397798000};
}

/* Return MISSION_ITEM_INT for the wallet of system 1. */
static inline struct mavlink_mission_item_int item_report(
	struct planned item, uint16_t number)
{
	enum { FRAME_ABOVE_HOME = 3 };
	struct position place =
		item.north_m != 0 ? north(item.north_m) : (struct position){0};

	return (struct mavlink_mission_item_int){item.first, item.second,
		item.third, .x = place.latitude, .y = place.longitude, .z = 20,
		.seq = number, .command = item.command, .target_system = 1,
		.target_component = COMPONENT_WALLET,
		.frame = FRAME_ABOVE_HOME};
}

#endif
