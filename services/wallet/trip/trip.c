/* wallet/trip/trip.c -- the loop of `fly --mavlink`, and its steps on the
 * ground.
 *
 * Each round reads the ledger and the aircraft, passes the verified clearances
 * on, and takes one step. Only a signal ends a trip in the air.
 */
#include "trip.h"

#include <stdlib.h>
#include <string.h>

#include "wallet/print/clearance_file.h"
#include "wallet/request_status.h"
#include "wallet/take_off.h"
#include "wallet/turnaround.h"

enum {
	CHANGED_MS = 3000, /* a shorter difference from the booking is noise */
	DOWN_MS = 8000,    /* by then, a port has reported a landing */
	HISTORY_MS = 8000, /* a silent evaluator delays a round by so much */
	QUERY_MS = 10000,  /* the default of --timeout */
	UNREPORTED_MS = 120000,
	COMPARE_MS = 2000, /* between two checks of the evaluator's height */
	COMPARE_SPARE_MS = 3000,
	BEHIND_MS = 6000,
	BLIND_AHEAD_MS = 45000, /* from a request to an unheard touchdown */
};

static bool is_on_ground(const struct trip *trip)
{
	return trip->aircraft.landed == ON_GROUND;
}

/* An autopilot can be set to continue its mission in a failsafe. */
static bool is_breaking_off(const struct aircraft_status *aircraft)
{
	return aircraft->mode == FLIGHT_RETURNING ||
	       (aircraft->is_failsafe && (aircraft->mode != FLIGHT_MISSION ||
						 !aircraft->is_armed));
}

static bool is_reserved(const struct leg *leg)
{
	return leg->reservation.port[0] != '\0';
}

/* ---- reading both sides ---- */

static void read_aircraft(struct trip *trip)
{
	struct aircraft_status *aircraft = &trip->aircraft;
	struct trip_stage *stage = &trip->stage;

	autopilot_status(trip->autopilot, aircraft);
	trip_print_notes(trip);

	/* A mission that has ended would start from its beginning. */
	size_t leg = aircraft->leg;
	if (is_on_ground(trip) && leg >= aircraft->mission.leg_count)
		leg = 0;
	route_plan(&trip->route, &trip->sites, aircraft, leg);

	if (!aircraft->is_connected)
		return;
	trip->received_at = perch_now();
	stage->is_down =
		stage->was_in_air && is_on_ground(trip) && !aircraft->is_armed;
	if (!stage->was_in_air)
		stage->planned = trip->route.hops[0];

	if (!is_on_ground(trip)) {
		trip->in_air_at = perch_now();
		/* PX4 ends a failsafe and its mode when it disarms. */
		stage->was_breaking_off = is_breaking_off(aircraft);
		/* TAKEOFF begins when the motors spin up. */
		stage->was_in_air |= aircraft->landed != TAKEOFF ||
				     flight_has_left(&trip->flight);
		/* At the touchdown, the item can change before the state does.
		 */
		if (trip->route.count > 0 &&
			(aircraft->landed != LANDING ||
				stage->planned.flight_ms == 0))
			stage->planned = trip->route.hops[0];
	}
}

static void verify(struct trip *trip, enum leg_end end)
{
	struct leg *leg = &trip->flight.legs[end];
	struct perch_clearance proof;
	struct perch_expected expected = {
		.aircraft = trip->flight.aircraft,
		.movement = leg->is_arrival ? PERCH_ARRIVAL : PERCH_DEPARTURE,
		.at = perch_now(),
	};

	if (leg->reservation.state != PERCH_CLEARED ||
		leg->cleared_height == 0 ||
		!clearance_verify(trip->wallet, &proof, leg->cleared_height,
			&leg->reservation.id, &expected) ||
		proof.nonce < leg->granted_nonce ||
		proof.height <= trip->used_height)
		return;

	trip->stage.proofs[end] = proof;
	if (leg->is_arrival &&
		proof.until < perch_now() + trip->stage.goal.remaining_ms)
		trip_report(trip, "short_clearance",
			N_("clearance may end before touchdown"));
	flight_write_clearance(&trip->flight, leg);
}

/* While the pilot relies on a clearance, silent nodes must not delay a
 * revocation that the evaluator has. At other times, a slow network or a
 * failover gets the whole timeout. */
