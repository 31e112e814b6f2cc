/* web/api/controllers.h -- whether a port's controller is alive. */
#ifndef PERCH_WEB_CONTROLLERS_H
#define PERCH_WEB_CONTROLLERS_H

#include "web/web.h"

/* Continue the request that waits for this event, if there is one. */
void controllers_take(struct web *web, const struct perch_event *event);

#endif
