/* web/api/flights.h -- one operator's reservations, live and recently ended. */
#ifndef PERCH_WEB_FLIGHTS_H
#define PERCH_WEB_FLIGHTS_H

#include "web/web.h"

/* Index the reservations of the present state. */
void flights_begin(struct web *web);
/* Follow the state, after monitor_event. If that has loaded a snapshot, the
 * index begins again. */
void flights_take(struct web *web, const struct perch_event *event);
/* Read the parameter `operator`. Answer with an error and return false if it is
 * not the key of an operator. */
bool flights_operator(struct http_request *request, struct key *out);

#endif
