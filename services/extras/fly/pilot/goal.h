/* fly/pilot/goal.h -- decide where an aircraft will land, and what its
 * reservation needs for that.
 *
 * The ledger follows the aircraft, because nothing here steers it. This module
 * has no I/O.
 */
#ifndef PERCH_FLY_PILOT_GOAL_H
#define PERCH_FLY_PILOT_GOAL_H

#include <perch/clearance.h>

#include "route.h"

/* A window should last this long after the estimated touchdown. */
enum { GOAL_SPARE_MS = 30000 };

struct goal {
	const struct site *site; /* NULL: no pad */
	time_ms remaining_ms;    /* estimated time to the touchdown */
	bool is_near;            /* the clearance is needed now */
	time_ms since;           /* `site` has not changed since then */
	/* Since then, the aircraft must land, is near and is not cleared; or 0.
	 */
	time_ms urgent_since;
	/* A returning aircraft heads for this other pad or field since then, or
	 * the time is 0. */
	const struct site *course;
	time_ms course_since;
	/* Since then, the mission flies to `site`, or the aircraft comes down
	 * on it; or 0. */
	time_ms coming_since;
	bool is_planned;  /* the mission flies there: this is no test hover */
	bool is_doubtful; /* a return does not head for `site` */
	bool is_diverted; /* the crew was told to fly to the booked pad */
	bool needs_steering; /* a resumed mission may not lead to `site` */
};

/* Update the goal of a flight under way. `route`: the rest of its mission. */
void goal_update(struct goal *goal, const struct sites *sites,
	const struct aircraft_status *aircraft, const struct trip_route *route,
	const struct perch_reservation *landing, time_ms now);

/* True if the aircraft must land, and has waited too long for a clearance. */
bool goal_is_emergency(const struct goal *goal, time_ms now);

/* True if the aircraft shows that it is going to land on its goal. A takeover
 * or a return near that pad may just as well lead away from it. */
bool goal_is_chosen(const struct goal *goal, time_ms now);

/* True if a request for this landing asks for a new window on its pad. */
bool landing_needs_window(const struct perch_reservation *landing, time_ms now);

/* Several can be true. If a move succeeds, the later ones are not needed. */
struct landing_needs {
	bool booking, move, emergency, extension, request;
};

/* `landing` is all zero if there is none. */
struct landing_needs goal_needs(const struct goal *goal,
	const struct perch_reservation *landing, bool has_emergency,
	time_ms now);

/* Return the end of the clearance for a movement on `site`, or 0 if there is
 * none. `proof`: the last verified clearance of the reservation, if it has
 * been cleared ever since. */
time_ms goal_cleared_until(const struct site *site,
	const struct perch_reservation *reservation,
	const struct perch_clearance *proof, time_ms now);

#endif
