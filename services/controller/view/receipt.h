/* controller/view/receipt.h -- turns the status of a transaction into what the
 * core may conclude from it.
 */
#ifndef PERCH_CONTROLLER_VIEW_RECEIPT_H
#define PERCH_CONTROLLER_VIEW_RECEIPT_H

#include "controller/io/former_key.h"
#include "step.h"

/* Write the core's event for PORT_TX_STATUS. False: it must not get one yet.
 * `former` may be NULL. */
bool receipt_to_event(const struct step *step, struct core_event *out,
	const struct port_event *event, const struct former_key *former);

#endif
