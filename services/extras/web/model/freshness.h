/* web/model/freshness.h -- for how long the state has lacked final blocks. */
#ifndef PERCH_WEB_FRESHNESS_H
#define PERCH_WEB_FRESHNESS_H

#include "monitor/monitor.h"

enum {
	FRESH_S = 10,           /* an older state is unhealthy */
	FIRST_STATUS_MS = 2000, /* how long a new server waits for a node */
};

/* The state had all final blocks at the time `fresh_at`, 0: never. It has them
 * again when it reaches the height `wanted`. */
struct freshness {
	time_ms fresh_at, wanted_at;
	uint64_t wanted;
	time_ms informed_at; /* when the first nodes reported; 0: not yet */
	/* The last time when too few voters were up to make a block final. The
	 * running nodes may then have lacked blocks themselves. */
	time_ms without_quorum_at;
};

/* Call this after each event of the monitor. */
void freshness_update(
	struct freshness *freshness, const struct monitor *monitor);
/* Return the age of the state in seconds. INFINITY: there is no state yet. */
double freshness_age(
	const struct freshness *freshness, const struct monitor *monitor);
/* Return true if there is no state yet, or if the server is catching up: it
 * lacks final blocks after its start, after an outage of the network, or for
 * more than FRESH_S. The state then shows the past, and must not be served. */
bool freshness_is_behind(
	const struct freshness *freshness, const struct monitor *monitor);

#endif
