/* fly/pilot/autopilot/reports.c -- see reports.h.
 */
#include "reports.h"

#include <math.h>
#include <string.h>

enum { RATE_S = 3, BATTERY_LOW_PERCENT = 20, LEVEL_HEARTBEATS = 30 };

/* A rate is requested only if it is too low, because a ground station on the
 * same link may want a higher one. */
static const struct report_rate {
	uint32_t message;
	float interval_us;
	unsigned count_min; /* reports in RATE_S */
} rates[REPORT_KINDS] = {
	[REPORT_POSITION] = {MAVLINK_GLOBAL_POSITION_INT, 250000, 5},
	[REPORT_LANDED] = {MAVLINK_EXTENDED_SYS_STATE, 500000, 5},
	[REPORT_ITEM] = {MAVLINK_MISSION_CURRENT, 500000, 2},
	[REPORT_BATTERY] = {MAVLINK_BATTERY_STATUS, 1000000, 1},
	[REPORT_HOME] = {MAVLINK_HOME_POSITION, 2000000, 1},
};

/* ArduCopter/mode.h: AUTO, BRAKE, LAND; RTL, SMART_RTL, AUTO_RTL. LOITER is no
 * hold: it descends if the throttle stick is down. */
static const struct flight_modes arducopter = {
	3, 17, {9, 9}, {6, 21, ARDUCOPTER_AUTO_RTL}};
/* ArduPlane/mode.h. Mission: AUTO. Hold: LOITER. Landings: QLAND,
 * LOITER_ALT_QLAND. Returns: RTL, QRTL, AUTOLAND. */
static const struct flight_modes arduplane = {10, 12, {20, 25}, {11, 21, 26}};
/* px4_custom_mode.h: AUTO with MISSION, LOITER, LAND; RTL. */
static const struct flight_modes px4 = {0x04040000, 0x03040000,
	{0x06040000, 0x06040000}, {0x05040000, 0x05040000, 0x05040000}};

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
	return mode == modes->lands[0] || mode == modes->lands[1]
		       ? FLIGHT_LANDING
		       : FLIGHT_PILOT;
}

bool reports_has_wing(const struct autopilot_reports *reports)
{
	return (reports->parameters.airframe & (ARDUPLANE | PX4_PLANE)) != 0;
}

static enum airframe airframe_of(struct mavlink_heartbeat beat)
{
	/* MAV_TYPE: helicopters and multicopters; planes and VTOLs. */
	static const uint8_t copters[] = {2, 3, 4, 13, 14, 15, 29, 35, 43};
	static const uint8_t planes[] = {1, 19, 20, 21, 22, 23, 24, 25};
	bool is_px4 = beat.autopilot == AUTOPILOT_PX4;

	if (!is_px4 && beat.autopilot != AUTOPILOT_ARDUPILOT)
		return AIRFRAME_OTHER;
	if (memchr(copters, beat.type, sizeof(copters)) != NULL)
		return is_px4 ? PX4_COPTER : ARDUCOPTER;
	if (memchr(planes, beat.type, sizeof(planes)) != NULL)
		return is_px4 ? PX4_PLANE : ARDUPLANE;
	return AIRFRAME_OTHER;
}

static void on_heartbeat(struct autopilot_reports *reports,
	struct mavlink_heartbeat beat, time_ms now)
{
	struct aircraft_status *status = &reports->status;
	bool is_armed = (beat.base_mode & MODE_ARMED) != 0;
	enum airframe airframe = airframe_of(beat);

	if (reports->heartbeat_at == 0 ||
		airframe != reports->parameters.airframe) {
		reports->parameters = (struct autopilot_parameters){airframe};
		reports->autopilot = beat.autopilot;
		reports->modes = airframe == ARDUCOPTER            ? &arducopter
				 : airframe == ARDUPLANE           ? &arduplane
				 : beat.autopilot == AUTOPILOT_PX4 ? &px4
								   : NULL;
		reports->revision++;
	}

	/* Parameters and battery may have changed since the last flight. */
	if (is_armed != status->is_armed) {
		parameters_refresh(&reports->parameters);
		status->is_battery_low = false;
		reports->revision++;
	}
	if (reports->level_heartbeats > 0 && --reports->level_heartbeats == 0)
		reports->revision++;

	reports->heartbeat_at = now;
	reports->mode = beat.custom_mode;
	status->is_armed = is_armed;
	status->is_failsafe = beat.system_status >= MAV_STATE_CRITICAL;
}

/* Follow the autopilot's clock, and return true if it has begun again. A late
 * frame has an odd time, too, so only a series of such frames counts. After a
 * restart the clock shows less than the silence has lasted, or far less than
 * before. The unsigned arithmetic covers its wrap after 49 days. */
