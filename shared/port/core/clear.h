/* port/core/clear.h -- answers requests for a clearance, and prepares
 * pads. */
#ifndef PERCH_PORT_CORE_CLEAR_H
#define PERCH_PORT_CORE_CLEAR_H

#include "core.h"

/* Answer the requests that can be granted, and prepare pads for the next
 * movements. */
void core_answer_requests(struct core *core, struct core_actions *out);
/* True if the request would be granted if its attended pad were measured now.
 */
bool core_needs_measurement(
	const struct core *core, const struct core_reservation *reservation);
/* Report once that another port contradicts the ledger about this aircraft. */
void core_report_dispute(
	struct core_reservation *reservation, struct core_actions *out);

#endif
