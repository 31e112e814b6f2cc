/* airway/api/metrics.c -- the HTTP server's numbers, for Prometheus. They name
 * no company, so they need no token.
 */
#include "http/metrics.h"
#include "airway/request.h"

static void serve_metrics(struct airway_request *request)
{
	http_respond_metrics(&request->http, NULL);
}

const struct airway_route airway_routes_metrics[] = {
	{{"GET", "/metrics"}, serve_metrics, FOR_ANYBODY,
		.ignores_alarms = true},
	{{0}},
};
