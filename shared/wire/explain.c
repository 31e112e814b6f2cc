/* wire/explain.c -- reads a message by the table of the schemas, up to the
 * first wrong byte.
 */
#include "wire/explain.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "gen/common.h"
#include "gen/ledger.h"
#include "gen/request.h"

struct table_walk {
	struct wire_reader reader;
	const uint8_t *begin;
	const char *part;  /* its name, like "the envelope" */
	bool hidden_wrong; /* a hidden character in a text is an error */
	char *text;        /* for the description; NULL: only check */
};

/* ---- formats: the first byte of a value, and its number or size ---- */

enum kind { INTEGER, BYTES, TEXT, ARRAY, OTHER };

struct format {
	enum kind kind;
	const char *word;
	size_t width;    /* bytes of the number that follow the first byte */
	uint64_t number; /* an integer, or the size of anything else */
	bool is_cut;     /* the message ends within the number */
};

/* The formats of msgpack, in the order of their first bytes. */
static const struct {
	uint8_t first, last;
	enum kind kind;
	const char *word;
	uint8_t width; /* with `first`; doubled with each next byte */
} formats[] = {
	{0x00, 0x7f, INTEGER, "an integer", 0},
	{0x80, 0x8f, OTHER, "a map", 0},
	{0x90, 0x9f, ARRAY, "an array", 0},
	{0xa0, 0xbf, TEXT, "a text", 0},
	{0xc0, 0xc0, OTHER, "nil", 0},
	{0xc1, 0xc1, OTHER, "not msgpack", 0},
	{0xc2, 0xc3, OTHER, "a boolean", 0},
	{0xc4, 0xc6, BYTES, "bytes", 1},
	{0xc7, 0xc9, OTHER, "an extension", 0},
	{0xca, 0xcb, OTHER, "a float", 0},
	{0xcc, 0xcf, INTEGER, "an integer", 1},
	{0xd0, 0xd3, INTEGER, "an integer", 1},
	{0xd4, 0xd8, OTHER, "an extension", 0},
	{0xd9, 0xdb, TEXT, "a text", 1},
	{0xdc, 0xdd, ARRAY, "an array", 2},
	{0xde, 0xdf, OTHER, "a map", 0},
	{0xe0, 0xff, OTHER, "a negative integer", 0},
};

static struct format format_at(const uint8_t *at, const uint8_t *end)
{
	size_t row = 0;
	struct format format;

	while (*at > formats[row].last)
		row++;
	format = (struct format){
		.kind = formats[row].kind, .word = formats[row].word};
	if (formats[row].width == 0) {
		format.number = (uint64_t)(*at - formats[row].first);
		return format;
	}
	format.width = (size_t)formats[row].width << (*at - formats[row].first);
	format.is_cut = (size_t)(end - at) <= format.width;
	for (size_t i = 1; !format.is_cut && i <= format.width; i++)
		format.number = format.number << 8 | at[i];
	if (*at >= 0xd0 && *at <= 0xd3 && !format.is_cut && at[1] >= 0x80) {
		format.kind = OTHER;
		format.word = "a negative integer";
	}
	return format;
}

/* Return the first byte of the shortest form. */
static uint8_t shortest(enum kind kind, uint64_t number)
{
	static const struct {
		uint64_t small; /* up to here, the first byte has the number */
		uint8_t small_first, first;
		uint64_t byte_max; /* largest number in one byte, or 0 */
	} forms[] = {
		[INTEGER] = {0x7f, 0x00, 0xcc, 0xff},
		[BYTES] = {0, 0xc4, 0xc4, 0xff},
		[TEXT] = {0x1f, 0xa0, 0xd9, 0xff},
		[ARRAY] = {0x0f, 0x90, 0xdc, 0},
	};
	uint8_t first = forms[kind].first;

	if (number <= forms[kind].small)
		return (uint8_t)(forms[kind].small_first + number);
	if (forms[kind].byte_max > 0 && number > forms[kind].byte_max)
		first++;
	if (number > UINT16_MAX)
		first++;
	if (number > UINT32_MAX)
		first++;
	return first;
}

/* ---- descriptions ---- */

/* Describe the first wrong byte, unless that was done. Return false, for the
 * callers to return. */
__attribute__((format(printf, 3, 4))) static bool wrong(
	struct table_walk *walk, const uint8_t *at, const char *format, ...)
{
	va_list arguments;
	int used;

	if (walk->text == NULL)
		return false;
	used = snprintf(walk->text, EXPLAIN_TEXT_SIZE,
		"byte %zu of %s is %02x: ", (size_t)(at - walk->begin),
		walk->part, *at);
	va_start(arguments, format);
	vsnprintf(walk->text + used, EXPLAIN_TEXT_SIZE - (size_t)used, format,
		arguments);
	va_end(arguments);
	return false;
}

/* Describe the format of a value that could not be read. Return true if it is
 * right, so that something else is wrong. name: of the field or the rule */
