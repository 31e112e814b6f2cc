/* sim/flights/sky_rogue.h -- parties that act in bad faith. */
#ifndef PERCH_SIM_FLIGHTS_SKY_ROGUE_H
#define PERCH_SIM_FLIGHTS_SKY_ROGUE_H

#include "sky.h"

/* Let a party act in bad faith. */
void sky_cheat(struct sky *sky);

#endif
