/* controller/core/facts.c -- detects what happened on a pad, and reports it to
 * the ledger.
 *
 * An event is a difference between the ledger and the measurements.
 */
#include "facts.h"

#include <stdio.h>
#include <string.h>

#include "actions.h"
#include "contract/contract.h"
#include "contract/state/pad.h"
#include "query.h"

enum { SHORT_WINDOW_MS = 5 * 60000 }; /* a go-around at a busy port */

bool core_could_be(
	const struct core_reservation *reservation, const char *aircraft)
{
	return aircraft[0] == '\0' || reservation->ledger.aircraft[0] == '\0' ||
	       strcmp(reservation->ledger.aircraft, aircraft) == 0;
}

bool core_is_mere_object(const struct pad_state *state)
{
	return state->is == PAD_OCCUPIED && state->aircraft[0] == '\0' &&
	       !state->by_air;
}

struct core_reservation *core_find_unreported(
	struct core *core, size_t pad, const char *aircraft)
{
	for (size_t i = 0; i < core->count; i++) {
		struct core_reservation *reservation = &core->reservations[i];

		if (reservation->pad == pad &&
			(reservation->ledger.flags & PERCH_UNREPORTED) != 0 &&
			core_could_be(reservation, aircraft))
			return reservation;
	}
	return NULL;
}

/* Unlike `revoke`, an abort keeps the approach until the clearance's old end.
 * A clearance that ends later was given after that abort. */
bool core_was_aborted(
	const struct core *core, const struct core_reservation *departure)
{
	const struct perch_reservation *r = &departure->ledger;
	const struct movement *last = &departure->permit.movement;
	int64_t kept = core->pads[departure->pad].ledger.departing_until;

	return (r->flags & PERCH_UNREPORTED) != 0 && r->until != 0 &&
	       r->until < kept &&
	       (last->is_arrival || last->until + CORE_MARGIN_MS <= kept);
}

/* True if the take-off's aircraft is measured on its pad now. */
static bool is_still_there(
	const struct core *core, const struct core_reservation *departure)
{
	const struct core_pad *p = &core->pads[departure->pad];

	return core_pad_is_fresh(core, departure->pad) && !p->has_flown &&
	       p->state.is == PAD_OCCUPIED &&
	       strcmp(p->state.aircraft, departure->ledger.aircraft) == 0;
}

bool core_may_fly(
	const struct core *core, const struct core_reservation *landing)
{
	if ((landing->ledger.flags & PERCH_AIRBORNE) == 0)
		return false;

	for (size_t i = 0; landing->ledger.has_pair && i < core->count; i++) {
		const struct core_reservation *half = &core->reservations[i];

		if (memcmp(&half->ledger.id, &landing->ledger.pair,
			    sizeof(half->ledger.id)) == 0)
			return !is_still_there(core, half);
	}
	return true;
}

/* Return the time of an event. A touchdown counts some seconds later, perhaps
 * after its clearance has ended. */
static int64_t time_of(const struct core_pad *p, enum core_tx_kind kind,
	const struct core_reservation *reservation)
{
	if (kind == CORE_TX_DEPARTED)
		return p->flown_at;
	if (kind == CORE_TX_LANDED && reservation != NULL &&
		p->state.landed_at != 0 &&
		p->state.landed_at < reservation->ledger.until)
		return p->state.landed_at;
	return p->state.measured;
}

/* Report an event to the ledger. The number of incursions on the pad and the
 * reservation's version are part of the transaction's id, so that a later event
 * of the same kind gets another id. */
static void submit_fact(struct core *core, size_t pad, enum core_tx_kind kind,
	const struct core_reservation *reservation, const char *aircraft,
	struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];
	struct core_tx tx = core_tx_of(kind, pad, reservation);
	uint64_t about = (uint64_t)p->ledger.incursions << 32;

	if (reservation != NULL) {
		about |= reservation->ledger.version;
		if (reservation->ledger.aircraft[0] != '\0')
			aircraft = reservation->ledger.aircraft;
	}
	tx.time = time_of(p, kind, reservation);
	snprintf(tx.aircraft, sizeof(tx.aircraft), "%s", aircraft);
	core_submit(core, &p->pending, &tx, about, out);
}

/* True if this landing belongs to a round trip that has not begun. */
static bool is_later_leg(struct core *core, const struct perch_reservation *r)
{
	const struct core_reservation *half =
		r->has_pair ? core_find(core, &r->pair) : NULL;

	return half != NULL && half->ledger.nonce == 0;
}

/* Return this aircraft's live reservation for this movement, or NULL. Of
 * several landings, prefer that of the present flight. */
