/* contract/ops/register_aircraft.c -- `register_aircraft`: say whose an
 * aircraft is.
 *
 * Nobody else can reserve for it then, or ask for a clearance. An operator can
 * register a free aircraft for itself. The authority can register any aircraft
 * for any operator, which settles a dispute.
 */
#include "contract/booking/aircraft.h"
#include "contract/booking/flight.h"

#include <string.h>

#include "gen/operations.h"

enum { CANCELLED_MAX = 256 };

enum refusal aircraft_find_operator(
	const struct state *state, struct view key, uint32_t *party)
{
	*party = TABLE_NONE;
	if (key.size == 0)
		return REFUSAL_GRANTED;
	if (key.size != KEY_SIZE)
		return REFUSAL_MALFORMED;

	*party = table_find(&state->parties, key.data);
	if (*party == TABLE_NONE)
		return REFUSAL_UNKNOWN_PARTY;
	return state_party_at(state, *party)->role == ROLE_OPERATOR
		       ? REFUSAL_GRANTED
		       : REFUSAL_ROLE;
}

/* True if an aircraft in the air needs this landing, which is not confirmed
 * yet. */
static bool is_held_for_flight(const struct state *state, uint32_t index)
{
	const struct reservation *self = reservation_at(state, index);
	struct window window = window_of(self);
	struct application application = application_of(state, index, &window);

	return self->state == RESERVATION_HELD && !self->paired &&
	       self->movement == MOVEMENT_ARRIVAL &&
	       flight_needs_landing(state, &application);
}

/* Find the other parties' reservations for the aircraft, except those with
 * which it may be in the air or on a pad. Writes the lowest ids in order, which
 * is the same on all nodes, and returns how many: at most CANCELLED_MAX. */
static size_t find_others(const struct state *state, struct view serial,
	struct id out[CANCELLED_MAX + 1])
{
	uint32_t owner = aircraft_registrant(state, serial);
	uint32_t hirer = aircraft_hirer(state, serial);
	uint32_t index = aircraft_first(state, serial);
	size_t count = 0;

	for (; index != TABLE_NONE;
		index = reservation_at(state, index)->aircraft_next) {
		const struct reservation *at = reservation_at(state, index);
		size_t place = count;

		if (at->party == owner || at->party == hirer ||
			flight_may_be_in_air(at) ||
			is_held_for_flight(state, index) ||
			!can_displace(state, index, UINT8_MAX))
			continue;
		for (; place > 0 &&
			memcmp(&out[place - 1], &at->id, ID_SIZE) > 0;
			place--)
			out[place] = out[place - 1];
		out[place] = at->id;
		count += count < CANCELLED_MAX;
	}
	return count;
}

void aircraft_cancel_others(struct op_context *context, struct view serial)
{
	struct state *state = context->state;
	struct id ids[CANCELLED_MAX + 1];
	size_t count = find_others(state, serial, ids);

	for (size_t i = 0; i < count; i++) {
		uint32_t index = reservation_find(state, &ids[i]);

		/* Skip one that has ended as the other half of a flight. */
		if (index != TABLE_NONE && effort_spend(state))
			flight_end(state, index, RESERVATION_CANCELLED,
				&context->cause);
	}
}

enum refusal op_register_aircraft_apply(
	struct op_context *context, const struct op_register_aircraft *op)
{
	struct state *state = context->state;
	const struct party *signer = state_party_at(state, context->party);
	struct record_description kind;
	uint32_t party;

	if (op->aircraft.size == 0)
		return REFUSAL_MALFORMED;
	enum refusal code = aircraft_find_operator(state, op->party, &party);
	if (code != REFUSAL_GRANTED)
		return code;
	if (signer->role == ROLE_OPERATOR) {
		if (party != TABLE_NONE && party != context->party)
			return REFUSAL_ROLE;
		if (!aircraft_is_free(state, op->aircraft, context->party))
			return REFUSAL_AIRCRAFT_TAKEN;
		/* The two would no longer keep out of each other's times. */
		if (party == TABLE_NONE &&
			aircraft_hirer(state, op->aircraft) != TABLE_NONE)
			return REFUSAL_AIRCRAFT_TAKEN;
		/* A new registration would let it sign another mass. */
		if (party == TABLE_NONE &&
			state_aircraft_description(
				state, op->aircraft, &kind) &&
			kind.by_authority)
			return REFUSAL_AUTHORITY_MASS;
	}
	if (party != TABLE_NONE &&
		aircraft_registrant(state, op->aircraft) != party &&
		aircraft_count(state, party) == AIRCRAFT_MAX)
		return REFUSAL_TOO_MANY_AIRCRAFT;
	aircraft_register(state, op->aircraft, party);
	if (party != TABLE_NONE && signer->role == ROLE_AUTHORITY)
		aircraft_cancel_others(context, op->aircraft);
	return REFUSAL_GRANTED;
}
