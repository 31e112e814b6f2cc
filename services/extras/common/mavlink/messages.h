/* mavlink/messages.h -- the MAVLink messages that Perch uses, as structs.
 *
 * Names and units are those of common.xml. Each row of MAVLINK_MESSAGES
 * declares a struct and two functions, for example:
 *
 *   struct mavlink_heartbeat
 *   struct mavlink_frame mavlink_pack_heartbeat(struct mavlink_heartbeat)
 *   struct mavlink_heartbeat mavlink_unpack_heartbeat(const struct
 *           mavlink_frame *)
 *
 * A packed frame has its message and payload; the sender fills in the head.
 * CHECK fails if a frame is unpacked as another message. A text that fills its
 * field has no final zero.
 */
#ifndef PERCH_MAVLINK_MESSAGES_H
#define PERCH_MAVLINK_MESSAGES_H

#include "mavlink/mavlink.h"

/* clang-format off */
/* The names, the payload's size in version 1, and CRC_EXTRA. */
#define MAVLINK_MESSAGES(X) \
	X(HEARTBEAT, heartbeat, 9, 50) \
	X(PARAM_REQUEST_READ, param_request_read, 20, 214) \
	X(PARAM_VALUE, param_value, 25, 220) \
	X(GLOBAL_POSITION_INT, global_position_int, 28, 104) \
	X(MISSION_SET_CURRENT, mission_set_current, 4, 28) \
	X(MISSION_CURRENT, mission_current, 2, 28) \
	X(MISSION_REQUEST_LIST, mission_request_list, 2, 132) \
	X(MISSION_COUNT, mission_count, 4, 221) \
	X(MISSION_ACK, mission_ack, 3, 153) \
	X(MISSION_REQUEST_INT, mission_request_int, 4, 196) \
	X(MISSION_ITEM_INT, mission_item_int, 37, 38) \
	X(COMMAND_LONG, command_long, 33, 152) \
	X(COMMAND_ACK, command_ack, 3, 143) \
	X(BATTERY_STATUS, battery_status, 36, 154) \
	X(HOME_POSITION, home_position, 52, 104) \
	X(EXTENDED_SYS_STATE, extended_sys_state, 2, 130) \
	X(STATUSTEXT, statustext, 51, 83)

/* The fields in their order on the wire. F: a number; A: an array. */
#define MAVLINK_TARGET(F) F(uint8_t, target_system) F(uint8_t, target_component)
#define MAVLINK_HEARTBEAT_FIELDS(F, A) \
	F(uint32_t, custom_mode) F(uint8_t, type) F(uint8_t, autopilot) \
	F(uint8_t, base_mode) F(uint8_t, system_status) \
	F(uint8_t, mavlink_version)
#define MAVLINK_PARAM_REQUEST_READ_FIELDS(F, A) \
	F(int16_t, param_index) MAVLINK_TARGET(F) A(char, param_id, 16)
#define MAVLINK_PARAM_VALUE_FIELDS(F, A) \
	F(float, param_value) F(uint16_t, param_count) \
	F(uint16_t, param_index) A(char, param_id, 16) F(uint8_t, param_type)
#define MAVLINK_GLOBAL_POSITION_INT_FIELDS(F, A) \
	F(uint32_t, time_boot_ms) F(int32_t, lat) F(int32_t, lon) \
	F(int32_t, alt) F(int32_t, relative_alt) F(int16_t, vx) F(int16_t, vy) \
	F(int16_t, vz) F(uint16_t, hdg)
#define MAVLINK_MISSION_SET_CURRENT_FIELDS(F, A) \
	F(uint16_t, seq) MAVLINK_TARGET(F)
#define MAVLINK_MISSION_CURRENT_FIELDS(F, A) \
	F(uint16_t, seq) F(uint16_t, total) F(uint8_t, mission_state) \
	F(uint8_t, mission_mode) F(uint32_t, mission_id) F(uint32_t, fence_id) \
	F(uint32_t, rally_points_id)
#define MAVLINK_MISSION_REQUEST_LIST_FIELDS(F, A) \
	MAVLINK_TARGET(F) F(uint8_t, mission_type)
#define MAVLINK_MISSION_COUNT_FIELDS(F, A) \
	F(uint16_t, count) MAVLINK_TARGET(F) F(uint8_t, mission_type)
#define MAVLINK_MISSION_ACK_FIELDS(F, A) \
	MAVLINK_TARGET(F) F(uint8_t, type) F(uint8_t, mission_type)
#define MAVLINK_MISSION_REQUEST_INT_FIELDS(F, A) \
	F(uint16_t, seq) MAVLINK_TARGET(F) F(uint8_t, mission_type)
#define MAVLINK_MISSION_ITEM_INT_FIELDS(F, A) \
	F(float, param1) F(float, param2) F(float, param3) F(float, param4) \
	F(int32_t, x) F(int32_t, y) F(float, z) F(uint16_t, seq) \
	F(uint16_t, command) MAVLINK_TARGET(F) F(uint8_t, frame) \
	F(uint8_t, current) F(uint8_t, autocontinue) F(uint8_t, mission_type)
#define MAVLINK_COMMAND_LONG_FIELDS(F, A) \
	F(float, param1) F(float, param2) F(float, param3) F(float, param4) \
	F(float, param5) F(float, param6) F(float, param7) \
	F(uint16_t, command) MAVLINK_TARGET(F) F(uint8_t, confirmation)
#define MAVLINK_COMMAND_ACK_FIELDS(F, A) \
	F(uint16_t, command) F(uint8_t, result) F(uint8_t, progress) \
	F(int32_t, result_param2) MAVLINK_TARGET(F)
#define MAVLINK_BATTERY_STATUS_FIELDS(F, A) \
	F(int32_t, current_consumed) F(int32_t, energy_consumed) \
	F(int16_t, temperature) A(uint16_t, voltages, 10) \
	F(int16_t, current_battery) F(uint8_t, id) \
	F(uint8_t, battery_function) F(uint8_t, type) \
	F(int8_t, battery_remaining) F(int32_t, time_remaining) \
	F(uint8_t, charge_state) A(uint16_t, voltages_ext, 4) F(uint8_t, mode) \
	F(uint32_t, fault_bitmask)
#define MAVLINK_HOME_POSITION_FIELDS(F, A) \
	F(int32_t, latitude) F(int32_t, longitude) F(int32_t, altitude) \
	F(float, x) F(float, y) F(float, z) A(float, q, 4) \
	F(float, approach_x) F(float, approach_y) F(float, approach_z) \
	F(uint64_t, time_usec)
#define MAVLINK_EXTENDED_SYS_STATE_FIELDS(F, A) \
	F(uint8_t, vtol_state) F(uint8_t, landed_state)
#define MAVLINK_STATUSTEXT_FIELDS(F, A) \
	F(uint8_t, severity) A(char, text, 50) F(uint16_t, id) \
	F(uint8_t, chunk_seq)
/* clang-format on */

#define MAVLINK_FIELD(type, name) type name;
#define MAVLINK_ARRAY(type, name, count) type name[count];
#define MAVLINK_DECLARE(NAME, name, size, extra)                               \
	struct mavlink_##name {                                                \
		MAVLINK_##NAME##_FIELDS(MAVLINK_FIELD, MAVLINK_ARRAY)          \
	};                                                                     \
	struct mavlink_frame mavlink_pack_##name(                              \
		struct mavlink_##name fields);                                 \
	struct mavlink_##name mavlink_unpack_##name(                           \
		const struct mavlink_frame *frame);
MAVLINK_MESSAGES(MAVLINK_DECLARE)

#endif
