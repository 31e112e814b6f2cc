/* perch/block.h -- verified blocks, and how to read them without copying.
 *
 * libperch has checked each struct perch_block: it has the hash of the previous
 * block, its proposer has signed it, its transactions and receipts match its
 * header, and a quorum of the voters has signed it or a later block. For
 * the one exception, see perch_omit_signatures.
 */
#ifndef PERCH_BLOCK_H
#define PERCH_BLOCK_H

#include <perch/tx.h>

#ifdef __cplusplus
extern "C" {
#endif

/* A final block that libperch has verified. */
struct perch_block {
	unsigned chain;  /* number of the chain */
	uint64_t height; /* the block's number, from 1 */
	/* this block's hash, and its parent's */
	struct perch_hash hash, parent;
	int64_t time;              /* the ledger's time in this block, ms UTC */
	struct perch_key proposer; /* the node that made the block */
	struct perch_hash state_root; /* root of the state after this block */
	size_t tx_count;              /* number of transactions */
	const uint8_t *bytes;         /* the encoded block */
	size_t size;                  /* length of `bytes` */
	uint64_t final_height;        /* newest final height that is known */
};

/* Return the name of a refusal, such as "slot_taken", or its sentence in a
 * language, "en" or "ja". Never NULL. */
const char *perch_refusal_name(unsigned code);
const char *perch_refusal_text(unsigned code, const char *language);
/* libperch writes only the operations of the newest protocol version, which an
 * older ledger refuses as `malformed`. If a chain of a node's status is older,
 * return a sentence with the cure, in the language "en" or "ja". Else NULL. */
const char *perch_protocol_advice(
	const struct perch_chain_status *chain, const char *language);

/* Old blocks, and the causes of old state changes, have operations that a later
 * protocol version has replaced. Return the kind that does the same today, such
 * as PERCH_OP_CLOSE_PAD for PERCH_OP_CLOSE_PAD_V2, or else `kind` itself. */
unsigned perch_op_newest(unsigned kind);

/* A transaction in a block. */
struct perch_block_tx {
	struct perch_id id;      /* the id that the signer chose */
	struct perch_key wallet; /* the signer */
	struct perch_hash hash;  /* hash of the transaction */
	int64_t valid_until;     /* expiry time, ms UTC */
	enum perch_mode mode;    /* whether the operations are atomic */
	size_t op_count;         /* number of operations */
	unsigned code;           /* not 0: the whole transaction was refused */
};

/* Read a transaction of a block by its index. Return false if there is none. */
bool perch_block_tx_at(const struct perch_block *block, size_t index,
	struct perch_block_tx *out);
/* Read an operation of a transaction, and its result. If the whole transaction
 * was refused, the result has only a code. If the operation is malformed, only
 * its kind and body are set. `start` and `end` are set for a closed pad (in
 * `out`) and for a clearance (in `outcome`, with has_slot), too. Return false
 * if there is no such operation. */
bool perch_block_op_at(const struct perch_block *block, size_t tx_index,
	size_t op_index, struct perch_op *out, struct perch_outcome *outcome);

#ifdef __cplusplus
}
#endif

#endif
