/* web/model/majority.h -- how long ago perch-web surely had the newest ledger.
 *
 * A server that is cut off gets no blocks, as on a quiet network, and would
 * miss the revocation of a clearance. So while somebody needs to know, it lets
 * a majority of the nodes confirm their final height. All clients share these
 * questions.
 *
 * Nodes that were restored from a backup confirm nothing until the server has
 * their ledger. It notices that only with their first new block.
 */
#ifndef PERCH_WEB_MAJORITY_H
#define PERCH_WEB_MAJORITY_H

#include "monitor/monitor.h"

/* Zeros: nothing is confirmed. Times are monotonic. */
struct majority {
	uint64_t request; /* the open question; 0: none */
	time_ms asked_at;
	bool has_answer; /* the state has yet to reach `height` */
	uint64_t height;
	uint64_t confirmed_height; /* the last answer that the state reached */
	/* The state has all blocks that were final at this time; 0: never. */
	time_ms confirmed_at;
};

/* Return the ms since the state had all final blocks, or -1 if that is not
 * known. Ask the nodes again if the last question is some time ago. */
time_ms majority_age(struct majority *majority, const struct monitor *monitor);
/* Call this for each event, after monitor_event. */
void majority_take(struct majority *majority, const struct monitor *monitor,
	const struct perch_event *event);

#endif
