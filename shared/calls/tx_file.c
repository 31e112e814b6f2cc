/* calls/tx_file.c -- see tx_file.h. */
#include "calls/tx_file.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "calls/connect.h"
#include "client/convert.h"
#include "disk/directory.h"
#include "ledger/block.h"

/* Verify self->bytes. `out` borrows them. */
static bool verify(
	struct perch_call *call, struct signed_tx *self, struct tx_view *out)
{
	struct hash network = write_hash(&perch_network_of(call->client)->id);

	if (tx_open(out, view_of(self->bytes, self->size)) != ERR_OK)
		return call_fail(call, PERCH_INVALID, "encoding",
			"%s contains no valid transaction; restore it",
			self->source);
	/* Nodes would refuse a damaged copy, although a block has the original.
	 */
	if (tx_verify(out, &network) != ERR_OK)
		return call_fail(call, PERCH_INVALID, "signature",
			"%s is damaged, or is for another network",
			self->source);

	convert_key(&self->wallet, &out->body.wallet);
	self->hash = out->hash;
	return true;
}

static void copy_head(struct perch_tx *out, const struct tx *in)
{
	convert_id(&out->id, &in->id);
	out->valid_until = (int64_t)in->valid_until;
}

bool signed_tx_open(
	struct perch_call *call, struct signed_tx *self, struct perch_tx *tx)
{
	struct tx_view view;

	if (!verify(call, self, &view))
		return false;

	perch_tx_start(tx, view.body.mode == 0 ? PERCH_ALL : PERCH_EACH);
	copy_head(tx, &view.body);
	for (; tx->op_count < view.body.ops_count; tx->op_count++) {
		const struct op *op = &view.body.ops[tx->op_count];

		static_assert((int)OP_BODY_BYTES_MAX <= PERCH_OP_BYTES_MAX);
		tx->ops[tx->op_count].kind = (uint8_t)op->kind;
		tx->ops[tx->op_count].size = (uint16_t)op->body.size;
		memcpy(tx->ops[tx->op_count].body, op->body.data,
			op->body.size);
	}
	return true;
}

static bool read_bytes(struct perch_call *call, struct signed_tx *out)
{
	FILE *file = fopen(call->file, "rbe");

	if (file == NULL)
		return call_fail_file(call, call->file, errno);
	out->source = call->file;
	out->is_new = false;
	out->size = fread(out->bytes, 1, sizeof(out->bytes), file);

	int system = ferror(file) ? errno : 0;
	fclose(file);
	return system == 0 || call_fail_file(call, call->file, system);
}

bool tx_file_read(
	struct perch_call *call, struct signed_tx *out, struct perch_tx *tx)
{
	return read_bytes(call, out) && signed_tx_open(call, out, tx);
}

bool tx_file_refuse(struct perch_call *call)
{
	return call_fail(call, PERCH_INVALID, "exists",
		"%s contains another transaction; call resume() to get its "
		"outcome, and use another file for a new transaction",
		call->file);
}

static bool has_same_ops(const struct perch_tx *tx, const struct tx *stored)
{
	if (stored->ops_count != tx->op_count ||
		(stored->mode == 0) != (tx->mode == PERCH_ALL))
		return false;
	for (size_t i = 0; i < tx->op_count; i++) {
		if (stored->ops[i].kind != tx->ops[i].kind ||
			!view_equal(stored->ops[i].body,
				view_of(tx->ops[i].body, tx->ops[i].size)))
			return false;
	}
	return true;
}

bool tx_file_store(
	struct perch_call *call, struct signed_tx *out, struct perch_tx *tx)
{
	if (call->file[0] == '\0')
		return call_fail(call, PERCH_INVALID, "length",
			"the path of the transaction's file is empty");
	enum perch_err err =
		perch_sign(call->client, tx, out->bytes, &out->size);
	if (err != PERCH_OK)
		return call_fail_with(call, err);

	out->source = call->file;
	int system = write_durably(
		call->file, view_of(out->bytes, out->size), 0600, false);
	if (system != EEXIST)
		return system == 0 || call_fail_file(call, call->file, system);

	struct perch_key own = perch_self(call->client);
	struct tx_view stored;
	if (!read_bytes(call, out) || !verify(call, out, &stored))
		return false;
	if (memcmp(&out->wallet, &own, sizeof(own)) != 0 ||
		!has_same_ops(tx, &stored.body))
		return tx_file_refuse(call);
	copy_head(tx, &stored.body);
	return true;
}
