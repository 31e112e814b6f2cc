/* contract/state/freed.c -- notes the pad groups whose waiting lists are to be
 * served.
 */
#include "contract/state/freed.h"

#include "contract/state/policy_layout.h"

enum { ALL_GROUPS = (1 << PADS_MAX) - 1 };

static uint32_t group_bit(const struct state *state, uint32_t port, uint8_t pad)
{
	return 1u << state->ports[port].pads[pad].group;
}

static bool has_waiting(const struct port *port, uint32_t groups)
{
	for (uint8_t i = 0; i < port->group_count; i++) {
		if ((groups >> i & 1) != 0 && port->groups[i].waiting_count > 0)
			return true;
	}
	return false;
}

static void note(struct state *state, uint32_t port, uint32_t groups)
{
	uint32_t *at = &state->freed_at[port];

	if (state->waiting_count == 0 ||
		!has_waiting(&state->ports[port], groups))
		return;

	if (*at >= state->freed_count || state->freed[*at].port != port) {
		*at = state->freed_count++;
		state->freed[*at] = (struct freed){port, 0};
	}
	state->freed[*at].groups |= groups;
}

void waiting_note_port(struct state *state, uint32_t port)
{
	note(state, port, ALL_GROUPS);
}

void waiting_note_pad(struct state *state, uint32_t port, uint8_t pad)
{
	const struct port *at = &state->ports[port];
	bool counts =
		at->has_policy && (at->policy->fields & FIELDS_TRAFFIC) != 0;

	note(state, port, counts ? ALL_GROUPS : group_bit(state, port, pad));
}
