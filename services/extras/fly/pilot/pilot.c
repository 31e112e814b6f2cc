/* fly/pilot/pilot.c -- take an event, and serve the phase that the aircraft is
 * in.
 */
#include "internal.h"

#include <stdlib.h>

#include "base/check.h"
#include "ports.h"

/* A restored ledger may take days to reach the height of a lost block. */
enum { OWN_BLOCK_MS = 60000 };

struct pilot *pilot_open(const struct pilot_settings *settings)
{
	struct pilot *pilot = calloc(1, sizeof(*pilot));

	CHECK(pilot != NULL);
	pilot->settings = *settings;
	pilot->began = pilot->read_since = settings->began;
	pilot->company.keys[pilot->company.key_count++] = settings->key;

	for (size_t i = 0; i < 2 && !settings->has_autopilot; i++) {
		pilot->flight.is_followed = pilot->flight.legs[i].exists = true;
		pilot->flight.legs[i].reservation.id = settings->flight[i];
	}
	return pilot;
}

void pilot_close(struct pilot **pilot)
{
	free(*pilot);
	*pilot = NULL;
}

/* ---- the aircraft ---- */

/* TAKEOFF begins when the motors spin up, and a VTOL can report LANDING once
 * more after its touchdown. */
static bool is_flying(const struct pilot *pilot)
{
	enum landed landed = pilot->aircraft.landed;

	return landed != TAKEOFF &&
	       (landed != LANDING ||
		       pilot->now >= pilot->on_ground_at + PILOT_NOISE_MS);
}

/* Detect a flight that lies wholly in a radio gap: the aircraft was armed
 * before the gap, and is somewhere else after it. Otherwise the pilot would
 * take the new place for the start of a new mission. Wait for a valid position,
 * which comes long after the gap if the battery was changed. */
static void note_unseen_flight(struct pilot *pilot)
{
	struct pilot_flight *flight = &pilot->flight;
	const struct aircraft_status *is = &pilot->aircraft;

	flight->was_unheard |= pilot->now > pilot->received_at + PILOT_NOISE_MS;
	if (flight->was_unheard && !position_is_valid(is->position))
		return;

	if (flight->was_unheard && !flight->was_in_air &&
		position_is_valid(flight->armed_on) &&
		position_distance(flight->armed_on, is->position) >
			GNSS_ERROR_M) {
		flight->was_in_air = true;
		pilot->in_air_at = pilot->now;
	}
	flight->was_unheard = false;
	flight->armed_on = is->is_armed ? is->position : (struct position){0};
}

static void read_aircraft(struct pilot *pilot, const struct aircraft_status *is)
{
	struct pilot_flight *flight = &pilot->flight;
	bool is_on_ground = is->landed == ON_GROUND;

	pilot->aircraft = *is;
	/* Ignore the preflight checks at a stop where the aircraft stays armed.
	 * It would leave all the same, and then without a clearance. */
	if (is->is_armed && is->leg > 0 && is->leg < is->mission.leg_count) {
		pilot->aircraft.is_checking = false;
		pilot->aircraft.refusal[0] = '\0';
	}

	pilot_plan_route(pilot);
	if (!is->is_connected)
		return;

	note_unseen_flight(pilot);
	pilot->received_at = pilot->now;
	flight->legs[LEG_LANDING].late_since = 0;
	flight->is_down = flight->was_in_air && is_on_ground && !is->is_armed;
	if (!flight->was_in_air)
		flight->planned = pilot->route.hops[0];
	if (is_on_ground) {
		pilot->on_ground_at = pilot->now;
		return;
	}

	pilot->in_air_at = pilot->now;
	flight->down_on = NULL;
	flight->was_in_air |= is_flying(pilot) || pilot_has_left(pilot);
	if (flight->was_in_air)
		flight->restarts = is->restarts;
	/* PX4 ends a failsafe and its mode when it disarms. */
	flight->was_breaking_off = pilot_is_breaking_off(pilot);
	/* At the touchdown, the item can change before the state does. */
	if (pilot->route.count > 0 &&
		(is->landed != LANDING || flight->planned.flight_ms == 0))
		flight->planned = pilot->route.hops[0];
}

