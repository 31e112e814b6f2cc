/* fly/pilot/autopilot/tracker.h -- follows one aircraft along its mission, and
 * decides where it must hold.
 *
 * This is autopilot.h without socket, clock and thread: frames go in, and `out`
 * collects the frames to send. All times are above 0 and never step back.
 */
#ifndef PERCH_FLY_PILOT_AUTOPILOT_TRACKER_H
#define PERCH_FLY_PILOT_AUTOPILOT_TRACKER_H

#include "download.h"
#include "hold.h"
#include "preflight.h"

/* All zero at first, except for the two settings. */
struct flight_tracker {
	bool may_hold;
	uint8_t system; /* 0: that of the only autopilot on the link */

	time_ms begin_at; /* end of the time in which it only listens */
	bool has_begun, has_noted_several;
	time_ms keep_item_until;
	bool has_heartbeat; /* since the last step */
	struct autopilot_reports reports;
	struct mission_download download;
	struct mission_hold hold;
	struct preflight preflight;
	/* The mission's plan and `rest` are computed again only if these inputs
	 * change. */
	struct mission_start plan_start, rest_start;
	unsigned rally_generation, rest_generation;
	uint16_t rest_item;
	struct mission_rest rest;
	struct position origin; /* start of the first leg */
	struct position ground; /* start of this leg */
	double away_m;          /* greatest distance from there since */
	time_ms cleared_until[MISSION_LEGS_MAX][2]; /* by enum leg_end */
	struct next_pad pad;                        /* set by the caller */
	struct autopilot_outbox out;
};

/* True if a frame may be from our autopilot, by its ids. */
bool tracker_wants(const struct flight_tracker *tracker,
	const struct mavlink_frame *frame);
void tracker_read(struct flight_tracker *tracker,
	const struct mavlink_frame *frame, time_ms now);
/* Update reports.status, and act. Call this after all frames that have arrived,
 * and several times a second. */
void tracker_step(struct flight_tracker *tracker, time_ms now);
/* See autopilot_clear. */
void tracker_clear(struct flight_tracker *tracker, unsigned generation,
	size_t leg, enum leg_end end, time_ms until, time_ms now);
/* Tell the pilot of an armed aircraft that this program ends. */
void tracker_end(struct flight_tracker *tracker);

#endif
