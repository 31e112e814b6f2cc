/* web/api/flight_stream.h -- one reservation, pushed to its pilot. */
#ifndef PERCH_WEB_FLIGHT_STREAM_H
#define PERCH_WEB_FLIGHT_STREAM_H

#include "web/web.h"

/* Call this for each event, after flights_take. */
void flight_stream_take(struct web *web, const struct perch_event *event);
/* Let the nodes confirm the state while there are readers. Call this at least
 * ten times a second then. */
void flight_stream_work(struct web *web);

#endif
