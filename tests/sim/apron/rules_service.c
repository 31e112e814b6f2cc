/* sim/apron/rules_service.c -- checks what the rules of safety leave open, and
 * a user would call a fault: a port that is slow, says what is not so, or sends
 * what nobody needs.
 *
 * These checks are strict, so they hold only at a port without recent trouble.
 */
#include "rules.h"

#include <string.h>

#include "ledger.h"
#include "story.h"

enum { MEASURE_MS = STATION_SETTLE_MS + LIMIT_FINAL_MS };

/* True if the port's controller has had no trouble for so long. */
static bool is_steady(const struct apron *apron, const struct apron_port *port,
	time_ms for_ms)
{
	return apron->now >
	       for_ms + latest(rules_healthy_since(apron, port),
				port->station.until[STATION_LIED_TO]);
}

/* ---- duties: what a port must not leave undone for long ---- */

static bool is_blind(const struct apron *apron, const struct apron_pad *pad)
{
	return apron->now < pad->device->blind_until;
}

static bool hides_stop(const struct apron *apron, const struct apron_pad *pad)
{
	(void)apron;
	return pad->stopped_at != 0 && !pad->is_shown_stopped;
}

static bool hides_refusal(
	const struct apron *apron, const struct apron_pad *pad)
{
	return apron->now < pad->device->refuses_until &&
	       !is_blind(apron, pad) && apron->now >= pad->unusable_until;
}

/* A pad with an aircraft may be silent because that is switched off. */
static bool hides_silence(
	const struct apron *apron, const struct apron_pad *pad)
{
	if (!is_blind(apron, pad) || !pad->was_seen_empty ||
		apron->now < pad->unusable_until ||
		rules_has_occupant(apron, pad))
		return false;

	for (size_t i = 0; i < apron->booking_count; i++) {
		if (apron->bookings[i].pad == pad &&
			apron->bookings[i].movement != MOVEMENT_ARRIVAL)
			return false;
	}
	return true;
}

static bool hides_movement(
	const struct apron *apron, const struct apron_pad *pad)
{
	const struct apron_movement *last =
		&pad->movements[(pad->movement_count - 1) %
				APRON_MOVEMENTS_MAX];

	(void)apron;
	return last->unmeasured == EXCUSE_NONE && last->at != 0 &&
	       !last->is_reported;
}

static bool stays_taken(const struct apron *apron, const struct apron_pad *pad)
{
	return !pad->device->is_occupied && !is_blind(apron, pad) &&
	       pad->misreported_at == 0 &&
	       (pad->is_blocked || rules_has_occupant(apron, pad));
}

static bool hides_stay(const struct apron *apron, const struct apron_pad *pad)
{
	return pad->aircraft != NULL && !is_blind(apron, pad) &&
	       pad->port->awake_at < pad->aircraft->record.answered_time &&
	       apron->now > pad->aircraft->record.answered_time +
				    STATION_CLEARANCE_MS + MINUTE_MS &&
	       rules_owes_stay(apron, pad);
}

/* The ledger bills an overstay only between reports. A next leg pays for its
 * own time. */
static bool hides_overstay(
	const struct apron *apron, const struct apron_pad *pad)
{
	const struct apron_aircraft *aircraft = pad->aircraft;

	if (aircraft == NULL || aircraft->phase != PHASE_IDLE ||
		aircraft->next.kind != FLIGHT_NONE ||
		aircraft->flight.to != pad || aircraft->is_in_emergency ||
		!pad->port->has_price || pad->device->is_unidentified ||
		is_blind(apron, pad) ||
		apron->now < pad->stayed_at + 30 * SECOND_MS)
		return false;

	const struct apron_booking *stay =
		ledger_find(apron, &aircraft->flight.landing);
	for (size_t i = 0; i < apron->booking_count; i++) {
		const struct apron_booking *other = &apron->bookings[i];

		if (other != stay && other->aircraft == aircraft &&
			other->pad == pad)
			return false;
	}
	return stay != NULL && stay->has_price &&
	       stay->state == RESERVATION_OVERSTAY;
}

/* Return a clearance on the pad that has 15 s left and is not used, or NULL. */
static const struct apron_basis *find_unused(
	const struct apron *apron, const struct apron_pad *pad)
{
	for (size_t i = 0; i < 2 * APRON_AIRCRAFT; i++) {
		const struct apron_basis *basis = &pad->bases[i / 2][i % 2];

		if (apron->now + 15 * SECOND_MS < basis->cleared_until &&
			apron->aircraft[i / 2].stands_since <
				basis->cleared_at -
					(i % 2 != 0 ? LIMIT_REASON_MS : 0))
			return basis;
	}
	return NULL;
}

