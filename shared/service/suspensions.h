/* service/suspensions.h -- decides whether a suspended party may still read.
 *
 * A closed network locks out all keys of a suspended party. But a pilot needs
 * the ledger to bring an aircraft down. So an operator reads on while it has a
 * flight, and then long enough to see the landing.
 *
 * A port is never locked out. An emergency can name its pads at any time, so
 * the stops and reports of its staff must already be on the ledger.
 */
#ifndef PERCH_SERVICE_SUSPENSIONS_H
#define PERCH_SERVICE_SUSPENSIONS_H

#include "bus/key_map.h"
#include "contract/suspension.h"

enum {
	/* The search for a party's flights is slow, so it is this rare. */
	SUSPENSION_SEARCH_MS = 2000,
	SUSPENSION_GRACE_MS = 10000, /* after a search has found a flight */
	/* Go-arounds can keep a flight on the ledger for ever. */
	SUSPENSION_FLIGHT_MS = 6 * 3600 * 1000,
};

/* The last search for each suspended party. All zeros: there was none. */
struct suspensions {
	struct key_map searches;
};

/* Cause and fix, for a key that is locked out. */
extern const char SUSPENSION_TEXT[];

/* True if the party that has or had this key is locked out at the wall clock
 * `now`. The key of a present node never is: a node has all blocks anyway. */
bool suspensions_lock_out(struct suspensions *suspensions,
	const struct state *state, const struct key *key, time_ms now);
void suspensions_free(struct suspensions *suspensions);

#endif
