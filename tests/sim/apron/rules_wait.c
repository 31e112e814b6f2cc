/* sim/apron/rules_wait.c -- rule 6: nobody waits in the air without knowing
 * why. Also: no pad is held for ever.
 *
 * An aircraft whose pad is usable gets its order within LIMIT_ANSWER_MS. If its
 * pad is not usable, the pilot's list of places shows that within the same
 * time.
 */
#include "rules.h"

#include "ledger.h"
#include "story.h"

bool rules_is_in_order(const struct apron *apron, const struct apron_pad *pad)
{
	const struct station_pad *device = pad->device;

	return pad->stopped_at == 0 && !rules_may_be_stormy(apron, pad->port) &&
	       !rules_is_closed(apron, pad, apron->now + LIMIT_WINDOW_MS) &&
	       apron->now > pad->known_at &&
	       apron->now > latest(device->blind_until, device->refuses_until);
}

bool rules_is_group_quiet(const struct apron *apron,
	const struct apron_pad *pad, const struct apron_aircraft *aircraft)
{
	for (size_t i = 0; i < pad->port->pad_count; i++) {
		const struct apron_pad *other = &pad->port->pads[i];

		if (other->group == pad->group &&
			(other->device->overhead[0] != '\0' ||
				(other->lock.aircraft != NULL &&
					other->lock.aircraft != aircraft)))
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

static bool waits_for(const struct apron *apron,
	const struct apron_booking *landing,
	const struct apron_booking *take_off)
{
	return take_off->movement == MOVEMENT_DEPARTURE &&
	       landing->pad == take_off->pad &&
	       landing->state == RESERVATION_CONFIRMED &&
	       (landing->flags & RECORD_AIRBORNE) != 0 &&
	       (landing->asked != 0 ||
		       landing->start < state_time(apron->state));
}

/* True if another reservation has a right to the group in [start, end).
 * A landing that waits for the pad has none against a take-off there. */
static bool is_booked(const struct apron *apron, const struct apron_pad *pad,
	const struct apron_booking *self, time_ms start, time_ms end)
{
	time_ms gap = pad->port->buffers;

	for (size_t i = 0; i < apron->booking_count; i++) {
		const struct apron_booking *other = &apron->bookings[i];

		if (other != self && other->pad->port == pad->port &&
			other->pad->group == pad->group &&
			!waits_for(apron, other, self) &&
			start < other->end + gap && other->start < end + gap)
			return true;
	}
	return false;
}

static bool is_late(
	const struct apron *apron, const struct apron_booking *landing)
{
	return (landing->flags & RECORD_AIRBORNE) != 0 &&
	       apron->now >= landing->end;
}

/* By rule 8, an emergency gets no order while it holds two other groups. */
static bool holds_too_many(
	const struct apron *apron, const struct apron_booking *landing)
{
	const struct apron_port *port = landing->pad->port;
	size_t count = 0;

	for (size_t i = 0; i < port->pad_count; i++) {
		const struct apron_pad *other = &port->pads[i];

		count += other->group != landing->pad->group &&
			 (apron->now < other->held_until[landing->aircraft
								 ->index] ||
				 other->lock.aircraft == landing->aircraft);
	}
	return count >= 2;
}

/* On its own pad, an aircraft can only renew the lock of a landing. */
static bool is_locked_against(const struct apron_booking *landing)
{
	const struct apron_lock *lock = &landing->pad->lock;

	return lock->aircraft != NULL && !lock->is_arrival;
}

/* Rule 8: an emergency waits only for another one. One whose take-off a port
 * has reported does not wait for a phantom. */
static bool has_rival(
	const struct apron *apron, const struct apron_booking *landing)
{
	const struct apron_pad *pad = landing->pad;
	bool is_seen = landing->aircraft->record.has_left_cleared;

	for (size_t i = 0; i < apron->booking_count; i++) {
		const struct apron_booking *other = &apron->bookings[i];

		if (other != landing && other->pad->port == pad->port &&
			other->pad->group == pad->group &&
			(other->flags & RECORD_EMERGENCY) != 0 &&
			!(is_seen && other->aircraft->is_phantom))
			return true;
	}
	return !is_seen &&
	       rules_find_share(apron, pad, landing->aircraft) != NULL;
}

static bool is_usable(
	const struct apron *apron, const struct apron_booking *landing)
{
	const struct apron_aircraft *aircraft = landing->aircraft;
	const struct apron_pad *pad = landing->pad;
	time_ms now = apron->now;

	if (pad->device->is_occupied || !rules_is_in_order(apron, pad) ||
		!rules_is_group_quiet(apron, pad, aircraft) ||
		is_locked_against(landing))
		return false;
	if ((landing->flags & RECORD_EMERGENCY) != 0)
		return !has_rival(apron, landing) &&
		       !holds_too_many(apron, landing);
	if (landing->start <= now && now + STATION_CLEARANCE_MS < landing->end)
		return !is_booked(apron, pad, landing, now, now);

	/* A request gets the next minutes, if the ledger knows the flight. */
	return landing->start <= now &&
	       (landing->flags & RECORD_AIRBORNE) != 0 &&
	       !is_booked(apron, pad, landing, now, now + LIMIT_WINDOW_MS);
}

/* True if a plain program asks for another pad, or as it did before a
 * go-around. By rules 3 and 7, the ledger must refuse that. */
static bool asks_in_vain(
	const struct apron *apron, const struct apron_booking *landing)
{
	const struct apron_aircraft *aircraft = landing->aircraft;

	return apron->now < aircraft->fixed_until &&
	       (landing->pad != aircraft->flight.to ||
		       ((landing->flags & RECORD_WENT_AROUND) != 0 &&
			       landing->version != aircraft->fixed_version));
}

/* True if the aircraft asks for its landing's pad, and has no order. */
static bool is_waiting(struct apron *apron, const struct apron_booking *landing)
{
	const struct apron_aircraft *aircraft = landing->aircraft;

	if (apron_ordered(apron, landing->pad) == aircraft ||
		aircraft->port != landing->pad->port ||
		apron->now < aircraft->resumes_at ||
		aircraft->record.gone_around_at != 0 ||
		asks_in_vain(apron, landing))
		return false;
	if (is_late(apron, landing))
		return true;
	if (landing->state == RESERVATION_CONTINGENT)
		return (landing->flags & RECORD_AIRBORNE) != 0;

	/* After a take-off without a clearance or a report, the pilot has to go
	 * around. */
	if (aircraft->flight.kind == FLIGHT_PAIR &&
		!aircraft->was_cleared_off &&
		aircraft->record.departed_at == 0 &&
		(landing->flags & RECORD_AIRBORNE) == 0)
		return false;
	return landing->asked != 0;
}

struct downtime rules_request_outage(const struct apron *apron,
	const struct apron_pad *pad, const struct apron_aircraft *aircraft,
	struct downtime outage)
{
	const struct station_pad *device = pad->device;
	const struct apron_pad *from = aircraft->flight.from;
	const time_ms *until = pad->port->station.until;

	/* Over a slow link, the turn to an honest evaluator takes seconds. */
	outage = outage_or(outage, EXCUSE_LINK_SLOW,
		earlier_of(until[STATION_CHEATED], until[STATION_SLOW]));
	outage = outage_or(outage, EXCUSE_TWO_FAULTY_NODES,
		rules_two_faulty_until(pad->port));
	/* The pilot must see the cause for as long as the port reports it. */
	time_ms failed_at = latest(device->blind_until, device->refuses_until);
	if (failed_at !=
		0) /* only a controller that serves watches the recovery */
		failed_at = latest(
			failed_at, rules_healthy_since(apron, pad->port));
	outage = outage_or(outage, EXCUSE_PAD_RECOVERING,
		earlier_of(pad->shown_unusable_at,
			latest(failed_at + LIMIT_USABLE_MS,
				device->changed_at + LIMIT_REPORT_MS)));
	outage = outage_or(outage, EXCUSE_STAFF_REPORT, pad->misreported_until);

	/* Without a report of the take-off, a landing waits until the clearance
	 * to take off has expired. */
	if (from != NULL && apron_is_in_air(aircraft)) {
		struct downtime there = outage_or(
			rules_outage(apron, from->port), EXCUSE_PAD_UNMEASURED,
			from->device->blind_until);

		outage = outage_or(outage, there.excuse,
			earlier_of(there.until, aircraft->unreported_at));
	}
	return outage;
}

static void check_landing(struct apron *apron, struct apron_aircraft *aircraft)
{
	const struct apron_booking *landing =
		ledger_find(apron, &aircraft->flight.landing);

	if (landing == NULL || !is_waiting(apron, landing) ||
		!is_usable(apron, landing)) {
		aircraft->served_at = apron->now;
		return;
	}

	/* Each change of the flight by its people asks anew. */
	time_ms waited = apron->now -
			 latest(aircraft->served_at, aircraft->overruled_at);
	if (waited <= LIMIT_ANSWER_MS)
		return;

	/* A suspended port still lands an aircraft that the ledger has in the
	 * air. */
	const struct apron_port *port = landing->pad->port;
	struct downtime outage =
		rules_request_outage(apron, landing->pad, aircraft,
			(landing->flags & RECORD_AIRBORNE) != 0
				? rules_landing_outage(apron, port)
				: rules_outage(apron, port));
	story_judge(apron, outage_excuse(outage, apron->now - LIMIT_ANSWER_MS),
		aircraft->record.is_belied ||
				(landing->flags & RECORD_EMERGENCY) != 0
			? 8
			: 6,
		landing->pad, aircraft,
		"%s has asked for this pad for %d s, while it was free",
		aircraft->name, (int)(waited / SECOND_MS));
}

/* Return what a pilot who waits for the pad must be told, or NULL. */
static const char *find_cause(
	const struct apron *apron, const struct apron_pad *pad)
{
	if (pad->stopped_at != 0)
		return "is stopped";
	if (rules_is_closed(apron, pad, apron->now))
		return "is closed";
	if (apron->now < pad->device->blind_until)
		return "has no sensor";
	if (apron->now < pad->device->refuses_until)
		return "refuses";
	if (pad->crate_until != 0)
		return "has a crate on it";
	return NULL;
}

void rules_on_list(struct apron *apron, const struct apron_booking *landing,
	bool looks_usable)
{
	const struct apron_pad *pad = landing->pad;
	const char *cause = find_cause(apron, pad);
	time_ms since = latest(latest(pad->fit_at, pad->device->changed_at),
		latest(landing->asked, landing->start));

	if (!looks_usable || cause == NULL || landing->asked == 0 ||
		apron->now <= since + LIMIT_ANSWER_MS)
		return;

	struct downtime outage = outage_or(rules_outage(apron, pad->port),
		EXCUSE_TWO_FAULTY_NODES, rules_two_faulty_until(pad->port));
	/* The port takes the object for that pilot's aircraft, which must be
	 * able to leave. */
	for (size_t i = 0; pad->crate_until != 0 && i < apron->booking_count;
		i++) {
		const struct apron_booking *other = &apron->bookings[i];

		if (other->pad == pad &&
			other->movement == MOVEMENT_DEPARTURE &&
			other->asked != 0)
			outage = outage_or(outage, EXCUSE_FALSE_REQUEST,
				other->asked + LIMIT_REQUEST_MS);
	}
	story_judge(apron, outage_excuse(outage, apron->now - LIMIT_ANSWER_MS),
		6, pad, landing->aircraft,
		"the pad %s, but the pilot of %s sees no cause to wait", cause,
		landing->aircraft->name);
}

/* An aircraft that is ready to leave its pad goes first. The checks know its
 * stay as the one reservation that the ledger has on the pad. */
void rules_on_refused_leave(
	struct apron *apron, const struct apron_booking *take_off)
{
	const struct apron_pad *pad = take_off->pad;
	time_ms gap = pad->port->buffers;
	bool has_stay = false;

	if (rules_is_closed(apron, pad, take_off->end) ||
		take_off->start < apron->now + gap + LIMIT_ANSWER_MS)
		return;
	for (size_t i = 0; i < apron->booking_count; i++) {
		const struct apron_booking *other = &apron->bookings[i];
		bool is_stay = other->aircraft == take_off->aircraft &&
			       other->pad == pad &&
			       other->state == RESERVATION_OCCUPIED;

		has_stay |= is_stay;
		if (!is_stay && !id_equal(&other->id, &take_off->id) &&
			other->start < take_off->end + gap &&
			(other->aircraft == take_off->aircraft ||
				(other->pad->port == pad->port &&
					other->pad->group == pad->group)) &&
			!id_equal(&other->id,
				&take_off->aircraft->flight.landing) &&
			!waits_for(apron, other, take_off))
			return;
	}
	if (has_stay)
		story_fail(apron, 6, pad, take_off->aircraft,
			"%s may not leave before the landing that waits for "
			"its "
			"pad",
			take_off->aircraft->name);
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

static bool is_on_pad(const struct apron_booking *booking)
{
	return booking->state == RESERVATION_OCCUPIED ||
	       booking->state == RESERVATION_OVERSTAY ||
	       (booking->flags & RECORD_ON_PAD) != 0;
}

/* True if the staff's word keeps another aircraft's stay on the pad. No sensor
 * ends that stay: the staff must report the empty pad first. */
static bool has_reported_occupant(const struct apron *apron,
	const struct apron_pad *pad, const struct apron_aircraft *aircraft)
{
	for (size_t i = 0; pad->misreported_at != 0 && i < apron->booking_count;
		i++) {
		const struct apron_booking *booking = &apron->bookings[i];

		if (booking->pad == pad && booking->aircraft != aircraft &&
			is_on_pad(booking))
			return true;
	}
	return false;
}

/* An aircraft on the ground that asks again and again gets its order, unless
 * the ledger refuses it for its destination. The ledger can have taken a slot
 * for any movement for a landing. */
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
		take_off->asked <
			latest(now - 40 * SECOND_MS, aircraft->stands_since) ||
		now < take_off->start || now + 20 * SECOND_MS > take_off->end ||
		now < aircraft->record.excused_at + MINUTE_MS ||
		!rules_is_in_order(apron, pad) ||
		now < pad->held_until[aircraft->index] ||
		pad->lock.aircraft != NULL ||
		has_reported_occupant(apron, pad, aircraft) ||
		!rules_is_group_quiet(apron, pad, aircraft) ||
		is_booked(apron, pad, take_off, now, now))
		aircraft->served_at = now;
	if (now <= aircraft->served_at + LIMIT_ANSWER_MS)
		return;

	struct downtime outage = rules_request_outage(
		apron, pad, aircraft, rules_outage(apron, pad->port));
	const struct apron_booking *landing =
		ledger_find(apron, &aircraft->flight.landing);
	/* A Byzantine node can hide a heartbeat that has reached only two
	 * nodes. */
	if (landing != NULL)
		outage = outage_or(outage, EXCUSE_TWO_FAULTY_NODES,
			earlier_of(landing->pad->port->station
					   .until[STATION_NARROWED],
				pad->port->station.until[STATION_LIED_TO]));

	/* By rule 4, a request counts only if the port has measured the
	 * aircraft on the pad before it. */
	struct downtime unseen = rules_sensor_outage(pad);
	if (unseen.until >= latest(aircraft->stands_since, now - MINUTE_MS))
		outage = outage_or(outage, unseen.excuse,
			take_off->asked <= unseen.until + STATION_SETTLE_MS
				? now
				: take_off->asked);
	story_judge(apron, outage_excuse(outage, now - LIMIT_ANSWER_MS),
		APRON_RULE_SERVICE, pad, aircraft,
		"the request of %s to take off has no answer", aircraft->name);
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

		if (booking->pad == pad && is_on_pad(booking))
			return true;
	}
	return false;
}

