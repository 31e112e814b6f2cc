/* web/api/metrics.h -- numbers for Prometheus. */
#ifndef PERCH_WEB_METRICS_H
#define PERCH_WEB_METRICS_H

#include "web/web.h"

void metrics_take(struct web *web, const struct perch_event *event);

#endif
