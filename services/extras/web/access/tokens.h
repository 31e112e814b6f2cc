/* web/access/tokens.h -- the texts with which a client gets into a closed
 * network: challenges, proofs, tokens and the secrets of calendars.
 *
 * The server stores none of them: it recognises its own by their MAC. So nobody
 * can fill a table, and a restart ends no session. Times are milliseconds of
 * the wall clock, which the caller reads.
 */
#ifndef PERCH_WEB_TOKENS_H
#define PERCH_WEB_TOKENS_H

#include "crypto/crypto.h"
#include "crypto/mac.h"

enum {
	CHALLENGE_MS = 120000, /* enough to type a passphrase */
	TOKEN_MS = 3600000,
	/* Sizes of the texts, with their NUL. All digits are hexadecimal. */
	MAC_TEXT_SIZE = 2 * sizeof(struct mac) + 1,
	CHALLENGE_SIZE = 2 * sizeof(uint64_t) + MAC_TEXT_SIZE,
	TOKEN_SIZE = 2 * KEY_SIZE + CHALLENGE_SIZE,
};

struct token_issuer {
	struct mac secret;
	struct hash network;
};

/* seed: that of perch-web's key. Servers with one key accept each other's
 * tokens, as they must behind a load balancer. */
struct token_issuer token_issuer_of(
	const uint8_t seed[32], const struct hash *network, uint64_t chain);

void challenge_make(char out[CHALLENGE_SIZE], const struct token_issuer *issuer,
	time_ms now);
/* Verify KEY.SIGNATURE.CHALLENGE.HOST. The signature has the type name
 * `sign_in`, and covers CHALLENGE.HOST. `host` points into `proof`: the caller
 * must compare it with its own names. ERR_ENCODING: the text is no proof.
 * ERR_EXPIRED: the challenge is old, or another server's. ERR_SIGNATURE. */
MUST_CHECK enum err sign_in_check(const struct token_issuer *issuer,
	struct key *key, const char **host, const char *proof, time_ms now);

/* A token says that its bearer has proved to have `key`. It does not say that
 * the key is enrolled. */
void token_make(char out[TOKEN_SIZE], const struct token_issuer *issuer,
	const struct key *key, time_ms now);
/* False: the token is old, or not this issuer's. */
MUST_CHECK bool token_open(const struct token_issuer *issuer, struct key *out,
	const char *token, time_ms now);

/* The secret of a calendar's address. It names the key that has obtained it, so
 * that the address stops working when that key is no longer enrolled. */
struct calendar_secret {
	struct key holder;
	struct mac mac;
};

/* party: its number. renewals: its number `calendar`. */
struct calendar_secret calendar_secret(const struct token_issuer *issuer,
	const struct key *holder, uint32_t party, uint64_t renewals);

#endif
