/* contract/ops/cancel.c -- `cancel`: give a slot back.
 *
 * A flight needs both its take-off and its landing, so both are cancelled
 * together.
 */
#include "contract/booking/flight.h"
#include "contract/booking/landing.h"
#include "contract/booking/reservation.h"
#include "contract/booking/transitions.h"
#include "contract/prices/terms.h"
#include "contract/state/doubt.h"
#include "contract/state/pad.h"
#include "contract/state/party.h"
#include "contract/state/timetable.h"
#include "gen/operations.h"

static enum refusal may_cancel(const struct op_context *context,
	const struct reservation *self, uint32_t half)
{
	const struct state *state = context->state;
	const struct party *party = state_party_at(state, context->party);

	if (self->party != context->party && party->role != ROLE_AUTHORITY)
		return REFUSAL_NOT_OWNER;

	/* An operator may cancel a landing that is protected only by a guess
	 * (flight_is_guessed). In protocol version 1, even the landing of a
	 * cleared take-off can count as a guess, and that landing must stay. */
	bool is_leaving =
		half != TABLE_NONE &&
		reservation_at(state, half)->state == RESERVATION_CLEARED;
	if (self->party == context->party && flight_is_guessed(state, self) &&
		!is_leaving)
		return REFUSAL_GRANTED;
	if (landing_is_doubtful(state, self) &&
		self->state != RESERVATION_CLEARED)
		return REFUSAL_GRANTED;
	if (!transition_allowed(self->state, RESERVATION_CANCELLED))
		return REFUSAL_STATE;
	if ((self->flags & FLAG_AIRBORNE) != 0)
		return REFUSAL_AIRBORNE;
	if (half == TABLE_NONE)
		return REFUSAL_GRANTED;

	const struct reservation *other = reservation_at(state, half);
	if ((other->flags & FLAG_AIRBORNE) != 0)
		return REFUSAL_AIRBORNE;
	if (!transition_allowed(other->state, RESERVATION_CANCELLED))
		return REFUSAL_STATE;
	return REFUSAL_GRANTED;
}

/* A closure can leave a flight on its pad (close_pad.c). That flight cannot
 * take off, so note that the port has hindered the closed half. The fees are
 * then as if the closure had ended the flight. */
static void waive_fee_if_closed(
	struct state *state, uint32_t index, uint32_t half)
{
	const struct reservation *self = reservation_at(state, index);
	unsigned flags = self->flags | reservation_at(state, half)->flags;

	if ((flags & FLAG_AIRBORNE) == 0 &&
		!pad_is_open(&state->ports[self->port].pads[self->pad],
			self->start, self->end))
		terms_note_hindrance(state, index);
}

enum refusal op_cancel_apply(
	struct op_context *context, const struct op_cancel *op)
{
	struct state *state = context->state;

	uint32_t index = reservation_find(state, &op->reservation);
	if (index == TABLE_NONE)
		return REFUSAL_UNKNOWN_RESERVATION;
	const struct reservation *self = reservation_at(state, index);
	uint32_t half = reservation_half(state, self);

	RETURN_IF_REFUSED(may_cancel(context, self, half));

	if (half != TABLE_NONE) {
		waive_fee_if_closed(state, index, half);
		waive_fee_if_closed(state, half, index);
	}

	const struct reservation ended = *self;
	doubt_note_end(state, self);
	if (self->party != context->party)
		flight_strand(state, index);
	else if (flight_is_guessed(state, self))
		flight_drop_guess(state, index);
	landing_end(state, index, RESERVATION_CANCELLED, &context->cause);
	if (half != TABLE_NONE)
		reservation_end(
			state, half, RESERVATION_CANCELLED, &context->cause);
	flight_guess_again(state, &ended, &context->cause);

	context->reservation = op->reservation;
	context->has_reservation = true;
	return REFUSAL_GRANTED;
}
