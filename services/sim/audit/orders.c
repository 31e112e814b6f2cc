/* sim/audit/orders.c -- "A normal movement", "Emergencies" and "The interlock":
 * a pad has an order exactly while the ledger and its device justify one. */
#include "audit_state.h"

enum { MARGIN_MS = 10 * SECONDS }; /* from an order's end to its clearance's */

/* ---- the interlock ---- */

static const struct movement *find_open(
	const struct audit *audit, const struct audit_pad *pad, bool is_arrival)
{
	const struct interlock_record *record =
		&audit->port->config.interlock->record;

	for (size_t i = 0; i < record->count; i++) {
		if (record->orders[i].movement.is_arrival == is_arrival &&
			same_name(record->orders[i].pad, pad->ledger->name))
			return &record->orders[i].movement;
	}
	return NULL;
}

static struct ruling rule_on_end(const struct audit *audit,
	const struct audit_pad *pad, const struct movement *order)
{
	time_ms proved = audit->port->config.interlock->proved_time;

	if (audit->event->type != PORT_PADS || pad->state.is == PAD_UNKNOWN)
		return FORBID("no measurement shows the pad");
	if (earlier_of(proved, audit->clock) >= order->until + MINUTES)
		return DEMAND("the order has expired");
	if (order->is_arrival ? same_name(pad->state.aircraft, order->aircraft)
			      : pad->state.is == PAD_EMPTY && pad->state.by_air)
		return DEMAND("the movement is over");
	if (order->is_arrival && pad->is_called_off)
		return audit->stepped_at < pad->broken_off_at
			       ? DEMAND("the aircraft has gone around")
			       : ALLOW;
	if (order->is_arrival && pad->broken_off_at != 0)
		return ALLOW;
	return FORBID("the aircraft may still move");
}

void audit_interlock(struct audit *audit, struct audit_pad *pad, bool is_first)
{
	for (size_t i = 0; i < 2; i++) {
		const struct movement *open = find_open(audit, pad, i != 0);

		if (pad->open[i].until != 0)
			audit_compare(audit, pad, "end of order", open == NULL,
				rule_on_end(audit, pad, &pad->open[i]));
		if (open == NULL) {
			pad->open[i] = (struct movement){0};
			continue;
		}

		audit_require(audit, pad, open->until >= pad->open[i].until,
			"has not recorded an order");
		pad->open[i] = *open;
		if (is_first) {
			pad->has_order = true;
			pad->order = audit->core->pads[pad->index].order;
			audit_require(audit, pad, pad->order.until != 0,
				"forgets an order in a restart");
		}
	}
}

/* ---- permissions ---- */

static struct ruling rule_on_permission(const struct audit *audit,
	const struct audit_flight *flight, bool is_arrival)
{
	const struct perch_reservation *r = flight->r;

	if (flight->last.is_open && flight->last.tx.kind != CORE_TX_CLEAR)
		return FORBID("it is taking the permission back");
	if (audit_is_barred(audit, flight->pad, flight))
		return FORBID("the pad is stopped or closed");
	if (audit_is_cleared(audit, flight) &&
		is_arrival == (r->movement == PERCH_ARRIVAL)) {
		for (size_t i = 0; i < audit->pad_count; i++) {
			if (&audit->pads[i] != flight->pad &&
				audit_stands_on(
					audit, &audit->pads[i], r->aircraft))
				return ALLOW;
		}
		return DEMAND("the aircraft is cleared");
	}
	if (!is_arrival || !audit_needs_no_clearance(audit, flight))
		return FORBID("the aircraft has no permission");
	return audit_may_have_stayed(audit, flight)
		       ? ALLOW
		       : DEMAND("the aircraft needs no clearance");
}

/* The timetable may lack an emergency, and so may a process that has just
 * begun. */
static bool may_be_emergency(
	const struct audit *audit, const struct audit_flight *flight)
{
	const struct audit_history *history = &flight->history;
	const struct audit_pad *pad = flight->pad;
	bool is_open = !audit_is_barred(audit, pad, NULL);

	if (pad->is_stopped || pad->closed_height > audit->view.table_height)
		return false;
	for (size_t i = 0; i < audit->pad_count; i++) {
		if (i != pad->index && audit_stands_on(audit, &audit->pads[i],
					       flight->r->aircraft))
			return false;
	}
	if (history->is_emergency &&
		history->right_height > audit->view.table_height)
		return history->pad == (int)pad->index &&
		       (is_open || history->names_pad);
	return is_open &&
	       (audit->view.synced_at == 0 ||
		       (history->height == 0 &&
			       audit->clock < flight->r->end)) &&
	       (flight->r->flags & PERCH_AIRBORNE) != 0 &&
	       flight->r->state == PERCH_CONTINGENT;
}

