/* contract/booking/tolerance.h -- applies a port's new no_show to its
 * reservations.
 *
 * For shared/contract only. A port can have more deadlines than a block can
 * move. So the new value reaches them in order of start: the first ones at
 * once, and the others in the next blocks, which follow each other at once.
 * Until then, a reservation keeps the former value (port_no_show).
 */
#ifndef PERCH_CONTRACT_BOOKING_TOLERANCE_H
#define PERCH_CONTRACT_BOOKING_TOLERANCE_H

#include "contract/state/layout.h"

enum { TOLERANCE_STEP_MAX = 1024 }; /* reservations that one step reaches */

/* Take the first step, after a port's no_show has changed from `former`. False:
 * an earlier change is still under way; roll the state back. */
bool tolerance_change(struct state *state, uint32_t port, time_ms former);
/* Take the next step, if a change is under way. */
void tolerance_step(struct state *state);

void record_of_tolerance(
	const struct state *state, struct record_tolerance *out);
/* Load the record of a snapshot, before its reservations. ERR_ENCODING: the
 * contract never makes it. */
MUST_CHECK enum err state_add_tolerance(
	struct state *state, const struct record_tolerance *record);

#endif