static struct core_reservation *find_planned(struct core *core, size_t pad,
	const char *aircraft, enum perch_movement movement)
{
	struct core_reservation *first = NULL;
	bool is_arrival = movement == PERCH_ARRIVAL;

	for (size_t i = 0; i < core->count && aircraft[0] != '\0'; i++) {
		struct core_reservation *reservation = &core->reservations[i];
		const struct perch_reservation *r = &reservation->ledger;

		if (reservation->pad != pad ||
			strcmp(r->aircraft, aircraft) != 0 ||
			(r->state != PERCH_CONFIRMED &&
				r->state != PERCH_CLEARED &&
				r->state != PERCH_CONTINGENT) ||
			(r->movement != PERCH_ANY && r->movement != movement))
			continue;
		if (is_arrival && (r->flags & PERCH_AIRBORNE) != 0)
			return reservation;
		if (first == NULL && !(is_arrival && is_later_leg(core, r)))
			first = reservation;
	}
	return first;
}

/* True if the ledger has the aircraft on its way here. */
static bool is_on_its_way(
	const struct core *core, const struct core_reservation *planned)
{
	return planned != NULL && planned->ledger.has_pair &&
	       core_may_fly(core, planned);
}

/* True if the aircraft on the pad must have landed there, although its device
 * did not see that. The pad was empty when an earlier process of this
 * controller ordered the landing, or the ledger has the flight's take-off. */
static bool has_landed_unseen(const struct core *core, const struct core_pad *p,
	const struct core_reservation *planned)
{
	return planned != NULL &&
	       (strcmp(planned->ledger.aircraft, p->landed_aircraft) == 0 ||
		       is_on_its_way(core, planned));
}

static void find_landing(
	struct core *core, size_t pad, struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];
	struct core_reservation *cleared = core_find_cleared(core, pad);
	struct core_reservation *occupant = core_occupant(core, pad);
	struct core_reservation *planned =
		find_planned(core, pad, p->state.aircraft, PERCH_ARRIVAL);

	if (occupant != NULL && core_could_be(occupant, p->state.aircraft)) {
		p->is_landing_recorded = true;
		return;
	}
	/* Staff have ended the stay. That is no new landing: core_guard
	 * contradicts them. */
	if (p->is_landing_recorded && !is_on_its_way(core, planned))
		return;

	if (cleared != NULL && core_could_be(cleared, p->state.aircraft)) {
		if (cleared->ledger.movement != PERCH_ARRIVAL)
			return;
		if (core_is_mere_object(&p->state))
			return; /* core_guard withdraws the clearance */
	} else if ((p->ledger.blocked && !is_on_its_way(core, planned)) ||
		   (!p->state.by_air && !has_landed_unseen(core, p, planned))) {
		/* The aircraft rolled in, or is reported already. Report it
		 * again if its take-off came to the ledger after that. */
		return;
	} else {
		cleared = planned;
	}

	submit_fact(core, pad, CORE_TX_LANDED, cleared, p->state.aircraft, out);
}

/* True if the aircraft can still take off. An abort may come too late, so the
 * interlock must have ended the order. That is not enough: the file of orders
 * can be lost, a clock that was ahead for a moment ends an order too early, and
 * a device can be slower than the interlock expects.
 *
 * An idle device shortens the wait, but only after the operator's own abort.
 * After a `revoke`, a pilot may still rely on the clearance. */
static bool may_still_leave(
	const struct core *core, const struct core_reservation *departure)
{
	const struct core_pad *p = &core->pads[departure->pad];
	const struct pad_state *state = &p->state;

	if (core_was_aborted(core, departure) && p->idle_since != 0 &&
		state->measured >= p->idle_since + CORE_IDLE_MS &&
		state->measured >= departure->ledger.until + CORE_IDLE_MS)
		return false;
	return state->may_leave ||
	       interlock_may_depart(core->config.interlock, departure->pad) ||
	       state->measured < departure->cleared_until - CORE_MARGIN_MS +
					 INTERLOCK_SETTLE_MS;
}

/* Report that an aircraft has not used its clearance. Only a person can say
 * that about an object without a name. */
