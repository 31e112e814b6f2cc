/* sim/apron/rules_wait.c -- rule 6: nobody waits in the air beside a free pad.
 * Also: no pad is held for ever.
 *
 * The rule is broken if one pad has been usable for an aircraft all the time
 * for WAIT_MS, and the aircraft has got neither an order nor another pad.
 */
#include "rules.h"

#include "ledger.h"
#include "story.h"

enum {
	WAIT_MS = MINUTE_MS,
	ANSWER_MS = 10 * SECOND_MS, /* to a request, if all is well */
	WINDOW_MS = 6 * MINUTE_MS,  /* a port needs room for a new window */
	/* A device that has failed again and again stays reported for 96 s. */
	HELD_MS = 150 * SECOND_MS,
};

/* True if nothing in the world keeps an aircraft off the pad itself. */
static bool is_in_order(const struct apron *apron, const struct apron_pad *pad)
{
	const struct station_pad *device = pad->device;

	return pad->stopped_at == 0 && !rules_may_be_stormy(apron, pad->port) &&
	       !rules_is_closed(apron, pad, apron->now + WINDOW_MS) &&
	       apron->now >
		       latest(device->blind_until, device->refuses_until) &&
	       apron->now > rules_healthy_since(apron, pad->port);
}

bool rules_is_group_quiet(const struct apron *apron,
	const struct apron_pad *pad, const struct apron_aircraft *aircraft)
{
	for (size_t i = 0; i < pad->port->pad_count; i++) {
		const struct apron_pad *other = &pad->port->pads[i];

		if (other->group == pad->group &&
			other->device->overhead[0] != '\0')
			return false;
		for (size_t k = 0;
			other->group == pad->group && k < APRON_AIRCRAFT; k++) {
			if (k != aircraft->index &&
				apron->now < other->held_until[k])
				return false;
		}
	}
	return true;
}

/* True if another reservation has a right to the group in [start, end). An
 * emergency has none once its own port has reported it on the ground elsewhere.
 */
static bool is_booked(const struct apron *apron, const struct apron_pad *pad,
	const struct apron_booking *self, time_ms start, time_ms end)
{
	time_ms gap = pad->port->buffers;

	for (size_t i = 0; i < apron->booking_count; i++) {
		const struct apron_booking *other = &apron->bookings[i];
		bool is_refuted = other->state == RESERVATION_CONTINGENT &&
				  other->aircraft->record.stayed_at != 0 &&
				  other->aircraft->pad != other->pad;

		if (other != self && other->pad->port == pad->port &&
			other->pad->group == pad->group && !is_refuted &&
			start < other->end + gap && other->start < end + gap)
			return true;
	}
	return false;
}

bool rules_is_kept(const struct apron *apron, const struct apron_pad *pad,
	const struct apron_aircraft *aircraft)
{
	for (size_t k = 0; k < APRON_AIRCRAFT; k++) {
		if (k != aircraft->index && apron->now < pad->kept_until[k] &&
			pad->kept_from[k] < apron->now + STATION_CLEARANCE_MS)
			return true;
	}
	return false;
}

static bool is_usable(const struct apron *apron, const struct apron_pad *pad,
	const struct apron_booking *landing)
{
	const struct apron_aircraft *aircraft = landing->aircraft;
	time_ms now = apron->now;

	if (pad->device->is_occupied || !is_in_order(apron, pad) ||
		!rules_is_group_quiet(apron, pad, aircraft) ||
		rules_is_kept(apron, pad, aircraft))
		return false;
	if (pad == landing->pad && landing->start <= now &&
		now + WAIT_MS < landing->end &&
		(landing->state == RESERVATION_CONFIRMED ||
			aircraft->record.has_emergency))
		return !is_booked(apron, pad, landing, now, now);

	/* A port can move only an aircraft that the ledger has in the air. */
	if ((landing->flags & RECORD_AIRBORNE) == 0 ||
		now < pad->unusable_until)
		return false;
	if (pad->port == landing->pad->port)
		return !is_booked(apron, pad, landing, now, now + WINDOW_MS);

	/* A movement on the own approach ends sooner than a diversion. */
	if (now < aircraft->served_at + 2 * MINUTE_MS &&
		!rules_is_group_quiet(apron, landing->pad, aircraft))
		return false;

	/* The ledger gives the alternate the same window, or a long one from
	 * now on. A next leg can keep the aircraft from taking it. */
	time_ms end = latest(landing->end, now + EMERGENCY_MS);
	return aircraft->next.kind == FLIGHT_NONE &&
	       !rules_is_closed(apron, pad, end) &&
	       !is_booked(apron, pad, landing,
		       landing->start < now ? landing->start : now, end);
}