static bool check_format(struct table_walk *walk, const uint8_t *at,
	enum kind kind, const char *name)
{
	static const char *const words[] = {
		"an integer", "bytes", "a text", "an array"};
	const uint8_t *end = walk->reader.end;
	struct format format;

	if (at == end) {
		if (walk->text != NULL)
			snprintf(walk->text, EXPLAIN_TEXT_SIZE,
				"%s ends after %zu bytes, before `%s`",
				walk->part, (size_t)(at - walk->begin), name);
		return false;
	}
	format = format_at(at, end);
	if (format.kind != kind)
		return wrong(walk, at, "%s, but `%s` is %s", format.word, name,
			words[kind]);
	if (format.is_cut)
		return wrong(walk, at, "the message ends within `%s`", name);
	if (*at != shortest(kind, format.number))
		return wrong(walk, at, "write `%s` in the shortest form, %02x",
			name, shortest(kind, format.number));
	if (kind != INTEGER &&
		format.number > (uint64_t)(end - at) - 1 - format.width)
		return wrong(walk, at,
			"`%s` has the size %" PRIu64
			", but the message ends before that",
			name, format.number);
	return true;
}

/* Describe a number outside its limits. unit: "", " bytes" or " fields" */
static bool check_limits(struct table_walk *walk, const uint8_t *at,
	const char *name, const char *unit, uint64_t min, uint64_t max)
{
	uint64_t number = format_at(at, walk->reader.end).number;
	char limits[48];

	if (number >= min && number <= max)
		return true;
	if (min == max)
		snprintf(limits, sizeof(limits), "%" PRIu64, min);
	else if (max == SIZE_MAX)
		snprintf(limits, sizeof(limits), "%" PRIu64 " or more", min);
	else
		snprintf(limits, sizeof(limits), "%" PRIu64 " to %" PRIu64, min,
			max);
	return wrong(walk, at, "`%s` %s %" PRIu64 "%s, not %s", name,
		unit[0] == '\0' ? "is" : "has", number, unit, limits);
}

/* Describe the first character that is not UTF-8, or is hidden. */
static bool check_text(
	struct table_walk *walk, struct view text, const char *name)
{
	size_t at = 0;

	while (at < text.size) {
		struct character next =
			text_first(view_of(text.data + at, text.size - at));

		if (next.visible) {
			at += next.size;
			continue;
		}
		if (next.code == 0xfffd)
			return wrong(walk, text.data + at,
				"`%s` is not UTF-8 at this byte", name);
		if (walk->hidden_wrong)
			return wrong(walk, text.data + at,
				"write `%s` without U+%04" PRIX32
				", which is invisible",
				name, next.code);
		at += next.size;
	}
	return true;
}

/* ---- reading by the table ---- */

static bool walk_rule(struct table_walk *walk, const struct schema_rule *rule);

/* Read the head of an array of min to max fields. */
static bool walk_array(struct table_walk *walk, const char *name, size_t min,
	size_t max, size_t *count)
{
	const uint8_t *at = walk->reader.at;

	*count = wire_read_list(&walk->reader, min, max);
	if (walk->reader.err == ERR_OK)
		return true;
	return check_format(walk, at, ARRAY, name) &&
	       check_limits(walk, at, name, " fields", min, max);
}

static bool walk_value(
	struct table_walk *walk, const struct schema_field *field)
{
	static const enum kind kinds[] = {
		[SCHEMA_UINT] = INTEGER,
		[SCHEMA_BYTES] = BYTES,
		[SCHEMA_TEXT] = TEXT,
	};
	const char *name = field->name;
	struct wire_reader *reader = &walk->reader;
	const uint8_t *at = reader->at;
	struct view value = {0};

	switch (field->kind) {
	case SCHEMA_RULE:
		return walk_rule(walk, field->rule);
	case SCHEMA_UINT:
		if (wire_read_uint(reader, field->max) < field->min &&
			reader->err == ERR_OK)
			return wrong(
				walk, at, "leave out `%s` if it is 0", name);
		break;
	case SCHEMA_BYTES:
		value = wire_read_bytes(reader, field->min, field->max);
		break;
	case SCHEMA_TEXT:
		value = wire_read_text(reader, field->min, field->max);
		break;
	}
	if (reader->err == ERR_OK)
		return field->kind != SCHEMA_TEXT || !walk->hidden_wrong ||
		       check_text(walk, value, name);
	if (walk->text == NULL ||
		!check_format(walk, at, kinds[field->kind], name) ||
		!check_limits(walk, at, name,
			field->kind == SCHEMA_UINT ? "" : " bytes", field->min,
			field->max))
		return false;
	/* The size is right, so a text is not UTF-8. */
	struct format format = format_at(at, reader->end);
	value = view_of(at + 1 + format.width, (size_t)format.number);
	return check_text(walk, value, name);
}

static bool walk_field(
	struct table_walk *walk, const struct schema_field *field)
{
	size_t count = 1;

	if (field->is_list && !walk_array(walk, field->name, field->count_min,
				      field->count_max, &count))
		return false;
	for (size_t i = 0; i < count; i++) {
		if (!walk_value(walk, field))
			return false;
	}
	return true;
}

