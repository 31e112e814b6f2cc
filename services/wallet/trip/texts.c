/* wallet/trip/texts.c -- the texts for the pilot.
 *
 * A ground station shows ASCII in short lines, and reads warnings aloud. So it
 * gets English, with the verdict first.
 */
#include "trip.h"

#include <stdarg.h>
#include <string.h>
#include <time.h>

#include "contract/refusal.h"

enum {
	/* The port reports a landing, and then clears the take-off. */
	SHORTEST_STOP_MS = 15000,
	ROUTINE_MS = 4000,
	CLOCK_SIZE = 16,
};

static const char *clock_text(char out[CLOCK_SIZE], time_ms time)
{
	time_t seconds = (time_t)(time / 1000);
	struct tm local = {0};

	localtime_r(&seconds, &local);
	strftime(out, CLOCK_SIZE, "%H:%M:%S", &local);
	return out;
}

static void print_text(
	const struct trip *trip, const char *code, const char *text)
{
	if (!trip->wallet->json) {
		printf("%s: %s\n", trip->flight.aircraft, text);
		fflush(stdout);
		return;
	}

	struct json json = wallet_json();
	json_text(&json, "event", "pilot");
	json_text(&json, "code", code);
	json_text(&json, "text", text);
	json_number(&json, "time", perch_now());
	wallet_json_print(&json);
}

static enum mav_severity severity_of(const char *code)
{
	if (strcmp(code, "cleared") == 0)
		return SEVERITY_NOTICE;
	if (strcmp(code, "booked") == 0 || strcmp(code, "en_route") == 0 ||
		strcmp(code, "landed") == 0 || strcmp(code, "idle") == 0 ||
		strcmp(code, "asking") == 0)
		return SEVERITY_INFO;
	return SEVERITY_WARNING;
}

__attribute__((format(printf, 4, 0))) static void show(struct trip *trip,
	bool is_status, const char *code, const char *format, va_list values)
{
	enum mav_severity severity = severity_of(code);
	char text[TRIP_TEXT_SIZE];
	va_list copy;

	va_copy(copy, values);
	vsnprintf(text, sizeof(text), format, copy);
	va_end(copy);

	bool is_new = !is_status || strcmp(text, trip->status) != 0;
	if (!is_new &&
		(perch_now() < trip->repeat_at || severity == SEVERITY_INFO))
		return;
	if (trip->aircraft.is_connected)
		autopilot_show(trip->autopilot, severity, text);
	if (is_status) {
		memcpy(trip->status, text, sizeof(text));
		trip->repeat_at = perch_now() + TRIP_REPEAT_MS;
	}

	if (is_new) {
		vsnprintf(text, sizeof(text),
			wallet_localize(trip->wallet, format), values);
		print_text(trip, code, text);
	}
}

void trip_report(struct trip *trip, const char *code, const char *format, ...)
{
	va_list values;

	va_start(values, format);
	show(trip, false, code, format, values);
	va_end(values);
}

void trip_status(struct trip *trip, const char *code, const char *format, ...)
{
	va_list values;

	va_start(values, format);
	show(trip, true, code, format, values);
	va_end(values);
}

void trip_print_notes(struct trip *trip)
{
	char note[AUTOPILOT_NOTE_SIZE];

	while (autopilot_take_note(trip->autopilot, note))
		print_text(trip, "link", note);
}

void trip_show_mismatch(struct trip *trip, enum leg_end end,
	const struct site *site, const struct perch_reservation *booked)
{
	const char *code = "wrong_pad";

	if (booked->port[0] == '\0')
		trip_status(trip, code, N_("NOT cleared: %s is not booked"),
			site->name);
	else if (end == LEG_TAKE_OFF)
		trip_status(trip, code,
			N_("NOT cleared: take-off is booked at %s/%s"),
			booked->port, booked->pad);
	else if (site != NULL && trip->aircraft.is_held)
		trip_status(trip, code,
			N_("NOT cleared: fly to %s/%s, or wait"), booked->port,
			booked->pad);
	else if (site == NULL)
		trip_status(trip, code,
			N_("NOT cleared: lands off pad, booked %s/%s"),
			booked->port, booked->pad);
	else
		trip_status(trip, code,
			N_("NOT cleared: lands on %s, booked %s/%s"),
			site->name, booked->port, booked->pad);
}

