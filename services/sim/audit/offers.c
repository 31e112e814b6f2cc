/* sim/audit/offers.c -- "An aircraft that waits": after 30 s, or 10 s without a
 * usable slot, it is offered the best slot that there is. */
#include "audit_state.h"

#define NEVER (INT64_MAX / 2)

/* ---- the best window ---- */

static bool is_in_service(
	const struct audit *audit, const struct audit_pad *pad)
{
	return !pad->was_stopped && !pad->ledger->blocked &&
	       pad->ledger->unusable[0] == '\0' && pad->unknown_since == 0 &&
	       pad->refused_since == 0 &&
	       pad->closed_height <= audit->view.table_height;
}

/* Return when the pad is expected to be empty, and its approach free. */
static time_ms ready_at(const struct audit *audit,
	const struct audit_flight *flight, const struct audit_pad *pad)
{
	time_ms at = pad->state.is == PAD_OCCUPIED ? NEVER : audit->clock;

	for (size_t i = 0; i < audit->count; i++) {
		const struct perch_reservation *r = audit->listed[i]->r;
		bool leaves =
			r->state == PERCH_OCCUPIED
				? r->until == 0
				: r->movement != PERCH_ARRIVAL &&
					  (r->state == PERCH_CONFIRMED ||
						  r->state == PERCH_CLEARED);

		if (audit->listed[i]->pad == pad && leaves &&
			audit->clock < r->end &&
			(pad->state.aircraft[0] == '\0' ||
				same_name(pad->state.aircraft, r->aircraft)))
			at = earlier_of(at, r->end);
	}
	if (audit_is_kept(audit, pad, flight) ||
		audit_is_moving(audit, pad, flight->r->aircraft))
		at = later_time(at, audit->clock + MINUTES);
	return is_in_service(audit, pad) ? at : NEVER;
}

struct audit_span {
	time_ms from, until;
};

/* List the times in which the pad is closed, or its group is booked. */
static size_t list_taken(const struct audit *audit,
	const struct audit_flight *flight, const struct audit_pad *pad,
	struct audit_span *out)
{
	time_ms buffers = audit->core->port.before + audit->core->port.after;
	size_t count = 0;

	for (size_t i = 0; i < pad->ledger->closures_count; i++)
		out[count++] =
			(struct audit_span){pad->ledger->closures[i].from,
				pad->ledger->closures[i].until};
	for (size_t i = 0; i < audit->count; i++) {
		const struct audit_flight *other = audit->listed[i];

		if (other != flight && other->r->state <= PERCH_CONTINGENT &&
			audit_same_group(pad, other->pad))
			out[count++] =
				(struct audit_span){other->r->start - buffers,
					other->r->end + buffers};
	}
	return count;
}

/* Try each time at which the pad becomes free. A window lasts 5 to 15 minutes
 * if there is room, and ends within 30 minutes, and before the next leg. */
static struct audit_span first_window(const struct audit *audit,
	const struct audit_flight *flight, const struct audit_pad *pad,
	time_ms from)
{
	struct audit_span taken[AUDIT_FLIGHTS_MAX + 4], best = {NEVER, NEVER};
	size_t count = list_taken(audit, flight, pad, taken);
	time_ms old = flight->r->end - flight->r->start;
	time_ms least = earlier_of(later_time(old, MINUTES), 2 * MINUTES);
	time_ms most = earlier_of(later_time(old, 5 * MINUTES), 15 * MINUTES);

	for (size_t i = 0; i <= count; i++) {
		time_ms start =
			i < count ? earlier_of(taken[i].until, NEVER) : from;
		time_ms end = earlier_of(start + most,
			audit->clock + 30 * MINUTES - 4 * SECONDS);

		for (size_t k = 0; k < count; k++) {
			if (taken[k].until > start)
				end = earlier_of(end, taken[k].from);
		}
		if (from <= start && start < best.from && end >= start + least)
			best = (struct audit_span){start, end};
	}

	for (size_t i = 0; i < audit->count; i++) {
		const struct perch_reservation *r = audit->listed[i]->r;

		if (r != flight->r && r->start >= best.from + least &&
			same_name(r->aircraft, flight->r->aircraft))
			best.until = earlier_of(best.until, r->start);
	}
	return best;
}

