/* contract/ops/reservation.c -- `reservation`: reserve a port's first free pad.
 *
 * This is a short form of `reserve`, from the first prototypes. The window
 * begins as soon as the port's lead time allows, and has the port's default
 * duration.
 */
#include "contract/booking/draft.h"
#include "contract/booking/window.h"
#include "contract/state/port.h"
#include "contract/state/timetable.h"
#include "gen/operations.h"

/* Find the first open pad that is free in this window. SLOT_TAKEN: none is
 * free; the details are about the whole port. PAD_CLOSED: no pad is open. */
static enum refusal find_pad(
	struct op_context *context, struct window_draft *draft)
{
	struct window *window = &draft->window;
	const struct port *port = &context->state->ports[window->port];
	uint32_t conflicts[DETAIL_SLOT_TAKEN_CONFLICTS_MAX];
	enum refusal code = REFUSAL_PAD_CLOSED;
	unsigned checked_groups = 0; /* one bit for each pad group */
	size_t count = 0;

	for (uint8_t i = 0; i < port->pad_count; i++) {
		uint8_t group = port->pads[i].group;

		window->pad = i;
		enum refusal pad_code = window_check(context->state, window);
		if (pad_code == REFUSAL_PAD_CLOSED)
			continue;
		if (pad_code != REFUSAL_GRANTED)
			return pad_code;
		code = REFUSAL_SLOT_TAKEN;
		if (checked_groups >> group & 1)
			continue;
		checked_groups |= 1u << group;
		uint32_t found[DETAIL_SLOT_TAKEN_CONFLICTS_MAX];
		size_t more = window_conflicts(context->state, window,
			TABLE_NONE, found, DETAIL_SLOT_TAKEN_CONFLICTS_MAX);
		if (more == 0)
			return REFUSAL_GRANTED;
		for (size_t k = 0; k < more; k++) {
			if (count < DETAIL_SLOT_TAKEN_CONFLICTS_MAX)
				conflicts[count++] = found[k];
		}
	}
	struct booking_request request = draft_request(context, draft);
	if (code == REFUSAL_SLOT_TAKEN)
		window_write_conflicts(
			context, &request, true, conflicts, count);
	return code;
}

enum refusal op_reservation_apply(
	struct op_context *context, const struct op_reservation *op)
{
	struct state *state = context->state;
	struct window_draft draft = {.alternate_port = TABLE_NONE};
	uint32_t index;

	if (!port_find(state, op->port, &index))
		return REFUSAL_UNKNOWN_PAD;
	const struct port *port = &state->ports[index];
	draft.window.port = index;
	draft.bids[0] = BID_OF(op);
	draft.hold = port->hold;
	draft.window.start = context->now + port->lead;
	draft.window.end = draft.window.start + port->duration;

	RETURN_IF_REFUSED(find_pad(context, &draft));
	RETURN_IF_REFUSED(window_may_reserve(context, &draft));
	return window_reserve(context, &draft);
}
