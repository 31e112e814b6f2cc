/* tests/support/extras/tracked.h -- a tracker, and an autopilot whose reports a
 * test sets by hand.
 */
#ifndef PERCH_TESTS_SUPPORT_TRACKED_H
#define PERCH_TESTS_SUPPORT_TRACKED_H

#include "unit/unit.h"

#include <stdio.h>
#include <string.h>

#include "fly/pilot/autopilot/tracker.h"
#include "support/extras/missions.h"

enum { NOTHING = -1, AUTO = 3, LOITER = 5, RTL = 6, BRAKE = 17 };
enum { PLANE_AUTO = 10, PLANE_LOITER = 12, PLANE_GUIDED = 15, QRTL = 21 };
enum { SETTINGS_MAX = 12 };
enum { LIST_MISSION, LIST_FENCE, LIST_RALLY }; /* MAV_MISSION_TYPE */

static struct flight_tracker tracker;
static const struct aircraft_status *const status = &tracker.reports.status;
static time_ms now;
static struct test_copter {
	uint8_t mode, state, landed, item, percent, target, vtol_state;
	int north_m, height_m, speed_m_s;
	int ground_m; /* above the sea */
	time_ms booted_at;
	uint16_t count;
	int rally_count; /* 1 km apart; below 0: no answer */
	bool is_disarmed, is_plane, is_px4, is_paused;
	struct test_setting {
		const char *name;
		float value; /* below 0: no answer */
	} settings[SETTINGS_MAX];
	struct planned items[MISSION_ITEMS_MAX];
	struct planned fence[FENCE_POINTS_MAX];
	int fence_count; /* below 0: no answer */
	uint32_t fence_id;
	unsigned requests, lose_each;
	int ordered; /* the mode in the last command */
	int ordered_item, speed_type;
	unsigned speeds; /* commands that set the speed */
	char text[MAVLINK_TEXT_MAX + 1];
	char screen[2048]; /* all texts */
} copter;

static inline void feed(struct mavlink_frame frame)
{
	frame.system = frame.component = 1;
	tracker_read(&tracker, &frame, now);
}

