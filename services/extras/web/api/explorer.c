/* web/api/explorer.c -- see explorer.h. */
#include "explorer.h"

#include <string.h>

#include "base/check.h"
#include "client/convert.h"
#include "client/host.h"
#include "client/voters.h"
#include "clock/clock.h"
#include "gen/table.h"
#include "gen/vote.h"
#include "monitor/flight_log.h"
#include "wire/aircraft_id.h"
#include "web/events/events.h"
#include "web/exports/downloads.h"
#include "web/request.h"

#define LEDGER_TIME_MAX INT64_C(4102444800000) /* `time` in common.cddl */

enum { AIRCRAFT_RESERVATIONS_MAX = 1000, CURSOR_BYTES_MAX = 32 };

/* ---- waiting for an answer ---- */

static struct lookup *lookup_of(struct http_request *request)
{
	return &web_request_of(request)->lookup;
}

/* Let `take` get the answer to the question that `client` has just sent with
 * the result `err`. */
static void await(struct http_request *request, struct perch *client,
	enum perch_err err, typeof(lookup_of(request)->take) take)
{
	if (err != PERCH_OK) {
		web_refuse(request, HTTP_SERVICE_UNAVAILABLE, "busy", "%s",
			perch_err_text(err));
		return;
	}
	lookup_of(request)->client = client;
	lookup_of(request)->take = take;
	http_wait(request);
}

/* Return a request that waits for this client. number 0: for any answer. */
static struct http_request *find_waiting(
	const struct web *web, const struct perch *client, uint64_t number)
{
	struct http_request *request = http_server_waiting(web->server);

	while (request != NULL &&
		(lookup_of(request)->client != client ||
			(number != 0 && lookup_of(request)->number != number)))
		request = request->next_waiting;
	return request;
}

static void take_event(struct web *web, const struct perch *client,
	const struct perch_event *event)
{
	struct http_request *request =
		event->request == 0 ? NULL
				    : find_waiting(web, client, event->request);

	if (request == NULL)
		return;
	uint64_t began_us = clock_monotonic_us();
	lookup_of(request)->take(request, event);
	http_charge(request, clock_monotonic_us() - began_us);
}

void explorer_take(struct web *web, const struct perch_event *event)
{
	take_event(web, web->monitor.client, event);
}

void explorer_work(struct web *web)
{
	struct perch_event event;

	while (web->other_client != NULL &&
		perch_next(web->other_client, &event, 0))
		take_event(web, web->other_client, &event);
}

bool explorer_is_busy(const struct web *web)
{
	return web->other_client != NULL &&
	       find_waiting(web, web->other_client, 0) != NULL;
}

/* ---- chains ---- */

/* Read the parameter `chain`. If it is wrong, answer with 404 and return false.
 */
static bool read_chain(struct http_request *request, unsigned *out)
{
	const struct monitor *monitor = &web_of(request)->monitor;
	const char *name = http_parameter(request, "chain");

	*out = monitor->chain;
	if (name == NULL)
		return true;
	for (*out = 0; *out < CHAINS && name[0] != '\0'; ++*out) {
		if (strcmp(name, monitor->model.chain_names[*out]) == 0)
			return true;
	}
	web_refuse(request, HTTP_NOT_FOUND, "no_chain",
		"chain: no chain has this name; /api/v1/status lists them");
	return false;
}

/* Return the running node with the highest final block, or -1. `skipped` has a
 * bit for each node to leave out. */
static int newest_node(
	const struct model *model, unsigned chain, uint64_t skipped)
{
	int best = -1;

	for (size_t i = 0; i < model->node_count; i++) {
		const struct observed_node *node = &model->nodes[i];

		if (node->liveness != LIVENESS_UP || (skipped >> i & 1) != 0)
			continue;
		if (best < 0 ||
			node->chains[chain].final_height >
				model->nodes[best].chains[chain].final_height)
			best = (int)i;
	}
	return best;
}

static uint64_t final_height(const struct web *web, unsigned chain)
{
	const struct model *model = &web->monitor.model;

	if (chain == web->monitor.chain) {
		uint64_t own = chain_tip(web->replay.chain).height;
		uint64_t reported = monitor_final_height(&web->monitor);

		return own > reported ? own : reported;
	}

	int node = newest_node(model, chain, 0);
	return node < 0 ? 0 : model->nodes[node].chains[chain].final_height;
}

/* A client verifies the blocks of one chain, with that chain's members. Open
 * the second client when it is first needed. */
static enum perch_err client_of_chain(
	struct web *web, unsigned chain, struct perch **out)
{
	enum perch_err err = PERCH_OK;

