/* lab/naive/hours.h -- the naive contract (naive.h): opening hours, daylight
 * and holidays, for one moment at a time.
 */
#ifndef PERCH_LAB_NAIVE_HOURS_H
#define PERCH_LAB_NAIVE_HOURS_H

#include "naive.h"

/* Return the fields on which a clause depends. */
uint32_t naive_reads(const struct naive_clause *clause);
/* Return the field `holiday` of a date for a clause. */
int64_t naive_holiday(const struct naive *naive,
	const struct naive_clause *clause, uint32_t date);
/* Set the fields of the calendar that a clause reads to those of a moment. */
void naive_moment(const struct naive *naive, const struct naive_clause *clause,
	time_ms at, int64_t values[FIELD_COUNT]);
/* Return 1 if hours are closed at a moment, 0 if they are open, and NO_VALUE if
 * unknown holidays decide that. */
int64_t naive_closed(const struct naive *naive,
	const struct naive_clause *clause, time_ms at);
/* Check the settings on which a new clause depends, and the other hours. */
enum refusal naive_check_needs(
	const struct naive *naive, const struct naive_clause *new);
/* True if the authority has a clause at the port that has not ended, and that
 * reads one of these fields (0: any clause). */
bool naive_authority_reads(
	const struct naive *naive, size_t port, uint32_t fields);
/* Add and remove holidays. False: a date is wrong, and nothing has changed. */
bool naive_change_holidays(struct naive *naive, size_t port, bool by_authority,
	const struct op_set_holidays *op);
bool naive_holidays_differ(
	struct naive *naive, size_t port, const struct policy_record *got);

#endif
