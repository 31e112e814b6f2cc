/* sheet/sheet.c -- see sheet.h. */
#include "sheet/sheet.h"

#include <ctype.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "base/text_file.h"
#include "wire/wire.h"

enum { QUOTED_BYTES_MAX = 60 };

enum { HEADINGS_ROW_MAX = 20 };

/* ---- mistakes ---- */

static bool is_reporting(const struct sheet *self)
{
	return self->on_mistake != NULL &&
	       (self->reported_max == 0 || self->mistakes < self->reported_max);
}

void sheet_mistake(struct sheet *self, size_t column, const char *format, ...)
{
	bool reports = is_reporting(self);
	char text[1024];
	va_list arguments;

	self->mistakes++;
	self->is_row_wrong = true;
	if (!reports)
		return;

	va_start(arguments, format);
	vsnprintf(text, sizeof(text), po_text(self->is_japanese, format),
		arguments);
	va_end(arguments);
	text_make_plain(text);
	self->on_mistake(self->context, self->row,
		column == SHEET_NO_COLUMN ? "" : self->columns[column].heading,
		text);
}

/* Shorten a cell for a message. */
static const char *quote(char out[SHEET_QUOTE_SIZE], const char *cell)
{
	size_t size = strnlen(cell, QUOTED_BYTES_MAX);

	while ((cell[size] & 0xc0) == 0x80)
		size--;
	snprintf(out, SHEET_QUOTE_SIZE, "%.*s%s", (int)size, cell,
		cell[size] != '\0' ? "..." : "");
	text_make_plain(out);
	return out;
}

void sheet_refuse(struct sheet *self, size_t column, const char *why)
{
	char cell[SHEET_QUOTE_SIZE];

	sheet_mistake(self, column, "\"%s\": %s",
		quote(cell, self->cells[column]),
		po_text(self->is_japanese && is_reporting(self), why));
}

const char *sheet_ignored_text(
	char out[SHEET_CELL_SIZE], const struct sheet *self, size_t index)
{
	const char *heading = self->file_columns[index].heading;

	snprintf(out, SHEET_CELL_SIZE,
		heading[0] != '\0' ? po_text(self->is_japanese,
					     "column %zu, \"%s\", is ignored")
				   : po_text(self->is_japanese,
					     "column %zu is ignored, because "
					     "it has no readable heading"),
		index + 1, heading);
	return out;
}

/* List the headings of the required columns whose cell is empty. */
static const char *list_empty(
	char out[SHEET_CELL_SIZE], const struct sheet *self)
{
	size_t used = 0;

	out[0] = '\0';
	for (size_t i = 0; self->columns[i].heading != NULL; i++) {
		if (self->columns[i].is_required && self->cells[i][0] == '\0')
			used += (size_t)snprintf(out + used,
				SHEET_CELL_SIZE - used, "%s%s",
				used > 0 ? ", " : "", self->columns[i].heading);
	}
	return out;
}

/* ---- cells ---- */

struct raw_cell {
	char bytes[SHEET_CELL_SIZE];
	size_t size; /* SHEET_CELL_SIZE: the cell is too long */
	bool ends_row;
};

static bool take(struct view *rest, const char *text)
{
	size_t size = strlen(text);

	if (rest->size < size || memcmp(rest->data, text, size) != 0)
		return false;
	*rest = view_of(rest->data + size, rest->size - size);
	return true;
}

static bool take_line_end(struct view *rest)
{
	return take(rest, "\r\n") || take(rest, "\n") || take(rest, "\r");
}

/* A quote inside an unquoted cell is a character, as in 51°28'39". Return false
 * after reporting a quote that is not closed. */
static bool read_cell(struct sheet *self, struct raw_cell *out)
{
	const char separator[] = {self->separator, '\0'};
	struct view *rest = &self->rest;

	while (take(rest, " "))
		continue;
	bool is_quoted = take(rest, "\"");

	out->size = 0;
	out->ends_row = true;
	while (rest->size > 0 && (is_quoted || !take_line_end(rest))) {
		if (!is_quoted && take(rest, separator)) {
			out->ends_row = false;
			break;
		}
		if (is_quoted && take(rest, "\"") &&
			(rest->size == 0 || rest->data[0] != '"')) {
			is_quoted = false;
			continue;
		}
		if (out->size < SHEET_CELL_SIZE)
			out->bytes[out->size++] = (char)rest->data[0];
		*rest = view_of(rest->data + 1, rest->size - 1);
	}

	if (is_quoted)
		sheet_mistake(self, SHEET_NO_COLUMN,
			N_("a quotation mark is not closed; close it or remove "
			   "it"));
	return !is_quoted;
}

