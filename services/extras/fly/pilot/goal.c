/* fly/pilot/goal.c -- decide where an aircraft will land. */
#include "goal.h"

#include <math.h>
#include <string.h>

#include "monitor/describe.h"

enum {
	/* A mode switch passes through other modes, which must move nothing. */
	SETTLE_MS = 2000,
	/* An emergency closes an approach for 15 minutes, so the port gets this
	 * time for an ordinary clearance. */
	CLEARANCE_TIMEOUT_MS = 12000,
	REPORT_MS = 8000,       /* a port reports a take-off sooner */
	UNREPORTED_MS = 20000,  /* by then, it has missed the take-off */
	WINDOW_LEFT_MS = 30000, /* the rule of `request_clearance` */
	/* A turn sweeps over other places in less time. */
	COURSE_MS = 3000,
	COURSE_DEGREES = 10,
	MOVING_M_S = 2,
	NEAR_M = 20,
	NEAR_S = 6,
	/* The slower of ArduCopter's and PX4's defaults. */
	CRUISE_M_S = 5,
	DESCENT_MS_PER_M = 667,
	TOUCHDOWN_MS = 15000,
};

static const double still_m_s = 0.3; /* neither a climb nor a descent */

/* Estimate a straight flight to a pad. */
static void head_for(struct goal *goal, const struct site *site,
	const struct aircraft_status *aircraft)
{
	goal->site = site;
	goal->is_near = false;
	if (site == NULL || !position_is_valid(site->position))
		return;

	double metres = position_distance(aircraft->position, site->position);
	goal->is_near = metres <= NEAR_M + NEAR_S * aircraft->speed_m_s;
	goal->remaining_ms =
		TOUCHDOWN_MS +
		(time_ms)(1000 * metres /
				  fmax(aircraft->speed_m_s, CRUISE_M_S) +
			  DESCENT_MS_PER_M * fmax(aircraft->height_m, 0));
}

/* NULL: the pad has no position. */
static const struct site *booked_site(
	const struct sites *sites, const struct perch_reservation *landing)
{
	const struct site *site =
		sites_find(sites, landing->port, landing->pad);

	return site != NULL && position_is_valid(site->position) ? site : NULL;
}

/* Return by how much the aircraft misses a place. The result is 1 or less if it
 * flies towards the place, or hovers near it and does not climb away. */
static double miss_of(
	const struct aircraft_status *aircraft, struct position to)
{
	const double degree = M_PI / 180, unit = 1e-7 * degree;
	struct position at = aircraft->position;

	if (!position_is_valid(to) || !position_is_valid(at))
		return INFINITY;
	if (aircraft->speed_m_s < MOVING_M_S)
		return aircraft->sink_m_s < -still_m_s
			       ? INFINITY
			       : position_distance(at, to) / NEAR_M;

	double north = unit * ((double)to.latitude - at.latitude);
	double east = cos(unit * at.latitude) *
		      remainder(unit * ((double)to.longitude - at.longitude),
			      2 * M_PI);
	double turn = atan2(east, north) -
		      atan2(aircraft->east_m_s, aircraft->north_m_s);
	return fabs(remainder(turn, 2 * M_PI)) / (COURSE_DEGREES * degree);
}

static bool is_coming(const struct goal *goal, const struct sites *sites,
	const struct aircraft_status *aircraft)
{
	bool comes_down = aircraft->mode == FLIGHT_LANDING ||
			  aircraft->landed == LANDING ||
			  aircraft->sink_m_s > still_m_s;

	/* A hold is no part of the time for which a crew has chosen the pad. */
	if (aircraft->is_held)
		return false;
	return aircraft->mode == FLIGHT_MISSION ||
	       (comes_down &&
		       sites_pad(sites, aircraft->position) == goal->site);
}

/* Return the end of a return that the aircraft heads for; not valid: none. */
static struct position find_course(const struct aircraft_status *aircraft)
{
	const struct mission_plan *mission = &aircraft->mission;
	struct position ends[RALLY_POINTS_MAX + 2] = {aircraft->home},
						best = {0};
	double least = 1;

	if (mission->leg_count > 0)
		ends[1] = mission->legs[mission->leg_count - 1].to;
	memcpy(ends + 2, aircraft->rally, sizeof(aircraft->rally));

	for (size_t i = 0; i < aircraft->rally_count + 2; i++) {
		double miss = miss_of(aircraft, ends[i]);

		if (miss < least) {
			least = miss;
			best = ends[i];
		}
	}
	return best;
}

