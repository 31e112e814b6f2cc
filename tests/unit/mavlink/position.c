/* tests/unit/mavlink/position.c -- distances, and positions in settings. */
/* test: short sanitized arm64 */
#include "unit/unit.h"

#include "mavlink/position.h"

TEST(distances)
{
	static const struct {
		struct position a, b;
		unsigned metres;
	} cases[] = {
		{{355494000, 1397798000}, {355494360, 1397798000}, 4},
		{{600000000, 0}, {600000000, 10000}, 55},
		{{0, 1799999000}, {0, -1799999000}, 22},
		{{899999000, 0}, {899999000, 1800000000}, 22},
		{{0, -900000000}, {0, 900000000}, 20015115},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		assert_float_equal(
			(float)position_distance(cases[i].a, cases[i].b),
			(float)cases[i].metres, 1);
}

TEST(a_list)
{
	const char *list = "haneda/A@35.5494:139.7798,B@-90:-180";
	struct position position;
	struct view name;

	assert_int_equal(position_read(&position, &name, &list), ERR_OK);
	assert_int_equal(name.size, 8);
	assert_int_equal(position.latitude, 355494000);
	assert_int_equal(position_read(&position, &name, &list), ERR_OK);
	assert_int_equal(position.longitude, -1800000000);
	assert_string_equal(list, "");
}

TEST(wrong_items)
{
	const char *items[] = {"", "A", "@1:2", "A@1", "A@1:", "A@:2", "A@91:2",
		"A@1:181", "A@nan:2", "A@1:2m", "A,B@1:2"};
	struct position position;
	struct view name;

	for (size_t i = 0; i < sizeof(items) / sizeof(items[0]); i++)
		assert_int_equal(position_read(&position, &name, &items[i]),
			ERR_ENCODING);
}
