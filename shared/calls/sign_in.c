/* calls/sign_in.c -- signs a challenge of perch-web, for a closed network. */
#include <perch/plan.h>
#include <stdio.h>
#include <string.h>

#include "base/hex.h"
#include "client/call.h"
#include "client/convert.h"
#include "client/host.h"
#include "crypto/crypto.h"

enum { CHALLENGE_BYTES_MAX = 200, HOST_BYTES_MAX = 260 };

/* A dot in a challenge would let the server choose the signed host. */
static bool is_challenge(const char *text)
{
	size_t size = strspn(text, "0123456789abcdef");

	return size > 0 && size <= CHALLENGE_BYTES_MAX && text[size] == '\0';
}

bool perch_sign_in(struct perch_call *call, const char *challenge,
	const char *host, char proof[PERCH_SIGN_IN_SIZE])
{
	CALL_SCOPE(call);
	char body[CHALLENGE_BYTES_MAX + HOST_BYTES_MAX + 2];
	char key_hex[2 * KEY_SIZE + 1], signature_hex[2 * SIGNATURE_SIZE + 1];
	size_t host_size = strcspn(host, "/");

	if (host_size == 0 || host_size > HOST_BYTES_MAX ||
		host[host_size] != '\0')
		return call_fail(call, PERCH_INVALID, "encoding",
			"the host is not valid; give a host name like "
			"perch.example.com");
	if (!is_challenge(challenge))
		return call_fail(call, PERCH_UNPROVED, "encoding",
			"the server sent a malformed challenge, so nothing was "
			"signed; check that its address is that of perch-web");

	const struct keypair *pair = perch_keypair_of(call->client);
	struct hash network = write_hash(&perch_network_of(call->client)->id);
	struct signature signature;

	snprintf(body, sizeof(body), "%s.%s", challenge, host);
	signature_make(&signature, pair, "sign_in", &network, view_text(body));
	snprintf(proof, PERCH_SIGN_IN_SIZE, "%s.%s.%s",
		hex_encode(key_hex, view_of(&pair->key, KEY_SIZE)),
		hex_encode(signature_hex, view_of(&signature, SIGNATURE_SIZE)),
		body);
	return true;
}
