/* web/api/transactions.h -- submit transactions, and ask for their status. */
#ifndef PERCH_WEB_TRANSACTIONS_H
#define PERCH_WEB_TRANSACTIONS_H

#include "web/web.h"

void transactions_take(struct web *web, const struct perch_event *event);

#endif
