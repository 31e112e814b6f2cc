/* contract/booking/outage.h -- times without a block, and what they must not
 * cost.
 *
 * For shared/contract only; state.h has the functions for other folders.
 */
#ifndef PERCH_CONTRACT_BOOKING_OUTAGE_H
#define PERCH_CONTRACT_BOOKING_OUTAGE_H

#include "contract/state/layout.h"

/* Call this when a block begins, with the time of the block before. Notice an
 * outage, which may put off deadlines. */
void outage_begin(struct state *state, time_ms before);
/* True if the last outage could let a reservation expire, free of charge, if
 * its window had this end. */
bool outage_may_waive_fee(
	const struct state *state, const struct reservation *self, time_ms end);
/* True if an outage can still be taken back (`set_time`). Until then, the state
 * keeps the executed transactions that have expired, so that none of them can
 * take effect again afterwards. If they are too many, the outage stays. */
bool outage_keeps_executed(struct state *state);
/* Let the next block have an earlier time than the last one: `time`, or the
 * earliest one that is safe. False: that is not earlier. */
bool outage_take_back(struct state *state, time_ms time);

/* The snapshot's schema calls an outage a pause. */
void record_of_pause(const struct state *state, struct record_pause *out);
void state_add_outage(struct state *state, const struct record_pause *record);

#endif
