/* ledger/signed_batch.h -- batch-signed transactions: several transactions of
 * one wallet that share a signature.
 *
 * A signature costs more than all else in a small transaction. So a wallet may
 * sign the root of a Merkle tree of up to SIGNED_BATCH_MAX transactions' hashes
 * (Wong and Lam, "Digital signatures for flows and multicasts", 1999). Each
 * remains a transaction of its own, with the hash that it has alone. It carries
 * its path to the root, so it can be verified without the others.
 *
 * The leaves need no prefix: a transaction's body begins with the byte 0x95,
 * and an inner node with 0x01.
 */
#ifndef PERCH_LEDGER_SIGNED_BATCH_H
#define PERCH_LEDGER_SIGNED_BATCH_H

#include "ledger/block.h"

enum {
	SIGNED_BATCH_PATH_MAX = 4, /* hashes */
	SIGNED_BATCH_MAX = 1 << SIGNED_BATCH_PATH_MAX,
};

/* A signed tree. levels[0] has the transactions' hashes. */
struct signed_batch {
	struct key wallet;
	size_t count;
	struct hash levels[SIGNED_BATCH_PATH_MAX + 1][SIGNED_BATCH_MAX];
	struct signature signature;
};

/* Sign 2 to SIGNED_BATCH_MAX transactions (CHECK), given the hashes of their
 * bodies.
 */
void signed_batch_sign(struct signed_batch *out, const struct hash *hashes,
	size_t count, const struct keypair *pair, const struct hash *network);
/* Write the envelope of the transaction number `index`, whose encoded body is
 * `body`. Return its size, or 0 if it does not fit. */
size_t signed_batch_write(uint8_t *out, size_t size,
	const struct signed_batch *batch, size_t index, struct view body);

/* True if `path` can follow the signature in a transaction's envelope: a byte
 * with one bit for each hash, 1 for a left one, and the hashes, bottom up. */
bool signed_batch_path_is_valid(struct view path);

/* All that decides whether a transaction's signature is valid. Transactions
 * with equal seals need one verification together. */
struct seal {
	struct hash hash; /* the root; or the hash of a lone transaction */
	struct key wallet;
	struct signature signature;
};
struct seal seal_of(const struct tx_view *tx);
/* The inner nodes of the path that was hashed last. Start with count = 0. */
struct last_path {
	size_t count;
	struct hash left[SIGNED_BATCH_PATH_MAX], right[SIGNED_BATCH_PATH_MAX];
	struct hash node[SIGNED_BATCH_PATH_MAX];
};
/* Like seal_of, but hash only the nodes that differ from those of `last`. So
 * the transactions of one tree, in their order, need each node hashed once. */
struct seal seal_of_next(struct last_path *last, const struct tx_view *tx);
bool seal_equal(const struct seal *a, const struct seal *b);
/* Verify the seal of a batch-signed transaction. */
MUST_CHECK enum err seal_verify(
	const struct seal *seal, const struct hash *network);

/* The valid seals of one block's batch-signed transactions. Start with count =
 * 0. */
struct seals {
	size_t count;
	struct seal valid[BLOCK_TXS_MAX];
};
/* Like tx_verify, but verify a seal only if it is not in `seals` yet. */
MUST_CHECK enum err tx_verify_once(struct seals *seals,
	const struct tx_view *tx, const struct hash *network);

#endif
