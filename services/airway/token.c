/* airway/token.c -- verify bearer tokens, and read the issuer's keys. */
#include "token.h"

#include <errno.h>
#include <openssl/core_names.h>
#include <openssl/pem.h>
#include <stdio.h>
#include <string.h>

#include "crypto/crypto.h"

enum {
	KEYS_BYTES_MAX = 256 << 10,
	TOKEN_BYTES_MAX = 8192,
	NUMBER_BYTES_MAX = 1024, /* an RSA modulus of 8,192 bits */
	/* A token is used at once, and its issuer's clock may be ahead. */
	AHEAD_MS = 30000,
};

/* ---- keys ---- */

/* Write one number of a key in `size` bytes. False: the key has none. */
static bool get_number(
	uint8_t *out, size_t size, const EVP_PKEY *key, const char *name)
{
	BIGNUM *number = NULL;
	bool is_there = EVP_PKEY_get_bn_param(key, name, &number) == 1 &&
			BN_bn2binpad(number, out, (int)size) > 0;
	BN_free(number);
	return is_there;
}

static cjose_jwk_t *convert_key(const EVP_PKEY *key)
{
	uint8_t a[NUMBER_BYTES_MAX], b[NUMBER_BYTES_MAX];
	size_t size = ((size_t)EVP_PKEY_get_bits(key) + 7) / 8;
	cjose_jwk_rsa_keyspec rsa = {.n = a, .nlen = size, .e = b, .elen = 4};
	cjose_jwk_ec_keyspec ec = {.x = a, .xlen = size, .y = b, .ylen = size};
	ec.crv = size == 32   ? CJOSE_JWK_EC_P_256
		 : size == 48 ? CJOSE_JWK_EC_P_384
			      : CJOSE_JWK_EC_P_521;

	if (size > NUMBER_BYTES_MAX)
		return NULL;

	if (get_number(a, size, key, OSSL_PKEY_PARAM_RSA_N) &&
		get_number(b, rsa.elen, key, OSSL_PKEY_PARAM_RSA_E))
		return cjose_jwk_create_RSA_spec(&rsa, NULL);
	if (get_number(a, size, key, OSSL_PKEY_PARAM_EC_PUB_X) &&
		get_number(b, size, key, OSSL_PKEY_PARAM_EC_PUB_Y))
		return cjose_jwk_create_EC_spec(&ec, NULL);
	return NULL;
}

static cjose_jwk_t *read_pem(struct view text)
{
	BIO *source = BIO_new_mem_buf(text.data, (int)text.size);
	EVP_PKEY *key = PEM_read_bio_PUBKEY(source, NULL, NULL, "");
	cjose_jwk_t *converted = key == NULL ? NULL : convert_key(key);
	EVP_PKEY_free(key);
	BIO_free(source);
	return converted;
}

/* An issuer's set also has keys for encryption. */
static cjose_jwk_t *read_jwk(const cJSON *json)
{
	const char *use = member_text(json, "use");
	if (use != NULL && strcmp(use, "sig") != 0)
		return NULL;
	char *text = cJSON_PrintUnformatted(json);
	cjose_jwk_t *key = cjose_jwk_import(text, strlen(text), NULL);
	cJSON_free(text);
	return key;
}

/* Keep a key that is long enough (RFC 7518, sections 3.2 and 3.3). */
static void add_key(cjose_jwk_t **keys, size_t *count, cjose_jwk_t *key)
{
	if (key == NULL)
		return;
	bool is_rsa = cjose_jwk_get_kty(key, NULL) == CJOSE_JWK_KTY_RSA;
	if (*count < TOKEN_KEYS_MAX &&
		cjose_jwk_get_keysize(key, NULL) >= (is_rsa ? 2048 : 256))
		keys[(*count)++] = key;
	else
		cjose_jwk_release(key);
}

static size_t read_keys(cjose_jwk_t **keys, struct view text)
{
	size_t count = 0;
	cJSON *json = fields_parse(text);
	const cJSON *set = member_of(json, "keys"), *item;
	if (set == NULL)
		add_key(keys, &count,
			json == NULL ? read_pem(text) : read_jwk(json));
	cJSON_ArrayForEach (item, set)
		add_key(keys, &count, read_jwk(item));
	cJSON_Delete(json);
	return count;
}

