/* sheet/sheet.c -- see sheet.h. */
#include "sheet/sheet.h"

#include <ctype.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/text_file.h"
#include "wire/wire.h"

enum { QUOTED_BYTES_MAX = 60 };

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

void sheet_refuse(struct sheet *self, size_t column, const char *why)
{
	const char *cell = self->cells[column];
	size_t size = strnlen(cell, QUOTED_BYTES_MAX);

	while ((cell[size] & 0xc0) == 0x80)
		size--;
	sheet_mistake(self, column, "\"%.*s%s\": %s", (int)size, cell,
		cell[size] != '\0' ? "..." : "",
		po_text(self->is_japanese && is_reporting(self), why));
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
	if (!text_is_utf8(view_of(raw->bytes, raw->size)) ||
		memchr(raw->bytes, '\0', raw->size) != NULL)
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

/* ---- headings ---- */

/* Return the separator that the first line with a text has most often. */
static char find_separator(struct view bytes)
{
	size_t commas = 0, semicolons = 0, tabs = 0;
	bool is_quoted = false, has_text = false;

	for (size_t i = 0; i < bytes.size; i++) {
		uint8_t c = bytes.data[i];

		is_quoted ^= c == '"';
		if (is_quoted)
			continue;
		if (has_text && (c == '\r' || c == '\n'))
			break;
		has_text |= c > ' ';
		commas += c == ',';
		semicolons += c == ';';
		tabs += c == '\t';
	}

	if (tabs > commas && tabs > semicolons)
		return '\t';
	return semicolons > commas ? ';' : ',';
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

/* Note the position of a heading. `slips`: for each column, the position of a
 * heading that looks like a slip for its own. */
static void match_heading(struct sheet *self, size_t *slips, char *text)
{
	for (char *at = text; *at != '\0'; at++)
		*at = (char)(*at == ' ' || *at == '-' ? '_'
						      : tolower((uint8_t)*at));

	for (size_t i = 0; self->columns[i].heading != NULL; i++) {
		bool is_same = strcmp(text, self->columns[i].heading) == 0;

		if (is_same && self->positions[i] != 0)
			sheet_mistake(self, i,
				N_("two columns have this heading; remove "
				   "one"));
		else if (is_same)
			self->positions[i] = self->width;
		else if (is_slip(text, self->columns[i].heading))
			slips[i] = self->width;
	}
}

static void read_headings(struct sheet *self)
{
	size_t slips[SHEET_COLUMNS_MAX] = {0};
	char text[SHEET_CELL_SIZE];
	struct raw_cell raw;
	bool has_text = false;

	do {
		if (!read_cell(self, &raw))
			return;
		self->width++;
		has_text |= raw.size > 0;
		if (raw.size > 0 && clean_cell(text, &raw, false) == NULL)
			match_heading(self, slips, text);
		if (raw.ends_row && !has_text && self->rest.size > 0) {
			self->row++;
			self->width = 0;
		}
	} while (!raw.ends_row || self->width == 0);

	for (size_t i = 0; self->columns[i].heading != NULL; i++) {
		if (self->positions[i] == 0 && slips[i] != 0)
			sheet_mistake(self, i,
				N_("column %zu has almost this heading; "
				   "correct the spelling, or rename that "
				   "column"),
				slips[i]);
		else if (self->positions[i] == 0 &&
			 self->columns[i].is_required)
			sheet_mistake(self, i,
				N_("no column has this heading; add it to the "
				   "first row"));
	}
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
			N_("the file is not UTF-8 text, but for example a "
			   "workbook or UTF-16; save it as \"CSV UTF-8\""));
		return;
	}

	self->separator = find_separator(bytes);
	/* Excel does not show this line as a row. */
	if (take(&bytes, "sep=,") || take(&bytes, "sep=;"))
		(void)take_line_end(&bytes);

	self->rest = bytes;
	read_headings(self);
	if (self->mistakes > 0)
		self->rest.size = 0;
}

/* ---- rows ---- */

/* Return false if the row has no value in a known column. */
static bool read_row(struct sheet *self)
{
	const struct sheet_column *columns = self->columns;
	const char *faults[SHEET_COLUMNS_MAX] = {0};
	bool has_value = false, is_too_wide = false;
	struct raw_cell raw;
	size_t position = 0;

	for (size_t i = 0; columns[i].heading != NULL; i++)
		self->cells[i][0] = '\0';
	do {
		if (!read_cell(self, &raw))
			return false;
		position++;
		is_too_wide |= position > self->width && raw.size > 0;
		for (size_t i = 0; columns[i].heading != NULL; i++) {
			if (self->positions[i] != position)
				continue;
			faults[i] = clean_cell(
				self->cells[i], &raw, columns[i].is_verbatim);
			has_value |=
				faults[i] != NULL || self->cells[i][0] != '\0';
		}
	} while (!raw.ends_row);

	if (is_too_wide)
		sheet_mistake(self, SHEET_NO_COLUMN,
			N_("the row has more cells than there are headings; "
			   "put "
			   "a text that contains the separator in quotation "
			   "marks"));
	for (size_t i = 0; has_value && columns[i].heading != NULL; i++) {
		if (faults[i] != NULL)
			sheet_mistake(self, i, "%s",
				po_text(self->is_japanese && is_reporting(self),
					faults[i]));
		else if (columns[i].is_required && self->cells[i][0] == '\0')
			sheet_mistake(
				self, i, N_("the cell is empty; fill it in"));
	}
	return has_value;
}

bool sheet_next(struct sheet *self)
{
	while (self->rest.size > 0) {
		self->row++;
		self->is_row_wrong = false;
		if (!read_row(self))
			continue;
		if (self->rows_read++ < self->rows_max)
			return true;
		sheet_mistake(self, SHEET_NO_COLUMN,
			N_("a file has %d rows at most; split it"),
			(int)self->rows_max);
		self->rest.size = 0;
	}

	if (self->rows_read == 0 && self->mistakes == 0)
		sheet_mistake(self, SHEET_NO_COLUMN,
			N_("the file has only headings; add rows below them"));
	return false;
}
