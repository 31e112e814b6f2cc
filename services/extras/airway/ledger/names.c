/* airway/ledger/names.c -- the airways' names for the ledger's pads, aircraft
 * and operators. */
#include "names.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "base/hex.h"
#include "client/convert.h"
#include "contract/keys.h"
#include "base/check.h"
#include "ledger.h"

/* No name on the ledger has a dot, so an id has one meaning. */
bool pad_find(
	const struct airway *airway, const char *id, struct named_pad *out)
{
	struct record_port port;
	char name[PAD_ID_MAX + 1];
	const struct state *state = ledger_state(airway);
	struct view port_name = view_of(id, strcspn(id, "."));

	for (size_t i = 0; i < airway->pad_alias_count; i++) {
		if (strcmp(airway->pad_aliases[i].id, id) == 0)
			port_name = view_text(airway->pad_aliases[i].port);
	}

	if (!state_port_find(state, port_name, &out->index))
		return false;
	state_port_at(state, out->index, &port);
	record_port_export(&out->port, &port);

	for (out->pad = 0; out->pad < port.pads_count; out->pad++) {
		pad_name(name, airway, &port, port.pads[out->pad].name);
		if (strcmp(name, id) == 0)
			return true;
	}
	return false;
}

bool pad_find_of(const struct airway *airway,
	const struct record_reservation *reservation, struct named_pad *out)
{
	struct record_port port;
	const struct state *state = ledger_state(airway);

	if (!state_port_find(state, reservation->port, &out->index))
		return false;
	state_port_at(state, out->index, &port);
	record_port_export(&out->port, &port);

	for (out->pad = 0; out->pad < port.pads_count; out->pad++) {
		if (view_equal(port.pads[out->pad].name, reservation->pad))
			return true;
	}
	return false;
}

char *pad_name(char out[PAD_ID_MAX + 1], const struct airway *airway,
	const struct record_port *port, struct view pad)
{
	for (size_t i = 0; i < airway->pad_alias_count; i++) {
		const struct pad_alias *alias = &airway->pad_aliases[i];
		if (view_equal(view_text(alias->port), port->name) &&
			view_equal(view_text(alias->pad), pad)) {
			snprintf(out, PAD_ID_MAX + 1, "%s", alias->id);
			return out;
		}
	}
	bool is_first = view_equal(pad, port->pads[0].name);
	snprintf(out, PAD_ID_MAX + 1, is_first ? "%.*s" : "%.*s.%.*s",
		(int)port->name.size, port->name.data, (int)pad.size, pad.data);
	return out;
}

char *pad_name_of(char out[PAD_ID_MAX + 1], const struct airway *airway,
	const struct record_reservation *reservation)
{
	struct record_port port;
	const struct state *state = ledger_state(airway);
	size_t index = 0;
	state_port_find(state, reservation->port, &index);
	state_port_at(state, index, &port);
	return pad_name(out, airway, &port, reservation->pad);
}

/* A serial number has 32 bytes at most: those of a UUID without its dashes. */
char *aircraft_serial(char out[PERCH_NAME_MAX + 1], const struct airway *airway,
	const char *uuid)
{
	struct id id;
	out[0] = '\0';
	if (uuid == NULL || !uuid_read(&id, uuid))
		return out;
	for (size_t i = 0; i < airway->alias_count; i++) {
		if (id_equal(&airway->aliases[i].aircraft, &id)) {
			convert_text(out, PERCH_NAME_MAX + 1,
				view_text(airway->aliases[i].serial.text));
			return out;
		}
	}
	CHECK(perch_aircraft_id(out, hex_encode(out, view_of(&id, ID_SIZE))) ==
		PERCH_OK);
	return out;
}

char *aircraft_uuid(
	char out[UUID_SIZE], const struct airway *airway, struct view serial)
{
	char text[PERCH_NAME_MAX + 1];
	struct id id;
	convert_text(text, sizeof(text), serial);
	for (size_t i = 0; i < airway->alias_count; i++) {
		if (strcmp(airway->aliases[i].serial.text, text) == 0)
			return uuid_write(out, &airway->aliases[i].aircraft);
	}

	for (char *at = text; *at != '\0'; at++)
		*at = (char)tolower((uint8_t)*at);
	return hex_decode(id.bytes, ID_SIZE, text) == ERR_OK
		       ? uuid_write(out, &id)
		       : NULL;
}

char *uuid_derive(char out[UUID_SIZE], const char *kind, const char *name)
{
	const struct view parts[] = {
		view_of(kind, strlen(kind) + 1), view_text(name)};
	struct hash hash = sha256_parts(parts, 2);
	struct id id;

	/* RFC 9562 has version 8 for UUIDs of one's own design. */
	memcpy(&id, &hash, ID_SIZE);
	id.bytes[6] = (id.bytes[6] & 0x0f) | 0x80;
	id.bytes[8] = (id.bytes[8] & 0x3f) | 0x80;
	return uuid_write(out, &id);
}

char *company_uuid(char out[UUID_SIZE], const char *id)
{
	struct id uuid;
	return uuid_read(&uuid, id) ? uuid_write(out, &uuid)
				    : uuid_derive(out, "company", id);
}

int usage_of(uint64_t movement)
{
	return movement == PERCH_ANY ? 3 : (int)movement;
}

unsigned movement_of(int64_t usage)
{
	return usage == 3 ? PERCH_ANY : (unsigned)usage;
}

const struct company *company_of(
	const struct airway *airway, const struct key *key)
{
	uint32_t party;

	if (!state_key(ledger_state(airway), key, &party, NULL))
		return NULL;
	for (size_t i = 0; i < airway->company_count; i++) {
		const struct company *company = &airway->companies[i];

		if (company->has_party && company->party == party)
			return company;
	}
	return NULL;
}

bool companies_find_parties(struct airway *airway)
{
	bool has_changed = false;

	for (size_t i = 0; i < airway->company_count; i++) {
		struct company *company = &airway->companies[i];
		uint32_t party = 0;
		bool has_party = state_key(
			ledger_state(airway), &company->pair.key, &party, NULL);

		has_changed |= has_party != company->has_party ||
			       party != company->party;
		company->has_party = has_party;
		company->party = party;
	}
	return has_changed;
}

char *pad_operator_uuid(
	char out[UUID_SIZE], const char *company, const struct named_pad *pad)
{
	return company != NULL ? company_uuid(out, company)
			       : uuid_derive(out, "port", pad->port.name);
}