static bool keeps_clearance(
	const struct apron *apron, const struct apron_pad *pad)
{
	return (pad->stopped_at != 0 || pad->crate_until != 0) &&
	       !is_blind(apron, pad) && find_unused(apron, pad) != NULL;
}

static bool gives_no_order(
	const struct apron *apron, const struct apron_pad *pad)
{
	return apron->now >= pad->device->order.until &&
	       apron->now > latest(pad->faulty_at, pad->troubled_at) +
				    LIMIT_REASON_MS &&
	       find_unused(apron, pad) != NULL;
}

/* A dock's lid must not move beside a person. */
static bool stays_prepared(
	const struct apron *apron, const struct apron_pad *pad)
{
	return pad->stopped_at != 0 &&
	       apron->now < pad->device->prepared.until &&
	       pad->device->prepared.since > pad->port->awake_at;
}

/* A device without a sensor needs the staff's `vacated`, and no other one. */
static bool misleads_device(
	const struct apron *apron, const struct apron_pad *pad)
{
	time_ms known = pad->device->vouched_at;
	/* Only the feed has the report. */
	time_ms fed = latest(rules_healthy_since(apron, pad->port),
		pad->port->station.until[STATION_UNFED]);

	if (known > pad->denied_at)
		return known >
		       latest(pad->denied_at, fed) + 2 * LIMIT_REASON_MS;
	return !apron->has_late_mail && known < pad->denied_at &&
	       apron->now > pad->denied_at + MEASURE_MS &&
	       pad->denied_at > fed + LIMIT_REASON_MS;
}

static bool ignores_go_around(
	const struct apron *apron, const struct apron_pad *pad)
{
	const struct station_order *order = &pad->device->order;

	return order->since < pad->broken_off_at && apron->now < order->until &&
	       pad->faulty_at < order->since &&
	       rules_healthy_since(apron, pad->port) < order->since;
}

static const struct {
	bool (*is_undone)(const struct apron *, const struct apron_pad *);
	int limit_ms;
	const char *text;
} duties[] = {
	{hides_stop, LIMIT_REPORT_MS,
		"the ledger has not shown that the pad is stopped"},
	{hides_refusal, LIMIT_REPORT_MS,
		"the ledger has not shown that the device refuses"},
	{hides_silence, LIMIT_REPORT_MS,
		"the ledger has not shown that the sensor is silent"},
	{hides_movement, LIMIT_ORDER_MS,
		"a measured movement has not been reported"},
	{stays_taken, LIMIT_REPORT_MS,
		"the pad has been empty, but not free on the ledger"},
	{hides_stay, LIMIT_REPORT_MS, "an unused clearance has had no report"},
	{hides_overstay, LIMIT_REPORT_MS,
		"the report of an overstay has been due"},
	{keeps_clearance, LIMIT_REPORT_MS,
		"a pad that is stopped or blocked has kept its clearance"},
	{gives_no_order, LIMIT_ORDER_MS, "a clearance has had no order"},
	{stays_prepared, LIMIT_ORDER_MS, "a stopped dock has stayed prepared"},
	{misleads_device, LIMIT_ORDER_MS,
		"the device has been wrong about the staff's report"},
	{ignores_go_around, LIMIT_ORDER_MS,
		"the order has outlasted a go-around that the device saw"},
};
enum { DUTIES = sizeof(duties) / sizeof(duties[0]) };
_Static_assert((int)DUTIES <= APRON_DUTIES_MAX, "a pad has a time for each");

void rules_check_duties(struct apron *apron, struct apron_pad *pad)
{
	const struct station_pad *device = pad->device;
	bool is_due = is_steady(apron, pad->port, LIMIT_REASON_MS);
	/* A later change can make a read start again. */
	time_ms delay = rules_link_delay(apron, pad->port);

	if (!is_blind(apron, pad))
		pad->was_seen_empty =
			!device->is_occupied &&
			apron->now > device->changed_at + MEASURE_MS && is_due;
	if (!is_blind(apron, pad) && !device->is_occupied)
		pad->seen_empty_at = apron->now;
	if (pad->stopped_at != 0 ||
		apron->now < latest(device->blind_until, device->refuses_until))
		pad->faulty_at = apron->now;

	for (size_t i = 0; i < DUTIES; i++) {
		if (!is_due || pad->done_at[i] == 0 ||
			!duties[i].is_undone(apron, pad))
			pad->done_at[i] = apron->now;
		else if (apron->now >
			 pad->done_at[i] + duties[i].limit_ms + delay)
			story_fail(apron, APRON_RULE_SERVICE, pad,
				pad->aircraft, "for %d s, %s",
				duties[i].limit_ms / SECOND_MS, duties[i].text);
	}
}

