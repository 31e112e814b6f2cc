/* fly/pilot/texts.c -- the texts for the crew.
 *
 * A ground station shows ASCII in short lines, and reads warnings aloud. So it
 * gets English, with the verdict first.
 */
#include "internal.h"

#include <stdio.h>
#include <string.h>

#include "contract/refusal.h"
#include "ports.h"

enum {
	/* The port reports a landing, and then clears the take-off. */
	SHORTEST_STOP_MS = 15000,
	ROUTINE_MS = 4000,
	DAY_MS = 24 * 3600000,
	CLOCK_SIZE = 16,
};

static const char *clock_text(
	const struct pilot *pilot, char out[CLOCK_SIZE], time_ms time)
{
	if (pilot->settings.utc_offset != NULL)
		time += pilot->settings.utc_offset(time);

	int seconds = (int)(time / 1000 % (24 * 3600));
	snprintf(out, CLOCK_SIZE, "%02d:%02d:%02d", seconds / 3600,
		seconds / 60 % 60, seconds % 60);
	return out;
}

/* True if the aircraft has a low battery, and its landing waits for a person
 * after a go-around. While such an aircraft stays in the air, the wallet
 * declares no emergency (may_declare), so the text must urge the crew to
 * act. */
static bool must_hurry(const struct pilot *pilot, enum leg_end end)
{
	return end != LEG_TAKE_OFF &&
	       pilot->flight.legs[LEG_LANDING].awaits_person &&
	       pilot->aircraft.is_battery_low;
}

static void show_hurry(struct pilot *pilot)
{
	pilot_status(pilot, "not_cleared",
		N_("NOT cleared: went around, battery low; ask again or land "
		   "elsewhere NOW"));
}

void pilot_show_mismatch(struct pilot *pilot, enum leg_end end,
	const struct site *site, const struct perch_reservation *booked)
{
	const char *code = "wrong_pad";
	/* True if the aircraft was sent to the booked pad. If false, the crew
	 * has chosen to leave that pad. */
	bool is_sent = pilot->flight.goal.is_diverted ||
		       pilot->flight.legs[LEG_LANDING].sent_to.port[0] != '\0';

	if (booked->port[0] == '\0')
		pilot_status(pilot, code, N_("NOT cleared: %s is not booked"),
			site->name);
	else if (end == LEG_TAKE_OFF)
		pilot_status(pilot, code,
			N_("NOT cleared: take-off is booked at %s/%s"),
			booked->port, booked->pad);
	else if (site != NULL && is_sent && must_hurry(pilot, end))
		pilot_status(pilot, code,
			N_("NOT cleared: battery low; fly to %s/%s or land "
			   "elsewhere NOW"),
			booked->port, booked->pad);
	else if (site != NULL && must_hurry(pilot, end))
		show_hurry(pilot);
	else if (site != NULL && is_sent &&
		 (pilot->aircraft.is_held || pilot->aircraft.is_paused))
		pilot_status(pilot, code,
			N_("NOT cleared: fly to %s/%s, or wait"), booked->port,
			booked->pad);
	else if (site == NULL)
		pilot_status(pilot, code,
			N_("NOT cleared: lands off pad, booked %s/%s"),
			booked->port, booked->pad);
	else
		pilot_status(pilot, code,
			N_("NOT cleared: lands on %s, booked %s/%s"),
			site->name, booked->port, booked->pad);
}

/* Return the end of a text that gives a reason, which can be empty. */
static const char *because(char out[PILOT_TEXT_SIZE / 2], const char *reason)
{
	snprintf(out, PILOT_TEXT_SIZE / 2, "%s%s",
		reason[0] != '\0' ? ": " : "", reason);
	return out;
}

/* Show that a pad is stopped. A stop that is over a day old gets no time of
 * day, which the crew would take for today's. */
