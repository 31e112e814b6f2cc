/* airway/auth/issuer.c -- see issuer.h. */
#include "issuer.h"

#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "client/convert.h"

enum { NUMBER_BYTES_MAX = 2048 }; /* an RSA modulus of 16,384 bits */

struct key_number {
	size_t size;
	uint8_t bytes[NUMBER_BYTES_MAX + 1];
};

static const char unknown_type[] =
	"its type is not RSA, EC or oct; the library cjose does not support "
	"other types, such as Ed25519";
static const char wrong_numbers[] = "its key parameters are missing or invalid";

cjose_jwk_kty_t issuer_key_type(const char *algorithm)
{
	if (algorithm == NULL || strlen(algorithm) != 5 ||
		algorithm[1] != 'S' ||
		(strcmp(algorithm + 2, "256") != 0 &&
			strcmp(algorithm + 2, "384") != 0 &&
			strcmp(algorithm + 2, "512") != 0))
		return 0;
	if (algorithm[0] == 'R' || algorithm[0] == 'P')
		return CJOSE_JWK_KTY_RSA;
	if (algorithm[0] == 'E')
		return CJOSE_JWK_KTY_EC;
	return algorithm[0] == 'H' ? CJOSE_JWK_KTY_OCT : 0;
}

/* ---- a key from its numbers: these return what is wrong, or NULL ---- */

/* Give a number exactly `size` bytes. Issuers drop a leading zero byte, or add
 * one for the sign. False: the number is too large. */
static bool resize(struct key_number *number, size_t size)
{
	BIGNUM *value = BN_bin2bn(number->bytes, (int)number->size, NULL);
	bool fits = BN_bn2binpad(value, number->bytes, (int)size) > 0;
	BN_free(value);
	number->size = size;
	return fits;
}

static const char *make_ec(cjose_jwk_t **out, const char *curve,
	struct key_number *x, struct key_number *y)
{
	static const struct {
		const char *name, *openssl_name;
		cjose_jwk_ec_curve id;
		size_t size;
	} curves[] = {
		{"P-256", "prime256v1", CJOSE_JWK_EC_P_256, 32},
		{"P-384", "secp384r1", CJOSE_JWK_EC_P_384, 48},
		{"P-521", "secp521r1", CJOSE_JWK_EC_P_521, 66},
	};

	for (size_t i = 0; curve != NULL && i < 3; i++) {
		size_t size = curves[i].size;
		const cjose_jwk_ec_keyspec spec = {.crv = curves[i].id,
			.x = x->bytes,
			.xlen = size,
			.y = y->bytes,
			.ylen = size};
		if (strcmp(curve, curves[i].name) != 0 &&
			strcmp(curve, curves[i].openssl_name) != 0)
			continue;

		if (resize(x, size) && resize(y, size))
			*out = cjose_jwk_create_EC_spec(&spec, NULL);
		return *out == NULL ? wrong_numbers : NULL;
	}
	return "its curve is not P-256, P-384 or P-521";
}

static const char *make_rsa(
	cjose_jwk_t **out, struct key_number *n, struct key_number *e)
{
	const cjose_jwk_rsa_keyspec spec = {
		.n = n->bytes, .nlen = n->size, .e = e->bytes, .elen = e->size};
	if (n->size > 0 && e->size > 0)
		*out = cjose_jwk_create_RSA_spec(&spec, NULL);
	return *out == NULL ? wrong_numbers : NULL;
}

/* ---- JWK ---- */

/* Decode a field in base64url, or in plain base64 as some issuers write it.
 * The number is empty if the field is missing or malformed. */
static struct key_number *decode(
	struct key_number *out, const cJSON *json, const char *name)
{
	const char *from = field_text(json, name);
	char text[NUMBER_BYTES_MAX * 4 / 3 + 8];
	uint8_t *bytes;
	size_t length = 0, size;

	out->size = 0;
	if (from == NULL || strlen(from) > sizeof(text))
		return out;
	for (; *from != '\0' && *from != '='; from++)
		text[length++] = *from == '+'   ? '-'
				 : *from == '/' ? '_'
						: *from;

	if (length == 0 ||
		!cjose_base64url_decode(text, length, &bytes, &size, NULL))
		return out;
	if (size <= sizeof(out->bytes)) {
		memcpy(out->bytes, bytes, size);
		out->size = size;
	}
	cjose_get_dealloc()(bytes);
	return out;
}

/* An issuer's set also has keys for encryption (RFC 7517, section 4). */
static bool is_for_signatures(const cJSON *json)
{
	const char *use = field_text(json, "use");
	const cJSON *operations = field_of(json, "key_ops"), *item;
	bool signs = cJSON_GetArraySize(operations) == 0;

	cJSON_ArrayForEach (item, operations)
		signs = signs ||
			(cJSON_IsString(item) &&
				(strcmp(item->valuestring, "verify") == 0 ||
					strcmp(item->valuestring, "sign") ==
						0));
	return signs && (use == NULL || strcmp(use, "sig") == 0);
}

static const char *read_jwk(cjose_jwk_t **out, const cJSON *json)
{
	const char *type = field_text(json, "kty");
	struct key_number a, b;

	if (!is_for_signatures(json))
		return "its field use or key_ops does not permit signatures";
	if (type != NULL && strcmp(type, "RSA") == 0)
		return make_rsa(
			out, decode(&a, json, "n"), decode(&b, json, "e"));
	if (type != NULL && strcmp(type, "EC") == 0)
		return make_ec(out, field_text(json, "crv"),
			decode(&a, json, "x"), decode(&b, json, "y"));
	if (type == NULL || strcmp(type, "oct") != 0)
		return unknown_type;

	if (decode(&a, json, "k")->size > 0)
		*out = cjose_jwk_create_oct_spec(a.bytes, a.size, NULL);
	explicit_bzero(&a, sizeof(a));
	return *out == NULL ? wrong_numbers : NULL;
}

