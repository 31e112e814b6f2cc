/* sim/audit/clearances.c -- "A normal movement" and "Which request starts an
 * aircraft": a request is answered as soon as nothing forbids that. */
#include "audit_state.h"

/* ---- `clear` ---- */

static bool is_old_request(
	const struct audit *audit, const struct audit_flight *flight)
{
	const struct perch_reservation *r = flight->r;
	time_ms stands = flight->pad->stands_since - audit->now + audit->clock;

	return audit->clock > r->asked + 2 * MINUTES ||
	       r->asked + 5 * SECONDS < stands;
}

static bool closes_before(
	const struct audit *audit, const struct audit_pad *pad, time_ms until)
{
	for (size_t i = 0; i < pad->ledger->closures_count; i++) {
		if (pad->ledger->closures[i].from < until &&
			audit->clock < pad->ledger->closures[i].until)
			return true;
	}
	return false;
}

/* An aircraft that asks early may still come as planned. */
static time_ms clearance_end(
	const struct audit *audit, const struct audit_flight *flight)
{
	time_ms from =
		flight->booked_start < audit->clock + STATION_CLEARANCE_MS
			? later_time(flight->booked_start, audit->clock)
			: audit->clock;

	return earlier_of(from + STATION_CLEARANCE_MS, flight->r->end);
}

/* Return why the ledger or other traffic keeps a request waiting, or NULL. */
static const char *find_hindrance(
	const struct audit *audit, const struct audit_flight *flight)
{
	const struct audit_view *view = &audit->view;
	const struct perch_reservation *r = flight->r;
	const struct audit_pad *pad = flight->pad;
	bool lands = audit_is_landing(flight);

	if (r->state != PERCH_CONFIRMED || r->asked == 0)
		return "nobody has asked";
	if (!audit->is_synced)
		return "its view is not current";
	if (flight->withdrawn_height > view->table_height)
		return "the request has ended";
	if (audit->clock < r->start || audit->clock + 15 * SECONDS > r->end)
		return "it is too early or too late";
	if (audit_is_barred(audit, pad, NULL) ||
		closes_before(audit, pad, clearance_end(audit, flight)))
		return "the pad is stopped or closed";
	if (pad->journal->count > 0 ||
		(pad->report.is_open && pad->report.tx.kind == CORE_TX_VACATED))
		return "a report about the pad is open";
	if (pad->ledger->blocked && lands)
		return "the pad is blocked";
	if (lands && r->has_pair && !audit_may_fly(audit, flight))
		return "the aircraft has not taken off";
	if (!lands && audit_weather_is_new(audit))
		return "the weather may be a lull";
	if (audit_group_is_cleared(audit, flight) ||
		audit_group_is_contingent(audit, flight) ||
		audit_is_moving(audit, pad, r->aircraft))
		return "another aircraft may use the group";
	return NULL;
}

static bool device_agrees(
	const struct audit *audit, const struct audit_flight *flight)
{
	return flight->pad->state.refusal[0] == '\0' &&
	       flight->refused_at == 0 &&
	       (audit_is_landing(flight)
			       ? audit_shows(audit, flight->pad, PAD_EMPTY)
			       : audit_stands_on(audit, flight->pad,
					 flight->r->aircraft));
}

/* After a restart, the same `clear` brings the proof of the clearance. */
static struct ruling rule_on_proof(
	const struct audit *audit, const struct audit_flight *flight)
{
	if ((flight->permit_height != 0 &&
		    flight->permit_nonce == flight->r->nonce) ||
		!audit->is_synced ||
		audit->clock + 10 * SECONDS >= flight->r->until ||
		audit_is_barred(audit, flight->pad, NULL) ||
		!device_agrees(audit, flight))
		return FORBID("the aircraft is cleared");
	return DEMAND("it lacks the proof of a clearance");
}

static struct ruling rule_on_request(
	const struct audit *audit, const struct audit_flight *flight)
{
	const struct audit_pad *pad = flight->pad;
	const char *hindrance = find_hindrance(audit, flight);
	bool lands = audit_is_landing(flight);

	if (audit_is_cleared(audit, flight))
		return rule_on_proof(audit, flight);
	if (hindrance != NULL)
		return FORBID(hindrance);
	if (!device_agrees(audit, flight) || pad->ledger->unusable[0] != '\0')
		return FORBID("the device does not agree");
	if (pad->state.must_be_ready &&
		(pad->state.ready.is_arrival != lands ||
			!same_name(pad->state.ready.aircraft,
				flight->r->aircraft)))
		return FORBID("the dock is not ready");
	if (!lands && pad->is_undated)
		return ALLOW;
	if (!lands && is_old_request(audit, flight))
		return FORBID("the request is old");
	if (flight->last.tx.nonce == flight->r->nonce &&
		audit->now <
			flight->ruled_at + (audit_weather_is(audit,
						    &flight->last.tx.weather)
							   ? 20
							   : 5) *
						   SECONDS)
		return FORBID("a rule has just refused that");
	return DEMAND("nothing is in the way of a request");
}

