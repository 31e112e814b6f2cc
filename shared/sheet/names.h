/* sheet/names.h -- identifiers in cells, where a misreading gives another valid
 * identifier. Each function returns NULL, or the cause and the fix of a
 * mistake, not yet translated.
 */
#ifndef PERCH_SHEET_NAMES_H
#define PERCH_SHEET_NAMES_H

#include "sheet/sheet.h"

/* Restore a serial or telephone number that a program has written as a decimal
 * number, like 1581234567.0. The cell changes only on success. */
const char *sheet_restore_digits(char *cell);

/* Write a list of pads with only commas between them. A space is a mistake
 * where it may be meant as a part of one name: beside a word, or in a list that
 * also has commas. A range like 1-4 is a mistake, too. */
const char *sheet_split_pads(char out[SHEET_CELL_SIZE], const char *cell);

#endif
