/* contract/clearance_file.h -- a file that proves a clearance offline.
 *
 * The file has a signed transaction, the receipt with its hash, the Merkle path
 * from the receipt to a block's header, and the nodes' signatures under the
 * header. Nothing in it can be changed: every byte is hashed or signed, and the
 * encoding is canonical.
 */
#ifndef PERCH_CONTRACT_CLEARANCE_FILE_H
#define PERCH_CONTRACT_CLEARANCE_FILE_H

#include "contract/refusal.h"
#include "gen/contract.h"
#include "ledger/vote.h"

/* The base45 text of so many bytes has 4,296 letters: a QR code of version 40,
 * level L. */
enum { CLEARANCE_QR_BYTES_MAX = 2864 };

/* Content of a clearance file. Texts borrow from the file's bytes. */
struct clearance_contents {
	bool is_clearance; /* true: a clearance; false: only a reservation */
	struct id reservation;
	struct view port, pad, aircraft;
	struct key operator_key;
	uint64_t movement;   /* movement: 0 any, 1 departure, 2 arrival */
	uint64_t nonce;      /* nonce of the request for this clearance */
	time_ms from, until; /* valid in [from, until) */
	uint64_t version;
	struct block_ref block; /* only the block's header is set */
	struct tx_view tx;      /* transaction with the granted operation */
	size_t signers;
};

/*
 * Write a clearance file with the operation by which this block cleared the
 * reservation. If there is none, use the block's last operation that made or
 * changed the reservation. block: all of the block's bytes. ERR_NOT_FOUND: the
 * block has neither. ERR_ROOT: the certificate is of another block. ERR_LENGTH:
 * too large for one file. ERR_ENCODING: the block or the certificate is
 * malformed.
 */
MUST_CHECK enum err clearance_file_make(uint8_t out[CLEARANCE_FILE_BYTES_MAX],
	size_t *size, struct view block, const struct id *reservation,
	const struct certificate *certificate);

/* Return the largest size of the file for a booking, if its transaction is
 * batch-signed, and all voters sign. */
size_t clearance_file_batched_bytes(
	size_t body_size, size_t ops, size_t voters);

/*
 * Read a clearance file and verify it. ERR_ENCODING, ERR_LENGTH, ERR_VERSION,
 * ERR_TYPE, ERR_KEY, ERR_SIGNATURE: it is not a clearance file, or was changed.
 * ERR_NETWORK: another network. ERR_SIGNERS: too few signatures. ERR_ROOT: the
 * block does not hold this operation. ERR_NOT_FOUND: nothing was granted.
 */
MUST_CHECK enum err clearance_file_open(struct clearance_contents *out,
	struct view bytes, const struct hash *network,
	const struct signers *signers);

#endif