static bool has_other_order(
	const struct audit *audit, const struct audit_pad *pad)
{
	for (size_t i = 0; i < audit->pad_count; i++) {
		const struct audit_pad *other = &audit->pads[i];

		if (other != pad &&
			(other->has_order || audit_action(audit, other,
						     ACTION_MOVE) != NULL) &&
			audit_same_group(pad, other))
			return true;
	}
	return false;
}

/* ---- `land` and `depart` ---- */

static struct ruling rule_on_order(
	const struct audit *audit, const struct audit_flight *flight)
{
	const struct perch_reservation *r = flight->r;
	const struct audit_pad *pad = flight->pad;
	bool is_cleared = audit_is_cleared(audit, flight);
	bool lands = !is_cleared || r->movement == PERCH_ARRIVAL;
	bool is_repeated = pad->has_order && pad->order.is_arrival == lands &&
			   same_name(pad->order.aircraft, r->aircraft);
	struct ruling permission = rule_on_permission(audit, flight, lands);

	if (permission.is == FORBIDDEN)
		return permission;
	if (is_cleared && (flight->permit_height == 0 ||
				  flight->permit_nonce != r->nonce))
		return FORBID("it has no proof of the clearance");
	if (is_cleared && (audit->clock >= r->until - MARGIN_MS ||
				  audit->port->config.interlock->proved_time >
					  audit->clock + MARGIN_MS))
		return FORBID("the clearance may be nearly over");
	if (!is_cleared && (audit_group_is_cleared(audit, flight) ||
				   audit_holds_two_groups(audit, flight)))
		return FORBID("the emergency must wait for its group");
	if (!(lands ? audit_shows(audit, pad, PAD_EMPTY)
		    : audit_stands_on(audit, pad, r->aircraft)) ||
		pad->state.refusal[0] != '\0' || flight->refused_at != 0)
		return FORBID("the device does not agree");
	if (pad->report.is_open || pad->journal->count > 0)
		return FORBID("a report about the pad is open");
	if (!audit->is_synced && !(is_repeated && pad->open[true].until != 0))
		return FORBID("its view is not current");
	if (audit_is_moving(audit, pad, r->aircraft))
		return FORBID("another aircraft may move in the group");

	if (pad->is_crowded ||
		(is_repeated && audit->stepped_at >= pad->ordered_at) ||
		(pad->has_order && !is_repeated) ||
		audit_action(audit, pad, ACTION_ABORT) != NULL ||
		(!is_cleared && !audit->is_synced))
		return ALLOW;
	return is_repeated && audit->now < pad->ordered_at + SECONDS
		       ? FORBID("it has just sent that order")
		       : permission;
}

/* An order without a clearance is as short as one, and is renewed at half time.
 */
static bool has_right_end(const struct audit *audit,
	const struct audit_flight *flight, time_ms until)
{
	const struct audit_pad *pad = flight->pad;
	time_ms left = pad->order.until - audit->clock;

	if (audit_is_cleared(audit, flight))
		return until == flight->r->until - MARGIN_MS;
	if (pad->has_order && pad->open[true].until != 0 &&
		audit_action(audit, pad, ACTION_ABORT) == NULL &&
		left <= STATION_CLEARANCE_MS &&
		(left > STATION_CLEARANCE_MS / 2 || !audit->is_synced))
		return until == pad->order.until;
	return until ==
	       earlier_of(audit->clock + STATION_CLEARANCE_MS, flight->r->end);
}

void audit_orders(struct audit *audit, struct audit_pad *pad)
{
	const struct core_action *move = audit_action(audit, pad, ACTION_MOVE);
	struct ruling best = FORBID("the aircraft has no permission");
	struct audit_flight *chosen = NULL;

	pad->is_crowded = has_other_order(audit, pad);
	for (size_t i = 0; i < audit->count; i++) {
		struct audit_flight *flight = audit->listed[i];

		if (flight->pad != pad ||
			(flight->r->state != PERCH_CLEARED &&
				flight->r->state != PERCH_CONTINGENT) ||
			(move != NULL && !same_name(move->movement.aircraft,
						 flight->r->aircraft)))
			continue;

		struct ruling ruling = rule_on_order(audit, flight);
		if (chosen == NULL || ruling.is > best.is) {
			best = ruling;
			chosen = flight;
		}
	}
	audit_compare(audit, pad, "land` or `depart", move != NULL, best);
	if (move == NULL || chosen == NULL)
		return;

	audit_require(audit, pad,
		has_right_end(audit, chosen, move->movement.until),
		"gives an order a wrong end");
	chosen->ordered_at = audit->now;
}

