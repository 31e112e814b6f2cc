/* crypto/ed25519.c -- verify with lib25519 if it is there, else with libsodium.
 */
#include "crypto/ed25519.h"

#include <string.h>
#ifdef PERCH_LIB25519
#include <lib25519.h>
#else
#include <sodium.h>
#endif

#include "base/check.h"

#define FF_10 "\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff"

/* The y coordinates of the points of small order, least significant byte first.
 * p is 2^255 - 19. */
static const uint8_t small_order[][32 + 1] = {
	"\x00",                          /* 0: order 4 */
	"\x01",                          /* 1: order 1 */
	"\xec" FF_10 FF_10 FF_10 "\x7f", /* p - 1: order 2 */
	"\xed" FF_10 FF_10 FF_10 "\x7f", /* p, which means 0 */
	"\xee" FF_10 FF_10 FF_10 "\x7f", /* p + 1, which means 1 */
	/* The points of order 8. */
	"\x26\xe8\x95\x8f\xc2\xb2\x27\xb0\x45\xc3\xf4\x89\xf2\xef\x98\xf0"
	"\xd5\xdf\xac\x05\xd3\xc6\x33\x39\xb1\x38\x02\x88\x6d\x53\xfc\x05",
	"\xc7\x17\x6a\x70\x3d\x4d\xd8\x4f\xba\x3c\x0b\x76\x0d\x10\x67\x0f"
	"\x2a\x20\x53\xfa\x2c\x39\xcc\xc6\x4e\xc7\xfd\x77\x92\xac\x03\x7a",
};

bool ed25519_has_small_order(const uint8_t point[32])
{
	uint8_t y[32];
	memcpy(y, point, sizeof(y));
	y[31] &= 0x7f; /* the highest bit is the sign of x */
	for (size_t i = 0; i < sizeof(small_order) / sizeof(*small_order);
		i++) {
		if (memcmp(y, small_order[i], sizeof(y)) == 0)
			return true;
	}
	return false;
}

const char *ed25519_library(void)
{
#ifdef PERCH_LIB25519
	return "lib25519";
#else
	return "libsodium";
#endif
}

bool ed25519_verify(const struct key *key, uint8_t *bytes, size_t size)
{
	CHECK(size >= SIGNATURE_SIZE);
	/* RFC 8032 allows these points, and so does lib25519. */
	if (ed25519_has_small_order(key->bytes) ||
		ed25519_has_small_order(bytes))
		return false;
#ifdef PERCH_LIB25519
	long long message_size;
	return lib25519_sign_open(bytes, &message_size, bytes, (long long)size,
		       key->bytes) == 0;
#else
	return crypto_sign_verify_detached(bytes, bytes + SIGNATURE_SIZE,
		       size - SIGNATURE_SIZE, key->bytes) == 0;
#endif
}