static void show_stop(struct pilot *pilot, const char *pad)
{
	const struct perch_stop *stop = &pilot->flight.traffic.stop;
	char when[CLOCK_SIZE], why[PILOT_TEXT_SIZE / 2];

	if (pilot->now - stop->since < DAY_MS)
		pilot_status(pilot, "stopped",
			N_("NOT cleared: %s stopped since %s%s"), pad,
			clock_text(pilot, when, stop->since),
			because(why, stop->reason));
	else
		pilot_status(pilot, "stopped",
			N_("NOT cleared: %s stopped for over a day%s"), pad,
			because(why, stop->reason));
}

/* Show the pad's stop, closure or fault. Return false if it has none. */
static bool show_pad(struct pilot *pilot, const char *pad)
{
	const struct pilot_traffic *traffic = &pilot->flight.traffic;
	const struct perch_closure *closure = &traffic->closure;
	const char *code = "not_cleared";
	char when[CLOCK_SIZE], why[PILOT_TEXT_SIZE / 2];

	if (traffic->is_stopped)
		show_stop(pilot, pad);
	else if (closure->until >= pilot->now + DAY_MS)
		pilot_status(pilot, code, N_("NOT cleared: %s closed%s"), pad,
			because(why, closure->reason));
	else if (closure->until > pilot->now)
		pilot_status(pilot, code,
			N_("NOT cleared: %s closed until %s%s"), pad,
			clock_text(pilot, when, closure->until),
			because(why, closure->reason));
	else if (traffic->fault[0] != '\0')
		pilot_status(pilot, code, N_("NOT cleared: %s has a fault: %s"),
			pad, traffic->fault);
	else
		return false;
	return true;
}

/* Show why an emergency has no clearance. */
static void show_emergency(struct pilot *pilot, const char *pad)
{
	const struct pilot_traffic *traffic = &pilot->flight.traffic;
	unsigned flags = pilot->flight.legs[LEG_LANDING].reservation.flags;
	const char *code = "emergency";

	if (traffic->is_stopped)
		pilot_status(
			pilot, code, N_("EMERGENCY: %s stopped: divert"), pad);
	else if (traffic->occupants.count > 0)
		pilot_status(
			pilot, code, N_("EMERGENCY: %s occupied: divert"), pad);
	else if (traffic->is_lock_overdue)
		pilot_status(
			pilot, code, N_("EMERGENCY: %s locked: divert"), pad);
	else if (traffic->locked_by[0] != '\0')
		pilot_status(pilot, code,
			N_("EMERGENCY: %s locked by %s; wait"), pad,
			traffic->locked_by);
	else if (traffic->exceeds_share)
		pilot_status(pilot, code,
			N_("EMERGENCY: %s waits for your company's other "
			   "emergency"),
			pad);
	else if (traffic->closure.until > pilot->now &&
		 (flags & PERCH_INSISTS) == 0)
		pilot_status(
			pilot, code, N_("EMERGENCY: %s closed: divert"), pad);
	else
		pilot_status(pilot, code,
			N_("EMERGENCY at %s: not cleared yet"), pad);
}

static void show_object(struct pilot *pilot, const char *pad)
{
	pilot->flight.legs[LEG_LANDING].is_doubted = true;
	pilot_status(pilot, "not_cleared",
		N_("NOT cleared: something is on %s"), pad);
}

/* Some pads report an unidentified object after each touchdown, so that report
 * alone causes no warning. But an earlier warning about an object stays while
 * the aircraft goes on descending. */
void pilot_show_unidentified(struct pilot *pilot, bool is_other)
{
	const struct pilot_leg *leg = &pilot->flight.legs[LEG_LANDING];
	char pad[2 * (PERCH_NAME_MAX + 1)];

	snprintf(pad, sizeof(pad), "%s/%s", leg->reservation.port,
		leg->reservation.pad);
	if (is_other || leg->is_doubted)
		show_object(pilot, pad);
	else
		pilot_status(pilot, "en_route",
			N_("%s reports a landing; check the pad"), pad);
}

