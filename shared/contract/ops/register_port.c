/* contract/ops/register_port.c -- `register_port`: add a port with its pads.
 *
 * All pads are open at first. The controller must be a registered party that
 * controls no other port.
 */
#include <string.h>

#include "contract/booking/window.h"
#include "contract/state/fill.h"
#include "contract/state/name.h"
#include "contract/state/party.h"
#include "contract/state/port.h"
#include "contract/state/restriction.h"
#include "contract/state/room.h"
#include "gen/operations.h"

static enum refusal may_register(
	const struct state *state, const struct op_register_port *op)
{
	uint32_t party = table_find(&state->parties, &op->controller);
	uint32_t index;

	if (party == TABLE_NONE)
		return REFUSAL_UNKNOWN_PARTY;
	if (state_party_at(state, party)->role != ROLE_CONTROLLER)
		return REFUSAL_NOT_CONTROLLER;
	if (port_find(state, op->name, &index) ||
		table_find(&state->controllers, &op->controller) != TABLE_NONE)
		return REFUSAL_EXISTS;
	return REFUSAL_GRANTED;
}

/* True if all names are valid, no pad is listed twice, no time is longer than
 * HORIZON_MS, and a window can have the default duration. */
static bool is_sound(const struct op_register_port *op)
{
	uint64_t times[] = {op->lead, op->before, op->after, op->duration,
		op->hold, op->no_show};

	for (size_t i = 0; i < sizeof(times) / sizeof(times[0]); i++) {
		if (times[i] > (uint64_t)HORIZON_MS)
			return false;
	}
	for (size_t i = 0; i < op->pads_count; i++) {
		if (!is_name(op->pads[i].name) || !is_name(op->pads[i].group))
			return false;
		for (size_t k = 0; k < i; k++) {
			if (view_equal(op->pads[i].name, op->pads[k].name))
				return false;
		}
	}
	return is_name(op->name) && op->duration >= WINDOW_MS_MIN;
}

enum refusal op_register_port_apply(
	struct op_context *context, const struct op_register_port *op)
{
	struct state *state = context->state;

	if (!is_sound(op))
		return REFUSAL_MALFORMED;
	RETURN_IF_REFUSED(may_register(state, op));
	if (!room_for_port(state))
		return REFUSAL_LIMIT;
	struct record_port record = {
		.name = op->name,
		.controller = op->controller,
		.lead = op->lead,
		.before = op->before,
		.after = op->after,
		.duration = op->duration,
		.hold = op->hold,
		.no_show = op->no_show,
		.pads_count = op->pads_count,
	};
	for (size_t i = 0; i < op->pads_count; i++)
		record.pads[i] = (struct record_pad){
			.name = op->pads[i].name,
			.group = op->pads[i].group.size > 0 ? op->pads[i].group
							    : op->pads[i].name,
			.open = 1,
		};
	if (!effort_spend(state) || state_add_port(state, &record) != ERR_OK)
		return REFUSAL_FULL;
	restrictions_begin(state, state->port_count - 1);
	return REFUSAL_GRANTED;
}