/* The mode does not say whether a return ends at home, at a rally point or at
 * the mission's landing. So the goal stays until the aircraft is seen to head
 * for another of these. */
static const struct site *follow_return(struct goal *goal,
	const struct sites *sites, const struct aircraft_status *aircraft,
	time_ms now)
{
	struct position end = find_course(aircraft);

	if (!position_is_valid(end) ||
		(goal->site != NULL &&
			miss_of(aircraft, goal->site->position) < 1)) {
		goal->course_since = 0;
		return goal->site;
	}

	const struct site *site = sites_pad(sites, end);
	if (goal->course_since == 0 || goal->course != site) {
		goal->course = site;
		goal->course_since = now;
	}

	/* The last report before a radio gap stays for some seconds. */
	time_ms seen_at = now - aircraft->position_age_ms;
	return seen_at >= goal->course_since + COURSE_MS ? site : goal->site;
}

/* True if the mission is paused near its landing, and its own pad is still the
 * goal. After a colleague's move, the booked pad becomes the goal only when the
 * crew has flown there. A plane that circles fast may merely pass that pad. */
static bool is_mission_paused(const struct aircraft_status *aircraft,
	const struct site *planned, const struct site *booked)
{
	if (!aircraft->is_paused || !aircraft->is_near)
		return false;
	if (booked == NULL ||
		(booked != planned && aircraft->speed_m_s > CRUISE_M_S))
		return true;

	double metres = position_distance(aircraft->position, booked->position);
	return metres > NEAR_M ||
	       (planned != NULL && position_distance(aircraft->position,
					   planned->position) < metres);
}

void goal_update(struct goal *goal, const struct sites *sites,
	const struct aircraft_status *aircraft, const struct trip_route *route,
	const struct perch_reservation *landing, time_ms now)
{
	const struct site *before = goal->site;
	const struct hop *hop = &route->hops[0];
	bool is_flying = aircraft->landed != ON_GROUND;
	/* A crew that takes over after a diversion flies to the new pad. */
	bool is_paused =
		!(goal->is_diverted && aircraft->mode == FLIGHT_PILOT) &&
		is_mission_paused(aircraft, hop->sites[LEG_LANDING],
			booked_site(sites, landing));
	bool is_waiting = aircraft->is_held || is_paused;

	if (goal->since == 0)
		goal->site = booked_site(sites, landing);
	if (aircraft->mode != FLIGHT_RETURNING)
		goal->course_since = 0;

	if ((aircraft->mode == FLIGHT_MISSION || is_paused || !is_flying) &&
		route->count > 0) {
		goal->site = hop->sites[LEG_LANDING];
		goal->remaining_ms = hop->flight_ms;
		goal->is_near = is_flying && aircraft->is_near &&
				aircraft->leg == hop->legs[LEG_LANDING];
	} else if (aircraft->mode == FLIGHT_LANDING ||
		   aircraft->landed == LANDING) {
		head_for(goal, sites_pad(sites, aircraft->position), aircraft);
	} else if (aircraft->mode == FLIGHT_RETURNING) {
		head_for(goal, follow_return(goal, sites, aircraft, now),
			aircraft);
	} else {
		bool lacks_landing = landing->state == 0 && aircraft->is_near;

		head_for(goal,
			lacks_landing ? hop->sites[LEG_LANDING]
				      : booked_site(sites, landing),
			aircraft);
		/* The pilot has paused the mission, and waits for the
		 * clearance. */
		is_waiting = aircraft->is_near &&
			     hop->sites[LEG_LANDING] == goal->site &&
			     aircraft->leg == hop->legs[LEG_LANDING];
		goal->is_near |= is_waiting;
	}

	goal->is_planned = aircraft->mode == FLIGHT_MISSION;
	goal->needs_steering = aircraft->mode == FLIGHT_PILOT &&
			       hop->sites[LEG_LANDING] != goal->site;
	if (goal->site != before || !is_coming(goal, sites, aircraft))
		goal->coming_since = 0;
	else if (goal->coming_since == 0)
		goal->coming_since = now;

	goal->is_doubtful = aircraft->mode == FLIGHT_RETURNING &&
			    goal->site != NULL && !goal->is_near &&
			    miss_of(aircraft, goal->site->position) >= 1;

	/* An aircraft that hovers in a failsafe may yet return to its home. */
	bool must_land = aircraft->is_battery_low ||
			 (aircraft->is_failsafe && !is_waiting);
	if (goal->site != before || goal->since == 0) {
		goal->since = now;
		goal->urgent_since = 0;
	}
	if (!must_land || !goal->is_near ||
		(landing->state == PERCH_CLEARED &&
			site_is_booked(goal->site, landing)))
		goal->urgent_since = 0;
	else if (goal->urgent_since == 0)
		goal->urgent_since = now;
}

