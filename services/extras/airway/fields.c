/* airway/fields.c -- check the fields of a request, and convert values. */
#include "fields.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <time.h>

#include "base/check.h"
#include "base/hex.h"
#include "config/duration.h"
#include "text/number.h"
#include "wire/wire.h"

#define DIGITS "0123456789"
#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

/* ---- UUIDs, times, orders and languages ---- */

bool uuid_read(struct id *out, const char *text)
{
	char digits[2 * ID_SIZE + 1] = "";
	size_t count = 0;
	if (strlen(text) != UUID_SIZE - 1)
		return false;
	for (size_t i = 0; text[i] != '\0'; i++) {
		if (i != 8 && i != 13 && i != 18 && i != 23)
			digits[count++] = (char)tolower((uint8_t)text[i]);
		else if (text[i] != '-')
			return false;
	}
	return hex_decode(out->bytes, ID_SIZE, digits) == ERR_OK;
}

char *uuid_write(char out[UUID_SIZE], const struct id *id)
{
	char hex[2 * ID_SIZE + 1];
	hex_encode(hex, view_of(id, ID_SIZE));
	snprintf(out, UUID_SIZE, "%.8s-%.4s-%.4s-%.4s-%.12s", hex, hex + 8,
		hex + 12, hex + 16, hex + 20);
	return out;
}

bool time_read(time_ms *out, const char *text)
{
	char copy[64];
	if (snprintf(copy, sizeof(copy), "%s", text) >= (int)sizeof(copy))
		return false;
	/* An unescaped plus in a query arrives as a space. */
	char *space = strrchr(copy + strcspn(copy, "Tt:"), ' ');
	if (space != NULL && isdigit((uint8_t)space[1]))
		*space = '+';
	bool is_late = strspn(copy, DIGITS) == 4 && strcmp(copy, "2100") > 0;
	if (is_late)
		memcpy(copy, "2096", 4);
	if (rfc3339_parse(copy, out) != ERR_OK)
		return false;
	*out = is_late ? FOR_EVER : *out;
	return true;
}

char *rfc3339_write(char out[TIME_SIZE], time_ms time)
{
	time_t seconds = (time_t)(time / 1000);
	struct tm parts;
	gmtime_r(&seconds, &parts);
	size_t size = strftime(out, TIME_SIZE, "%Y-%m-%dT%H:%M:%S", &parts);
	snprintf(out + size, TIME_SIZE - size,
		time % 1000 == 0 ? "Z" : ".%03dZ", (int)(time % 1000));
	return out;
}

bool order_write(char out[ORDER_SIZE], const char *columns, const char *orders)
{
	size_t used = 0;

	out[0] = '\0';
	if (columns == NULL || orders == NULL)
		return columns == orders;

	for (;; orders += 2) {
		int size = (int)strspn(columns, LETTERS);
		used += (size_t)snprintf(out + used, ORDER_SIZE - used,
			"[%.*s] %s, ", size, columns,
			orders[0] == '1' ? "DESC" : "ASC");
		if (size == 0 || columns[size] != orders[1] ||
			used >= ORDER_SIZE)
			return false;
		if (orders[1] == '\0')
			return true;
		columns += size + 1;
	}
}

bool language_is_japanese(const char *header, bool otherwise)
{
	double best = 0;
	for (; *header != '\0'; header += strcspn(header, ",")) {
		header += strspn(header, ", \t");
		const char *mark = memchr(header, '=', strcspn(header, ","));
		const char *number = mark == NULL ? "1" : mark + 1;
		double weight = 0;

		(void)number_scan(&number, &weight);
		bool is_japanese = strncasecmp(header, "ja", 2) == 0;
		if ((is_japanese || strncasecmp(header, "en", 2) == 0) &&
			!isalpha((uint8_t)header[2]) && weight > best) {
			best = weight;
			otherwise = is_japanese;
		}
	}
	return otherwise;
}

/* ---- fields of objects ---- */

const cJSON *field_of(const cJSON *object, const char *name)
{
	return cJSON_GetObjectItemCaseSensitive(object, name);
}

const char *field_text(const cJSON *object, const char *name)
{
	return cJSON_GetStringValue(field_of(object, name));
}

int64_t field_integer(const cJSON *object, const char *name, int64_t otherwise)
{
	const cJSON *field = field_of(object, name);
	return cJSON_IsNumber(field) ? (int64_t)field->valuedouble : otherwise;
}

/* True if JSON has a NUL, as a byte or as an escape. */
static bool has_nul(struct view bytes)
{
	for (size_t i = 0; i + 6 <= bytes.size; i++) {
		if (memcmp(bytes.data + i, "\\u0000", 6) == 0)
			return true;
		i += bytes.data[i] == '\\';
	}
	return memchr(bytes.data, '\0', bytes.size) != NULL;
}

