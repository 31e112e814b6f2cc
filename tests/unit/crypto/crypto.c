/* tests/unit/crypto/crypto.c -- hashes, keys and signatures: published vectors,
 * and inputs that must be refused.
 *
 * Wycheproof's vectors sign bare messages, so they are given to ed25519_verify,
 * and to libsodium: a build with lib25519 must have the same verdicts.
 */
/* test: short sanitized arm64 */
#include "unit/unit.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "base/hex.h"
#include "base/random.h"
#include "crypto/crypto.h"
#include "crypto/ed25519.h"
#include "support/keys.h"
#include "support/signatures.h"

static const struct hash network = {{0x4e, 0x45, 0x54}};

static void from_hex(uint8_t *out, size_t size, const char *text)
{
	assert_int_equal(hex_decode(out, size, text), ERR_OK);
}

TEST(blake2b)
{
	struct hash expected, other;

	/* BLAKE2b with 32 bytes of output, as `b2sum -l 256` prints it. */
	from_hex(expected.bytes, HASH_SIZE,
		"0e5751c026e543b2e8ab2eb06099daa1"
		"d1e5df47778f7787faab45cdf12fe3a8");
	other = hash_bytes(view_of(NULL, 0));
	assert_true(hash_equal(&other, &expected));
	other = hash_parts(NULL, 0);
	assert_true(hash_equal(&other, &expected));
	from_hex(expected.bytes, HASH_SIZE,
		"bddd813c634239723171ef3fee98579b"
		"94964e3bb1cb3e427262c8c068d52319");
	other = hash_bytes(view_text("abc"));
	assert_true(hash_equal(&other, &expected));
	struct view parts[] = {
		view_text("a"), view_of(NULL, 0), view_text("bc")};
	other = hash_parts(parts, 3);
	assert_true(hash_equal(&other, &expected));
}

TEST(sha256)
{
	/* FIPS 180-4, the examples of one block. */
	struct view parts[] = {view_text("a"), view_text("bc")};
	struct hash expected, other = sha256_parts(parts, 2);

	from_hex(expected.bytes, HASH_SIZE,
		"ba7816bf8f01cfea414140de5dae2223"
		"b00361a396177a9cb410ff61f20015ad");
	assert_true(hash_equal(&other, &expected));
}

TEST(rfc8032)
{
	/* RFC 8032 §7.1, TEST 2. */
	uint8_t seed[32], message[1] = {0x72}, expected[64], signature[64];
	struct keypair pair;
	struct key key;

	from_hex(seed, 32,
		"4ccd089b28ff96da9db6c346ec114e0f"
		"5b8a319f35aba624da8cf6ed4fb8a6fb");
	from_hex(key.bytes, 32,
		"3d4017c3e843895a92b70aa74d1b7ebc"
		"9c982ccf2ec4968cc0cd55f12af4660c");
	from_hex(expected, 64,
		"92a009a9f0d4cab8720e820b5f642540"
		"a2b27b5416503f8fb3762223ebdb69da"
		"085ac1e43e15996e458f3613d0f11d8c"
		"387b2eaeb4302aeeb00d291612bb0c00");
	keypair_from_seed(&pair, seed);
	assert_true(key_equal(&pair.key, &key));
	assert_memory_equal(pair.secret, seed, 32);
	assert_memory_equal(pair.secret + 32, key.bytes, 32);
	crypto_sign_detached(signature, NULL, message, 1, pair.secret);
	assert_memory_equal(signature, expected, 64);
	assert_int_equal(
		crypto_sign_verify_detached(expected, message, 1, key.bytes),
		0);
}

/* ---- Wycheproof's vectors, read without a JSON library ---- */

enum { TEXT_MAX = 4096 };

/* Find the next `"name": "value"` with the name pk, msg, sig or result. Return
 * the position after it; NULL: none is left. */
static const char *next_pair(const char *at, char name[16], char *value)
{
	static const char *const names[] = {"pk", "msg", "sig", "result"};

	while ((at = strstr(at, "\": \"")) != NULL) {
		const char *start = at;
		size_t size = strcspn(at + 4, "\"");

		while (start[-1] != '"')
			start--;
		snprintf(name, 16, "%.*s", (int)(at - start), start);
		at += 4;
		for (size_t i = 0; i < 4; i++) {
			if (strcmp(name, names[i]) != 0)
				continue;
			assert_true(size < TEXT_MAX);
			memcpy(value, at, size);
			value[size] = '\0';
			return at + size;
		}
	}
	return NULL;
}

static char *read_vectors(const char *path)
{
	FILE *file = fopen(path, "rb");
	char *text;

	if (file == NULL)
		return NULL;
	assert_int_equal(fseek(file, 0, SEEK_END), 0);
	size_t size = (size_t)ftell(file);
	rewind(file);
	text = calloc(1, size + 1);
	assert_non_null(text);
	assert_int_equal(fread(text, 1, size, file), size);
	fclose(file);
	return text;
}

