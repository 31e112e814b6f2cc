/* tests/unit/text/number.c -- numbers as other programs print them. */
/* test: short sanitized */
#include "unit/unit.h"

#include "text/number.h"

TEST(decimal_numbers)
{
	static const struct {
		const char *text;
		double value;
	} good[] = {{"4", 4}, {"-4.5", -4.5}, {"+.5", 0.5}, {"5.", 5},
		{"9e-05", 9e-5}, {"1.0E+3", 1000}, {"1e-999", 0}, {"010", 10},
		{"0x1.8p1", 3}, {"\t4", 4}};
	static const char *const bad[] = {"", " ", ".", "-", "nan", "-inf",
		"Infinity", "1e999", "4,5", "1.2.3", "1e", "1 2", "4m"};
	double got;

	for (size_t i = 0; i < sizeof(good) / sizeof(good[0]); i++) {
		if (!number_parse(&got, good[i].text) || got != good[i].value)
			fail_msg("%s is not read", good[i].text);
	}
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
		if (number_parse(&got, bad[i]))
			fail_msg("%s is a number", bad[i]);
	}
}

TEST(whole_numbers)
{
	static const struct {
		const char *text;
		uint64_t value;
	} good[] = {{"0", 0}, {"500.0", 500}, {"500.000000", 500},
		{"1e+06", 1000000}, {"1.7990208E12", 1799020800000},
		{"18446744073709551615", UINT64_MAX}};
	static const char *const bad[] = {"", "2.5", "1.000", "1,000", "+5",
		"-1", " 5", "1e-1", "0x10", "9007199254740993.0",
		"18446744073709551616"};
	uint64_t got;

	for (size_t i = 0; i < sizeof(good) / sizeof(good[0]); i++) {
		assert_true(number_parse_whole(&got, good[i].text));
		assert_int_equal(got, good[i].value);
	}
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
		if (number_parse_whole(&got, bad[i]))
			fail_msg("%s is a whole number", bad[i]);
	}
}
