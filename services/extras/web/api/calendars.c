/* web/api/calendars.c -- the secret address of an operator's calendar.
 *
 * A calendar program cannot sign in. So in a closed network, its address has a
 * secret. Each of the operator's keys gets its own secret, and no other key
 * does.
 */
#include "contract/keys.h"
#include "flights.h"
#include "gen/table.h"
#include "web/request.h"

/* Return true and the record of the reader's key, or answer with 403. */
static bool check_reader(
	struct http_request *request, uint32_t party, struct record_key *out)
{
	uint32_t own;

	if (state_key(web_of(request)->replay.state,
		    &web_request_of(request)->reader, &own, out) &&
		own == party)
		return true;
	web_refuse(request, HTTP_FORBIDDEN, "role",
		"only an operator's own keys can request the address of its "
		"calendar; sign in with one of those keys");
	return false;
}

static void serve_address(struct http_request *request)
{
	const struct web *web = web_of(request);
	const struct state *state = web->replay.state;
	bool is_closed = web->access.is_closed;
	struct record_key reader = {0};
	uint32_t party;

	struct json *json = json_start();
	if (!put_as_of(request, json) ||
		!flights_party(request, request->rest, &party) ||
		(is_closed && !check_reader(request, party, &reader)))
		return;

	struct key key = state_party_key(state, party);
	struct calendar_secret secret = calendar_secret(&web->access.issuer,
		&reader.key, party, state_calendar(state, party));
	json_hex(json, "operator", view_of(&key, sizeof(key)));
	if (is_closed)
		json_hex(json, "secret", view_of(&secret, sizeof(secret)));
	else
		json_null(json, "secret");
	json_bool(json, "may_renew", is_closed && reader.role == DEVICE_MANAGE);
	web_answer(request, json);
}

const struct web_route routes_calendars[] = {
	{{"GET", "/api/v1/calendars/"}, serve_address},
	{{0}},
};