static struct next_pad next_pad_of(const struct pilot *pilot)
{
	const struct pilot_traffic *traffic = &pilot->flight.traffic;
	const struct aircraft_status *is = &pilot->aircraft;
	const struct trip_route *route = &pilot->route;
	const struct site *site = route->hops[0].sites[LEG_LANDING];
	enum leg_end next =
		is->landed == ON_GROUND ? LEG_TAKE_OFF : LEG_LANDING;
	struct next_pad pad = {0};

	if (traffic->site == route->hops[0].sites[next]) {
		unsigned flags = pilot->flight.legs[next].reservation.flags;

		pad.hazards = traffic->hazards;
		pad.is_barred = traffic_bars_landing(traffic) ||
				(traffic->closure.until > pilot->now &&
					(flags & PERCH_INSISTS) == 0);
	}
	if (site != NULL) {
		pad.has_elevation = true;
		pad.elevation_m = site->elevation_m;
	}

	/* A mission that is uploaded in the air cannot be refused. */
	if (route->overflight.site != NULL && is->leg < is->mission.leg_count &&
		route->overflight.item <=
			is->mission.legs[is->leg].landing_item)
		pad.overflown = route->overflight.place;
	return pad;
}

/* True if the unidentified object on the pad may be a person and not this
 * aircraft. The landing goes on only if it is too late for a hold. The height
 * counts from the pad, which can be higher than the home position. */
static bool may_be_passer_by(const struct pilot *pilot)
{
	enum { TOUCHING_M = 5 };
	const struct aircraft_status *is = &pilot->aircraft;
	unsigned flags = pilot->flight.legs[LEG_LANDING].reservation.flags;
	struct next_pad pad = next_pad_of(pilot);

	return (flags & PERCH_UNIDENTIFIED) != 0 &&
	       (!pilot_is_descending(pilot) ||
		       (next_pad_height_m(&pad, is) >= TOUCHING_M &&
			       is->sink_m_s > 0.2));
}

/* True if the port has reported a cleared movement that this link has yet to
 * show. The end of that clearance is no reason for a hold. */
static bool is_reported_ahead(const struct pilot *pilot, enum leg_end end)
{
	const struct pilot_leg *leg = &pilot->flight.legs[end];
	const struct hop *hop = &pilot->route.hops[0];

	return leg->is_used &&
	       hop->legs[end] == pilot->flight.planned.legs[end] &&
	       site_is_booked(hop->sites[end], &leg->reservation) &&
	       (end == LEG_LANDING ? !pilot_is_on_ground(pilot) &&
					     !may_be_passer_by(pilot)
				   : pilot_awaits_telemetry(pilot, end));
}

/* Return until when a movement of the mission may go ahead, or 0. */
static time_ms permitted_until(
	const struct pilot *pilot, size_t leg, enum leg_end end)
{
	const struct mission_leg *one = &pilot->aircraft.mission.legs[leg];
	const struct hop *hop = &pilot->route.hops[0];
	struct site_match match = sites_match(&pilot->settings.sites,
		end == LEG_LANDING ? one->to : one->from);

	if (match.fit == SITE_FIELD)
		return INT64_MAX;
	if (pilot->route.count == 0 || leg != hop->legs[end])
		return 0;
	if (end == LEG_TAKE_OFF &&
		(pilot->flight.is_unwanted || !pilot_fits_mission(pilot) ||
			pilot->aircraft.refusal[0] != '\0'))
		return 0;
	if (pilot->flight.legs[end].is_cut_short)
		return 0;
	if (is_reported_ahead(pilot, end))
		return pilot_placed_clearance(pilot, end)->until;
	return pilot_cleared_until(pilot, end, hop->sites[end]);
}

