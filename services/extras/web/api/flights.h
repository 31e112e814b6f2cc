/* web/api/flights.h -- one operator's reservations, live and recently ended. */
#ifndef PERCH_WEB_FLIGHTS_H
#define PERCH_WEB_FLIGHTS_H

#include "web/web.h"

/* Index the reservations of the present state. */
void flights_begin(struct web *web);
/* Follow the state, after monitor_event. If that has loaded a snapshot, the
 * index begins again. */
void flights_take(struct web *web, const struct perch_event *event);
/* Find the operator that has or had the key in `text`, which may be NULL: an
 * address outlives a key. `out` gets the party's number. Answer with an error
 * and return false if there is no such operator. */
bool flights_party(
	struct http_request *request, const char *text, uint32_t *out);
/* Find the reservation that the rest of the path names, or else answer with an
 * error. */
bool flights_find(
	struct http_request *request, struct id *id, struct flight_row *row);
/* Add the two parts of the answer for a pilot: the clocks with the age of the
 * state, and the reservation with all that concerns it. */
void flights_describe_times(struct json *json, struct web *web);
void flights_describe_facts(
	struct json *json, struct web *web, const struct flight_row *row);

#endif
