/* service/known_names.c -- see known_names.h. */
#include "service/known_names.h"

#include <string.h>
#include <strings.h>

#include "base/hex.h"
#include "contract/keys.h"
#include "contract/policy/policy.h"

static bool has_text(struct view name, const char *text)
{
	size_t size = strlen(text);

	for (size_t i = 0; size > 0 && i + size <= name.size; i++) {
		if (strncasecmp((const char *)name.data + i, text, size) == 0)
			return true;
	}
	return false;
}

/* Offer only the ports whose display name has the typed text, if any has. */
static void offer_by_display_name(
	struct nearest *nearest, const struct state *state)
{
	struct nearest found = {.typed = nearest->typed};
	struct record_port port;

	for (size_t i = 0; i < state_port_count(state); i++) {
		if (!has_text(state_port_profile(state, i).display_name,
			    nearest->typed))
			continue;
		state_port_at(state, i, &port);
		nearest_offer(&found, port.name);
	}
	if (found.count > 0)
		*nearest = found;
}

static void offer_ports(struct nearest *nearest, const struct state *state)
{
	struct record_port port;
	size_t index;

	if (state_port_find(state, view_text(nearest->typed), &index)) {
		nearest_offer(nearest, view_text(nearest->typed));
		return;
	}
	for (size_t i = 0; i < state_port_count(state); i++) {
		state_port_at(state, i, &port);
		nearest_offer(nearest, port.name);
	}
	if (!nearest_is_close(nearest))
		offer_by_display_name(nearest, state);
}

static bool find_port(const struct state *state,
	const struct names_query *query, size_t *index)
{
	struct record_reservation reservation;
	struct id id;

	if (query->port.size > 0 || query->reservation.size != ID_SIZE)
		return state_port_find(state, query->port, index);
	memcpy(&id, query->reservation.data, ID_SIZE);
	return state_reservation(state, &id, &reservation) &&
	       state_port_find(state, reservation.port, index);
}

static void offer_pads(struct nearest *nearest, const struct state *state,
	const struct names_query *query)
{
	struct record_port port;
	size_t index;

	if (!find_port(state, query, &index))
		return;
	state_port_at(state, index, &port);
	for (size_t i = 0; i < port.pads_count; i++)
		nearest_offer(nearest, port.pads[i].name);
}

static void offer_clauses(struct nearest *nearest, const struct state *state,
	const struct names_query *query)
{
	static struct policy_record policy; /* too large for the stack */
	bool is_price = query->kind == NAME_OF_PRICE;
	size_t port;

	if (!find_port(state, query, &port) ||
		!state_policy_at(state, port, &policy))
		return;
	for (size_t i = 0; is_price && i < policy.prices_count; i++)
		nearest_offer(nearest, policy.prices[i].name);
	for (size_t i = 0; !is_price && i < policy.rules_count; i++)
		nearest_offer(nearest, policy.rules[i].name);
}

/* A key is only suggested after a slip: any other one is somebody else's. */
static void offer_keys(struct nearest *nearest, const struct state *state)
{
	char hex[2 * KEY_SIZE + 1];

	nearest->only_slips = true;
	for (uint32_t i = 0; i < state_party_count(state); i++) {
		struct key key = state_party_key(state, i);

		hex_encode(hex, view_of(&key, KEY_SIZE));
		nearest_offer(nearest, view_text(hex));
	}
}

static void offer_aircraft(struct nearest *nearest, const struct state *state,
	const struct names_query *query)
{
	static struct record_registered own; /* too large for the stack */
	struct key key;
	uint32_t party;

	if (query->party.size != KEY_SIZE)
		return;
	memcpy(&key, query->party.data, KEY_SIZE);
	if (state_key(state, &key, &party, NULL))
		key = state_party_key(state, party);
	state_registered(state, &key, &own);
	for (size_t i = 0; i < own.aircraft_count; i++)
		nearest_offer(nearest, own.aircraft[i]);
}

void known_names_offer(struct nearest *nearest, const struct state *state,
	const struct names_query *query)
{
	switch ((enum name_kind)query->kind) {
	case NAME_OF_PORT:
		offer_ports(nearest, state);
		break;
	case NAME_OF_PAD:
		offer_pads(nearest, state, query);
		break;
	case NAME_OF_RULE:
	case NAME_OF_PRICE:
		offer_clauses(nearest, state, query);
		break;
	case NAME_OF_KEY:
		offer_keys(nearest, state);
		break;
	case NAME_OF_AIRCRAFT:
		offer_aircraft(nearest, state, query);
		break;
	}
}