static void show_wait(struct trip *trip, const struct leg *leg, const char *pad)
{
	const struct perch_reservation *r = &leg->reservation;
	unsigned refusal = leg->nonce != 0 ? leg->uncleared.outcome.code : 0;
	const char *code = "not_cleared";
	char when[CLOCK_SIZE];

	if (leg->is_emergency && trip->stage.occupied_pad != NULL)
		trip_status(trip, "emergency",
			N_("EMERGENCY: %s occupied: divert"),
			trip->stage.occupied_pad->name);
	else if (leg->is_emergency && trip->aircraft.is_held)
		trip_status(trip, "emergency",
			N_("EMERGENCY at %s: land by hand"), pad);
	else if (leg->is_emergency)
		trip_status(trip, "emergency",
			N_("EMERGENCY at %s: check the pad"), pad);
	else if (!leg->is_arrival && trip->flight.is_aborted)
		trip_status(trip, code, N_("NOT cleared: take-off aborted"));
	else if (leg->awaits_person && leg->is_arrival)
		trip_status(
			trip, code, N_("NOT cleared: went around; ask again"));
	else if (leg->awaits_person)
		trip_status(
			trip, code, N_("NOT cleared: revoked; call the port"));
	else if (trip->stage.is_stale)
		trip_status(trip, code,
			N_("NOT cleared: no answer from the ledger"));
	else if (r->state > PERCH_CLEARED || perch_now() >= r->end)
		trip_status(trip, code, N_("NOT cleared: no slot at %s"), pad);
	else if (leg->ask_at != 0 && leg->sent_nonce > leg->granted_nonce &&
		 leg->sent_nonce > r->nonce)
		trip_status(trip, code,
			N_("NOT cleared: request not on the ledger"));
	else if (perch_now() + FLIGHT_ASK_AGAIN_MS < r->start)
		trip_status(trip, code, N_("NOT cleared: %s slot at %s"), pad,
			clock_text(when, r->start));
	else if (refusal == REFUSAL_PAD_BUSY)
		trip_status(trip, code, N_("NOT cleared: %s is busy"), pad);
	else if (refusal == REFUSAL_DESTINATION)
		trip_status(
			trip, code, N_("NOT cleared: destination not ready"));
	else if (refusal != REFUSAL_GRANTED)
		trip_status(trip, code, N_("NOT cleared: %s %s"), pad,
			perch_refusal_name(refusal));
	else if (leg->nonce != 0 && perch_now() >= leg->ask_at + TRIP_REPEAT_MS)
		trip_status(trip, code,
			N_("NOT cleared: no answer from %s: pad in use, or the "
			   "port does not hear you"),
			pad);
	else
		trip_status(trip, code, N_("NOT cleared: waiting for %s"), pad);
}

/* Most first requests are cleared within seconds. A warning for each would
 * teach the pilot to ignore warnings. */
static bool is_routine_wait(struct trip *trip, enum leg_end end)
{
	time_ms *since = &trip->stage.waits_since[end];

	if (*since == 0 || (end == LEG_TAKE_OFF && trip->stage.is_resting))
		*since = perch_now();
	return trip->stage.proofs[end].until == 0 && !trip->aircraft.is_held &&
	       !trip->flight.legs[end].is_emergency &&
	       !trip->flight.legs[end].awaits_person &&
	       !trip->flight.is_aborted && perch_now() < *since + ROUTINE_MS;
}

/* Without an evaluator, a revocation would not be seen. Waiting is safe on the
 * ground. In the air it is not, because no new clearance could end the hold. */
time_ms trip_cleared_until(
	const struct trip *trip, enum leg_end end, const struct site *site)
{
	if (end == LEG_TAKE_OFF && trip->stage.is_stale)
		return 0;
	return goal_cleared_until(site, &trip->flight.legs[end].reservation,
		&trip->stage.proofs[end], perch_now());
}

void trip_show_device(struct trip *trip)
{
	if (trip->flight.is_locked_out)
		trip_status(trip, FLIGHT_LOCKED_OUT,
			N_("NOT cleared: device removed; call your desk"));
	else
		trip_status(trip, FLIGHT_DEVICE_ENDS,
			N_("NOT cleared: device ends too soon; extend it"));
}

void trip_show_clearance(
	struct trip *trip, enum leg_end end, const struct site *site)
{
	const struct leg *leg = &trip->flight.legs[end];
	time_ms until = trip_cleared_until(trip, end, site);
	char when[CLOCK_SIZE];

	clock_text(when, until);
	if (trip->flight.is_locked_out && site != NULL && until == 0)
		trip_show_device(trip);
	else if (!site_is_booked(site, &leg->reservation))
		trip_show_mismatch(trip, end, site, &leg->reservation);
	else if (site == NULL)
		trip_status(trip, "en_route",
			N_("no pad, so no clearance is needed"));
	else if (until != 0 && end == LEG_TAKE_OFF)
		trip_status(trip, "cleared", N_("CLEARED take-off %s until %s"),
			site->name, when);
	else if (until != 0 && trip->stage.is_stale)
		trip_status(trip, "unconfirmed",
			N_("ledger silent: check %s, then land"), site->name);
	else if (until != 0)
		trip_status(trip, "cleared", N_("CLEARED to land %s until %s"),
			site->name, when);
	else if (end == LEG_LANDING && !trip->stage.goal.is_near &&
		 leg->sent_nonce == 0 && !leg->is_emergency &&
		 !leg->awaits_person)
		trip_status(trip, "en_route", N_("will ask to land near %s"),
			site->name);
	else if (is_routine_wait(trip, end))
		trip_status(trip, "asking", N_("wait for the clearance at %s"),
			site->name);
	else
		show_wait(trip, leg, site->name);
}

