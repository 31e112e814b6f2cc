/* pilot/autopilot/reports.c -- see reports.h. Offsets in payloads: common.xml.
 */
#include "reports.h"

#include <math.h>
#include <string.h>

#include "po/po.h"

enum { REQUEST_MS = 3000, BATTERY_LOW_PERCENT = 20, LEVEL_HEARTBEATS = 30 };

/* A rate is requested only if it is too low, because a ground station on the
 * same link may want a higher one. */
static const struct report_rate {
	uint32_t message;
	float interval_us;
	unsigned count_min; /* reports per REQUEST_MS */
} rates[REPORT_KINDS] = {
	[REPORT_POSITION] = {MAVLINK_GLOBAL_POSITION_INT, 250000, 5},
	[REPORT_LANDED] = {MAVLINK_EXTENDED_SYS_STATE, 500000, 5},
	[REPORT_ITEM] = {MAVLINK_MISSION_CURRENT, 500000, 2},
	[REPORT_BATTERY] = {MAVLINK_BATTERY_STATUS, 1000000, 1},
	[REPORT_HOME] = {MAVLINK_HOME_POSITION, 2000000, 1},
};

/* ArduCopter/mode.h: AUTO, BRAKE, LAND; RTL, SMART_RTL, AUTO_RTL. LOITER is no
 * hold: it descends if the throttle stick is down. */
static const struct flight_modes arducopter = {3, 17, 9, {6, 21, 27}};
/* ArduPlane/mode.h: AUTO, LOITER, QLAND; RTL, QRTL, AUTOLAND. */
static const struct flight_modes arduplane = {10, 12, 20, {11, 21, 26}};
/* px4_custom_mode.h: AUTO with MISSION, LOITER, LAND; RTL. */
static const struct flight_modes px4 = {0x04040000, 0x03040000, 0x06040000,
	{0x05040000, 0x05040000, 0x05040000}};

bool reports_is_fresh(time_ms at, time_ms now)
{
	return at != 0 && now - at <= REPORTS_SILENT_MS;
}

static enum flight_mode flight_mode_of(
	const struct flight_modes *modes, uint32_t mode)
{
	if (modes == NULL)
		return FLIGHT_PILOT;
	if (mode == modes->mission)
		return FLIGHT_MISSION;
	for (size_t i = 0; i < 3; i++) {
		if (mode == modes->returns[i])
			return FLIGHT_RETURNING;
	}
	return mode == modes->land ? FLIGHT_LANDING : FLIGHT_PILOT;
}

static void on_heartbeat(
	struct autopilot_reports *reports, const uint8_t *payload, time_ms now)
{
	/* MAV_TYPE: helicopters, and multicopters with 3 to 12 rotors. */
	static const uint8_t copters[] = {2, 3, 4, 13, 14, 15, 29, 35, 43};
	struct aircraft_status *status = &reports->status;
	bool is_armed = (payload[6] & MODE_ARMED) != 0;

	/* Parameters and battery may have changed since the last flight. */
	if (is_armed != status->is_armed) {
		parameters_refresh(&reports->parameters);
		status->is_battery_low = false;
	}
	if (reports->level_heartbeats > 0)
		reports->level_heartbeats--;

	reports->heartbeat_at = now;
	reports->mode = (uint32_t)mavlink_i32(payload);
	reports->is_copter =
		memchr(copters, payload[4], sizeof(copters)) != NULL;
	reports->autopilot = reports->parameters.autopilot = payload[5];
	if (reports->autopilot == AUTOPILOT_ARDUPILOT)
		reports->modes = reports->is_copter ? &arducopter : &arduplane;
	else
		reports->modes =
			reports->autopilot == AUTOPILOT_PX4 ? &px4 : NULL;

	status->is_armed = is_armed;
	status->is_failsafe = payload[7] >= MAV_STATE_CRITICAL;
}

static void on_position(
	struct autopilot_reports *reports, const uint8_t *payload)
{
	struct aircraft_status *status = &reports->status;

	status->position = (struct position){
		mavlink_i32(payload + 4), mavlink_i32(payload + 8)};
	status->height_m = mavlink_i32(payload + 16) / 1000.0;
	status->speed_m_s = hypot((int16_t)mavlink_u16(payload + 20),
				    (int16_t)mavlink_u16(payload + 22)) /
			    100;
	reports->home_m = mavlink_i32(payload + 12) / 1000.0 - status->height_m;
	reports->sink_m_s = (int16_t)mavlink_u16(payload + 24) / 100.0;
}

static void on_landed(
	struct autopilot_reports *reports, uint8_t landed, time_ms now)
{
	if (landed == LANDING && reports->status.landed != LANDING)
		reports->descent_since = now;
	reports->status.landed =
		landed <= LANDING ? (enum landed)landed : UNDEFINED;
}

static void on_item(
	struct autopilot_reports *reports, const uint8_t *payload, time_ms now)
{
	enum { STATE_PAUSED = 4, IN_MISSION_MODE = 1 };
	uint16_t item = mavlink_u16(payload);

	if (reports->modes == &arducopter && payload[4] == STATE_PAUSED &&
		payload[5] == IN_MISSION_MODE)
		reports->pauses++;
	else
		reports->pauses = 0;

	if (item == reports->status.item)
		return;
	reports->status.item = item;
	reports->item_since = now;
	reports->saw_item_begin =
		reports_is_fresh(reports->at[REPORT_ITEM], now);
}

