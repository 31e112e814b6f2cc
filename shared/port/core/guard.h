/* port/core/guard.h -- withdraws clearances on pads that are not safe. */
#ifndef PERCH_PORT_CORE_GUARD_H
#define PERCH_PORT_CORE_GUARD_H

#include "core.h"

/* True if nothing that the pad's device has shown speaks against going on with
 * this movement. */
bool core_is_safe(const struct core *core,
	const struct core_reservation *reservation, bool is_arrival);
/* Revoke the clearance on a pad that is not safe, and report the pad. */
void core_guard(struct core *core, size_t pad, struct core_actions *out);

#endif
