/* crypto/crypto.c -- wrappers of libsodium's functions. */
#include "crypto/crypto.h"

#include <sodium.h>
#include <string.h>

#include "base/check.h"
#include "crypto/ed25519.h"

_Static_assert(KEY_SIZE == crypto_sign_PUBLICKEYBYTES, "size of a key");
_Static_assert(SIGNATURE_SIZE == crypto_sign_BYTES, "size of a signature");
_Static_assert(sizeof(struct hasher) == sizeof(crypto_generichash_state),
	"size of a hash that is under way");
_Static_assert(
	sizeof(((struct keypair *)0)->secret) == crypto_sign_SECRETKEYBYTES,
	"size of a secret key");

#define SIGNED_PREFIX "perch/1/"

enum {
	TYPE_NAME_MAX = 64,
	SIGNED_BODY_MAX = 65536, /* maximum bytes of a ZeroMQ frame */
	SIGNED_MAX = sizeof(SIGNED_PREFIX) - 1 + TYPE_NAME_MAX + 1 + HASH_SIZE +
		     SIGNED_BODY_MAX,
};

/* L, least significant byte first. */
static const uint8_t group_order[32] = {0xed, 0xd3, 0xf5, 0x5c, 0x1a, 0x63,
	0x12, 0x58, 0xd6, 0x9c, 0xf7, 0xa2, 0xde, 0xf9, 0xde,
	0x14, [31] = 0x10};

/* Test the cases on which verifiers are known to differ. */
void crypto_start(void)
{
	static const uint8_t seed[32] = {1};
	static const struct hash network;
	const struct view body = view_text("perch");
	struct signature signature;
	struct keypair pair;

#ifndef __wasm__ /* no instructions to choose from, and no random numbers */
	CHECK(sodium_init() >= 0);
#endif
	keypair_from_seed(&pair, seed);
	signature_make(&signature, &pair, "test", &network, body);
	CHECK(signature_check(&signature, &pair.key, "test", &network, body) ==
		ERR_OK);
	/* S + L is the same signature in another encoding. */
	sodium_add(signature.bytes + 32, group_order, sizeof(group_order));
	CHECK(signature_check(&signature, &pair.key, "test", &network, body) !=
		ERR_OK);
	/* A signature (R, S) with R = key A = the neutral element and S = 0
	 * would be valid for every message, so it must be refused. */
	CHECK(signature_check(&(struct signature){{1}}, &(struct key){{1}},
		      "test", &network, body) != ERR_OK);
}

void crypto_wipe(void *secret, size_t size)
{
	sodium_memzero(secret, size);
}

struct hash hash_bytes(struct view bytes)
{
	struct hash out;

	CHECK(crypto_generichash(out.bytes, sizeof(out.bytes), bytes.data,
		      bytes.size, NULL, 0) == 0);
	return out;
}

void hash_start(struct hasher *hasher)
{
	CHECK(crypto_generichash_init(
		      (void *)hasher->state, NULL, 0, HASH_SIZE) == 0);
}

void hash_add(struct hasher *hasher, struct view bytes)
{
	crypto_generichash_update(
		(void *)hasher->state, bytes.data, bytes.size);
}

struct hash hash_end(struct hasher *hasher)
{
	struct hash out;

	crypto_generichash_final(
		(void *)hasher->state, out.bytes, sizeof(out.bytes));
	return out;
}

struct hash hash_parts(const struct view *parts, size_t count)
{
	struct hasher hasher;

	hash_start(&hasher);
	for (size_t i = 0; i < count; i++)
		hash_add(&hasher, parts[i]);
	return hash_end(&hasher);
}

struct hash sha256_parts(const struct view *parts, size_t count)
{
	crypto_hash_sha256_state state;
	struct hash out;

	crypto_hash_sha256_init(&state);
	for (size_t i = 0; i < count; i++)
		crypto_hash_sha256_update(&state, parts[i].data, parts[i].size);
	crypto_hash_sha256_final(&state, out.bytes);
	return out;
}

void keypair_from_seed(struct keypair *out, const uint8_t seed[32])
{
	CHECK(crypto_sign_seed_keypair(out->key.bytes, out->secret, seed) == 0);
}

/* The ledger's verdict must not depend on the release of a library. So this
 * checks the definition: P has the order L if (L - 1) * P is -P. */
bool key_is_valid(const struct key *key)
{
	uint8_t factor[32], product[KEY_SIZE];

	memcpy(factor, group_order, sizeof(factor));
	factor[0]--;
	if (crypto_scalarmult_ed25519_noclamp(product, factor, key->bytes) != 0)
		return false;

	product[31] ^= 0x80; /* the highest bit is the sign of x */
	return memcmp(product, key->bytes, KEY_SIZE) == 0;
}

enum err curve_from_key(uint8_t out[32], const struct key *key)
{
	if (crypto_sign_ed25519_pk_to_curve25519(out, key->bytes) != 0)
		return ERR_KEY;
	return ERR_OK;
}

void curve_from_keypair(struct curve_pair *out, const struct keypair *pair)
{
	CHECK(crypto_sign_ed25519_sk_to_curve25519(
		      out->secret_key, pair->secret) == 0);
	CHECK(crypto_sign_ed25519_pk_to_curve25519(
		      out->public_key, pair->key.bytes) == 0);
}

static uint8_t *append(uint8_t *at, const void *data, size_t size)
{
	memcpy(at, data, size);
	return at + size;
}

/* Build the bytes that are signed. Return their size. */
static size_t signed_bytes(uint8_t out[SIGNED_MAX], const char *type,
	const struct hash *network, struct view body)
{
	size_t type_size = strlen(type);
	uint8_t *at = out;

	CHECK(type_size > 0 && type_size <= TYPE_NAME_MAX);
	at = append(at, SIGNED_PREFIX, sizeof(SIGNED_PREFIX) - 1);
	at = append(at, type, type_size + 1);
	at = append(at, network->bytes, HASH_SIZE);
	if (body.size > 0)
		at = append(at, body.data, body.size);
	return (size_t)(at - out);
}

void signature_make(struct signature *out, const struct keypair *pair,
	const char *type, const struct hash *network, struct view body)
{
	uint8_t bytes[SIGNED_MAX];

	CHECK(body.size <= SIGNED_BODY_MAX);
	size_t size = signed_bytes(bytes, type, network, body);
	CHECK(crypto_sign_detached(
		      out->bytes, NULL, bytes, size, pair->secret) == 0);
}

enum err signature_check(const struct signature *signature,
	const struct key *key, const char *type, const struct hash *network,
	struct view body)
{
	uint8_t bytes[SIGNATURE_SIZE + SIGNED_MAX];
	if (body.size > SIGNED_BODY_MAX)
		return ERR_LENGTH;
	uint8_t *message = append(bytes, signature->bytes, SIGNATURE_SIZE);
	size_t size = signed_bytes(message, type, network, body);
	if (!ed25519_verify(key, bytes, SIGNATURE_SIZE + size))
		return ERR_SIGNATURE;
	return ERR_OK;
}
