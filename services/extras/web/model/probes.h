/* web/model/probes.h -- measures whether each evaluator follows the ledger, and
 * how full its disk is. Failover hides a failed evaluator from its clients, so
 * only this shows it. */
#ifndef PERCH_WEB_PROBES_H
#define PERCH_WEB_PROBES_H

#include "web/web.h"

/* Send the probes that are due. Call this every few seconds, or more often. */
void probes_work(struct web *web);
void probes_take(struct web *web, const struct perch_event *event);

#endif
