/* web/events/outlet.h -- server-sent events that are made for one reader.
 *
 * An event is made when the connection can take it, so a slow reader has no
 * queue here. Each event counts against the client's rate limits like the
 * request that it replaces.
 */
#ifndef PERCH_WEB_OUTLET_H
#define PERCH_WEB_OUTLET_H

#include "text/json.h"
#include "web/rates.h"

struct outlet {
	struct web_rates *rates;
	struct http_ticket ticket; /* names the client; it is never queued */
	char *text;                /* the present event, owned; or NULL */
	size_t size, sent;
};

/* True if the client's rate limits allow a step of this kind now. */
bool outlet_is_admitted(struct outlet *outlet, enum concurrency kind);
/* Charge the client for the time since `begun_us`, and for the present event.
 */
void outlet_charge(struct outlet *outlet, uint64_t begun_us);
/* Make an event of an object that is still open. There must be no other one. */
void outlet_set(struct outlet *outlet, const char *event, struct json *json);
/* Take the next bytes of the present event, if any. Return their number. */
int64_t outlet_read(struct outlet *outlet, char *out, size_t size);

#endif
