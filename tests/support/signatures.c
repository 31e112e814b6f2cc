/* support/signatures.c -- see signatures.h. */
#include "support/signatures.h"

#include <sodium.h>
#include <string.h>

#include "base/check.h"
#include "base/hex.h"
#include "crypto/ed25519.h"

static const char *const torsion[TORSION_ENCODINGS] = {
	"0100000000000000000000000000000000000000000000000000000000000000",
	"ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
	"0000000000000000000000000000000000000000000000000000000000000000",
	"0000000000000000000000000000000000000000000000000000000000000080",
	"26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05",
	"26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc85",
	"c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a",
	"c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac03fa",
	"0100000000000000000000000000000000000000000000000000000000000080",
	"ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
	"edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
	"edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
	"eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
	"eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
};

static void make_point(uint8_t out[32], uint8_t scalar[32], struct odd_point in)
{
	uint8_t wide[64], multiple[32];
	int at = in.torsion % (in.seed ? TORSION_POINTS : TORSION_ENCODINGS);
	CHECK(hex_decode(out, 32, torsion[at]) == ERR_OK);
	memset(scalar, 0, 32);
	if (in.seed == 0)
		return;
	crypto_hash_sha512(wide, &in.seed, 1);
	crypto_core_ed25519_scalar_reduce(scalar, wide);
	CHECK(crypto_scalarmult_ed25519_base_noclamp(multiple, scalar) == 0);
	CHECK(crypto_core_ed25519_add(out, multiple, out) == 0);
}

struct odd_signature odd_sign(
	struct odd_point key, struct odd_point r, struct view message)
{
	struct odd_signature out = {.size = SIGNATURE_SIZE + message.size};
	uint8_t secret[32], nonce[32], wide[64], h[32];
	CHECK(message.size <= ODD_MESSAGE_MAX);
	make_point(out.key.bytes, secret, key);
	make_point(out.bytes, nonce, r);
	memcpy(out.bytes + 32, out.key.bytes, KEY_SIZE);
	if (message.size > 0)
		memcpy(out.bytes + SIGNATURE_SIZE, message.data, message.size);
	/* RFC 8032 §5.1.6: S = nonce + SHA-512(R, key, message) * secret. */
	crypto_hash_sha512(wide, out.bytes, out.size);
	crypto_core_ed25519_scalar_reduce(h, wide);
	crypto_core_ed25519_scalar_mul(h, h, secret);
	crypto_core_ed25519_scalar_add(out.bytes + 32, nonce, h);
	return out;
}

bool odd_verify(const struct odd_signature *signature)
{
	struct odd_signature copy = *signature;
	bool expected =
		crypto_sign_verify_detached(copy.bytes,
			copy.bytes + SIGNATURE_SIZE, copy.size - SIGNATURE_SIZE,
			copy.key.bytes) == 0;
	CHECK(ed25519_verify(&copy.key, copy.bytes, copy.size) == expected);
	return expected;
}
