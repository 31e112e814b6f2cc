/* contract/policy/enforce.h -- refuses an operation by a port's rules, and
 * writes the reason and the next free slots to its receipt.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_POLICY_ENFORCE_H
#define PERCH_CONTRACT_POLICY_ENFORCE_H

#include "contract/policy/booking_request.h"

/* Apply the port's rules. Refusal: PORT_RULE, with details in the context. They
 * have the next free slots, unless only a part of the window is checked or the
 * operation has displaced a reservation. */
enum refusal policy_enforce(
	struct op_context *context, const struct booking_request *request);
/* Refuse with PORT_RULE if a price has no value. */
enum refusal policy_check_prices(
	struct op_context *context, const struct booking_request *request);

#endif
