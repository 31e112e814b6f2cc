/* fly/pilot/arrival.c -- after a touchdown: go on to the next flight, or give
 * back what will not be flown and end the mission.
 */
#include "internal.h"

#include "base/check.h"

enum { DOWN_MS = 8000 }; /* by then, a port has reported a landing */

static bool is_overdue(const struct pilot *pilot)
{
	return pilot->now >= pilot->in_air_at + PILOT_UNREPORTED_MS;
}

/* After a restart, the touchdown can come before the mission is read. Wait for
 * the mission. If it goes on from here, begin as after a restart on this pad.
 */
static bool is_plan_missing(struct pilot *pilot)
{
	const struct aircraft_status *aircraft = &pilot->aircraft;

	if (pilot->flight.planned.flight_ms != 0 || !aircraft->is_connected ||
		is_overdue(pilot))
		return false;
	if (aircraft->mission.status == MISSION_UNREAD)
		return true;
	if (pilot->flight.was_breaking_off || pilot_is_breaking_off(pilot) ||
		aircraft->leg == 0 ||
		aircraft->leg >= aircraft->mission.leg_count ||
		!pilot->flight.legs[LEG_LANDING].was_on_pad)
		return false;

	pilot_forget(pilot);
	return true;
}

/* Return the pad that the aircraft stands on, or NULL. Its position can drift
 * off that pad, and is unknown after a new battery. */
static const struct site *find_pad(struct pilot *pilot)
{
	struct site_match match =
		sites_match(&pilot->settings.sites, pilot->aircraft.position);

	if (match.fit == SITE_PAD)
		pilot->flight.down_on = match.site;
	else if (match.fit != SITE_NO_POSITION &&
		 match.site != pilot->flight.down_on)
		pilot->flight.down_on = NULL;
	return pilot->flight.down_on;
}

/* ---- giving back ---- */

/* Return false while the other flights are worth another try. */
static bool give_rest_back(struct pilot *pilot, bool goes_on)
{
	struct pilot_flight *flight = &pilot->flight;

	if ((flight->has_tried_cancels && is_overdue(pilot)) ||
		(pilot->survey.is_complete &&
			pilot_give_rest_back(pilot, goes_on)))
		return true;

	if (flight->has_tried_cancels || !pilot->survey.is_complete)
		pilot_status(pilot, "unreported",
			N_("landed; unused flights are still booked"));
	flight->has_tried_cancels = true;
	return false;
}

static bool is_seen_on_ground(const struct pilot *pilot)
{
	return pilot->aircraft.is_connected && pilot_is_on_ground(pilot);
}

static void on_ending(struct pilot *pilot, const struct pilot_answer *answer)
{
	struct pilot_flight *flight = &pilot->flight;
	const struct perch_id *id = &flight->legs[LEG_LANDING].reservation.id;

	flight->has_tried_ending = true;
	flight->has_ended_landing = answer->outcome == PILOT_GRANTED;
	if (answer->outcome != PILOT_REFUSED || pilot->change.tries++ > 0)
		return;

	/* The change may be a colleague's emergency, which only the telemetry
	 * can contradict. Without telemetry, the next try reads the landing. */
	bool has_changed = pilot_is_refused_for_version(answer);
	if (has_changed && !is_seen_on_ground(pilot))
		return;

	struct perch_tx *tx = pilot_empty(&pilot->change_tx);
	CHECK((has_changed ? perch_tx_end_flight(
				     tx, id, answer->status->ops[0].version)
			   : perch_tx_cancel(tx, id)) == PERCH_OK);
	pilot_try(pilot, on_ending);
}

/* True if somebody has declared an emergency since the touchdown. The aircraft
 * may have started again with a new battery, unheard by this program. */
static bool may_fly_again(const struct pilot *pilot)
{
	const struct perch_reservation *landing =
		&pilot->flight.legs[LEG_LANDING].reservation;

	return !is_seen_on_ground(pilot) &&
	       (landing->flags & PERCH_EMERGENCY) != 0 &&
	       landing->asked > pilot->in_air_at;
}

/* True if the ledger still expects this flight to land. */
static bool is_expected(struct pilot *pilot)
{
	const struct pilot_flight *flight = &pilot->flight;
	const struct pilot_leg *leg = &flight->legs[LEG_LANDING];

	if (!leg->exists || leg_is_over(leg) || leg->was_on_pad ||
		flight->has_ended_landing)
		return false;

	/* A short test hop must not end a flight of the desk that has not
	 * begun. */
	return (leg->reservation.flags & PERCH_AIRBORNE) != 0 ||
	       flight->legs[LEG_TAKE_OFF].reservation.start <= pilot->now ||
	       pilot_has_left(pilot) ||
	       pilot_is_own(pilot, &leg->reservation.id);
}

/* True if the port may still report the landing. A report without a lock ends
 * no flight, so wait only while the flight may have its lock. If the timetable
 * no longer has that lock, also wait until the history has reached that block:
 * the report may be what has ended the lock. */
static bool awaits_port(struct pilot *pilot, const struct site *here)
{
	const struct pilot_leg *leg = &pilot->flight.legs[LEG_LANDING];
	const struct pilot_traffic *traffic = &pilot->flight.traffic;

	if (leg->was_on_pad || pilot->flight.has_ended_landing ||
		here == NULL || !site_is_booked(here, &leg->reservation))
		return false;
	return traffic->site != here || traffic->has_own_lock ||
	       traffic->answered_at <= pilot->in_air_at ||
	       leg->read_height < traffic->height;
}

