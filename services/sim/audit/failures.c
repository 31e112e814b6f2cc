/* sim/audit/failures.c -- "When a pad fails": which clearance is
 * withdrawn, and when a pad is reported as unusable. */
#include "audit_state.h"

static bool is_awaited(
	const struct audit *audit, const struct audit_flight *flight)
{
	const struct perch_reservation *r = flight->r;

	return audit_is_cleared(audit, flight) ||
	       (r->state == PERCH_CONFIRMED && r->asked != 0 &&
		       r->start <= audit->clock && audit->clock < r->end);
}

/* True if a reservation is cleared here, or waits for that. */
static bool has_waiting(
	const struct audit *audit, const struct audit_pad *pad, bool to_land)
{
	for (size_t i = 0; i < audit->count; i++) {
		const struct audit_flight *flight = audit->listed[i];

		if (flight->pad == pad &&
			(!to_land || audit_is_landing(flight) ||
				audit_was_unheard(audit, pad,
					flight->r->aircraft, INT64_MAX)) &&
			is_awaited(audit, flight))
			return true;
	}
	return false;
}

static bool is_near(
	const struct audit *audit, const struct audit_flight *flight)
{
	return flight->r->start <= audit->clock + MINUTES &&
	       audit->clock < flight->r->end;
}

/* True if the pad may be silent only because its aircraft is switched off, and
 * nobody needs it. */
static bool may_sleep(const struct audit *audit, const struct audit_pad *pad)
{
	bool has_aircraft =
		pad->occupant != NULL || pad->state.aircraft[0] != '\0';

	for (size_t i = 0; i < audit->count; i++) {
		const struct audit_flight *flight = audit->listed[i];
		const struct perch_reservation *r = flight->r;

		if (flight->pad != pad || flight == pad->occupant ||
			!is_near(audit, flight))
			continue;
		if (r->movement == PERCH_ARRIVAL || is_awaited(audit, flight) ||
			(r->movement == PERCH_ANY &&
				!same_name(r->aircraft, pad->state.aircraft)))
			return false;
		has_aircraft = true;
	}
	return has_aircraft && pad->state.refusal[0] == '\0';
}

/* ---- withdrawals ---- */

static struct ruling rule_on_withdrawal(
	const struct audit *audit, const struct audit_flight *flight)
{
	const struct audit_pad *pad = flight->pad;
	bool lands = flight->r->movement == PERCH_ARRIVAL;
	const char *danger = audit_danger(audit, flight, lands);
	time_ms measured_at = pad->state.measured - audit->clock + audit->now;

	if (lands ? audit_has_landed(audit, flight->r->aircraft)
		  : audit_has_measured(pad, false, NULL))
		return FORBID("the report of the movement needs the clearance");
	if (pad->unknown_since != 0 && (!lands || may_sleep(audit, pad)))
		return FORBID("the aircraft may have used its clearance");
	if (danger != NULL)
		return DEMAND(danger);
	if (flight->refused_at != 0 && pad->state.is == PAD_OCCUPIED &&
		measured_at >= flight->refused_at + 6 * SECONDS)
		return DEMAND("the device has refused the take-off");

	if (lands && (pad->broken_off_at != 0 || pad->refused_since != 0))
		return ALLOW;

	/* Rule 10 checks that a clearance without an order ends. */
	bool is_unused =
		lands ? pad->state.is == PAD_EMPTY
		      : audit_stands_on(audit, pad, flight->r->aircraft);
	if (is_unused && audit->is_synced &&
		audit->clock + 10 * SECONDS < flight->r->until &&
		audit->now >= flight->ordered_at + 10 * SECONDS)
		return ALLOW;
	return FORBID("the clearance is in order");
}

static void check_clearance(struct audit *audit, struct audit_flight *flight)
{
	const struct perch_reservation *r = flight->r;
	const struct audit_pad *pad = flight->pad;
	bool is_cleared = audit_is_cleared(audit, flight);

	if (pad->unknown_since == 0 &&
		(!is_cleared || r->movement != PERCH_DEPARTURE))
		flight->refused_at = 0;
	else if (pad->unknown_since == 0 && pad->refused_since != 0 &&
		 flight->refused_at == 0)
		flight->refused_at = audit->now;
	if (!is_cleared) {
		flight->ordered_at = audit->now;
		return;
	}

	audit_check_tx(audit, &flight->last, pad, CORE_TX_REVOKE,
		audit_submitted(audit, CORE_TX_REVOKE, pad, flight),
		rule_on_withdrawal(audit, flight));
}