static bool note_boot_time(struct boot_clock *clock, uint32_t ms, time_ms now)
{
	enum { JITTER_MS = 2000, DRIFT_PART = 1000, SERIES_MS = 1000 };
	time_ms gap = now - clock->at, slack = JITTER_MS + gap / DRIFT_PART;
	int32_t lead = (int32_t)(ms - clock->ms - (uint32_t)gap);
	bool is_odd = clock->ms != 0 && (lead > slack || lead < -slack);
	bool has_restarted = is_odd && (ms <= gap || ms < clock->ms / 2);

	if (is_odd && clock->odd_since == 0)
		clock->odd_since = now;
	if (is_odd && now - clock->odd_since < SERIES_MS)
		return false;

	*clock = (struct boot_clock){ms, now};
	return has_restarted;
}

static void on_position(struct autopilot_reports *reports,
	struct mavlink_global_position_int report, time_ms now)
{
	struct aircraft_status *status = &reports->status;
	struct position position = {report.lat, report.lon};

	if (note_boot_time(&reports->boot, report.time_boot_ms, now)) {
		status->restarts++;
		parameters_refresh(&reports->parameters);
	}
	if (position_is_valid(position) != position_is_valid(status->position))
		reports->revision++;

	status->position = position;
	status->height_m = report.relative_alt / 1000.0;
	status->north_m_s = report.vx / 100.0;
	status->east_m_s = report.vy / 100.0;
	status->sink_m_s = report.vz / 100.0;
	status->speed_m_s = hypot(status->north_m_s, status->east_m_s);
	status->home_m = report.alt / 1000.0 - status->height_m;
	if (status->speed_m_s < 1 && fabs(status->sink_m_s) < 0.3)
		reports->still_at = now;
}

/* True if a report from the air is false, and the aircraft still stands on its
 * pad. There, ArduPlane reports LANDING once more when it ends the landing, and
 * IN_AIR for minutes in QRTL. PX4 reports LANDING for seconds if its estimate
 * of the height drifts. Meanwhile, a GNSS error can move the position. */
static bool is_still_down(
	const struct autopilot_reports *reports, enum landed landed)
{
	enum { RISEN_M = 2 };
	const struct aircraft_status *status = &reports->status;
	double risen_m = status->home_m + status->height_m - reports->ground_m;

	/* An aircraft that sinks further has not been on the ground. */
	if (reports->modes == &arduplane)
		risen_m = fabs(risen_m);
	return (landed == LANDING ||
		       (landed == IN_AIR && reports->modes == &arduplane)) &&
	       status->landed == ON_GROUND && risen_m < RISEN_M &&
	       position_distance(reports->ground, status->position) <
		       GNSS_ERROR_M;
}

/* ArduPlane can report ON_GROUND for a second high above the pad, when it
 * descends after a hover. After a real touchdown, it disarms. */
static bool is_still_up(
	struct autopilot_reports *reports, enum landed landed, time_ms now)
{
	enum { LASTING_MS = 1500 };

	if (landed != ON_GROUND)
		reports->touching_since = 0;
	else if (reports->touching_since == 0)
		reports->touching_since = now;

	return landed == ON_GROUND && reports->modes == &arduplane &&
	       reports->status.is_armed && reports->status.landed > ON_GROUND &&
	       now - reports->touching_since < LASTING_MS;
}

static void on_landed(struct autopilot_reports *reports,
	struct mavlink_extended_sys_state report, time_ms now)
{
	struct aircraft_status *status = &reports->status;
	time_ms before = reports->at[REPORT_LANDED];
	enum landed landed = report.landed_state <= LANDING
				     ? (enum landed)report.landed_state
				     : UNDEFINED;

	/* A VTOL reports no state while it boots. */
	if (report.vtol_state != VTOL_NONE) {
		reports->revision += reports->vtol_state == VTOL_NONE;
		reports->vtol_state = report.vtol_state;
	}
	if (is_still_up(reports, landed, now) || is_still_down(reports, landed))
		return;

	if (landed == ON_GROUND) {
		reports->ground = status->position;
		reports->ground_m = status->home_m + status->height_m;
	}
	if (landed == LANDING && status->landed != LANDING)
		reports->descent_since =
			before == 0 || reports_is_fresh(before, now) ? now
								     : before;
	status->landed = landed;
}

static void on_item(struct autopilot_reports *reports,
	struct mavlink_mission_current report, time_ms now)
{
	enum { STATE_PAUSED = 4, IN_MISSION_MODE = 1 };

