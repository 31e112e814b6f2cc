/* web/api/metrics.h -- answers for Prometheus and load balancers. */
#ifndef PERCH_WEB_METRICS_H
#define PERCH_WEB_METRICS_H

#include "web/web.h"

void metrics_take(struct web *web, const struct perch_event *event);
/* Count an answer by its status code. */
void metrics_answer(struct web *web, unsigned status);
void serve_metrics(struct exchange *exchange);
void serve_health(struct exchange *exchange);

#endif
