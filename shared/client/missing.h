/* client/missing.h -- transactions that a node does not have. */
#ifndef PERCH_CLIENT_MISSING_H
#define PERCH_CLIENT_MISSING_H

#include "client/internal.h"

/* Handle the answer of a node that does not have a transaction: ask the next
 * node, or fill `event` with the best answer. */
MUST_CHECK enum err missing_on_tx_status(struct perch *client,
	struct request *request, const struct conn *conn,
	const struct tx_status *tx_status, struct perch_event *event);
/* The same for a node that has the transaction, but no longer its block. Return
 * true if `event` was filled. */
bool missing_on_deleted(struct perch *client, struct request *request,
	const struct conn *conn, struct perch_event *event);
/* End a request with the best answer of the nodes that do not have its
 * transaction. Return false if there is none. */
bool missing_report(struct perch *client, struct request *request,
	struct perch_event *event);

#endif
