/* fly/pilot/autopilot/tracker.c -- see tracker.h.
 */
#include "tracker.h"

#include <math.h>
#include <string.h>

#include "po/po.h"

enum {
	LISTEN_MS = 1500, /* each autopilot sends a heartbeat in this time */
	ANSWER_MS = 7000, /* for a request, with repeats */
	TRANSITION_MS = 15000, /* a VTOL loses this before its descent */
	ASK_S = 10,            /* time to get a clearance before a hold */
	LOW_M = 5,             /* a descent is not stopped below this height */
	STILL_M_S = 2,
	JITTER_MS = 100,       /* between the caller's clock and ours */
	GROUND_LEAD_MS = 4000, /* hold this long before a take-off */
};

/* ---- frames ---- */

bool tracker_wants(
	const struct flight_tracker *tracker, const struct mavlink_frame *frame)
{
	if (frame->component != COMPONENT_AUTOPILOT || frame->system == 0)
		return false;
	if (frame->system == tracker->reports.status.system)
		return true;
	return !tracker->has_begun && frame->message == MAVLINK_HEARTBEAT &&
	       mavlink_unpack_heartbeat(frame).autopilot != AUTOPILOT_INVALID &&
	       (tracker->system == 0 || tracker->system == frame->system);
}

/* Begin to listen to this system. If a second autopilot sends on the link, the
 * tracker never begins: with a guess, it could hold the wrong aircraft. */
static void listen_to(
	struct flight_tracker *tracker, uint8_t system, time_ms now)
{
	if (tracker->begin_at != 0 && !tracker->has_noted_several) {
		tracker->has_noted_several = true;
		outbox_note(
			&tracker->out, N_("Several aircraft send on this link. "
					  "Choose one with --mavlink-system."));
	}
	tracker->reports = (struct autopilot_reports){.status.system = system};
	tracker->begin_at =
		tracker->has_noted_several ? INT64_MAX : now + LISTEN_MS;
}

/* ArduCopter resets its mission to item 0 when it disarms. After our hold on a
 * pad, it would fly the first leg again from there. */
static bool has_lost_item(const struct flight_tracker *tracker,
	const struct mavlink_frame *frame, time_ms now)
{
	return frame->message == MAVLINK_MISSION_CURRENT &&
	       mavlink_unpack_mission_current(frame).seq == 0 &&
	       tracker->reports.autopilot == AUTOPILOT_ARDUPILOT &&
	       tracker->download.is_current && now < tracker->keep_item_until;
}

void tracker_read(struct flight_tracker *tracker,
	const struct mavlink_frame *frame, time_ms now)
{
	struct autopilot_reports *reports = &tracker->reports;
	bool was_armed = reports->status.is_armed;
	uint32_t mode_before = reports->mode;
	bool had_link = reports_is_fresh(reports->heartbeat_at, now);

	if (!tracker_wants(tracker, frame))
		return;
	if (frame->system != reports->status.system)
		listen_to(tracker, frame->system, now);

	download_read(&tracker->download, &tracker->out, reports, frame, now);
	if (has_lost_item(tracker, frame, now)) {
		outbox_command(&tracker->out, frame->system,
			CMD_SET_MISSION_CURRENT, reports->status.item, 0);
		return;
	}
	reports_read(reports, frame, now);
	hold_read(&tracker->hold, reports, frame, now);
	if (frame->message != MAVLINK_HEARTBEAT)
		return;

	tracker->has_heartbeat = true;
	if (was_armed && !reports->status.is_armed)
		memset(tracker->cleared_until, 0,
			sizeof(tracker->cleared_until));

	/* A pilot who gives the aircraft back may have uploaded a mission. */
	bool is_given_back = reports->modes != NULL &&
			     reports->mode == reports->modes->mission &&
			     reports->mode != mode_before;
	if (!had_link || is_given_back ||
		(!was_armed && reports->status.is_armed))
		download_refresh(&tracker->download, now);
}

/* ---- progress ---- */

static enum item_kind current_kind(const struct flight_tracker *tracker)
{
	const struct mission *mission = &tracker->download.mission;
	size_t item = tracker->reports.status.item;

