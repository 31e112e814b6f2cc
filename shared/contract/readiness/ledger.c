/* contract/readiness/ledger.c -- the queries of the state that heartbeats need.
 * See lease_book.h. */
#include "contract/readiness/lease_book.h"

#include "contract/keys.h"
#include "contract/state/itinerary.h"
#include "contract/state/pad.h"
#include "contract/state/record.h"
#include "contract/state/standing.h"
#include "contract/state/timetable.h"

bool port_has_key(const struct state *state, size_t port, const struct key *key,
	enum device_role role, time_ms time)
{
	struct record_port record;
	struct record_key device;
	uint32_t party;

	state_port_at(state, port, &record);
	if (key_equal(key, &record.controller))
		return true;
	if (!state_device(state, key, &party, &device))
		return false;

	struct key owner = state_party_key(state, party);
	return key_equal(&owner, &record.controller) && device.role == role &&
	       key_record_is_valid(&device, time);
}

static bool has_usable_alternate(
	const struct state *state, const struct reservation *landing)
{
	uint32_t port = landing->alternate_port;

	return pad_is_in_service(state, port, landing->alternate_pad) &&
	       !standing_outlasts(
		       state, port, landing->alternate_pad, landing->start) &&
	       pad_is_open(&state->ports[port].pads[landing->alternate_pad],
		       landing->start, landing->end);
}

/* Return the landing of a live reservation's flight, or TABLE_NONE. */
static uint32_t landing_of(const struct state *state, uint32_t index)
{
	const struct reservation *self = reservation_at(state, index);

	if (self->movement == MOVEMENT_ARRIVAL ||
		(self->flags & FLAG_AIRBORNE) != 0)
		return index;
	return flight_destination(state, self);
}

bool flight_landing_record(const struct state *state,
	const struct id *reservation, struct record_reservation *out)
{
	uint32_t index = reservation_find(state, reservation);

	if (index != TABLE_NONE)
		index = landing_of(state, index);
	if (index == TABLE_NONE)
		return false;
	record_of_reservation(state, reservation_at(state, index), out);
	return true;
}

bool flight_landing_ports(const struct state *state,
	const struct id *reservation, struct readiness *out)
{
	uint32_t index = reservation_find(state, reservation);
	struct record_reservation record;

	out->ports_count = 0;
	if (index == TABLE_NONE)
		return false;

	index = landing_of(state, index);
	if (index == TABLE_NONE)
		return true;

	const struct reservation *landing = reservation_at(state, index);
	record_of_reservation(state, landing, &record);
	out->ports[out->ports_count++].port = record.port;
	if (record.alternate_port.size > 0 &&
		has_usable_alternate(state, landing))
		out->ports[out->ports_count++].port = record.alternate_port;
	return true;
}

struct view flight_aircraft(
	const struct state *state, const struct id *reservation)
{
	uint32_t index = reservation_find(state, reservation);
	struct record_reservation record;

	record_of_reservation(state, reservation_at(state, index), &record);
	return record.aircraft;
}
