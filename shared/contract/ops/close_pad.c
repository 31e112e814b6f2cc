/* contract/ops/close_pad.c -- `close_pad`: close a pad, or all pads of a port.
 *
 * During a closure, the pad has no new reservations and no clearances.
 * Reservations in it move to their alternate pads or end; one operation handles
 * a bounded number. An aircraft that is or may be in the air keeps its landing
 * where it is, because only its operator can steer it elsewhere.
 *
 * Each closure is a record of its own, and changes no other one. The port and
 * the authority each have half of a pad's entries, so neither can keep the
 * other from closing.
 */
#include "contract/booking/divert.h"
#include "contract/booking/flight.h"
#include "contract/booking/reservation.h"
#include "contract/booking/window.h"
#include "contract/state/mark.h"
#include "contract/state/pad.h"
#include "contract/state/party.h"
#include "contract/state/port.h"
#include "contract/state/restriction.h"
#include "contract/state/timetable.h"
#include "contract/state/undo.h"
#include "gen/operations.h"

enum {
	CLOSED_MAX = 256, /* reservations that one operation handles */
	OWN_CLOSURES_MAX = CLOSURES_MAX / 2,
	/* Planned closures leave one entry for an immediate closure. */
	OWN_PLANS_MAX = OWN_CLOSURES_MAX - 1,
};

/* A closure on one pad, and what it has done to reservations so far. */
struct closure {
	struct window window;
	struct detail_closed detail;
};

/* ---- the reservations in a closure ---- */

static void displace_counted(
	struct op_context *context, struct closure *closure, uint32_t index)
{
	struct state *state = context->state;
	uint32_t before = state->reservations.count;

	displace(state, index, NULL, RESERVATION_REVOKED, &context->cause);
	closure->detail.ended += before - state->reservations.count;
	closure->detail.diverted += before == state->reservations.count;
}

/* True if the closure handles this reservation even when the block has used up
 * its effort. That holds for a clearance, because nobody may land on a closed
 * pad. It also holds in a transaction's first operation, whose result must not
 * depend on what others have sent. Its undo charges still end the block in time
 * (state/undo.h). */
static bool is_urgent(
	const struct op_context *context, const struct reservation *self)
{
	return self->state == RESERVATION_CLEARED || context->op_index == 0;
}

/* Find up to `max` reservations that overlap the closure, in order of start.
 * With `only_displaceable`, those that must stay take no place in the list. */
static size_t find_inside(const struct op_context *context,
	struct closure *closure, bool only_displaceable, size_t max,
	struct id *out)
{
	struct state *state = context->state;
	const struct window *window = &closure->window;
	struct group_reader reader = {
		.group = group_of(state, window->port, window->pad)};
	const struct group_entry *entry;
	size_t count = 0;

	reader.place =
		group_search_start(state, reader.group, window->start, 0);
	for (; (entry = group_peek(state, &reader)) != NULL &&
		entry->start < window->end;
		group_skip(&reader)) {
		const struct reservation *one = scanned_at(state, entry);

		if (one->pad != window->pad || one->end <= window->start)
			continue;
		if (count < max &&
			(!only_displaceable ||
				can_displace(state, entry->index, UINT8_MAX) ||
				can_shorten(state, entry->index, UINT8_MAX,
					window->start)) &&
			(is_urgent(context, one) || effort_spend(state)))
			out[count++] = one->id;
		else
			closure->detail.left++;
	}
	return count;
}

static void withdraw_clearance(
	struct op_context *context, const struct window *window)
{
	struct state *state = context->state;
	uint32_t index = group_of(state, window->port, window->pad)->cleared;

	if (index == TABLE_NONE)
		return;

	const struct reservation *self = reservation_at(state, index);
	if (self->pad == window->pad && self->until > window->start &&
		self->start < window->end)
		flight_stop_movement(state, index, &context->cause);
}

/* Withdraw the pad's clearance, and displace or shorten the reservations in the
 * closure. A take-off that was cleared is not displaced, because the aircraft
 * may have left. If it has not, `stayed` displaces the take-off later. */
static void close_window(
	struct op_context *context, struct closure *closure, size_t max)
{
	struct state *state = context->state;
	struct id inside[CLOSED_MAX];

	withdraw_clearance(context, &closure->window);

