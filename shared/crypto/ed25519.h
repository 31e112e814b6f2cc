/* crypto/ed25519.h -- the rule that decides whether a signature is valid.
 *
 * All nodes must agree on which signatures (R, S) of a key A are valid, so the
 * exact rule is part of the protocol: canonical S, A and R, no A or R of small
 * order, and the equation without cofactor, R = SB - hA. That is libsodium's
 * rule. If the build finds lib25519, it solves the equation instead, because it
 * is faster. The verdicts are the same, so a network may mix both builds.
 */
#ifndef PERCH_CRYPTO_ED25519_H
#define PERCH_CRYPTO_ED25519_H

#include "base/view.h"

/* Return the name of the library that verifies: "lib25519" or "libsodium". */
const char *ed25519_library(void);

/* True if `bytes` is a valid signature of `key` (RFC 8032 §5.1.7), followed by
 * its message. `size` counts both, and is at least SIGNATURE_SIZE. The bytes
 * are undefined afterwards. */
bool ed25519_verify(const struct key *key, uint8_t *bytes, size_t size);

/* True for each encoding of the eight points of small order, canonical or
 * not. */
bool ed25519_has_small_order(const uint8_t point[32]);

#endif