static bool is_space(uint32_t code)
{
	return code == ' ' || code == '\t' || code == '\r' || code == '\n' ||
	       code == 0xa0 || code == 0x202f || code == 0x3000;
}

/* Copy a cell without the spaces at its ends. Return why it has no text, or
 * NULL. */
static const char *clean_cell(
	char out[SHEET_CELL_SIZE], const struct raw_cell *raw, bool is_verbatim)
{
	size_t used = 0, end = 0;

	out[0] = '\0';
	if (raw->size == SHEET_CELL_SIZE)
		return N_("the cell is too long; shorten it");
	if (!text_is_utf8(view_of(raw->bytes, raw->size)))
		return N_("the cell is not UTF-8; save the file as \"CSV "
			  "UTF-8\"");

	for (size_t at = 0; at < raw->size;) {
		struct character next =
			text_first(view_of(raw->bytes + at, raw->size - at));
		bool is_wide = next.code >= 0xff01 && next.code <= 0xff5e;

		if (!is_verbatim && (is_wide || is_space(next.code))) {
			out[used++] =
				(char)(is_wide ? next.code - 0xfee0 : ' ');
		} else {
			memcpy(out + used, raw->bytes + at, next.size);
			used += next.size;
		}
		if (!is_space(next.code))
			end = used;
		else if (end == 0)
			used = 0;
		at += next.size;
	}
	out[end] = '\0';
	return NULL;
}

/* Read a row into self->cells, and why a cell has no text into `faults`. Return
 * false if the row has no value in a known column. */
static bool read_cells(struct sheet *self, const char **faults)
{
	const struct sheet_column *columns = self->columns;
	size_t position = 0, last = 0; /* the last position with a value */
	bool has_value = false;
	struct raw_cell raw;

	for (size_t i = 0; columns[i].heading != NULL; i++)
		self->cells[i][0] = '\0';
	do {
		size_t i = 0;

		if (!read_cell(self, &raw))
			return false;
		position++;
		if (raw.size == 0)
			continue;
		last = position;

		while (columns[i].heading != NULL &&
			self->positions[i] != position)
			i++;
		if (columns[i].heading != NULL) {
			faults[i] = clean_cell(
				self->cells[i], &raw, columns[i].is_verbatim);
			has_value |=
				faults[i] != NULL || self->cells[i][0] != '\0';
		} else if (position <= self->width &&
			   position <= SHEET_WIDTH_MAX) {
			self->file_columns[position - 1].is_ignored = true;
		}
	} while (!raw.ends_row);

	if (last > self->width)
		sheet_mistake(self, SHEET_NO_COLUMN,
			N_("the row has more cells than there are headings; "
			   "put a text that contains the separator in "
			   "quotation marks"));
	else if (last > SHEET_WIDTH_MAX)
		sheet_mistake(self, SHEET_NO_COLUMN,
			N_("a file may have at most %d columns; remove the "
			   "columns that are not imported"),
			SHEET_WIDTH_MAX);
	return has_value;
}

/* ---- headings ---- */

/* Convert a heading to the form that is compared: small letters, without spaces
 * and punctuation. A word in brackets stays, because "departure (UTC)" is not
 * "departure". A slash stays, because "T/O" (take-off) is not "to". */
static void fold_heading(char *text)
{
	char *out = text;

	if (strncasecmp(text, "T.O", 3) == 0 ||
		strncasecmp(text, "T-O", 3) == 0)
		text[1] = '/';
	for (; *text != '\0'; text++) {
		if (strchr(" _-.:*()[]", *text) == NULL)
			*out++ = (char)tolower((uint8_t)*text);
	}
	*out = '\0';
}

/* True if a letter is added or missing, or two are swapped. A replaced letter
 * often gives another word, like "none" for "zone". */
