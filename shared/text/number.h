/* text/number.h -- numbers as other programs print them.
 *
 * strtod alone also takes "nan" and "inf", and a check for digits alone
 * refuses the 9e-05 of Python. Outputs are written only on success.
 */
#ifndef PERCH_TEXT_NUMBER_H
#define PERCH_TEXT_NUMBER_H

#include "base/view.h"

/* Take a finite number like 4, -4.5, .5 or 9e-05, and the spaces before
 * it. The decimal mark is a point. */
bool number_scan(const char **at, double *out);
/* The same for a text that has nothing else. */
bool number_parse(double *out, const char *text);

/* Parse a whole number like 500, 500.0 or 1e+06. A sign is refused, because +5
 * may mean "5 more". So is 1.000, which is a thousand in many countries. */
bool number_parse_whole(uint64_t *out, const char *text);
/* For readers that refuse this form: a device may print 0xFFFF for a failed
 * sensor, and the d of 0x1d may be a unit. */
bool number_is_hexadecimal(const char *text);

#endif
