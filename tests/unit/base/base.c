/* tests/unit/base/base.c -- tests of the modules check, err, view, hex, base45
 * and random. */
/* test: short sanitized arm64 */
#include "unit/unit.h"

#include <string.h>

#include "base/base45.h"
#include "base/check.h"
#include "base/err.h"
#include "base/hex.h"
#include "base/random.h"
#include "base/view.h"

static void check_value(void *value)
{
	CHECK(*(int *)value == 1);
}

TEST(check)
{
	int good = 1, bad = 2;

	assert_false(unit_aborts(check_value, &good));
	assert_true(unit_aborts(check_value, &bad));
}

TEST(err_words_differ)
{
	assert_string_equal(err_name(ERR_OK), "ok");
	assert_string_equal(err_name(ERR_SIGNATURE), "signature");
	for (int i = 0; i <= ERR_LAST; i++) {
		assert_true(strlen(err_name((enum err)i)) > 0);
		/* Each error's text gives the cause, then "; " and the fix. */
		assert_true(i == ERR_OK ||
			    strstr(err_text((enum err)i), "; ") != NULL);
		for (int j = 0; j < i; j++)
			assert_string_not_equal(
				err_name((enum err)i), err_name((enum err)j));
	}
	assert_string_equal(err_name((enum err)1000), "unknown");
	assert_non_null(err_text((enum err)1000));
}

TEST(view)
{
	struct hash a = {{1}}, b = {{1}}, zero = {{0}};
	struct key k = {{7}}, l = {{7}};
	struct id i = {{9}}, j = {{9}};

	assert_true(view_equal(view_text("pad"), view_of("pad?", 3)));
	assert_false(view_equal(view_text("pad"), view_text("pat")));
	assert_false(view_equal(view_text("pad"), view_text("pads")));
	assert_true(view_equal(view_of(NULL, 0), view_text("")));
	assert_true(hash_equal(&a, &b));
	assert_false(hash_is_zero(&a));
	assert_true(hash_is_zero(&zero));
	assert_true(key_equal(&k, &l));
	assert_true(id_equal(&i, &j));
	b.bytes[31] = 1;
	l.bytes[31] = 1;
	j.bytes[15] = 1;
	assert_false(hash_equal(&a, &b));
	assert_false(key_equal(&k, &l));
	assert_false(id_equal(&i, &j));
}

TEST(hex)
{
	uint8_t all[256], back[256];
	char text[2 * sizeof(all) + 1];

	for (size_t i = 0; i < sizeof(all); i++)
		all[i] = (uint8_t)i;
	assert_ptr_equal(hex_encode(text, view_of(all, sizeof(all))), text);
	assert_memory_equal(text, "000102", 6);
	assert_string_equal(text + 506, "fdfeff");
	assert_int_equal(hex_decode(back, sizeof(back), text), ERR_OK);
	assert_memory_equal(all, back, sizeof(all));
	assert_string_equal(hex_encode(text, view_of(NULL, 0)), "");

	back[0] = 0xaa;
	static const char *const bad[] = {
		"", "0", "000", "0g", "g0", "0A", "A0", " 0", "0/", "0:", "`0"};
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++)
		assert_int_equal(hex_decode(back, 1, bad[i]), ERR_ENCODING);
	assert_int_equal(hex_decode(back, 2, "010g"), ERR_ENCODING);
	assert_int_equal(back[0], 0xaa);
}

TEST(base45)
{
	/* RFC 9285, sections 4.3 and 4.4 */
	static const struct {
		const char *bytes, *text;
	} examples[] = {
		{"AB", "BB8"},
		{"Hello!!", "%69 VD92EX0"},
		{"base-45", "UJCLQE7W581"},
		{"ietf!", "QED8WEX0"},
		{"\xff\xff", "FGW"},
		{"\xff", "U5"},
		{"", ""},
	};
	/* Numbers above 65535 or 255, a single character, and characters that
	 * are no digits. */
	static const char *const bad[] = {"GGW", ":::", "V5", "::", "B", "BB8B",
		"bb8", "BB\n", "BB8\n", "BB_", "B\xc3\xa4"};
	uint8_t bytes[16] = {0xaa};
	char text[16];
	size_t size = 99;

	for (size_t i = 0; i < sizeof(examples) / sizeof(examples[0]); i++) {
		struct view expected = view_text(examples[i].bytes);
		struct view in = view_text(examples[i].text);
		size_t length = base45_encode(text, expected);

		assert_true(view_equal(view_of(text, length), in));
		assert_int_equal(base45_decode(bytes, &size, in), ERR_OK);
		assert_true(view_equal(view_of(bytes, size), expected));
	}
	bytes[0] = 0xaa;
	size = 99;
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++)
		assert_int_equal(base45_decode(bytes, &size, view_text(bad[i])),
			ERR_ENCODING);
	assert_int_equal(bytes[0], 0xaa);
	assert_int_equal(size, 99);
}

/* Each pair of bytes and each single byte has one text, which gives the same
 * bytes again. */
TEST(base45_every_number)
{
	uint8_t back[2];
	char text[3];
	size_t size;

	for (unsigned number = 0; number < 0x10100; number++) {
		bool single = number >= 0x10000;
		uint8_t bytes[2] = {(uint8_t)(number >> 8), (uint8_t)number};
		struct view in = view_of(bytes + single, single ? 1 : 2);
		size_t length = base45_encode(text, in);

		assert_int_equal(length, single ? 2 : 3);
		assert_int_equal(
			base45_decode(back, &size, view_of(text, length)),
			ERR_OK);
		assert_true(view_equal(view_of(back, size), in));
	}
}

TEST(random_is_xoshiro)
{
	/* First outputs of the reference xoshiro256** for the state 1, 2, 3,
	 * 4. */
	static const uint64_t expected[] = {
		11520, 0, 1509978240, 1215971899390074240};
	struct random random = {{1, 2, 3, 4}};
	struct random again, other;

	for (size_t i = 0; i < 4; i++)
		assert_true(random_next(&random) == expected[i]);
	random_seed(&random, 42);
	random_seed(&again, 42);
	random_seed(&other, 43);
	assert_true(random_next(&random) == random_next(&again));
	assert_true(random_next(&random) != random_next(&other));
}

static void below_zero(void *random)
{
	random_below(random, 0);
}

TEST(random_is_even)
{
	enum { DRAWS = 70000 };
	unsigned seen[7] = {0}, chances = 0;
	struct random random;

	random_seed(&random, 0);
	for (int i = 0; i < DRAWS; i++)
		seen[random_below(&random, 7)]++;
	for (int i = 0; i < 7; i++)
		assert_in_range(seen[i], 9600, 10400);
	for (int i = 0; i < DRAWS; i++) {
		assert_true(random_below(&random, 1) == 0);
		assert_false(random_chance(&random, 0));
		assert_true(random_chance(&random, 1000));
		chances += random_chance(&random, 100);
	}
	assert_in_range(chances, 6600, 7400);
	/* With this bound, 3/4 of 2^64, a plain modulo would prefer small
	 * numbers. */
	unsigned low = 0;
	uint64_t bound = 3ull << 62;
	for (int i = 0; i < DRAWS; i++)
		low += random_below(&random, bound) < bound / 3;
	assert_in_range(low, 22800, 23900);
	assert_true(unit_aborts(below_zero, &random));
}