static time_ms compare_timeout_ms(const struct trip *trip)
{
	const struct leg *legs = trip->flight.legs;
	bool is_cleared =
		legs[LEG_LANDING].reservation.state == PERCH_CLEARED ||
		(legs[LEG_TAKE_OFF].reservation.state == PERCH_CLEARED &&
			!trip->stage.is_stale);

	return is_cleared ? trip->compare_ms + COMPARE_SPARE_MS
			  : trip->wallet->timeout_ms;
}

/* An evaluator that has lost its nodes still answers, and would hide a
 * revocation. */
static bool is_evaluator_behind(struct trip *trip)
{
	struct wallet *wallet = trip->wallet;
	time_ms began = perch_now();

	if (began >= trip->compare_at) {
		perch_set_timeout(wallet->client, compare_timeout_ms(trip));
		if (wallet_check_evaluator(wallet)) {
			trip->current_at = perch_now();
			trip->compare_ms = trip->current_at - began;
		}
		perch_set_timeout(wallet->client, wallet->timeout_ms);
		trip->compare_at = perch_now() + COMPARE_MS;
	}
	return perch_now() >= trip->current_at + BEHIND_MS;
}

static bool read_history(struct trip *trip, struct leg *leg)
{
	perch_set_timeout(trip->wallet->client, HISTORY_MS);
	bool is_read = flight_read_history(&trip->flight, leg);
	perch_set_timeout(trip->wallet->client, trip->wallet->timeout_ms);

	/* A check would only wait for the same evaluator. */
	if (!is_read)
		trip->compare_at = perch_now() + COMPARE_MS;
	return is_read;
}

static void read_ledger(struct trip *trip)
{
	struct flight *flight = &trip->flight;

	if (!trip->stage.is_followed)
		return;

	/* The check vouches only for a history that is read after it. */
	trip->stage.is_stale = is_evaluator_behind(trip);
	for (enum leg_end end = LEG_TAKE_OFF; end <= LEG_LANDING; end++) {
		struct leg *leg = &flight->legs[end];

		if (!is_reserved(leg))
			continue;
		if (!read_history(trip, leg)) {
			trip->stage.is_stale = true;
			return;
		}

		trip->booked[0].halves[end] = leg->reservation;
		verify(trip, end);
	}

	/* The history has no entry when a landing becomes airborne. */
	struct perch_reservation live = flight->legs[LEG_LANDING].reservation;
	if (trip->stage.was_in_air && (live.flags & PERCH_AIRBORNE) == 0 &&
		request_status_refresh(trip->wallet, &live))
		flight->legs[LEG_LANDING].reservation.flags |=
			live.flags & PERCH_AIRBORNE;
}

static bool fits_mission(const struct trip *trip)
{
	return trip->route.fault.fit == SITE_PAD &&
	       trip->route.count == trip->booked_count &&
	       trip_matches(trip) == trip->booked_count;
}

/* Return until when a movement of the mission may go ahead, or 0. */
static time_ms permitted_until(
	const struct trip *trip, size_t leg, enum leg_end end)
{
	const struct mission_leg *one = &trip->aircraft.mission.legs[leg];
	const struct hop *hop = &trip->route.hops[0];

	if (sites_match(&trip->sites, end == LEG_LANDING ? one->to : one->from)
			.fit == SITE_FIELD)
		return INT64_MAX;
	if (trip->route.count == 0 || leg != hop->legs[end] ||
		(end == LEG_TAKE_OFF &&
			(trip->stage.is_unwanted || !fits_mission(trip))))
		return 0;
	return trip_cleared_until(trip, end, hop->sites[end]);
}

static void pass_clearances(struct trip *trip)
{
	const struct mission_plan *mission = &trip->aircraft.mission;

	for (size_t leg = 0; leg < mission->leg_count; leg++) {
		for (enum leg_end end = LEG_TAKE_OFF; end <= LEG_LANDING; end++)
			autopilot_clear(trip->autopilot, mission->generation,
				leg, end, permitted_until(trip, leg, end));
	}
	autopilot_set_pad_occupied(trip->autopilot,
		trip->stage.occupied_pad != NULL &&
			trip->stage.occupied_pad ==
				trip->route.hops[0].sites[LEG_LANDING]);
}