/* A window, or without a pad, the flight's alternate. */
struct audit_slot {
	const struct audit_pad *pad;
	struct audit_span window;
};

/* The earliest window wins, then the flight's own pad, then the longest. */
static struct audit_slot best_slot(const struct audit *audit,
	const struct audit_flight *flight, time_ms from, bool with_own)
{
	struct audit_slot best = {NULL, {NEVER, NEVER}};

	for (size_t i = 0; i < audit->pad_count; i++) {
		const struct audit_pad *pad = &audit->pads[i];
		struct audit_span window = first_window(audit, flight, pad,
			later_time(from, ready_at(audit, flight, pad)));
		bool wins_tie = pad == flight->pad ||
				(best.pad != flight->pad &&
					window.until > best.window.until);

		if (window.from != NEVER && (with_own || pad != flight->pad) &&
			window.from < best.window.from + wins_tie)
			best = (struct audit_slot){pad, window};
	}
	return best;
}

static struct audit_slot own_slot(const struct audit *audit,
	const struct audit_flight *flight, time_ms from)
{
	struct audit_span window =
		first_window(audit, flight, flight->pad, from);

	return (struct audit_slot){
		window.from != NEVER ? flight->pad : NULL, window};
}

/* The `go_around` needs time to reach a block, and more after it has failed to.
 */
static time_ms soonest(
	const struct audit *audit, const struct audit_flight *flight)
{
	return audit->clock +
	       (3 * SECONDS << earlier_of(flight->last.lapses, 3));
}

/* ---- the aircraft on the pad leaves first ---- */

static const struct audit_flight *later_take_off(
	const struct audit *audit, const struct audit_pad *pad)
{
	const struct audit_flight *first = NULL;

	for (size_t i = 0; i < audit->count; i++) {
		const struct perch_reservation *r = audit->listed[i]->r;

		if (audit->listed[i]->pad == pad &&
			r->movement == PERCH_DEPARTURE &&
			audit->clock < r->end &&
			(r->state == PERCH_CONFIRMED ||
				r->state == PERCH_CLEARED) &&
			audit_stands_on(audit, pad, r->aircraft) &&
			(first == NULL || r->start < first->r->start))
			first = audit->listed[i];
	}
	return first != NULL && audit->clock < first->r->start ? first : NULL;
}

/* True if the take-off could have been booked a minute sooner, from `from` on.
 */
static bool fits_sooner(const struct audit *audit,
	const struct audit_flight *take_off, time_ms from)
{
	struct audit_span taken[AUDIT_FLIGHTS_MAX + 4];
	size_t count = list_taken(audit, take_off, take_off->pad, taken);
	time_ms length = take_off->r->end - take_off->r->start;

	for (size_t i = 0; i <= count; i++) {
		time_ms start = i < count ? taken[i].until : from;
		bool fits =
			from <= start && start < take_off->r->start - MINUTES;

		for (size_t k = 0; fits && k < count; k++)
			fits = taken[k].until <= start ||
			       start + length <= taken[k].from;
		if (fits)
			return true;
	}
	return false;
}

/* Return until when the aircraft on the pad needs the flight's window, or 0. */
static time_ms room_until(
	const struct audit *audit, const struct audit_flight *flight)
{
	const struct perch_port *port = &audit->core->port;
	const struct audit_flight *take_off =
		later_take_off(audit, flight->pad);

	if (take_off == NULL || take_off->r->start < flight->r->start ||
		flight->r->end <= audit->clock ||
		audit_is_barred(audit, flight->pad, NULL) ||
		fits_sooner(audit, take_off, flight->r->end))
		return 0;

	time_ms until = audit->clock + 3 * SECONDS + port->lead + port->before +
			port->after + take_off->r->end - take_off->r->start;
	return flight->r->start < until ? until : 0;
}

/* ---- the flight's present slot ---- */

