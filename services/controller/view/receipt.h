/* controller/view/receipt.h -- turns the status of a transaction into what the
 * core may conclude from it.
 */
#ifndef PERCH_CONTROLLER_VIEW_RECEIPT_H
#define PERCH_CONTROLLER_VIEW_RECEIPT_H

#include "controller/io/former_key.h"
#include "step.h"

/* Process PORT_TX_STATUS. `former` may be NULL. */
void receipt_on_status(const struct step *step, const struct port_event *event,
	const struct former_key *former);

#endif