/* True if the aircraft has asked to land, or cannot ask. An aircraft that comes
 * before its booked window waits for that. After a go-around, only its pilot
 * can lift the stop: in a contingent window that the port had to assign
 * before protocol version 3, with an emergency. */
static bool is_waiting(struct apron *apron, const struct apron_booking *landing)
{
	const struct apron_aircraft *aircraft = landing->aircraft;
	const struct apron_port *port = landing->pad->port;

	for (size_t i = 0; i < port->pad_count; i++) {
		if (apron_ordered(apron, &port->pads[i]) == aircraft)
			return false;
	}
	if (aircraft->port != port || apron->now < aircraft->flight.lands_at ||
		apron->now < rules_healthy_since(apron, port))
		return false;
	if (apron->protocol < 3 && aircraft->record.gone_around_at != 0 &&
		aircraft->record.is_assigned &&
		(aircraft->next.kind != FLIGHT_NONE ||
			landing->state == RESERVATION_CONTINGENT))
		return false;
	/* The port of departure has a minute to report that it has stayed. */
	if (landing->state == RESERVATION_CONTINGENT && landing->nonce == 0 &&
		!aircraft->record.has_emergency &&
		apron->now < landing->end + MINUTE_MS &&
		ledger_find(apron, &aircraft->flight.take_off) != NULL)
		return false;
	return landing->state == RESERVATION_CONTINGENT
		       ? (landing->flags & RECORD_AIRBORNE) != 0
		       : landing->asked != 0;
}

/* True if nothing has gone wrong with this open request, on its pad, or at the
 * port that must report the take-off. */
static bool is_plain(
	const struct apron *apron, const struct apron_booking *booking)
{
	const struct apron_pad *pad = booking->pad;
	time_ms troubled = latest(latest(pad->faulty_at, pad->unusable_until),
		booking->aircraft->overruled_at);

	const struct apron_pad *from = booking->aircraft->flight.from;

	return apron->now >
		       latest(booking->start, booking->asked) + ANSWER_MS &&
	       apron->now > latest(from->device->blind_until,
				    rules_healthy_since(apron, from->port)) +
				    ANSWER_MS &&
	       apron->now + 30 * SECOND_MS < booking->end &&
	       apron->now > latest(troubled,
				    pad->port->station.until[STATION_LIED_TO]) +
				    2 * MINUTE_MS &&
	       apron->now > pad->device->changed_at + ANSWER_MS &&
	       !pad->is_blocked && !rules_has_occupant(apron, pad);
}

static void check_pad(struct apron *apron, struct apron_pad *pad,
	const struct apron_booking *landing)
{
	const struct apron_aircraft *aircraft = landing->aircraft;
	time_ms *unusable_at = &pad->unusable_at[aircraft->index];

	if (!is_usable(apron, pad, landing))
		*unusable_at = apron->now;
	if (apron->now > latest(*unusable_at, aircraft->served_at) + WAIT_MS)
		story_fail(apron, aircraft->record.is_belied ? 8 : 6, pad,
			aircraft,
			"%s has waited in the air for 60 s, while this pad was "
			"free",
			aircraft->name);
	if (pad == landing->pad && landing->state == RESERVATION_CONFIRMED &&
		is_plain(apron, landing) &&
		apron->now >
			latest(*unusable_at, aircraft->served_at) + ANSWER_MS)
		story_fail(apron, APRON_RULE_SERVICE, pad, aircraft,
			"the request of %s to land has no answer",
			aircraft->name);
}

