/* port/core/halt.h -- lets an operation end an order before the next
 * timetable has come.
 *
 * This keeps a stop fast while the evaluator is slow. The operation counts only
 * until a timetable has its block. No operation permits anything, so one that
 * is missing, late or repeated does no harm.
 */
#ifndef PERCH_PORT_CORE_HALT_H
#define PERCH_PORT_CORE_HALT_H

#include "core.h"

/* Process the event CORE_OP. */
void core_on_op(struct core *core, const struct core_event *event);

#endif
