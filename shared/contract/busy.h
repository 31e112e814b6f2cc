/* contract/busy.h -- ask whether an aircraft has time for another leg. */
#ifndef PERCH_CONTRACT_BUSY_H
#define PERCH_CONTRACT_BUSY_H

#include "contract/contract.h"

struct wanted_leg {
	struct view aircraft; /* empty: none, which is never busy */
	struct key operator_key;
	bool is_flight;    /* false: a single slot */
	time_ms length_ms; /* from the first start to the last end */
};

/* Return until when other legs keep the aircraft from a leg that begins at
 * `start`, or 0. The answer is that of protocol version 2, also before it. */
time_ms contract_busy_until(
	const struct state *state, const struct wanted_leg *leg, time_ms start);

#endif
