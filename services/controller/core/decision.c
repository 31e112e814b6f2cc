/* controller/core/decision.c -- see decision.h. The numbers of the rules are
 * those of run/docs/explanation/safety.md.
 */
#include "decision.h"

#include <string.h>

#include "actions.h"
#include "guard.h"
#include "permit.h"
#include "query.h"

/* An aircraft whose landing has moved may still come to its old pad, so the
 * interlock keeps that group. It must not collect all groups in this way. */
enum { GROUPS_PER_AIRCRAFT_MAX = 2 };

static bool is_ordered(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct core_pad *p = &core->pads[reservation->pad];

	return p->has_order &&
	       core_same_id(&p->ordered_id, &reservation->ledger.id);
}

/* ---- permissions of the ledger ---- */

/* True if the controller is taking the reservation's permission back. */
static bool is_being_withdrawn(const struct core_reservation *reservation)
{
	const struct pending_submit *pending = &reservation->pending;

	return pending->is_sent && pending->tx.kind == CORE_TX_REVOKE;
}

/* True if the aircraft has come down on another pad after this time. */
static bool has_landed_beside(const struct core *core,
	const struct core_reservation *landing, int64_t after)
{
	for (size_t i = 0; i < core->port.pads_count; i++) {
		if (i != landing->pad &&
			core_stands_on(core, i, landing->ledger.aircraft) &&
			core->pads[i].stands_since > after)
			return true;
	}
	return false;
}

/* True if the ledger permits this reservation's movement on its pad now. */
static bool is_permitted(const struct core *core,
	const struct core_reservation *reservation, bool is_arrival)
{
	if (is_being_withdrawn(reservation) ||
		core_is_barred(core, reservation->pad, reservation))
		return false;
	if (core_is_cleared(core, reservation))
		return is_arrival == (reservation->ledger.movement ==
					     PERCH_ARRIVAL) &&
		       !(core_has_permit(reservation) &&
			       has_landed_beside(core, reservation,
				       reservation->permit.since));
	return is_arrival && core_needs_no_clearance(core, reservation);
}

/* True if an ordered landing may be an emergency's, which the core cannot see
 * yet: it is still reading old blocks after its start, it has skipped them, or
 * the timetable lacks the emergency. A `stop` would send an aircraft around
 * that must come down. Such an order is not renewed. */
static bool may_be_emergency(const struct core *core, size_t pad,
	const struct core_reservation *reservation)
{
	const struct core_note *note =
		core_note_of(core, &reservation->ledger.id);

	if (core_is_stopped(core, pad) ||
		core->pads[pad].closed_height > core->read_height ||
		has_landed_beside(core, reservation, 0))
		return false;
	if (note != NULL && note->is_emergency &&
		note->basis_height > core->read_height)
		return note->pad == (int)pad &&
		       (note->insists || !core_is_barred(core, pad, NULL));
	return (core->synced_at == 0 ||
		       (note == NULL && core->now < reservation->ledger.end)) &&
	       (reservation->ledger.flags & PERCH_AIRBORNE) != 0 &&
	       reservation->ledger.state == PERCH_CONTINGENT &&
	       !core_is_barred(core, pad, NULL);
}

/* ---- stopping ---- */

/* An emergency comes before another landing, and that before a take-off. */
static int rank_of(const struct core *core, const struct core_pad *pad)
{
	const struct core_note *note = core_note_of(core, &pad->ordered_id);

	return pad->order.is_arrival + (note != NULL && note->is_emergency);
}

/* True if the pad must give way to another one that has an order, because both
 * were put into one group. */
static bool gives_way(const struct core *core, size_t pad)
{
	const struct core_pad *own = &core->pads[pad];

	for (size_t i = 0; i < core->port.pads_count; i++) {
		const struct core_pad *other = &core->pads[i];

		if (other->has_order &&
			strcmp(other->order.aircraft, own->order.aircraft) !=
				0 &&
			core_same_group(core, pad, i) &&
			rank_of(core, other) >= rank_of(core, own))
			return true;
	}
	return false;
}

/* A controller that has just started has not lost the ledger yet. */
static bool has_lost_ledger(const struct core *core)
{
	return !core_is_synced(core) &&
	       (core->synced_at != 0 ||
		       core->now - core->started_at > CORE_SYNCED_MS);
}

/* True if the pad was last measured empty, recently, and no other aircraft is
 * in its approach. */
static bool is_clear_to_land(const struct core *core, size_t pad)
{
	const struct core_pad *p = &core->pads[pad];

	return p->was_empty &&
	       core->now - p->state.measured < CORE_UNKNOWN_MS &&
	       interlock_find_blocking(
		       core->config.interlock, pad, p->order.aircraft) == NULL;
}

