/* contract/ops/end_emergency.c -- `end_emergency`: the port ends an emergency.
 *
 * The aircraft may be lost, on the ground, or made up, and its emergency keeps
 * others waiting. The operation names one declaration, so a late one cannot end
 * an emergency that the pilot has declared since.
 */
#include "contract/booking/emergency.h"
#include "contract/prices/terms.h"
#include "contract/state/port.h"
#include "contract/state/timetable.h"
#include "gen/operations.h"

enum refusal op_end_emergency_apply(
	struct op_context *context, const struct op_end_emergency *op)
{
	struct state *state = context->state;

	uint32_t index = reservation_find(state, &op->reservation);
	if (index == TABLE_NONE)
		return REFUSAL_UNKNOWN_RESERVATION;
	const struct reservation *self = reservation_at(state, index);
	const struct window where = window_of(self);
	RETURN_IF_REFUSED(window_check_signer(context, &where));
	if (!self->emergency)
		return REFUSAL_STATE;
	if (self->nonce != op->nonce)
		return REFUSAL_NONCE;

	terms_note_hindrance(state, index);
	emergency_end(state, index, &context->cause);
	context->reservation = op->reservation;
	context->has_reservation = true;
	return REFUSAL_GRANTED;
}
