/* controller/core/decision.h -- says what each pad may do now. All else is
 * `stop`.
 *
 * No other file gives or withdraws an order. An order belongs to one pad, lasts
 * no longer than a clearance, and must be justified again in every step.
 */
#ifndef PERCH_CONTROLLER_CORE_DECISION_H
#define PERCH_CONTROLLER_CORE_DECISION_H

#include "core.h"

/* Withdraw each order that is no longer justified. */
void core_stop_orders(struct core *core, struct core_actions *out);
/* Give, repeat and renew the orders that are justified. Report why a contingent
 * landing in the air has none. */
void core_give_orders(struct core *core, struct core_actions *out);

#endif
