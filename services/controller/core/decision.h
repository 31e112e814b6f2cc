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
/* Give, repeat and renew the orders that are justified. */
void core_give_orders(struct core *core, struct core_actions *out);
/* True if the reservation's aircraft has an order on the reservation's pad. */
bool core_is_ordered(
	const struct core *core, const struct core_reservation *reservation);
/* True if an emergency gets no order, because the interlock still keeps
 * too many other groups for its aircraft. */
bool core_holds_too_many(
	const struct core *core, const struct core_reservation *reservation);

#endif