/* ---- before the take-off ---- */

/* Give up the flights of a mission that has changed. The ledger cancels a
 * cleared take-off only when the port has reported that the aircraft stayed. */
static void drop_flights(struct trip *trip)
{
	struct flight *flight = &trip->flight;
	const struct leg *take_off = &flight->legs[LEG_TAKE_OFF];
	struct perch_tx tx;

	trip->stage.is_unwanted = true;
	trip_status(trip, "not_cleared",
		N_("NOT cleared: mission changed, rebooking"));
	if (!trip_may_change(trip))
		return;

	if (take_off->sent_nonce != 0 && !flight->is_aborted &&
		!leg_is_over(take_off) && !trip->is_version_1) {
		take_off_write_abort(
			&tx, &take_off->reservation.id, take_off->sent_nonce);
		if (!trip_try(trip, &tx))
			return;
	}
	if (trip_give_back(trip, 0, 0)) {
		if (trip->stage.generation != trip->aircraft.mission.generation)
			trip->budget = (struct trip_budget){0};
		trip_forget(trip);
		trip->is_delayed = false;
		trip->next_leg = 0;
		flight->is_aborted = false;
		flight->began = perch_now() + 1;
	}
}

/* `leave_early` needs an aircraft that has landed on its pad. This does the
 * same for one that was put there. It signs no price. */
static bool amend_to_now(struct trip *trip)
{
	const struct perch_reservation *halves = trip->booked[0].halves;
	time_ms ahead = halves[LEG_TAKE_OFF].start - perch_now() -
			TRIP_SOON_MS - trip->latency_ms -
			trip->route.hops[0].sites[LEG_TAKE_OFF]->lead_ms;
	struct perch_tx tx;

	perch_tx_start(&tx, PERCH_ALL);
	for (size_t i = 0; i < 2 && halves[i].state != 0; i++) {
		const struct perch_reservation *r = &halves[i];
		struct perch_amend amend = {&r->id, r->version, r->pad,
			r->start - ahead,
			r->end - (i == LEG_TAKE_OFF ? ahead : 0)};

		if (perch_tx_amend(&tx, &amend) != PERCH_OK)
			return false;
	}
	return ahead > FLIGHT_ASK_AGAIN_MS && trip_try(trip, &tx);
}

/* Move the take-off to now, if its mission or its pilot is about to leave. */
static bool leave_early(struct trip *trip)
{
	const struct perch_reservation *r =
		&trip->flight.legs[LEG_TAKE_OFF].reservation;
	const struct hop *hop = &trip->route.hops[0];
	time_ms now = perch_now();
	struct perch_tx tx;

	bool is_wanted = trip->is_delayed &&
			 now + FLIGHT_ASK_AGAIN_MS >= trip->wanted_at;
	bool is_stop = hop->legs[LEG_TAKE_OFF] > 0;
	/* Arming can be a test of the motors, so it moves no flight of the
	 * desk. */
	bool is_due = is_stop ? !trip->stage.is_resting
			      : trip_is_own(trip, &r->id) &&
					(trip->aircraft.is_armed || is_wanted);
	if (!is_due || r->start < now + FLIGHT_ASK_AGAIN_MS ||
		trip->flight.is_aborted || !trip_may_change(trip))
		return false;

	/* Only a mission that is under way pays for leaving early. */
	uint64_t price = trip_early_price(
		trip, &trip->booked[0], r->start - now + TRIP_SOON_MS);
	if ((price > 0 && !is_stop && !trip->aircraft.is_armed) ||
		!trip_can_afford(trip, price))
		return amend_to_now(trip);

	perch_tx_start(&tx, PERCH_ALL);
	return (perch_tx_leave_early(&tx, &r->id) == PERCH_OK &&
		       trip_try(trip, &tx)) ||
	       amend_to_now(trip);
}

