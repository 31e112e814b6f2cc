/* binding/calls/plan.c -- the calls of perch/plan.h.
 *
 * A package only carries the planner's messages over HTTP. It calls "plan" with
 * the arguments of its own plan(), and with the "token" of its last request, if
 * any. The call returns either {flights, warnings}, or a request:
 *
 *	{route, headers, body, left_ms, state}
 *
 * The package sends that to /api/v1/ROUTE within `left_ms`: as a POST, or as a
 * GET if it has no body. It then calls "plan" again, with these, too:
 *
 *	state		that of the request; state.token is for later plans
 *	url, host	the planner's address, and its host and port
 *	status, answer	the response, converted from JSON; {} if it is none
 */
#include <inttypes.h>
#include <perch/booking.h>
#include <perch/plan.h>
#include <string.h>
#include <unistd.h>

#include "base/check.h"
#include "base/hex.h"
#include "binding/job.h"
#include "calls/booking.h"
#include "clock/clock.h"
#include "contract/prices/due.h"
#include "plan/bounds.h"
#include "text/json.h"
#include "wire/explain.h"

enum {
	TYPED_ID_MAX = 200,
	VALID_MS_MAX = 4 * 60 * 1000,
	/* A longer delay can need a split of the flight. */
	DELAY_MS_MAX = 12 * 60 * 60 * 1000,
	ITEM_JSON_BYTES = 512, /* more than a flight or the other fields take */
	TOKEN_BYTES_MAX = 4096,
	HTTP_OK = 200,
	HTTP_UNAUTHORIZED = 401,
};

static const char *const actions[] = {
	[PERCH_PLAN_BOOK] = "book",
	[PERCH_PLAN_DELAY] = "delay",
	[PERCH_PLAN_CANCEL] = "cancel",
	[PERCH_PLAN_REASSIGN] = "reassign",
};

enum planner_route { ROUTE_PLAN, ROUTE_CHALLENGE, ROUTE_SESSION };
static const char *const routes[] = {"plan", "challenge", "session"};

/* One plan() of a package. */
struct plan_call {
	struct perch_plan_request request;
	const char *body; /* of a request for a plan */
	int64_t valid_ms; /* of the signed transaction; 0: the default */

	/* The package keeps the rest between two calls. */
	enum planner_route route; /* of the request that was answered */
	time_ms deadline;         /* for all requests */
	uint64_t least;           /* the plan must be based on this block */
	const char *token;        /* of a closed network, or empty */
	bool has_signed_in;       /* so the status 401 is a refusal */
	bool is_second;           /* the first plan has exceeded the request */
};

/* ---- values ---- */

/* Return zeroed memory that lasts as long as the job. */
static void *new_array(struct perch_job *job, size_t count, size_t size)
{
	void *array = msgpack_zone_malloc(job->unpacked.zone, count * size + 1);

	CHECK(array != NULL);
	return memset(array, 0, count * size);
}

static const char *text_in(struct perch_job *job, const msgpack_object *map,
	const char *name, size_t min, size_t max)
{
	return read_text(job, name, map_find(map, name), min, max);
}

#define COPY_TEXT(array, job, map, name, min)                                  \
	snprintf(array, sizeof(array), "%s",                                   \
		text_in(job, map, name, min, sizeof(array) - 1))

static int64_t number_in(struct perch_job *job, const msgpack_object *map,
	const char *name, uint64_t max)
{
	return (int64_t)read_uint(job, name, map_find(map, name), 0, max);
}

/* Any negative number is allowed. */
static int64_t signed_in(
	struct perch_job *job, const msgpack_object *map, const char *name)
{
	const msgpack_object *value = map_find(map, name);

	return value != NULL && value->type == MSGPACK_OBJECT_NEGATIVE_INTEGER
		       ? value->via.i64
		       : number_in(job, map, name, INT64_MAX);
}

static msgpack_object_array list_in(struct perch_job *job,
	const msgpack_object *map, const char *name, size_t max)
{
	return read_list(job, name, map_find(map, name), 0, max);
}

/* Read bytes from hex digits. */
static struct perch_bytes bytes_in(
	struct perch_job *job, const msgpack_object *map, const char *name)
{
	const char *digits =
		text_in(job, map, name, 2, 2 * PERCH_RECEIPT_BYTES_MAX);
	size_t size = strlen(digits) / 2;
	uint8_t *bytes = new_array(job, size, 1);

