/* tests/fuzz/extras/airway.c -- two fuzz targets: the fields of a request to
 * perch-airway, and its bearer token.
 */
#include <stdlib.h>
#include <string.h>

#include "airway/auth/token.h"
#include "base/check.h"
#include "fuzz/extras/targets.h"

static const struct field types[] = {
	{"a", FIELD_TEXT, 0, 24},
	{"a", FIELD_UUID},
	{"a", FIELD_TIME},
	{"a", FIELD_INTEGER, 1, INT32_MAX},
	{"a", FIELD_NUMBER, -90, 90},
	{"a", FIELD_FLAG},
	{"a", FIELD_DIGITS, 0, 2},
	{"a", FIELD_IMAGE, 0, 100},
	{"a", FIELD_ARRAY, 1, 3},
};

static char *text_of(struct view input)
{
	char *text = calloc(1, input.size + 1);
	CHECK(text != NULL);
	if (input.size > 0)
		memcpy(text, input.data, input.size);
	return text;
}

/* A value that is accepted is the same after it was written and read again. */
static void check_field(const struct field *field, const cJSON *from)
{
	const struct field table[] = {*field, {0}};
	cJSON *first = cJSON_CreateObject(), *second = cJSON_CreateObject();
	char text[TIME_SIZE];
	time_ms again;
	if (fields_read(first, table, from) != NULL) {
		CHECK(first->child == NULL);
	} else if (first->child != NULL && field->type == FIELD_TIME) {
		time_ms time = field_integer(first, "a", -1);
		CHECK(time >= 0 && time <= FOR_EVER);
		CHECK(time_read(&again, rfc3339_write(text, time)));
		CHECK(again == time);
	} else if (!cJSON_IsNull(first->child) && field->type != FIELD_ARRAY) {
		CHECK(fields_read(second, table, first) == NULL);
		CHECK(cJSON_Compare(first, second, true));
	}
	cJSON_Delete(first);
	cJSON_Delete(second);
}

/* The input is a body, a query parameter, a header, and the order of a list. */
void fuzz_airway_request(struct view input)
{
	char *text = text_of(input), order[ORDER_SIZE];
	cJSON *body = fields_parse(input), *query = cJSON_CreateObject();
	cJSON_AddStringToObject(query, "a", text);
	for (size_t i = 0; i < sizeof(types) / sizeof(*types); i++) {
		check_field(&types[i], body);
		check_field(&types[i], query);
	}
	(void)language_is_japanese(text, false);
	if (order_write(order, text, input.size % 2 == 0 ? "0" : "1,0"))
		CHECK(strpbrk(order, "'\"();-*/") == NULL);
	cJSON_Delete(body);
	cJSON_Delete(query);
	free(text);
}

/* Each key of a file is usable, or has a reason. */
static void check_keys(struct view input)
{
	static struct issuer issuer;
	(void)issuer_read(&issuer, input);
	for (size_t i = 0; i < issuer.count; i++)
		CHECK((issuer.keys[i].jwk == NULL) !=
			(issuer.keys[i].wrong == NULL));
	issuer_close(&issuer);
}

/* No input has the signature of this key. Claims that are accepted have all
 * that is needed. */
void fuzz_airway_token(struct view input)
{
	static struct tokens tokens = {.issuer = "i", .audience = "a"};
	struct token_claims claims;
	const char *why = NULL;
	char *text = text_of(input);
	if (tokens.keys.count == 0)
		tokens.keys.keys[tokens.keys.count++].jwk =
			cjose_jwk_create_oct_random(256, NULL);
	CHECK(tokens_verify(&tokens, text, 0, &why) == NULL && why != NULL);
	if (tokens_read_claims(&tokens, &claims, input) == NULL) {
		cJSON *json = fields_parse(input);
		CHECK(cJSON_IsNumber(field_of(json, "exp")));
		CHECK(field_of(json, "aud") != NULL);
		CHECK(strcmp(field_text(json, "iss"), "i") == 0);
		CHECK(strcmp(field_text(json, "operator_id"),
			      claims.operator_id) == 0);
		cJSON_Delete(json);
	}
	free(text);
	check_keys(input);
}
