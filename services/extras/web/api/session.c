/* web/api/session.c -- sign in: a client signs a challenge, and gets a token.
 *
 * The signature covers the name by which the client has reached the server. So
 * another server cannot pass this one's challenge on, and use the answer.
 */
#include <stdio.h>
#include <string.h>

#include "web/request.h"
#include "web/server.h"

static void serve_challenge(struct http_request *request)
{
	const struct token_issuer *issuer = &web_of(request)->access.issuer;
	char challenge[CHALLENGE_SIZE];

	challenge_make(challenge, issuer, clock_wall());

	struct json *json = json_start();
	json_text(json, "challenge", challenge);
	json_hex(json, "network",
		view_of(&issuer->network, sizeof(issuer->network)));
	web_answer(request, json);
}

/* Return true and the signer's key, or answer with an error. */
static bool check_proof(struct http_request *request, struct key *out)
{
	const char *proof = http_header(request, "X-Perch-Proof"), *host;
	enum err err = sign_in_check(&web_of(request)->access.issuer, out,
		&host, proof != NULL ? proof : "", clock_wall());

	if (err == ERR_ENCODING)
		web_refuse(request, HTTP_BAD_REQUEST, "encoding",
			"expected the header X-Perch-Proof, with the line that "
			"`perch-wallet sign-in` prints");
	else if (err == ERR_EXPIRED)
		web_refuse(request, HTTP_FORBIDDEN, "expired",
			"the challenge is older than %d s, or is from another "
			"server; get a new challenge at /api/v1/challenge",
			CHALLENGE_MS / 1000);
	else if (err != ERR_OK)
		web_refuse(request, HTTP_FORBIDDEN, "signature",
			"the signature is wrong; sign with a wallet that uses "
			"the genesis file of this server's network");
	return err == ERR_OK && web_check_signed_host(request, host);
}

/* EventSource and links can send no header. Without `Path`, the cookie is for
 * the folder of this route, which has the whole API. */
static void set_cookie(struct http_request *request, const char *token)
{
	const char *origin = http_header(request, "Origin");
	bool has_tls = origin != NULL && strncmp(origin, "https:", 6) == 0;
	char cookie[TOKEN_SIZE + 100];

	snprintf(cookie, sizeof(cookie),
		"%s=%s; Max-Age=%d; HttpOnly; SameSite=Strict%s",
		web_of(request)->access.cookie, token, TOKEN_MS / 1000,
		has_tls ? "; Secure" : "");
	http_add_header(request, "Set-Cookie", cookie);
}

static void serve_session(struct http_request *request)
{
	struct web *web = web_of(request);
	char token[TOKEN_SIZE];
	struct key key;

	if (!check_proof(request, &key) || !access_check_state(request))
		return;
	if (access_locks_out(web, &key)) {
		web_refuse(
			request, HTTP_FORBIDDEN, "role", "%s", SUSPENSION_TEXT);
		return;
	}
	if (!access_admits(web, &key)) {
		web_refuse(request, HTTP_FORBIDDEN, "role",
			"this key is not enrolled; ask your company to add the "
			"key as a device, or ask the authority to register it");
		return;
	}

	token_make(token, &web->access.issuer, &key, clock_wall());

	struct json *json = json_start();
	json_text(json, "token", token);
	json_number(json, "valid_ms", TOKEN_MS);
	web_answer(request, json);
	set_cookie(request, token);
}

/* A pilot in the air may have to sign in again. */
const struct web_route routes_session[] = {
	{{"GET", "/api/v1/challenge"}, serve_challenge, .is_urgent = true,
		.is_public = true},
	{{"POST", "/api/v1/session"}, serve_session, .is_urgent = true,
		.is_public = true},
	{{0}},
};