	if (hex_decode(bytes, size, digits) != ERR_OK)
		job_refuse(
			job, "%s: the string is not pairs of hex digits", name);
	return (struct perch_bytes){bytes, size};
}

/* ---- the request ---- */

static void read_aircraft(struct perch_job *job, const msgpack_object *map,
	char out[PERCH_NAME_MAX + 1])
{
	const char *text = text_in(job, map, "aircraft", 0, TYPED_ID_MAX);

	if (perch_aircraft_id(out, text) != PERCH_OK)
		job_refuse(job,
			"aircraft: '%s' is not 1 to 32 letters A to Z and "
			"digits",
			text);
}

static void read_leg(struct perch_job *job, const msgpack_object *map,
	struct perch_plan_leg *out)
{
	static const char *const halves[] = {"departure", "arrival"};
	int64_t slot_ms = (int64_t)read_uint(
		job, "slot, in ms", arg(job, "slot_ms"), 1, PLAN_NO_END);

	read_aircraft(job, map, out->aircraft);
	if (out->aircraft[0] == '\0')
		job_refuse(job, "aircraft: missing; the planner needs the "
				"aircraft's id");

	for (size_t i = 0; i < 2; i++) {
		const msgpack_object *place = map_find(map, halves[i]);
		struct perch_plan_slot *slot = &out->halves[i];

		COPY_TEXT(slot->port, job, place, "port", 1);
		COPY_TEXT(slot->pad, job, place, "pad", 0);
		slot->start = number_in(job, place, "start", PLAN_NO_END);
		slot->end = slot->start + slot_ms;
	}
}

static void read_flights(struct perch_job *job, struct perch_plan_request *out)
{
	msgpack_object_array given = {};
	size_t action_count = 0;

	for (unsigned i = 0; i <= PERCH_PLAN_REASSIGN; i++) {
		msgpack_object_array list = list_in(
			job, job->arguments, actions[i], PLAN_FLIGHTS_MAX);

		if (list.size > 0) {
			given = list;
			out->action = i;
			action_count++;
		}
	}
	if (action_count != 1)
		job_refuse(job, "give the flights in exactly one of book, "
				"delay, cancel and reassign");

	if (out->action == PERCH_PLAN_BOOK) {
		struct perch_plan_leg *legs =
			new_array(job, given.size, sizeof(*legs));

		for (; out->leg_count < given.size; out->leg_count++)
			read_leg(job, &given.ptr[out->leg_count],
				&legs[out->leg_count]);
		out->legs = legs;
		return;
	}

	struct perch_id *ids = new_array(job, given.size, sizeof(*ids));
	for (size_t i = 0; i < given.size; i++)
		ids[i] = read_id(job, "reservation", &given.ptr[i]);
	out->flights = ids;
	out->flight_count = given.size;
}

/* A limit has the names of op_reserve. */
static void read_limits(struct perch_job *job, struct perch_plan_request *out)
{
	msgpack_object_array list =
		list_in(job, job->arguments, "limits", PERCH_PLAN_LIMITS_MAX);
	struct perch_plan_price *limits =
		new_array(job, list.size, sizeof(*limits));

	for (size_t i = 0; i < list.size; i++) {
		const msgpack_object *map = &list.ptr[i];

		COPY_TEXT(limits[i].currency, job, map, "currency", 0);
		limits[i].amount = number_in(job, map, "price_max", PRICE_ANY);
		limits[i].hourly = number_in(job, map, "hourly_max", PRICE_ANY);
		limits[i].notice =
			number_in(job, map, "notice_max", PLAN_NO_END);
	}
	out->limits = limits;
	out->limit_count = list.size;
}

static struct perch_plan_request read_request(struct perch_job *job)
{
	struct perch_plan_request request = {};

	read_flights(job, &request);
	request.by_ms = signed_in(job, job->arguments, "by_ms");
	if ((request.action == PERCH_PLAN_DELAY) != (request.by_ms != 0) ||
		request.by_ms < -DELAY_MS_MAX || request.by_ms > DELAY_MS_MAX)
		job_refuse(job, "by: required for a delay, and not allowed "
				"otherwise; the limit is 12 hours");