	if (chain != web->monitor.chain && web->other_client == NULL) {
		char why[PERCH_WHY_MAX];
		struct perch_config config = {
			.network = &web->network,
			.seed = web->seed,
			.timeout_ms = MONITOR_TIMEOUT_MS,
		};

		web->network.chain = chain;
		err = perch_open(&web->other_client, &config, why);
	}
	*out = chain == web->monitor.chain ? web->monitor.client
					   : web->other_client;
	return err;
}

static void refuse_nodes_down(struct http_request *request)
{
	web_refuse(request, HTTP_SERVICE_UNAVAILABLE, "unreachable",
		"no node responds; ask again when a node is up");
}

/* ---- a block ---- */

static void put_signers(struct json *json, const struct web *web,
	const struct perch *client, struct perch_bytes bytes)
{
	struct certified certified;
	enum err err =
		certified_decode(&certified, view_of(bytes.data, bytes.size));

	CHECK(err == ERR_OK); /* libperch has verified it */
	voters_filter_signatures(client, &certified);

	json_array(json, "signers");
	for (size_t i = 0; i < certified.signatures_count; i++) {
		char room[PERCH_NAME_MAX + 1];
		struct perch_key key;

		convert_key(&key, &certified.signatures[i].signer);
		json_object(json, NULL);
		json_hex(json, "key", view_of(&key, sizeof(key)));
		describe_text(
			json, "name", monitor_name(&web->monitor, &key, room));
		json_end(json);
	}
	json_end(json);
}

static void take_block(
	struct http_request *request, const struct perch_event *event)
{
	if (event->failure != NULL && event->err == PERCH_ERR_NOT_FOUND) {
		web_refuse(request, HTTP_GONE, "deleted",
			"no node that responds has this block any more; ask "
			"again when a node that keeps old blocks is up");
		return;
	}
	if (event->failure != NULL) {
		web_refuse(request, HTTP_GATEWAY_TIMEOUT, event->failure->code,
			"%s", event->failure->text);
		return;
	}

	struct perch *client = lookup_of(request)->client;
	struct perch_block block = perch_certified_block(client);
	struct json *json = json_start();
	events_describe_block(json, web_of(request), &block, NULL);
	put_signers(json, web_of(request), client, *event->certified);
	web_answer(request, json);
}

static void serve_block(struct http_request *request)
{
	struct web *web = web_of(request);
	struct perch *client;
	uint64_t height;
	unsigned chain;

	if (!web_parse_number(
		    request, "height", request->rest, INT64_MAX, &height) ||
		!read_chain(request, &chain))
		return;
	if (newest_node(&web->monitor.model, chain, 0) < 0) {
		refuse_nodes_down(request);
		return;
	}
	/* libperch would ask the nodes for a future block again and again. */
	if (height == 0 || height > final_height(web, chain)) {
		web_refuse(request, HTTP_NOT_FOUND, "not_found",
			"no final block has this height; the newest is %llu",
			(unsigned long long)final_height(web, chain));
		return;
	}
	if (!web_acquire(request, CONCURRENCY_QUESTION))
		return;

	enum perch_err err = client_of_chain(web, chain, &client);
	if (err == PERCH_OK)
		err = perch_ask_certified(
			client, height, &lookup_of(request)->number);
	await(request, client, err, take_block);
}

/* ---- the height of a hash or an id ---- */

/* Read the query. `room` gets its bytes. False: the request is refused. */
static bool read_locate(struct http_request *request, struct locate_query *out,
	uint8_t room[HASH_SIZE])
{
	size_t size = strlen(request->rest) / 2;
	unsigned chain;

	*out = (struct locate_query){.wanted = view_of(room, size)};
	if ((size != ID_SIZE && size != HASH_SIZE) ||
		perch_unhex(room, size, request->rest) != PERCH_OK) {
		web_refuse(request, HTTP_BAD_REQUEST, "encoding",
			"expected a transaction id of 32 hexadecimal digits, "
			"or a block hash of 64");
		return false;
	}
	if (!read_chain(request, &chain))
		return false;
	out->chain = chain;
	return web_number(request, "next", UINT32_MAX, &out->next);
}

static void take_located(
	struct http_request *request, const struct perch_event *event);

