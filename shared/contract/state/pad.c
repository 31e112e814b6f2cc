/* contract/state/pad.c -- when a pad can be used.
 *
 * A closure is a decision: it ends the reservations in its time. "Unusable" is
 * a report about this moment, such as a shower or a silent sensor. It only
 * refuses clearances, and no operator is to blame for the delay. A stop does
 * the same, but a person has decided it, and it does not lapse.
 */
#include "contract/state/pad.h"

#include "contract/state/mark.h"
#include "contract/state/party.h"

time_ms pad_closed_until(const struct pad *pad, time_ms from, time_ms until)
{
	for (size_t i = 0; i < CLOSURES_MAX; i++) {
		const struct pad_closure *closure = &pad->closures[i];

		if (from < closure->until && closure->from < until)
			return closure->until;
	}
	return 0;
}

bool pad_is_open(const struct pad *pad, time_ms from, time_ms until)
{
	return pad->open && pad_closed_until(pad, from, until) == 0;
}

bool pad_is_unusable(const struct pad *pad, time_ms now)
{
	return pad->unusable_size > 0 && now < pad->unusable_until;
}

bool pad_is_stopped(const struct pad *pad)
{
	return pad->stop_count > 0;
}

bool pad_is_in_service(const struct state *state, uint32_t port, uint8_t pad)
{
	const struct port *at = &state->ports[port];
	uint32_t controller = table_find(&state->parties, &at->controller);

	return !pad_is_unusable(&at->pads[pad], state->time) &&
	       !pad_is_stopped(&at->pads[pad]) && !at->pads[pad].blocked &&
	       controller != TABLE_NONE &&
	       state_party_at(state, controller)->up;
}

void pad_block(struct state *state, uint32_t port, uint8_t pad)
{
	struct pad *self = &state->ports[port].pads[pad];

	arena_touch(state->arena, &self->blocked, sizeof(self->blocked));
	self->blocked = true;
	mark_port(state, port);
}

void pad_set_departing_v2(
	struct state *state, uint32_t port, uint8_t pad, time_ms until)
{
	time_ms *at = &state->ports[port].pads[pad].departing_until;

	if (*at == until)
		return;

	arena_touch(state->arena, at, sizeof(*at));
	*at = until;
	mark_port(state, port);
}

bool group_has_departing_v2(const struct port *port, uint8_t group, time_ms now,
	const struct pad *except)
{
	for (size_t i = 0; i < port->pad_count; i++) {
		if (port->pads[i].group == group && &port->pads[i] != except &&
			now < port->pads[i].departing_until)
			return true;
	}
	return false;
}