/* True if the signature is valid. Another length than 64 bytes is refused,
 * because struct signature cannot hold it. */
static bool verifies(
	const char *key, const char *message, const char *signature)
{
	struct odd_signature bare = {
		.size = SIGNATURE_SIZE + strlen(message) / 2};
	assert_true(bare.size <= sizeof(bare.bytes));
	from_hex(bare.bytes + SIGNATURE_SIZE, strlen(message) / 2, message);
	return hex_decode(bare.key.bytes, KEY_SIZE, key) == ERR_OK &&
	       hex_decode(bare.bytes, SIGNATURE_SIZE, signature) == ERR_OK &&
	       odd_verify(&bare);
}

TEST_APART(wycheproof) /* test: ci */
{
	char *text = read_vectors(PERCH_VECTORS "/wycheproof_ed25519.json");
	static char key[TEXT_MAX], message[TEXT_MAX], signature[TEXT_MAX];
	static char value[TEXT_MAX];
	unsigned count = 0, valid = 0;
	char name[16];

	if (text == NULL)
		unit_skip(UNIT_NO_VECTORS);
	const char *at = text;
	while ((at = next_pair(at, name, value)) != NULL) {
		if (strcmp(name, "pk") == 0) {
			memcpy(key, value, TEXT_MAX);
		} else if (strcmp(name, "msg") == 0) {
			memcpy(message, value, TEXT_MAX);
		} else if (strcmp(name, "sig") == 0) {
			memcpy(signature, value, TEXT_MAX);
		} else {
			bool expected = strcmp(value, "valid") == 0;

			assert_true(expected || strcmp(value, "invalid") == 0);
			assert_int_equal(
				verifies(key, message, signature), expected);
			count++;
			valid += expected;
		}
	}
	free(text);
	assert_int_equal(count, 151);
	assert_int_equal(valid, 88);
}

/* ---- points of small and of mixed order ---- */

/* Return how many of 32 messages get a valid signature. The equation holds for
 * about four of them, or more. */
static unsigned count_valid(struct odd_point key, struct odd_point r)
{
	unsigned count = 0;
	for (uint8_t message = 0; message < 32; message++) {
		struct odd_signature signature =
			odd_sign(key, r, view_of(&message, 1));
		count += odd_verify(&signature);
	}
	return count;
}

TEST(small_order_is_refused)
{
	const struct odd_point plain = {.seed = 1};
	const struct odd_point mixed = {.seed = 2, .torsion = 4};
	for (uint8_t i = 0; i < TORSION_ENCODINGS; i++) {
		struct odd_point small = {.torsion = i};
		struct key key = odd_sign(small, plain, view_text("")).key;
		assert_true(ed25519_has_small_order(key.bytes));
		key.bytes[30] ^= 1;
		assert_false(ed25519_has_small_order(key.bytes));
		assert_int_equal(count_valid(small, plain), 0);
		assert_int_equal(count_valid(mixed, small), 0);
	}
}

/* A verifier that multiplies by the cofactor would accept all of these. */
TEST(mixed_order_needs_the_exact_equation)
{
	const struct odd_point plain = {.seed = 1};
	const struct odd_point mixed = {.seed = 2, .torsion = 4};
	assert_int_equal(count_valid((struct odd_point){.seed = 3}, plain), 32);
	assert_int_equal(count_valid(plain, mixed), 0);
	for (uint8_t i = 0; i < TORSION_POINTS; i++) {
		struct odd_point r = {.seed = 3, .torsion = i};
		assert_in_range(count_valid(mixed, r), 1, 16);
	}
}

/* ---- Perch's functions ---- */

TEST(signed_bytes)
{
	static const char head[] = "perch/1/tx";
	struct keypair pair = pair_of(1);
	struct signature signature;
	uint8_t whole[256];
	size_t size = sizeof(head); /* the final NUL is signed, too */

	signature_make(&signature, &pair, "tx", &network, view_text("body"));
	memcpy(whole, head, size);
	memcpy(whole + size, network.bytes, HASH_SIZE);
	memcpy(whole + size + HASH_SIZE, "body", 4);
	assert_int_equal(crypto_sign_verify_detached(signature.bytes, whole,
				 size + HASH_SIZE + 4, pair.key.bytes),
		0);
}

