/* sheet/pad_position.c -- see pad_position.h. */
#include "sheet/pad_position.h"

#include <stdio.h>
#include <string.h>

#include "client/convert.h"
#include "client/write.h"
#include "contract/state/earth.h"
#include "po/po.h"
#include "sheet/coordinates.h"
#include "text/number.h"
#include "text/scan.h"

/* A tenth of a second is 3.1 m, and a surveyor's usual last digit. The factor
 * allows for rounding. */
#define STEP_DEGREES_MAX (1.01 / 36000)

enum {
	/* A pad that is nearer to its port is not suspected of a mistake. */
	SUSPECT_CM_MIN = PAD_TO_PORT_CM_MAX / 2,
	/* The shore of the Dead Sea is the lowest land. */
	ELEVATION_M_MIN = -450,
	ELEVATION_M_MAX = (ELEVATION_MAX - ELEVATION_SEA) / ELEVATION_PER_M,
};

/* True if the two numbers of a text are a position in the other order. */
static bool is_swapped(const char *text)
{
	const char *comma = strchr(text, ',');
	char swapped[128];
	double at[2];

	if (comma == NULL || strlen(text) >= sizeof(swapped))
		return false;
	snprintf(swapped, sizeof(swapped), "%s,%.*s", comma + 1,
		(int)(comma - text), text);
	return coordinates_parse(at, swapped);
}

const char *pad_position_read(struct perch_pad_position *out, const char *text)
{
	double at[2], step;

	if (!coordinates_parse_step(at, &step, text))
		return is_swapped(text)
			       ? N_("latitude and longitude are swapped; write "
				    "the latitude first")
			       : N_("this is not a valid position; write "
				    "LATITUDE,LONGITUDE in degrees, like "
				    "35.549612,139.779834");
	if (at[0] == 0 && at[1] == 0)
		return N_("0,0 is what a GPS receiver shows without a fix; "
			  "wait for a fix, and read the position again");
	if (step > STEP_DEGREES_MAX)
		return N_("too few digits for a pad: the position is coarser "
			  "than 3 m; give degrees with 5 or more decimals, "
			  "including trailing zeros, or seconds with at least "
			  "1 decimal");

	out->latitude = at[0];
	out->longitude = at[1];
	return NULL;
}

const char *pad_position_read_elevation(
	struct perch_pad_position *out, const char *text)
{
	double metres;

	if (text == NULL)
		return N_("the pad's elevation is missing; give it in metres "
			  "above mean sea level, not above the ground or the "
			  "ellipsoid. A ground station shows this value for an "
			  "aircraft on the pad");

	bool is_number =
		!number_is_hexadecimal(text) && number_scan(&text, &metres);
	scan_spaces(&text);
	(void)scan_text(&text, "m");
	if (!is_number || *text != '\0' || metres < ELEVATION_M_MIN ||
		metres > ELEVATION_M_MAX)
		return N_("this is not a valid elevation; write metres above "
			  "mean sea level, from -450 to 9000, like 12.5");
	out->elevation = metres;
	return NULL;
}

/* Numbers that are no position are further than any. */
static uint64_t distance_cm(
	double latitude, double longitude, const struct perch_location *port)
{
	enum err err = ERR_OK;
	const uint64_t north_max = 1800000000, east_max = 2 * north_max;
	struct earth_point a = {write_degrees(&err, latitude, north_max),
		write_degrees(&err, longitude, east_max)};
	struct earth_point b = {write_degrees(&err, port->latitude, north_max),
		write_degrees(&err, port->longitude, east_max)};

	return err == ERR_OK ? earth_distance_cm(a, b) : UINT64_MAX;
}

double pad_position_distance(
	const struct perch_pad_position *pad, const struct perch_location *port)
{
	return (double)distance_cm(pad->latitude, pad->longitude, port) / 100;
}

/* The Tokyo datum is about as far off as the ledger permits. So a position is
 * refused also within that limit, if the correction of a usual mistake halves
 * its distance from the port. */
const char *pad_position_check(
	const struct perch_pad_position *pad, const struct perch_location *port)
{
	double north = pad->latitude, east = pad->longitude;
	bool is_japan = north > 20 && north < 46 && east > 122 && east < 155;
	const char *minus =
		N_("a minus sign is missing or superfluous, here or in the "
		   "port's location; south and west are negative");
	const struct {
		bool applies;
		double north, east;
		const char *text;
	} mistakes[] = {
		{true, east, north,
			N_("latitude and longitude are swapped, here or in the "
			   "port's location; write the latitude first")},
		{true, -north, east, minus},
		{true, north, -east, minus},
		{true, -north, -east, minus},
		/* This linear formula is good to about 10 m. */
		{is_japan,
			north - 0.00010695 * north + 0.000017464 * east +
				0.0046017,
			east - 0.000046038 * north - 0.000083043 * east +
				0.010040,
			N_("the coordinates seem to be in the old Tokyo datum; "
			   "convert them to WGS 84. If they are correct, move "
			   "the port's location nearer to this pad")},
	};
	uint64_t cm = distance_cm(north, east, port);

	if (cm < SUSPECT_CM_MIN)
		return NULL;
	for (size_t i = 0; i < sizeof(mistakes) / sizeof(mistakes[0]); i++) {
		uint64_t corrected =
			distance_cm(mistakes[i].north, mistakes[i].east, port);

		if (mistakes[i].applies && corrected < cm / 2 &&
			corrected <= PAD_TO_PORT_CM_MAX)
			return mistakes[i].text;
	}
	return cm <= PAD_TO_PORT_CM_MAX
		       ? NULL
		       : N_("a pad must be within 400 m of its port's "
			    "location; check both positions on a map, and "
			    "correct the wrong position");
}
