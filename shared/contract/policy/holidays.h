/* contract/policy/holidays.h -- a list of holidays, as dates like 20270101.
 *
 * The ledger keeps dates, not the law that gives them: laws move holidays. A
 * list says nothing about a year of which it has no date, so a list that has
 * run out is not taken for a year without holidays.
 */
#ifndef PERCH_CONTRACT_POLICY_HOLIDAYS_H
#define PERCH_CONTRACT_POLICY_HOLIDAYS_H

#include "contract/policy/local_time.h"

enum {
	HOLIDAYS_MAX = POLICY_RECORD_HOLIDAYS_MAX,
	HOLIDAY_YEARS_AHEAD = 2, /* after the present one */
};

struct holidays {
	uint32_t count;
	uint32_t dates[HOLIDAYS_MAX]; /* sorted */
};

/* Two lists together give the greater of their answers. */
enum holiday { HOLIDAY_UNKNOWN, HOLIDAY_NO, HOLIDAY_YES };

/* True if the Gregorian calendar has this date. */
bool holiday_date_exists(uint64_t date);
/* Add a date, unless the list has it. False: the list is full. */
bool holidays_add(struct holidays *self, uint32_t date);
/* Remove a date. False: the list does not have it. */
bool holidays_remove(struct holidays *self, uint32_t date);
/* Remove the dates before a year. */
void holidays_drop_before(struct holidays *self, int64_t year);
enum holiday holidays_at(
	const struct holidays *self, const struct local_date *date);

#endif