bool goal_is_emergency(const struct goal *goal, time_ms now)
{
	return goal->urgent_since != 0 &&
	       now >= goal->urgent_since + CLEARANCE_TIMEOUT_MS;
}

bool goal_is_chosen(const struct goal *goal, time_ms now)
{
	return goal->coming_since != 0 && now >= goal->coming_since + SETTLE_MS;
}

bool landing_needs_window(const struct perch_reservation *landing, time_ms now)
{
	return landing->end < now + WINDOW_LEFT_MS;
}

struct landing_needs goal_needs(const struct goal *goal,
	const struct perch_reservation *landing, bool has_emergency,
	time_ms now)
{
	/* Above a field, the aircraft keeps its landing place until it is down.
	 */
	if (goal->site == NULL)
		return (struct landing_needs){0};

	bool is_there = site_is_booked(goal->site, landing);
	bool is_settled = now >= goal->since + SETTLE_MS;
	/* A flight from a field has no flag, but its clearance counts the same.
	 */
	bool is_airborne = (landing->flags & PERCH_AIRBORNE) != 0 ||
			   landing->state == PERCH_CLEARED;
	bool is_gone = landing->state == 0 ||
		       landing->state >= PERCH_RELEASED ||
		       describe_is_ended(landing);

	/* A return that no longer heads for another pad may end on the booked
	 * one. A move or a new booking would give that pad away. */
	if (!is_gone && !is_there && goal->is_doubtful)
		return (struct landing_needs){0};
	if (is_gone)
		return (struct landing_needs){.booking = is_settled};

	/* A flight from a field cannot move its landing, and books a new one.
	 * If that fails, an emergency takes the old landing to the pad. */
	if (!is_airborne && !landing->has_pair &&
		(!is_there || now >= landing->end))
		return (struct landing_needs){.booking = is_settled,
			.emergency = goal_is_emergency(goal, now)};

	/* A take-off without a clearance changes no flight. The request to land
	 * does, and lets the pilot declare an emergency. */
	if (!is_airborne && landing->has_pair)
		return (struct landing_needs){
			.booking = now >= goal->since + UNREPORTED_MS,
			.emergency = goal_is_emergency(goal, now) &&
				     landing->nonce != 0,
			.request = is_there &&
				   (goal->is_near ||
					   (goal->is_planned &&
						   now >= goal->since +
								   REPORT_MS))};
	if (has_emergency && is_there && now < landing->end)
		return (struct landing_needs){0};

	time_ms urgent_ms =
		goal->urgent_since != 0 ? now - goal->urgent_since : 0;
	bool is_usable = is_there && landing->state == PERCH_CONFIRMED;
	bool is_too_early = urgent_ms >= SETTLE_MS &&
			    urgent_ms < CLEARANCE_TIMEOUT_MS &&
			    landing->start > now + CLEARANCE_TIMEOUT_MS / 2;
	bool is_late =
		is_there && goal->is_near && landing->state == PERCH_CONTINGENT;
	/* The pilot may be about to fly to the pad of a declared emergency. */
	bool may_move =
		is_airborne && is_settled && (!has_emergency || goal->is_near);
	return (struct landing_needs){
		.move = may_move && (!is_there || is_too_early ||
					    landing->state == PERCH_CONTINGENT),
		.emergency = goal_is_emergency(goal, now),
		.extension =
			is_usable &&
			landing->end < now + goal->remaining_ms + GOAL_SPARE_MS,
		.request = (is_usable && goal->is_near) || is_late,
	};
}

time_ms goal_cleared_until(const struct site *site,
	const struct perch_reservation *reservation,
	const struct perch_clearance *proof, time_ms now)
{
	bool is_valid = site != NULL && !site->is_unproved &&
			reservation->state == PERCH_CLEARED &&
			now < proof->until &&
			strcmp(proof->port, site->port) == 0 &&
			strcmp(proof->pad, site->pad) == 0;

	return is_valid ? proof->until : 0;
}
