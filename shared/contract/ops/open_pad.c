/* contract/ops/open_pad.c -- `open_pad`: end one of the signer's closures.
 *
 * Nobody ends the closure of another party, who may know of another danger.
 * A pad that is blocked after an incursion stays blocked until it is measured
 * empty.
 */
#include "contract/state/freed.h"
#include "contract/state/mark.h"
#include "contract/state/pad.h"
#include "contract/state/party.h"
#include "contract/state/port.h"
#include "contract/state/restriction.h"
#include "gen/operations.h"

/* End a closure on one pad. UNKNOWN_CLOSURE: this pad does not have it. */
static enum refusal open_one(
	struct op_context *context, uint32_t port, uint8_t pad, uint64_t number)
{
	struct state *state = context->state;
	struct pad *self = &state->ports[port].pads[pad];
	struct pad_closure *closure = closure_find(self, number, context->now);

	if (number == 0 ? self->open : closure == NULL)
		return REFUSAL_UNKNOWN_CLOSURE;
	if (number != 0 && closure->by_authority != is_by_authority(context))
		return REFUSAL_OTHER_CLOSURE;

	restrictions_edit(state, port, pad);
	if (number == 0)
		self->open = true;
	else
		*closure = (struct pad_closure){0};
	waiting_note_pad(state, port, pad);
	return REFUSAL_GRANTED;
}

enum refusal op_open_pad_apply(
	struct op_context *context, const struct op_open_pad *op)
{
	struct pad_range pads;
	bool is_known = false;

	RETURN_IF_REFUSED(pad_range_find(context, op->port, op->pad, &pads));

	for (uint8_t pad = pads.first; pad < pads.end; pad++) {
		enum refusal code =
			open_one(context, pads.port, pad, op->number);

		if (code == REFUSAL_OTHER_CLOSURE)
			return code;
		is_known |= code == REFUSAL_GRANTED;
	}
	return is_known ? REFUSAL_GRANTED : REFUSAL_UNKNOWN_CLOSURE;
}

/* ---- protocol versions 1 and 2 ---- */

enum refusal op_open_pad_v2_apply(
	struct op_context *context, const struct op_open_pad_v2 *op)
{
	struct state *state = context->state;
	struct window where;

	RETURN_IF_REFUSED(window_find_pad(state, op->port, op->pad, &where));
	RETURN_IF_REFUSED(window_check_signer(context, &where));

	struct pad *pad = &state->ports[where.port].pads[where.pad];
	struct pad_closure kind =
		closure_entry_v2(is_by_authority(context), op->planned != 0);
	struct pad_closure *own = &pad->closures[kind.number - 1];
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