/* A battery stays low until disarming: its voltage recovers under less load,
 * and the next report may be about another battery. */
static void on_battery(
	struct autopilot_reports *reports, const uint8_t *payload)
{
	enum { CHARGE_LOW = 2, CHARGE_FAILED = 5 };
	struct aircraft_status *status = &reports->status;

	if (payload[32] < 16)
		reports->parameters.batteries |= (uint16_t)(1 << payload[32]);
	if (payload[35] <= 100)
		reports->level_heartbeats = LEVEL_HEARTBEATS;

	if (!status->is_armed)
		status->is_battery_low = false;
	if (payload[35] <= BATTERY_LOW_PERCENT || /* 255: unknown */
		(payload[40] >= CHARGE_LOW && payload[40] <= CHARGE_FAILED))
		status->is_battery_low = true;
}

/* ---- parameters ---- */

static const struct speed_parameter {
	const struct flight_modes *modes;
	const char *name;
	double unit_m_s;
} speeds[] = {
	{&arducopter, "WPNAV_SPEED", 0.01},
	{&arducopter, "WP_SPD", 1}, /* its name since 4.7 */
	{&arduplane, "AIRSPEED_CRUISE", 1},
	{&px4, "MPC_XY_CRUISE", 1},
	{0},
};

static void on_parameter(
	struct autopilot_reports *reports, const uint8_t *payload)
{
	const char *name = (const char *)payload + 8;
	double value = mavlink_float(payload);

	parameters_read(&reports->parameters, payload);
	for (const struct speed_parameter *p = speeds; p->name != NULL; p++) {
		double speed = value * p->unit_m_s;

		if (strncmp(name, p->name, PARAMETER_NAME_SIZE) == 0 &&
			speed >= 0.1 && speed <= 100)
			reports->cruise_m_s = speed;
	}
}

/* ---- all reports ---- */

void reports_read(struct autopilot_reports *reports,
	const struct mavlink_frame *frame, time_ms now)
{
	const uint8_t *payload = frame->payload;

	if (frame->message == MAVLINK_HEARTBEAT)
		on_heartbeat(reports, payload, now);
	else if (frame->message == MAVLINK_GLOBAL_POSITION_INT)
		on_position(reports, payload);
	else if (frame->message == MAVLINK_EXTENDED_SYS_STATE)
		on_landed(reports, payload[1], now);
	else if (frame->message == MAVLINK_MISSION_CURRENT)
		on_item(reports, payload, now);
	else if (frame->message == MAVLINK_BATTERY_STATUS)
		on_battery(reports, payload);
	else if (frame->message == MAVLINK_PARAM_VALUE)
		on_parameter(reports, payload);
	else if (frame->message == MAVLINK_HOME_POSITION)
		reports->status.home = (struct position){
			mavlink_i32(payload), mavlink_i32(payload + 4)};

	for (size_t i = 0; i < REPORT_KINDS; i++) {
		if (rates[i].message == frame->message) {
			reports->at[i] = now;
			reports->counts[i]++;
		}
	}
}

static void request_missing(
	struct autopilot_reports *reports, struct autopilot_outbox *out)
{
	uint8_t system = reports->status.system;

	for (size_t i = 0; i < REPORT_KINDS; i++) {
		/* The first period is shorter. */
		if (reports->counts[i] <
			(reports->request_at == 0 ? 1 : rates[i].count_min))
			outbox_command(out, system, CMD_SET_MESSAGE_INTERVAL,
				(float)rates[i].message, rates[i].interval_us);
		reports->counts[i] = 0;
	}

	for (const struct speed_parameter *p = speeds; p->name != NULL; p++) {
		if (reports->cruise_m_s == 0 && p->modes == reports->modes)
			outbox_parameter(out, system, p->name);
	}
	if (reports->is_copter)
		parameters_request(&reports->parameters, out, system);
}

struct hold_fault reports_hold_fault(const struct autopilot_reports *reports)
{
	if (reports->modes == NULL || !reports->is_copter)
		return (struct hold_fault){"the aircraft's type",
			N_("--hold has no effect, because this is no copter "
			   "with ArduPilot or PX4. The pilot must wait for "
			   "each clearance.")};
	if (reports->level_heartbeats == 0)
		return (struct hold_fault){"the battery monitor",
			N_("--hold has no effect, because the autopilot "
			   "reports no battery level. Set up its battery "
			   "monitor.")};
	return parameters_fault(&reports->parameters);
}

void reports_step(struct autopilot_reports *reports,
	struct autopilot_outbox *out, time_ms now)
{
	struct aircraft_status *status = &reports->status;
	bool has_link = reports_is_fresh(reports->heartbeat_at, now);

	status->is_connected =
		has_link &&
		reports_is_fresh(reports->at[REPORT_POSITION], now) &&
		reports_is_fresh(reports->at[REPORT_LANDED], now);
	status->can_hold = reports_hold_fault(reports).name == NULL;
	status->mode = flight_mode_of(reports->modes, reports->mode);
	/* MAV_CMD_DO_PAUSE_CONTINUE leaves ArduCopter in AUTO. A single such
	 * report can also come at the start of that mode. */
	if (status->mode == FLIGHT_MISSION && status->is_armed &&
		reports->pauses > 1)
		status->mode = FLIGHT_PILOT;

	if (has_link && now >= reports->request_at) {
		request_missing(reports, out);
		reports->request_at = now + REQUEST_MS;
	}
}
