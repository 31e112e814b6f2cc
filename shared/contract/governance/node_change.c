/* contract/governance/node_change.c -- reads and verifies proofs of member
 * changes. */
#include "contract/governance/node_change.h"

#include "contract/refusal.h"
#include "gen/table.h"

static bool read_change(struct node_change *out, const struct op *op)
{
	struct op_set_node node = {.role = NODE_WEIGHED};
	struct op_reset_nodes reset;
	struct op_set_weight set;
	struct op_slash slash;
	struct double_signing evidence;

	out->weight = 0;
	if (op->kind == OP_SET_NODE)
		return op_set_node_decode(&out->node, op->body) == ERR_OK;
	if (op->kind == OP_RESET_NODES &&
		op_reset_nodes_decode(&reset, op->body) == ERR_OK) {
		node.node = reset.node;
		node.role = NODE_ALONE;
	} else if (op->kind == OP_SET_WEIGHT &&
		   op_set_weight_decode(&set, op->body) == ERR_OK) {
		node.node = set.node;
		out->weight = (uint32_t)set.weight;
	} else if (op->kind == OP_SLASH &&
		   op_slash_decode(&slash, op->body) == ERR_OK &&
		   double_signing_decode(&evidence, slash.evidence) == ERR_OK) {
		node.node = evidence.signer;
	} else {
		return false;
	}
	out->node = node;
	return true;
}

bool node_change_find(const struct block *block, struct node_change *out)
{
	struct receipt receipt;
	struct tx_view tx;

	if (block->txs_count != 1 || block->receipts_count != 1 ||
		tx_open(&tx, block->txs[0]) != ERR_OK ||
		receipt_decode(&receipt, block->receipts[0]) != ERR_OK)
		return false;
	/* At most one operation of a block changes a member. */
	for (size_t i = 0; i < tx.body.ops_count && i < receipt.ops_count;
		i++) {
		if (receipt.ops[i].code == REFUSAL_GRANTED &&
			read_change(out, &tx.body.ops[i]))
			return true;
	}
	return false;
}

bool node_change_approves_reset(struct view bytes)
{
	struct block block;
	struct receipt receipt;
	struct tx_view tx;

	return block_decode(&block, bytes) == ERR_OK && block.txs_count == 1 &&
	       block.receipts_count == 1 &&
	       tx_open(&tx, block.txs[0]) == ERR_OK &&
	       receipt_decode(&receipt, block.receipts[0]) == ERR_OK &&
	       (receipt.code == REFUSAL_APPROVALS ||
		       receipt.code == REFUSAL_PROPOSALS) &&
	       tx.body.ops[0].kind == OP_RESET_NODES;
}

enum err node_change_open(
	struct node_change *out, struct view bytes, const struct hash *network)
{
	struct certified certified;
	struct block_ref ref;
	struct block block;
	struct node_change change;
	enum err err = certified_decode(&certified, bytes);

	if (err == ERR_OK)
		err = block_open_whole(&ref, &block, certified.block, network);
	if (err != ERR_OK)
		return err;
	if (!node_change_find(&block, &change))
		return ERR_NOT_FOUND;
	change.statement = statement_in_round(&ref, certified.round,
		certified.voter_set, certified.voter_set_count);
	change.time = (time_ms)ref.header.time;
	change.signatures_count = certified.signatures_count;
	for (size_t i = 0; i < certified.signatures_count; i++)
		change.signatures[i] = certified.signatures[i];
	*out = change;
	return ERR_OK;
}

enum err node_change_verify(const struct node_change *change,
	const struct hash *network, const struct signers *before)
{
	struct signers alone = {
		.needed = 1,
		.count = 1,
		.keys = {change->node.node},
		.weights = {1},
	};

	if (change->node.role != NODE_ALONE)
		return statement_verify(&change->statement, change->signatures,
			change->signatures_count, network, before);
	if (!signers_have(before, &change->node.node))
		return ERR_SIGNERS;
	/* The voter set may differ from `before`: the survivor can lack the
	 * last change of the others. */
	return statement_signed_by(&change->statement, change->signatures,
		change->signatures_count, network, &alone);
}

void node_change_apply(struct signers *signers,
	const struct node_change *change, size_t max_faulty)
{
	const struct key *key = &change->node.node;
	uint64_t role = change->node.role;

	if (role == NODE_ALONE)
		signers->count = 0;
	if (role == NODE_WEIGHED)
		signers_set(signers, key, change->weight);
	else if (role != NODE_VOTER && role != NODE_ALONE)
		signers_remove(signers, key);
	else if (!signers_have(signers, key))
		signers_set(signers, key, 1);
	signers_set_needed(signers, max_faulty);
}
