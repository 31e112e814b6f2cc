/* web/api/aircraft.c -- the aircraft that an operator has registered or
 * borrowed.
 *
 * The state lists a loan under the aircraft's owner. So a request reads the
 * operator's own fleet, and the fleets of those operators that have lent any.
 */
#include "base/check.h"
#include "web/request.h"
#include "flights.h"

/* A loan needs no consent of its hirer, so nothing else limits their number. */
enum { BORROWED_MAX = 4 * AIRCRAFT_MAX };

static void put_operator(struct json *json, const char *name,
	const struct state *state, const struct key *key)
{
	struct record_party party;

	if (key == NULL) {
		json_null(json, name);
		return;
	}
	CHECK(state_party(state, key, &party));
	json_view(json, name, party.name);
}

static void put_aircraft(struct json *json, const struct state *state,
	struct view id, const struct key *lent_by, const struct key *lent_to)
{
	struct record_description description = {0};

	(void)state_aircraft_description(state, id, &description);
	json_object(json, NULL);
	json_view(json, "id", id);
	if (description.mass == 0) {
		json_null(json, "class");
		json_null(json, "mass");
	} else {
		json_number(json, "class", (int64_t)description.aircraft_class);
		json_number(json, "mass", (int64_t)description.mass);
	}
	put_operator(json, "lent_by", state, lent_by);
	put_operator(json, "lent_to", state, lent_to);
	json_end(json);
}

static void put_registered(
	struct json *json, const struct state *state, const struct key *owner)
{
	struct record_registered fleet;
	size_t loan = 0;

	state_registered(state, owner, &fleet);
	for (size_t i = 0; i < fleet.aircraft_count; i++) {
		struct view id = fleet.aircraft[i];
		bool is_lent = loan < fleet.loans_count &&
			       view_equal(fleet.loans[loan].aircraft, id);

		put_aircraft(json, state, id, NULL,
			is_lent ? &fleet.loans[loan++].hirer : NULL);
	}
}

/* Return true if some aircraft are left out. */
static bool put_borrowed(
	struct json *json, const struct web *web, const struct key *hirer)
{
	const struct state *state = web->replay.state;
	struct record_registered fleet;
	size_t count = 0;

	for (uint32_t party = 0; party < state_party_count(state); party++) {
		if (!flight_index_has_lent(web->flights, party))
			continue;

		struct key owner = state_party_key(state, party);
		state_registered(state, &owner, &fleet);
		for (size_t i = 0; i < fleet.loans_count; i++) {
			if (!key_equal(&fleet.loans[i].hirer, hirer))
				continue;
			if (++count > BORROWED_MAX)
				return true;
			put_aircraft(json, state, fleet.loans[i].aircraft,
				&owner, NULL);
		}
	}
	return false;
}

static void serve_aircraft(struct http_request *request)
{
	const struct web *web = web_of(request);
	struct json *json = json_start();
	struct key key;

	if (!put_as_of(request, json) || !flights_operator(request, &key))
		return;

	json_array(json, "aircraft");
	put_registered(json, web->replay.state, &key);
	bool has_more = put_borrowed(json, web, &key);
	json_end(json);

	json_bool(json, "more", has_more);
	web_answer(request, json);
}

const struct web_route routes_aircraft[] = {
	{{"GET", "/api/v1/aircraft"}, serve_aircraft},
	{{0}},
};