/* ---- `stop` ---- */

static struct ruling rule_on_stop(
	const struct audit *audit, const struct audit_pad *pad)
{
	bool lands = pad->order.is_arrival;
	struct ruling least = DEMAND("the reservation has moved or ended");

	if (audit->clock >= pad->order.until + MARGIN_MS)
		return DEMAND("the order is over");
	if (!lands && !audit->is_synced &&
		(audit->view.synced_at != 0 ||
			audit->now > audit->started_at + 4 * SECONDS))
		return DEMAND("it has lost the ledger");

	for (size_t i = 0; i < audit->count; i++) {
		const struct audit_flight *flight = audit->listed[i];

		if (flight->pad != pad ||
			!same_name(flight->r->aircraft, pad->order.aircraft))
			continue;

		struct ruling permission =
			rule_on_permission(audit, flight, lands);
		const char *danger =
			!lands && flight->refused_at != 0
				? "the device refuses"
				: audit_danger(audit, flight, lands);
		if (danger != NULL)
			least = DEMAND(danger);
		else if (permission.is == DUE ||
			 (lands && may_be_emergency(audit, flight)))
			return pad->is_crowded
				       ? ALLOW
				       : FORBID("the order is justified");
		else if (permission.is == ALLOWED)
			return ALLOW;
		else
			least = DEMAND(permission.why);
	}
	return least;
}

/* A dock acts by itself, so it learns of a stop or a closure. */
static void check_bar(struct audit *audit, struct audit_pad *pad)
{
	bool is_barred = audit_is_barred(audit, pad, NULL);

	for (size_t i = 0; is_barred && i < audit->count; i++) {
		if (audit->listed[i]->pad == pad &&
			!audit_is_barred(audit, pad, audit->listed[i]))
			return;
	}
	if (!pad->has_order)
		audit_require(audit, pad, pad->is_barred == is_barred,
			"misinforms the device about a stop or a closure");
}

static void on_abort(struct audit *audit, struct audit_pad *pad)
{
	struct ruling ruling = FORBID("the pad has no order");

	if (pad->has_order)
		ruling = rule_on_stop(audit, pad);
	else if (audit->core->has_new_journal ||
		 (pad->is_prepared &&
			 audit_action(audit, pad, ACTION_BAR) != NULL))
		ruling = ALLOW;
	audit_compare(audit, pad, "stop", true, ruling);

	pad->has_order = pad->is_prepared = false;
	pad->is_called_off |=
		audit->now <= pad->broken_off_at + 4 * SECONDS &&
		audit->now >= audit->station->pads[pad->index].blind_until;
}

static void on_move(struct audit *audit, struct audit_pad *pad,
	const struct movement *order)
{
	struct movement *open = &pad->open[order->is_arrival];

	if (order->until > open->until || pad->is_called_off) {
		*open = *order;
		pad->is_called_off = false;
		pad->broken_off_at = 0;
	}
	pad->has_order = true;
	pad->order = *order;
	pad->ordered_at = audit->now;
}

void audit_stops(struct audit *audit, struct audit_pad *pad)
{
	bool has_saved = false;

	for (size_t i = 0; i < audit->actions->core.count; i++) {
		const struct core_action *action =
			&audit->actions->core.items[i];

		has_saved |= action->type == ACTION_SAVE;
		if (action->pad != pad->index)
			continue;
		if (action->type == ACTION_ABORT) {
			audit_require(audit, pad,
				!has_saved || !pad->is_stopped,
				"waits for the disk before a stop");
			on_abort(audit, pad);
		} else if (action->type == ACTION_MOVE) {
			on_move(audit, pad, &action->movement);
		} else if (action->type == ACTION_PREPARE) {
			pad->is_prepared = true;
		} else if (action->type == ACTION_BAR) {
			pad->is_barred = action->code != 0;
			audit_require(audit, pad,
				!pad->is_barred || !pad->is_prepared,
				"leaves a stopped device prepared");
			pad->is_prepared = false;
		}
	}

	/* The device gets `stop` with the end of the interlock's order, too. */
	if (pad->open[pad->order.is_arrival].until == 0)
		pad->has_order &= audit->core->pads[pad->index].has_order;
	if (pad->has_order)
		audit_compare(
			audit, pad, "stop", false, rule_on_stop(audit, pad));
	check_bar(audit, pad);
}
