/* crypto/crypto.h -- hashes and signatures. */
#ifndef PERCH_CRYPTO_CRYPTO_H
#define PERCH_CRYPTO_CRYPTO_H

#include "base/err.h"
#include "base/view.h"

/* An Ed25519 key pair; secret is libsodium's seed || public key. */
struct keypair {
	struct key key;
	uint8_t secret[64];
};

/* The CURVE (X25519) key pair of the same identity, as raw bytes. */
struct curve_pair {
	uint8_t public_key[32];
	uint8_t secret_key[32];
};

/* Call this once per process, before anything else here. CHECKs that the
 * libraries work as expected. */
void crypto_start(void);
/* Overwrite a secret with zeros, in a way that no compiler leaves out. */
void crypto_wipe(void *secret, size_t size);

/* Return the BLAKE2b-256 hash of bytes. */
struct hash hash_bytes(struct view bytes);
/* Return the BLAKE2b-256 hash of the parts, one after another. */
struct hash hash_parts(const struct view *parts, size_t count);

/* Return the SHA-256 hash of the parts, one after another. The ledger uses
 * BLAKE2b; this is for the protocols of others. */
struct hash sha256_parts(const struct view *parts, size_t count);

/* State of hash_start, hash_add and hash_end, for data that arrives in pieces.
 */
struct hasher {
	_Alignas(64) uint8_t state[384]; /* libsodium's hash state */
};
void hash_start(struct hasher *hasher);
void hash_add(struct hasher *hasher, struct view bytes);
struct hash hash_end(struct hasher *hasher);

/* Derive the key pair from a 32-byte seed. */
void keypair_from_seed(struct keypair *out, const uint8_t seed[32]);

/* True if a key is fit for enrolment: a canonical point of prime order. */
bool key_is_valid(const struct key *key);

/* Convert keys with crypto_sign_ed25519_*_to_curve25519. ERR_KEY: the key is
 * not a valid point. */
MUST_CHECK enum err curve_from_key(uint8_t out[32], const struct key *key);
void curve_from_keypair(struct curve_pair *out, const struct keypair *pair);

/* Sign, or verify, "perch/1/" || type || 0x00 || network || body. So a
 * signature for one type or network is invalid for any other. type: the
 * message's name in the schema, without NUL. */
void signature_make(struct signature *out, const struct keypair *pair,
	const char *type, const struct hash *network, struct view body);
MUST_CHECK enum err signature_check(const struct signature *signature,
	const struct key *key, const char *type, const struct hash *network,
	struct view body);

#endif
