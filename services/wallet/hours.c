/* wallet/hours.c -- turns opening hours into the condition of a rule.
 *
 * The hours are first marked in a table of the week's minutes. So they may
 * overlap, or pass midnight, and the condition still has each stretch once.
 */
#include "policy.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

enum { DAYS = 7, DAY_MINUTES = 24 * 60, EVERY_DAY = (1 << DAYS) - 1 };

static const char *const day_names[DAYS] = {
	"mon", "tue", "wed", "thu", "fri", "sat", "sun"};

struct weekly_hours {
	bool is_open[DAYS][DAY_MINUTES];
	unsigned days;  /* one bit for each day that the next times are about */
	bool has_days;  /* a word has named days */
	bool has_times; /* times have followed these days */
	char *out;
	size_t used;
};

/* ---- reading the hours ---- */

static int day_of(const char *text)
{
	for (int i = 0; i < DAYS; i++) {
		if (strncasecmp(text, day_names[i], 3) == 0)
			return i;
	}
	return -1;
}

/* Return the days of a word like "sat", "fri-mon" or "daily"; 0: it has none.
 */
static unsigned days_of(const char *word, size_t size)
{
	if (size == 5 && strncasecmp(word, "daily", size) == 0)
		return EVERY_DAY;
	if (size != 3 && (size != 7 || word[3] != '-'))
		return 0;
	int day = day_of(word), last = day_of(word + size - 3);
	if (day < 0 || last < 0)
		return 0;
	unsigned days = 1u << last;
	for (; day != last; day = (day + 1) % DAYS)
		days |= 1u << day;
	return days;
}

/* Return the minutes of a time from "0:00" to "24:00", or -1. */
static int minute_of(const char *text, size_t size)
{
	if ((size != 4 && size != 5) ||
		strspn(text, "0123456789") != size - 3 ||
		text[size - 3] != ':' ||
		strspn(text + size - 2, "0123456789") < 2)
		return -1;
	int hour = (size == 5 ? text[0] - '0' : 0) * 10 + text[size - 4] - '0';
	int minute = (text[size - 2] - '0') * 10 + text[size - 1] - '0';
	return minute < 60 && hour * 60 + minute <= DAY_MINUTES
		       ? hour * 60 + minute
		       : -1;
}

/* Mark these minutes of the chosen days. They may reach into the next day. */
static void mark(struct weekly_hours *self, int from, int until)
{
	for (int day = 0; day < DAYS; day++) {
		for (int at = from; at < until && (self->days >> day & 1); at++)
			self->is_open[(day + at / DAY_MINUTES) % DAYS]
				     [at % DAY_MINUTES] = true;
	}
	self->has_times = true;
}

static bool read_word(struct weekly_hours *self, const char *word, size_t size)
{
	unsigned days = days_of(word, size);
	bool had_days = self->has_days;
	size_t first = strcspn(word, "-");

	if (days != 0) {
		/* "06:00-22:00 mon-fri" would open those days wholly. */
		if (self->has_times && !self->has_days)
			return false;
		self->has_days = true;
		self->days =
			(self->has_times || !had_days ? 0 : self->days) | days;
		self->has_times = false;
		return true;
	}

	if (first >= size)
		return false;
	int from = minute_of(word, first);
	int until = minute_of(word + first + 1, size - first - 1);
	if (from < 0 || until < 0 || from == until || from == DAY_MINUTES)
		return false;

	mark(self, from, until > from ? until : until + DAY_MINUTES);
	return true;
}

/* ---- writing the condition ---- */

__attribute__((format(printf, 2, 3))) static void add(
	struct weekly_hours *self, const char *format, ...)
{
	size_t room = HOURS_TEXT_SIZE - self->used;
	va_list arguments;
	va_start(arguments, format);
	int size = vsnprintf(self->out + self->used, room, format, arguments);
	va_end(arguments);
	self->used += (size_t)size < room ? (size_t)size : room - 1;
}

static void add_days(struct weekly_hours *self, int first, int last)
{
	if (first == last)
		add(self, "weekday == %s", day_names[first]);
	else if (first == 0)
		add(self, "weekday <= %s", day_names[last]);
	else if (last == DAYS - 1)
		add(self, "weekday >= %s", day_names[first]);
	else
		add(self, "weekday >= %s and weekday <= %s", day_names[first],
			day_names[last]);
}

/* Write the closed stretches of a day that is open at some time. */
static void add_times(struct weekly_hours *self, const bool *is_open)
{
	const char *joint = "";
	for (int from = 0, until; from < DAY_MINUTES; from = until + 1) {
		for (until = from; until < DAY_MINUTES && !is_open[until];)
			until++;
		if (until == from)
			continue;
		add(self, "%s", joint);
		if (from > 0)
			add(self, "minute >= %02d:%02d%s", from / 60, from % 60,
				until < DAY_MINUTES ? " and " : "");
		if (until < DAY_MINUTES)
			add(self, "minute < %02d:%02d", until / 60, until % 60);
		joint = " or ";
	}
}

/* Write the condition for days that follow each other and have the same hours.
 */
static void add_alike(struct weekly_hours *self, int first, int last)
{
	const bool *is_open = self->is_open[first];
	if (memchr(is_open, false, DAY_MINUTES) == NULL)
		return;
	if (last - first == DAYS - 1) {
		add_times(self, is_open);
		return;
	}
	add(self, "%s", self->used > 0 ? " or " : "");
	add_days(self, first, last);
	if (memchr(is_open, true, DAY_MINUTES) == NULL)
		return;
	add(self, " and (");
	add_times(self, is_open);
	add(self, ")");
}

bool hours_closed(
	char out[HOURS_TEXT_SIZE], struct text_span *error, const char *hours)
{
	struct weekly_hours self = {.days = EVERY_DAY, .out = out};
	const char *word = hours + strspn(hours, " ,;");

	do {
		size_t size = strcspn(word, " ,;");
		*error = (struct text_span){
			(uint16_t)(word - hours), (uint16_t)size};
		if (!read_word(&self, word, size))
			return false;

		word += size;
		/* "sat; sun 10:00-12:00" opens the whole of Saturday. */
		if (!self.has_times &&
			memchr(word, ';', strspn(word, " ,;")) != NULL)
			mark(&self, 0, DAY_MINUTES);
		word += strspn(word, " ,;");
	} while (*word != '\0');

	if (!self.has_times)
		mark(&self, 0, DAY_MINUTES);

	out[0] = '\0';
	for (int first = 0, last = 0; last < DAYS; last++) {
		if (last + 1 < DAYS &&
			memcmp(self.is_open[last], self.is_open[last + 1],
				DAY_MINUTES) == 0)
			continue;
		add_alike(&self, first, last);
		first = last + 1;
	}
	return true;
}
