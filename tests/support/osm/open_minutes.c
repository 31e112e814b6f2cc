/* tests/support/osm/open_minutes.c -- prints when the ledger's opening hours
 * open and close, for tests/system/test_opening_hours.py.
 *
 * A line of input is "START OFFSET TEXT": a UTC minute, the minutes that the
 * clock is ahead of UTC, and the hours. A line of output has the minutes after
 * START at which they open and close within a week, or the word of a fault.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "contract/policy/opening_hours.h"

static void print_week(const struct opening_hours *hours,
	const struct opening_place *place, time_ms start)
{
	time_ms end = start + 7 * LOCAL_DAY_MS, at = start;
	while ((at = opening_hours_first_open(hours, place, at, end)) < end) {
		printf("%d ", (int)((at - start) / LOCAL_MINUTE_MS));
		at = opening_hours_first_closed(hours, place, at, end);
		printf("%d ", (int)((at - start) / LOCAL_MINUTE_MS));
	}
	putchar('\n');
}

int main(void)
{
	char line[2 * OPENING_BYTES_MAX], *text;
	while (fgets(line, sizeof(line), stdin) != NULL) {
		line[strcspn(line, "\n")] = '\0';
		int64_t start = strtoll(line, &text, 10);
		int64_t offset = strtoll(text, &text, 10);
		struct local_time time = {.is_set = true,
			.offset = (uint64_t)(OFFSET_UTC + offset)};
		struct opening_hours hours;
		struct opening_error error;

		if (opening_hours_parse(&hours, &error, view_text(text)))
			print_week(&hours, &(struct opening_place){&time},
				start * LOCAL_MINUTE_MS);
		else
			puts(opening_faults[error.fault].name);
	}
	return 0;
}
