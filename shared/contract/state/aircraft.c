/* contract/state/aircraft.c -- which operator an aircraft belongs to. */
#include "contract/state/aircraft.h"

#include "contract/state/account.h"
#include "contract/state/mark.h"
#include "contract/state/name.h"
#include "contract/state/party.h"
#include "contract/state/record.h"
#include "contract/state/timetable.h"

static struct registration *registration_at(
	const struct state *state, uint32_t index)
{
	work_add(state, WORK_VISIT);
	return table_at(&state->registrations, index);
}

static uint32_t find(const struct state *state, struct view serial)
{
	struct name name;

	name_set(&name, serial);
	return table_find(&state->registrations, &name);
}

uint32_t aircraft_registrant(const struct state *state, struct view serial)
{
	uint32_t index = find(state, serial);

	return index == TABLE_NONE ? TABLE_NONE
				   : registration_at(state, index)->party;
}

uint32_t aircraft_hirer(const struct state *state, struct view serial)
{
	uint32_t index = find(state, serial);

	return index == TABLE_NONE ? TABLE_NONE
				   : registration_at(state, index)->hirer;
}

uint32_t aircraft_partner(
	const struct state *state, struct view serial, uint32_t party)
{
	uint32_t index = find(state, serial);

	if (index == TABLE_NONE)
		return TABLE_NONE;
	const struct registration *self = registration_at(state, index);
	return party == self->party   ? self->hirer
	       : party == self->hirer ? self->party
				      : TABLE_NONE;
}

/* True if this party has a live reservation for the aircraft, or, with
 * `others`, if another party has one. */
static bool is_in_use(const struct state *state, struct view serial,
	uint32_t party, bool others)
{
	uint32_t at = aircraft_first(state, serial);

	while (at != TABLE_NONE &&
		(reservation_at(state, at)->party != party) != others)
		at = reservation_at(state, at)->aircraft_next;
	return at != TABLE_NONE;
}

bool aircraft_is_free(
	const struct state *state, struct view serial, uint32_t party)
{
	uint32_t registrant = aircraft_registrant(state, serial);

	return registrant == TABLE_NONE ? !is_in_use(state, serial, party, true)
					: registrant == party;
}

bool aircraft_is_usable(
	const struct state *state, struct view serial, uint32_t party)
{
	if (serial.size == 0)
		return true;
	uint32_t registrant = aircraft_registrant(state, serial);

	return registrant == TABLE_NONE
		       ? is_in_use(state, serial, party, false) ||
				 aircraft_first(state, serial) == TABLE_NONE
		       : registrant == party ||
				 aircraft_hirer(state, serial) == party;
}

/* ---- registrations ---- */

uint32_t aircraft_count(const struct state *state, uint32_t party)
{
	uint32_t at = state_party_at(state, party)->aircraft, count = 0;

	for (; at != TABLE_NONE; at = registration_at(state, at)->next)
		count++;
	return count;
}

/* Return the link that points to the party's first aircraft whose serial number
 * is not below this one. */
static uint32_t *link_to(
	const struct state *state, uint32_t party, struct view serial)
{
	uint32_t *link = &state_party_at(state, party)->aircraft;

	while (*link != TABLE_NONE) {
		struct registration *at = registration_at(state, *link);

		if (view_order(name_view(&at->serial), serial) >= 0)
			break;
		link = &at->next;
	}
	return link;
}

static void drop(struct state *state, uint32_t index)
{
	struct registration *self = registration_at(state, index);
	uint32_t *link = link_to(state, self->party, name_view(&self->serial));

	CHECK(*link == index);
	set_u32(state, link, self->next);
	if (self->mass != 0)
		set_u32(state, &state->described_count,
			state->described_count - 1);
	mark_fleet(state, self->party);
	table_remove(&state->registrations, index);
}

void aircraft_register(struct state *state, struct view serial, uint32_t party)
{
	uint32_t index = find(state, serial);
	struct name name;

	if (index != TABLE_NONE &&
		registration_at(state, index)->party == party)
		return;

	struct record_description kept;
	bool keeps = state_aircraft_description(state, serial, &kept) &&
		     kept.by_authority;
	if (index != TABLE_NONE)
		drop(state, index);
	if (party == TABLE_NONE)
		return;

	name_set(&name, serial);
	index = table_put(&state->registrations, &name);
	CHECK(index != TABLE_NONE);

	uint32_t *link = link_to(state, party, serial);
	struct registration *self = registration_at(state, index);
	self->mass = 0;
	self->by_authority = false;
	self->party = party;
	self->hirer = TABLE_NONE;
	self->next = *link;
	set_u32(state, link, index);
	mark_fleet(state, party);

	kept.aircraft = serial;
	if (keeps)
		aircraft_describe(state, &kept);
}

bool state_aircraft_party(const struct state *state, struct view serial,
	struct record_party *out, bool *registered)
{
	uint32_t party = aircraft_registrant(state, serial);
	uint32_t first = aircraft_first(state, serial);

	*registered = party != TABLE_NONE;
	if (party == TABLE_NONE && first != TABLE_NONE)
		party = reservation_at(state, first)->party;
	if (party != TABLE_NONE)
		record_of_party(state_party_at(state, party), out);
	return party != TABLE_NONE;
}

