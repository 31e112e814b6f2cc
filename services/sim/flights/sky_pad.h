/* sim/flights/sky_pad.h -- the pads of honest ports, as their sensors and their
 * staff see them. */
#ifndef PERCH_SIM_FLIGHTS_SKY_PAD_H
#define PERCH_SIM_FLIGHTS_SKY_PAD_H

#include "sky.h"

struct station *sky_station(struct sky *sky, size_t port);
/* Keep a station from dozing until then, and for its next action. */
void sky_wake(struct sky *sky, size_t port, time_ms until);

/* Let a pad's sensor see that this aircraft has come or gone. */
void sky_sense(
	struct sky *sky, const struct sky_aircraft *aircraft, bool by_air);
/* Let a pad's sensor fail until then. */
void sky_blind(struct sky *sky, size_t port, size_t pad, time_ms until);
/* Sometimes begin a trouble that delays the report of a movement here. */
void sky_disturb(struct sky *sky, size_t port, size_t pad);
/* Let the staff see that an aircraft has just come or gone by air. */
void sky_staff_watch(struct sky *sky, const struct sky_aircraft *aircraft);

#endif