/* ---- a controller's transactions ---- */

/* True if the port's controller has measured a storm within the span of its
 * reports, and did so first before this time. */
static bool knows_storm(
	const struct apron *apron, const struct apron_port *port, time_ms time)
{
	const struct station *station = &port->station;
	time_ms since = latest(station->storm_began, port->ruled_at);

	return port->ruled_at != 0 && since < time &&
	       rules_healthy_since(apron, port) < station->storm_began &&
	       apron->now <
		       station->storm_seen + STATION_WEATHER_MS - 5 * SECOND_MS;
}

static void check_destination(
	struct apron *apron, const struct apron_aircraft *aircraft)
{
	struct apron_booking landing =
		ledger_read(apron, &aircraft->flight.landing);
	time_ms known = apron->now - 20 * SECOND_MS;

	if (aircraft->flight.kind == FLIGHT_PAIR && landing.pad != NULL &&
		landing.alternate == NULL &&
		aircraft->flight.booked_at +
				(apron->has_late_mail ? MINUTE_MS : 0) <
			known &&
		knows_storm(apron, landing.pad->port, known))
		story_fail(apron, 5, landing.pad, aircraft,
			"%s is cleared to take off for this port, which has a "
			"storm",
			aircraft->name);
}

/* The end of an old order also ends a preparation, perhaps just now. */
static bool is_unready(
	const struct apron *apron, const struct apron_booking *cleared)
{
	const struct apron_pad *pad = cleared->pad;
	const struct station_order *prepared = &pad->device->prepared;

	for (size_t i = 0; i < APRON_AIRCRAFT; i++) {
		if (apron->now < pad->held_until[i] + LIMIT_REASON_MS)
			return false;
	}
	return pad->port->station.has_docks &&
	       pad->troubled_at < apron->now - MEASURE_MS &&
	       (strcmp(prepared->aircraft, cleared->aircraft->name) != 0 ||
		       apron->now < prepared->since + STATION_PREPARE_MS);
}

/* An aircraft that has asked early may still come as it was booked. A
 * controller knows that time only if it has run since before the request. */
static time_ms least_end(
	const struct apron *apron, const struct apron_booking *cleared)
{
	const struct apron_aircraft *aircraft = cleared->aircraft;
	const struct apron_flight *flight = &aircraft->flight;
	time_ms from = apron->now;

	if (aircraft->phase == PHASE_WAITING && cleared->pad == flight->to &&
		aircraft->overruled_at < flight->booked_at &&
		cleared->pad->overruled_at < flight->booked_at &&
		aircraft->troubled_at < flight->booked_at &&
		rules_healthy_since(apron, cleared->pad->port) <
			flight->booked_at &&
		flight->lands_at < from + LIMIT_REASON_MS)
		from = latest(from, flight->lands_at);
	return earlier_of(from + STATION_CLEARANCE_MS, cleared->end) -
	       MEASURE_MS;
}

void rules_on_cleared(struct apron *apron, const struct apron_booking *before,
	const struct op_clear *op)
{
	const struct apron_pad *pad = before->pad;
	bool lands = op->movement == MOVEMENT_ARRIVAL;
	bool is_emergency = (before->flags & RECORD_EMERGENCY) != 0;
	time_ms known = apron->now - MEASURE_MS;
	const char *why = NULL;

	if (!lands)
		check_destination(apron, before->aircraft);
	if (!is_steady(apron, pad->port, LIMIT_REASON_MS))
		return;

	if (!is_emergency && knows_storm(apron, pad->port, known))
		why = "in a storm, or in one of its lulls";
	else if (pad->stopped_at != 0 && pad->stopped_at < known)
		why = "on a stopped pad";
	else if (latest(pad->device->changed_at, pad->noticed_at) < known &&
		 (lands ? pad->device->is_occupied
			: pad->aircraft != before->aircraft))
		why = "against the pad's sensor";
	else if (!is_emergency && is_unready(apron, before))
		why = "before the dock is ready";
	else if (lands && apron->options->has_missions)
		return; /* the driver `mavlink` has its own length */
	else if ((time_ms)op->until >
		 apron->now + (lands ? 2 : 1) * STATION_CLEARANCE_MS +
			 MEASURE_MS)
		why = "for too long";
	else if ((time_ms)op->until < least_end(apron, before) &&
		 !rules_is_closed(apron, pad, (time_ms)op->until))
		why = "for too short a time";
	if (why != NULL)
		story_fail(apron, 10, pad, before->aircraft, "%s is cleared %s",
			before->aircraft->name, why);
}

