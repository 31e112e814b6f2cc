/* node/rpc/tx_status.c -- reports what became of a transaction.
 *
 * The status comes from the mempool, the state or the index. Once the
 * transaction is in a block, the answer also has its receipt. If this node does
 * not find it, the answer says which blocks were searched: the node may lack
 * old ones, because its disk was replaced or it joined late.
 */
#include "node/node.h"

#include <string.h>

#include "base/check.h"

bool find_tx_status(struct node_chain *chain, const struct key *wallet,
	const struct id *id, struct replica_tx_status *out)
{
	const struct replica *replica = chain->io->replica;
	if (replica_tx_status(replica, wallet, id, out))
		return true;
	memset(out, 0, sizeof(*out));
	if (!index_find_tx(chain->io->index, wallet, id, &out->tx, &out->height,
		    &out->index))
		return false;
	out->status = TX_FINAL;
	return true;
}

struct index_extent searched_blocks(const struct node_chain *chain)
{
	struct replica_head head;
	struct index_extent extent;
	replica_final_head(chain->io->replica, &head);
	if (!index_find_extent(chain->io->index, &extent))
		return (struct index_extent){0};
	if (extent.height >= head.tip.height) {
		extent.height = head.tip.height;
		extent.until = (uint64_t)head.tip.time;
	}
	return extent;
}

/* Find a transaction's receipt and the hash of its block. Return false if this
 * node no longer has the block. */
static bool find_receipt(struct node_chain *chain,
	const struct replica_tx_status *tx_status, struct hash *hash,
	struct view *receipt)
{
	struct node *node = chain->node;
	struct block_ref block;
	if (io_open_block(chain->io, tx_status->height, node->block, &block) !=
			ERR_OK ||
		block_decode(&node->decoded, block.bytes) != ERR_OK ||
		tx_status->index >= node->decoded.receipts_count)
		return false;
	*hash = block.hash;
	*receipt = node->decoded.receipts[tx_status->index];
	return true;
}

void answer_tx_status(struct node_chain *chain, const struct origin *origin,
	const struct key *wallet, const struct id *id)
{
	struct server *server = &chain->node->server;
	struct replica_tx_status found;
	struct replica_head head;

	replica_final_head(chain->io->replica, &head);
	struct tx_status tx_status = {
		.wallet = *wallet,
		.id = *id,
		.chain = chain->number,
		.as_of = head.tip.height,
		.as_of_time = (uint64_t)head.tip.time,
	};

	if (find_tx_status(chain, wallet, id, &found)) {
		tx_status.status = found.status;
		tx_status.height = found.height;
		tx_status.index = found.index;
	} else {
		struct index_extent searched = searched_blocks(chain);
		tx_status.since = searched.since;
		tx_status.as_of = searched.height;
		tx_status.as_of_time = searched.until;
	}

	if (tx_status.status >= TX_ORDERED &&
		!find_receipt(
			chain, &found, &tx_status.block, &tx_status.receipt)) {
		server_refuse(server, origin, ERR_NOT_FOUND);
		return;
	}

	server_answer(server, origin, MESSAGE_TX_STATUS,
		tx_status_encode(
			server->body, sizeof(server->body), &tx_status));
}
