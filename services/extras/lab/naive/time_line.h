/* lab/naive/time_line.h -- the naive contract (naive.h): the effect of a new
 * rule or price on the others.
 */
#ifndef PERCH_LAB_NAIVE_TIME_LINE_H
#define PERCH_LAB_NAIVE_TIME_LINE_H

#include "naive.h"

/* Return when a clause ends; INT64_MAX: never. */
time_ms naive_clause_end(const struct naive_clause *clause);
/* Set a valid clause for its time, or remove for that time if it has no source.
 * A refusal changes nothing. */
enum refusal naive_change_line(struct naive *naive, struct naive_clause *new);
/* Compare the details of a granted operation with the verdict. */
bool naive_namesakes_differ(struct naive *naive, struct view details);

#endif