/* Ask the next node. Return false if all running nodes were asked. */
static bool ask_next_node(struct http_request *request)
{
	struct web *web = web_of(request);
	struct lookup *lookup = lookup_of(request);
	struct locate_query query;
	uint8_t wanted[HASH_SIZE], body[64];
	bool is_valid = read_locate(request, &query, wanted);

	CHECK(is_valid); /* serve_locate has checked it */
	int node = newest_node(&web->monitor.model, (unsigned)query.chain,
		lookup->asked_nodes);
	if (node < 0)
		return false;

	if (lookup->asked_nodes != 0) /* web_acquire charges for the first */
		web_rates_charge_nodes(&web->rates, &request->ticket.client,
			WEB_QUESTION_US, clock_monotonic_us());
	lookup->asked_nodes |= UINT64_C(1) << node;

	size_t size = locate_query_encode(body, sizeof(body), &query);
	enum perch_err err = perch_ask_raw(web->monitor.client, node,
		MESSAGE_LOCATE_QUERY, view_of(body, size), &lookup->number);
	await(request, web->monitor.client, err, take_located);
	return true;
}

static bool read_located(struct http_request *request,
	const struct perch_event *event, struct located *out)
{
	if (event->failure != NULL)
		return false;

	struct raw_answer raw = perch_raw_answer(lookup_of(request)->client);
	return raw.type == MESSAGE_LOCATED &&
	       located_decode(out, raw.body) == ERR_OK;
}

/* A node may lack old blocks that another node has. */
static void take_located(
	struct http_request *request, const struct perch_event *event)
{
	struct located located;
	bool is_valid = read_located(request, event, &located);

	if ((!is_valid || (located.heights_count == 0 && located.since != 1)) &&
		ask_next_node(request))
		return;
	if (!is_valid) {
		web_refuse(request, HTTP_GATEWAY_TIMEOUT, "unreachable",
			"no node has answered the search; check that the nodes "
			"are running, and that they have the same release as "
			"this server");
		return;
	}

	struct json *json = json_start();
	json_array(json, "heights");
	for (size_t i = 0; i < located.heights_count; i++)
		json_number(json, NULL, (int64_t)located.heights[i]);
	json_end(json);
	json_number(json, "next", (int64_t)located.next);
	json_number(json, "since", (int64_t)located.since);
	web_answer(request, json);
}

static void serve_locate(struct http_request *request)
{
	struct locate_query query;
	uint8_t wanted[HASH_SIZE];

	if (read_locate(request, &query, wanted) &&
		web_acquire(request, CONCURRENCY_QUESTION) &&
		!ask_next_node(request))
		refuse_nodes_down(request);
}

/* ---- the history of a reservation ---- */

static void put_entry(struct json *json, const struct web *web,
	const struct perch_transition *entry)
{
	struct reservation_change change = {
		.from = entry->from,
		.to = entry->to,
		.cause = (uint8_t)entry->cause,
		.reservation = entry->reservation,
	};

	json_object(json, NULL);
	json_number(json, "height", (int64_t)entry->height);
	json_number(json, "time", entry->time);
	describe_change(json, &web->monitor, &change);
	json_end(json);
}

/* Begin an answer with the blocks that the evaluator has. */
static struct json *start_evaluated(struct http_request *request,
	const struct perch_as_of *as_of, size_t gaps_count)
{
	struct json *json = json_start();

	json_text(json, "chain",
		perch_chain_name(&web_of(request)->network, as_of->chain));
	json_number(json, "height", (int64_t)as_of->height);
	json_bool(json, "has_gaps", gaps_count > 0);
	return json;
}

static void take_history(
	struct http_request *request, const struct perch_event *event)
{
	if (event->failure != NULL) {
		refuse_evaluator_failure(request, event);
		return;
	}

	const struct perch_history *history = event->history;
	size_t count = history->transitions_count;
	struct json *json =
		start_evaluated(request, &history->as_of, history->gaps_count);

	json_array(json, "changes");
	for (size_t i = 0; i < count; i++)
		put_entry(json, web_of(request), &history->transitions[i]);
	json_end(json);

	json_number(json, "next",
		history->more && count > 0
			? (int64_t)history->transitions[count - 1].sequence
			: 0);
	web_answer(request, json);
}

/* The evaluator gives this history to each member, as the nodes give the
 * blocks. So it needs no check of the viewer's role. */
static void serve_history(struct http_request *request)
{
	struct perch *client = web_of(request)->monitor.client;
	struct perch_id id;
	uint64_t after = 0;

	if (perch_unhex(&id, sizeof(id), request->rest) != PERCH_OK) {
		web_refuse(request, HTTP_BAD_REQUEST, "encoding",
			"expected a reservation id of 32 hexadecimal digits");
		return;
	}
	if (!web_number(request, "next", (UINT64_C(1) << 53) - 1, &after) ||
		!web_acquire(request, CONCURRENCY_QUESTION))
		return;

	enum perch_err err = perch_history(
		client, &id, NULL, NULL, after, &lookup_of(request)->number);
	await(request, client, err, take_history);
}

