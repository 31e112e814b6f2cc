/* tests/support/missions.h -- mission items on a line to the north, 20 m high.
 */
#ifndef PERCH_TESTS_SUPPORT_MISSIONS_H
#define PERCH_TESTS_SUPPORT_MISSIONS_H

#include "mavlink/position.h"
#include "pilot/autopilot/outbox.h"

enum {
	NAV_WAYPOINT = 16,
	NAV_RTL = 20,
	NAV_LAND,
	NAV_TAKEOFF,
	NAV_VTOL_TAKEOFF = 84,
	NAV_VTOL_LAND,
	NAV_DELAY = 93,
	DO_JUMP = 177,
	DO_SPEED,
	DO_LAND_START = 189,
	JUMP_TAG = 600,
	DO_JUMP_TAG,
};

struct planned {
	uint16_t command;
	int north_m; /* 0: no place */
	float first, second;
};

static inline struct position north(int metres)
{
	return (struct position){355494000 + 90 * metres, 1397798000};
}

/* Return MISSION_ITEM_INT for the wallet of system 1. */
static inline struct mavlink_frame item_frame(
	struct planned item, uint16_t number)
{
	struct mavlink_frame frame = {.message = MAVLINK_MISSION_ITEM_INT,
		.payload = {[32] = 1, COMPONENT_WALLET, 3}};

	mavlink_put_float(frame.payload, item.first);
	mavlink_put_float(frame.payload + 4, item.second);
	if (item.north_m != 0) {
		mavlink_put_i32(
			frame.payload + 16, north(item.north_m).latitude);
		mavlink_put_i32(frame.payload + 20, north(0).longitude);
	}
	mavlink_put_float(frame.payload + 24, 20);
	mavlink_put_u16(frame.payload + 28, number);
	mavlink_put_u16(frame.payload + 30, item.command);
	return frame;
}

#endif
