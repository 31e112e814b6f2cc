/* sim/flights/sky_evening.h -- the check that a day has left no dead end. */
#ifndef PERCH_SIM_FLIGHTS_SKY_EVENING_H
#define PERCH_SIM_FLIGHTS_SKY_EVENING_H

#include "sky.h"

/* Fly each aircraft and land on each pad, without the authority. No aircraft
 * flies, and no honest party is suspended. A step that is refused fails the
 * run. */
void sky_run_evening(struct sky *sky);

#endif
