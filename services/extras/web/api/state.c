/* web/api/state.c -- answers from the state that perch-web has computed from
 * verified blocks.
 */
#include "state.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/convert.h"
#include "clock/clock.h"
#include "config/engine_names.h"
#include "contract/policy/opening_hours.h"
#include "contract/refusal.h"
#include "monitor/ahead.h"
#include "monitor/replay_cache.h"
#include "po/po.h"
#include "web/request.h"
#include "ports.h"

enum { RESERVATIONS_MAX = 1000 }; /* an answer has so many at most */

/* ---- status ---- */

/* Add the chain's engine, and a planned change of it. */
static void put_engine(struct json *json, const struct observed_engine *engine)
{
	describe_text(json, "engine",
		engine->from > 0 ? engine_name(engine->now) : NULL);
	describe_text(json, "next_engine",
		engine->next_from > 0 ? engine_name(engine->next) : NULL);
	json_number(json, "next_engine_from", (int64_t)engine->next_from);
}

static void put_totals(struct json *json, const struct model *model)
{
	json_array(json, "chains");
	for (unsigned chain = 0; chain < CHAINS; chain++) {
		const struct chain_totals *totals = &model->totals[chain];
		const struct observed_engine *engine = &model->engines[chain];

		if (model->chain_names[chain][0] == '\0')
			continue;
		json_object(json, NULL);
		json_text(json, "chain", model->chain_names[chain]);
		json_text(json, "engine",
			engine_name(engine->from > 0 ? engine->now : chain));
		json_number(json, "final_us",
			(int64_t)model_median_wait(model, chain, "final_us"));
		json_number(json, "forks", (int64_t)totals->forks);
		json_number(json, "reverted", (int64_t)totals->reverted);
		json_number(
			json, "hashes", (int64_t)model_hashes(model, chain));
		json_end(json);
	}
	json_end(json);
}

void describe_node(struct json *json, const struct web *web,
	const struct observed_node *node)
{
	const struct model *model = &web->monitor.model;
	char room[PERCH_NAME_MAX + 1];
	bool up = node->liveness == LIVENESS_UP;

	json_text(json, "node", node->name);
	json_hex(json, "key", view_of(&node->key, sizeof(node->key)));
	json_bool(json, "up", up);
	describe_text(json, "why", up ? progress_fault(node) : node->why);
	json_number(json, "since", node->since);
	json_text(json, "release", node->release);

	describe_text(json, "role", up ? model_role(node->role) : NULL);
	json_number(json, "term", (int64_t)node->term);
	describe_text(json, "leader",
		node->has_leader
			? monitor_name(&web->monitor, &node->leader, room)
			: NULL);
	json_number(json, "mempool", node->mempool);
	json_number(json, "peers", node->peers);

	json_array(json, "links");
	for (size_t i = 0; i < model->node_count; i++) {
		if ((node->links >> i & 1) != 0)
			json_text(json, NULL, model->nodes[i].name);
	}
	json_end(json);

	json_number(json, "uptime", node->uptime);
	json_number(json, "score", (int64_t)node->score);

	json_array(json, "chains");
	for (unsigned chain = 0; chain < CHAINS; chain++) {
		if (!node->chains[chain].is_reported)
			continue;
		json_object(json, NULL);
		describe_chain(json, model, chain, &node->chains[chain]);
		json_end(json);
	}
	json_end(json);
}

static void serve_status(struct http_request *request)
{
	struct web *web = web_of(request);
	const struct model *model = &web->monitor.model;
	struct quorum quorum = monitor_quorum(&web->monitor);
	struct json *json = json_start();

	json_object(json, "network");
	json_text(json, "name", model->network);
	json_hex(json, "id",
		view_of(&web->monitor.genesis->network, sizeof(struct hash)));
	json_end(json);

	json_text(json, "release", PERCH_RELEASE);
	json_text(json, "chain",
		model_chain_name(&web->monitor.model, web->monitor.chain));
	put_engine(json, &model->engines[web->monitor.chain]);
	put_totals(json, model);
	json_number(json, "height", (int64_t)web->blocks.height);
	json_bool(json, "stale", web_is_stale(web));
	json_number(json, "now", clock_wall());
	json_number(json, "ahead", model_ahead(model, clock_wall()));
	json_number(json, "replay_cache_full", model_replay_cache_full(model));

	json_object(json, "final");
	json_number(json, "signatures_needed", (int64_t)quorum.needed);
	json_number(json, "voters", (int64_t)quorum.voters);
	json_number(json, "voters_up", (int64_t)quorum.up);
	json_end(json);

	json_number(json, "alarms", model->alarms);
	describe_text(json, "alarm", model->alarm);
	json_bool(json, "demo", web->token != NULL);

	json_array(json, "nodes");
	for (size_t i = 0; i < model->node_count; i++) {
		json_object(json, NULL);
		describe_node(json, web, &model->nodes[i]);
		json_end(json);
	}
	json_end(json);

	web_answer(request, json);
}

/* ---- reservations ---- */

/* The next reservation to add is that of `port` at `cursor`. */
struct selection {
	uint64_t from, to, limit, count;
	struct port_set ports;
	size_t port;
	uint64_t cursor;
};

static void put_reservation(struct json *json, const struct web *web,
	const struct record_reservation *record)
{
	struct perch_reservation reservation;
	record_reservation_export(&reservation, record);
	json_object(json, NULL);
	describe_reservation(json, &web->monitor, &reservation);
	json_end(json);
}