/* A `vacated` may have the time at which the next aircraft has come. A sensor
 * that cannot identify takes any object for the aircraft. */
void rules_on_presence(struct apron *apron, struct apron_pad *pad,
	const struct apron_aircraft *aircraft, time_ms time)
{
	const struct station_pad *device = pad->device;
	time_ms since = device->changed_at + MEASURE_MS;

	if (aircraft != NULL)
		pad->stayed_at = apron->now;
	if (time < since || latest(device->blind_until,
				    rules_healthy_since(apron, pad->port)) >
				    device->changed_at - MEASURE_MS)
		return;
	if (aircraft != NULL
			? pad->aircraft != aircraft && !device->is_unidentified
			: device->is_occupied)
		story_fail(apron, 9, pad, aircraft,
			"this report contradicts the pad's sensor");
}

/* True if the pad has an aircraft whose landing the port could not measure, and
 * that the ledger lacks. Only a report shows other pilots why they wait. */
static bool has_unknown_aircraft(
	const struct apron *apron, const struct apron_pad *pad)
{
	const struct apron_movement *last =
		&pad->movements[(pad->movement_count - 1) %
				APRON_MOVEMENTS_MAX];

	return pad->aircraft != NULL && last->by_air && !last->is_reported &&
	       last->unmeasured != EXCUSE_NONE && !pad->is_blocked &&
	       !rules_has_occupant(apron, pad);
}

void rules_on_unusable(
	struct apron *apron, const struct apron_pad *pad, bool is_unusable)
{
	const struct station_pad *device = pad->device;
	time_ms faulty = latest(pad->faulty_at,
		latest(device->blind_until, device->refuses_until));
	/* After an outage, its own late `vacated` can look like the staff's. */
	bool is_denied = pad->denied_at > pad->changed_before ||
			 (device->is_occupied &&
				 device->changed_at <
					 rules_healthy_since(apron, pad->port));

	/* A silent sensor has missed that one object has replaced another. */
	is_denied |= device->is_occupied &&
		     pad->denied_at > pad->seen_empty_at &&
		     device->blind_until > pad->denied_at;
	/* Without a sensor, nothing confirms the staff's report before the next
	 * aircraft comes. */
	is_denied |= apron->options->has_missions && device->is_occupied &&
		     pad->denied_at != 0;
	if (!is_steady(apron, pad->port, LIMIT_REASON_MS))
		return;
	if (is_unusable && !is_denied && pad->crate_until == 0 &&
		!has_unknown_aircraft(apron, pad) &&
		apron->now > latest(faulty, pad->troubled_at) + 2 * MEASURE_MS)
		story_fail(apron, APRON_RULE_SERVICE, pad, NULL,
			"the pad is in order, but is reported as unusable");
}

/* Even on a quiet day, a pilot's go-around can overtake the answer to a
 * request, also to another port, and a destination can be taken. */
void rules_on_refusal(struct apron *apron, const struct apron_booking *before,
	uint64_t kind, enum refusal code)
{
	apron->tally.refused++;
	for (size_t i = 0; i < APRON_AIRCRAFT; i++) {
		if (apron->aircraft[i].is_in_emergency &&
			apron->now <
				apron->aircraft[i].overruled_at + SECOND_MS)
			return; /* the two may have crossed */
	}

	if (apron->is_quiet && !apron->options->has_missions &&
		code != REFUSAL_DESTINATION && code != REFUSAL_NONCE &&
		!(kind == OP_CLEAR && code == REFUSAL_NOT_CONTROLLER))
		story_fail(apron, APRON_RULE_SERVICE, before->pad,
			before->aircraft,
			"on a day without trouble, the ledger refuses a "
			"controller's `%s`: %s",
			op_find(kind)->name, refusal_name(code));
}
