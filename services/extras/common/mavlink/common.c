/* mavlink/common.c -- see common.h.
 */
#include "common.h"

#include <string.h>

enum { TYPE_ONBOARD = 18 };

struct mavlink_frame mavlink_heartbeat(void)
{
	return mavlink_pack_heartbeat((struct mavlink_heartbeat){
		.type = TYPE_ONBOARD,
		.autopilot = AUTOPILOT_INVALID,
		.system_status = MAV_STATE_ACTIVE,
		.mavlink_version = 3,
	});
}

struct mavlink_frame mavlink_text(enum mav_severity severity, const char *text)
{
	struct mavlink_statustext line = {.severity = (uint8_t)severity};

	memcpy(line.text, text, strnlen(text, sizeof(line.text)));
	return mavlink_pack_statustext(line);
}

struct mavlink_frame mavlink_command(uint8_t system, enum mav_cmd command,
	const float parameters[7], unsigned repeats)
{
	return mavlink_pack_command_long((struct mavlink_command_long){
		.param1 = parameters[0],
		.param2 = parameters[1],
		.param3 = parameters[2],
		.param4 = parameters[3],
		.param5 = parameters[4],
		.param6 = parameters[5],
		.param7 = parameters[6],
		.command = (uint16_t)command,
		.target_system = system,
		.target_component = COMPONENT_AUTOPILOT,
		.confirmation = (uint8_t)repeats,
	});
}