static bool is_slip(const char *typed, const char *heading)
{
	for (; *typed != '\0' && *typed == *heading; typed++)
		heading++;
	if (*typed == '\0' || *heading == '\0')
		return strlen(typed) + strlen(heading) == 1;
	return strcmp(typed + 1, heading) == 0 ||
	       strcmp(typed, heading + 1) == 0 ||
	       (typed[0] == heading[1] && typed[1] == heading[0] &&
		       strcmp(typed + 2, heading + 2) == 0);
}

/* A column's own heading takes precedence over its synonyms. */
enum likeness { UNLIKE, SLIP, SYNONYM, SAME };

/* How well a row serves as the headings. */
struct headings {
	/* Folded. Each synonym has a comma before and after it. */
	struct spellings {
		char own[SHEET_QUOTE_SIZE], synonyms[SHEET_CELL_SIZE];
	} spellings[SHEET_COLUMNS_MAX];
	struct heading_match {
		enum likeness likeness;
		size_t position, rival; /* from 1; the rival is equally alike */
		bool is_vague;          /* the synonym is marked with "?" */
	} matches[SHEET_COLUMNS_MAX];
};

static void fold_spellings(
	struct spellings *out, const struct sheet_column *column)
{
	const char *list = column->synonyms != NULL ? column->synonyms : "";

	snprintf(out->own, sizeof(out->own), "%s", column->heading);
	snprintf(out->synonyms, sizeof(out->synonyms), ",%s,%s,", list,
		po_text(list[0] != '\0', list));
	fold_heading(out->own);
	fold_heading(out->synonyms);
}

static bool is_listed(
	const char *folded, const char *mark, const struct spellings *spellings)
{
	size_t size = strlen(folded);

	for (const char *at = spellings->synonyms;
		(at = strchr(at, ',')) != NULL;) {
		at++;
		if (strncmp(at, folded, size) == 0 &&
			strncmp(at + size, mark, strlen(mark)) == 0)
			return strpbrk(folded, ",?") == NULL;
	}
	return false;
}

static enum likeness compare_heading(
	const char *folded, const struct spellings *spellings)
{
	if (strcmp(folded, spellings->own) == 0)
		return SAME;
	if (is_listed(folded, ",", spellings) ||
		is_listed(folded, "?,", spellings))
		return SYNONYM;
	return is_slip(folded, spellings->own) ? SLIP : UNLIKE;
}

static void match_heading(struct sheet *self, struct headings *headings,
	const struct raw_cell *raw)
{
	struct sheet_file_column *column = &self->file_columns[self->width - 1];
	char text[SHEET_CELL_SIZE];
	enum likeness found[SHEET_COLUMNS_MAX] = {};
	bool is_known = false;

	column->is_ignored =
		clean_cell(text, raw, false) != NULL || text[0] != '\0';
	(void)quote(column->heading, text);
	fold_heading(text);

	for (size_t i = 0; text[0] != '\0' && self->columns[i].heading != NULL;
		i++) {
		found[i] = compare_heading(text, &headings->spellings[i]);
		is_known |= found[i] > SLIP;
	}
	for (size_t i = 0; i < SHEET_COLUMNS_MAX; i++) {
		struct heading_match *match = &headings->matches[i];
		enum likeness likeness = found[i];

		/* "T/O pad" is not a typing error for "to pad". */
		if (likeness == SLIP && is_known)
			continue;
		if (likeness > match->likeness)
			*match = (struct heading_match){likeness, self->width,
				.is_vague = is_listed(
					text, "?,", &headings->spellings[i])};
		else if (likeness == match->likeness && likeness >= SYNONYM)
			match->rival = self->width;
	}
}

/* Read the next row as headings. Return how many of the columns it has. */
static size_t match_row(struct sheet *self, struct headings *headings)
{
	struct raw_cell raw;
	size_t count = 0;

	memset(headings->matches, 0, sizeof(headings->matches));
	memset(self->file_columns, 0, sizeof(self->file_columns));
	self->width = 0;
	do {
		if (!read_cell(self, &raw))
			return 0;
		if (++self->width <= SHEET_WIDTH_MAX)
			match_heading(self, headings, &raw);
	} while (!raw.ends_row);

	for (size_t i = 0; i < SHEET_COLUMNS_MAX; i++)
		count += headings->matches[i].likeness >= SYNONYM;
	return count;
}

