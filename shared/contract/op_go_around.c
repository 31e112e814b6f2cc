/* contract/op_go_around.c -- `go_around`: an arrival does not land now.
 *
 * The reservation moves to the window that the operation names, or to its
 * alternate pad. If neither is free, it becomes contingent: it is allowed to
 * overlap others. So the aircraft always keeps a place to land.
 */
#include "contract/window.h"

#include "gen/operations.h"

/* True if the aircraft is in the air: its take-off was reported, or it is
 * cleared to land here. */
static bool is_in_air(const struct reservation *self)
{
	if (reservation_on_pad(self))
		return false;
	return (self->flags & FLAG_AIRBORNE) != 0 ||
	       (self->state == RESERVATION_CLEARED &&
		       self->movement == MOVEMENT_ARRIVAL);
}

static enum refusal may_go_around(
	const struct op_context *context, const struct reservation *self)
{
	const struct state *state = context->state;
	const struct party *signer = state_party_at(state, context->party);

	if (signer->role == ROLE_OPERATOR && self->party != context->party)
		return REFUSAL_NOT_OWNER;
	if (signer->role == ROLE_CONTROLLER &&
		!key_equal(&state->ports[self->port].controller, &signer->key))
		return REFUSAL_NOT_CONTROLLER;
	return is_in_air(self) ? REFUSAL_GRANTED : REFUSAL_STATE;
}

/* True if a controller would take a pad of another port for long. */
static bool is_too_long(const struct op_context *context,
	const struct reservation *self, const struct window *to)
{
	const struct state *state = context->state;

	return to->port != self->port && to->end - to->start > EMERGENCY_MS &&
	       state_party_at(state, context->party)->role == ROLE_CONTROLLER;
}

/* True if the rules of the port permit the window. None applies to an aircraft
 * that has lost its window here, and asks to land now. A controller can waive
 * its own rules, but not those of the authority. */
static bool is_permitted(const struct op_context *context, uint32_t index,
	const struct window *to)
{
	const struct reservation *self = reservation_at(context->state, index);
	const struct port *port = &context->state->ports[to->port];
	if (self->state == RESERVATION_CONTINGENT && to->port == self->port &&
		to->end <= context->now + EMERGENCY_MS)
		return true;
	return rules_permit_diversion(context->state, index, to,
		key_equal(&port->controller, &context->tx->body.wallet));
}

/* Move the reservation to the window that the operation names. False: it names
 * none, the window is not free, or a rule of the port refuses it. */
static bool take_window(struct op_context *context, uint32_t index,
	const struct op_go_around *op)
{
	struct state *state = context->state;
	struct window to;

	if (op->port.size == 0 || window_find_pad(state, op->port, op->pad,
					  &to) != REFUSAL_GRANTED)
		return false;
	to.start = (time_ms)op->start;
	to.end = (time_ms)op->end;
	if (to.start < context->now || to.end <= to.start ||
		to.end - to.start > WINDOW_MS_MAX ||
		to.end - context->now > HORIZON_MS ||
		is_too_long(context, reservation_at(state, index), &to) ||
		!can_divert_to(state, index, &to, NULL) ||
		!is_permitted(context, index, &to))
		return false;
	reservation_set_window(
		state, index, &to, RESERVATION_CONFIRMED, &context->cause);
	return true;
}

/* An operator pays for a window that it chooses. A price without a value must
 * not keep it in the air, so that costs nothing. */
static void add_surcharge(
	struct op_context *context, uint32_t index, const struct window *before)
{
	struct window window = window_of(reservation_at(context->state, index));
	struct application application =
		application_of(context->state, index, &window);
	if (application.party == context->party)
		(void)policy_surcharge(context, &application, before);
}

enum refusal op_go_around_apply(
	struct op_context *context, const struct op_go_around *op)
{
	struct state *state = context->state;

	uint32_t index = reservation_find(state, &op->reservation);
	if (index == TABLE_NONE)
		return REFUSAL_UNKNOWN_RESERVATION;
	struct reservation *self = reservation_at(state, index);
	enum refusal code = may_go_around(context, self);
	if (code != REFUSAL_GRANTED)
		return code;
	table_touch(&state->reservations, index);
	self->flags |= FLAG_AIRBORNE;
	struct window before = window_of(self);
	if (take_window(context, index, op) ||
		divert(state, index, NULL, &context->cause))
		add_surcharge(context, index, &before);
	else if (self->state != RESERVATION_CONTINGENT)
		reservation_set_state(
			state, index, RESERVATION_CONTINGENT, &context->cause);
	mark_reservation(state, self);
	window_write_grant(context, index);
	return REFUSAL_GRANTED;
}