static bool has_slot(
	const struct audit *audit, const struct audit_flight *flight)
{
	return flight->r->state == PERCH_CONTINGENT
		       ? audit_has_right(audit, flight)
		       : audit->clock + 15 * SECONDS <= flight->r->end;
}

static bool has_asked(const struct audit_flight *flight)
{
	return flight->r->asked != 0 ||
	       (flight->r->state == PERCH_CONTINGENT &&
		       (flight->r->nonce != 0 ||
			       (flight->history.word_height != 0 &&
				       !flight->history.has_gone_around)));
}

static bool promises_landing(
	const struct audit *audit, const struct audit_flight *flight)
{
	const struct audit_pad *pad = flight->pad;
	bool is_free = pad->state.is != PAD_OCCUPIED;

	for (size_t i = 0; i < audit->count; i++) {
		const struct audit_flight *other = audit->listed[i];

		is_free |= other->pad == pad &&
			   other->r->movement == PERCH_DEPARTURE &&
			   audit_is_cleared(audit, other);
	}
	if (!has_slot(audit, flight) || flight->is_weathered)
		return false;
	return audit->clock < flight->r->start ||
	       (is_free && is_in_service(audit, pad) &&
		       audit->now <= flight->waits_since + 2 * MINUTES &&
		       (!audit_is_kept(audit, pad, flight) ||
			       audit_is_emergency(audit, flight)) &&
		       !audit_is_barred(audit, pad, flight) &&
		       !audit_holds_two_groups(audit, flight) &&
		       !audit_group_is_contingent(audit, flight));
}

static bool is_refused_again(const struct audit_flight *flight)
{
	return flight->refused_nonces[1] != 0 &&
	       flight->refused_nonces[0] == flight->r->nonce &&
	       flight->r->state == PERCH_CLEARED &&
	       flight->r->alternate_pad[0] != '\0';
}

/* A flight that was diverted here is due as soon as it asks. */
static time_ms due_at(
	const struct audit *audit, const struct audit_flight *flight)
{
	time_ms at = earlier_of(flight->r->start,
		flight->planned != 0 ? flight->planned : NEVER);

	return flight->came_airborne && has_asked(flight)
		       ? earlier_of(at, audit->clock)
		       : at;
}

/* The manual's list: a pad that is free now, the alternate, a later window. */
static struct ruling rule_on_slot(const struct audit *audit,
	const struct audit_flight *flight, struct audit_slot *out)
{
	const struct perch_reservation *r = flight->r;
	bool is_good = promises_landing(audit, flight),
	     asks = has_asked(flight);
	time_ms due = due_at(audit, flight);
	time_ms from = later_time(
		soonest(audit, flight), due - (asks ? 2 * MINUTES : 0));
	time_ms worth = is_good ? later_time(r->start, audit->clock + MINUTES) -
					  20 * SECONDS
				: NEVER;
	bool is_put_off =
		asks && r->start > later_time(due, audit->clock + 20 * SECONDS);

	if (is_refused_again(flight)) {
		out->pad = NULL;
		return DEMAND("the port's devices refuse the aircraft");
	}
	if (is_good && audit->clock < due &&
		ready_at(audit, flight, flight->pad) <= due)
		return FORBID("the flight is merely early");
	if (r->state == PERCH_CONFIRMED &&
		flight->last.tx.kind == CORE_TX_CLEAR &&
		flight->last.code == REFUSAL_WINDOW &&
		r->start <= audit->clock &&
		audit->clock < r->start + 5 * SECONDS)
		return FORBID("the ledger's window may not have begun");

	*out = best_slot(audit, flight, from,
		!is_good || (due < r->start && later_take_off(audit,
						       flight->pad) == NULL));
	if (out->window.from > from && (!is_good || is_put_off) &&
		r->alternate_pad[0] != '\0' &&
		audit->now > flight->alternate_at + 30 * SECONDS) {
		out->pad = NULL;
		return DEMAND("a waiting aircraft has an alternate");
	}
	if (out->pad == NULL && !has_slot(audit, flight) &&
		is_in_service(audit, flight->pad) &&
		flight->pad->state.is == PAD_OCCUPIED)
		*out = own_slot(audit, flight, from);
	return out->window.from < worth
		       ? DEMAND("a waiting aircraft could land sooner")
		       : FORBID("no slot is better");
}