static void permit(struct pilot *pilot)
{
	const struct mission_plan *mission = &pilot->aircraft.mission;
	struct pilot_permits *permits =
		&pilot_act(pilot, PILOT_PERMIT)->permits;

	permits->generation = mission->generation;
	permits->leg_count = mission->leg_count;
	for (size_t leg = 0; leg < mission->leg_count; leg++) {
		for (enum leg_end end = LEG_TAKE_OFF; end <= LEG_LANDING; end++)
			permits->until[leg][end] =
				permitted_until(pilot, leg, end);
	}
	permits->pad = next_pad_of(pilot);
}

/* ---- the phase ---- */

static bool is_field_stop(const struct pilot *pilot)
{
	const struct aircraft_status *aircraft = &pilot->aircraft;
	const struct hop *hop = &pilot->flight.planned;

	return aircraft->leg > hop->legs[LEG_TAKE_OFF] &&
	       aircraft->leg <= hop->legs[LEG_LANDING] &&
	       pilot->flight.goal.site == hop->sites[LEG_LANDING] &&
	       sites_pad(&pilot->settings.sites, aircraft->position) == NULL;
}

/* True if the aircraft flies after the report of its landing. Late telemetry
 * still shows the descent, and one by hand is not reported as LANDING. */
static bool has_left_again(const struct pilot *pilot)
{
	return pilot->aircraft.landed != LANDING &&
	       !pilot_is_descending(pilot) &&
	       !pilot_awaits_telemetry(pilot, LEG_LANDING);
}

/* True if even late telemetry cannot be that of the touchdown. */
static bool is_away_from_pad(const struct pilot *pilot)
{
	const struct aircraft_status *is = &pilot->aircraft;
	const struct perch_reservation *r =
		&pilot->flight.legs[LEG_LANDING].reservation;
	const struct site *site =
		sites_find(&pilot->settings.sites, r->port, r->pad);

	return is->landed != LANDING && site != NULL &&
	       position_is_valid(is->position) &&
	       position_distance(is->position, site->position) > GNSS_ERROR_M;
}

/* An aircraft that rests above its pad may stand on it: an autopilot needs a
 * moment to notice the ground. */
static bool must_warn_of_passer_by(const struct pilot *pilot)
{
	return may_be_passer_by(pilot) &&
	       (pilot_is_descending(pilot) || !pilot_is_above_pad(pilot));
}

static void serve_mission(struct pilot *pilot)
{
	const struct pilot_flight *flight = &pilot->flight;
	unsigned flags = flight->legs[LEG_LANDING].reservation.flags;
	bool is_changing = pilot->change.call != 0;

	/* The battery may be pulled before the flight has ended on the ledger.
	 */
	if (!pilot->aircraft.is_connected &&
		(!flight->is_down || is_field_stop(pilot))) {
		pilot_serve_unheard(pilot);
	} else if (!flight->was_in_air) {
		if (pilot_is_on_ground(pilot) && !is_changing)
			pilot_serve_take_off(pilot);
		else
			pilot_withdraw_take_off(pilot);
	} else if (!flight->is_followed) {
		pilot_find(pilot);
	} else if (pilot_is_on_ground(pilot) && !is_field_stop(pilot)) {
		if (!is_changing)
			pilot_serve_arrival(pilot);
	} else if (!flight->legs[LEG_LANDING].was_on_pad ||
		   pilot_must_recall(pilot)) {
		pilot_serve_landing(pilot);
	} else if (!is_changing && has_left_again(pilot)) {
		pilot_forget(pilot);
	} else if ((flags & PERCH_UNIDENTIFIED) != 0 &&
		   !flight->has_touched_down) {
		pilot_show_unidentified(pilot, must_warn_of_passer_by(pilot));
	} else if (!flight->goal.is_near && flight->goal.site != NULL) {
		pilot_status(pilot, "en_route", N_("will ask to land near %s"),
			flight->goal.site->name);
	} else if (has_left_again(pilot) || is_away_from_pad(pilot)) {
		/* The screen may still show that landing's clearance. */
		pilot_status(pilot, "not_cleared",
			N_("NOT cleared: the port reports a landing"));
	}
}