/* Add the next reservation of the selection: port by port, in order of start.
 * Return false if there is none, or no room for it. */
static bool put_next(
	struct json *json, const struct web *web, struct selection *selection)
{
	const struct state *state = web->replay.state;
	struct record_reservation record;
	uint64_t cursor = selection->cursor;

	for (; selection->port < selection->ports.end;
		selection->port =
			port_set_next(&selection->ports, selection->port + 1)) {
		if (state_timetable_next(state, selection->port,
			    (time_ms)selection->from, &cursor, &record) &&
			record.start < selection->to)
			break;
		cursor = selection->cursor = 0;
	}

	if (selection->port == selection->ports.end ||
		selection->count == selection->limit)
		return false;

	put_reservation(json, web, &record);
	selection->cursor = cursor;
	selection->count++;
	return true;
}

/* Select the ports. If the client continues a list, its parameter `after` is
 * PORT/CURSOR. Return false after an answer with an error. */
static bool select_rest(
	struct http_request *request, struct selection *selection)
{
	const struct state *state = web_of(request)->replay.state;
	const char *after = http_parameter(request, "after");
	const char *slash = after == NULL ? NULL : strchr(after, '/');

	if (!select_ports(request, &selection->ports))
		return false;
	selection->port = port_set_next(&selection->ports, 0);
	if (after == NULL)
		return true;

	char *rest = NULL;
	if (slash != NULL)
		selection->cursor = strtoull(slash + 1, &rest, 10);
	if (slash == NULL || rest == slash + 1 || *rest != '\0' ||
		!state_port_find(state, view_of(after, (size_t)(slash - after)),
			&selection->port) ||
		port_set_next(&selection->ports, selection->port) !=
			selection->port) {
		web_refuse(request, HTTP_BAD_REQUEST, "parameter",
			"after: expected the value of `next` from the previous "
			"response, with the same ports as in the previous "
			"request");
		return false;
	}
	return true;
}

/* Add `more`, and for the client's next request `next`. */
static void put_rest(struct json *json, const struct state *state,
	const struct selection *selection)
{
	char next[64];
	struct record_port port;
	bool more = selection->port < selection->ports.end;
	if (more) {
		state_port_at(state, selection->port, &port);
		snprintf(next, sizeof(next), "%.*s/%llu", (int)port.name.size,
			(const char *)port.name.data,
			(unsigned long long)selection->cursor);
	}
	json_bool(json, "more", more);
	describe_text(json, "next", more ? next : NULL);
}

static void serve_reservations(struct http_request *request)
{
	struct web *web = web_of(request);
	struct selection selection = {
		.from = (uint64_t)clock_wall(),
		.to = INT64_MAX,
		.limit = RESERVATIONS_MAX,
	};

	if (!web_number(request, "from", INT64_MAX, &selection.from) ||
		!web_number(request, "to", INT64_MAX, &selection.to) ||
		!web_number(
			request, "limit", RESERVATIONS_MAX, &selection.limit))
		return;

	struct json *json = json_start();
	if (!put_as_of(request, json) || !select_rest(request, &selection))
		return;

	json_array(json, "reservations");
	while (put_next(json, web, &selection))
		;
	json_end(json);

	put_rest(json, web->replay.state, &selection);
	web_answer(request, json);
}

static void serve_reservation(struct http_request *request)
{
	struct web *web = web_of(request);
	struct record_reservation record;
	struct id id;

	if (perch_unhex(&id, sizeof(id), request->rest) != PERCH_OK) {
		web_refuse(request, HTTP_BAD_REQUEST, "encoding",
			"expected a reservation id of 32 hexadecimal digits");
		return;
	}

	struct json *json = json_start();
	if (!put_as_of(request, json))
		return;

	if (!state_reservation(web->replay.state, &id, &record)) {
		web_refuse(request, HTTP_NOT_FOUND, "not_found",
			"no live reservation has this id; it may have ended");
		return;
	}

	json_array(json, "reservations");
	put_reservation(json, web, &record);
	json_end(json);
	json_bool(json, "more", false);
	json_null(json, "next");
	web_answer(request, json);
}

/* ---- refusals ---- */

static void put_faults(
	struct json *json, const struct fault_words *faults, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		json_object(json, faults[i].name);
		json_text(json, "en", faults[i].text);
		json_text(json, "ja", po_text(true, faults[i].text));
		json_end(json);
	}
}

static void serve_refusals(struct http_request *request)
{
	struct json *json = json_start();
	for (unsigned code = 0; code < 256; code++) {
		const char *name = perch_refusal_name(code);
		if (strcmp(name, "unknown") == 0)
			continue;
		json_object(json, name);
		json_text(json, "en", perch_refusal_text(code, "en"));
		json_text(json, "ja", perch_refusal_text(code, "ja"));
		if (code == REFUSAL_BAD_RULE) {
			json_object(json, "faults");
			put_faults(json, fault_kinds, FAULT_COUNT);
			put_faults(json, opening_faults, OPENING_FAULT_COUNT);
			json_end(json);
		}
		json_end(json);
	}
	web_answer(request, json);
}

const struct web_route routes_state[] = {
	{{"GET", "/api/v1/status"}, serve_status},
	{{"GET", "/api/v1/reservations"}, serve_reservations},
	{{"GET", "/api/v1/reservations/"}, serve_reservation},
	{{"GET", "/api/v1/refusals"}, serve_refusals, .is_public = true},
	{{0}},
};
