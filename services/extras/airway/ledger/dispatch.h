/* airway/ledger/dispatch.h -- run the handlers of requests. */
#ifndef PERCH_AIRWAY_DISPATCH_H
#define PERCH_AIRWAY_DISPATCH_H

#include "airway/airway.h"

/* Run the handler of a request whose turn has come. */
void dispatch_turn(struct airway_request *request);
/* Follow the ledger, and go on with the requests that wait for this event. */
void dispatch_event(struct airway *airway, const struct perch_event *event);
/* End the requests whose deadline is not after `now`. Return the next deadline.
 */
time_ms dispatch_expire(struct airway *airway, time_ms now);

#endif
