/* web/api/flights.c -- one operator's reservations, live and recently ended.
 *
 * No request waits here. A page learns from topics.c that there is a
 * change, and then asks for the rows after its cursor.
 */
#include "flights.h"

#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "client/convert.h"
#include "clock/clock.h"
#include "contract/keys.h"
#include "contract/readiness/lease_book.h"
#include "web/gzip.h"
#include "web/model/emergency_ahead.h"
#include "web/request.h"

enum { ANSWER_ROWS_MAX = 500, TAKE_OFFS_MAX = 16 };

void flights_begin(struct web *web)
{
	flight_index_free(&web->flights);
	web->flights = flight_index_new(web->replay.state);
	web->flights_height = state_height(web->replay.state);
}

void flights_take(struct web *web, const struct perch_event *event)
{
	const struct transitions *transitions = &web->replay.transitions;
	uint64_t height = state_height(web->replay.state);
	bool is_restored = event->type == PERCH_EVENT_STALLED &&
			   event->err == PERCH_ERR_RESTORED;

	if (event->type == PERCH_EVENT_BLOCK &&
		height == web->flights_height + 1 &&
		transitions->lost <= transitions->more_max) {
		flight_index_take(web->flights, event->block, transitions);
		web->flights_height = height;
	} else if (height != web->flights_height || is_restored) {
		flights_begin(web);
	}
	majority_take(&web->majority, &web->monitor, event);
}

/* ---- rows ---- */

static void put_place(struct json *json, const struct setback_place *place)
{
	json_text(json, "port", place->port);
	json_text(json, "pad", place->pad);
	json_number(json, "start", place->start);
	json_number(json, "end", place->end);
	if (place->closed_port[0] != '\0')
		json_text(json, "closed_port", place->closed_port);
	if (place->closed_until != 0)
		json_number(json, "closed_until", place->closed_until);
	if (place->reason[0] != '\0')
		json_text(json, "reason", place->reason);
}

/* `place` is NULL unless the change is a setback. */
static void put_change(struct json *json, const char *name,
	const struct flight_change *change, const struct setback_place *place)
{
	if (change->height == 0) {
		json_null(json, name);
		return;
	}
	json_object(json, name);
	json_number(json, "height", (int64_t)change->height);
	json_number(json, "time", change->time);
	json_text(json, "from", perch_state_name(change->from));
	json_text(json, "to", perch_state_name(change->to));
	json_text(json, "cause",
		change->cause == 0 ? "time" : op_find(change->cause)->name);
	json_bool(json, "moved", change->has_moved);
	if (place != NULL)
		put_place(json, place);
	json_end(json);
}

static void put_row(struct json *json, const char *name, const struct web *web,
	const struct flight_row *row)
{
	const struct perch_reservation *reservation = &row->reservation;

	json_object(json, name);
	describe_reservation(json, &web->monitor, reservation);
	describe_text(json, "alternate_port", reservation->alternate_port);
	describe_text(json, "alternate_pad", reservation->alternate_pad);

	put_change(json, "change", &row->past.last, NULL);
	put_change(json, "setback", &row->past.setback, row->past.place);
	json_number(json, "unanswered",
		flight_index_unanswered(web->flights, reservation));
	json_bool(json, "withdrawn",
		flight_index_is_withdrawn(web->flights, reservation));
	json_number(json, "booked_in", (int64_t)row->past.booked);
	json_number(json, "booked_at", row->past.booked_at);
	json_number(json, "granted_in", (int64_t)row->past.granted);
	json_number(json, "reassigned_in", (int64_t)row->past.reassigned);
	json_number(json, "own_length", row->past.own_length);
	json_number(json, "cleared_in", (int64_t)row->past.cleared);
	json_number(json, "uncleared_in", (int64_t)row->past.uncleared);
	json_number(json, "asked_in", (int64_t)row->past.asked);
	json_number(json, "may_start_until", row->past.may_start_until);
	json_end(json);
}

/* ---- the list ---- */

static bool refuse_operator(struct http_request *request)
{
	web_refuse(request, HTTP_NOT_FOUND, "not_found",
		"no operator has this key; if it was replaced, use the new "
		"one");
	return false;
}

static bool read_key(
	struct http_request *request, const char *text, struct key *out)
{
	if (text != NULL && perch_unhex(out, sizeof(*out), text) == PERCH_OK)
		return true;
	web_refuse(request, HTTP_BAD_REQUEST, "parameter",
		"operator: expected a key of 64 hexadecimal digits");
	return false;
}

