/* fly/pilot/autopilot/aircraft.h -- an aircraft and its mission, as its
 * autopilot reports them.
 */
#ifndef PERCH_FLY_PILOT_AUTOPILOT_AIRCRAFT_H
#define PERCH_FLY_PILOT_AUTOPILOT_AIRCRAFT_H

#include "mavlink/common.h"
#include "geo/position.h"

enum {
	MISSION_LEGS_MAX = 16,
	RALLY_POINTS_MAX = 16,
	REFUSAL_TEXT_SIZE = 96,
	GNSS_ERROR_M = 30, /* a smaller change of place shows no flight */
};

/* A flight from a take-off to the next landing. Times are estimates. */
struct mission_leg {
	/* The first leg begins where the aircraft stood, and each other where
	 * the one before ends. A place that is unknown is not valid. */
	struct position from, to;
	uint16_t take_off_item, landing_item; /* the autopilot's numbers */
	time_ms ground_ms; /* planned wait on the ground before the take-off */
	time_ms flight_ms; /* from lift-off to touchdown */
};

enum mission_status {
	/* No mission has been read yet. After an upload, the old plan stays
	 * until the new one is read. */
	MISSION_UNREAD,
	MISSION_READY,
	MISSION_EMPTY,
	MISSION_NO_LANDING, /* the mission ends in the air */
	MISSION_TOO_LONG,   /* too many items or legs */
	MISSION_LOOPS,      /* DO_JUMP leaves its leg, or never takes off */
};

struct mission_plan {
	enum mission_status status;
	/* This grows each time a different mission is read. 0: none was read
	 * yet. While the aircraft is disarmed, `from` and the estimates follow
	 * its place without a new generation. */
	unsigned generation;
	size_t leg_count; /* 0 unless the status is MISSION_READY */
	struct mission_leg legs[MISSION_LEGS_MAX];
	/* The items of these legs, or NULL. They last until the next status. */
	const struct mission *items;
	/* True if the autopilot may have other items, which are not read
	 * yet. */
	bool is_replaced;
};

/* The airframe and the parameters decide how a mission's items are flown. */
struct flight_habits {
	double cruise_m_s;
	double circle_m; /* the default radius of a circle */
	bool is_arduplane;
	bool can_hover; /* a VTOL stands still in some kinds of loiter */
	bool disarms_at_stops;
};

enum flight_mode {
	FLIGHT_PILOT,     /* any other mode */
	FLIGHT_MISSION,   /* also during our hold, and in an item RTL or LAND */
	FLIGHT_RETURNING, /* the mode RTL, by the pilot or a failsafe */
	FLIGHT_LANDING,   /* the mode LAND, likewise */
};

struct aircraft_status {
	/* Heartbeat, landed state and position are fresh. If not, the other
	 * fields have the last values. */
	bool is_connected;
	uint8_t system;
	bool is_armed;
	enum landed landed;
	struct position position, home; /* not valid while unknown */
	time_ms position_age_ms; /* also that of the height and the speeds */
	double height_m;         /* above home */
	double home_m;           /* the height of home above the sea */
	double speed_m_s;        /* over the ground */
	double north_m_s, east_m_s, sink_m_s;
	unsigned restarts; /* how often its time since boot has begun again */
	/* A return can also end at these places: the rally points, and the
	 * landings of the sequences behind the last leg. */
	size_t rally_count;
	struct position rally[RALLY_POINTS_MAX];
	enum flight_mode mode;
	bool is_failsafe, is_battery_low;
	bool can_hold; /* its type, battery and parameters allow that */
	bool is_held;  /* by us, in the air or on the pad */
	/* The aircraft is held, or would be before it lands uncleared. */
	bool is_protected;
	/* The aircraft waits in a hold's mode, whoever has chosen that. */
	bool is_paused;

	/* is_checking: the preflight check waits for answers. refusal: why the
	 * check refuses the flight, and the cure, in ASCII. While either is
	 * set, nothing is booked or requested on the ground. */
	bool is_checking;
	char refusal[REFUSAL_TEXT_SIZE];

	struct mission_plan mission;
	struct flight_habits habits;
	uint16_t item; /* the current item */
	/* The leg that is flown; on the ground, the one that would be flown
	 * next. mission.leg_count: none. */
	size_t leg;
	time_ms remaining_ms; /* estimated flight time to its touchdown */
	/* The landing should be cleared now: a hold would begin within some
	 * seconds, or that point is passed. */
	bool is_near;
};

/* The ledger's facts about the pad of the mission's next landing. */
struct next_pad {
	/* The number of stops, closures, faults and other aircraft that have
	 * appeared on the pad during a wait. On the ground, this counts for the
	 * pad of the take-off. */
	unsigned hazards;
	bool is_barred; /* it has a stop, a closure or another aircraft now */
	bool has_elevation; /* false: the mission lands in a field */
	double elevation_m; /* above the sea */
	/* On its way there, the mission would use the pad at this position
	 * without landing on it (overflight.h). Not valid: it uses none. */
	struct position overflown;
};

/* Return the aircraft's height above its next landing. A pad can lie far below
 * home, and its elevation can be wrong. So the greater height counts, and no
 * descent seems too low for a hold by mistake. */
static inline double next_pad_height_m(
	const struct next_pad *pad, const struct aircraft_status *aircraft)
{
	double below_home_m = aircraft->home_m - pad->elevation_m;

	return aircraft->height_m +
	       (pad->has_elevation && below_home_m > 0 ? below_home_m : 0);
}

enum leg_end { LEG_TAKE_OFF, LEG_LANDING };

#endif
