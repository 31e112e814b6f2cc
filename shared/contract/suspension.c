/* contract/suspension.c -- see suspension.h. */
#include "contract/suspension.h"

#include "contract/state/party.h"
#include "contract/state/port.h"

bool state_party_is_suspended(const struct state *state, uint32_t party)
{
	return !state_party_at(state, party)->up;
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

static bool operator_has_flight(const struct state *state, uint32_t party)
{
	for (uint32_t i = table_next(&state->reservations, 0); i != TABLE_NONE;
		i = table_next(&state->reservations, i + 1)) {
		const struct reservation *one = reservation_at(state, i);

		if (one->party == party &&
			reservation_may_be_flying(one->state, one->flags))
			return true;
	}
	return false;
}

static bool port_has_flight(const struct state *state, const struct port *port)
{
	struct record_reservation record;
	uint64_t cursor = 0;
	size_t position;
	bool is_found =
		state_port_find(state, name_view(&port->name), &position);

	CHECK(is_found);
	while (state_timetable_next(state, position, 0, &cursor, &record)) {
		if (reservation_may_be_flying(record.state, record.flags))
			return true;
	}
	return false;
}

bool state_party_has_flight(const struct state *state, uint32_t party)
{
	const struct party *self = state_party_at(state, party);

	if (self->role != ROLE_CONTROLLER)
		return self->live > 0 && operator_has_flight(state, party);

	for (uint32_t i = 0; i < state->port_count; i++) {
		if (key_equal(&state->ports[i].controller, &self->key) &&
			port_has_flight(state, &state->ports[i]))
			return true;
	}
	return false;
}
