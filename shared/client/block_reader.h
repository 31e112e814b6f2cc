/* client/block_reader.h -- reads all operations of a verified block, and
 * decodes each part of it once. This header is not installed.
 */
#ifndef PERCH_CLIENT_BLOCK_READER_H
#define PERCH_CLIENT_BLOCK_READER_H

#include <perch/block.h>

#include "ledger/block.h"

struct block_reader {
	struct block block;
	size_t next_tx, next_op;
	struct tx_view tx;
	struct receipt receipt;
};

/* The reader borrows the block's bytes. */
void block_reader_start(
	struct block_reader *reader, const struct perch_block *block);
/* Read the next operation, like perch_block_op_at. False: there is none. */
bool block_reader_next(struct block_reader *reader, struct perch_op *out,
	struct perch_outcome *outcome);
/* Return the signer of the operation that was read last. */
struct perch_key block_reader_signer(const struct block_reader *reader);

#endif
