/* controller/core/predecessor.c -- see predecessor.h. */
#include "predecessor.h"

#include <stdio.h>
#include <string.h>

#include "contract/contract.h"
#include "facts.h"
#include "query.h"

/* A controller can act so long on a permission that has ended. */
enum { STALE_MS = 2 * CORE_SYNCED_MS };

static bool is_open(const struct core *core, const struct movement *order)
{
	return order->until != 0 &&
	       core_surely_reached(core) < order->until + INTERLOCK_SETTLE_MS;
}

/* Return when any process of this controller first read an operation's block.
 * The block was final by then. The journal keeps the newest blocks. */
static int64_t first_read_at(struct core *core, const struct core_event *event)
{
	struct journal_block *blocks = core->config.journal->blocks;
	struct journal_block *oldest = blocks;

	for (size_t i = 0; i < JOURNAL_BLOCKS_MAX; i++) {
		if (blocks[i].height == event->height &&
			blocks[i].time == event->as_of)
			return blocks[i].read_at;
		if (blocks[i].time < oldest->time)
			oldest = &blocks[i];
	}

	/* A clock that is behind the block proves nothing to a later process.
	 */
	if (oldest->time < event->as_of &&
		event->as_of <= core->now + CORE_SKEW_MS) {
		*oldest = (struct journal_block){
			event->height, event->as_of, core->now};
		core->is_unsaved = true;
	}
	return core->now;
}

static void set_aircraft(struct assumed_order *order, const char *aircraft)
{
	snprintf(order->movement.aircraft, DRIVER_NAME_SIZE, "%s", aircraft);
}

/* ---- clearances ---- */

/* A clearance shows that the orders for other aircraft on its pad are over.
 */
static void assume_cleared(struct core *core, size_t pad,
	struct assumed_order order, const char *aircraft)
{
	struct assumed_order *last = &core->pads[pad].assumed_cleared;

	if (order.height <= last->height)
		return;
	if (strcmp(last->movement.aircraft, aircraft) == 0 &&
		last->movement.until > order.movement.until)
		order.movement.until = last->movement.until;
	set_aircraft(&order, aircraft);
	*last = order;
}

static void on_clear(struct core *core, const struct core_event *event)
{
	const struct perch_outcome *outcome = event->outcome;
	int pad = core_pad_at(core, outcome->port, outcome->pad);
	struct assumed_order order = {.height = event->height,
		.movement = {.is_arrival = outcome->movement == PERCH_ARRIVAL,
			.until = outcome->until - CORE_MARGIN_MS}};

	if (pad < 0)
		return;
	assume_cleared(core, (size_t)pad, order, outcome->aircraft);
	core->pads[pad].replaced_aircraft[0] = '\0';
	if (event->height >= core->predecessor_height) {
		core->predecessor_height = event->height;
		core->predecessor_key = event->signer;
	}
}

/* ---- landings without a clearance ---- */

/* If two aircraft have had a right to the pad, either may have the order. */
static void on_right(struct core *core, const struct perch_id *id,
	const struct core_event *event)
{
	const struct perch_outcome *outcome = event->outcome;
	int pad = core_pad_at(core, outcome->port, outcome->pad);

	if (pad < 0)
		return;

	struct assumed_order *orders = core->pads[pad].assumed_rights;
	struct assumed_order *place = orders;
	for (size_t i = 0; i < CORE_RIGHTS_MAX; i++) {
		if (core_same_id(&orders[i].reservation, id)) {
			place = &orders[i];
			break;
		}
		if (orders[i].movement.until < place->movement.until)
			place = &orders[i];
	}

	bool is_same = core_same_id(&place->reservation, id);
	if (is_same && event->height <= place->height)
		return;
	if (!is_same || !is_open(core, &place->movement))
		*place = (struct assumed_order){.reservation = *id,
			.since = event->as_of,
			.movement = {DRIVER_SEVERAL, true}};
	place->height = event->height;
	if (place->movement.until < outcome->end)
		place->movement.until = outcome->end;
}

/* The end of the order's right was final by the time `final_at`. */
static void end_right(
	const struct core *core, struct assumed_order *order, int64_t final_at)
{
	order->movement.until = earlier_of(order->movement.until,
		final_at + STALE_MS + core_clearance_ms(core, true));
}

/* End a landing's rights on all pads but `kept_pad`. The timetable does that,
 * too, but cannot tell a restarted controller how long ago they ended. */
static void end_rights(struct core *core, const struct perch_id *id,
	int kept_pad, const struct core_event *event)
{
	for (size_t i = 0; i < core->port.pads_count; i++) {
		struct assumed_order *orders = core->pads[i].assumed_rights;

		for (size_t k = 0; k < CORE_RIGHTS_MAX; k++) {
			if ((int)i != kept_pad &&
				is_open(core, &orders[k].movement) &&
				core_same_id(&orders[k].reservation, id) &&
				orders[k].height < event->height)
				end_right(core, &orders[k],
					first_read_at(core, event));
		}
	}
}

