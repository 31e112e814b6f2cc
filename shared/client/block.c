/* client/block.c -- read the transactions and operations of a verified block.
 *
 * Each call decodes one item from the block's bytes. Nothing is allocated, so a
 * block of 256 transactions with 64 operations each costs no memory.
 */
#include <string.h>

#include "client/block_reader.h"
#include "client/internal.h"

/* Decode the transaction and the receipt at this index of a block. */
static bool item_at(const struct perch_block *from, size_t index,
	struct tx_view *tx, struct receipt *receipt)
{
	struct block block;
	enum err err = block_decode(&block, view_of(from->bytes, from->size));

	if (err != ERR_OK || index >= block.txs_count ||
		block.receipts_count != block.txs_count)
		return false;
	err = tx_open(tx, block.txs[index]);
	if (err == ERR_OK)
		err = receipt_decode(receipt, block.receipts[index]);
	return err == ERR_OK;
}

bool perch_block_tx_at(const struct perch_block *block, size_t index,
	struct perch_block_tx *out)
{
	struct tx_view tx;
	struct receipt receipt;

	if (!item_at(block, index, &tx, &receipt))
		return false;
	convert_id(&out->id, &tx.body.id);
	convert_key(&out->wallet, &tx.body.wallet);
	convert_hash(&out->hash, &tx.hash);
	out->valid_until = (int64_t)tx.body.valid_until;
	out->mode = tx.body.mode == 0 ? PERCH_ALL : PERCH_EACH;
	out->op_count = tx.body.ops_count;
	out->code = (unsigned)receipt.code;
	return true;
}

unsigned perch_op_newest(unsigned kind)
{
	static const uint8_t replaced[][2] = {
		{PERCH_OP_REQUEST_CLEARANCE_V2, PERCH_OP_REQUEST_CLEARANCE},
		{PERCH_OP_ABORT_TAKE_OFF_V2, PERCH_OP_ABORT_TAKE_OFF},
		{PERCH_OP_GO_AROUND_V2, PERCH_OP_GO_AROUND},
		{PERCH_OP_DECLARE_EMERGENCY_V2, PERCH_OP_DECLARE_EMERGENCY},
		{PERCH_OP_CLOSE_PAD_V2, PERCH_OP_CLOSE_PAD},
		{PERCH_OP_OPEN_PAD_V2, PERCH_OP_OPEN_PAD},
		{PERCH_OP_REPORT_UNUSABLE_V2, PERCH_OP_REPORT_UNUSABLE},
		{PERCH_OP_DEPARTED_V2, PERCH_OP_DEPARTED},
		{PERCH_OP_LANDED_V2, PERCH_OP_LANDED},
		{PERCH_OP_VACATED_V2, PERCH_OP_VACATED},
		{PERCH_OP_END_FLIGHT_V2, PERCH_OP_END_FLIGHT},
	};

	for (size_t i = 0; i < sizeof(replaced) / sizeof(replaced[0]); i++) {
		if (replaced[i][0] == kind)
			return replaced[i][1];
	}
	return kind;
}

static bool read_op(const struct tx *tx, const struct receipt *receipt,
	size_t index, struct perch_op *out, struct perch_outcome *outcome)
{
	memset(out, 0, sizeof(*out));
	op_expand(out, &tx->ops[index]);
	if (perch_op_newest(out->kind) == PERCH_OP_CLOSE_PAD) {
		out->start = out->from;
		out->end = out->until;
	}
	if (index < receipt->ops_count)
		return convert_outcome(outcome, &receipt->ops[index]) == ERR_OK;
	memset(outcome, 0, sizeof(*outcome));
	outcome->code = (unsigned)receipt->code;
	return true;
}

bool perch_block_op_at(const struct perch_block *block, size_t tx_index,
	size_t op_index, struct perch_op *out, struct perch_outcome *outcome)
{
	struct tx_view tx;
	struct receipt receipt;

	return item_at(block, tx_index, &tx, &receipt) &&
	       op_index < tx.body.ops_count &&
	       read_op(&tx.body, &receipt, op_index, out, outcome);
}

void block_reader_start(
	struct block_reader *reader, const struct perch_block *block)
{
	struct block *body = &reader->block;

	if (block_decode(body, view_of(block->bytes, block->size)) != ERR_OK ||
		body->receipts_count != body->txs_count)
		body->txs_count = 0;
	reader->next_tx = reader->next_op = reader->tx.body.ops_count = 0;
}

bool block_reader_next(struct block_reader *reader, struct perch_op *out,
	struct perch_outcome *outcome)
{
	const struct block *body = &reader->block;

	for (;;) {
		while (reader->next_op < reader->tx.body.ops_count) {
			if (read_op(&reader->tx.body, &reader->receipt,
				    reader->next_op++, out, outcome))
				return true;
		}

		size_t index = reader->next_tx++;
		if (index >= body->txs_count ||
			tx_open(&reader->tx, body->txs[index]) != ERR_OK ||
			receipt_decode(&reader->receipt,
				body->receipts[index]) != ERR_OK)
			return false;
		reader->next_op = 0;
	}
}

struct perch_key block_reader_signer(const struct block_reader *reader)
{
	struct perch_key key;

	convert_key(&key, &reader->tx.body.wallet);
	return key;
}
