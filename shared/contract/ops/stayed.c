/* contract/ops/stayed.c -- `stayed`: an aircraft is still on its pad.
 *
 * The report measures an overstay or, if it names nothing, the time after a
 * recalled landing. It also shows that a take-off did not take place, if
 * `unused` could not say so: the lock has ended while nothing had identified
 * the aircraft.
 */
#include "contract/booking/fact.h"
#include "contract/booking/grounding.h"
#include "contract/prices/fees.h"
#include "contract/prices/recalled.h"
#include "contract/prices/terms.h"
#include "contract/state/lock.h"
#include "contract/state/timetable.h"
#include "gen/operations.h"

/* True if the measurement shows that this take-off did not happen. */
static bool proves_stay(const struct op_context *context,
	const struct reservation *self, time_ms measured)
{
	const struct port *port = &context->state->ports[self->port];

	return (self->flags & FLAG_UNREPORTED) != 0 &&
	       !lock_is_for(&port->pads[self->pad], self) &&
	       self->state != RESERVATION_CLEARED && measured >= self->until &&
	       measured <= context->now + MEASURED_MS_MAX;
}

enum refusal op_stayed_apply(
	struct op_context *context, const struct op_stayed *op)
{
	enum reservation_state became = RESERVATION_NONE;
	time_ms measured = (time_ms)op->time;
	struct fact fact;

	RETURN_IF_REFUSED(fact_find_pad(context, op->port, op->pad, &fact));
	RETURN_IF_REFUSED(fact_find_reservation(context, op->reservation,
		op->aircraft, MOVEMENT_DEPARTURE, op->time, &fact));

	if (op->reservation.size == 0 && op->aircraft.size == 0)
		recalled_measure(
			context->state, &fact.where, measured, &context->cause);

	if (fact.index == TABLE_NONE) {
		if (fact.is_fresh)
			fact_dispute(context, &fact, true);
	} else if (terms_count_overstay(context->state, fact.index)) {
		fees_note_presence(context->state, fact.index, measured);
		became = reservation_at(context->state, fact.index)->state;
	} else if (proves_stay(context,
			   reservation_at(context->state, fact.index),
			   measured)) {
		became = grounding_apply(context, &fact);
	}
	fact_write_details(context, &fact, became);
	return REFUSAL_GRANTED;
}
