/* contract/op_amend.c -- `amend`: move a reservation to another time or pad.
 *
 * If the operation is refused, the reservation stays as it is.
 */
#include "contract/flight.h"
#include "contract/quota.h"

#include "gen/operations.h"

/* True if the flight's take-off and landing are a flight apart after the
 * reservation `self` moves to `window`. */
static bool keeps_flight_gap(const struct state *state,
	const struct reservation *self, const struct window *window)
{
	uint32_t index = reservation_half(state, self);

	if (index == TABLE_NONE)
		return true;

	struct window half = window_of(reservation_at(state, index));
	return self->movement == MOVEMENT_ARRIVAL
		       ? flight_times_fit(&half, window->start)
		       : flight_times_fit(window, half.start);
}

/* True if the reservation is held or confirmed, and its flight has no take-off
 * that was cleared and is unreported: that clearance relies on both halves. */
static bool is_amendable(
	const struct state *state, const struct reservation *self)
{
	uint32_t half = reservation_half(state, self);

	return (self->state == RESERVATION_HELD ||
		       self->state == RESERVATION_CONFIRMED) &&
	       (self->flags & FLAG_UNREPORTED) == 0 &&
	       (half == TABLE_NONE || (self->flags & FLAG_AIRBORNE) == 0);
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

	/* The operator could cancel a guessed landing, and book it again. */
	bool is_postponed = !landing_may_end_at(state, self, window.end);
	enum refusal code = may_amend(context, self, op->version);
	if (code == REFUSAL_GRANTED)
		code = window_find_pad(
			state, name_view(&port->name), op->pad, &window);
	if (code == REFUSAL_GRANTED)
		code = window_check(state, &window);
	if (code == REFUSAL_GRANTED && is_postponed &&
		!flight_is_guessed(state, self))
		code = REFUSAL_AIRBORNE;
	struct application application = application_of(state, index, &window);
	if (code == REFUSAL_GRANTED)
		code = window_check_free(context, &application);
	if (code == REFUSAL_GRANTED)
		code = quota_check(context, self, &window);

	/* A postponed landing is checked like any plan. A refusal undoes this.
	 */
	if (code == REFUSAL_GRANTED && is_postponed)
		flight_drop_guess(state, index);
	if (code == REFUSAL_GRANTED && (self->flags & FLAG_AIRBORNE) == 0)
		code = window_check_owner(state, &application);
	if (code == REFUSAL_GRANTED)
		code = window_check_aircraft(
			state, &application, flight_may_overlap(state, self));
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
	flight_adopt(state, index, &context->cause);
	flight_guess_again(state, self, &context->cause);
	window_write_grant(context, index);
	return REFUSAL_GRANTED;
}
