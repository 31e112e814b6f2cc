/* web/shares.h -- lets requests take turns, so that no client keeps others out.
 *
 * The time of each route is measured, and charged to the client (accounts.h).
 * A request waits in a queue if its client has used up its share. The client
 * that owes the least leaves the queue first.
 */
#ifndef PERCH_WEB_SHARES_H
#define PERCH_WEB_SHARES_H

#include "web.h"

/* Call the request's route, now or when its turn has come. */
void shares_serve(struct exchange *exchange);
/* Take a place until the request is answered. A route calls this before it
 * starts work for which it calls http_wait. False: the route must return at
 * once. The request is refused, or else the route is called again later. */
MUST_CHECK bool shares_take(struct exchange *exchange, enum place_kind place);
/* Charge the time since `began_us` (clock_monotonic_us). This is for work that
 * is done for a request outside of its route. */
void shares_charge(struct exchange *exchange, uint64_t began_us);

/* Serve the queued requests whose turn has come. */
void shares_work(struct web *web);
/* Return after how many ms shares_work has to be called at the latest. */
time_ms shares_timeout(const struct web *web);
/* Refuse all queued requests. */
void shares_close(struct web *web);

#endif
