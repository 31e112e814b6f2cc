/* ledger/block.h -- open, verify and build transactions and blocks.
 *
 * Signed content is sent and stored as bytes, and hashed as received. A
 * transaction is the bytes of its envelope; a block is the bytes of its
 * encoding. An opened transaction or block borrows from those bytes, and
 * opening allocates nothing.
 */
#ifndef PERCH_LEDGER_BLOCK_H
#define PERCH_LEDGER_BLOCK_H

#include "base/err.h"
#include "base/view.h"
#include "crypto/crypto.h"
#include "gen/ledger.h"

enum { BLOCK_BYTES_MAX = 60000, BLOCK_TXS_MAX = 256, TX_BYTES_MAX = 40000 };
enum { TX_VALID_MS_MAX = 5 * 60 * 1000 };

/* The numbers of the engines. header.chain is that of the chain's first one. */
enum { CHAIN_RAFT, CHAIN_POW, CHAIN_BFT, CHAIN_ETCD };

/* An opened transaction. Views borrow from the envelope's bytes. */
struct tx_view {
	struct view bytes; /* the whole envelope */
	struct hash hash;  /* hash of the body: the transaction's identity */
	struct tx body;
	struct view signed_bytes; /* body as it was signed */
	struct signature signature;
	struct view path; /* empty, unless batch-signed (signed_batch.h) */
};

/* Decode a transaction and check everything but its signature. Errors:
 * ERR_ENCODING, ERR_LENGTH, ERR_VERSION, ERR_TYPE; ERR_SIGNATURE: there is
 * none, or its path is malformed; ERR_KEY: the wallet is not the sender. */
MUST_CHECK enum err tx_open(struct tx_view *out, struct view bytes);
/* Open a transaction that tx_open has accepted before (CHECK), with the hash
 * that it had then. */
void tx_open_again(
	struct tx_view *out, struct view bytes, const struct hash *hash);
/* Read the wallet and the id of a transaction that tx_open has accepted before
 * (CHECK). This hashes nothing and decodes no operation. */
void tx_read_id(struct key *wallet, struct id *id, struct view bytes);
/* Read the hash of its transaction from an executed block's receipt (CHECK). */
struct hash receipt_read_tx(struct view bytes);
/* True if no text in the transaction's operations has a hidden character
 * (wire.h). */
bool tx_is_plain(const struct tx_view *tx);
/* True if each operation of a known kind has its canonical encoding. */
bool tx_ops_are_canonical(const struct tx_view *tx);
/* True if the transaction only declares emergencies or aborts take-offs. */
bool tx_is_emergency(const struct tx_view *tx);
/* True for the kinds of an operator's bookings, which may wait a few
 * milliseconds for a batch. Every other kind is rare, or may concern an
 * aircraft that is about to move. */
bool op_is_booking(uint64_t kind);
/* True if the transaction has an operation that is not a booking. */
bool tx_is_urgent(const struct tx *tx);
MUST_CHECK enum err tx_verify(
	const struct tx_view *tx, const struct hash *network);

/* Encode and sign a transaction; `out` holds TX_BYTES_MAX. Return the size, or
 * 0 if it does not fit. body->wallet must be pair->key (CHECK). */
size_t tx_sign(uint8_t *out, const struct tx *body, const struct keypair *pair,
	const struct hash *network);

/* The data of a block that a consensus engine works with. */
struct block_ref {
	struct hash hash;
	struct header header; /* borrows from header_bytes */
	struct view bytes;    /* the whole block; empty for a header alone */
	struct view header_bytes;
	struct signature signature;
};

/* Decode a block's header and check its version, network and lengths. The body
 * is not decoded, so this is cheap. Errors: ERR_ENCODING, ERR_LENGTH,
 * ERR_VERSION, ERR_NETWORK; ERR_PARENT: height 0, which is the genesis and has
 * no block. */
MUST_CHECK enum err block_open(
	struct block_ref *out, struct view bytes, const struct hash *network);
/* Decode a header without its block, and make the same checks as block_open. */
MUST_CHECK enum err block_open_header(struct block_ref *out,
	struct view header_bytes, const struct signature *signature,
	const struct hash *network);
/* Verify the signature of the block's proposer. */
MUST_CHECK enum err block_verify(
	const struct block_ref *block, const struct hash *network);

/* True if a chain can have a block of this height at the time `now`: each block
 * is at least 1 ms later than its parent. */
bool block_is_possible(uint64_t height, int64_t now);

/* Return the Merkle root of encoded items (tx_root or receipt_root). */
struct hash block_items_root(const struct view *items, size_t count);
/* True if `body` has the transactions and receipts that the header commits to.
 * If a peer needs only the header, the block is sent with an empty body. */
bool block_is_whole(const struct header *header, const struct block *body);
/* Open a block, decode it into `body`, and check that it is whole. Errors: see
 * block_open; ERR_ROOT: it is not whole. */
MUST_CHECK enum err block_open_whole(struct block_ref *out, struct block *body,
	struct view bytes, const struct hash *network);

#endif
