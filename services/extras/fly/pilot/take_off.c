/* fly/pilot/take_off.c -- get an aircraft on the ground its flights, and its
 * clearance to take off.
 */
#include "internal.h"

#include "base/check.h"
#include "monitor/listing.h"
#include "ports.h"

/* ---- giving up a flight ---- */

static void on_abort(struct pilot *pilot, const struct pilot_answer *answer)
{
	pilot->flight.has_sent_abort = answer->outcome == PILOT_GRANTED;
}

/* Give up the flights of a mission that has changed. The ledger cancels a
 * cleared take-off only when the port has reported that the aircraft stayed. */
static void drop_flights(struct pilot *pilot)
{
	struct pilot_flight *flight = &pilot->flight;
	const struct pilot_leg *take_off = &flight->legs[LEG_TAKE_OFF];

	flight->is_unwanted = true;
	pilot_status(pilot, "not_cleared",
		N_("NOT cleared: mission changed, rebooking"));
	if (!pilot_may_change(pilot))
		return;

	if (take_off->has_requested && !pilot->is_aborted &&
		!flight->has_sent_abort && !leg_is_over(take_off)) {
		CHECK(perch_tx_abort_take_off(pilot_empty(&pilot->change_tx),
			      &take_off->reservation.id) == PERCH_OK);
		pilot_try(pilot, on_abort);
	} else if (pilot_give_back(pilot, 0, 0)) {
		if (flight->generation != pilot->aircraft.mission.generation)
			budget_reset(pilot);
		pilot_forget(pilot);
		pilot->is_delayed = pilot->is_aborted = false;
		pilot->next_leg = 0;
		pilot->began = pilot->now + 1;
	}
}

/* The flight has lost its slot before its take-off. */
static void lose_flight(struct pilot *pilot, unsigned state)
{
	struct pilot_flight *flight = &pilot->flight;
	const struct pilot_leg *take_off = &flight->legs[LEG_TAKE_OFF];
	bool is_armed = pilot->aircraft.is_armed;

	/* The port can see the take-off before this link does. */
	if (state == PERCH_RELEASED &&
		(is_armed || pilot_awaits_telemetry(pilot, LEG_TAKE_OFF)))
		return;
	if (flight->lost_state == 0)
		flight->has_given_back = false;
	if (!flight->has_given_back)
		flight->lost_state = state;
	const char *word = listing_state_name(flight->lost_state);

	/* The ledger keeps a cleared flight until the port has seen it stay. */
	if (is_armed && (take_off->reservation.flags & PERCH_UNREPORTED) != 0)
		pilot_status(pilot, "not_cleared",
			N_("NOT cleared: slot ended; disarm"));
	else if (flight->lost_state == PERCH_NO_SHOW &&
		 take_off->reservation.asked != 0)
		pilot_status(pilot, "not_cleared",
			N_("NOT cleared: slot ended, port did not answer"));
	else
		pilot_status(pilot, "not_cleared",
			N_("NOT cleared: slot ended, %s"), word);
	if (!pilot_may_change(pilot) || !pilot_give_back(pilot, 0, 0))
		return;

	bool is_wanted = flight->lost_state != PERCH_CANCELLED &&
			 !pilot->is_aborted && !take_off->awaits_person;
	if (is_wanted &&
		(is_armed || flight->restarts != pilot->aircraft.restarts)) {
		pilot_forget(pilot);
	} else if (!is_armed) {
		if (is_wanted)
			pilot_report(pilot, "not_cleared",
				pilot->settings.flies_again
					? N_("to book again, switch to the "
					     "mission mode")
					: N_("to book again, restart the "
					     "wallet"));
		pilot_end(pilot, PILOT_REFUSED, word);
	}
}

/* ---- leaving early ---- */

static bool is_awaited(const struct pilot *pilot)
{
	return pilot->flight.traffic.waiting[0] != '\0';
}

/* `leave_early` needs an aircraft that has landed on its pad. This does the
 * same for one that was put there. */
static void amend_to_now(struct pilot *pilot)
{
	const struct perch_reservation *halves = pilot->booked[0].halves;
	const struct site *site = pilot->route.hops[0].sites[LEG_TAKE_OFF];
	struct perch_tx *tx = pilot_empty(&pilot->change_tx);

	if (site == NULL)
		return;

	time_ms ahead = halves[LEG_TAKE_OFF].start - pilot->now -
			PILOT_SOON_MS - pilot->latency_ms - site->lead_ms;
	for (size_t i = 0; i < 2 && halves[i].state != 0; i++) {
		const struct perch_reservation *r = &halves[i];
		struct perch_amend amend = {&r->id, r->version, r->pad,
			r->start - ahead,
			r->end - (i == LEG_TAKE_OFF ? ahead : 0)};

		if (perch_tx_amend(tx, &amend) != PERCH_OK)
			return;
	}

	/* A price is signed only to free the pad for an aircraft in the air. */
	pilot->change.may_pay = is_awaited(pilot);
	if (ahead > PILOT_AGAIN_MS)
		pilot_try(pilot, NULL);
}

