/* lab/naive/register.c -- the naive contract (naive.h): the operations that
 * register, lend and describe an aircraft.
 */
#include <string.h>

#include "aircraft.h"
#include "base/check.h"
#include "change.h"
#include "flight.h"
#include "gen/table.h"
#include "list.h"
#include "window.h"

static const struct key nobody;

/* Return the reservation with the lowest id of those that another operator has
 * for this aircraft, and that can be cancelled; or NULL. */
static struct naive_entry *first_to_cancel(
	struct naive *naive, const char *aircraft, const struct key *owner)
{
	struct naive_entry *first = NULL;

	for (size_t i = 0; i < naive->count; i++) {
		struct naive_entry *at = &naive->list[i];

		if (strcmp(at->aircraft, aircraft) == 0 &&
			!key_equal(&at->owner, owner) &&
			!naive_share(naive, aircraft, &at->owner, owner) &&
			naive_can_displace(naive, at, 255) &&
			!(at->state == RESERVATION_HELD && !at->paired &&
				at->movement == 2 &&
				naive_needs_landing(naive, at)) &&
			(at->until == 0 || at->movement != 2 ||
				at->state != RESERVATION_CONFIRMED) &&
			(first == NULL ||
				memcmp(&at->id, &first->id, ID_SIZE) < 0))
			first = at;
	}
	return first;
}

static void cancel_others(
	struct naive *naive, const char *aircraft, const struct key *owner)
{
	struct naive_entry *at;

	while ((at = first_to_cancel(naive, aircraft, owner)) != NULL) {
		naive_strand(naive, at);
		naive_end_flight(naive, at);
	}
}

static enum refusal apply_register_aircraft(
	struct naive *naive, const struct naive_context *context)
{
	const struct key *signer = &context->signer->key;
	bool is_authority = context->signer->role == ROLE_AUTHORITY;
	struct naive_registration new = {.aircraft = ""};
	struct op_register_aircraft op;
	size_t own, others, count = 0;

	if (op_register_aircraft_decode(&op, context->body) != ERR_OK ||
		op.aircraft.size == 0 || op.party.size % KEY_SIZE != 0)
		return REFUSAL_MALFORMED;

	memcpy(new.aircraft, op.aircraft.data, op.aircraft.size);
	if (op.party.size > 0) {
		memcpy(&new.owner, op.party.data, KEY_SIZE);
		const struct record_party *party =
			naive_party(naive, &new.owner);
		if (party == NULL)
			return REFUSAL_UNKNOWN_PARTY;
		if (party->role != ROLE_OPERATOR ||
			(!is_authority && !key_equal(&new.owner, signer)))
			return REFUSAL_ROLE;
	}

	struct naive_registration *old =
		naive_registration(naive, new.aircraft);
	naive_count_users(naive, new.aircraft, signer, &own, &others);
	if (!is_authority &&
		(old != NULL ? !key_equal(&old->owner, signer) : others > 0))
		return REFUSAL_AIRCRAFT_TAKEN;
	if (!is_authority && op.party.size == 0 && old != NULL &&
		!key_equal(&old->hirer, &nobody))
		return REFUSAL_AIRCRAFT_TAKEN;
	if (!is_authority && op.party.size == 0 && old != NULL &&
		old->by_authority)
		return REFUSAL_AUTHORITY_MASS;
	if (old != NULL && !key_equal(&old->owner, &new.owner))
		old->hirer = nobody;
	if (old != NULL &&
		(key_equal(&old->owner, &new.owner) || old->by_authority)) {
		old->owner = new.owner;
		new = *old; /* the description stays */
	}
	if (old != NULL)
		*old = naive->registrations[--naive->registration_count];
	if (op.party.size == 0)
		return REFUSAL_GRANTED;

	for (size_t i = 0; i < naive->registration_count; i++)
		count += key_equal(&naive->registrations[i].owner, &new.owner);
	CHECK(count < 256 && naive->registration_count < NAIVE_AIRCRAFT);
	naive->registrations[naive->registration_count++] = new;

	if (is_authority)
		cancel_others(naive, new.aircraft, &new.owner);
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_register_aircraft = {
	.apply = apply_register_aircraft,
	.roles = BY_OPERATOR | BY_AUTHORITY,
	.devices = FROM_MANAGE | FROM_BOOK,
};

static enum refusal apply_lend_aircraft(
	struct naive *naive, const struct naive_context *context)
{
	const struct key *signer = &context->signer->key;
	struct op_lend_aircraft op;
	struct key hirer = *signer;
	char aircraft[33] = "";

	if (op_lend_aircraft_decode(&op, context->body) != ERR_OK ||
		op.party.size % KEY_SIZE != 0)
		return REFUSAL_MALFORMED;
	if (op.party.size > 0)
		memcpy(&hirer, op.party.data, KEY_SIZE);
	if (naive_party(naive, &hirer) == NULL)
		return REFUSAL_UNKNOWN_PARTY;
	if (naive_party(naive, &hirer)->role != ROLE_OPERATOR)
		return REFUSAL_ROLE;

	if (op.aircraft.size > 0)
		memcpy(aircraft, op.aircraft.data, op.aircraft.size);
	struct naive_registration *own = naive_registration(naive, aircraft);
	if (own == NULL)
		return REFUSAL_UNREGISTERED;
	if (!key_equal(&own->owner, signer))
		return REFUSAL_AIRCRAFT_TAKEN;

	own->hirer = key_equal(&hirer, signer) ? nobody : hirer;
	cancel_others(naive, aircraft, signer);
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_lend_aircraft = {
	.apply = apply_lend_aircraft,
	.roles = BY_OPERATOR,
	.devices = FROM_MANAGE,
};

static enum refusal apply_describe_aircraft(
	struct naive *naive, const struct naive_context *context)
{
	struct op_describe_aircraft op;
	char aircraft[33] = "";
	if (op_describe_aircraft_decode(&op, context->body) != ERR_OK ||
		op.mass == 0)
		return REFUSAL_MALFORMED;
	if (op.aircraft.size > 0)
		memcpy(aircraft, op.aircraft.data, op.aircraft.size);
	struct naive_registration *own = naive_registration(naive, aircraft);
	if (own == NULL)
		return REFUSAL_UNREGISTERED;
	if (context->signer->role != ROLE_AUTHORITY &&
		!key_equal(&own->owner, &context->signer->key))
		return REFUSAL_AIRCRAFT_TAKEN;
	if (context->signer->role == ROLE_AUTHORITY)
		own->by_authority = true;
	else if (own->by_authority &&
		 (own->mass != op.mass ||
			 own->aircraft_class != op.aircraft_class))
		return REFUSAL_AUTHORITY_MASS;
	own->aircraft_class = op.aircraft_class;
	own->mass = op.mass;
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_describe_aircraft = {
	.apply = apply_describe_aircraft,
	.roles = BY_OPERATOR | BY_AUTHORITY,
	.devices = FROM_MANAGE | FROM_BOOK,
};
