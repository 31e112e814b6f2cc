/* sim/island/crew.h -- the people who plan an aircraft's missions, carry it,
 * change its battery, and do what the ground station says. */
#ifndef PERCH_SIM_ISLAND_CREW_H
#define PERCH_SIM_ISLAND_CREW_H

#include "island.h"

/* Call this each second. */
void crew_step(struct island *island, struct island_aircraft *aircraft);
/* Take over, and land on this pad; NULL: in the nearest field. */
void crew_steer(struct island *island, struct island_aircraft *aircraft,
	const struct apron_pad *pad);
/* Choose a mode, and the mission again after so many seconds. */
void crew_interrupt(struct island *island, struct island_aircraft *aircraft,
	enum craft_mode mode, time_ms seconds);
/* Upload a mission in which the present leg has another route or landing. */
void crew_replan(struct island *island, struct island_aircraft *aircraft);

#endif
