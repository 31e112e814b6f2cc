/* tests/unit/extras/web/web_tokens.c -- the texts with which a client signs in.
 */
/* test: short sanitized needs=web */
#include "unit/unit.h"

#include <stdio.h>
#include <string.h>

#include "base/hex.h"
#include "web/access/tokens.h"

#define NOW INT64_C(1800000000000)

static const uint8_t seed[32] = {1}, other_seed[32] = {2};
static const struct hash network = {{1}}, other_network = {{2}};
static struct token_issuer issuer;
static struct keypair pair;

static void setup(void)
{
	crypto_start();
	issuer = token_issuer_of(seed, &network, 0);
	keypair_from_seed(&pair, (const uint8_t[32]){3});
}

static void teardown(void)
{
}

AROUND_EACH(setup, teardown);

/* Return a proof for a challenge that `from` has made at NOW. */
static char *prove(const struct token_issuer *from, const char *type,
	const struct hash *signed_network)
{
	static char proof[400];
	char challenge[CHALLENGE_SIZE], body[150], key[65], digits[129];
	struct signature signature;

	challenge_make(challenge, from, NOW);
	snprintf(body, sizeof(body), "%s.perch.example:443", challenge);
	signature_make(
		&signature, &pair, type, signed_network, view_text(body));
	snprintf(proof, sizeof(proof), "%s.%s.%s",
		hex_encode(key, view_of(&pair.key, KEY_SIZE)),
		hex_encode(digits, view_of(&signature, SIGNATURE_SIZE)), body);
	return proof;
}

static enum err check(const char *proof, time_ms now)
{
	const char *host;
	struct key key;
	enum err err = sign_in_check(&issuer, &key, &host, proof, now);

	if (err == ERR_OK) {
		assert_true(key_equal(&key, &pair.key));
		assert_string_equal(host, "perch.example:443");
	}
	return err;
}

static bool opens(const char *token, time_ms now)
{
	struct key key;

	return token_open(&issuer, &key, token, now);
}

/* The vector is from hashlib.blake2b of Python. */
TEST(a_mac_is_keyed_blake2b)
{
	struct mac mac = mac_make(&(struct mac){{1}}, "a", view_text("b"));
	char digits[MAC_TEXT_SIZE];

	assert_string_equal(hex_encode(digits, view_of(&mac, sizeof(mac))),
		"9ed8fb0ee7bc472b5502fb592d80c05c186b1ee431b3896e96a940e13d85f3"
		"b2");
}

TEST(a_challenge_and_a_token_expire)
{
	const char *proof = prove(&issuer, "sign_in", &network);
	char token[TOKEN_SIZE];
	struct key key;

	assert_int_equal(check(proof, NOW + CHALLENGE_MS - 1), ERR_OK);
	assert_int_equal(check(proof, NOW + CHALLENGE_MS), ERR_EXPIRED);

	token_make(token, &issuer, &pair.key, NOW);
	assert_true(token_open(&issuer, &key, token, NOW + TOKEN_MS - 1));
	assert_true(key_equal(&key, &pair.key));
	assert_false(opens(token, NOW + TOKEN_MS));
}

TEST(a_signature_for_something_else_is_no_proof)
{
	assert_int_equal(
		check(prove(&issuer, "tx", &network), NOW), ERR_SIGNATURE);
	assert_int_equal(check(prove(&issuer, "sign_in", &other_network), NOW),
		ERR_SIGNATURE);
}

TEST(the_texts_of_another_key_network_or_chain_are_refused)
{
	const struct token_issuer others[] = {
		token_issuer_of(other_seed, &network, 0),
		token_issuer_of(seed, &other_network, 0),
		token_issuer_of(seed, &network, 1),
	};
	struct mac own = calendar_secret(&issuer, &pair.key, 1, 0).mac;
	char token[TOKEN_SIZE];

	for (size_t i = 0; i < 3; i++) {
		struct mac secret =
			calendar_secret(&others[i], &pair.key, 1, 0).mac;

		token_make(token, &others[i], &pair.key, NOW);
		assert_false(opens(token, NOW));
		assert_int_equal(
			check(prove(&others[i], "sign_in", &network), NOW),
			ERR_EXPIRED);
		assert_false(mac_equal(&secret, &own));
	}
}

TEST(each_character_counts)
{
	char *proof = prove(&issuer, "sign_in", &network);
	char token[TOKEN_SIZE];

	token_make(token, &issuer, &pair.key, NOW);
	for (char *at = proof; *at != '\0'; at++) {
		char old = *at;

		*at = old == '1' ? '2' : '1';
		assert_int_not_equal(check(proof, NOW), ERR_OK);
		*at = '\0';
		assert_int_not_equal(check(proof, NOW), ERR_OK);
		*at = old;
	}
	for (char *at = token; *at != '\0'; at++) {
		char old = *at;

		*at = old == '1' ? '2' : '1';
		assert_false(opens(token, NOW));
		*at = '\0';
		assert_false(opens(token, NOW));
		*at = old;
	}
}
