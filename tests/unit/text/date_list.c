/* tests/unit/text/date_list.c -- lists of holidays as people write them. */
/* test: short sanitized */
#include "unit/unit.h"

#include <stdio.h>
#include <string.h>

#include "text/date_list.h"

TEST(each_list_has_its_dates_or_names_its_mistake)
{
	static const char *const cases[][2] = {
		{" , ", ""},
		{"2027-12-31 01-01", "20271231 20280101 "},
		{"2027-11-23,01-01\n05-05", "20271123 20280101 20280505 "},
		{"2027-07-01 01-01", "20270701 20280101 "},
		{"2027-12-31 02-29", "20271231 20280229 "},
		{"2028/1/1、2027-05-05 05-05 05-06",
			"20280101 20270505 20270506 "},
		{"2027-12-30..01-02", "20271230 20271231 20280101 20280102 "},
		{"2028-02-28〜03-01", "20280228 20280229 20280301 "},
		{"01-01 01-11", "“01-01” has no year"},
		{"2027-05-05 02-11", "“02-11” is out of order"},
		{"2027-06-30 01-01", "“01-01” is out of order"},
		{"2027-01-01 02-29", "“02-29” does not exist in the year"},
		{"2027-03-01 02-30", "“02-30” is not a valid date"},
		{"2027-01-01 01-02-2027", "“01-02-2027” is not a valid date"},
		{"2027-12-29 - 01-03", "“-” is not a valid date"},
		{"2027-12-29..", "“2027-12-29..” is not a valid date"},
		{"2027-12-29..2027-01-03", "the range “2027-12-29..2027-01-03"},
		{"2027-01-01..01-05", "with “2027-01-01..01-05”, the list has "
				      "more than 4 dates"},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		struct date_list list;
		char found[sizeof(list.why)] = "";

		if (!date_list_read(&list, cases[i][0], 4, false))
			memcpy(found, list.why, strlen(cases[i][1]));
		else
			for (size_t k = 0; k < list.count; k++)
				snprintf(found + 9 * k, 12, "%u ",
					list.dates[k]);
		assert_string_equal(found, cases[i][1]);
	}
}
