/* text/json.c -- append to a buffer, and keep a stack of open objects. */
#include "text/json.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "base/hex.h"
#include "wire/wire.h"

struct json json_of(char *buffer, size_t size)
{
	CHECK(size > 0);
	buffer[0] = '\0';
	return (struct json){.text = buffer, .size = size};
}

static void append(struct json *json, const char *bytes, size_t count)
{
	if (json->failed || count >= json->size - json->used) {
		json->failed = true;
		return;
	}
	memcpy(json->text + json->used, bytes, count);
	json->used += count;
	json->text[json->used] = '\0';
}

static void append_text(struct json *json, const char *text)
{
	append(json, text, strlen(text));
}

__attribute__((format(printf, 2, 3))) static void append_format(
	struct json *json, const char *format, ...)
{
	char text[64];
	va_list arguments;

	va_start(arguments, format);
	int size = vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	CHECK(size >= 0 && (size_t)size < sizeof(text));
	append(json, text, (size_t)size);
}

/* Write a code point as \u escapes. Above U+FFFF it takes a surrogate pair (RFC
 * 8259, section 7). */
static void append_hidden(struct json *json, uint32_t code)
{
	if (code > 0xffff) {
		append_format(json, "\\u%04x", 0xd7c0 + (code >> 10));
		code = 0xdc00 | (code & 0x3ff);
	}
	append_format(json, "\\u%04x", code);
}

/* Return the number of printable ASCII characters at the start of the text that
 * need no escape. */
static size_t count_plain(const uint8_t *text, size_t size)
{
	size_t count = 0;
	while (count < size && text[count] >= ' ' && text[count] <= '~' &&
		text[count] != '"' && text[count] != '\\')
		count++;
	return count;
}

static void append_quoted(struct json *json, struct view text)
{
	struct character next;
	size_t plain = count_plain(text.data, text.size);

	append(json, "\"", 1);
	if (plain > 0)
		append(json, (const char *)text.data, plain);

	for (size_t i = plain; i < text.size && !json->failed; i += next.size) {
		const char *at = (const char *)text.data + i;
		next = text_first(view_of(at, text.size - i));
		if (next.code == '\n')
			append(json, "\\n", 2);
		else if (!next.visible)
			append_hidden(json, next.code);
		else if (next.code == '"' || next.code == '\\')
			append_format(json, "\\%c", *at);
		else
			append(json, at, next.size);
	}

	append(json, "\"", 1);
}

/* Write the comma and the field's name that precede a value. */
static void begin(struct json *json, const char *name)
{
	if (json->depth == 0) {
		CHECK(name == NULL && json->used == 0);
		return;
	}
	size_t top = json->depth - 1;
	CHECK((name == NULL) == json->in_array[top]);
	if (json->has_field[top])
		append(json, ",", 1);
	json->has_field[top] = true;
	if (name != NULL) {
		append_quoted(json, view_text(name));
		append(json, ":", 1);
	}
}

static void open(struct json *json, const char *name, bool array)
{
	begin(json, name);
	append(json, array ? "[" : "{", 1);
	CHECK(json->depth < JSON_DEPTH_MAX);
	json->in_array[json->depth] = array;
	json->has_field[json->depth] = false;
	json->depth++;
}

void json_object(struct json *json, const char *name)
{
	open(json, name, false);
}

void json_array(struct json *json, const char *name)
{
	open(json, name, true);
}

void json_end(struct json *json)
{
	CHECK(json->depth > 0);
	json->depth--;
	append(json, json->in_array[json->depth] ? "]" : "}", 1);
}

void json_view(struct json *json, const char *name, struct view text)
{
	begin(json, name);
	append_quoted(json, text);
}

void json_text(struct json *json, const char *name, const char *text)
{
	json_view(json, name, view_text(text));
}

void json_hex(struct json *json, const char *name, struct view bytes)
{
	char digits[3];
	begin(json, name);
	append(json, "\"", 1);
	for (size_t i = 0; i < bytes.size && !json->failed; i++)
		append(json, hex_encode(digits, view_of(bytes.data + i, 1)), 2);
	append(json, "\"", 1);
}

void json_number(struct json *json, const char *name, int64_t number)
{
	begin(json, name);
	append_format(json, "%" PRId64, number);
}

/* The locale of a program that uses libperch may have another decimal point. */
void json_degrees(struct json *json, const char *name, double degrees)
{
	enum { DECIMALS = 7 };
	char text[64];
	int size = snprintf(text, sizeof(text), "%.*f", DECIMALS, degrees);

	CHECK(size > 0 && (size_t)size < sizeof(text));
	begin(json, name);
	if (size <= DECIMALS) /* not a finite number */
		append(json, text, (size_t)size);
	else
		append_format(json, "%.*s.%s", (int)strspn(text, "-0123456789"),
			text, text + size - DECIMALS);
}

void json_bool(struct json *json, const char *name, bool value)
{
	begin(json, name);
	append_text(json, value ? "true" : "false");
}

void json_null(struct json *json, const char *name)
{
	begin(json, name);
	append_text(json, "null");
}

const char *json_line(struct json *json)
{
	CHECK(json->depth == 0);
	return json->failed ? NULL : json->text;
}

enum err json_print(struct json *json, FILE *file)
{
	const char *line = json_line(json);

	if (line == NULL)
		return ERR_FULL;
	if (fprintf(file, "%s\n", line) < 0 || fflush(file) != 0)
		return ERR_IO;
	return ERR_OK;
}
