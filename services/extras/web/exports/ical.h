/* web/exports/ical.h -- writes the lines of an iCalendar file (RFC 5545). */
#ifndef PERCH_WEB_ICAL_H
#define PERCH_WEB_ICAL_H

#include <stdio.h>

#include "base/view.h"

/* Write a property of the type TEXT (3.3.11). `text` is UTF-8. Control
 * characters other than a line feed become spaces. A line is folded after 75
 * octets at most, and never inside a character or an escape (3.1). */
void ical_text(FILE *out, const char *name, const char *text);
/* Write a property of the type DATE-TIME, in UTC (3.3.5). It has only seconds,
 * so the time is rounded down. */
void ical_time(FILE *out, const char *name, time_ms time);

#endif
