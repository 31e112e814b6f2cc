/* sheet/sheet.h -- reads CSV (RFC 4180) as spreadsheets write it.
 *
 * The row of the headings is found by its content, below any title, and decides
 * the separator: a comma, a semicolon or a tab. Reading continues after a
 * mistake, so that one run reports all of them.
 *
 *	struct sheet sheet = {.on_mistake = print};
 *	sheet_open(&sheet, bytes, columns, 1000);
 *	while (sheet_next(&sheet))
 *		use(sheet.cells[0]);
 */
#ifndef PERCH_SHEET_SHEET_H
#define PERCH_SHEET_SHEET_H

#include "base/view.h"

enum { SHEET_COLUMNS_MAX = 16, SHEET_CELL_SIZE = 1100 }; /* 16 pads fit */
enum { SHEET_NO_COLUMN = SHEET_COLUMNS_MAX };
enum { SHEET_WIDTH_MAX = 256, SHEET_QUOTE_SIZE = 64 };

struct sheet_column {
	const char *heading; /* small letters and _ */
	/* Other headings, separated by ", ". Mark the list with N_: its
	 * translation lists the Japanese headings, which are always read. A
	 * heading that often means something else ends with "?". It is never
	 * read, but conflicts with any other synonym in the file. Only a
	 * required column may have such headings. */
	const char *synonyms;
	bool is_required;
	bool is_verbatim; /* full-width characters do not become ASCII */
	/* A row above the headings is data, not a title, if it has at least so
	 * many digits in each column. */
	size_t digits_min;
	/* A bit for each of the columns that together have the same value. If
	 * the file has them all, a synonym of this column is ignored. Between
	 * synonyms, the earlier columns take precedence. */
	unsigned replaced_by;
};

struct sheet {
	/* The caller sets these, and zeroes the others. */
	bool is_japanese;
	size_t reported_max; /* later mistakes are only counted; 0: no limit */
	/* `heading` is "" for a whole row. `text` has no hidden character.
	 * NULL: mistakes are only counted. */
	void (*on_mistake)(void *context, size_t row, const char *heading,
		const char *text);
	void *context;

	size_t mistakes;
	size_t row; /* from 1, as a spreadsheet counts */
	/* By column: UTF-8 without spaces at its ends. "": the cell is empty,
	 * or its mistake has been reported. */
	char cells[SHEET_COLUMNS_MAX][SHEET_CELL_SIZE];
	bool is_row_wrong; /* this row has a mistake */

	size_t headings_row;
	/* By position, from 0. An ignored column has a heading or a value, but
	 * is not read. The list is complete after the last row, and the caller
	 * must show it before anything is signed. */
	struct sheet_file_column {
		bool is_ignored;
		char heading[SHEET_QUOTE_SIZE]; /* without hidden characters */
	} file_columns[SHEET_WIDTH_MAX];

	const struct sheet_column *columns;
	size_t positions[SHEET_COLUMNS_MAX]; /* from 1; 0: the file lacks it */
	size_t width, rows_read, rows_max;
	char separator;
	struct view rest;
};

/* Read the headings. After a mistake in them, the sheet has no rows. `columns`
 * ends with an empty entry. The bytes and the columns are borrowed until the
 * last row. */
void sheet_open(struct sheet *self, struct view bytes,
	const struct sheet_column *columns, size_t rows_max);
/* Read the next row that has a value. False: the file has ended. A file
 * without rows, or with too many, is a mistake. */
bool sheet_next(struct sheet *self);

/* Report a mistake in self->row. `format` is translated here: mark it N_. */
void sheet_mistake(struct sheet *self, size_t column, const char *format, ...)
	__attribute__((format(printf, 3, 4)));
/* The same with the cell's text before the reason. */
void sheet_refuse(struct sheet *self, size_t column, const char *why);
/* Describe the ignored column at this index of file_columns. Return `out`. */
const char *sheet_ignored_text(
	char out[SHEET_CELL_SIZE], const struct sheet *self, size_t index);

#endif
