/* contract/ops/set_pad_position.c -- `set_pad_position`: state where a pad is.
 */
#include "contract/state/mark.h"
#include "contract/state/restriction.h"
#include "gen/operations.h"

enum refusal op_set_pad_position_apply(
	struct op_context *context, const struct op_set_pad_position *op)
{
	struct state *state = context->state;
	struct pad_range pads;

	RETURN_IF_REFUSED(pad_range_find(context, op->port, op->pad, &pads));

	struct pad_position *position =
		&state->ports[pads.port].pads[pads.first].position;
	arena_touch(state->arena, position, sizeof(*position));
	mark_port(state, pads.port);
	*position = op->remove ? (struct pad_position){0}
			       : (struct pad_position){true,
					 (uint32_t)op->latitude,
					 (uint32_t)op->longitude,
					 (uint32_t)op->elevation};
	return REFUSAL_GRANTED;
}
