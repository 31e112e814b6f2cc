/* airway/api/environment.h -- telemetry from the ports. */
#ifndef PERCH_AIRWAY_ENVIRONMENT_H
#define PERCH_AIRWAY_ENVIRONMENT_H

#include "airway/airway.h"

/* Read the telemetry that has arrived. */
void environment_take(struct airway *airway);

#endif
