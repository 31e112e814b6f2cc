/* client/call.c -- see call.h. */
#include "client/call.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "client/conn.h"
#include "client/internal.h"
#include "clock/clock.h"
#include "po/po.h"

/* A node gets so long, plus its link's delay, before one more is asked. */
enum { HEDGE_MS = 250 };

/* ---- scopes ---- */

static void end_requests(struct perch *client, struct perch_turn *turn)
{
	for (unsigned i = 0; turn->open_requests > 0; i++) {
		if (client->requests[i].turn == turn)
			request_end(client, &client->requests[i]);
	}
}

/* A key that the nodes have rejected may be enrolled by now. */
static void greet_again(struct perch *client)
{
	for (size_t i = 0; i < client->conn_count; i++) {
		struct conn *conn = &client->conns[i];

		if (conn->state == PERCH_DOWN && conn->err == ERR_ROLE)
			conn_open(client, conn);
	}
}

void call_enter(struct perch_call *call, struct perch_turn *scope)
{
	if (call->turn != NULL)
		return;
	scope->call = call;
	call->turn = scope;
	call_renew(call);

	/* In a child of fork, a thread that does not exist may have the turn.
	 * The call needs none there, because it can only fail. */
	if (perch_is_inherited(call->client))
		return;
	turn_take(call->client, scope);
	call->client->calling = scope;
	greet_again(call->client);
}

void call_leave(struct perch_turn *scope)
{
	struct perch_call *call = scope->call;

	if (call == NULL)
		return;
	call->turn = NULL;
	if (perch_is_inherited(call->client))
		return;
	end_requests(call->client, scope);
	call->client->calling = NULL;
	turn_give_back(call->client, scope);
}

struct call_memory *call_memory(const struct perch_call *call)
{
	return &call->client->call_memory;
}

void call_note_height(struct perch_call *call, uint64_t height)
{
	_Atomic uint64_t *highest = &call_memory(call)->final_height;
	uint64_t known = *highest;

	while (height > known &&
		!atomic_compare_exchange_weak(highest, &known, height))
		continue;
}

/* ---- errors ---- */

bool call_fail(struct perch_call *call, enum perch_error_kind kind,
	const char *code, const char *format, ...)
{
	/* The arguments may point into the last error. */
	struct perch_error error = {.kind = kind, .operation = -1};
	va_list arguments;

	snprintf(error.code, sizeof(error.code), "%s", code);
	va_start(arguments);
	vsnprintf(error.text, sizeof(error.text), format, arguments);
	va_end(arguments);

	va_start(arguments);
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wformat-nonliteral"
	vsnprintf(error.text_ja, sizeof(error.text_ja), po_text(true, format),
		arguments);
#pragma GCC diagnostic pop
	va_end(arguments);

	call->error = error;
	return false;
}

static void fail_plainly(struct perch_call *call, enum perch_error_kind kind,
	const char *code, const char *text)
{
	call_fail(call, kind, code, "%s", text);
	snprintf(call->error.text_ja, sizeof(call->error.text_ja), "%s",
		po_text(true, text));
}

bool call_fail_with(struct perch_call *call, enum perch_err err)
{
	bool is_passing = err_again((enum err)err) != AGAIN_NEVER;

	fail_plainly(call, is_passing ? PERCH_NO_ANSWER : PERCH_INVALID,
		perch_err_name(err), perch_err_text(err));
	call->error.err = err;
	return false;
}

static enum perch_error_kind kind_of(
	const struct perch *client, const struct perch_event *event)
{
	enum err cause =
		err_from_name(view_text(event->failure->code), ERR_TIMEOUT);

	if (event->err == PERCH_ERR_CONFIG)
		return PERCH_INVALID;
	/* Every node has rejected the client's hello. */
	if (conn_is_rejection(client, cause))
		return PERCH_REFUSED;
	return event->err == PERCH_ERR_TIMEOUT ||
			       event->err == PERCH_ERR_UNREACHABLE ||
			       event->err == PERCH_ERR_BEHIND
		       ? PERCH_NO_ANSWER
		       : PERCH_REFUSED;
}

bool call_fail_as(struct perch_call *call, const struct perch_event *event)
{
	fail_plainly(call, kind_of(call->client, event), event->failure->code,
		event->failure->text);
	call->error.err = event->err;
	return false;
}

bool call_is_refused(const struct perch_call *call, const char *code)
{
	return call->error.kind == PERCH_REFUSED &&
	       strcmp(call->error.code, code) == 0;
}

bool call_may_go_on(struct perch_call *call)
{
	if (perch_is_inherited(call->client))
		return call_fail_with(call, PERCH_ERR_FORKED);
	return !turn_is_interrupted(call->turn) ||
	       call_fail(call, PERCH_INTERRUPTED, "interrupted",
		       N_("the call was interrupted"));
}

/* ---- time ---- */

