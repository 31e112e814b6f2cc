/* airway/api/reserve.h -- book a pad. */
#ifndef PERCH_AIRWAY_RESERVE_H
#define PERCH_AIRWAY_RESERVE_H

#include "airway/airway.h"

void serve_reserve(struct api_call *call);

#endif