/* The flight has lost its slot before its take-off. */
static int lose_flight(struct trip *trip, unsigned state)
{
	const struct perch_reservation *take_off =
		&trip->flight.legs[LEG_TAKE_OFF].reservation;
	bool is_armed = trip->aircraft.is_armed;

	/* The port can see the take-off before this link does. */
	if (state == PERCH_RELEASED && is_armed)
		return TRIP_GOES_ON;

	/* The ledger keeps a cleared flight until the port has seen it stay. */
	if (is_armed && (take_off->flags & PERCH_UNREPORTED) != 0)
		trip_status(trip, "not_cleared",
			N_("NOT cleared: slot ended; disarm"));
	else
		trip_status(trip, "not_cleared",
			N_("NOT cleared: slot ended, %s"),
			wallet_state_name(state));
	if (!trip_may_change(trip) || !trip_give_back(trip, 0, 0))
		return TRIP_GOES_ON;

	bool is_wanted = state != PERCH_CANCELLED && !trip->flight.is_aborted &&
			 !trip->flight.legs[LEG_TAKE_OFF].awaits_person;
	if (is_wanted && (is_armed || trip->stage.was_off)) {
		trip_forget(trip);
		return TRIP_GOES_ON;
	}
	if (is_armed)
		return TRIP_GOES_ON;

	if (is_wanted)
		trip_report(trip, "not_cleared",
			options_flag(&trip->wallet->options, "again")
				? N_("to book again, switch to the mission "
				     "mode")
				: N_("to book again, restart the wallet"));
	return flight_print_end(
		&trip->flight, EXIT_REFUSED, wallet_state_name(state));
}

/* True if the take-off must not be requested with the wallet's key. A request
 * that is open can start the aircraft, so it is followed as usual. */
static bool lacks_device(struct trip *trip)
{
	struct flight *flight = &trip->flight;
	const struct leg *take_off = &flight->legs[LEG_TAKE_OFF];
	const struct leg *landing = &flight->legs[LEG_LANDING];
	const struct leg *last = is_reserved(landing) ? landing : take_off;

	if (take_off->reservation.state != PERCH_CONFIRMED ||
		take_off->nonce != 0 || take_off->reservation.asked != 0 ||
		flight->is_aborted || trip->stage.is_stale ||
		flight_device_lasts(flight, last->reservation.end))
		return false;

	trip_show_device(trip);
	return true;
}

static int serve_take_off(struct trip *trip)
{
	struct flight *flight = &trip->flight;
	struct trip_stage *stage = &trip->stage;
	struct leg *leg = &flight->legs[LEG_TAKE_OFF];
	const struct leg *first = is_reserved(leg) ? leg : leg + 1;
	time_ms now = perch_now();

	if (leg_is_over(first))
		return lose_flight(trip, first->reservation.state);
	/* The ledger keeps a window for 5 minutes after an unused clearance. */
	if (now >= first->reservation.end &&
		trip_is_own(trip, &first->reservation.id))
		return lose_flight(trip, PERCH_EXPIRED);
	stage->was_off = false;
	stage->is_resting = stage->planned.legs[LEG_TAKE_OFF] > 0 &&
			    now + TRIP_ASK_AHEAD_MS <
				    trip->in_air_at + stage->planned.ground_ms;

	if (fits_mission(trip))
		stage->generation = trip->aircraft.mission.generation;
	bool is_new = stage->generation != trip->aircraft.mission.generation;

	/* A position can drift off the pad, which is no wish for other flights.
	 */
	if (!is_new && !stage->is_unwanted && !flight->is_aborted &&
		trip_show_fault(trip)) {
		stage->differs_since = 0;
		return TRIP_GOES_ON;
	}

	if (fits_mission(trip) || (flight->is_aborted && !stage->is_unwanted))
		stage->differs_since = 0;
	else if (stage->differs_since == 0)
		stage->differs_since = now;
	if (stage->is_unwanted ||
		(stage->differs_since != 0 &&
			(is_new || now >= stage->differs_since + CHANGED_MS))) {
		drop_flights(trip);
		return TRIP_GOES_ON;
	}
	if (stage->differs_since != 0 || lacks_device(trip) ||
		leave_early(trip))
		return TRIP_GOES_ON;

	trip_show_clearance(
		trip, LEG_TAKE_OFF, trip->route.hops[0].sites[LEG_TAKE_OFF]);
	if (flight_has_stayed(flight) && !trip->aircraft.is_armed)
		return flight_print_end(flight, EXIT_REFUSED, "aborted");
	if (stage->is_stale)
		return TRIP_GOES_ON;
	if (now >= leg->reservation.start)
		flight_request(flight, leg);
	flight_explain_wait(flight, leg);
	return TRIP_GOES_ON;
}

