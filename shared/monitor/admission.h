/* monitor/admission.h -- notice that the nodes refuse a service's own key. */
#ifndef PERCH_MONITOR_ADMISSION_H
#define PERCH_MONITOR_ADMISSION_H

#include <perch/client.h>

/* True if a node refuses the key, and none has accepted it. */
bool admission_is_refused(const struct perch *client);
/* Call this with each event. It logs a warning when the refusals begin. */
void admission_log(const struct perch *client, const struct perch_event *event);

#endif