void pilot_show_missing(struct pilot *pilot)
{
	pilot_status(pilot, "not_cleared",
		N_("NOT cleared: the slot is used up, and nothing shows that "
		   "the aircraft flies; if it does, run `perch-wallet "
		   "request-clearance`, or else `end-flight`"));
}

/* Show an emergency, or why a person must act. Return false otherwise. */
static bool show_decision(
	struct pilot *pilot, enum leg_end end, const char *pad)
{
	const struct pilot_leg *leg = &pilot->flight.legs[end];
	const struct pilot_traffic *traffic = &pilot->flight.traffic;
	const char *code = "not_cleared";

	if (leg->is_emergency)
		show_emergency(pilot, pad);
	else if (leg->was_on_pad)
		show_object(pilot, pad);
	else if (end == LEG_TAKE_OFF && pilot->is_aborted)
		pilot_status(pilot, code, N_("NOT cleared: take-off aborted"));
	else if (must_hurry(pilot, end))
		show_hurry(pilot);
	else if (leg->awaits_person && end == LEG_LANDING)
		pilot_status(
			pilot, code, N_("NOT cleared: went around; ask again"));
	else if (end == LEG_LANDING && pilot_is_missing(pilot))
		pilot_show_missing(pilot);
	else if (leg->awaits_person && !traffic->is_stopped)
		pilot_status(
			pilot, code, N_("NOT cleared: revoked; call the port"));
	else
		return false;
	return true;
}

/* False for a grant, and for a refusal that only means that the ledger changed
 * while the request was on its way. The next request takes that change into
 * account. */
static bool is_lasting(unsigned refusal)
{
	return refusal != REFUSAL_GRANTED && refusal != REFUSAL_VERSION &&
	       refusal != REFUSAL_MOVED && refusal != REFUSAL_STATE &&
	       refusal != REFUSAL_PAD_STOPPED;
}

static void show_occupant(
	struct pilot *pilot, const char *code, const char *pad)
{
	const char *aircraft = pilot->flight.traffic.leaving;

	if (aircraft[0] != '\0')
		pilot_status(pilot, code,
			N_("NOT cleared: %s must leave first"), aircraft);
	else
		pilot_status(pilot, code, N_("NOT cleared: %s occupied"), pad);
}

/* True if the landing has just changed, and the screen has a warning already. A
 * clearance often follows at once, and a further warning would be read aloud
 * after it. */
static bool may_keep_warning(const struct pilot *pilot, enum leg_end end)
{
	static const char warning[] = "NOT cleared";

	return end == LEG_LANDING &&
	       pilot->now < pilot->flight.legs[end].changed_at + ROUTINE_MS &&
	       strncmp(pilot->status, warning, strlen(warning)) == 0;
}

