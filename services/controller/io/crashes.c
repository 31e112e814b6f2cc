/* controller/io/crashes.c -- see crashes.h. */
#include "crashes.h"

#include "marks.h"

static const struct pad_mark count_mark = {"crashes", "", ""};
static const struct pad_mark start_mark = {"started", "", ""};
static const struct pad_mark pause_mark = {"paused", "", ""};

static bool is_within(time_ms at, time_ms how_long, time_ms now)
{
	return at != 0 && now - how_long < at && at <= now;
}

time_ms crashes_count_start(const struct directory *directory, time_ms now)
{
	int64_t count = marks_number(directory, count_mark);
	time_ms started_at = marks_number(directory, start_mark);
	time_ms paused_at = marks_number(directory, pause_mark);

	if (!is_within(started_at, CRASHES_APART_MS, now))
		count = 0;
	else if (count < CRASHES_IN_LOOP)
		count++;
	marks_put_number(directory, count_mark, count);
	marks_put_number(directory, start_mark, now);
	if (count < CRASHES_IN_LOOP)
		return 0;

	/* Only a pause that is on disk counts, or each start would begin one.
	 */
	if (!is_within(paused_at, DUTY_SWAP_MS, now)) {
		marks_put_number(directory, pause_mark, now);
		paused_at = marks_number(directory, pause_mark);
	}
	return is_within(paused_at, CRASHES_PAUSE_MS, now)
		       ? paused_at + CRASHES_PAUSE_MS - now
		       : 0;
}

void crashes_forget(const struct directory *directory)
{
	marks_put_number(directory, start_mark, 0);
}
