/* monitor/csv.h -- writes CSV (RFC 4180) that a spreadsheet may open. */
#ifndef PERCH_MONITOR_CSV_H
#define PERCH_MONITOR_CSV_H

#include <stdint.h>
#include <stdio.h>

/* Begin a file with its headings, which are separated by commas. A byte order
 * mark precedes them, because Excel otherwise assumes the encoding of the
 * system, such as Shift_JIS. */
void csv_begin(FILE *out, const char *headings);
/* Write a text as a cell, and a comma. The cell never becomes a formula. */
void csv_cell(FILE *out, const char *text);
/* Format a time like 2027-01-31T09:05:00, as a clock shows it that is `offset`
 * minutes east of UTC. LibreOffice 7.4 reads a time as text if it has an
 * offset, and by default also with a space for the T. The time 0 gives "".
 * Return `out`.
 */
const char *csv_local_time(char out[32], int64_t time, int offset);

#endif
