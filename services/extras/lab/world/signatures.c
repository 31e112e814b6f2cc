/* lab/world/signatures.c -- verifies each signature once, not at every node.
 *
 * Ed25519 took three quarters of a run. The linker puts these functions in the
 * place of those of crypto/crypto.h. They give the same results, so a run has
 * the same trace with and without them.
 */
#include <string.h>

#include "crypto/crypto.h"

enum { VALID_MAX = 1 << 16 };

/* Valid signatures. A new one replaces the one in its slot. */
static struct valid_signature {
	struct hash signed_bytes; /* key, type, network and body */
	struct signature signature;
} valid[VALID_MAX];

static struct hash hash_signed(const struct key *key, const char *type,
	const struct hash *network, struct view body)
{
	const struct view parts[] = {view_of(key->bytes, KEY_SIZE),
		view_of(type, strlen(type) + 1),
		view_of(network->bytes, HASH_SIZE), body};
	return hash_parts(parts, 4);
}

static struct valid_signature *slot_of(const struct hash *hash)
{
	return &valid[hash->bytes[0] << 8 | hash->bytes[1]];
}

__typeof__(signature_make) __real_signature_make, __wrap_signature_make;
__typeof__(signature_check) __real_signature_check, __wrap_signature_check;

/* A key signs the same bytes in the same way each time (RFC 8032 §5.1.6). */
void __wrap_signature_make(struct signature *out, const struct keypair *pair,
	const char *type, const struct hash *network, struct view body)
{
	struct hash hash = hash_signed(&pair->key, type, network, body);
	struct valid_signature *slot = slot_of(&hash);
	if (!hash_equal(&slot->signed_bytes, &hash))
		__real_signature_make(
			&slot->signature, pair, type, network, body);
	slot->signed_bytes = hash;
	*out = slot->signature;
}

enum err __wrap_signature_check(const struct signature *signature,
	const struct key *key, const char *type, const struct hash *network,
	struct view body)
{
	struct hash hash = hash_signed(key, type, network, body);
	const struct valid_signature *slot = slot_of(&hash);
	if (hash_equal(&slot->signed_bytes, &hash) &&
		memcmp(&slot->signature, signature, sizeof(*signature)) == 0)
		return ERR_OK;
	return __real_signature_check(signature, key, type, network, body);
}
