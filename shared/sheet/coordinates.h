/* sheet/coordinates.h -- latitude and longitude in the forms that people have:
 * 35.5533, 35°33'12"N, 353312N (ICAO), and the Japanese form.
 *
 * A bare number is always decimal degrees. Results are degrees north and east.
 */
#ifndef PERCH_SHEET_COORDINATES_H
#define PERCH_SHEET_COORDINATES_H

#include <stdbool.h>

enum coordinate_axis { AXIS_LATITUDE, AXIS_LONGITUDE };

/* Parse one coordinate, which may have a decimal comma. */
bool coordinate_parse(double *out, const char *text, enum coordinate_axis axis);
/* Parse a latitude and then a longitude. */
bool coordinates_parse(double out[2], const char *text);
/* The same. `step`: the degrees for 1 in the last digit of the coarser one. */
bool coordinates_parse_step(double out[2], double *step, const char *text);

#endif
