/* web/model/emergency_ahead.h -- another aircraft's emergency on the pad where
 * a flight is to land.
 *
 * An emergency takes a pad without changing the reservations there, so a
 * flight's own rows do not show it. The result warns a pilot. It permits and
 * refuses nothing: contract/booking/emergency.h has the ledger's rules.
 */
#ifndef PERCH_WEB_EMERGENCY_AHEAD_H
#define PERCH_WEB_EMERGENCY_AHEAD_H

#include "contract/state.h"

struct emergency_ahead {
	struct view pad; /* of the flight's landing; borrowed from the state */
	bool has_landed; /* the other aircraft stands on that pad */
	bool overlaps;   /* the landing is due before the emergency ends */
};

/* `leg`: a live half of the flight. Return false if nothing is in its way. */
bool emergency_ahead_find(const struct state *state, const struct id *leg,
	time_ms now, struct emergency_ahead *out);

#endif
