/* contract/state/port.c -- finds ports and pads by name, and checks who
 * controls them.
 */
#include "contract/state/port.h"

#include "contract/state/name.h"
#include "contract/state/party.h"

bool state_port_find(const struct state *state, struct view name, size_t *index)
{
	size_t low = 0, high = state->port_count;

	while (low < high) {
		size_t middle = low + (high - low) / 2;
		const struct port *port = port_ranked(state, (uint32_t)middle);
		int order = view_order(name_view(&port->name), name);

		if (order == 0) {
			*index = middle;
			return true;
		}
		if (order < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return false;
}

bool port_find(const struct state *state, struct view name, uint32_t *index)
{
	size_t rank;

	if (!state_port_find(state, name, &rank))
		return false;
	*index = state->port_order[rank];
	return true;
}

enum refusal window_find_pad(const struct state *state, struct view port,
	struct view pad, struct window *out)
{
	uint32_t index;

	if (!port_find(state, port, &index))
		return REFUSAL_UNKNOWN_PAD;
	const struct port *at = &state->ports[index];
	for (uint8_t i = 0; i < at->pad_count; i++) {
		if (view_equal(name_view(&at->pads[i].name), pad)) {
			out->port = index;
			out->pad = i;
			return REFUSAL_GRANTED;
		}
	}
	return REFUSAL_UNKNOWN_PAD;
}

enum refusal window_check_signer(
	const struct op_context *context, const struct window *window)
{
	const struct state *state = context->state;
	const struct party *signer = state_party_at(state, context->party);
	const struct port *port = &state->ports[window->port];

	return signer->role == ROLE_AUTHORITY ||
			       key_equal(&port->controller, &signer->key)
		       ? REFUSAL_GRANTED
		       : REFUSAL_NOT_CONTROLLER;
}