static bool may_go_on(struct core *core, size_t pad)
{
	const struct core_pad *p = &core->pads[pad];
	const struct core_reservation *reservation =
		core_find(core, &p->ordered_id);
	bool is_arrival = p->order.is_arrival;

	/* A restore has voided the timetable. The landing may still finish. */
	if (core->read_height == 0)
		return is_arrival && !core_is_stopped(core, pad) &&
		       core->now < p->order.until + CORE_MARGIN_MS &&
		       is_clear_to_land(core, pad);
	/* Rule 1: an order ends when its reservation moves. */
	if (reservation == NULL || reservation->pad != pad ||
		gives_way(core, pad))
		return false;
	if (core->now >= p->order.until + CORE_MARGIN_MS ||
		!core_is_safe(core, reservation, is_arrival))
		return false;
	/* Rule 4: a take-off ends with the ledger, and a landing finishes. */
	if (!is_arrival && has_lost_ledger(core))
		return false;
	/* Rules 2 and 3. */
	return is_permitted(core, reservation, is_arrival) ||
	       (is_arrival && may_be_emergency(core, pad, reservation));
}

/* A device gets an abort from io/orders.c when the interlock ends its order. */
static void stop_order(struct core *core, size_t pad, struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];

	if (p->has_stray_order &&
		(p->has_order ||
			core_add_action(out, ACTION_ABORT, pad) != NULL))
		p->has_stray_order = false;

	if (!p->has_order || may_go_on(core, pad))
		return;
	if (!interlock_has_order(
		    core->config.interlock, pad, p->order.is_arrival))
		p->has_order = false;
	else if (core_add_action(out, ACTION_ABORT, pad) != NULL)
		p->has_order = p->is_prepared = false;
}

/* True if the pad is stopped, or closed without an emergency that opens it. */
static bool is_barred_to_all(const struct core *core, size_t pad)
{
	if (!core_is_barred(core, pad, NULL))
		return false;
	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *one = &core->reservations[i];

		if (one->pad == pad && core_needs_no_clearance(core, one) &&
			!core_is_barred(core, pad, one))
			return false;
	}
	return true;
}

/* A device may act without an order: a dock calls its aircraft home. So it
 * learns of a stop or a closure, and gives up what it was prepared for. */
static void bar_pad(struct core *core, size_t pad, struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];
	bool is_barred = is_barred_to_all(core, pad);

	if (is_barred == p->is_barred || (is_barred && p->has_order))
		return;
	if (is_barred && p->is_prepared &&
		core_add_action(out, ACTION_ABORT, pad) == NULL)
		return;

	struct core_action *action = core_add_action(out, ACTION_BAR, pad);
	if (action == NULL)
		return;
	action->code = p->is_barred = is_barred;
	p->is_prepared = false;
}

void core_stop_orders(struct core *core, struct core_actions *out)
{
	for (size_t i = 0; i < core->port.pads_count; i++) {
		stop_order(core, i, out);
		bar_pad(core, i, out);
	}
}

/* ---- ordering ---- */

/* Return the order for a landing without a clearance. It is as short as a
 * clearance, and is renewed at half time while the core is current. */
static struct movement uncleared_landing(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct core_pad *p = &core->pads[reservation->pad];
	int64_t length = core_clearance_ms(core, true);
	struct movement order = {
		.is_arrival = true, .until = core->now + length};
	int64_t left = p->order.until - core->now;

	/* More than its length is left if the clock has been set back. */
	if (is_ordered(core, reservation) && left <= length &&
		(left > length / 2 || !core_is_synced(core)))
		return p->order;

	if (order.until > reservation->ledger.end)
		order.until = reservation->ledger.end;
	memcpy(order.aircraft, reservation->ledger.aircraft,
		sizeof(order.aircraft));
	return order;
}

/* Return why the pad or its approach cannot take an emergency, or
 * OBSTACLE_NONE. */
static enum core_obstacle emergency_obstacle(
	const struct core *core, const struct core_reservation *emergency)
{
	const struct core_pad *p = &core->pads[emergency->pad];

	if (!core_pad_is_fresh(core, emergency->pad))
		return OBSTACLE_UNMEASURED;
	if (p->state.is != PAD_EMPTY)
		return OBSTACLE_OCCUPIED;
	if (core_is_unusable(p))
		return OBSTACLE_REFUSED;
	if (core_group_is_cleared(core, emergency))
		return OBSTACLE_GROUP;
	if (interlock_count_landings(core->config.interlock, emergency->pad,
		    emergency->ledger.aircraft) >= GROUPS_PER_AIRCRAFT_MAX)
		return OBSTACLE_TOO_MANY;
	return OBSTACLE_NONE;
}

