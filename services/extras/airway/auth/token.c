/* airway/auth/token.c -- verify bearer tokens with the issuer's newest keys. */
#include "token.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "client/convert.h"
#include "config/secret.h"
#include "crypto/crypto.h"
#include "service/log.h"

enum {
	KEYS_BYTES_MAX = 256 << 10,
	PART_BYTES_MAX = 24 << 10, /* a token has three parts */
	/* A token is used at once, and its issuer's clock may be ahead. */
	AHEAD_MS = 30000,
};

#define KNOWN_KEYS                                                             \
	"give a JWKS, a JWK or a public key in PEM: RSA of 2048 bits or "      \
	"more, P-256, P-384, P-521, or a secret of 256 bits or more"

/* ---- the file of keys ---- */

static void log_left_out(const struct tokens *tokens)
{
	const struct issuer *issuer = &tokens->keys;
	for (size_t i = 0; i < issuer->count; i++) {
		if (issuer->keys[i].jwk == NULL)
			log_each(LOG_LEVEL_WARN, "token",
				"ignored the key %s of %s: %s",
				issuer->keys[i].name, tokens->path,
				issuer->keys[i].wrong);
	}
	if (issuer->surplus_count > 0)
		log_warn("token",
			"ignored the last %zu keys of %s: the limit is %d "
			"keys; remove old keys",
			issuer->surplus_count, tokens->path, ISSUER_KEYS_MAX);
}

/* True if a key also signs tokens. The other keys are public. */
static bool has_secret(const struct issuer *keys)
{
	for (size_t i = 0; i < keys->count; i++) {
		if (keys->keys[i].jwk != NULL &&
			cjose_jwk_get_kty(keys->keys[i].jwk, NULL) ==
				CJOSE_JWK_KTY_OCT)
			return true;
	}
	return false;
}

/* Replace the keys, also by none: the issuer may have withdrawn them all.
 * False: the file is unreadable, damaged or exposes a secret, and the earlier
 * keys stay. */
static bool load(struct tokens *tokens, char *why)
{
	static char text[KEYS_BYTES_MAX];
	static struct issuer keys;

	FILE *file = stat(tokens->path, &tokens->file) == 0
			     ? fopen(tokens->path, "re")
			     : NULL;
	if (file == NULL) {
		snprintf(why, TOKEN_WHY,
			"%s: %s; set --jwt-keys to the file with the token "
			"issuer's keys",
			tokens->path, strerror(errno));
		tokens->file =
			(struct stat){0}; /* try again at the next look */
		return false;
	}

	size_t size = fread(text, 1, sizeof(text), file);
	const char *exposure = secret_check_fd(fileno(file));
	fclose(file);
	if (size == sizeof(text) || !issuer_read(&keys, view_of(text, size))) {
		snprintf(why, TOKEN_WHY,
			"%s is damaged, has no keys, or is 256 KB or "
			"larger; " KNOWN_KEYS,
			tokens->path);
		return false;
	}
	if (exposure != NULL && has_secret(&keys)) {
		snprintf(why, TOKEN_WHY, "%s: %s", tokens->path, exposure);
		issuer_close(&keys);
		return false;
	}

	tokens_close(tokens);
	tokens->keys = keys;
	log_left_out(tokens);
	return true;
}

bool tokens_open(struct tokens *tokens, char *why)
{
	if (!load(tokens, why))
		return false;
	if (tokens->keys.usable_count == 0)
		snprintf(why, TOKEN_WHY, "%s has no usable key; " KNOWN_KEYS,
			tokens->path);
	return tokens->keys.usable_count > 0;
}

static bool is_outdated(const struct tokens *tokens)
{
	struct stat now;
	return stat(tokens->path, &now) != 0 ||
	       now.st_ino != tokens->file.st_ino ||
	       now.st_size != tokens->file.st_size ||
	       now.st_ctim.tv_sec != tokens->file.st_ctim.tv_sec ||
	       now.st_ctim.tv_nsec != tokens->file.st_ctim.tv_nsec;
}