TEST(domain_separation)
{
	struct keypair pair = pair_of(1), other = pair_of(2);
	struct hash elsewhere = network;
	const struct {
		const struct keypair *by;
		const char *type;
		const struct hash *network;
		const char *body;
	} cases[] = {
		{&pair, "tx", &network, "body"}, /* the signed input */
		{&pair, "block", &network, "body"},
		{&pair, "t", &network, "body"},
		{&pair, "tx", &elsewhere, "body"},
		{&other, "tx", &network, "body"},
		{&pair, "tx", &network, "bode"},
		{&pair, "tx", &network, "bod"},
	};
	struct signature signature;

	elsewhere.bytes[31] ^= 1;
	signature_make(&signature, &pair, "tx", &network, view_text("body"));
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		assert_int_equal(signature_check(&signature, &cases[i].by->key,
					 cases[i].type, cases[i].network,
					 view_text(cases[i].body)),
			i == 0 ? ERR_OK : ERR_SIGNATURE);
}

TEST(every_bit_counts)
{
	struct keypair pair = pair_of(3);
	struct view body = view_text("a body");
	struct signature signature;

	signature_make(&signature, &pair, "tx", &network, body);
	for (size_t bit = 0; bit < 8 * SIGNATURE_SIZE; bit++) {
		struct signature bad = signature;

		bad.bytes[bit / 8] ^= (uint8_t)(1u << bit % 8);
		assert_int_equal(
			signature_check(&bad, &pair.key, "tx", &network, body),
			ERR_SIGNATURE);
	}
	for (size_t bit = 0; bit < 8 * KEY_SIZE; bit++) {
		struct key bad = pair.key;

		bad.bytes[bit / 8] ^= (uint8_t)(1u << bit % 8);
		assert_int_equal(
			signature_check(&signature, &bad, "tx", &network, body),
			ERR_SIGNATURE);
	}
}

static void sign_too_long(void *bytes)
{
	struct keypair pair = pair_of(1);
	struct signature signature;

	signature_make(
		&signature, &pair, "tx", &network, view_of(bytes, 65537));
}

static void sign_without_type(void *bytes)
{
	struct keypair pair = pair_of(1);
	struct signature signature;

	signature_make(&signature, &pair, "", &network, view_of(bytes, 1));
}

TEST(body_sizes)
{
	static const size_t sizes[] = {0, 1, 127, 128, 200, 65400, 65536};
	static uint8_t body[65537];
	struct keypair pair = pair_of(4);
	struct signature signature;

	memset(body, 0x5a, sizeof(body));
	for (size_t i = 0; i < sizeof(sizes) / sizeof(sizes[0]); i++) {
		struct view view = view_of(body, sizes[i]);

		signature_make(&signature, &pair, "tx", &network, view);
		assert_int_equal(signature_check(&signature, &pair.key, "tx",
					 &network, view),
			ERR_OK);
	}
	assert_int_equal(signature_check(&signature, &pair.key, "tx", &network,
				 view_of(body, 65537)),
		ERR_LENGTH);
	assert_true(unit_aborts(sign_too_long, body));
	assert_true(unit_aborts(sign_without_type, body));
}

static void assert_invalid(struct key key)
{
	uint8_t curve[32] = {0xaa};
	assert_false(key_is_valid(&key));
	assert_int_equal(curve_from_key(curve, &key), ERR_KEY);
	assert_int_equal(curve[0], 0xaa);
}

static struct key key_of(struct odd_point point)
{
	return odd_sign(point, point, view_text("")).key;
}

TEST(key_is_valid)
{
	struct key key = key_of((struct odd_point){.seed = 5});
	assert_true(key_is_valid(&key));
	for (uint8_t i = 0; i < TORSION_ENCODINGS; i++)
		assert_invalid(key_of((struct odd_point){.torsion = i}));
	/* A point of mixed order, a y above the prime, and no point at all. */
	assert_invalid(key_of((struct odd_point){.seed = 5, .torsion = 4}));
	memset(key.bytes, 0xff, KEY_SIZE);
	key.bytes[31] = 0x7f;
	assert_invalid(key);
	assert_invalid((struct key){{2}});
}

TEST(curve)
{
	for (uint8_t i = 0; i < 16; i++) {
		struct keypair a = pair_of(i), b = pair_of((uint8_t)(i + 1));
		uint8_t public_key[32], one[32], two[32];
		struct curve_pair ca, cb;

		curve_from_keypair(&ca, &a);
		curve_from_keypair(&cb, &b);
		assert_int_equal(curve_from_key(public_key, &a.key), ERR_OK);
		assert_memory_equal(public_key, ca.public_key, 32);
		/* The public key is secret * base, and both ends of an exchange
		 * compute the same secret. */
		assert_int_equal(crypto_scalarmult_base(one, ca.secret_key), 0);
		assert_memory_equal(one, ca.public_key, 32);
		assert_int_equal(
			crypto_scalarmult(one, ca.secret_key, cb.public_key),
			0);
		assert_int_equal(
			crypto_scalarmult(two, cb.secret_key, ca.public_key),
			0);
		assert_memory_equal(one, two, 32);
	}
}
