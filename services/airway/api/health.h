/* airway/api/health.h -- the health check. */
#ifndef PERCH_AIRWAY_HEALTH_H
#define PERCH_AIRWAY_HEALTH_H

#include "airway/airway.h"

void serve_health(struct api_call *call);

#endif
