/* plan/proof.h -- a plan may be signed only if it relies on proved records.
 *
 * An evaluator's lists only say where to look. The signer proves each window of
 * plan.unproved, adds the proved records, and plans again, until that list is
 * empty. It then calls plan_check_proved.
 *
 * The ledger's state has only live reservations, so an ended one has no proof.
 */
#ifndef PERCH_PLAN_PROOF_H
#define PERCH_PLAN_PROOF_H

#include "plan/plan.h"

/* Like plan_add_own, but no later fact replaces this record. `port` is from the
 * same proof. */
void plan_add_proved(struct plan_facts *facts,
	const struct perch_reservation *reservation,
	const struct perch_port *port);
bool plan_has_proved(const struct plan_facts *facts, const struct perch_id *id);

enum plan_verdict {
	PLAN_PROVED,
	PLAN_CONTRADICTED, /* a proved record contradicts another fact */
	PLAN_NOT_LIVE, /* a named flight has ended, or is on a waiting list */
};

/* Check that no record without a proof chooses the flights that a plan changes.
 * plan.unproved is empty. */
enum plan_verdict plan_check_proved(const struct plan *plan,
	const struct plan_facts *facts, const struct plan_request *request);

#endif
