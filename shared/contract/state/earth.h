/* contract/state/earth.h -- distances between positions, the same on every
 * machine.
 *
 * The earth is a sphere here, which errs by 0.6 % at most. Rounding to integers
 * adds an error of up to 6 cm. The formula needs no special case at 180 degrees
 * or at the poles.
 */
#ifndef PERCH_CONTRACT_STATE_EARTH_H
#define PERCH_CONTRACT_STATE_EARTH_H

#include <stdbool.h>
#include <stdint.h>

/* The limits of op_set_location and op_set_pad_position. */
enum {
	/* The radius of a port's area, in which its pads lie. Coordinates in
	 * the old Tokyo datum are 400 to 500 m away from WGS 84, so this limit
	 * catches that mistake. */
	PAD_TO_PORT_CM_MAX = 40000,
	PAD_TO_PAD_CM_MIN = 100,
	PAD_TO_FOREIGN_PAD_CM = 1000,
	/* A wallet takes a landing near a pad for a landing on that pad, and
	 * refuses a mission that is low above one. So a port keeps its pads and
	 * its own area 100 m from the area of each other port. */
	PAD_TO_FOREIGN_PORT_CM = PAD_TO_PORT_CM_MAX + 10000,
	PORT_TO_FOREIGN_PORT_CM = PAD_TO_FOREIGN_PORT_CM + PAD_TO_PORT_CM_MAX,
};

/* The units are those of contract.cddl. */
struct earth_point {
	uint64_t latitude, longitude;
};
/* Make a point from any struct that has these two members. */
#define EARTH_POINT(at) ((struct earth_point){(at)->latitude, (at)->longitude})

/* Return the length of the straight line between two points at sea level. */
uint64_t earth_distance_cm(struct earth_point a, struct earth_point b);
/* True if that distance is `cm` or less. This is fast for distant points. */
bool earth_is_within(struct earth_point a, struct earth_point b, uint32_t cm);

#endif
