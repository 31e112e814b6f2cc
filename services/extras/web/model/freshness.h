/* web/model/freshness.h -- for how long the state has lacked final blocks. */
#ifndef PERCH_WEB_FRESHNESS_H
#define PERCH_WEB_FRESHNESS_H

#include "monitor/monitor.h"

enum { FRESH_S = 10 }; /* an older state is unhealthy */

/* The state had all final blocks at the time `fresh_at`, 0: never. It has them
 * again when it reaches the height `wanted`. */
struct freshness {
	time_ms fresh_at, wanted_at;
	uint64_t wanted;
};

/* Call this after each event of the monitor. */
void freshness_update(
	struct freshness *freshness, const struct monitor *monitor);
/* Return the age of the state in seconds. INFINITY: there is no state yet. */
double freshness_age(
	const struct freshness *freshness, const struct monitor *monitor);

#endif