/* Read the parameter `operator`, which may be a device's key, and return the
 * operator's own key. Answer with an error and return false if that parameter
 * signs for no operator, or if the request may not read its flights. */
static bool read_operator(struct http_request *request, struct key *out)
{
	struct viewer viewer = access_viewer(request);
	struct record_party party;
	uint32_t number;

	if (!read_key(request, http_parameter(request, "operator"), out))
		return false;
	if (!state_party_number(viewer.state, out, &number) ||
		!state_party(viewer.state, out, &party) ||
		party.role != ROLE_OPERATOR)
		return refuse_operator(request);
	*out = party.key;
	return access_check_list(request, viewer_reads_party(&viewer, number));
}

bool flights_party(
	struct http_request *request, const char *text, uint32_t *out)
{
	const struct state *state = web_of(request)->replay.state;
	struct record_party party;
	struct key key;

	if (!read_key(request, text, &key))
		return false;
	if (!state_key(state, &key, out, NULL))
		return refuse_operator(request);

	key = state_party_key(state, *out);
	CHECK(state_party(state, &key, &party));
	return party.role == ROLE_OPERATOR || refuse_operator(request);
}

/* Read the parameter `after`. If it is missing, `out` keeps its value. */
static bool read_cursor(struct http_request *request, struct flight_cursor *out)
{
	const char *text = http_parameter(request, "after");

	if (text == NULL || perch_unhex(out, sizeof(*out), text) == PERCH_OK)
		return true;
	web_refuse(request, HTTP_BAD_REQUEST, "parameter",
		"after: expected the value of `next` from the previous "
		"response");
	return false;
}

static void serve_flights(struct http_request *request)
{
	struct web *web = web_of(request);
	uint64_t limit = ANSWER_ROWS_MAX;
	struct flight_cursor cursor = {0};
	struct flight_row row;
	struct key key;

	struct json *json = json_start();
	if (!put_as_of(request, json) || !read_operator(request, &key) ||
		!web_number(request, "limit", ANSWER_ROWS_MAX, &limit) ||
		!read_cursor(request, &cursor))
		return;

	bool begins = !flight_index_continues(web->flights, &key, &cursor);
	if (begins)
		cursor = flight_index_begin(web->flights);
	json_bool(json, "begins", begins);

	json_array(json, "flights");
	for (; limit > 0 &&
		flight_index_next(web->flights, &key, &cursor, &row);
		limit--)
		put_row(json, NULL, web, &row);
	json_end(json);

	json_hex(json, "next", view_of(&cursor, sizeof(cursor)));
	json_bool(json, "more",
		flight_index_next(web->flights, &key, &cursor, &row));
	json_end(json);

	const char *line = json_line(json);
	CHECK(line != NULL);
	gzip_respond(request, "application/json", view_text(line));
}

/* ---- one reservation, for its pilot ---- */

static bool may_start(const struct flight_row *row, time_ms now)
{
	const struct perch_reservation *self = &row->reservation;

	return (self->asked != 0 && self->movement != PERCH_ARRIVAL) ||
	       (self->flags & PERCH_UNREPORTED) != 0 ||
	       now < row->past.may_start_until;
}

/* List the reservations for which a port may start this leg's aircraft. */
static void put_take_offs(struct json *json, const struct web *web,
	const struct perch_reservation *leg)
{
	struct record_reservation record;
	struct flight_row row;
	time_ms now = clock_wall();
	uint64_t cursor = 0;
	size_t count = 0;

	json_array(json, "take_offs");
	if (flight_index_ended_start(web->flights, leg, now, &row)) {
		put_row(json, NULL, web, &row);
		count++;
	}
	while (count < TAKE_OFFS_MAX &&
		state_aircraft_booking_next(web->replay.state,
			view_text(leg->aircraft), &cursor, &record)) {
		if (record.nonce != 0 &&
			flight_index_find(web->flights, &record.id, &row) &&
			may_start(&row, now)) {
			put_row(json, NULL, web, &row);
			count++;
		}
	}
	json_end(json);
}

/* Find the other half of a row's flight. Both halves name each other, but an
 * ended half may name the other one alone. */
static bool find_other(const struct web *web,
	const struct perch_reservation *leg, struct flight_row *out)
{
	const struct perch_reservation *other = &out->reservation;

	if (!leg->has_pair || !flight_index_find(web->flights,
				      (const struct id *)&leg->pair, out))
		return false;
	return other->has_pair ? memcmp(&other->pair, &leg->id, ID_SIZE) == 0
			       : leg->state >= PERCH_RELEASED;
}