static void check_landing(struct apron *apron, struct apron_aircraft *aircraft)
{
	const struct apron_booking *landing =
		ledger_find(apron, &aircraft->flight.landing);

	/* Another pad is an offer. So is a window in which the pilot can ask.
	 */
	if (landing == NULL || !is_waiting(apron, landing) ||
		landing->pad != aircraft->offered) {
		aircraft->served_at = apron->now;
		aircraft->offered = landing != NULL ? landing->pad : NULL;
		return;
	}

	for (size_t i = 0; i < aircraft->port->pad_count; i++)
		check_pad(apron, &aircraft->port->pads[i], landing);
	if (landing->alternate != NULL &&
		landing->alternate->port != aircraft->port)
		check_pad(apron, landing->alternate, landing);
}

static bool may_meet_storm(
	const struct apron *apron, const struct apron_aircraft *aircraft)
{
	const struct apron_booking *landing =
		ledger_find(apron, &aircraft->flight.landing);

	return landing != NULL &&
	       (rules_may_be_stormy(apron, landing->pad->port) ||
		       (landing->alternate != NULL &&
			       rules_may_be_stormy(
				       apron, landing->alternate->port)));
}

static bool may_be_unready(
	const struct apron *apron, const struct apron_port *port)
{
	time_ms since = APRON_NEVER;

	for (size_t i = 0; i < port->pad_count; i++) {
		const struct apron_pad *pad = &port->pads[i];

		since = earlier_of(
			since, latest(pad->known_at,
				       latest(pad->device->blind_until,
					       pad->device->refuses_until)));
	}
	return apron->now < latest(since, rules_healthy_since(apron, port));
}

/* The ledger may take any later slot of the aircraft for its landing. */
static bool may_lack_destination(
	const struct apron *apron, const struct apron_aircraft *aircraft)
{
	for (size_t i = 0; i < apron->booking_count; i++) {
		const struct apron_booking *booking = &apron->bookings[i];

		if (booking->aircraft == aircraft &&
			may_be_unready(apron, booking->pad->port) &&
			(aircraft->pad == NULL ||
				booking->pad->port != aircraft->pad->port))
			return true;
	}
	return false;
}

/* An aircraft on the ground that asks again and again gets its order, unless
 * the ledger refuses it for its destination. In protocol version 1, its own
 * incursion or abort keeps it on the pad. The ledger can have taken a slot for
 * any movement for a landing. */
static void check_take_off(struct apron *apron, struct apron_aircraft *aircraft)
{
	const struct apron_booking *take_off =
		ledger_find(apron, &aircraft->flight.take_off);
	const struct apron_pad *pad = aircraft->pad;
	time_ms now = apron->now;

	if (may_meet_storm(apron, aircraft) ||
		may_lack_destination(apron, aircraft))
		aircraft->record.excused_at = now;
	if (take_off == NULL || take_off->pad != pad ||
		take_off->state != RESERVATION_CONFIRMED ||
		take_off->movement == MOVEMENT_ARRIVAL ||
		take_off->asked < now - 40 * SECOND_MS ||
		now < take_off->start || now + 20 * SECOND_MS > take_off->end ||
		now < aircraft->record.excused_at + WAIT_MS ||
		now < pad->unusable_until || !is_in_order(apron, pad) ||
		(pad->is_blocked && apron->protocol < 2) ||
		now < pad->held_until[aircraft->index] ||
		!rules_is_group_quiet(apron, pad, aircraft) ||
		is_booked(apron, pad, take_off, now, now))
		aircraft->served_at = now;
	else if (now > aircraft->served_at + WAIT_MS + 20 * SECOND_MS)
		story_fail(apron, APRON_RULE_HELD, pad, aircraft,
			"%s has asked to take off for 80 s, and nothing was in "
			"its way",
			aircraft->name);
	else if (now > aircraft->served_at + ANSWER_MS &&
		 take_off->asked >
			 latest(aircraft->stands_since,
				 rules_healthy_since(apron, pad->port)) +
				 (apron->has_late_mail ? MINUTE_MS : 0) &&
		 is_plain(apron, take_off))
		story_fail(apron, APRON_RULE_SERVICE, pad, aircraft,
			"the request of %s to take off has no answer",
			aircraft->name);
}

