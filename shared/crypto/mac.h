/* crypto/mac.h -- message authentication codes: libsodium's keyed BLAKE2b-256.
 *
 * With a MAC, a server recognises what it has given out, and stores nothing.
 */
#ifndef PERCH_CRYPTO_MAC_H
#define PERCH_CRYPTO_MAC_H

#include "base/err.h"
#include "base/view.h"

/* A MAC, or a key for MACs. So the MAC of one key can be the next key. */
struct mac {
	uint8_t bytes[32];
};

/* Return the MAC of purpose || 0x00 || bytes. So a MAC for one purpose is
 * invalid for any other. */
struct mac mac_make(
	const struct mac *key, const char *purpose, struct view bytes);
/* Compare in constant time. */
MUST_CHECK bool mac_equal(const struct mac *a, const struct mac *b);

#endif
