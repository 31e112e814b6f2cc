/* web/api/plan.c -- plan a dispatcher's request with shared/plan.
 *
 * A plan is made and tried in one turn, so its facts are of one block. If it
 * needs the evaluator, the request drops its facts, waits, and begins again
 * with the answers. Each batch of queries and each new attempt is a turn in the
 * server's queue, for which the client pays.
 *
 * A plan that needs more than an ordinary turn begins again in a long turn.
 * All clients together get a third of the thread for those.
 */
#include "plan.h"

#include <string.h>
#include <strings.h>

#include "client/host.h"
#include "clock/clock.h"
#include "contract/work.h"
#include "web/planning/answer.h"
#include "web/planning/decode.h"
#include "web/planning/gather.h"
#include "web/request.h"

enum {
	TURN_STEPS_MAX = 50000000 / WORK_STEP_NS, /* 50 ms */
	LONG_TURN_STEPS_MAX = 8 * TURN_STEPS_MAX,
	ROUNDS_MAX = 256, /* plans in one turn */
	QUERY_US = 500,   /* the price of a query to the evaluator */
	LEARN_MS = 10000,
};

struct plan_attempt {
	struct replay *replay;
	const struct plan_body *body;
	struct fact_sources sources;
	time_ms now;
	bool is_long;
	bool has_too_many; /* flights, so a long turn does not help */
	size_t work, rounds;

	struct plan_facts *facts; /* owned */
	struct plan plan;
	const struct plan_trial *trial; /* NULL: the plan has had no dry run */
};

/* ---- one attempt ---- */

static size_t work_left(const struct plan_attempt *self)
{
	size_t max = self->is_long ? LONG_TURN_STEPS_MAX : TURN_STEPS_MAX;

	return self->work < max ? max - self->work : 0;
}

/* ERR_NOT_FOUND: the plan needs the evaluator. ERR_FULL: a limit is reached. */
static enum err make(struct plan_attempt *self)
{
	struct plan *plan = &self->plan;

	self->trial = NULL;
	while (work_left(self) > 0 && self->rounds++ < ROUNDS_MAX &&
		!self->sources.past->is_full) {
		if (past_is_pending(self->sources.past))
			return ERR_NOT_FOUND;

		enum err err = plan_make(plan, self->facts,
			&self->body->request, self->now, work_left(self));
		self->has_too_many =
			err == ERR_FULL && plan->work <= work_left(self);
		self->work += plan->work;
		if (err != ERR_NOT_FOUND)
			return err;

		for (size_t i = 0; i < plan->need_count && work_left(self) > 0;
			i++)
			self->work += gather_facts(self->facts, &self->sources,
				&plan->needs[i], work_left(self));
	}
	return ERR_FULL;
}

/* A plan with obstacles is tried only for the receipt of its refusal. */
static enum err try(struct plan_attempt *self)
{
	static struct plan_trial trial;
	struct plan *plan = &self->plan;
	const uint64_t random[2] = {clock_random(), clock_random()};
	struct id id;

	if (plan->obstacle_count > 0 &&
		(!plan->is_refusable || plan->tx_count != 1))
		return ERR_OK;

	memcpy(&id, random, sizeof(id));
	arena_mark mark = replay_try_begin(self->replay, self->now);
	enum err err = plan_try(&trial, plan, self->replay->state,
		&self->body->wallet, &id, work_left(self));
	replay_try_end(self->replay, mark);
	if (err != ERR_OK)
		return plan->obstacle_count > 0 ? ERR_OK : err;

	self->work += trial.work;
	self->trial = &trial;
	return ERR_OK;
}

/* True if another plan will avoid the dry run's refusal. After half of a limit,
 * that plan might not fit: the refusal is then the better answer. */
static bool avoid_refusal(struct plan_attempt *self)
{
	const struct plan_trial *trial = self->trial;

	return self->plan.obstacle_count == 0 && trial->refusal.code != 0 &&
	       self->work < LONG_TURN_STEPS_MAX / 2 &&
	       self->rounds < ROUNDS_MAX / 2 &&
	       plan_avoid(self->facts, &self->plan.steps[trial->refused_step],
		       &trial->refusal);
}

/* Add the plan to `json`. The errors are those of make and plan_try. */
static enum err attempt(struct plan_attempt *self, struct json *json)
{
	enum err err;

	self->facts = plan_facts_new();
	self->work = gather_ended(self->facts, &self->sources);
	do {
		err = make(self);
		if (err == ERR_OK)
			err = try(self);
	} while (err == ERR_OK && avoid_refusal(self));

	if (err == ERR_OK)
		put_plan(json, &self->plan, self->facts, self->trial,
			self->sources.is_japanese);
	plan_clear(&self->plan);
	plan_facts_free(&self->facts);

	bool fits = !json->failed && json->used + sizeof("}") < json->size;
	return fits ? err : ERR_FULL;
}

/* ---- waiting ---- */

/* Just after its start, the server may not have learnt the evaluators yet. */
static bool lacks_evaluator(const struct web *web)
{
	return perch_evaluator_count(web->monitor.client) == 0 &&
	       clock_monotonic() > web->started_monotonic + LEARN_MS;
}

static bool has_place(struct http_request *request)
{
	return web_request_of(request)->acquired == CONCURRENCY_PLAN;
}

