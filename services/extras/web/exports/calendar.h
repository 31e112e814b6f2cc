/* web/exports/calendar.h -- an operator's reservations, as a feed for
 * calendars. */
#ifndef PERCH_WEB_CALENDAR_H
#define PERCH_WEB_CALENDAR_H

#include "web/web.h"

void serve_calendar(struct http_request *request);

#endif
