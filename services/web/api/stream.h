/* web/api/stream.h -- readers of the event stream. */
#ifndef PERCH_WEB_STREAM_H
#define PERCH_WEB_STREAM_H

#include "web/web.h"

void serve_events(struct exchange *exchange);
/* Let the readers continue: there are new messages. */
void streams_wake(struct web *web);

#endif
