/* contract/suspension.c -- see suspension.h. */
#include "contract/suspension.h"

#include "contract/booking/flight.h"
#include "contract/state/group.h"
#include "contract/state/party.h"
#include "contract/state/port.h"

/* No aircraft in the air can wait for a later window. */
enum { AHEAD_MS = 24 * 3600 * 1000 };

bool state_party_is_suspended(const struct state *state, uint32_t party)
{
	return !state_party_at(state, party)->up;
}

bool state_party_is_port(const struct state *state, uint32_t party)
{
	return state_party_at(state, party)->role == ROLE_CONTROLLER;
}

bool state_port_is_suspended(const struct state *state, struct view name)
{
	uint32_t port, party;

	return port_find(state, name, &port) &&
	       state_key(state, &state->ports[port].controller, &party, NULL) &&
	       state_party_is_suspended(state, party);
}

bool reservation_may_be_flying(uint64_t state, uint64_t flags)
{
	return state == RESERVATION_CLEARED ||
	       (flags & (RECORD_AIRBORNE | RECORD_UNREPORTED)) != 0;
}

/* This loads no reservation of another operator. */
static bool group_has_flight(
	const struct state *state, const struct group *group, uint32_t party)
{
	struct group_reader reader = {.group = group};
	const struct group_entry *entry;

	for (; (entry = group_peek(state, &reader)) != NULL &&
		entry->start <= state->time + AHEAD_MS;
		group_skip(&reader)) {
		if (entry->party != party)
			continue;

		const struct reservation *one =
			reservation_at(state, entry->index);
		if (reservation_may_be_flying(one->state, one->flags) ||
			flight_may_need_to_land(state, one))
			return true;
	}
	return false;
}

bool state_party_has_flight(const struct state *state, uint32_t party)
{
	if (state_party_at(state, party)->live == 0)
		return false;

	for (uint32_t i = 0; i < state->port_count; i++) {
		const struct port *port = &state->ports[i];

		for (size_t k = 0; k < port->group_count; k++) {
			if (group_has_flight(state, &port->groups[k], party))
				return true;
		}
	}
	return false;
}