static struct ruling rule_on_move(const struct audit *audit,
	const struct audit_flight *flight, struct audit_slot *out)
{
	time_ms until = room_until(audit, flight);
	struct ruling ruling =
		flight->r->state == PERCH_CONFIRMED && flight->r->asked == 0
			? FORBID("the pilot has not asked")
			: rule_on_slot(audit, flight, out);
	bool lands_elsewhere = ruling.is == DUE && out->pad != flight->pad &&
			       (out->pad == NULL || out->window.from < until);

	if (until == 0 || lands_elsewhere)
		return ruling;

	struct audit_slot behind = own_slot(audit, flight,
		later_time(until + MINUTES,
			later_take_off(audit, flight->pad)->r->end));
	if (behind.pad == NULL || flight->pad->occupant != NULL ||
		flight->pad->ledger->blocked)
		behind = own_slot(audit, flight, until + MINUTES);
	if (behind.pad == NULL)
		return ruling;
	*out = behind;
	return DEMAND("the aircraft on the pad must leave first");
}

/* ---- waiting ---- */

static struct ruling rule_on_waiting(
	const struct audit *audit, const struct audit_flight *flight)
{
	const struct perch_reservation *r = flight->r;
	const struct audit_pad *pad = flight->pad;
	const struct core_pad *own = &audit->core->pads[pad->index];
	bool is_sure = !audit_may_have_stayed(audit, flight);
	bool has_left = !r->has_pair || r->nonce != 0 ||
			flight->history.has_departed ||
			flight->history.word_height != 0;
	bool waits = r->state == PERCH_CONFIRMED &&
		     (r->asked != 0 || (r->start <= audit->clock &&
					       room_until(audit, flight) != 0));

	/* The controller may have read a take-off before its timetable. */
	if (r->state == PERCH_CONFIRMED && !has_left)
		is_sure = false;
	/* An older timetable hides a request until the next one comes. */
	if (r->state == PERCH_CONFIRMED && r->nonce == 0 &&
		flight->history.word_height > audit->view.table_height)
		is_sure = false;
	if (r->state == PERCH_CONTINGENT) {
		/* audit_stops checks the controller's orders. */
		waits = (!own->has_order ||
				!same_id(&own->ordered_id, &r->id) ||
				pad->refused_since != 0) &&
			audit->clock < r->end + 15 * MINUTES &&
			r->start < audit->clock + 28 * MINUTES &&
			(flight->missed_windows < 3 ||
				flight->missed_nonce != r->nonce ||
				audit_is_emergency(audit, flight));
		if (!has_left &&
			audit->clock < (audit->clock < r->end
						       ? r->start - MINUTES
						       : r->end + MINUTES))
			is_sure = false;
		is_sure &= audit_action(audit, pad, ACTION_ABORT) == NULL;
	}
	if (audit_is_cleared(audit, flight))
		waits = r->movement == PERCH_ARRIVAL &&
			(pad->refused_since != 0 || is_refused_again(flight));
	else
		waits = waits && audit_may_fly(audit, flight);

	if (!waits || audit_is_down(audit, flight))
		return FORBID("the aircraft does not wait");
	return is_sure ? DEMAND("an aircraft waits") : ALLOW;
}

static struct ruling rule_on_offer(const struct audit *audit,
	struct audit_flight *flight, struct audit_slot *out)
{
	struct ruling waiting = rule_on_waiting(audit, flight);
	bool is_counted = flight->own->waiting_since != 0;

	if (waiting.is == FORBIDDEN || (waiting.is == ALLOWED && !is_counted)) {
		flight->waits_since = 0;
		return FORBID("the aircraft does not wait");
	}
	if (flight->waits_since == 0)
		flight->waits_since = audit->now;

