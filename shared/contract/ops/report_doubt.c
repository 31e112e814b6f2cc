/* contract/ops/report_doubt.c -- `report_doubt`: an aircraft may be standing on
 * a pad.
 *
 * A controller without a sensor sends this when its telemetry leaves a pad
 * unknown. A standby, or a controller with a new disk, then has the same doubt.
 */
#include "contract/booking/fact.h"
#include "contract/state/doubt.h"
#include "gen/operations.h"

enum refusal op_report_doubt_apply(
	struct op_context *context, const struct op_report_doubt *op)
{
	struct state *state = context->state;
	struct fact fact;

	RETURN_IF_REFUSED(fact_find_pad(context, op->port, op->pad, &fact));

	/* A late report must not undo a look that its sender had not seen. */
	const struct port *port = &state->ports[fact.where.port];
	if (port->pads[fact.where.pad].seen_empty != (time_ms)op->seen_empty)
		return REFUSAL_PAD_STALE;

	doubt_add(state, &fact.where, op->aircraft);
	return REFUSAL_GRANTED;
}
