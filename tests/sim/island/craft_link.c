/* sim/island/craft_link.c -- the MAVLink of craft.h. */
#include "craft.h"

#include <math.h>
#include <string.h>

enum { SYSTEM = 1, LIST_MISSION = 0, LIST_RALLY = 2, PLANE_GUIDED = 15 };

/* By is_plane and enum craft_mode. */
static const uint32_t mode_numbers[2][CRAFT_MODES] = {
	{0, 3, 17, 6, 27, 9, 4, 5}, {5, 10, 12, 21, 21, 20, 19, 18}};

static size_t add_heads(struct mavlink_frame *frames, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		frames[i].version = 2;
		frames[i].system = SYSTEM;
		frames[i].component = COMPONENT_AUTOPILOT;
	}
	return count;
}

/* ---- telemetry ---- */

static struct mavlink_frame heartbeat_of(const struct craft *craft)
{
	enum { FIXED_WING = 1, QUADROTOR, STANDBY };

	return mavlink_pack_heartbeat((struct mavlink_heartbeat){
		.custom_mode =
			craft->mode == CRAFT_HOLD && craft->hovers
				? PLANE_GUIDED
				: mode_numbers[craft->is_plane][craft->mode],
		.type = craft->is_plane ? FIXED_WING : QUADROTOR,
		.autopilot = AUTOPILOT_ARDUPILOT,
		.base_mode = craft->is_armed ? MODE_ARMED | 1 : 1,
		.system_status = craft->is_failsafe ? MAV_STATE_CRITICAL
				 : craft->landed == ON_GROUND
					 ? STANDBY
					 : MAV_STATE_ACTIVE,
		.mavlink_version = 3});
}

/* Return how far gusts have pushed a hovering aircraft at this second. In a
 * wind of 8 m/s, that is up to 0.5 m for a copter, and 3 m for a QuadPlane. */
static struct spot sway_of(const struct craft *craft, int second)
{
	double seconds = (craft->is_plane ? 3 : 0.5) / 8;

	if (craft->mode != CRAFT_HOLD || craft->landed == ON_GROUND ||
		craft->speed_m_s > 0)
		return (struct spot){0};
	return spot_add((struct spot){0},
		seconds * sin(0.5 * second) * sin(0.13 * second), craft->wind);
}

static struct mavlink_frame position_of(const struct craft *craft)
{
	struct spot sway = sway_of(craft, craft->uptime_s);
	struct position at =
		spot_position(spot_add(craft_estimate(craft), 1, sway));
	struct spot m_s = spot_add(
		spot_add(sway, -1, sway_of(craft, craft->uptime_s - 1)),
		craft->speed_m_s, craft->heading);
	double above_sea_m =
		craft_ground_m(craft, craft->place) + craft->height_m;

	return mavlink_pack_global_position_int((
		struct mavlink_global_position_int){
		.time_boot_ms = 1000 * (uint32_t)craft->uptime_s,
		.lat = at.latitude,
		.lon = at.longitude,
		.alt = (int32_t)(1000 * above_sea_m),
		.relative_alt =
			(int32_t)(1000 * (above_sea_m - craft_ground_m(craft,
								craft->home))),
		.vx = (int16_t)(100 * m_s.north),
		.vy = (int16_t)(100 * m_s.east),
		.vz = (int16_t)(100 * craft->sink_m_s)});
}

static struct mavlink_frame state_of(const struct craft *craft)
{
	enum { ON_ROTORS = 3, ON_WING, WING_M_S = 17 };
	struct spot airspeed =
		spot_add(craft->wind, -craft->speed_m_s, craft->heading);
	bool is_on_wing =
		craft->is_plane && (spot_length(airspeed) > WING_M_S ||
					   craft->mode == CRAFT_MANUAL);

	return mavlink_pack_extended_sys_state((
		struct mavlink_extended_sys_state){
		is_on_wing ? ON_WING : ON_ROTORS, (uint8_t)craft->landed});
}