void tokens_refresh(struct tokens *tokens)
{
	char why[TOKEN_WHY];
	bool was_missing = tokens->file.st_ino == 0;

	if (!is_outdated(tokens))
		return;

	if (!load(tokens, why)) {
		if (!was_missing || tokens->file.st_ino != 0)
			log_error("token", "the old keys stay in use: %s", why);
	} else if (tokens->keys.usable_count == 0) {
		log_error("token",
			"%s has no usable key, so every token is "
			"refused; " KNOWN_KEYS,
			tokens->path);
	} else {
		log_info("token", "read the new keys of %s: %zu are in use",
			tokens->path, tokens->keys.usable_count);
	}
}

void tokens_close(struct tokens *tokens)
{
	issuer_close(&tokens->keys);
	memset(tokens->cache, 0, sizeof(tokens->cache));
}

/* ---- claims ---- */

static bool is_text(const cJSON *value, const char *text)
{
	return cJSON_IsString(value) && strcmp(value->valuestring, text) == 0;
}

static bool has_audience(const cJSON *value, const char *audience)
{
	const cJSON *list = cJSON_IsArray(value) ? value : NULL, *item;
	cJSON_ArrayForEach (item, list) {
		if (is_text(item, audience))
			return true;
	}
	return is_text(value, audience);
}

static bool read_seconds(time_ms *out, const cJSON *value)
{
	double seconds = cJSON_GetNumberValue(value); /* NaN: no number */
	if (!(seconds >= 0 && seconds < 1e15))
		return false;
	*out = (time_ms)(seconds * 1000);
	return true;
}

const char *tokens_read_claims(const struct tokens *tokens,
	struct token_claims *out, struct view payload)
{
	cJSON *json = fields_parse(payload);
	const char *id = field_text(json, "operator_id"), *wrong = NULL;
	const cJSON *from = field_of(json, "nbf");

	out->from = 0;
	if (json == NULL)
		wrong = "the token's claims are not a JSON object";
	else if (!is_text(field_of(json, "iss"), tokens->issuer))
		wrong = "the token's claim iss does not match --jwt-issuer";
	else if (!has_audience(field_of(json, "aud"), tokens->audience))
		wrong = "the token's claim aud does not match --jwt-audience";
	else if (!read_seconds(&out->until, field_of(json, "exp")) ||
		 (from != NULL && !read_seconds(&out->from, from)))
		wrong = "the token's claim exp or nbf is not a valid time";
	else if (id == NULL || strlen(id) > OPERATOR_ID_MAX)
		wrong = "the token has no usable claim operator_id";
	else
		memcpy(out->operator_id, id, strlen(id) + 1);

	cJSON_Delete(json);
	return wrong;
}

/* ---- signatures ---- */

/* True if the token has three parts in base64url. */
static bool is_compact(const char *token)
{
	for (int part = 0; part < 3; part++) {
		size_t size =
			strspn(token, "abcdefghijklmnopqrstuvwxyz-_"
				      "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789");
		if (size == 0 || size > PART_BYTES_MAX ||
			token[size] != (part < 2 ? '.' : '\0'))
			return false;
		token += size + 1;
	}
	return true;
}

static cJSON *read_header(const char *token)
{
	uint8_t *bytes = NULL;
	size_t size;
	if (!is_compact(token) ||
		!cjose_base64url_decode(
			token, strcspn(token, "."), &bytes, &size, NULL))
		return NULL;
	cJSON *header = fields_parse(view_of(bytes, size));
	cjose_get_dealloc()(bytes);
	return header;
}