static void on_leave_early(
	struct pilot *pilot, const struct pilot_answer *answer)
{
	pilot->flight.change_at = pilot->now + PILOT_AGAIN_MS;
	if (answer->outcome == PILOT_REFUSED)
		amend_to_now(pilot);
}

/* True if the flight was put off because a pad was taken, and is wanted by now.
 * After a restart, `wanted_at` is lost. The flight then leaves early only for
 * an aircraft that waits for its pad. */
static bool is_wanted_now(const struct pilot *pilot)
{
	if (pilot->wanted_at == 0)
		return !pilot->settings.has_departure && is_awaited(pilot);
	return pilot->is_delayed &&
	       pilot->now + PILOT_AGAIN_MS >= pilot->wanted_at;
}

/* Move the take-off to now, if its mission or its crew is about to leave. */
static void leave_early(struct pilot *pilot)
{
	const struct perch_reservation *r =
		&pilot->flight.legs[LEG_TAKE_OFF].reservation;
	bool is_armed = pilot->aircraft.is_armed;
	bool is_wanted = is_wanted_now(pilot);
	bool is_stop = pilot->route.hops[0].legs[LEG_TAKE_OFF] > 0;

	if (r->start < pilot->now + PILOT_AGAIN_MS || pilot->is_aborted)
		return;

	/* Arming can be a test of the motors, so it moves no flight of the
	 * desk. */
	bool is_due = is_stop ? !pilot->flight.is_resting
			      : (is_armed || is_wanted) &&
					pilot_is_own(pilot, &r->id);
	if (!is_due || !pilot_may_change(pilot))
		return;

	/* A mission that can wait does not pay for leaving early. */
	uint64_t price = budget_early_price(pilot, &pilot->booked[0],
		r->start - pilot->now + PILOT_SOON_MS);
	if ((price == 0 || is_stop || is_armed || is_awaited(pilot)) &&
		budget_permits(pilot, price) &&
		perch_tx_leave_early(pilot_empty(&pilot->change_tx), &r->id) ==
			PERCH_OK)
		pilot_try(pilot, on_leave_early);
	else
		amend_to_now(pilot);
}

/* Move the landing of a flight from a field forward, if it was put off because
 * its pad was taken. */
static void leave_field_early(struct pilot *pilot)
{
	const struct hop *hop = &pilot->route.hops[0];

	if (is_wanted_now(pilot) && hop->sites[LEG_LANDING] != NULL &&
		pilot_is_own(
			pilot, &pilot->flight.legs[LEG_LANDING].reservation.id))
		(void)pilot_advance_inbound(
			pilot, hop->sites[LEG_LANDING], hop->flight_ms / 2);
}

/* ---- the clearance ---- */

/* True if the take-off must not be requested with this key. A request that is
 * open can start the aircraft, so it is followed as usual. */
static bool lacks_device(struct pilot *pilot)
{
	const struct pilot_leg *take_off = &pilot->flight.legs[LEG_TAKE_OFF];
	const struct pilot_leg *landing = &pilot->flight.legs[LEG_LANDING];

	if (take_off->reservation.state != PERCH_CONFIRMED ||
		take_off->is_requested || take_off->request_call != 0 ||
		take_off->reservation.asked != 0 || pilot->is_aborted ||
		pilot_is_stale(pilot))
		return false;

	enum pilot_outcome outcome = pilot_check_device(
		pilot, (landing->exists ? landing : take_off)->reservation.end);
	if (outcome == PILOT_REFUSED)
		pilot_show_device(pilot);
	else if (outcome == PILOT_UNKNOWN)
		pilot_show_clearance(pilot, LEG_TAKE_OFF,
			pilot->route.hops[0].sites[LEG_TAKE_OFF]);
	return outcome != PILOT_GRANTED;
}

/* True if the booked flights are those of the mission. Otherwise replace them,
 * or show what is wrong. */
