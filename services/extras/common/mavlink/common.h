/* mavlink/common.h -- numbers of MAVLink's common.xml, and the messages that
 * both the controller and the wallet send.
 *
 * Each function returns a frame with its message and payload. The sender fills
 * in the head.
 */
#ifndef PERCH_MAVLINK_COMMON_H
#define PERCH_MAVLINK_COMMON_H

#include "mavlink/messages.h"

enum { COMPONENT_AUTOPILOT = 1, COMPONENT_ONBOARD = 191 };
enum { AUTOPILOT_ARDUPILOT = 3, AUTOPILOT_INVALID = 8, AUTOPILOT_PX4 = 12 };
enum { MODE_ARMED = 128 }; /* a flag in HEARTBEAT.base_mode */

enum mav_state {
	MAV_STATE_ACTIVE = 4,
	MAV_STATE_CRITICAL,
	MAV_STATE_EMERGENCY,
	MAV_STATE_FLIGHT_TERMINATION = 8,
};
enum mav_severity {
	SEVERITY_CRITICAL = 2,
	SEVERITY_WARNING = 4,
	SEVERITY_NOTICE,
	SEVERITY_INFO,
};
enum mav_result { ACCEPTED, TEMPORARILY_REJECTED, DENIED, IN_PROGRESS = 5 };
/* MAV_LANDED_STATE */
enum landed { UNDEFINED, ON_GROUND, IN_AIR, TAKEOFF, LANDING };

/* These are all commands that Perch sends. None arms or disarms. */
enum mav_cmd {
	CMD_SET_MODE = 176,
	CMD_CHANGE_SPEED = 178,
	CMD_SET_MISSION_CURRENT = 224,
	CMD_SET_MESSAGE_INTERVAL = 511,
	CMD_REQUEST_MESSAGE = 512,
};

/* The heartbeat of an onboard computer. That of a ground station would hide the
 * loss of the real one from the autopilot's failsafe. */
struct mavlink_frame mavlink_heartbeat(void);
/* STATUSTEXT with the first MAVLINK_TEXT_MAX bytes of a text. */
struct mavlink_frame mavlink_text(enum mav_severity severity, const char *text);
/* COMMAND_LONG for the autopilot of a system. repeats: how often it was sent
 * before. */
struct mavlink_frame mavlink_command(uint8_t system, enum mav_cmd command,
	const float parameters[7], unsigned repeats);

#endif