static bool has_required(
	const struct sheet *self, const struct headings *headings)
{
	for (size_t i = 0; self->columns[i].heading != NULL; i++) {
		if (self->columns[i].is_required &&
			headings->matches[i].likeness < SYNONYM)
			return false;
	}
	return true;
}

/* Find the separator and the row of the headings: the first row with all
 * required columns, or else the row with the most columns, at least two. Return
 * the bytes from that row on. */
static struct view find_headings(struct sheet *self, struct headings *headings)
{
	struct sheet trial = {.columns = self->columns};
	struct view found = {0};
	size_t best = 1;

	for (const char *separator = ",;\t"; *separator != '\0'; separator++) {
		trial.separator = *separator;
		trial.rest = self->rest;
		for (size_t row = 1;
			row <= HEADINGS_ROW_MAX && trial.rest.size > 0; row++) {
			struct view start = trial.rest;
			size_t count = match_row(&trial, headings);
			bool is_complete =
				count > 0 && has_required(self, headings);

			if (count <= best && !is_complete)
				continue;
			best = count;
			found = start;
			self->separator = *separator;
			self->headings_row = row;
			if (is_complete)
				return found;
		}
	}
	return found;
}

static bool is_replaced(const struct sheet *self,
	const struct headings *headings, size_t column)
{
	unsigned others = self->columns[column].replaced_by, present = 0;

	for (size_t i = 0; i < SHEET_COLUMNS_MAX; i++) {
		if (headings->matches[i].likeness == SAME ||
			(i < column && self->positions[i] != 0))
			present |= 1u << i;
	}
	return headings->matches[column].likeness == SYNONYM && others != 0 &&
	       (present & others) == others;
}

static void take_match(
	struct sheet *self, size_t column, const struct heading_match *match)
{
	if (match->likeness == UNLIKE) {
		if (self->columns[column].is_required)
			sheet_mistake(self, column,
				N_("no column has this heading; add the "
				   "column, or give it this heading"));
		return;
	}

	self->positions[column] = match->position;
	self->file_columns[match->position - 1].is_ignored = false;
	if (match->likeness == SLIP) {
		sheet_mistake(self, column,
			N_("the heading of column %zu looks like a misspelling "
			   "of this heading; correct the spelling, or rename "
			   "that column"),
			match->position);
	} else if (match->rival != 0) {
		self->file_columns[match->rival - 1].is_ignored = false;
		sheet_mistake(self, column,
			N_("the headings of columns %zu and %zu refer to the "
			   "same field; rename or remove one of the columns"),
			match->position, match->rival);
	} else if (match->is_vague) {
		sheet_mistake(self, column,
			N_("the heading of column %zu is ambiguous; give this "
			   "heading to the column that contains this field"),
			match->position);
	}
}

/* Sorting a whole sheet moves rows above its headings. */
static void check_titles(struct sheet *self, struct view titles)
{
	struct sheet above = *self;

	above.on_mistake = NULL;
	above.rest = titles;
	for (self->row = 1; above.rest.size > 0; self->row++) {
		bool is_data = read_cells(
			&above, (const char *[SHEET_COLUMNS_MAX]){0});

		for (size_t i = 0; self->columns[i].heading != NULL; i++) {
			size_t digits = 0;

			for (const char *at = above.cells[i]; *at != '\0'; at++)
				digits += isdigit((uint8_t)*at) != 0;
			is_data &= digits >= self->columns[i].digits_min;
		}
		if (is_data)
			sheet_mistake(self, SHEET_NO_COLUMN,
				N_("this row has data, but is above the "
				   "headings in row %zu; move it below them"),
				self->headings_row);
	}
}

static void refuse_headless(struct sheet *self)
{
	char list[SHEET_CELL_SIZE];
	struct view bytes = self->rest;
	struct raw_cell raw;

	/* An open quotation mark hides the headings. read_cell reports it. */
	self->separator = ',';
	for (; self->rest.size > 0; self->row += raw.ends_row) {
		if (!read_cell(self, &raw))
			return;
	}

	self->row = 1;
	if (bytes.size == 0)
		sheet_mistake(self, SHEET_NO_COLUMN,
			N_("the file is empty; save the sheet again"));
	else if (!text_is_utf8(bytes))
		sheet_mistake(self, SHEET_NO_COLUMN,
			N_("the file has no known headings, and is not UTF-8; "
			   "save it as \"CSV UTF-8\""));
	else
		sheet_mistake(self, SHEET_NO_COLUMN,
			N_("none of the first %d rows has the headings %s; add "
			   "them, separated by commas, semicolons or tabs"),
			HEADINGS_ROW_MAX, list_empty(list, self));
}