static void find_stay(struct core *core, size_t pad, struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];
	struct core_reservation *departure =
		core_find_unreported(core, pad, p->state.aircraft);

	if (departure == NULL || departure->ledger.state == PERCH_CLEARED ||
		p->state.measured < departure->ledger.until ||
		may_still_leave(core, departure))
		return;

	if (!is_still_there(core, departure)) {
		if (!departure->unidentified_reported)
			departure->unidentified_reported = core_add_obstacle(
				departure, pad, OBSTACLE_UNIDENTIFIED, out);
		return;
	}

	/* A second report does no harm, so each one gets its own id. */
	struct core_tx tx = core_tx_of(CORE_TX_STAYED, pad, departure);
	tx.time = p->state.measured;
	memcpy(tx.aircraft, departure->ledger.aircraft, sizeof(tx.aircraft));
	core_submit(core, &p->pending, &tx, (uint64_t)tx.time, out);
}

/* Report that an aircraft rests at home. The ledger parks it by itself until a
 * take-off that follows at once, and then knows when the pad will be free. */
static void find_parking(
	struct core *core, size_t pad, struct core_actions *out)
{
	const struct pad_state *state = &core->pads[pad].state;
	struct core_reservation *stay = core_occupant(core, pad);

	if (!state->is_home || state->may_leave || stay == NULL ||
		stay->ledger.until == CLOSED_FOR_EVER ||
		strcmp(stay->ledger.aircraft, state->aircraft) != 0 ||
		core->now < core->park_at || !core_is_synced(core))
		return;

	const struct core_reservation *next =
		find_planned(core, pad, state->aircraft, PERCH_DEPARTURE);
	if (next != NULL && next != stay &&
		stay->ledger.state == PERCH_OCCUPIED &&
		next->ledger.start <=
			stay->ledger.end + core->port.before + core->port.after)
		return;

	struct core_tx tx = core_tx_of(CORE_TX_PARKED, pad, stay);
	memcpy(tx.aircraft, state->aircraft, sizeof(tx.aircraft));
	core_submit(core, &stay->pending, &tx, (uint64_t)core->now, out);
}

/* Report an aircraft that is measured on the pad after its paid time. The
 * ledger bills an overstay only between such reports, so an outage costs
 * nothing. */
static void find_overstay(
	struct core *core, size_t pad, struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];
	struct core_reservation *stay = core_occupant(core, pad);

	if (stay == NULL || !core_could_be(stay, p->state.aircraft) ||
		p->has_order || !core_is_synced(core))
		return;

	const struct perch_reservation *r = &stay->ledger;
	bool is_at_home = p->state.is_home || r->until == CLOSED_FOR_EVER;
	if (r->terms_count == 0 || r->terms->rate_count == 0 ||
		r->terms->rate->hourly_max == 0 || is_at_home ||
		stay->overstay_reports >= CORE_OVERSTAY_REPORTS ||
		p->state.measured <= r->terms->until ||
		p->state.measured < stay->overstay_at + CORE_OVERSTAY_MS)
		return;

	/* The take-off pays for this time, and must not wait for a report. */
	const struct core_reservation *next =
		find_planned(core, pad, r->aircraft, PERCH_DEPARTURE);
	if (next != NULL && next->ledger.state != PERCH_CONTINGENT &&
		next->ledger.start <= core->now)
		return;

	struct core_tx tx = core_tx_of(CORE_TX_STAYED, pad, stay);
	tx.time = p->state.measured;
	memcpy(tx.aircraft, r->aircraft, sizeof(tx.aircraft));
	if (!core_submit(core, &p->pending, &tx, (uint64_t)tx.time, out))
		return;
	stay->overstay_at = tx.time;
	stay->overstay_reports += r->state != PERCH_OCCUPIED;
}

static void find_leaving(
	struct core *core, size_t pad, struct core_actions *out)
{
	const struct core_pad *p = &core->pads[pad];
	struct core_reservation *cleared = core_find_cleared(core, pad);
	struct core_reservation *occupant = core_occupant(core, pad);
	const char *aircraft = p->departed_aircraft;
	struct core_reservation *departure =
		cleared != NULL &&
				cleared->ledger.movement == PERCH_DEPARTURE &&
				core_could_be(cleared, aircraft)
			? cleared
			: core_find_unreported(core, pad, aircraft);

	if (departure != NULL && (p->has_flown || p->state.by_air)) {
		submit_fact(
			core, pad, CORE_TX_DEPARTED, departure, aircraft, out);
	} else if (p->has_flown) {
		if (occupant == NULL || !core_could_be(occupant, aircraft))
			occupant = find_planned(
				core, pad, aircraft, PERCH_DEPARTURE);
		submit_fact(
			core, pad, CORE_TX_DEPARTED, occupant, aircraft, out);
	} else if (occupant != NULL || p->ledger.blocked) {
		submit_fact(core, pad, CORE_TX_VACATED, occupant, "", out);
	}
}

/* ---- going around ---- */