static void track_rights(struct core *core, const struct core_event *event)
{
	const struct perch_outcome *outcome = event->outcome;
	const struct perch_id *id = &event->op->reservation;
	unsigned kind = event->op->kind;
	int pad = core_pad_at(core, outcome->port, outcome->pad);

	if (kind == PERCH_OP_DECLARE_EMERGENCY) {
		end_rights(core, &outcome->reservation, pad, event);
		on_right(core, &outcome->reservation, event);
	} else if (kind == PERCH_OP_GO_AROUND || kind == PERCH_OP_REVOKE ||
		   kind == PERCH_OP_END_FLIGHT || kind == PERCH_OP_TERMINATE) {
		end_rights(core, id, -1, event);
	}
}

/* A flight can stay contingent after it was ended, or while it is on the
 * ground. */
static bool has_right(const struct core *core,
	const struct core_reservation *landing,
	const struct assumed_order *order)
{
	const struct core_note *note = core_note_of(core, &order->reservation);

	return landing->ledger.state == PERCH_CONTINGENT &&
	       !core_is_on_ground(core, landing) &&
	       (note == NULL || note->basis_height <= order->height);
}

/* Such an order is renewed while its right lasts. */
static void update_right(
	struct core *core, size_t pad, struct assumed_order *order)
{
	const struct core_reservation *landing =
		core_find(core, &order->reservation);

	if (landing != NULL)
		set_aircraft(order, landing->ledger.aircraft);
	if (order->movement.until == 0 || order->height > core->read_height)
		return;

	if (landing != NULL && landing->pad == pad &&
		has_right(core, landing, order))
		order->movement.until = landing->ledger.end;
	else
		end_right(core, order, core->now);
}

/* ---- reports ---- */

static void end_order(
	struct assumed_order *order, const struct core_event *event)
{
	const struct perch_op *op = event->op;

	if (order->height <= event->height &&
		order->movement.is_arrival == (op->kind == PERCH_OP_LANDED) &&
		(strcmp(order->movement.aircraft, op->aircraft) == 0 ||
			(order->since != 0 && core_same_id(&order->reservation,
						      &op->reservation))))
		order->movement.until = 0;
}

static void on_report(struct core *core, const struct core_event *event)
{
	const struct perch_op *op = event->op;
	bool is_arrival = op->kind == PERCH_OP_LANDED;
	int pad = core_pad_at(core, op->port, op->pad);

	if (pad < 0)
		return;

	struct core_pad *p = &core->pads[pad];
	end_order(&p->assumed_cleared, event);
	for (size_t i = 0; i < CORE_RIGHTS_MAX; i++)
		end_order(&p->assumed_rights[i], event);

	/* Both controllers may have measured this movement. */
	struct journal_pad *kept = core_journal(core, (size_t)pad);
	const struct measured_movement *own = kept->movements;
	if (kept->count > 0 && own->is_arrival == is_arrival &&
		op->time >= own->time - CORE_SKEW_MS &&
		strcmp(own->aircraft, op->aircraft) == 0)
		core_drop_movement(core, (size_t)pad);

	if (event->height < p->fact_height)
		return;
	p->fact_height = event->height;

	if (!event->outcome->incursion ||
		strcmp(p->replaced_aircraft, op->aircraft) == 0)
		p->replaced_aircraft[0] = '\0';
	else if (kept->is_landing_recorded &&
		 strcmp(kept->recorded_aircraft, op->aircraft) != 0)
		memcpy(p->replaced_aircraft, kept->recorded_aircraft,
			DRIVER_NAME_SIZE);
	kept->is_landing_recorded = is_arrival;
	memcpy(kept->recorded_aircraft, op->aircraft, DRIVER_NAME_SIZE);
}

void predecessor_on_op(struct core *core, const struct core_event *event)
{
	unsigned kind = event->op->kind;

	/* A controller in service may be the standby after its next start. */
	track_rights(core, event);
	if (core->is_in_service)
		return;

	if (kind == PERCH_OP_CLEAR)
		on_clear(core, event);
	else if (kind == PERCH_OP_LANDED || kind == PERCH_OP_DEPARTED)
		on_report(core, event);
}

