/* controller/core/guard.c -- stops movements on pads that are not safe any
 * more, or whose device refuses.
 *
 * The controller never closes a pad: most trouble passes within seconds, and a
 * closure would end reservations of hours. It withdraws the clearance, and
 * reports the pad as unusable (unusable.c). An aircraft in the air that
 * has waited too long is sent to another pad.
 */
#include "guard.h"

#include <string.h>

#include "actions.h"
#include "facts.h"
#include "po/po.h"
#include "query.h"
#include "unusable.h"

/* A reservation that begins within this time makes a pad's state matter. */
enum { NEAR_MS = 60000 };

static void revoke(struct core *core, size_t pad,
	struct core_reservation *reservation, struct core_actions *out)
{
	struct core_tx tx = core_tx_of(CORE_TX_REVOKE, pad, reservation);
	if (core_submit(core, &reservation->pending, &tx,
		    reservation->ledger.version, out)) {
		core_add_action(out, ACTION_ABORT, pad);
		core->pads[pad].has_order = false;
	}
}

static bool is_taking_off(
	const struct core *core, const struct core_reservation *reservation)
{
	return core_is_cleared(core, reservation) &&
	       reservation->ledger.movement == PERCH_DEPARTURE;
}

/* True if the pad is only silent because its aircraft is switched off, as in a
 * dock at night: nobody is to land there soon, and nobody waits for it. */
static bool is_asleep(struct core *core, size_t pad)
{
	const struct core_pad *p = &core->pads[pad];
	const struct core_reservation *occupant = core_occupant(core, pad);
	bool is_there = occupant != NULL || core_was_occupied(p);

	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *reservation =
			&core->reservations[i];
		const struct perch_reservation *r = &reservation->ledger;
		bool is_departure =
			r->movement == PERCH_ANY
				? strcmp(r->aircraft, p->state.aircraft) == 0
				: r->movement == PERCH_DEPARTURE;

		if (reservation->pad != pad || reservation == occupant ||
			r->end <= core->now || r->start > core->now + NEAR_MS)
			continue;
		if (!is_departure || core_is_waiting(core, reservation))
			return false;
		is_there = true;
	}
	return is_there && (p->state.refusal[0] == '\0' || p->state.is_silent);
}

/* Move a landing to this slot, or else to its alternate. Without
 * either, the ledger makes it contingent. */
static void send_around(struct core *core, struct core_reservation *reservation,
	const struct perch_slot *slot, struct core_actions *out)
{
	struct core_tx tx =
		core_tx_of(CORE_TX_GO_AROUND, reservation->pad, reservation);

	tx.slot = *slot;
	if (!core_submit(core, &reservation->pending, &tx,
		    reservation->ledger.version, out))
		return;
	core_add_action(out, ACTION_ABORT, reservation->pad);
	core->pads[reservation->pad].has_order = false;
	reservation->hindered_since = 0;
}

/* Without the flag, only the clearance tells the ledger that this aircraft is
 * in the air. After `revoke`, anybody could displace it. */
static void withdraw_landing(struct core *core,
	struct core_reservation *cleared, struct core_actions *out)
{
	if ((cleared->ledger.flags & PERCH_AIRBORNE) != 0)
		revoke(core, cleared->pad, cleared, out);
	else
		send_around(core, cleared, &(struct perch_slot){0}, out);
}

/* Withdraw the clearance on a pad whose state nobody knows. Return why the pad
 * is unusable. */
static const char *guard_unknown(
	struct core *core, size_t pad, struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];
	struct core_reservation *cleared = core_find_cleared(core, pad);
	const char *reason =
		p->state.refusal[0] != '\0'
			? p->state.refusal
			: po_text(core->config.japanese,
				  "state unknown: the pad's device is silent");

	/* The aircraft may have used its clearance, which the report of the
	 * take-off then needs. */
	if (cleared != NULL ? is_taking_off(core, cleared)
			    : core_find_unreported(core, pad, "") != NULL) {
		if (p->has_order)
			core_add_action(out, ACTION_ABORT, pad);
		p->has_order = false;
		return reason;
	}

	if (!p->is_shut)
		p->is_shut = core_add_action(out, ACTION_CLOSE, pad) != NULL;
	if (cleared != NULL)
		withdraw_landing(core, cleared, out);
	return reason;
}

/* Abort a take-off that the device refuses, and revoke its clearance when the
 * aircraft is seen to stay. The reservation keeps the reason until then, so
 * that the order is not repeated. */
static void stop_take_off(struct core *core, struct core_reservation *cleared,
	struct core_actions *out)
{
	const struct core_pad *p = &core->pads[cleared->pad];

	if (cleared->refusal[0] == '\0' && p->refused_since != 0) {
		memcpy(cleared->refusal, p->state.refusal,
			sizeof(cleared->refusal));
		cleared->refused_at = core->now;
		core_add_action(out, ACTION_ABORT, cleared->pad);
	}
	if (cleared->refusal[0] != '\0' && !p->has_flown &&
		p->state.is == PAD_OCCUPIED &&
		p->state.measured >= cleared->refused_at + CORE_ABORT_MS)
		revoke(core, cleared->pad, cleared, out);
}

