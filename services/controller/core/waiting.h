/* controller/core/waiting.h -- the one rule for an aircraft that waits in the
 * air: if it cannot land as things are, it gets the best slot that there is.
 *
 * The cause does not matter: a pad that is closed, stopped, broken or taken, a
 * busy approach, the weather, or a window that is early, over or lost. The new
 * slot is an offer. The pilot accepts it with a request for a clearance.
 */
#ifndef PERCH_CONTROLLER_CORE_WAITING_H
#define PERCH_CONTROLLER_CORE_WAITING_H

#include "core.h"

/* Apply the rule to one reservation. */
void core_serve_waiting(struct core *core, struct core_reservation *reservation,
	struct core_actions *out);
/* Move a cleared landing whose approach the device has seen broken off. */
void core_serve_broken_off(
	struct core *core, size_t pad, struct core_actions *out);
#endif
