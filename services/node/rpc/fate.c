/* node/rpc/fate.c -- reports what became of a transaction.
 *
 * The status comes from the mempool, the state or the index. Once the
 * transaction is in a block, the answer also has its receipt. If this node does
 * not find it, the answer says which blocks were searched: the node may lack
 * old ones, because its disk was replaced or it joined late.
 */
#include "node/node.h"

#include <string.h>

#include "base/check.h"

bool find_fate(struct node_chain *chain, const struct key *wallet,
	const struct id *id, struct replica_fate *out)
{
	const struct replica *replica = chain->io->replica;
	if (replica_fate(replica, wallet, id, out))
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
	const struct replica_fate *fate, struct hash *hash,
	struct view *receipt)
{
	struct node *node = chain->node;
	struct block_ref block;
	if (io_open_block(chain->io, fate->height, node->block, &block) !=
			ERR_OK ||
		block_decode(&node->decoded, block.bytes) != ERR_OK ||
		fate->index >= node->decoded.receipts_count)
		return false;
	*hash = block.hash;
	*receipt = node->decoded.receipts[fate->index];
	return true;
}

void answer_fate(struct node_chain *chain, const struct origin *origin,
	const struct key *wallet, const struct id *id)
{
	struct server *server = &chain->node->server;
	struct replica_fate found;
	struct replica_head head;

	replica_final_head(chain->io->replica, &head);
	struct fate fate = {
		.wallet = *wallet,
		.id = *id,
		.chain = chain->number,
		.as_of = head.tip.height,
		.as_of_time = (uint64_t)head.tip.time,
	};

	if (find_fate(chain, wallet, id, &found)) {
		fate.status = found.status;
		fate.height = found.height;
		fate.index = found.index;
	} else {
		struct index_extent searched = searched_blocks(chain);
		fate.since = searched.since;
		fate.as_of = searched.height;
		fate.as_of_time = searched.until;
	}

	if (fate.status >= TX_ORDERED &&
		!find_receipt(chain, &found, &fate.block, &fate.receipt)) {
		server_refuse(server, origin, ERR_NOT_FOUND);
		return;
	}

	server_answer(server, origin, MESSAGE_FATE,
		fate_encode(server->body, sizeof(server->body), &fate));
}