bool state_aircraft_is_usable(
	const struct state *state, struct view serial, const struct key *key)
{
	uint32_t party = party_of_signer(state, key);

	return party != TABLE_NONE && aircraft_is_usable(state, serial, party);
}

bool state_aircraft_booking_next(const struct state *state, struct view serial,
	uint64_t *cursor, struct record_reservation *out)
{
	uint32_t index =
		*cursor == 0 ? aircraft_first(state, serial)
			     : reservation_at(state, (uint32_t)(*cursor - 1))
				       ->aircraft_next;

	if (index == TABLE_NONE)
		return false;
	*cursor = (uint64_t)index + 1;
	return state_reservation(state, &reservation_at(state, index)->id, out);
}

void state_registered(const struct state *state, const struct key *key,
	struct record_registered *out)
{
	uint32_t party = party_of_signer(state, key);

	out->aircraft_count = out->loans_count = 0;
	if (party != TABLE_NONE)
		record_of_registered(state, party, out);
}

/* ---- loans ---- */

void aircraft_lend(struct state *state, struct view serial, uint32_t hirer)
{
	uint32_t index = find(state, serial);
	struct registration *self = registration_at(state, index);

	table_touch(&state->registrations, index);
	self->hirer = hirer;
	mark_fleet(state, self->party);
}

/* ---- descriptions ---- */

void aircraft_describe(
	struct state *state, const struct record_description *description)
{
	uint32_t index = find(state, description->aircraft);
	struct registration *self = registration_at(state, index);
	if (self->mass == 0)
		set_u32(state, &state->described_count,
			state->described_count + 1);
	table_touch(&state->registrations, index);
	self->aircraft_class = (uint8_t)description->aircraft_class;
	self->mass = (uint32_t)description->mass;
	self->by_authority = description->by_authority != 0;
	mark_fleet(state, self->party);
}

static bool description_of(
	const struct registration *self, struct record_description *out)
{
	*out = (struct record_description){name_view(&self->serial),
		self->aircraft_class, self->mass, self->by_authority};
	return self->mass != 0;
}

bool state_aircraft_description(const struct state *state, struct view serial,
	struct record_description *out)
{
	uint32_t index = find(state, serial);
	return index != TABLE_NONE &&
	       description_of(registration_at(state, index), out);
}

/* ---- state root and snapshots ---- */

void record_of_registered(const struct state *state, uint32_t party,
	struct record_registered *out)
{
	uint32_t at = state_party_at(state, party)->aircraft;

	out->aircraft_count = out->loans_count = 0;
	for (; at != TABLE_NONE; at = registration_at(state, at)->next) {
		const struct registration *self = registration_at(state, at);
		struct view serial = name_view(&self->serial);

		out->aircraft[out->aircraft_count++] = serial;
		if (self->hirer != TABLE_NONE)
			out->loans[out->loans_count++] = (struct record_loan){
				serial,
				state_party_at(state, self->hirer)->key};
	}
}

void record_of_described(
	const struct state *state, uint32_t party, struct record_described *out)
{
	uint32_t at = state_party_at(state, party)->aircraft;
	out->aircraft_count = 0;
	for (; at != TABLE_NONE; at = registration_at(state, at)->next)
		out->aircraft_count +=
			description_of(registration_at(state, at),
				&out->aircraft[out->aircraft_count]);
}

size_t registered_bytes(const struct state *state)
{
	enum {
		/* The heads of the record and of its lists, and of a text. */
		HEADS = 1 + 3 + 3,
		SERIAL = 2 + NAME_BYTES_MAX,
	};
	return (size_t)state->parties.count * 2 * HEADS +
	       (size_t)state->described_count * RECORD_DESCRIPTION_BYTES_MAX +
	       (size_t)state->registrations.count *
		       (SERIAL + RECORD_LOAN_BYTES_MAX);
}

enum err state_add_registered(struct state *state, uint32_t party,
	const struct record_registered *record)
{
	/* Register the aircraft in reverse order. Each then goes to the head of
	 * the party's sorted list, which needs no search. */
	for (size_t i = record->aircraft_count; i-- > 0;) {
		struct view serial = record->aircraft[i];

		if (serial.size == 0 || find(state, serial) != TABLE_NONE ||
			(i > 0 && view_order(record->aircraft[i - 1], serial) >=
					  0))
			return ERR_ENCODING;
		aircraft_register(state, serial, party);
	}

	for (size_t i = 0; i < record->loans_count; i++) {
		const struct record_loan *at = &record->loans[i];
		uint32_t hirer;

		if (party_find_operator(state, view_of(&at->hirer, KEY_SIZE),
			    &hirer) != REFUSAL_GRANTED ||
			hirer == party ||
			aircraft_registrant(state, at->aircraft) != party ||
			(i > 0 &&
				view_order(at[-1].aircraft, at->aircraft) >= 0))
			return ERR_ENCODING;
		aircraft_lend(state, at->aircraft, hirer);
	}
	return ERR_OK;
}

enum err state_add_described(struct state *state, uint32_t party,
	const struct record_described *record)
{
	for (size_t i = 0; i < record->aircraft_count; i++) {
		const struct record_description *at = &record->aircraft[i];
		if (at->mass == 0 ||
			aircraft_registrant(state, at->aircraft) != party ||
			(i > 0 &&
				view_order(at[-1].aircraft, at->aircraft) >= 0))
			return ERR_ENCODING;
		aircraft_describe(state, at);
	}
	return ERR_OK;
}
