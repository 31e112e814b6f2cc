/* tests/unit/service/hours.c -- common spellings of opening hours become
 * OpenStreetMap's notation, and nothing is guessed.
 */
/* test: short sanitized */
#include "unit/unit.h"

#include <string.h>

#include "service/hours_spelling.h"

TEST(common_spellings)
{
	static const char *const cases[][2] = {
		{"daily 6:00-22:00", "Mo-Su 06:00-22:00"},
		{"MON-Friday 08:00-18:00; wed closed",
			"Mo-Fr 08:00-18:00; We off"},
		{"mon,thu 8:30-12:30 14:00-18:00, sun 9:00-10:00",
			"Mo,Th 08:30-12:30,14:00-18:00, Su 09:00-10:00"},
		{"sun Sunrise-12:00 13:00-SUNSET 22:00-23:00",
			"Su sunrise-12:00,13:00-sunset,22:00-23:00"},
		{"december 24 10:00〜12:00; ph off",
			"Dec 24 10:00-12:00; PH off"},
		{"sat–sun (sunrise+0:30)-17:00", "Sa-Su (sunrise+00:30)-17:00"},
	};
	char out[POLICY_TEXT_SIZE];

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		assert_string_equal(hours_spell(out, cases[i][0]), cases[i][1]);
		assert_string_equal(hours_spell(out, cases[i][1]), cases[i][1]);
	}
}

TEST(other_words_stay)
{
	static const char *const cases[] = {"24/7", "weekdays 9-17",
		"Mo[1] 930:00", "m-f 9am-5pm", "mondays", "sunr", "Mo 10:00+",
		"Mo 9:5", "月曜"};
	char out[POLICY_TEXT_SIZE];

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		assert_string_equal(hours_spell(out, cases[i]), cases[i]);
}

TEST(a_text_that_grows_is_cut)
{
	char text[POLICY_TEXT_SIZE] = "", out[POLICY_TEXT_SIZE];

	for (size_t at = 0; at + 5 < sizeof(text); at += 5)
		memcpy(text + at, "1:00 ", 5);
	assert_int_equal(strlen(hours_spell(out, text)), sizeof(out) - 1);
}
