/* port/core/decision.c -- see decision.h. The numbers of the rules are
 * those of run/docs/explanation/safety.md.
 */
#include "decision.h"

#include <string.h>

#include "actions.h"
#include "emergency.h"
#include "guard.h"
#include "query.h"

static bool is_same_movement(const struct movement *a, const struct movement *b)
{
	return a->is_arrival == b->is_arrival &&
	       strcmp(a->aircraft, b->aircraft) == 0;
}

/* True if the aircraft has come down on another pad since its clearance. */
static bool has_landed_beside(
	const struct core *core, size_t pad, const struct perch_lock *lock)
{
	int other = core_find_identified(core, lock->aircraft);

	return other >= 0 && (size_t)other != pad &&
	       core->pads[other].stands_since > lock->from;
}

/* Return the reservation that may move on this pad now, or NULL (rules 1 to
 * 3). */
static struct core_reservation *find_permitted(
	const struct core *core, size_t pad)
{
	struct core_reservation *cleared = core_find_cleared(core, pad);
	const struct perch_lock *lock = core_lock(core, pad);

	if (cleared == NULL || core->pads[pad].revoked_lock == lock->number ||
		core_is_barred(core, pad, cleared) ||
		has_landed_beside(core, pad, lock) ||
		!core_is_safe(core, cleared, lock->movement == PERCH_ARRIVAL))
		return NULL;
	/* The journal has a landing under this aircraft's name. Either the
	 * aircraft is down and needs no order, or the object is a passer-by,
	 * and the aircraft must stay away from that person. */
	if (lock->movement == PERCH_ARRIVAL &&
		core_has_unreported_landing(core, lock->aircraft))
		return NULL;
	return cleared;
}

/* ---- stopping ---- */

/* An emergency comes before another landing, and that before a take-off. */
static int rank_of(const struct core *core, size_t pad)
{
	const struct core_reservation *cleared = core_find_cleared(core, pad);

	return core->pads[pad].order.is_arrival +
	       (cleared != NULL ? core_urgency(core, cleared) : 0);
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
			rank_of(core, i) >= rank_of(core, pad))
			return true;
	}
	return false;
}

/* True if the view is no longer current. A controller that has just started
 * gets CORE_SYNCED_MS for its first confirmation, before it aborts a take-off
 * that it has inherited. */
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

bool core_may_go_on(const struct core *core, size_t pad)
{
	const struct core_pad *p = &core->pads[pad];

	/* A restore has voided the timetable, so no lock justifies the order. A
	 * take-off stops. A landing may finish while its pad is free and not
	 * stopped, because the aircraft has to come down. */
	if (core->read_height == 0)
		return p->order.is_arrival && !core_is_stopped(core, pad) &&
		       core->now < p->order.until + CORE_MARGIN_MS &&
		       is_clear_to_land(core, pad);
	/* Rule 4: a controller that is cut off cannot read an abort or a stop.
	 * So it ends a take-off, but lets a landing finish. */
	if (!p->order.is_arrival && has_lost_ledger(core))
		return false;
	if (find_permitted(core, pad) == NULL || gives_way(core, pad))
		return false;

	struct movement permitted = core_order_of(core_lock(core, pad));
	return is_same_movement(&p->order, &permitted);
}

/* Abort the pad's order if it is no longer justified. If the interlock has
 * already ended the order, io/orders.c has sent the abort. */
static void stop_order(struct core *core, size_t pad, struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];

	if (!p->has_order || core_may_go_on(core, pad))
		return;

	if (!p->owes_abort && !interlock_has_order(core->config.interlock, pad,
				      p->order.is_arrival))
		p->has_order = false;
	else if (core_add_action(out, ACTION_ABORT, pad) != NULL)
		p->has_order = p->is_prepared = p->owes_abort = false;
}

/* True if the pad is stopped, or closed without an emergency that opens it. */
static bool is_barred_to_all(const struct core *core, size_t pad)
{
	if (!core_is_barred(core, pad, NULL))
		return false;
	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *one = &core->reservations[i];

		if (one->pad == pad && core_is_emergency(core, one) &&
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

/* True if another pad of the group has an order. The interlock records an order
 * only after this step, so it would not keep the core from ordering two
 * movements in one step. */
static bool group_has_other_order(const struct core *core, size_t pad)
{
	for (size_t i = 0; i < core->port.pads_count; i++) {
		if (i != pad && core->pads[i].has_order &&
			core_same_group(core, pad, i))
			return true;
	}
	return false;
}

/* True if the lock has had its one `depart` (rule 4). People who have seen that
 * order end may walk up to the aircraft, so it must not get a second one. That
 * includes the order of an earlier process, which may have ended it. guard.c
 * withdraws the clearance if the aircraft has stayed. */
static bool is_spent(const struct core *core, size_t pad)
{
	const struct core_pad *p = &core->pads[pad];

	return p->ordered_lock == core_lock(core, pad)->number &&
	       (!p->has_order || p->ordered_at == 0);
}

/* True if the movement of the pad's lock is still ahead, and may begin now. */
static bool may_begin(const struct core *core,
	const struct core_reservation *cleared, const struct movement *order)
{
	size_t pad = cleared->pad;

	/* Give no order while a block proves that the port's clock is far
	 * behind. The device could begin the movement after the clearance has
	 * ended on the ledger. */
	if (core->now >= order->until || core->config.interlock->proved_time >
						 core->now + CORE_MARGIN_MS)
		return false;
	/* After the clock was set back, wait for the driver's next poll. A
	 * driver may end its order when it sees that step. The core's
	 * repetition would then be a second `depart` under the same lock. */
	if (!order->is_arrival && (is_spent(core, pad) || core->is_set_back))
		return false;
	return core_journal(core, pad)->count == 0 &&
	       core_measured_obstacle(core, cleared) == OBSTACLE_NONE;
}

static void give_order(struct core *core, size_t pad, struct core_actions *out)
{
	struct core_reservation *cleared = find_permitted(core, pad);
	struct core_pad *p = &core->pads[pad];

	if (cleared == NULL || group_has_other_order(core, pad))
		return;

	struct movement order = core_order_of(core_lock(core, pad));
	if (!may_begin(core, cleared, &order))
		return;
	/* A core that lags behind the ledger may have missed a stop. So it only
	 * repeats a landing that is under way. */
	if (!core_is_synced(core) &&
		!(p->has_order && p->ordered_at != 0 &&
			interlock_has_order(core->config.interlock, pad, true)))
		return;
	if (interlock_find_blocking(
		    core->config.interlock, pad, order.aircraft) != NULL) {
		core_report_obstacle(cleared, pad, OBSTACLE_MOVING, out);
		return;
	}
	if (p->has_order && p->order.until == order.until &&
		core->now - p->ordered_at < CORE_RETRY_MS)
		return;

	struct core_action *action = core_add_action(out, ACTION_MOVE, pad);
	if (action == NULL)
		return;
	action->movement = p->order = order;
	p->has_order = true;
	p->owes_abort = p->is_order_outdated = false;
	p->ordered_at = core->now;
	p->ordered_lock = core_lock(core, pad)->number;
	p->idle_since = 0;
}

void core_give_orders(struct core *core, struct core_actions *out)
{
	for (size_t i = 0; i < core->port.pads_count; i++)
		give_order(core, i, out);
}
