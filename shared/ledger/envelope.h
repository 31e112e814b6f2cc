/* ledger/envelope.h -- the envelope around every message.
 *
 * Only a type that the message table marks as signed carries a signature. The
 * senders of other messages are authenticated by CURVE, on the connection.
 */
#ifndef PERCH_LEDGER_ENVELOPE_H
#define PERCH_LEDGER_ENVELOPE_H

#include "crypto/crypto.h"
#include "gen/common.h"
#include "gen/request.h"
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

bool hello_has_feature(const struct hello *hello, const char *name);

/* A compact frame replaces both frames of a heartbeat, or of its answer: the
 * request's id, one byte for the type, and the body. A port on a metered link
 * sends 70,000 a day, and the connection already names the sender. */
enum { REQUEST_ID_SIZE = 8, COMPACT_HEAD_SIZE = REQUEST_ID_SIZE + 1 };

/* Write a compact frame of an unsigned type. Return the size, or 0 if it does
 * not fit. */
size_t compact_build(uint8_t *out, size_t size,
	const uint8_t id[REQUEST_ID_SIZE], enum message_type type,
	struct view body);
/* Read a compact frame, which begins with its request's id, as an envelope of
 * this sender. Errors: ERR_LENGTH; ERR_TYPE: it is no heartbeat, lease or
 * refusal. */
MUST_CHECK enum err compact_open(
	struct envelope *out, struct view frame, const struct key *sender);

#endif
