/* airway/auth/token.h -- verify bearer tokens: signed JWTs (RFC 7519).
 *
 * cjose verifies the signature, and nothing else. So this module checks that
 * the algorithm fits the key, and the claims exp, nbf, iss and aud.
 */
#ifndef PERCH_AIRWAY_TOKEN_H
#define PERCH_AIRWAY_TOKEN_H

#include <sys/stat.h>

#include "issuer.h"

enum {
	TOKEN_CACHE_MAX = 1024,
	TOKEN_WHY = 400,
	OPERATOR_ID_MAX = 100, /* bytes */
};

struct token_claims {
	struct hash token; /* hash of the token's text */
	time_ms from, until;
	char operator_id[OPERATOR_ID_MAX + 1];
};

struct tokens {
	/* The caller sets these three. The file has a JWKS, one JWK, or a
	 * public key in PEM. */
	const char *path, *issuer, *audience;
	struct stat file; /* when it was last read; all 0: that has failed */
	struct issuer keys;
	char why[TOKEN_WHY]; /* room for the reason of a refusal */
	/* Verified tokens, by their hash. A new one replaces an old one. */
	struct token_claims cache[TOKEN_CACHE_MAX];
};

/* Read the keys. False: none is usable; `why` (TOKEN_WHY bytes) has cause and
 * fix. */
bool tokens_open(struct tokens *tokens, char *why);
/* If the file has changed, read it again, and forget the verified tokens. Only
 * a file that is unreadable or damaged leaves the earlier keys in use. */
void tokens_refresh(struct tokens *tokens);
void tokens_close(struct tokens *tokens);

/* Return the operator_id of a token that is valid now. It is borrowed until the
 * next call. NULL: *why is the reason, for the log only. */
const char *tokens_verify(struct tokens *tokens, const char *token, time_ms now,
	const char **why);
/* Check the payload of a token. Return what is wrong with it, or NULL. */
const char *tokens_read_claims(const struct tokens *tokens,
	struct token_claims *out, struct view payload);

#endif
