/* client/tx_status.h -- a node's report about a transaction. */
#ifndef PERCH_CLIENT_TX_STATUS_H
#define PERCH_CLIENT_TX_STATUS_H

#include "client/internal.h"

/* Value of `since` in a struct tx_status: every block was searched. */
enum { SEARCHED_ALL = 1 };
/* Return `since` of an answer with the status PERCH_UNKNOWN; or SEARCHED_ALL,
 * if this client knows when the transaction was valid, and every block that can
 * have it was searched. */
uint64_t tx_status_since(
	const struct request_tx *tx, const struct tx_status *tx_status);
/* Check that `tx_status` is about the request's transaction. `receipt`
 * is filled if the outcome has one. */
MUST_CHECK enum err tx_status_check(const struct perch *client,
	const struct request *request, const struct tx_status *tx_status,
	struct receipt *receipt);
/* Check `tx_status`, and write it to client->answer. */
MUST_CHECK enum err tx_status_convert(struct perch *client,
	const struct request *request, const struct tx_status *tx_status,
	bool proved);
/* Fill `event` with a transaction's `tx_status`, and end the request. For
 * one that may be PERCH_ORDERED, call watch_report. */
MUST_CHECK enum err tx_status_report(struct perch *client,
	struct request *request, const struct conn *conn,
	const struct tx_status *tx_status, bool proved,
	struct perch_event *event);

#endif