/* Find the order that the ledger and the pad's last measurement justify. */
static bool find_order(struct core *core, struct core_reservation *reservation,
	struct movement *order, struct core_actions *out)
{

	if (core_is_cleared(core, reservation)) {
		/* A clock that is behind would give the device too much time.
		 */
		if (core->config.interlock->proved_time >
			core->now + CORE_MARGIN_MS)
			return false;
		*order = reservation->permit.movement;
		return core_measured_obstacle(core, reservation) ==
			       OBSTACLE_NONE &&
		       is_permitted(core, reservation, order->is_arrival) &&
		       core_require_proof(reservation, out);
	}

	if (reservation->ledger.state != PERCH_CONTINGENT ||
		!is_permitted(core, reservation, true))
		return false;
	*order = uncleared_landing(core, reservation);
	return emergency_obstacle(core, reservation) == OBSTACLE_NONE;
}

static void give_order(struct core *core, struct core_reservation *reservation,
	struct core_actions *out)
{
	size_t pad = reservation->pad;
	struct core_pad *p = &core->pads[pad];
	bool is_repeated = is_ordered(core, reservation);
	struct movement order;

	/* An unanswered report about the pad may say that this movement is
	 * done. */
	if (p->pending.is_sent || core_journal(core, pad)->count > 0 ||
		!find_order(core, reservation, &order, out) ||
		core->now >= order.until ||
		!core_is_safe(core, reservation, order.is_arrival))
		return;
	/* A core that lags behind the ledger may have missed a stop. So it only
	 * repeats a landing that is under way. */
	if (!core_is_synced(core) &&
		!(is_repeated &&
			interlock_has_order(core->config.interlock, pad, true)))
		return;
	if (interlock_find_blocking(
		    core->config.interlock, pad, order.aircraft) != NULL) {
		core_report_obstacle(reservation, pad, OBSTACLE_MOVING, out);
		return;
	}
	if (p->has_order &&
		(!is_repeated || core->now - p->ordered_at < CORE_RETRY_MS))
		return;

	struct core_action *action = core_add_action(out, ACTION_MOVE, pad);
	if (action == NULL)
		return;
	action->movement = p->order = order;
	p->has_order = true;
	p->ordered_id = reservation->ledger.id;
	p->ordered_at = core->now;
	p->idle_since = 0;
}

/* The interlock learns of an order only after this step. So a group that has an
 * order gets no second one. */
static bool group_has_other_order(
	const struct core *core, const struct core_reservation *reservation)
{
	for (size_t i = 0; i < core->port.pads_count; i++) {
		if (i != reservation->pad && core->pads[i].has_order &&
			core_same_group(core, reservation->pad, i))
			return true;
	}
	return false;
}

/* Return why a contingent landing has no order. */
static enum core_obstacle contingent_obstacle(
	const struct core *core, const struct core_reservation *landing)
{
	if (!core_is_emergency(core, landing))
		return OBSTACLE_NO_SLOT;
	if (core_is_stopped(core, landing->pad))
		return OBSTACLE_STOPPED;
	if (core_is_barred(core, landing->pad, landing))
		return OBSTACLE_CLOSED;

	enum core_obstacle obstacle = emergency_obstacle(core, landing);
	if (obstacle == OBSTACLE_NONE &&
		interlock_find_blocking(core->config.interlock, landing->pad,
			landing->ledger.aircraft) != NULL)
		return OBSTACLE_MOVING;
	return obstacle;
}

/* Rule 6: a contingent landing has no open request, for which clear.c would
 * report an obstacle. */
static void explain_wait(const struct core *core,
	struct core_reservation *landing, struct core_actions *out)
{
	if (!core_is_synced(core) ||
		landing->withdrawn_height > core->read_height ||
		!core_may_fly(core, landing) ||
		core_is_on_ground(core, landing))
		return;
	core_report_obstacle(landing, landing->pad,
		is_ordered(core, landing) ? OBSTACLE_NONE
					  : contingent_obstacle(core, landing),
		out);
}

void core_give_orders(struct core *core, struct core_actions *out)
{
	if (core_is_old_network(core))
		return;

	for (size_t i = 0; i < core->count; i++) {
		struct core_reservation *reservation = &core->reservations[i];
		unsigned state = reservation->ledger.state;

		if ((state == PERCH_CLEARED || state == PERCH_CONTINGENT) &&
			!group_has_other_order(core, reservation))
			give_order(core, reservation, out);
		if (state == PERCH_CONTINGENT)
			explain_wait(core, reservation, out);
	}
}
