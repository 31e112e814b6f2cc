/* tests/support/fake/chain.c -- makes blocks that grant every operation. */
#include "support/fake/fake.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "gen/contract.h"
#include "gen/ledger.h"
#include "gen/table.h"

struct keypair fake_pair(uint8_t seed)
{
	uint8_t bytes[32] = {0x66, seed};
	struct keypair pair;

	keypair_from_seed(&pair, bytes);
	return pair;
}

void fake_chain_start(struct fake_chain *chain, uint8_t seed)
{
	crypto_start();
	memset(chain, 0, sizeof(*chain));
	memset(&chain->network, seed, sizeof(chain->network));
	chain->proposer = fake_pair(seed);
	chain->other_pair = fake_pair((uint8_t)(seed ^ 0x80));
	chain->tip = chain->network;
}

void fake_chain_free(struct fake_chain *chain)
{
	for (size_t i = 1; i <= chain->count; i++)
		free(chain->blocks[i].bytes);
	chain->count = 0;
}

/* Make a receipt in which every operation has the result chain->code. A granted
 * operation also gets a reservation. Its id is the transaction's id with the
 * operation's index as first byte. */
static size_t receipt_make(
	const struct fake_chain *chain, const struct tx_view *tx, uint8_t *out)
{
	struct receipt receipt = {.tx = tx->hash};
	static struct id ids[64];

	receipt.ops_count = tx->body.ops_count;
	for (size_t i = 0; i < tx->body.ops_count; i++) {
		struct op_receipt *op = &receipt.ops[i];

		op->code = chain->code;
		op->details = view_of(chain->details, chain->details_size);
		if (chain->code != 0)
			continue;
		ids[i] = tx->body.id;
		ids[i].bytes[0] = (uint8_t)i;
		op->reservation = view_of(&ids[i], sizeof(ids[i]));
	}
	size_t size = receipt_encode(out, 1024, &receipt);
	CHECK(size > 0);
	return size;
}

void fake_chain_add_all(
	struct fake_chain *chain, const struct view *txs, size_t count)
{
	struct header header = {
		.version = 1,
		.network = chain->network,
		.chain = chain->number,
		.height = ++chain->count,
		.parent = chain->tip,
		.time = 1700000000000 + chain->count + chain->later_ms,
		.proposer = chain->proposer.key,
		.engine = view_of("\x91\x01", 2),
	};
	static struct block block;
	static uint8_t receipts[BUNDLE_ITEMS_MAX][1024];
	uint8_t header_bytes[HEADER_BYTES_MAX];
	struct tx_view tx;

	CHECK(chain->count <= FAKE_BLOCKS_MAX && count <= BUNDLE_ITEMS_MAX);
	memset(&block, 0, sizeof(block));
	for (size_t i = 0; i < count; i++) {
		enum err err = tx_open(&tx, txs[i]);
		CHECK(err == ERR_OK);
		block.txs[block.txs_count++] = txs[i];
		block.receipts[block.receipts_count++] = view_of(
			receipts[i], receipt_make(chain, &tx, receipts[i]));
	}
	header.tx_root = block_items_root(block.txs, block.txs_count);
	header.receipt_root =
		block_items_root(block.receipts, block.receipts_count);
	block.header = view_of(header_bytes,
		header_encode(header_bytes, sizeof(header_bytes), &header));
	signature_make(&block.signature, &chain->proposer, "block",
		&chain->network, block.header);
	chain->time = header.time;
	chain->tip = hash_bytes(block.header);
	chain->blocks[chain->count].hash = chain->tip;
	chain->blocks[chain->count].bytes = malloc(BLOCK_BYTES_MAX);
	CHECK(chain->blocks[chain->count].bytes != NULL);
	chain->blocks[chain->count].size = block_encode(
		chain->blocks[chain->count].bytes, BLOCK_BYTES_MAX, &block);
	CHECK(chain->blocks[chain->count].size > 0);
}

void fake_chain_add(struct fake_chain *chain, struct view tx)
{
	fake_chain_add_all(chain, &tx, tx.size > 0);
}

void fake_chain_undo(struct fake_chain *chain)
{
	CHECK(chain->count > 0);
	free(chain->blocks[chain->count].bytes);
	memset(&chain->blocks[chain->count], 0, sizeof(chain->blocks[0]));
	chain->count--;
	chain->tip = chain->count == 0 ? chain->network
				       : chain->blocks[chain->count].hash;
}

void fake_chain_join(struct fake_chain *chain, uint8_t number)
{
	fake_chain_change(chain, FAKE_JOINED + number, 2);
}

/* Add a block with one operation of the authority. */
static void add_op(struct fake_chain *chain, uint8_t id, struct op op)
{
	struct keypair authority = fake_pair(99);
	uint8_t bytes[2048];
	struct tx tx = {
		.id = {{id}},
		.wallet = authority.key,
		.valid_until = 1800000000000,
		.ops_count = 1,
		.ops = {op},
	};

	fake_chain_add(chain, view_of(bytes, tx_sign(bytes, &tx, &authority,
						     &chain->network)));
}

void fake_chain_change(struct fake_chain *chain, uint8_t seed, uint64_t role)
{
	struct op_set_node change = {
		.node = fake_pair(seed).key,
		.name = view_text("new"),
		.role = role,
	};
	uint8_t body[OP_SET_NODE_BYTES_MAX];
	size_t size = op_set_node_encode(body, sizeof(body), &change);

	add_op(chain, seed, (struct op){OP_SET_NODE, view_of(body, size)});
}

void fake_chain_reset(struct fake_chain *chain, uint8_t seed)
{
	struct op_reset_nodes reset = {fake_pair(seed).key};
	uint8_t body[OP_RESET_NODES_BYTES_MAX];
	size_t size = op_reset_nodes_encode(body, sizeof(body), &reset);

	add_op(chain, seed, (struct op){OP_RESET_NODES, view_of(body, size)});
}

void fake_chain_weigh(struct fake_chain *chain, uint8_t seed, uint64_t weight)
{
	struct op_set_weight change = {fake_pair(seed).key, weight};
	uint8_t body[OP_SET_WEIGHT_BYTES_MAX];
	size_t size = op_set_weight_encode(body, sizeof(body), &change);

	add_op(chain, seed, (struct op){OP_SET_WEIGHT, view_of(body, size)});
}
