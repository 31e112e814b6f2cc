/* contract/ops/declare_emergency.c -- `declare_emergency`: report an emergency.
 *
 * An emergency is granted at once: it needs no proof, no quota and no free
 * window. To limit abuse, it takes one pad for EMERGENCY_MS only, and is
 * refused for an aircraft that cannot be moving. The port still has to clear it
 * (booking/emergency.h), and can end it earlier (`end_emergency`).
 */
#include "contract/booking/emergency.h"
#include "contract/booking/flight.h"
#include "contract/booking/landing.h"
#include "contract/booking/recall.h"
#include "contract/booking/reservation.h"
#include "contract/booking/window.h"
#include "contract/prices/quote.h"
#include "contract/prices/terms.h"
#include "contract/rule_changes.h"
#include "contract/state/doubt.h"
#include "contract/state/party.h"
#include "contract/state/port.h"
#include "contract/state/room.h"
#include "contract/state/timetable.h"
#include "contract/state/undo.h"
#include "gen/operations.h"

/* Return the present time. If another reservation of the pad group has this
 * start, return a later millisecond: starts must be unique. */
static time_ms free_start(
	const struct op_context *context, const struct group *group)
{
	const struct state *state = context->state;
	time_ms start = context->now;

	while (group_has_start(state, group, start))
		start++;
	return start;
}

/* True if the aircraft can be moving: it is in the air or on the pad, or it has
 * a clearance. That may have ended minutes ago, and the report may be late. */
static bool can_move(
	const struct op_context *context, const struct reservation *self)
{
	return flight_is_under_way(context->state, self) ||
	       reservation_on_pad(self) ||
	       (self->state != RESERVATION_HELD &&
		       context->now < self->until + EMERGENCY_MS);
}

/* End a reservation's emergency, if it has one. Before version 3, any
 * contingent window counts as an emergency. But the window of an unreported
 * take-off stays, because the aircraft may still use its clearance. */
static void end_other(const struct op_context *context, uint32_t index)
{
	struct state *state = context->state;
	const struct reservation *self = reservation_at(state, index);

	if (!rule_active(state, RULE_EMERGENCY_REQUEST)) {
		if ((self->flags & FLAG_UNREPORTED) == 0 &&
			contingent_blocks(state, self))
			contingent_end_window(state, index, NULL);
		return;
	}
	if (self->emergency)
		emergency_end(state, index, &context->cause);
}

/* An aircraft has one emergency, so an earlier one ends. */
static void end_others(const struct op_context *context, uint32_t index)
{
	struct state *state = context->state;
	const struct reservation *self = reservation_at(state, index);
	uint32_t at = aircraft_first(state, reservation_aircraft(state, self));

	for (; at != TABLE_NONE && !undo_is_exceeded(state);
		at = reservation_at(state, at)->aircraft_next) {
		const struct reservation *one = reservation_at(state, at);

		if (at != index && one->party == context->party)
			end_other(context, at);
	}
}

/* Begin the emergency of an aircraft that is on its pad. A stay that is longer
 * than the emergency keeps its window, or others could book the occupied pad.
 * The emergency then ends earlier, at `until`, because the whole pad group
 * waits for it. */
static void block_pad(struct op_context *context, uint32_t index)
{
	struct reservation *self =
		reservation_begin_edit(context->state, index);
	enum reservation_state from = self->state;
	time_ms end =
		(context->now > self->start ? context->now : self->start) +
		EMERGENCY_MS;

	self->flags |= FLAG_ON_PAD;
	self->state = RESERVATION_CONTINGENT;
	self->asked = 0;
	self->until = 0;
	if (self->emergency && end < self->end)
		self->until = end;
	else
		reservation_set_end(context->state, self, end);
	reservation_end_edit(context->state, index, from, &context->cause);
}

static bool is_on(const struct reservation *self, const struct window *pad)
{
	return self->port == pad->port && self->pad == pad->pad;
}

/* An aircraft that is descending to its pad must not get a `stop` because it
 * declares an emergency. But a pilot who no longer insists on a closed pad
 * loses the clearance for it. */
static bool keeps_clearance(const struct state *state,
	const struct reservation *self, const struct window *to)
{
	return self->emergency && self->state == RESERVATION_CLEARED &&
	       self->movement == MOVEMENT_ARRIVAL && is_on(self, to) &&
	       pad_is_open_for(state, self, state->time, self->until);
}

/* Give the aircraft the wanted pad now. If its group or port is full, or it has
 * moved too often, it gets the pad that it has reserved. */
static void take_pad(
	struct op_context *context, uint32_t index, const struct window *wanted)
{
	struct state *state = context->state;
	struct reservation *self = reservation_at(state, index);
	struct window own = window_of(self);
	bool may_move = room_at_pad(state, wanted, &own) &&
			landing_may_move(state, self, wanted, EMERGENCY_MOVES);
	struct window to = may_move ? *wanted : own;

	landing_count_move(state, self, &to);

	/* The pilot has insisted on the wanted pad, and on no other one. */
	table_touch(&state->reservations, index);
	self->insists &= to.port == wanted->port && to.pad == wanted->pad;

