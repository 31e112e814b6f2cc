/* web/api/parties.c -- the party that has a key: its name, its role, and its
 * ports or aircraft. The key is the party's own one, or that of a device.
 */
#include "clock/clock.h"
#include "contract/keys.h"
#include "web/request.h"
#include "profiles.h"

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

	registered.aircraft_count = 0;
	if (key != NULL)
		state_registered(state, key, &registered);
	json_array(json, "aircraft");
	for (size_t i = 0; i < registered.aircraft_count; i++)
		json_view(json, NULL, registered.aircraft[i]);
	json_end(json);
}

static void put_key(
	struct json *json, const char *name, const struct record_key *record)
{
	static const char *const roles[] = {
		[DEVICE_REMOVED] = "removed",
		[DEVICE_MANAGE] = "manage",
		[DEVICE_BOOK] = "book",
		[DEVICE_FLY] = "fly",
		[DEVICE_CONTROL] = "control",
		[DEVICE_REPLACED] = "replaced",
		[DEVICE_WIRED] = "wired",
	};

	json_object(json, name);
	json_hex(json, "key", view_of(&record->key, sizeof(record->key)));
	json_text(json, "role", roles[record->role]);
	json_number(json, "since", (int64_t)record->since);
	json_number(json, "until", (int64_t)record->until);
	json_view(json, "label", record->label);
	json_end(json);
}

/* Add the party's own key, the record of `key` if that is a device, and all
 * other keys. `party`: NULL if the key cannot sign. */
static void put_keys(struct json *json, const struct state *state,
	const struct key *key, const struct record_party *party)
{
	static struct record_account account;
	struct record_key record;
	uint32_t number;

	account.keys_count = 0;
	if (party != NULL && state_key(state, key, &number, &record)) {
		state_account(state, number, &account);
		json_hex(json, "party", view_of(&party->key, sizeof(*key)));
	} else {
		json_null(json, "party");
	}

	if (account.keys_count > 0 && !key_equal(key, &party->key))
		put_key(json, "device", &record);
	else
		json_null(json, "device");

	json_array(json, "keys");
	for (size_t i = 0; i < account.keys_count; i++)
		put_key(json, NULL, &account.keys[i]);
	json_end(json);
}

/* Return why a key cannot sign, or NULL if it can. An idle ledger has an old
 * time, so the clock ends a device. */
static const char *why_invalid(const struct state *state, const struct key *key)
{
	struct record_key record;
	uint32_t number;

	if (!state_key(state, key, &number, &record))
		return "unknown";
	if (record.role == DEVICE_REMOVED)
		return "removed";
	if (record.role == DEVICE_REPLACED)
		return "replaced";
	if (!key_record_is_valid(&record, clock_wall()) ||
		!key_record_is_valid(&record, state_time(state)))
		return "ended";
	return NULL;
}

static void serve_party(struct http_request *request)
{
	const struct state *state = web_of(request)->replay.state;
	struct record_party party;
	struct key key;

	if (perch_unhex(&key, sizeof(key), request->rest) != PERCH_OK) {
		web_refuse(request, HTTP_BAD_REQUEST, "encoding",
			"expected a public key of 64 hexadecimal digits");
		return;
	}

	struct json *json = json_start();
	if (!put_as_of(request, json))
		return;

	/* A key that cannot sign is no mistake: its owner waits to be admitted,
	 * or must learn why it is out. It gets no data of any party, so it
	 * needs no token. */
	const char *key_state = why_invalid(state, &key);
	bool is_valid = key_state == NULL;
	if (is_valid && !access_check(request))
		return;
	if (web_of(request)->access.is_closed && !access_check_state(request))
		return;

	if (!is_valid || !state_party(state, &key, &party))
		party = (struct record_party){
			.key = key, .name = view_text("")};
	if (is_valid)
		key_state = key_equal(&key, &party.key) ? "own" : "device";

	struct record_profile profile = {0};
	uint32_t number;
	if (is_valid && state_party_number(state, &key, &number))
		profile = state_profile(state, number);

	json_hex(json, "key", view_of(&key, sizeof(key)));
	json_text(json, "key_state", key_state);
	json_number(json, "protocol", state_protocol(state).version);
	json_view(json, "name", party.name);
	put_profile(json, profile);
	json_text(json, "role", role_name(party.role));
	json_bool(json, "up", party.up != 0);
	json_number(json, "tier", (int64_t)party.tier);
	json_number(json, "quota", (int64_t)party.quota);
	put_ports(json, state, &party);
	put_aircraft(json, state, is_valid ? &party.key : NULL);
	put_keys(json, state, &key, is_valid ? &party : NULL);
	web_answer(request, json);
}

const struct web_route routes_parties[] = {
	{{"GET", "/api/v1/parties/"}, serve_party, .is_public = true},
	{{0}},
};
