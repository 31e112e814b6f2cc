/* wallet/commands/sign_in.c -- `sign-in`: sign a challenge of perch-web.
 *
 * The wallet speaks no HTTP: the user's own client carries both texts.
 */
#include "wallet/wallet.h"

#include <perch/plan.h>
#include <stdio.h>
#include <string.h>

enum { HOST_BYTES_MAX = 260 };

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

static int run_command(struct wallet *wallet)
{
	struct view name = read_host(wallet, wallet->options.args[0]);
	char host[HOST_BYTES_MAX + 1], proof[PERCH_SIGN_IN_SIZE];

	snprintf(host, sizeof(host), "%.*s", (int)name.size, name.data);
	wallet_open(wallet, NEED_KEY);
	if (!perch_sign_in(
		    wallet_call(wallet), wallet->options.args[1], host, proof))
		wallet_refuse(wallet, "CHALLENGE",
			"expected the field `challenge` of the answer to "
			"/api/v1/challenge");

	struct json json = wallet_json();
	json_text(&json, "proof", proof);
	if (wallet->json)
		wallet_json_print(&json);
	else
		puts(proof);
	return wallet_close(wallet, EXIT_GRANTED);
}

const struct command command_sign_in = {
	.name = "sign-in",
	.group = GROUP_KEYS,
	.summary = "sign in to perch-web, to get a token for its API",
	.doc = "Sign a challenge from the perch-web server at URL, and print "
	       "the proof. Send the proof to that server within 2 minutes to "
	       "get a token, with which a script can read the API of a closed "
	       "network for an hour. The proof does not authorise any "
	       "transaction, and a server with another host name rejects it.",
	.words = "URL CHALLENGE",
	.examples =
		"  url=https://perch.example.com\n"
		"  challenge=$(curl -s $url/api/v1/challenge | jq -r "
		".challenge)\n"
		"  perch-wallet sign-in $url $challenge >proof\n"
		"  token=$(curl -s -X POST -H \"X-Perch-Proof: $(cat proof)\" "
		"\\\n"
		"    $url/api/v1/session | jq -r .token)\n"
		"  curl -H \"Authorization: Bearer $token\" $url/api/v1/ports",
	.run = run_command,
};