static bool overlaps(const struct core *core,
	const struct core_reservation *reservation, size_t pad, int64_t start,
	int64_t end)
{
	const struct perch_reservation *r = &reservation->ledger;
	int64_t gap = core->port.before + core->port.after;

	return core_same_group(core, reservation->pad, pad) &&
	       r->state >= PERCH_HELD && r->state <= PERCH_CONTINGENT &&
	       start < r->end + gap && r->start < end + gap;
}

/* Return the start of the first free window of this length on a pad, not before
 * `start`. Ignore the reservation `without`. */
static int64_t first_free(const struct core *core, size_t pad,
	const struct core_reservation *without, int64_t start, int64_t length)
{
	int64_t gap = core->port.before + core->port.after;

	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *reservation =
			&core->reservations[i];

		if (reservation == without || !overlaps(core, reservation, pad,
						      start, start + length))
			continue;
		start = reservation->ledger.end + gap;
		i = (size_t)-1; /* new `start`: check all reservations again */
	}
	return start;
}

/* Return when the pad will be empty: after the take-off of the aircraft on it,
 * or at the end of a stay that is not parked. INT64_MAX: nobody knows. */
static int64_t empty_at(const struct core *core, size_t pad)
{
	const struct pad_state *state = &core->pads[pad].state;
	int64_t at = state->is == PAD_OCCUPIED ? INT64_MAX : core->now;

	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *other = &core->reservations[i];
		const struct perch_reservation *r = &other->ledger;
		bool is_take_off = r->movement != PERCH_ARRIVAL &&
				   (r->state == PERCH_CONFIRMED ||
					   r->state == PERCH_CLEARED);
		bool is_visit = r->state == PERCH_OCCUPIED && r->until == 0;

		if (other->pad == pad && (is_take_off || is_visit) &&
			core_could_be(other, state->aircraft) &&
			core->now < r->end && r->end < at)
			at = r->end;
	}
	return at;
}

/* With `may_wait`, ignore an aircraft on the reservation's own pad. */
static void find_window(const struct core *core,
	const struct core_reservation *reservation, bool may_wait,
	struct perch_slot *out)
{
	int64_t old = reservation->ledger.end - reservation->ledger.start;
	int64_t wanted = old < EMERGENCY_MS ? old : EMERGENCY_MS;
	int64_t length = old < SHORT_WINDOW_MS ? old : SHORT_WINDOW_MS;
	int64_t last = core->now + GO_AROUND_MS_MAX - CORE_MEASURED_MS;
	int64_t from = core->now + core->port.lead + CORE_RETRY_MS;
	int64_t best = last - length;

	for (size_t i = 0; i < core->port.pads_count; i++) {
		const struct perch_pad *pad = &core->pads[i].ledger;
		int64_t start = may_wait && i == reservation->pad
					? from
					: empty_at(core, i);

		if (start > best || pad->blocked ||
			core->pads[i].refused_since != 0 ||
			core->pads[i].unknown_since != 0 ||
			core_is_reported(&core->pads[i]) ||
			(core->pads[i].state.is_bound && i != reservation->pad))
			continue;
		start = first_free(core, i, reservation,
			start > from ? start : from, length);
		/* Its own pad wins a tie, because its next leg starts there. */
		bool is_own = i == reservation->pad &&
			      core->pads[i].state.is == PAD_EMPTY;
		if (start > best || (start == best && !is_own) ||
			perch_pad_closure(pad, start, start + length) != NULL)
			continue;
		best = start;
		memcpy(out->pad, pad->name, sizeof(out->pad));
		out->start = start;
		out->end = start + length;
		if (start + wanted <= last &&
			first_free(core, i, reservation, start, wanted) ==
				start &&
			perch_pad_closure(pad, start, start + wanted) == NULL)
			out->end = start + wanted;
	}
}

void core_find_window(const struct core *core,
	const struct core_reservation *reservation, struct perch_slot *out)
{
	find_window(core, reservation, false, out);
	/* The aircraft must keep a landing place, even if all pads are taken.
	 */
	if (out->pad[0] == '\0')
		find_window(core, reservation, true, out);
}

static void find_go_around(
	struct core *core, size_t pad, struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];
	struct core_reservation *reservation = core_find_cleared(core, pad);
	struct core_tx tx = core_tx_of(CORE_TX_GO_AROUND, pad, reservation);

	if (p->state.broken_off == p->broken_off)
		return;
	if (reservation == NULL ||
		reservation->ledger.movement != PERCH_ARRIVAL) {
		p->broken_off = p->state.broken_off;
		return;
	}
	core_find_window(core, reservation, &tx.slot);
	if (core_submit(core, &reservation->pending, &tx,
		    reservation->ledger.version, out)) {
		/* The aircraft must not repeat its approach. */
		core_add_action(out, ACTION_ABORT, pad);
		p->broken_off = p->state.broken_off;
		p->has_order = false;
	}
}

