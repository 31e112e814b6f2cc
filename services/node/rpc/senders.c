/* node/rpc/senders.c -- refuses the queries of keys that are no longer valid.
 */
#include "node/node.h"

#include "clock/clock.h"

/* True if a client submits the transaction of another wallet. */
static bool is_relayed(const struct query *query)
{
	struct tx_view tx;

	return query->type == MESSAGE_SUBMIT &&
	       tx_open(&tx, query->submit.tx) == ERR_OK &&
	       !key_equal(&tx.body.wallet, &query->sender);
}

/* True if a key that has ended its own validity at this height needs this query
 * to learn the outcome of that transaction, and to prove it. */
static bool asks_for_outcome(const struct query *query, uint64_t height)
{
	switch (query->type) {
	case MESSAGE_HELLO:
		return true;
	case MESSAGE_SUBMIT:
		return !is_relayed(query);
	case MESSAGE_TX_QUERY:
		return key_equal(&query->tx.wallet, &query->sender);
	case MESSAGE_CERTIFICATE_QUERY:
	case MESSAGE_CERTIFIED_QUERY:
		return query->certificate.height <= height;
	}
	return false;
}

/* True if a client submits its own transaction again, and a block has it, or
 * may have it: only this node's clock says that the key has ended. A block can
 * still take a suspended party's transaction from the mempool. */
static bool may_have_effect(struct node_chain *chain, const struct query *query,
	const struct key_refusal *refusal)
{
	struct replica_tx_status tx_status;
	struct tx_view tx;

	if (query->type != MESSAGE_SUBMIT ||
		(refusal->since == 0 && !refusal->is_suspended) ||
		tx_open(&tx, query->submit.tx) != ERR_OK)
		return false;
	return state_time(io_ledger(chain->io)) < refusal->since ||
	       (find_tx_status(
			chain, &query->sender, &tx.body.id, &tx_status) &&
		       (refusal->is_suspended ||
			       tx_status.status >= TX_ORDERED));
}

bool refuse_sender(struct node *node, const struct query *query)
{
	time_ms now = clock_wall();

	if (node->genesis->observers_anyone)
		return false;

	struct key_refusal refusal = parties_refusal(&node->parties,
		io_ledger(node->chains[0].io), &query->sender, now);
	if (refusal.text == NULL ||
		(refusal.left_at > 0 && now < refusal.since + TX_VALID_MS_MAX &&
			asks_for_outcome(query, refusal.left_at)))
		return false;

	/* With `role`, a service would blame the transaction's wallet. It has
	 * to send the transaction again, over a connection with another key.
	 * And a wallet would report that its transaction has no effect. */
	bool is_open = is_relayed(query) ||
		       may_have_effect(&node->chains[0], query, &refusal);
	server_dismiss(&node->server, &query->origin,
		is_open ? ERR_BEHIND : ERR_ROLE, refusal.text);
	return true;
}