/* Return field `index` of an array of `count` fields. A short rule does not end
 * with an empty field that it can leave out. */
static struct schema_field field_at(
	const struct schema_rule *rule, size_t index, size_t count)
{
	struct schema_field field = rule->fields[index];

	if (rule->is_short && index + 1 == count && count > rule->fields_min) {
		if (field.is_list)
			field.count_min = 1;
		else
			field.min = 1;
	}
	return field;
}

/* A message of an earlier release ends before its newest fields. One of a
 * later release has more, of any type. */
static bool walk_rule(struct table_walk *walk, const struct schema_rule *rule)
{
	size_t count;

	if (!walk_array(walk, rule->name, rule->fields_min, rule->fields_max,
		    &count))
		return false;
	for (size_t i = 0; i < count; i++) {
		const uint8_t *at = walk->reader.at;

		if (i < rule->field_count) {
			struct schema_field field = field_at(rule, i, count);

			if (!walk_field(walk, &field))
				return false;
			continue;
		}
		wire_read_skip(&walk->reader, 1);
		if (walk->reader.err != ERR_OK)
			return at == walk->reader.end
				       ? check_format(walk, at, OTHER, "more")
				       : wrong(walk, at,
						 "no canonical value begins "
						 "here");
	}
	return true;
}

/* Read a whole part of the message. */
static bool walk_part(struct table_walk *walk, const char *part,
	const struct schema_rule *rule, struct view bytes)
{
	walk->reader = wire_reader_of(bytes);
	walk->begin = walk->reader.at;
	walk->part = part;

	if (!walk_rule(walk, rule))
		return false;
	if (walk->reader.at < walk->reader.end)
		return wrong(walk, walk->reader.at,
			"nothing may follow the last field");
	if (bytes.size <= rule->bytes_max || rule->fields_max == SIZE_MAX)
		return true;

	if (walk->text != NULL)
		snprintf(walk->text, EXPLAIN_TEXT_SIZE,
			"%s has %zu bytes, but the limit is %zu", part,
			bytes.size, rule->bytes_max);
	return false;
}

bool schema_accepts(const struct schema_rule *rule, struct view bytes)
{
	struct table_walk walk = {0};

	return walk_part(&walk, "", rule, bytes);
}

/* ---- messages in messages ---- */

static bool walk_tx(struct table_walk *walk, struct view bytes)
{
	struct envelope envelope;
	struct tx tx;
	char part[80];

	if (!walk_part(walk, "the transaction's envelope",
		    schema_find("envelope"), bytes))
		return false;
	if (envelope_decode(&envelope, bytes) != ERR_OK ||
		envelope.type != MESSAGE_TX)
		return true;
	if (!walk_part(walk, "the transaction", schema_of_message(MESSAGE_TX),
		    envelope.body))
		return false;
	if (tx_decode(&tx, envelope.body) != ERR_OK)
		return true;
	for (size_t i = 0; i < tx.ops_count; i++) {
		const struct schema_rule *rule =
			schema_of_op((uint8_t)tx.ops[i].kind);

		if (rule == NULL)
			continue; /* a later release may know it */
		snprintf(part, sizeof(part), "operation %zu (%s)", i + 1,
			rule->name);
		if (!walk_part(walk, part, rule, tx.ops[i].body))
			return false;
	}
	return true;
}

static bool walk_frame(struct table_walk *walk, struct view frame)
{
	const struct schema_rule *rule;
	struct envelope envelope;
	struct submit submit;
	struct simulate_query simulate;
	char part[80];

	if (!walk_part(walk, "the envelope", schema_find("envelope"), frame))
		return false;
	if (envelope_decode(&envelope, frame) != ERR_OK)
		return true;
	rule = schema_of_message((uint8_t)envelope.type);
	if (rule == NULL)
		return true;
	snprintf(part, sizeof(part), "the body (%s)", rule->name);
	if (!walk_part(walk, part, rule, envelope.body))
		return false;
	if (envelope.type == MESSAGE_SUBMIT &&
		submit_decode(&submit, envelope.body) == ERR_OK)
		return walk_tx(walk, submit.tx);
	if (envelope.type == MESSAGE_SIMULATE_QUERY &&
		simulate_query_decode(&simulate, envelope.body) == ERR_OK)
		return walk_tx(walk, simulate.tx);
	return true;
}

static bool explain(char text[EXPLAIN_TEXT_SIZE], struct view bytes,
	enum err err, bool (*read)(struct table_walk *walk, struct view bytes))
{
	struct table_walk walk = {
		.text = text, .hidden_wrong = err == ERR_TEXT};

	return (err == ERR_ENCODING || err == ERR_LENGTH || err == ERR_TEXT) &&
	       !read(&walk, bytes);
}

bool explain_frame(
	char text[EXPLAIN_TEXT_SIZE], struct view frame, enum err err)
{
	return explain(text, frame, err, walk_frame);
}

bool explain_tx(char text[EXPLAIN_TEXT_SIZE], struct view tx, enum err err)
{
	return explain(text, tx, err, walk_tx);
}
