/* text/date_list.c -- see date_list.h. */
#include "text/date_list.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#include "base/check.h"
#include "po/po.h"
#include "text/scan.h"
#include "text/written_time.h"

enum { DAY_MS = 86'400'000, LEAP_YEAR = 2000, QUOTED_BYTES_MAX = 40 };

/* Each message takes the word, and then the limit of dates. */
static const char *const invalid =
	N_("“%.*s” is not a valid date; write it like 2027-01-01, or a range "
	   "like 2027-12-29..01-03");

static unsigned number_of(time_ms date)
{
	struct tm day;

	gmtime_r(&(time_t){date / 1000}, &day);
	return (unsigned)((day.tm_year + 1900) * 10000 +
			  (day.tm_mon + 1) * 100 + day.tm_mday);
}

static bool make_date(time_ms *out, unsigned year, int64_t month, int64_t day)
{
	char text[40];

	snprintf(text, sizeof(text), "%u-%d-%d", year, (int)month, (int)day);
	return written_date_parse(out, text);
}

static bool scan_separator(const char **at)
{
	size_t size = strspn(*at, " \t\r\n,");

	*at += size;
	return size > 0 || scan_text(at, "\u3001") || scan_text(at, "\u3000");
}

static bool ends_word(const char *at)
{
	return *at == '\0' || scan_separator(&at);
}

/* Take a date. `date` has the previous date at first, or -1. Return NULL, or
 * the message. */
static const char *scan_date(const char **at, time_ms *date)
{
	int64_t month, day;

	if (written_date_scan(at, date))
		return NULL;
	if (!scan_digits(at, &month, 2, 2) || !scan_text(at, "-") ||
		!scan_digits(at, &day, 2, 2) ||
		!make_date(&(time_ms){}, LEAP_YEAR, month, day))
		return invalid;
	if (*date < 0)
		return N_("“%.*s” has no year; write the first date like "
			  "2027-01-01");

	unsigned previous = number_of(*date);
	int64_t ahead = month * 100 + day - previous % 10000;
	/* The next year is meant only if the date is at most six months ahead.
	 */
	if (ahead < 0 && ahead > -600)
		return N_("“%.*s” is out of order, so its year is ambiguous; "
			  "write the date with its year");
	if (!make_date(date, previous / 10000 + (ahead < 0), month, day))
		return N_("“%.*s” does not exist in the year that the previous "
			  "date implies; remove it, or write its year");
	return NULL;
}

/* Take a date or a range, and add its days. `last` and the result are as above.
 */
static const char *scan_word(struct date_list *self, const char **at,
	time_ms *last, size_t count_max)
{
	const char *why = scan_date(at, last);
	time_ms first = *last;

	if (why == NULL &&
		(scan_text(at, "..") || scan_text(at, "~") ||
			scan_text(at, "\u301c") || scan_text(at, "\uff5e")))
		why = scan_date(at, last);
	if (why != NULL)
		return why;
	if (!ends_word(*at))
		return invalid;
	if (*last < first)
		return N_("the range “%.*s” ends before it begins; write the "
			  "earlier date first");

	for (time_ms date = first; date <= *last; date += DAY_MS) {
		unsigned number = number_of(date);
		size_t place = 0;

		while (place < self->count && self->dates[place] != number)
			place++;
		if (place == count_max)
			return N_("with “%.*s”, the list has more than %zu "
				  "dates; give fewer dates");
		self->dates[place] = number;
		self->count += place == self->count;
	}
	return NULL;
}

bool date_list_read(struct date_list *self, const char *text, size_t count_max,
	bool is_japanese)
{
	time_ms last = -1;

	CHECK(count_max <= DATE_LIST_MAX);
	self->count = 0;
	for (const char *at = text; *at != '\0';) {
		if (scan_separator(&at))
			continue;

		const char *word = at;
		const char *why = scan_word(self, &at, &last, count_max);
		if (why == NULL)
			continue;

		/* A long word is cut between two characters. */
		size_t size = 0;
		while (!ends_word(word + size) &&
			(size < QUOTED_BYTES_MAX ||
				(word[size] & 0xc0) == 0x80))
			size++;
		self->wrong_at = (size_t)(word - text);
		self->wrong_size = size;
		snprintf(self->why, sizeof(self->why),
			po_text(is_japanese, why), (int)size, word, count_max);
		return false;
	}
	return true;
}
