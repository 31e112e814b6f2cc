/* drivers/mavlink/lookout.h -- all decisions of the driver
 * `mavlink`, without I/O.
 *
 * The lookout takes the frames of identified aircraft, the timetable and the
 * controller's orders. It derives the state of each pad (fleet.h), answers
 * requests to arm (arming.h), and warns pilots. It never steers an aircraft and
 * never stops motors: each report is old when it arrives, and so is a command.
 *
 * The caller lists the aircraft with fleet_add, and sets their `system`. In
 * each poll it calls lookout_set_time, lookout_receive for each frame, and then
 * lookout_poll. After any call, it sends and empties the outbox.
 */
#ifndef PERCH_DRIVERS_MAVLINK_LOOKOUT_H
#define PERCH_DRIVERS_MAVLINK_LOOKOUT_H

#include "fleet.h"
#include "mavlink/messages.h"

enum {
	COMPONENT_PORT_TEXT = 26,                    /* MAV_COMP_ID_USER2 */
	LOOKOUT_OUTBOX_MAX = 5 * FLEET_VEHICLES_MAX, /* the most in one call */
	/* The default clearance. ArduCopter descends from 120 m in 100 s. */
	LOOKOUT_LANDING_MS = 180000,
};

/* Events for the log, one bit each. */
enum lookout_note {
	LOOKOUT_CUT_SHORT = 1, /* a heartbeat lacks its last fields */
	LOOKOUT_ARDUPILOT = 2,
	LOOKOUT_ARMED_UNCLEARED = 4,
	LOOKOUT_LANDS_UNCLEARED = 8,
	LOOKOUT_FAILSAFE = 16,
	LOOKOUT_NO_REPORTS = 32,
	LOOKOUT_REPORTS_REFUSED = 64,
};

/* A flight to this port that the ledger has in the air (arming.h). */
struct inbound_flight {
	struct perch_id id; /* its landing */
	time_ms until;      /* when it stops counting; 0: there is none */
	bool has_left;      /* the aircraft has reported from the air since */
	time_ms answer_at;  /* when a request gets its answer; 0: none waits */
};

/* The exchange with one aircraft. The caller zeroes it with fleet_remove. */
struct lookout_contact {
	unsigned notes;  /* the caller logs and clears them */
	bool is_dropped; /* set by the caller: it discards some of the frames */
	struct inbound_flight flight;
	time_ms at;          /* time of the last frame; 0: none */
	time_ms position_at; /* that of the last position, usable or not */
	time_ms request_at;  /* when to request missing reports */
	unsigned requests;   /* requests without success */
	uint8_t refusal;     /* their enum mav_result; ACCEPTED: none came */
	char text[MAVLINK_TEXT_MAX + 1]; /* the last text to the pilot */
	time_ms text_at;                 /* when it last applied */
	time_ms uncleared_at; /* when a warning not to land last applied */
	bool must_warn;       /* the abort of a take-off may be missed */
	time_ms missed_at; /* a landing was aborted in its silence; 0: none */
	bool was_cut_short, is_ardupilot; /* each is noted once */
};

struct lookout {
	const struct driver_setup *setup; /* only the names and the language */
	uint8_t system;                   /* the port's system id */
	struct fleet fleet;
	struct lookout_contact contacts[FLEET_VEHICLES_MAX];
	size_t outbox_count;
	struct lookout_message {
		size_t vehicle; /* the receiver's index in the fleet */
		struct mavlink_frame frame; /* without sequence and signature */
	} outbox[LOOKOUT_OUTBOX_MAX];
};

/* Start with an all-zero lookout. `setup` must outlive it. The caller then sets
 * the fleet's radius and the positions of its pads, and calls fleet_grow. */
void lookout_start(struct lookout *lookout, const struct driver_setup *setup,
	uint8_t system, time_ms now);

void lookout_set_time(struct lookout *lookout, time_ms now);
/* Process a frame that this aircraft's autopilot has sent. */
void lookout_receive(struct lookout *lookout, struct vehicle *vehicle,
	const struct mavlink_frame *frame);
void lookout_poll(struct lookout *lookout);

/* These have the contracts of their namesakes in struct driver. */
enum err lookout_check_aircraft(
	const struct lookout *lookout, const char *aircraft);
void lookout_list_aircraft(
	const struct lookout *lookout, struct aircraft_tags *out);
void lookout_timetable(struct lookout *lookout,
	const struct perch_reservation *list, size_t count);
enum err lookout_prepare(
	struct lookout *lookout, size_t pad, const struct movement *movement);
enum err lookout_clear(
	struct lookout *lookout, size_t pad, const struct movement *movement);
void lookout_resume(
	struct lookout *lookout, size_t pad, const struct movement *movement);
enum err lookout_abort(struct lookout *lookout, size_t pad);
enum err lookout_close(struct lookout *lookout, size_t pad);

#endif
