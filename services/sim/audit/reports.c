/* sim/audit/reports.c -- "Restarts" and "A take-off that nobody has seen": the
 * ledger learns at once what the device measures, and nothing else. */
#include "audit_state.h"

/* Return the aircraft's reservation on this pad that has a flag, or NULL. */
static struct audit_flight *find_flagged(const struct audit *audit,
	const struct audit_pad *pad, const char *aircraft, unsigned flag)
{
	for (size_t i = 0; i < audit->count; i++) {
		struct audit_flight *flight = audit->listed[i];

		if (flight->pad == pad && (flight->r->flags & flag) != 0 &&
			same_name(flight->r->aircraft, aircraft))
			return flight;
	}
	return NULL;
}

static bool has_all_receipts(const struct audit *audit)
{
	return audit->is_synced &&
	       audit->view.table_height >= audit->view.receipt_height;
}

static void on_granted(struct audit *audit, struct audit_pad *pad)
{
	const struct core_tx *tx = &pad->report.tx;
	unsigned state = audit->event->tx_status->ops[0].state;
	struct audit_flight *flight = audit_find(audit, &tx->reservation);

	if (tx->kind == CORE_TX_DEPARTED || tx->kind == CORE_TX_VACATED)
		pad->had_stay = false;
	if (tx->kind != CORE_TX_STAYED)
		return;

	/* The ledger ignores a wrong clock. */
	if (state == PERCH_NONE)
		pad->report.again_at = audit->now + MINUTES;
	if (flight == NULL || flight->r == NULL)
		return;
	if (state == PERCH_CONFIRMED) {
		memcpy(pad->stayed, tx->aircraft, sizeof(pad->stayed));
		pad->stayed_take_off = flight->id;
		pad->stayed_landing = flight->r->pair;
		pad->is_stay_contradicted = false;
	}
}

/* ---- `landed` and `departed` ---- */

/* True if the movement certainly belongs to this reservation. */
static bool is_expected(const struct audit *audit,
	const struct audit_flight *flight, const struct core_tx *tx)
{
	const struct perch_reservation *r = flight->r;
	const struct audit_pad *pad = flight->pad;

	if (pad->index != tx->pad || !same_name(r->aircraft, tx->aircraft))
		return false;
	if (tx->kind == CORE_TX_DEPARTED)
		return (r->flags & PERCH_UNREPORTED) != 0;
	return audit_stands_on(audit, pad, r->aircraft) && !pad->is_undated &&
	       pad->stands_since - audit->now + audit->clock <= tx->time &&
	       r->movement != PERCH_DEPARTURE && r->state <= PERCH_CONTINGENT &&
	       ((r->flags & PERCH_AIRBORNE) != 0 ||
		       audit_is_cleared(audit, flight));
}

static void check_named(struct audit *audit, const struct audit_pad *pad,
	const struct core_tx *tx)
{
	const struct audit_flight *named =
		tx->has_reservation ? audit_find(audit, &tx->reservation)
				    : NULL;
	bool lands = tx->kind == CORE_TX_LANDED;

	if (named != NULL && named->r != NULL && is_expected(audit, named, tx))
		return;
	for (size_t i = 0; i < audit->count; i++)
		audit_require(audit, pad,
			!is_expected(audit, audit->listed[i], tx),
			"reports a movement without its reservation");

	/* An aircraft that has left again keeps the reservation of its landing.
	 */
	if (named == NULL || named->r == NULL || pad->saved.count > 0 ||
		pad->is_undated)
		return;
	audit_require(audit, pad,
		named->pad == pad &&
			(lands ? named->r->movement != PERCH_DEPARTURE &&
						(named->r->start <= tx->time ||
							named->r->asked != 0)
			       : named->r->movement != PERCH_ARRIVAL ||
						named == pad->occupant),
		"reports a movement for a wrong reservation");
}

