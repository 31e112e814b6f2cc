/* fly/pilot/autopilot/download.h -- keeps a copy of the autopilot's mission
 * (MAVLink guide, "Mission Protocol").
 *
 * A router does not show us a ground station's upload. PX4 reports a checksum
 * of its mission. ArduPilot sends only a text, which can be lost, so its
 * mission is also read again from time to time. The rally points are read
 * after each transfer of the mission. A fence can be long, and has its own
 * timer.
 */
#ifndef PERCH_FLY_PILOT_AUTOPILOT_DOWNLOAD_H
#define PERCH_FLY_PILOT_AUTOPILOT_DOWNLOAD_H

#include "fence.h"
#include "mission.h"
#include "reports.h"

enum download_stage { DOWNLOAD_IDLE, DOWNLOAD_COUNT, DOWNLOAD_ITEMS };

/* A list that was read once stays read, until the mission or a checksum
 * changes. */
enum list_reading { LIST_AWAITED, LIST_READ, LIST_UNANSWERED };

struct rally_points {
	size_t count; /* can be more than were read */
	struct position places[RALLY_POINTS_MAX];
};

/* All zero at first. */
struct mission_download {
	struct mission mission; /* the last whole copy */
	unsigned generation;    /* number of different copies so far */
	bool is_current;        /* no sign of a change since that copy */
	unsigned failures;      /* failed transfers since that copy */
	struct rally_points rally;
	enum list_reading rally_reading;
	/* Grows when `rally` or `rally_reading` changes. */
	unsigned rally_generation;
	struct fence_list fence;
	enum list_reading fence_reading;
	/* Grows when `fence` or `fence_reading` changes. */
	unsigned fence_generation;

	enum download_stage stage;
	uint8_t list; /* MAV_MISSION_TYPE of this transfer */
	struct mission draft;
	struct rally_points rally_draft;
	struct fence_list fence_draft;
	bool has_missed_rally; /* the last read of the rally points failed */
	uint16_t next;         /* the item that is requested */
	unsigned tries;
	time_ms due_at; /* when to send the next request */
	time_ms mission_due_at, fence_due_at; /* when to read them again */
	uint16_t total; /* these four as in the last MISSION_CURRENT */
	uint32_t checksum, rally_checksum, fence_checksum;
};

/* Read a frame of the autopilot, before reports_read does. */
void download_read(struct mission_download *download,
	struct autopilot_outbox *out, const struct autopilot_reports *reports,
	const struct mavlink_frame *frame, time_ms now);
/* Add the request that is due. */
void download_step(struct mission_download *download,
	struct autopilot_outbox *out, uint8_t system, time_ms now);
/* Read the mission again now, unless a checksum shows its changes. */
void download_refresh(struct mission_download *download, time_ms now);

#endif