void pilot_show_wait(struct pilot *pilot, enum leg_end end, const char *pad)
{
	const struct pilot_leg *leg = &pilot->flight.legs[end];
	const struct pilot_traffic *traffic = &pilot->flight.traffic;
	const struct perch_reservation *r = &leg->reservation;
	unsigned refusal = leg->is_requested ? leg->refusal : 0;
	bool is_sending = leg->request_call != 0 &&
			  (leg->is_renewal || pilot->now < leg->ask_at);
	const char *code = "not_cleared";
	char when[CLOCK_SIZE];

	if (show_decision(pilot, end, pad) ||
		(!pilot_is_stale(pilot) && show_pad(pilot, pad)))
		return;

	if (pilot_is_stale(pilot))
		pilot_status(pilot, code,
			N_("NOT cleared: no answer from the ledger"));
	else if (end == LEG_LANDING &&
		 (traffic->leaving[0] != '\0' || traffic->is_reported))
		show_occupant(pilot, code, pad);
	else if (traffic->is_lock_overdue)
		pilot_status(pilot, code,
			N_("NOT cleared: %s locked; the port must check it"),
			pad);
	else if (strcmp(traffic->locked_by, pilot->settings.aircraft) == 0)
		pilot_status(pilot, code,
			N_("NOT cleared: %s locked by your last flight"), pad);
	else if (traffic->locked_by[0] != '\0')
		pilot_status(pilot, code, N_("NOT cleared: %s locked by %s"),
			pad, traffic->locked_by);
	else if ((r->flags & PERCH_DISPUTED) != 0 &&
		 !pilot->settings.has_autopilot)
		pilot_status(pilot, code,
			N_("NOT cleared: a port reports the aircraft on the "
			   "ground; if it is, run `perch-wallet end-flight`"));
	else if (r->state > PERCH_CLEARED || pilot->now >= r->end)
		pilot_status(
			pilot, code, N_("NOT cleared: no slot at %s"), pad);
	else if (leg->request_refusal == REFUSAL_LANDING_LOST)
		pilot_status(pilot, code,
			N_("NOT cleared: landing was taken away; book "
			   "another"));
	else if (is_lasting(leg->request_refusal))
		pilot_status(pilot, code,
			N_("NOT cleared: request refused, %s"),
			perch_refusal_name(leg->request_refusal));
	else if (leg->is_unconfirmed && !is_sending)
		pilot_status(pilot, code,
			N_("NOT cleared: request not on the ledger"));
	else if (pilot->now + PILOT_AGAIN_MS < r->start)
		pilot_status(pilot, code, N_("NOT cleared: %s slot at %s"), pad,
			clock_text(pilot, when, r->start));
	else if (refusal == REFUSAL_PAD_BUSY || refusal == REFUSAL_LOCKED)
		pilot_status(pilot, code, N_("NOT cleared: %s is busy"), pad);
	else if (refusal == REFUSAL_DESTINATION)
		pilot_status(
			pilot, code, N_("NOT cleared: destination not ready"));
	else if (refusal != REFUSAL_GRANTED && refusal != REFUSAL_PAD_STOPPED &&
		 refusal != REFUSAL_PAD_UNUSABLE)
		pilot_status(pilot, code, N_("NOT cleared: %s %s"), pad,
			perch_refusal_name(refusal));
	else if (leg->is_requested &&
		 pilot->now >= leg->ask_at + PILOT_REPEAT_MS)
		pilot_status(pilot, code,
			N_("NOT cleared: no answer from %s: pad in use, or the "
			   "port does not hear you"),
			pad);
	else if (!may_keep_warning(pilot, end))
		pilot_status(
			pilot, code, N_("NOT cleared: waiting for %s"), pad);
}

/* Most first requests are cleared within seconds. A warning for each would
 * teach the pilot to ignore warnings. */
static bool is_routine_wait(struct pilot *pilot, enum leg_end end)
{
	time_ms *since = &pilot->flight.legs[end].waits_since;

	if (*since == 0 || (end == LEG_TAKE_OFF && pilot->flight.is_resting))
		*since = pilot->now;
	return (pilot->flight.legs[end].proof.until == 0 ||
		       pilot_awaited_site(pilot, end) != NULL) &&
	       !pilot->aircraft.is_held &&
	       !pilot->flight.legs[end].is_emergency &&
	       !pilot->flight.legs[end].awaits_person && !pilot->is_aborted &&
	       pilot->now < *since + ROUTINE_MS;
}

void pilot_show_device(struct pilot *pilot)
{
	if (pilot->company.is_locked_out)
		pilot_status(pilot, PILOT_LOCKED_OUT,
			N_("NOT cleared: device removed; call your desk"));
	else
		pilot_status(pilot, PILOT_DEVICE_ENDS,
			N_("NOT cleared: device ends too soon; extend it"));
}

/* A start from a field needs no clearance, but would end in a hold if the
 * landing's slot is later. */