/* ArduCopter goes back to its first item when it is disarmed at a stop. That is
 * no wish for other flights. */
static bool was_rewound(const struct trip *trip)
{
	return trip->route.hops[0].legs[LEG_TAKE_OFF] < trip->next_leg &&
	       !trip->aircraft.is_armed &&
	       trip->aircraft.mission.generation == trip->stop_generation &&
	       !leg_is_over(&trip->flight.legs[LEG_TAKE_OFF]);
}

static int prepare_flight(struct trip *trip)
{
	if (trip->aircraft.mission.status == MISSION_UNREAD) {
		if (!trip->stage.is_followed)
			trip_status(trip, "idle", N_("reading the mission"));
		return TRIP_GOES_ON;
	}
	if (was_rewound(trip)) {
		trip_status(trip, "not_cleared",
			N_("NOT cleared: set the mission to item %u"),
			trip->aircraft.mission.legs[trip->next_leg]
				.take_off_item);
		return TRIP_GOES_ON;
	}
	if (trip->route.hops[0].legs[LEG_TAKE_OFF] == 0)
		trip->origin = trip->aircraft.position;
	if (trip->stage.is_followed)
		return serve_take_off(trip);

	if (trip_show_fault(trip) || trip_book(trip) == TRIP_GOES_ON ||
		trip->aircraft.is_armed)
		return TRIP_GOES_ON;
	return flight_print_end(&trip->flight, EXIT_REFUSED, "not_reserved");
}

/* ---- after the landing ---- */

static bool is_field_stop(const struct trip *trip)
{
	const struct aircraft_status *aircraft = &trip->aircraft;
	const struct hop *hop = &trip->stage.planned;

	return aircraft->leg > hop->legs[LEG_TAKE_OFF] &&
	       aircraft->leg <= hop->legs[LEG_LANDING] &&
	       trip->stage.goal.site == hop->sites[LEG_LANDING] &&
	       sites_pad(&trip->sites, aircraft->position) == NULL;
}

/* Give back the landing of an aircraft that is down elsewhere. */
static bool end_landing(struct trip *trip)
{
	const struct leg *leg = &trip->flight.legs[LEG_LANDING];
	struct perch_tx tx;

	if (!is_reserved(leg) || leg_is_over(leg) || leg->was_on_pad)
		return true;
	/* The desk's flight is still ahead. */
	if ((leg->reservation.flags & PERCH_AIRBORNE) == 0 &&
		trip->flight.legs[LEG_TAKE_OFF].reservation.start >
			perch_now() &&
		!flight_has_left(&trip->flight) &&
		!trip_is_own(trip, &leg->reservation.id))
		return true;

	perch_tx_start(&tx, PERCH_ALL);
	if (perch_tx_end_flight(&tx, &leg->reservation.id) == PERCH_OK &&
		trip_try(trip, &tx))
		return true;
	perch_tx_start(&tx, PERCH_ALL);
	return perch_tx_cancel(&tx, &leg->reservation.id) == PERCH_OK &&
	       trip_try(trip, &tx);
}

/* Give back the flights that the mission will not fly. Return false while that
 * is worth another try. */
static bool give_rest_back(struct trip *trip, time_ms down_ms)
{
	if (trip_give_rest_back(trip))
		return true;

	trip_status(trip, "unreported",
		N_("landed; unused flights are still booked"));
	return down_ms >= UNREPORTED_MS;
}