	/* After an outage, the present slot gets its chance first. */
	time_ms patience =
		(room_until(audit, flight) != 0 ||
					(flight->r->state == PERCH_CONTINGENT &&
						!promises_landing(
							audit, flight))
				? 10
				: 30) *
		SECONDS;
	if (!audit->is_synced)
		flight->waits_since = later_time(flight->waits_since,
			audit->now - patience + 4 * SECONDS);
	if (audit->now < flight->waits_since + patience)
		return FORBID("the aircraft has hardly waited");
	if (flight->withdrawn_height > audit->view.table_height)
		return FORBID("its timetable is old");

	bool asks_in_vain = flight->r->until == 0 && has_asked(flight) &&
			    audit->now > flight->waits_since + 2 * MINUTES;
	if (audit_was_unheard(
		    audit, flight->pad, flight->r->aircraft, 10 * SECONDS) &&
		!audit_is_barred(audit, flight->pad, flight) && !asks_in_vain)
		return FORBID("the aircraft is merely silent");
	return rule_on_move(audit, flight, out);
}

static void check_offer(struct audit *audit, struct audit_flight *flight,
	struct ruling ruling, const struct audit_slot *best)
{
	const struct core_tx *tx =
		audit_submitted(audit, CORE_TX_GO_AROUND, NULL, flight);

	if (tx != NULL && same_id(&tx->id, &flight->last.tx.id) &&
		flight->last.is_open)
		return; /* checked earlier in this step */
	audit_check_tx(audit, &flight->last, flight->pad, CORE_TX_GO_AROUND, tx,
		ruling);
	if (tx == NULL)
		return;

	audit_require(audit, flight->pad,
		best->pad == NULL
			? tx->slot.pad[0] == '\0'
			: same_name(tx->slot.pad, best->pad->ledger->name) &&
				  tx->slot.start == best->window.from &&
				  tx->slot.end == best->window.until,
		"does not offer the best slot");
	flight->waits_since = audit->now;
	flight->planned = due_at(audit, flight);
	flight->has_missed =
		best->pad != NULL && flight->r->end <= audit->clock;
	if (best->pad == NULL)
		flight->alternate_at = audit->now;
}

void audit_broken_off(struct audit *audit, struct audit_pad *pad)
{
	if (!pad->has_broken_off ||
		!(audit_shows(audit, pad, PAD_EMPTY) ||
			audit_shows(audit, pad, PAD_OCCUPIED)))
		return;

	pad->has_broken_off = false;
	for (size_t i = 0; i < audit->count; i++) {
		struct audit_flight *flight = audit->listed[i];

		if (flight->pad != pad || !audit_is_cleared(audit, flight) ||
			flight->r->movement != PERCH_ARRIVAL)
			continue;

		struct audit_slot slot =
			best_slot(audit, flight, soonest(audit, flight), true);
		bool was_open = flight->last.is_open;
		if (slot.pad == NULL)
			slot = own_slot(audit, flight, soonest(audit, flight));
		check_offer(audit, flight,
			DEMAND("the approach was broken off"), &slot);
		pad->has_broken_off = was_open || !flight->last.is_open;
	}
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

void audit_offers(struct audit *audit, struct audit_flight *flight)
{
	const struct core_tx *revoke =
		audit_submitted(audit, CORE_TX_REVOKE, NULL, flight);
	struct audit_slot slot = {0};

	if (!audit_is_cleared(audit, flight))
		audit_check_tx(audit, &flight->last, flight->pad,
			CORE_TX_REVOKE, revoke,
			rule_on_false_emergency(audit, flight));

	if (audit_is_cleared(audit, flight) &&
		flight->r->movement == PERCH_ARRIVAL &&
		flight->pad->refused_since != 0 &&
		flight->refused_nonces[0] != flight->r->nonce) {
		flight->refused_nonces[1] = flight->refused_nonces[0];
		flight->refused_nonces[0] = flight->r->nonce;
	}

	struct ruling ruling = rule_on_offer(audit, flight, &slot);
	check_offer(audit, flight, ruling, &slot);
}
