/* check/lines.h -- read the values that a page passes as lines of one text.
 *
 * A page has thousands of rows for one call. It joins their values in a fixed
 * order, which needs no JSON parser in the module.
 */
#ifndef PERCH_CHECK_LINES_H
#define PERCH_CHECK_LINES_H

#include "base/view.h"

enum { LINES_ITEMS_MAX = 1 << 16 }; /* of a list */

/* After a failure, the values are zero or meaningless. */
struct lines {
	char *rest; /* each line ends with '\n'; reading changes the text */
	bool failed;
};

/* An empty line is 0. A number outside the range fails. */
int64_t lines_number(struct lines *lines, int64_t min, int64_t max);
bool lines_flag(struct lines *lines);
/* A time or a duration, as the ledger bounds them. */
time_ms lines_time(struct lines *lines);

/* Read the number of items that follow, and return zeroed memory for them. The
 * caller frees it. */
void *lines_list(struct lines *lines, size_t *count, size_t item_size);

/* Return the position of a word in a list that ends with NULL. An empty line is
 * the first word. */
unsigned lines_word(struct lines *lines, const char *const *words);
/* Return an enum perch_movement. */
unsigned lines_movement(struct lines *lines);
/* A text that does not fit becomes "?", which is no valid name. */
void lines_name(struct lines *lines, char *out, size_t size);
#define LINES_NAME(lines, array) lines_name(lines, array, sizeof(array))

/* Read hexadecimal digits. The bytes replace them in the text. */
struct view lines_bytes(struct lines *lines);
/* Read exactly `size` bytes. False: the line is empty. */
bool lines_fixed(struct lines *lines, void *out, size_t size);

/* True if all lines were read without a failure. */
bool lines_end(const struct lines *lines);

#endif
