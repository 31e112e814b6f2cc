/* web/exports/downloads.h -- statements and flight logs, as the wallet prints
 * them. */
#ifndef PERCH_WEB_DOWNLOADS_H
#define PERCH_WEB_DOWNLOADS_H

#include "web/web.h"

void serve_statement(struct http_request *request);
void serve_flight_log(struct http_request *request);
/* Answer with the cause and the fix of a failed question to the evaluator. */
void refuse_evaluator_failure(
	struct http_request *request, const struct perch_event *event);
void downloads_take(struct web *web, const struct perch_event *event);
/* Ask an evaluator again that was behind. Call this every few ms while
 * downloads_are_busy. */
void downloads_work(struct web *web);
bool downloads_are_busy(const struct web *web);
/* Free the downloads that are not complete, before the server closes. */
void downloads_close(struct web *web);

#endif