cJSON *fields_parse(struct view bytes)
{
	if (bytes.size == 0 || has_nul(bytes) || !text_is_utf8(bytes))
		return NULL;
	char *text = strndup((const char *)bytes.data, bytes.size);
	CHECK(text != NULL);
	cJSON *json = cJSON_ParseWithOpts(text, NULL, true);
	free(text);
	if (cJSON_IsObject(json))
		return json;
	cJSON_Delete(json);
	return NULL;
}

/* ---- one value of each type; NULL: it is wrong ---- */

static cJSON *read_text(const struct field *field, const char *text)
{
	int count = 0;
	for (const char *at = text; *at != '\0'; at++)
		count += (*at & 0xc0) != 0x80;
	return count >= field->min && count <= field->max &&
			       text_is_utf8(view_text(text))
		       ? cJSON_CreateString(text)
		       : NULL;
}

/* A number may come as a text: query parameters always do. */
static cJSON *read_number(const struct field *field, const cJSON *value)
{
	const char *text = cJSON_GetStringValue(value);
	double number = cJSON_GetNumberValue(value);

	if ((text != NULL && !number_parse(&number, text)) ||
		!(number >= field->min && number <= field->max) ||
		(field->type == FIELD_INTEGER && number != (int)number))
		return NULL;
	return cJSON_CreateNumber(number);
}

static cJSON *read_flag(const cJSON *value, const char *text)
{
	if (cJSON_IsTrue(value) || strcasecmp(text, "true") == 0)
		return cJSON_CreateTrue();
	return cJSON_IsFalse(value) || strcasecmp(text, "false") == 0
		       ? cJSON_CreateFalse()
		       : NULL;
}

static cJSON *read_digits(const struct field *field, const char *text)
{
	for (const char *at = text;
		*at >= '0' + field->min && *at <= '0' + field->max; at += 2) {
		if (at[1] != ',')
			return at[1] == '\0' ? cJSON_CreateString(text) : NULL;
	}
	return NULL;
}

static cJSON *read_image(const struct field *field, const char *text)
{
	static const char *const heads[] = {"data:image/png;base64,",
		"data:image/jpeg;base64,", "data:image/heif;base64,"};
	for (size_t i = 0; i < sizeof(heads) / sizeof(*heads); i++) {
		if (strncmp(text, heads[i], strlen(heads[i])) != 0)
			continue;
		const char *data = text + strlen(heads[i]);
		size_t size = strspn(data, DIGITS LETTERS "+/");
		size_t padding = strspn(data + size, "=");
		if (data[size + padding] == '\0' && padding <= 2 &&
			size * 3 / 4 <= (size_t)field->max)
			return cJSON_CreateString(text);
	}
	return NULL;
}

static cJSON *read_array(const struct field *field, const cJSON *value)
{
	const cJSON *item;
	int count = cJSON_GetArraySize(value);
	if (!cJSON_IsArray(value) || count < field->min || count > field->max)
		return NULL;
	cJSON_ArrayForEach (item, value) {
		if (!cJSON_IsObject(item))
			return NULL;
	}
	return cJSON_CreateArrayReference(value->child);
}

static cJSON *read_value(const struct field *field, const cJSON *value)
{
	bool is_text = cJSON_IsString(value);
	const char *text = is_text ? value->valuestring : "";
	char uuid[UUID_SIZE];
	struct id id;
	time_ms time;

	switch (field->type) {
	case FIELD_TEXT:
		return is_text ? read_text(field, text) : NULL;
	case FIELD_UUID:
		return uuid_read(&id, text)
			       ? cJSON_CreateString(uuid_write(uuid, &id))
			       : NULL;
	case FIELD_TIME:
		return time_read(&time, text) ? cJSON_CreateNumber((double)time)
					      : NULL;
	case FIELD_INTEGER:
	case FIELD_NUMBER:
		return read_number(field, value);
	case FIELD_FLAG:
		return read_flag(value, text);
	case FIELD_DIGITS:
		return read_digits(field, text);
	case FIELD_IMAGE:
		return read_image(field, text);
	case FIELD_ARRAY:
		return read_array(field, value);
	}
	return NULL;
}

/* True if this value removes a stored one. */
static bool is_removal(const struct field *field, const cJSON *value)
{
	return value != NULL && cJSON_IsString(value) &&
	       value->valuestring[0] == '\0' && !field->is_required &&
	       (field->type == FIELD_UUID || field->type == FIELD_IMAGE ||
		       (field->type == FIELD_TEXT && field->min == 0));
}

const struct field *fields_read(
	cJSON *to, const struct field *table, const cJSON *from)
{
	for (const struct field *field = table; field->name != NULL; field++) {
		const cJSON *value = field_of(from, field->name);
		if ((value == NULL || cJSON_IsNull(value)) &&
			!field->is_required)
			continue;
		cJSON *read = is_removal(field, value)
				      ? cJSON_CreateNull()
				      : read_value(field, value);
		if (read == NULL)
			return field;
		cJSON_AddItemToObjectCS(to, field->name, read);
	}
	return NULL;
}
