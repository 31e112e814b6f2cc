/* fly/pilot/timed.c -- fly by the timetable, for an aircraft without an
 * autopilot's reports. The flight ends when its pad is empty again. Nothing
 * here shows that the aircraft still flies, so an unidentified landing counts,
 * too.
 */
#include "internal.h"

#include <stdio.h>
#include <string.h>

#include "plan/stop.h"

enum { ROUTINE_MS = 4000 }; /* most requests are cleared sooner */

static void end_flight(struct pilot *pilot)
{
	const struct pilot_leg *take_off = &pilot->flight.legs[LEG_TAKE_OFF];
	const struct pilot_leg *landing = &pilot->flight.legs[LEG_LANDING];
	bool has_stayed = leg_is_over(take_off) &&
			  take_off->reservation.state != PERCH_RELEASED;

	if (take_off->read_height < landing->cursor.height ||
		take_off->proof_call != 0 || landing->proof_call != 0)
		return;

	if (leg_is_unknown(landing))
		pilot_end(pilot, PILOT_UNKNOWN, "old_blocks");
	else if (landing->was_on_pad &&
		 (landing->reservation.state == PERCH_RELEASED ||
			 stop_is_vacated(&landing->reservation)))
		pilot_end(pilot, PILOT_GRANTED, "arrived");
	else
		pilot_end(pilot, PILOT_REFUSED,
			perch_state_name((has_stayed ? take_off : landing)
						 ->reservation.state));
}

/* True if the key may serve this flight. If it may not, end the pilot. Check
 * that only before the first request: after it, the aircraft can start, and
 * needs a pilot that asks for its landing. */
static bool has_device(struct pilot *pilot)
{
	const struct pilot_leg *legs = pilot->flight.legs;
	const struct pilot_leg *take_off = &legs[LEG_TAKE_OFF];

	if (take_off->reservation.state != PERCH_CONFIRMED ||
		take_off->has_requested || take_off->reservation.nonce != 0)
		return true;

	enum pilot_outcome outcome =
		pilot_check_device(pilot, legs[LEG_LANDING].reservation.end);
	if (outcome == PILOT_REFUSED)
		pilot_end(pilot, outcome,
			pilot->company.is_locked_out ? PILOT_LOCKED_OUT
						     : PILOT_DEVICE_ENDS)
			->may_repeat = false;
	return outcome == PILOT_GRANTED;
}

/* Watch the pad of a movement that waits, and show why it does. A take-off has
 * the host's explanation, unless a stop keeps it from being requested. */
static void explain_wait(struct pilot *pilot, enum leg_end end, bool is_due)
{
	struct pilot_flight *flight = &pilot->flight;
	struct pilot_leg *leg = &flight->legs[end];
	const struct perch_reservation *r = &leg->reservation;
	struct site *site = &flight->booked_site;

	if (!is_due || leg->was_on_pad ||
		(r->state != PERCH_CONFIRMED && r->state != PERCH_CONTINGENT) ||
		!site_is_booked(site, r)) {
		pilot_watch(pilot, NULL);
		pilot->status[0] = '\0';
		leg->waits_since = 0;
		memcpy(site->port, r->port, sizeof(site->port));
		memcpy(site->pad, r->pad, sizeof(site->pad));
		snprintf(site->name, sizeof(site->name), "%s/%s", r->port,
			r->pad);
		return;
	}

	if (leg->waits_since == 0)
		leg->waits_since = pilot->now;
	bool is_long = pilot->now >= leg->waits_since + ROUTINE_MS;
	pilot_watch(pilot, is_long ? site : NULL);
	if (is_long &&
		(flight->traffic.read_at != 0 || pilot_is_stale(pilot)) &&
		(end == LEG_LANDING || flight->traffic.is_stopped))
		pilot_show_wait(pilot, end, site->name);
}

/* An aircraft is taken to be at its pad when the window begins. A diversion has
 * its own estimate. */
static bool has_arrived(const struct pilot *pilot)
{
	const struct pilot_flight *flight = &pilot->flight;
	time_ms at = flight->wait.arrives_at;

	return pilot->now >= flight->legs[LEG_LANDING].reservation.start ||
	       (at != 0 && pilot->now >= at);
}

static void make_requests(struct pilot *pilot)
{
	const struct pilot_leg *legs = pilot->flight.legs;
	bool is_due = pilot->now >= legs[LEG_TAKE_OFF].reservation.start;

	if (is_due)
		pilot_request(pilot, LEG_TAKE_OFF);
	if (!pilot_has_left(pilot)) {
		explain_wait(pilot, LEG_TAKE_OFF, is_due);
		return;
	}

	is_due = has_arrived(pilot);
	explain_wait(pilot, LEG_LANDING, is_due);
	pilot_serve_wait(pilot, is_due);
	if (!is_due)
		return;

	if (pilot->settings.declares_emergency &&
		legs[LEG_LANDING].reservation.state == PERCH_CONFIRMED)
		pilot_declare(pilot, NULL);
	else
		pilot_request(pilot, LEG_LANDING);
}

void pilot_serve_timed(struct pilot *pilot)
{
	const struct pilot_leg *landing = &pilot->flight.legs[LEG_LANDING];

	/* A closed network shows a removed device nothing. */
	if (pilot->company.is_locked_out && pilot_is_stale(pilot) &&
		pilot->now >= landing->reservation.end)
		pilot_end(pilot, PILOT_UNKNOWN, PILOT_LOCKED_OUT);
	else if (leg_is_over(landing))
		end_flight(pilot);
	else if (pilot_has_stayed(pilot))
		pilot_end(pilot, PILOT_REFUSED, "aborted");
	else if (landing->reservation.state != 0 && has_device(pilot))
		make_requests(pilot);
}
