/* web/access/tokens.c -- see tokens.h.
 *
 * A challenge is UNTIL MAC, and a token is KEY UNTIL MAC, without the spaces.
 * The MAC covers the digits before it.
 */
#include "tokens.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/hex.h"

enum { TIME_DIGITS = 16, KEY_DIGITS = 2 * KEY_SIZE };

struct token_issuer token_issuer_of(
	const uint8_t seed[32], const struct hash *network, uint64_t chain)
{
	struct token_issuer issuer = {.network = *network};
	char purpose[40];
	struct mac key;

	memcpy(key.bytes, seed, sizeof(key.bytes));
	snprintf(purpose, sizeof(purpose), "perch-web/%" PRIu64, chain);
	issuer.secret =
		mac_make(&key, purpose, view_of(network, sizeof(*network)));
	explicit_bzero(&key, sizeof(key));
	return issuer;
}

/* Append UNTIL and MAC to the `used` digits of a text. */
static void seal(char *text, size_t used, const struct token_issuer *issuer,
	const char *purpose, time_ms until)
{
	snprintf(text + used, TIME_DIGITS + 1, "%016" PRIx64, (uint64_t)until);

	struct mac mac = mac_make(&issuer->secret, purpose, view_text(text));
	hex_encode(text + used + TIME_DIGITS, view_of(&mac, sizeof(mac)));
}

/* True if `seal` has made this text, and its time has not passed. */
static bool is_sealed(const char *text, size_t used,
	const struct token_issuer *issuer, const char *purpose, time_ms now)
{
	size_t size = used + TIME_DIGITS;
	char until[TIME_DIGITS + 1] = "";
	struct mac given;

	if (strlen(text) < size || hex_decode(given.bytes, sizeof(given.bytes),
					   text + size) != ERR_OK)
		return false;

	struct mac mac =
		mac_make(&issuer->secret, purpose, view_of(text, size));
	memcpy(until, text + used, TIME_DIGITS);
	return mac_equal(&mac, &given) && now < strtoll(until, NULL, 16);
}

void challenge_make(char out[CHALLENGE_SIZE], const struct token_issuer *issuer,
	time_ms now)
{
	seal(out, 0, issuer, "challenge", now + CHALLENGE_MS);
}

/* Copy a field that fills `out` and ends with a dot, and step behind it. */
static bool take_field(char *out, size_t size, const char **text)
{
	if (strcspn(*text, ".") != size - 1 || (*text)[size - 1] != '.')
		return false;

	memcpy(out, *text, size - 1);
	out[size - 1] = '\0';
	*text += size;
	return true;
}

static bool take_hex(uint8_t *out, size_t size, const char **text)
{
	char digits[2 * SIGNATURE_SIZE + 1];

	return take_field(digits, 2 * size + 1, text) &&
	       hex_decode(out, size, digits) == ERR_OK;
}

enum err sign_in_check(const struct token_issuer *issuer, struct key *key,
	const char **host, const char *proof, time_ms now)
{
	char challenge[CHALLENGE_SIZE];
	struct signature signature;
	struct key signer;

	if (!take_hex(signer.bytes, KEY_SIZE, &proof) ||
		!take_hex(signature.bytes, SIGNATURE_SIZE, &proof))
		return ERR_ENCODING;

	struct view body = view_text(proof);
	if (!take_field(challenge, sizeof(challenge), &proof))
		return ERR_ENCODING;
	if (!is_sealed(challenge, 0, issuer, "challenge", now))
		return ERR_EXPIRED;
	if (signature_check(&signature, &signer, "sign_in", &issuer->network,
		    body) != ERR_OK)
		return ERR_SIGNATURE;

	*key = signer;
	*host = proof;
	return ERR_OK;
}

void token_make(char out[TOKEN_SIZE], const struct token_issuer *issuer,
	const struct key *key, time_ms now)
{
	hex_encode(out, view_of(key, sizeof(*key)));
	seal(out, KEY_DIGITS, issuer, "token", now + TOKEN_MS);
}

bool token_open(const struct token_issuer *issuer, struct key *out,
	const char *token, time_ms now)
{
	char digits[KEY_DIGITS + 1] = "";

	if (!is_sealed(token, KEY_DIGITS, issuer, "token", now))
		return false;
	memcpy(digits, token, KEY_DIGITS);
	return hex_decode(out->bytes, KEY_SIZE, digits) == ERR_OK;
}

struct calendar_secret calendar_secret(const struct token_issuer *issuer,
	const struct key *holder, uint32_t party, uint64_t renewals)
{
	char digits[KEY_DIGITS + 1], text[KEY_DIGITS + 40];

	snprintf(text, sizeof(text), "%s %" PRIu32 " %" PRIu64,
		hex_encode(digits, view_of(holder, KEY_SIZE)), party, renewals);
	return (struct calendar_secret){*holder,
		mac_make(&issuer->secret, "calendar", view_text(text))};
}
