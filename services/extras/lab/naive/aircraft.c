/* lab/naive/aircraft.c -- the naive contract (naive.h): which
 * operator an aircraft belongs to.
 */
#include "aircraft.h"

#include <string.h>

#include "differs.h"
#include "gen/table.h"
#include "wire/aircraft_id.h"

static const struct key nobody;

bool naive_misspells_aircraft(uint64_t kind, struct view body)
{
	struct op_reserve reserve;
	struct op_request_clearance request;
	struct op_request_clearance_v2 old;
	struct op_register_aircraft registration;
	struct op_describe_aircraft description;
	struct op_lend_aircraft loan;
	struct op_reassign spare;
	struct view id = view_text("");

	if (kind == OP_RESERVE && op_reserve_decode(&reserve, body) == ERR_OK)
		id = reserve.aircraft;
	if (kind == OP_REQUEST_CLEARANCE &&
		op_request_clearance_decode(&request, body) == ERR_OK)
		id = request.aircraft;
	if (kind == OP_REQUEST_CLEARANCE_V2 &&
		op_request_clearance_v2_decode(&old, body) == ERR_OK)
		id = old.aircraft;
	if (kind == OP_REGISTER_AIRCRAFT &&
		op_register_aircraft_decode(&registration, body) == ERR_OK)
		id = registration.aircraft;
	if (kind == OP_DESCRIBE_AIRCRAFT &&
		op_describe_aircraft_decode(&description, body) == ERR_OK)
		id = description.aircraft;
	if (kind == OP_LEND_AIRCRAFT &&
		op_lend_aircraft_decode(&loan, body) == ERR_OK)
		id = loan.aircraft;
	if (kind == OP_REASSIGN && op_reassign_decode(&spare, body) == ERR_OK)
		id = spare.aircraft;
	return !aircraft_id_is_canonical(id);
}

struct naive_registration *naive_registration(
	struct naive *naive, const char *aircraft)
{
	for (size_t i = 0; i < naive->registration_count; i++) {
		if (strcmp(naive->registrations[i].aircraft, aircraft) == 0)
			return &naive->registrations[i];
	}
	return NULL;
}

bool naive_share(const struct naive *naive, const char *aircraft,
	const struct key *one, const struct key *other)
{
	for (size_t i = 0; i < naive->registration_count; i++) {
		const struct naive_registration *at = &naive->registrations[i];

		if (strcmp(at->aircraft, aircraft) == 0)
			return (key_equal(&at->owner, one) &&
				       key_equal(&at->hirer, other)) ||
			       (key_equal(&at->owner, other) &&
				       key_equal(&at->hirer, one));
	}
	return false;
}

void naive_count_users(const struct naive *naive, const char *aircraft,
	const struct key *owner, size_t *own, size_t *others)
{
	*own = *others = 0;
	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];

		if (at->state == RESERVATION_WAITLISTED ||
			strcmp(at->aircraft, aircraft) != 0)
			continue;
		if (key_equal(&at->owner, owner))
			++*own;
		else
			++*others;
	}
}

bool naive_has_aircraft(
	struct naive *naive, const char *aircraft, const struct key *owner)
{
	const struct naive_registration *registration =
		naive_registration(naive, aircraft);
	size_t own, others;

	if (aircraft[0] == '\0')
		return true;
	if (registration != NULL)
		return key_equal(&registration->owner, owner) ||
		       key_equal(&registration->hirer, owner);
	naive_count_users(naive, aircraft, owner, &own, &others);
	return own > 0 || others == 0;
}

static bool description_differs(struct naive *naive, const struct state *state,
	const struct naive_registration *own)
{
	struct record_description got;
	if (!state_aircraft_description(state, view_text(own->aircraft), &got))
		return naive_differs(naive, "a described mass", own->mass, 0);
	return naive_differs(naive, "mass", own->mass, got.mass) ||
	       naive_differs(naive, "signer of the mass", own->by_authority,
		       got.by_authority) ||
	       naive_differs(
		       naive, "class", own->aircraft_class, got.aircraft_class);
}

bool naive_aircraft_differ(struct naive *naive, const struct state *state)
{
	for (size_t i = 0; i < naive->registration_count; i++) {
		const struct naive_registration *own = &naive->registrations[i];
		struct record_party party;
		bool registered;

		if (naive_differs(naive, "owner of an aircraft", 1,
			    state_aircraft_party(state,
				    view_text(own->aircraft), &party,
				    &registered) &&
				    registered &&
				    key_equal(&party.key, &own->owner)) ||
			naive_differs(naive, "hirer of an aircraft",
				!key_equal(&own->hirer, &nobody),
				state_aircraft_is_usable(state,
					view_text(own->aircraft),
					&own->hirer)) ||
			description_differs(naive, state, own))
			return true;
	}
	return false;
}