/* Return why no key can verify a token with this header, or NULL. */
static const char *check_header(struct tokens *tokens, const cJSON *header)
{
	const char *algorithm = field_text(header, "alg");
	char name[16];

	if (header == NULL)
		return "the token is not a signed JWT: expected three parts in "
		       "base64url, of 24 KB at most";
	if (field_of(header, "crit") != NULL)
		return "the token's header has crit, but this service supports "
		       "no extensions";
	if (issuer_key_type(algorithm) != 0)
		return NULL;

	convert_printable(name, sizeof(name),
		view_text(algorithm == NULL ? "(missing)" : algorithm));
	snprintf(tokens->why, TOKEN_WHY,
		"the token's alg %s is not supported; configure the issuer to "
		"sign with RS256, PS256, ES256, HS256, or their 384 or 512 "
		"variants",
		name);
	return tokens->why;
}

/* The key decides the kind of algorithm, not the token (RFC 8725, 3.1). */
static bool fits(const struct issuer_key *key, const cJSON *header)
{
	const char *kid = field_text(header, "kid");
	return key->jwk != NULL &&
	       cjose_jwk_get_kty(key->jwk, NULL) ==
		       issuer_key_type(field_text(header, "alg")) &&
	       (kid == NULL || key->kid == NULL || strcmp(kid, key->kid) == 0);
}

/* Say why no key has verified a token that names this kid, or none. */
static const char *explain_unsigned(struct tokens *tokens, const char *kid)
{
	const char *wrong = "the file has no such key; check whether the key "
			    "was withdrawn, or the file is out of date";
	char name[KEY_NAME_SIZE];

	if (kid == NULL)
		return "no key of --jwt-keys has signed the token";

	for (size_t i = 0; i < tokens->keys.count; i++) {
		const struct issuer_key *key = &tokens->keys.keys[i];
		if (key->kid != NULL && strcmp(key->kid, kid) == 0)
			wrong = key->jwk == NULL
					? key->wrong
					: "that key has not signed the token";
	}

	convert_printable(name, sizeof(name), view_text(kid));
	snprintf(tokens->why, TOKEN_WHY,
		"the token refers to the key %s of --jwt-keys: %s", name,
		wrong);
	return tokens->why;
}

static const char *open_signed(struct tokens *tokens, struct token_claims *out,
	const char *token, const cJSON *header)
{
	const char *wrong = NULL;
	bool is_signed = false;

	CHECK(tokens != NULL);
	for (size_t i = 0; i < tokens->keys.count && !is_signed; i++) {
		const struct issuer_key *key = &tokens->keys.keys[i];
		uint8_t *payload;
		size_t size;
		if (!fits(key, header))
			continue;

		cjose_jws_t *jws = cjose_jws_import(token, strlen(token), NULL);
		is_signed = jws != NULL &&
			    cjose_jws_verify(jws, key->jwk, NULL) &&
			    cjose_jws_get_plaintext(jws, &payload, &size, NULL);
		if (is_signed)
			wrong = tokens_read_claims(
				tokens, out, view_of(payload, size));
		cjose_jws_release(jws);
	}

	return is_signed ? wrong
			 : explain_unsigned(tokens, field_text(header, "kid"));
}

static const char *open_token(
	struct tokens *tokens, struct token_claims *out, const char *token)
{
	cJSON *header = read_header(token);
	const char *wrong = check_header(tokens, header);
	if (wrong == NULL)
		wrong = open_signed(tokens, out, token, header);
	cJSON_Delete(header);
	return wrong;
}

const char *tokens_verify(
	struct tokens *tokens, const char *token, time_ms now, const char **why)
{
	struct token_claims read = {.token = hash_bytes(view_text(token))};
	size_t place = read.token.bytes[0] * 256u + read.token.bytes[1];
	struct token_claims *claims = &tokens->cache[place % TOKEN_CACHE_MAX];
	if (!hash_equal(&claims->token, &read.token)) {
		*why = open_token(tokens, &read, token);
		if (*why != NULL)
			return NULL;
		*claims = read;
	}
	*why = now >= claims->until            ? "the token has expired"
	       : now + AHEAD_MS < claims->from ? "the token is not valid yet"
					       : NULL;
	return *why == NULL ? claims->operator_id : NULL;
}
