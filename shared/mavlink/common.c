/* mavlink/common.c -- see common.h.
 */
#include "common.h"

#include <string.h>

enum { TYPE_ONBOARD = 18 };

struct mavlink_frame mavlink_heartbeat(void)
{
	struct mavlink_frame frame = {.message = MAVLINK_HEARTBEAT};

	frame.payload[4] = TYPE_ONBOARD;
	frame.payload[5] = AUTOPILOT_INVALID;
	frame.payload[7] = MAV_STATE_ACTIVE;
	frame.payload[8] = 3; /* protocol version */
	return frame;
}

struct mavlink_frame mavlink_text(enum mav_severity severity, const char *text)
{
	struct mavlink_frame frame = {.message = MAVLINK_STATUSTEXT};

	frame.payload[0] = (uint8_t)severity;
	memcpy(frame.payload + 1, text, strnlen(text, MAVLINK_TEXT_MAX));
	return frame;
}

struct mavlink_frame mavlink_command(uint8_t system, enum mav_cmd command,
	const float parameters[7], unsigned repeats)
{
	struct mavlink_frame frame = {.message = MAVLINK_COMMAND_LONG};

	for (size_t i = 0; i < 7; i++)
		mavlink_put_float(frame.payload + 4 * i, parameters[i]);
	mavlink_put_u16(frame.payload + 28, (uint16_t)command);
	frame.payload[30] = system;
	frame.payload[31] = COMPONENT_AUTOPILOT;
	frame.payload[32] = (uint8_t)repeats;
	return frame;
}
