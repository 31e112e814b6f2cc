/* contract/ops/unused.c -- `unused`: a withdrawn lock's movement is over.
 *
 * Time alone ends no lock, because only the port can see whether an aircraft
 * is still moving. It says so when its interlock has ended the order, or when a
 * person has looked.
 */
#include "contract/booking/fact.h"
#include "contract/booking/grounding.h"
#include "contract/state/lock.h"
#include "contract/state/timetable.h"
#include "gen/operations.h"

/* True if the measurement is from after the lock's withdrawal. An earlier one
 * does not show that the movement is over. If `set_time` has set the ledger's
 * time back, the withdrawal lies in the future. Then any measurement counts, or
 * the lock could not end until that time. */
static bool is_timely(
	time_ms now, const struct pad_lock *lock, time_ms measured)
{
	return (measured >= lock->withdrawn || lock->withdrawn > now) &&
	       measured <= now + MEASURED_MS_MAX;
}

enum refusal op_unused_apply(
	struct op_context *context, const struct op_unused *op)
{
	struct state *state = context->state;
	enum reservation_state became = RESERVATION_NONE;
	struct fact fact;

	RETURN_IF_REFUSED(fact_find_pad(context, op->port, op->pad, &fact));

	const struct pad *pad =
		&state->ports[fact.where.port].pads[fact.where.pad];
	if (!pad_is_locked(pad) || op->lock != pad->lock.number)
		return REFUSAL_UNKNOWN_LOCK;
	if (pad->lock.withdrawn == 0)
		return REFUSAL_STATE;
	if (!is_timely(context->now, &pad->lock, (time_ms)op->time))
		return REFUSAL_PAD_STALE;

	if (op->aircraft.size > 0)
		fact_find_lock(context, op->lock, op->aircraft,
			MOVEMENT_DEPARTURE, op->time, &fact);
	lock_end_unused(state, &fact.where);

	/* If its operator has said that the aircraft flies, people decide. */
	if (fact.index != TABLE_NONE &&
		(reservation_at(state, fact.index)->flags & FLAG_UNREPORTED) !=
			0)
		became = grounding_apply(context, &fact);
	else if (fact.lock.number != 0 && fact.is_fresh)
		fact_dispute(context, &fact, true);
	fact_write_details(context, &fact, became);
	return REFUSAL_GRANTED;
}
