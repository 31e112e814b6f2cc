/* controller/core/guard.h -- stops movements on pads that are not safe. */
#ifndef PERCH_CONTROLLER_CORE_GUARD_H
#define PERCH_CONTROLLER_CORE_GUARD_H

#include "core.h"

/* Revoke clearances, abort movements and report a pad that is not safe. */
void core_guard(struct core *core, size_t pad, struct core_actions *out);

#endif