	read_aircraft(job, job->arguments, request.aircraft);
	if ((request.action == PERCH_PLAN_REASSIGN) !=
		(request.aircraft[0] != '\0'))
		job_refuse(job, "aircraft: required for reassign, and not "
				"allowed otherwise");

	read_limits(job, &request);
	job->call.file = arg_path(job, "file");
	return request;
}

static void write_leg(struct json *json, const struct perch_plan_leg *leg)
{
	json_object(json, NULL);
	json_text(json, "aircraft", leg->aircraft);
	json_array(json, "halves");
	for (size_t i = 0; i < 2; i++) {
		const struct perch_plan_slot *slot = &leg->halves[i];

		json_object(json, NULL);
		json_text(json, "port", slot->port);
		json_text(json, "pad", slot->pad);
		json_number(json, "start", slot->start);
		json_number(json, "length_ms", slot->end - slot->start);
		json_end(json);
	}
	json_end(json);
	json_end(json);
}

/* Return the body for /api/v1/plan, or NULL if escapes make it too long. */
static const char *body_of(
	struct perch_job *job, const struct perch_plan_request *request)
{
	size_t size = (request->leg_count + request->flight_count + 1) *
		      ITEM_JSON_BYTES;
	struct json json = json_of(new_array(job, size, 1), size);
	struct perch_key wallet = perch_self(job->call.client);

	json_object(&json, NULL);
	json_hex(&json, "wallet", view_of(&wallet, sizeof(wallet)));
	json_text(&json, "action", actions[request->action]);
	json_number(&json, "by_ms", request->by_ms);
	json_text(&json, "aircraft", request->aircraft);
	json_bool(&json, "holds_nights", arg_flag(job, "holds_nights"));

	json_array(&json, "flights");
	for (size_t i = 0; i < request->leg_count; i++)
		write_leg(&json, &request->legs[i]);
	json_end(&json);

	json_array(&json, "selected");
	for (size_t i = 0; i < request->flight_count; i++) {
		json_object(&json, NULL);
		json_hex(&json, "reservation",
			view_of(&request->flights[i], ID_SIZE));
		json_end(&json);
	}
	json_end(&json);
	json_end(&json);
	return json_line(&json);
}

/* ---- the planner's answer ---- */

/* A wrong value in the answer is the planner's mistake, and not the program's.
 */
static bool blame_planner(struct perch_job *job)
{
	char cause[PERCH_ERROR_TEXT_SIZE];

	if (job_is_valid(job))
		return true;
	memcpy(cause, job->call.error.text, sizeof(cause));
	return call_fail(&job->call, PERCH_UNPROVED, "encoding",
		"the planner sent a malformed answer (%.200s), so nothing was "
		"signed; check that its address is that of perch-web",
		cause);
}

static void read_step(struct perch_job *job, const msgpack_object *map,
	struct perch_plan_step *out)
{
	static const char *const sides[] = {"before", "after"};

	out->kind = (unsigned)read_uint(
		job, "kind", map_find(map, "kind"), 1, UINT8_MAX);
	out->body = bytes_in(job, map, "body");
	for (size_t i = 0; i < 2; i++) {
		const msgpack_object *window = map_find(map, sides[i]);
		struct perch_plan_slot *slot = &out->windows[i];

		COPY_TEXT(slot->port, job, window, "port", window != NULL);
		slot->start = number_in(job, window, "start", PLAN_NO_END);
		slot->end = number_in(job, window, "end", PLAN_NO_END);
	}
}

static void read_steps(struct perch_job *job, const msgpack_object *answer,
	struct perch_plan *out)
{
	const msgpack_object *refusal = map_find(answer, "refusal");
	msgpack_object_array transactions =
		list_in(job, answer, "transactions", SIZE_MAX);
	size_t at = (size_t)number_in(job, refusal, "transaction", UINT16_MAX);

	out->transaction_count = transactions.size;
	if (refusal != NULL) {
		out->receipt = bytes_in(job, refusal, "receipt");
		out->refused_step =
			(size_t)number_in(job, refusal, "step", PERCH_OPS_MAX);
	}
	if (at >= transactions.size)
		return;

