/* tests/unit/config/zpl.c -- our reader of ZPL gives the same tree as czmq's,
 * with which others read a genesis. */
/* test: short sanitized */
#include "unit/unit.h"

#include <czmq.h>

#include "base/random.h"
#include "config/zpl.h"

static void assert_same(const struct zpl *ours, zconfig_t *theirs)
{
	const struct zpl *item = ours->child;
	zconfig_t *other = zconfig_child(theirs);

	for (; item != NULL && other != NULL; item = item->next) {
		assert_string_equal(item->name, zconfig_name(other));
		assert_string_equal(item->value, zconfig_value(other));
		assert_same(item, other);
		other = zconfig_next(other);
	}
	assert_true(item == NULL && other == NULL);
}

#define ANY(random, list)                                                      \
	list[random_below(random, sizeof(list) / sizeof(*list))]

/* Write a line: a comment, a section, or a setting with an awkward value. */
static void write_line(FILE *file, struct random *random, int number)
{
	static const char *const indents[] = {"", "    ", "        "};
	static const char *const starts[] = {"", "", " ", " #", "=", " = "};
	static const char *const pieces[] = {
		" ", "  ", "a", "b c", "\"", "'", "#", "=", "\\", "\xc3\xa9"};
	const char *start = ANY(random, starts);

	fputs(ANY(random, indents), file);
	if (random_chance(random, 900))
		fprintf(file, "n%d", number);
	fputs(start, file);
	while (strpbrk(start, "#=") != NULL && random_chance(random, 700))
		fputs(ANY(random, pieces), file);
	if (random_chance(random, 950))
		fputs("\n", file);
}

TEST(czmq_reads_the_same_tree)
{
	struct random random;
	size_t compared = 0;

	random_seed(&random, 1);
	for (int i = 0; i < 100000; i++) {
		char text[512] = "top\n", why[ZPL_WHY];
		FILE *file = fmemopen(text, sizeof(text), "a");
		struct zpl *ours;
		struct hash hash;

		for (int line = 0; line <= i % 6; line++)
			write_line(file, &random, line);
		assert_int_equal(fclose(file), 0);
		if (zpl_parse(&ours, &hash, "", view_text(text), why) != ERR_OK)
			continue;
		zconfig_t *theirs = zconfig_str_load(text);
		assert_non_null(theirs);
		assert_same(ours, theirs);
		zconfig_destroy(&theirs);
		free(ours);
		compared++;
	}
	assert_true(compared > 10000);
}
