/* geo/position.h -- positions on the earth, with distances and bearings.
 */
#ifndef PERCH_GEO_POSITION_H
#define PERCH_GEO_POSITION_H

#include <stdbool.h>
#include <stdint.h>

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

/* Return the direction from one place to another: 0 to 359 degrees, clockwise
 * from true north. */
unsigned position_bearing(struct position from, struct position to);

/* Convert degrees, as the ledger has them. A place on the equator or on the
 * prime meridian moves by 1 cm, because a coordinate of 0 is not valid. */
struct position position_of_degrees(double latitude, double longitude);

static inline bool position_equals(struct position a, struct position b)
{
	return a.latitude == b.latitude && a.longitude == b.longitude;
}

#endif
