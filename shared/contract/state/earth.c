/* contract/state/earth.c -- see earth.h.
 *
 * This is the haversine formula, for the chord. With D the earth's diameter:
 *
 *   north = D sin(difference of the latitudes / 2)
 *   east  = D sin(difference of the longitudes / 2)
 *   distance^2 = north^2 + (east cos latitude a) (east cos latitude b)
 */
#include "contract/state/earth.h"

#include "contract/sine.h"

#define DIAMETER_CM UINT64_C(1274200000)
#define UNITS_PER_TURN UINT64_C(3600000000)

/* Return the sine of at most half a turn, which is given in half units. */
static uint64_t sine_of_halves(uint64_t halves)
{
	return (uint64_t)sine((uint32_t)(((halves << 31) + UNITS_PER_TURN / 2) /
					 UNITS_PER_TURN));
}

/* Multiply by a sine, and round to the nearest number. */
static uint64_t scaled(uint64_t cm, uint64_t by)
{
	return (cm * by + (1 << 29)) >> 30;
}

static uint64_t difference(uint64_t a, uint64_t b)
{
	return a > b ? a - b : b - a;
}

static uint64_t squared_distance(struct earth_point a, struct earth_point b)
{
	uint64_t north = scaled(DIAMETER_CM,
		sine_of_halves(difference(a.latitude, b.latitude)));
	uint64_t east = scaled(DIAMETER_CM,
		sine_of_halves(difference(a.longitude, b.longitude)));

	/* A latitude counts from the south pole, so its sine is the cosine of
	 * the usual latitude. */
	return north * north +
	       scaled(east, sine_of_halves(2 * a.latitude)) *
		       scaled(east, sine_of_halves(2 * b.latitude));
}

uint64_t earth_distance_cm(struct earth_point a, struct earth_point b)
{
	uint64_t square = squared_distance(a, b), root = 0;

	for (uint64_t bit = UINT64_C(1) << 31; bit > 0; bit /= 2) {
		if ((root + bit) * (root + bit) <= square)
			root += bit;
	}
	return root;
}

bool earth_is_within(struct earth_point a, struct earth_point b, uint32_t cm)
{
	uint64_t beyond = (uint64_t)cm + 1;

	/* Rule out distant points by their latitudes alone. A unit of latitude
	 * is 1.1 cm of arc, and the chord has at least 0.7 cm for each unit. */
	return difference(a.latitude, b.latitude) <= 2 * beyond &&
	       squared_distance(a, b) / beyond < beyond;
}