	if (reports->modes == &arducopter &&
		report.mission_state == STATE_PAUSED &&
		report.mission_mode == IN_MISSION_MODE)
		reports->pauses++;
	else
		reports->pauses = 0;

	if (report.seq == reports->status.item)
		return;
	reports->status.item = report.seq;
	reports->item_since = now;
	reports->saw_item_begin =
		reports_is_fresh(reports->at[REPORT_ITEM], now);
}

/* A battery stays low until disarming: its voltage recovers under less load,
 * and the next report may be about another battery. */
static void on_battery(
	struct autopilot_reports *reports, struct mavlink_battery_status report)
{
	enum { CHARGE_LOW = 2, CHARGE_FAILED = 5 };
	struct aircraft_status *status = &reports->status;
	uint16_t *batteries = &reports->parameters.batteries;
	bool has_level = report.battery_remaining >= 0 &&
			 report.battery_remaining <= 100;

	if (report.id < BATTERIES_MAX && (*batteries >> report.id & 1) == 0) {
		*batteries |= (uint16_t)(1 << report.id);
		reports->revision++;
	}
	if (has_level) {
		reports->revision += reports->level_heartbeats == 0;
		reports->level_heartbeats = LEVEL_HEARTBEATS;
	}

	if (!status->is_armed)
		status->is_battery_low = false;
	if ((has_level && report.battery_remaining <= BATTERY_LOW_PERCENT) ||
		(report.charge_state >= CHARGE_LOW &&
			report.charge_state <= CHARGE_FAILED))
		status->is_battery_low = true;
}

static void on_parameter(
	struct autopilot_reports *reports, struct mavlink_param_value report)
{
	if (parameters_read(&reports->parameters, &report))
		reports->revision++;
}

static void on_home(
	struct autopilot_reports *reports, struct mavlink_home_position report)
{
	reports->status.home =
		(struct position){report.latitude, report.longitude};
}

/* ---- all reports ---- */

void reports_read(struct autopilot_reports *reports,
	const struct mavlink_frame *frame, time_ms now)
{
	if (frame->message == MAVLINK_HEARTBEAT)
		on_heartbeat(reports, mavlink_unpack_heartbeat(frame), now);
	else if (frame->message == MAVLINK_GLOBAL_POSITION_INT)
		on_position(reports, mavlink_unpack_global_position_int(frame),
			now);
	else if (frame->message == MAVLINK_EXTENDED_SYS_STATE)
		on_landed(
			reports, mavlink_unpack_extended_sys_state(frame), now);
	else if (frame->message == MAVLINK_MISSION_CURRENT)
		on_item(reports, mavlink_unpack_mission_current(frame), now);
	else if (frame->message == MAVLINK_BATTERY_STATUS)
		on_battery(reports, mavlink_unpack_battery_status(frame));
	else if (frame->message == MAVLINK_PARAM_VALUE)
		on_parameter(reports, mavlink_unpack_param_value(frame));
	else if (frame->message == MAVLINK_HOME_POSITION)
		on_home(reports, mavlink_unpack_home_position(frame));

	for (size_t i = 0; i < REPORT_KINDS; i++) {
		if (rates[i].message == frame->message) {
			reports->at[i] = now;
			reports->counts[i]++;
		}
	}
}

static void request_rates(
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
}

/* True if the aircraft waits in a hold's mode. A crew can also steer in PX4's
 * Hold, and in the mode of a VTOL's hover. So there the aircraft must have
 * stood still a moment ago. A gust moves it too briefly to matter. */
static bool is_paused(const struct autopilot_reports *reports)
{
	bool is_still = reports_is_fresh(
		reports->still_at, reports->at[REPORT_POSITION]);

	if (reports->modes != NULL && reports->mode == reports->modes->hold)
		return reports->autopilot == AUTOPILOT_ARDUPILOT || is_still;
	return reports->parameters.airframe == ARDUPLANE &&
	       reports->mode == ARDUPLANE_GUIDED && is_still;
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
	status->position_age_ms = now - reports->at[REPORT_POSITION];
	status->mode = flight_mode_of(reports->modes, reports->mode);
	status->is_paused = is_paused(reports);
	/* MAV_CMD_DO_PAUSE_CONTINUE leaves ArduCopter in AUTO. A single such
	 * report can also come at the start of that mode. */
	if (status->mode == FLIGHT_MISSION && status->is_armed &&
		reports->pauses > 1)
		status->mode = FLIGHT_PILOT;

	if (has_link && now >= reports->request_at) {
		if (reports->link_s++ % RATE_S == 0)
			request_rates(reports, out);
		parameters_request(&reports->parameters, out, status->system);
		reports->request_at = now + 1000;
	}
}
