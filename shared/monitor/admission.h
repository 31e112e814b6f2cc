/* monitor/admission.h -- notice that the nodes refuse a service's own key. */
#ifndef PERCH_MONITOR_ADMISSION_H
#define PERCH_MONITOR_ADMISSION_H

#include "client/admitted.h"

/* Call this with each event. It logs a warning when the refusals begin. */
void admission_log(const struct perch *client, const struct perch_event *event);

#endif