/* Return why the device refuses, if that lasts or somebody waits; else NULL. A
 * landing that is ordered goes on: the aircraft must come down. */
static const char *guard_refused(
	struct core *core, size_t pad, struct core_actions *out)
{
	const struct core_pad *p = &core->pads[pad];
	const char *kept = NULL;
	bool is_awaited = false;

	for (size_t i = 0; i < core->count; i++) {
		struct core_reservation *r = &core->reservations[i];

		if (r->pad != pad)
			continue;
		if (is_taking_off(core, r))
			stop_take_off(core, r, out);
		else
			r->refusal[0] = '\0';
		if (r->refusal[0] != '\0')
			kept = r->refusal;
		is_awaited |= core_is_waiting(core, r);
	}

	if (p->refused_since != 0 &&
		(is_awaited || core->now - p->refused_since >= CORE_UNKNOWN_MS))
		return p->state.refusal;
	return kept;
}

/* True if an aircraft in the air wants to land now, and its pad keeps it off.
 * core_divert() serves contingent ones on a pad that is measured. */
static bool is_kept_off(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct perch_reservation *r = &reservation->ledger;
	const struct core_pad *p = &core->pads[reservation->pad];

	if (core_is_cleared(core, reservation))
		return r->movement == PERCH_ARRIVAL && core_is_unusable(p);
	if (!core_may_fly(core, reservation) ||
		(r->flags & PERCH_DISPUTED) != 0)
		return false;
	if (r->state == PERCH_CONTINGENT)
		return p->unknown_since != 0 && r->start <= core->now &&
		       (core->now < r->end ||
			       core_gets_new_window(core, reservation));
	return core_is_reported(p) && core_is_waiting(core, reservation);
}

/* Send an aircraft elsewhere that has waited in the air for CORE_HOLDING_MS.
 * If there is no other place, it keeps this one. */
static void guard_holding(struct core *core,
	struct core_reservation *reservation, struct core_actions *out)
{
	struct perch_slot slot = {0};

	if (!is_kept_off(core, reservation)) {
		reservation->hindered_since = 0;
		return;
	}
	if (reservation->hindered_since == 0)
		reservation->hindered_since = core->now;
	if (core->now - reservation->hindered_since < CORE_HOLDING_MS ||
		!core_is_synced(core))
		return;

	/* No other pad of this port would take an unlisted aircraft. */
	if (core_check_aircraft(core, reservation->ledger.aircraft) !=
		ERR_NOT_FOUND)
		core_find_window(core, reservation, &slot);
	if (slot.pad[0] != '\0' || reservation->ledger.alternate_pad[0] != '\0')
		send_around(core, reservation, &slot, out);
}

/* True if another aircraft uses the group's approach, as in a failsafe, before
 * the cleared movement has begun. Later it is safer to finish that movement. */
static bool has_lost_approach(
	const struct core *core, const struct core_reservation *cleared)
{
	const struct perch_reservation *r = &cleared->ledger;
	const struct pad_state *state = &core->pads[cleared->pad].state;
	bool has_begun =
		strcmp(state->overhead, r->aircraft) == 0 ||
		strcmp(state->overhead, DRIVER_SEVERAL) == 0 ||
		(state->is == PAD_OCCUPIED) == (r->movement == PERCH_ARRIVAL);

	for (size_t i = 0; i < core->port.pads_count && !has_begun; i++) {
		const char *other = core->pads[i].state.settled_overhead;

		if (other[0] != '\0' && strcmp(other, r->aircraft) != 0 &&
			core_same_group(core, cleared->pad, i))
			return true;
	}
	return false;
}

/* Return how long a pad may be unknown before its clearance is withdrawn. */
static int64_t unknown_limit_ms(struct core *core, size_t pad)
{
	const struct core_reservation *cleared = core_find_cleared(core, pad);
	const struct pad_state *state = &core->pads[pad].state;

	/* A withdrawal would stop nothing now, and would turn the landing into
	 * an incursion. The touchdown itself keeps the pad unknown. */
	if (cleared != NULL && cleared->ledger.movement == PERCH_ARRIVAL &&
		state->has_touched_down)
		return CORE_TOUCHDOWN_MS;

	return state->is_precaution &&
			       (cleared == NULL ||
				       !has_lost_approach(core, cleared))
		       ? CORE_PRECAUTION_MS
		       : CORE_UNKNOWN_MS;
}

