/* contract/policy/holidays.c -- a list of holidays, as dates like 20270101. */
#include "contract/policy/holidays.h"

#include <string.h>

enum { YEAR = 10000, MONTH = 100 };

bool holiday_date_exists(uint64_t date)
{
	static const uint8_t lengths[] = {
		0, 31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
	uint64_t year = date / YEAR, month = date % YEAR / MONTH;
	uint64_t day = date % MONTH;
	bool is_leap = year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);

	return year >= 1970 && month <= 12 && day >= 1 &&
	       day <= lengths[month] + (month == 2 && is_leap ? 1u : 0u);
}

/* Return how many dates of the list are before this one. */
static uint32_t place_of(const struct holidays *self, int64_t date)
{
	uint32_t low = 0, high = self->count;

	while (low < high) {
		uint32_t middle = (low + high) / 2;
		if (self->dates[middle] < date)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

static bool has_at(const struct holidays *self, uint32_t place, int64_t date)
{
	return place < self->count && self->dates[place] == date;
}

/* Remove `count` dates from a place on. */
static void cut(struct holidays *self, uint32_t place, uint32_t count)
{
	self->count -= count;
	memmove(&self->dates[place], &self->dates[place + count],
		(self->count - place) * sizeof(self->dates[0]));
}

bool holidays_add(struct holidays *self, uint32_t date)
{
	uint32_t place = place_of(self, date);

	if (has_at(self, place, date))
		return true;
	if (self->count == HOLIDAYS_MAX)
		return false;

	memmove(&self->dates[place + 1], &self->dates[place],
		(self->count++ - place) * sizeof(self->dates[0]));
	self->dates[place] = date;
	return true;
}

bool holidays_remove(struct holidays *self, uint32_t date)
{
	uint32_t place = place_of(self, date);

	if (!has_at(self, place, date))
		return false;
	cut(self, place, 1);
	return true;
}

void holidays_drop_before(struct holidays *self, int64_t year)
{
	cut(self, 0, place_of(self, year * YEAR));
}

enum holiday holidays_at(
	const struct holidays *self, const struct local_date *date)
{
	int64_t number = date->year * YEAR + date->month * MONTH + date->day;
	uint32_t place = place_of(self, number);

	if (has_at(self, place, number))
		return HOLIDAY_YES;

	bool has_year =
		(place > 0 && self->dates[place - 1] / YEAR == date->year) ||
		(place < self->count &&
			self->dates[place] / YEAR == date->year);
	return has_year ? HOLIDAY_NO : HOLIDAY_UNKNOWN;
}