/* An emergency holds no pad while its aircraft is on the ground elsewhere. */
static struct ruling rule_on_false_emergency(
	const struct audit *audit, const struct audit_flight *flight)
{
	const struct perch_reservation *r = flight->r;

	if (r->state != PERCH_CONTINGENT || (r->flags & PERCH_AIRBORNE) == 0 ||
		audit->clock + 10 * SECONDS >= r->end)
		return FORBID("the reservation holds no pad");
	if (!audit->is_synced ||
		flight->withdrawn_height > audit->view.table_height)
		return FORBID("its timetable is old");
	if (audit_has_landed(audit, r->aircraft) ||
		(audit_stands_on(audit, flight->pad, r->aircraft) &&
			!flight->pad->ledger->blocked))
		return FORBID("the report of the landing needs the window");
	if (audit_is_down(audit, flight))
		return DEMAND("the aircraft is on the ground");
	return audit_may_have_stayed(audit, flight)
		       ? ALLOW
		       : FORBID("the aircraft may be in the air");
}

void audit_false_emergency(struct audit *audit, struct audit_flight *flight)
{
	if (!audit_is_cleared(audit, flight))
		audit_check_tx(audit, &flight->last, flight->pad,
			CORE_TX_REVOKE,
			audit_submitted(audit, CORE_TX_REVOKE, NULL, flight),
			rule_on_false_emergency(audit, flight));
}

/* ---- reports ---- */

/* The staff may have reported a pad as empty on which the device sees
 * something. */
static bool is_denied(const struct audit *audit, struct audit_pad *pad)
{
	bool is_taken = pad->occupant != NULL || pad->ledger->blocked;

	if (pad->state.is == PAD_EMPTY || pad->journal->count > 0 ||
		pad->report.is_open)
		return false;
	pad->had_stay |=
		is_taken && audit->is_synced &&
		(!pad->was_empty ||
			(pad->unknown_since != 0 &&
				audit->now >=
					pad->unknown_since + 5 * SECONDS)) &&
		(pad->occupant == NULL || pad->state.aircraft[0] == '\0' ||
			same_name(pad->occupant->r->aircraft,
				pad->state.aircraft));
	if (is_taken || !pad->had_stay || pad->state.is != PAD_OCCUPIED ||
		(pad->state.by_air && !pad->journal->is_landing_recorded))
		return false;

	for (size_t i = 0; i < audit->count; i++) {
		const struct perch_reservation *r = audit->listed[i]->r;

		if (audit->listed[i]->pad == pad &&
			r->movement != PERCH_ARRIVAL &&
			is_near(audit, audit->listed[i]) &&
			(r->state == PERCH_CONFIRMED ||
				r->state == PERCH_CLEARED) &&
			(pad->state.aircraft[0] == '\0' ||
				same_name(r->aircraft, pad->state.aircraft)))
			return false;
	}
	return true;
}

/* True if the pad is unknown only because the aircraft that may use it is
 * silent. */
static bool moves_unheard(
	const struct audit *audit, const struct audit_pad *pad)
{
	const struct core_pad *own = &audit->core->pads[pad->index];

	for (size_t i = 0; i < audit->count; i++) {
		const struct audit_flight *flight = audit->listed[i];

		if (flight->pad == pad && audit_is_cleared(audit, flight))
			return audit_danger(audit, flight,
				       flight->r->movement == PERCH_ARRIVAL) ==
			       NULL;
	}
	return own->has_order &&
	       audit_was_unheard(audit, pad, own->order.aircraft, 5 * SECONDS);
}

/* The pilot of a waiting landing may have to learn of a crate. */
static bool may_hide_object(const struct audit_pad *pad)
{
	return pad->state.is == PAD_OCCUPIED &&
	       pad->state.aircraft[0] == '\0' && pad->occupant == NULL;
}

/* Return how the reason of the pad's report begins, or NULL if none is due. */
static const char *find_trouble(
	const struct audit *audit, struct audit_pad *pad)
{
	const char *denial = is_denied(audit, pad) ? "reported as empty" : NULL;

	if (pad->unknown_since != 0) {
		if (audit->now < pad->unknown_since + 5 * SECONDS ||
			may_sleep(audit, pad) || moves_unheard(audit, pad))
			return denial;
		return pad->state.refusal[0] != '\0' ? STATION_REFUSAL
						     : "state unknown";
	}

	if (pad->refused_since != 0 &&
		(audit->now >= pad->refused_since + 5 * SECONDS ||
			has_waiting(audit, pad, false)))
		return STATION_REFUSAL;
	for (size_t i = 0; i < audit->count; i++) {
		if (audit->listed[i]->pad == pad &&
			audit->listed[i]->refused_at != 0)
			return STATION_REFUSAL;
	}
	return denial;
}

