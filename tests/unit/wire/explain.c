/* tests/unit/wire/explain.c -- a refusal names the first wrong byte of a
 * message, and what is right there. The first byte is byte 0. */
/* test: short sanitized */
#include "unit/unit.h"

#include <string.h>

#include "base/hex.h"
#include "gen/common.h"
#include "gen/request.h"
#include "support/vectors.h"
#include "wire/explain.h"

/* Libraries for msgpack write some of these for the query
 * [0, 1767226200000, 5, 0]. */
static const struct {
	const char *hex, *text;
} queries[] = {
	{"9400cb4279b76e3cfc00000500",
		"byte 2 of the body (next_query) is cb: a float, but `from` is "
		"an integer"},
	{"9400d30000019b76e3cfc00500",
		"byte 2 of the body (next_query) is d3: write `from` in the "
		"shortest form, cf"},
	{"9400cf0000019b76e3cfc0cc0500",
		"byte 11 of the body (next_query) is cc: write `blocks_max` in "
		"the shortest form, 05"},
	{"9400ff0500",
		"byte 2 of the body (next_query) is ff: a negative integer, "
		"but `from` is an integer"},
	{"9400d1ff000500",
		"byte 2 of the body (next_query) is d1: a negative integer, "
		"but `from` is an integer"},
	{"940001cd010100",
		"byte 3 of the body (next_query) is cd: `blocks_max` is 257, "
		"not 0 to 256"},
	{"9400a1310500",
		"byte 2 of the body (next_query) is a1: a text, but `from` is "
		"an integer"},
	{"8400010203", "byte 0 of the body (next_query) is 84: a map, but "
		       "`next_query` is an array"},
	{"93000105", "byte 0 of the body (next_query) is 93: `next_query` has "
		     "3 fields, not 4"},
	{"dc000400010500",
		"byte 0 of the body (next_query) is dc: write `next_query` in "
		"the shortest form, 94"},
	{"94000105cd01",
		"byte 4 of the body (next_query) is cd: the message ends "
		"within `wait`"},
	{"9400010500c0", "byte 5 of the body (next_query) is c0: nothing may "
			 "follow the last field"},
	{"", "the body (next_query) ends after 0 bytes, before `next_query`"},
};

static uint8_t frame[70000];

/* Put an encoded message in an envelope. */
static struct view envelope_of(enum message_type type, struct view body)
{
	struct envelope envelope = {.version = 1, .type = type, .body = body};
	size_t size = envelope_encode(frame, sizeof(frame), &envelope);

	assert_true(size > 0);
	return view_of(frame, size);
}

static void expect_text(struct view bytes, enum err err, const char *expected)
{
	char text[EXPLAIN_TEXT_SIZE];

	assert_true(explain_frame(text, bytes, err));
	assert_string_equal(text, expected);
}

TEST(a_query)
{
	uint8_t body[64];

	for (size_t i = 0; i < sizeof(queries) / sizeof(queries[0]); i++) {
		size_t size = strlen(queries[i].hex) / 2;

		assert_int_equal(
			hex_decode(body, size, queries[i].hex), ERR_OK);
		expect_text(
			envelope_of(MESSAGE_NEXT_QUERY, view_of(body, size)),
			ERR_ENCODING, queries[i].text);
	}
}

/* A key that was written as a text, and a text that is too long. */
TEST(bytes_and_texts)
{
	static const uint8_t as_text[] = {0x95, 1, 17, 0xd9, 32, 'k'};
	static uint8_t timetable[64] = {0x92, 0xd9, 33};

	expect_text(view_of(as_text, sizeof(as_text)), ERR_ENCODING,
		"byte 3 of the envelope is d9: a text, but `sender` is bytes");
	memset(timetable + 3, 'x', 33);
	expect_text(
		envelope_of(MESSAGE_TIMETABLE_QUERY, view_of(timetable, 37)),
		ERR_LENGTH,
		"byte 1 of the body (timetable_query) is d9: `port` has 33 "
		"bytes, not 1 to 32");
	memcpy(timetable, "\x92\xa3x\xffy", 6);
	expect_text(envelope_of(MESSAGE_TIMETABLE_QUERY, view_of(timetable, 6)),
		ERR_ENCODING,
		"byte 3 of the body (timetable_query) is ff: `port` is not "
		"UTF-8 at this byte");
	memcpy(timetable, "\x92\xa4x\xe2\x80\x8b", 7);
	expect_text(envelope_of(MESSAGE_TIMETABLE_QUERY, view_of(timetable, 7)),
		ERR_TEXT,
		"byte 3 of the body (timetable_query) is e2: write `port` "
		"without U+200B, which is invisible");
}

/* Submit the transaction `pair`, whose second operation has one changed byte.
 */
TEST(an_operation)
{
	struct vector vector;
	uint8_t body[1024];

	vectors_find(&vector, "envelope", "tx");
	struct submit submit = {.tx = view_of(vector.bytes, vector.size)};
	uint8_t *port = memmem(vector.bytes, vector.size, "narita", 6);

	assert_non_null(port);
	size_t size = submit_encode(body, sizeof(body), &submit);
	char text[EXPLAIN_TEXT_SIZE];
	struct view good = envelope_of(MESSAGE_SUBMIT, view_of(body, size));
	assert_false(explain_frame(text, good, ERR_ENCODING));

	port[-1] = 0xc0;
	size = submit_encode(body, sizeof(body), &submit);
	expect_text(envelope_of(MESSAGE_SUBMIT, view_of(body, size)),
		ERR_ENCODING,
		"byte 3 of operation 2 (op_reserve) is c0: nil, but `port` is "
		"a text");
	assert_true(explain_tx(text, submit.tx, ERR_ENCODING));
	assert_false(explain_tx(text, submit.tx, ERR_SIGNATURE));
}

/* A message of a later release may have more fields, of the known types. */
TEST(a_later_release)
{
	struct vector vector;

	vectors_find(&vector, "hello", "greatest");
	vector.bytes[0]++;
	vector.bytes[vector.size] = 0xc3;
	assert_false(schema_accepts(
		schema_find("hello"), view_of(vector.bytes, vector.size + 1)));
	vector.bytes[vector.size] = 3;
	assert_true(schema_accepts(
		schema_find("hello"), view_of(vector.bytes, vector.size + 1)));
}