static void read_headings(struct sheet *self)
{
	const struct sheet_column *columns = self->columns;
	struct headings headings;

	for (size_t i = 0; columns[i].heading != NULL; i++)
		fold_spellings(&headings.spellings[i], &columns[i]);
	struct view table = find_headings(self, &headings);
	if (table.size == 0) {
		refuse_headless(self);
		return;
	}

	struct view titles =
		view_of(self->rest.data, self->rest.size - table.size);
	self->rest = table;
	self->row = self->headings_row;
	(void)match_row(self, &headings);
	for (size_t i = 0; columns[i].heading != NULL; i++) {
		if (!is_replaced(self, &headings, i))
			take_match(self, i, &headings.matches[i]);
	}
	if (self->mistakes == 0)
		check_titles(self, titles);
}

void sheet_open(struct sheet *self, struct view bytes,
	const struct sheet_column *columns, size_t rows_max)
{
	self->rows_max = rows_max;
	self->columns = columns;
	self->row = 1;

	/* XLSX and ODS are ZIP archives, and XLS is a compound file. */
	if (take(&bytes, "PK\3\4") || take(&bytes, "\xd0\xcf\x11\xe0") ||
		!text_file_decode(&bytes)) {
		sheet_mistake(self, SHEET_NO_COLUMN,
			N_("the file is a workbook, is UTF-16, or contains a "
			   "NUL "
			   "character; save it as \"CSV UTF-8\""));
		return;
	}

	/* Excel does not show this line as a row. */
	if (take(&bytes, "sep=,") || take(&bytes, "sep=;"))
		(void)take_line_end(&bytes);

	self->rest = bytes;
	read_headings(self);
	if (self->mistakes > 0)
		self->rest.size = 0;
}

/* ---- rows ---- */

/* Report empty cells. Return false if the row is something else than data, like
 * a total, so that its cells would only give misleading mistakes. */
static bool check_required(struct sheet *self, const char *const *faults)
{
	const struct sheet_column *columns = self->columns;
	char list[SHEET_CELL_SIZE];
	size_t filled = 0;
	bool has_headings = true;

	for (size_t i = 0; columns[i].heading != NULL; i++) {
		if (!columns[i].is_required)
			continue;
		filled += self->cells[i][0] != '\0' || faults[i] != NULL;
		has_headings &=
			strcmp(self->cells[i],
				self->file_columns[self->positions[i] - 1]
					.heading) == 0;
	}
	if (has_headings) {
		sheet_mistake(self, SHEET_NO_COLUMN,
			N_("the row repeats the headings; remove it"));
		return false;
	}
	if (filled <= 1) {
		sheet_mistake(self, SHEET_NO_COLUMN,
			N_("the cells %s are empty; fill them in, or remove "
			   "the row if it has totals, units or a note"),
			list_empty(list, self));
		return false;
	}

	for (size_t i = 0; columns[i].heading != NULL; i++) {
		if (faults[i] != NULL)
			sheet_mistake(self, i, "%s",
				po_text(self->is_japanese && is_reporting(self),
					faults[i]));
		else if (columns[i].is_required && self->cells[i][0] == '\0')
			sheet_mistake(
				self, i, N_("the cell is empty; fill it in"));
	}
	return true;
}

bool sheet_next(struct sheet *self)
{
	while (self->rest.size > 0) {
		const char *faults[SHEET_COLUMNS_MAX] = {0};

		self->row++;
		self->is_row_wrong = false;
		if (!read_cells(self, faults))
			continue;
		if (self->rows_read++ >= self->rows_max) {
			sheet_mistake(self, SHEET_NO_COLUMN,
				N_("a file may have at most %d rows; split the "
				   "file"),
				(int)self->rows_max);
			self->rest.size = 0;
		} else if (check_required(self, faults)) {
			return true;
		}
	}

	if (self->rows_read == 0 && self->mistakes == 0)
		sheet_mistake(self, SHEET_NO_COLUMN,
			N_("the file has only headings; add rows below them"));
	return false;
}