static void put_emergency(
	struct json *json, const struct state *state, const struct id *leg)
{
	struct emergency_ahead emergency;
	char pad[PERCH_NAME_MAX + 1];

	if (!emergency_ahead_find(state, leg, clock_wall(), &emergency)) {
		json_null(json, "emergency");
		return;
	}
	convert_text(pad, sizeof(pad), emergency.pad);

	json_object(json, "emergency");
	json_text(json, "pad", pad);
	json_bool(json, "landed", emergency.has_landed);
	json_bool(json, "overlaps", emergency.overlaps);
	json_end(json);
}

static void put_destination(
	struct json *json, struct web *web, const struct perch_reservation *leg)
{
	const struct state *state = web->replay.state;
	enum readiness_state states[2] = {0}; /* destination and alternate */
	char name[PERCH_NAME_MAX + 1];
	struct readiness landing;
	struct id id;

	memcpy(&id, &leg->id, sizeof(id));
	if (!flight_landing_ports(state, &id, &landing) ||
		landing.ports_count == 0) {
		json_null(json, "destination");
		return;
	}

	const struct flight_reading *flight = NULL;
	if (leg->asked != 0 && leg->movement != PERCH_ARRIVAL)
		flight = readings_watch_flight(&web->readings, &leg->id);
	for (size_t i = 0; i < landing.ports_count && i < 2; i++) {
		struct view port = landing.ports[i].port;

		states[i] = readings_watch(&web->readings, state, port).state;
		if (flight != NULL && flight->is_unlisted[i])
			states[i] = READINESS_UNLISTED;
	}
	convert_text(name, sizeof(name), landing.ports[0].port);

	json_object(json, "destination");
	json_text(json, "port", name);
	json_text(json, "readiness", readiness_name(states[0]));
	json_bool(json, "must_wait",
		readiness_grounds(readiness_of_flight(states[0], states[1])));
	put_emergency(json, state, &id);
	json_end(json);
}

bool flights_find(
	struct http_request *request, struct id *id, struct flight_row *row)
{
	if (perch_unhex(id, sizeof(*id), request->rest) != PERCH_OK) {
		web_refuse(request, HTTP_BAD_REQUEST, "encoding",
			"expected a reservation id of 32 hexadecimal digits");
		return false;
	}
	if (!put_as_of(request, json_start()))
		return false;
	if (!flight_index_find(web_of(request)->flights, id, row)) {
		web_refuse(request, HTTP_NOT_FOUND, "not_found",
			"no reservation with this id is live or has ended "
			"recently; see its operator's flight log");
		return false;
	}
	return true;
}

void flights_describe_times(struct json *json, struct web *web)
{
	/* Before the age, so that a pause here makes the state look older. */
	json_number(json, "uptime", clock_monotonic() - web->started_monotonic);
	json_number(json, "started", web->started_wall);
	json_number(json, "now", clock_wall());

	time_ms age = majority_age(&web->majority, &web->monitor);
	if (age < 0)
		json_null(json, "age");
	else
		json_number(json, "age", age);

	describe_as_of(json, web);
}

void flights_describe_facts(
	struct json *json, struct web *web, const struct flight_row *row)
{
	const struct perch_reservation *leg = &row->reservation;
	struct flight_row other;
	bool has_other = find_other(web, leg, &other);

	put_row(json, "flight", web, row);
	if (has_other)
		put_row(json, "other", web, &other);
	else
		json_null(json, "other");

	put_take_offs(json, web, leg);
	put_destination(json, web,
		has_other && leg->state >= PERCH_RELEASED ? &other.reservation
							  : leg);
	json_number(json, "starts_known_from",
		flight_index_starts_known_from(web->flights));
}

static void serve_flight(struct http_request *request)
{
	struct flight_row row;
	struct id id;

	if (!flights_find(request, &id, &row))
		return;

	struct json *json = json_start();
	flights_describe_times(json, web_of(request));
	flights_describe_facts(json, web_of(request), &row);
	web_answer(request, json);
}

const struct web_route routes_flights[] = {
	{{"GET", "/api/v1/flights"}, serve_flights},
	{{"GET", "/api/v1/flights/"}, serve_flight, .is_urgent = true},
	{{0}},
};