static void check_movement(struct audit *audit, struct audit_pad *pad)
{
	const struct measured_movement *first = pad->journal->movements;
	enum core_tx_kind kind =
		first->is_arrival ? CORE_TX_LANDED : CORE_TX_DEPARTED;
	const struct core_tx *tx = audit_submitted(audit, kind, pad, NULL);

	/* An earlier process may have sent this report. */
	if (tx == NULL && first->valid_until != 0 && !pad->report.is_open) {
		pad->report = (struct audit_tx){
			{kind, first->tx, first->valid_until, pad->index,
				first->has_reservation, first->reservation},
			.is_open = true};
		audit_require(audit, pad, !pad->has_reported,
			"does not renew a report that has failed");
	}
	audit_check_tx(audit, &pad->report, pad, kind, tx,
		has_all_receipts(audit) && pad->occupant == NULL
			? DEMAND("it has measured a movement")
			: ALLOW);
	pad->has_reported |= pad->report.is_open;
	if (tx == NULL)
		return;

	audit_require(audit, pad,
		same_id(&first->tx, &tx->id) &&
			first->valid_until == tx->valid_until &&
			first->has_reservation == tx->has_reservation &&
			same_id(&first->reservation, &tx->reservation),
		"sends a report that its journal lacks");
	check_named(audit, pad, tx);
}

/* A movement may have taken place while the controller or its sensor was off.
 */
static void check_unseen(struct audit *audit, const struct audit_pad *pad)
{
	const char *aircraft = pad->state.aircraft;

	if (!has_all_receipts(audit) || pad->occupant != NULL ||
		pad->ledger->blocked)
		return;
	for (size_t i = 0; i < audit->count; i++) {
		const struct audit_flight *flight = audit->listed[i];

		if (flight->pad != pad ||
			flight->r->movement != PERCH_ARRIVAL ||
			!audit_stands_on(audit, pad, flight->r->aircraft) ||
			find_flagged(audit, pad, aircraft, PERCH_UNREPORTED) !=
				NULL)
			continue;
		audit_require(audit, pad,
			!((flight->r->flags & PERCH_DISPUTED) == 0 &&
				flight->r->has_pair &&
				audit_may_fly(audit, flight)) &&
				(pad->journal->is_landing_recorded ||
					!(audit_is_cleared(audit, flight) ||
						pad->state.by_air)),
			"does not report an aircraft that has arrived");
	}
}

/* ---- `vacated` ---- */

static struct ruling rule_on_vacated(
	const struct audit *audit, const struct audit_pad *pad)
{
	const char *name = pad->journal->count > 0
				   ? pad->journal->movements[0].aircraft
				   : pad->state.aircraft;
	bool is_other = pad->occupant != NULL && name[0] != '\0' &&
			!same_name(name, pad->occupant->r->aircraft);

	if (pad->journal->count > 0)
		return pad->occupant != NULL &&
				       (is_other || pad->journal->movements[0]
							    .is_arrival)
			       ? ALLOW
			       : FORBID("a movement comes first");
	if (audit_shows(audit, pad, PAD_EMPTY) &&
		(pad->occupant != NULL || pad->ledger->blocked))
		return DEMAND("the pad is empty");
	if (is_other && audit_shows(audit, pad, PAD_OCCUPIED))
		return DEMAND("another aircraft is on the pad");
	return FORBID("no aircraft has left");
}

/* ---- `stayed` ---- */

/* An aircraft can leave until 50 s after the end that its clearance had. */
static struct ruling rule_on_unused(
	const struct audit_pad *pad, const struct audit_flight *take_off)
{
	const struct perch_reservation *r = take_off->r;
	time_ms until = later_time(r->until, take_off->history.cleared_until);

	if (r->state == PERCH_CLEARED || pad->open[false].until != 0 ||
		pad->state.measured < until + 50 * SECONDS)
		return FORBID("the aircraft can still leave");
	if (take_off->history.cleared_until < r->until ||
		take_off->last.is_open ||
		(take_off->permit_height == 0 && until != r->until))
		until += CLEARANCE_MS_MAX + MINUTES;
	return r->until != 0 && pad->state.measured >= until + 50 * SECONDS
		       ? DEMAND("a clearance was not used")
		       : ALLOW;
}