	msgpack_object_array list =
		list_in(job, &transactions.ptr[at], "steps", PERCH_OPS_MAX);
	struct perch_plan_step *steps =
		new_array(job, list.size, sizeof(*steps));
	for (size_t i = 0; i < list.size; i++)
		read_step(job, &list.ptr[i], &steps[i]);
	out->steps = steps;
	out->step_count = list.size;
}

static void read_costs(struct perch_job *job, const msgpack_object *answer,
	struct perch_plan *out)
{
	msgpack_object_array list =
		list_in(job, answer, "cost", PLAN_CURRENCIES_MAX);
	struct perch_plan_price *costs =
		new_array(job, list.size, sizeof(*costs));

	for (size_t i = 0; i < list.size; i++) {
		COPY_TEXT(costs[i].currency, job, &list.ptr[i], "currency", 0);
		costs[i].amount = signed_in(job, &list.ptr[i], "more");
	}
	out->costs = costs;
	out->cost_count = list.size;
}

struct notes {
	const char *obstacle_word, *obstacle_text; /* of the first; or NULL */
	const char **warnings;
	size_t warning_count;
};

static struct notes read_notes(
	struct perch_job *job, const msgpack_object *answer)
{
	msgpack_object_array list = list_in(job, answer, "notes", SIZE_MAX);
	struct notes notes = {
		.warnings = new_array(job, list.size, sizeof(char *))};

	for (size_t i = 0; i < list.size; i++) {
		const msgpack_object *note = &list.ptr[i];
		const char *level = text_in(job, note, "level", 1, SIZE_MAX),
			   *text = text_in(job, note, "text", 0, SIZE_MAX);

		if (strcmp(level, "warning") == 0)
			notes.warnings[notes.warning_count++] = text;
		if (strcmp(level, "obstacle") == 0 &&
			notes.obstacle_word == NULL) {
			notes.obstacle_word =
				text_in(job, note, "word", 1, PERCH_NAME_MAX);
			notes.obstacle_text = text;
		}
	}
	return notes;
}

static bool check_answer(struct perch_job *job,
	const struct perch_plan_request *request, struct notes *notes,
	struct perch_tx *tx)
{
	const msgpack_object *answer = arg(job, "answer");
	struct perch_plan plan = {};

	*notes = read_notes(job, answer);
	if (job_is_valid(job) && notes->obstacle_word != NULL)
		return call_fail(&job->call, PERCH_REFUSED,
			notes->obstacle_word, "%s", notes->obstacle_text);

	read_steps(job, answer, &plan);
	read_costs(job, answer, &plan);
	return blame_planner(job) &&
	       perch_check_plan(&job->call, request, &plan, tx);
}

/* ---- the result ---- */

static void put_half(struct perch_job *job, const char *aircraft, int64_t start,
	const struct perch_tx *tx, const struct perch_tx_status *status)
{
	struct perch_reservation made;

	for (size_t i = 0; i < tx->op_count; i++) {
		if (booking_of(&made, &status->wallet, tx->ops[i].kind,
			    view_of(tx->ops[i].body, tx->ops[i].size),
			    &status->ops[i]) &&
			made.start == start &&
			strcmp(made.aircraft, aircraft) == 0) {
			put_reservation(job, NULL, &made);
			return;
		}
	}
	put_nil(job, NULL);
}

static void put_flights(struct perch_job *job,
	const struct perch_plan_request *request, const struct perch_tx *tx,
	const struct perch_tx_status *status)
{
	put_list(job, "flights");
	for (size_t i = 0; i < request->leg_count; i++) {
		const struct perch_plan_leg *leg = &request->legs[i];

		put_list(job, NULL);
		for (size_t k = 0; k < 2; k++)
			put_half(job, leg->aircraft, leg->halves[k].start, tx,
				status);
		put_end(job);
	}
	put_end(job);
}

/* Sign and send a checked transaction. Return {flights, warnings}; each flight
 * is a list of its two halves. */
static bool transact(struct perch_job *job, const struct plan_call *self,
	const struct notes *notes, struct perch_tx *tx)
{
	struct perch_receipt receipt;

	tx->valid_until =
		self->valid_ms != 0 ? perch_now() + self->valid_ms : 0;
	if (!perch_transact(&job->call, tx, &receipt))
		return false;

	put_map(job, NULL, NULL);
	put_flights(job, &self->request, tx, &receipt.status);
	put_list(job, "warnings");
	for (size_t i = 0; i < notes->warning_count; i++)
		put_text(job, NULL, notes->warnings[i]);
	put_end(job);
	put_end(job);
	return true;
}