static bool check_mission(struct pilot *pilot)
{
	struct pilot_flight *flight = &pilot->flight;
	bool fits = pilot_fits_mission(pilot);

	if (fits)
		flight->generation = pilot->aircraft.mission.generation;
	bool is_new = flight->generation != pilot->aircraft.mission.generation;

	/* A position can drift off the pad. While the mission is the same, only
	 * show that fault: it must not cancel the flights. */
	bool has_fault =
		!is_new && !pilot->is_aborted && pilot_show_fault(pilot);
	if (has_fault || fits || pilot->is_aborted) {
		flight->differs_since = 0;
		return !has_fault;
	}

	if (flight->differs_since == 0)
		flight->differs_since = pilot->now;
	if (is_new || pilot->now >= flight->differs_since + PILOT_NOISE_MS)
		drop_flights(pilot);
	return false;
}

static void get_clearance(struct pilot *pilot)
{
	struct pilot_flight *flight = &pilot->flight;
	const struct site *site = pilot->route.hops[0].sites[LEG_TAKE_OFF];
	time_ms start = flight->legs[LEG_TAKE_OFF].reservation.start;

	flight->restarts = pilot->aircraft.restarts;
	flight->is_resting =
		flight->planned.legs[LEG_TAKE_OFF] > 0 &&
		pilot->now + PILOT_ASK_AHEAD_MS <
			pilot->in_air_at + flight->planned.ground_ms;
	if (!check_mission(pilot) || lacks_device(pilot))
		return;

	pilot_watch(pilot, start < pilot->now + PILOT_GAP_MS ? site : NULL);
	pilot_show_clearance(pilot, LEG_TAKE_OFF, site);
	if (pilot_has_stayed(pilot) && !pilot->aircraft.is_armed)
		pilot_end(pilot, PILOT_REFUSED, "aborted");
	else if (pilot->aircraft.is_checking)
		return;
	else if (site == NULL)
		leave_field_early(pilot);
	else if (pilot->now >= start)
		pilot_request(pilot, LEG_TAKE_OFF);
	else
		leave_early(pilot);
}

/* True if the mission has only jumped back. ArduCopter returns to its first
 * item when it is disarmed at a stop. The pilot must not take that for a new
 * mission, and cancel the remaining flights. */
static bool was_rewound(const struct pilot *pilot)
{
	return pilot->route.hops[0].legs[LEG_TAKE_OFF] < pilot->next_leg &&
	       !pilot->aircraft.is_armed &&
	       pilot->aircraft.mission.generation == pilot->stop_generation &&
	       !leg_is_over(&pilot->flight.legs[LEG_TAKE_OFF]);
}

/* After a radio gap, only a fix shows whether an armed aircraft has stayed. */
static bool may_have_flown(const struct pilot_flight *flight)
{
	return flight->was_unheard && position_is_valid(flight->armed_on);
}

void pilot_serve_take_off(struct pilot *pilot)
{
	const struct aircraft_status *aircraft = &pilot->aircraft;
	const struct pilot_flight *flight = &pilot->flight;
	const struct pilot_leg *first = &flight->legs[!flight->legs[0].exists];

	if (!flight->is_followed &&
		(aircraft->mission.status == MISSION_UNREAD ||
			aircraft->mission.is_replaced ||
			aircraft->is_checking)) {
		pilot_status(pilot, "idle", N_("reading the mission"));
		return;
	}
	if (!flight->is_followed && !pilot_has_read_route(pilot)) {
		if (pilot->ports.has_failed)
			pilot_status(pilot, "not_cleared",
				N_("NOT cleared: no answer from the ledger"));
		return;
	}
	if (was_rewound(pilot)) {
		pilot_status(pilot, "not_cleared",
			N_("NOT cleared: set the mission to item %u"),
			aircraft->mission.legs[pilot->next_leg].take_off_item);
		return;
	}
	if (pilot->route.hops[0].legs[LEG_TAKE_OFF] == 0)
		pilot->origin = aircraft->position;

	if (!flight->is_followed) {
		if (!pilot_show_fault(pilot))
			pilot_find(pilot);
	} else if (flight->is_unwanted) {
		drop_flights(pilot);
	} else if (leg_is_over(first)) {
		lose_flight(pilot, first->reservation.state);
	} else if (pilot->now >= first->reservation.end &&
		   first->read_height != 0 && !may_have_flown(flight) &&
		   pilot_is_own(pilot, &first->reservation.id)) {
		/* The window is over, but the ledger keeps the reservation
		 * after an unused clearance. So the pilot gives it up. */
		lose_flight(pilot, PERCH_EXPIRED);
	} else {
		get_clearance(pilot);
	}
}
