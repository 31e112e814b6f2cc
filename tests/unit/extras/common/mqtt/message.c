/* tests/unit/extras/common/mqtt/message.c -- a device's value is absent,
 * understood or named.
 */
/* test: short sanitized needs=mqtt */
#include "unit/unit.h"

#include <stdio.h>
#include <string.h>

#include "mqtt/message.h"

enum kind { NUMBER, INTEGER, FLAG, TEXT, KINDS };

/* Read "a.b" as one kind. Write its value, "-" if absent, or "?" if unclear. */
static void read_as(char out[64], const cJSON *json, enum kind kind)
{
	struct message_reader reader = {json};
	char digits[MESSAGE_DIGITS_SIZE];
	const char *text = NULL;
	double number = 0;
	int64_t integer = 0;
	bool flag = false;
	enum message_value found =
		kind == NUMBER ? message_read_number(&reader, &number, "a.b")
		: kind == INTEGER
			? message_read_integer(&reader, &integer, "a.b")
		: kind == FLAG
			? message_read_flag(&reader, &flag, "a.b")
			: message_read_text(&reader, &text, digits, "a.b");

	assert_int_equal(reader.unclear != NULL, found == VALUE_UNCLEAR);
	if (found != VALUE_READ)
		snprintf(out, 64, found == VALUE_ABSENT ? "-" : "?");
	else if (kind == TEXT)
		snprintf(out, 64, "%s", text);
	else
		snprintf(out, 64, "%g", number + (double)integer + flag);
}

TEST(each_value_as_each_kind)
{
	static const struct {
		const char *a, *as[KINDS];
	} rows[] = {
		{"null", {"-", "-", "-", "-"}},
		{"{}", {"-", "-", "-", "-"}},
		{"{\"b\":null}", {"-", "-", "-", "-"}},
		{"{\"b\":\"\"}", {"-", "-", "-", ""}},
		{"{\"b\":\"null\"}", {"-", "-", "-", "null"}},
		{"{\"b\":0}", {"0", "0", "0", "0"}},
		{"{\"b\":-503}", {"-503", "-503", "?", "-503"}},
		{"{\"b\":1}", {"1", "1", "1", "1"}},
		{"{\"b\":0.5}", {"0.5", "?", "?", "0.5"}},
		{"{\"b\":\" 21.5 \"}", {"21.5", "?", "?", " 21.5 "}},
		{"{\"b\":\"2\"}", {"2", "2", "?", "2"}},
		{"{\"b\":\"21,5\"}", {"?", "?", "?", "21,5"}},
		{"{\"b\":\"0x10\"}", {"?", "?", "?", "0x10"}},
		{"{\"b\":\"NaN\"}", {"?", "?", "?", "NaN"}},
		{"{\"b\":\"1e999\"}", {"?", "?", "?", "1e999"}},
		{"{\"b\":true}", {"?", "?", "1", "true"}},
		{"{\"b\":\"False\"}", {"?", "?", "0", "False"}},
		{"{\"b\":\"TRUE\"}", {"?", "?", "1", "TRUE"}},
		{"{\"b\":[1]}", {"?", "?", "?", "?"}},
		{"{\"b\":{}}", {"?", "?", "?", "?"}},
		{"{\"b\":0,\"b\":1}", {"?", "?", "?", "?"}},
		{"\"b\"", {"?", "?", "?", "?"}},
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++) {
		char text[64];
		snprintf(text, sizeof(text), "{\"a\":%s}", rows[i].a);
		cJSON *json = message_parse(view_text(text));

		for (enum kind kind = 0; kind < KINDS; kind++) {
			read_as(text, json, kind);
			assert_string_equal(text, rows[i].as[kind]);
		}
		cJSON_Delete(json);
	}
}
