/* web/api/places.c -- the places to which a flight can divert (plan/places.h).
 *
 * A pilot cannot wait, so the answer needs neither the nodes nor an evaluator.
 */
#include <string.h>

#include "base/check.h"
#include "clock/clock.h"
#include "plan/ledger.h"
#include "web/request.h"

static bool read_hex(
	struct http_request *request, const char *name, void *out, size_t size)
{
	const char *text = http_parameter(request, name);

	if (text != NULL && perch_unhex(out, size, text) == PERCH_OK)
		return true;
	web_refuse(request, HTTP_BAD_REQUEST, "parameter",
		"%s: expected %zu hexadecimal digits", name, 2 * size);
	return false;
}

/* Find the flight of either half, or else answer with an error. */
static bool find_flight(struct http_request *request, const struct id *id,
	struct place_question *out)
{
	const struct flight_index *flights = web_of(request)->flights;
	struct flight_row named, other;

	if (flight_index_find(flights, id, &named)) {
		bool has_other =
			named.reservation.has_pair &&
			flight_index_find(flights,
				(const struct id *)&named.reservation.pair,
				&other);

		if (places_set_flight(out, &named.reservation,
			    has_other ? &other.reservation : NULL)) {
			CHECK(flight_index_find(flights,
				(const struct id *)&out->landing.id, &named));
			out->past = named.past.landing;
			return true;
		}
	}
	web_refuse(request, HTTP_NOT_FOUND, "not_found",
		"no live flight has this reservation; it may have ended");
	return false;
}

static void make_list(struct place_list *list, struct web *web,
	const struct place_question *question, const struct key *signer)
{
	static struct plan_trial trial;
	struct state *state = web->replay.state;
	struct plan_facts *facts = plan_facts_new();
	const uint64_t random[2] = {clock_random(), clock_random()};
	struct id id;

	arena_mark mark = replay_try_begin(&web->replay, question->now);
	places_read_state(list, facts, state, question);
	for (size_t i = 0; i < list->port_count; i++) {
		struct place_port *port = &list->ports[i];
		struct readiness_verdict verdict = readings_watch(
			&web->readings, state, view_text(port->name));

		port->readiness = verdict.state;
	}
	places_find(list, facts);
	plan_facts_free(&facts);

	memcpy(&id, random, sizeof(id));
	places_try(&trial, list, state, signer, &id);
	replay_try_end(&web->replay, mark);
}

static void serve_places(struct http_request *request)
{
	static struct place_list list;
	struct web *web = web_of(request);
	struct json *json = json_start();
	struct place_question question = {0};
	struct key signer;
	struct id id;

	if (!read_hex(request, "reservation", &id, sizeof(id)) ||
		!read_hex(request, "wallet", &signer, sizeof(signer)) ||
		!web_language(request, &question.is_japanese) ||
		!put_as_of(request, json) ||
		!find_flight(request, &id, &question))
		return;

	question.now = replay_next_time(&web->replay, clock_wall());
	make_list(&list, web, &question, &signer);
	places_put_json(json, &list);
	web_answer(request, json);
}

const struct web_route routes_places[] = {
	{{"GET", "/api/v1/places"}, serve_places, .is_urgent = true},
	{{0}},
};
