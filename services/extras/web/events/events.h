/* web/events/events.h -- from the monitor to the feeds. */
#ifndef PERCH_WEB_EVENTS_H
#define PERCH_WEB_EVENTS_H

#include "web/web.h"

void events_take(struct web *web, const struct perch_event *event);
/* Add what is new to the feeds, at most every 100 ms. True: their readers have
 * to be woken. */
bool events_flush(struct web *web);
time_ms events_timeout(const struct web *web);
/* Return for how many ms the nodes' messages may stay unread, because no reader
 * would get them sooner. */
time_ms events_pause(const struct web *web);
/* Write a block of the feed or of the archive as one JSON object. changes: how
 * it has changed reservations; NULL: unknown. */
const char *events_block(struct web *web, const struct perch_block *block,
	const struct transitions *changes);
/* Add the same fields to an open object. */
void events_describe_block(struct json *json, struct web *web,
	const struct perch_block *block, const struct transitions *changes);
/* Write the state of all nodes and the last happenings as server-sent events,
 * for a new reader. The caller frees the text. */
char *events_greeting(const struct web *web);

#endif