static bool begins_with(const char *text, const char *start)
{
	return strncmp(text, start, strlen(start)) == 0;
}

static struct ruling rule_on_unusable(const struct audit *audit,
	const struct audit_pad *pad, const char *trouble)
{
	const char *reported = pad->ledger->unusable;

	if (trouble == NULL)
		return may_hide_object(pad) ? ALLOW
					    : FORBID("the pad is in order");
	if (reported[0] == '\0')
		return DEMAND("the pad has failed");
	if (audit->now >= pad->outage.signed_at + MINUTES &&
		(!begins_with(reported, trouble) ||
			pad->ledger->unusable_until <
				audit->clock + 5 * MINUTES))
		return DEMAND("the ledger's report is old");
	return FORBID("the ledger has that report");
}

static struct ruling rule_on_usable(
	const struct audit *audit, const struct audit_pad *pad)
{
	if (pad->ledger->unusable[0] == '\0')
		return FORBID("the pad is not reported");
	if (pad->may_be_reported)
		return ALLOW;

	time_ms doublings = has_waiting(audit, pad, true)
				    ? 0
				    : earlier_of(pad->relapses, 5);
	return audit->now < pad->troubled_at + (3 * SECONDS << doublings)
		       ? FORBID("the pad has only just recovered")
		       : DEMAND("the pad has recovered");
}

/* A fault within 10 minutes of the last one doubles the time to recover. */
static void count_relapses(const struct audit *audit, struct audit_pad *pad)
{
	if (pad->outage.tx.kind == CORE_TX_USABLE) {
		pad->usable_at = audit->now;
	} else if (pad->usable_at != 0) {
		pad->relapses = audit->now < pad->usable_at + 10 * MINUTES
					? pad->relapses + 1
					: 0;
		pad->usable_at = 0;
	}
}

static void check_report(struct audit *audit, struct audit_pad *pad,
	enum core_tx_kind kind, struct ruling ruling)
{
	time_ms age = audit->now - pad->outage.signed_at;

	if (!audit->is_synced)
		ruling = FORBID("its timetable may be old");
	else if (age < SECONDS)
		ruling = FORBID("it has just reported the pad");
	else if (ruling.is == DUE &&
		 age < SECONDS << earlier_of(pad->outage.refusals, 5))
		ruling = ALLOW;
	audit_check_tx(audit, &pad->outage, pad, kind,
		audit_submitted(audit, kind, pad, NULL), ruling);
}

void audit_failures(struct audit *audit, struct audit_pad *pad)
{
	bool is_known = pad->state.is != PAD_UNKNOWN &&
			audit->clock < pad->state.measured + 5 * SECONDS;

	if (is_known || pad->unknown_since == 0)
		pad->unknown_since = is_known ? 0 : audit->now;
	if (pad->state.refusal[0] == '\0')
		pad->refused_since = 0;
	else if (pad->refused_since == 0 && is_known)
		pad->refused_since = audit->now;
	for (size_t i = 0; i < audit->count; i++) {
		if (audit->listed[i]->pad == pad)
			check_clearance(audit, audit->listed[i]);
	}

	const char *trouble = find_trouble(audit, pad);
	pad->may_be_reported =
		may_hide_object(pad) ||
		(pad->may_be_reported && (pad->ledger->unusable[0] != '\0' ||
						 pad->outage.is_open));
	if (audit->answered == &pad->outage && !pad->outage.is_refused)
		count_relapses(audit, pad);
	if (trouble != NULL || !is_known || pad->refused_since != 0)
		pad->troubled_at = audit->now;
	if (trouble == NULL && pad->ledger->unusable[0] == '\0' &&
		audit->actions->core.count == 0)
		return;

	const struct core_tx *tx =
		audit_submitted(audit, CORE_TX_UNUSABLE, pad, NULL);
	check_report(audit, pad, CORE_TX_UNUSABLE,
		rule_on_unusable(audit, pad, trouble));
	check_report(audit, pad, CORE_TX_USABLE, rule_on_usable(audit, pad));
	if (tx != NULL && trouble != NULL)
		audit_require(audit, pad,
			begins_with(tx->state.refusal, trouble),
			"reports a wrong reason");
}
