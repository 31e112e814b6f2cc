/* monitor/csv.h -- writes CSV (RFC 4180) that a spreadsheet may open. */
#ifndef PERCH_MONITOR_CSV_H
#define PERCH_MONITOR_CSV_H

#include <stdio.h>

/* Write a text as a cell, and a comma. The cell never becomes a formula. */
void csv_cell(FILE *out, const char *text);
/* The same for the last cell of a line, with the line's end. */
void csv_last_cell(FILE *out, const char *text);

#endif