bool tokens_load(struct tokens *tokens, char *why)
{
	static char text[KEYS_BYTES_MAX];
	cjose_jwk_t *keys[TOKEN_KEYS_MAX];

	FILE *file = stat(tokens->path, &tokens->file) == 0
			     ? fopen(tokens->path, "re")
			     : NULL;
	if (file == NULL) {
		snprintf(why, TOKEN_WHY,
			"%s: %s; --jwt-keys names the keys of the tokens' "
			"issuer",
			tokens->path, strerror(errno));
		return false;
	}

	size_t size = fread(text, 1, sizeof(text), file);
	fclose(file);

	size_t count = read_keys(keys, view_of(text, size));
	if (count == 0) {
		snprintf(why, TOKEN_WHY,
			"%s has no usable key; give a JWKS, a JWK or a public "
			"key in PEM: RSA of 2048 bits or more, P-256, P-384, "
			"P-521, or a secret of 256 bits or more",
			tokens->path);
		return false;
	}

	tokens_close(tokens);
	memcpy(tokens->keys, keys, count * sizeof(*keys));
	tokens->key_count = count;
	return true;
}

bool tokens_are_outdated(const struct tokens *tokens)
{
	struct stat now;
	return stat(tokens->path, &now) == 0 &&
	       (now.st_ino != tokens->file.st_ino ||
		       now.st_size != tokens->file.st_size ||
		       now.st_ctim.tv_sec != tokens->file.st_ctim.tv_sec ||
		       now.st_ctim.tv_nsec != tokens->file.st_ctim.tv_nsec);
}

void tokens_close(struct tokens *tokens)
{
	while (tokens->key_count > 0)
		cjose_jwk_release(tokens->keys[--tokens->key_count]);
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
	const char *id = member_text(json, "operator_id"), *wrong = NULL;
	const cJSON *from = member_of(json, "nbf");

	out->from = 0;
	if (!is_text(member_of(json, "iss"), tokens->issuer))
		wrong = "its claim iss is not that of --jwt-issuer";
	else if (!has_audience(member_of(json, "aud"), tokens->audience))
		wrong = "its claim aud is not that of --jwt-audience";
	else if (!read_seconds(&out->until, member_of(json, "exp")) ||
		 (from != NULL && !read_seconds(&out->from, from)))
		wrong = "its claim exp or nbf is no time";
	else if (id == NULL || strlen(id) > OPERATOR_ID_MAX)
		wrong = "it has no usable claim operator_id";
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
		if (size == 0 || size > TOKEN_BYTES_MAX ||
			token[size] != (part < 2 ? '.' : '\0'))
			return false;
		token += size + 1;
	}
	return true;
}

/* The key decides the kind of algorithm, not the token (RFC 8725, 3.1). No
 * extension is known, so a header with `crit` fits no key. */
static bool fits(const cjose_jwk_t *key, const cJSON *header)
{
	const char *algorithm = member_text(header, "alg");
	const char *wanted = member_text(header, "kid");
	const char *own = cjose_jwk_get_kid(key, NULL);
	cjose_jwk_kty_t type = cjose_jwk_get_kty(key, NULL);
	const char *known = type == CJOSE_JWK_KTY_RSA
				    ? "RS256 RS384 RS512 PS256 PS384 PS512"
			    : type == CJOSE_JWK_KTY_EC ? "ES256 ES384 ES512"
						       : "HS256 HS384 HS512";
	return algorithm != NULL && strlen(algorithm) == 5 &&
	       strchr(algorithm, ' ') == NULL &&
	       strstr(known, algorithm) != NULL &&
	       member_of(header, "crit") == NULL &&
	       (wanted == NULL || own == NULL || strcmp(wanted, own) == 0);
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

static const char *open_token(const struct tokens *tokens,
	struct token_claims *out, const char *token)
{
	const char *wrong = "no key of --jwt-keys has signed it";
	cJSON *header = read_header(token);
	bool is_signed = false;

	for (size_t i = 0; i < tokens->key_count && !is_signed; i++) {
		uint8_t *payload;
		size_t size;
		if (!fits(tokens->keys[i], header))
			continue;

		cjose_jws_t *jws = cjose_jws_import(token, strlen(token), NULL);
		is_signed = jws != NULL &&
			    cjose_jws_verify(jws, tokens->keys[i], NULL) &&
			    cjose_jws_get_plaintext(jws, &payload, &size, NULL);
		if (is_signed)
			wrong = tokens_read_claims(
				tokens, out, view_of(payload, size));
		cjose_jws_release(jws);
	}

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
	*why = now >= claims->until            ? "it has expired"
	       : now + AHEAD_MS < claims->from ? "it is not valid yet"
					       : NULL;
	return *why == NULL ? claims->operator_id : NULL;
}
