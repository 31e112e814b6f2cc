/* fly/pilot/autopilot/hold.h -- stops a mission, and resumes it.
 *
 * The rule: an aircraft that flies its mission towards a movement without a
 * clearance is held. Nothing that happened earlier changes that, except that
 * the pilot has overridden this very hold. A low battery is no exception,
 * because only a clearance shows that the pad is free.
 *
 * A hold is a change of mode, like a ground station's "Pause": BRAKE in
 * ArduCopter, Hold in PX4. So the pilot sees it and ends it as usual, and it
 * lasts if this program dies. PX4 lacks MAV_CMD_DO_PAUSE_CONTINUE, and
 * ArduCopter refuses that in an item RTL, in a descent and on the ground.
 *
 * A VTOL with ArduPlane circles on its wing in LOITER, and hovers on its rotors
 * in GUIDED. QLOITER is no hold: it follows the throttle stick, and sinks
 * without one.
 *
 * MAVLink cannot change a mode on a condition. So a command leaves only in
 * answer to a heartbeat, together with a request for another one. If that shows
 * that the pilot or a failsafe came first, their mode is restored, however late
 * our command arrives.
 */
#ifndef PERCH_FLY_PILOT_AUTOPILOT_HOLD_H
#define PERCH_FLY_PILOT_AUTOPILOT_HOLD_H

#include "reports.h"

/* A hold takes effect this late: the wait for a heartbeat, one lost command,
 * and the link. */
enum { REACTION_S = 3 };

enum hold_stage {
	HOLD_NONE,
	HOLD_STOPPING,
	HOLD_HELD,
	HOLD_RESUMING,
	HOLD_RESTORING,  /* our command may have replaced somebody's mode */
	HOLD_LEFT,       /* somebody else has changed the mode of our hold */
	HOLD_OVERRIDDEN, /* the pilot has switched from there to the mission */
};

/* The facts about the next landing, or on the ground the next take-off. */
struct hold_facts {
	bool is_due;      /* the aircraft must stop now unless it is cleared */
	bool is_too_late; /* a stop would not be safe */
	bool is_cleared;
	bool is_overflight; /* the hold is due for next_pad.overflown */
	bool is_too_early;  /* the planned wait on the pad is not over */
	unsigned hazards;   /* as in struct next_pad */
	double speed_m_s;   /* set by the mission; 0: the default */
};

/* All zero at first. */
struct mission_hold {
	enum hold_stage stage;
	bool is_on_ground;
	uint32_t mission_mode; /* the mode before the hold */
	uint32_t hold_mode;
	/* `item`, `leg` and `generation` are those at which the hold began. */
	uint16_t item;
	size_t leg;
	unsigned generation;
	bool is_precaution; /* an upload was unread when the hold began */
	time_ms read_at;    /* when `generation` became known */
	/* The aircraft was in the hold's mode before our first command was
	 * answered. So somebody else has paused it, and we must not resume. */
	bool was_paused;
	uint32_t sent_mode, their_mode;
	bool was_failsafe; /* our command ends a failsafe of PX4 */
	unsigned tries;
	unsigned steps; /* since the last command */
	time_ms step_at;
	/* When the last heartbeat showed our hold. 0: a switch to the mission
	 * must not count as the pilot's override. */
	time_ms held_at;
	/* The cause of the hold. The pilot's override covers only this
	 * cause. */
	unsigned hazards;
	bool is_overflight;
	bool is_unread;   /* an upload has not been read yet */
	time_ms shown_at; /* when the hold began, or these facts last changed */
	bool has_noted_gap;
	/* Tries left to restore the mission's speed after a resume. */
	unsigned speed_tries;
	time_ms sent_at, accepted_at; /* the last command; 0: never */
	struct position place;        /* the aircraft should stay near this */
	double height_m, radius_m;
	/* The way from that place by the reported speeds: north, east, down. */
	double flown_m[3];
	unsigned rests;      /* heartbeats at which it stood still */
	const char *warning; /* the last text; repeated at `warn_at` */
	time_ms warn_at;
};

/* Read a frame of the autopilot, after reports_read has. */
void hold_read(struct mission_hold *hold,
	const struct autopilot_reports *reports,
	const struct mavlink_frame *frame, time_ms now);
/* Decide. Call this only directly after a heartbeat. */
void hold_step(struct mission_hold *hold, struct autopilot_outbox *out,
	const struct autopilot_reports *reports, const struct hold_facts *facts,
	time_ms now);
/* Warn once in a radio gap that a hold is needed, and cannot be sent. */
void hold_note_gap(struct mission_hold *hold, struct autopilot_outbox *out);
/* Return the distance that a hold's place must keep from a pad. */
double hold_room_m(const struct autopilot_reports *reports, double speed_m_s);
/* Return the distance before a landing at which a hold must take effect. */
double hold_distance_m(
	const struct autopilot_reports *reports, double speed_m_s);
/* True if a hold that begins now would be a circle. */
bool hold_would_circle(const struct autopilot_reports *reports);
/* True if the aircraft is in a hold that we would resume. */
bool hold_is_ours(const struct mission_hold *hold);

#endif