static void guard_known(struct core *core, size_t pad, struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];
	struct core_reservation *cleared = core_find_cleared(core, pad);
	bool safe;

	if (cleared == NULL)
		return;

	/* The object may be the aircraft, or may be in its way. */
	if (cleared->ledger.movement == PERCH_ARRIVAL &&
		core_is_mere_object(&p->state)) {
		if (!cleared->unidentified_reported)
			cleared->unidentified_reported = core_add_obstacle(
				cleared, pad, OBSTACLE_OBJECT, out);
		withdraw_landing(core, cleared, out);
		return;
	}

	if (p->state.is == PAD_OCCUPIED)
		safe = core_could_be(cleared, p->state.aircraft);
	else /* empty: safe for an arrival, or after a take-off */
		safe = cleared->ledger.movement == PERCH_ARRIVAL ||
		       p->has_flown || p->state.by_air;

	bool is_blocked = has_lost_approach(core, cleared);
	if (is_blocked && cleared->ledger.movement == PERCH_ARRIVAL)
		withdraw_landing(core, cleared, out);
	else if (is_blocked || !safe)
		revoke(core, pad, cleared, out);
}

/* Abort an ordered movement that its reservation does not permit any more. */
static void guard_order(struct core *core, size_t pad, struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];

	if (!p->has_order)
		return;

	const struct core_reservation *reservation =
		core_find(core, &p->ordered_id);
	if (reservation != NULL &&
		core_permits(core, reservation, p->is_take_off))
		return;

	bool is_done = p->is_take_off ? p->has_flown
				      : reservation != NULL &&
						core_occupant(core, pad) ==
							reservation;
	if (is_done || core_add_action(out, ACTION_ABORT, pad) != NULL)
		p->has_order = false;
}

static bool may_land(const struct core *core, const char *aircraft)
{
	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *reservation =
			&core->reservations[i];

		if (strcmp(reservation->ledger.aircraft, aircraft) == 0 &&
			(core_permits(core, reservation, false) ||
				core_may_fly(core, reservation)))
			return true;
	}
	return false;
}

/* The order for an emergency lasts up to 15 minutes. If that flight has ended
 * elsewhere, it must not block the group for longer than a landing takes. */
static void guard_approach(
	struct core *core, size_t pad, struct core_actions *out)
{
	const struct interlock_record *record = &core->config.interlock->record;
	int64_t until = core->now + core_clearance_ms(core, true);

	for (size_t i = 0; i < record->count && core_is_synced(core); i++) {
		const struct movement *order = &record->orders[i].movement;

		if (!order->is_arrival || order->until <= until ||
			core_pad_named(core, record->orders[i].pad) !=
				(int)pad ||
			may_land(core, order->aircraft))
			continue;

		struct core_action *action =
			core_add_action(out, ACTION_SHORTEN, pad);
		if (action != NULL)
			action->movement.until = until;
	}
}

/* True if the object on the pad may be the aircraft of a take-off that is due.
 */
static bool is_about_to_leave(const struct core *core, size_t pad)
{
	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *reservation =
			&core->reservations[i];
		const struct perch_reservation *r = &reservation->ledger;

		if (reservation->pad == pad && r->movement != PERCH_ARRIVAL &&
			(r->state == PERCH_CONFIRMED ||
				r->state == PERCH_CLEARED) &&
			r->start <= core->now + NEAR_MS && core->now < r->end &&
			core_could_be(
				reservation, core->pads[pad].state.aircraft))
			return true;
	}
	return false;
}

/* True if staff have freed the pad on the ledger, but its device still sees
 * something there. */
static bool contradicts_staff(struct core *core, size_t pad)
{
	struct core_pad *p = &core->pads[pad];

	if (p->state.is == PAD_EMPTY) {
		p->is_unvacated &= p->state.is_vouched;
		return false;
	}
	if (p->has_flown || p->pending.is_sent)
		return false;
	if (core_occupant(core, pad) != NULL || p->ledger.blocked) {
		p->is_unvacated = true;
		return false;
	}

	/* core_facts reports a new landing. */
	return p->is_unvacated && p->state.is == PAD_OCCUPIED &&
	       (!p->state.by_air || p->is_landing_recorded) &&
	       !is_about_to_leave(core, pad);
}

void core_guard(struct core *core, size_t pad, struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];
	bool is_measured = p->state.is != PAD_UNKNOWN &&
			   core->now - p->state.measured < CORE_UNKNOWN_MS;

	if (is_measured)
		p->unknown_since = 0;
	else if (p->unknown_since == 0)
		p->unknown_since = core->now;

	if (p->state.refusal[0] == '\0')
		p->refused_since = 0;
	else if (p->refused_since == 0 && is_measured)
		p->refused_since = core->now;

	const char *trouble = NULL;
	if (is_measured) {
		p->is_shut = false;
		trouble = guard_refused(core, pad, out);
		guard_known(core, pad, out);
	} else if (core->now - p->unknown_since >=
			   unknown_limit_ms(core, pad) &&
		   !is_asleep(core, pad)) {
		trouble = guard_unknown(core, pad, out);
	}
	if (contradicts_staff(core, pad) && trouble == NULL)
		trouble = po_text(core->config.japanese,
			"reported as empty, but its "
			"device sees something on it");
	core_report_trouble(core, pad, trouble, out);

	for (size_t i = 0; i < core->count; i++) {
		if (core->reservations[i].pad == pad)
			guard_holding(core, &core->reservations[i], out);
	}
	guard_order(core, pad, out);
	guard_approach(core, pad, out);
}