size_t craft_report(
	struct craft *craft, struct mavlink_frame out[CRAFT_REPORTS_MAX])
{
	struct position home = spot_position(craft->home);
	size_t count = 0;

	out[count++] = heartbeat_of(craft);
	out[count++] = position_of(craft);
	out[count++] = state_of(craft);
	out[count++] = mavlink_pack_mission_current(
		(struct mavlink_mission_current){.seq = (uint16_t)craft->item,
			.total = (uint16_t)(craft->item_count - 1)});

	if (craft->uptime_s % 2 == 0)
		out[count++] = mavlink_pack_battery_status(
			(struct mavlink_battery_status){
				.battery_remaining =
					(int8_t)craft_battery_percent(craft)});
	else
		out[count++] = mavlink_pack_home_position(
			(struct mavlink_home_position){
				home.latitude, home.longitude});

	if (craft->has_new_mission)
		out[count++] =
			mavlink_text(SEVERITY_INFO, "Flight plan received");
	craft->has_new_mission = false;
	return add_heads(out, count);
}

/* ---- parameters ---- */

/* These are set as the guides say. Any other one is 0. */
static size_t answer_parameter(const struct craft *craft,
	struct mavlink_frame *out, const struct mavlink_frame *frame)
{
	enum { COPTER = 1, PLANE, BOTH, TYPE_REAL32 = 9 };
	const struct {
		const char *name;
		int kinds;
		double value;
	} all[] = {
		{"WPNAV_SPEED", COPTER, 100 * craft->cruise_m_s},
		{"AIRSPEED_CRUISE", PLANE, craft->cruise_m_s},
		{"RALLY_INCL_HOME", BOTH, 1},
		{"MIS_OPTIONS", BOTH, craft->is_plane ? 0 : 4},
		{"BATT_FS_LOW_ACT", BOTH, craft->is_plane ? 1 : 2},
		{"BATT_FS_CRT_ACT", BOTH, craft->is_plane ? 4 : 1},
		{"BATT_LOW_VOLT", BOTH, 21},
		{"Q_GUIDED_MODE", PLANE, 1},
		{"FS_THR_ENABLE", COPTER, 1},
		{"FS_GCS_ENABLE", COPTER, 1},
		{"FS_GCS_TIMEOUT", COPTER, CRAFT_LINK_TIMEOUT_S},
		{"FS_GCS_ENABL", PLANE, 1},
		{"FS_LONG_ACTN", PLANE, 1},
		{"FS_LONG_TIMEOUT", PLANE, CRAFT_LINK_TIMEOUT_S},
		{"FENCE_ACTION", BOTH, 1},
		{"FS_OPTIONS", COPTER, 8},
		{"Q_ENABLE", PLANE, 1},
		{"Q_RTL_MODE", PLANE, 1},
		{"WP_LOITER_RAD", PLANE, 60},
	};
	struct mavlink_param_request_read asked =
		mavlink_unpack_param_request_read(frame);
	struct mavlink_param_value answer = {.param_type = TYPE_REAL32};

	for (size_t i = 0; i < sizeof(all) / sizeof(*all); i++) {
		if ((all[i].kinds & (craft->is_plane ? PLANE : COPTER)) != 0 &&
			strncmp(all[i].name, asked.param_id,
				sizeof(asked.param_id)) == 0)
			answer.param_value = (float)all[i].value;
	}
	memcpy(answer.param_id, asked.param_id, sizeof(asked.param_id));
	*out = mavlink_pack_param_value(answer);
	return 1;
}

/* ---- missions and rally points ---- */

static uint16_t count_of(const struct craft *craft, uint8_t list)
{
	return list == LIST_MISSION ? (uint16_t)craft->item_count
				    : list == LIST_RALLY && craft->has_rally;
}