/* ---- requests over HTTP ---- */

/* Return a request with at most one header of its own. */
static bool put_request(struct perch_job *job, const struct plan_call *self,
	enum planner_route route, const char *header, const char *value)
{
	time_ms left_ms = self->deadline - clock_monotonic();

	put_map(job, NULL, NULL);
	put_text(job, "route", routes[route]);
	put_map(job, "headers", NULL);
	if (route == ROUTE_PLAN)
		put_text(job, "Content-Type", "application/json");
	if (header != NULL)
		put_text(job, header, value);
	put_end(job);
	if (route != ROUTE_CHALLENGE)
		put_text(job, "body", route == ROUTE_PLAN ? self->body : "");
	put_int(job, "left_ms", left_ms > 0 ? left_ms : 0);

	put_map(job, "state", NULL);
	put_uint(job, "route", route);
	put_int(job, "deadline", self->deadline);
	put_uint(job, "least", self->least);
	put_text(job, "token", self->token);
	put_uint(job, "has_signed_in", self->has_signed_in);
	put_uint(job, "is_second", self->is_second);
	put_end(job);
	put_end(job);
	return true;
}

static void read_state(struct perch_job *job, const msgpack_object *state,
	struct plan_call *out)
{
	out->route = (enum planner_route)number_in(
		job, state, "route", ROUTE_SESSION);
	out->deadline = number_in(job, state, "deadline", INT64_MAX);
	out->least = (uint64_t)number_in(job, state, "least", INT64_MAX);
	out->token = text_in(job, state, "token", 0, TOKEN_BYTES_MAX);
	out->has_signed_in = number_in(job, state, "has_signed_in", 1);
	out->is_second = number_in(job, state, "is_second", 1);
}

static bool ask_plan(struct perch_job *job, const struct plan_call *self)
{
	char bearer[sizeof("Bearer ") + TOKEN_BYTES_MAX];

	snprintf(bearer, sizeof(bearer), "Bearer %s", self->token);
	return put_request(job, self, ROUTE_PLAN,
		self->token[0] != '\0' ? "Authorization" : NULL, bearer);
}

/* Ask for a plan that is based on the newest block. A transaction in the file
 * needs no planner. */
static bool begin_plan(struct perch_job *job, struct plan_call *self)
{
	struct perch_tx tx;

	if (job->call.file != NULL && access(job->call.file, F_OK) == 0)
		return perch_recall_plan(&job->call, &self->request, &tx) &&
		       transact(job, self, &(struct notes){}, &tx);

	self->has_signed_in = false;
	return perch_read_height(&job->call, &self->least) &&
	       ask_plan(job, self);
}

/* Repeat the question after a pause, or fail because the planner does `what`,
 * such as "lacks block", with this number. */
static bool ask_again(struct perch_job *job, const struct plan_call *self,
	const char *what, uint64_t number)
{
	CALL_SCOPE(&job->call);

	if (clock_monotonic() + 2 * CALL_PAUSE_MS > self->deadline)
		return call_fail(&job->call, PERCH_NO_ANSWER, "behind",
			"the planner at %s %s %" PRIu64
			"; nothing was signed, so try again",
			arg_text(job, "url", SIZE_MAX), what, number);
	return call_pause(&job->call, CALL_PAUSE_MS) && ask_plan(job, self);
}

/* ---- responses over HTTP ---- */

static bool take_plan(struct perch_job *job, struct plan_call *self)
{
	const msgpack_object *as_of = map_find(arg(job, "answer"), "as_of");
	struct perch_error *error = &job->call.error;
	struct notes notes;
	struct perch_tx tx;

	if (map_find(as_of, "height") == NULL)
		job_refuse(job, "as_of: no height");
	uint64_t height = (uint64_t)number_in(job, as_of, "height", INT64_MAX);
	if (!blame_planner(job))
		return false;
	if (height < self->least)
		return ask_again(job, self, "lacks block", self->least);

	if (check_answer(job, &self->request, &notes, &tx))
		return transact(job, self, &notes, &tx);
	if (self->is_second || error->kind != PERCH_UNPROVED ||
		strcmp(error->code, "excess") != 0)
		return false;

	/* A block may have come between the plan and the proofs. */
	*error = (struct perch_error){};
	self->is_second = true;
	return begin_plan(job, self);
}