	size_t count = find_inside(context, closure, true, max, inside);
	for (size_t i = 0; i < count && !undo_is_exceeded(state); i++) {
		uint32_t index = reservation_find(state, &inside[i]);

		/* This loop may have ended the reservation already, as the
		 * other half of a flight. */
		if (index == TABLE_NONE)
			continue;
		if (can_displace(state, index, UINT8_MAX)) {
			displace_counted(context, closure, index);
		} else {
			shorten(state, index, closure->window.start,
				&context->cause);
			closure->detail.diverted++;
		}
	}
}

/* ---- the record ---- */

static bool has_room(
	const struct pad *pad, const struct record_closure *record, time_ms now)
{
	size_t own = 0, plans = 0;

	for (size_t i = 0; i < CLOSURES_MAX; i++) {
		const struct pad_closure *one = &pad->closures[i];

		if (now < one->until &&
			one->by_authority == (record->by_authority != 0)) {
			own++;
			plans += one->is_planned;
		}
	}
	return own < OWN_CLOSURES_MAX &&
	       (record->planned == 0 || plans < OWN_PLANS_MAX);
}

/* Make a new closure, and set *number. A refusal undoes the changes. */
static enum refusal add_closure(struct op_context *context,
	const struct op_close_pad *op, const struct pad_range *pads,
	uint64_t *number)
{
	struct state *state = context->state;
	struct record_closure record = {
		.by_authority = is_by_authority(context),
		.planned = op->from != 0,
		.from = op->from != 0 ? op->from : (uint64_t)context->now,
		.until = op->until != 0 ? op->until : (uint64_t)CLOSED_FOR_EVER,
		.reason = op->reason,
	};

	if (op->from == 0 ? op->reason.size == 0
			  : (time_ms)op->from <
				    context->now + CLOSURE_NOTICE_MS_MIN)
		return REFUSAL_NOTICE;
	if (record.until <= record.from)
		return REFUSAL_BAD_WINDOW;

	*number = record.number = restriction_take_number(state, pads->port);
	for (uint8_t pad = pads->first; pad < pads->end; pad++) {
		if (!has_room(&state->ports[pads->port].pads[pad], &record,
			    context->now))
			return REFUSAL_FULL;
		closure_add(state, pads->port, pad, &record);
	}
	return REFUSAL_GRANTED;
}

/* All pads get the record before any reservation moves, so that none moves to
 * an alternate that the same operation closes. */
enum refusal op_close_pad_apply(
	struct op_context *context, const struct op_close_pad *op)
{
	struct closure closure = {.detail = {0}};
	struct detail_closure detail = {.closure.number = 0};
	struct pad_range pads;
	uint64_t number = op->number;

	RETURN_IF_REFUSED(pad_range_find(context, op->port, op->pad, &pads));
	if (number == 0)
		RETURN_IF_REFUSED(add_closure(context, op, &pads, &number));

	struct port *port = &context->state->ports[pads.port];
	for (uint8_t pad = pads.first; pad < pads.end; pad++) {
		const struct pad_closure *stored =
			closure_find(&port->pads[pad], number, context->now);

		if (stored == NULL ||
			stored->by_authority != is_by_authority(context))
			continue;
		detail.closure = record_of_closure(port, pad, stored);
		closure.window = (struct window){pads.port, pad,
			stored->from > context->now ? stored->from
						    : context->now,
			stored->until};
		close_window(context, &closure,
			CLOSED_MAX / (size_t)(pads.end - pads.first));
	}
	if (detail.closure.number == 0)
		return REFUSAL_UNKNOWN_CLOSURE;

	detail.ended = closure.detail.ended;
	detail.diverted = closure.detail.diverted;
	detail.left = closure.detail.left < UINT16_MAX ? closure.detail.left
						       : UINT16_MAX;
	context->details_size = detail_closure_encode(
		context->details, sizeof(context->details), &detail);
	CHECK(context->details_size > 0);
	return REFUSAL_GRANTED;
}

/* ---- protocol versions 1 and 2 ---- */

/* The port and the authority each have one immediate and one planned closure.
 * A second immediate closure is merged with the first. A second plan is refused
 * until the first is over. But the same plan can be repeated, to handle the
 * next reservations. */
static enum refusal read_closure_v2(const struct op_context *context,
	const struct op_close_pad_v2 *op, const struct pad_closure *kind,
	struct window *out)
{
	const struct state *state = context->state;
	time_ms now = context->now, from = (time_ms)op->from;

