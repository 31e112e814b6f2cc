/* web/api/controllers.c -- whether a port's controller is alive and ready. */
#include "web/request.h"
#include "ports.h"

static const char *state_word(enum readiness_state state)
{
	if (state == READINESS_UNKNOWN)
		return "unknown";
	return state == READINESS_READY ? "alive" : "silent";
}

static void serve_controller(struct http_request *request)
{
	struct web *web = web_of(request);
	size_t port;

	if (!put_as_of(request, json_start()) ||
		!find_port(request, request->rest, &port))
		return;

	struct readiness_verdict verdict = readings_watch(
		&web->readings, web->replay.state, view_text(request->rest));
	struct json *json = json_start();

	json_text(json, "state", state_word(verdict.state));
	json_text(json, "readiness", readiness_name(verdict.state));
	json_bool(json, "standby", verdict.has_standby);
	json_bool(json, "second", verdict.has_second);
	web_answer(request, json);
}

const struct web_route routes_controllers[] = {
	{{"GET", "/api/v1/controllers/"}, serve_controller},
	{{0}},
};