/* The ledger bills an overstay only between reports. */
static struct ruling rule_on_overstay(
	const struct audit *audit, const struct audit_pad *pad)
{
	const struct perch_reservation *r = pad->occupant->r;
	time_ms measured_at = pad->state.measured - audit->clock + audit->now;

	if (r->terms_count == 0 || r->terms->rate_count == 0 ||
		r->terms->rate->hourly_max == 0 ||
		pad->state.measured <= r->terms->until)
		return FORBID("the stay is paid for");
	if (!audit->is_synced ||
		measured_at < pad->occupant->overstay_at + 30 * SECONDS)
		return FORBID("no report is due");
	for (size_t i = 0; i < audit->count; i++) {
		const struct audit_flight *next = audit->listed[i];

		if (next->pad == pad && next != pad->occupant &&
			next->r->movement != PERCH_ARRIVAL &&
			next->r->start <= audit->clock &&
			same_name(next->r->aircraft, r->aircraft))
			return next->r->state == PERCH_CONFIRMED &&
					       r->state != PERCH_CONTINGENT
				       ? FORBID("the take-off pays for this "
						"time")
				       : ALLOW;
	}
	return pad->has_order ? ALLOW : DEMAND("the aircraft overstays");
}

static void check_stayed(struct audit *audit, struct audit_pad *pad)
{
	const char *aircraft = pad->state.aircraft;
	const struct core_tx *tx =
		audit_submitted(audit, CORE_TX_STAYED, pad, NULL);
	struct ruling ruling = FORBID("no aircraft has stayed");

	if (audit_shows(audit, pad, PAD_OCCUPIED) && pad->journal->count == 0) {
		const struct audit_flight *take_off =
			find_flagged(audit, pad, aircraft, PERCH_UNREPORTED);

		if (take_off != NULL)
			ruling = rule_on_unused(pad, take_off);
		if (ruling.is == FORBIDDEN && pad->is_stay_contradicted &&
			aircraft[0] != '\0' &&
			same_name(aircraft, pad->stayed)) {
			ruling = pad->has_order
					 ? ALLOW
					 : DEMAND("an aircraft on the ground "
						  "has an emergency");
			if (tx != NULL)
				pad->stayed[0] = '\0';
		}
		if (ruling.is == FORBIDDEN && pad->occupant != NULL &&
			(aircraft[0] == '\0' ||
				same_name(
					aircraft, pad->occupant->r->aircraft)))
			ruling = rule_on_overstay(audit, pad);
	}
	audit_check_tx(audit, &pad->report, pad, CORE_TX_STAYED, tx, ruling);
	if (tx == NULL)
		return;

	audit_require(audit, pad,
		tx->time == pad->state.measured && tx->has_reservation &&
			tx->aircraft[0] != '\0',
		"reports a stay that it has not measured");
	if (pad->occupant != NULL &&
		same_id(&tx->reservation, &pad->occupant->id))
		pad->occupant->overstay_at =
			tx->time - audit->clock + audit->now;
}

void audit_reports(struct audit *audit, struct audit_pad *pad)
{
	const struct core_tx *vacated =
		audit_submitted(audit, CORE_TX_VACATED, pad, NULL);

	if (audit->answered == &pad->report && !pad->report.is_refused)
		on_granted(audit, pad);
	if (pad->journal->count == 0 && !pad->report.is_open &&
		audit_shows(audit, pad, PAD_EMPTY))
		pad->stayed[0] = '\0';

	/* clearances.c checks the answer to an absent aircraft's request. */
	if (vacated == NULL || pad->occupant != NULL ||
		!vacated->has_reservation)
		audit_check_tx(audit, &pad->report, pad, CORE_TX_VACATED,
			vacated, rule_on_vacated(audit, pad));
	if (vacated != NULL && pad->journal->count == 0 &&
		pad->state.is == PAD_EMPTY)
		audit_require(audit, pad, vacated->time == pad->state.measured,
			"reports a time that it has not measured");

	if (pad->journal->count > 0)
		check_movement(audit, pad);
	else if (!pad->report.is_open && pad->state.is == PAD_OCCUPIED)
		check_unseen(audit, pad);
	check_stayed(audit, pad);
	audit_require(audit, pad,
		audit_submitted(audit, CORE_TX_PARKED, pad, NULL) == NULL,
		"parks an aircraft that is not at home");
}
