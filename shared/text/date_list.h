/* text/date_list.h -- a list of holidays as people write it, for the wallet and
 * the desk. run/docs/reference/policy.md has the rules.
 *
 * A date without a year follows the previous date, so "2027-12-31 01-01" ends
 * in 2028. A list that is merely out of order must not reach into the next
 * year, because one date makes all other days of that year working days.
 */
#ifndef PERCH_TEXT_DATE_LIST_H
#define PERCH_TEXT_DATE_LIST_H

#include "base/err.h"
#include "base/view.h"

enum { DATE_LIST_MAX = 128 }; /* as many as a port has holidays */

struct date_list {
	size_t count;
	unsigned dates[DATE_LIST_MAX]; /* like 20270101; each occurs once */

	/* After a failure: the message, and the word of the text that it
	 * quotes.
	 */
	char why[400];
	size_t wrong_at, wrong_size;
};

/* Read at most `count_max` dates, in the order of the text. */
MUST_CHECK bool date_list_read(struct date_list *self, const char *text,
	size_t count_max, bool is_japanese);

#endif