static void show_field(struct pilot *pilot, enum leg_end end)
{
	const struct hop *hop = &pilot->route.hops[0];
	time_ms start = pilot->flight.legs[LEG_LANDING].reservation.start;
	char when[CLOCK_SIZE];

	if (end == LEG_TAKE_OFF && hop->sites[LEG_LANDING] != NULL &&
		pilot->now + hop->flight_ms < start)
		pilot_status(pilot, "not_cleared",
			N_("NOT cleared: %s slot at %s"),
			hop->sites[LEG_LANDING]->name,
			clock_text(pilot, when, start));
	else
		pilot_status(pilot, "en_route",
			N_("no pad, so no clearance is needed"));
}

/* True if another aircraft occupies the pad, and this aircraft returns or lands
 * there in a mode that no hold stops. Also true if this aircraft is right above
 * that pad, where it keeps the other from leaving. */
static bool nears_aircraft(const struct pilot *pilot, const struct site *site)
{
	const struct pilot_flight *flight = &pilot->flight;
	enum flight_mode mode = pilot->aircraft.mode;

	return site != NULL && site == flight->traffic.site &&
	       flight->traffic.occupants.count > 0 &&
	       !flight->legs[LEG_LANDING].is_emergency &&
	       (mode == FLIGHT_RETURNING || mode == FLIGHT_LANDING ||
		       sites_pad(&pilot->settings.sites,
			       pilot->aircraft.position) == site);
}

static void show_cleared_landing(
	struct pilot *pilot, const struct site *site, const char *until)
{
	const struct pilot_flight *flight = &pilot->flight;
	const char *pad = site->name;
	/* If a colleague has insisted, the crew must not think that the port
	 * has opened the pad. But an emergency can also insist on an open pad.
	 */
	bool is_closed = flight->open_site != site &&
			 (flight->legs[LEG_LANDING].reservation.flags &
				 PERCH_INSISTS) != 0;

	if (flight->goal.is_doubtful)
		pilot_status(pilot, "unconfirmed",
			N_("returning: may land only on %s"), pad);
	else if (flight->legs[LEG_LANDING].is_cut_short &&
		 pilot->aircraft.is_held)
		pilot_status(pilot, "not_cleared",
			N_("NOT cleared: %s slot too short; wait"), pad);
	else if (pilot_is_stale(pilot))
		pilot_status(pilot, "unconfirmed",
			N_("ledger silent: check %s, then land"), pad);
	else if (flight->goal.needs_steering)
		pilot_status(pilot, "cleared",
			N_("CLEARED to land %s by hand until %s"), pad, until);
	else if (is_closed)
		pilot_status(pilot, "cleared",
			N_("still CLOSED, but CLEARED to land %s"), pad);
	else
		pilot_status(pilot, "cleared",
			N_("CLEARED to land %s until %s"), pad, until);
}

void pilot_show_clearance(
	struct pilot *pilot, enum leg_end end, const struct site *site)
{
	const struct pilot_leg *leg = &pilot->flight.legs[end];
	time_ms until = pilot_cleared_until(pilot, end, site);
	char when[CLOCK_SIZE];

	if (until != 0)
		clock_text(pilot, when, until);
	if (pilot->company.is_locked_out && site != NULL && until == 0)
		pilot_show_device(pilot);
	else if (end == LEG_LANDING && until == 0 &&
		 nears_aircraft(pilot, site))
		pilot_status(pilot, "not_cleared",
			N_("NOT cleared: %s occupied: divert"), site->name);
	else if (!site_is_booked(site, &leg->reservation))
		pilot_show_mismatch(pilot, end, site, &leg->reservation);
	else if (site == NULL)
		show_field(pilot, end);
	else if (until != 0 && end == LEG_TAKE_OFF)
		pilot_status(pilot, "cleared",
			N_("CLEARED take-off %s until %s"), site->name, when);
	else if (until != 0)
		show_cleared_landing(pilot, site, when);
	else if (end == LEG_LANDING && !pilot->flight.goal.is_near &&
		 pilot->flight.goal.is_diverted && !leg->is_emergency &&
		 !must_hurry(pilot, end))
		pilot_status(pilot, "not_cleared",
			N_("NOT cleared: diverted; steer to %s"), site->name);
	else if (end == LEG_LANDING && !pilot->flight.goal.is_near &&
		 !leg->has_requested && !leg->is_emergency &&
		 !leg->was_on_pad && !leg->awaits_person)
		pilot_status(pilot, "en_route", N_("will ask to land near %s"),
			site->name);
	else if (is_routine_wait(pilot, end))
		pilot_status(pilot, "asking",
			N_("wait for the clearance at %s"), site->name);
	else
		pilot_show_wait(pilot, end, site->name);

