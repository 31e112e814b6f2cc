/* contract/ops/confirm.c -- `confirm`: keep a held reservation.
 *
 * A hold expires if it is not confirmed in time. A flight's take-off and
 * landing are confirmed together.
 */
#include "contract/booking/deadline.h"
#include "contract/booking/flight.h"
#include "contract/booking/reservation.h"
#include "contract/booking/window.h"
#include "contract/state/timetable.h"
#include "gen/operations.h"

static enum refusal may_confirm(const struct op_context *context,
	const struct reservation *self, uint64_t version)
{
	if (self->party != context->party)
		return REFUSAL_NOT_OWNER;
	if (self->version != version)
		return REFUSAL_VERSION;
	if (self->state != RESERVATION_HELD)
		return REFUSAL_STATE;
	/* This is only a safeguard. The contract ends an expired hold before it
	 * runs a transaction that names it (booking/overdue.h). */
	if (context->now >= reservation_deadline(context->state, self))
		return REFUSAL_EXPIRED;
	return REFUSAL_GRANTED;
}

enum refusal op_confirm_apply(
	struct op_context *context, const struct op_confirm *op)
{
	struct state *state = context->state;

	uint32_t index = reservation_find(state, &op->reservation);
	if (index == TABLE_NONE)
		return REFUSAL_UNKNOWN_RESERVATION;
	const struct reservation *self = reservation_at(state, index);
	uint32_t half = reservation_half(state, self);
	RETURN_IF_REFUSED(may_confirm(context, self, op->version));
	if (half != TABLE_NONE &&
		reservation_at(state, half)->state != RESERVATION_HELD)
		return REFUSAL_STATE;

	reservation_set_state(
		state, index, RESERVATION_CONFIRMED, &context->cause);
	if (half != TABLE_NONE)
		reservation_set_state(
			state, half, RESERVATION_CONFIRMED, &context->cause);
	flight_adopt(state, index, &context->cause);
	window_write_grant(context, index);
	return REFUSAL_GRANTED;
}