#define FEED(name, ...)                                                        \
	feed(mavlink_pack_##name((struct mavlink_##name){__VA_ARGS__}))
#define assert_shown(part) assert_non_null(strstr(copter.text, part))

/* Return the setting of this name, or a free one. */
static inline struct test_setting *setting_of(const char *name)
{
	struct test_setting *at = copter.settings;

	while (at->name != NULL && strcmp(at->name, name) != 0)
		assert_true(++at < copter.settings + SETTINGS_MAX);
	return at;
}

/* Return a value as the guides set it. */
static inline float usual_value(const char *name)
{
	static const struct test_setting usual[] = {{"BATT_", 2},
		{"FS_GCS_", 1}, {"FS_OPTIONS", 8}, {"FS_LONG_ACTN", 1},
		{"Q_RTL_MODE", 1}, {"Q_GUIDED_MODE", 1}, {"RALLY_INCL_HOME", 1},
		{"AIRSPEED_CRUISE", 25}, {"COM_LOW_BAT_ACT", 3},
		{"NAV_DLL_ACT", 2}, {"FENCE_ALT_MAX_TP", 1}, {0}};

	for (const struct test_setting *at = usual; at->name != NULL; at++) {
		if (strncmp(name, at->name, strlen(at->name)) == 0)
			return at->value;
	}
	return strcmp(name, "MIS_OPTIONS") == 0 && !copter.is_plane ? 4 : 0;
}

static inline void send_parameter(const char *name)
{
	enum { TYPE_INT32 = 6, TYPE_REAL32 = 9 };
	const struct test_setting *own = setting_of(name);
	float value = own->name != NULL ? own->value : usual_value(name);
	struct mavlink_param_value report = {value, .param_type = TYPE_REAL32};

	if (copter.is_px4 && strcmp(name, "COM_FAIL_ACT_T") != 0) {
		memcpy(&report.param_value, &(int32_t){(int32_t)value},
			sizeof(value));
		report.param_type = TYPE_INT32;
	}
	memcpy(report.param_id, name, strlen(name));
	if (value >= 0)
		feed(mavlink_pack_param_value(report));
}

static inline void set_parameter(const char *name, float value)
{
	*setting_of(name) = (struct test_setting){name, value};
	send_parameter(name);
}

static inline void on_text(struct mavlink_statustext line)
{
	size_t used = strlen(copter.screen);

	memcpy(copter.text, line.text, sizeof(line.text));
	snprintf(copter.screen + used, sizeof(copter.screen) - used, "%s\n",
		copter.text);
}

static inline void on_command(struct mavlink_command_long order)
{
	if (order.command == CMD_SET_MODE)
		copter.ordered = (int)order.param2;
	if (order.command == CMD_SET_MISSION_CURRENT)
		copter.ordered_item = (int)order.param1;
	if (order.command == CMD_CHANGE_SPEED) {
		copter.speeds++;
		copter.speed_type = (int)order.param1;
	}
}

static inline void on_read(struct mavlink_param_request_read request)
{
	char name[sizeof(request.param_id) + 1] = "";

	memcpy(name, request.param_id, sizeof(request.param_id));
	send_parameter(name);
}

static inline void on_list(struct mavlink_mission_request_list request)
{
	int count = request.mission_type == LIST_MISSION ? copter.count
		    : request.mission_type == LIST_FENCE ? copter.fence_count
							 : copter.rally_count;

	if (count >= 0)
		FEED(mission_count, (uint16_t)count, 1, copter.target,
			request.mission_type);
}

static inline void on_request(struct mavlink_mission_request_int request)
{
	struct planned rally = {NAV_RALLY_POINT, 1000 * (request.seq + 1)};
	struct mavlink_mission_item_int item = item_report(
		request.mission_type == LIST_MISSION ? copter.items[request.seq]
		: request.mission_type == LIST_FENCE ? copter.fence[request.seq]
						     : rally,
		request.seq);

	item.mission_type = request.mission_type;
	feed(mavlink_pack_mission_item_int(item));
	feed(mavlink_pack_mission_item_int(item)); /* a late copy */
}

static inline void answer(const struct mavlink_frame *frame)
{
	if (frame->message == MAVLINK_STATUSTEXT)
		on_text(mavlink_unpack_statustext(frame));
	if (frame->message == MAVLINK_COMMAND_LONG)
		on_command(mavlink_unpack_command_long(frame));
	if (frame->message == MAVLINK_PARAM_REQUEST_READ)
		on_read(mavlink_unpack_param_request_read(frame));

	if (copter.lose_each != 0 && ++copter.requests % copter.lose_each == 0)
		return;
	if (frame->message == MAVLINK_MISSION_REQUEST_LIST)
		on_list(mavlink_unpack_mission_request_list(frame));
	if (frame->message == MAVLINK_MISSION_REQUEST_INT)
		on_request(mavlink_unpack_mission_request_int(frame));
}

static inline int step(void)
{
	copter.ordered = NOTHING;
	do {
		for (size_t i = 0; i < tracker.out.frame_count; i++)
			answer(&tracker.out.frames[i]);
		tracker.out.frame_count = 0;
		tracker_step(&tracker, now);
	} while (tracker.out.frame_count > 0);
	return copter.ordered;
}

static inline void beat(void)
{
	FEED(heartbeat, copter.mode, copter.is_plane ? 1 : 2,
		copter.is_px4 ? AUTOPILOT_PX4 : AUTOPILOT_ARDUPILOT,
		copter.is_disarmed ? 0 : MODE_ARMED, copter.state);
}

static inline void send_position(time_ms made_at)
{
	FEED(global_position_int, (uint32_t)(made_at - copter.booted_at),
		north(copter.north_m).latitude, north(0).longitude,
		.alt = (copter.ground_m + copter.height_m) * 1000,
		.relative_alt = copter.height_m * 1000,
		.vx = (int16_t)(copter.speed_m_s * 100),
		.vz = copter.landed == LANDING ? 100 : 0);
}

/* Send all reports each second. Stop at an order, and return its mode. */
static inline int run(int seconds)
{
	do {
		now += 1000;
		beat();
		send_position(now);
		FEED(extended_sys_state, copter.vtol_state, copter.landed);
		FEED(mission_current, copter.item, copter.count,
			copter.is_paused ? 4 : 3, copter.mode == AUTO,
			.fence_id = copter.fence_id);
		FEED(battery_status,
			.battery_remaining = (int8_t)copter.percent);
	} while (step() == NOTHING && --seconds > 0);
	return copter.ordered;
}

#define assert_no_order(seconds) assert_int_equal(run(seconds), NOTHING)

static inline void accept_order(void)
{
	FEED(command_ack, CMD_SET_MODE, .target_system = 1, COMPONENT_WALLET);
}

static inline void obey(uint8_t mode)
{
	assert_int_equal(run(1), mode);
	accept_order();
	copter.mode = mode;
	assert_no_order(1);
}

static inline void clear(size_t leg, enum leg_end end, int seconds)
{
	tracker_clear(&tracker, status->mission.generation, leg, end,
		seconds == 0 ? 0 : now + seconds * 1000, now);
}

/* Begin with a disarmed aircraft at north(0), which has sent nothing yet. */
static inline void park(enum airframe airframe)
{
	bool is_plane = airframe == ARDUPLANE || airframe == PX4_PLANE;

	now = 1;
	tracker = (struct flight_tracker){.may_hold = true};
	copter = (struct test_copter){is_plane ? PLANE_AUTO : AUTO,
		MAV_STATE_ACTIVE, ON_GROUND, 1, 90, COMPONENT_WALLET,
		VTOL_ON_ROTORS, .is_disarmed = true, .is_plane = is_plane,
		.is_px4 = (airframe & ARDUPILOT) == 0, .count = 3,
		.items = {{0}, {NAV_TAKEOFF}, {NAV_LAND, 2000}}};
}

/* Replace the items behind the first take-off. */
#define PLAN(...)                                                              \
	do {                                                                   \
		const struct planned items[] = {__VA_ARGS__};                  \
		memcpy(copter.items + 2, items, sizeof(items));                \
		copter.count = 2 + sizeof(items) / sizeof(*items);             \
	} while (0)

#endif
