/* controller/core/permit.h -- permits to move, and their proof. */
#ifndef PERCH_CONTROLLER_CORE_PERMIT_H
#define PERCH_CONTROLLER_CORE_PERMIT_H

#include "core.h"

/* Store the permit after the ledger has granted this controller's `clear`. */
void core_permit_clear(struct core *core, struct core_reservation *reservation,
	const struct core_event *event);
/* Store a permit if the ledger shows that the reservation is an emergency. */
void core_permit_emergency(struct core *core,
	struct core_reservation *reservation, const struct core_event *event);
/* True if the reservation's current state has a permit, proved or not. */
bool core_has_permit(const struct core_reservation *reservation);
/* True if a certificate proves the permit. If only the certificate is missing,
 * request it, and report an obstacle if it stays missing. */
bool core_require_proof(struct core *core, struct core_reservation *reservation,
	struct core_actions *out);
void core_certified(struct core *core, const struct core_event *event);
/* Put a granted `clear` into the copy of the ledger, unless it is over. */
void core_apply_clear(const struct core *core,
	struct core_reservation *reservation, const struct core_event *event);

#endif
