/* airway/api/health.c -- the health check.
 *
 * The service is healthy if it gets the ledger's newest state. The check needs
 * no token, so only a few checks ask the nodes at once. The others get the last
 * result.
 */
#include "http/health.h"
#include "airway/ledger/ledger.h"
#include "airway/request.h"

enum { ASKING_MAX = 4, RESULT_MS = 5000 };

static void serve_health(struct airway_request *request)
{
	struct airway *airway = request->airway;
	size_t asking = 0;

	for (const struct airway_request *at = airway_first_waiting(airway);
		at != NULL; at = airway_next_waiting(at))
		asking += airway_route_of(at)->serve == serve_health;

	if (request->is_fresh)
		airway->healthy_until = clock_monotonic() + RESULT_MS;
	else if (asking < ASKING_MAX && !ledger_is_fresh(request))
		return;

	if (clock_monotonic() >= airway->healthy_until)
		airway_refuse(request, HTTP_SERVICE_UNAVAILABLE,
			TEXT(request, "the ledger does not respond; see "
				      "perch-observer --status"));
	else if (airway_route_of(request)->has_health_format)
		http_respond_health(&request->http, &(struct http_health){0});
	else
		airway_answer(request, NULL);
}

const struct airway_route airway_routes_health[] = {
	{{"GET", "/healthz"}, serve_health, FOR_ANYBODY,
		.has_health_format = true},
	{{"GET", "/awshealth/check.html"}, serve_health, FOR_ANYBODY},
	{{0}},
};