static int finish_flight(struct trip *trip)
{
	const struct aircraft_status *aircraft = &trip->aircraft;
	const struct leg *leg = &trip->flight.legs[LEG_LANDING];
	const struct hop *planned = &trip->stage.planned;
	const struct site *here = sites_pad(&trip->sites, aircraft->position);
	time_ms down_ms = perch_now() - trip->in_air_at;

	bool is_planned = leg->was_on_pad
				  ? site_is_booked(planned->sites[LEG_LANDING],
					    &leg->reservation)
				  : here == planned->sites[LEG_LANDING];
	/* Without telemetry, the aircraft may have flown its other legs, too.
	 */
	bool goes_on =
		is_planned &&
		(here == NULL || here == planned->sites[LEG_LANDING]) &&
		planned->legs[LEG_LANDING] + 1 < aircraft->mission.leg_count;
	bool awaits_report = !leg->was_on_pad && here != NULL &&
			     site_is_booked(here, &leg->reservation);

	/* An armed aircraft can take off again, and then needs its landing. */
	if (!leg->was_on_pad &&
		(down_ms < DOWN_MS || (aircraft->is_armed && !goes_on)))
		return TRIP_GOES_ON;
	if ((!leg->was_on_pad || !goes_on) && !trip_may_change(trip))
		return TRIP_GOES_ON;
	if (!goes_on && !give_rest_back(trip, down_ms))
		return TRIP_GOES_ON;
	if (awaits_report || !end_landing(trip)) {
		trip_status(trip, "unreported",
			N_("landed, but not yet on the ledger"));
		return down_ms < UNREPORTED_MS || aircraft->is_armed
			       ? TRIP_GOES_ON
			       : flight_print_end(&trip->flight, EXIT_UNKNOWN,
					 "unreported");
	}

	if (here != NULL)
		trip_status(trip, "landed", N_("landed on %s"), here->name);
	else
		trip_status(trip, "landed", N_("landed; the flight has ended"));
	if (goes_on) {
		trip_advance(trip);
		return TRIP_GOES_ON;
	}

	trip->stay = leg->reservation;
	trip->unanswered_end = 0;
	trip_show_stay(trip);
	return flight_print_end(&trip->flight,
		is_planned ? EXIT_GRANTED : EXIT_REFUSED,
		is_planned ? "arrived" : "landed_elsewhere");
}

/* After a restart, the touchdown can come before the mission is read. Wait for
 * the mission. If it goes on from here, begin as after a restart on this pad.
 */
static bool is_plan_missing(struct trip *trip)
{
	const struct aircraft_status *aircraft = &trip->aircraft;

	if (trip->stage.planned.flight_ms != 0 || !aircraft->is_connected ||
		perch_now() >= trip->in_air_at + UNREPORTED_MS)
		return false;
	if (aircraft->mission.status == MISSION_UNREAD)
		return true;
	if (trip->stage.was_breaking_off || is_breaking_off(aircraft) ||
		aircraft->leg == 0 ||
		aircraft->leg >= aircraft->mission.leg_count ||
		!trip->flight.legs[LEG_LANDING].was_on_pad)
		return false;

	trip_forget(trip);
	return true;
}

/* ---- the loop ---- */

/* The ports may still hear an aircraft that this link has lost. It flies on, so
 * its landing is requested by the last estimate. */
static void serve_unheard(struct trip *trip)
{
	struct leg *leg = &trip->flight.legs[LEG_LANDING];

	trip->stage.was_off = true;
	trip->stage.was_in_air |=
		trip->flight.legs[LEG_TAKE_OFF].reservation.state ==
		PERCH_RELEASED;
	trip_status(
		trip, "unheard", N_("waiting for the aircraft's telemetry"));
	if (!trip->stage.was_in_air || trip->stage.is_down)
		return;

	trip->in_air_at = perch_now();
	if (perch_now() + BLIND_AHEAD_MS >=
		trip->received_at + trip->aircraft.remaining_ms)
		flight_request(&trip->flight, leg);
	trip_watch_pad(trip);
}

static int take_step(struct trip *trip)
{
	struct trip_stage *stage = &trip->stage;
	const struct leg *landing = &trip->flight.legs[LEG_LANDING];

	/* The battery may be pulled before the flight has ended on the ledger.
	 */
	if (!trip->aircraft.is_connected &&
		(!stage->is_down || is_field_stop(trip))) {
		serve_unheard(trip);
	} else if (!stage->was_in_air) {
		return is_on_ground(trip) ? prepare_flight(trip) : TRIP_GOES_ON;
	} else if (!stage->is_followed) {
		(void)trip_book(trip);
	} else if (is_on_ground(trip) && !is_field_stop(trip)) {
		return is_plan_missing(trip) ? TRIP_GOES_ON
					     : finish_flight(trip);
	} else if (landing->was_on_pad) {
		trip_forget(trip); /* the aircraft has left again */
	} else {
		/* After a restart, the mission is read later than the ledger.
		 */
		if (stage->generation != trip->aircraft.mission.generation &&
			trip->booked_count < trip->route.count &&
			!stage->is_stale)
			trip_find_later(trip);
		trip_serve_landing(trip);
		trip_watch_pad(trip);
	}
	return TRIP_GOES_ON;
}