static bool take_challenge(struct perch_job *job, const struct plan_call *self)
{
	const char *challenge =
		text_in(job, arg(job, "answer"), "challenge", 1, SIZE_MAX);
	char proof[PERCH_SIGN_IN_SIZE];

	return blame_planner(job) &&
	       perch_sign_in(&job->call, challenge,
		       arg_text(job, "host", SIZE_MAX), proof) &&
	       put_request(job, self, ROUTE_SESSION, "X-Perch-Proof", proof);
}

static bool take_session(struct perch_job *job, struct plan_call *self)
{
	self->token =
		text_in(job, arg(job, "answer"), "token", 1, TOKEN_BYTES_MAX);
	for (const char *at = self->token; *at != '\0'; at++) {
		if (*at < '!' || *at > '~')
			job_refuse(job, "token: not valid in a header");
	}

	self->has_signed_in = true;
	return blame_planner(job) && ask_plan(job, self);
}

static bool take_failure(
	struct perch_job *job, const struct plan_call *self, uint64_t status)
{
	const msgpack_object *answer = arg(job, "answer");

	if (status == HTTP_UNAUTHORIZED && self->route == ROUTE_PLAN &&
		!self->has_signed_in)
		return put_request(job, self, ROUTE_CHALLENGE, NULL, NULL);
	/* The planner is busy, or a proxy does not reach it. */
	if (status == 429 || (status >= 502 && status <= 504))
		return ask_again(job, self, "answers with status", status);

	const char *code = text_in(job, answer, "error", 1, PERCH_NAME_MAX),
		   *text = text_in(job, answer, "text", 0, SIZE_MAX);
	return blame_planner(job) &&
	       call_fail(&job->call, PERCH_REFUSED, code,
		       "the planner at %s: %s", arg_text(job, "url", SIZE_MAX),
		       text);
}

/* ---- the calls ---- */

static bool run_plan(struct perch_job *job)
{
	const msgpack_object *valid = arg(job, "valid_ms"),
			     *state = arg(job, "state");
	uint64_t status = arg_uint(job, "status", UINT16_MAX);
	struct plan_call self = {
		.request = read_request(job),
		.deadline = clock_monotonic() + job->settings->timeout_ms,
		.token = arg_text(job, "token", TOKEN_BYTES_MAX),
	};

	self.valid_ms = (int64_t)read_uint(
		job, "valid, in ms", valid, valid != NULL, VALID_MS_MAX);
	if (state != NULL)
		read_state(job, state, &self);
	if (!job_connect_signer(job))
		return false;
	self.body = body_of(job, &self.request);
	if (self.body == NULL)
		return job_refuse(job, "a port or pad has no valid name");

	if (state == NULL)
		return begin_plan(job, &self);
	if (status != HTTP_OK)
		return take_failure(job, &self, status);
	if (self.route == ROUTE_CHALLENGE)
		return take_challenge(job, &self);
	return self.route == ROUTE_SESSION ? take_session(job, &self)
					   : take_plan(job, &self);
}

/* Return the fields of a plan's step, from its "name" and "body". */
static bool run_operation_of(struct perch_job *job)
{
	const char *name = arg_text(job, "name", SIZE_MAX);
	char rule_name[sizeof("op_") + PERCH_NAME_MAX];

	snprintf(rule_name, sizeof(rule_name), "op_%s", name);
	const struct schema_rule *rule = schema_find(rule_name);
	if (rule == NULL || !bounds_has_operation(rule->op))
		return job_refuse(job,
			"the operation '%.60s' is not allowed in a plan; do "
			"not sign this plan",
			name);

	struct perch_bytes body = bytes_in(job, job->arguments, "body");
	if (!job_is_valid(job) ||
		!schema_accepts(rule, view_of(body.data, body.size)))
		return job_refuse(job, "the step has no valid operation");
	put_fields(job, NULL, rule, view_of(body.data, body.size));
	return true;
}

const struct binding_call calls_plan[] = {
	{"plan", &client_type, LANE_ORDINARY, run_plan},
	{"operation_of", NULL, LANE_AT_ONCE, run_operation_of},
	{0},
};
