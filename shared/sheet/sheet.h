/* sheet/sheet.h -- reads CSV (RFC 4180) as spreadsheets write it.
 *
 * The first row has the headings, and decides the separator: a comma, a
 * semicolon or a tab. Reading continues after a mistake, so that one run
 * reports all of them.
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

struct sheet_column {
	const char *heading; /* small letters and _ */
	bool is_required;
	bool is_verbatim; /* full-width characters do not become ASCII */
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

	const struct sheet_column *columns;
	size_t positions[SHEET_COLUMNS_MAX]; /* from 1; 0: the file lacks it */
	size_t width, rows_read, rows_max;
	char separator;
	struct view rest;
};

/* Read the headings. After a mistake in them, the sheet has no rows. `columns`
 * ends with an empty entry. The file's other columns are ignored. The bytes
 * and the columns are borrowed until the last row. */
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

#endif
