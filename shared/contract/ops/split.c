/* contract/ops/split.c -- `split`: make a flight two single reservations.
 *
 * This undoes `join`. So a take-off can get another landing and keep its slot
 * and its id: `split`, `cancel`, `reserve` and `join` in one transaction.
 */
#include "contract/booking/reservation.h"
#include "contract/state/timetable.h"
#include "gen/operations.h"

static bool is_planned(const struct reservation *self)
{
	return self->state == RESERVATION_CONFIRMED &&
	       (self->flags & (FLAG_AIRBORNE | FLAG_UNREPORTED)) == 0;
}

static void unpair(struct op_context *context, uint32_t index)
{
	reservation_begin_edit(context->state, index)->paired = false;
	reservation_end_edit(
		context->state, index, RESERVATION_CONFIRMED, &context->cause);
}

enum refusal op_split_apply(
	struct op_context *context, const struct op_split *op)
{
	const struct state *state = context->state;
	uint32_t index = reservation_find(state, &op->reservation);

	if (index == TABLE_NONE)
		return REFUSAL_UNKNOWN_RESERVATION;
	const struct reservation *self = reservation_at(state, index);
	if (self->party != context->party)
		return REFUSAL_NOT_OWNER;

	uint32_t half = reservation_half(state, self);
	if (half == TABLE_NONE)
		return REFUSAL_STATE;
	const struct reservation *other = reservation_at(state, half);
	if (!is_planned(self) || !is_planned(other))
		return REFUSAL_STATE;

	/* An aircraft's reservations may overlap only as a flight. */
	if (self->aircraft != TABLE_NONE && self->start < other->end &&
		other->start < self->end)
		return REFUSAL_AIRCRAFT_BUSY;

	unpair(context, index);
	unpair(context, half);
	context->reservation = op->reservation;
	context->has_reservation = true;
	return REFUSAL_GRANTED;
}
