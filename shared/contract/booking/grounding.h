/* contract/booking/grounding.h -- a take-off that did not take place.
 *
 * For shared/contract only. From its clearance on, an aircraft may be in the
 * air. Only its port's measurement makes the flight an ordinary reservation
 * again, which can be cancelled and displaced.
 */
#ifndef PERCH_CONTRACT_BOOKING_GROUNDING_H
#define PERCH_CONTRACT_BOOKING_GROUNDING_H

#include "contract/booking/fact.h"

/* Put the flight of the fact's take-off on the ground again. That is
 * unreported, and no longer cleared. Returns the take-off's new state. */
enum reservation_state grounding_apply(
	struct op_context *context, const struct fact *fact);

#endif
