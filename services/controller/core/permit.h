/* controller/core/permit.h -- permits to move, and their proof. */
#ifndef PERCH_CONTROLLER_CORE_PERMIT_H
#define PERCH_CONTROLLER_CORE_PERMIT_H

#include "core.h"

/* Store the permit after the ledger has granted this controller's `clear`. */
void core_permit_clear(struct core *core, struct core_reservation *reservation,
	const struct core_event *event);
/* True if the reservation's clearance has a permit, proved or not. */
bool core_has_permit(const struct core_reservation *reservation);
/* True if a certificate proves the permit. If only the certificate is missing,
 * report an obstacle. */
bool core_require_proof(
	struct core_reservation *reservation, struct core_actions *out);
/* Put a granted `clear` into the copy of the ledger, unless it is over. */
void core_apply_clear(const struct core *core,
	struct core_reservation *reservation, const struct core_event *event);
/* End the clearance in the copy of the ledger, because of the block at
 * `height`. `reservation` may be NULL. */
void core_withdraw(const struct core *core,
	struct core_reservation *reservation, uint64_t height);

#endif
