/* mavlink/position.c -- see position.h.
 */
#include "position.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "text/number.h"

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

/* Read `sign` and a number of degrees, and move *at past them. */
static bool read_degrees(
	int32_t *out, const char **at, char sign, double degrees_max)
{
	if (**at != sign)
		return false;

	const char *end = *at + 1;
	double degrees;
	if (!number_scan(&end, &degrees) || fabs(degrees) > degrees_max)
		return false;

	*out = (int32_t)lround(degrees * DEGREE);
	*at = end;
	return true;
}

enum err position_read(
	struct position *out, struct view *name, const char **list)
{
	size_t size = strcspn(*list, "@,");
	const char *at = *list + size;
	struct position position;

	if (size == 0 || !read_degrees(&position.latitude, &at, '@', 90) ||
		!read_degrees(&position.longitude, &at, ':', 180) ||
		(*at != ',' && *at != '\0'))
		return ERR_ENCODING;

	*out = position;
	*name = view_of(*list, size);
	*list = at + (*at == ',');
	return ERR_OK;
}
