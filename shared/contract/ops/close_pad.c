/* contract/ops/close_pad.c -- `close_pad`: close a pad for a window.
 *
 * During a closure, the pad has no new reservations and no clearances.
 * Reservations in it move to their alternate pads or end; one operation handles
 * a bounded number. An aircraft that is or may be in the air keeps its
 * reservation: if no alternate is free, the reservation becomes contingent, and
 * people decide.
 *
 * The port and the authority each have an immediate and a planned closure, and
 * none of the four changes another. A second immediate closure is merged with
 * the first. A second plan is refused until the first is over, or ended. But
 * the same plan can be repeated, to handle the next reservations.
 */
#include "contract/booking/divert.h"
#include "contract/booking/flight.h"
#include "contract/booking/reservation.h"
#include "contract/booking/window.h"
#include "contract/state/mark.h"
#include "contract/state/pad.h"
#include "contract/state/port.h"
#include "contract/state/timetable.h"
#include "contract/state/undo.h"
#include "gen/operations.h"

enum { CLOSED_MAX = 256 };

struct closure {
	struct window window;
	struct pad_closure *stored; /* its place in the pad */
	struct detail_closed detail;
};

static enum refusal read_closure(const struct op_context *context,
	const struct op_close_pad *op, struct closure *out)
{
	const struct state *state = context->state;
	time_ms now = context->now, from = (time_ms)op->from;

	RETURN_IF_REFUSED(
		window_find_pad(state, op->port, op->pad, &out->window));
	RETURN_IF_REFUSED(window_check_signer(context, &out->window));

	struct pad *pad = &state->ports[out->window.port].pads[out->window.pad];
	out->stored = &pad->closures[closure_of_signer(context, from != 0)];
	out->window.start = from == 0 ? now : from;
	out->window.end = op->until == 0 ? CLOSED_FOR_EVER : (time_ms)op->until;
	bool has_closure = now < out->stored->until;
	if (has_closure && from == out->stored->from && from != 0 &&
		out->window.end == out->stored->until)
		return REFUSAL_GRANTED;

	if (from == 0 ? op->reason.size == 0
		      : from < now + CLOSURE_NOTICE_MS_MIN)
		return REFUSAL_NOTICE;
	if (from != 0 && has_closure)
		return REFUSAL_PAD_CLOSED;
	if (out->window.end <= out->window.start)
		return REFUSAL_BAD_WINDOW;
	if (has_closure && out->window.end < out->stored->until)
		out->window.end = out->stored->until;
	return REFUSAL_GRANTED;
}

static void to_contingent(struct op_context *context, uint32_t index)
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
static void close_one(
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
		uint32_t before = state->reservations.count;

		displace(state, index, NULL, RESERVATION_REVOKED,
			&context->cause);
		closure->detail.ended += before - state->reservations.count;
		closure->detail.diverted += before == state->reservations.count;
		return;
	}
	if (!divert(state, index, NULL, &context->cause))
		to_contingent(context, index);
	closure->detail.diverted++;
}

/* True if the closure handles this reservation even in a block that has done
 * much already. Nobody may land on a closed pad. And a transaction's first
 * operation does not depend on what others have sent: its charges end the
 * block in time (state/undo.h). */
static bool is_urgent(
	const struct op_context *context, const struct reservation *self)
{
	return self->state == RESERVATION_CLEARED || context->op_index == 0;
}

/* Find the reservations that overlap the closure, in order of start. */
static size_t find_inside(const struct op_context *context,
	struct closure *closure, struct id out[CLOSED_MAX])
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
		if (count < CLOSED_MAX &&
			(is_urgent(context, one) || effort_spend(state)))
			out[count++] = one->id;
		else
			closure->detail.left++;
	}
	return count;
}

static void close_window(struct op_context *context, struct closure *closure)
{
	struct id inside[CLOSED_MAX];
	size_t count = find_inside(context, closure, inside);

	/* Skip a reservation that this loop has ended already, as the other
	 * half of a flight. */
	for (size_t i = 0; i < count; i++) {
		uint32_t index = reservation_find(context->state, &inside[i]);

		if (index != TABLE_NONE && !undo_is_exceeded(context->state))
			close_one(context, closure, index);
	}
}

enum refusal op_close_pad_apply(
	struct op_context *context, const struct op_close_pad *op)
{
	struct state *state = context->state;
	struct closure closure = {.detail = {0}};

	RETURN_IF_REFUSED(read_closure(context, op, &closure));

	arena_touch(state->arena, closure.stored, sizeof(*closure.stored));
	*closure.stored =
		(struct pad_closure){closure.window.start, closure.window.end};
	mark_port(state, closure.window.port);
	close_window(context, &closure);
	context->details_size = detail_closed_encode(
		context->details, sizeof(context->details), &closure.detail);
	CHECK(context->details_size > 0);
	return REFUSAL_GRANTED;
}
