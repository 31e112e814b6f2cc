/* tests/unit/wallet/wallet_day.c -- the day of a time without a date. */
/* test: short */
#include "unit/unit.h"

#include <stdio.h>
#include <stdlib.h>

#include "config/duration.h"
#include "contract/policy/local_time.h"
#include "wallet/day.h"

TEST(a_time_of_day_gets_its_day_or_is_refused)
{
	/* `base` is on 9 January in Japan. */
	static const struct {
		const char *base, *typed;
		enum day_rule rule;
		enum day_verdict verdict;
		int days_later;
	} rows[] = {
		{"16:25:02", "16:26", DAY_NEXT, DAY_IS_CLEAR, 0},
		{"16:25:00", "16:25", DAY_NEXT, DAY_IS_NOW, 1},
		{"16:25:59", "16:25", DAY_NEXT, DAY_IS_NOW, 1},
		{"16:25:02", "7:25Z", DAY_NEXT, DAY_IS_NOW, 1},
		{"16:25:02", "16:24", DAY_NEXT, DAY_JUST_MISSED, 1},
		{"16:25:02", "15:26", DAY_NEXT, DAY_JUST_MISSED, 1},
		{"16:25:02", "15:25", DAY_NEXT, DAY_IS_CLEAR, 1},
		{"00:10:00", "23:50", DAY_NEXT, DAY_JUST_MISSED, 0},
		{"23:50:00", "0:10", DAY_NEXT, DAY_IS_CLEAR, 1},

		{"16:25:02", "16:25", DAY_LAST, DAY_IS_CLEAR, 0},
		{"16:25:02", "16:25:30", DAY_LAST, DAY_IS_NOW, -1},
		{"16:25:02", "16:26", DAY_LAST, DAY_JUST_MISSED, -1},
		{"16:25:02", "17:26", DAY_LAST, DAY_IS_CLEAR, -1},
		{"23:50:00", "0:10", DAY_LAST, DAY_JUST_MISSED, 0},

		{"16:25:02", "16:25", DAY_END, DAY_TOO_LONG, 1},
		{"00:10:00", "23:50", DAY_END, DAY_JUST_MISSED, 0},
		{"22:00:00", "22:00", DAY_LATER_END, DAY_TOO_LONG, 1},
		{"22:00:00", "10:01", DAY_LATER_END, DAY_TOO_LONG, 1},
		{"22:00:00", "10:00", DAY_LATER_END, DAY_IS_CLEAR, 1},
		{"00:00:00", "23:59", DAY_LATER_END, DAY_IS_CLEAR, 0},
	};
	time_ms date, base;

	setenv("TZ", "JST-9", 1);
	tzset();
	assert_true(written_date_parse(&date, "2027-01-09"));

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		struct written_time typed;
		char text[40];

		snprintf(text, sizeof(text), "2027-01-09T%s+09:00",
			rows[i].base);
		assert_int_equal(rfc3339_parse(text, &base), ERR_OK);
		assert_true(written_time_parse(&typed, rows[i].typed));

		struct day_choice got = day_choose(&typed, rows[i].rule, base);
		if (got.verdict != rows[i].verdict ||
			got.shown != date + rows[i].days_later * LOCAL_DAY_MS +
					     typed.of_day)
			fail_msg("row %zu has the verdict %d, or another day",
				i, (int)got.verdict);
	}
}
