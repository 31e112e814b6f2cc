/* wallet/commands/sign_in.c -- `sign-in`: sign a challenge of perch-web.
 *
 * The wallet speaks no HTTP: the user's own client carries both texts.
 */
#include "wallet/wallet.h"

#include <stdio.h>
#include <string.h>

#include "base/hex.h"
#include "crypto/crypto.h"

enum { HOST_BYTES_MAX = 260, CHALLENGE_BYTES_MAX = 200 };

/* Return the host of a URL, with its port. Refuse a user's name before it: in
 * http://a:1@b/, the signature would be for a, and b would get it. */
static struct view read_host(const struct wallet *wallet, const char *url)
{
	const char *scheme_end = url + strspn(url, "htps");
	const char *host =
		strncmp(scheme_end, "://", 3) == 0 ? scheme_end + 3 : url;
	size_t size = strspn(host, "abcdefghijklmnopqrstuvwxyz0123456789"
				   "ABCDEFGHIJKLMNOPQRSTUVWXYZ.-_:[]");

	if (size == 0 || size > HOST_BYTES_MAX || size != strcspn(host, "/"))
		wallet_refuse(wallet, url,
			"expected the address of the page, like "
			"https://perch.example.com");
	return view_of(host, size);
}

/* A dot in a challenge would let the server choose the signed host. */
static void check_challenge(const struct wallet *wallet, const char *challenge)
{
	size_t size = strspn(challenge, "0123456789abcdef");

	if (size == 0 || size > CHALLENGE_BYTES_MAX || challenge[size] != '\0')
		wallet_refuse(wallet, "CHALLENGE",
			"expected the field `challenge` of the answer to "
			"/api/v1/challenge");
}

static struct hash read_network(const struct wallet *wallet)
{
	static struct perch_network network;
	const char *path = wallet_text(wallet, "genesis");
	char why[PERCH_WHY_MAX];
	struct hash id;

	if (path == NULL)
		wallet_refuse(wallet, "--genesis",
			"missing; give the network's genesis file");
	if (perch_genesis_read(path, &network, why) != PERCH_OK)
		wallet_refuse(wallet, "--genesis", why);
	memcpy(&id, &network.id, sizeof(id));
	return id;
}

static void print_proof(const struct wallet *wallet, const struct key *key,
	const struct signature *signature, const char *body)
{
	char key_hex[2 * KEY_SIZE + 1], signature_hex[2 * SIGNATURE_SIZE + 1];
	char proof[1024];

	snprintf(proof, sizeof(proof), "%s.%s.%s",
		hex_encode(key_hex, view_of(key, KEY_SIZE)),
		hex_encode(signature_hex, view_of(signature, SIGNATURE_SIZE)),
		body);
	if (!wallet->json) {
		puts(proof);
		return;
	}

	struct json json = wallet_json();
	json_text(&json, "proof", proof);
	wallet_json_print(&json);
}

static int run_command(struct wallet *wallet)
{
	struct view host = read_host(wallet, wallet->options.args[0]);
	const char *challenge = wallet->options.args[1];
	const char *path = wallet_text(wallet, "key");
	char body[CHALLENGE_BYTES_MAX + HOST_BYTES_MAX + 2];
	struct signature signature;
	struct keypair pair;
	uint8_t seed[32];

	check_challenge(wallet, challenge);
	snprintf(body, sizeof(body), "%s.%.*s", challenge, (int)host.size,
		host.data);
	if (path == NULL)
		wallet_refuse(wallet, "--key",
			"missing; give the path of the key file");

	struct hash network = read_network(wallet);
	wallet_seed(wallet, path, seed);
	keypair_from_seed(&pair, seed);
	signature_make(&signature, &pair, "sign_in", &network, view_text(body));
	explicit_bzero(seed, sizeof(seed));
	explicit_bzero(pair.secret, sizeof(pair.secret));

	print_proof(wallet, &pair.key, &signature, body);
	return EXIT_GRANTED;
}

const struct command command_sign_in = {
	.name = "sign-in",
	.group = GROUP_KEYS,
	.summary = "sign in to perch-web, to get a token for its API",
	.doc = "Sign a challenge of the perch-web at URL, and print the proof. "
	       "Within 2 minutes, that server gives a token for it, with which "
	       "a script reads the API of a closed network for an hour. The "
	       "proof signs no transaction, and a server with another name "
	       "rejects it.",
	.words = "URL CHALLENGE",
	.examples =
		"  url=https://perch.example.com\n"
		"  challenge=$(curl -s $url/api/v1/challenge | jq -r "
		".challenge)\n"
		"  perch-wallet sign-in $url $challenge --config alice.conf "
		">proof\n"
		"  token=$(curl -s -X POST -H \"X-Perch-Proof: $(cat proof)\" "
		"\\\n"
		"    $url/api/v1/session | jq -r .token)\n"
		"  curl -H \"Authorization: Bearer $token\" $url/api/v1/ports",
	.run = run_command,
};
