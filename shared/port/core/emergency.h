/* port/core/emergency.h -- the rules for a request that goes first.
 *
 * clear.c answers an emergency like any other request. This file says who waits
 * for it. It follows the ledger's rules (contract/booking/emergency.h), so that
 * no `clear` is sent only to be refused.
 */
#ifndef PERCH_PORT_CORE_EMERGENCY_H
#define PERCH_PORT_CORE_EMERGENCY_H

#include "core.h"

/* Return 2 for an emergency that a port has seen leave, 1 for another one, and
 * 0 for an ordinary reservation. */
int core_urgency(
	const struct core *core, const struct core_reservation *reservation);
/* True if this movement must wait for an emergency in its pad group. */
bool core_waits_for_emergency(
	const struct core *core, const struct core_reservation *self);
/* Return why this emergency gets no further pad group, or OBSTACLE_NONE. */
enum core_obstacle core_emergency_obstacle(
	const struct core *core, const struct core_reservation *emergency);
/* End an emergency whose aircraft stands on a pad of this port, so that nobody
 * waits for it. The flight keeps its landing. */
void core_end_grounded_emergency(struct core *core,
	struct core_reservation *reservation, struct core_actions *out);

#endif
