/* service/download_pace.h -- when the sender of a snapshot is too slow.
 *
 * A faulty node could send a snapshot so slowly that it never ends, and no
 * request times out. So the sender must keep an even pace at which all bytes
 * take a given time. The pace is a share of the total, so a false total gains
 * no time. Nodes and clients apply the same rule.
 */
#ifndef PERCH_SERVICE_DOWNLOAD_PACE_H
#define PERCH_SERVICE_DOWNLOAD_PACE_H

#include <stdbool.h>

#include "base/view.h"

enum {
	DOWNLOAD_PACE_MS = 120000, /* time for all bytes */
	DOWNLOAD_LATE_MS = 30000,  /* a sender may be so far behind that pace */
};

/* Return the time for all bytes, after `late_senders` were too slow. The
 * receiver's own link may be the cause, so the time doubles with each of them,
 * up to 34 hours. */
time_ms download_pace_ms(unsigned late_senders);
/* True if `got` of `total` bytes are too few after `elapsed_ms`. The total is
 * at most 2^32, and may be 0 while nothing has arrived. */
bool download_pace_is_late(
	time_ms pace_ms, uint64_t got, uint64_t total, time_ms elapsed_ms);

#endif