/* ---- PEM ---- */

static struct key_number *export(
	struct key_number *out, const EVP_PKEY *key, const char *name)
{
	BIGNUM *value = NULL;
	out->size = 0;
	if (EVP_PKEY_get_bn_param(key, name, &value) == 1 &&
		BN_num_bytes(value) <= NUMBER_BYTES_MAX)
		out->size = (size_t)BN_bn2bin(value, out->bytes);
	BN_free(value);
	return out;
}

static EVP_PKEY *open_der(const char *label, const uint8_t *bytes, long size)
{
	if (strcmp(label, PEM_STRING_PUBLIC) == 0)
		return d2i_PUBKEY(NULL, &bytes, size);
	if (strcmp(label, PEM_STRING_RSA_PUBLIC) == 0)
		return d2i_PublicKey(EVP_PKEY_RSA, NULL, &bytes, size);

	X509 *certificate = d2i_X509(NULL, &bytes, size);
	EVP_PKEY *key =
		certificate == NULL ? NULL : X509_get_pubkey(certificate);
	X509_free(certificate);
	return key;
}

static const char *read_public_key(cjose_jwk_t **out, const EVP_PKEY *key)
{
	struct key_number a, b;
	char curve[64] = "";

	if (key == NULL)
		return "it is neither a public key nor a certificate";
	if (EVP_PKEY_is_a(key, "RSA") || EVP_PKEY_is_a(key, "RSA-PSS"))
		return make_rsa(out, export(&a, key, OSSL_PKEY_PARAM_RSA_N),
			export(&b, key, OSSL_PKEY_PARAM_RSA_E));
	if (!EVP_PKEY_is_a(key, "EC"))
		return unknown_type;

	EVP_PKEY_get_group_name(key, curve, sizeof(curve), NULL);
	return make_ec(out, curve, export(&a, key, OSSL_PKEY_PARAM_EC_PUB_X),
		export(&b, key, OSSL_PKEY_PARAM_EC_PUB_Y));
}

/* ---- the set ---- */

/* Add a key, which is taken, or the reason why there is none. RFC 7518 gives
 * the least sizes, in its sections 3.2 and 3.3. */
static void add_key(struct issuer *issuer, cjose_jwk_t *jwk, const char *wrong,
	const char *kid)
{
	if (issuer->count == ISSUER_KEYS_MAX) {
		issuer->surplus_count++;
		cjose_jwk_release(jwk);
		return;
	}

	if (jwk != NULL &&
		cjose_jwk_get_keysize(jwk, NULL) <
			(cjose_jwk_get_kty(jwk, NULL) == CJOSE_JWK_KTY_RSA
					? 2048
					: 256)) {
		wrong = "it is too short: an RSA key needs at least 2048 bits, "
			"and a secret at least 256 bits";
		cjose_jwk_release(jwk);
		jwk = NULL;
	}

	struct issuer_key *key = &issuer->keys[issuer->count++];
	*key = (struct issuer_key){.jwk = jwk, .wrong = wrong};
	issuer->usable_count += jwk != NULL;
	snprintf(key->name, KEY_NAME_SIZE, "number %zu", issuer->count);
	if (kid != NULL) {
		key->kid = strdup(kid);
		CHECK(key->kid != NULL);
		convert_printable(key->name, KEY_NAME_SIZE, view_text(kid));
	}
}

static void add_jwk(struct issuer *issuer, const cJSON *json)
{
	cjose_jwk_t *jwk = NULL;
	const char *wrong = read_jwk(&jwk, json);
	add_key(issuer, jwk, wrong, field_text(json, "kid"));
}

/* False: the text has no block of PEM, or a damaged one. */
static bool add_pem(struct issuer *issuer, struct view text)
{
	BIO *source = BIO_new_mem_buf(text.data, (int)text.size);
	char *label, *header;
	uint8_t *bytes;
	long size;

	while (PEM_read_bio(source, &label, &header, &bytes, &size) == 1) {
		EVP_PKEY *key = open_der(label, bytes, size);
		cjose_jwk_t *jwk = NULL;
		const char *wrong = read_public_key(&jwk, key);
		add_key(issuer, jwk, wrong, NULL);

		EVP_PKEY_free(key);
		OPENSSL_free(label);
		OPENSSL_free(header);
		OPENSSL_free(bytes);
	}

	bool is_whole =
		ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
	ERR_clear_error();
	BIO_free(source);
	return is_whole && issuer->count > 0;
}

bool issuer_read(struct issuer *out, struct view text)
{
	cJSON *json = fields_parse(text);
	const cJSON *set = field_of(json, "keys"), *item;
	bool is_read = true;

	*out = (struct issuer){0};
	/* Go writes an empty list as null, or leaves it out. */
	if (cJSON_IsArray(set) || cJSON_IsNull(set) ||
		(json != NULL && json->child == NULL)) {
		cJSON_ArrayForEach (item, set)
			add_jwk(out, item);
	} else if (field_of(json, "kty") != NULL) {
		add_jwk(out, json);
	} else {
		is_read = text.size > 0 && add_pem(out, text);
	}

	cJSON_Delete(json);
	if (!is_read)
		issuer_close(out);
	return is_read;
}

void issuer_close(struct issuer *issuer)
{
	for (size_t i = 0; i < issuer->count; i++) {
		cjose_jwk_release(issuer->keys[i].jwk);
		free(issuer->keys[i].kid);
	}
	*issuer = (struct issuer){0};
}
