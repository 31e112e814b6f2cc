/* port/core/decision.h -- says what each pad may do now. All else is
 * `stop`.
 *
 * No other file gives or withdraws an order. An order follows from the pad's
 * lock in the timetable, the measurements and the time, and must be justified
 * again in every step. It does not matter which key has set the lock.
 */
#ifndef PERCH_PORT_CORE_DECISION_H
#define PERCH_PORT_CORE_DECISION_H

#include "core.h"

/* True if the pad's order is still justified. */
bool core_may_go_on(const struct core *core, size_t pad);
/* Withdraw each order that is no longer justified. */
void core_stop_orders(struct core *core, struct core_actions *out);
/* Give and repeat the orders that are justified. */
void core_give_orders(struct core *core, struct core_actions *out);

#endif
