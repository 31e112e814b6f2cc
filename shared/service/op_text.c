/* service/op_text.c -- any operation as one line for people. */
#include "service/op_text.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "contract/policy/local_time.h"
#include "wire/explain.h"
#include "wire/wire.h"

/* A `time` below this, in the year 2001, is a duration. */
#define DATE_MIN UINT64_C(1000000000000)

struct op_line {
	char *text;
	size_t used;
	struct wire_reader reader;
};

__attribute__((format(printf, 2, 3))) static void add(
	struct op_line *line, const char *format, ...)
{
	size_t room = OP_TEXT_SIZE - line->used;
	va_list arguments;
	va_start(arguments, format);
	int size = vsnprintf(line->text + line->used, room, format, arguments);
	va_end(arguments);
	line->used += (size_t)size < room ? (size_t)size : room - 1;
}

static void add_number(struct op_line *line, const struct schema_field *field)
{
	uint64_t value = wire_read_uint(&line->reader, field->max);
	time_t seconds = (time_t)(value / 1000);
	struct tm utc;
	char date[32];

	if (strncmp(field->type, "new_", 4) == 0 && value == field->max)
		return; /* no change */

	if (strcmp(field->type, "utc_offset") == 0) {
		add(line, " %s=%+dmin", field->name, (int)value - OFFSET_UTC);
	} else if (strcmp(field->type, "latitude") == 0 ||
		   strcmp(field->type, "longitude") == 0) {
		/* The middle of the range is 0 degrees. */
		add(line, " %s=%.10g", field->name,
			((double)value - (double)field->max / 2) / 1e7);
	} else if (strcmp(field->type, "elevation") == 0) {
		/* Decimetres, from 1,000 m below the sea. */
		add(line, " %s=%.1fm", field->name,
			((double)value - 10000) / 10);
	} else if (strcmp(field->type, "time") == 0 && value >= DATE_MIN) {
		strftime(date, sizeof(date), "%FT%T", gmtime_r(&seconds, &utc));
		add(line, " %s=%s", field->name, date);
		if (value % 1000 != 0)
			add(line, ".%03u", (unsigned)(value % 1000));
		add(line, "Z");
	} else if (value != 0 || strcmp(field->type, "time") != 0) {
		add(line, " %s=%" PRIu64, field->name, value);
	}
}

/* A text with a space or a quote stands in quotes, so that it cannot pass for
 * more fields. */
static void add_text(struct op_line *line, const struct schema_field *field)
{
	struct view text = wire_read_text(&line->reader, 0, field->max);
	if (text.size == 0 && strcmp(field->type, "expression") == 0)
		add(line, " (remove it)");
	if (text.size == 0)
		return;

	const char *quote =
		memchr(text.data, ' ', text.size) != NULL ||
				memchr(text.data, '"', text.size) != NULL
			? "\""
			: "";

	add(line, " %s=%s", field->name, quote);
	for (size_t i = 0; i < text.size; i++) {
		char c = (char)text.data[i];
		add(line, "%s%c", c == '"' || c == '\\' ? "\\" : "",
			c == '\0' ? '?' : c);
	}
	add(line, "%s", quote);
}

static void add_bytes(struct op_line *line, const struct schema_field *field)
{
	struct view bytes = wire_read_bytes(&line->reader, 0, field->max);
	if (bytes.size > 0)
		add(line, " %s=", field->name);
	for (size_t i = 0; i < bytes.size; i++)
		add(line, "%02x", bytes.data[i]);
}

static void add_fields(struct op_line *line, const struct schema_rule *rule)
{
	wire_read_array(&line->reader, rule->field_count);
	for (size_t i = 0; i < rule->field_count; i++) {
		const struct schema_field *field = &rule->fields[i];
		size_t count = field->is_list ? wire_read_list(&line->reader, 0,
							field->count_max)
					      : 1;
		while (count-- > 0) {
			if (field->kind == SCHEMA_UINT) {
				add_number(line, field);
			} else if (field->kind == SCHEMA_TEXT) {
				add_text(line, field);
			} else if (field->kind == SCHEMA_BYTES) {
				add_bytes(line, field);
			} else {
				add(line, " %s=[", field->name);
				add_fields(line, field->rule);
				add(line, " ]");
			}
		}
	}
}

const char *op_text(char out[OP_TEXT_SIZE], unsigned kind, struct view body)
{
	const struct schema_rule *rule =
		kind <= UINT8_MAX ? schema_of_op((uint8_t)kind) : NULL;
	struct op_line line = {out, 0, wire_reader_of(body)};
	if (rule == NULL || !schema_accepts(rule, body)) {
		add(&line, "operation %u, which this release cannot read",
			kind);
		return out;
	}
	add(&line, "%s", rule->name + strlen("op_"));
	add_fields(&line, rule);
	text_make_plain(out);
	return out;
}
