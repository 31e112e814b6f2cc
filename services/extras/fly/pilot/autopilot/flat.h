/* fly/pilot/autopilot/flat.h -- points and lines on a flat map around one
 * place.
 *
 * The map is linear in latitude and longitude, like the autopilots' own fences.
 * Its distances are right near its origin, so each check chooses its own.
 */
#ifndef PERCH_FLY_PILOT_AUTOPILOT_FLAT_H
#define PERCH_FLY_PILOT_AUTOPILOT_FLAT_H

#include "geo/position.h"

struct flat_map {
	struct position origin;
	double east_scale; /* metres in a unit of longitude */
};

struct flat_point {
	double north_m, east_m;
};

struct flat_line {
	struct flat_point from, to; /* these may be equal */
};

struct flat_map flat_map_at(struct position origin);
struct flat_point flat_point_of(const struct flat_map *map, struct position at);
struct position flat_position_of(
	const struct flat_map *map, struct flat_point point);

double flat_distance(struct flat_point a, struct flat_point b);
/* Return the point at a part of a line: 0 is its start, and 1 its end. */
struct flat_point flat_along(struct flat_line line, double part);
/* Return the least distance between a line and a point. */
double flat_distance_to_point(struct flat_line line, struct flat_point point);
/* Return the least distance between two lines, which is 0 if they cross. */
double flat_distance_to_line(struct flat_line a, struct flat_line b);
/* Find the first and the last part of a line within a radius of the map's
 * origin. Return false if there is none. */
bool flat_find_within(double parts[2], struct flat_line line, double radius_m);

#endif
