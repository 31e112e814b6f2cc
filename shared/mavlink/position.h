/* mavlink/position.h -- places on the earth, as MAVLink and the settings give
 * them.
 */
#ifndef PERCH_MAVLINK_POSITION_H
#define PERCH_MAVLINK_POSITION_H

#include "base/err.h"
#include "base/view.h"

/* WGS 84, in 1e-7 degrees, as in GLOBAL_POSITION_INT and MISSION_ITEM_INT. */
struct position {
	int32_t latitude, longitude;
};

/* False if a report means "no position". Autopilots send 0 or INT32_MAX then,
 * and the missing fields of a frame that is cut short are 0, too. */
bool position_is_valid(struct position position);

/* Return the distance along the ground in metres. The earth counts as a sphere,
 * so the error is up to 0.6 %. */
double position_distance(struct position a, struct position b);

/* Read the item NAME@LATITUDE:LONGITUDE at *list, in degrees, and move *list
 * past it and its comma. `name` points into the list. ERR_ENCODING: it has
 * another form, or a coordinate is out of range. */
MUST_CHECK enum err position_read(
	struct position *out, struct view *name, const char **list);

#endif
