/* contract/booking/quota.h -- how much of its quota an operator uses.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_BOOKING_QUOTA_H
#define PERCH_CONTRACT_BOOKING_QUOTA_H

#include "contract/state/layout.h"

/* Return how much of a quota a window takes. */
uint32_t quota_hours(const struct window *window);

/* Add a reservation to what its operator uses, or subtract it. Call this before
 * and after each change of a window's length. */
void quota_count(
	struct state *state, const struct reservation *self, bool more);
/* Check that the signer's quota permits a reservation in this window. `self`:
 * the reservation that moves there, or NULL for a new one. A window that counts
 * no more than the present one is always permitted. Refusal: QUOTA, with
 * details in the context. */
enum refusal quota_check(struct op_context *context,
	const struct reservation *self, const struct window *window);

#endif
