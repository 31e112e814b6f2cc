/* contract/ops/parked.c -- `parked`: an aircraft rests in its home dock.
 *
 * Only the port signs this, because a parked aircraft pays for no overstay,
 * which is the port's loss. The pad remains occupied for everybody else.
 */
#include "contract/booking/fact.h"
#include "contract/booking/stay.h"
#include "contract/state/pad.h"
#include "gen/operations.h"

enum refusal op_parked_apply(
	struct op_context *context, const struct op_parked *op)
{
	struct state *state = context->state;
	struct fact fact;

	RETURN_IF_REFUSED(fact_find_pad(context, op->port, op->pad, &fact));

	uint32_t stay = stay_find(state, op->aircraft, &fact.where);
	if (stay == TABLE_NONE)
		return REFUSAL_STATE;

	/* During an emergency, `until` can hold the emergency's end, which
	 * parking would overwrite. The emergency would then hold the whole pad
	 * group for as long as the stay lasts. */
	if (reservation_at(state, stay)->emergency)
		return REFUSAL_STATE;

	if (reservation_at(state, stay)->until != CLOSED_FOR_EVER)
		stay_park(state, stay, CLOSED_FOR_EVER, &context->cause);
	context->reservation = reservation_at(state, stay)->id;
	context->has_reservation = true;
	return REFUSAL_GRANTED;
}
