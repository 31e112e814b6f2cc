/* contract/clearance_file.c -- writes and verifies clearance files. */
#include "contract/clearance_file.h"

#include <string.h>

#include "base/check.h"
#include "contract/state.h"
#include "crypto/merkle.h"
#include "gen/policy.h"
#include "gen/table.h"
#include "ledger/signed_batch.h"

enum { FILE_VERSION = 2 };

/* ---- reading a clearance or a reservation ---- */

static void read_clearance(
	struct clearance_contents *out, const struct detail_clearance *detail)
{
	out->is_clearance = true;
	out->port = detail->port;
	out->pad = detail->pad;
	out->aircraft = detail->aircraft;
	out->operator_key = detail->operator_key;
	out->movement = detail->movement;
	out->nonce = detail->nonce;
	out->from = (time_ms)detail->from;
	out->until = (time_ms)detail->until;
	out->version = detail->version;
}

/* Read a reservation from an operation and its receipt. The receipt's details
 * name no aircraft, but `reserve` and `reassign` can name one. */
static bool read_reservation(struct clearance_contents *out,
	const struct detail_granted *detail, const struct op *op,
	const struct key *wallet)
{
	struct op_reserve reserve;
	struct op_reassign reassign;

	if (detail->state != RESERVATION_HELD &&
		detail->state != RESERVATION_CONFIRMED)
		return false;
	out->is_clearance = false;
	out->port = detail->port;
	out->pad = detail->pad;
	out->operator_key = *wallet;
	out->from = (time_ms)detail->start;
	out->until = (time_ms)detail->end;
	out->version = detail->version;
	if (op->kind == OP_RESERVE &&
		op_reserve_decode(&reserve, op->body) == ERR_OK) {
		out->aircraft = reserve.aircraft;
		out->movement = reserve.movement;
	}
	if (op->kind == OP_REASSIGN &&
		op_reassign_decode(&reassign, op->body) == ERR_OK)
		out->aircraft = reassign.aircraft;
	return true;
}

/* Decode the details of a granted reservation, with or without a price. */
static bool decode_granted(struct detail_granted *out, struct view details)
{
	struct detail_priced priced;
	if (detail_priced_decode(&priced, details) != ERR_OK)
		return detail_granted_decode(out, details) == ERR_OK;
	*out = (struct detail_granted){priced.port, priced.pad, priced.start,
		priced.end, priced.version, priced.state, priced.until,
		priced.displaced};
	return true;
}

static bool read_op(struct clearance_contents *out, const struct op *op,
	const struct op_receipt *receipt, const struct key *wallet)
{
	struct detail_clearance clearance;
	struct detail_granted granted;

	if (receipt->code != REFUSAL_GRANTED ||
		!view_equal(receipt->reservation,
			view_of(&out->reservation, sizeof(struct id))))
		return false;
	if (op->kind == OP_CLEAR && detail_clearance_decode(&clearance,
					    receipt->details) == ERR_OK) {
		read_clearance(out, &clearance);
		return true;
	}
	return decode_granted(&granted, receipt->details) &&
	       read_reservation(out, &granted, op, wallet);
}

/* Find the transaction's last granted operation on out->reservation. */
static enum err find_op(struct clearance_contents *out,
	const struct tx_view *tx, const struct receipt *receipt)
{
	size_t at = tx->body.ops_count;

	if (receipt->code != REFUSAL_GRANTED || receipt->ops_count != at)
		return ERR_NOT_FOUND;
	while (at-- > 0) {
		if (read_op(out, &tx->body.ops[at], &receipt->ops[at],
			    &tx->body.wallet))
			return ERR_OK;
	}
	return ERR_NOT_FOUND;
}

static enum err read_item(struct clearance_contents *out, struct view tx_bytes,
	struct view receipt_bytes)
{
	struct receipt receipt;
	enum err err = tx_open(&out->tx, tx_bytes);

	if (err == ERR_OK)
		err = receipt_decode(&receipt, receipt_bytes);
	if (err == ERR_OK && !hash_equal(&receipt.tx, &out->tx.hash))
		err = ERR_ROOT;
	return err == ERR_OK ? find_op(out, &out->tx, &receipt) : err;
}

/* ---- writing a file ---- */

/* Find the block's last transaction that cleared the reservation. If there is
 * none, find the last one that made or changed the reservation. */
static bool find_item(
	const struct block *block, const struct id *reservation, size_t *index)
{
	bool found = false, is_clearance = false;

	for (size_t i = 0; i < block->txs_count; i++) {
		struct clearance_contents contents = {
			.reservation = *reservation};

		if (read_item(&contents, block->txs[i], block->receipts[i]) !=
				ERR_OK ||
			(is_clearance && !contents.is_clearance))
			continue;
		is_clearance = contents.is_clearance;
		found = true;
		*index = i;
	}
	return found;
}

