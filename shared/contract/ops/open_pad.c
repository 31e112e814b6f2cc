/* contract/ops/open_pad.c -- `open_pad`: end one of the signer's closures.
 *
 * Nobody ends the closure of another party, who may know of another danger.
 * A pad that is blocked after an incursion stays blocked until it is measured
 * empty.
 */
#include "contract/state/freed.h"
#include "contract/state/mark.h"
#include "contract/state/pad.h"
#include "contract/state/port.h"
#include "gen/operations.h"

enum refusal op_open_pad_apply(
	struct op_context *context, const struct op_open_pad *op)
{
	struct state *state = context->state;
	struct window where;

	RETURN_IF_REFUSED(window_find_pad(state, op->port, op->pad, &where));
	RETURN_IF_REFUSED(window_check_signer(context, &where));

	struct pad *pad = &state->ports[where.port].pads[where.pad];
	struct pad_closure *own =
		&pad->closures[closure_of_signer(context, op->planned != 0)];
	if (own->until <= context->now &&
		pad_closed_until(pad, context->now, context->now + 1) != 0)
		return REFUSAL_OTHER_CLOSURE;

	arena_touch(state->arena, pad, sizeof(*pad));
	pad->open = true;
	*own = (struct pad_closure){0};
	mark_port(state, where.port);
	waiting_note_pad(state, where.port, where.pad);
	return REFUSAL_GRANTED;
}
