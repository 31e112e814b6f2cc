/* text/scan.h -- the steps of the parsers of values. Each one advances `*at`
 * only if it succeeds. None depends on the locale.
 */
#ifndef PERCH_TEXT_SCAN_H
#define PERCH_TEXT_SCAN_H

#include "base/view.h"

/* Take a text, in capital or small letters. */
bool scan_text(const char **at, const char *text);
void scan_spaces(const char **at);
/* Take a hyphen, or the minus sign of Unicode. */
bool scan_minus(const char **at);
/* Take a whole number that has `least` to `most` digits; 18 at most. */
bool scan_digits(const char **at, int64_t *out, size_t least, size_t most);
/* Take one of the decimal `marks` and its digits. Return their number, or 0
 * with the fraction 0. */
size_t scan_fraction(const char **at, double *out, const char *marks);

#endif
