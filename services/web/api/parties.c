/* web/api/parties.c -- the party that has a key: its name, its role, and its
 * ports or aircraft.
 */
#include "web/request.h"

enum { ANSWER_PORTS_MAX = 256 };

static const char *role_name(uint64_t role)
{
	static const char *const names[] = {"none", "operator", "controller",
		"authority", "observer", "node"};

	return names[role <= ROLE_NODE ? role : ROLE_NONE];
}

static void put_ports(struct json *json, const struct state *state,
	const struct record_party *party)
{
	size_t end =
		party->role == ROLE_CONTROLLER ? state_port_count(state) : 0;
	size_t count = 0;
	struct record_port port;

	json_array(json, "ports");
	for (size_t i = 0; i < end && count <= ANSWER_PORTS_MAX; i++) {
		state_port_at(state, i, &port);
		if (key_equal(&port.controller, &party->key) &&
			++count <= ANSWER_PORTS_MAX)
			json_view(json, NULL, port.name);
	}
	json_end(json);
	json_bool(json, "more", count > ANSWER_PORTS_MAX);
}

static void put_aircraft(
	struct json *json, const struct state *state, const struct key *key)
{
	static struct record_registered registered;

	state_registered(state, key, &registered);
	json_array(json, "aircraft");
	for (size_t i = 0; i < registered.aircraft_count; i++)
		json_view(json, NULL, registered.aircraft[i]);
	json_end(json);
}

static void serve_party(struct http_request *request)
{
	const struct state *state = web_of(request)->replay.state;
	struct record_party party;
	struct key key;

	if (perch_unhex(&key, sizeof(key), request->rest) != PERCH_OK) {
		web_refuse(request, HTTP_BAD_REQUEST, "encoding",
			"a public key has 64 hexadecimal digits");
		return;
	}

	struct json *json = json_start();
	if (!put_as_of(request, json))
		return;

	/* A new key is no mistake: its owner waits for the authority. */
	if (!state_party(state, &key, &party))
		party = (struct record_party){
			.key = key, .name = view_text("")};

	json_hex(json, "key", view_of(&key, sizeof(key)));
	json_view(json, "name", party.name);
	json_text(json, "role", role_name(party.role));
	json_bool(json, "up", party.up != 0);
	json_number(json, "tier", (int64_t)party.tier);
	json_number(json, "quota", (int64_t)party.quota);
	put_ports(json, state, &party);
	put_aircraft(json, state, &key);
	web_answer(request, json);
}

const struct web_route routes_parties[] = {
	{{"GET", "/api/v1/parties/"}, serve_party},
	{{0}},
};
