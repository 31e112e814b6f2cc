/* contract/booking/early.h -- lets a window begin earlier, for an aircraft that
 * is ahead of its plan.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_BOOKING_EARLY_H
#define PERCH_CONTRACT_BOOKING_EARLY_H

#include "contract/state/layout.h"

/* Give a confirmed reservation of the signer the window [start, end) on its
 * pad. No lead time applies, and nobody is displaced. False, and nothing has
 * changed: it is longer than a day, or the pad, the aircraft's other legs,
 * the quota or a rule of the port do not permit it. */
bool early_begin(
	struct op_context *context, uint32_t index, time_ms start, time_ms end);

#endif
