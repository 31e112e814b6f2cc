/* fly/pilot/autopilot/reports.h -- reads an autopilot's telemetry, and requests
 * the messages and parameters that are missing.
 */
#ifndef PERCH_FLY_PILOT_AUTOPILOT_REPORTS_H
#define PERCH_FLY_PILOT_AUTOPILOT_REPORTS_H

#include "aircraft.h"
#include "parameters.h"

enum { REPORTS_SILENT_MS = 3000 };

enum report_kind {
	REPORT_POSITION,
	REPORT_LANDED,
	REPORT_ITEM,
	REPORT_BATTERY,
	REPORT_HOME,
	REPORT_KINDS
};

/* An autopilot's values of HEARTBEAT.custom_mode. */
struct flight_modes {
	uint32_t mission, hold, lands[2], returns[3];
};
enum { ARDUCOPTER_AUTO_RTL = 27, ARDUPLANE_GUIDED = 15 };

/* MAV_VTOL_STATE. As it begins to brake, ArduPlane can report 1, the opposite
 * transition. */
enum { VTOL_NONE = 0, VTOL_BRAKING = 2, VTOL_ON_ROTORS, VTOL_ON_WING };

/* The autopilot's time since its boot. */
struct boot_clock {
	uint32_t ms;
	time_ms at; /* when `ms` arrived */
	/* Since when each report has disagreed with `ms`; 0: the last
	 * agreed. */
	time_ms odd_since;
};

/* All zero at first. A time of 0 means never. */
struct autopilot_reports {
	struct aircraft_status status;
	uint8_t autopilot;                /* MAV_AUTOPILOT */
	const struct flight_modes *modes; /* NULL: they are unknown */
	uint32_t mode;
	uint8_t vtol_state;
	struct position ground; /* the last place on the ground */
	double ground_m;        /* its height above the sea */
	struct boot_clock boot;
	struct autopilot_parameters parameters;
	unsigned
		revision; /* grows when a fact of the preflight check changes */
	unsigned link_s;  /* seconds with a link so far */
	/* Heartbeats until the battery's level counts as unknown. A timeout
	 * would also expire while the link is lost. */
	unsigned level_heartbeats;
	unsigned pauses;    /* reports in a row of a pause within AUTO */
	time_ms item_since; /* first report of the current item */
	bool saw_item_begin;
	time_ms still_at;       /* the last report without a movement */
	time_ms touching_since; /* the first of the reports of ON_GROUND */
	time_ms descent_since;  /* the earliest time at which LANDING began */

	time_ms heartbeat_at, at[REPORT_KINDS];
	time_ms request_at;            /* when to request what is missing */
	unsigned counts[REPORT_KINDS]; /* since the last check of rates */
};

/* Read a frame of the autopilot. */
void reports_read(struct autopilot_reports *reports,
	const struct mavlink_frame *frame, time_ms now);
/* Update is_connected and mode, and add the requests that are due. */
void reports_step(struct autopilot_reports *reports,
	struct autopilot_outbox *out, time_ms now);
bool reports_has_wing(const struct autopilot_reports *reports);
bool reports_is_fresh(time_ms at, time_ms now);

#endif