	if (until != 0 && end == LEG_TAKE_OFF)
		pilot->flight.cleared_site = site;
}

void pilot_withdraw_take_off(struct pilot *pilot)
{
	const struct site *site = pilot->flight.cleared_site;

	if (site != NULL && !pilot_has_left(pilot) &&
		pilot_cleared_until(pilot, LEG_TAKE_OFF, site) == 0)
		pilot_show_clearance(pilot, LEG_TAKE_OFF, site);
}

/* Show the route's first place that is no pad and no field. Return false if it
 * has none. */
static bool show_bad_place(struct pilot *pilot)
{
	const struct site_match *fault = &pilot->route.fault;
	unsigned item = pilot->route.fault_item;
	const char *code = "bad_mission";

	if (fault->fit == SITE_NO_POSITION)
		pilot_status(pilot, code,
			N_("NOT cleared: item %u has no position yet"), item);
	else if (fault->fit == SITE_UNKNOWN && pilot->route.is_fault_at_start)
		pilot_status(pilot, code,
			N_("NOT cleared: aircraft is on no known pad; the "
			   "port's owner runs set-pad, or you declare a field "
			   "with --field"));
	else if (fault->fit == SITE_UNKNOWN)
		pilot_status(pilot, code,
			N_("NOT cleared: item %u is on no known pad; the "
			   "port's owner runs set-pad, or you declare a field "
			   "with --field"),
			item);
	else if (fault->fit == SITE_BESIDE && pilot->route.is_fault_at_start)
		pilot_status(pilot, code,
			N_("NOT cleared: aircraft is beside %s; put it on the "
			   "pad, or wait for a better GNSS fix"),
			fault->site->name);
	else if (fault->fit == SITE_LEFT)
		pilot_status(pilot, code,
			N_("NOT cleared: position is off %s; if carried away, "
			   "restart the aircraft"),
			fault->site->name);
	else if (fault->fit == SITE_BESIDE)
		pilot_status(pilot, code,
			N_("NOT cleared: item %u is beside %s; move it onto "
			   "the pad"),
			item, fault->site->name);
	else if (fault->fit == SITE_AMBIGUOUS)
		pilot_status(pilot, code,
			N_("NOT cleared: item %u is between two pads of %s; "
			   "move it onto one"),
			item, fault->site->port);
	else if (fault->fit == SITE_DELIVERY)
		pilot_status(pilot, code,
			N_("NOT cleared: item %u delivers at %s; land there, "
			   "to get a slot"),
			item, fault->site->name);
	else if (fault->fit == SITE_LOW)
		pilot_status(pilot, code,
			N_("NOT cleared: item %u is low above %s; land there, "
			   "or stay 10 m above it"),
			item, fault->site->name);
	else if (fault->fit == SITE_UNPLACED)
		pilot_status(pilot, code,
			N_("NOT cleared: %s has no position, and item %u may "
			   "be on it; the port's owner runs set-pad"),
			fault->site->name, item);
	else
		return false;
	return true;
}

