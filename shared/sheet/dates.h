/* sheet/dates.h -- dates whose form depends on the country: 1/14/2027,
 * 14.01.27 or 14 Jan 2027.
 *
 * One cell often has several meanings. So the caller first passes all cells of
 * a file to sheet_dates_learn, which rules out orders of day, month and year.
 */
#ifndef PERCH_SHEET_DATES_H
#define PERCH_SHEET_DATES_H

#include "sheet/sheet.h"

enum sheet_date_order { SHEET_ANY_ORDER, SHEET_DMY, SHEET_MDY, SHEET_YMD };

struct sheet_dates {
	/* The caller sets this, and zeroes the others. */
	enum sheet_date_order chosen;
	bool needs_order; /* a date was refused, because it is ambiguous */
	/* A bit for each order that is ruled out, by separator: a 14.01.2027
	 * does not prove that the author of a 4/1/2027 puts the day first. */
	unsigned excluded[4];
};

/* Parse "dmy", "mdy" or "ymd". */
bool sheet_date_order_parse(enum sheet_date_order *out, const char *text);

/* True if the cell has a date and then a time. A time like 09.00.00 has the
 * form of a date, so pass a cell of times to the next functions only then. */
bool sheet_has_date_and_time(const char *cell);

void sheet_dates_learn(struct sheet_dates *self, const char *cell);
/* Copy a cell. If it begins with a date, write that as YYYY-MM-DD. Return NULL,
 * or the cause and the fix of a mistake, not yet translated. */
const char *sheet_dates_rewrite(
	struct sheet_dates *self, char out[SHEET_CELL_SIZE], const char *cell);

#endif
