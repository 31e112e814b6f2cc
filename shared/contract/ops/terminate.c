/* contract/ops/terminate.c -- `terminate`: end what nobody else can end.
 *
 * An aircraft that may be in the air keeps its landing place against everybody.
 * But it can be lost, or never have existed. So the authority can end such a
 * flight, and any reservation of a suspended operator. The reason stays in the
 * block.
 */
#include "contract/booking/flight.h"
#include "contract/booking/reservation.h"
#include "contract/booking/transitions.h"
#include "contract/state/doubt.h"
#include "contract/state/pad.h"
#include "contract/state/party.h"
#include "contract/state/timetable.h"
#include "gen/operations.h"

static bool may_terminate(
	const struct state *state, const struct reservation *self)
{
	return !state_party_at(state, self->party)->up ||
	       (self->flags & (FLAG_AIRBORNE | FLAG_UNREPORTED)) != 0;
}

static void end_one(
	struct state *state, uint32_t index, const struct cause *cause)
{
	const struct reservation *self = reservation_at(state, index);
	enum reservation_state to = RESERVATION_REVOKED;

	if (reservation_on_pad(self))
		pad_block(state, self->port, self->pad);
	if (self->state == RESERVATION_CLEARED)
		flight_withdraw_clearance(state, index, cause);

	if (self->state == RESERVATION_WAITLISTED)
		to = RESERVATION_CANCELLED;
	else if (!transition_allowed(self->state, to))
		to = RESERVATION_RELEASED;
	reservation_end(state, index, to, cause);
}

enum refusal op_terminate_apply(
	struct op_context *context, const struct op_terminate *op)
{
	struct state *state = context->state;
	uint32_t index = reservation_find(state, &op->reservation);

	if (index == TABLE_NONE)
		return REFUSAL_UNKNOWN_RESERVATION;
	if (!may_terminate(state, reservation_at(state, index)))
		return REFUSAL_STATE;

	uint32_t half = reservation_half(state, reservation_at(state, index));
	doubt_note_end(state, reservation_at(state, index));
	flight_strand(state, index);
	if ((reservation_at(state, index)->flags & FLAG_AIRBORNE) != 0)
		flight_end_guesses(state, index);
	end_one(state, index, &context->cause);
	if (half != TABLE_NONE)
		end_one(state, half, &context->cause);

	context->reservation = op->reservation;
	context->has_reservation = true;
	return REFUSAL_GRANTED;
}
