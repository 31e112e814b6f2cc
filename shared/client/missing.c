/* client/missing.c -- transactions that a node does not have.
 *
 * A node may lack old blocks: its disk was replaced, it joined late, or it
 * deletes them. So its answer says which blocks it has searched, and the client
 * asks the next node. The order of the nodes decides nothing: a node that
 * proves the transaction wins, then one that has searched every block which can
 * have it. If nodes may lie, confirm.c compares their answers instead.
 */
#include "client/missing.h"

#include <stdio.h>
#include <string.h>

#include "client/confirm.h"
#include "client/tx_status.h"
#include "clock/clock.h"

/* True if `a` says more than `b`: 0 says nothing, and else the earlier time
 * says more. */
static bool is_better(uint64_t a, uint64_t b)
{
	return a != 0 && (b == 0 || a < b);
}

/* Ask the next node. Return false if there is none. If enough nodes are certain
 * that no block has the transaction, ask only those that are connected. */
static bool ask_next(
	struct perch *client, struct request *request, const struct conn *conn)
{
	const struct request_tx *tx = &request->tx;
	bool is_certain = confirm_has_honest(client, tx->certain);
	time_ms after;

	if (request->node != conn->index)
		return true; /* a late answer: the next node was asked */
	if (is_certain && request->query.type == MESSAGE_SUBMIT)
		return false;
	after = conns_next_after(client, tx->denied, !is_certain);
	if (after < 0 || (after > 0 && is_certain))
		return false;
	request->tried |= tx->denied;
	request_requeue(client, request, clock_monotonic() + after);
	return true;
}

bool missing_report(struct perch *client, struct request *request,
	struct perch_event *event)
{
	struct perch_failure failure = {.code = "old_blocks"};
	struct tx_status tx_status = request->tx.tx_status;

	if (request->tx.is_deleted) {
		snprintf(failure.text, sizeof(failure.text),
			"the ledger has this transaction, but every node that "
			"answers has deleted its block; ask a node that keeps "
			"more blocks");
		request_fail(
			client, request, ERR_BEHIND, &failure, false, event);
		return true;
	}
	return request->tx.denied != 0 && tx_status.status == PERCH_UNKNOWN &&
	       tx_status_report(client, request,
		       &client->conns[request->tx.denier], &tx_status, false,
		       event) == ERR_OK;
}

enum err missing_on_tx_status(struct perch *client, struct request *request,
	const struct conn *conn, const struct tx_status *tx_status,
	struct perch_event *event)
{
	struct request_tx *tx = &request->tx;
	uint64_t since = tx_status_since(tx, tx_status);
	enum err err = tx_status_check(
		client, request, tx_status, &client->decoded->receipt);

	if (err != ERR_OK)
		return err;
	if (tx->denied == 0 || tx->tx_status.status != PERCH_UNKNOWN ||
		is_better(since, tx_status_since(tx, &tx->tx_status))) {
		tx->tx_status = *tx_status;
		tx->tx_status.receipt = view_of(NULL, 0);
		tx->denier = conn->index;
	}
	if (since == SEARCHED_ALL)
		tx->certain |= UINT64_C(1) << conn->index;
	tx->denied |= UINT64_C(1) << conn->index;
	if (!ask_next(client, request, conn))
		(void)missing_report(client, request, event);
	return ERR_OK;
}

bool missing_on_deleted(struct perch *client, struct request *request,
	const struct conn *conn, struct perch_event *event)
{
	request->tx.denied |= UINT64_C(1) << conn->index;
	return !ask_next(client, request, conn) &&
	       missing_report(client, request, event);
}