/* True if an own emergency can still arrive, and put the aircraft back in the
 * air on the ledger. Nobody would end that flight after the mission's end. */
static bool may_be_revived(const struct pilot *pilot)
{
	const struct pilot_flight *flight = &pilot->flight;

	return flight->has_ended_landing &&
	       flight->legs[LEG_LANDING].reservation.state < PERCH_RELEASED &&
	       (flight->emergency_call != 0 || !pilot_has_caught_up(pilot) ||
		       pilot->now < flight->unanswered_until);
}

static void on_probe(struct pilot *pilot, const struct pilot_answer *answer)
{
	pilot_note_block(pilot, answer);
	if (answer->status == NULL)
		pilot->flight.change_at = pilot->now + PILOT_REFUSED_MS;
}

/* Only a later block proves that a booking has expired, and an idle ledger
 * makes none. So submit a transaction without effect: it cancels no
 * reservation. */
static void probe_expiry(struct pilot *pilot)
{
	if (pilot->now <= pilot->air_booking_until ||
		!pilot->survey.is_complete)
		return;

	CHECK(perch_tx_cancel(pilot_empty(&pilot->change_tx),
		      &(struct perch_id){0}) == PERCH_OK);
	pilot_change(pilot, PILOT_SUBMIT, on_probe);
}

/* Wait for the port's report, or end the flight of an aircraft that is down
 * without one. Return true when that is done. */
static bool close_landing(struct pilot *pilot, const struct site *here)
{
	const struct pilot_leg *leg = &pilot->flight.legs[LEG_LANDING];
	bool awaits_report = awaits_port(pilot, here);

	if (!awaits_report && !is_expected(pilot))
		return true;

	bool must_wait = awaits_report || may_fly_again(pilot);
	if (must_wait || pilot->flight.has_tried_ending) {
		pilot_status(pilot, "unreported",
			N_("landed, but not yet on the ledger"));
		if (is_overdue(pilot) && !pilot->aircraft.is_armed &&
			pilot->air_booking_until == 0) {
			pilot_end(pilot, PILOT_UNKNOWN, "unreported");
			return false;
		}
	}
	if (!must_wait && perch_tx_end_flight(pilot_empty(&pilot->change_tx),
				  &leg->reservation.id,
				  leg->reservation.version) == PERCH_OK)
		pilot_try(pilot, on_ending);
	return false;
}

void pilot_serve_arrival(struct pilot *pilot)
{
	const struct aircraft_status *aircraft = &pilot->aircraft;
	const struct pilot_leg *leg = &pilot->flight.legs[LEG_LANDING];
	const struct hop *planned = &pilot->flight.planned;
	const struct site *to = planned->sites[LEG_LANDING];
	const struct site *here = find_pad(pilot);
	bool awaits_fix = !position_is_valid(aircraft->position) &&
			  !leg->was_on_pad && !is_overdue(pilot);

	/* The wallet has aborted the take-off itself, to book a changed
	 * mission, and the aircraft has flown all the same. No person has said
	 * stop, so the next leg may ask. */
	if (pilot->flight.has_sent_abort)
		pilot->is_aborted = false;

	if (is_plan_missing(pilot) || awaits_fix)
		return;

	bool is_there = here != NULL && site_is_booked(here, &leg->reservation);
	pilot->flight.has_touched_down |= is_there;
	pilot_watch(pilot, is_there && !leg->was_on_pad ? here : NULL);

	bool is_planned = leg->was_on_pad
				  ? site_is_booked(to, &leg->reservation)
				  : here == to;
	/* Without telemetry, the aircraft may have flown its other legs, too.
	 */
	bool goes_on =
		is_planned && (here == NULL || here == to) &&
		planned->legs[LEG_LANDING] + 1 < aircraft->mission.leg_count;

	/* An armed aircraft can take off again, and then needs its landing. */
	if (!leg->was_on_pad && (pilot->now < pilot->in_air_at + DOWN_MS ||
					(aircraft->is_armed && !goes_on)))
		return;
	if (!pilot_may_change(pilot))
		return;

	/* An unanswered booking can still become the landing of this flight,
	 * and keep the aircraft in the air on the ledger. So the rest is given
	 * back only when the survey would list that landing. */
	bool awaits_booking = !goes_on && pilot->air_booking_until != 0;
	if ((!goes_on && !awaits_booking && !give_rest_back(pilot, false)) ||
		!close_landing(pilot, here))
		return;
	if (awaits_booking)
		probe_expiry(pilot);
	if (awaits_booking || may_be_revived(pilot)) {
		pilot_status(pilot, "unreported",
			N_("landed, but not yet on the ledger"));
		return;
	}

	if (is_there && !leg->was_on_pad)
		pilot_report(pilot, "unrecorded",
			N_("no landing was recorded; flight ended"));
	if (here != NULL)
		pilot_status(pilot, "landed", N_("landed on %s"), here->name);
	else
		pilot_status(
			pilot, "landed", N_("landed; the flight has ended"));

	if (!goes_on) {
		pilot_show_stay(pilot, &leg->reservation);
		pilot_end(pilot, is_planned ? PILOT_GRANTED : PILOT_REFUSED,
			is_planned ? "arrived" : "landed_elsewhere");
	} else if (pilot->survey.is_complete && give_rest_back(pilot, true)) {
		pilot_advance(pilot);
	}
}
