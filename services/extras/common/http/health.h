/* http/health.h -- the response to GET /healthz, for load balancers and people.
 *
 * A healthy service responds with 200 and {"status": "ok"}, and an unhealthy
 * one with 503 and its reasons. The service decides what is healthy.
 */
#ifndef PERCH_HTTP_HEALTH_H
#define PERCH_HTTP_HEALTH_H

#include "http/request.h"
#include "text/json.h"

/* Zeroed memory is a healthy service. */
struct http_health {
	enum { HEALTH_OK, HEALTH_WARNS, HEALTH_FAILS } state;
	struct json json;
	char buffer[8192];
};

/* Add a reason why the service is unhealthy: its name, its cause and fix. */
void http_health_fail(struct http_health *health, const char *name,
	const char *format, ...) __attribute__((format(printf, 3, 4)));
/* Add a warning. Only a healthy service shows its warnings. */
void http_health_warn(
	struct http_health *health, const char *name, const char *text);
void http_respond_health(
	struct http_request *request, struct http_health *health);

#endif
