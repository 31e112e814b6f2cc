/* sim/island/screen.h -- the ground station: its texts are all that a crew
 * learns from Perch. */
#ifndef PERCH_SIM_ISLAND_SCREEN_H
#define PERCH_SIM_ISLAND_SCREEN_H

#include "island.h"

/* Show a STATUSTEXT, and let the crew plan what it asks for. */
void screen_show(struct island *island, struct island_aircraft *aircraft,
	const struct mavlink_frame *frame);

#endif
