/* airway/api/change.h -- change and cancel reservations. */
#ifndef PERCH_AIRWAY_CHANGE_H
#define PERCH_AIRWAY_CHANGE_H

#include "airway/airway.h"

void serve_cancel(struct airway_request *request);

#endif