bool trip_show_fault(struct trip *trip)
{
	enum mission_status status = trip->aircraft.mission.status;
	const struct site_match *fault = &trip->route.fault;
	unsigned item = trip->route.fault_item;
	const char *code = "bad_mission";

	if (status == MISSION_EMPTY)
		trip_status(trip, "idle", N_("NOT cleared: upload a mission"));
	else if (status == MISSION_NO_LANDING)
		trip_status(trip, code,
			N_("NOT cleared: end the mission with a landing"));
	else if (status == MISSION_LOOPS)
		trip_status(trip, code,
			N_("NOT cleared: remove the mission's loop"));
	else if (trip->route.count == 0)
		trip_status(trip, code, N_("NOT cleared: shorten the mission"));
	else if (fault->fit == SITE_NO_POSITION)
		trip_status(trip, code,
			N_("NOT cleared: item %u has no position yet"), item);
	else if (fault->fit == SITE_BESIDE)
		trip_status(trip, code,
			N_("NOT cleared: item %u is beside %s; move it onto "
			   "the pad"),
			item, fault->site->name);
	else if (fault->fit == SITE_AMBIGUOUS)
		trip_status(trip, code,
			N_("NOT cleared: item %u is between two pads of %s; "
			   "move it onto one"),
			item, fault->site->port);
	else if (fault->fit == SITE_UNLISTED)
		trip_status(trip, code,
			N_("NOT cleared: item %u is at %s; list its pads in "
			   "--mavlink-pads"),
			item, fault->site->port);
	else
		return false;
	return true;
}

void trip_show_stay(struct trip *trip)
{
	const struct perch_reservation *stay = &trip->stay;
	char when[CLOCK_SIZE];

	if (stay->state == PERCH_OCCUPIED && stay->until == 0)
		trip_report(trip, "booked", N_("%s/%s is booked until %s"),
			stay->port, stay->pad, clock_text(when, stay->end));
}

/* Return the most that it costs to leave each stop up to this one as soon as
 * the mission does. */
static uint64_t price_of_stops(const struct trip *trip, size_t last)
{
	time_ms at = trip->booked[0].halves[LEG_TAKE_OFF].start;
	uint64_t sum = 0;

	if (at < perch_now())
		at = perch_now();
	for (size_t i = 1; i <= last; i++) {
		const struct booked_flight *flight = &trip->booked[i];
		const struct hop *hop = &trip->route.hops[i];

		/* The request comes before the planned wait is over. */
		at += hop[-1].flight_ms + hop->ground_ms;
		sum += trip_early_price(trip, flight,
			flight->halves[LEG_TAKE_OFF].start - at +
				TRIP_ASK_AHEAD_MS);
	}
	return sum;
}

static void check_stop(struct trip *trip, size_t index)
{
	const struct hop *hop = &trip->route.hops[index];
	const struct site *site = hop->sites[LEG_TAKE_OFF];
	time_ms needed_ms = SHORTEST_STOP_MS + site->buffers_ms;
	char when[CLOCK_SIZE];

	clock_text(when, trip->booked[index].halves[LEG_TAKE_OFF].start);
	if (trip->is_version_1)
		trip_report(trip, "short_stop", N_("must stay on %s until %s"),
			site->name, when);
	else if (!trip_can_afford(trip, price_of_stops(trip, index)))
		trip_report(trip, "short_stop",
			N_("--max-price too low: stay on %s until %s"),
			site->name, when);
	else if (hop->ground_ms < needed_ms)
		trip_report(trip, "short_stop",
			N_("stop on %s too short: wait %d s"), site->name,
			(int)(needed_ms / 1000));
}

void trip_show_plan(struct trip *trip)
{
	const struct mission_plan *mission = &trip->aircraft.mission;
	char start[CLOCK_SIZE], end[CLOCK_SIZE];

	for (size_t i = 0; i < trip->booked_count; i++) {
		const struct hop *hop = &trip->route.hops[i];

		for (size_t half = 0; half < 2; half++) {
			const struct perch_reservation *r =
				&trip->booked[i].halves[half];

			if (r->state != 0)
				trip_report(trip, "booked",
					half == LEG_TAKE_OFF
						? N_("take-off slot %s/%s "
						     "%s-%s")
						: N_("landing slot %s/%s "
						     "%s-%s"),
					r->port, r->pad,
					clock_text(start, r->start),
					clock_text(end, r->end));
		}
		for (size_t leg = hop->legs[0]; leg <= hop->legs[1]; leg++) {
			if (sites_pad(&trip->sites, mission->legs[leg].to) ==
				NULL)
				trip_report(trip, "field",
					N_("item %u lands in a field, on no "
					   "known pad"),
					mission->legs[leg].landing_item);
		}
		if (i > 0)
			check_stop(trip, i);
	}

	if (trip->booked[0].halves[LEG_TAKE_OFF].start >
		wallet_time(trip->wallet, "depart") + TRIP_GAP_MS)
		trip_report(trip, "later",
			N_("booked for later; for one more flight now, give "
			   "--depart +3s"));
}
