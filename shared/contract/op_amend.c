/* contract/op_amend.c -- `amend`: move a reservation to another time or pad.
 *
 * If the operation is refused, the reservation stays as it is.
 */
#include "contract/quota.h"
#include "contract/window.h"

#include "gen/operations.h"

/* True if the flight's take-off and landing are far enough apart after the
 * reservation `self` moves to `window`. */
static bool keeps_flight_gap(const struct state *state,
	const struct reservation *self, const struct window *window)
{
	uint32_t index = reservation_half(state, self);

	if (index == TABLE_NONE)
		return true;
	const struct reservation *half = reservation_at(state, index);
	time_ms flight = self->movement == MOVEMENT_ARRIVAL
				 ? window->start - half->start
				 : half->start - window->start;
	return flight >= PAIR_FLIGHT_MS_MIN;
}

/* True if the reservation is held or confirmed, and the flight's other
 * reservation is not cleared: a clearance relies on both. */
static bool is_amendable(
	const struct state *state, const struct reservation *self)
{
	uint32_t half = reservation_half(state, self);

	return (self->state == RESERVATION_HELD ||
		       self->state == RESERVATION_CONFIRMED) &&
	       (half == TABLE_NONE || reservation_at(state, half)->state !=
					      RESERVATION_CLEARED);
}

static enum refusal may_amend(const struct op_context *context,
	const struct reservation *self, uint64_t version)
{
	if (self->party != context->party)
		return REFUSAL_NOT_OWNER;
	if (self->version != version)
		return REFUSAL_VERSION;
	if (!is_amendable(context->state, self))
		return REFUSAL_STATE;
	return self->version == UINT32_MAX ? REFUSAL_FULL : REFUSAL_GRANTED;
}

enum refusal op_amend_apply(
	struct op_context *context, const struct op_amend *op)
{
	struct state *state = context->state;
	struct window window = {.pad = 0};
	uint32_t index = reservation_find(state, &op->reservation);
	if (index == TABLE_NONE)
		return REFUSAL_UNKNOWN_RESERVATION;
	const struct reservation *self = reservation_at(state, index);
	const struct port *port = &state->ports[self->port];
	window.start = (time_ms)op->start;
	window.end = (time_ms)op->end;

	enum refusal code = may_amend(context, self, op->version);
	if (code == REFUSAL_GRANTED)
		code = window_find_pad(
			state, name_view(&port->name), op->pad, &window);
	if (code == REFUSAL_GRANTED)
		code = window_check(state, &window);
	struct application application = application_of(state, index, &window);
	if (code == REFUSAL_GRANTED)
		code = window_check_free(context, &application);
	if (code == REFUSAL_GRANTED)
		code = quota_check(context, self, &window);
	if (code == REFUSAL_GRANTED)
		code = window_check_aircraft(state, name_view(&self->aircraft),
			self->party, &window, index,
			self->paired ? &self->pair : NULL);
	if (code == REFUSAL_GRANTED && !keeps_flight_gap(state, self, &window))
		code = REFUSAL_PAIR_TIME;
	if (code == REFUSAL_GRANTED &&
		port->pads[window.pad].group != port->pads[self->pad].group &&
		port->groups[port->pads[window.pad].group].count >=
			state->limits.group_max)
		code = REFUSAL_FULL;
	if (code == REFUSAL_GRANTED)
		code = policy_admit(context, &application);
	if (code != REFUSAL_GRANTED)
		return code;
	reservation_set_window(
		state, index, &window, self->state, &context->cause);
	window_write_grant(context, index);
	return REFUSAL_GRANTED;
}
