/* contract/booking/pause.h -- times without a block, and what they must not
 * cost.
 *
 * For shared/contract only; state.h has the functions for other folders.
 */
#ifndef PERCH_CONTRACT_BOOKING_PAUSE_H
#define PERCH_CONTRACT_BOOKING_PAUSE_H

#include "contract/state/layout.h"

/* Call this when a block begins, with the time of the block before. Notice a
 * pause, which may put off deadlines. */
void pause_begin(struct state *state, time_ms before);
/* True if the last pause could let a reservation expire, free of charge, if its
 * window had this end. */
bool pause_may_excuse(
	const struct state *state, const struct reservation *self, time_ms end);
/* True if a pause can still be taken back (`set_time`). Until then, the state
 * keeps the executed transactions that have expired, so that none of them can
 * take effect again afterwards. If they are too many, the pause stays. */
bool pause_keeps_executed(struct state *state);
/* Let the next block have an earlier time than the last one: `time`, or the
 * earliest one that is safe. False: that is not earlier. */
bool pause_take_back(struct state *state, time_ms time);

void record_of_pause(const struct state *state, struct record_pause *out);
void state_add_pause(struct state *state, const struct record_pause *record);

#endif
