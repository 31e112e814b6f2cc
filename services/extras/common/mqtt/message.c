/* mqtt/message.c -- see message.h. */
#include "mqtt/message.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "text/number.h"

/* True if only blanks follow. Some devices also send their text's final 0. */
static bool is_at_end(struct view bytes, const char *at)
{
	const char *end = (const char *)bytes.data + bytes.size;

	while (at < end && (uint8_t)*at <= ' ')
		at++;
	return at == end;
}

cJSON *message_parse(struct view bytes)
{
	const char *end;

	if (bytes.size == 0)
		return NULL;

	cJSON *json = cJSON_ParseWithLengthOpts(
		(const char *)bytes.data, bytes.size, &end, false);
	if (cJSON_IsObject(json) && is_at_end(bytes, end))
		return json;
	cJSON_Delete(json);
	return NULL;
}

const cJSON *message_at(const cJSON *object, const char *path)
{
	while (object != NULL && cJSON_IsObject(object)) {
		size_t size = strcspn(path, ".");
		object = object->child;
		while (object != NULL && !view_equal(view_text(object->string),
						 view_of(path, size)))
			object = object->next;
		if (path[size] == '\0')
			return object;
		path += size + 1;
	}
	return NULL;
}

const char *message_text(const cJSON *object, const char *path)
{
	const cJSON *field = message_at(object, path);
	return cJSON_IsString(field) ? field->valuestring : "";
}

double message_number(const cJSON *object, const char *path)
{
	const cJSON *field = message_at(object, path);
	return cJSON_IsNumber(field) && isfinite(field->valuedouble)
		       ? field->valuedouble
		       : NAN;
}

int64_t message_integer(const cJSON *object, const char *path)
{
	double number = message_number(object, path);
	return number >= 0 && number <= 0x1p53 &&
			       number == (double)(int64_t)number
		       ? (int64_t)number
		       : -1;
}

bool message_is_ambiguous(const cJSON *json)
{
	const cJSON *field;
	if (cJSON_IsObject(json) && cJSON_GetArraySize(json) > 64)
		return true;
	cJSON_ArrayForEach (field, json) {
		if ((cJSON_IsObject(json) && cJSON_GetObjectItem(json,
						     field->string) != field) ||
			message_is_ambiguous(field))
			return true;
	}
	return false;
}

/* ---- values of a device ---- */

enum message_value message_reject(
	struct message_reader *reader, const char *path)
{
	if (reader->unclear == NULL)
		reader->unclear = path;
	return VALUE_UNCLEAR;
}

/* Find a field that is not null. Of two with one name, cJSON would take the
 * first and Jackson the last. */
static enum message_value find(
	struct message_reader *reader, const cJSON **out, const char *path)
{
	const cJSON *at = reader->object;

	for (const char *name = path; at != NULL && !cJSON_IsNull(at);) {
		const cJSON *field, *found = NULL;
		size_t size = strcspn(name, ".");

		if (!cJSON_IsObject(at))
			return message_reject(reader, path);
		cJSON_ArrayForEach (field, at) {
			if (!view_equal(view_text(field->string),
				    view_of(name, size)))
				continue;
			if (found != NULL)
				return message_reject(reader, path);
			found = field;
		}

		at = found;
		if (name[size] == '\0')
			break;
		name += size + 1;
	}

	*out = at;
	return at == NULL || cJSON_IsNull(at) ? VALUE_ABSENT : VALUE_READ;
}

static struct view trim(const char *text)
{
	static const char blanks[] = " \t\r\n";
	const char *start = text + strspn(text, blanks);
	size_t size = strlen(start);

	while (size > 0 && strchr(blanks, start[size - 1]) != NULL)
		size--;
	return view_of(start, size);
}

/* Find a number or a flag. There, a blank text and "null" count as null. */
static enum message_value find_scalar(
	struct message_reader *reader, const cJSON **out, const char *path)
{
	enum message_value found = find(reader, out, path);
	if (found != VALUE_READ || !cJSON_IsString(*out))
		return found;

	struct view text = trim((*out)->valuestring);
	return text.size == 0 || view_equal(text, view_text("null"))
		       ? VALUE_ABSENT
		       : VALUE_READ;
}

/* Return the value of a number or of a decimal text, or NAN. */
static double number_of(const cJSON *field)
{
	if (!cJSON_IsString(field))
		return cJSON_IsNumber(field) ? field->valuedouble : NAN;

	struct view text = trim(field->valuestring);
	const char *at = (const char *)text.data, *end = at + text.size;
	double number;

	if (number_is_hexadecimal(at))
		return NAN;
	return number_scan(&at, &number) && at == end ? number : NAN;
}

static bool is_whole(double number)
{
	return number >= -0x1p53 && number <= 0x1p53 &&
	       number == (double)(int64_t)number;
}

enum message_value message_read_number(
	struct message_reader *reader, double *out, const char *path)
{
	const cJSON *field;
	enum message_value found = find_scalar(reader, &field, path);
	if (found != VALUE_READ)
		return found;

	double number = number_of(field);
	if (!isfinite(number))
		return message_reject(reader, path);
	*out = number;
	return VALUE_READ;
}

enum message_value message_read_integer(
	struct message_reader *reader, int64_t *out, const char *path)
{
	double number;
	enum message_value found = message_read_number(reader, &number, path);
	if (found != VALUE_READ)
		return found;

	if (!is_whole(number))
		return message_reject(reader, path);
	*out = (int64_t)number;
	return VALUE_READ;
}

enum message_value message_read_flag(
	struct message_reader *reader, bool *out, const char *path)
{
	static const char *const words[] = {
		"false", "true", "False", "True", "FALSE", "TRUE"};
	const cJSON *field;
	enum message_value found = find_scalar(reader, &field, path);
	if (found != VALUE_READ)
		return found;

	if (cJSON_IsBool(field) ||
		(cJSON_IsNumber(field) &&
			(field->valuedouble == 0 || field->valuedouble == 1))) {
		*out = cJSON_IsBool(field) ? cJSON_IsTrue(field)
					   : field->valuedouble != 0;
		return VALUE_READ;
	}

	for (size_t i = 0; i < sizeof(words) / sizeof(*words); i++) {
		if (cJSON_IsString(field) &&
			view_equal(trim(field->valuestring),
				view_text(words[i]))) {
			*out = i % 2 == 1;
			return VALUE_READ;
		}
	}
	return message_reject(reader, path);
}

enum message_value message_read_text(struct message_reader *reader,
	const char **out, char digits[MESSAGE_DIGITS_SIZE], const char *path)
{
	const cJSON *field;
	enum message_value found = find(reader, &field, path);
	if (found != VALUE_READ)
		return found;

	if (cJSON_IsString(field)) {
		*out = field->valuestring;
	} else if (cJSON_IsBool(field)) {
		*out = cJSON_IsTrue(field) ? "true" : "false";
	} else if (cJSON_IsNumber(field)) {
		snprintf(digits, MESSAGE_DIGITS_SIZE, "%.16g",
			field->valuedouble);
		*out = digits;
	} else {
		return message_reject(reader, path);
	}
	return VALUE_READ;
}