/* Without a place, a request keeps no memory: it will begin again. */
static void ask_evaluator(struct http_request *request)
{
	struct plan_past *past = &web_request_of(request)->past;

	if (!has_place(request) && !web_acquire(request, CONCURRENCY_PLAN)) {
		past_clear(past);
		return;
	}

	size_t count = past_ask(
		past, web_of(request)->monitor.client, clock_monotonic());
	request->ticket.step = CONCURRENCY_NONE;
	http_charge(request, count * QUERY_US);
	http_wait(request);
}

static void await_long_turn(struct http_request *request)
{
	if (!has_place(request))
		past_clear(&web_request_of(request)->past);
	request->ticket.step = CONCURRENCY_LONG_TURN;
	http_yield(request);
}

bool plans_are_busy(const struct web *web)
{
	return web->rates.open[CONCURRENCY_PLAN] > 0;
}

void plans_take(struct web *web, const struct perch_event *event)
{
	if (!plans_are_busy(web) || event->request == 0)
		return;

	for (struct http_request *request = http_server_waiting(web->server);
		request != NULL; request = request->next_waiting) {
		if (past_take(&web_request_of(request)->past, event,
			    clock_monotonic()))
			return;
	}
}

void plans_work(struct web *web)
{
	if (!plans_are_busy(web))
		return;

	for (struct http_request *request = http_server_waiting(web->server);
		request != NULL; request = request->next_waiting) {
		if (has_place(request) && !request->ticket.is_queued &&
			past_poll(&web_request_of(request)->past,
				clock_monotonic()))
			http_yield(request);
	}
}

/* ---- the request ---- */

/* A page of another site can send neither of the two types. */
static bool has_json(const struct http_request *request)
{
	const char *type = http_header(request, "Content-Type");
	const char json[] = "application/json";

	return type != NULL &&
	       (strncasecmp(type, json, strlen(json)) == 0 ||
		       strcmp(type, "application/octet-stream") == 0) &&
	       strchr(type, ',') == NULL;
}

static bool read_body(struct http_request *request, struct plan_body *out,
	struct record_party *party)
{
	if (!has_json(request))
		web_refuse(request, HTTP_UNSUPPORTED_MEDIA_TYPE, "type",
			"send the request with the header "
			"`Content-Type: application/json`");
	else if (!plan_body_decode(out, request->body))
		web_refuse(request, HTTP_BAD_REQUEST, "parameter", "%s",
			out->mistake);
	else if (!state_party(
			 web_of(request)->replay.state, &out->wallet, party) ||
		 party->role != ROLE_OPERATOR)
		web_refuse(request, HTTP_FORBIDDEN, "role",
			"wallet: only operators have flights; give the key of "
			"an enrolled operator, or of its device");
	else
		return true;
	return false;
}

/* A plan lists the operator's flights and their prices, also from its flight
 * log, which this server reads with its own key. */
static bool may_plan_for(struct http_request *request, const struct key *wallet)
{
	struct viewer viewer = access_viewer(request);
	uint32_t number;

	return access_check_list(
		request, state_party_number(viewer.state, wallet, &number) &&
				 viewer_reads_party(&viewer, number));
}

static void serve_plan(struct http_request *request)
{
	static struct plan_body body;
	struct web *web = web_of(request);
	struct plan_past *past = &web_request_of(request)->past;
	struct record_party party;
	bool is_japanese;

	if (past_is_pending(past)) {
		ask_evaluator(request);
		return;
	}

	struct json *json = json_start();
	if (!web_language(request, &is_japanese) || !put_as_of(request, json) ||
		!read_body(request, &body, &party) ||
		!may_plan_for(request, &party.key))
		return;

	struct plan_attempt self = {
		.replay = &web->replay,
		.body = &body,
		.sources = {web->replay.state, web->flights, past, party.key,
			is_japanese},
		.now = replay_next_time(&web->replay, clock_wall()),
		.is_long = request->ticket.step == CONCURRENCY_LONG_TURN,
	};
	past->has_given_up |= lacks_evaluator(web);
	memcpy(&past->company, &party.key, sizeof(party.key));

	uint64_t began_us = clock_monotonic_us();
	enum err err = attempt(&self, json);
	uint64_t ended_us = clock_monotonic_us();
	if (self.is_long)
		web_rates_rest(&web->rates, ended_us - began_us, ended_us);

	if (err == ERR_OK)
		web_answer(request, json);
	else if (err == ERR_NOT_FOUND)
		ask_evaluator(request);
	else if (self.has_too_many)
		web_refuse(request, HTTP_CONTENT_TOO_LARGE, "too_large",
			"the plan has more than %d flights; plan fewer "
			"flights or days at a time",
			PLAN_FLIGHTS_MAX);
	else if (err == ERR_FULL && !self.is_long)
		await_long_turn(request);
	else if (err == ERR_FULL)
		web_refuse(request, HTTP_CONTENT_TOO_LARGE, "too_large",
			"the plan takes more work than this server allows for "
			"one request; plan fewer flights or days at a time, or "
			"use perch-wallet");
	else
		web_refuse(request, HTTP_BAD_REQUEST, "parameter",
			"the plan contains values that are not valid in an "
			"operation; check the request's names and times");
}

const struct web_route routes_plan[] = {
	{{"POST", "/api/v1/plan"}, serve_plan, .body_max = PLAN_BODY_BYTES_MAX},
	{{0}},
};
