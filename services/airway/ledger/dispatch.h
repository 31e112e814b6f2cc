/* airway/ledger/dispatch.h -- run the handlers of calls. */
#ifndef PERCH_AIRWAY_DISPATCH_H
#define PERCH_AIRWAY_DISPATCH_H

#include "airway/airway.h"

/* Run the call's handler. */
void dispatch_call(struct api_call *call);
/* Go on with a call that has waited for the ledger, and then for its turn. */
void dispatch_resume(struct api_call *call);
/* Follow the ledger, and go on with the calls that wait for this event. */
void dispatch_event(struct airway *airway, const struct perch_event *event);
/* End the calls whose deadline is not after `now`. Return the next deadline. */
time_ms dispatch_expire(struct airway *airway, time_ms now);

#endif