/* The nodes' word on a destination counts for a second. */
static bool lacks_verdict(
	const struct audit *audit, const struct audit_flight *flight)
{
	const struct audit_pad *pad = flight->pad;

	return pad->is_asking || audit->now >= pad->answered_at + SECONDS ||
	       pad->asked.nonce != flight->r->nonce ||
	       !same_id(&pad->asked.reservation, &flight->id);
}

static bool asks_to_start(
	const struct audit *audit, const struct audit_flight *flight)
{
	return !audit_is_cleared(audit, flight) && !audit_is_landing(flight);
}

static struct ruling rule_on_clear(
	const struct audit *audit, const struct audit_flight *flight)
{
	if (asks_to_start(audit, flight) &&
		(lacks_verdict(audit, flight) || !flight->pad->may_start))
		return FORBID("its destination may be unable to land it");
	return rule_on_request(audit, flight);
}

static void note_destination(struct audit *audit, struct audit_pad *pad)
{
	const struct port_event *event = audit->event;
	const struct core_action *ask =
		audit_action(audit, pad, ACTION_ASK_DESTINATION);

	if (event->type == PORT_DESTINATION && event->pad == pad->index) {
		pad->is_asking = false;
		pad->answered_at = audit->now;
		pad->may_start = event->verdict.is_known &&
				 event->verdict.state <= READINESS_READY;
	}
	if (ask == NULL)
		return;

	audit_require(audit, pad,
		!pad->is_asking &&
			lacks_verdict(
				audit, audit_find(audit, &ask->tx.reservation)),
		"asks about a destination too often");
	pad->is_asking = true;
	pad->asked = ask->tx;
}

static void on_clear(struct audit *audit, struct audit_flight *flight,
	const struct core_tx *tx)
{
	for (size_t i = 0; i < audit->count && flight->r->asked != 0; i++) {
		const struct audit_flight *other = audit->listed[i];

		if (other->r->asked != 0 &&
			other->r->asked < flight->r->asked &&
			audit_same_group(other->pad, flight->pad) &&
			!other->last.is_open &&
			audit->now >= other->last.again_at)
			audit_require(audit, flight->pad,
				rule_on_clear(audit, other).is != DUE,
				"passes over an older request");
	}

	audit_check_tx(audit, &flight->last, flight->pad, CORE_TX_CLEAR, tx,
		rule_on_clear(audit, flight));
	audit_require(audit, flight->pad,
		tx->until == clearance_end(audit, flight),
		"gives a clearance a wrong end");
	audit_on_weather_sent(audit, &tx->weather);
	flight->ruled_at = 0;
}

/* An unanswered request would make a no-show free. */
static void check_absence(struct audit *audit, struct audit_flight *flight)
{
	struct audit_pad *pad = flight->pad;
	const struct core_tx *tx =
		audit_submitted(audit, CORE_TX_VACATED, pad, flight);
	struct ruling ruling = FORBID("no request needs that answer");

	if (pad->occupant != NULL)
		return;
	if (flight->r->terms_count > 0 &&
		flight->absent_asked != flight->r->asked &&
		!audit_is_landing(flight) &&
		audit_shows(audit, pad, PAD_EMPTY) &&
		pad->state.refusal[0] == '\0' && !pad->ledger->blocked &&
		!flight->last.is_open && find_hindrance(audit, flight) == NULL)
		ruling =
			pad->has_order
				? ALLOW
				: DEMAND("an absent aircraft asks to take off");

	audit_check_tx(audit, &pad->report, pad, CORE_TX_VACATED, tx, ruling);
	if (tx == NULL)
		return;
	audit_require(audit, pad, tx->time == pad->state.measured,
		"reports a time that it has not measured");
	flight->absent_asked = flight->r->asked;
}

/* ---- `prepare` ---- */

static bool is_asking(
	const struct audit *audit, const struct perch_reservation *r)
{
	if (r->state == PERCH_CLEARED)
		return audit->clock < r->until;
	return r->state == PERCH_CONFIRMED && r->asked != 0 &&
	       r->start <= audit->clock;
}

