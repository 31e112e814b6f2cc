/* controller/core/clear.h -- decides which aircraft may move now. */
#ifndef PERCH_CONTROLLER_CORE_CLEAR_H
#define PERCH_CONTROLLER_CORE_CLEAR_H

#include "core.h"

/* Answer requests for a clearance, order the movements whose permit is proved,
 * and prepare pads for the next ones. */
void core_decide_movements(struct core *core, struct core_actions *out);
/* Report once that another port contradicts the ledger about this aircraft. */
void core_report_dispute(
	struct core_reservation *reservation, struct core_actions *out);

#endif
