/* tests/unit/extras/web/web_port_search.c -- the search for ports by words. */
/* test: short sanitized needs=web */
#include "unit/unit.h"

#include <string.h>

#include "web/model/port_search.h"

#define HANEDA_KANJI "\u6771\u4eac\u7fbd\u7530\u30d8\u30ea\u30dd\u30fc\u30c8"
#define HELIPORT_HALF_WIDTH "\uff8d\uff98\uff8e\uff9f\uff70\uff84"
#define HELIPORT_HIRAGANA "\u3078\u308a\u307d\u30fc\u3068"

static struct port_search search;

static void put(size_t position, const char *name, const char *display_name)
{
	port_search_put(
		&search, position, view_text(name), view_text(display_name));
}

static enum search_rank rank_at(size_t position, const char *text)
{
	assert_true(port_search_begin(&search, text));
	return port_search_rank(&search, position);
}

TEST(a_port_is_found_however_its_words_are_typed)
{
	static const struct {
		const char *name, *display_name, *typed;
		enum search_rank rank;
	} rows[] = {
		{"Mercy", "", "Mercy", SEARCH_UNIQUE_NAME},
		{"Mercy", "", "mercy", SEARCH_WHOLE},
		{"p", "Mercy", "Mercy", SEARCH_WHOLE},
		{"Mercy-Hospital", "Mercy", "mercy", SEARCH_WHOLE},
		{"Mercy-Hospital", "", "\uff2d\uff25\uff32", SEARCH_PREFIX},
		{"Bergan-Mercy", "", "mercy", SEARCH_WORD_STARTS},
		{"Bergan-Mercy", "", "mer\u3000berg", SEARCH_WORD_STARTS},
		{"Bergan-Mercy", "", "ercy", SEARCH_ANYWHERE},
		{"Bergan-Mercy", "", "mercy x", SEARCH_NO_MATCH},
		{"Bergan-Mercy", "", " - ", SEARCH_ANYWHERE},
		{"north", "Harbor", "harb nor", SEARCH_WORD_STARTS},
		{"north", "Harbor", "thha", SEARCH_NO_MATCH},
		{"p", "St. Mary\u2019s", "st marys", SEARCH_WHOLE},
		{"p", "S\u00e3o Paulo", "saopaulo", SEARCH_WHOLE},
		{"p", "Stra\u00dfe", "STRASSE", SEARCH_WHOLE},
		{"p", "\u0130zmir", "izmir", SEARCH_WHOLE},
		{"p", HANEDA_KANJI, "\u7fbd\u7530", SEARCH_ANYWHERE},
		{"p", HANEDA_KANJI, HELIPORT_HALF_WIDTH, SEARCH_ANYWHERE},
		{"p", HANEDA_KANJI, HELIPORT_HIRAGANA, SEARCH_ANYWHERE},
		{"p", "\u30d1\u30f3", "\u30d0\u30f3", SEARCH_NO_MATCH},
		{"p", "Bod\u00f8", "bod\u00f8", SEARCH_WHOLE},
		{"p", "Bod\u00f8", "bodo", SEARCH_OTHER_WHOLE},
		{"p", "Bod\u00f8 Nord", "nord bodoe", SEARCH_OTHER_PART},
		{"p", "Blue East", "eeas", SEARCH_ANYWHERE},
		{"p", "Yokohama", "yokoama", SEARCH_NO_MATCH},
		{"p", "\u3042\u304b", "\u3042\u3051", SEARCH_NO_MATCH},
		{"p", "Mercy", "\u30fc", SEARCH_NO_MATCH},
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		put(0, rows[i].name, rows[i].display_name);
		if (rank_at(0, rows[i].typed) != rows[i].rank)
			fail_msg("row %zu has the rank %d", i,
				rank_at(0, rows[i].typed));
		port_search_free(&search);
	}
}

TEST(each_spelling_of_a_name_finds_the_others)
{
	static const char *const rows[][5] = {
		{"Bod\u00f8", "Bodo", "Bodoe"},
		{"\u0141\u00f3d\u017a", "Lodz"},
		{"V\u00e6r\u00f8y", "Vaeroy", "Vaeroey"},
		{"\u00de\u00f3rsh\u00f6fn", "Thorshofn"},
		{"\u00c5lborg", "Aalborg"},
		{"M\u00fcnchen", "Muenchen"},
		{"K\u014dchi", "Kouchi", "Kohchi", "Koochi"},
		{"Ky\u016bsh\u016b", "Kyuushuu"},
		{"Shimbashi", "Shinbashi", "Shin-Bashi"},
		{"Hawai\u02bbi", "Hawai'i", "Hawai`i"},
		{"\u9752\u30f6\u5cf6", "\u9752\u30b1\u5cf6",
			"\u9752\u304c\u5d8b", "\u9752\uff79\u5cf6"},
		{"\u516d\u30f6\u6240", "\u516d\u30f5\u6240",
			"\u516d\u30ab\u6240"},
		{"\u4e2d\u30ce\u5cf6", "\u4e2d\u306e\u5cf6",
			"\u4e2d\u4e4b\u5cf6"},
		{"\u30ad\u30e3\u30ce\u30f3", "\u304d\u3084\u306e\u3093"},
		{"\u30dd\u30fc\u30c8", "\u30dd-\u30c8"},
		{"\u5bae\u5d0e", "\u5bae\ufa11"},
		{"\u4ee3\u3005\u6728", "\u4ee3\u4ee3\u6728"},
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		for (const char *const *name = rows[i]; *name != NULL; name++) {
			put(0, "p", *name);
			for (size_t j = 0; rows[i][j] != NULL; j++) {
				if (rank_at(0, rows[i][j]) > SEARCH_OTHER_WHOLE)
					fail_msg("%s misses %s", rows[i][j],
						*name);
			}
		}
	}
	port_search_free(&search);
}

TEST(the_index_follows_new_ports_and_new_names)
{
	put(0, "b", "old");
	put(1, "c", "last");

	put(0, "a", "first");
	put(1, "b", "new");
	put(2, "c", "last");
	assert_int_equal(search.count, 3);
	assert_int_equal(rank_at(0, "first"), SEARCH_WHOLE);
	assert_int_equal(rank_at(1, "new"), SEARCH_WHOLE);
	assert_int_equal(rank_at(1, "old"), SEARCH_NO_MATCH);
	assert_int_equal(rank_at(2, "last"), SEARCH_WHOLE);
	port_search_free(&search);
}

TEST(the_text_that_grows_most_fits_and_a_longer_one_is_refused)
{
	char text[SEARCH_BYTES_MAX + 2] = "";

	while (strlen(text) + 3 <= SEARCH_BYTES_MAX)
		memcpy(text + strlen(text), "\ufdfa", 4);
	port_search_put(&search, 0, view_text("p"), view_of(text, 126));
	assert_int_equal(rank_at(0, text), SEARCH_WORD_STARTS);

	memcpy(text + strlen(text), "ab", 3);
	assert_false(port_search_begin(&search, text));
	assert_false(port_search_begin(&search, "\xff"));
	port_search_free(&search);
}
