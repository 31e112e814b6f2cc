/* contract/ops/report_unusable.c -- `report_unusable`: a pad cannot be used
 * now, or can be used again.
 *
 * The report changes no reservation. It lapses unless the controller repeats
 * it, so a forgotten one does not stay.
 */
#include <string.h>

#include "contract/state/mark.h"
#include "contract/state/port.h"
#include "gen/operations.h"

enum refusal op_report_unusable_apply(
	struct op_context *context, const struct op_report_unusable *op)
{
	struct state *state = context->state;
	struct window where;

	RETURN_IF_REFUSED(window_find_pad(state, op->port, op->pad, &where));
	RETURN_IF_REFUSED(window_check_signer(context, &where));

	struct pad *pad = &state->ports[where.port].pads[where.pad];
	arena_touch(state->arena, pad, sizeof(*pad));
	pad->unusable_size = (uint8_t)op->reason.size;
	if (op->reason.size > 0) {
		uint8_t *reason = state->ports[where.port]
					  .restrictions[where.pad]
					  .unusable;

		arena_touch(state->arena, reason, op->reason.size);
		memcpy(reason, op->reason.data, op->reason.size);
		pad->unusable_until = context->now + UNUSABLE_MS;
	} else if (pad->unusable_until > context->now) {
		pad->unusable_until = context->now;
	}
	mark_port(state, where.port);
	return REFUSAL_GRANTED;
}

/* ---- protocol versions 1 and 2 ---- */

enum refusal op_report_unusable_v2_apply(
	struct op_context *context, const struct op_report_unusable_v2 *op)
{
	const struct op_report_unusable same = {op->port, op->pad, op->reason};

	return op_report_unusable_apply(context, &same);
}
