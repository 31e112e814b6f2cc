/* sim/island/watch.h -- checks the rules of safety from the aircraft's side.
 *
 * apron/rules.h checks the ports' orders and reports. These checks compare what
 * an aircraft truly does with the final ledger and with its crew's screen. They
 * read no state of a pilot, a tracker or a controller. watch_hold.c has the
 * holds, and watch_wait.c the waits.
 */
#ifndef PERCH_SIM_ISLAND_WATCH_H
#define PERCH_SIM_ISLAND_WATCH_H

#include "island.h"
#include "sim/apron/facts.h"

enum { WATCH_LOW_M = 10 }; /* a mission must stay this high above a pad */

/* Call these each second, in this order. */
void watch_step(struct island *island, struct island_aircraft *aircraft);
void watch_hold(struct island *island, struct island_aircraft *aircraft);
void watch_wait(struct island *island, struct island_aircraft *aircraft);
/* The screen shows CLEARED. */
void watch_green(struct island *island, struct island_aircraft *aircraft,
	struct apron_pad *pad, bool is_to_land);
/* The screen says that the aircraft may land there as it flies. */
void watch_course(struct island *island, struct island_aircraft *aircraft);
/* The aircraft lifts off from this pad, or comes down on it. Return true if it
 * is cleared for that. */
bool watch_movement(struct island *island, struct island_aircraft *aircraft,
	struct apron_pad *pad, bool is_arrival);
/* The wallet has replaced this mode. */
void watch_command(struct island *island, struct island_aircraft *aircraft,
	enum craft_mode before);
/* The ledger has granted an operation. */
void watch_op(struct island *island, const struct apron_fact *fact);
/* Return the end of the last trouble of the wallets' evaluator. */
time_ms watch_informed_since(const struct island *island);
/* Return the last cause that has kept the wallet from commanding its aircraft.
 */
struct downtime watch_wallet_outage(
	const struct island *island, const struct island_aircraft *aircraft);

#endif
