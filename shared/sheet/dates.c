/* sheet/dates.c -- see dates.h. */
#include "sheet/dates.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "contract/policy/local_time.h"
#include "po/po.h"
#include "text/scan.h"
#include "text/written_time.h"

#define SEPARATORS "/.- "

/* A lower number is no year, so 14/01/27 is not a day of 2014. */
enum { SHORT_YEAR_MIN = 20, ISO_SIZE = 64 };

/* Each name spells the order of the parts. */
static const char *const orders[] = {
	[SHEET_DMY] = "dmy", [SHEET_MDY] = "mdy", [SHEET_YMD] = "ymd"};

struct date_text {
	struct date_part {
		int64_t value;
		size_t digits; /* 0: the name of a month */
	} parts[3];
	int64_t weekday;  /* Monday is 1; 0: not stated */
	size_t separator; /* index in SEPARATORS */
	bool has_month_name;
	const char *rest;
};

bool sheet_date_order_parse(enum sheet_date_order *out, const char *text)
{
	for (enum sheet_date_order order = SHEET_DMY; order <= SHEET_YMD;
		order++) {
		if (strcasecmp(text, orders[order]) == 0) {
			*out = order;
			return true;
		}
	}
	return false;
}

/* ---- one cell ---- */

/* Take at least three letters of a name. Return its number from 1, or 0. */
static int64_t scan_name(const char **at, const char *const *names)
{
	size_t size = 0;

	while (isalpha((uint8_t)(*at)[size]))
		size++;
	for (int64_t i = 0; size >= 3 && names[i] != NULL; i++) {
		if (strncasecmp(*at, names[i], size) == 0) {
			*at += size;
			return i + 1;
		}
	}
	return 0;
}

static bool scan_part(const char **at, struct date_part *out)
{
	static const char *const months[] = {"January", "February", "March",
		"April", "May", "June", "July", "August", "September",
		"October", "November", "December", NULL};
	const char *start = *at;

	*out = (struct date_part){scan_name(at, months)};
	if (out->value != 0)
		return true;
	if (!scan_digits(at, &out->value, 1, 4))
		return false;

	out->digits = (size_t)(*at - start);
	(void)(scan_text(at, "st") || scan_text(at, "nd") ||
		scan_text(at, "rd") || scan_text(at, "th"));
	return true;
}

/* Take a weekday in English or Japanese, in brackets or as a word. Return its
 * number from 1, or 0. */
static int64_t scan_weekday(const char **text)
{
	static const char *const names[] = {"Monday", "Tuesday", "Wednesday",
		"Thursday", "Friday", "Saturday", "Sunday", NULL};
	static const char *const japanese[] = {"\u6708", "\u706b", "\u6c34",
		"\u6728", "\u91d1", "\u571f", "\u65e5"};
	const char *at = *text;

	scan_spaces(&at);
	bool has_bracket = scan_text(&at, "(");
	int64_t weekday = scan_name(&at, names);
	for (int64_t i = 0; weekday == 0 && i < 7; i++) {
		if (scan_text(&at, japanese[i]))
			weekday = i + 1;
	}
	/* The Japanese suffix "-yobi", or its short form "-yo". */
	(void)(scan_text(&at, "\u66dc\u65e5") || scan_text(&at, "\u66dc"));

	if (weekday == 0 || (has_bracket && !scan_text(&at, ")")))
		return 0;
	*text = at;
	return weekday;
}

static bool scan_date(struct date_text *out, const char *at)
{
	/* The Japanese signs that follow the year, the month and the day. */
	static const char *const units[] = {"\u5e74", "\u6708", "\u65e5"};
	size_t units_count = 0;
	char marks[3];

	*out = (struct date_text){.weekday = scan_weekday(&at)};
	for (size_t i = 0; i < 3; i++) {
		marks[i] = *at;
		if (i > 0 || out->weekday != 0)
			at += strspn(at, SEPARATORS ",");
		if (!scan_part(&at, &out->parts[i]))
			return false;
		out->has_month_name |= out->parts[i].digits == 0;
		if (units_count == i && out->parts[0].digits == 4)
			units_count += scan_text(&at, units[i]);
	}
	if (out->weekday == 0)
		out->weekday = scan_weekday(&at);
	out->rest = at + (at[0] == ',' && at[1] == ' ');

	/* In "1/14 0905" and "14 Jan 21:05", the third part is a time. */
	if (strchr(" T", *out->rest) == NULL && at[-1] != ')')
		return false;
	if (out->has_month_name || units_count == 3)
		return true;
	out->separator = strcspn(SEPARATORS, (char[]){marks[1], '\0'});
	return marks[1] == marks[2] && out->separator < strlen(SEPARATORS);
}