	return item < mission_item_count(mission) ? mission->items[item].kind
						  : ITEM_OTHER;
}

static size_t current_leg(const struct flight_tracker *tracker)
{
	const struct aircraft_status *status = &tracker->reports.status;
	const struct mission_plan *plan = &status->mission;
	bool is_down = status->landed == ON_GROUND;
	size_t leg = 0;

	while (leg < plan->leg_count &&
		plan->legs[leg].landing_item < status->item + (is_down ? 1 : 0))
		leg++;

	/* The next item can be reported before the touchdown is. */
	if (leg > 0 && status->landed == LANDING &&
		current_kind(tracker) != ITEM_LAND &&
		(leg == plan->leg_count ||
			status->item <= plan->legs[leg].take_off_item))
		return leg - 1;
	/* PX4 stays at the last item until the mission is started again. */
	return leg == plan->leg_count && !status->is_armed ? 0 : leg;
}

static struct mission_start start_here(const struct autopilot_reports *reports)
{
	const struct aircraft_status *status = &reports->status;

	return (struct mission_start){
		.place = status->position,
		.home = status->home,
		.height_m = status->height_m,
		.home_m = status->home_m,
		.cruise_m_s = parameters_cruise_m_s(&reports->parameters),
		.is_arduplane = reports->parameters.airframe == ARDUPLANE,
	};
}

static bool is_same_start(
	const struct mission_start *a, const struct mission_start *b)
{
	return memcmp(&a->place, &b->place, sizeof(a->place)) == 0 &&
	       memcmp(&a->home, &b->home, sizeof(a->home)) == 0 &&
	       a->height_m == b->height_m && fabs(a->home_m - b->home_m) < 1 &&
	       a->cruise_m_s == b->cruise_m_s &&
	       a->is_arduplane == b->is_arduplane;
}

static void add_rally(struct aircraft_status *status, struct position place)
{
	if (status->rally_count < RALLY_POINTS_MAX && position_is_valid(place))
		status->rally[status->rally_count++] = place;
}

static void update_rally(struct flight_tracker *tracker)
{
	struct aircraft_status *status = &tracker->reports.status;
	const struct mission_plan *plan = &status->mission;
	const struct mission *mission = &tracker->download.mission;
	const struct rally_points *rally = &tracker->download.rally;

	tracker->rally_generation = tracker->download.rally_generation;
	status->rally_count = 0;
	for (size_t i = 0; i < rally->count && i < RALLY_POINTS_MAX; i++)
		add_rally(status, rally->places[i]);
	if (plan->leg_count == 0)
		return;

	for (size_t i = plan->legs[plan->leg_count - 1].landing_item;
		i < mission->count; i++) {
		if (mission->items[i].kind == ITEM_ALTERNATE)
			add_rally(status, mission_rest_from(mission, i,
						  &tracker->plan_start)
						  .to);
	}
}

static void update_plan(struct flight_tracker *tracker)
{
	struct mission_plan *plan = &tracker->reports.status.mission;
	const struct mission_download *download = &tracker->download;
	struct mission_start start = start_here(&tracker->reports);

	start.place = position_is_valid(tracker->origin) ? tracker->origin
							 : start.home;
	start.height_m = 0;
	if (plan->generation != download->generation)
		memset(tracker->cleared_until, 0,
			sizeof(tracker->cleared_until));
	else if (is_same_start(&start, &tracker->plan_start) &&
		 tracker->rally_generation == download->rally_generation)
		return;

	plan->generation = download->generation;
	tracker->plan_start = start;
	mission_find_legs(&download->mission, plan, &start);
	update_rally(tracker);
}

static void update_rest(struct flight_tracker *tracker)
{
	const struct mission_download *download = &tracker->download;
	struct mission_start start = start_here(&tracker->reports);
	uint16_t item = tracker->reports.status.item;

	if (item == tracker->rest_item &&
		download->generation == tracker->rest_generation &&
		is_same_start(&start, &tracker->rest_start))
		return;

	tracker->rest_item = item;
	tracker->rest_generation = download->generation;
	tracker->rest_start = start;
	tracker->rest = mission_rest_from(&download->mission, item, &start);
}

