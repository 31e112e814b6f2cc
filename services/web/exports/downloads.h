/* web/exports/downloads.h -- statements and flight logs, as the wallet prints
 * them. */
#ifndef PERCH_WEB_DOWNLOADS_H
#define PERCH_WEB_DOWNLOADS_H

#include "web/web.h"

void serve_statement(struct exchange *exchange);
void serve_flight_log(struct exchange *exchange);
void downloads_take(struct web *web, const struct perch_event *event);
/* Ask an evaluator again that was behind. Call this every few ms while
 * downloads_are_busy. */
void downloads_work(struct web *web);
bool downloads_are_busy(const struct web *web);
/* Refuse all downloads that are not complete. */
void downloads_close(struct web *web);

#endif
