/* contract/readiness/outage.h -- the voters' reports that a port is down.
 *
 * Heartbeats are in no block, and neither an operator nor a port can be trusted
 * to say whether a fee is due. So each voter puts its own view on the ledger.
 * The reports decide only about fees, never about a clearance.
 *
 * A report is one bit, at the voter's position. A change of the members shifts
 * the positions; each voter then finds its bit wrong, and reports again.
 */
#ifndef PERCH_CONTRACT_READINESS_OUTAGE_H
#define PERCH_CONTRACT_READINESS_OUTAGE_H

#include "contract/state.h"

enum {
	/* A restart of a controller or of a node is no outage. */
	OUTAGE_BEGINS_MS = 15 * 1000,
	/* A pilot needs time to notice that the port is back. */
	OUTAGE_ENDS_MS = 5 * 60 * 1000,
};

/* A voter's view of one port. All zeros: it has none yet. */
struct outage_view {
	bool is_down;
	time_ms since; /* monotonic, and above 0 */
};

/* Add the port's present readiness. True if the view has lasted long enough to
 * be reported. */
bool outage_view_update(
	struct outage_view *view, uint64_t readiness, time_ms now);
/* True if the ledger needs this report of this node. `port`: its position in
 * order of name. The outage of a port that has no price is not needed. */
bool outage_is_news(const struct state *state, size_t port,
	const struct key *node, bool is_down);

/* ---- for shared/contract only ---- */

/* Return a voter's bit in record_usage.outage, or 0 for another key. */
uint32_t outage_bit(const struct state *state, const struct key *node);
/* True if most voters report an outage of the port with this number. */
bool outage_is_confirmed(const struct state *state, uint32_t port);

#endif