/* ---- events ---- */

/* The process was frozen. Its timeouts have run, but the aircraft's status and
 * the answers that wait are from before that time. */
static void on_thaw(struct pilot *pilot)
{
	pilot->aircraft.is_connected = false;
	for (size_t i = 0; i < 2; i++) {
		struct pilot_leg *leg = &pilot->flight.legs[i];

		leg->asked_count = leg->shown_count;
	}
}

static void on_tick(struct pilot *pilot, const struct aircraft_status *aircraft)
{
	if (pilot->now >= pilot->own_at + OWN_BLOCK_MS)
		pilot->own_height = 0;
	pilot_poll_legs(pilot);
	if (!pilot->settings.has_autopilot)
		return;

	pilot_poll_survey(pilot);
	if (pilot_has_sites(pilot))
		read_aircraft(pilot, aircraft);
	pilot_poll_ports(pilot);
	pilot_check_elevation(pilot);
}

/* Return false if there is nothing new to decide. */
static bool on_answer(struct pilot *pilot, const struct pilot_answer *answer)
{
	CHECK(answer->ticket != 0);
	if (pilot_on_legs(pilot, answer) || pilot_on_ports(pilot, answer))
		return false;

	if (pilot_is_answer(&pilot->company.call, answer))
		pilot_on_party(pilot, answer);
	pilot_on_emergency(pilot, answer);
	pilot_on_traffic(pilot, answer);
	pilot_on_places(pilot, answer);
	pilot_on_survey(pilot, answer);
	pilot_on_change(pilot, answer);
	return true;
}

/* End the pilot, and have an open take-off aborted. Otherwise the aircraft
 * could start afterwards, with no program left to ask for its landing. */
static void on_signal(struct pilot *pilot)
{
	const struct pilot_leg *take_off = &pilot->flight.legs[LEG_TAKE_OFF];
	bool must_abort = take_off->has_requested && !leg_is_over(take_off);

	pilot->has_ended = true;
	if (pilot->pause.is_on) {
		pilot_end(pilot, pilot->outcome, NULL);
		return;
	}

	if (pilot_is_on_ground(pilot))
		pilot_report(
			pilot, "interrupted", N_("NOT cleared: wallet ended"));
	pilot_end(pilot, PILOT_UNKNOWN, "interrupted")->must_abort = must_abort;
}

void pilot_step(struct pilot *pilot, struct pilot_actions *out,
	const struct pilot_event *event)
{
	out->count = 0;
	if (pilot->has_ended)
		return;
	if (event->now > pilot->now + PILOT_NOISE_MS)
		on_thaw(pilot);
	pilot->out = out;
	pilot->now = event->now;

	if (event->kind == PILOT_TICK)
		on_tick(pilot, event->aircraft);
	else if (event->kind == PILOT_SIGNAL)
		on_signal(pilot);
	else if (!on_answer(pilot, &event->answer))
		return;
	if (pilot->has_ended)
		return;

	pilot_repeat_go_around(pilot);
	if (!pilot->settings.has_autopilot) {
		pilot_serve_timed(pilot);
		return;
	}
	if (!pilot_has_sites(pilot)) {
		if (pilot->ports.has_failed)
			pilot_status(pilot, "not_cleared",
				N_("NOT cleared: no answer from the ledger"));
		return;
	}

	permit(pilot);
	if (pilot->pause.is_on)
		pilot_serve_pause(pilot);
	else
		serve_mission(pilot);
	if (pilot->survey.stage == SURVEY_ENDED)
		pilot->survey.stage = SURVEY_IDLE;
}
