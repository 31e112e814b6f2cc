/* calls/changes/digest.c -- see digest.h. */
#include "calls/changes/digest.h"

#include <perch/ops.h>
#include <string.h>

#include "client/block_reader.h"
#include "plan/grow.h"

/* Describe a granted operation. False: the stream does not need it. */
static bool describe(struct digest_op *out, const struct perch_op *op,
	const struct perch_outcome *outcome)
{
	switch (perch_op_newest(op->kind)) {
	case PERCH_OP_RESERVE:
	case PERCH_OP_RESERVATION:
		out->kind = DIGEST_BOOKING;
		out->id = outcome->reservation;
		out->is_waitlisted = outcome->state == PERCH_WAITLISTED;
		memcpy(out->port, outcome->port, sizeof(out->port));
		return outcome->has_slot;
	case PERCH_OP_REQUEST_CLEARANCE:
		out->kind = DIGEST_REQUEST;
		out->id = op->reservation;
		out->has_nonce = op->kind == PERCH_OP_REQUEST_CLEARANCE_V2;
		out->nonce = op->nonce;
		out->version = outcome->version;
		memcpy(out->port, op->port, sizeof(out->port));
		return true;
	case PERCH_OP_CLEAR:
		out->kind = DIGEST_CLEARANCE;
		out->id = op->reservation;
		return true;
	case PERCH_OP_ADD_DEVICE:
		out->kind = DIGEST_DEVICE;
		out->key = op->device;
		return true;
	case PERCH_OP_REPLACE_KEY:
		out->kind = DIGEST_NEW_KEY;
		out->party = op->party;
		out->key = op->by;
		return true;
	default:
		return false;
	}
}

void digest_read(struct digest *out, const struct perch_block *block)
{
	struct perch_outcome outcome;
	struct block_reader reader;
	struct perch_op op;

	*out = (struct digest){
		.height = block->height,
		.time = block->time,
		.hash = block->hash,
		.parent = block->parent,
	};
	block_reader_start(&reader, block);
	while (block_reader_next(&reader, &op, &outcome)) {
		struct digest_op fact = {.party = block_reader_signer(&reader)};

		if (op.kind <= UINT8_MAX)
			out->has_kind[perch_op_newest(op.kind)] = true;
		if (outcome.code == 0 && describe(&fact, &op, &outcome))
			*APPEND(out->ops, out->count) = fact;
	}
}

void digest_free(struct digest *self)
{
	free(self->ops);
	*self = (struct digest){0};
}
