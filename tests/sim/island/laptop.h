/* sim/island/laptop.h -- runs an aircraft's real pilot and tracker, as
 * `perch-wallet fly` does. */
#ifndef PERCH_SIM_ISLAND_LAPTOP_H
#define PERCH_SIM_ISLAND_LAPTOP_H

#include "island.h"

void laptop_start(struct island *island, struct island_aircraft *aircraft);
/* Send Ctrl-C. */
void laptop_signal(struct island *island, struct island_aircraft *aircraft);
/* Only the list of its bookings is left. */
void laptop_kill(struct island_aircraft *aircraft);
/* Exchange the frames of this second, and let the pilot take a step. */
void laptop_tick(struct island *island, struct island_aircraft *aircraft);
/* Give the pilot the answers that are due. */
void laptop_answer(struct island *island, struct island_aircraft *aircraft);
/* A block has this transaction. */
void laptop_on_tx(struct island *island, struct island_aircraft *aircraft,
	const struct id *tx);

#endif