bool pilot_show_fault(struct pilot *pilot)
{
	enum mission_status status = pilot->aircraft.mission.status;
	const char *code = "bad_mission";

	if (status == MISSION_EMPTY)
		pilot_status(
			pilot, "idle", N_("NOT cleared: upload a mission"));
	else if (pilot->aircraft.refusal[0] != '\0')
		pilot_status(pilot, "unprotected", N_("NOT cleared: %s"),
			pilot->aircraft.refusal);
	else if (status == MISSION_NO_LANDING)
		pilot_status(pilot, code,
			N_("NOT cleared: end the mission with a landing"));
	else if (status == MISSION_LOOPS)
		pilot_status(pilot, code,
			N_("NOT cleared: remove the mission's loop"));
	else if (pilot->route.count == 0)
		pilot_status(
			pilot, code, N_("NOT cleared: shorten the mission"));
	else
		return show_bad_place(pilot);
	return true;
}

void pilot_show_stay(struct pilot *pilot, const struct perch_reservation *stay)
{
	char when[CLOCK_SIZE];

	if (stay->state == PERCH_OCCUPIED && stay->until == 0)
		pilot_report(pilot, "booked", N_("%s/%s is booked until %s"),
			stay->port, stay->pad,
			clock_text(pilot, when, stay->end));
}

/* Return the most that it costs to leave each stop up to this one as soon as
 * the mission does. */
static uint64_t price_of_stops(const struct pilot *pilot, size_t last)
{
	time_ms at = pilot->booked[0].halves[LEG_TAKE_OFF].start;
	uint64_t sum = 0;

	if (at < pilot->now)
		at = pilot->now;
	for (size_t i = 1; i <= last; i++) {
		const struct booked_flight *flight = &pilot->booked[i];
		const struct hop *hop = &pilot->route.hops[i];

		/* The request comes before the planned wait is over. */
		at += hop[-1].flight_ms + hop->ground_ms;
		sum += budget_early_price(pilot, flight,
			flight->halves[LEG_TAKE_OFF].start - at +
				PILOT_ASK_AHEAD_MS);
	}
	return sum;
}

static void check_stop(struct pilot *pilot, size_t index)
{
	const struct hop *hop = &pilot->route.hops[index];
	const struct site *site = hop->sites[LEG_TAKE_OFF];
	time_ms needed_ms = SHORTEST_STOP_MS + site->buffers_ms;
	char when[CLOCK_SIZE];

	clock_text(
		pilot, when, pilot->booked[index].halves[LEG_TAKE_OFF].start);
	if (!budget_permits(pilot, price_of_stops(pilot, index)))
		pilot_report(pilot, "short_stop",
			N_("--max-price too low: stay on %s until %s"),
			site->name, when);
	else if (hop->ground_ms < needed_ms)
		pilot_report(pilot, "short_stop",
			N_("stop on %s too short: wait %d s"), site->name,
			(int)(needed_ms / 1000));
}

void pilot_show_plan(struct pilot *pilot)
{
	const struct mission_plan *mission = &pilot->aircraft.mission;
	char start[CLOCK_SIZE], end[CLOCK_SIZE];

	for (size_t i = 0; i < pilot->booked_count; i++) {
		const struct hop *hop = &pilot->route.hops[i];

		for (size_t half = 0; half < 2; half++) {
			const struct perch_reservation *r =
				&pilot->booked[i].halves[half];

			if (r->state != 0)
				pilot_report(pilot, "booked",
					half == LEG_TAKE_OFF
						? N_("take-off slot %s/%s "
						     "%s-%s")
						: N_("landing slot %s/%s "
						     "%s-%s"),
					r->port, r->pad,
					clock_text(pilot, start, r->start),
					clock_text(pilot, end, r->end));
		}
		for (size_t leg = hop->legs[0]; leg <= hop->legs[1]; leg++) {
			if (sites_pad(&pilot->settings.sites,
				    mission->legs[leg].to) == NULL)
				pilot_report(pilot, "field",
					N_("item %u lands in a field"),
					mission->legs[leg].landing_item);
		}
		if (i > 0)
			check_stop(pilot, i);
	}

	if (pilot->booked[0].halves[LEG_TAKE_OFF].start >
		pilot_departure(pilot) + PILOT_GAP_MS)
		pilot_report(pilot, "later",
			N_("booked for later; for one more flight now, give "
			   "--depart +3s"));
}