	RETURN_IF_REFUSED(window_find_pad(state, op->port, op->pad, out));
	RETURN_IF_REFUSED(window_check_signer(context, out));

	const struct pad_closure *stored = &state->ports[out->port]
						    .pads[out->pad]
						    .closures[kind->number - 1];
	out->start = from == 0 ? now : from;
	out->end = op->until == 0 ? CLOSED_FOR_EVER : (time_ms)op->until;
	bool has_closure = now < stored->until;
	if (has_closure && from == stored->from && from != 0 &&
		out->end == stored->until)
		return REFUSAL_GRANTED;

	if (from == 0 ? op->reason.size == 0
		      : from < now + CLOSURE_NOTICE_MS_MIN)
		return REFUSAL_NOTICE;
	if (from != 0 && has_closure)
		return REFUSAL_PAD_CLOSED;
	if (out->end <= out->start)
		return REFUSAL_BAD_WINDOW;
	if (has_closure && out->end < stored->until)
		out->end = stored->until;
	return REFUSAL_GRANTED;
}

static void to_contingent_v2(struct op_context *context, uint32_t index)
{
	struct reservation *self =
		reservation_begin_edit(context->state, index);
	enum reservation_state from = self->state;

	if (from == RESERVATION_CLEARED) /* the aircraft may be on its way */
		self->flags |= FLAG_AIRBORNE;
	self->state = RESERVATION_CONTINGENT;
	self->until = 0;
	reservation_end_edit(context->state, index, from, &context->cause);
}

/* Handle one reservation in the closure: move it to its alternate pad, end it,
 * make it contingent (people decide), or leave it as it is. */
static void close_one_v2(
	struct op_context *context, struct closure *closure, uint32_t index)
{
	struct state *state = context->state;
	const struct reservation *self = reservation_at(state, index);

	if (self->state > RESERVATION_CLEARED ||
		(self->state == RESERVATION_CLEARED &&
			self->until <= closure->window.start)) {
		closure->detail.left++;
		return;
	}
	if (self->state == RESERVATION_CLEARED &&
		self->movement == MOVEMENT_DEPARTURE)
		flight_withdraw_clearance(state, index, &context->cause);
	/* The aircraft may have left. `stayed` displaces it, if it has not. */
	if ((self->flags & FLAG_UNREPORTED) != 0) {
		closure->detail.left++;
		return;
	}

	/* An aircraft that is cleared to land may be on its way. */
	if (self->state == RESERVATION_CLEARED) {
		reservation_begin_edit(state, index)->flags |= FLAG_AIRBORNE;
		reservation_end_edit(state, index, RESERVATION_CLEARED, NULL);
	}
	if (can_displace(state, index, UINT8_MAX)) {
		displace_counted(context, closure, index);
		return;
	}
	if (!divert(state, index, NULL, &context->cause))
		to_contingent_v2(context, index);
	closure->detail.diverted++;
}

static void close_window_v2(struct op_context *context, struct closure *closure)
{
	struct id inside[CLOSED_MAX];
	size_t count = find_inside(context, closure, false, CLOSED_MAX, inside);

	/* Skip a reservation that this loop has ended already, as the other
	 * half of a flight. */
	for (size_t i = 0; i < count; i++) {
		uint32_t index = reservation_find(context->state, &inside[i]);

		if (index != TABLE_NONE && !undo_is_exceeded(context->state))
			close_one_v2(context, closure, index);
	}
}

enum refusal op_close_pad_v2_apply(
	struct op_context *context, const struct op_close_pad_v2 *op)
{
	struct state *state = context->state;
	struct closure closure = {.detail = {0}};
	struct pad_closure entry =
		closure_entry_v2(is_by_authority(context), op->from != 0);

	RETURN_IF_REFUSED(
		read_closure_v2(context, op, &entry, &closure.window));

	struct pad *pad =
		&state->ports[closure.window.port].pads[closure.window.pad];
	entry.from = closure.window.start;
	entry.until = closure.window.end;
	arena_touch(
		state->arena, &pad->closures[entry.number - 1], sizeof(entry));
	pad->closures[entry.number - 1] = entry;
	mark_port(state, closure.window.port);
	close_window_v2(context, &closure);
	context->details_size = detail_closed_encode(
		context->details, sizeof(context->details), &closure.detail);
	CHECK(context->details_size > 0);
	return REFUSAL_GRANTED;
}