/* A new computer has not read the block with a clearance that is in force. */
void predecessor_on_timetable(struct core *core)
{
	for (size_t i = 0; i < core->count; i++) {
		const struct perch_reservation *r =
			&core->reservations[i].ledger;
		struct assumed_order order = {.height = core->read_height,
			.movement = {.is_arrival = r->movement == PERCH_ARRIVAL,
				.until = r->until - CORE_MARGIN_MS}};
		size_t pad = core->reservations[i].pad;

		if (r->state == PERCH_CLEARED &&
			core->pads[pad].fact_height <= core->read_height &&
			core->pads[pad].assumed_cleared.movement.until <
				order.movement.until)
			assume_cleared(core, pad, order, r->aircraft);
	}

	for (size_t i = 0; i < core->port.pads_count; i++) {
		for (size_t k = 0; k < CORE_RIGHTS_MAX; k++)
			update_right(core, i, &core->pads[i].assumed_rights[k]);
	}
}

/* Assume the orders that only older blocks would show: that of an emergency,
 * and that of a take-off whose clearance has ended early. */
static void assume_unread(struct core *core, const struct core_reservation *own)
{
	const struct perch_reservation *r = &own->ledger;

	if (core_looks_like_emergency(core, own)) {
		struct perch_outcome window = {.end = r->end};

		memcpy(window.port, r->port, sizeof(window.port));
		memcpy(window.pad, r->pad, sizeof(window.pad));
		on_right(core, &r->id,
			&(struct core_event){.height = core->read_height,
				.as_of = r->start,
				.outcome = &window});
	} else if (r->until != 0 && (r->flags & PERCH_UNREPORTED) != 0) {
		assume_cleared(core, own->pad,
			(struct assumed_order){.height = core->read_height,
				.movement.until =
					r->until +
					core_clearance_ms(core, false)},
			r->aircraft);
	}
}

void predecessor_on_new_journal(struct core *core)
{
	core->has_new_journal = true;
	for (size_t i = 0; i < core->count; i++) {
		if (core->reservations[i].ledger.state != PERCH_CLEARED)
			assume_unread(core, &core->reservations[i]);
	}
}

void predecessor_correct_clock(struct core *core, int64_t step)
{
	/* A time that is too late only keeps a pad free for longer. */
	if (step < 0 || !core->has_ledger)
		return;

	struct journal_block *blocks = core->config.journal->blocks;
	for (size_t i = 0; i < JOURNAL_BLOCKS_MAX && blocks[i].height != 0;
		i++) {
		blocks[i].read_at += step;
		core->is_unsaved = true;
	}

	for (size_t i = 0; i < core->port.pads_count; i++) {
		struct assumed_order *orders = core->pads[i].assumed_rights;

		for (size_t k = 0; k < CORE_RIGHTS_MAX; k++) {
			if (orders[k].movement.until != 0)
				orders[k].movement.until += step;
		}
	}
}

static void lower(const struct core *core, uint64_t *height,
	const struct assumed_order *order)
{
	if (is_open(core, &order->movement) && order->height < *height)
		*height = order->height;
}

uint64_t predecessor_height(const struct core *core)
{
	uint64_t height = UINT64_MAX;

	for (size_t i = 0; !core->is_in_service && i < core->port.pads_count;
		i++) {
		lower(core, &height, &core->pads[i].assumed_cleared);
		for (size_t k = 0; k < CORE_RIGHTS_MAX; k++)
			lower(core, &height, &core->pads[i].assumed_rights[k]);
	}
	return height;
}

/* ---- taking over ---- */

/* Remove what is left of this controller's last service. */
static void drop_own_past(struct core *core, struct interlock_record *record)
{
	for (size_t i = record->count; i-- > 0;) {
		if (!is_open(core, &record->orders[i].movement))
			record->orders[i] = record->orders[--record->count];
	}
	for (size_t i = 0; i < core->port.pads_count; i++)
		core_journal(core, i)->count = core->pads[i].inherited = 0;
}

void predecessor_hand_over(struct core *core, struct interlock *interlock,
	int64_t lease_end, bool was_replaced)
{
	int64_t last_until = lease_end + core_clearance_ms(core, true);

	predecessor_on_timetable(core);
	if (was_replaced)
		drop_own_past(core, &interlock->record);
	core->is_unsaved = true;

	for (size_t i = 0; i < core->port.pads_count; i++) {
		struct core_pad *p = &core->pads[i];

		/* No timetable shows the order of a flight that has left the
		 * port. */
		p->has_stray_order = core->has_new_journal && !was_replaced;
		if (is_open(core, &p->assumed_cleared.movement))
			interlock_assume(
				interlock, i, &p->assumed_cleared.movement);
		for (size_t k = 0; k < CORE_RIGHTS_MAX; k++) {
			struct movement order = p->assumed_rights[k].movement;

			order.until = earlier_of(order.until, last_until);
			if (is_open(core, &order) &&
				p->assumed_rights[k].since <=
					lease_end + CORE_SKEW_MS)
				interlock_assume(interlock, i, &order);
		}
	}
}