/* A take-off's landing stays protected until its port says that the aircraft
 * has not left. While the take-off has its lock, rules_check_lock asks for
 * that. */
bool rules_owes_stay(const struct apron *apron, const struct apron_pad *pad)
{
	if (pad->lock.aircraft != NULL || pad->device->aircraft[0] == '\0')
		return false;

	for (size_t i = 0; i < apron->booking_count; i++) {
		const struct apron_booking *booking = &apron->bookings[i];

		/* An aircraft that has landed here since has not stayed. */
		if (pad->device->by_air &&
			pad->device->changed_at > booking->until)
			continue;
		if (booking->pad == pad && booking->aircraft == pad->aircraft &&
			(booking->flags & RECORD_UNREPORTED) != 0)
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

	if (apron->now < pad->unusable_until)
		pad->shown_unusable_at = apron->now;
	if (pad->lock.aircraft != NULL && !pad->lock.is_arrival &&
		apron->now < pad->lock.until)
		pad->lock.aircraft->unreported_at = apron->now;
	if (pad->misreported_at != 0)
		pad->misreported_until = apron->now;
	if (find_cause(apron, pad) == NULL)
		pad->fit_at = apron->now;

	if (pad->is_shown_stopped || pad->is_shown_closed)
		why = "has been released and open, but not on the ledger";
	else if (pad->aircraft != NULL && rules_owes_stay(apron, pad))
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
	if (why == NULL || !rules_is_in_order(apron, pad))
		pad->free_at = apron->now;
	else if (apron->now >
		 latest(pad->free_at, pad->device->changed_at) + LIMIT_STUCK_MS)
		story_judge(apron,
			outage_excuse(rules_outage(apron, pad->port),
				apron->now - LIMIT_STUCK_MS),
			APRON_RULE_HELD, pad, pad->aircraft,
			"for %d s, the pad %s", LIMIT_STUCK_MS / SECOND_MS,
			why);

	/* No aircraft stays in the air for two emergency windows. */
	if (apron->now < order->until &&
		apron->now > order->since + 2 * EMERGENCY_MS)
		story_fail(apron, APRON_RULE_HELD, pad,
			apron_ordered(apron, pad),
			"the pad has had one order for 30 minutes");
}
