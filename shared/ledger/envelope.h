/* ledger/envelope.h -- the envelope around every message.
 *
 * Only a type that the message table marks as signed carries a signature. The
 * senders of other messages are authenticated by CURVE, on the connection.
 */
#ifndef PERCH_LEDGER_ENVELOPE_H
#define PERCH_LEDGER_ENVELOPE_H

#include "crypto/crypto.h"
#include "gen/common.h"
#include "gen/table.h"

enum {
	/* Programs work together only if their `hello` has this version. */
	WIRE_VERSION = 6,
	/* Envelopes and headers have this one. It changes only with their
	 * layout, so a program of another protocol can read its refusal. */
	ENCODING_VERSION = 1,
};

/* Encode a message, and sign it if its type is signed. Return the size, or 0 if
 * it does not fit. */
size_t envelope_build(uint8_t *out, size_t size, enum message_type type,
	struct view body, const struct keypair *pair,
	const struct hash *network);

/* Decode an envelope and verify its signature. Errors: ERR_ENCODING,
 * ERR_LENGTH; ERR_VERSION: another wire version; ERR_TYPE: an unknown type,
 * or a transaction; ERR_SIGNATURE: missing, superfluous or invalid. Use tx_open
 * and tx_verify for transactions: their signatures are worth verifying in
 * batches. */
MUST_CHECK enum err envelope_open(
	struct envelope *out, struct view bytes, const struct hash *network);
/* Like envelope_open, but ignore the signature. The caller must have
 * authenticated the sender and its network in another way. */
MUST_CHECK enum err envelope_open_unverified(
	struct envelope *out, struct view bytes);

#endif
