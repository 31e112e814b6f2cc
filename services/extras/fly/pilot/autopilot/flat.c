/* fly/pilot/autopilot/flat.c -- see flat.h.
 */
#include "flat.h"

#include <math.h>

/* A position's unit is 1e-7 degrees. The earth is a sphere, of the same size as
 * in position_distance. */
static const double full_circle = 360e7, north_scale = 0.0111195;

struct flat_map flat_map_at(struct position origin)
{
	double scale = cos(origin.latitude * (2 * M_PI / full_circle));

	/* At a pole, a metre to the east would be infinitely many degrees. */
	return (struct flat_map){origin, north_scale * fmax(scale, 1e-6)};
}

struct flat_point flat_point_of(const struct flat_map *map, struct position at)
{
	double north = (double)at.latitude - map->origin.latitude;
	double east = (double)at.longitude - map->origin.longitude;

	if (fabs(east) > full_circle / 2)
		east = remainder(east, full_circle);
	return (struct flat_point){north * north_scale, east * map->east_scale};
}

struct position flat_position_of(
	const struct flat_map *map, struct flat_point point)
{
	double north = map->origin.latitude + point.north_m / north_scale;
	double east = map->origin.longitude + point.east_m / map->east_scale;

	north = fmax(-full_circle / 4, fmin(north, full_circle / 4));
	return (struct position){(int32_t)lround(north),
		(int32_t)lround(remainder(east, full_circle))};
}

static struct flat_point minus(struct flat_point a, struct flat_point b)
{
	return (struct flat_point){a.north_m - b.north_m, a.east_m - b.east_m};
}

static double dot(struct flat_point a, struct flat_point b)
{
	return a.north_m * b.north_m + a.east_m * b.east_m;
}

double flat_distance(struct flat_point a, struct flat_point b)
{
	return sqrt(dot(minus(a, b), minus(a, b)));
}

struct flat_point flat_along(struct flat_line line, double part)
{
	struct flat_point way = minus(line.to, line.from);

	return (struct flat_point){line.from.north_m + part * way.north_m,
		line.from.east_m + part * way.east_m};
}

/* Return the part of a line that is nearest to a point, if the line had no
 * ends. */
static double nearest_part(struct flat_line line, struct flat_point point)
{
	struct flat_point way = minus(line.to, line.from);

	return dot(way, way) > 0
		       ? dot(minus(point, line.from), way) / dot(way, way)
		       : 0;
}

double flat_distance_to_point(struct flat_line line, struct flat_point point)
{
	double part = fmax(0, fmin(nearest_part(line, point), 1));

	return flat_distance(flat_along(line, part), point);
}

/* The sign of the result is the side of the line on which the point lies. */
static double side(struct flat_line line, struct flat_point point)
{
	struct flat_point way = minus(line.to, line.from);
	struct flat_point out = minus(point, line.from);

	return way.north_m * out.east_m - way.east_m * out.north_m;
}

double flat_distance_to_line(struct flat_line a, struct flat_line b)
{
	if (side(a, b.from) * side(a, b.to) < 0 &&
		side(b, a.from) * side(b, a.to) < 0)
		return 0;
	return fmin(fmin(flat_distance_to_point(a, b.from),
			    flat_distance_to_point(a, b.to)),
		fmin(flat_distance_to_point(b, a.from),
			flat_distance_to_point(b, a.to)));
}

bool flat_find_within(double parts[2], struct flat_line line, double radius_m)
{
	const struct flat_point origin = {0};

	if (flat_distance_to_point(line, origin) > radius_m)
		return false;

	double length_m = flat_distance(line.from, line.to);
	double middle = nearest_part(line, origin);
	struct flat_point nearest = flat_along(line, middle);
	double half_m =
		sqrt(fmax(0, radius_m * radius_m - dot(nearest, nearest)));
	double half = length_m > 0 ? half_m / length_m : 1;

	parts[0] = fmax(0, middle - half);
	parts[1] = fmin(1, middle + half);
	return true;
}