	if ((self->flags & FLAG_UNREPORTED) != 0)
		flight_give_up_take_off(state, index);

	enum reservation_state next = keeps_clearance(state, self, &to)
					      ? RESERVATION_CLEARED
					      : RESERVATION_CONTINGENT;
	to.start = free_start(context, group_of(state, to.port, to.pad));
	to.end = to.start + EMERGENCY_MS;
	self->flags &= (uint8_t) ~(FLAG_UNREPORTED | FLAG_STRANDED);
	self->flags |= FLAG_AIRBORNE;
	self->movement = MOVEMENT_ARRIVAL;
	deal_relocate(state, index, &to, next, &context->cause);
	self->flags &= (uint8_t)~FLAG_PRESUMED; /* deal_relocate reads it */
	reservation_set_window(state, index, &to, next, &context->cause);
	if (!is_on(self, &own))
		doubt_set_unbooked(state, index);
}

/* True if the aircraft is in the air although its landing was reported. Nobody
 * asks for another pad for an aircraft that stands on one. */
static bool contradicts_landing(const struct state *state,
	const struct reservation *self, const struct window *wanted)
{
	if (!rule_active(state, RULE_EMERGENCY_REQUEST))
		return false;
	return recall_is_possible(state, self) ||
	       (reservation_on_pad(self) && wanted != NULL &&
		       !is_on(self, wanted));
}

/* `wanted`: NULL, or the pad to land on. `insisted`: see emergency_begin.
 * Returns the reservation's index, or TABLE_NONE if the aircraft does not move.
 */
static uint32_t declare_flying(struct op_context *context, uint32_t index,
	const struct window *wanted, time_ms insisted)
{
	struct state *state = context->state;
	uint32_t half = reservation_half(state, reservation_at(state, index));

	if (!can_move(context, reservation_at(state, index)) &&
		(half == TABLE_NONE ||
			!can_move(context, reservation_at(state, half))))
		return TABLE_NONE;

	/* With the emergency, the operator says that the aircraft flies. So an
	 * emergency that names a flight's take-off applies to its landing. */
	if (half != TABLE_NONE &&
		reservation_at(state, index)->movement == MOVEMENT_DEPARTURE)
		index = half;
	if (flight_lacks_landing(state, reservation_at(state, index)))
		flight_note_seen(state, index);
	flight_leave_departure(state, index, &context->cause);
	if (contradicts_landing(state, reservation_at(state, index), wanted))
		recall_landing(state, index, &context->cause);

	end_others(context, index);
	struct window own = window_of(reservation_at(state, index));
	emergency_begin(state, index, wanted, insisted);
	terms_note_backing(state, index);
	if (reservation_on_pad(reservation_at(state, index)))
		block_pad(context, index);
	else
		take_pad(context, index, wanted != NULL ? wanted : &own);
	return index;
}

/* True if the landing has moved, has another emergency, or was identified on
 * its pad since the sender read it. A late emergency must not take an aircraft
 * away from the pad to which it descends, or on which it stands. But a
 * clearance or a passer-by raises the version, too, and must not keep an
 * emergency from the pad that it needs. */
static bool is_overtaken(const struct state *state,
	const struct reservation *self, const struct op_declare_emergency *op)
{
	struct window from;

	if (op->version == 0 || op->version == self->version)
		return false;
	if (window_find_pad(state, op->from_port, op->from_pad, &from) !=
			REFUSAL_GRANTED ||
		!is_on(self, &from))
		return true;
	return (self->emergency && self->start != (time_ms)op->from_start) ||
	       (reservation_on_pad(self) && !self->unidentified);
}

enum refusal op_declare_emergency_apply(
	struct op_context *context, const struct op_declare_emergency *op)
{
	struct state *state = context->state;
	struct window wanted;

	uint32_t index = reservation_find(state, &op->reservation);
	if (index == TABLE_NONE ||
		reservation_at(state, index)->state == RESERVATION_WAITLISTED)
		return REFUSAL_UNKNOWN_RESERVATION;
	if (reservation_at(state, index)->party != context->party)
		return REFUSAL_NOT_OWNER;
	if (op->port.size > 0 && window_find_pad(state, op->port, op->pad,
					 &wanted) != REFUSAL_GRANTED)
		return REFUSAL_UNKNOWN_PAD;

	/* An overtaken emergency counts as one that names no pad. It may still
	 * insist on the pad that the aircraft has. */
	const struct reservation *self = reservation_at(state, index);
	bool names_pad = op->port.size > 0 &&
			 (!is_overtaken(state, self, op) ||
				 (op->insists != 0 && is_on(self, &wanted)));

	index = declare_flying(context, index, names_pad ? &wanted : NULL,
		(time_ms)op->insists);
	if (index == TABLE_NONE)
		return REFUSAL_GROUNDED;
	party_count_emergency(state, context->party);
	window_write_grant(context, index);
	return REFUSAL_GRANTED;
}

/* ---- protocol versions 1 and 2 ---- */

enum refusal op_declare_emergency_v2_apply(
	struct op_context *context, const struct op_declare_emergency_v2 *op)
{
	const struct op_declare_emergency same = {
		op->reservation, op->port, op->pad};

	return op_declare_emergency_apply(context, &same);
}