/* The autopilot's mode alone does not show whether it flies a leg. */
static void update_mode(struct flight_tracker *tracker)
{
	const struct autopilot_reports *reports = &tracker->reports;
	struct aircraft_status *status = &tracker->reports.status;
	bool is_in_leg = status->leg < status->mission.leg_count &&
			 status->mission.legs[status->leg].landing_item ==
				 tracker->rest.landing_item;

	/* PX4 flies an item RTL in the mode RTL. */
	if (reports->autopilot == AUTOPILOT_PX4 && is_in_leg &&
		status->mode == FLIGHT_RETURNING && !status->is_failsafe &&
		current_kind(tracker) == ITEM_RETURN)
		status->mode = FLIGHT_MISSION;

	/* A landing sequence cannot be held, whoever has started it. */
	if (reports->parameters.airframe == ARDUCOPTER && is_in_leg &&
		reports->mode == ARDUCOPTER_AUTO_RTL) {
		status->mode = FLIGHT_MISSION;
		status->is_failsafe = true;
	}

	/* ArduPlane flies a landing sequence in AUTO. */
	if (reports->parameters.airframe == ARDUPLANE && !is_in_leg &&
		status->mode == FLIGHT_MISSION && status->is_failsafe &&
		status->landed != ON_GROUND)
		status->mode = FLIGHT_RETURNING;
}

static void update_progress(struct flight_tracker *tracker)
{
	struct aircraft_status *status = &tracker->reports.status;
	size_t leg_before = status->leg;

	/* Both autopilots set their home when they arm. */
	if (!status->is_armed) {
		status->home = status->position;
		if (current_leg(tracker) == 0)
			tracker->origin = status->position;
	}
	if (tracker->download.generation > 0)
		update_plan(tracker);
	status->leg = current_leg(tracker);

	if (status->landed == ON_GROUND) {
		tracker->ground = status->position;
		tracker->away_m = 0;
		if (status->leg == 0 && !status->is_armed)
			status->mission.legs[0].from = tracker->origin =
				status->position;
	} else if (status->leg > leg_before &&
		   status->leg < status->mission.leg_count) {
		/* A radio gap has hidden the stop. */
		tracker->ground = status->mission.legs[status->leg].from;
		tracker->away_m = 0;
	} else if (position_is_valid(status->position) &&
		   tracker->has_heartbeat) {
		struct position from = position_is_valid(tracker->ground)
					       ? tracker->ground
					       : status->home;

		tracker->away_m = fmax(tracker->away_m,
			position_distance(from, status->position));
	}

	update_rest(tracker);
	update_mode(tracker);
}

/* ---- the place of a hold ---- */

/* A take-off can be stopped only in a delay before it. Later, the command would
 * arrive while the aircraft leaves the ground. The hold begins late, because an
 * autopilot may disarm itself in it. ArduPlane skips a delay. */
static void check_take_off(
	struct flight_tracker *tracker, struct hold_facts *facts, time_ms now)
{
	const struct autopilot_reports *reports = &tracker->reports;
	struct aircraft_status *status = &tracker->reports.status;
	const struct mission_leg *leg = &status->mission.legs[status->leg];
	time_ms delay = reports_has_wing(reports)
				? 0
				: mission_last_delay(&tracker->download.mission,
					  status->item);
	time_ms left = delay > 0 ? reports->item_since + delay - now : 0;

	status->remaining_ms = leg->flight_ms;
	if (status->leg == 0)
		return;

	facts->is_due =
		delay > 0 ? left <= GROUND_LEAD_MS || !reports->saw_item_begin
			  : status->item == leg->take_off_item;
	facts->is_too_late = delay == 0;
	facts->is_cleared = tracker->cleared_until[status->leg][LEG_TAKE_OFF] >
			    now + GROUND_LEAD_MS;
	facts->is_too_early = left > 0;
}

static double approach_m_s(const struct flight_tracker *tracker)
{
	return fmax(tracker->reports.status.speed_m_s, tracker->rest.speed_m_s);
}