void rules_check_wait(struct apron *apron, struct apron_aircraft *aircraft)
{
	if (aircraft->phase == PHASE_WAITING)
		check_landing(apron, aircraft);
	else if (aircraft->phase == PHASE_READY && aircraft->pad != NULL)
		check_take_off(apron, aircraft);
	else
		aircraft->served_at = apron->now;
}

bool rules_has_occupant(const struct apron *apron, const struct apron_pad *pad)
{
	for (size_t i = 0; i < apron->booking_count; i++) {
		const struct apron_booking *booking = &apron->bookings[i];

		if (booking->pad == pad &&
			(booking->state == RESERVATION_OCCUPIED ||
				booking->state == RESERVATION_OVERSTAY ||
				(booking->flags & RECORD_ON_PAD) != 0))
			return true;
	}
	return false;
}

/* An emergency on the ground holds its pad elsewhere until `stayed`. A
 * restarted controller that has no record of the clearance assumes the longest
 * one. */
bool rules_owes_stay(const struct apron *apron, const struct apron_pad *pad)
{
	for (size_t i = 0; i < apron->booking_count; i++) {
		const struct apron_booking *booking = &apron->bookings[i];

		/* An aircraft that has landed here since has not stayed. */
		if (pad->device->by_air &&
			pad->device->changed_at > booking->until)
			continue;
		if (booking->pad == pad && booking->aircraft == pad->aircraft &&
			(booking->flags & RECORD_UNREPORTED) != 0 &&
			apron->now >
				booking->until +
					(pad->port->awake_at > booking->until -
									STATION_CLEARANCE_MS
							? CLEARANCE_MS_MAX
							: 0) &&
			apron->now > pad->device->order.until)
			return true;
	}
	return false;
}

void rules_check_held(struct apron *apron, struct apron_pad *pad)
{
	const struct station_order *order = &pad->device->order;
	const char *why = NULL;

	/* Only a sensor can show that an ordered movement is over, and only to
	 * a controller that runs. */
	time_ms unseen = latest(pad->device->blind_until, pad->port->awake_at);
	for (size_t k = 0; apron->now <= unseen && k < APRON_AIRCRAFT; k++) {
		if (pad->held_until[k] >= apron->now - STATION_SETTLE_MS)
			pad->held_until[k] = latest(
				pad->held_until[k], unseen + STATION_SETTLE_MS);
	}

	if (pad->aircraft != NULL && rules_owes_stay(apron, pad))
		why = "has had no report that its aircraft has stayed";
	else if (pad->device->is_occupied)
		why = NULL;
	else if (pad->is_blocked || rules_has_occupant(apron, pad))
		why = "has been empty, but not free on the ledger";
	else if (apron->now < pad->unusable_until)
		why = "has been in order, but reported as unusable";

	/* A clearance can begin and end between two checks. */
	if (pad->aircraft != NULL)
		pad->free_at = latest(
			pad->free_at, pad->aircraft->record.answered_time);
	if (why == NULL || !is_in_order(apron, pad))
		pad->free_at = apron->now;
	else if (apron->now >
		 latest(pad->free_at, pad->device->changed_at) + HELD_MS)
		story_fail(apron, APRON_RULE_HELD, pad, pad->aircraft,
			"for %d s, the pad %s", HELD_MS / SECOND_MS, why);

	/* No aircraft stays in the air for two emergency windows. */
	if (apron->now < order->until &&
		apron->now > order->since + 2 * EMERGENCY_MS)
		story_fail(apron, APRON_RULE_HELD, pad,
			apron_ordered(apron, pad),
			"the pad has had one order for 30 minutes");
}
