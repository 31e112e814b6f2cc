/* contract/upgrade.c -- see upgrade.h.
 *
 * No party can keep the upgrade waiting. The authority can suspend an operator,
 * which then books nothing new, and can `terminate` each of its reservations.
 */
#include "contract/upgrade.h"

#include "contract/booking/flight.h"
#include "contract/booking/unpaired_leg.h"
#include "contract/field_flight.h"
#include "contract/state/earth.h"
#include "contract/state/party.h"
#include "contract/state/timetable.h"

/* The first and the last protocol version that need new clients. */
enum { NEW_CLIENTS_FIRST = 3, NEW_CLIENTS_LAST = 4 };
enum { PADS_APART_SINCE = 4 }; /* the version of RULE_PADS_APART */

static bool may_be_flying(const struct reservation *self, time_ms now)
{
	if (self->state == RESERVATION_CLEARED ||
		(self->flags & (FLAG_AIRBORNE | FLAG_UNREPORTED)) != 0)
		return true;
	if (self->state == RESERVATION_HELD ||
		self->state == RESERVATION_WAITLISTED ||
		self->movement == MOVEMENT_DEPARTURE ||
		reservation_on_pad(self))
		return false;

	/* No port sees an aircraft leave a field. To wait for its pilot's
	 * request is too late: the block of that request, or of an emergency,
	 * would begin the new version first, and refuse it as malformed. */
	time_ms flight_ms = self->paired ? 0 : FIELD_FLIGHT_MS;
	return self->start <= now + flight_ms || self->nonce != 0;
}

static size_t list_reservations(const struct state *state, time_ms now,
	struct upgrade_flight *out, size_t max)
{
	uint32_t at = table_next(&state->reservations, 0);
	size_t count = 0;

	for (; at != TABLE_NONE && count < max;
		at = table_next(&state->reservations, at + 1)) {
		const struct reservation *one = reservation_at(state, at);

		if (may_be_flying(one, now))
			out[count++] = (struct upgrade_flight){
				.operator_name = name_view(
					&state_party_at(state, one->party)
						 ->name),
				.aircraft = reservation_aircraft(state, one),
				.has_reservation = true,
				.reservation = one->id,
			};
	}
	return count;
}

/* List the aircraft that have left without a landing. Those of a suspended
 * operator do not count, so that the authority can always end the wait. */
static size_t list_departures(const struct state *state, time_ms now,
	struct upgrade_flight *out, size_t max)
{
	struct record_loose_ends ends;
	size_t count = 0;

	for (uint32_t i = 0; i < state->parties.count; i++) {
		const struct party *party = state_party_at(state, i);

		if (!party->up)
			continue;
		record_of_loose_ends(state, i, &ends);
		for (size_t k = 0; k < ends.departures_count && count < max;
			k++) {
			const struct record_loose_end *one =
				&ends.departures[k];

			if ((time_ms)one->time + ENDURANCE_MS >= now)
				out[count++] = (struct upgrade_flight){
					.operator_name =
						name_view(&party->name),
					.aircraft = one->aircraft,
				};
		}
	}
	return count;
}

size_t upgrade_list_flights(
	const struct state *state, struct upgrade_flight *out, size_t max)
{
	uint8_t next = state_protocol_at(state, state->height);

	if (state->protocol.version >= NEW_CLIENTS_LAST ||
		next == state->protocol.version || next < NEW_CLIENTS_FIRST)
		return 0;

	size_t count = list_departures(state, state->time, out, max);
	return count +
	       list_reservations(state, state->time, out + count, max - count);
}

bool upgrade_would_wait(const struct state *state, time_ms now)
{
	struct upgrade_flight flight;

	return state->protocol.version < NEW_CLIENTS_LAST &&
	       (list_departures(state, now, &flight, 1) > 0 ||
		       list_reservations(state, now, &flight, 1) > 0);
}

static bool find_close_pads(
	const struct port *a, const struct port *b, struct upgrade_pads *out)
{
	for (size_t i = 0; i < a->pad_count; i++) {
		const struct pad *own = &a->pads[i];

		for (size_t k = 0; own->position.is_known && k < b->pad_count;
			k++) {
			const struct pad *other = &b->pads[k];

			if (!other->position.is_known ||
				!earth_is_within(EARTH_POINT(&own->position),
					EARTH_POINT(&other->position),
					PAD_TO_FOREIGN_PAD_CM - 1))
				continue;
			*out = (struct upgrade_pads){
				{name_view(&a->name), name_view(&b->name)},
				{name_view(&own->name),
					name_view(&other->name)}};
			return true;
		}
	}
	return false;
}

static bool find_any_close_pads(
	const struct state *state, struct upgrade_pads *out)
{
	if (state->protocol.version >= PADS_APART_SINCE)
		return false;

	for (uint32_t i = 0; i < state->port_count; i++) {
		const struct port *a = &state->ports[i];

		for (uint32_t k = 0; a->is_located && k < i; k++) {
			const struct port *b = &state->ports[k];

			if (b->is_located &&
				earth_is_within(EARTH_POINT(a), EARTH_POINT(b),
					PORT_TO_FOREIGN_PORT_CM) &&
				find_close_pads(b, a, out))
				return true;
		}
	}
	return false;
}

bool upgrade_find_close_pads(
	const struct state *state, struct upgrade_pads *out)
{
	return state_protocol_at(state, state->height) >= PADS_APART_SINCE &&
	       find_any_close_pads(state, out);
}

bool upgrade_has_close_pads(const struct state *state)
{
	struct upgrade_pads pads;

	return find_any_close_pads(state, &pads);
}