/* Return the distance from a pad at which the command for a hold is sent. */
static double stop_distance_m(const struct flight_tracker *tracker)
{
	double speed = approach_m_s(tracker);

	return hold_distance_m(&tracker->reports, speed) + speed * REACTION_S;
}

static void check_landing(struct flight_tracker *tracker,
	struct hold_facts *facts, const struct mission_rest *rest, time_ms now)
{
	const struct autopilot_reports *reports = &tracker->reports;
	struct aircraft_status *status = &tracker->reports.status;
	time_ms until = tracker->cleared_until[status->leg][LEG_LANDING];
	double speed = approach_m_s(tracker);
	double stop_m = stop_distance_m(tracker);
	/* No hold begins near the pad that the aircraft has just left. Between
	 * two pads that are close together, the aircraft holds half way. */
	bool has_left =
		status->landed == IN_AIR &&
		current_kind(tracker) != ITEM_TAKE_OFF &&
		tracker->away_m >=
			fmin(hold_room_m(reports, speed),
				rest->distance_m -
					status->speed_m_s * 2 * REACTION_S);
	/* After a hold, ArduCopter would fly on at the height of that hold. */
	bool is_placing = current_kind(tracker) == ITEM_PLACE &&
			  status->speed_m_s < STILL_M_S;

	status->remaining_ms = rest->time_ms;
	status->is_near =
		rest->distance_m <= stop_m + speed * ASK_S ||
		(hold_is_ours(&tracker->hold) && !tracker->hold.is_overflight &&
			!tracker->hold.is_precaution);
	/* A VTOL has time to ask during its transition. */
	if (reports_has_wing(reports) && status->landed == TAKEOFF)
		status->is_near = false;

	/* A clearance must last until the descent begins. */
	if (status->landed == LANDING) {
		facts->is_cleared = until > reports->descent_since;
	} else {
		time_ms way_ms =
			(time_ms)(1000 * fmin(rest->distance_m, stop_m) /
				  speed);

		if (hold_would_circle(reports))
			way_ms += TRANSITION_MS;
		facts->is_cleared = until > now + way_ms;
		/* No hold is due before a loiter or an endless loop: the
		 * aircraft waits there until the pilot ends it. */
		facts->is_due = has_left && !is_placing && !rest->has_wait &&
				rest->distance_m <= stop_m;
	}
}

/* No clearance covers a mission that uses a pad without landing on it. */
static void check_overflight(
	const struct flight_tracker *tracker, struct hold_facts *facts)
{
	const struct aircraft_status *status = &tracker->reports.status;

	if (!position_is_valid(tracker->pad.overflown) ||
		status->landed != IN_AIR ||
		position_distance(status->position, tracker->pad.overflown) >
			stop_distance_m(tracker))
		return;
	facts->is_due = facts->is_overflight = true;
	facts->is_cleared = false;
}

/* Work out the facts for the hold. If the mission has no leg left, nothing is
 * cleared, and a descent is the first sign of a landing. It is too late for a
 * hold if the aircraft is low, or has stopped sinking: then it may stand on a
 * pad that is higher than its home. */
static struct hold_facts find_facts(struct flight_tracker *tracker, time_ms now)
{
	const struct autopilot_reports *reports = &tracker->reports;
	struct aircraft_status *status = &tracker->reports.status;
	const struct mission_rest *rest = &tracker->rest;
	bool is_descending = status->landed == LANDING;
	bool is_low = next_pad_height_m(&tracker->pad, status) < LOW_M;
	bool may_touch = status->sink_m_s < 0.2 &&
			 !reports_is_fresh(reports->descent_since, now);
	struct hold_facts facts = {
		.is_due = is_descending,
		.hazards = tracker->pad.hazards,
		.is_too_late = is_descending && (is_low || may_touch),
		.speed_m_s = rest->speed_m_s != tracker->rest_start.cruise_m_s
				     ? rest->speed_m_s
				     : 0,
	};

	/* Older releases of ArduPlane report a descent as IN_AIR. */
	if (reports_has_wing(reports) && reports->vtol_state != VTOL_ON_WING &&
		is_low)
		facts.is_too_late = true;

