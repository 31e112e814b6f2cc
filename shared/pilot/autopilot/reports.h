/* pilot/autopilot/reports.h -- reads an autopilot's telemetry, and requests the
 * messages and parameters that are missing.
 */
#ifndef PERCH_WALLET_MAVLINK_REPORTS_H
#define PERCH_WALLET_MAVLINK_REPORTS_H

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
	uint32_t mission, hold, land, returns[3];
};

/* All zero at first. A time of 0 means never. */
struct autopilot_reports {
	struct aircraft_status status;
	uint8_t autopilot;                /* MAV_AUTOPILOT */
	const struct flight_modes *modes; /* NULL: they are unknown */
	uint32_t mode;
	bool is_copter;
	double home_m; /* above the sea */
	double sink_m_s;
	double cruise_m_s; /* its parameter; 0: unknown */
	struct hold_parameters parameters;
	/* Heartbeats until the battery's level counts as unknown. A time would
	 * also run out while the link is lost. */
	unsigned level_heartbeats;
	unsigned pauses;    /* reports in a row of a pause within AUTO */
	time_ms item_since; /* first report of the current item */
	bool saw_item_begin;
	time_ms descent_since; /* first report of LANDING */

	time_ms heartbeat_at, at[REPORT_KINDS];
	time_ms request_at;            /* when to request what is missing */
	unsigned counts[REPORT_KINDS]; /* since the last such time */
};

/* Read a frame of the autopilot. */
void reports_read(struct autopilot_reports *reports,
	const struct mavlink_frame *frame, time_ms now);
/* Update is_connected and can_hold, and add the requests that are due. */
void reports_step(struct autopilot_reports *reports,
	struct autopilot_outbox *out, time_ms now);
struct hold_fault reports_hold_fault(const struct autopilot_reports *reports);
bool reports_is_fresh(time_ms at, time_ms now);

#endif
