/* sim/island/mishap.h -- the troubles of radios, aircraft, pilots and wallets.
 * Those of the ports are in apron/trouble.c. */
#ifndef PERCH_SIM_ISLAND_MISHAP_H
#define PERCH_SIM_ISLAND_MISHAP_H

#include "island.h"

/* Choose the kinds of this seed. */
void mishap_start(struct island *island);
/* Call this each second. */
void mishap_step(struct island *island);
/* Decide what the aircraft's radios lose in this second. */
void mishap_step_radios(
	struct island *island, struct island_aircraft *aircraft);
/* Let the aircraft's GNSS error grow, or end. Call this each second. */
void mishap_step_gnss(struct island *island, struct island_aircraft *aircraft);

#endif
