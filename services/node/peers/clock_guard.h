/* node/peers/clock_guard.h -- decides whether a block may get the time of this
 * node's clock.
 *
 * The ledger's time does not go back by itself. One block that was made while
 * the clock was nine hours ahead makes the ledger refuse every transaction for
 * nine hours. A clock can be wrong by that much for a few seconds after the
 * machine's start. The other nodes' clocks do not show it: the machines of one
 * site often start together.
 *
 * So a clock that is suddenly far ahead is unconfirmed until the kernel reports
 * that a time service has synchronised it. Some machines have no time service:
 * there, the clock counts as confirmed after CLOCK_WAIT_MS.
 */
#ifndef PERCH_NODE_PEERS_CLOCK_GUARD_H
#define PERCH_NODE_PEERS_CLOCK_GUARD_H

#include "base/view.h"

enum {
	CLOCK_JUMP_MS = 5000,           /* a smaller jump does no harm */
	CLOCK_REST_MS = 60 * 60 * 1000, /* normal pause between two blocks */
	CLOCK_WAIT_MS = 30000,
};

/* Why this node does not lead. */
enum clock_fault {
	CLOCK_RIGHT,
	CLOCK_DIFFERS, /* the other nodes have another time */
	CLOCK_UNCONFIRMED,
};

/* All zeros: the first reading needs no proof. */
struct clock_guard {
	/* Highest difference between the wall clock and the time since the
	 * machine's start that needs no proof; 0: any. */
	time_ms difference_max;
	time_ms since; /* since when the clock is unconfirmed; 0: it is not */
};

/* Begin with a ledger whose last block has this time. `uptime`: now. */
void clock_guard_start(
	struct clock_guard *guard, time_ms block_time, time_ms uptime);
/* Return true if a block may get the time `wall`. Call this for each reading of
 * the clock from which a block could get its time. */
bool clock_guard_confirms(struct clock_guard *guard, time_ms uptime,
	time_ms wall, bool (*is_synchronised)(void));

#endif
