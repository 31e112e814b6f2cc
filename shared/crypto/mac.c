/* crypto/mac.c -- see mac.h. */
#include "crypto/mac.h"

#include <sodium.h>
#include <string.h>

#include "base/check.h"

struct mac mac_make(
	const struct mac *key, const char *purpose, struct view bytes)
{
	crypto_generichash_state state;
	struct mac out;

	CHECK(crypto_generichash_init(&state, key->bytes, sizeof(key->bytes),
		      sizeof(out.bytes)) == 0);
	CHECK(crypto_generichash_update(&state, (const uint8_t *)purpose,
		      strlen(purpose) + 1) == 0);
	CHECK(crypto_generichash_update(&state, bytes.data, bytes.size) == 0);
	CHECK(crypto_generichash_final(&state, out.bytes, sizeof(out.bytes)) ==
		0);
	return out;
}

bool mac_equal(const struct mac *a, const struct mac *b)
{
	return sodium_memcmp(a->bytes, b->bytes, sizeof(a->bytes)) == 0;
}
