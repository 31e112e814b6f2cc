/* controller/io/crashes.h -- lets a controller in a crash loop give way to its
 * standby.
 *
 * Each new process renews the lease of the one before, so the lease never ends.
 * After several crashes in a row, the controller therefore pauses its
 * heartbeats. The standby may be dead, or crash too. So there is one pause in
 * DUTY_SWAP_MS at most, and further crashes do not prolong it.
 */
#ifndef PERCH_CONTROLLER_IO_CRASHES_H
#define PERCH_CONTROLLER_IO_CRASHES_H

#include "port/duty/duty.h"
#include "disk/directory.h"

enum {
	CRASHES_IN_LOOP = 3,
	CRASHES_APART_MS = 30000, /* starts further apart are no loop */
	CRASHES_PAUSE_MS = LEASE_MS + LEASE_HEARTBEAT_MS,
};

/* Count a start at `now`, ms UTC. Return how long this process must send no
 * heartbeat, from 0 to CRASHES_PAUSE_MS. */
time_ms crashes_count_start(const struct directory *directory, time_ms now);
/* Call this before an orderly exit. */
void crashes_forget(const struct directory *directory);

#endif