/* ---- an aircraft ---- */

static bool read_aircraft(struct http_request *request, struct aircraft_id *out)
{
	if (request->rest[0] != '\0' &&
		aircraft_id_read(out, view_text(request->rest)) == ERR_OK)
		return true;
	web_refuse(request, HTTP_BAD_REQUEST, "encoding",
		"expected an aircraft id of 1 to 32 letters and digits");
	return false;
}

static void serve_aircraft(struct http_request *request)
{
	struct web *web = web_of(request);
	struct record_reservation record;
	struct record_party party;
	struct aircraft_id id;
	uint64_t cursor = 0;
	bool is_registered;

	struct json *json = json_start();
	if (!put_as_of(request, json) || !read_aircraft(request, &id))
		return;

	struct view serial = view_text(id.text);
	char name[PERCH_NAME_MAX + 1] = "";
	if (state_aircraft_party(
		    web->replay.state, serial, &party, &is_registered))
		convert_printable(name, sizeof(name), party.name);
	json_text(json, "aircraft", id.text);
	describe_text(json, "operator", name);

	json_array(json, "reservations");
	for (size_t count = 0; count < AIRCRAFT_RESERVATIONS_MAX &&
			       state_aircraft_booking_next(web->replay.state,
				       serial, &cursor, &record);
		count++) {
		struct perch_reservation reservation;

		record_reservation_export(&reservation, &record);
		json_object(json, NULL);
		describe_reservation(json, &web->monitor, &reservation);
		json_end(json);
	}
	json_end(json);
	web_answer(request, json);
}

static void put_line(struct json *json, const struct perch_logged_flight *line)
{
	json_object(json, NULL);
	json_hex(json, "reservation",
		view_of(&line->reservation, sizeof(line->reservation)));
	json_text(json, "port", line->port);
	json_text(json, "pad", line->pad);
	json_number(json, "start", line->start);
	json_number(json, "end", line->end);
	json_text(json, "state", perch_state_name(line->state));
	json_end(json);
}

static void take_aircraft_log(
	struct http_request *request, const struct perch_event *event)
{
	if (event->failure != NULL) {
		refuse_evaluator_failure(request, event);
		return;
	}

	const struct perch_flight_log *log = event->flight_log;
	struct viewer viewer = access_viewer(request);
	struct json *json =
		start_evaluated(request, &log->as_of, log->gaps_count);

	json_array(json, "reservations");
	for (size_t i = 0; i < log->flights_count; i++) {
		const struct perch_logged_flight *line = &log->flights[i];

		if (line->has_reservation &&
			flight_log_is_readable(&viewer, line))
			put_line(json, line);
	}
	json_end(json);

	json_hex(json, "next", view_of(log->next.data, log->next.size));
	web_answer(request, json);
}

static void serve_aircraft_log(struct http_request *request)
{
	struct perch *client = web_of(request)->monitor.client;
	const char *next = http_parameter(request, "next");
	uint8_t bytes[CURSOR_BYTES_MAX];
	struct perch_bytes cursor = {
		bytes, next == NULL ? 0 : strlen(next) / 2};
	struct aircraft_id id;
	uint64_t from = 0;

	if (cursor.size > sizeof(bytes) ||
		(cursor.size > 0 &&
			perch_unhex(bytes, cursor.size, next) != PERCH_OK)) {
		web_refuse(request, HTTP_BAD_REQUEST, "parameter",
			"next: expected the value of `next` from the previous "
			"response");
		return;
	}
	if (!read_aircraft(request, &id) ||
		!web_number(request, "from", LEDGER_TIME_MAX - 1, &from) ||
		!web_acquire(request, CONCURRENCY_QUESTION))
		return;

	enum perch_err err =
		perch_ask_flight_log(client, NULL, id.text, NULL, (int64_t)from,
			LEDGER_TIME_MAX, cursor, &lookup_of(request)->number);
	await(request, client, err, take_aircraft_log);
}

const struct web_route routes_explorer[] = {
	{{"GET", "/api/v1/blocks/"}, serve_block},
	{{"GET", "/api/v1/locate/"}, serve_locate},
	{{"GET", "/api/v1/history/"}, serve_history},
	{{"GET", "/api/v1/aircraft/"}, serve_aircraft},
	{{"GET", "/api/v1/aircraft-log/"}, serve_aircraft_log},
	{{0}},
};
