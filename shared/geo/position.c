/* geo/position.c -- see position.h.
 */
#include "position.h"

#include <math.h>
#include <stdlib.h>

enum { DEGREE = 10000000, EARTH_RADIUS_M = 6371009 };

static bool is_coordinate(int32_t value, int32_t degrees_max)
{
	return value != 0 && value >= -degrees_max * DEGREE &&
	       value <= degrees_max * DEGREE;
}

bool position_is_valid(struct position position)
{
	/* Before its first fix, ArduPlane drifts around 0, 0, in the ocean. */
	if (llabs(position.latitude) < DEGREE / 10 &&
		llabs(position.longitude) < DEGREE / 10)
		return false;
	return is_coordinate(position.latitude, 90) &&
	       is_coordinate(position.longitude, 180);
}

static double radians(int32_t coordinate)
{
	return coordinate * (M_PI / 180 / DEGREE);
}

/* The haversine formula has no special case at 180 degrees or at a pole. */
double position_distance(struct position a, struct position b)
{
	double north = sin((radians(b.latitude) - radians(a.latitude)) / 2);
	double east = sin((radians(b.longitude) - radians(a.longitude)) / 2);
	double scale = cos(radians(a.latitude)) * cos(radians(b.latitude));
	double haversine = north * north + scale * east * east;

	return 2 * EARTH_RADIUS_M * asin(sqrt(fmin(fabs(haversine), 1)));
}

unsigned position_bearing(struct position from, struct position to)
{
	double a = radians(from.latitude), b = radians(to.latitude);
	double turn = radians(to.longitude) - radians(from.longitude);
	double east = sin(turn) * cos(b);
	double north = cos(a) * sin(b) - sin(a) * cos(b) * cos(turn);

	return (unsigned)lround(atan2(east, north) * 180 / M_PI + 360) % 360;
}

static int32_t coordinate_of(double degrees)
{
	int32_t value = (int32_t)lround(degrees * DEGREE);

	return value != 0 ? value : 1;
}

struct position position_of_degrees(double latitude, double longitude)
{
	return (struct position){
		coordinate_of(latitude), coordinate_of(longitude)};
}