	status->is_near = false;
	status->remaining_ms = 0;
	if (status->leg == status->mission.leg_count)
		return facts;

	if (status->landed == ON_GROUND)
		check_take_off(tracker, &facts, now);
	else if (status->landed != UNDEFINED)
		check_landing(tracker, &facts, rest, now);
	check_overflight(tracker, &facts);

	/* A mission that we have not read yet may land elsewhere. */
	if (!tracker->download.is_current)
		facts.is_cleared = false;
	return facts;
}

/* True if a landing is near, and its clearance is missing or withdrawn. */
static bool needs_hold(const struct flight_tracker *tracker)
{
	const struct aircraft_status *status = &tracker->reports.status;

	return tracker->may_hold && status->is_armed && status->is_near &&
	       status->mode == FLIGHT_MISSION && !tracker->rest.has_wait &&
	       tracker->cleared_until[status->leg][LEG_LANDING] == 0;
}

void tracker_step(struct flight_tracker *tracker, time_ms now)
{
	struct autopilot_reports *reports = &tracker->reports;
	struct aircraft_status *status = &reports->status;

	if (tracker->begin_at == 0 || now < tracker->begin_at)
		return;
	tracker->has_begun = true;

	reports_step(reports, &tracker->out, now);
	if (reports_is_fresh(reports->heartbeat_at, now))
		download_step(
			&tracker->download, &tracker->out, status->system, now);
	update_progress(tracker);
	status->mission.is_replaced = !tracker->download.is_current;
	preflight_step(&tracker->preflight, &tracker->out, reports,
		&tracker->download, tracker->may_hold);

	struct hold_facts facts = find_facts(tracker, now);
	if (tracker->may_hold && tracker->has_heartbeat &&
		reports->heartbeat_at == now && status->is_connected) {
		hold_step(&tracker->hold, &tracker->out, reports, &facts, now);
		if (hold_is_ours(&tracker->hold) && status->landed == ON_GROUND)
			tracker->keep_item_until = now + ANSWER_MS;
		else if (status->is_armed)
			tracker->keep_item_until = 0;
	}
	if (!status->is_connected && needs_hold(tracker))
		hold_note_gap(&tracker->hold, &tracker->out);
	tracker->has_heartbeat = false;

	status->is_held = hold_is_ours(&tracker->hold);
	if (status->is_held)
		status->mode = FLIGHT_MISSION;
	status->is_protected = tracker->may_hold && status->can_hold &&
			       status->mode == FLIGHT_MISSION &&
			       !status->is_failsafe &&
			       tracker->hold.stage != HOLD_OVERRIDDEN;
}

void tracker_clear(struct flight_tracker *tracker, unsigned generation,
	size_t leg, enum leg_end end, time_ms until, time_ms now)
{
	const struct mission_plan *plan = &tracker->reports.status.mission;
	bool was_needed = needs_hold(tracker);

	if (generation != plan->generation || leg >= plan->leg_count)
		return;
	/* A clearance that has run out still covers the descent that it began,
	 * until something bars the pad. */
	if (until != 0 || tracker->pad.is_barred ||
		tracker->cleared_until[leg][end] > now + JITTER_MS)
		tracker->cleared_until[leg][end] = until;

	/* Request a heartbeat now. A hold is sent only after a heartbeat, and a
	 * sinking aircraft may lose its radio link before the next regular
	 * heartbeat. */
	if (!was_needed && needs_hold(tracker))
		outbox_command(&tracker->out, tracker->reports.status.system,
			CMD_REQUEST_MESSAGE, MAVLINK_HEARTBEAT, 0);
}

void tracker_end(struct flight_tracker *tracker)
{
	if (hold_is_ours(&tracker->hold) ||
		tracker->hold.stage == HOLD_STOPPING)
		outbox_text(&tracker->out, SEVERITY_WARNING,
			"wallet ended in a hold: resume by hand");
	else if (tracker->reports.status.is_armed &&
		 tracker->reports.status.leg <
			 tracker->reports.status.mission.leg_count)
		outbox_text(&tracker->out, SEVERITY_WARNING,
			"wallet ended: no clearance, no hold");
}