void call_renew(struct perch_call *call)
{
	time_ms now = clock_monotonic();
	time_ms limit =
		call->timeout_ms > 0 ? call->timeout_ms : CALL_DEFAULT_MS;

	call->deadline = now + earliest(limit, INT64_MAX / 2);
}

time_ms call_limit(struct perch_call *call, time_ms limit_ms)
{
	time_ms former = call->deadline;

	call->deadline = earliest(former, clock_monotonic() + limit_ms);
	return former;
}

bool call_is_late(const struct perch_call *call)
{
	return clock_monotonic() >= call->deadline;
}

static bool await_event(struct perch_call *call, struct perch_event *event,
	time_ms until, bool takes_news)
{
	struct perch_turn *turn = call->turn;

	turn->until = until;
	turn->event = event;
	turn->takes_news = takes_news;
	if (turn_wait(call->client, turn))
		return true;

	*event = (struct perch_event){.type = PERCH_EVENT_NONE};
	(void)call_may_go_on(call);
	return false;
}

bool call_next(
	struct perch_call *call, struct perch_event *event, time_ms until)
{
	return await_event(call, event, until, false);
}

bool call_next_news(
	struct perch_call *call, struct perch_event *event, time_ms until)
{
	return await_event(call, event, until, true);
}

void call_wait_with(struct perch *client,
	bool (*next)(
		void *context, struct perch_event *event, int64_t timeout_ms),
	void *context)
{
	client->turns.next = next;
	client->turns.context = context;
}

bool call_pause(struct perch_call *call, time_ms pause_ms)
{
	time_ms until = clock_monotonic() + pause_ms;
	struct perch_event event;

	while (call_next(call, &event, until))
		continue;
	return !turn_is_interrupted(call->turn);
}

bool call_may_retry(struct perch_call *call)
{
	return call_may_go_on(call) &&
	       clock_monotonic() + CALL_PAUSE_MS < call->deadline &&
	       call_pause(call, CALL_PAUSE_MS);
}

/* ---- requests ---- */

/* A request, and its copies at other nodes. */
struct race {
	size_t count;
	uint64_t requests[PERCH_NODES_MAX];
	uint64_t slow_nodes; /* one bit each */
};

/* Ask one more node if the newest request is late. Return when to look again.
 */
static time_ms hedge(struct perch *client, struct race *race)
{
	struct request *last =
		request_find_number(client, race->requests[race->count - 1]);
	time_ms now = clock_monotonic();

	if (last == NULL || race->count >= client->net.node_count)
		return INT64_MAX;
	if (last->node < 0 || (size_t)last->node >= client->net.node_count)
		return now + HEDGE_MS;

	time_ms late_at = last->sent_at + HEDGE_MS +
			  2 * client->conns[last->node].round_trip;
	if (now < late_at)
		return late_at;

	struct request *copy;
	if (request_copy(client, &copy, last) != ERR_OK)
		return INT64_MAX;
	race->slow_nodes |= UINT64_C(1) << last->node;
	race->requests[race->count++] = copy->number;
	copy->tried = race->slow_nodes;
	(void)conns_next_after(client, copy->tried, true);
	conns_send(client, copy, now);
	return now + HEDGE_MS;
}

/* End the requests that have lost, and prefer other nodes than theirs. */
static void end_race(struct perch *client, const struct race *race)
{
	for (size_t i = 0; i < race->count; i++) {
		struct request *loser =
			request_find_number(client, race->requests[i]);

		if (loser == NULL)
			continue;
		if (loser->node >= 0 && loser->node < PERCH_NODES_MAX &&
			(race->slow_nodes >> loser->node & 1) != 0)
			conn_avoid(&client->conns[loser->node],
				clock_monotonic() + CLIENT_AVOID_MS);
		request_end(client, loser);
	}
}

static bool is_in_race(const struct race *race, uint64_t request)
{
	for (size_t i = 0; i < race->count; i++) {
		if (race->requests[i] == request)
			return true;
	}
	return false;
}

static bool await_answer(struct perch_call *call, enum perch_err err,
	const uint64_t *request, struct perch_event *event, bool hedges)
{
	*event = (struct perch_event){.type = PERCH_EVENT_NONE};
	if (err != PERCH_OK)
		return call_fail_with(call, err);

	struct perch *client = call->client;
	struct race race = {.count = 1, .requests = {*request}};
	bool has_answer = false;

	while (!has_answer && call_may_go_on(call))
		has_answer =
			call_next(call, event,
				hedges ? hedge(client, &race) : INT64_MAX) &&
			is_in_race(&race, event->request);
	end_race(client, &race);
	return has_answer &&
	       (event->failure == NULL || call_fail_as(call, event));
}

bool call_await(struct perch_call *call, enum perch_err err,
	const uint64_t *request, struct perch_event *event)
{
	return await_answer(call, err, request, event, false);
}

bool call_await_quickest(struct perch_call *call, enum perch_err err,
	const uint64_t *request, struct perch_event *event)
{
	return await_answer(call, err, request, event, true);
}
