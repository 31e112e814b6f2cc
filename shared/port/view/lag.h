/* port/view/lag.h -- how old the controller's timetable is.
 *
 * At a busy port, new blocks come while the timetable is read, and the
 * evaluator may always be a few blocks behind. So a timetable is as old as a
 * request whose newest known block it includes.
 */
#ifndef PERCH_PORT_VIEW_LAG_H
#define PERCH_PORT_VIEW_LAG_H

#include <stdint.h>

struct lag_request {
	int64_t at;      /* monotonic, ms */
	uint64_t height; /* the newest final block that was known then */
};

struct lag {
	int64_t since; /* the timetable has all changes known before this */
	struct lag_request last;
	struct lag_request goal; /* kept until an answer has its height */
};

/* Process the answer to the request `last`: a timetable of this height. */
void lag_on_timetable(struct lag *lag, uint64_t height);

#endif