/* Write the date in this order as YYYY-MM-DD. False: it does not exist. */
static bool read_in_order(char out[ISO_SIZE], const struct date_text *text,
	enum sheet_date_order order)
{
	struct date_part day = text->parts[strcspn(orders[order], "d")],
			 month = text->parts[strcspn(orders[order], "m")],
			 year = text->parts[strcspn(orders[order], "y")];
	time_ms date;

	/* Spreadsheets write 14-Jan-27, but never 27-Jan-14. */
	if (year.digits == 2 && year.value >= SHORT_YEAR_MIN &&
		!(text->has_month_name && order == SHEET_YMD))
		year.value += 2000;
	if (day.digits == 0 || day.digits > 2 || month.digits > 2)
		return false;

	snprintf(out, ISO_SIZE, "%d-%02d-%02d", (int)year.value,
		(int)month.value, (int)day.value);
	return written_date_parse(&date, out) &&
	       (text->weekday == 0 ||
		       text->weekday == (date / LOCAL_DAY_MS + 3) % 7 + 1);
}

/* Return a bit for each order in which the date exists. */
static unsigned find_orders(const struct date_text *text)
{
	char iso[ISO_SIZE];
	unsigned found = 0;

	for (enum sheet_date_order order = SHEET_DMY; order <= SHEET_YMD;
		order++)
		found |= (unsigned)read_in_order(iso, text, order) << order;
	return found;
}

/* True if the form has the same meaning in every country. */
static bool is_universal(const struct date_text *text)
{
	return text->has_month_name || text->parts[0].digits == 4;
}

bool sheet_has_date_and_time(const char *cell)
{
	struct date_text text;

	return scan_date(&text, cell) &&
	       strpbrk(text.rest, "0123456789") != NULL;
}

/* ---- a file ---- */

void sheet_dates_learn(struct sheet_dates *self, const char *cell)
{
	struct date_text text;

	if (!scan_date(&text, cell) || is_universal(&text))
		return;

	/* A date that contradicts an earlier one is refused later. */
	unsigned found = find_orders(&text);
	if ((found & ~self->excluded[text.separator]) != 0)
		self->excluded[text.separator] |= ~found;
}

/* Remove the orders that the user or the file has ruled out. */
static unsigned narrow(const struct sheet_dates *self,
	const struct date_text *text, unsigned found)
{
	if (is_universal(text))
		return found;
	if (self->chosen != SHEET_ANY_ORDER)
		return found & 1u << self->chosen;

	found &= ~self->excluded[text->separator];
	/* Countries that write dots put the day before the month. */
	if (SEPARATORS[text->separator] == '.' && (found & 1u << SHEET_DMY))
		found &= ~(1u << SHEET_MDY);
	return found;
}

const char *sheet_dates_rewrite(
	struct sheet_dates *self, char out[SHEET_CELL_SIZE], const char *cell)
{
	char iso[ISO_SIZE] = "", other[ISO_SIZE];
	struct date_text text;

	if (!scan_date(&text, cell)) {
		snprintf(out, SHEET_CELL_SIZE, "%s", cell);
		return NULL;
	}

	unsigned found = find_orders(&text), left = narrow(self, &text, found);
	struct date_text without_weekday = text;
	without_weekday.weekday = 0;
	if (found == 0)
		return find_orders(&without_weekday) != 0
			       ? N_("the weekday does not match the date; "
				    "correct the weekday or the date")
			       : N_("this date does not exist, or its year is "
				    "out of range; write it like 2027-01-31");
	if (left == 0)
		return self->chosen != SHEET_ANY_ORDER
			       ? N_("this date does not exist in the chosen "
				    "order of day, month and year; correct the "
				    "date or the order")
			       : N_("an earlier date in the file has another "
				    "order of day, month and year; write all "
				    "dates in one order");

	for (enum sheet_date_order order = SHEET_DMY; order <= SHEET_YMD;
		order++) {
		if (!(left & 1u << order) ||
			!read_in_order(other, &text, order))
			continue;
		if (iso[0] != '\0' && strcmp(iso, other) != 0) {
			self->needs_order = true;
			return N_("the order of day, month and year is "
				  "ambiguous; state it with --date-order dmy, "
				  "mdy or ymd");
		}
		memcpy(iso, other, sizeof(iso));
	}
	snprintf(out, SHEET_CELL_SIZE, "%s%s%s", iso,
		strchr(" T", text.rest[0]) != NULL ? "" : " ", text.rest);
	return NULL;
}