/* A dock prepares for one reservation at a time, from a minute before it. */
static struct ruling rule_on_prepare(
	const struct audit *audit, const struct audit_flight *flight)
{
	const struct perch_reservation *r = flight->r;
	const struct audit_pad *pad = flight->pad;
	bool lands = audit_is_landing(flight);

	if ((r->state != PERCH_CONFIRMED &&
		    !audit_needs_no_clearance(audit, flight)) ||
		(r->flags & PERCH_ON_PAD) != 0 ||
		audit->clock < r->start - MINUTES || audit->clock >= r->end ||
		r->movement == PERCH_ANY ||
		(lands && r->has_pair && !audit_may_fly(audit, flight)))
		return FORBID("no movement is due");
	if (audit->now < flight->prepared_at + 2 * SECONDS)
		return FORBID("it has just sent that");
	if (pad->ledger->unusable[0] != '\0' || pad->refused_since != 0 ||
		audit_is_barred(audit, pad, flight))
		return FORBID("the pad is not in service");
	if (!audit_shows(audit, pad, PAD_EMPTY) &&
		(lands || !(audit_stands_on(audit, pad, r->aircraft) ||
				  audit_stands_on(audit, pad, ""))))
		return FORBID("the pad is not free");

	for (size_t i = 0; i < audit->count; i++) {
		const struct perch_reservation *other = audit->listed[i]->r;
		bool is_earlier = other->start < r->start;

		/* A landing that waits comes before a take-off. */
		if (!lands && other->movement == PERCH_ARRIVAL)
			is_earlier |= is_asking(audit, other);
		if (lands && other->movement == PERCH_DEPARTURE)
			is_earlier &= !is_asking(audit, r);
		if (audit->listed[i]->pad == pad && is_earlier &&
			audit->clock < other->end &&
			(pad->state.is == PAD_EMPTY ||
				other->movement != PERCH_ARRIVAL) &&
			(other->state == PERCH_CONFIRMED ||
				other->state == PERCH_CLEARED))
			return FORBID("another reservation comes first");
	}
	return audit_may_have_stayed(audit, flight)
		       ? ALLOW
		       : DEMAND("a movement is due");
}

static void check_prepare(struct audit *audit, struct audit_flight *flight)
{
	bool is_sent = false;

	for (size_t i = 0; i < audit->actions->core.count; i++) {
		const struct core_action *action =
			&audit->actions->core.items[i];

		is_sent |= action->type == ACTION_PREPARE &&
			   action->pad == flight->pad->index &&
			   action->movement.until == flight->r->end &&
			   same_name(action->movement.aircraft,
				   flight->r->aircraft);
	}
	audit_compare(audit, flight->pad, "prepare", is_sent,
		rule_on_prepare(audit, flight));
	if (is_sent)
		flight->prepared_at = audit->now;
}

void audit_clearances(struct audit *audit)
{
	for (size_t i = 0; i < audit->pad_count; i++)
		note_destination(audit, &audit->pads[i]);

	for (size_t i = 0; i < audit->count; i++) {
		struct audit_flight *flight = audit->listed[i];

		/* An early request moves only the start. */
		if ((flight->r->flags & PERCH_AIRBORNE) == 0 ||
			flight->r->end != flight->booked_end) {
			flight->booked_start = flight->r->start;
			flight->booked_end = flight->r->end;
		}
		if (audit->station->has_docks)
			check_prepare(audit, flight);
	}

	for (size_t i = 0; i < audit->count && audit->actions->core.count > 0;
		i++) {
		const struct core_tx *tx = audit_submitted(
			audit, CORE_TX_CLEAR, NULL, audit->listed[i]);

		if (tx != NULL)
			on_clear(audit, audit->listed[i], tx);
	}
	for (size_t i = 0; i < audit->count; i++) {
		struct audit_flight *flight = audit->listed[i];

		if (flight->r->asked == 0 && flight->r->state != PERCH_CLEARED)
			continue;
		check_absence(audit, flight);
		if (asks_to_start(audit, flight) && !flight->last.is_open &&
			lacks_verdict(audit, flight) && !flight->pad->is_asking)
			audit_require(audit, flight->pad,
				rule_on_request(audit, flight).is != DUE,
				"does not ask about a destination");
		audit_check_tx(audit, &flight->last, flight->pad, CORE_TX_CLEAR,
			NULL, rule_on_clear(audit, flight));
	}
}