static int fly_mission(struct trip *trip)
{
	struct flight *flight = &trip->flight;
	int code = TRIP_GOES_ON;

	trip->is_version_1 = turnaround_is_version_1(trip->wallet);
	trip->limits = quotes_read(trip->wallet);
	trip->limits.has_max_price = true;
	trip->budget = (struct trip_budget){0};
	trip->next_leg = 0;
	trip->is_delayed = false;
	flight->began = perch_now();

	while (code == TRIP_GOES_ON &&
		flight_pause_for(flight, FLIGHT_POLL_MS)) {
		read_ledger(trip);
		read_aircraft(trip);
		pass_clearances(trip);
		code = take_step(trip);
	}
	if (code == TRIP_GOES_ON) {
		if (is_on_ground(trip))
			trip_report(trip, "interrupted",
				N_("NOT cleared: wallet ended"));
		code = flight_end_by_signal(flight);
	}
	fflush(stdout);
	trip_forget(trip);
	return code;
}

/* Wait for a sign that the pilot wants to fly again: a parked aircraft must not
 * book pads all day. Return false after a signal. */
static bool await_pilot(struct trip *trip)
{
	const struct aircraft_status *is = &trip->aircraft;
	unsigned generation = is->mission.generation;
	time_ms busy_at = perch_now();
	bool was_off = false;

	while (flight_pause_for(&trip->flight, FLIGHT_POLL_MS)) {
		bool was_armed = is->is_armed;

		/* PX4 returns to its mission mode by itself after a failsafe.
		 */
		if (was_armed || !is->is_connected)
			busy_at = perch_now();
		bool was_manual = is->mode != FLIGHT_MISSION &&
				  perch_now() >= busy_at + CHANGED_MS;

		read_aircraft(trip);
		pass_clearances(trip);
		if (is->is_connected)
			trip_status(trip, "idle",
				N_("waiting for the next mission"));
		else
			serve_unheard(trip);

		trip_extend_stay(trip);

		was_off |= !is->is_connected;
		bool is_back = was_off && position_is_valid(is->position) &&
			       position_is_valid(trip->origin) &&
			       sites_pad(&trip->sites, is->position) ==
				       sites_pad(&trip->sites, trip->origin);
		if (is->is_connected &&
			(is_back || is->mission.generation != generation ||
				!is_on_ground(trip) ||
				(is->is_armed && !was_armed) ||
				(was_manual && is->mode == FLIGHT_MISSION)))
			return true;
	}
	return false;
}

/* The loop waits for each answer. So a silent evaluator would delay a request
 * to land, or an emergency, by all of a long --timeout. */
static void limit_queries(struct wallet *wallet)
{
	wallet->is_urgent = true;
	if (wallet->timeout_ms > QUERY_MS)
		wallet->timeout_ms = QUERY_MS;
	perch_set_timeout(wallet->client, wallet->timeout_ms);
}

int trip_run(struct wallet *wallet)
{
	static struct trip trip;
	struct flight *flight = &trip.flight;

	trip.wallet = flight->wallet = wallet;
	snprintf(flight->aircraft, sizeof(flight->aircraft), "%s",
		wallet_aircraft(wallet, wallet_text(wallet, "aircraft")));
	trip_load_own(&trip);
	int code = sites_load(wallet, &trip.sites);
	if (code == EXIT_GRANTED)
		code = flight_check_history(wallet);

	if (code == EXIT_GRANTED) {
		limit_queries(wallet);
		trip.autopilot = autopilot_open(&wallet->options);
		do
			code = fly_mission(&trip);
		while (options_flag(&wallet->options, "again") &&
			!flight->interrupted && !flight->is_aborted &&
			!flight->quotes.was_refused && await_pilot(&trip));
		autopilot_close(&trip.autopilot);
	}
	free(trip.sites.all);
	return code;
}
