/* port/view/receipt.h -- turns the status of a transaction into what the
 * core may conclude from it.
 */
#ifndef PERCH_PORT_VIEW_RECEIPT_H
#define PERCH_PORT_VIEW_RECEIPT_H

#include "step.h"

/* Process PORT_TX_STATUS. A proved receipt also causes a read of the timetable,
 * unless it is for a report of the weather. */
void receipt_on_status(const struct step *step, const struct port_event *event);

#endif
