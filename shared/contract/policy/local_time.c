/* contract/policy/local_time.c -- the local time of a port.
 *
 * A "wall" time counts the milliseconds that the port's clock shows since
 * Monday, 1969-12-29. So it is never negative, and weeks divide it evenly.
 */
#include "contract/policy/local_time.h"

enum { EPOCH_DAYS = 3 }; /* from that Monday to 1970-01-01 */

bool local_time_set(struct local_time *self, uint64_t offset,
	const struct offset_change *changes, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		if (changes[i].at % LOCAL_MINUTE_MS != 0 ||
			(i > 0 && changes[i].at <
					  changes[i - 1].at + LOCAL_DAY_MS))
			return false;
	}
	self->is_set = true;
	self->offset = offset;
	self->count = count;
	for (size_t i = 0; i < count; i++)
		self->changes[i] = changes[i];
	return true;
}

/* Return how many changes have happened at this moment. */
static size_t changes_until(const struct local_time *self, time_ms at)
{
	size_t count = 0;
	while (count < self->count && (time_ms)self->changes[count].at <= at)
		count++;
	return count;
}

time_ms local_next_change(const struct local_time *self, time_ms at)
{
	size_t next = changes_until(self, at);
	return next < self->count ? (time_ms)self->changes[next].at : INT64_MAX;
}

static int64_t offset_after(const struct local_time *self, size_t changes)
{
	uint64_t offset = !self->is_set  ? OFFSET_UTC
			  : changes == 0 ? self->offset
					 : self->changes[changes - 1].offset;
	return (int64_t)offset - OFFSET_UTC;
}

int64_t local_offset_minutes(const struct local_time *self, time_ms at)
{
	return offset_after(self, changes_until(self, at));
}

/* Return the wall time minus UTC, after so many changes. */
static time_ms shift_after(const struct local_time *self, size_t changes)
{
	return offset_after(self, changes) * LOCAL_MINUTE_MS +
	       EPOCH_DAYS * LOCAL_DAY_MS;
}

static time_ms wall_at(const struct local_time *self, time_ms at)
{
	return at + shift_after(self, changes_until(self, at));
}

/* Return the first moment at which the clock shows this wall time or a later
 * one. */
static time_ms first_at_wall(const struct local_time *self, time_ms wall)
{
	time_ms at = wall - shift_after(self, 0);
	for (size_t i = 0; i < self->count; i++) {
		time_ms change = (time_ms)self->changes[i].at;
		if (at < change)
			break;
		at = wall - shift_after(self, i + 1);
		at = at > change ? at : change;
	}
	return at;
}

/* Years begin on the first of March here, so that a leap day is their last day.
 * Source: H. Hinnant, "chrono-Compatible Low-Level Date Algorithms". */
struct local_date local_date_at(const struct local_time *self, time_ms at)
{
	time_ms wall = wall_at(self, at);
	int64_t days = wall / LOCAL_DAY_MS;
	int64_t since_year_0 = days - EPOCH_DAYS + 719468;
	int64_t epoch = since_year_0 / 146097, of_epoch = since_year_0 % 146097;
	int64_t year = (of_epoch - of_epoch / 1460 + of_epoch / 36524 -
			       of_epoch / 146096) /
		       365;
	int64_t of_year = of_epoch - (365 * year + year / 4 - year / 100);
	int64_t month = (5 * of_year + 2) / 153;

	return (struct local_date){
		.year = epoch * 400 + year + (month >= 10),
		.month = (month + 2) % 12 + 1,
		.day = of_year - (153 * month + 2) / 5 + 1,
		.weekday = days % 7 + 1,
		.minute = wall % LOCAL_DAY_MS / LOCAL_MINUTE_MS,
		.offset = (uint64_t)((wall - at - EPOCH_DAYS * LOCAL_DAY_MS) /
					     LOCAL_MINUTE_MS +
				     OFFSET_UTC),
	};
}

struct period local_hour(const struct local_time *self, time_ms at)
{
	time_ms from = at - wall_at(self, at) % LOCAL_HOUR_MS;
	return (struct period){from, from + LOCAL_HOUR_MS};
}

/* A clock that is set back over midnight shows the old day once more. These
 * moments belong to the new day, which has begun. */
static struct period period_of(
	const struct local_time *self, time_ms at, time_ms length)
{
	time_ms wall = wall_at(self, at) / length * length;
	while (first_at_wall(self, wall + length) <= at)
		wall += length;
	return (struct period){
		first_at_wall(self, wall), first_at_wall(self, wall + length)};
}

struct period local_day(const struct local_time *self, time_ms at)
{
	return period_of(self, at, LOCAL_DAY_MS);
}

struct period local_week(const struct local_time *self, time_ms at)
{
	return period_of(self, at, 7 * LOCAL_DAY_MS);
}
