/* sim/flights/sky_people.h -- the acts of pilots and staff that only a sky has,
 * and the count of its events. */
#ifndef PERCH_SIM_FLIGHTS_SKY_PEOPLE_H
#define PERCH_SIM_FLIGHTS_SKY_PEOPLE_H

#include "sky.h"

/* Call this after each step of the closed loop. */
void sky_people_act(struct sky *sky);
/* Count the events that a transaction's changes show. */
void sky_count_changes(struct sky *sky, const struct sky_changes *changes);

#endif