static size_t answer_list(const struct craft *craft, struct mavlink_frame *out,
	const struct mavlink_frame *frame)
{
	uint8_t list = mavlink_unpack_mission_request_list(frame).mission_type;

	*out = mavlink_pack_mission_count((struct mavlink_mission_count){
		count_of(craft, list), frame->system, frame->component, list});
	return 1;
}

static size_t answer_item(const struct craft *craft, struct mavlink_frame *out,
	const struct mavlink_frame *frame)
{
	enum { ABOVE_HOME = 3, RALLY_POINT = 5100 };
	/* MAV_CMD, by is_plane and the item's kind. */
	static const uint16_t commands[2][CRAFT_LAND_START + 1] = {
		{16, 22, 21, 93, 189}, {16, 84, 85, 93, 189}};
	struct mavlink_mission_request_int asked =
		mavlink_unpack_mission_request_int(frame);
	bool is_rally = asked.mission_type == LIST_RALLY;

	if (asked.seq >= count_of(craft, asked.mission_type))
		return 0;

	const struct craft_item *item = &craft->items[asked.seq];
	struct position at = {0};
	if (item->kind == CRAFT_WAYPOINT || item->kind == CRAFT_LANDING)
		at = spot_position(is_rally ? craft->rally : item->place);
	double rise_m = craft_ground_m(craft, item->place) - craft->base_m;

	*out = mavlink_pack_mission_item_int((struct mavlink_mission_item_int){
		.param1 = (float)item->seconds,
		.x = at.latitude,
		.y = at.longitude,
		.z = (float)(item->height_m + rise_m),
		.seq = asked.seq,
		.command = is_rally ? RALLY_POINT
				    : commands[craft->is_plane][item->kind],
		.target_system = frame->system,
		.target_component = frame->component,
		.frame = ABOVE_HOME,
		.autocontinue = 1,
		.mission_type = asked.mission_type});
	return 1;
}

/* ---- commands ---- */

static bool set_mode(struct craft *craft, uint32_t number)
{
	craft->hovers = craft->is_plane && number == PLANE_GUIDED;
	if (craft->hovers)
		number = mode_numbers[true][CRAFT_HOLD];

	for (enum craft_mode mode = 0; mode < CRAFT_MODES; mode++) {
		if (mode_numbers[craft->is_plane][mode] == number) {
			craft_set_mode(craft, mode);
			return true;
		}
	}
	return false;
}

/* The rates of the reports are fixed. */
static size_t answer_command(struct craft *craft, struct mavlink_frame *out,
	const struct mavlink_frame *frame)
{
	struct mavlink_command_long order = mavlink_unpack_command_long(frame);
	struct mavlink_command_ack ack = {order.command, ACCEPTED,
		.target_system = frame->system,
		.target_component = frame->component};

	if (order.command == CMD_SET_MESSAGE_INTERVAL)
		return 0;
	if (order.command == CMD_SET_MODE &&
		!set_mode(craft, (uint32_t)order.param2))
		ack.result = DENIED;
	if (order.command == CMD_SET_MISSION_CURRENT &&
		(size_t)order.param1 < craft->item_count)
		craft_set_item(craft, (size_t)order.param1);

	out[0] = mavlink_pack_command_ack(ack);
	out[1] = heartbeat_of(craft);
	return order.command == CMD_REQUEST_MESSAGE ? 2 : 1;
}

size_t craft_answer(struct craft *craft,
	struct mavlink_frame out[CRAFT_ANSWERS_MAX],
	const struct mavlink_frame *frame)
{
	size_t count = 0;

	if (frame->message == MAVLINK_PARAM_REQUEST_READ)
		count = answer_parameter(craft, out, frame);
	else if (frame->message == MAVLINK_MISSION_REQUEST_LIST)
		count = answer_list(craft, out, frame);
	else if (frame->message == MAVLINK_MISSION_REQUEST_INT)
		count = answer_item(craft, out, frame);
	else if (frame->message == MAVLINK_COMMAND_LONG)
		count = answer_command(craft, out, frame);
	return add_heads(out, count);
}
