/* web/api/flight_stream.c -- one reservation, pushed to its pilot.
 *
 * A page that polls has news that are up to two round trips old. This stream
 * repeats the answer of flights.c without a request, and adds the blocks that
 * the page would ask for next. With `brief`, it repeats only the times while
 * the rest is unchanged.
 */
#include "flight_stream.h"

#include <stdlib.h>

#include "base/check.h"
#include "client/host.h"
#include "clock/clock.h"
#include "http/stream.h"
#include "web/events/outlet.h"
#include "web/request.h"
#include "flights.h"

enum {
	PERIOD_MS = 300,
	/* A larger block would delay the next confirmations on a slow link. The
	 * page fetches it on another connection. */
	INLINE_BYTES_MAX = 8000,
	VERSION_BYTES = 8,
};

struct flight_reader {
	struct web *web;
	struct flight_reader *next;
	struct id id;
	struct outlet outlet;
	bool is_brief;
	struct hash facts; /* hash of the last event `flight`, without times */
	time_ms push_at;
	uint64_t question, height; /* the open request for a block; 0: none */
};

/* ---- blocks ---- */

/* If this block changes the reader's reservation, push that at once. For a
 * request or a clearance, also ask a node for the block's certificate. */
static void take_block(struct flight_reader *reader, uint64_t height)
{
	struct web *web = reader->web;
	struct flight_row row;

	if (!flight_index_find(web->flights, &reader->id, &row))
		return;

	bool needs_proof =
		row.past.asked == height || row.past.cleared == height;
	if (needs_proof || row.past.last.height == height)
		reader->push_at = 0;

	if (!needs_proof || reader->question != 0 ||
		!outlet_is_admitted(&reader->outlet, CONCURRENCY_QUESTION))
		return;
	if (perch_ask_certified(web->monitor.client, height,
		    &reader->question) != PERCH_OK) {
		reader->question = 0;
		return;
	}
	reader->height = height;
	web_rates_acquire(&web->rates, &reader->outlet.ticket.client,
		CONCURRENCY_QUESTION);
	web_rates_charge_nodes(&web->rates, &reader->outlet.ticket.client,
		WEB_QUESTION_US, clock_monotonic_us());
}

static void end_question(struct flight_reader *reader)
{
	if (reader->question != 0)
		web_rates_release(&reader->web->rates,
			&reader->outlet.ticket.client, CONCURRENCY_QUESTION);
	reader->question = 0;
}

static void take_answer(
	struct flight_reader *reader, const struct perch_event *event)
{
	uint64_t begun_us = clock_monotonic_us();

	end_question(reader);
	if (event->failure != NULL || reader->outlet.text != NULL ||
		event->certified->size > INLINE_BYTES_MAX)
		return;

	struct json *json = json_start();
	json_number(json, "height", (int64_t)reader->height);
	json_hex(json, "certified",
		view_of(event->certified->data, event->certified->size));
	outlet_set(&reader->outlet, "certified", json);
	outlet_charge(&reader->outlet, begun_us);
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
	flights_describe_facts(json, reader->web, &row);
	struct hash facts = hash_bytes(view_of(json->text, json->used));
	bool is_same = reader->is_brief && hash_equal(&facts, &reader->facts);

	if (is_same)
		json = json_start();
	if (reader->is_brief)
		json_hex(json, "version", view_of(&facts, VERSION_BYTES));
	flights_describe_times(json, reader->web);
	outlet_set(&reader->outlet, is_same ? "times" : "flight", json);
	outlet_charge(&reader->outlet, begun_us);

	reader->facts = facts;
	reader->push_at = clock_monotonic() + PERIOD_MS;
	return true;
}

static int64_t on_read(void *context, char *out, size_t size)
{
	struct flight_reader *reader = context;
	bool is_due = reader->outlet.text == NULL &&
		      clock_monotonic() >= reader->push_at &&
		      outlet_is_admitted(&reader->outlet, CONCURRENCY_NONE);

	if (is_due && !push(reader))
		return -1;
	return outlet_read(&reader->outlet, out, size);
}

static void on_free(void *context)
{
	struct flight_reader *reader = context;
	struct flight_reader **link = &reader->web->flight_readers;

	while (*link != reader)
		link = &(*link)->next;
	*link = reader->next;

	end_question(reader);
	free(reader->outlet.text);
	free(reader);
}

static void serve_stream(struct http_request *request)
{
	struct web *web = web_of(request);
	struct flight_row row;
	struct id id;
	uint64_t brief = 0;

	if (!web_number(request, "brief", 1, &brief) ||
		!flights_find(request, &id, &row))
		return;
	if (!http_stream_has_room(request)) {
		web_refuse(request, HTTP_SERVICE_UNAVAILABLE, "full",
			"%d readers are connected, which is the limit; poll "
			"/api/v1/flights/ID, or start another perch-web",
			STREAMS_MAX);
		return;
	}

	struct flight_reader *reader = malloc(sizeof(*reader));
	CHECK(reader != NULL);
	*reader = (struct flight_reader){
		.web = web,
		.next = web->flight_readers,
		.id = id,
		.outlet = {&web->rates, {.client = request->ticket.client}},
		.is_brief = brief == 1,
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
