/* airway/auth/issuer.h -- read the keys of the tokens' issuer.
 *
 * Each key of the file is used, or named with the reason why it is not.
 */
#ifndef PERCH_AIRWAY_ISSUER_H
#define PERCH_AIRWAY_ISSUER_H

#include <cjose/cjose.h>

#include "airway/fields.h"

enum { ISSUER_KEYS_MAX = 64, KEY_NAME_SIZE = 100 };

struct issuer_key {
	cjose_jwk_t *jwk;         /* NULL: the key is left out, */
	const char *wrong;        /* for this reason */
	char name[KEY_NAME_SIZE]; /* for the log: its kid, or its position */
	char *kid;                /* NULL: it has none */
};

struct issuer {
	size_t count, usable_count;
	struct issuer_key keys[ISSUER_KEYS_MAX];
	size_t surplus_count; /* further keys, for which there was no room */
};

/* Read a JWKS, one JWK, or keys and certificates in PEM. The result may have no
 * usable key. False: the text is none of these, or it is cut short. */
bool issuer_read(struct issuer *out, struct view text);
void issuer_close(struct issuer *issuer);

/* Return the type of key for this `alg`, or 0 if cjose cannot verify it. */
cjose_jwk_kty_t issuer_key_type(const char *algorithm);

#endif
