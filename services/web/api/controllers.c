/* web/api/controllers.c -- whether a port's controller is alive and ready.
 *
 * A controller of release 1.1 sends its heartbeats only to the evaluator that
 * it uses. So if the nodes have none, a request asks one evaluator after the
 * other, until one has a fresh heartbeat.
 * It skips those that have failed their probe: each would cost a timeout.
 */
#include "controllers.h"

#include "client/host.h"
#include "web/request.h"
#include "ports.h"

enum { SILENT_MS = 3 * PERCH_HEARTBEAT_MS };

static struct readiness_verdict verdict_of(const struct http_request *request)
{
	struct web *web = web_of(request);

	return readings_watch(
		&web->readings, web->replay.state, view_text(request->rest));
}

/* `state`: the evaluators' word, which counts if the nodes have none. */
static void answer(struct http_request *request, const char *state)
{
	struct readiness_verdict verdict = verdict_of(request);
	struct json *json = json_start();

	if (verdict.state != READINESS_UNKNOWN)
		state = verdict.state == READINESS_READY ? "alive" : "silent";
	json_text(json, "state", state);
	json_text(json, "readiness", readiness_name(verdict.state));
	json_bool(json, "standby", verdict.has_standby);
	json_bool(json, "second", verdict.has_second);
	web_answer(request, json);
}

/* Ask the next evaluator from `first` on. False: none is left, and the request
 * is answered. */
static bool ask_next(struct http_request *request, unsigned first)
{
	struct web_request *self = web_request_of(request);
	struct web *web = web_of(request);
	size_t count = perch_evaluator_count(web->monitor.client);

	for (unsigned i = first; i < count; i++) {
		self->evaluator = i;
		if (web->probes[i].is_current &&
			perch_ask_heartbeat(web->monitor.client, i,
				request->rest, false,
				&self->ledger_request) == PERCH_OK)
			return true;
	}
	answer(request, count > 0 && self->silent_count == count ? "silent"
								 : "unknown");
	return false;
}

static void serve_controller(struct http_request *request)
{
	size_t port;

	if (!put_as_of(request, json_start()) ||
		!find_port(request, request->rest, &port))
		return;
	if (verdict_of(request).state != READINESS_UNKNOWN)
		answer(request, "unknown");
	else if (web_acquire(request, CONCURRENCY_QUESTION) &&
		 ask_next(request, 0))
		http_wait(request);
}

void controllers_take(struct web *web, const struct perch_event *event)
{
	struct http_request *request =
		event->request == 0 ? NULL : web_waiting(web, event->request);

	if (request == NULL ||
		((const struct web_route *)request->route)->serve !=
			serve_controller)
		return;

	struct web_request *self = web_request_of(request);
	bool is_answer = event->type == PERCH_EVENT_HEARTBEAT;
	bool is_silent = is_answer && event->heartbeat->age > SILENT_MS;

	self->silent_count += is_silent;
	if (is_answer && !is_silent && event->heartbeat->received)
		answer(request, "alive");
	else
		(void)ask_next(request, self->evaluator + 1);
}

const struct web_route routes_controllers[] = {
	{{"GET", "/api/v1/controllers/"}, serve_controller},
	{{0}},
};