/* An aircraft that does not ask gets a few windows, so that people can end its
 * flight in the end. Before its first request, its take-off's port has time to
 * report that it has stayed. */
bool core_gets_new_window(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct perch_reservation *r = &reservation->ledger;

	if (r->has_pair && r->nonce == 0 &&
		core->now < r->end + INTERLOCK_SETTLE_MS)
		return false;
	return core->now < r->end + EMERGENCY_MS &&
	       (reservation->unasked < CORE_UNASKED_MAX ||
		       reservation->unasked_nonce != r->nonce);
}

/* True if an emergency flight cannot use its pad: another aircraft stands
 * there, its device refuses, or its slot is over. */
static bool is_stranded(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct perch_reservation *r = &reservation->ledger;
	const struct core_pad *pad = &core->pads[reservation->pad];

	if (r->state != PERCH_CONTINGENT || !core_may_fly(core, reservation) ||
		core->now < r->start || pad->pending.is_sent ||
		!core_pad_is_fresh(core, reservation->pad) ||
		(core->now >= r->end &&
			!core_gets_new_window(core, reservation)))
		return false;
	if (pad->state.is != PAD_EMPTY)
		return strcmp(pad->state.aircraft, r->aircraft) != 0;

	/* The aircraft may have landed elsewhere. If it is unlisted, the staff
	 * have found its pad empty, and a new window would close that again. */
	return (core->now >= r->end || core_is_unusable(pad)) &&
	       (r->flags & PERCH_DISPUTED) == 0 &&
	       core_check_aircraft(core, r->aircraft) != ERR_NOT_FOUND;
}

/* Send a flight around that a rule about the weather has kept in the air. The
 * ledger gives it its alternate, or lets it land in spite of the rule. */
static void end_holding(struct core *core, struct core_reservation *reservation,
	struct core_actions *out)
{
	const struct perch_reservation *r = &reservation->ledger;
	struct core_tx tx =
		core_tx_of(CORE_TX_GO_AROUND, reservation->pad, reservation);

	if (r->state != PERCH_CONFIRMED || r->asked == 0 ||
		reservation->ruled_at == 0 || reservation->ruled_since == 0 ||
		core->now - reservation->ruled_since < CORE_RULE_HOLDING_MS ||
		!core_may_fly(core, reservation) || !core_is_synced(core))
		return;

	core_find_window(core, reservation, &tx.slot);
	if (core_submit(core, &reservation->pending, &tx, r->version, out))
		reservation->ruled_since = 0;
}

void core_divert(struct core *core, struct core_reservation *reservation,
	struct core_actions *out)
{
	struct core_tx tx =
		core_tx_of(CORE_TX_GO_AROUND, reservation->pad, reservation);

	end_holding(core, reservation, out);
	if (!is_stranded(core, reservation) || !core_is_synced(core)) {
		reservation->stranded_since = 0;
		return;
	}
	if (reservation->stranded_since == 0)
		reservation->stranded_since = core->now;
	if (core->now - reservation->stranded_since < CORE_STRANDED_MS)
		return;
	core_find_window(core, reservation, &tx.slot);
	if (tx.slot.pad[0] == '\0')
		return;
	tx.nonce = (uint64_t)tx.slot.start; /* a new tx id for each slot */
	if (!core_submit(core, &reservation->pending, &tx,
		    reservation->ledger.version, out))
		return;
	reservation->stranded_since = core->now;
	/* The landing may have been ordered before the refusal. */
	if (core->pads[reservation->pad].refused_since != 0)
		core_add_action(out, ACTION_ABORT, reservation->pad);
}

void core_facts(struct core *core, size_t pad, struct core_actions *out)
{
	const struct core_pad *p = &core->pads[pad];
	bool is_fresh = core_pad_is_fresh(core, pad);

	if (p->pending.is_sent)
		return;

	/* A take-off comes first, whatever has happened on the pad since. */
	if (p->has_flown || (is_fresh && p->state.is == PAD_EMPTY)) {
		find_leaving(core, pad, out);
	} else if (is_fresh) {
		find_landing(core, pad, out);
		find_stay(core, pad, out);
		find_parking(core, pad, out);
		find_overstay(core, pad, out);
	}
	if (is_fresh)
		find_go_around(core, pad, out);
}
