/* http/metrics.h -- the response to GET /metrics, for Prometheus. */
#ifndef PERCH_HTTP_METRICS_H
#define PERCH_HTTP_METRICS_H

#include <stdio.h>

#include "http/request.h"

/* Respond with the service's own metrics, which `put_own` writes if it is not
 * NULL, and then the server's: NAME_answers_total, NAME_connections and, if the
 * service has streams, NAME_event_readers. */
void http_respond_metrics(struct http_request *request,
	void (*put_own)(FILE *out, void *context));

#endif
