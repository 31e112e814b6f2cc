/* client/tx_status.c -- check a node's report about a transaction, and convert
 * it for the user.
 */
#include "client/tx_status.h"

#include <string.h>

#include "contract/refusal.h"
#include "ledger/block.h"

uint64_t tx_status_since(
	const struct request_tx *tx, const struct tx_status *tx_status)
{
	bool is_covered = tx->has_content && tx_status->since > 0 &&
			  tx_status->since + TX_VALID_MS_MAX < tx->valid_until;

	return is_covered ? SEARCHED_ALL : tx_status->since;
}

enum err tx_status_check(const struct perch *client,
	const struct request *request, const struct tx_status *tx_status,
	struct receipt *receipt)
{
	enum err err;

	if (!key_equal(&tx_status->wallet, &request->tx.wallet) ||
		!id_equal(&tx_status->id, &request->tx.id))
		return ERR_NOT_FOUND;
	if (tx_status->chain != client->chain)
		return ERR_NETWORK;
	if (tx_status->status < PERCH_ORDERED)
		return tx_status->receipt.size == 0 ? ERR_OK : ERR_ENCODING;
	err = receipt_decode(receipt, tx_status->receipt);
	if (err != ERR_OK)
		return err;
	if (!request->tx.has_content)
		return ERR_OK;
	if (!hash_equal(&receipt->tx, &request->tx.hash))
		return ERR_REPLAY;
	if (receipt->code == REFUSAL_GRANTED &&
		receipt->ops_count != request->tx.op_count)
		return ERR_LENGTH;
	return ERR_OK;
}

/* Clear all but the outcomes from `op_count` on: these are up to 50 KB. */
static void tx_status_clear(struct perch_tx_status *tx_status, size_t op_count)
{
	memset(tx_status, 0, offsetof(struct perch_tx_status, ops));
	memset(tx_status->ops, 0, op_count * sizeof(tx_status->ops[0]));
	memset(&tx_status->chain, 0,
		sizeof(*tx_status) - offsetof(struct perch_tx_status, chain));
}

static enum err tx_status_fill(struct perch_tx_status *out,
	const struct tx_status *tx_status, const struct receipt *receipt,
	bool proved, uint64_t since)
{
	convert_id(&out->id, &tx_status->id);
	convert_key(&out->wallet, &tx_status->wallet);
	out->status = (enum perch_status)tx_status->status;
	out->chain = (unsigned)tx_status->chain;
	out->proved = proved;
	out->as_of = tx_status->as_of;
	out->as_of_time = (int64_t)tx_status->as_of_time;
	out->since = (int64_t)since;

	if (tx_status->status < PERCH_ORDERED)
		return ERR_OK;
	out->height = tx_status->height;
	out->index = (unsigned)tx_status->index;
	convert_hash(&out->block, &tx_status->block);
	out->receipt = (struct perch_bytes){
		tx_status->receipt.data, tx_status->receipt.size};
	return convert_receipt(out, receipt);
}

enum err tx_status_convert(struct perch *client, const struct request *request,
	const struct tx_status *tx_status, bool proved)
{
	struct receipt *receipt = &client->decoded->receipt;
	struct tx_status copy;

	/* Ending the request frees the receipt, and the outcomes borrow from
	 * it. So decode a copy. */
	if (request->checking) {
		memcpy(client->scratch, tx_status->receipt.data,
			tx_status->receipt.size);
		copy = *tx_status;
		copy.receipt.data = client->scratch;
		tx_status = &copy;
	}

	enum err err = tx_status_check(client, request, tx_status, receipt);
	if (err != ERR_OK)
		return err;

	tx_status_clear(&client->answer->tx_status,
		request->tx.has_content ? request->tx.op_count : PERCH_OPS_MAX);
	return tx_status_fill(&client->answer->tx_status, tx_status, receipt,
		proved, tx_status_since(&request->tx, tx_status));
}

enum err tx_status_report(struct perch *client, struct request *request,
	const struct conn *conn, const struct tx_status *tx_status, bool proved,
	struct perch_event *event)
{
	enum err err = tx_status_convert(client, request, tx_status, proved);

	if (err == ERR_OK)
		request_report(
			client, request, conn, PERCH_EVENT_TX_STATUS, event);
	return err;
}

struct view perch_encode_status(
	struct perch *client, const struct perch_tx_status *status)
{
	/* The receipt may be in client->scratch. */
	uint8_t *out = (uint8_t *)client->decoded;
	struct tx_status message = {
		.wallet = write_key(&status->wallet),
		.id = write_id(&status->id),
		.status = status->status,
		.chain = status->chain,
		.height = status->height,
		.index = status->index,
		.block = write_hash(&status->block),
		.receipt = view_of(status->receipt.data, status->receipt.size),
		.as_of = status->as_of,
		.as_of_time = (uint64_t)status->as_of_time,
		.since = (uint64_t)status->since,
	};

	static_assert(sizeof(*client->decoded) >= TX_STATUS_BYTES_MAX);
	return view_of(
		out, tx_status_encode(out, TX_STATUS_BYTES_MAX, &message));
}
