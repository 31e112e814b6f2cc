/* web/api/flight_stream.c -- one reservation, pushed to its pilot.
 *
 * A page that polls has news that are up to two round trips old. This stream
 * repeats the answer of flights.c without a request, and adds the blocks that
 * the page would ask for next. A message is made when the connection can take
 * it, so a slow reader has no queue here. Each message counts against the
 * client's rate limits like the request that it replaces.
 */
#include "flight_stream.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "client/host.h"
#include "clock/clock.h"
#include "http/stream.h"
#include "web/request.h"
#include "flights.h"

enum {
	PERIOD_MS = 300,
	/* A larger block would delay the next confirmations on a slow link. The
	 * page fetches it on another connection. */
	CERTIFIED_BYTES_MAX = 8000,
};

struct flight_reader {
	struct web *web;
	struct flight_reader *next;
	struct id id;
	struct http_ticket ticket; /* names the client; it is never queued */
	time_ms push_at;
	uint64_t question, height; /* the open request for a block; 0: none */
	char *text;                /* the present message, owned; or NULL */
	size_t size, sent;
};

/* True if the client's rate limits allow a step of this kind now. */
static bool is_admitted(struct flight_reader *reader, enum concurrency kind)
{
	uint64_t now = clock_monotonic_us();

	reader->ticket.step = kind;
	return web_http_rates.ready_at(
		       &reader->web->rates, &reader->ticket, now) <= now;
}

/* Make a message of an object that json_start has begun, and charge the client
 * for the time since `begun_us`. */
static void set_message(struct flight_reader *reader, const char *event,
	struct json *json, uint64_t begun_us)
{
	json_end(json);
	const char *data = json_line(json);
	CHECK(data != NULL && reader->text == NULL);

	size_t room =
		sizeof("event: \ndata: \n\n") + strlen(event) + strlen(data);
	reader->text = malloc(room);
	CHECK(reader->text != NULL);
	reader->size = (size_t)snprintf(
		reader->text, room, "event: %s\ndata: %s\n\n", event, data);
	reader->sent = 0;

	uint64_t now = clock_monotonic_us(), cost_us = now - begun_us;
	if (cost_us < HTTP_COST_US_MAX)
		web_http_rates.charge(&reader->web->rates, &reader->ticket,
			cost_us + web_http_rates.request_us, now);
}

/* ---- blocks ---- */

/* If this block has a request or a clearance of the reader's reservation, push
 * that at once, and ask a node for the block's certificate. */
static void take_block(struct flight_reader *reader, uint64_t height)
{
	struct web *web = reader->web;
	struct flight_row row;

	if (!flight_index_find(web->flights, &reader->id, &row) ||
		(row.past.asked != height && row.past.cleared != height))
		return;
	reader->push_at = 0;

	if (reader->question != 0 || !is_admitted(reader, CONCURRENCY_QUESTION))
		return;
	if (perch_ask_certified(web->monitor.client, height,
		    &reader->question) != PERCH_OK) {
		reader->question = 0;
		return;
	}
	reader->height = height;
	web_rates_acquire(
		&web->rates, &reader->ticket.client, CONCURRENCY_QUESTION);
	web_rates_charge_nodes(&web->rates, &reader->ticket.client,
		WEB_QUESTION_US, clock_monotonic_us());
}

static void end_question(struct flight_reader *reader)
{
	if (reader->question != 0)
		web_rates_release(&reader->web->rates, &reader->ticket.client,
			CONCURRENCY_QUESTION);
	reader->question = 0;
}

static void take_answer(
	struct flight_reader *reader, const struct perch_event *event)
{
	uint64_t begun_us = clock_monotonic_us();

	end_question(reader);
	if (event->failure != NULL || reader->text != NULL ||
		event->certified->size > CERTIFIED_BYTES_MAX)
		return;

	struct json *json = json_start();
	json_number(json, "height", (int64_t)reader->height);
	json_hex(json, "certified",
		view_of(event->certified->data, event->certified->size));
	set_message(reader, "certified", json, begun_us);
}

void flight_stream_take(struct web *web, const struct perch_event *event)
{
	for (struct flight_reader *reader = web->flight_readers; reader != NULL;
		reader = reader->next) {
		if (event->type == PERCH_EVENT_BLOCK && !web->is_behind)
			take_block(reader, web->flights_height);
		else if (reader->question != 0 &&
			 event->request == reader->question)
			take_answer(reader, event);
	}
}

void flight_stream_work(struct web *web)
{
	if (web->flight_readers != NULL)
		majority_age(&web->majority, &web->monitor);
}

/* ---- the stream ---- */

/* Return false if the server no longer has the reservation. */
static bool push(struct flight_reader *reader)
{
	uint64_t begun_us = clock_monotonic_us();
	struct flight_row row;

	if (!flight_index_find(reader->web->flights, &reader->id, &row))
		return false;

	struct json *json = json_start();
	flights_describe(json, reader->web, &row);
	set_message(reader, "flight", json, begun_us);
	reader->push_at = clock_monotonic() + PERIOD_MS;
	return true;
}

static int64_t on_read(void *context, char *out, size_t size)
{
	struct flight_reader *reader = context;

	if (reader->text == NULL) {
		if (clock_monotonic() < reader->push_at ||
			!is_admitted(reader, CONCURRENCY_NONE))
			return 0;
		if (!push(reader))
			return -1;
	}

	size_t left = reader->size - reader->sent;
	size_t part = left < size ? left : size;
	memcpy(out, reader->text + reader->sent, part);
	reader->sent += part;
	if (part == left) {
		free(reader->text);
		reader->text = NULL;
	}
	return (int64_t)part;
}

static void on_free(void *context)
{
	struct flight_reader *reader = context;
	struct flight_reader **link = &reader->web->flight_readers;

	while (*link != reader)
		link = &(*link)->next;
	*link = reader->next;

	end_question(reader);
	free(reader->text);
	free(reader);
}

static void serve_stream(struct http_request *request)
{
	struct web *web = web_of(request);
	struct flight_row row;
	struct id id;

	if (!flights_find(request, &id, &row))
		return;
	if (!http_stream_has_room(request)) {
		web_refuse(request, HTTP_SERVICE_UNAVAILABLE, "full",
			"%d readers are connected; poll /api/v1/flights/ID, or "
			"start another perch-web",
			STREAMS_MAX);
		return;
	}

	struct flight_reader *reader = malloc(sizeof(*reader));
	CHECK(reader != NULL);
	*reader = (struct flight_reader){
		.web = web,
		.next = web->flight_readers,
		.id = id,
		.ticket = {.client = request->ticket.client},
	};
	web->flight_readers = reader;

	/* Without this stream a page polls; without its other one, no clearance
	 * is green. */
	http_respond_stream(request, "text/event-stream",
		(struct http_source){
			on_read, on_free, reader, .is_optional = true});
}

const struct web_route routes_flight_stream[] = {
	{{"GET", "/api/v1/events/flights/"}, serve_stream, .is_urgent = true},
	{{0}},
};