/* Read the certificate's statement, which must be about this header. */
static enum err read_statement(struct vote_statement *out, struct view header,
	const struct certificate *certificate)
{
	struct hash hash = hash_bytes(header);
	enum err err = vote_statement_decode(out, certificate->statement);

	if (err == ERR_OK && !hash_equal(&out->hash, &hash))
		err = ERR_ROOT;
	return err;
}

enum err clearance_file_make(uint8_t out[CLEARANCE_FILE_BYTES_MAX],
	size_t *size, struct view bytes, const struct id *reservation,
	const struct certificate *certificate)
{
	struct block block;
	struct merkle_tree tree;
	size_t index;
	struct vote_statement statement;
	enum err err = block_decode(&block, bytes);

	if (err == ERR_OK && block.txs_count != block.receipts_count)
		err = ERR_ENCODING;
	if (err == ERR_OK)
		err = read_statement(&statement, block.header, certificate);
	if (err != ERR_OK)
		return err;
	if (!find_item(&block, reservation, &index))
		return ERR_NOT_FOUND;
	struct clearance_file file = {
		.version = FILE_VERSION,
		.reservation = *reservation,
		.header = block.header,
		.tx = block.txs[index],
		.receipt = block.receipts[index],
		.signatures_count = certificate->signatures_count,
		.round = statement.round,
		.voter_set_count = statement.voter_set_count,
		.voter_set = {statement.voter_set[0]},
	};
	merkle_tree_build(&tree, block.receipts, block.receipts_count);
	file.receipt_path_count =
		merkle_tree_path(&tree, index, file.receipt_path, &file.sides);
	memcpy(file.signatures, certificate->signatures,
		sizeof(file.signatures));
	size_t used =
		clearance_file_encode(out, CLEARANCE_FILE_BYTES_MAX, &file);
	if (used == 0)
		return ERR_LENGTH;
	*size = used;
	return ERR_OK;
}

size_t clearance_file_batched_bytes(size_t body_size, size_t ops, size_t voters)
{
	enum {
		/* More than the encoding adds to the items of the file, of the
		 * transaction and of its receipt; and to those of an operation.
		 */
		FRAME_BYTES = 96,
		OP_FRAME_BYTES = 8,
		HASHES = CLEARANCE_FILE_RECEIPT_PATH_MAX +
			 SIGNED_BATCH_PATH_MAX + 1,
		FIXED_BYTES = FRAME_BYTES + 2 * ID_SIZE + HEADER_BYTES_MAX +
			      SIGNATURE_SIZE + HASHES * HASH_SIZE,
		OP_BYTES = OP_FRAME_BYTES + ID_SIZE + DETAIL_PRICED_BYTES_MAX,
	};

	return FIXED_BYTES + body_size + ops * OP_BYTES +
	       voters * COMMIT_SIGNATURE_BYTES_MAX;
}

/* ---- reading a file ---- */

static enum err check_header(struct clearance_contents *out,
	const struct clearance_file *file, const struct hash *network,
	const struct signers *signers)
{
	static const struct signature none = {{0}};
	enum err err =
		block_open_header(&out->block, file->header, &none, network);

	if (err != ERR_OK)
		return err;
	struct vote_statement statement = statement_in_round(&out->block,
		file->round, file->voter_set, file->voter_set_count);
	return statement_verify(&statement, file->signatures,
		file->signatures_count, network, signers);
}

enum err clearance_file_open(struct clearance_contents *out, struct view bytes,
	const struct hash *network, const struct signers *signers)
{
	struct clearance_file file;
	struct clearance_contents contents = {.is_clearance = false};
	enum err err = clearance_file_decode(&file, bytes);

	if (err == ERR_OK && file.version != FILE_VERSION)
		err = ERR_VERSION;
	if (err == ERR_OK)
		err = check_header(&contents, &file, network, signers);
	if (err != ERR_OK)
		return err;
	if (!merkle_path_leads_to(&contents.block.header.receipt_root,
		    file.receipt, file.receipt_path, file.receipt_path_count,
		    file.sides))
		return ERR_ROOT;
	contents.reservation = file.reservation;
	err = read_item(&contents, file.tx, file.receipt);
	if (err == ERR_OK)
		err = tx_verify(&contents.tx, network);
	if (err != ERR_OK)
		return err;
	contents.signers = file.signatures_count;
	*out = contents;
	return ERR_OK;
}
